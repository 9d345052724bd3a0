//! Views: the state of a world at one moment as plain values, with everything that a drawing needs.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use crate::cluster::view::MemberView;
use crate::invariant::Violation;
use crate::network::{Address, Rule};
use crate::operation::Operation;
use crate::payload::MessageKind;
use crate::raft::view::RaftView;
use crate::redis::view::ServerView;
use crate::revision::view::StoreView;
use crate::sentinel::view::SentinelView;
use crate::time::Time;
use crate::world::{InFlight, World};

/// The state of a world at one moment, as [`World::view`] returns it.
///
/// The feature `serde` makes it serializable. Keys are the field names, and numbers that may need all 64 bits are
/// strings. Each message has its send and arrival times, so that it can be animated between two events.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct View {
    /// The kind of world, as in the first line of its script.
    pub kind: &'static str,
    /// Microseconds since the world began.
    pub now: Time,
    /// The number of events processed.
    pub events: u64,
    /// The number of actions applied.
    pub actions: usize,
    /// The time of the next scheduled event or action, if there is one.
    pub next: Option<Time>,
    /// The machines, in the order of their numbers.
    pub machines: Vec<MachineView>,
    /// The messages in flight, in the order in which they were sent.
    pub flights: Vec<InFlight>,
    /// The links that are cut.
    pub cuts: Vec<Link>,
    /// The rules that drop, hold or delay messages.
    pub rules: Vec<RuleView>,
    /// The machines and clients whose messages are slowed down.
    pub slow: Vec<Slow>,
    /// The clients that act on their own or have ever started an operation.
    pub clients: Vec<ClientView>,
    /// The first violation of each invariant.
    pub violations: Vec<Violation>,
}

/// The state of a machine of any kind.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct MachineView {
    /// The machine's number, starting at 1.
    pub node: u64,
    /// Whether the machine is running.
    pub up: bool,
    /// Whether the machine is paused.
    pub paused: bool,
    /// The clock drift in parts per million: positive if the clock is fast, negative if it is slow.
    pub drift: i64,
    /// The extra delay of each disk write, in microseconds.
    pub slow_disk: Time,
    /// The time of the machine's next tick, if one is scheduled.
    pub next_tick: Option<Time>,
    /// The times at which the disk writes in flight become durable, oldest first.
    pub durable_at: Vec<Time>,
    /// The number of inputs that have queued up while the machine is paused.
    pub backlog: usize,
    /// The protocol state, which depends on the kind of machine.
    #[cfg_attr(feature = "serde", serde(flatten))]
    pub state: StateView,
}

/// The protocol state of a machine. When serialized, its fields are merged into those of the machine, and `kind` names
/// the variant.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[cfg_attr(feature = "serde", serde(tag = "kind", rename_all = "kebab-case"))]
#[non_exhaustive]
pub enum StateView {
    /// A member of a Raft group.
    Raft(Box<RaftView>),
    /// A Redis server in a replication group.
    Server(Box<ServerView>),
    /// A sentinel.
    Sentinel(Box<SentinelView>),
    /// A node of a Redis Cluster.
    Member(Box<MemberView>),
    /// An etcd member.
    Store(Box<StoreView>),
}

/// A one-way network link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct Link {
    /// The sender.
    pub from: Address,
    /// The receiver.
    pub to: Address,
}

/// A rule that is in effect on a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct RuleView {
    /// The rule's effect: drop, hold or delay.
    pub rule: Rule,
    /// The kind of message that it affects. If absent, it affects all kinds.
    pub kind: Option<MessageKind>,
    /// The sender.
    pub from: Address,
    /// The receiver.
    pub to: Address,
}

/// A slowdown of all messages from and to one address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct Slow {
    /// The slow machine or client.
    pub address: Address,
    /// The extra delay of each message, in microseconds.
    pub by: Time,
}

/// The state of a simulated client.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct ClientView {
    /// The client's number, starting at 1.
    pub client: u64,
    /// Whether the client starts operations on its own.
    pub busy: bool,
    /// The machine that the client is using, or used last.
    pub target: u64,
    /// The number of attempts for the pending operation, or 0 if there is none.
    pub attempts: u64,
    /// The client's last operation, with its outcome.
    pub last: Option<Operation>,
    /// A description of any other activity, such as `holds 11`, `waits for the lock` or `told up to 17`. Empty for a
    /// client that only reads and writes.
    pub doing: String,
}

