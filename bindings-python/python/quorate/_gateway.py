"""The name that stored pickles have for `_records.gateway`."""

from ._records.gateway import *  # noqa: F403
