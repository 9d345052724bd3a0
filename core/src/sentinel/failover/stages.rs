//! The failover state machine: start, stages, completion and abort.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::coordinated::AFTER_ROLE_CHANGE;
use crate::sentinel::address::Address;
use crate::sentinel::failover::state::FailoverState;
use crate::sentinel::machine::{Millis, Sentinel};
use crate::sentinel::monitoring::instance::Flags;
use crate::sentinel::monitoring::links::PendingKind;
use crate::sentinel::reports::events::EventKind;
use crate::sentinel::reports::output::Output;
use crate::sentinel::reports::trace::Trace;

/// The exit code of a simulated failure.
const SIMULATED_FAILURE: u8 = 99;

impl Sentinel {
    /// Starts a failover if the master is objectively down and there was no recent attempt. Returns whether it did
    /// (`sentinelStartFailoverIfNeeded`).
    pub(crate) fn start_failover_if_needed(&mut self, group: usize, now: Millis) -> bool {
        let state = &self.groups[group];
        let master = &self.instances[state.master];
        if !master.is(Flags::O_DOWN) || master.is(Flags::FAILOVER_IN_PROGRESS) {
            return false;
        }
        let until = state
            .failover
            .start
            .saturating_add(state.config.failover_timeout.saturating_mul(2));
        if now < until {
            if self.groups[group].failover_mut().mark_delay_traced() {
                self.trace(|sentinel| Trace::FailoverHeldBack {
                    master: sentinel.groups[group].config.name.clone(),
                    until,
                });
            }
            return false;
        }
        if self.has_missed_outage(group, now) {
            return false;
        }
        self.start_failover(group, now);
        true
    }

    /// Starts a failover in a new epoch (`sentinelStartFailover`).
    pub(crate) fn start_failover(&mut self, group: usize, now: Millis) {
        let epoch = self.epoch.advance();
        let master = self.groups[group].master;
        self.event(EventKind::NewEpoch, Some(master), epoch.to_string());
        let description = self.describe(master);
        self.event(EventKind::TryFailover, Some(master), description);
        let start = now.saturating_add(self.desync());
        self.groups[group].failover_mut().begin(epoch, start, now);
        self.instances[master].set(Flags::FAILOVER_IN_PROGRESS);
        self.schedule.wake(master);
        self.schedule_replicas(group);
    }

    /// Runs the current stage of a failover (`sentinelFailoverStateMachine`).
    pub(crate) fn failover_step(&mut self, group: usize, now: Millis) {
        match self.groups[group].failover.state {
            FailoverState::None | FailoverState::UpdateConfig => {}
            FailoverState::WaitStart => self.wait_start(group, now),
            FailoverState::SelectSlave => self.select_slave(group, now),
            FailoverState::SendSlaveofNoone => self.send_slaveof_noone(group, now),
            FailoverState::WaitPromotion => {
                // The promotion itself is detected from INFO.
                if self.since_change(group, now) > self.groups[group].config.failover_timeout {
                    self.abort(group, EventKind::AbortSlaveTimeout, now);
                }
            }
            FailoverState::ReconfSlaves => self.reconf_slaves(group, now),
        }
    }

    fn since_change(&self, group: usize, now: Millis) -> Millis {
        now.saturating_sub(self.groups[group].failover.state_since)
    }

    /// Proceeds once this sentinel is elected, or aborts after the election timeout (`sentinelFailoverWaitStart`).
    fn wait_start(&mut self, group: usize, now: Millis) {
        let master = self.groups[group].master;
        let leader = self.leader(group, self.groups[group].failover.epoch, now);
        let elected = leader.is_some_and(|leader| leader.eq_ignore_ascii_case(&self.config.id));
        if !elected && !self.instances[master].is(Flags::FORCE_FAILOVER) {
            let state = &self.groups[group];
            let timeout = self.config.timing.election_timeout.min(state.config.failover_timeout);
            if now.saturating_sub(state.failover.start) > timeout {
                self.abort(group, EventKind::AbortNotElected, now);
            }
            return;
        }
        let description = self.describe(master);
        self.event(EventKind::ElectedLeader, Some(master), description.clone());
        if self.simulated_failures.after_election {
            self.push(Output::Exit {
                code: SIMULATED_FAILURE,
            });
        }
        self.groups[group].failover_mut().enter(FailoverState::SelectSlave, now);
        self.event(EventKind::SelectSlave, Some(master), description);
    }

    /// Selects the replica to promote, or aborts if there is none (`sentinelFailoverSelectSlave`).
    fn select_slave(&mut self, group: usize, now: Millis) {
        let Some(replica) = self.select_replica(group, now) else {
            return self.abort(group, EventKind::AbortNoGoodSlave, now);
        };
        let description = self.describe(replica);
        self.event(EventKind::SelectedSlave, Some(replica), description.clone());
        self.instances[replica].set(Flags::PROMOTED);
        self.groups[group].failover_mut().select(replica, now);
        self.event(EventKind::SendSlaveofNoone, Some(replica), description);
    }

