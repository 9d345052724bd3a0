//! Cluster support: the router assigns commands to nodes, and each node has its own connections.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::pipeline_order::Pipelines;
use super::routed::Routed;
use super::slot_map_refresh::Topology;
use super::waits::Waits;
use crate::client::connections::command_queue::{INTERNAL, PendingRequest, RequestKind, command_size};
use crate::client::connections::connection::{Connection, Purpose, earlier};
use crate::client::connections::pending_outputs::Outbox;
use crate::client::connections::pool::Connections;
use crate::client::reports::error::Error;
use crate::client::settings::config::{Config, LOOKUP_INTERVAL_MS, Servers};
use crate::cluster::{Address, MergeError, PlanError, RouteError, Router, RouterConfig, SlotMap};
use crate::command::{Binding, CommandName};
use crate::resp::{Value, with_slices, write_command};

#[derive(Clone, Debug)]
pub(crate) struct Cluster {
    pub(crate) routed: Routed,
    pub(crate) topology: Topology,
    pub(crate) pipelines: Pipelines,
    pub(crate) waits: Waits,
    /// The time and cause of the latest node failure.
    last_failure: Option<(u64, String)>,
}

impl Cluster {
    /// Returns `None` unless the settings list a cluster's seed nodes.
    pub(crate) fn new(config: &Config) -> Option<Self> {
        let Servers::Cluster { seeds } = &config.servers else {
            return None;
        };
        let (defaults, (backoff_ms, max_backoff_ms)) = (RouterConfig::default(), config.changed_backoff());
        let router = Router::new(RouterConfig {
            backoff_ms: backoff_ms.unwrap_or(defaults.backoff_ms),
            max_backoff_ms: max_backoff_ms.unwrap_or(defaults.max_backoff_ms),
            max_redirects: config.max_redirects,
            seeds: seeds.clone(),
            reads: config.reads.clone(),
            retry_writes: config.retry_writes,
            seed: config.seed,
            refresh_every_ms: LOOKUP_INTERVAL_MS,
            // Retries are limited only by the request's deadline.
            max_retries: u32::MAX - 1,
            ..defaults
        });
        let mut router = router.ok()?;
        router.set_answer_timeout_ms(0);
        router.learn();
        router.set_first_turn(config.seed as u32);
        Some(Self {
            routed: Routed::new(router),
            topology: Topology::default(),
            pipelines: Pipelines::default(),
            waits: Waits::default(),
            last_failure: None,
        })
    }

    pub(crate) fn next_tick_ms(&self) -> Option<u64> {
        earlier(self.routed.next_tick_ms(), self.topology.next_tick_ms())
    }

    /// Returns the requests that have started. Those that a pipeline holds back follow one of these.
    pub(crate) fn requests(&self) -> impl Iterator<Item = &PendingRequest> {
        self.routed.requests().chain(self.waits.requests())
    }

    pub(crate) fn count_requests(&self) -> usize {
        self.routed.len() + self.waits.len() + self.pipelines.count_held_back()
    }

    /// Returns the size in bytes of the commands that are in the router or held back by pipelines.
    pub(crate) fn waiting(&self) -> usize {
        self.routed.bytes() + self.pipelines.held_bytes
    }

    /// Returns the caller's request that a send belongs to, if the caller still waits.
    pub(crate) fn request_of(&self, send: u64) -> Option<&PendingRequest> {
        self.routed.request_of(send)
    }

    /// Forgets a request that the router has finished.
    pub(crate) fn finish(&mut self, router_request: u64) -> Option<PendingRequest> {
        let pending = self.routed.finish(router_request)?;
        self.pipelines.finished(&pending);
        Some(pending)
    }

    /// Ends the request of a send whose reply needs no merging, and returns the caller's ID for it. Otherwise changes
    /// nothing.
    pub(crate) fn answered(&mut self, send: u64, now: u64) -> Option<u64> {
        let pending = self.routed.answered(send, now)?;
        self.pipelines.finished(&pending);
        Some(pending.request)
    }

    /// Cancels a request that has started, and returns it if it was there. Nothing of it is sent afterwards.
    pub(crate) fn cancel(&mut self, request: u64, connections: &mut Connections) -> Option<PendingRequest> {
        let withdraw = |send, node: &Address| {
            let mut of_node = connections
                .iter_mut()
                .filter(|other| !other.has_callers() && other.address == *node);
            of_node.any(|connection| connection.queue.cancel_unsent(send))
        };
        let pending = self
            .routed
            .cancel(request, withdraw)
            .or_else(|| self.waits.remove(request))?;
        self.pipelines.finished(&pending);
        self.pipelines.cancelled(&pending);
        Some(pending)
    }

