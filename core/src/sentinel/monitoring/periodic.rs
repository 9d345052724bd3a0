//! Periodic work (PING, INFO and hellos), and the order of the steps in a tick.

use alloc::vec::Vec;

use super::instance::{Flags, InstanceKind, Role};
use super::links::{LinkKind, PendingKind};
use super::schedule::NEXT_TICK;
use crate::sentinel::configuration::settings::Profile;
use crate::sentinel::failover::state::FailoverState;
use crate::sentinel::machine::{Millis, Sentinel};
use crate::sentinel::reports::trace::Trace;

/// The maximum number of commands awaiting a reply on a link, per instance that uses it.
const MAX_PENDING_COMMANDS: u32 = 100;

impl Sentinel {
    /// Handles every instance that is due (`sentinelHandleDictOfRedisInstances`).
    pub(crate) fn handle_groups(&mut self, now: Millis) {
        self.schedule.update_order(&self.groups);
        let mut switch = None;
        for at in 0..self.schedule.order.len() {
            let index = self.schedule.order[at];
            if now < self.schedule.due[index] {
                continue;
            }
            self.handle(index, now);
            let group = self.instances[index].group;
            if self.groups[group].failover.state == FailoverState::UpdateConfig {
                // Only one switch per tick: the last one found.
                switch = Some(group);
            }
        }
        if let Some(group) = switch {
            self.switch_to_promoted(group, now);
        }
    }

    /// Runs the monitoring and failover steps for one instance (`sentinelHandleRedisInstance`).
    fn handle(&mut self, index: usize, now: Millis) {
        self.reconnect(index, now);
        self.send_periodic(index, now);
        self.leave_tilt_if_over(now);
        if self.tilt.is_on {
            self.schedule.wake(index);
            return;
        }
        self.check_subjectively_down(index, now);
        let mut needs_next_tick = false;
        if self.instances[index].kind == InstanceKind::Master {
            let group = self.instances[index].group;
            self.check_objectively_down(group, now);
            if self.start_failover_if_needed(group, now) {
                self.ask_other_sentinels(group, true, now);
            }
            self.failover_step(group, now);
            needs_next_tick = self.ask_other_sentinels(group, false, now);
        }
        let due = if needs_next_tick {
            NEXT_TICK
        } else {
            self.next_due(index, now)
        };
        self.schedule.set_due(index, due);
    }

    /// Returns the earliest time at which the instance may need handling, unless an input affects it first.
    fn next_due(&self, index: usize, now: Millis) -> Millis {
        let instance = &self.instances[index];
        let link = &self.links[instance.link];
        let timing = &self.config.timing;
        if instance.kind == InstanceKind::Master
            && (instance.is(Flags::S_DOWN
                | Flags::O_DOWN
                | Flags::FAILOVER_IN_PROGRESS
                | Flags::MASTER_REBOOT
                | Flags::UNCHECKED)
                || instance.role_reported != Role::Master)
        {
            return NEXT_TICK;
        }
        let mut due = if link.disconnected {
            link.last_reconnect.saturating_add(self.reconnect_period(index))
        } else {
            let ping_period = instance.down_after.min(timing.ping);
            let ping = link.last_pong.saturating_add(ping_period);
            let ping = ping.max(link.last_ping.saturating_add(ping_period / 2));
            let hello = instance.last_pub.saturating_add(timing.publish);
            let info = match instance.kind {
                InstanceKind::Sentinel => Millis::MAX,
                _ => instance.info_refresh.saturating_add(self.info_period(index)),
            };
            ping.min(hello).min(info)
        };
        if !instance.is(Flags::S_DOWN) {
            let since = link.act_ping.or(link.disconnected.then_some(link.last_avail));
            if let Some(since) = since {
                due = due.min(since.saturating_add(instance.down_after));
            }
        }
        if let (Some(_), Some(ping)) = (link.command, link.act_ping) {
            let half = instance.down_after / 2;
            let idle_at = ping.max(link.last_pong).saturating_add(half);
            due = due.min(idle_at.max(link.command_since.saturating_add(timing.min_link_reconnect)));
        }
        if link.pubsub.is_some() {
            let idle_at = link.pubsub_activity.saturating_add(timing.publish.saturating_mul(3));
            due = due.min(idle_at.max(link.pubsub_since.saturating_add(timing.min_link_reconnect)));
        }
        // Limits trigger when exceeded, not when reached, so anything due by now is checked again on the next tick.
        if due <= now { NEXT_TICK } else { due }
    }

