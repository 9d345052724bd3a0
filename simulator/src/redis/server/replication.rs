//! Drives a server's replication machine: feeds it the requests of replicas and processes its outputs.

use alloc::format;
use alloc::string::ToString;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate::replication::Output;

use super::{DiskWrite, Link, Redis, Subscription, role_name};
use crate::base::event::What;
use crate::base::network::Address;
use crate::base::time::Time;
use crate::redis::data::{Data, GUEST_WRITE};
use crate::redis::payload::Body;
use crate::redis::{Fact, host_of, node_at, send};
use crate::scene::effects::Effects;

impl Redis {
    pub(super) fn on_replica_bytes(
        &mut self,
        from: Address,
        connection: u64,
        bytes: &[u8],
        now: Time,
        effects: &mut Effects,
    ) {
        let clock = self.clock_ms(now);
        let Some(process) = &mut self.process else {
            return;
        };
        let can_synchronize = process.can_synchronize(now);
        let Some(peer) = process.peers.get_mut(&connection) else {
            send(from, connection, Body::Close, effects);
            return;
        };
        if peer.requests.is_none() {
            if !can_synchronize {
                return self.disconnect(connection, now, effects);
            }
            let _ = process.server.accept(connection, &host_of(from), clock);
        }
        let requests = peer.requests.get_or_insert_default();
        requests.feed(bytes);
        effects.facts.redis.push(Fact::HeardFromReplica(connection));
        // A replica that loads a snapshot sends empty lines, which the decoder skips.
        if bytes.trim_ascii().is_empty() {
            let _ = process.server.request(connection, &[], clock);
        }
        loop {
            match requests.poll() {
                Ok(Some(request)) => {
                    let args: Vec<&[u8]> = request.args().collect();
                    if let Err(error) = process.server.request(connection, &args, clock) {
                        effects.facts.redis.push(Fact::Broken(error.to_string()));
                    }
                }
                Ok(None) => return,
                Err(error) => {
                    effects.facts.redis.push(Fact::Broken(error.to_string()));
                    return;
                }
            }
        }
    }

    /// Processes the outputs of replication, and reports the resulting history.
    pub(super) fn replicate(&mut self, now: Time, effects: &mut Effects) {
        while let Some(output) = self.process.as_mut().and_then(|process| process.server.poll()) {
            self.handle_output(output, now, effects);
        }
        if self.process.as_ref().is_some_and(|process| process.in_transaction) {
            let text = format!("the offset of node {} is inside a transaction", self.id);
            effects.facts.redis.push(Fact::Broken(text));
        }
        self.emit_role(effects);
        let history = self.server().map(|server| *server.history());
        if history != self.reported {
            self.reported = history;
            effects.facts.redis.extend(history.map(Fact::Position));
        }
    }

    fn emit_role(&mut self, effects: &mut Effects) {
        let Some(process) = &mut self.process else {
            return;
        };
        let master = process.server.is_primary();
        if master != process.was_master || self.reported.is_none() {
            process.was_master = master;
            let node = self.id;
            effects.record(|| What::Role {
                node,
                role: role_name(master),
                term: 0,
                lead: 0,
            });
        }
    }