    /// Reports to the router that a send will get no reply. Returns the command's name if it is sent again.
    pub(crate) fn lost(&mut self, send: u64, was_sent: bool, config: &Config, now: u64) -> Option<CommandName> {
        self.routed.limit_outage(send, was_sent, config, now);
        let pending = self.request_of(send).copied();
        if let Some(pending) = &pending {
            self.pipelines.delayed(pending, self.routed.router_mut(), send);
        }
        let may_have_run = was_sent && !pending.is_some_and(|pending| pending.can_resend());
        _ = self.routed.router_mut().lost(send, may_have_run, now);
        pending
            .filter(|pending| !was_sent || pending.survives_loss(config))
            .map(|pending| pending.name)
    }

    pub(crate) fn map(&self) -> &SlotMap {
        self.routed.router().map()
    }

    pub(crate) fn owner_of(&self, slot: u16) -> Option<Address> {
        self.map().node_for_slot(slot)?.address.clone()
    }

    /// Returns the address of some node; for a session, a primary. The choice varies with the connection's failures
    /// and with the random seed.
    pub(crate) fn any_node(&self, connection: &Connection, seed: u64) -> Option<Address> {
        let mut known = connection.session().map_or_else(Vec::new, |_| self.primaries());
        if known.is_empty() {
            known.extend(self.map().nodes().iter().filter_map(|node| node.address.clone()));
        }
        let index = seed
            .wrapping_add(connection.failures.into())
            .checked_rem(known.len() as u64)?;
        known.get(index as usize).cloned()
    }

    /// Returns the primaries that serve slots.
    pub(crate) fn primaries(&self) -> Vec<Address> {
        let shards = self.map().shards().iter();
        shards
            .filter_map(|shard| self.map().node(shard.primary?)?.address.clone())
            .collect()
    }

    /// Makes the router request a new slot map.
    pub(crate) fn refresh(&mut self, now: u64) {
        self.routed.router_mut().refresh(now);
    }

    /// Passes a reply to the router, which rejects those to sends that it has abandoned.
    pub(crate) fn reply(&mut self, send: u64, reply: Value, now: u64) {
        _ = self.routed.router_mut().reply(send, reply, now);
    }

    /// Queues a command on its primary's connection if it needs no decision, and submits it to the router otherwise.
    /// Returns that connection.
    pub(crate) fn route<A: AsRef<[u8]>>(
        &mut self,
        pending: PendingRequest,
        argv: &[A],
        connections: &mut Connections,
        config: &Config,
        now: u64,
    ) -> Result<Option<usize>, Error> {
        let is_plain = !pending.may_block
            && pending.waiting_pipeline().is_none()
            && pending.binding != Binding::Cursor
            && config.cache_bytes == 0;
        let node = is_plain
            .then(|| self.routed.router().direct_node(argv, pending.needs_primary()))
            .flatten();
        let Some(index) = node.and_then(|node| connections.existing_node(node, false)) else {
            let is_map_old = !self.topology.is_recent(now);
            self.submit(pending, command_size(argv), connections, now, |router| {
                let request = match pending.needs_primary() {
                    true => router.submit_to_primary(argv, now),
                    false => router.submit(argv, now),
                }?;
                if is_map_old {
                    router.confirm_nodes(request, now);
                }
                Ok(request)
            })?;
            return Ok(None);
        };
        with_slices(argv, |argv| {
            let mut bytes = Vec::new();
            write_command(argv, &mut bytes);
            let send = self.routed.submit_direct(
                PendingRequest {
                    queued_at: now,
                    ..pending
                },
                bytes,
            );
            connections.push(index, pending.as_send(send), now, |buffer| write_command(argv, buffer));
        });
        Ok(Some(index))
    }

    /// Submits a request of `size` bytes to the router.
    pub(crate) fn submit(
        &mut self,
        pending: PendingRequest,
        size: usize,
        connections: &mut Connections,
        now: u64,
        submit: impl FnOnce(&mut Router) -> Result<u64, RouteError>,
    ) -> Result<(), Error> {
        connections.count_queued(size);
        self.routed
            .submit(
                PendingRequest {
                    queued_at: now,
                    ..pending
                },
                size,
                submit,
            )
            .map_err(Error::Cluster)
    }

    /// Checks the order of an answered send. If it overtook an earlier command, returns a substitute reply for the
    /// router.
    pub(crate) fn check_order(
        &mut self,
        pending: &PendingRequest,
        send: u64,
        is_rejected: bool,
        connections: &mut Connections,
        outbox: &mut Outbox,
    ) -> Option<Value> {
        if is_rejected {
            self.pipelines.delayed(pending, self.routed.router_mut(), send);
            return None;
        }
        if !self.pipelines.succeeded(pending, self.routed.router_mut(), send) {
            return None;
        }
        if pending.is_idempotent {
            self.pipelines.delayed(pending, self.routed.router_mut(), send);
            return Some(Value::SimpleError(
                b"TRYAGAIN Multiple keys request during rehashing of slot"
                    .to_vec()
                    .into(),
            ));
        }
        self.cancel(pending.request, connections);
        self.fail(pending, Error::OutOfOrder, connections, outbox);
        Some(Value::Null)
    }

