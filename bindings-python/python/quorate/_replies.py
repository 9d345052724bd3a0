"""The classes that a decoder returns with its default settings. This module must load quickly: see `_lazy`."""

from __future__ import annotations

import sys
from _collections_abc import Iterable

from ._lazy import DeferredTyping, keep_first_copy
from ._pickles import own_classes, publish

TYPE_CHECKING = False
if TYPE_CHECKING:
    import typing

    _T = typing.TypeVar("_T")
else:
    typing = DeferredTyping()

if TYPE_CHECKING and sys.version_info < (3, 12):
    from typing_extensions import disjoint_base
else:

    def disjoint_base(class_: _T) -> _T:
        return class_


class Pairs(list[tuple["typing.Any", "typing.Any"]]):
    """A map as a list of ``(key, value)`` tuples, in wire order.

    A decoder returns it instead of a `dict` if two keys are equal, or if a key is unhashable, such as a list. With
    ``maps="pairs"``, every map is a `Pairs`.

    >>> from quorate.resp import Decoder
    >>> decoder = Decoder()
    >>> decoder.feed(b"%2\\r\\n+a\\r\\n:1\\r\\n+a\\r\\n:2\\r\\n")
    >>> decoder.poll()
    Pairs([(b'a', 1), (b'a', 2)])
    """

    __slots__ = ()

    def items(self) -> Iterable[tuple[typing.Any, typing.Any]]:
        """Returns the pairs, so that ``for key, value in reply.items()`` works for both a `dict` and a `Pairs`."""
        return iter(self)

    def get_all(self, key: object) -> list[typing.Any]:
        """Returns the values of all pairs whose key equals `key`, in order."""
        return [value for other, value in self if other == key]

    def __repr__(self) -> str:
        return f"Pairs({list.__repr__(self)})"


class Push(list["typing.Any"]):
    """A RESP3 push: an out-of-band message from the server, such as a pub/sub message or an invalidation.

    It is a list whose first element names its kind. A client must not count it as the reply to a command, unless
    `is_confirmation` is true.

    >>> from quorate.resp import Push
    >>> match Push([b"invalidate", [b"user:7"]]):
    ...     case Push([b"invalidate", keys]):
    ...         print(keys)
    [b'user:7']
    """

    __slots__ = ()

    @property
    def is_confirmation(self) -> bool:
        """Whether the push confirms ``SUBSCRIBE``, ``UNSUBSCRIBE``, or one of their pattern and sharded variants.

        These commands get no other reply unless they fail. The server sends one confirmation for each channel in the
        command. For an unsubscribe without channels, it sends one for each subscription, or a single one if there were
        none. In RESP2, a confirmation is a plain `list`.
        """
        return bool(self) and self[0] in _CONFIRMATIONS

    def __repr__(self) -> str:
        return f"Push({list.__repr__(self)})"


_CONFIRMATIONS: typing.Final = tuple(
    word
    for name in ("subscribe", "unsubscribe")
    for prefix in ("", "p", "s")
    for word in (prefix + name, (prefix + name).encode())
)


@disjoint_base  # Before Python 3.12, `_format` gives it another instance layout than `bytes`.
class Verbatim(bytes):
    """A RESP3 verbatim string: text to display unchanged, with a three-character format such as ``txt`` or ``mkd``.

    It is a subclass of `bytes`, and compares equal to the bytes of its text.

    >>> from quorate.resp import Verbatim
    >>> Verbatim(b"# Title", "mkd")
    Verbatim(b'# Title', 'mkd')
    """

    _format: str

    def __new__(cls, data: bytes = b"", format: str = "txt") -> Verbatim:
        """Creates a verbatim string from `data`. `format` must be three Latin-1 characters."""
        value = super().__new__(cls, data)
        value._format = _checked_format(format)
        return value

    @property
    def format(self) -> str:
        """The three-byte format, such as ``txt``, decoded as Latin-1."""
        return self._format

    def __repr__(self) -> str:
        return f"Verbatim({bytes.__repr__(self)}, {self._format!r})"

    def __getnewargs__(self) -> tuple[bytes, str]:  # type: ignore[override]
        return bytes(self), self._format


class VerbatimStr(str):
    """A `Verbatim` from a decoder with an ``encoding``. It is a subclass of `str`, and compares equal to its text."""

    _format: str

    def __new__(cls, text: str = "", format: str = "txt") -> VerbatimStr:
        """Creates a verbatim string from `text`. `format` must be three Latin-1 characters."""
        value = super().__new__(cls, text)
        value._format = _checked_format(format)
        return value

    @property
    def format(self) -> str:  # type: ignore[override]  # the format of the reply is of more use here than str.format
        """The three-byte format, such as ``txt``, decoded as Latin-1."""
        return self._format

    def __repr__(self) -> str:
        return f"VerbatimStr({str.__repr__(self)}, {self._format!r})"

    def __getnewargs__(self) -> tuple[str, str]:  # type: ignore[override]
        return str(self), self._format


def _checked_format(format: str) -> str:
    if len(format) != 3 or not all(ord(character) < 256 for character in format):
        raise ValueError(f"format must be three characters of Latin-1, found {format!r}")
    return format


class Request(list[bytes]):
    """A command from a client, as a list of the command name and its arguments.

    >>> from quorate.resp import RequestDecoder
    >>> decoder = RequestDecoder()
    >>> decoder.feed(b"SET greeting 'hello world'\\r\\n")
    >>> match decoder.poll():
    ...     case [b"SET", key, value]:
    ...         print(key, value)
    b'greeting' b'hello world'
    """

    __slots__ = ("inline", "offset")

    inline: bool
    """Whether it is an inline command, a line of text, rather than an array of bulk strings."""
    offset: int
    """The stream offset of its first byte, counted since the decoder was created or reset."""

    def __init__(self, arguments: Iterable[bytes] = (), inline: bool = False, offset: int = 0) -> None:
        super().__init__(arguments)
        self.inline = inline
        self.offset = offset

    def __repr__(self) -> str:
        return f"Request({list.__repr__(self)}, inline={self.inline}, offset={self.offset})"


publish("quorate.resp", own_classes(globals()))

keep_first_copy(__name__)
