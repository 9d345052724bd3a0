"""RESP2 and RESP3, the wire protocol of Redis and Valkey: replies, commands and requests.

Feed a decoder the received bytes in chunks of any size. It returns complete replies as plain Python values, and
`NEED_MORE` while there is none. This module does no IO.

>>> from quorate.resp import NEED_MORE, Decoder, Push, ReplyError, encode_command
>>> encode_command("SET", "greeting", b"hello", "EX", 60)       # 1. send this
b'*5\\r\\n$3\\r\\nSET\\r\\n$8\\r\\ngreeting\\r\\n$5\\r\\nhello\\r\\n$2\\r\\nEX\\r\\n$2\\r\\n60\\r\\n'
>>> decoder = Decoder()
>>> decoder.feed(b"+OK\\r\\n*2\\r\\n:1\\r\\n$3\\r\\nab")              # 2. feed the received bytes
>>> decoder.poll()                                             # 3. take the replies
b'OK'
>>> decoder.poll()
NEED_MORE
>>> decoder.feed(b"c\\r\\n-ERR no\\r\\n")
>>> decoder.poll_all()
[[1, b'abc'], ReplyError('ERR no')]

| on the wire | in Python |
|---|---|
| simple, bulk and streamed string | `bytes`; `str` with ``encoding=`` |
| integer, big number | `int`, exact |
| double | `float`, exact |
| boolean, every null | `bool`, `None` |
| error | `ReplyError`, returned and never raised |
| verbatim string | `Verbatim`; `VerbatimStr` with ``encoding=`` |
| array | `list` |
| set | `list`; `set` with ``sets="set"``, if its elements are hashable and distinct |
| map | `dict`; `Pairs` if a key is repeated or unhashable, or with ``maps="pairs"`` |
| push | `Push`, a `list` |
| attribute | dropped; an `Attributed` around the value that it decorates with ``attributes=True`` |

A server, a proxy or a test writes replies with `encode` or an `Encoder`, and reads commands with a `RequestDecoder`.

Arguments of bytes accept any buffer object (`bytes`, `bytearray`, `memoryview`, `mmap`), and `str` as UTF-8. Decoders
and encoders may be shared between threads: their calls are serialized.
"""

from ._errors import (
    CommitError,
    EncodeError,
    PrefixError,
    ProtocolError,
    ReplyError,
    RequestError,
    UnbalancedQuotes,
)
from ._lazy import on_first_use
from ._need_more import NEED_MORE, NeedMore
from ._quorate import (
    Decoder,
    Encoder,
    Prefix,
    RequestDecoder,
    encode,
    encode_command,
    encode_pipeline,
    split_inline,
)
from ._replies import Pairs, Push, Request, Verbatim, VerbatimStr

TYPE_CHECKING = False
if TYPE_CHECKING:
    from ._records.resp import Attributed, Kind, Limits, RequestLimits, Token, Value
else:
    __getattr__, __dir__ = on_first_use(
        globals(), names={"quorate._records.resp": ["Attributed", "Kind", "Limits", "RequestLimits", "Token", "Value"]}
    )

__all__ = [
    "NEED_MORE",
    "Attributed",
    "CommitError",
    "Decoder",
    "EncodeError",
    "Encoder",
    "Kind",
    "Limits",
    "NeedMore",
    "Pairs",
    "Prefix",
    "PrefixError",
    "ProtocolError",
    "Push",
    "ReplyError",
    "Request",
    "RequestDecoder",
    "RequestError",
    "RequestLimits",
    "Token",
    "UnbalancedQuotes",
    "Value",
    "Verbatim",
    "VerbatimStr",
    "encode",
    "encode_command",
    "encode_pipeline",
    "split_inline",
]
