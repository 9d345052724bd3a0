"""The interface of hiredis-py 3 on Quorate's decoder, for redis-py and other users of hiredis.

>>> from quorate.compat import hiredis
>>> hiredis.install()  # call this before importing redis
>>> reader = hiredis.Reader(encoding="utf-8")
>>> reader.feed(b"*2\\r\\n$5\\r\\nhello\\r\\n:1\\r\\n")
>>> reader.gets()
['hello', 1]

Some results differ where hiredis loses or misreads data. Attributes are skipped instead of returned as replies; a bulk
error (``!``) is an error reply; a map with an unhashable key is a list of pairs; a repeated key keeps its last value;
and a push inside a reply is returned before that reply.
"""

from __future__ import annotations

# A reader would otherwise load these during its first reply.
from .. import _errors, _replies  # noqa: F401
from .._lazy import DeferredTyping
from .._quorate import Reader, pack_command

TYPE_CHECKING = False
if TYPE_CHECKING:
    import typing
else:
    typing = DeferredTyping()

__all__ = [
    "HiredisError",
    "ProtocolError",
    "PushNotification",
    "Reader",
    "ReplyError",
    "__version__",
    "install",
    "is_active",
    "pack_command",
]

__version__ = "3.5.0"
"""The release of hiredis-py whose interface this module implements."""


class HiredisError(Exception):
    """The base class of `ProtocolError` and `ReplyError`."""


class ProtocolError(HiredisError):
    """The bytes are not valid RESP. The reader accepts no further input."""


class ReplyError(HiredisError):
    """An error reply from the server. It is returned instead of raised."""


class PushNotification(list["typing.Any"]):
    """A RESP3 push: an out-of-band message from the server."""


def install() -> None:
    """Makes redis-py and valkey-py parse replies with Quorate, in their blocking and asyncio clients.

    ``import hiredis`` then imports this module, and ``import libvalkey`` imports `quorate.compat.libvalkey`.

    Raises `RuntimeError` if redis-py was already imported and found no hiredis, because it then keeps its own parser.
    Issues a `RuntimeWarning` for valkey-py in that state, for connections that keep another parser, and for an
    unsupported version.
    """
    from . import _clients

    _clients.install()


def is_active() -> bool:
    """Returns whether redis-py and valkey-py read with Quorate, on open connections and on new ones.

    A connection that is given its own ``parser_class`` uses that class, and does not count.
    """
    from . import _clients

    return _clients.is_active()
