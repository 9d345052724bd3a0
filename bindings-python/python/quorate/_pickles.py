"""Names the package's classes in pickles, and reads the pickles of earlier releases."""

from __future__ import annotations

from _collections_abc import Iterable, Mapping, Sequence

from ._lazy import DeferredTyping

TYPE_CHECKING = False
if TYPE_CHECKING:
    import typing
else:
    typing = DeferredTyping()


def publish(module: str, classes: Iterable[type]) -> None:
    """Makes pickles, tracebacks and `repr` name a public module as the home of these classes.

    Call it in the module that defines them: Rust and pickles create instances without importing the public one.
    """
    for class_ in classes:
        class_.__module__ = module


def own_classes(namespace: Mapping[str, typing.Any]) -> list[type]:
    """Returns the unpublished classes that a module's globals define, except those with a leading underscore."""
    classes = (value for name, value in namespace.items() if isinstance(value, type) and not name.startswith("_"))
    return [class_ for class_ in classes if class_.__module__ == namespace["__name__"]]


def set_state(self: typing.Any, state: Sequence[typing.Any]) -> None:
    """Restores a pickled dataclass. Fields that an earlier release lacked get their defaults."""
    from dataclasses import fields

    for index, member in enumerate(fields(self)):
        object.__setattr__(self, member.name, state[index] if index < len(state) else member.default)
