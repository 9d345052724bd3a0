"""Drop-in replacements for the parsers of redis-py and valkey-py, on Quorate's decoder."""

from . import hiredis, libvalkey

__all__ = ["hiredis", "libvalkey"]
