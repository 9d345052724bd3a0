"""Generated from core/src/etcd/api/defaults.rs by `cargo xtask gen`. Do not edit."""

# fmt: off
# ruff: noqa: E501, RUF100

DEFAULT_PORT = 2379
DEFAULT_TTL_S = 60
TCP_KEEPALIVE_MS = 15_000
IDLE_MS = 25_000
SYSTEM = "etcd"
STATS_PREFIX = "quorate.etcd."
