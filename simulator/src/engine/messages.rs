//! Sending, delivering and losing messages.

use alloc::string::ToString;

use super::Engine;
use super::recorder::Recorder;
use super::tasks::Task;
use crate::base::contents::Contents;
use crate::base::event::What;
use crate::base::network::{Address, Flight, GUESTS, Loss};
use crate::kinds::Payload;
use crate::scene::Context;

impl Engine {
    pub(super) fn send(&mut self, from: Address, to: Address, payload: Payload, recorder: &mut Recorder) {
        let (kind, reported) = (payload.kind(), payload.is_reported());
        let shown = recorder
            .is_recording()
            .then(|| (payload.to_string(), Contents::for_event(&payload)));
        let sent = self.network.send(&self.config, self.now, from, to, payload);
        if let Some(why) = sent.loss {
            let message = None;
            self.record(
                || What::Lost {
                    message,
                    kind,
                    from,
                    to,
                    why,
                },
                recorder,
            );
            self.report(reported, from, to, false);
        }
        for id in sent.flights.into_iter().flatten() {
            let event = || {
                let (text, contents) = shown.clone().unwrap_or_default();
                What::Sent {
                    message: id,
                    kind,
                    from,
                    to,
                    text,
                    contents,
                }
            };
            self.record(event, recorder);
            self.schedule_arrival(id);
        }
    }

    /// Drops the Raft messages that wait for a paused machine beyond the first `kept` inputs, as etcd does when a
    /// peer's send buffer is full.
    #[cfg(feature = "all-kinds")]
    pub(crate) fn limit_backlogs(&mut self, kept: usize) {
        let may_be_lost = |it: &Flight| it.payload.connection().is_none() && !it.payload.is_reported();
        for host in self.hosts.iter_mut().filter(|host| host.backlog.len() > kept) {
            for task in host.backlog.split_off(kept) {
                match task {
                    Task::Deliver { flight } if self.network.get(flight).is_some_and(may_be_lost) => {
                        self.network.take(flight);
                    }
                    task => host.backlog.push_back(task),
                }
            }
        }
    }

    pub(super) fn schedule_arrival(&mut self, id: u64) {
        if let Some(flight) = self.network.get(id).filter(|flight| !flight.held) {
            self.queue.push(flight.arrives, Task::Deliver { flight: id });
        }
    }

    pub(super) fn arrive(&mut self, id: u64, recorder: &mut Recorder) -> bool {
        // The message may have been dropped, held or delayed since this delivery was scheduled.
        let Some(flight) = self.network.get(id) else {
            return false;
        };
        if flight.held || flight.arrives > self.now || !flight.is_first_in_stream() {
            return false;
        }
        let (from, to) = (flight.from, flight.to);
        if self.network.is_cut(from, to) {
            if flight.payload.connection().is_some() {
                // TCP retransmits it until the link is restored.
                return false;
            }
            self.lose(id, Loss::Cut, recorder);
            return true;
        }
        if matches!(to, Address::Node(node) if !self.is_up(node)) {
            self.lose(id, Loss::Down, recorder);
            return true;
        }
        let Some(flight) = self.network.take(id) else {
            return false;
        };
        self.schedule_successor(&flight);
        let Flight { sent, payload, .. } = flight;
        let kind = payload.kind();
        self.record(
            || What::Delivered {
                message: id,
                kind,
                from,
                to,
                sent,
                text: payload.to_string(),
                contents: Contents::for_event(&payload),
            },
            recorder,
        );
        self.report(payload.is_reported(), from, to, true);
        let effects = &mut recorder.effects;
        match to {
            Address::Node(node) => self.scene.deliver(node, from, payload, context!(self), effects),
            #[cfg(feature = "all-kinds")]
            GUESTS => self.guests.deliver(payload, &*self.scene, context!(self), effects),
            Address::Client(client) => self.scene.deliver_to_client(client, payload, context!(self), effects),
        }
        self.apply_effects(to, recorder);
        true
    }

    /// Schedules the next message of the connection if it was only waiting for `taken`.
    fn schedule_successor(&mut self, taken: &Flight) {
        if let Some(next) = self.network.first_after(taken)
            && self.network.get(next).is_some_and(|flight| flight.arrives <= self.now)
        {
            self.queue.push(self.now, Task::Deliver { flight: next });
        }
    }

    /// Reschedules the messages that were waiting for a cut link which is now restored.
    pub(super) fn resend_overdue(&mut self) {
        for id in self.network.overdue(self.now) {
            self.arrive_at(id, self.now + self.config.latency);
        }
    }

    pub(super) fn lose(&mut self, id: u64, why: Loss, recorder: &mut Recorder) {
        if let Some(flight) = self.network.take(id) {
            self.schedule_successor(&flight);
            let Flight { from, to, payload, .. } = flight;
            let reset = if why == Loss::Down { payload.reset() } else { None };
            let (kind, reported) = (payload.kind(), payload.is_reported());
            let message = Some(id);
            self.record(
                || What::Lost {
                    message,
                    kind,
                    from,
                    to,
                    why,
                },
                recorder,
            );
            self.report(reported, from, to, false);
            if let Some(reset) = reset {
                // The host of a stopped process replies with a reset.
                self.send(to, from, reset, recorder);
            }
        }
    }

    /// Schedules a delivery report to the sender, if the message is of a kind that gets one.
    fn report(&mut self, reported: bool, from: Address, to: Address, ok: bool) {
        if let (true, Address::Node(node), Address::Node(peer)) = (reported, from, to) {
            let after = if ok { self.config.latency } else { self.config.timeout };
            self.queue.push(self.now + after, Task::Report { node, peer, ok });
        }
    }
}
