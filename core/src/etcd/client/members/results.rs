//! Acts on the result of a probe: it takes the member, tries its other protocol, or goes on to the next.

use alloc::string::String;

use super::{NO_RESPONSE, PROBE_TIMEOUT_MS, is_from_etcd, shows_health};
use crate::etcd::api;
use crate::etcd::api::ErrorClass;
use crate::etcd::client::{ClusterClient, Error, Incoming};

/// The failed probes after which the gateway is tried again on a route where gRPC has worked.
const GRPC_FAILURES: u32 = 8;
const UNIMPLEMENTED: u32 = 12;
/// The gateway's refusals after which they count as final. gRPC is tried in between, and may only have met dead
/// members.
const FINAL_REFUSALS: u32 = 5;
/// Parts of etcd's responses to a certificate that needs gRPC, and while its gateway is off.
const COMMON_NAME: &str = "CommonName";
const NO_HANDLER: &str = "404 page not found";

impl ClusterClient {
    pub(crate) fn tick_probes(&mut self) {
        for index in 0..self.members.all.len() {
            let member = &mut self.members.all[index];
            if let Some((stream, _)) = member.probe.take_if(|(_, deadline)| *deadline <= self.now) {
                member.timeouts = member.timeouts.saturating_add(1);
                if member.route.is_guessing() {
                    member.route.switch_protocol();
                }
                self.abort_stream(stream);
                self.probe_failed(index, NO_RESPONSE.into(), false);
            }
        }
    }

    pub(crate) fn handle_probe_result(&mut self, index: usize, incoming: Incoming) {
        let member = &mut self.members.all[index];
        let elapsed_ms = self.now - member.probed_at;
        member.probe = None;
        if elapsed_ms < PROBE_TIMEOUT_MS {
            member.timeouts = 0;
        }
        let (is_grpc, is_guessing) = (member.is_probe_grpc, member.route.is_guessing());
        if shows_health(&incoming) && (self.members.is_searching() || index == self.members.current) {
            self.members.round_trip_ms = elapsed_ms.min(self.members.last_probe_ms);
            self.members.last_probe_ms = elapsed_ms;
        }
        if is_from_etcd(&incoming) {
            self.members.answered(index, is_grpc);
        }
        match incoming {
            Incoming::Status { .. } if shows_health(&incoming) => self.probe_succeeded(index),
            Incoming::Status {
                code: UNIMPLEMENTED,
                message,
            } => self.protocol_failed(index, message, true),
            Incoming::Status { code, message } => match api::Error::from_grpc(code, &message) {
                api::Error::NoLeader => {
                    self.probe_failed(index, message, false);
                    self.send_local_calls(index);
                }
                error => {
                    let is_rejected = error.class() == ErrorClass::Final && !api::retry::may_have_run(error);
                    self.probe_failed(index, message, is_rejected);
                }
            },
            Incoming::Rejected(cause) if !is_guessing => self.probe_failed(index, cause, true),
            Incoming::NotSent(cause) if !is_guessing => self.probe_failed(index, cause, false),
            Incoming::Exhausted(cause) => self.probe_failed(index, cause, false),
            Incoming::NotSent(cause) | Incoming::Lost(cause) => self.protocol_failed(index, cause, false),
            Incoming::Rejected(cause) | Incoming::Invalid(cause) => self.protocol_failed(index, cause, true),
            Incoming::Response(_) | Incoming::Raw(_) | Incoming::Token(_) | Incoming::Watch(_) => {
                self.probe_succeeded(index);
                if index == self.members.current {
                    self.members.identify(&incoming);
                }
            }
        }
    }

    fn probe_succeeded(&mut self, index: usize) {
        self.members.all[index].last_error.clear();
        if self.members.is_searching() {
            self.members.current = index;
        }
        self.member_confirmed(index);
        if index == self.members.current && self.members.in_use != self.members.target() {
            self.members.in_use = self.members.target();
            self.members.member_id = 0;
            self.move_calls();
        }
    }

    /// Handles a failed probe that the other protocol might pass.
    fn protocol_failed(&mut self, index: usize, mut cause: String, mut is_rejected: bool) {
        let has_worked = self.members.all.iter().any(|member| member.route.has_grpc);
        let is_searching = self.members.is_searching();
        let member = &mut self.members.all[index];
        if member.route.is_guessing() && !member.last_error.is_empty() {
            // The gateway's error says more than that of HTTP/2 on a port that may not speak it.
            cause = member.last_error.clone();
            is_rejected = member.is_rejected;
        } else if cause.contains(NO_HANDLER) {
            cause += " (the JSON gateway may be off: see etcd's --enable-grpc-gateway)";
        } else if !is_rejected {
            cause += member.route.hint();
        }
        let keeps_grpc = member.route.is_grpc && member.route.has_grpc && member.failures < GRPC_FAILURES;
        if is_searching && !keeps_grpc && member.is_probe_grpc == member.route.is_grpc && member.route.switch_protocol()
        {
            member.refusals += u32::from(is_rejected);
            if member.failures == 0 {
                member.failures = 1;
                member.last_error = cause;
                return self.distrust_if_current(index);
            }
            is_rejected &= member.refusals >= FINAL_REFUSALS && !has_worked && !cause.contains(COMMON_NAME);
        }
        is_rejected &= !(keeps_grpc && member.route.has_gateway);
        self.probe_failed(index, cause, is_rejected);
    }

    fn distrust_if_current(&mut self, index: usize) {
        if index == self.members.current {
            self.members.distrust();
        }
    }

    fn probe_failed(&mut self, index: usize, cause: String, is_rejected: bool) {
        let retry_at = self.short_backoff_until(self.members.all[index].failures);
        let member = &mut self.members.all[index];
        member.last_error = cause;
        member.is_rejected = is_rejected;
        member.failures = member.failures.saturating_add(1);
        member.retry_at = retry_at;
        if self.members.is_searching() || index != self.members.current {
            self.members.renew(index, self.now);
        }
        if !self.members.is_searching() {
            return;
        }
        self.distrust_if_current(index);
        self.members.widen_search(self.now);
        let endpoints = self.config.endpoints.len();
        let rejected = self.members.all[..endpoints].iter().filter(|member| member.is_rejected);
        if is_rejected && rejected.count() > endpoints / 2 {
            self.fail_waiting_calls(&Error::Rejected(self.describe_members()));
        }
    }
}
