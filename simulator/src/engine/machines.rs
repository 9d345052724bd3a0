//! Starting, ticking and crashing machines.

use super::Engine;
use super::recorder::Recorder;
use super::tasks::Task;
use crate::base::error::Error;
use crate::base::network::{Address, Loss};
use crate::base::time::Time;
use crate::scene::Context;

impl Engine {
    pub(super) fn start(&mut self, node: u64, recorder: &mut Recorder) -> Result<(), Error> {
        self.scene.start(node, context!(self), &mut recorder.effects)?;
        let (now, tick) = (self.now, self.config.tick);
        let host = &mut self.hosts[node as usize - 1];
        host.incarnation += 1;
        host.paused = false;
        host.disk_free = now;
        host.backlog.clear();
        let incarnation = host.incarnation;
        // A random offset keeps the clocks from ticking at the same moment.
        let first = now + 1 + host.random.below(tick);
        self.queue.push(first, Task::Tick { node, incarnation });
        self.apply_effects(Address::Node(node), recorder);
        Ok(())
    }

    pub(super) fn schedule_tick(&mut self, node: u64) {
        let host = &self.hosts[node as usize - 1];
        let incarnation = host.incarnation;
        let million = 1_000_000i128;
        let tick = self.scene.tick_after(node, context!(self)).unwrap_or(self.config.tick);
        let tick = i128::from(tick) * million / (million + i128::from(host.drift)).max(1);
        let at = self.now + (tick.clamp(1, i128::from(crate::base::config::MAX_TIME)) as Time);
        self.queue.push(at, Task::Tick { node, incarnation });
    }

    pub(super) fn crash(&mut self, node: u64, recorder: &mut Recorder) {
        let host = &mut self.hosts[node as usize - 1];
        let torn = self.config.torn_writes;
        self.scene.crash(node, &mut host.random, torn, &mut recorder.effects);
        host.incarnation += 1;
        host.paused = false;
        // Messages that arrived during a pause are lost with the machine.
        let backlog = core::mem::take(&mut host.backlog);
        self.apply_effects(Address::Node(node), recorder);
        #[cfg(feature = "all-kinds")]
        self.notify_guests(node, recorder);
        #[cfg(feature = "all-kinds")]
        self.end_sleep(node);
        for task in backlog {
            if let Task::Deliver { flight } = task {
                self.lose(flight, Loss::Down, recorder);
            }
        }
    }
}
