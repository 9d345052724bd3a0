//! Mistakes of a driver that a node detects, and a disk that hangs.

use std::assert_matches;

use quorate::raft::wire::{Dialect, decode_message, encode_message};
use quorate::raft::{
    APPLY_THREAD, ConfChangeV2, Config, Error, Message, MessageKind, Node, Output, ReadyNode, Role, Stored, Trace,
};

use crate::group::*;

fn outputs(node: &mut Node) -> Vec<Output> {
    std::iter::from_fn(|| node.poll()).collect()
}

#[test]
fn rule_44_a_message_for_another_member_changes_nothing() {
    let heartbeat = |to| Message {
        to,
        commit: 1,
        ..message(MessageKind::Heartbeat, 3, 5)
    };
    let mut node = node_with(stored(3, hard(1, 0, 0), &[1]));
    let before = node.clone();
    assert_eq!(node.step(heartbeat(2)).unwrap_err().code(), "invalid_message");
    assert_eq!(node, before);
    let mut ready = ReadyNode::new(config(1), empty_log(3), false).unwrap();
    assert_eq!(ready.step(heartbeat(2)).unwrap_err().code(), "invalid_message");

    node.step(heartbeat(0)).unwrap();
    assert_eq!(node.hard_state(), hard(5, 0, 1));

    // Forwarded again, it would come back to this address for ever.
    let proposal = Message {
        to: 3,
        entries: entries(1, &[0]),
        ..message(MessageKind::Prop, 2, 0)
    };
    assert_eq!(node.step(proposal).unwrap_err().code(), "invalid_message");
}

#[test]
fn rule_44_a_leader_takes_a_proposal_that_was_meant_for_another_member() {
    let mut node = leader_of(3, 1);
    let proposal = Message {
        to: 3,
        entries: entries(1, &[0]),
        ..message(MessageKind::Prop, 2, 0)
    };
    node.step(proposal).unwrap();
    assert_eq!(node.last().index, 2);
}

#[test]
fn a_leader_refuses_the_proposals_and_reads_of_another_group() {
    let elected = |group_id| {
        let start = |id| Node::with_group_id(config(id), Stored::group(&[1, 2, 3]), group_id).unwrap();
        let mut group = Group::of([1, 2, 3].map(start));
        group.campaign(1);
        group
    };
    let (mut own, mut other) = (elected(7), elected(8));
    own.node(2).propose(&b"x"[..]).unwrap();
    own.node(2).propose_conf_change(&change(&[(LEARN, 4)])).unwrap();
    own.node(2).read_index([1]).unwrap();
    let forwarded = work(own.node(2)).sent;
    assert_eq!(forwarded.len(), 3);
    for sent in forwarded {
        let sent = decode_message(&encode_message(&sent, Dialect::Etcd), Dialect::Etcd).unwrap();
        let before = other.node(1).clone();
        assert_eq!(other.node(1).step(sent.clone()).unwrap_err().code(), "invalid_message");
        assert_eq!(*other.node(1), before);
        own.node(1).step(sent.clone()).unwrap();
        // A member of an earlier release names no group.
        other.node(1).step(Message { log_term: 0, ..sent }).unwrap();
    }
    for group in [&mut own, &mut other] {
        group.settle();
        assert_eq!(group.commands(3), ["x"]);
    }
    assert_eq!(own.reads[&2].len(), 1);
}

#[test]
fn a_member_without_the_first_voters_refuses_a_log_that_does_not_name_them() {
    let mut node = node_with(Stored::default());
    let before = node.clone();
    let log = append(2, 1, (0, 0), entries(1, &[1]), 1);
    assert_eq!(node.step(log.clone()).unwrap_err().code(), "invalid_message");
    assert_eq!(node, before);

    // A driver from etcd may set the voters up itself.
    node.apply_conf_change(&change(&[(ADD, 2)])).unwrap();
    node.step(log).unwrap();
    assert_eq!(node.last().index, 1);
}

#[test]
fn a_member_without_the_first_voters_takes_the_log_of_etcds_bootstrap() {
    let mut node = node_with(Stored::default());
    let log = [(1, 2), (2, 3), (3, 1)].map(|(index, id)| change_entry(1, index, &change(&[(ADD, id)])));
    node.step(append(2, 2, (0, 0), Vec::new(), 0)).unwrap();
    node.step(append(2, 2, (0, 0), log.to_vec(), 0)).unwrap();
    node.step(append(2, 2, (1, 3), entries(4, &[2]), 4)).unwrap();
    work(&mut node);
    assert_eq!(node.conf_state().voters, [1, 2, 3]);
}