    fn info_period(&self, index: usize) -> Millis {
        let instance = &self.instances[index];
        let master = &self.instances[self.groups[instance.group].master];
        let is_urgent = match instance.kind {
            // A new connection may lead to a new process.
            InstanceKind::Master if self.config.profile == Profile::Strict => {
                instance.is(Flags::UNCHECKED) || instance.info_refresh < self.links[instance.link].command_since
            }
            kind => kind == InstanceKind::Replica && self.awaits_comparison(index),
        };
        if is_urgent && !self.links[instance.link].awaits(PendingKind::Info) {
            return 0;
        }
        let polls_fast = instance.kind == InstanceKind::Replica
            && (master.is(Flags::O_DOWN | Flags::FAILOVER_IN_PROGRESS) || instance.replica.link_down_time != 0);
        if polls_fast { 1_000 } else { self.config.timing.info }
    }

    /// Sends PING, INFO and a hello, if they are due (`sentinelSendPeriodicCommands`).
    fn send_periodic(&mut self, index: usize, now: Millis) {
        let instance = &self.instances[index];
        let link = &self.links[instance.link];
        if link.disconnected {
            return;
        }
        if link.pending_commands() >= MAX_PENDING_COMMANDS.saturating_mul(link.users) {
            self.trace(|sentinel| Trace::LinkFull {
                instance: sentinel.instances[index].name.clone(),
            });
            return;
        }
        let info_period = self.info_period(index);
        let ping_period = instance.down_after.min(self.config.timing.ping);
        let ping =
            now.saturating_sub(link.last_pong) > ping_period && now.saturating_sub(link.last_ping) > ping_period / 2;
        let hello = now.saturating_sub(instance.last_pub) > self.config.timing.publish;
        if instance.kind != InstanceKind::Sentinel && now.saturating_sub(instance.info_refresh) > info_period {
            let argv = Vec::from([self.renamed(index, "INFO")]);
            self.send(index, PendingKind::Info, argv);
        }
        if ping {
            self.send_ping(index, now);
        }
        // A master in a `FAILOVER` blocks `PUBLISH`, and the command that ends the pause would be queued after it.
        if hello && !self.is_paused(index) {
            self.send_hello(index);
        }
    }

    /// Sends a PING (`sentinelSendPing`).
    pub(crate) fn send_ping(&mut self, index: usize, now: Millis) {
        let argv = Vec::from([self.renamed(index, "PING")]);
        self.send(index, PendingKind::Ping, argv);
        self.links[self.instances[index].link].record_ping(now);
    }

    /// Closes inactive connections, so that they are reopened (`sentinelCheckSubjectivelyDown`).
    pub(crate) fn close_idle_connections(&mut self, index: usize, now: Millis) {
        let instance = &self.instances[index];
        let link_index = instance.link;
        let link = &self.links[link_index];
        let half = instance.down_after / 2;
        let timing = &self.config.timing;
        let old = |since: Millis| now.saturating_sub(since) > timing.min_link_reconnect;
        let command_idle = link.command.is_some()
            && old(link.command_since)
            && link.act_ping.is_some_and(|sent| now.saturating_sub(sent) > half)
            && now.saturating_sub(link.last_pong) > half;
        let pubsub_idle = link.pubsub.is_some()
            && old(link.pubsub_since)
            && now.saturating_sub(link.pubsub_activity) > timing.publish.saturating_mul(3);
        for (close, kind) in [(command_idle, LinkKind::Command), (pubsub_idle, LinkKind::PubSub)] {
            if close {
                self.trace(|sentinel| Trace::LinkSilent {
                    instance: sentinel.instances[index].name.clone(),
                    subscription: kind == LinkKind::PubSub,
                });
                self.close_connection(link_index, kind);
            }
        }
    }
}
