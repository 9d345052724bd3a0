//! A node under drivers that delay, lose and forget what `docs/reference/raft.md` allows, or that make an
//! obvious mistake.

use std::assert_matches;
use std::collections::VecDeque;

use quorate::raft::{
    ConfChangeKind, ConfChangeRefusal, ConfChangeSingle, ConfChangeV2, ConfState, Config, Entry, EntryKind, Error,
    HardState, MembershipError, MemoryLog, Message, MessageKind, Node, Output, ReadyNode, Role, Snapshot,
    SnapshotMetadata, Stored, wire,
};

struct Member {
    node: Node,
    disk: MemoryLog,
    writes: VecDeque<Output>,
    applies: VecDeque<Vec<Entry>>,
    slow_disk: bool,
    slow_apply: bool,
    reads: Vec<Output>,
}

impl Member {
    fn new(node: Node) -> Self {
        Self {
            node,
            disk: MemoryLog::default(),
            writes: VecDeque::new(),
            applies: VecDeque::new(),
            slow_disk: false,
            slow_apply: false,
            reads: Vec::new(),
        }
    }

    /// Works until nothing is left that is not slow, and returns the messages.
    fn work(&mut self) -> Vec<Message> {
        let mut sent = Vec::new();
        loop {
            if !self.slow_apply
                && let Some(entries) = self.applies.pop_front()
            {
                for change in entries.iter().filter_map(|entry| entry.conf_change().unwrap()) {
                    self.node.apply_conf_change(&change).unwrap();
                }
                self.node.applied(entries.last().unwrap().index).unwrap();
            } else if !self.slow_disk
                && let Some(Output::Persist {
                    ticket,
                    hard_state,
                    snapshot,
                    entries,
                    ..
                }) = self.writes.pop_front()
            {
                self.disk.persist(hard_state, snapshot, &entries).unwrap();
                self.node.persisted(ticket).unwrap();
            } else {
                match self.node.poll() {
                    Some(Output::Send(message)) => sent.push(message),
                    Some(write @ Output::Persist { .. }) => self.writes.push_back(write),
                    Some(Output::Apply(entries)) => self.applies.push_back(entries),
                    Some(read @ (Output::ReadReady { .. } | Output::ReadLost { .. })) => self.reads.push(read),
                    Some(_) => {}
                    None => {
                        assert_eq!(Node::from_state(&self.node.state()).as_ref(), Ok(&self.node));
                        return sent;
                    }
                }
            }
        }
    }

    /// Returns what `Persist` handed out, and nothing else.
    fn written(&self) -> Stored {
        Stored {
            conf_state: ConfState::default(),
            applied: 0,
            ..self.disk.stored()
        }
    }

    fn snapshot(&self) -> Snapshot {
        let index = self.node.status().log.applied;
        snapshot(index, self.node.term_at(index).unwrap(), &voters(&self.node))
    }
}

struct Group {
    members: Vec<Member>,
    loses: fn(&Message) -> bool,
}

impl Group {
    fn new() -> Self {
        let node = |id| Node::without_group_id(Config::new(id, id), Stored::group(&[1, 2, 3])).unwrap();
        Self {
            members: (1..=3).map(node).map(Member::new).collect(),
            loses: |_| false,
        }
    }

    fn led_by_1() -> Self {
        let mut group = Self::new();
        group.node(1).campaign().unwrap();
        group.settle();
        group
    }

    fn at(&mut self, id: usize) -> &mut Member {
        &mut self.members[id - 1]
    }

    fn node(&mut self, id: usize) -> &mut Node {
        &mut self.at(id).node
    }

    fn settle(&mut self) {
        loop {
            let messages: Vec<_> = self.members.iter_mut().flat_map(Member::work).collect();
            if messages.is_empty() {
                return;
            }
            for message in messages.into_iter().filter(|message| !(self.loses)(message)) {
                if let Some(member) = self.members.get_mut(message.to as usize - 1) {
                    let result = member.node.step(message);
                    assert_matches!(result, Ok(()) | Err(Error::UnknownPeer(_)));
                }
            }
        }
    }

    fn tick(&mut self, id: usize, count: u64) {
        for _ in 0..count {
            self.node(id).tick().unwrap();
            self.settle();
        }
    }

