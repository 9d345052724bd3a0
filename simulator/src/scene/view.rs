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
    /// A description of any other activity, such as `holds 11`, `waits for the lock` or `told up to 17`. Empty for a
    /// client that only reads and writes.
    pub doing: String,
}
