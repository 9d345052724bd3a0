//! Benchmarks the simulator: the time per event, and the time to seek to any point of a run.
//!
//! No peer does the same. The lower bound of a run is the work of the state machines. `limit: the machines alone` is a
//! group of the same size that gets ticks, commands and messages from a queue, without a clock, network, disks, clients
//! or invariant checks. The lower bound of a seek is restoring a checkpoint and replaying the events after it.

use std::collections::VecDeque;

use cpu_time::ThreadTime;
use quorate::raft::{self, Message, Node, Output, Role, Stored};
use quorate_simulator::{Config, Kind, Storm, World};

use crate::report::{Comparison, compare, line};

const EVENTS: usize = 10_000;
/// The number of events between two checkpoints of a world, as long as it has few checkpoints.
const INTERVAL: u64 = 128;
const SEEKS: usize = 1_000;
const NODES: u64 = 5;

pub(crate) fn run() {
    let limit = "limit: the machines alone";
    let watched = compare(EVENTS, || forward(true), || alone(EVENTS));
    line("simulator", "forward, watched", "event", limit, &watched);
    line(
        "simulator",
        "forward",
        "event",
        limit,
        &compare(EVENTS, || forward(false), || alone(EVENTS)),
    );
    storms(limit);
    seeks();
}

/// Returns a world with a Raft group of five nodes, the default.
fn world(watched: bool) -> World {
    let config = Config {
        clients: 3,
        loss: 10_000,
        ..Config::default()
    };
    World::watched(config, watched).expect("a valid config")
}

fn forward(watched: bool) {
    let mut world = world(watched);
    assert_eq!(world.node_count(), NODES);
    world.seek_event(EVENTS as u64);
    assert!(world.violations().is_empty() && world.leader().is_some());
}

/// Benchmarks the work of a soak test: worlds of all sizes, with random faults.
fn storms(limit: &str) {
    let storms: Vec<Storm> = (1..=20).map(|seed| Storm::new(Kind::Raft, seed)).collect();
    let run = |storm: &Storm| storm.run().expect("a valid config").events;
    let events: u64 = storms.iter().map(run).sum();
    let ours = || assert_eq!(storms.iter().map(run).sum::<u64>(), events);
    let found = compare(events as usize, ours, || alone(events as usize));
    line("simulator", "storms", "event", limit, &found);
}

fn seeks() {
    let mut world = world(true);
    let start = ThreadTime::now();
    world.seek_event(EVENTS as u64);
    let event = nanoseconds(start) / EVENTS as f64;

    let anywhere = seek(&mut world, |index| index % EVENTS as u64);
    // Seek exactly to checkpoints, so that no events are replayed.
    let to_copies = seek(&mut world, |index| index % (EVENTS as u64 / INTERVAL) * INTERVAL);
    for (name, share) in [("median", 0.5), ("p95", 0.95)] {
        let ours = at(&anywhere, share);
        let peer = at(&to_copies, 0.5) + share * INTERVAL as f64 * event;
        let events = share * INTERVAL as f64;
        let found = Comparison {
            ours,
            peer,
            ratio: ours / peer,
        };
        let limit = format!("limit: restore a copy, {events:.0} events");
        line(
            "simulator",
            &format!("seek in 10,000 events, {name}"),
            "seek",
            &limit,
            &found,
        );
    }
}

/// Returns the durations of many seeks in nanoseconds, shortest first.
fn seek(world: &mut World, index_of: impl Fn(u64) -> u64) -> Vec<f64> {
    let mut random = 1_u64;
    let mut times = Vec::new();
    for _ in 0..SEEKS {
        random = random
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        let index = index_of(random >> 33);
        let start = ThreadTime::now();
        world.seek_event(index);
        times.push(nanoseconds(start));
        assert_eq!(world.event_count(), index);
    }
    times.sort_by(f64::total_cmp);
    times
}

fn at(sorted: &[f64], share: f64) -> f64 {
    sorted[((sorted.len() - 1) as f64 * share) as usize]
}

fn nanoseconds(start: ThreadTime) -> f64 {
    start.elapsed().as_secs_f64() * 1e9
}

/// Runs `events` events on the nodes alone. A tick, a delivered message and a completed write each count as one.
fn alone(events: usize) {
    let ids: Vec<u64> = (1..=NODES).collect();
    let node =
        |&id: &u64| Node::without_group_id(raft::Config::new(id, id), Stored::group(&ids)).expect("a valid config");
    let mut group = Alone {
        nodes: ids.iter().map(node).collect(),
        messages: VecDeque::new(),
        events: 0,
    };
    let mut command = 0_u64;
    while group.events < events {
        for index in 0..group.nodes.len() {
            group.nodes[index].tick().expect("a running node");
            group.events += 1;
            group.drain(index);
        }
        if let Some(leader) = group
            .nodes
            .iter()
            .position(|node| node.soft_state().role == Role::Leader)
        {
            command += 1;
            group.nodes[leader]
                .propose(&command.to_le_bytes()[..])
                .expect("a leader");
            group.drain(leader);
        }
        while let Some(message) = group.messages.pop_front() {
            let index = message.to as usize - 1;
            group.nodes[index].step(message).expect("a valid message");
            group.events += 1;
            group.drain(index);
        }
    }
    assert!(command > 0);
}

struct Alone {
    nodes: Vec<Node>,
    messages: VecDeque<Message>,
    events: usize,
}

impl Alone {
    /// Processes a node's outputs.
    fn drain(&mut self, index: usize) {
        while let Some(output) = self.nodes[index].poll() {
            match output {
                Output::Send(message) => self.messages.push_back(message),
                Output::Persist { ticket, .. } => {
                    self.nodes[index].persisted(ticket).expect("a pending ticket");
                    self.events += 1;
                }
                Output::Apply(entries) => {
                    let last = entries.last().map_or(0, |entry| entry.index);
                    self.nodes[index].applied(last).expect("entries to apply");
                }
                _ => {}
            }
        }
    }
}