    fn put(&mut self, command: &[u8]) {
        self.node(1).propose(command).unwrap();
        self.settle();
    }

    fn change(&mut self, kind: ConfChangeKind, id: u64) {
        self.node(1).propose_conf_change(&change(kind, id)).unwrap();
        self.settle();
    }

    /// Compacts the leader's log past what member 3 has.
    fn leave_3_behind(&mut self, meanwhile: impl FnOnce(&mut Self)) {
        self.loses = |message| message.to == 3;
        self.put(b"b");
        meanwhile(self);
        let snapshot = self.at(1).snapshot();
        let index = snapshot.metadata.index;
        self.node(1).snapshot_taken(snapshot).unwrap();
        self.node(1).compact(index).unwrap();
        self.loses = |_| false;
    }
}

fn change(kind: ConfChangeKind, node_id: u64) -> ConfChangeV2 {
    ConfChangeV2 {
        changes: vec![ConfChangeSingle { kind, node_id }],
        ..ConfChangeV2::default()
    }
}

fn entry(index: u64, term: u64) -> Entry {
    Entry {
        index,
        term,
        ..Entry::normal(*b"x")
    }
}

fn addition(index: u64, id: u64) -> Entry {
    Entry {
        kind: EntryKind::ConfChangeV2,
        data: wire::encode_change_v2(&change(ConfChangeKind::AddNode, id)).into(),
        ..entry(index, 2)
    }
}

fn snapshot(index: u64, term: u64, voters: &[u64]) -> Snapshot {
    let conf_state = Stored::group(voters).conf_state;
    Snapshot {
        data: (*b"state").into(),
        metadata: SnapshotMetadata {
            conf_state,
            index,
            term,
        },
    }
}

fn voters(node: &Node) -> Vec<u64> {
    node.membership().conf_state().voters
}

fn restart(snapshot: Snapshot, entries: Vec<Entry>, commit: u64, applied: u64) -> Result<Node, Error> {
    let hard_state = HardState {
        term: 9,
        vote: 0,
        commit,
    };
    let stored = Stored {
        hard_state,
        snapshot,
        entries,
        applied,
        ..Stored::default()
    };
    Node::without_group_id(Config::new(1, 1), stored)
}

fn lost(context: &[u8]) -> Output {
    Output::ReadLost {
        context: context.into(),
    }
}

#[test]
fn a_candidate_leads_only_when_its_term_is_durable() {
    let mut group = Group::new();
    group.at(1).slow_disk = true;
    group.node(1).campaign().unwrap();
    group.settle();
    assert_eq!(group.node(1).status().votes, [(2, true), (3, true)]);
    assert_eq!(group.node(1).soft_state().role, Role::Candidate);
    group.at(1).slow_disk = false;
    group.settle();
    assert_eq!(group.node(1).soft_state().role, Role::Leader);
}

#[test]
fn a_ready_node_leads_only_when_its_term_is_durable() {
    let mut node = ReadyNode::new(Config::new(1, 1), Stored::group(&[1, 2, 3]), true).unwrap();
    node.campaign().unwrap();
    let write = node.ready().messages.pop().unwrap();
    for from in [2, 3] {
        node.step(Message {
            from,
            term: 2,
            ..Message::to(MessageKind::VoteResp, 1)
        })
        .unwrap();
    }
    assert_eq!(node.status().role, Role::Candidate);
    write
        .responses
        .into_iter()
        .for_each(|response| node.step(response).unwrap());
    assert_eq!(node.status().role, Role::Leader);
}

#[test]
fn a_candidate_asks_for_votes_only_with_a_durable_log() {
    let mut group = Group::led_by_1();
    group.at(3).slow_disk = true;
    group.put(b"a");
    group.node(3).campaign().unwrap();
    assert_eq!(group.at(3).work(), []);
    group.at(3).slow_disk = false;
    assert_eq!(
        group
            .at(3)
            .work()
            .iter()
            .filter(|message| message.kind == MessageKind::Vote)
            .count(),
        2
    );
}

