//! Subscriptions to sentinels, which trigger an immediate check after a failover.

use alloc::vec::Vec;

use super::super::{Address, LinkId, Millis};
use super::machine::{Discovery, Link};
use super::output::{Purpose, Trace};
use super::promotions::{PROMOTED, SPARE_RETRY_MS, STAGES};
use super::replies;

/// The Pub/Sub channels that a discovery subscribes to, named exactly as sentinels publish them.
pub const CHANNELS: [&str; 1] = ["+switch-master"];

/// The subscriptions and their reconnect schedule.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Listening {
    listeners: Vec<Listener>,
    /// The earliest time of the next connection attempt.
    next_at: Option<Millis>,
    /// The number of lost or failed subscriptions, used to rotate through the sentinels.
    attempts: usize,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Listener {
    link: LinkId,
    sentinel: Address,
    /// The connect deadline, or `None` once connected.
    give_up_at: Option<Millis>,
}

impl Listening {
    pub(super) fn count_connected(&self) -> usize {
        self.listeners.iter().filter(|it| it.give_up_at.is_none()).count()
    }

    pub(super) fn next_tick(&self) -> Option<Millis> {
        let opening = self.listeners.iter().filter_map(|listener| listener.give_up_at);
        opening.chain(self.next_at).min()
    }
}

impl Discovery {
    pub(super) fn listen_if_due(&mut self) {
        let limit = self.promotions.listeners().unwrap_or(self.config.listeners);
        // The driver may not have seen the `Connect` of one that is still opening.
        while self.listening.listeners.len() > limit
            && let Some(surplus) = self.listening.listeners.pop_if(|last| last.give_up_at.is_none())
        {
            self.close(Some(surplus.link));
        }
        // A sentinel may have failed together with the primary.
        if self.promotions.is_expected(self.now) {
            self.listening.next_at = self
                .listening
                .next_at
                .min(Some(self.now.saturating_add(self.config.max_backoff_ms)));
        }
        let wanted = limit.min(self.rounds.sentinels.len());
        if self.listening.next_at.is_some_and(|at| self.now < at) {
            return;
        }
        self.listening.next_at = None;
        while self.listening.listeners.len() < wanted {
            let is_free = |sentinel: &&Address| {
                let mut listeners = self.listening.listeners.iter();
                !listeners.any(|listener| listener.sentinel.same(sentinel))
            };
            let free: Vec<&Address> = self.rounds.sentinels.iter().filter(is_free).collect();
            let Some(&sentinel) = free.get(self.listening.attempts % free.len().max(1)) else {
                return;
            };
            let sentinel = sentinel.clone();
            let address = self.config.map_address(&sentinel);
            let link = self.open(Link::Listen, address, Purpose::Listen);
            self.listening.listeners.push(Listener {
                link,
                sentinel,
                give_up_at: Some(self.now.saturating_add(self.config.sentinel_timeout_ms)),
            });
        }
    }

    pub(super) fn listen_connected(&mut self, link: LinkId) {
        let mut listeners = self.listening.listeners.iter_mut();
        let listener = listeners.find(|listener| listener.link == link && listener.give_up_at.is_some());
        if let Some(listener) = listener {
            listener.give_up_at = None;
            let mut argv = Vec::from(["SUBSCRIBE"]);
            argv.extend(CHANNELS);
            argv.extend(self.promotions.is_granted.then_some(PROMOTED));
            self.send(link, &argv);
            // An ACL that forbids one channel fails the whole command.
            if self.promotions.is_on && !self.promotions.is_granted {
                self.send(link, &["SUBSCRIBE", PROMOTED]);
            }
            if self.promotions.is_on {
                self.send(link, &[&["SUBSCRIBE"], &STAGES[..]].concat());
            }
            // A switch may have been announced while no subscription was open.
            if self.listening.attempts > 0
                && (self.promotions.is_on || self.listening.count_connected() == 1)
                && self.primary.is_some()
            {
                self.check_primary();
            }
        }
    }

    /// Drops a subscription, and schedules an attempt with the next sentinel.
    pub(super) fn listen_lost(&mut self, link: LinkId) {
        self.listening.listeners.retain(|listener| listener.link != link);
        self.listening.attempts = self.listening.attempts.wrapping_add(1);
        // Sentinels that stay unreachable, as behind NAT, would cause a steady stream of warnings.
        let is_spare =
            self.promotions.is_on && self.listening.count_connected() > 0 && !self.promotions.is_expected(self.now);
        let delay = if is_spare {
            SPARE_RETRY_MS
        } else {
            self.config.max_backoff_ms
        };
        self.listening.next_at = Some(self.now.saturating_add(delay));
    }

    pub(super) fn expire_listeners(&mut self) {
        let late = |listener: &Listener| listener.give_up_at.is_some_and(|at| self.now >= at);
        let late: Vec<LinkId> = self
            .listening
            .listeners
            .iter()
            .filter(|listener| late(listener))
            .map(|listener| listener.link)
            .collect();
        for link in late {
            self.close(Some(link));
            self.listen_lost(link);
        }
    }

    /// Handles a published message. A switch only triggers a check, because a sentinel that was partitioned may publish
    /// outdated changes.
    pub(super) fn handle_message(&mut self, link: LinkId, channel: &str, payload: &[u8]) {
        if self.promotions.is_on && STAGES.contains(&channel) {
            return self.handle_stage(channel, payload);
        }
        let switch = match channel {
            PROMOTED if self.promotions.is_on => replies::promotion(payload),
            _ => replies::switch(payload).filter(|_| channel == CHANNELS[0]),
        };
        let Some(switch) = switch else { return };
        if switch.name != self.config.name {
            let name = switch.name.into();
            self.trace(|| Trace::SwitchOfAnother { name });
            return;
        }
        let to = switch.to;
        if self
            .primary
            .as_ref()
            .map_or(!self.promotions.is_on, |known| known.same(&to))
        {
            return;
        }
        if self.promotions.is_on {
            self.restart_round(&to);
        }
        self.trace(|| Trace::SwitchHeard { to });
        // The others may not know of the switch yet.
        let mut listeners = self.listening.listeners.iter();
        if let Some(listener) = listeners.find(|listener| listener.link == link) {
            self.rounds.put_first(&listener.sentinel);
            self.rounds.knowledge.announcer = Some(listener.sentinel.clone());
        }
        self.check_primary();
    }
}
