//! Command routing on a cluster member: keys by slot, and the error replies for commands that it does not serve.

use alloc::collections::BTreeMap;

use quorate::cluster::{Asked, key_slot};
use quorate::resp::{Bytes, Value};

use super::member::Member;
use crate::redis::{Data, Redis, error, gate, text};

/// Returns the number of keys in each non-empty slot.
pub(super) fn count_keys(data: &Data) -> BTreeMap<u16, u64> {
    let mut counts = BTreeMap::new();
    for key in data.keys() {
        *counts.entry(key_slot(key)).or_insert(0) += 1;
    }
    counts
}

/// Executes `CLUSTER GETKEYSINSLOT slot count`, which the node leaves to its driver. Returns `None` for other commands.
pub(super) fn keys_in_slot(data: &Data, argv: &[Bytes]) -> Option<Value> {
    let [_, name, slot, count] = argv else {
        return None;
    };
    if !name.eq_ignore_ascii_case(b"GETKEYSINSLOT") {
        return None;
    }
    let (Ok(slot), Ok(count)) = (text(slot).parse::<u16>(), text(count).parse::<usize>()) else {
        return Some(error("ERR Invalid slot or number of keys"));
    };
    let keys = data.keys().filter(|key| key_slot(key) == slot);
    Some(Value::Array(keys.take(count).map(Value::bulk).collect()))
}

impl Member {
    /// Checks that this member may serve a command, or returns the error reply (`getNodeByQuery`).
    pub(super) fn check_routing(
        &self,
        redis: &Redis,
        connection: u64,
        argv: &[Bytes],
        asking: bool,
    ) -> Result<(), Value> {
        let Some(process) = &self.process else {
            return Ok(());
        };
        let named = |name: &str| {
            argv.first()
                .is_some_and(|word| word.eq_ignore_ascii_case(name.as_bytes()))
        };
        // Strip the write's name, which the real command does not accept.
        let argv = if named("APPEND") {
            &argv[..argv.len().min(3)]
        } else {
            argv
        };
        #[cfg_attr(not(feature = "broken-rules"), allow(unused_mut))]
        let mut asked = Asked {
            migrate: named("MIGRATE"),
            asking,
            readonly: process.readonly.contains(&connection),
            cluster_down: process.node.state() == quorate::cluster::node::ClusterState::Fail,
            allow_reads_when_down: self.config.allow_reads_when_down,
            ..Asked::default()
        };
        #[cfg(feature = "broken-rules")]
        if self.config.is_broken(super::config::BrokenCluster::ServeWhenDown) {
            asked.cluster_down = false;
        }
        gate::check_routing(&process.node, redis.data(), &[argv], asked).map_err(|refusal| error(&refusal))
    }
}
