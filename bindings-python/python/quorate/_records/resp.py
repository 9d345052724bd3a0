"""The attributes, tokens and limits of `quorate.resp`. They load on first use, because `dataclasses` is slow to import."""

from __future__ import annotations

import enum
from collections.abc import Iterable
from dataclasses import dataclass, fields
from functools import partial
from typing import Any, Final, NamedTuple, TypeAlias

from .._errors import ReplyError
from .._lazy import keep_first_copy
from .._pickles import own_classes, publish
from .._replies import Pairs, Push
from .._replies import Request as Request


@dataclass(frozen=True, slots=True)
class Attributed:
    """A value with its RESP3 attributes. Decoders return it only with ``attributes=True``.

    >>> from quorate.resp import Attributed, Decoder
    >>> decoder = Decoder(attributes=True)
    >>> decoder.feed(b"|1\\r\\n+ttl\\r\\n:3600\\r\\n+value\\r\\n")
    >>> decoder.poll()
    Attributed(value=b'value', attributes={b'ttl': 3600})
    """

    value: Any
    """The value that the attributes describe."""
    attributes: dict[Any, Any] | Pairs
    """The attributes, in the type that the decoder uses for maps."""


class Kind(enum.StrEnum):  # {@members resp::Kind}
    """The RESP type of a `Token`."""

    SIMPLE_STRING = "simple_string"  # {@core}
    """A simple string: `+OK\\r\\n`."""
    SIMPLE_ERROR = "simple_error"  # {@core}
    """A simple error: `-ERR message\\r\\n`."""
    INTEGER = "integer"  # {@core}
    """An integer: `:1\\r\\n`."""
    BULK_STRING = "bulk_string"  # {@core}
    """A bulk string: `$5\\r\\nhello\\r\\n`."""
    NULL = "null"  # {@core}
    """The null of RESP3: `_\\r\\n`."""
    NULL_BULK = "null_bulk"  # {@core}
    """The null bulk string of RESP2: `$-1\\r\\n`."""
    NULL_ARRAY = "null_array"  # {@core}
    """The null array of RESP2: `*-1\\r\\n`."""
    BOOLEAN = "boolean"  # {@core}
    """A boolean: `#t\\r\\n`."""
    DOUBLE = "double"  # {@core}
    """A double: `,1.5\\r\\n`."""
    BIG_NUMBER = "big_number"  # {@core}
    """A big number: `(12345678901234567890\\r\\n`."""
    BULK_ERROR = "bulk_error"  # {@core}
    """A bulk error: `!8\\r\\nERR a\\r\\nb\\r\\n`."""
    VERBATIM = "verbatim"  # {@core}
    """A verbatim string: `=7\\r\\ntxt:abc\\r\\n`."""
    ARRAY = "array"  # {@core}
    """An array: `*1\\r\\n`, followed by its elements."""
    MAP = "map"  # {@core}
    """A map: `%1\\r\\n`, followed by its keys and values."""
    SET = "set"  # {@core}
    """A set: `~1\\r\\n`, followed by its elements."""
    PUSH = "push"  # {@core}
    """A push: `>1\\r\\n`, followed by its elements."""
    ATTRIBUTE = "attribute"  # {@core}
    """An attribute: `|1\\r\\n`, followed by its keys and values, and then by the value that it describes."""
    STREAMED_STRING = "streamed_string"  # {@core}
    """A streamed string: `$?\\r\\n`, followed by its chunks."""
    CHUNK = "chunk"  # {@core}
    """A chunk of a streamed string: `;3\\r\\nabc\\r\\n`. A chunk of length 0 ends the string."""
    END = "end"  # {@core}
    """The end of a streamed aggregate: `.\\r\\n`."""


class Token(NamedTuple):  # {@core resp::Token}
    """A RESP token with its position and size on the wire, for protocol inspectors."""

    kind: Kind  # {@core}
    """The token's RESP type."""
    streamed: bool  # {@core}
    """Whether this is a streamed aggregate or string, without a declared length."""
    offset: int  # {@core} It counts the bytes fed since the decoder was created or reset.
    """The stream offset of the token's type byte. It counts the bytes fed since the decoder was created or reset."""
    depth: int  # {@core}
    """The nesting depth: the number of enclosing aggregates, attributes and streamed strings."""
    header: int  # {@core}
    """The number of bytes from the type byte to the payload."""
    length: int  # {@core}
    """The payload's length in bytes, without its CR LF. 0 for a token with children."""
    elements: int  # {@core}
    """The number of child values (`2n` in maps and attributes) or chunks: as declared or, if streamed, as counted so
    far.
    """
    size: int  # {@core}
    """The token's own size on the wire in bytes, without its children."""


