//! Acts on the result of a probe: it takes the member, or goes on to the next.

use alloc::format;
use alloc::string::String;

use super::{PROBE_TIMEOUT_MS, ProbeError, shows_health};
use crate::etcd::api;
use crate::etcd::api::{ErrorClass, NO_HANDLER};
use crate::etcd::client::{ClusterClient, Error, EventKind, Incoming};

const UNIMPLEMENTED: u32 = 12;
/// The failed probes of gRPC after which a refusal by the gateway is final. Fewer may only have met dead members.
const FINAL_FAILURES: u32 = 5;
/// A part of the gateway's response to a certificate that needs gRPC.
const COMMON_NAME: &str = "CommonName";

impl ClusterClient {
    pub(crate) fn tick_probes(&mut self) {
        for index in 0..self.members.all.len() {
            let deadline = self.members.deadline(&self.members.all[index]);
            let member = &mut self.members.all[index];
            if let Some(stream) = member.probe.take_if(|_| deadline <= Some(self.now)) {
                member.timeouts = member.timeouts.saturating_add(1);
                self.abort_stream(stream);
                self.probe_failed(index, ProbeError::NoResponse, false);
            }
        }
        self.check_first_contact();
    }

    pub(crate) fn handle_probe_result(&mut self, index: usize, incoming: Incoming) {
        let member = &mut self.members.all[index];
        let elapsed_ms = self.now - member.probed_at;
        member.probe = None;
        member.is_unreachable = matches!(incoming, Incoming::NotSent(_) | Incoming::Lost(_));
        if elapsed_ms < PROBE_TIMEOUT_MS {
            member.timeouts = 0;
        }
        let (is_grpc, endpoint) = (member.route.is_grpc, member.route.endpoint);
        if shows_health(&incoming) && (self.members.is_searching() || index == self.members.current) {
            self.members.round_trip_ms = elapsed_ms.min(self.members.last_probe_ms);
            self.members.last_probe_ms = elapsed_ms;
        }
        if is_from_etcd(&incoming) {
            self.members.has_answered = true;
            if is_grpc {
                self.members.note_grpc(endpoint);
            }
        }
        match incoming {
            Incoming::Status { .. } if shows_health(&incoming) => self.probe_succeeded(index),
            Incoming::Status { code, ref message } if code != UNIMPLEMENTED => {
                let error = api::Error::from_grpc(code, message);
                if error == api::Error::NoLeader {
                    self.send_local_calls(index);
                }
                let is_rejected = error.class() == ErrorClass::Final && !api::retry::may_have_run(error);
                self.members.has_spoken_grpc |= is_grpc && !is_rejected;
                self.probe_failed(index, ProbeError::Failed(message.clone()), is_rejected);
            }
            Incoming::Status { message: mut cause, .. }
            | Incoming::Invalid(mut cause)
            | Incoming::TooLarge(mut cause) => {
                if cause.contains(NO_HANDLER) {
                    cause += " (the JSON gateway may be off: see etcd's --enable-grpc-gateway)";
                }
                let needs_grpc = self.members.has_spoken_grpc || cause.contains(COMMON_NAME);
                let grpc = &self.members.all[index % self.members.count];
                let is_final = !grpc.route.is_automatic() || (grpc.failures >= FINAL_FAILURES && !needs_grpc);
                self.probe_failed(index, ProbeError::Failed(cause), is_final);
            }
            Incoming::Rejected(cause) => self.probe_failed(index, ProbeError::Failed(cause), true),
            Incoming::Exhausted(cause) | Incoming::NotSent(cause) => {
                self.probe_failed(index, ProbeError::Failed(cause), false);
            }
            Incoming::Lost(cause) if self.members.has_answered => {
                self.probe_failed(index, ProbeError::Failed(cause), false);
            }
            Incoming::Lost(cause) => self.probe_failed(index, ProbeError::BrokeAtStart(cause), false),
            Incoming::Response(_) | Incoming::Raw(_) | Incoming::Token(_) | Incoming::Watch(_) => {
                self.record_revision(&incoming);
                self.probe_succeeded(index);
                if index == self.members.current {
                    self.members.identify(&incoming);
                }
            }
        }
        self.check_first_contact();
    }

    fn probe_succeeded(&mut self, index: usize) {
        self.members.all[index].last_error = None;
        let grpc = self.members.grpc_of(index).map(|grpc| self.members.route(grpc));
        let is_superseded = grpc.is_some_and(|grpc| grpc.grpc_credit > 0);
        if (self.members.is_searching() && !is_superseded) || self.members.is_upgrade(index) {
            self.members.current = index;
        }
        self.member_confirmed(index);
        if index != self.members.current {
            return;
        }
        if self.members.route(index).is_grpc {
            self.members.reset_fallbacks();
        }
        self.report_success();
        self.log_protocol();
        if self.members.in_use != self.members.target() {
            self.members.in_use = self.members.target();
            self.members.member_id = 0;
            self.move_calls();
        }
    }

    fn log_protocol(&mut self) {
        let grpc = self.members.grpc_of(self.members.current);
        let fallback = grpc.map(|_| self.member());
        if core::mem::replace(&mut self.members.fallback, fallback) != fallback {
            let choice: String = match grpc.map(|grpc| self.members.grpc_error(grpc)) {
                Some(None) => "using the JSON gateway, because gRPC has not answered".into(),
                Some(Some(cause)) => format!("using the JSON gateway, because gRPC fails: {cause}"),
                None => "using gRPC again".into(),
            };
            self.report_member(EventKind::Protocol, self.members.current, Some(&choice));
        }
    }

    fn probe_failed(&mut self, index: usize, error: ProbeError, mut is_rejected: bool) {
        if self.members.spend_credit(index, self.now) {
            // The fallback's probe decides.
            is_rejected = self.members.all[index].is_rejected;
        } else {
            self.report_failure(index, error.cause());
        }
        let retry_at = self.short_backoff_until(self.members.all[index].failures);
        self.members.set_retry(index, retry_at, self.now);
        let member = &mut self.members.all[index];
        member.last_error = Some(error);
        member.failures = member.failures.saturating_add(1);
        // A fallback's failure does not count against a member whose gRPC may only be slow.
        let first = index % self.members.count;
        let member = &mut self.members.all[first];
        let counts = index == first || (member.failures > 0 && member.timeouts == 0);
        member.is_rejected = is_rejected && counts;
        let is_current = index == self.members.current;
        if self.members.is_searching() || !is_current {
            self.members.renew(index, self.now);
        }
        if is_current && self.members.is_searching() {
            self.members.distrust();
        }
        if !(counts || is_current) || self.members.searched().all(|searched| searched != index) {
            return;
        }
        self.members.widen_search(self.now);
        let endpoints = self.config.endpoints.len();
        let rejected = self.members.all[..endpoints].iter().filter(|member| member.is_rejected);
        if is_rejected && rejected.count() > endpoints / 2 {
            self.fail_waiting_calls(&Error::Rejected(self.describe_members()));
        }
    }
}

/// Returns whether a probe's result comes from etcd. A proxy or the gateway can have an error status of its own.
fn is_from_etcd(incoming: &Incoming) -> bool {
    shows_health(incoming) || matches!(incoming, Incoming::Status { message, .. } if message.starts_with("etcdserver:"))
}
