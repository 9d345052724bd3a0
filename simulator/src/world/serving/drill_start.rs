//! Starts a drill's incident when the program has reached the planned point.

use alloc::string::ToString;

use crate::base::error::Error;
use crate::guests::recovery::Recovery;
use crate::guests::system::System;
use crate::world::World;

impl World {
    pub(super) fn start_due_drill(&mut self) {
        let (now, guests) = (self.now(), &mut self.engine.guests);
        let shared = &mut guests.shared;
        if shared.recovery.is_some() {
            return;
        }
        let Some((name, aim)) = guests.drill.as_ref() else {
            return;
        };
        let is_due = match shared.targets.first().zip(shared.last_target) {
            _ if aim.later.is_empty() => shared.connected_at.is_some_and(|at| now - at >= aim.latest),
            Some((first, last)) => shared.requests >= aim.request || last.at - first.at >= aim.latest,
            None => shared.requests >= aim.request,
        };
        if is_due {
            let (name, work, lacks_listener) = (*name, aim.work(), shared.listened_at.is_some());
            shared.recovery = Some(Recovery {
                work,
                lacks_listener,
                awaits_redirect: name == "slot-move",
                started_at: now,
                ..Recovery::default()
            });
            let error = self.start_incident(name).err();
            self.watch_recovery(error);
        }
    }

    fn watch_recovery(&mut self, error: Option<Error>) -> Option<()> {
        let guests = &mut self.engine.guests;
        let recovery = guests.shared.recovery.as_mut()?;
        recovery.error = error.as_ref().map(Error::to_string);
        let steps = &guests.incident.as_ref()?.steps;
        recovery.is_redis = steps.system != System::Etcd;
        recovery.replaced = steps.replaces_victim().then_some(steps.victim);
        recovery.machines.clone_from(if recovery.awaits_redirect {
            &steps.machines
        } else {
            &steps.successors
        });
        recovery.machines.push(steps.victim);
        Some(())
    }
}
