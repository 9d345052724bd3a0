//! What the paper says, section by section (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014).
//! The selection follows etcd's `raft_paper_test.go`.

use crate::group as common;

use std::collections::BTreeSet;

use common::*;
use quorate::raft::{Message, MessageKind, Node, NodeId, Role};

// ---- §5.1: terms

fn updates_term(mut node: Node) {
    node.step(append(2, 2, (0, 0), vec![], 0)).unwrap();
    let status = node.status();
    assert_eq!(
        (status.hard_state.term, status.role, status.lead),
        (2, Role::Follower, 2)
    );
}

#[test]
fn follower_updates_its_term_from_a_message() {
    updates_term(node_with(stored(3, hard(1, 0, 0), &[])));
}

#[test]
fn candidate_updates_its_term_from_a_message() {
    let mut node = node(3);
    node.campaign().unwrap();
    assert_eq!(node.status().role, Role::Candidate);
    updates_term(node);
}

#[test]
fn leader_updates_its_term_from_a_message() {
    let mut node = node(3);
    lead(&mut node);
    updates_term(node);
}

#[test]
fn a_message_of_an_earlier_term_is_rejected() {
    let mut node = node_with(stored(3, hard(2, 0, 0), &[]));
    work(&mut node);
    let before = node.status();
    node.step(append(2, 1, (0, 0), entries(1, &[1]), 1)).unwrap();
    let done = work(&mut node);
    assert_eq!(done.sent, [Message { to: 2, ..ack(1, 2, 0) }]);
    assert_eq!(done.written, []);
    assert_eq!(node.status(), before);
}

// ---- §5.2: leader election

#[test]
fn a_node_starts_as_follower() {
    assert_eq!(node(3).status().role, Role::Follower);
}

#[test]
fn a_leader_sends_heartbeats() {
    let mut config = config(1);
    config.heartbeat_tick = 3;
    let mut node = Node::without_group_id(config, empty_log(3)).unwrap();
    lead_and_commit(&mut node);
    for _ in 0..2 {
        node.tick().unwrap();
        assert_eq!(work(&mut node).sent, []);
    }
    node.tick().unwrap();
    let heartbeats = work(&mut node);
    assert_eq!(
        heartbeats.kinds(),
        [(2, MessageKind::Heartbeat), (3, MessageKind::Heartbeat)]
    );
    assert!(
        heartbeats
            .sent
            .iter()
            .all(|message| message.term == 1 && message.entries.is_empty())
    );
}

/// Ticks until the node stands for election in a new term; how many that took.
fn ticks_to_election(node: &mut Node) -> u64 {
    let term = node.status().hard_state.term;
    for ticks in 1..=4 * ELECTION {
        node.tick().unwrap();
        if node.status().hard_state.term > term {
            return ticks;
        }
    }
    panic!("it never stood for election");
}

fn starts_election(mut node: Node) {
    let term = node.status().hard_state.term;
    ticks_to_election(&mut node);
    let asked = work(&mut node);
    let status = node.status();
    assert_eq!((status.hard_state.term, status.role), (term + 1, Role::Candidate));
    assert_eq!(status.hard_state.vote, 1);
    assert_eq!(status.votes, [(1, true)]);
    assert_eq!(asked.kinds(), [(2, MessageKind::Vote), (3, MessageKind::Vote)]);
    assert!(
        asked
            .sent
            .iter()
            .all(|message| message.term == term + 1 && message.from == 1)
    );
}

#[test]
fn a_follower_that_hears_nothing_starts_an_election() {
    starts_election(node_with(stored(3, hard(1, 0, 0), &[])));
}

#[test]
fn a_candidate_that_hears_nothing_starts_another_election() {
    let mut node = node(3);
    node.campaign().unwrap();
    work(&mut node);
    starts_election(node);
}

