//! Passes a cluster's requests to the router, its sends to the nodes' connections, and their replies back.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::Client;
use super::replies::Processed;
use crate::client::cluster::slot_map_refresh::{MAP_REQUEST, addresses, role_of};
use crate::client::connections::command_queue::{PendingRequest, RequestKind, command_size};
use crate::client::connections::connection::{Connection, State};
use crate::client::connections::pending_outputs::Queued;
use crate::client::connections::transaction::{Outcome, error_text};
use crate::client::context::context;
use crate::client::reports::error::Error;
use crate::cluster::{Address, MergeError, NodeRole, Redirect, RouteError, Router, RouterOutput};
use crate::command::Binding;
use crate::resp::{Value, with_slices, write_command};

impl Client {
    /// Submits a command to the router, unless its pipeline holds it back.
    pub(super) fn route_command<A: AsRef<[u8]>>(&mut self, pending: PendingRequest, argv: &[A]) -> Result<(), Error> {
        let cluster = self.cluster.as_mut().ok_or(Error::NoServers)?;
        match cluster.pipelines.admit(pending, argv) {
            true => self.route_admitted(pending, argv),
            false => {
                self.connections.count_queued(command_size(argv));
                cluster.routed.router().check_arguments(argv).map_err(Error::Cluster)
            }
        }
    }

    fn route_admitted<A: AsRef<[u8]>>(&mut self, pending: PendingRequest, argv: &[A]) -> Result<(), Error> {
        let cluster = self.cluster.as_mut().ok_or(Error::NoServers)?;
        if pending.binding == Binding::Connection {
            let written = cluster.pipelines.written(&pending).cloned().unwrap_or_default();
            return with_slices(argv, |argv| {
                cluster
                    .waits
                    .submit(pending, argv, written, &mut self.connections, self.now)
            });
        }
        if let Some(index) = cluster.route(pending, argv, &mut self.connections, &self.config, self.now)? {
            self.open(index);
        }
        Ok(())
    }

    /// Submits a request to the router. Call [`poll_router`](Self::poll_router) afterwards.
    pub(super) fn route(
        &mut self,
        pending: PendingRequest,
        size: usize,
        submit: impl FnOnce(&mut Router) -> Result<u64, RouteError>,
    ) -> Result<(), Error> {
        let cluster = self.cluster.as_mut().ok_or(Error::NoServers)?;
        cluster.submit(pending, size, &mut self.connections, self.now, submit)
    }

    /// Routes one held-back command that can start now. Returns whether there was one.
    pub(super) fn resume_pipeline(&mut self) -> bool {
        let Some(held) = self.cluster.as_mut().and_then(|cluster| cluster.pipelines.next()) else {
            return false;
        };
        if let Err(error) = self.route_admitted(held.pending, &held.argv) {
            self.fail_routed(&held.pending, error);
        }
        true
    }

    pub(super) fn fail_routed(&mut self, pending: &PendingRequest, error: Error) {
        if let Some(cluster) = &mut self.cluster {
            cluster.fail(pending, error, &mut self.connections, &mut self.outbox);
        }
    }

    /// Handles the end of one node's part of a `WAIT`.
    pub(super) fn end_wait(&mut self, request: u64, result: Result<Value, Error>) {
        let Some(cluster) = &mut self.cluster else { return };
        let Some(result) = result.map(|reply| cluster.waits.replied(request, reply)).transpose() else {
            return;
        };
        match (cluster.cancel(request, &mut self.connections), result) {
            (Some(_), Ok(reply)) => self.outbox.push(Queued::reply(request, &reply)),
            (Some(pending), Err(error)) => self.fail_routed(&pending, error),
            (None, _) => {}
        }
    }

    /// Frees the connections of the pipelines with `WAIT` that have ended. One that is still blocked is closed.
    #[inline]
    pub(super) fn free_reserved(&mut self) {
        while let Some(pipeline) = self.cluster.as_mut().and_then(|cluster| cluster.pipelines.ended.pop()) {
            for index in self.connections.indexes(|other| other.reserved_by == Some(pipeline)) {
                self.connections[index].reserved_by = None;
                if !self.connections[index].queue.is_empty() {
                    self.close(index);
                }
            }
        }
    }

    /// Cancels a request that the router has, or that its pipeline holds back. Returns whether it was found.
    pub(super) fn cancel_routed(&mut self, request: u64) -> bool {
        let Some(cluster) = &mut self.cluster else { return false };
        cluster.cancel(request, &mut self.connections).is_some() || cluster.pipelines.cancel(request)
    }

