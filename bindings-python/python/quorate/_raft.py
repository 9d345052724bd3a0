"""The name that stored pickles have for `_records.raft`."""

from ._records.raft import *  # noqa: F403
