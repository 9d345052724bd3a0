"""Warns when a program tests the result of a plain `set`, which is `None` where redis-py gives `True`.

Released programs may rely on that `None`. It cannot notice a test of itself, and mypy allows one, so this looks at the
caller's next instruction. That decides only the warning.
"""

import sys
import warnings
from opcode import opmap
from typing import Any

_SKIPPED = {
    code
    for name, code in opmap.items()
    if name in {"CACHE", "EXTENDED_ARG", "COPY", "YIELD_VALUE", "RESUME", "JUMP_BACKWARD_NO_INTERRUPT", "END_SEND"}
}
_TESTING = {code for name, code in opmap.items() if name in {"TO_BOOL", "UNARY_NOT"} or "IF_TRUE" in name or "IF_FALSE" in name}
_ADVICE = "this set() always returns None, and raises if it fails; with from_url() it returns True, like redis-py"


def nothing(_: object) -> Any:
    if (caller := sys._getframe(1).f_back) is not None:
        code, offset = caller.f_code.co_code, caller.f_lasti + 2
        while offset < len(code) and code[offset] in _SKIPPED:
            offset += 2
        if offset < len(code) and code[offset] in _TESTING:
            warnings.warn(_ADVICE, RuntimeWarning, stacklevel=3)