#[test]
fn a_snapshot_may_overtake_entries_that_are_being_applied() {
    #[derive(Debug, PartialEq)]
    enum Overtaken {
        FinishedFirst,
        ReportedLate,
        NeverReported,
    }
    for style in [
        Overtaken::FinishedFirst,
        Overtaken::ReportedLate,
        Overtaken::NeverReported,
    ] {
        let mut group = Group::led_by_1();
        group.at(3).slow_apply = true;
        group.change(ConfChangeKind::AddNode, 4);
        group.put(&vec![0; 2 << 20]);
        group.leave_3_behind(|group| {
            group.members.push(Member::new(
                Node::without_group_id(Config::new(4, 4), Stored::group(&[1, 2, 3])).unwrap(),
            ));
            group.tick(1, 1);
            group.change(ConfChangeKind::RemoveNode, 4);
        });
        group.at(3).slow_disk = style == Overtaken::FinishedFirst;
        group.tick(1, 2);
        assert_eq!(group.node(3).term_at(3), None, "the snapshot has come");
        match style {
            // A durable state machine stores the members as of its own index.
            Overtaken::FinishedFirst => {
                let members = group
                    .node(3)
                    .clone()
                    .apply_conf_change(&change(ConfChangeKind::AddNode, 4));
                assert_eq!(members.unwrap().voters, [1, 2, 3, 4]);
            }
            Overtaken::ReportedLate => {}
            Overtaken::NeverReported => group.at(3).applies.clear(),
        }
        (group.at(3).slow_disk, group.at(3).slow_apply) = (false, false);
        group.settle();
        assert_eq!(voters(group.node(3)), [1, 2, 3], "{style:?}");

        // The same change again is not taken for the overtaken one.
        group.change(ConfChangeKind::AddNode, 4);
        assert_eq!(voters(group.node(3)), [1, 2, 3, 4], "{style:?}");
        assert_eq!(
            group.node(3).status().log.applied,
            group.node(1).last().index,
            "{style:?}"
        );
    }
}

#[test]
fn a_snapshot_must_be_synced() {
    let mut group = Group::led_by_1();
    group.leave_3_behind(|_| {});
    group.at(3).slow_disk = true;
    group.tick(1, 2);
    let write = group.at(3).writes.pop_front();
    assert_matches!(
        write,
        Some(Output::Persist {
            snapshot: Some(_),
            must_sync: true,
            ..
        })
    );
}

#[test]
fn a_lost_snapshot_is_sent_again_without_a_report_and_ever_later() {
    let mut group = Group::led_by_1();
    group.leave_3_behind(|_| {});
    group.loses = |message| message.kind == MessageKind::Snap;
    group.tick(1, 110);
    group.loses = |_| false;
    group.tick(1, 150);
    assert_eq!(group.node(3).last().index, 2, "the second attempt has 200 ticks");
    group.tick(1, 50);
    assert_eq!(group.node(3).last().index, 3);
}

#[test]
fn a_snapshot_with_the_wrong_term_or_members_is_refused() {
    let mut group = Group::led_by_1();
    for wrong in [snapshot(2, 3, &[1, 2, 3]), snapshot(2, 2, &[1, 2])] {
        let refused = group.node(1).snapshot_taken(wrong);
        assert_matches!(refused, Err(Error::InvalidSnapshot { index: 2, .. }));
    }
    assert_eq!(group.node(1).snapshot_taken(snapshot(2, 2, &[3, 2, 1])), Ok(()));
}

#[test]
fn every_member_restarts_from_its_persist_outputs() {
    let mut group = Group::new();
    // Member 3 misses the election, so its first write has entries.
    group.loses = |message| message.kind == MessageKind::Vote && message.to == 3;
    group.at(3).slow_disk = true;
    group.node(1).campaign().unwrap();
    group.settle();
    let first = group.at(3).writes.front();
    assert_matches!(
        first,
        Some(Output::Persist { snapshot: Some(_), hard_state: Some(_), entries, .. }) if entries.is_empty(),
        "the hard state goes ahead of the entries: {first:?}"
    );
    group.at(3).slow_disk = false;
    group.put(b"a");
    for member in &group.members {
        let node = Node::without_group_id(Config::new(member.node.id(), 7), member.written()).unwrap();
        assert_eq!(
            (voters(&node), node.hard_state()),
            (vec![1, 2, 3], member.node.hard_state())
        );
        assert_eq!(node.last().index, 3);

        let forgetful = Stored {
            hard_state: HardState::default(),
            ..member.written()
        };
        let refused = Node::without_group_id(Config::new(member.node.id(), 7), forgetful).unwrap_err();
        assert!(refused.to_string().contains("no hard state"), "{refused}");
    }
}