    /// Fails a request that has left the router, together with the unfinished commands of its pipeline. None of those
    /// is sent afterwards.
    pub(crate) fn fail(
        &mut self,
        pending: &PendingRequest,
        error: Error,
        connections: &mut Connections,
        outbox: &mut Outbox,
    ) {
        let mut failed = Vec::from([pending.request]);
        if let Some(first) = pending.pipeline()
            && let Some((requests, held_back)) = self.pipelines.remove(first)
        {
            for request in requests {
                failed.extend(self.cancel(request, connections).map(|_| request));
            }
            failed.extend(held_back);
        }
        for request in failed {
            outbox.fail(&PendingRequest { request, ..*pending }, error.clone());
        }
    }

    pub(crate) fn record_failure(&mut self, node: &Address, cause: &str, now: u64) {
        self.last_failure = Some((now, format!("{node}: {cause}")));
    }

    /// Returns the caller's error for one of the router's.
    pub(crate) fn explain(&self, config: &Config, now: u64, pending: &PendingRequest, error: RouteError) -> Error {
        let is_late = pending.deadline <= now;
        match error {
            RouteError::Plan(PlanError::NoNodes) => self.no_map_error(config, now),
            // At a deadline, the router treats `PING` as a write.
            RouteError::Unknown if pending.can_resend() => {
                self.with_node_failure(config, now, Error::Cluster(RouteError::TimedOut))
            }
            RouteError::TimedOut => self.with_node_failure(config, now, Error::Cluster(error)),
            RouteError::Unknown if is_late => Error::write_timed_out(pending.name),
            RouteError::Merge(MergeError::Failed { ref failed, .. }) => {
                let cause = match failed.iter().find_map(|part| part.error.as_ref()?.as_bytes()) {
                    Some(text) => String::from_utf8_lossy(text).into_owned(),
                    None if is_late => "a node did not answer in time".into(),
                    None => "the connection to a node was lost".into(),
                };
                Error::Cluster(error).caused_by(cause)
            }
            error => Error::Cluster(error),
        }
    }

    pub(crate) fn no_map_error(&self, config: &Config, now: u64) -> Error {
        let refusal = self.topology.refusal.clone();
        refusal
            .unwrap_or_else(|| self.with_node_failure(config, now, Error::Unreachable(config.servers.first().clone())))
    }

    /// Adds the latest failure of a node as the cause, if that is no older than one attempt and its backoff.
    fn with_node_failure(&self, config: &Config, now: u64, error: Error) -> Error {
        let window = config.connect_timeout_ms.saturating_add(2_000);
        let failure = self.last_failure.clone();
        let failure = failure.filter(|(at, _)| now.saturating_sub(*at) <= window);
        error.with_cause(failure.map(|(_, cause)| cause))
    }
}

/// Returns the caller's request for an entry of a connection's queue. On a node connection, the entry is only a
/// router send.
pub(crate) fn caller_request(
    cluster: Option<&Cluster>,
    connection: &Connection,
    pending: &PendingRequest,
) -> PendingRequest {
    match (cluster, connection.purpose) {
        _ if let RequestKind::Wait(request) = pending.kind => PendingRequest { request, ..*pending },
        (Some(cluster), Purpose::Node { .. }) if pending.request != INTERNAL => {
            let caller_request = cluster.request_of(pending.request).copied();
            caller_request.unwrap_or(PendingRequest::internal(RequestKind::Command))
        }
        _ => *pending,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::context::fixture::{Fixture, request};

    #[test]
    fn retry_writes_resends_a_lost_set_but_not_shutdown_or_a_tailing_xread() {
        for (command, is_repeated) in [
            ("SET a 1", true),
            ("XREAD BLOCK 0 STREAMS a $", false),
            ("SHUTDOWN", false),
        ] {
            let mut fixture = Fixture::new("redis-cluster://a:1?retry_writes=1");
            let (cx, (pending, argv)) = (fixture.cx(), request(1, command));
            let cluster = cx.cluster.expect("a cluster");
            let map = SlotMap::from_nodes(b"a a:1@2 master - 0 0 1 connected 0-16383", cx.config.servers.first());
            cluster.routed.router_mut().topology(map.expect("a map"), 0);
            cluster
                .route(pending, &argv, cx.connections, cx.config, 0)
                .expect("a route");
            assert_eq!(cluster.lost(2, true, cx.config, 0).is_some(), is_repeated);
            assert_eq!(cluster.routed.router().pending(), usize::from(is_repeated));
        }
    }
}
