//! A client that claims a worker number and generates Snowflake IDs.

use quorate::revision::client::{self, Output, SessionConfig, SnowflakeConfig, Worker};

use super::Client;
use super::driver::Part;
use crate::base::event::details;
use crate::base::time::{MILLISECOND, SECOND};
use crate::etcd::{Fact, lease};
use crate::scene::Context;
use crate::scene::effects::Effects;

impl Client {
    pub(in crate::etcd) fn number(&self) -> Option<u32> {
        match &self.parts.get(&Part::Worker)?.inner {
            client::Client::Worker(worker) => worker.number(),
            _ => None,
        }
    }

    pub(in crate::etcd) fn ids(&self) -> u64 {
        self.ids
    }

    /// Returns the worker's wall clock. The clocks of different workers are seconds apart.
    fn unix_ms(&self, context: Context<'_>) -> u64 {
        SnowflakeConfig::default().epoch_ms + context.now / MILLISECOND + self.id % 2 * 2_000
    }

    /// Generates an ID if possible, or claims a worker number if it has none. Releases the number once clients are
    /// stopped.
    pub(super) fn make_id(&mut self, context: Context<'_>, effects: &mut Effects) {
        let (unix_ms, now, every) = (
            self.unix_ms(context),
            context.now / MILLISECOND,
            self.settings.work_every,
        );
        self.next_id = (every > 0).then_some(context.now + every);
        match self.parts.get_mut(&Part::Worker).map(|part| &mut part.inner) {
            Some(client::Client::Worker(worker)) if every == 0 => worker.release(now),
            Some(client::Client::Worker(worker)) => {
                if let (Ok(_), Some(number)) = (worker.next_id(unix_ms, now), worker.number()) {
                    self.ids += 1;
                    effects.facts.revision.push(Fact::Id { number, unix_ms });
                }
            }
            _ if every > 0 => self.claim(unix_ms, now),
            _ => {}
        }
    }

    fn claim(&mut self, unix_ms: u64, now: u64) {
        self.sessions += 1;
        let session = SessionConfig {
            ttl_s: (self.settings.ttl / SECOND).cast_signed(),
            lease: lease(self.id, self.sessions),
            margin_ms: self.settings.margin / MILLISECOND,
        };
        if let Ok(worker) = Worker::new(b"ids", session.ttl_s, SnowflakeConfig::default()) {
            let mut worker = worker.with_session(session);
            worker.claim(unix_ms, now);
            self.set(Part::Worker, worker);
        }
    }

    pub(super) fn on_worker_output(&mut self, output: &Output, effects: &mut Effects) {
        match (output, self.number()) {
            (Output::Held { .. }, Some(number)) => {
                self.emit("numbered", || details!(worker: u64::from(number)), effects);
            }
            _ => _ = self.parts.remove(&Part::Worker),
        }
    }
}
