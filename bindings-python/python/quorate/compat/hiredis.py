"""The interface of hiredis-py 3 on Quorate's decoder, for redis-py and whoever else reads with it.

>>> from quorate.compat import hiredis
>>> hiredis.install()  # before redis is imported, which then reads and writes with this
>>> reader = hiredis.Reader(encoding="utf-8")
>>> reader.feed(b"*2\\r\\n$5\\r\\nhello\\r\\n:1\\r\\n")
>>> reader.gets()
['hello', 1]

Some results differ, for hiredis loses or misreads what was sent: attributes are passed over, and are no reply of their own;
``!`` is an error of the server's; a map with a key that a `dict` cannot have is a list of pairs; a repeated key keeps its last
value; a push inside a reply comes out before it.
"""

from __future__ import annotations

from typing import Any

from .._quorate import Reader, pack_command
from . import _clients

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
"""The release of hiredis-py whose interface this is."""


class HiredisError(Exception):
    """What the others here are."""


class ProtocolError(HiredisError):
    """What came is not RESP. The reader takes nothing more."""


class ReplyError(HiredisError):
    """An error that the server sent. It is returned in the place of a reply."""


class PushNotification(list[Any]):
    """What a server sent by itself."""


def install() -> None:
    """Makes redis-py and valkey-py read with Quorate, blocking and with asyncio.

    ``import hiredis`` then gives this module, and ``import libvalkey`` gives `quorate.compat.libvalkey`.

    Raises `RuntimeError` if redis-py was imported before and found no hiredis, for it reads with its own parser then. Gives a
    `RuntimeWarning` for valkey-py in that state, for connections that keep another parser, and for an unsupported version.
    """
    _clients.install()


def is_active() -> bool:
    """Returns whether redis-py and valkey-py read with Quorate, on open connections and on new ones.

    A connection that is given its own ``parser_class`` uses that class, and does not count.
    """
    return _clients.is_active()
