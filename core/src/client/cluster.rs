//! Cluster support: the router assigns commands to nodes, and each node has its own connections.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::cluster_pipeline::Pipelines;
use super::config::{Config, Servers};
use super::connection::{Connection, Purpose, State};
use super::error::Error;
use super::machine::{Client, Queued};
use super::queue::{INTERNAL, PendingRequest, RequestKind, command_size};
use super::replies::{Processed, error_text};
use super::routed::Routed;
use super::scan::is_scan;
use super::timers::earlier;
use super::topology::{MAP_REQUEST, Topology};
use super::transaction::Outcome;
use crate::cluster::{
    Address, CommandName, MergeError, PlanError, Redirect, RouteError, Router, RouterConfig, RouterOutput, SlotMap,
};
use crate::resp::{Value, with_slices, write_command};
use crate::sorted_map::SortedMap;

#[derive(Clone, Debug)]
pub(super) struct Cluster {
    pub(super) routed: Routed,
    pub(super) topology: Topology,
    /// The latest map as a node gave it. The router's own also follows redirects.
    pub(super) fetched_map: SlotMap,
    pub(super) pipelines: Pipelines,
    /// The shared connections, by node and by whether the node is read from as a replica.
    connections: SortedMap<(Address, bool), usize>,
    /// The time and cause of the latest node failure.
    last_failure: Option<(u64, String)>,
}

impl Cluster {
    /// Returns `None` unless the settings list a cluster's seed nodes.
    pub(super) fn new(config: &Config) -> Option<Self> {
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
            refresh_every_ms: config.recovery.map_interval_ms,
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
            fetched_map: SlotMap::new(),
            pipelines: Pipelines::default(),
            connections: SortedMap::new(),
            last_failure: None,
        })
    }

    pub(super) fn next_tick_ms(&self) -> Option<u64> {
        let topology_timer = earlier(self.topology.deadline, self.topology.refresh_at);
        earlier(self.routed.next_tick_ms(), topology_timer)
    }

    pub(super) fn count_requests(&self) -> usize {
        self.routed.len() + self.pipelines.count_held_back()
    }

    /// Returns the size in bytes of the commands that are in the router or held back by pipelines.
    pub(super) fn waiting(&self) -> usize {
        self.routed.bytes() + self.pipelines.held_bytes
    }

    /// Returns the caller's request that a send belongs to, if the caller still waits.
    pub(super) fn request_of(&self, send: u64) -> Option<&PendingRequest> {
        self.routed.request_of(send)
    }

    /// Forgets a request that the router has finished.
    fn finish(&mut self, router_request: u64) -> Option<PendingRequest> {
        let pending = self.routed.finish(router_request)?;
        self.pipelines.finished(&pending);
        Some(pending)
    }

    /// Ends the request of a send whose reply needs no merging, and returns the caller's ID for it. Otherwise changes
    /// nothing.
    pub(super) fn answered(&mut self, send: u64, now: u64) -> Option<u64> {
        let pending = self.routed.answered(send, now)?;
        self.pipelines.finished(&pending);
        Some(pending.request)
    }

    /// Cancels a request in the router, and returns it if it was there.
    pub(super) fn cancel(&mut self, request: u64) -> Option<PendingRequest> {
        let pending = self.routed.cancel(request)?;
        self.pipelines.finished(&pending);
        self.pipelines.cancelled(&pending);
        Some(pending)
    }

    /// Reports to the router that a send will get no reply. Returns the command's name if it is sent again.
    fn lost(&mut self, send: u64, was_sent: bool, config: &Config, now: u64) -> Option<CommandName> {
        self.routed.limit_outage(send, was_sent, config, now);
        let pending = self.request_of(send).copied();
        if let Some(pending) = &pending {
            self.pipelines.delayed(pending, self.routed.router_mut(), send);
        }
        let may_have_run = was_sent && !pending.is_some_and(|pending| pending.can_resend());
        _ = self.routed.router_mut().lost(send, may_have_run, now);
        Some(pending?.name).filter(|_| !may_have_run || config.retry_writes)
    }
}

impl Client {
    // ---- requests

    /// Submits a command to the router, unless its pipeline holds it back.
    pub(super) fn route_command<A: AsRef<[u8]>>(
        &mut self,
        pending: PendingRequest,
        is_blocking: bool,
        argv: &[A],
    ) -> Result<(), Error> {
        let cluster = self.cluster.as_mut().ok_or(Error::NoServers)?;
        match cluster
            .pipelines
            .admit(pending, is_blocking, argv, cluster.routed.router())
        {
            true => self.route_admitted(pending, argv),
            false => {
                self.waiting_upper_bound = self.waiting_upper_bound.saturating_add(command_size(argv));
                Ok(())
            }
        }
    }

