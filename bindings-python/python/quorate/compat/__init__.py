"""Drop-in replacements for the parsers of redis-py and valkey-py, on Quorate's decoder."""

from .._lazy import on_first_use

TYPE_CHECKING = False
if TYPE_CHECKING:
    from . import hiredis, libvalkey
else:
    __getattr__, __dir__ = on_first_use(globals(), submodules=["hiredis", "libvalkey"])

__all__ = ["hiredis", "libvalkey"]
