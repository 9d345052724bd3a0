//! The recovery of the simulator's old rules. Nothing else uses it.

use super::Client;
use crate::client::settings::config::Config;
use crate::client::settings::recovery::Recovery;

const LEGACY: Recovery = Recovery {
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

impl Client {
    /// Creates a client with which the simulator's saved runs replay.
    #[doc(hidden)]
    pub fn with_legacy_rules(config: Config) -> Self {
        let mut client = Self::from_config(Config {
            recovery: LEGACY,
            ..config
        });
        if let Some(cluster) = &mut client.cluster {
            let router = cluster.routed.router_mut();
            router.use_legacy_rules();
            router.set_answer_timeout_ms(client.config.silence_ms);
        }
        if let Some(sentinels) = &mut client.sentinels {
            sentinels.discovery.use_legacy_rules();
        }
        client
    }
}
