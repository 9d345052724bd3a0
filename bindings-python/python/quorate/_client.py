"""The name that stored pickles have for `_records.client`."""

from ._records.client import *  # noqa: F403
