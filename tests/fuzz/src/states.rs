//! Saved states. A checksum would stop nearly every mutation, so each input is also tried with a correct one.

use quorate::cluster::node::Node;
use quorate::cluster::{Router, ShardSubscriptions, SlotMap};
use quorate::raft;
use quorate::replication::{Ledger, Server};
use quorate::revision::client::Client;
use quorate::revision::{Auth, Config, Store};
use quorate::saved::Saved;
use quorate::sentinel::discovery::Discovery;
use quorate::sentinel::{Framed, Sentinel};

/// Any state is restored or refused, and a restored machine saves a state that opens again.
pub(crate) fn state(data: &[u8]) {
    open_machines(data);
    if let Some(sealed) = with_checksum_in_first_line(data) {
        open_machines(&sealed);
    }
    let body = &data[..data.len().saturating_sub(8)];
    let checksum = fnv(body);
    let sealed = [body, &checksum.to_le_bytes()].concat();
    if let Ok(mut node) = raft::Node::from_state(&sealed) {
        crate::raft::run(&mut node);
    }
    if let Ok(node) = raft::ReadyNode::from_state(&sealed) {
        raft::ReadyNode::from_state(&node.state()).expect("a node's own state");
    }
    if let Ok(mut store) = Store::from_snapshot(Config::default(), &[body, &checksum.to_be_bytes()].concat()) {
        use_store(&mut store);
    }
}

fn open_machines(bytes: &[u8]) {
    fn open<M: Saved>(bytes: &[u8]) -> Option<M> {
        let machine = M::from_state(bytes).ok()?;
        M::from_state(&machine.state()).expect("a machine's own state");
        Some(machine)
    }
    open::<Auth>(bytes);
    open::<Client>(bytes);
    open::<Framed<Discovery>>(bytes);
    open::<Framed<Sentinel>>(bytes);
    open::<Ledger>(bytes);
    open::<Node>(bytes);
    open::<Router>(bytes);
    open::<Server>(bytes);
    open::<ShardSubscriptions>(bytes);
    open::<SlotMap>(bytes);
    open::<Store>(bytes);
}

fn use_store(store: &mut Store) {
    let all_keys = r#""key":"AA==","range_end":"AA==""#;
    store.serve("/v3/kv/range", format!("{{{all_keys}}}").as_bytes(), 0);
    store.serve("/v3/kv/deleterange", format!("{{{all_keys}}}").as_bytes(), 0);
    let compaction = format!(r#"{{"revision":{}}}"#, store.revision());
    store.serve("/v3/kv/compaction", compaction.as_bytes(), 0);
    Store::from_snapshot(Config::default(), &store.snapshot()).expect("a store's own snapshot");
}

/// Rewrites the `sum=` of a state's first line, as `quorate::saved` documents it.
fn with_checksum_in_first_line(data: &[u8]) -> Option<Vec<u8>> {
    let (line, body) = data.split_at(data.iter().position(|&byte| byte == b'\n')? + 1);
    let words: Vec<&str> = str::from_utf8(line).ok()?.split_ascii_whitespace().collect();
    let [format, version, kind, _, hash] = words[..] else {
        return None;
    };
    let number = u64::from_str_radix(hash, 16).ok()?.to_le_bytes();
    let length = |bytes: &[u8]| (bytes.len() as u64).to_le_bytes();
    let sum = fnv(&[&length(kind.as_bytes()), kind.as_bytes(), &number, &length(body), body].concat());
    Some(
        [
            format!("{format} {version} {kind} sum={sum:016x} {hash}\n").as_bytes(),
            body,
        ]
        .concat(),
    )
}

fn fnv(bytes: &[u8]) -> u64 {
    let step = |hash: u64, &byte: &u8| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
    bytes.iter().fold(0xcbf2_9ce4_8422_2325, step)
}
