//! Quorum calculations and membership changes, without a node.

use quorate::raft::quorum::{Acked, VoteResult};
use quorate::raft::{ConfState, Error, Members, Membership};
use wasm_bindgen::prelude::wasm_bindgen;

use super::codec::Reader;
use super::error::or_report;
use super::node::write_outbox;

fn membership(state: ConfState) -> Membership {
    Membership {
        incoming: state.voters.into_iter().collect(),
        outgoing: state.voters_outgoing.into_iter().collect(),
        learners: state.learners.into_iter().collect(),
        learners_next: state.learners_next.into_iter().collect(),
        auto_leave: state.auto_leave,
    }
}

/// Returns the commit index. The inbox holds the membership, then pairs of a node ID and its match index.
#[wasm_bindgen]
pub fn members_committed(len: usize) -> u64 {
    let (members, acked) = Reader::read(len, |inbox| {
        (
            membership(inbox.conf_state()),
            inbox.list(|inbox| (inbox.number(), inbox.number())),
        )
    });
    members.committed(|id| find(&acked, id).copied().unwrap_or(0))
}

/// The inbox holds the membership, then triples of a node ID, its match index and its commit group. Writes the commit
/// index to the outbox, and whether two groups determined it.
#[wasm_bindgen]
pub fn members_group_committed(len: usize) {
    let (members, acked) = Reader::read(len, |inbox| {
        let members = membership(inbox.conf_state());
        let acked = inbox.list(|inbox| {
            let id = inbox.number();
            let (index, group) = (inbox.number(), inbox.number());
            (id, Acked { index, group })
        });
        (members, acked)
    });
    let (index, grouped) = members.group_committed(|id| find(&acked, id).copied().unwrap_or_default());
    write_outbox(|outbox| {
        outbox.number(index);
        outbox.flag(grouped);
    });
}

/// The inbox holds the membership, then pairs of a node ID and its vote. Returns an index into `VOTE_RESULTS`.
#[wasm_bindgen]
pub fn members_vote_result(len: usize) -> u32 {
    let (members, votes) = Reader::read(len, |inbox| {
        (
            membership(inbox.conf_state()),
            inbox.list(|inbox| (inbox.number(), inbox.flag())),
        )
    });
    match members.vote_result(|id| find(&votes, id).copied()) {
        VoteResult::Pending => 0,
        VoteResult::Lost => 1,
        VoteResult::Won => 2,
    }
}

/// The inbox holds the membership, then a change. Writes the resulting membership to the outbox.
#[wasm_bindgen]
pub fn members_changed(len: usize) -> bool {
    let (state, change) = Reader::read(len, |inbox| (inbox.conf_state(), inbox.change()));
    let changed = Members::of(&state).and_then(|members| members.changed(&change, 0));
    let changed = or_report(changed.map_err(Error::Membership));
    changed.is_some_and(|members| write_outbox(|outbox| outbox.conf_state(&members.config().conf_state())))
}

/// Validates the membership in the inbox, and writes it to the outbox with its IDs sorted.
#[wasm_bindgen]
pub fn members_checked(len: usize) -> bool {
    let state = Reader::read(len, |inbox| inbox.conf_state());
    let members = or_report(Members::of(&state).map_err(Error::Membership));
    members.is_some_and(|members| write_outbox(|outbox| outbox.conf_state(&members.config().conf_state())))
}

/// Returns the membership in the inbox as etcd prints it.
#[wasm_bindgen]
pub fn members_text(len: usize) -> String {
    membership(Reader::read(len, |inbox| inbox.conf_state())).to_string()
}

fn find<T>(pairs: &[(u64, T)], id: u64) -> Option<&T> {
    pairs.iter().find(|(other, _)| *other == id).map(|(_, value)| value)
}