    pub(super) fn route_admitted<A: AsRef<[u8]>>(&mut self, pending: PendingRequest, argv: &[A]) -> Result<(), Error> {
        let (now, size) = (self.now, command_size(argv));
        if with_slices(argv, |argv| self.send_directly(pending, argv, size)) {
            return Ok(());
        }
        match pending.needs_primary() {
            true => self.route(pending, size, |router| router.submit_to_primary(argv, now)),
            false => self.route(pending, size, |router| router.submit(argv, now)),
        }
    }

    /// Queues a command on its primary's connection, if it needs no decision of the router. Returns whether it did.
    fn send_directly(&mut self, pending: PendingRequest, argv: &[&[u8]], size: usize) -> bool {
        let is_plain = !pending.may_block && !is_scan(pending.name) && self.cache.is_none();
        let Some(cluster) = self.cluster.as_mut().filter(|_| is_plain) else {
            return false;
        };
        let node = cluster.routed.router().direct_node(argv, pending.needs_primary());
        let connection = |node| {
            let compare = |(address, is_reader): &(Address, bool)| (address, *is_reader).cmp(&(node, false));
            cluster.connections.get_by(compare)
        };
        let Some(&index) = node.and_then(connection) else {
            return false;
        };
        let mut bytes = Vec::new();
        write_command(argv, &mut bytes);
        let queued_at = self.now;
        let send = PendingRequest {
            request: cluster
                .routed
                .submit_direct(PendingRequest { queued_at, ..pending }, bytes),
            has_references: pending.has_references,
            ..PendingRequest::internal(RequestKind::Command)
        };
        self.waiting_upper_bound = self.waiting_upper_bound.saturating_add(size);
        self.push(index, send, |buffer| write_command(argv, buffer));
        true
    }

    /// Submits a request to the router. Call [`poll_router`](Self::poll_router) afterwards.
    pub(super) fn route(
        &mut self,
        pending: PendingRequest,
        size: usize,
        submit: impl FnOnce(&mut Router) -> Result<u64, RouteError>,
    ) -> Result<(), Error> {
        let cluster = self.cluster.as_mut().ok_or(Error::NoServers)?;
        let queued_at = self.now;
        let pending = PendingRequest { queued_at, ..pending };
        cluster.routed.submit(pending, size, submit).map_err(Error::Cluster)?;
        self.waiting_upper_bound = self.waiting_upper_bound.saturating_add(size);
        Ok(())
    }

    /// Takes a request's unsent commands out of their nodes' queues. Cancel the request afterwards.
    pub(super) fn withdraw_sends(&mut self, request: u64) {
        let cluster = self.cluster.as_mut().filter(|_| self.config.recovery.withdraws_sends);
        if let Some(cluster) = cluster {
            cluster.routed.withdraw_sends(request, |send, node| {
                let connections = self.connections.iter_mut();
                let mut of_node = connections.filter(|other| !other.has_callers() && other.address == *node);
                of_node.any(|connection| connection.queue.cancel_unsent(send))
            });
        }
    }

    /// Cancels a request of a cluster. Returns whether it was found.
    pub(super) fn cancel_routed(&mut self, request: u64) -> bool {
        let Some(cluster) = &mut self.cluster else {
            return false;
        };
        cluster.cancel(request).is_some() || cluster.pipelines.cancel(request) || self.cluster_scans.cancel(request)
    }

    /// Returns the caller's request for an entry of a connection's queue. On a node connection, the entry is only a
    /// router send.
    pub(super) fn caller_request(&self, connection: &Connection, pending: &PendingRequest) -> PendingRequest {
        match (&self.cluster, connection.purpose) {
            (Some(cluster), Purpose::Node { .. }) => {
                let caller_request = cluster.request_of(pending.request).copied();
                caller_request.unwrap_or(PendingRequest::internal(RequestKind::Command))
            }
            _ => *pending,
        }
    }

    // ---- the router's outputs

    pub(super) fn tick_router(&mut self) {
        let Some(cluster) = &mut self.cluster else { return };
        cluster.routed.router_mut().tick(self.now);
        if cluster.topology.refresh_at.is_some_and(|at| at <= self.now) {
            cluster.topology.refresh_at = Some(self.now.saturating_add(self.config.refresh_ms));
            cluster.routed.router_mut().refresh(self.now);
        }
        self.outputs.extend(self.cluster_scans.take_due_pages(self.now));
        if cluster.topology.deadline.is_some_and(|deadline| deadline <= self.now) {
            self.query_next_node();
        }
        self.poll_router();
    }