#[test]
fn a_member_without_a_snapshot_restarts_from_a_first_write_that_lost_its_hard_state() {
    let mut node = node(3);
    node.step(append(2, 2, (0, 0), entries(1, &[1, 2]), 2)).unwrap();
    let first = outputs(&mut node).into_iter().find_map(|output| match output {
        Output::Persist { entries, .. } => Some(entries),
        _ => None,
    });
    let torn = Stored {
        entries: first.unwrap(),
        ..empty_log(3)
    };
    assert_eq!(node_with(torn).hard_state(), hard(2, 0, 0));
}

#[test]
fn the_voter_0_is_named_as_the_reason_for_a_refused_start() {
    let error = Node::without_group_id(config(1), Stored::group(&[0, 1, 2])).unwrap_err();
    assert_eq!(error.code(), "invalid_stored");
    assert!(error.to_string().contains("node id 0"), "{error}");
}

#[test]
fn a_refused_request_for_a_snapshot_names_its_one_cause() {
    let mut installing = node(3);
    let voters = Stored::group(&[1, 2, 3]).conf_state;
    installing.step(with_snapshot(2, 1, snapshot(5, 1, voters))).unwrap();
    let causes = [
        (leader_of(3, 1), "this node is the leader"),
        (installing, "installing"),
        (node(3), "no leader is known"),
    ];
    for (node, cause) in &causes {
        let error = node.clone().request_snapshot().unwrap_err();
        assert_matches!(error, Error::ProposalDropped(_));
        for (_, text) in &causes {
            assert_eq!(error.to_string().contains(text), text == cause, "{error}");
        }
    }
}

#[test]
fn rule_16_a_rejection_of_an_acknowledged_entry_fences_only_a_member_that_lost_it() {
    for (terms, result) in [(&[1][..], Err("corrupt")), (&[1, 1, 1], Ok(()))] {
        let mut leader = leader_of(3, 3);
        leader.report_unreachable(3).unwrap();
        let rejection = Message {
            reject: true,
            reject_hint: 1,
            log_term: 1,
            ..ack(3, 1, 3)
        };
        leader.step(rejection).unwrap();
        let probe = encode_message(&work(&mut leader).sent[0], Dialect::Etcd);
        let mut follower = Node::without_group_id(config(3), stored(3, hard(1, 1, 1), terms)).unwrap();
        let stepped = follower.step(decode_message(&probe, Dialect::Etcd).unwrap());
        assert_eq!(stepped.map_err(|error| error.code()), result);
    }
}

#[test]
fn rule_16_a_member_that_lost_acknowledged_entries_is_fenced_and_not_probed_without_end() {
    let mut leader = leader_of(3, 3);
    let mut follower = Node::without_group_id(config(3), stored(3, hard(1, 1, 1), &[1])).unwrap();
    leader.propose(&b"x"[..]).unwrap();
    leader.propose(&b"y"[..]).unwrap();
    let error = (0..10).find_map(|_| {
        let sent = work(&mut leader).sent.into_iter().filter(|message| message.to == 3);
        let error = follower.step_many(sent).err();
        leader.step_many(work(&mut follower).sent).unwrap();
        error
    });
    assert_eq!(error.map(|error| error.code()), Some("corrupt"));
}

/// Returns a leader of three whose write of entry 2 is outstanding, and that write's ticket.
fn leader_with_outstanding_write(acknowledgers: &[u64]) -> (Node, u64) {
    let traced = Config {
        trace: true,
        ..config(1)
    };
    let mut node = Node::without_group_id(traced, empty_log(3)).unwrap();
    lead_and_commit(&mut node);
    node.propose(&b"x"[..]).unwrap();
    let (_, ticket) = until_persist(&mut node);
    for &peer in acknowledgers {
        node.step(ack(peer, 1, 2)).unwrap();
    }
    (node, ticket)
}

fn tick(node: &mut Node, ticks: u64) -> Role {
    (0..ticks).for_each(|_| node.tick().unwrap());
    node.soft_state().role
}

/// Ticks a leader of term 1, while `peers` store each of its entries at once.
fn tick_with(node: &mut Node, ticks: u64, peers: &[u64]) -> Role {
    for _ in 0..ticks {
        let last = node.last().index;
        node.step_many(peers.iter().map(|&peer| ack(peer, 1, last))).unwrap();
        node.tick().unwrap();
    }
    node.soft_state().role
}

