/** Generated from core/src/etcd/api/defaults.rs by `cargo xtask gen`. Do not edit. */
export const DEFAULT_PORT = 2379;
export const DEFAULT_TTL_S = 60;
export const TCP_KEEPALIVE_MS = 15_000;
export const IDLE_MS = 25_000;
export const SYSTEM = "etcd";
export const STATS_PREFIX = "quorate.etcd.";
