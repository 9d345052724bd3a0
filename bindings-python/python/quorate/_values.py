"""The name that stored pickles have for `_records.resp`."""

from ._records.resp import *  # noqa: F403
