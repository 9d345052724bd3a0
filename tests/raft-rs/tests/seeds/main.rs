//! Groups of our nodes and raft-rs' nodes, which exchange messages as bytes under a storm of faults: each may lead the other, and
//! change who is a member.

mod member;
mod ours;
mod theirs;
mod tracer;
mod traces;
mod world;

use quorate::raft::{ConfChangeKind, ConfChangeSingle, ConfChangeV2, ConfState, EntryKind};
use world::{Group, Outcome, World, run};

/// Runs seeds of a group whose members stay, and asks that all that should happen does.
fn storm(seeds: std::ops::Range<u64>, is_ours: &[bool]) {
    storm_of(seeds, Group::of(is_ours, is_ours.len()));
}

fn storm_of(seeds: std::ops::Range<u64>, group: Group<'_>) -> Outcome {
    let mut all = Outcome::default();
    for seed in seeds {
        match run(seed, group) {
            Ok(outcome) => all.add(outcome),
            Err(what) => panic!("{what}"),
        }
    }
    println!("{group:?}: {all:?}");
    let happened = [all.applied, all.acknowledged, all.reads, all.crashes, all.restored];
    assert!(happened.iter().all(|&count| count > 100), "{all:?}");
    assert!(all.terms_led_by_ours > 10 && all.terms_led_by_theirs > 10, "{all:?}");
    all
}

/// Runs seeds of a group in which some are members at first, and others come.
fn storm_of_changes(seeds: std::ops::Range<u64>, is_ours: &[bool], voters: usize) {
    let all = storm_of(seeds, Group::of(is_ours, voters));
    let happened = [all.learned, all.promoted, all.removed];
    assert!(happened.iter().all(|&count| count > 50), "{all:?}");
    assert!(all.changes.as_flattened().iter().all(|&count| count > 20), "{all:?}");
}

#[test]
fn one_quorate_and_two_raft_rs_nodes_survive_storms() {
    storm(0..50, &[true, false, false]);
}

#[test]
fn two_quorate_nodes_and_one_raft_rs_node_survive_storms() {
    storm(100..150, &[true, false, true]);
}

#[test]
fn three_quorate_and_two_raft_rs_nodes_survive_storms() {
    storm(200..250, &[false, true, true, false, true]);
}

#[test]
fn two_quorate_and_three_raft_rs_nodes_survive_storms() {
    storm(300..350, &[true, false, true, false, false]);
}

#[test]
fn a_mostly_quorate_group_survives_membership_changes() {
    storm_of_changes(400..460, &[true, false, true, false, true], 3);
}

#[test]
fn a_mostly_raft_rs_group_survives_membership_changes() {
    storm_of_changes(500..560, &[false, true, false, true, false, false], 4);
}

/// Each kind of member asks for each kind of change under each kind of leader.
#[test]
fn membership_changes_agree_for_any_proposer_and_leader() {
    use ConfChangeKind::{AddLearnerNode, AddNode, RemoveNode, UpdateNode};

    // 1 and 3 are ours, 2 and 4 theirs; 5 is ours and 6 theirs, and they are no members yet.
    let is_ours = [true, false, true, false, true, false];
    let mut world = World::new(1, Group::of(&is_ours, 4));
    let state = |voters: &[u64], learners: &[u64]| ConfState {
        voters: voters.to_vec(),
        learners: learners.to_vec(),
        ..ConfState::default()
    };
    let few = state(&[1, 2, 3, 4], &[]);
    for (leader, proposer) in [(1, 1), (1, 2), (1, 3), (2, 2), (2, 1), (2, 4)] {
        for (id, kind) in [(5, EntryKind::ConfChange), (6, EntryKind::ConfChangeV2)] {
            let learner = state(&[1, 2, 3, 4], &[id]);
            let voter = state(&[1, 2, 3, 4, id], &[]);
            let steps = [
                (AddLearnerNode, &learner),
                // raft-rs has none, and must not take it for anything else.
                (UpdateNode, &learner),
                (AddNode, &voter),
                (AddLearnerNode, &learner),
                (RemoveNode, &few),
            ];
            let can = |step: &(ConfChangeKind, &ConfState)| step.0 != UpdateNode || is_ours[proposer as usize - 1];
            for (what, expected) in steps.into_iter().filter(can) {
                let change = change(&[(what, id)]);
                let members = world.change(leader, proposer, change, kind);
                let case = format!("{proposer} asked {leader} for {what:?} of {id}");
                assert_eq!(members, Ok(expected), "{case}");
            }
        }
        // Both at once, by way of a joint configuration.
        for (what, expected) in [
            (AddLearnerNode, &state(&[1, 2, 3, 4], &[5, 6])),
            (AddNode, &state(&[1, 2, 3, 4, 5, 6], &[])),
            (RemoveNode, &few),
        ] {
            let both = change(&[(what, 5), (what, 6)]);
            let members = world.change(leader, proposer, both, EntryKind::ConfChangeV2);
            assert_eq!(members, Ok(expected), "{proposer} asked {leader} for {what:?} of both");
        }
    }
}

fn change(changes: &[(ConfChangeKind, u64)]) -> ConfChangeV2 {
    let single = |&(kind, node_id)| ConfChangeSingle { kind, node_id };
    ConfChangeV2 {
        changes: changes.iter().map(single).collect(),
        ..ConfChangeV2::default()
    }
}

#[test]
fn the_same_seed_gives_the_same_run() {
    for voters in [2, 3] {
        let group = Group::of(&[true, false, true], voters);
        let texts = [(); 2].map(|()| format!("{:?}", run(7, group)));
        assert_eq!(texts[0], texts[1]);
    }
}

/// The world sees what it is there to see.
#[test]
fn forgotten_votes_are_detected() {
    let is_ours = [true, false, true, false, true];
    let group = Group {
        forgets_votes: true,
        ..Group::of(&is_ours, is_ours.len())
    };
    let found = |seed| run(seed, group).err();
    let is_it = |what: String| what.contains(" voted for ") || what.contains(" lead in ");
    assert!((0..200).filter_map(found).any(is_it));
}
