//! The questions that an etcd world answers, in addition to those about Raft.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::revision::{KeyValue, LeaseStatus, RangeRequest, SortOrder, SortTarget, Store};

use super::client::Client;
use super::scene::RevisionScene;
use super::{ELECTION, LOCK, owner, text};
use crate::base::network::node_number;
use crate::raft::questions as raft;
use crate::scene::answers::{list, or_none};

/// The name and argument count of each question.
pub(crate) const QUESTIONS: [(&str, usize); 18] = [
    ("watches", 1),
    ("calls", 1),
    ("number", 1),
    ("ids", 1),
    ("revision", 1),
    ("compacted", 1),
    ("key", 2),
    ("at", 3),
    ("changed", 3),
    ("keys", 2),
    ("leases", 1),
    ("queue", 0),
    ("candidates", 0),
    ("holder", 0),
    ("holds", 1),
    ("txn", 1),
    ("told", 1),
    ("relists", 1),
];

pub(super) fn answer(scene: &RevisionScene, words: &[&str]) -> Option<String> {
    let client = |word: &str| scene.client(word.strip_prefix('c')?.parse().ok()?);
    let keys = |node: &str| scene.machine(node_number(node)?).map(|machine| machine.state());
    Some(match words {
        ["revision", node] => keys(node)?.store.revision().to_string(),
        ["compacted", node] => keys(node)?.store.compact_revision().to_string(),
        ["key", node, key] => or_none(get(&keys(node)?.store, key).map(|kv| {
            let KeyValue {
                create_revision,
                mod_revision,
                version,
                ..
            } = kv;
            format!("{} {create_revision} {mod_revision} {version}", text(&kv.value))
        })),
        ["at", node, key, revision] => keys(node)?.at(key, revision.parse().ok()?, |kv| text(&kv.value)),
        ["changed", node, key, revision] => {
            keys(node)?.at(key, revision.parse().ok()?, |kv| kv.mod_revision.to_string())
        }
        ["keys", node, revision] => {
            let all = RangeRequest {
                key: [0].into(),
                range_end: [0].into(),
                revision: revision.parse().ok()?,
                keys_only: true,
                ..RangeRequest::default()
            };
            let found = keys(node)?.store.range(&all).map(|found| found.kvs).unwrap_or_default();
            list(found.iter().map(|kv| text(&kv.key)))
        }
        ["leases", node] => {
            let leases = keys(node)?.store.lease_leases().leases;
            list(leases.iter().map(|LeaseStatus { id }| format!("c{}", owner(*id))))
        }
        ["watches", node] => scene.member_at(node_number(node)?)?.watches().to_string(),
        ["calls", node] => scene.member_at(node_number(node)?)?.calls.to_string(),
        ["number", name] => or_none(client(name)?.number()),
        ["ids", name] => client(name)?.ids().to_string(),
        ["queue"] => queue(scene, LOCK),
        ["candidates"] => queue(scene, ELECTION),
        ["holder"] => or_none(holder(scene).map(|client| format!("c{}", client.id))),
        ["holds", name] => or_none(client(name)?.holds()),
        ["txn", name] => client(name)?.last_result().to_string(),
        ["told", name] => list(client(name)?.recent_revisions().iter().map(ToString::to_string)),
        ["relists", name] => client(name)?.relists().to_string(),
        words => return raft::answer(scene.machines(), words),
    })
}

fn get(store: &Store, key: &str) -> Option<KeyValue> {
    let request = RangeRequest {
        key: key.as_bytes().into(),
        ..RangeRequest::default()
    };
    store.range(&request).ok()?.kvs.into_iter().next()
}

/// Lists the clients in a queue with their tokens, according to the leader.
fn queue(scene: &RevisionScene, name: &[u8]) -> String {
    let prefix = [name, b"/"].concat();
    let request = RangeRequest {
        range_end: quorate::revision::prefix_end(&prefix),
        key: prefix,
        sort_order: SortOrder::Ascend,
        sort_target: SortTarget::Create,
        ..RangeRequest::default()
    };
    let leader = raft::leader(scene.machines()).and_then(|leader| scene.machine(leader));
    let found = leader.and_then(|leader| leader.state().store.range(&request).ok());
    let keys: Vec<KeyValue> = found.map(|found| found.kvs).unwrap_or_default();
    list(
        keys.iter()
            .map(|kv| format!("c{}@{}", owner(kv.lease), kv.create_revision)),
    )
}

/// Returns the client that believes it holds the lock; of several, the one with the highest token.
fn holder(scene: &RevisionScene) -> Option<&Client> {
    let holders = scene.clients().iter().filter(|client| client.wants_lock());
    holders
        .max_by_key(|client| client.holds())
        .filter(|client| client.holds().is_some())
}

/// Returns whether all members have applied all entries, all running watchers have all events, and a running client
/// holds the lock if any wants it. With `served-within`, all waiters must also be served and gone from the queues once
/// clients have stopped.
pub(super) fn converged(scene: &RevisionScene) -> bool {
    let mut awake = scene.clients().iter().filter(|client| client.is_awake());
    let waits = awake.clone().any(Client::wants_lock);
    raft::converged(scene.machines())
        && awake.all(|client| scene.reference().has_received_all(client.id))
        && scene.guarantees().are_met(scene.clients())
        && (!waits || holder(scene).is_some_and(Client::is_awake))
}
