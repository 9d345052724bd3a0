"""Loads the subjects of the package on first use.

Every program that uses the codec imports this module, so it imports only what the interpreter has loaded already. For the
same reason, the modules on that path define their own ``TYPE_CHECKING``: `typing` takes longer to load than all of them.
"""

from __future__ import annotations

import _signal  # type: ignore[import-not-found]  # `signal` would load `enum`.
import os
import sys
from _thread import get_ident
from time import sleep

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence
    from importlib.machinery import ModuleSpec
    from types import ModuleType
    from typing import Any

# A fork cannot wait for ever: it may hold a lock that the import needs, such as that of `logging`.
_FORK_WAIT_MS = 2_000

_loading_threads: list[int] = []


def on_first_use(
    namespace: dict[str, Any], *, submodules: Sequence[str] = (), names: Mapping[str, Sequence[str]] | None = None
) -> tuple[Callable[[str], Any], Callable[[], list[str]]]:
    """Returns the ``__getattr__`` and ``__dir__`` of the module whose globals are `namespace`.

    `names` lists, for each module to load, the names to take from it. A package should list all the `submodules` that it
    exports: importing one while the package is imported can deadlock with a thread that imports the submodule.
    """
    module_name, exports = namespace["__name__"], names or {}
    sources = {name: source for source, listed in exports.items() for name in listed}

    def get(name: str) -> Any:
        if name in submodules:
            return load(f"{module_name}.{name}")
        if name not in sources:
            raise AttributeError(f"module {module_name!r} has no attribute {name!r}")
        source = load(sources[name])
        # All at once, because `typing.get_type_hints` looks for the others in the namespace.
        for sibling in exports[sources[name]]:
            namespace.setdefault(sibling, getattr(source, sibling))
        return namespace[name]

    def list_names() -> list[str]:
        return sorted({*namespace, *submodules, *sources} - {"on_first_use", "TYPE_CHECKING"})

    return get, list_names


def load(name: str) -> ModuleType:
    """Imports a module, and delays signal handlers and forks meanwhile, because they would find it half initialized.

    A handler is not delayed if the system delivers its signal to another thread.
    """
    if not hasattr(_signal, "pthread_sigmask"):
        return _import(name)
    handled = [number for number in _signal.valid_signals() if callable(_signal.getsignal(number))]
    # A call of its own, because the one that changes the mask may raise a handler's exception.
    mask = _signal.pthread_sigmask(_signal.SIG_BLOCK, ())
    try:
        _signal.pthread_sigmask(_signal.SIG_BLOCK, handled)
        return _import(name)
    finally:
        _signal.pthread_sigmask(_signal.SIG_SETMASK, mask)


class DeferredTyping:
    """Stands in for `typing` in annotations, and loads it only if a tool such as `typing.get_type_hints` evaluates them."""

    def __getattr__(self, name: str) -> object:
        if name.startswith("__"):
            raise AttributeError(name)
        return getattr(load("typing"), name)


class _SameModules:
    """An import hook that gives a private module's first copy to whoever imports it again.

    `mock.patch.dict(sys.modules)`, pyfakefs and pytester remove the modules that were loaded while they were active. A
    second copy would have other classes than those which Rust keeps, so ``except`` and ``is`` would stop matching.
    """

    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        first = _removed_copy(name)
        if first is None:
            return None
        from importlib.machinery import ModuleSpec

        return ModuleSpec(name, self, loader_state=first)  # type: ignore[arg-type]  # `importlib.abc` is slow to load.

    def create_module(self, spec: ModuleSpec) -> None:
        return None

    def exec_module(self, module: ModuleType) -> None:
        assert module.__spec__ is not None
        sys.modules[module.__name__] = module.__spec__.loader_state


def _removed_copy(name: str) -> ModuleType | None:
    """Returns a private module that its package still has, but `sys.modules` does not."""
    if not name.startswith("quorate._") or name in sys.modules:
        return None
    parent, _, child = name.rpartition(".")
    first = getattr(sys.modules.get(parent), "__dict__", {}).get(child)
    return first if getattr(first, "__name__", None) == name else None


def _import(name: str) -> ModuleType:
    _loading_threads.append(get_ident())
    try:
        __import__(name)
        return sys.modules[name]
    finally:
        _loading_threads.remove(get_ident())


def _wait_for_other_threads() -> None:
    for _ in range(_FORK_WAIT_MS):
        if set(_loading_threads) <= {get_ident()}:
            return
        sleep(0.001)


def _forget_other_threads() -> None:
    _loading_threads[:] = [thread for thread in _loading_threads if thread == get_ident()]


sys.meta_path.insert(0, _SameModules())
if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_wait_for_other_threads, after_in_child=_forget_other_threads)
