"""The name that stored pickles have for `_records.cluster_node`."""

from ._records.cluster_node import *  # noqa: F403
