"""Installs the drop-ins where redis-py and valkey-py look for their parsers."""

from __future__ import annotations

import gc
import sys
import warnings
from importlib import import_module
from importlib.util import find_spec
from types import ModuleType


class Client:
    """A client library, the name under which it imports its parser, and the major versions that the live tests run."""

    def __init__(self, package: str, parser: str, majors: tuple[int, ...]) -> None:
        self.package = package
        self.parser = parser
        self.majors = majors

    @property
    def drop_in(self) -> ModuleType:
        return import_module(f"{__package__}.{self.parser}")

    def has_own_parser(self) -> bool:
        """Returns whether the client is imported and found no parser module. It never looks again."""
        utils = sys.modules.get(f"{self.package}.utils")
        return self.package in sys.modules and not getattr(utils, f"{self.parser.upper()}_AVAILABLE", False)

    def importers(self) -> list[ModuleType]:
        """Returns the client's modules that hold the parser module in a global."""
        modules = (sys.modules.get(f"{self.package}.{name}") for name in ("connection", "asyncio.connection"))
        return [module for module in modules if module is not None and self.parser in vars(module)]

    def untested_version(self) -> str | None:
        """Returns the installed version if its major version is not among the tested ones."""
        if self.package not in sys.modules and find_spec(self.package) is None:
            return None
        # Imported here because it is slow to load. The clients import it themselves.
        from importlib import metadata

        try:
            version = metadata.version(self.package)
        except metadata.PackageNotFoundError:
            return None
        return None if version.partition(".")[0] in map(str, self.majors) else version


REDIS = Client("redis", "hiredis", (4, 5, 6, 7, 8))
VALKEY = Client("valkey", "libvalkey", (6,))

_replaced_readers: set[type] = set()


def install() -> None:
    if REDIS.has_own_parser():
        raise RuntimeError("redis was imported already: call quorate.compat.hiredis.install() before importing it")
    # No error, because a program that installs the drop-in for redis-py may import valkey-py for another purpose.
    if VALKEY.has_own_parser():
        _warn("valkey was imported already and keeps its own parser: call install() before importing it")
    for client in (REDIS, VALKEY):
        original = sys.modules.get(client.parser)
        if original is not None and original is not client.drop_in and hasattr(original, "Reader"):
            _replaced_readers.add(original.Reader)
        # The original's `version` module has only `__version__`.
        sys.modules[client.parser] = sys.modules[f"{client.parser}.version"] = client.drop_in
        for module in client.importers():
            vars(module)[client.parser] = client.drop_in
        if version := client.untested_version():
            _warn(f"{client.package} {version} is not supported; the supported major versions are {list(client.majors)}")
    if _has_replaced_readers():
        _warn("connections that are open keep their parser until they reconnect: call install() before connecting")


def is_active() -> bool:
    for client in (REDIS, VALKEY):
        found = [sys.modules.get(client.parser), *(vars(module)[client.parser] for module in client.importers())]
        if client.has_own_parser() or any(module is not client.drop_in for module in found):
            return False
    return not _has_replaced_readers()


def _has_replaced_readers() -> bool:
    """Returns whether a reader of the real hiredis or libvalkey is alive. Clients have no public list of connections."""
    if not _replaced_readers:
        return False
    gc.collect()
    return any(type(thing) in _replaced_readers for thing in gc.get_objects())


def _warn(message: str) -> None:
    warnings.warn(f"quorate.compat: {message}", RuntimeWarning, stacklevel=4)