    /// Sends the promotion command once the required links are connected (`sentinelFailoverSendSlaveOfNoOne`).
    fn send_slaveof_noone(&mut self, group: usize, now: Millis) {
        let promoted = self.groups[group].failover.promoted;
        let is_connected = |index: usize| !self.links[self.instances[index].link].disconnected;
        let coordinated = self.is_coordinated(group);
        let ready =
            |replica: &usize| is_connected(*replica) && (!coordinated || is_connected(self.groups[group].master));
        let Some(replica) = promoted.filter(ready) else {
            if self.since_change(group, now) > self.groups[group].config.failover_timeout {
                self.abort(group, EventKind::AbortSlaveTimeout, now);
            }
            return;
        };
        if coordinated {
            let timeout = self.groups[group].config.failover_timeout;
            self.send_failover(group, replica, timeout.saturating_sub(self.since_change(group, now)));
        } else {
            self.send_slaveof(replica, None);
        }
        let description = self.describe(replica);
        self.event(EventKind::WaitPromotion, Some(replica), description);
        self.groups[group]
            .failover_mut()
            .enter(FailoverState::WaitPromotion, now);
    }

    /// Handles the promoted replica reporting the master role. The failover can no longer be aborted
    /// (`sentinelRefreshInstanceInfo`).
    pub(crate) fn promotion_seen(&mut self, group: usize, replica: usize, now: Millis) {
        let state = &mut self.groups[group];
        let master = state.master;
        // The election's epoch becomes the configuration epoch, so this configuration overrides all older ones.
        state.set_config_epoch(state.failover.epoch);
        self.groups[group]
            .failover_mut()
            .enter(FailoverState::ReconfSlaves, now);
        self.flush();
        let description = self.describe(replica);
        self.event(EventKind::PromotedSlave, Some(replica), description);
        if self.simulated_failures.after_promotion {
            self.push(Output::Exit {
                code: SIMULATED_FAILURE,
            });
        }
        let description = self.describe(master);
        self.event(EventKind::ReconfSlaves, Some(master), description);
        if self.is_coordinated(group) {
            self.release_clients(master);
            self.release_clients(replica);
        }
        let from = self.instances[master].address.clone();
        let to = self.instances[replica].address.clone();
        self.client_reconfig(group, "leader", &from, &to);
        self.force_hello(group);
        self.schedule.wake(master);
    }

    /// Points the other replicas at the new master, `parallel-syncs` at a time (`sentinelFailoverReconfNextSlave`).
    fn reconf_slaves(&mut self, group: usize, now: Millis) {
        let Some(promoted) = self.groups[group].failover.promoted else {
            return;
        };
        let target = self.instances[promoted].address.clone();
        let parallel = usize::try_from(self.groups[group].config.parallel_syncs).unwrap_or(usize::MAX);
        let reconfiguring = Flags::RECONF_SENT | Flags::RECONF_INPROG;
        let count = |sentinel: &Self| {
            let replicas = sentinel.groups[group].replicas.iter();
            replicas
                .filter(|&&index| sentinel.instances[index].is(reconfiguring))
                .count()
        };
        // The promoted replica may be known under a second address, and must not be made a replica of itself.
        for at in 0..self.groups[group].replicas.len() {
            let index = self.groups[group].replicas[at];
            if index != promoted && self.is_same_server(index, promoted) {
                self.instances[index].set(Flags::RECONF_DONE);
            }
        }
        let mut in_progress = count(self);
        for at in 0..self.groups[group].replicas.len() {
            if in_progress >= parallel {
                break;
            }
            let index = self.groups[group].replicas[at];
            let replica = &self.instances[index];
            if replica.is(Flags::PROMOTED | Flags::RECONF_DONE) {
                continue;
            }
            let waited = now.saturating_sub(replica.replica.reconf_sent_time);
            if replica.is(Flags::RECONF_SENT) && waited > self.config.timing.slave_reconf_timeout {
                let description = self.describe(index);
                self.event(EventKind::SlaveReconfSentTimeout, Some(index), description);
                let replica = &mut self.instances[index];
                replica.clear(Flags::RECONF_SENT);
                // It is fixed later, like any replica of the wrong master.
                replica.set(Flags::RECONF_DONE);
            }
            let replica = &self.instances[index];
            if replica.is(reconfiguring) || self.links[replica.link].disconnected {
                continue;
            }
            self.send_slaveof(index, Some((self.announced(&target).into(), target.port)));
            self.instances[index].record_reconf_sent(now);
            let description = self.describe(index);
            self.event(EventKind::SlaveReconfSent, Some(index), description);
            in_progress += 1;
        }
        self.detect_end(group, promoted, now);
    }

