//! Failure detection: subjectively down (SDOWN) and objectively down (ODOWN).

use alloc::format;

use super::instance::{Flags, InstanceKind, Role};
use crate::sentinel::election::quorum::{Quorum, with_self};
use crate::sentinel::machine::{Millis, Sentinel};
use crate::sentinel::reports::events::EventKind;
use crate::sentinel::reports::trace::{DownReason, Trace};

impl Sentinel {
    /// Updates an instance's SDOWN flag. [`DownReason`] lists the causes (`sentinelCheckSubjectivelyDown`).
    pub(crate) fn check_subjectively_down(&mut self, index: usize, now: Millis) {
        let instance = &self.instances[index];
        let link = &self.links[instance.link];
        // As in Redis, measure this before an inactive link is closed.
        let elapsed = match link.act_ping {
            Some(sent) => now.saturating_sub(sent),
            None if link.disconnected => now.saturating_sub(link.last_avail),
            None => 0,
        };
        self.close_idle_connections(index, now);
        let reason = self.down_reason(index, elapsed, now);
        let down = self.instances[index].is(Flags::S_DOWN);
        match reason {
            Some(reason) if !down => {
                self.trace(|sentinel| Trace::Down {
                    instance: sentinel.instances[index].name.clone(),
                    reason,
                });
                let description = self.describe(index);
                self.event(EventKind::Sdown, Some(index), description);
                self.instances[index].mark_subjectively_down(now);
            }
            None if down => {
                let description = self.describe(index);
                self.event(EventKind::SdownOver, Some(index), description);
                self.instances[index].clear(Flags::S_DOWN | Flags::SCRIPT_KILL_SENT);
            }
            _ => {}
        }
    }

    fn down_reason(&self, index: usize, elapsed: Millis, now: Millis) -> Option<DownReason> {
        let instance = &self.instances[index];
        let limit = instance.down_after;
        if elapsed > limit {
            return Some(DownReason::Silent { elapsed, limit });
        }
        if instance.kind != InstanceKind::Master {
            return None;
        }
        if instance.role_reported == Role::Replica {
            if instance.is(Flags::LOST_DATA) {
                let elapsed = now.saturating_sub(instance.reboot_since);
                return Some(DownReason::Rebooted { elapsed, limit: 0 });
            }
            let elapsed = now.saturating_sub(instance.role_reported_time);
            // Allow two more INFO periods, so that one late reply does no harm.
            let limit = limit.saturating_add(self.config.timing.info.saturating_mul(2));
            if elapsed > limit {
                return Some(DownReason::ReportsReplica { elapsed, limit });
            }
        }
        if instance.is(Flags::MASTER_REBOOT) {
            let elapsed = now.saturating_sub(instance.reboot_since);
            let limit = self.groups[instance.group].config.master_reboot_down_after;
            if elapsed > limit {
                return Some(DownReason::Rebooted { elapsed, limit });
            }
        }
        None
    }

    /// Updates the master's ODOWN flag. This is a weak quorum: the peers' reports may be seconds old
    /// (`sentinelCheckObjectivelyDown`).
    pub(crate) fn check_objectively_down(&mut self, group: usize, now: Millis) {
        let master = self.groups[group].master;
        let mut agree = 0;
        if self.instances[master].is(Flags::S_DOWN) {
            let others = self.groups[group].sentinels.iter();
            let down = others
                .filter(|&&index| self.instances[index].reports_master_down())
                .count();
            agree = with_self(down);
        }
        let was_down = self.instances[master].is(Flags::O_DOWN);
        let Quorum {
            quorum, can_mark_down, ..
        } = self.quorum_of(group, agree);
        if can_mark_down {
            if !was_down {
                let description = format!("{} #quorum {agree}/{quorum}", self.describe(master));
                self.event(EventKind::Odown, Some(master), description);
                self.instances[master].mark_objectively_down(now);
                self.schedule_replicas(group);
            }
            return;
        }
        if was_down {
            let description = self.describe(master);
            self.event(EventKind::OdownOver, Some(master), description);
            self.instances[master].clear(Flags::O_DOWN);
        }
        if agree > 0 {
            self.trace(|sentinel| Trace::QuorumMissing {
                master: sentinel.groups[group].config.name.clone(),
                agree,
                quorum,
            });
        }
    }

    /// Schedules the group's replicas for the next tick, because their INFO period has just become shorter.
    pub(crate) fn schedule_replicas(&mut self, group: usize) {
        for at in 0..self.groups[group].replicas.len() {
            let index = self.groups[group].replicas[at];
            self.schedule.wake(index);
        }
    }
}
