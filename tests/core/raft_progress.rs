//! Situations in which a group could stop or waste traffic. `tests/raft-progress` searches for more.

use std::assert_matches;

use quorate::raft::{ConfChangeTransition, ConfChangeV2, Config, Message, MessageKind, Node, Output, Role, Stored};

use crate::group::*;

fn start(config: Config, stored: Stored) -> Node {
    Node::without_group_id(config, stored).unwrap()
}

fn answer(node: &mut Node, message: Message) -> Work {
    node.step(message).unwrap();
    work(node)
}

fn tick_all(group: &mut Group, ticks: u64) {
    for _ in 0..ticks {
        group.nodes.values_mut().for_each(|node| node.tick().unwrap());
        group.settle();
    }
}

#[test]
fn rule_6_a_node_that_cannot_campaign_answers_earlier_terms_with_its_own() {
    let mut node = start(Config::new(1, 1), Stored::default());
    answer(&mut node, message(MessageKind::Vote, 3, 9));
    for kind in [MessageKind::Heartbeat, MessageKind::App, MessageKind::Vote] {
        let sent = answer(&mut node, message(kind, 2, 4)).sent;
        assert_matches!(sent[..], [Message { to: 2, term: 9, .. }], "{kind}: {sent:?}");
    }
}

#[test]
fn rule_6_an_answer_to_an_earlier_term_does_not_make_the_leader_send_its_whole_log() {
    let mut node = node_with(stored(3, hard(1, 0, 3), &[1, 1, 1]));
    lead(&mut node);
    assert_eq!(answer(&mut node, ack(2, 2, 0)).sent, []);
}

#[test]
fn rule_17_a_repeated_probe_leaves_out_large_entries() {
    let mut node = leader_of(3, 1);
    node.report_unreachable(3).unwrap();
    node.propose(vec![0; 1000]).unwrap();
    assert_eq!(work(&mut node).sent[1].entries.len(), 1);
    let probe = answer(&mut node, message(MessageKind::HeartbeatResp, 3, 1))
        .sent
        .remove(0);
    assert_eq!((probe.kind, probe.index, probe.entries.len()), (MessageKind::App, 1, 0));
    assert_eq!(answer(&mut node, ack(3, 1, 1)).sent[0].entries.len(), 1);
}

#[test]
fn rule_25_an_idle_leader_leaves_a_joint_configuration_after_a_failed_transfer() {
    let mut group = Group::new(3);
    group.campaign(1);
    group.isolate(3);
    group
        .node(1)
        .propose_conf_change(&change(&[(LEARN, 4), (LEARN, 5)]))
        .unwrap();
    group.node(1).transfer_leader(3).unwrap();
    group.settle();
    assert!(group.status(1).config.is_joint());
    group.tick(1, ELECTION);
    assert!(!group.status(1).config.is_joint());
}

#[test]
fn rule_27_a_removed_leader_makes_way_for_another() {
    let mut group = Group::new(3);
    group.campaign(1);
    group.node(1).propose_conf_change(&change(&[(REMOVE, 1)])).unwrap();
    tick_all(&mut group, 10 * ELECTION);
    assert_matches!(group.leader(), Some(2 | 3));
}

#[test]
fn rule_30_reads_share_a_round_only_until_it_is_sent() {
    let mut node = start(Config::new(1, 1), empty_log(3));
    lead_and_commit(&mut node);
    (0..100).for_each(|number| node.read_index([number]).unwrap());
    let mut node = Node::from_state(&node.state()).unwrap();
    let first = work(&mut node).sent;
    assert_eq!(first.len(), 2);
    node.read_index([100]).unwrap();
    let response = |heartbeat: &Message| Message {
        context: heartbeat.context.clone(),
        ..message(MessageKind::HeartbeatResp, 2, 1)
    };
    let second = answer(&mut node, response(&first[0]));
    assert_eq!(second.reads.len(), 100);
    assert_eq!(answer(&mut node, response(&second.sent[0])).reads.len(), 1);
}

#[test]
fn rule_31_a_sole_voter_reads_in_a_joint_configuration() {
    let mut node = leader_of(1, 1);
    let transition = ConfChangeTransition::JointExplicit;
    node.propose_conf_change(&ConfChangeV2 {
        transition,
        ..change(&[(LEARN, 2), (LEARN, 3)])
    })
    .unwrap();
    work(&mut node);
    node.read_index([1]).unwrap();
    assert_eq!(work(&mut node).reads.len(), 1);
}