    pub(super) fn tick_router(&mut self) {
        let Some(cluster) = &mut self.cluster else { return };
        cluster.routed.router_mut().tick(self.now);
        if cluster.topology.take_due_refresh(&self.config, self.now) {
            cluster.refresh(self.now);
        }
        if cluster.topology.is_node_overdue(self.now) {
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
                let caller = cluster
                    .request_of(id)
                    .copied()
                    .unwrap_or(PendingRequest::internal(RequestKind::Command));
                let request = caller.request;
                let index = match caller.waiting_pipeline() {
                    Some(pipeline) => self.connections.reserved_node(node, pipeline),
                    None => self
                        .connections
                        .node(node, readonly, cluster.routed.router().is_blocking(id)),
                };
                let pending = PendingRequest {
                    skip: replies.saturating_sub(1),
                    ..caller.as_send(id)
                };
                self.identify_server_for(index, request);
                self.push_bytes(index, pending, &bytes);
                self.request_ttl(index, request);
            }
            RouterOutput::Done { request, mut reply } => {
                let Some(cluster) = &mut self.cluster else { return };
                let Some(pending) = cluster.finish(request) else {
                    return;
                };
                if let Err(RouteError::Merge(MergeError::Failed { failed, parts })) = &reply
                    && failed.iter().all(|part| part.error.is_some())
                {
                    // Every node has answered. If all refuse alike, that is the command's reply.
                    self.sessions.end_broadcast(pending.request);
                    if failed.len() == *parts && failed.iter().all(|part| part.error == failed[0].error) {
                        reply = failed[0].error.clone().map_or(reply, Ok);
                    }
                }
                match reply {
                    Ok(reply) => self.outbox.push(Queued::reply(pending.request, &reply)),
                    Err(error) => {
                        let is_late = pending.deadline <= self.now && !matches!(error, RouteError::Plan(_));
                        let is_timeout = is_late || error == RouteError::TimedOut;
                        let mut error = cluster.explain(&self.config, self.now, &pending, error);
                        if is_timeout {
                            error = self.record_timeout(None, &pending, error);
                            // The node may have been replaced long before its silence counts as a failure.
                            self.refresh_map();
                        }
                        self.fail_routed(&pending, error);
                    }
                }
            }
            RouterOutput::Reconnect { node } => self.connections.drain_node(&node),
            RouterOutput::Close { id } => {
                let carries = |connection: &Connection| {
                    !connection.has_callers() && connection.queue.iter().any(|pending| pending.request == id)
                };
                match self.connections.find(carries) {
                    Some(index) if self.connections[index].socket.link.is_none() => self.node_lost(index),
                    Some(index) => self.close(index),
                    None => {}
                }
            }
            RouterOutput::Changed(_) => {}
        }
    }

    pub(super) fn pass_to_router(&mut self, send: u64, reply: Value) {
        if let Some(cluster) = &mut self.cluster {
            cluster.reply(send, reply, self.now);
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
        let redirect = connection.socket.queued.redirect(&reply, first.has_user_errors);
        let is_temporary = |redirect: &Redirect| !matches!(redirect, Redirect::Moved { .. } | Redirect::Ask { .. });
        if let (true, Some(text)) = (redirect.as_ref().is_some_and(is_temporary), error_text(&reply)) {
            cluster.record_failure(&connection.address, &String::from_utf8_lossy(text), self.now);
        }
        if redirect.is_some() {
            cluster.routed.limit_outage(send, true, &self.config, self.now);
        }
        connection.pop();
        let is_fast_path = !is_error && cluster.pipelines.is_in_order() && self.scans.is_empty();
        if let Some(redirect) = &redirect {
            self.rejected(index, send, redirect);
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

    /// Reports a redirect or a temporary error that the router will act on, unless the request is to fail fast.
    fn rejected(&mut self, index: usize, send: u64, redirect: &Redirect) {
        let Some(&pending) = self.cluster.as_ref().and_then(|cluster| cluster.request_of(send)) else {
            return;
        };
        match redirect {
            Redirect::Moved { .. } | Redirect::Ask { .. } => {
                self.outbox
                    .record_redirect(&self.connections[index].address, pending.name, redirect);
            }
            Redirect::CrossSlot => {}
            Redirect::ClusterDown | Redirect::Loading | Redirect::MasterDown if self.config.fail_fast => {
                let error = Error::Unreachable(self.connections[index].address.clone());
                self.give_up(send, error.caused_by(redirect.to_string()));
            }
            _ => {
                let address = self.connections[index].address.clone();
                self.outbox
                    .record_retry(&address, pending.name, 1, Some(&redirect.to_string()));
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
            Outcome::Aborted(reply) => reply,
            Outcome::Failed(error) => {
                self.cancel_routed(pending.request);
                self.fail(&pending, error);
                Value::Null
            }
            Outcome::Replied => match self.cluster.as_mut().and_then(|cluster| {
                cluster.check_order(&pending, send, is_rejected, &mut self.connections, &mut self.outbox)
            }) {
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

    // ---- the slot map

    /// Makes the router request a new slot map. Call [`poll_router`](Self::poll_router) afterwards.
    pub(super) fn refresh_map(&mut self) {
        if let Some(cluster) = &mut self.cluster {
            cluster.refresh(self.now);
        }
    }

    fn fetch_map(&mut self, candidates: Vec<Address>) {
        let candidates = self.timers().suspected_last(candidates, &self.connections, self.now);
        if let Some(cluster) = &mut self.cluster {
            cluster.topology.begin(candidates);
            self.query_next_node();
        }
    }

    /// Requests the slot map from the next candidate. Earlier candidates may still answer.
    pub(super) fn query_next_node(&mut self) {
        let Some(cluster) = &mut self.cluster else { return };
        let Some(node) = cluster.topology.next_node(&self.config, self.now) else {
            cluster.routed.router_mut().topology_failed(self.now);
            let error = cluster.no_map_error(&self.config, self.now);
            for index in cluster.topology.take_waiting() {
                self.connections[index].state = State::Disconnected { retry_at: self.now };
                self.fail_all(index, &error);
                self.sessions.interrupt(&mut context!(self), index);
            }
            return;
        };
        let index = self.connections.node(node, false, false);
        self.query_map(index);
    }

    pub(super) fn query_map(&mut self, index: usize) {
        let pending = PendingRequest {
            request: MAP_REQUEST,
            ..PendingRequest::internal(RequestKind::Command)
        };
        self.push(index, pending, |buffer| write_command(&[b"CLUSTER", b"SLOTS"], buffer));
    }

    /// Handles the decoder's last reply, which answers `CLUSTER SLOTS`.
    fn map_replied(&mut self, index: usize) {
        let connection = &self.connections[index];
        let (Some(cluster), Some(reply)) = (&mut self.cluster, connection.socket.decoder.last().next()) else {
            return;
        };
        let Some(map) = cluster
            .topology
            .replied(&connection.address, reply, &self.config, self.now)
        else {
            return self.query_next_node();
        };
        let waiting = cluster.topology.take_waiting();
        let gone = Vec::from_iter(addresses(cluster.map()).difference(&addresses(&map)).cloned());
        let replaced = cluster.topology.compare(&map, &connection.address, &mut self.outbox);
        cluster.routed.router_mut().topology(map, self.now);
        self.answer_node_lists(index);
        self.subscriptions.map_changed(&mut context!(self), index);
        for index in waiting {
            self.connections[index].state = State::Disconnected { retry_at: self.now };
            self.open(index);
        }
        // These connections held writes for an unresponsive node that is no longer a primary.
        for index in self
            .connections
            .indexes(|other| other.is_retired && !self.is_primary(&other.address))
        {
            self.close(index);
        }
        replaced.iter().for_each(|node| self.node_replaced(node));
        for node in &gone {
            self.connections.drain_node(node);
        }
        if !replaced.is_empty()
            && let Some(cluster) = &mut self.cluster
        {
            cluster.routed.router_mut().end_backoff(self.now);
        }
    }

    /// Answers the pending requests for a list of servers with the decoder's last reply, which is a slot map.
    fn answer_node_lists(&mut self, index: usize) {
        for request in self.requests.node_lists.keys().copied().collect::<Vec<_>>() {
            if self.cancel_routed(request)
                && let Some((_, server)) = self.requests.node_lists.get_mut(&request)
                && let Some(reply) = self.connections[index].socket.decoder.last().next()
            {
                server.clone_from(&self.connections[index].address);
                self.outbox.push(Queued::Reply(request, reply.raw().to_vec()));
            }
        }
    }

    fn is_primary(&self, address: &Address) -> bool {
        self.map().and_then(|map| role_of(map, address)) == Some(NodeRole::Primary)
    }
}
