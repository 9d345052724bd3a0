"""The interface of libvalkey-py 4 on Quorate's decoder, for valkey-py. `quorate.compat.hiredis.install` installs it."""

from __future__ import annotations

from _collections_abc import Callable

from .._lazy import DeferredTyping
from . import hiredis
from .hiredis import ProtocolError, ReplyError, pack_command

TYPE_CHECKING = False
if TYPE_CHECKING:
    import typing
else:
    typing = DeferredTyping()

__all__ = ["LibvalkeyError", "ProtocolError", "Reader", "ReplyError", "__version__", "pack_command"]

__version__ = "4.2.1"
"""The release of libvalkey-py whose interface this module implements."""

LibvalkeyError = hiredis.HiredisError
"""The base class of `ProtocolError` and `ReplyError`."""


class Reader(hiredis.Reader):
    """Reads replies as libvalkey-py does: like hiredis-py, but a set is a `set` unless `convertSetsToLists` is true."""

    def __init__(
        self,
        protocolError: Callable[[str], typing.Any] | None = None,
        replyError: Callable[[str], typing.Any] | None = None,
        encoding: str | None = None,
        errors: str | None = None,
        notEnoughData: typing.Any = False,
        convertSetsToLists: bool = False,
    ) -> None:
        super().__init__(
            protocolError, replyError, encoding, errors, notEnoughData, convertSetsToLists=bool(convertSetsToLists)
        )
        self._converts_sets = bool(convertSetsToLists)

    @property
    def convertSetsToLists(self) -> bool:
        """Whether a set is read as a `list`."""
        return self._converts_sets
