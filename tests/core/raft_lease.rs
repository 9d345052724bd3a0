//! Lease reads are linearizable while clocks run at nearly the same rate, whatever the network does.

use proptest::prelude::*;
use quorate::raft::{Config, MemoryLog, Message, MessageKind, Node, Output, ReadOnly, Role, Stored};

const ELECTION_TICK: u64 = 10;

struct Group {
    nodes: Vec<Node>,
    disks: Vec<MemoryLog>,
    /// Messages that were sent and are not delivered yet.
    network: Vec<Message>,
    /// The highest index that any member has known to be committed.
    committed: u64,
}

fn start(id: u64, stored: Stored) -> Node {
    let config = Config {
        election_tick: ELECTION_TICK,
        check_quorum: true,
        read_only: ReadOnly::LeaseBased,
        ..Config::new(id, id)
    };
    Node::without_group_id(config, stored).unwrap()
}

impl Group {
    fn new(stored: Stored) -> Self {
        Self {
            nodes: (1..=3).map(|id| start(id, stored.clone())).collect(),
            disks: vec![MemoryLog::new(stored); 3],
            network: Vec::new(),
            committed: 0,
        }
    }

    fn led_by_1() -> Self {
        let mut group = Self::new(Stored::group(&[1, 2, 3]));
        group.node(1).campaign().unwrap();
        group.deliver(|_| true);
        group
    }

    /// Member 1 has a fresh lease from member 2 alone. Member 3 stands for election, and has heard no leader for long.
    fn with_lease_from_2() -> Self {
        let mut group = Self::led_by_1();
        for _ in 0..3 * ELECTION_TICK {
            group.tick();
            group.deliver(among(1, 2));
            group.network.clear();
        }
        assert!(group.lease_read(1).is_some());
        group
    }

    fn node(&mut self, id: u64) -> &mut Node {
        &mut self.nodes[id as usize - 1]
    }

    fn restart(&mut self, id: u64) {
        *self.node(id) = start(id, self.disks[id as usize - 1].stored());
    }

    fn tick(&mut self) {
        self.nodes.iter_mut().for_each(|node| node.tick().unwrap());
    }

    /// Handles all outputs, and checks that no member would answer a read with an outdated index.
    fn work(&mut self) {
        for (node, disk) in self.nodes.iter_mut().zip(&mut self.disks) {
            while let Some(output) = node.poll() {
                match output {
                    Output::Send(message) => self.network.push(message),
                    Output::Persist {
                        ticket,
                        hard_state,
                        snapshot,
                        entries,
                        ..
                    } => {
                        disk.persist(hard_state, snapshot, &entries).unwrap();
                        node.persisted(ticket).unwrap();
                    }
                    Output::Apply(entries) => node.applied(entries.last().unwrap().index).unwrap(),
                    _ => {}
                }
            }
            self.committed = self.committed.max(node.hard_state().commit);
        }
        for id in 1..=3 {
            let index = self.lease_read(id);
            assert!(index.is_none_or(|index| index == self.committed), "stale read on {id}");
        }
    }

    /// Delivers the messages that pass, and their answers. The others stay in the network.
    fn deliver(&mut self, passes: impl Fn(&Message) -> bool) {
        self.work();
        while let Some(place) = self.network.iter().position(&passes) {
            let message = self.network.remove(place);
            self.node(message.to).step(message).unwrap();
            self.work();
        }
    }

    /// Returns the index at which a copy of the member answers a read without any message.
    fn lease_read(&self, id: u64) -> Option<u64> {
        let mut node = self.nodes[id as usize - 1].clone();
        node.read_index(*b"probe").ok()?;
        std::iter::from_fn(|| node.poll()).find_map(|output| match output {
            Output::ReadReady { index, .. } => Some(index),
            _ => None,
        })
    }

