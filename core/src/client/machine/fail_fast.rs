//! With `fail_fast`, fails the requests that would wait for a server which is down.
//!
//! A write that is split over a cluster's nodes ends as it would at its deadline.

use super::Client;
use super::servers::Sign;
use crate::client::connections::command_queue::{INTERNAL, PendingRequest, RequestKind};
use crate::client::connections::connection::{Purpose, Socket};
use crate::client::context::context;
use crate::client::failover::outages::Target;
use crate::client::reports::error::Error;
use crate::cluster::Address;

impl Client {
    fn target_of(&self, index: usize) -> Option<Target> {
        self.config
            .fail_fast
            .then(|| Target::of(&self.connections[index], self.cluster.is_some()))?
    }

    /// Begins an outage if a connection has lost its socket `old` in a failed attempt, or got discovery's `error`.
    pub(super) fn begin_outage(&mut self, index: usize, old: &Socket, error: Option<&Error>) {
        let (Some(target), connection) = (self.target_of(index), &self.connections[index]) else {
            return;
        };
        // A proxy that closes on `HELLO` gets another attempt without it.
        let tries_resp2 = old.is_closed && connection.skips_hello && old.handshake.awaits_hello();
        let error = match error {
            Some(Error::Refused { .. }) => return self.outages.end(&target),
            Some(error) => error.clone(),
            None if connection.is_established() || tries_resp2 || !(old.is_closed || old.has_failed) => return,
            None => Error::Unreachable(connection.address.clone()).with_cause(connection.last_failure.clone()),
        };
        self.outages.begin(target, error, connection.opened_at, self.now);
    }

    pub(super) fn end_outage(&mut self, index: usize) {
        if let Some(target) = self.target_of(index) {
            self.outages.end(&target);
        }
    }

    /// Fails the callers' requests on all connections whose server is down.
    pub(super) fn fail_unreachable(&mut self) {
        let stays =
            |pending: &PendingRequest| pending.request == INTERNAL && !matches!(pending.kind, RequestKind::Ttl(_));
        for index in 0..self.connections.len() {
            let connection = &self.connections[index];
            if connection.is_established() || connection.queue.iter().all(stays) {
                continue;
            }
            let Some(error) = self.target_of(index).and_then(|it| self.outages.refuse(&it, self.now)) else {
                continue;
            };
            self.learn(index, Sign::Lost);
            let connection = &mut self.connections[index];
            let unsent = connection.queue.rewind(|pending, _| stays(pending));
            if let Purpose::Node { .. } = connection.purpose {
                let node = connection.address.clone();
                self.report_lost_sends(&node, unsent);
            } else {
                unsent.iter().for_each(|(pending, _)| self.fail(pending, error.clone()));
                self.sessions.interrupt(&mut context!(self), index);
            }
        }
    }

    /// Returns the error for a cluster's node that is down, unless the map is so old that it may have missed a
    /// failover.
    pub(super) fn node_outage(&mut self, node: &Address) -> Option<Error> {
        if self.outages.is_empty() {
            return None;
        }
        let cluster = self.cluster.as_ref()?;
        let error = self.outages.refuse(&Target::Node(node.clone()), self.now)?;
        cluster.topology.is_recent(self.now).then_some(error)
    }

    /// Ends the request of a send that has not run. Report the send's reply or loss to the router afterwards.
    pub(super) fn give_up(&mut self, send: u64, error: Error) {
        let Some(cluster) = &mut self.cluster else { return };
        let Some(pending) = cluster.request_of(send).copied() else {
            return;
        };
        let router = cluster.routed.router_mut();
        if router.may_try_other_node(send) {
            return;
        }
        // Other parts of a split write may have run, which only the router knows.
        if !pending.is_idempotent && router.is_split(send) {
            return cluster.routed.expire(pending.request, self.now);
        }
        let error = match self.config.retry_writes && pending.may_write {
            true => Error::Resent(error.into()),
            false => error,
        };
        cluster.refresh(self.now);
        cluster.cancel(pending.request, &mut self.connections);
        self.fail_routed(&pending, error);
    }
}