impl World {
    /// Returns the current state, with everything that a drawing needs. The cost is proportional to the size of the
    /// state, including logs.
    ///
    /// ```
    /// use quorate_simulator::{SECOND, StateView, World};
    ///
    /// let mut world = World::from_script("raft\nnodes 3\nseed 7")?;
    /// world.run_until(SECOND);
    /// let view = world.view();
    /// let StateView::Raft(member) = &view.machines[0].state else { panic!("expected a Raft world") };
    /// assert_eq!((view.now, view.machines[0].up, member.term), (SECOND, true, 2));
    /// # Ok::<(), quorate_simulator::Error>(())
    /// ```
    pub fn view(&self) -> View {
        let network = &self.engine.network;
        View {
            kind: self.kind().name(),
            now: self.now(),
            events: self.event_count(),
            actions: self.actions().len(),
            next: self.next_moment(),
            machines: self.engine.machine_views(),
            flights: self.in_flight(),
            cuts: network.cuts().map(|(from, to)| Link { from, to }).collect(),
            rules: network.rules().collect(),
            slow: network.slow().collect(),
            clients: self.engine.scene.client_views(),
            violations: self.violations().to_vec(),
        }
    }
}

#[cfg(feature = "serde")]
pub(crate) mod serialize {
    //! Serialization for the values that are easier to read as text.

    use alloc::string::{String, ToString};

    use serde::ser::{Serialize, SerializeStruct, Serializer};

    use crate::invariant::Invariant;
    use crate::network::{Address, Rule};
    use crate::operation::Op;
    use crate::operation::{Fate, Operation};
    use crate::payload::MessageKind;
    use crate::script::Report;
    use crate::storm::Outcome as StormOutcome;

    macro_rules! as_text {
        ($($type:ty),+) => {
            $(impl Serialize for $type {
                fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                    serializer.collect_str(self)
                }
            })+
        };
    }

    // Addresses are written as in scripts: `3` and `c1`.
    as_text!(Address, MessageKind, Op);

    impl Serialize for Invariant {
        fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            serializer.serialize_str(self.name())
        }
    }

    /// Written as in scripts: `drop`, `hold`, `delay 50ms`.
    impl Serialize for Rule {
        fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            serializer.collect_str(self)
        }
    }

    /// Writes the reply as a separate field, and leaves out the linearizability checker's stamps.
    impl Serialize for Operation {
        fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            let mut fields = serializer.serialize_struct("Operation", 7)?;
            fields.serialize_field("client", &self.client)?;
            fields.serialize_field("serial", &self.serial)?;
            fields.serialize_field("op", &self.op)?;
            fields.serialize_field("asked", &self.asked)?;
            fields.serialize_field("ended", &self.ended)?;
            fields.serialize_field("fate", &self.fate.to_string())?;
            let answer = match &self.fate {
                Fate::Done(answer) => Some(answer.as_str()),
                _ => None,
            };
            fields.serialize_field("answer", &answer)?;
            fields.end()
        }
    }

    impl Serialize for StormOutcome {
        fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            let mut fields = serializer.serialize_struct("StormOutcome", 7)?;
            fields.serialize_field("ok", &self.is_ok())?;
            fields.serialize_field("violations", &self.violations)?;
            fields.serialize_field("recovered", &self.recovered)?;
            fields.serialize_field("events", &self.events)?;
            fields.serialize_field("answered", &self.answered)?;
            fields.serialize_field("script", &self.script)?;
            fields.serialize_field("hash", &digits(self.hash))?;
            fields.end()
        }
    }

    /// Formats a hash as 16 hexadecimal digits, as in scripts.
    fn digits(hash: u64) -> String {
        alloc::format!("{hash:016x}")
    }

    #[derive(serde::Serialize)]
    struct Hash {
        line: usize,
        hash: String,
    }

    impl Serialize for Report {
        fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            let hashes = self.hashes.iter().map(|(line, hash)| Hash {
                line: *line,
                hash: digits(*hash),
            });
            let mut fields = serializer.serialize_struct("Report", 7)?;
            fields.serialize_field("ok", &self.is_ok())?;
            fields.serialize_field("failures", &self.failures)?;
            fields.serialize_field("expectations", &self.expectations)?;
            fields.serialize_field("hashes", &hashes.collect::<alloc::vec::Vec<_>>())?;
            fields.serialize_field("hash", &digits(self.hash))?;
            fields.serialize_field("at", &self.at)?;
            fields.serialize_field("events", &self.events)?;
            fields.end()
        }
    }
}