    /// Lets members 2 and 3 run without member 1 until one of them leads.
    fn replace_1(&mut self) {
        for _ in 0..20 * ELECTION_TICK {
            self.deliver(among(2, 3));
            if self.nodes[1..]
                .iter()
                .any(|node| node.soft_state().role == Role::Leader)
            {
                return;
            }
            self.tick();
        }
        panic!("no leader was elected");
    }
}

fn among(one: u64, other: u64) -> impl Fn(&Message) -> bool {
    move |message| [(one, other), (other, one)].contains(&(message.from, message.to))
}

#[test]
fn heartbeats_keep_the_lease() {
    let mut group = Group::led_by_1();
    for _ in 0..5 * ELECTION_TICK {
        group.tick();
        group.work();
        assert_eq!(group.lease_read(1), Some(2));
        group.deliver(|_| true);
    }
    assert_eq!(Node::from_state(&group.nodes[0].state()).as_ref(), Ok(&group.nodes[0]));
}

#[test]
fn the_lease_ends_before_another_leader_commits() {
    for ticks_before_the_cut in 0..2 * ELECTION_TICK {
        let mut group = Group::led_by_1();
        for _ in 0..ticks_before_the_cut {
            group.tick();
            group.deliver(|_| true);
        }
        group.replace_1();
    }
}

#[test]
fn a_late_answer_counts_from_when_its_heartbeat_was_sent() {
    let mut group = Group::led_by_1();
    group.tick();
    group.deliver(|message| message.from == 1);
    for _ in 0..ELECTION_TICK - 2 {
        group.tick();
    }
    group.deliver(|message| message.to == 1);
    assert_eq!(group.node(1).soft_state().role, Role::Leader);
    assert_eq!(group.lease_read(1), None);
}

#[test]
fn without_a_lease_a_read_asks_a_quorum() {
    let mut group = Group::led_by_1();
    (0..ELECTION_TICK - 2).for_each(|_| group.tick());
    group.work();
    group.network.clear();
    group.node(1).read_index(*b"read").unwrap();
    group.deliver(|message| message.to == 2);
    let answer = group.network.pop().unwrap();
    group.node(1).step(answer).unwrap();
    let (index, context) = (2, (*b"read").into());
    assert_eq!(group.node(1).poll(), Some(Output::ReadReady { index, context }));
    assert_eq!(group.lease_read(1), Some(2));
}

#[test]
fn a_restarted_member_does_not_vote_during_the_lease() {
    let mut group = Group::with_lease_from_2();
    group.restart(2);
    group.node(3).campaign().unwrap();
    group.replace_1();
}

#[test]
fn a_restart_from_a_snapshot_of_the_first_entry_is_not_taken_for_a_first_start() {
    let first = Stored::group(&[1, 2, 3]);
    let mut group = Group::new(Stored {
        conf_state: first.conf_state,
        ..Stored::default()
    });
    group.node(1).campaign().unwrap();
    group.deliver(|message| (message.kind, message.to) != (MessageKind::Vote, 2));
    for _ in 0..3 * ELECTION_TICK {
        group.network.clear();
        group.tick();
        group.deliver(among(1, 2));
    }
    group.disks[1].compact(first.snapshot).unwrap();
    group.restart(2);
    group.node(3).campaign().unwrap();
    group.replace_1();
}

#[test]
fn a_member_that_learns_a_later_term_does_not_vote_during_the_lease() {
    let mut group = Group::with_lease_from_2();
    group.node(3).campaign().unwrap();
    // Member 3 answers a message that member 2 sent as the leader of an earlier term.
    let answer = Message {
        from: 3,
        term: group.node(3).term(),
        ..Message::to(MessageKind::AppResp, 2)
    };
    group.node(2).step(answer).unwrap();
    group.replace_1();
}