@dataclass(frozen=True, slots=True, kw_only=True)
class _Checked:
    """The base of settings whose numbers must be unsigned 64-bit integers."""

    def __post_init__(self) -> None:
        for field in fields(self):
            value = getattr(self, field.name)
            if value is None or isinstance(value, bool):
                continue
            if not isinstance(value, int):
                raise TypeError(f"{field.name} must be an int or None, found {value!r}")
            if not 0 <= value < 1 << 64:
                raise ValueError(f"{field.name} must be from 0 to 2**64 - 1, found {value}")


class _DefaultLine(int):
    """The type of a `Limits.max_line` that was not given. It reads as 65536, but differs from a given 65536."""

    __slots__ = ()


_DEFAULT_LINE: Final = _DefaultLine(64 * 1024)


@dataclass(frozen=True, slots=True, kw_only=True)
class Limits(_Checked):  # {@members resp::Limits}
    """The limits on one reply. `None` disables a limit. A reply that exceeds one raises `ProtocolError`.

    A decoder never allocates memory for a declared length, even without limits: it uses a small multiple of the bytes
    that it was fed.

    >>> from quorate.resp import Decoder, Limits
    >>> decoder = Decoder(limits=Limits(max_depth=8, max_bulk=1024))
    >>> decoder.feed(b"$1025\\r\\n")
    >>> decoder.poll()
    Traceback (most recent call last):
        ...
    quorate.resp.ProtocolError: ...
    """

    max_depth: int | None = 1024  # {@core}
    """The maximum nesting depth of aggregates, including attributes. Default 1,024, as in hiredis."""
    max_bulk: int | None = 512 * 1024 * 1024  # {@core}
    """The maximum length of a bulk string, bulk error, verbatim string or streamed string, in bytes. Default 512
    MiB, like the server's `proto-max-bulk-len`.
    """
    max_line: int | None = _DEFAULT_LINE
    """The maximum length of a header, number, simple string or simple error, in bytes.

    Default 64 KiB. Unless this limit is given explicitly, simple strings and errors may be as long as `max_bulk`,
    because servers write whole values in them (``MONITOR``, the status reply of a script).
    """
    max_elements: int | None = 1 << 27  # {@core}
    """The maximum number of values in one reply, at all depths. Default 2^27. Even when disabled the limit is 2^30,
    because token indexes have 32 bits.

    Values count when their aggregate declares them or, in streamed aggregates, as they arrive. A map or attribute
    of `n` pairs counts `2n`, and an empty attribute counts 1. The values of pushes inside the reply count too.
    """
    max_reply: int | None = 1024 * 1024 * 1024  # {@core}
    """The maximum size of one reply in bytes, including its attributes. Default 1 GiB."""

    @property
    def _has_default_line(self) -> bool:
        return isinstance(self.max_line, _DefaultLine)

    def __reduce__(self) -> tuple[Any, ...]:
        given = {field.name: getattr(self, field.name) for field in fields(self)}
        if self._has_default_line:
            del given["max_line"]
        return partial(type(self), **given), ()


def _load_positional_limits(self: Limits, state: Iterable[int | None]) -> None:
    """Loads a pickle that holds the fields by position. That format writes the default `max_line` as 65536."""
    for field, value in zip(fields(self), state, strict=True):
        is_default = field.name == "max_line" and value == _DEFAULT_LINE
        object.__setattr__(self, field.name, _DEFAULT_LINE if is_default else value)


# Before Python 3.11.4, `dataclass` replaces a `__setstate__` that the class body defines.
Limits.__setstate__ = _load_positional_limits  # type: ignore[attr-defined]


@dataclass(frozen=True, slots=True, kw_only=True)
class RequestLimits(_Checked):  # {@core resp::RequestLimits}
    """The limits on one request.

    `None` disables a limit. A whole request may take 1 GiB, like the server's `client-query-buffer-limit`, or
    twice `max_bulk` if that is more. Each argument counts for 16 bytes besides its encoding.
    """

    max_args: int | None = (1 << 31) - 1  # {@core}
    """The maximum number of arguments. Default 2^31 - 1, the server's own limit, which also caps any higher value."""
    max_bulk: int | None = 512 * 1024 * 1024  # {@core}
    """The maximum length of an argument in bytes. Default 512 MiB, like the server's `proto-max-bulk-len`."""
    max_line: int | None = 64 * 1024  # {@core}
    """The maximum length of a header or inline command in bytes. Default 64 KiB, the server's own limit."""
    authenticated: bool = True  # {@core}
    """Whether the client is authenticated, or needs no authentication. Otherwise it may send at most 10 arguments of
    at most 16,384 bytes each (CVE-2021-32675). Default true.
    """


Value: TypeAlias = (
    bytes
    | str
    | int
    | float
    | bool
    | list["Value"]
    | dict[Any, "Value"]
    | set[Any]
    | Pairs
    | Push
    | ReplyError
    | Attributed
    | None
)
"""Any value that a decoder returns, for annotations. Decoders are annotated to return `Any`, so that values of a known shape
need no casts."""

publish("quorate.resp", own_classes(globals()))

keep_first_copy(__name__)