    fn handle_output(&mut self, output: Output, now: Time, effects: &mut Effects) {
        let clock = self.clock_ms(now);
        let Some(process) = &mut self.process else {
            return;
        };
        match output {
            Output::Send { replica, bytes } => {
                if let Some(peer) = process.peers.get(&replica) {
                    send(peer.address, replica, Body::Stream(bytes), effects);
                }
            }
            Output::Close { replica } => {
                if let Some(peer) = process.peers.remove(&replica) {
                    send(peer.address, replica, Body::Close, effects);
                }
            }
            Output::TakeSnapshot { .. } => {
                process.snapshot = self.data.clone();
                self.writing.push_back(DiskWrite::ForReplicas);
                effects.writes += 1;
            }
            Output::SendSnapshot { replica, framing } => {
                let data = process.snapshot.encode();
                let bytes = [&framing.head(data.len() as u64)[..], &data, framing.tail()].concat();
                if let Some(peer) = process.peers.get(&replica) {
                    send(peer.address, replica, Body::Stream(bytes), effects);
                }
                let _ = process.server.snapshot_sent(replica, true, clock);
                // A replica that goes online counts as heard from (`replicaPutOnline`).
                effects.facts.redis.push(Fact::HeardFromReplica(replica));
            }
            Output::Connect { attempt, host, .. } => match node_at(&host) {
                Some(node) if process.can_synchronize(now) => {
                    let connection = self.connection_ids.next();
                    process.link = Some(Link {
                        attempt,
                        connection,
                        node,
                    });
                    send(Address::Node(node), connection, Body::Connect, effects);
                }
                _ => drop(process.server.closed(attempt, clock)),
            },
            Output::Disconnect { attempt } => {
                if let Some(link) = process.link.take_if(|link| link.attempt == attempt) {
                    send(Address::Node(link.node), link.connection, Body::Close, effects);
                }
            }
            Output::SendToPrimary { attempt, bytes } => {
                if let Some(link) = process.link.filter(|link| link.attempt == attempt) {
                    send(Address::Node(link.node), link.connection, Body::Stream(bytes), effects);
                }
            }
            Output::SnapshotBegins { .. } | Output::SnapshotAborted => {
                process.loading.clear();
                process.load_ends = None;
            }
            Output::SnapshotBytes(bytes) => process.loading.extend(bytes),
            Output::LoadSnapshot if self.key_load_delay > 0 => {
                let keys = Data::decode(&process.loading).keys().count() as u64;
                process.load_ends = Some(now.saturating_add(self.key_load_delay.saturating_mul(keys)));
            }
            Output::LoadSnapshot => self.load_snapshot(now, effects),
            Output::Apply { args, .. } => {
                let is = |word: &str| {
                    args.first()
                        .is_some_and(|name| name.eq_ignore_ascii_case(word.as_bytes()))
                };
                process.in_transaction = is("MULTI") || (process.in_transaction && !is("EXEC"));
                if let [_, channel, message] = &args[..]
                    && (is("PUBLISH") || is("SPUBLISH"))
                {
                    let kind = if is("PUBLISH") {
                        Subscription::Channel
                    } else {
                        Subscription::Shard
                    };
                    self.publish(kind, channel, message, effects);
                } else if args.first().is_some_and(|name| name[..] == *GUEST_WRITE) {
                    process.admin.unsaved_writes += 1;
                    self.guests_wrote = true;
                    self.replay_and_notify(&args[1..], now, effects);
                } else if ["SET", "APPEND", "DEL", "RESTORE-ASKING"].into_iter().any(is) {
                    self.apply_write(&args);
                }
            }
            Output::HistoryChanged { history, cause } => effects.facts.redis.push(Fact::HistoryChanged(history, cause)),
            _ => {}
        }
    }

    /// Replaces the dataset with the received snapshot.
    pub(super) fn load_snapshot(&mut self, now: Time, effects: &mut Effects) {
        let clock = self.clock_ms(now);
        let Some(process) = &mut self.process else {
            return;
        };
        #[cfg_attr(not(feature = "broken-rules"), allow(unused_mut))]
        let mut data = Data::decode(&core::mem::take(&mut process.loading));
        #[cfg(feature = "broken-rules")]
        if self.settings.keeps_data {
            for (write, key) in self.data.writes() {
                data.add_write(*write, key.clone());
            }
        }
        self.key_changes = None;
        let before = core::mem::replace(&mut self.data, Arc::new(data));
        effects.facts.redis.push(Fact::DataReplaced(before));
        let _ = process.server.snapshot_loaded(true, clock);
        if self.saved.is_some() {
            // The received snapshot becomes the file that the next start loads.
            self.saved = Some((self.data.clone(), process.server.stored()));
        }
    }
}