#[test]
fn rule_39_a_learner_with_the_longest_log_hears_of_its_promotion() {
    for pre_vote in [false, true] {
        // The leader, 1, is gone. 2 and 3 know that 4 is a voter, so they need its vote.
        let mut group = Group::of([(2, 1, 1), (3, 1, 1), (4, 0, 2)].map(|(id, commit, last)| {
            let mut log = entries(1, &[1, 1][..last]);
            log[0] = change_entry(1, 1, &change(&[(ADD, 4)]));
            let stored = Stored {
                hard_state: hard(1, 1, commit),
                conf_state: group_state(&[1, 2, 3], &[4]),
                entries: log,
                ..Stored::default()
            };
            start(
                Config {
                    pre_vote,
                    ..Config::new(id, id)
                },
                stored,
            )
        }));
        tick_all(&mut group, 20 * ELECTION);
        assert_eq!(group.leader(), Some(4));
    }
}

#[test]
fn rule_41_a_hasty_candidate_with_an_old_log_does_not_delay_the_others() {
    let patient = Config {
        election_tick: 3 * ELECTION,
        ..config(1)
    };
    let mut group = Group::of([
        start(patient, stored(3, hard(1, 0, 0), &[1])),
        start(config(2), empty_log(3)),
    ]);
    tick_all(&mut group, 20 * ELECTION);
    assert_eq!(group.status(1).role, Role::Leader);
}

#[test]
fn rule_42_priority_decides_only_between_equal_logs_of_voters() {
    for (voters, candidate, is_refused) in [([1, 2], (2, 4), true), ([1, 2], (3, 3), false), ([2, 3], (2, 4), false)] {
        let stored = Stored {
            conf_state: group_state(&voters, &[]),
            ..stored(3, hard(3, 0, 0), &[2; 4])
        };
        let mut node = start(
            Config {
                priority: 1,
                ..config(1)
            },
            stored,
        );
        assert_eq!(
            answer(&mut node, request(MessageKind::Vote, 2, 4, candidate)).sent[0].reject,
            is_refused
        );
    }
}

#[test]
fn rule_43_a_request_acknowledges_the_log_and_makes_the_leader_ask_for_a_snapshot() {
    let (mut leader, mut follower) = (leader_of(3, 1), start(config(2), stored(3, hard(1, 1, 1), &[1])));
    leader.propose([1]).unwrap();
    answer(&mut follower, work(&mut leader).sent.remove(0));
    follower.request_snapshot().unwrap();
    let request = work(&mut follower).sent.remove(0);
    assert_eq!(answer(&mut leader, request.clone()).applied.len(), 1);
    assert_eq!(answer(&mut leader, request.clone()).fetches, [(2, 0, 1)]);
    leader
        .snapshot_taken(snapshot(2, 1, group_state(&[1, 2, 3], &[])))
        .unwrap();
    assert_eq!(
        answer(&mut follower, answer(&mut leader, request).sent.remove(0))
            .snapshots
            .len(),
        1
    );
}

#[test]
fn rule_43_a_request_waits_for_an_entry_of_each_new_leader() {
    let mut node = node(3);
    answer(&mut node, append(2, 1, (0, 0), entries(1, &[1, 1, 1]), 1));
    node.request_snapshot().unwrap();
    work(&mut node);
    assert_eq!(
        answer(&mut node, append(3, 2, (1, 1), entries(2, &[2]), 1))
            .written
            .len(),
        1
    );
    let sent = answer(&mut node, message(MessageKind::Heartbeat, 3, 2)).sent;
    assert!(
        sent.iter()
            .any(|message| (message.to, message.request_snapshot) == (3, 2))
    );
}

#[test]
fn rule_43_a_request_outlasts_the_requester_s_own_term_as_leader() {
    let mut node = node(3);
    answer(&mut node, append(2, 1, (0, 0), entries(1, &[1]), 1));
    node.request_snapshot().unwrap();
    node.campaign().unwrap();
    work(&mut node);
    answer(&mut node, message(MessageKind::VoteResp, 3, 2));
    assert_eq!(node.status().role, Role::Leader);
    answer(&mut node, append(3, 3, (2, 2), entries(3, &[3]), 2));
    let sent = answer(&mut node, message(MessageKind::Heartbeat, 3, 3)).sent;
    assert!(sent.iter().any(|message| message.request_snapshot == 3));
}

#[test]
fn commit_groups_survive_a_snapshot() {
    let mut node = node(3);
    node.assign_commit_groups(&[(2, 7)]);
    answer(
        &mut node,
        with_snapshot(2, 1, snapshot(5, 1, group_state(&[1, 2, 3], &[]))),
    );
    lead(&mut node);
    assert_eq!(progress(&node, 2).commit_group, 7);
}

#[test]
fn rule_23_the_commit_of_a_membership_change_must_be_synced() {
    let mut node = leader_of(2, 1);
    node.propose([1]).unwrap();
    node.propose_conf_change(&change(&[(REMOVE, 2)])).unwrap();
    work(&mut node);
    for (index, expected) in [(2, false), (3, true)] {
        node.step(ack(2, 1, index)).unwrap();
        let outputs = Vec::from_iter(std::iter::from_fn(|| node.poll()));
        assert!(
            outputs
                .iter()
                .any(|output| matches!(output, Output::Persist { must_sync, .. } if *must_sync == expected))
        );
    }
}
