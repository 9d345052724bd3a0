//! Applying the effects of an input: disk writes, messages, timers, recorded events and invariant checks.

use super::Engine;
use super::recorder::Recorder;
use super::tasks::Task;
use crate::base::event::What;
use crate::base::network::Address;
use crate::scene::invariant::Violation;

impl Engine {
    /// Applies the effects of an input to a machine or a client, and checks the invariants.
    pub(super) fn apply_effects(&mut self, target: Address, recorder: &mut Recorder) {
        let mut effects = core::mem::take(&mut recorder.effects);
        recorder.record_effects(&mut effects, self.events, self.now);
        if let Address::Node(node) = target {
            if effects.crash_soon {
                self.schedule_crash(node);
            }
            self.begin_writes(node, effects.writes);
        }
        for (to, payload) in effects.sends.drain(..) {
            self.send(target, to, payload, recorder);
        }
        if let (Address::Client(client), Some((token, wait))) = (target, effects.wake) {
            self.queue.push(self.now + wait, Task::Wake { client, token });
        }
        #[cfg(feature = "all-kinds")]
        self.guests.observe(target, &effects, self.now);
        self.scene.check_invariants(target, &mut effects);
        recorder.record_effects(&mut effects, self.events, self.now);
        self.record_violations(recorder);
        recorder.recycle(effects);
        #[cfg(feature = "all-kinds")]
        self.interrupt(target, recorder);
    }

    /// Schedules a crash shortly before or after the time at which a write started now would complete.
    fn schedule_crash(&mut self, node: u64) {
        let host = &mut self.hosts[node as usize - 1];
        let write = self.config.disk + self.config.disk_jitter + host.slow_disk;
        let (at, incarnation) = (self.now + host.random.below(write + write / 2), host.incarnation);
        self.queue.push(at, Task::Crash { node, incarnation });
    }

    fn begin_writes(&mut self, node: u64, writes: usize) {
        let host = &mut self.hosts[node as usize - 1];
        let incarnation = host.incarnation;
        for _ in 0..writes {
            let duration = self.config.disk + host.random.below(self.config.disk_jitter + 1) + host.slow_disk;
            host.disk_free = host.disk_free.max(self.now + duration);
            self.queue.push(host.disk_free, Task::Durable { node, incarnation });
        }
    }

    fn record_violations(&mut self, recorder: &mut Recorder) {
        let found = self.scene.violations().list();
        for Violation { invariant, text, .. } in &found[self.recorded_violations.min(found.len())..] {
            self.record(
                || What::Violated {
                    invariant: invariant.name(),
                    text: text.clone(),
                },
                recorder,
            );
        }
        self.recorded_violations = found.len();
    }

    pub(super) fn record(&self, what: impl FnOnce() -> What, recorder: &mut Recorder) {
        recorder.record(self.events, self.now, what);
    }
}
