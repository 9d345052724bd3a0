//! Starts, ticks and crashes a simulated server.

use alloc::collections::BTreeMap;
use alloc::string::ToString;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate::replication::{Config as ServerConfig, PrimaryAddress, Server};

use super::commands::admin::Admin;
use super::config::options::Options;
use super::{Condition, DiskWrite, Process, Redis};
use crate::base::error::Error;
use crate::base::event::What;
use crate::base::network::Address;
use crate::base::random::Random;
use crate::base::time::Time;
use crate::redis::data::Shared;
use crate::redis::payload::Body;
use crate::redis::{Fact, SERVER_PORT, host, run_id, send};
use crate::scene::effects::Effects;

impl Redis {
    pub(crate) fn start(&mut self, now: Time, effects: &mut Effects) -> Result<(), Error> {
        self.starts += 1;
        let clock = self.clock_ms(now);
        let primary = self.follows.map(|node| PrimaryAddress {
            host: host(node),
            port: SERVER_PORT,
        });
        let (mut config, mut admin) = (self.server_config(), Admin::new(now));
        admin.users = self.saved_users.clone();
        admin.options = Options::restore(&self.rewritten, &mut config);
        let server = match &self.saved {
            Some((_, stored)) => Server::restore(config, *stored, primary, clock),
            None => Server::new(config, clock).map(|mut server| {
                if let Some(primary) = &primary {
                    server.replicate_from(&primary.host, primary.port, clock);
                }
                server
            }),
        };
        let server = server.map_err(|error| Error::CannotStart {
            node: self.id,
            reason: error.to_string(),
        })?;
        effects.record(|| What::Started { node: self.id });
        let data = self
            .saved
            .as_ref()
            .map_or_else(Shared::default, |(data, _)| data.clone());
        self.key_changes = None;
        let before = core::mem::replace(&mut self.data, data);
        effects.facts.redis.push(Fact::ReplicasReset);
        if self.saved.is_none() {
            effects.facts.redis.push(Fact::DataLost);
        }
        self.reported = None;
        effects.facts.redis.push(Fact::DataReplaced(before));
        self.process = Some(Process {
            was_master: server.is_primary(),
            server,
            run_id: run_id(self.id, self.starts),
            peers: BTreeMap::new(),
            guests: BTreeMap::new(),
            watchers: Default::default(),
            schedule: Default::default(),
            subscribers: Default::default(),
            admin,
            link: None,
            link_client: Default::default(),
            snapshot: Shared::default(),
            loading: Vec::new(),
            load_ends: None,
            in_transaction: false,
            saved_at: now,
            paused_until: 0,
            has_held_commands: false,
            #[cfg(feature = "lua")]
            scripts: Default::default(),
        });
        let date = self.date_ms(now).cast_signed();
        let of_guests: usize = self.data.tables.values().map(|table| table.count_live(date)).sum();
        let keys = self.data.keys.size() + of_guests;
        self.set_condition(Condition::Loading, self.key_load_delay.saturating_mul(keys as u64), now);
        self.process_outputs(now, effects);
        Ok(())
    }

    fn server_config(&self) -> ServerConfig {
        let settings = &self.settings.replication;
        ServerConfig {
            port: SERVER_PORT,
            seed: Random::new(settings.seed, self.id << 16 | self.starts).next(),
            ..settings.clone()
        }
    }

    pub(crate) fn crash(&mut self, random: &mut Random, torn: bool, effects: &mut Effects) {
        let Some(process) = self.process.take() else {
            return;
        };
        // Each write replaces the previous snapshot or file atomically.
        let reached = random.below(self.writing.len() as u64 + 1);
        for writing in core::mem::take(&mut self.writing)
            .into_iter()
            .take(if torn { reached as usize } else { 0 })
        {
            match writing {
                DiskWrite::Saved(data, stored) => self.saved = Some((data, stored)),
                DiskWrite::File { text, .. } => self.file = Some(text),
                DiskWrite::ForReplicas => {}
            }
        }
        // The host closes the connections of the process.
        for (connection, peer) in &process.peers {
            send(peer.address, *connection, Body::Close, effects);
        }
        if let Some(link) = process.link {
            send(Address::Node(link.node), link.connection, Body::Close, effects);
        }
        effects.record(|| What::Crashed { node: self.id });
    }

    pub(crate) fn wipe(&mut self) {
        self.saved = None;
        self.file = None;
    }

    pub(crate) fn tick_after(&self, now: Time) -> Time {
        let clock = self.clock_ms(now);
        let wait = self
            .server()
            .map_or(0, |server| server.next_tick_ms().saturating_sub(clock));
        // Blocking commands time out on a tick, as with Redis's `hz`.
        let has_guests = self.process.as_ref().is_some_and(|process| !process.guests.is_empty());
        wait.clamp(1, if has_guests { 100 } else { 1_000 }) * 1_000
    }

    pub(crate) fn tick(&mut self, now: Time, effects: &mut Effects) {
        let (clock, every) = (self.clock_ms(now), self.save_interval());
        let Some(process) = &mut self.process else {
            return;
        };
        process.server.tick(clock);
        process.admin.memory.invalidate();
        effects.facts.redis.push(Fact::Ticked);
        if core::mem::take(&mut self.guests_wrote) {
            self.key_changes = None;
        }
        if every > 0 && now - process.saved_at >= every {
            process.saved_at = now;
            let stored = process.server.stored();
            let old = self.saved.as_ref();
            if old.is_none_or(|(data, old)| *old != stored || !Arc::ptr_eq(data, &self.data)) {
                self.writing.push_back(DiskWrite::Saved(self.data.clone(), stored));
                effects.writes += 1;
                process.admin.unsaved_writes = 0;
            }
        }
        if process.load_ends.take_if(|ends| *ends <= now).is_some() {
            self.load_snapshot(now, effects);
        }
        self.notify_expired(now, effects);
        self.close_idle_guests(now, effects);
        self.recheck_guests();
        self.process_outputs(now, effects);
    }
}
