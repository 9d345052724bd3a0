//! Benchmarks the Raft node against raft-rs. Whole groups run in one process, and messages are not serialized.
//!
//! In one pass, every node processes its inbox and all its outputs. A group has settled when a pass finds no work.
//! Persisting is an immediate write to memory, and applying only counts entries. A commit is an entry that all nodes
//! have applied. Both sides compact their logs at the end of each run, within the measured time.
//!
//! Commands are 64 bytes long. `settle` waits for each batch before proposing the next. `pipelined` makes one pass per
//! batch.

mod ours;
mod theirs;

use crate::report::{compare, line};

/// The number of entries per run, after which the groups compact their logs.
const COMMANDS: usize = 4096;
const COMMAND: [u8; 64] = [b'x'; 64];
const ROUNDS: usize = 256;

/// The configuration of a group.
#[derive(Clone, Copy)]
struct Settings {
    nodes: u64,
    pre_vote: bool,
    check_quorum: bool,
    /// Whether consecutive appends share one message: `coalesce_appends` in Quorate, `batch_append` in raft-rs.
    coalesce: bool,
}

const THREE: Settings = Settings {
    nodes: 3,
    pre_vote: false,
    check_quorum: false,
    coalesce: false,
};
const COALESCED: Settings = Settings {
    coalesce: true,
    ..THREE
};

/// A group of nodes, indexed from 0, and the messages between them.
trait Group {
    fn new(settings: Settings) -> Self;
    fn campaign(&mut self, node: usize);
    fn propose(&mut self, node: usize);
    /// Proposes `commands` entries in one call.
    fn propose_batch(&mut self, node: usize, commands: usize);
    fn tick(&mut self, node: usize);
    fn read(&mut self, node: usize, context: u64);
    /// Lets every node process its inbox and outputs. Returns whether there was any work.
    fn pass(&mut self) -> bool;
    /// Drops the applied entries from every log.
    fn compact(&mut self);
    /// Returns the number of applied entries, summed over all nodes.
    fn applied(&self) -> u64;
    /// Returns the number of completed reads.
    fn reads(&self) -> u64;
    fn is_leader(&self, node: usize) -> bool;

    fn settle(&mut self) {
        while self.pass() {}
    }

    fn with_leader(settings: Settings) -> Self
    where
        Self: Sized,
    {
        let mut group = Self::new(settings);
        group.campaign(0);
        group.settle();
        assert!(group.is_leader(0));
        group
    }
}

/// How commands are proposed.
#[derive(Clone, Copy)]
struct Load {
    batch: usize,
    one_call: bool,
    pipelined: bool,
}

pub(crate) fn run() {
    let each = |batch, pipelined| Load {
        batch,
        one_call: false,
        pipelined,
    };
    let one_call = |batch| Load {
        batch,
        one_call: true,
        pipelined: false,
    };
    for batch in [1, 16, 256] {
        commits(each(batch, false));
    }
    for batch in [16, 256] {
        commits(one_call(batch));
    }
    for batch in [1, 16, 256] {
        commits(each(batch, true));
    }
    for nodes in [3, 5, 7] {
        elections(Settings { nodes, ..COALESCED });
    }
    elections(Settings {
        nodes: 5,
        pre_vote: true,
        ..COALESCED
    });
    heartbeats();
    for reads in [1, 16] {
        read_indices(reads);
    }
}

/// The compared configurations: Quorate with coalescing against raft-rs with its defaults and with `batch_append`, and
/// both with one message per proposal.
const PAIRS: [(&str, Settings, &str, Settings); 3] = [
    ("coalesced", COALESCED, "raft-rs 0.7", THREE),
    ("coalesced", COALESCED, "raft-rs 0.7 batch_append", COALESCED),
    ("one message a proposal", THREE, "raft-rs 0.7", THREE),
];

fn commits(load: Load) {
    let Load {
        batch,
        one_call,
        pipelined,
    } = load;
    let way = if pipelined { "pipelined" } else { "settle" };
    let call = if one_call { "in one call" } else { "one by one" };
    for (how, ours, peer, theirs) in PAIRS {
        let mut ours = ours::Nodes::with_leader(ours);
        let mut theirs = theirs::Nodes::with_leader(theirs);
        let found = compare(COMMANDS, || commit(&mut ours, load), || commit(&mut theirs, load));
        line("raft", &format!("{way}, {batch} {call}, {how}"), "commit", peer, &found);
    }
}

fn commit(group: &mut impl Group, load: Load) {
    let before = group.applied();
    for _ in 0..COMMANDS / load.batch {
        if load.one_call {
            group.propose_batch(0, load.batch);
        } else {
            (0..load.batch).for_each(|_| group.propose(0));
        }
        if load.pipelined {
            group.pass();
        } else {
            group.settle();
        }
    }
    group.settle();
    assert_eq!(group.applied() - before, 3 * COMMANDS as u64);
    group.compact();
}

fn elections(settings: Settings) {
    let mut ours = ours::Nodes::with_leader(settings);
    let mut theirs = theirs::Nodes::with_leader(settings);
    let found = compare(ROUNDS, || elect(&mut ours, settings), || elect(&mut theirs, settings));
    let ask = if settings.pre_vote { " with pre-vote" } else { "" };
    let workload = format!("election of {}{ask}", settings.nodes);
    line("raft", &workload, "election", "raft-rs 0.7", &found);
}

/// Elects each node in turn. All nodes apply each new leader's first entry.
fn elect(group: &mut impl Group, settings: Settings) {
    let before = group.applied();
    for round in 1..=ROUNDS {
        let node = round % settings.nodes as usize;
        // The current leader cannot campaign.
        let node = if group.is_leader(node) {
            (node + 1) % settings.nodes as usize
        } else {
            node
        };
        group.campaign(node);
        group.settle();
        assert!(group.is_leader(node));
    }
    assert_eq!(group.applied() - before, settings.nodes * ROUNDS as u64);
    group.compact();
}

fn heartbeats() {
    let settings = Settings {
        check_quorum: true,
        ..COALESCED
    };
    let mut ours = ours::Nodes::with_leader(settings);
    let mut theirs = theirs::Nodes::with_leader(settings);
    let found = compare(ROUNDS, || beat(&mut ours), || beat(&mut theirs));
    line("raft", "heartbeat with quorum check", "round", "raft-rs 0.7", &found);
}

fn beat(group: &mut impl Group) {
    for _ in 0..ROUNDS {
        group.tick(0);
        group.settle();
    }
    assert!(group.is_leader(0));
}

fn read_indices(reads: usize) {
    let mut ours = ours::Nodes::with_leader(COALESCED);
    let mut theirs = theirs::Nodes::with_leader(COALESCED);
    let (mut our_context, mut their_context) = (0, 0);
    let found = compare(
        ROUNDS * reads,
        || ask(&mut ours, reads, &mut our_context),
        || ask(&mut theirs, reads, &mut their_context),
    );
    let workload = format!("safe ReadIndex, {reads} a round");
    line("raft", &workload, "read", "raft-rs 0.7", &found);
}

fn ask(group: &mut impl Group, reads: usize, context: &mut u64) {
    let before = group.reads();
    for _ in 0..ROUNDS {
        for _ in 0..reads {
            *context += 1;
            group.read(0, *context);
        }
        group.settle();
    }
    assert_eq!(group.reads() - before, (ROUNDS * reads) as u64);
}
