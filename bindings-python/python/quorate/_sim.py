"""The name that stored pickles have for `_records.sim`."""

from ._records.sim import *  # noqa: F403