    /// Ends the failover when all reachable replicas are reconfigured, or on timeout (`sentinelFailoverDetectEnd`).
    fn detect_end(&mut self, group: usize, promoted: usize, now: Millis) {
        if self.instances[promoted].is(Flags::S_DOWN) {
            self.trace(|sentinel| Trace::EndHeldBack {
                master: sentinel.groups[group].config.name.clone(),
            });
            return;
        }
        let master = self.groups[group].master;
        let done = Flags::PROMOTED | Flags::RECONF_DONE | Flags::S_DOWN;
        let all_done = self.groups[group]
            .replicas
            .iter()
            .all(|&index| self.instances[index].is(done));
        let timed_out = self.since_change(group, now) > self.groups[group].config.failover_timeout;
        let description = self.describe(master);
        if timed_out {
            self.event(EventKind::FailoverEndForTimeout, Some(master), description.clone());
        }
        if all_done || timed_out {
            self.event(EventKind::FailoverEnd, Some(master), description);
            self.groups[group]
                .failover_mut()
                .enter(FailoverState::UpdateConfig, now);
        }
        if timed_out {
            self.send_slaveof_to_remaining(group, promoted);
        }
    }

    /// After a timeout, sends one best-effort `SLAVEOF` to each remaining replica.
    fn send_slaveof_to_remaining(&mut self, group: usize, promoted: usize) {
        let target = self.instances[promoted].address.clone();
        for at in 0..self.groups[group].replicas.len() {
            let index = self.groups[group].replicas[at];
            let replica = &self.instances[index];
            if replica.is(Flags::PROMOTED | Flags::RECONF_DONE | Flags::RECONF_SENT)
                || self.links[replica.link].disconnected
            {
                continue;
            }
            self.send_slaveof(index, Some((self.announced(&target).into(), target.port)));
            let description = self.describe(index);
            self.event(EventKind::SlaveReconfSentBe, Some(index), description);
            self.instances[index].set(Flags::RECONF_SENT);
        }
    }

    /// Makes the promoted replica the group's master (`sentinelFailoverSwitchToPromotedSlave`).
    pub(crate) fn switch_to_promoted(&mut self, group: usize, now: Millis) {
        let state = &self.groups[group];
        let old = self.instances[state.master].address.clone();
        let target = self.instances[state.failover.promoted.unwrap_or(state.master)]
            .address
            .clone();
        self.emit_switch_master(group, &old, self.announced(&target), target.port);
        self.change_master_address(group, &target.host, i64::from(target.port), now);
    }

    /// Emits `+switch-master`, the only event whose message starts with the bare master name.
    pub(crate) fn emit_switch_master(&mut self, group: usize, old: &Address, host: &str, port: u16) {
        let state = &self.groups[group];
        let (name, old_host) = (&state.config.name, self.announced(old));
        let message = format!("{name} {old_host} {} {host} {port}", old.port);
        self.event(EventKind::SwitchMaster, Some(state.master), message);
    }

    /// Aborts the failover, which is only possible before the promotion (`sentinelAbortFailover`).
    fn abort(&mut self, group: usize, reason: EventKind, now: Millis) {
        let master = self.groups[group].master;
        let description = self.describe(master);
        self.event(reason, Some(master), description);
        self.instances[master].clear(Flags::FAILOVER_IN_PROGRESS | Flags::FORCE_FAILOVER | Flags::COORDINATED_FAILOVER);
        if let Some(promoted) = self.groups[group].failover_mut().abort(now) {
            self.instances[promoted].clear(Flags::PROMOTED);
        }
    }

    /// Makes an instance a replica of `target`, or a master if that is `None` (`sentinelSendSlaveOf`). The transaction
    /// also rewrites its configuration and disconnects its clients, so that they look up the master again. The result
    /// is detected from INFO.
    pub(crate) fn send_slaveof(&mut self, index: usize, target: Option<(String, u16)>) {
        let (host, port) = match target {
            Some((host, port)) => (host, port.to_string()),
            None => ("NO".into(), "ONE".into()),
        };
        let slaveof = ["SLAVEOF", &host, &port];
        let mut commands = Vec::from([&slaveof[..]]);
        // An instance that is stuck in a `FAILOVER` rejects `SLAVEOF`.
        if self.instances[index].is(Flags::IN_HANDOVER) {
            commands.insert(0, &["FAILOVER", "ABORT"]);
        }
        commands.extend(AFTER_ROLE_CHANGE);
        self.send_transaction(index, &commands);
    }

    /// Sends commands between `MULTI` and `EXEC`, applying `rename-command`. The replies are ignored.
    pub(crate) fn send_transaction(&mut self, index: usize, commands: &[&[&str]]) {
        for words in [&[&["MULTI"][..]], commands, &[&["EXEC"]]].concat() {
            let name = words.iter().take(1).map(|name| self.renamed(index, name));
            let argv = name.chain(words.iter().skip(1).map(|word| (*word).into())).collect();
            self.send(index, PendingKind::Ignore, argv);
        }
    }
}