#[test]
fn a_group_that_starts_from_a_later_snapshot_never_goes_back_in_term() {
    let node = Node::without_group_id(Config::new(1, 1), Stored::snapshot(snapshot(50, 7, &[1]))).unwrap();
    assert_eq!(node.term(), 7);
}

#[test]
fn a_durable_state_machine_may_be_ahead_of_the_commit_index() {
    let start = |applied| restart(snapshot(1, 1, &[1]), vec![entry(2, 2), entry(3, 2)], 1, applied);
    assert_eq!(start(3).unwrap().hard_state().commit, 3);
    assert_eq!(start(4).unwrap_err().code(), "invalid_stored");
}

#[test]
fn members_are_never_guessed() {
    let refused = restart(snapshot(1, 1, &[1, 2]), vec![addition(2, 3)], 2, 2).unwrap_err();
    assert!(refused.to_string().contains("conf_state"), "{refused}");

    // The crash came before the state machine had loaded a leader's snapshot.
    let stored = Stored {
        conf_state: Stored::group(&[1, 2]).conf_state,
        applied: 3,
        ..Stored::snapshot(snapshot(8, 2, &[1, 4]))
    };
    assert_eq!(
        voters(&Node::without_group_id(Config::new(1, 1), stored).unwrap()),
        [1, 4]
    );
}

#[test]
fn all_membership_changes_but_the_last_count_as_committed() {
    let node = restart(snapshot(1, 1, &[1, 2, 3]), vec![addition(2, 4), addition(3, 5)], 1, 0);
    assert_eq!(node.unwrap().hard_state().commit, 2);
}

#[test]
fn stored_entries_may_overlap_the_snapshot() {
    let last = |terms: &[u64]| {
        let entries = terms.iter().zip(2..).map(|(term, index)| entry(index, *term));
        restart(snapshot(3, 5, &[1]), entries.collect(), 1, 0)
            .unwrap()
            .last()
            .index
    };
    assert_eq!(last(&[2]), 3);
    assert_eq!(last(&[2, 5, 5]), 4);
    assert_eq!(last(&[2, 2, 2]), 3, "the snapshot replaced a conflicting log");
    assert_eq!(last(&[2, 2, 6]), 4, "entry 4 was written after that");
}

#[test]
fn a_read_is_ready_only_when_its_index_is_applied() {
    let mut group = Group::led_by_1();
    group.at(3).slow_apply = true;
    group.put(b"a");
    group.node(3).read_index(*b"r").unwrap();
    group.settle();
    assert_eq!(group.at(3).reads, []);
    group.at(3).slow_apply = false;
    group.settle();
    assert_eq!(
        group.at(3).reads,
        [Output::ReadReady {
            index: 3,
            context: (*b"r").into()
        }]
    );
}

#[test]
fn a_forwarded_read_is_lost_with_its_leader() {
    let mut group = Group::led_by_1();
    group.loses = |message| message.to == 1;
    group.node(3).read_index(*b"r").unwrap();
    group.settle();
    group.node(2).campaign().unwrap();
    group.settle();
    assert_eq!(group.at(3).reads, [lost(b"r")]);
}

#[test]
fn a_forwarded_read_times_out_and_its_late_answer_is_ignored() {
    let mut group = Group::led_by_1();
    group.node(3).read_index(*b"r").unwrap();
    let request = group.at(3).work().pop().unwrap();
    for _ in 0..20 {
        assert_eq!(group.at(3).reads, []);
        group.tick(1, 1);
        group.tick(3, 1);
    }
    group.node(1).step(request).unwrap();
    group.settle();
    assert_eq!(group.at(3).reads, [lost(b"r")]);
}