    #[inline]
    pub(super) fn poll_router(&mut self) {
        while let Some(output) = self.cluster.as_mut().and_then(|cluster| cluster.routed.poll()) {
            self.handle_router_output(output);
        }
    }

    fn handle_router_output(&mut self, output: RouterOutput) {
        match output {
            RouterOutput::Refresh { nodes } => self.fetch_map(nodes),
            RouterOutput::Send {
                id,
                node,
                bytes,
                replies,
                readonly,
            } => {
                let Some(cluster) = &self.cluster else { return };
                let needs_request = self.cache.is_some() || self.is_scanning() || !self.references.is_empty();
                let request = needs_request.then(|| cluster.request_of(id)).flatten();
                let has_references = request.is_some_and(|pending| pending.has_references);
                let request = request.map_or(INTERNAL, |pending| pending.request);
                let index = self.node_connection(node, readonly, cluster.routed.router().is_blocking(id));
                let pending = PendingRequest {
                    request: id,
                    skip: replies.saturating_sub(1),
                    has_references,
                    ..PendingRequest::internal(RequestKind::Command)
                };
                self.identify_server_for(index, request);
                self.begin_pass(index, request);
                self.push_bytes(index, pending, &bytes);
                self.request_ttl(index, request);
            }
            RouterOutput::Done { request, reply } => {
                let Some(pending) = self.cluster.as_mut().and_then(|cluster| cluster.finish(request)) else {
                    return;
                };
                match reply {
                    Ok(reply) => self.outputs.push_back(Queued::reply(pending.request, &reply)),
                    Err(error) => {
                        let is_late = pending.deadline <= self.now && !matches!(error, RouteError::Plan(_));
                        let is_timeout = is_late || error == RouteError::TimedOut;
                        let mut error = self.explain(&pending, error);
                        if is_timeout {
                            error = self.record_timeout(None, &pending, error);
                            // The node may have been replaced long before its silence counts as a failure.
                            if self.config.recovery.refreshes_map_on_timeout {
                                self.refresh_map();
                            }
                        }
                        self.fail_routed(&pending, error);
                    }
                }
            }
            RouterOutput::Reconnect { node } => self.drain_node(&node),
            RouterOutput::Close { id } => {
                let carries = |connection: &Connection| {
                    !connection.has_callers() && connection.queue.iter().any(|pending| pending.request == id)
                };
                if let Some(index) = self.find(carries) {
                    self.close(index);
                }
            }
            RouterOutput::Changed(_) => {}
        }
    }

    fn explain(&self, pending: &PendingRequest, error: RouteError) -> Error {
        let is_late = pending.deadline <= self.now;
        match error {
            RouteError::Plan(PlanError::NoNodes) => self.no_map_error(),
            // The router treats `PING` as a write.
            RouteError::Unknown if pending.can_resend() => self.with_node_failure(Error::Cluster(RouteError::TimedOut)),
            RouteError::TimedOut => self.with_node_failure(Error::Cluster(error)),
            RouteError::Unknown if is_late && self.config.names_causes => Error::write_timed_out(pending.name),
            RouteError::Merge(MergeError::Failed { ref failed, .. }) => {
                let cause = match failed.iter().find_map(|part| part.error.as_ref()?.as_bytes()) {
                    Some(text) => String::from_utf8_lossy(text).into_owned(),
                    None if is_late => "a node did not answer in time".into(),
                    None => "the connection to a node was lost".into(),
                };
                self.with_cause(Error::Cluster(error), Some(cause))
            }
            error => Error::Cluster(error),
        }
    }

    /// Adds the latest failure of a node as the cause, if that is no older than one attempt and its backoff.
    pub(super) fn with_node_failure(&self, error: Error) -> Error {
        let window = self.config.connect_timeout_ms.saturating_add(2_000);
        let failure = self.cluster.as_ref().and_then(|cluster| cluster.last_failure.clone());
        let failure = failure.filter(|(at, _)| self.now.saturating_sub(*at) <= window);
        self.with_cause(error, failure.map(|(_, cause)| cause))
    }

    // ---- connections

