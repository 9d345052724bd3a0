//! Chooses between gRPC and the JSON gateway, as Happy Eyeballs (RFC 8305) does between IPv6 and IPv4.
//!
//! No failure shows that an endpoint lacks gRPC: an HTTP/1 proxy may close the connection or stay silent, just as a
//! balancer does whose member has failed. So each gRPC route has a fallback route, which is probed once gRPC has failed
//! or used up its head start. The first to pass is used. While that is a fallback, gRPC is still probed, and takes over
//! as soon as it passes.

use super::{HEAD_START_MS, Members, ProbeError};

/// The failed probes in a row after which the gateway is tried at an endpoint that has spoken gRPC.
const GRPC_CREDIT: u8 = 8;
/// The number of times that the wait between probes of gRPC doubles, to 32 seconds.
const MAX_DOUBLINGS: u32 = 7;

/// The probes of gRPC since the client last used it.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Recheck {
    failures: u32,
    pub(super) due_at: u64,
}

impl Members {
    /// Returns the gRPC route of a member that is a fallback.
    pub(super) fn grpc_of(&self, member: usize) -> Option<usize> {
        member.checked_sub(self.count)
    }

    /// Returns whether a member is a gRPC route to the endpoint whose fallback is in use.
    pub(super) fn is_upgrade(&self, member: usize) -> bool {
        let (route, current) = (self.route(member), self.route(self.current));
        route.is_grpc && !current.is_grpc && route.endpoint == current.endpoint
    }

    /// Returns whether a fallback is in use, and gRPC has not failed since. Each watch would take a connection.
    pub(in crate::etcd::client) fn awaits_grpc(&self) -> bool {
        self.grpc_of(self.current).is_some() && self.recheck.failures == 0
    }

    /// Returns the error for which the current fallback replaces gRPC, or `None` if it has only answered first.
    pub(super) fn grpc_error(&self, grpc: usize) -> Option<&str> {
        let member = &self.all[grpc];
        // The error before a probe that is still open may date from an outage of the whole server.
        let is_outdated = member.probe.is_some() && member.probed_at < self.all[self.current].probed_at;
        match member.last_error.as_ref()? {
            ProbeError::NoResponse => None,
            _ if is_outdated => None,
            // The gateway has answered, so the address needs no advice.
            error => Some(error.cause()),
        }
    }

    /// Lets a member's fallback be probed from `at` on, unless gRPC has credit. Returns whether it did.
    pub(super) fn allow_fallback(&mut self, member: usize, at: u64) -> bool {
        if self.route(member).grpc_credit == 0
            && let Some(fallback) = self.all.get_mut(member + self.count)
        {
            fallback.retry_at = fallback.retry_at.min(at);
            return true;
        }
        false
    }

    /// Records a probe that has failed or was given up. Returns whether the member's fallback is probed next.
    pub(super) fn spend_credit(&mut self, member: usize, now: u64) -> bool {
        let route = &mut self.all[member].route;
        route.grpc_credit = route.grpc_credit.saturating_sub(1);
        self.allow_fallback(member, now)
    }

    /// Records that etcd has answered a probe over gRPC, even if with an error.
    pub(super) fn note_grpc(&mut self, endpoint: u32) {
        self.has_spoken_grpc = true;
        for member in self.all.iter_mut().filter(|it| it.route.endpoint == endpoint) {
            if member.route.is_grpc {
                member.route.grpc_credit = GRPC_CREDIT;
            } else {
                member.retry_at = u64::MAX;
                member.last_error = None;
            }
        }
    }

    /// Sets the time of a failed member's next probe.
    pub(super) fn set_retry(&mut self, member: usize, at: u64, now: u64) {
        // The gateway must not be the first to find a server that starts, so it waits for gRPC's next probe.
        let waits = self.grpc_of(member).is_some_and(|grpc| self.all[grpc].probe.is_none());
        self.all[member].retry_at = if waits { u64::MAX } else { at };
        if self.is_upgrade(member) {
            self.recheck.due_at = now.saturating_add(HEAD_START_MS << self.recheck.failures.min(MAX_DOUBLINGS));
            self.recheck.failures = self.recheck.failures.saturating_add(1);
        }
    }

    /// Gives gRPC its head start again on every route, because it is in use.
    pub(super) fn reset_fallbacks(&mut self) {
        self.recheck = Recheck::default();
        for fallback in &mut self.all[self.count..] {
            fallback.retry_at = u64::MAX;
        }
    }
}
