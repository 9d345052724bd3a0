//! Decides whether a cluster node serves a command or redirects the client.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::cluster::node::{ClusterState, Node};
use quorate::cluster::{Asked, CommandFlag, CommandInfo, Decision, decide, key_slot};
use quorate::resp::Bytes;

use super::{Data, keys_in};

/// The cluster state that a server consults before it serves a guest.
pub(crate) struct Gate<'a> {
    pub(crate) node: &'a mut Node,
    /// Whether writes are paused for a manual failover.
    pub(crate) paused: bool,
    pub(crate) allow_reads_when_down: bool,
}

impl Gate<'_> {
    pub(super) fn asked(&self, asking: bool, readonly: bool) -> Asked {
        Asked {
            asking,
            readonly,
            cluster_down: self.node.state() == ClusterState::Fail,
            allow_reads_when_down: self.allow_reads_when_down,
            allow_pubsub_when_down: true,
            ..Asked::default()
        }
    }
}

/// Checks that the node may serve `commands` as one unit, or returns the error reply. `asked` supplies the fields that
/// do not depend on the keys.
pub(crate) fn check_routing(node: &Node, data: &Data, commands: &[&[Bytes]], asked: Asked) -> Result<(), String> {
    let keys = commands.iter().flat_map(|argv| keys_in(argv));
    let keys: Vec<&[u8]> = keys.map(|key| &key[..]).collect();
    let Some(slot) = keys.first().map(|first| key_slot(first)) else {
        return Ok(());
    };
    let mut distinct = keys.clone();
    distinct.sort();
    distinct.dedup();
    let asked = Asked {
        keys: keys.len() as u32,
        distinct_keys: distinct.len() as u32,
        missing_keys: keys.iter().filter(|key| !data.has(key)).count() as u32,
        several_slots: keys.iter().any(|key| key_slot(key) != slot),
        write: commands.iter().any(|argv| writes(argv)),
        pubsub_shard: commands.iter().any(|argv| names_shard_channels(argv)),
        ..asked
    };
    match decide(slot, &node.serving(slot), &asked) {
        Decision::Serve => Ok(()),
        refusal => Err(refusal.to_string()),
    }
}

fn names_shard_channels(argv: &[Bytes]) -> bool {
    let is = |word: &&str| {
        argv.first()
            .is_some_and(|name| name.eq_ignore_ascii_case(word.as_bytes()))
    };
    ["ssubscribe", "sunsubscribe", "spublish"].iter().any(is)
}

pub(crate) fn writes(argv: &[Bytes]) -> bool {
    CommandInfo::find(argv).is_some_and(|info| info.is(CommandFlag::Write))
}