#[test]
fn a_campaign_waits_for_the_end_of_the_lease() {
    let mut group = Group::with_lease_from_2();
    // Member 3 goes back to the leader's term, so that it can vote in the next one.
    *group.node(3) = start(3, Stored::group(&[1, 2, 3]));
    group.node(2).campaign().unwrap();
    for _ in 0..ELECTION_TICK {
        group.deliver(among(2, 3));
        assert_eq!(group.node(2).soft_state().role, Role::Follower);
        group.node(1).tick().unwrap();
        group.node(2).tick().unwrap();
    }
    group.deliver(among(2, 3));
    assert_eq!(group.node(2).soft_state().role, Role::Leader);
}

#[test]
fn a_transfer_ends_the_lease_for_the_whole_term() {
    let mut group = Group::led_by_1();
    group.node(1).transfer_leader(2).unwrap();
    for _ in 0..3 * ELECTION_TICK {
        group.deliver(|message| message.kind != MessageKind::TimeoutNow);
        group.tick();
    }
    group.deliver(|message| message.kind == MessageKind::TimeoutNow || among(2, 3)(message));
    assert_eq!(group.lease_read(2), Some(3));
}

#[test]
fn a_member_gives_no_lease_before_the_term_is_on_its_disk() {
    let stored = Stored::group(&[1, 2, 3]);
    let mut group = Group::led_by_1();
    (*group.node(2), group.disks[1]) = (start(2, stored.clone()), MemoryLog::new(stored.clone()));
    // A new term, in which member 2 has only answered heartbeats.
    group.restart(1);
    group.restart(3);
    group.node(1).campaign().unwrap();
    for _ in 0..ELECTION_TICK {
        group.node(1).tick().unwrap();
    }
    (0..ELECTION_TICK).for_each(|_| group.node(3).tick().unwrap());
    group.deliver(among(1, 3));
    group.network.clear();
    assert!(group.lease_read(1).is_some());
    for _ in 0..ELECTION_TICK - 1 {
        group.node(1).tick().unwrap();
        group.deliver(|message| among(1, 2)(message) && message.kind != MessageKind::App);
    }
    assert_eq!(group.node(1).soft_state().role, Role::Leader);
    assert_eq!(group.lease_read(1), None);
}

/// Something that happens at one instant.
#[derive(Clone, Debug)]
enum Event {
    Nothing,
    /// Delays the messages of the links whose bits are set, and releases the others.
    Delay(u16),
    LoseDelayed,
    Restart(u64),
    Campaign(u64),
    Transfer(u64, u64),
}

fn event() -> impl Strategy<Value = Event> {
    let id = || 1..=3u64;
    prop_oneof![
        400 => Just(Event::Nothing),
        4 => any::<u16>().prop_map(Event::Delay),
        1 => Just(Event::Delay(0)),
        2 => Just(Event::LoseDelayed),
        4 => id().prop_map(Event::Restart),
        8 => id().prop_map(Event::Campaign),
        1 => (id(), id()).prop_map(|(from, to)| Event::Transfer(from, to)),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 48,
        max_shrink_iters: 200,
        rng_seed: proptest::test_runner::RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn no_lease_read_is_stale_with_clocks_a_tenth_apart(
        clocks in proptest::array::uniform3((9..=10usize, 0..9usize)),
        events in proptest::collection::vec(event(), 2000),
    ) {
        let mut group = Group::led_by_1();
        let mut delayed = 0;
        for (now, event) in events.into_iter().enumerate() {
            for (node, (period, phase)) in group.nodes.iter_mut().zip(clocks) {
                if now % period == phase {
                    node.tick().unwrap();
                }
            }
            match event {
                Event::Nothing => {}
                Event::Delay(links) => delayed = links,
                Event::LoseDelayed => group.network.clear(),
                Event::Restart(id) => group.restart(id),
                Event::Campaign(id) => group.node(id).campaign().unwrap(),
                Event::Transfer(from, to) => group.node(from).transfer_leader(to).unwrap(),
            }
            group.deliver(|message| delayed >> (3 * message.from + message.to) & 1 == 0);
        }
    }
}