#[test]
fn rule_45_a_leader_whose_disk_hangs_gives_way_also_if_it_is_saved_meanwhile() {
    let (mut node, _) = leader_with_outstanding_write(&[2, 3]);
    assert_eq!(tick(&mut node, 2 * ELECTION + 1), Role::Leader);
    node.step_many([ack(2, 1, 3), ack(3, 1, 3)]).unwrap();
    let mut restored = Node::from_state(&node.state()).unwrap();
    assert_eq!(restored, node);
    assert_eq!(tick(&mut restored, 1), Role::Follower);
    let outputs = outputs(&mut restored);
    assert!(outputs.contains(&Output::Trace(Trace::DiskOverdue)));
    assert!(
        outputs
            .iter()
            .any(|it| matches!(it, Output::Send(sent) if sent.kind == MessageKind::TimeoutNow))
    );
}

#[test]
fn rule_45_a_leader_whose_disk_hangs_gives_way_later_if_it_reaches_no_quorum() {
    // Member 3 may be connected to member 2 alone.
    let (mut node, _) = leader_with_outstanding_write(&[2]);
    assert_eq!(tick_with(&mut node, 8 * ELECTION - 1, &[2]), Role::Leader);
    let mut restored = Node::from_state(&node.state()).unwrap();
    assert_eq!(tick(&mut restored, 1), Role::Follower);
    assert_eq!(work(&mut restored).sent(MessageKind::TimeoutNow)[0].to, 2);
}

#[test]
fn rule_45_a_leader_whose_disk_hangs_gives_way_if_it_still_counts_a_removed_voter() {
    let mut node = leader_of(4, 1);
    node.propose_conf_change(&change(&[(REMOVE, 4)])).unwrap();
    until_persist(&mut node);
    node.step_many([2, 3, 4].map(|peer| ack(peer, 1, 2))).unwrap();
    assert_eq!(tick_with(&mut node, 8 * ELECTION, &[2, 3]), Role::Follower);
}

#[test]
fn rule_45_a_leader_stays_while_entries_commit_through_a_slow_disk() {
    let (mut needed, _) = leader_with_outstanding_write(&[2]);
    for _ in 0..5 {
        assert_eq!(tick_with(&mut needed, 7 * ELECTION, &[2]), Role::Leader);
        needed.propose(&b"y"[..]).unwrap();
        let (_, ticket) = until_persist(&mut needed);
        needed.persisted(ticket).unwrap();
        needed.propose(&b"z"[..]).unwrap();
    }

    let (mut hung, _) = leader_with_outstanding_write(&[2]);
    for _ in 0..5 {
        assert_eq!(tick_with(&mut hung, 7 * ELECTION, &[2]), Role::Leader);
        hung.step(ack(3, 1, hung.last().index)).unwrap();
    }
}

#[test]
fn rule_45_a_leader_stays_if_its_disk_is_only_slow_or_no_other_voter_is_fast() {
    for acknowledgers in [&[][..], &[2]] {
        let (mut needed, _) = leader_with_outstanding_write(acknowledgers);
        assert_eq!(tick(&mut needed, 20 * ELECTION), Role::Leader);
    }

    let (mut slow, mut ticket) = leader_with_outstanding_write(&[2, 3]);
    for _ in 0..5 {
        slow.propose(&b"y"[..]).unwrap();
        let (_, next) = until_persist(&mut slow);
        assert_eq!(tick_with(&mut slow, 2 * ELECTION - 1, &[2, 3]), Role::Leader);
        slow.persisted(std::mem::replace(&mut ticket, next)).unwrap();
    }
}

/// Three members. The first leads, and takes `write_ticks` for each write. The third starts out down.
struct SlowLeader {
    nodes: Vec<Node>,
    running: usize,
    write_ticks: u64,
    /// The first member's pending writes: the ticks that each has waited, and its ticket.
    writes: Vec<(u64, u64)>,
}

impl SlowLeader {
    fn new(write_ticks: u64) -> Self {
        let mut group = Group::new(3);
        group.campaign(1);
        Self {
            nodes: (1..=3).map(|id| group.node(id).clone()).collect(),
            running: 2,
            write_ticks,
            writes: Vec::new(),
        }
    }

    /// Proposes a command once per election timeout. Returns whether the second member applies a new one in time.
    fn commits_within(&mut self, timeouts: u64) -> bool {
        let before = self.nodes.iter().map(|node| node.last().index).max().unwrap();
        (0..timeouts * ELECTION).any(|tick| {
            if tick % ELECTION == 0 {
                _ = self.nodes[1].propose(&b"x"[..]);
            }
            self.tick();
            self.nodes[1].status().log.applied > before
        })
    }