    pub(super) fn node_connection(&mut self, node: Address, is_reader: bool, is_dedicated: bool) -> usize {
        let purpose = Purpose::Node { is_dedicated };
        if is_dedicated {
            let free = self.find(|other| other.purpose == purpose && other.is_idle() && other.address == node);
            return free.unwrap_or_else(|| self.add_connection(purpose, node));
        }
        let key = (node, is_reader);
        if let Some(index) = self.cluster.as_ref().and_then(|cluster| cluster.connections.get(&key)) {
            return *index;
        }
        let index = self.add_connection(purpose, key.0.clone());
        if let Some(cluster) = &mut self.cluster {
            cluster.connections.insert(key, index);
        }
        index
    }

    /// Returns whether a connection is for reads from a cluster's replica. A dedicated one is not, since it may serve
    /// writes later.
    pub(super) fn is_replica_connection(&self, index: usize) -> bool {
        let connection = &self.connections[index];
        let key = (connection.address.clone(), true);
        let is_reader = |cluster: &Cluster| cluster.connections.get(&key) == Some(&index);
        let cluster = self.cluster.as_ref();
        cluster.is_some_and(|cluster| connection.purpose == Purpose::Direct || is_reader(cluster))
    }

    /// Connects in a cluster, using the slot map: a session to the node of its first key, and a subscriber to any node.
    pub(super) fn connect_to_node(&mut self, index: usize) {
        let connection = &self.connections[index];
        if !connection.is_owner_known && !matches!(connection.purpose, Purpose::Node { .. }) {
            let owner = connection.slot.and_then(|slot| self.owner_of(slot));
            let Some(address) = owner.or_else(|| self.any_node(connection.failures)) else {
                return self.wait_for_map(index);
            };
            self.connections[index].address = address;
        }
        self.connect(index);
    }

    /// Closes the router's connections to a node after their last replies.
    pub(super) fn drain_node(&mut self, node: &Address) {
        for index in self.indexes(|other| matches!(other.purpose, Purpose::Node { .. }) && other.address == *node) {
            self.drain(index);
        }
    }

    pub(super) fn pass_to_router(&mut self, send: u64, reply: Value) {
        if let Some(cluster) = &mut self.cluster {
            // The router rejects replies to sends that it has abandoned.
            _ = cluster.routed.router_mut().reply(send, reply, self.now);
        }
    }

    /// Handles the decoder's last reply, which is the final one of a send.
    pub(super) fn node_replied(&mut self, index: usize, first: PendingRequest) -> Processed {
        let send = first.request;
        let connection = &mut self.connections[index];
        let (Some(cluster), Some(reply)) = (&mut self.cluster, connection.socket.decoder.last().next()) else {
            return Processed::Idle;
        };
        let outcome = connection.socket.queued.outcome(&reply, "");
        let is_error = reply.is_error();
        let redirect = connection.socket.queued.redirect(&reply);
        let is_temporary = |redirect: &Redirect| !matches!(redirect, Redirect::Moved { .. } | Redirect::Ask { .. });
        if let (true, Some(text)) = (redirect.as_ref().is_some_and(is_temporary), error_text(&reply)) {
            let cause = format!("{}: {}", connection.address, String::from_utf8_lossy(text));
            cluster.last_failure = Some((self.now, cause));
        }
        if redirect.is_some() {
            cluster.routed.limit_outage(send, true, &self.config, self.now);
        }
        connection.pop();
        let is_fast_path = !is_error && cluster.pipelines.is_in_order() && !self.is_scanning();
        if let Some(redirect) = &redirect {
            self.record_rejection(index, send, redirect);
        }
        let mut processed = Processed::Continue;
        if send == MAP_REQUEST {
            self.map_replied(index);
        } else if is_fast_path || !self.intercept(index, send, outcome, redirect.is_some()) {
            processed = self.complete_send(index, send, is_error);
        }
        // Polling the router may close this connection, and with it the decoder that holds the reply.
        if let Processed::Continue = processed {
            self.poll_router();
        }
        processed
    }

    /// Reports a redirect or a temporary error that the router will act on.
    fn record_rejection(&mut self, index: usize, send: u64, redirect: &Redirect) {
        let Some(&pending) = self.cluster.as_ref().and_then(|cluster| cluster.request_of(send)) else {
            return;
        };
        match redirect {
            Redirect::Moved { .. } | Redirect::Ask { .. } => self.record_redirect(index, pending.name, redirect),
            Redirect::CrossSlot => {}
            _ => {
                let address = self.connections[index].address.clone();
                self.record_retry(&address, pending.name, 1, Some(&redirect.to_string()));
            }
        }
    }