#[test]
fn a_membership_change_that_would_be_dropped_is_refused() {
    let mut group = Group::led_by_1();
    let leader = group.node(1);
    let refusal = leader.propose_conf_change(&ConfChangeV2::leave_joint());
    assert_eq!(
        refusal,
        Err(Error::ProposalDropped(quorate::raft::Dropped::ConfChange(
            ConfChangeRefusal::NotJoint
        )))
    );
    let changes = (1..=3)
        .flat_map(|id| change(ConfChangeKind::RemoveNode, id).changes)
        .collect();
    let refusal = leader.propose_conf_change(&ConfChangeV2 {
        changes,
        ..ConfChangeV2::default()
    });
    assert_eq!(refusal, Err(Error::Membership(MembershipError::RemovedAllVoters)));
    assert!(leader.propose_entries(vec![addition(0, 4), addition(0, 5)]).is_err());

    leader.propose_conf_change(&change(ConfChangeKind::AddNode, 4)).unwrap();
    let before = leader.clone();
    let refusal = leader
        .propose_conf_change(&change(ConfChangeKind::AddNode, 5))
        .unwrap_err();
    assert_eq!((refusal.code(), &*leader), ("proposal_dropped", &before));
}

#[test]
fn the_proposer_declines_a_change_by_not_applying_it() {
    let mut group = Group::led_by_1();
    group.at(1).slow_apply = true;
    group.change(ConfChangeKind::AddNode, 4);
    assert_eq!(group.node(1).applied(3), Ok(()));
    assert_eq!(voters(group.node(1)), [1, 2, 3]);
}

#[test]
fn a_ready_node_traces_a_skipped_change_and_continues() {
    for is_async in [false, true] {
        let finish = |node: &mut ReadyNode| {
            while node.has_ready() {
                let ready = node.ready();
                if !is_async {
                    node.advance().unwrap();
                }
                for response in ready.messages.into_iter().flat_map(|message| message.responses) {
                    node.step(response).unwrap();
                }
            }
        };
        let config = Config {
            trace: true,
            ..Config::new(1, 1)
        };
        let mut node = ReadyNode::new(config, Stored::group(&[1]), is_async).unwrap();
        node.campaign().unwrap();
        finish(&mut node);
        node.propose_conf_change(&change(ConfChangeKind::AddLearnerNode, 2))
            .unwrap();
        finish(&mut node);
        assert_eq!(node.status().log.applied, 3);
        assert!(
            node.traces()
                .contains(&quorate::raft::Trace::ConfChangeSkipped { index: 3 })
        );
    }
}

#[test]
fn a_ready_node_refuses_a_missing_hard_state_that_no_torn_write_explains() {
    let start = |snapshot, applied| {
        let stored = Stored {
            snapshot,
            entries: vec![entry(2, 2)],
            applied,
            ..Stored::default()
        };
        ReadyNode::new(Config::new(1, 1), stored, false).map(|node| node.status().hard_state.term)
    };
    let first = Stored::group(&[1, 2, 3]).snapshot;
    assert_eq!(start(first.clone(), 1), Ok(2), "the first write may be torn");
    let error = start(first, 2).unwrap_err();
    assert!(error.to_string().contains("no hard state"), "{error}");
}

#[test]
fn the_last_member_learns_that_a_removed_leader_is_gone() {
    for dialect in [wire::Dialect::Etcd, wire::Dialect::RaftRs] {
        let config = |id| Config {
            step_down_on_removal: true,
            pre_vote: true,
            ..Config::new(id, id)
        };
        let member = |id| Member::new(Node::without_group_id(config(id), Stored::group(&[1, 2])).unwrap());
        let mut group = Group {
            members: vec![member(1), member(2)],
            loses: |_| false,
        };
        group.node(1).campaign().unwrap();
        group.settle();
        // Member 2 gets the removal, but neither its commit nor the entry after it.
        group.at(1).slow_apply = true;
        group.loses = |message| message.to == 2 && message.commit > 2;
        group.change(ConfChangeKind::RemoveNode, 1);
        group.put(b"a");
        group.at(1).slow_apply = false;
        group.settle();

        group.node(2).campaign().unwrap();
        let request = group.at(2).work().pop().unwrap();
        group.node(1).step(request).unwrap();
        let refusal = wire::encode_message(&group.at(1).work().pop().unwrap(), dialect);
        group
            .node(2)
            .step(wire::decode_message(&refusal, dialect).unwrap())
            .unwrap();
        group.tick(2, 40);
        assert_eq!(group.node(2).soft_state().role, Role::Leader);
    }
}