    fn tick(&mut self) {
        self.writes.iter_mut().for_each(|(waited, _)| *waited += 1);
        for (_, ticket) in self.writes.extract_if(.., |(waited, _)| *waited >= self.write_ticks) {
            self.nodes[0].persisted(ticket).unwrap();
        }
        let mut sent = Vec::new();
        while let Some(output) = self.nodes[0].poll() {
            match output {
                Output::Send(message) => sent.push(message),
                Output::Persist { ticket, .. } => self.writes.push((0, ticket)),
                Output::Apply(entries) => apply(&mut self.nodes[0], &entries),
                _ => {}
            }
        }
        let running = &mut self.nodes[..self.running];
        sent.extend(running[1..].iter_mut().flat_map(|node| work(node).sent));
        for message in sent {
            if let Some(node) = running.get_mut(message.to as usize - 1) {
                let code = node.step(message).err().map(|error| error.code());
                assert_matches!(code, None | Some("proposal_dropped"));
            }
        }
        running.iter_mut().for_each(|node| node.tick().unwrap());
    }
}

#[test]
fn rule_45_a_group_that_needs_a_slow_disk_goes_on_below_eight_timeouts_a_write() {
    let mut group = SlowLeader::new(7 * ELECTION);
    assert!((0..10).all(|_| group.commits_within(20)));
    assert_eq!(group.nodes[0].term(), 1);
}

#[test]
fn rule_45_a_group_that_needs_a_hung_disk_goes_on_once_it_has_a_healthy_majority() {
    let repairs: [fn(&mut SlowLeader); 2] = [|group| group.write_ticks = 1, |group| group.running = 3];
    for repair in repairs {
        let mut group = SlowLeader::new(12 * ELECTION);
        assert!(!group.commits_within(100));
        repair(&mut group);
        assert!(group.commits_within(20));
    }
}

#[test]
fn rule_45_a_leader_stays_until_the_others_write_fast_enough_to_elect() {
    let (mut node, _) = leader_with_outstanding_write(&[2, 3]);
    for probe in 3..6 {
        assert_eq!(tick(&mut node, 3 * ELECTION + 1), Role::Leader);
        node.step_many([ack(2, 1, probe), ack(3, 1, probe)]).unwrap();
    }
    assert_eq!(tick(&mut node, 2 * ELECTION), Role::Leader);
    node.step_many([ack(2, 1, 6), ack(3, 1, 6)]).unwrap();
    assert_eq!(tick(&mut node, 1), Role::Follower);
}

#[test]
fn rule_45_a_running_member_that_waits_for_a_fetch_can_help_to_replace_the_leader() {
    for (is_running, role) in [(true, Role::Follower), (false, Role::Leader)] {
        let unchecked = Config {
            check_quorum: false,
            ..config(1)
        };
        let mut node = Node::without_group_id(unchecked, empty_log(3)).unwrap();
        lead_and_commit(&mut node);
        for index in 2..5 {
            node.propose(&b"x"[..]).unwrap();
            node.step(ack(2, 1, index)).unwrap();
            work(&mut node);
        }
        node.report_unreachable(3).unwrap();
        node.compact(4).unwrap();
        node.step(message(MessageKind::HeartbeatResp, 3, 1)).unwrap();
        node.propose(&b"y"[..]).unwrap();
        until_persist(&mut node);
        node.step(ack(2, 1, 5)).unwrap();
        tick(&mut node, 2 * ELECTION);
        node.step(ack(2, 1, 6)).unwrap();
        if is_running {
            node.step(message(MessageKind::HeartbeatResp, 3, 1)).unwrap();
        }
        assert_eq!(tick(&mut node, 1), role);
    }
}

#[test]
fn rule_45_a_candidate_whose_disk_hangs_starts_no_further_election() {
    let mut node = node(3);
    node.campaign().unwrap();
    let (_, ticket) = until_persist(&mut node);
    tick(&mut node, 10 * ELECTION);
    assert_eq!(node.term(), 1);
    node.persisted(ticket).unwrap();
    tick(&mut node, 1);
    assert_eq!(node.term(), 2);
}

#[test]
fn rule_45_a_candidate_whose_disk_hangs_lets_the_others_go_first_in_the_next_term() {
    for (waited, expected_term) in [(1, 3), (2 * ELECTION, 2)] {
        let mut node = node(3);
        node.campaign().unwrap();
        until_persist(&mut node);
        tick(&mut node, waited);
        node.step(message(MessageKind::Vote, 2, 2)).unwrap();
        outputs(&mut node);
        for _ in 0..8 * ELECTION {
            node.tick().unwrap();
            outputs(&mut node);
        }
        assert_eq!(node.term(), expected_term);
        tick(&mut node, 2 * ELECTION);
        assert!(node.term() >= 3);
    }
}

