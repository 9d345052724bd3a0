//! Raft's wire format.

use quorate::raft::wire::{self, Dialect};
use quorate::raft::{Config, Node, Output, Stored};

/// Decoded values survive encoding, and a node takes or refuses any decoded message.
pub(crate) fn raftpb(data: &[u8]) {
    macro_rules! round_trip {
        ($decode:path, $encode:path $(, $dialect:expr)?) => {
            if let Ok(value) = $decode(data $(, $dialect)?) {
                let encoded = $encode(&value $(, $dialect)?);
                let again = $decode(&encoded $(, $dialect)?).expect("our own encoding");
                assert_eq!($encode(&again $(, $dialect)?), encoded);
            }
        };
    }
    round_trip!(wire::decode_hard_state, wire::encode_hard_state);
    round_trip!(wire::decode_snapshot, wire::encode_snapshot);
    round_trip!(wire::decode_change_v1, wire::encode_change_v1);
    round_trip!(wire::decode_change_v2, wire::encode_change_v2);
    for dialect in [Dialect::Etcd, Dialect::RaftRs] {
        round_trip!(wire::decode_entry_as, wire::encode_entry_as, dialect);
        round_trip!(wire::decode_message, wire::encode_message, dialect);
        let Ok(message) = wire::decode_message(data, dialect) else {
            continue;
        };
        for is_leader in [false, true] {
            let mut node = member(is_leader);
            let _ = node.step(message.clone());
            run(&mut node);
        }
    }
}

/// Returns node 1 of a group with node 2. As the leader, it is the only voter.
fn member(is_leader: bool) -> Node {
    let mut stored = Stored::group(if is_leader { &[1] } else { &[1, 2, 3] });
    if is_leader {
        stored.conf_state.learners = vec![2];
    }
    let mut node = Node::without_group_id(Config::new(1, 1), stored).expect("a valid group");
    if is_leader {
        node.campaign().expect("a voter");
        settle(&mut node);
    }
    node
}

/// Drives a node through an election and a proposal, and checks that its state can be restored.
pub(crate) fn run(node: &mut Node) {
    settle(node);
    let _ = (node.tick(), node.campaign(), node.propose(b"command".to_vec()));
    settle(node);
    let _ = node.status();
    Node::from_state(&node.state()).expect("a node's own state");
}

fn settle(node: &mut Node) {
    while let Some(output) = node.poll() {
        match output {
            Output::Persist { ticket, .. } => _ = node.persisted(ticket),
            Output::Apply(entries) => {
                for entry in entries {
                    if let Ok(Some(change)) = entry.conf_change() {
                        let _ = node.apply_conf_change(&change);
                    }
                    let _ = node.applied(entry.index);
                }
            }
            _ => {}
        }
    }
}
