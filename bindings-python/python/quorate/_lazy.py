"""Loads the subjects of the package on first use.

Every program that uses the codec imports this module, so it imports little. For the same reason, the modules on that path
define their own ``TYPE_CHECKING``: `typing` takes longer to load than all of them.
"""

from __future__ import annotations

import sys
from importlib import import_module

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence
    from types import ModuleType
    from typing import Any

_first_copies: dict[str, ModuleType] = {}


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
            return import_module(f"{module_name}.{name}")
        if name not in sources:
            raise AttributeError(f"module {module_name!r} has no attribute {name!r}")
        source = import_module(sources[name])
        # All at once, because `typing.get_type_hints` looks for the others in the namespace.
        for sibling in exports[sources[name]]:
            namespace.setdefault(sibling, getattr(source, sibling))
        return namespace[name]

    def list_names() -> list[str]:
        return sorted({*namespace, *submodules, *sources} - {"on_first_use", "TYPE_CHECKING"})

    return get, list_names


def keep_first_copy(name: str) -> None:
    """Makes a second import of a module give its first copy. Call it at the end of a module whose classes Rust keeps.

    `mock.patch.dict(sys.modules)`, pyfakefs and pytester remove the modules that were loaded while they were active. A
    second copy would have other classes, so ``except``, ``match`` and ``is`` would stop matching.
    """
    sys.modules[name] = _first_copies.setdefault(name, sys.modules[name])


class DeferredTyping:
    """Stands in for `typing` in annotations, and loads it only if a tool such as `typing.get_type_hints` evaluates them."""

    def __getattr__(self, name: str) -> object:
        if name.startswith("__"):
            raise AttributeError(name)
        return getattr(import_module("typing"), name)