#[test]
fn a_removed_leader_answers_a_candidate_of_an_earlier_term() {
    let config = |id| Config {
        step_down_on_removal: true,
        ..Config::new(id, id)
    };
    let member = |id| Member::new(Node::without_group_id(config(id), Stored::group(&[1, 2])).unwrap());
    let mut group = Group {
        members: vec![member(1), member(2)],
        loses: |message| message.to == 2 && message.commit > 2,
    };
    group.node(1).campaign().unwrap();
    group.settle();
    group.change(ConfChangeKind::RemoveNode, 1);
    group.loses = |_| false;
    // A member that was removed earlier has been standing for election ever since.
    let request = Message {
        from: 9,
        term: 1_000,
        ..Message::to(MessageKind::Vote, 1)
    };
    group.node(1).step(request).unwrap();
    group.tick(2, 60);
    assert_eq!(group.node(2).soft_state().role, Role::Leader);
}

#[test]
fn a_group_id_keeps_other_disks_and_messages_out() {
    let start = |id, stored, group_id| Node::with_group_id(Config::new(id, id), stored, group_id);
    let members = (1..=3).map(|id| Member::new(start(id, Stored::group(&[1, 2, 3]), 7).unwrap()));
    let mut group = Group {
        members: members.collect(),
        loses: |_| false,
    };
    group.node(1).campaign().unwrap();
    group.settle();
    group.members.push(Member::new(start(4, Stored::default(), 7).unwrap()));
    group.change(ConfChangeKind::AddNode, 4);
    let snapshot = group.at(1).snapshot();
    group.node(1).snapshot_taken(snapshot).unwrap();
    group.tick(1, 2);
    assert_eq!(voters(group.node(4)), [1, 2, 3, 4]);

    for member in &group.members {
        assert_eq!(
            start(member.node.id(), member.written(), 7).unwrap().term(),
            7_000_000_002
        );
        assert_eq!(
            start(member.node.id(), member.written(), 8).unwrap_err().code(),
            "invalid_stored"
        );
    }
    assert_eq!(
        start(1, Group::led_by_1().at(1).written(), 7).unwrap_err().code(),
        "invalid_stored"
    );

    group.node(1).tick().unwrap();
    let heartbeat = group.at(1).work().remove(0);
    for stored in [Stored::group(&[1, 2, 3]), Stored::default()] {
        let mut stranger = start(2, stored, 6).unwrap();
        assert_eq!(stranger.step(heartbeat.clone()).unwrap_err().code(), "invalid_message");
        assert_eq!(stranger.poll(), None);
    }
    for group_id in [0, quorate::raft::MAX_GROUP_ID + 1] {
        assert_eq!(
            start(1, Stored::default(), group_id).unwrap_err().code(),
            "invalid_config"
        );
    }
}

#[test]
fn a_read_ends_when_the_leader_becomes_the_only_voter() {
    let mut group = Group::led_by_1();
    group.change(ConfChangeKind::RemoveNode, 3);
    group.loses = |message| message.kind == MessageKind::Heartbeat;
    group.node(1).read_index(*b"r").unwrap();
    group.change(ConfChangeKind::RemoveNode, 2);
    assert_matches!(group.at(1).reads[..], [Output::ReadReady { index: 3, .. }]);
}

#[test]
fn a_member_that_lacks_the_group_id_says_so_and_does_not_answer() {
    let mut member = Member::new(Node::without_group_id(Config::new(3, 3), Stored::group(&[1, 2, 3])).unwrap());
    let append = Message {
        from: 1,
        term: 7_000_000_002,
        index: 1,
        log_term: 7_000_000_001,
        ..Message::to(MessageKind::App, 3)
    };
    let refused = member.node.step(append).unwrap_err();
    assert!(refused.to_string().contains("group id"), "{refused}");
    assert_eq!(member.work(), []);
}

#[test]
fn a_removed_leader_commits_what_the_remaining_voters_have() {
    let mut group = Group::led_by_1();
    group.change(ConfChangeKind::RemoveNode, 3);
    group.at(1).slow_apply = true;
    group.change(ConfChangeKind::RemoveNode, 1);
    group.at(1).slow_disk = true;
    group.put(b"a");
    group.at(1).slow_apply = false;
    group.settle();
    assert_eq!(group.node(2).hard_state().commit, 5);
}