    /// Handles a reply that must not reach the router unchanged. Returns whether it did.
    fn intercept(&mut self, index: usize, send: u64, outcome: Outcome, is_rejected: bool) -> bool {
        let Some(pending) = self
            .cluster
            .as_ref()
            .and_then(|cluster| cluster.request_of(send))
            .copied()
        else {
            return false;
        };
        self.scans.answered(pending.request, &self.connections[index]);
        let replacement = match outcome {
            Outcome::Replied if !is_rejected && self.scan_replied(index, send, pending) => return true,
            Outcome::Aborted(reply) => reply,
            Outcome::NotAtomic(error) => {
                self.cancel_routed(pending.request);
                self.fail(&pending, error);
                Value::Null
            }
            Outcome::Replied => match self.check_order(&pending, send, is_rejected) {
                Some(reply) => reply,
                None => return false,
            },
        };
        self.pass_to_router(send, replacement);
        true
    }

    fn complete_send(&mut self, index: usize, send: u64, is_error: bool) -> Processed {
        let Some(cluster) = &mut self.cluster else {
            return Processed::Continue;
        };
        if !is_error && let Some(request) = cluster.answered(send, self.now) {
            return Processed::Reply(request);
        }
        let reply = self.connections[index].socket.decoder.last().next();
        if let Some(reply) = reply.map(|reply| reply.to_value()) {
            self.pass_to_router(send, reply);
        }
        Processed::Continue
    }

    /// Fails the requests that wait for a node which refuses the handshake or does not speak RESP.
    pub(super) fn node_refused(&mut self, index: usize, error: Error) {
        let connection = &self.connections[index];
        let Some(cluster) = &mut self.cluster else { return };
        cluster.topology.refusal = Some(error.clone());
        // Other parts of a split command may have run, which only the router knows.
        let sends = connection
            .queue
            .iter()
            .filter(|send| !cluster.routed.router().is_split(send.request));
        let requests = sends.filter_map(|send| cluster.request_of(send.request));
        for pending in requests.copied().collect::<Vec<_>>() {
            if self.cancel_routed(pending.request) {
                self.fail_routed(&pending, error.clone());
            }
        }
    }

    /// Handles the loss of a node's socket. The router decides whether its sends are retried.
    pub(super) fn node_lost(&mut self, index: usize) {
        let connection = &mut self.connections[index];
        let Some(cluster) = &mut self.cluster else { return };
        connection.state = State::Disconnected { retry_at: self.now };
        if let Some(cause) = connection.last_failure.take() {
            cluster.last_failure = Some((self.now, format!("{}: {cause}", connection.address)));
        }
        let (lost, address) = (connection.queue.rewind(|_, _| false), connection.address.clone());
        let is_member = cluster
            .routed
            .router()
            .map()
            .find_address(&connection.address)
            .is_some();
        if connection.is_retired || connection.is_dedicated() || !(is_member || connection.skips_hello) {
            cluster.connections.retain(|_, shared| *shared != index);
            self.release(index);
        }
        self.report_lost_sends(&address, lost);
    }

    /// Moves the retryable sends off a node's silent connection, and lets the next send open a new one.
    pub(super) fn retire_node(&mut self, index: usize) {
        let address = self.connections[index].address.clone();
        let queue = &mut self.connections[index].queue;
        let Some(cluster) = &mut self.cluster else { return };
        cluster.connections.retain(|_, shared| *shared != index);
        let can_resend =
            |send: u64| send == MAP_REQUEST || cluster.request_of(send).is_some_and(PendingRequest::can_resend);
        let moved = queue.extract(|send, is_sent| !is_sent || can_resend(send.request));
        cluster.routed.router_mut().refresh(self.now);
        self.report_lost_sends(&address, moved.into_iter().map(|(send, _)| (send, false)).collect());
    }

    fn report_lost_sends(&mut self, node: &Address, sends: Vec<(PendingRequest, bool)>) {
        let mut has_lost_map = false;
        let mut resent = Vec::new();
        for (send, was_sent) in sends {
            match (send.request, &mut self.cluster) {
                (MAP_REQUEST, _) => has_lost_map = true,
                (INTERNAL, _) | (_, None) => self.fail(&send, Error::NoServers),
                (id, Some(cluster)) => {
                    let name = cluster.lost(id, was_sent, &self.config, self.now);
                    resent.extend(name.filter(|_| was_sent || send.may_have_run));
                }
            }
        }
        self.record_retry(node, resent.first().unwrap_or(&""), resent.len(), None);
        if has_lost_map {
            self.query_next_node();
        }
        self.poll_router();
    }
}
