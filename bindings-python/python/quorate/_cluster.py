"""The name that stored pickles have for `_records.cluster`."""

from ._records.cluster import *  # noqa: F403
