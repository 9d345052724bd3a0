//! The recovery of the simulator's old rules. Nothing else uses it.

use crate::client::settings::recovery::Recovery;

pub(super) const LEGACY: Recovery = Recovery {
    map_interval_ms: 1_000,
    sentinel_interval_ms: 2_000,
    suspect_after_ms: None,
    max_silence_doublings: 0,
    max_peer_closes: 0,
    times_nodes: false,
    keeps_silent_writes: false,
    awaits_first_failover: false,
    withdraws_sends: false,
    refreshes_map_on_timeout: false,
    follows_elections: false,
    confirms_broadcasts: false,
};