#[test]
fn an_election_ends_in_one_round_of_requests() {
    use Role::{Candidate, Follower, Leader};
    const YES: bool = true;
    const NO: bool = false;
    type Case = (u64, &'static [(NodeId, bool)], Role);
    let cases: [Case; 13] = [
        (1, &[], Leader),
        (3, &[(2, YES), (3, YES)], Leader),
        (3, &[(2, YES)], Leader),
        (5, &[(2, YES), (3, YES), (4, YES), (5, YES)], Leader),
        (5, &[(2, YES), (3, YES), (4, YES)], Leader),
        (5, &[(2, YES), (3, YES)], Leader),
        (3, &[(2, NO), (3, NO)], Follower),
        (5, &[(2, NO), (3, NO), (4, NO), (5, NO)], Follower),
        (5, &[(2, YES), (3, NO), (4, NO), (5, NO)], Follower),
        (3, &[], Candidate),
        (5, &[(2, YES)], Candidate),
        (5, &[(2, NO), (3, NO)], Candidate),
        (5, &[], Candidate),
    ];
    for (count, votes, expected) in cases {
        let mut node = node(count);
        node.campaign().unwrap();
        work(&mut node);
        for &(from, granted) in votes {
            let answer = Message {
                reject: !granted,
                ..message(MessageKind::VoteResp, from, 1)
            };
            node.step(answer).unwrap();
            work(&mut node);
        }
        let status = node.status();
        assert_eq!(
            (status.role, status.hard_state.term),
            (expected, 1),
            "{count} {votes:?}"
        );
    }
}

#[test]
fn a_follower_votes_once_a_term_first_come_first_served() {
    let cases = [
        (0, 2, true),
        (0, 3, true),
        (2, 2, true),
        (3, 3, true),
        (2, 3, false),
        (3, 2, false),
    ];
    for (vote, from, granted) in cases {
        let mut node = node_with(stored(3, hard(1, vote, 0), &[]));
        node.step(request(MessageKind::Vote, from, 1, (0, 0))).unwrap();
        let done = work(&mut node);
        let answers: Vec<_> = done.sent.iter().map(|m| (m.to, m.kind, m.term, m.reject)).collect();
        assert_eq!(
            answers,
            [(from, MessageKind::VoteResp, 1, !granted)],
            "vote {vote}, from {from}"
        );
    }
}

#[test]
fn a_candidate_falls_back_for_a_legitimate_leader() {
    for term in [1, 2] {
        let mut node = node(3);
        node.campaign().unwrap();
        work(&mut node);
        node.step(append(2, term, (0, 0), vec![], 0)).unwrap();
        let status = node.status();
        assert_eq!(
            (status.role, status.hard_state.term, status.lead),
            (Role::Follower, term, 2)
        );
    }
}

fn seeded(seed: u64) -> Node {
    let mut config = config(1);
    config.seed = seed;
    Node::without_group_id(config, empty_log(3)).unwrap()
}

/// All timeouts from the least to twice as many, less one, and no other.
fn is_randomized(timeouts: BTreeSet<u64>) {
    assert_eq!(timeouts, (ELECTION..2 * ELECTION).collect());
}

#[test]
fn a_followers_election_timeout_is_random() {
    is_randomized((0..500).map(|seed| ticks_to_election(&mut seeded(seed))).collect());
}

#[test]
fn a_candidates_election_timeout_is_random() {
    let candidate = |seed| {
        let mut node = seeded(seed);
        node.campaign().unwrap();
        node
    };
    is_randomized((0..500).map(|seed| ticks_to_election(&mut candidate(seed))).collect());
}

/// How often, of 1,000 times, two of five nodes or more are the first to stand for election at the same tick. Five numbers of
/// ten are all different from the least in about 77 of 100 cases.
fn conflicts(prepare: impl Fn(&mut Node)) -> u32 {
    let mut conflicts = 0;
    for round in 0..1000 {
        let mut timeouts: Vec<u64> = (0..5)
            .map(|id| {
                let mut node = seeded(round * 5 + id);
                prepare(&mut node);
                ticks_to_election(&mut node)
            })
            .collect();
        timeouts.sort_unstable();
        conflicts += u32::from(timeouts[0] == timeouts[1]);
    }
    conflicts
}

#[test]
fn followers_rarely_campaign_simultaneously() {
    assert!(conflicts(|_| {}) <= 300);
}

#[test]
fn candidates_rarely_campaign_simultaneously() {
    assert!(conflicts(|node| node.campaign().unwrap()) <= 300);
}

// ---- §5.3: log replication

/// A leader of three whose first entry, at index 1, is committed.
fn leader() -> Node {
    let mut node = node(3);
    lead_and_commit(&mut node);
    node
}

#[test]
fn a_leader_starts_replication() {
    let mut node = leader();
    node.propose(&b"some data"[..]).unwrap();
    let done = work(&mut node);
    let status = node.status();
    assert_eq!((status.last.index, status.log.committed), (2, 1));
    assert_eq!(done.kinds(), [(2, MessageKind::App), (3, MessageKind::App)]);
    for message in &done.sent {
        assert_eq!(
            (message.term, message.index, message.log_term, message.commit),
            (1, 1, 1, 1)
        );
        assert_eq!(message.entries, done.written);
        assert_eq!(&*message.entries[0].data, b"some data");
        assert_eq!((message.entries[0].term, message.entries[0].index), (1, 2));
    }
}

#[test]
fn a_leader_commits_an_entry() {
    let mut node = leader();
    node.propose(&b"some data"[..]).unwrap();
    work(&mut node);
    node.step(ack(2, 1, 2)).unwrap();
    let done = work(&mut node);
    assert_eq!(node.status().log.committed, 2);
    assert_eq!(done.applied.len(), 1);
    assert_eq!((&*done.applied[0].data, done.applied[0].index), (&b"some data"[..], 2));
    // It tells the followers as soon as it knows.
    let told: Vec<_> = done.sent.iter().map(|m| (m.to, m.kind, m.commit)).collect();
    assert_eq!(told, [(2, MessageKind::App, 2), (3, MessageKind::App, 2)]);
}

#[test]
fn a_leader_commits_what_a_majority_acknowledged() {
    let cases: [(u64, &[NodeId], bool); 9] = [
        (1, &[], true),
        (3, &[], false),
        (3, &[2], true),
        (3, &[2, 3], true),
        (5, &[], false),
        (5, &[2], false),
        (5, &[2, 3], true),
        (5, &[2, 3, 4], true),
        (5, &[2, 3, 4, 5], true),
    ];
    for (count, acceptors, committed) in cases {
        let mut node = node(count);
        lead_and_commit(&mut node);
        node.propose(&b"some data"[..]).unwrap();
        work(&mut node);
        for &from in acceptors {
            node.step(ack(from, 1, 2)).unwrap();
        }
        assert_eq!(node.status().log.committed == 2, committed, "{count} {acceptors:?}");
    }
}

#[test]
fn a_leader_commits_entries_of_earlier_terms_with_its_own() {
    let cases: [&[u64]; 4] = [&[], &[2], &[1, 2], &[1]];
    for left in cases {
        let mut node = node_with(stored(3, hard(2, 0, 0), left));
        lead(&mut node);
        node.propose(&b"some data"[..]).unwrap();
        work(&mut node);
        let last = left.len() as u64 + 2;
        node.step(ack(2, 3, last)).unwrap();
        let applied = work(&mut node).applied;
        let found: Vec<(u64, u64)> = applied.iter().map(|entry| (entry.term, entry.index)).collect();
        let expected: Vec<(u64, u64)> = left.iter().copied().chain([3, 3]).zip(1..).collect();
        assert_eq!(found, expected);
        assert_eq!(&*applied[applied.len() - 1].data, b"some data");
    }
}

#[test]
fn a_follower_commits_what_the_leader_committed() {
    let cases: [(&[u64], u64); 4] = [(&[1], 1), (&[1, 1], 2), (&[1, 1], 1), (&[1, 1, 1], 3)];
    for (terms, commit) in cases {
        let mut node = node_with(stored(3, hard(1, 0, 0), &[]));
        let sent = entries(1, terms);
        node.step(append(2, 1, (0, 0), sent.clone(), commit)).unwrap();
        let done = work(&mut node);
        assert_eq!(node.status().log.committed, commit);
        assert_eq!(done.applied, sent[..commit as usize]);
    }
}

#[test]
fn a_follower_rejects_an_append_whose_previous_entry_does_not_match() {
    // Where the entries follow; then what is answered: an index and, in a refusal, where the logs may match.
    type Answer = (u64, Option<(u64, u64)>);
    let cases: [((u64, u64), Answer); 5] = [
        // Before what is committed: that is acknowledged.
        ((0, 0), (1, None)),
        ((1, 1), (1, None)),
        ((2, 2), (2, None)),
        ((1, 2), (2, Some((1, 1)))),
        ((3, 3), (3, Some((2, 2)))),
    ];
    for (previous, (index, hint)) in cases {
        let mut node = node_with(stored(3, hard(2, 0, 1), &[1, 2]));
        work(&mut node);
        node.step(append(2, 2, previous, vec![], 0)).unwrap();
        let done = work(&mut node);
        let [answer] = &done.sent[..] else { panic!("{done:?}") };
        assert_eq!((answer.kind, answer.term, answer.to), (MessageKind::AppResp, 2, 2));
        assert_eq!(answer.index, index);
        assert_eq!(answer.reject, hint.is_some(), "{previous:?}");
        assert_eq!((answer.log_term, answer.reject_hint), hint.unwrap_or((0, 0)));
    }
}

#[test]
fn a_follower_replaces_entries_that_conflict() {
    // Where the entries follow, their terms; then all terms of the log, and how many entries were written.
    type Case = ((u64, u64), &'static [u64], &'static [u64], usize);
    let cases: [Case; 4] = [
        ((2, 2), &[3], &[1, 2, 3], 1),
        ((1, 1), &[3, 4], &[1, 3, 4], 2),
        ((0, 0), &[1], &[1, 2], 0),
        ((0, 0), &[3], &[3], 1),
    ];
    for (previous, sent, expected, written) in cases {
        let mut node = node_with(stored(3, hard(2, 0, 0), &[1, 2]));
        node.step(append(2, 4, previous, entries(previous.1 + 1, sent), 0))
            .unwrap();
        assert_eq!(work(&mut node).written.len(), written);
        assert_eq!(terms(&node), expected);
    }
}

/// Figure 7: a leader brings every log that can exist into line with its own.
#[test]
fn a_leader_repairs_divergent_follower_logs() {
    let leader = [1, 1, 1, 4, 4, 5, 5, 6, 6, 6];
    let cases: [&[u64]; 6] = [
        &[1, 1, 1, 4, 4, 5, 5, 6, 6],
        &[1, 1, 1, 4],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
        &[1, 1, 1, 4, 4, 4, 4],
        &[1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
    ];
    for log in cases {
        let leading = Node::without_group_id(config(1), stored(3, hard(8, 0, 10), &leader)).unwrap();
        let following = Node::without_group_id(config(2), stored(3, hard(7, 0, 0), log)).unwrap();
        let mut group = Group::of([leading, following]);
        group.campaign(1);
        // The second node may be ahead of the first, so it takes the vote of the third, which says nothing else.
        group.node(1).step(message(MessageKind::VoteResp, 3, 9)).unwrap();
        group.settle();
        group.propose(1, "new");
        let expected: Vec<u64> = leader.iter().copied().chain([9, 9]).collect();
        assert_eq!(terms(&group.nodes[&2]), expected);
        assert_eq!(group.status(2).log.committed, 12);
        assert_eq!(group.applied[&1], group.applied[&2]);
    }
}

// ---- §5.4.1: who can be elected

#[test]
fn a_vote_request_has_the_last_log_term_and_index() {
    let cases: [(&[u64], u64); 2] = [(&[1], 2), (&[1, 2], 3)];
    for (terms, term) in cases {
        let mut node = node(3);
        node.step(append(2, term - 1, (0, 0), entries(1, terms), 0)).unwrap();
        work(&mut node);
        ticks_to_election(&mut node);
        let asked = work(&mut node);
        assert_eq!(asked.kinds(), [(2, MessageKind::Vote), (3, MessageKind::Vote)]);
        let end = (terms[terms.len() - 1], terms.len() as u64);
        for message in &asked.sent {
            assert_eq!((message.term, message.log_term, message.index), (term, end.0, end.1));
        }
    }
}

#[test]
fn a_voter_rejects_a_candidate_whose_log_is_behind() {
    let cases: [(&[u64], (u64, u64), bool); 9] = [
        // The same term: the longer log.
        (&[1], (1, 1), true),
        (&[1], (1, 2), true),
        (&[1, 1], (1, 1), false),
        // The candidate's term is later.
        (&[1], (2, 1), true),
        (&[1], (2, 2), true),
        (&[1, 1], (2, 1), true),
        // The voter's is.
        (&[2], (1, 1), false),
        (&[2], (1, 2), false),
        (&[1, 2], (1, 1), false),
    ];
    for (log, candidate, granted) in cases {
        let mut node = node_with(stored(2, hard(2, 0, 0), log));
        node.step(request(MessageKind::Vote, 2, 3, candidate)).unwrap();
        let done = work(&mut node);
        let [answer] = &done.sent[..] else { panic!("{done:?}") };
        assert_eq!(
            (answer.kind, answer.reject),
            (MessageKind::VoteResp, !granted),
            "{log:?} {candidate:?}"
        );
    }
}

// ---- §5.4.2: committing entries of earlier terms

#[test]
fn a_leader_counts_replicas_only_for_entries_of_its_own_term() {
    for (acknowledged, committed) in [(1, 0), (2, 0), (3, 3)] {
        let mut node = node_with(stored(2, hard(2, 0, 0), &[1, 2]));
        lead(&mut node);
        node.propose(&b"some data"[..]).unwrap();
        work(&mut node);
        node.step(ack(2, 3, acknowledged)).unwrap();
        assert_eq!(node.status().log.committed, committed);
    }
}