#[test]
fn rule_38_a_read_waits_for_the_snapshot_whose_entries_the_driver_has_skipped() {
    for is_answered_first in [true, false] {
        let mut node = node_with(stored(3, hard(1, 0, 0), &[1, 1]));
        node.step(Message {
            commit: 2,
            ..message(MessageKind::Heartbeat, 2, 1)
        })
        .unwrap();
        node.read_index([7]).unwrap();
        let mut answer = Some(Message {
            index: 2,
            entries: vec![quorate::raft::Entry::normal([7])],
            ..message(MessageKind::ReadIndexResp, 2, 1)
        });
        node.step_many(answer.take_if(|_| is_answered_first)).unwrap();
        outputs(&mut node);
        node.step(with_snapshot(2, 1, snapshot(9, 1, group_state(&[1, 2, 3], &[]))))
            .unwrap();
        let (_, ticket) = until_persist(&mut node);
        node.applied(2).unwrap();
        node.step_many(answer).unwrap();
        assert_eq!(work(&mut node).reads, []);
        node.persisted(ticket).unwrap();
        assert_eq!(work(&mut node).reads.len(), 1);
    }
}

#[test]
fn rule_25_the_change_that_leaves_a_joint_configuration_cannot_be_declined() {
    let enter = change(&[(LEARN, 4), (LEARN, 5)]);
    let leave = ConfChangeV2::leave_joint();
    let log = |changes: &[&ConfChangeV2]| Stored {
        entries: changes
            .iter()
            .zip(1..)
            .map(|(change, index)| change_entry(1, index, change))
            .collect(),
        ..stored(3, hard(1, 0, changes.len() as u64), &[])
    };
    let mut node = node_with(log(&[&enter, &leave]));
    outputs(&mut node);
    node.apply_conf_change(&enter).unwrap();
    assert_eq!(node.applied(2), Err(Error::ConfChangeSkipped(2)));
    node.apply_conf_change(&leave).unwrap();
    node.applied(2).unwrap();

    let mut ready = ReadyNode::new(config(1), log(&[&enter, &leave]), false).unwrap();
    ready.ready();
    ready.apply_conf_change(&enter).unwrap();
    assert_eq!(ready.advance(), Err(Error::ConfChangeSkipped(2)));
    ready.apply_conf_change(&leave).unwrap();
    ready.advance().unwrap();
    assert_eq!(ready.status().log.applied, 2);

    let mut threaded = ReadyNode::new(config(1), log(&[&enter, &leave]), true).unwrap();
    let mut messages = threaded.ready().messages.into_iter();
    let report = messages.find(|it| it.to == APPLY_THREAD).unwrap().responses.remove(0);
    threaded.apply_conf_change(&enter).unwrap();
    assert_eq!(threaded.step(report.clone()), Err(Error::ConfChangeSkipped(2)));
    threaded.apply_conf_change(&leave).unwrap();
    threaded.step(report).unwrap();
    assert_eq!(threaded.status().log.applied, 2);

    // A report may lag behind the next joint configuration.
    let changes = [&enter, &leave, &enter];
    let mut node = node_with(log(&changes));
    outputs(&mut node);
    changes
        .iter()
        .for_each(|change| drop(node.apply_conf_change(change).unwrap()));
    node.applied(2).unwrap();
}

#[test]
fn rule_43_a_follower_reports_a_leader_that_ignores_its_request_for_a_snapshot() {
    let mut node = node_with(stored(3, hard(1, 0, 1), &[1]));
    let entries = || Message {
        index: 1,
        log_term: 1,
        entries: entries(2, &[1]),
        ..message(MessageKind::App, 2, 1)
    };
    node.step(message(MessageKind::Heartbeat, 2, 1)).unwrap();
    node.request_snapshot().unwrap();
    for _ in 0..20 * ELECTION {
        node.step(entries()).unwrap();
        node.tick().unwrap();
    }
    assert_eq!(node.step(entries()), Err(Error::SnapshotOverdue));

    node.step(with_snapshot(2, 1, snapshot(1, 1, group_state(&[1, 2, 3], &[]))))
        .unwrap();
    node.step(entries()).unwrap();
    assert_eq!(node.last().index, 2);
}

#[test]
fn a_request_for_a_snapshot_beyond_the_log_leaves_a_state_that_can_be_restored() {
    let (mut node, _) = leader_with_outstanding_write(&[]);
    let request = Message {
        reject: true,
        request_snapshot: u64::MAX,
        ..message(MessageKind::AppResp, 2, 1)
    };
    node.step(request).unwrap();
    assert_eq!(Node::from_state(&node.state()), Ok(node));
}
