//! Views: the state of a world at one moment as plain values, with everything that a drawing needs.

use alloc::vec::Vec;

use super::{InFlight, World};
use crate::base::network::{Address, RuleView, Slow};
use crate::base::time::Time;
use crate::scene::invariant::Violation;
use crate::scene::view::{ClientView, MachineView};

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

/// A one-way network link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct Link {
    /// The sender.
    pub from: Address,
    /// The receiver.
    pub to: Address,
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
