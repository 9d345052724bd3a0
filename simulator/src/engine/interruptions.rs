//! Servers that stop or stall because a guest sent `SHUTDOWN` or `DEBUG SLEEP`.

use alloc::vec::Vec;

use super::Engine;
use super::recorder::Recorder;
use super::tasks::Task;
use crate::base::network::Address;
use crate::base::time::{END_OF_TIME, Time};
use crate::redis::{Interruption, Redis};

impl Engine {
    /// Carries out a server's request, after the other effects of its input.
    pub(super) fn interrupt(&mut self, target: Address, recorder: &mut Recorder) {
        let Address::Node(node) = target else {
            return;
        };
        let server = self.scene.servers_mut().get_mut((node as usize).wrapping_sub(1));
        match server.and_then(Redis::take_interruption) {
            Some(Interruption::Exit) => self.crash(node, recorder),
            Some(Interruption::Sleep(span)) => self.sleep(node, span),
            None => {}
        }
    }

    /// Postpones a task until its machine wakes. Returns whether the machine is asleep.
    pub(super) fn postpone(&mut self, task: Task) -> bool {
        if self.sleepers.is_empty() {
            return false;
        }
        self.sleepers.retain(|_, wakes| *wakes > self.now);
        let receiver = match task {
            Task::Tick { node, .. } | Task::Durable { node, .. } => Some(Address::Node(node)),
            Task::Deliver { flight } => self.network.get(flight).map(|flight| flight.to),
            _ => None,
        };
        let wakes = receiver.and_then(|receiver| self.sleepers.get(&receiver));
        wakes.inspect(|wakes| self.queue.push(**wakes, task)).is_some()
    }

    /// Call this when a machine crashes. The messages that waited for the end of its sleep are then refused.
    pub(super) fn end_sleep(&mut self, node: u64) {
        if self.sleepers.remove(&Address::Node(node)).is_some() {
            self.resend_overdue();
        }
    }

    fn sleep(&mut self, node: u64, span: Time) {
        let after_sleep = |time: Time| time.saturating_add(span).min(END_OF_TIME);
        self.sleepers.insert(Address::Node(node), after_sleep(self.now));
        let flights = self.network.flights();
        let outputs = flights.filter(|(_, it)| it.from == Address::Node(node) && it.sent == self.now && !it.held);
        for (id, arrives) in Vec::from_iter(outputs.map(|(id, flight)| (id, flight.arrives))) {
            self.arrive_at(id, after_sleep(arrives));
        }
    }
}
