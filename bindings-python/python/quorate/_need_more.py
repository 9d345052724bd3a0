"""`NEED_MORE`. It has a module of its own, because the drop-ins need no `enum`, which is slow to import."""

from __future__ import annotations

import enum

from ._lazy import keep_first_copy
from ._pickles import publish

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Final


class NeedMore(enum.Enum):
    """The type of `NEED_MORE`, for annotations."""

    NEED_MORE = "need_more"

    def __bool__(self) -> bool:
        return False

    def __repr__(self) -> str:
        return "NEED_MORE"

    __str__ = __repr__


NEED_MORE: Final = NeedMore.NEED_MORE
"""The result of `poll` while no reply is complete: feed more bytes.

It is a falsy singleton. Test for it with ``is``, because `None`, `0` and empty values are valid replies.
"""

publish("quorate.resp", [NeedMore])

keep_first_copy(__name__)
