//! The views of machines and clients, which every kind of world provides.

use alloc::string::String;
use alloc::vec::Vec;

use super::operation::Operation;
use crate::base::time::Time;
use crate::kinds::StateView;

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
    /// The state of its process: `awake`, `asleep` or `dead`.
    pub process: &'static str,
    /// What it does beside reading and writing. A client that sleeps still believes this.
    pub activity: Activity,
    /// A description of its process and its activity, such as `holds 11`, `waits for the lock` or `told up to 17`. Empty for a
    /// client that only reads and writes.
    pub doing: String,
}

/// What a simulated client of etcd does beside reading and writing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[cfg_attr(feature = "serde", serde(tag = "kind", rename_all = "snake_case"))]
#[non_exhaustive]
pub enum Activity {
    /// Nothing.
    Idle,
    /// It waits for the lock.
    Waits,
    /// It stands for election.
    Stands,
    /// It holds the lock, or has won the election.
    Holds {
        /// Its fencing token.
        token: i64,
    },
    /// It claims a worker number.
    Claims,
    /// It has a worker number, and makes IDs.
    Worker {
        /// That number.
        worker: u64,
    },
    /// It watches keys.
    Watches {
        /// The revision of the last event that it has received.
        revision: Option<i64>,
    },
    /// It is a proxy for the other clients.
    Proxy {
        /// The number of watches that it serves.
        watches: usize,
    },
}

impl core::fmt::Display for Activity {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        match self {
            Self::Idle => Ok(()),
            Self::Waits => f.write_str("waits for the lock"),
            Self::Stands => f.write_str("stands for election"),
            Self::Holds { token } => write!(f, "holds {token}"),
            Self::Claims => f.write_str("claims a number"),
            Self::Worker { worker } => write!(f, "worker {worker}"),
            Self::Watches {
                revision: Some(revision),
            } => write!(f, "told up to {revision}"),
            Self::Watches { revision: None } => f.write_str("watches"),
            Self::Proxy { watches } => write!(f, "proxy for {watches} watches"),
        }
    }
}
