//! Finds out whether a member whose gateway works also answers gRPC. A proxy in between may carry only HTTP/1.

use super::machine::{ClusterClient, Stream};
use super::members::{PROBE_TIMEOUT_MS, is_from_etcd, probe};
use super::message::Incoming;
use crate::etcd::api::StreamId;

#[derive(Clone, Copy, Debug)]
pub(super) struct Trial {
    stream: StreamId,
    member: usize,
    pub(super) deadline: u64,
}

impl ClusterClient {
    pub(super) fn start_trial(&mut self) {
        let member = self.members.current;
        if self.trial.is_some()
            || !self.members.route(member).is_trial_due(self.now)
            || self.members.confirmed_at().is_none()
        {
            return;
        }
        let mut route = self.members.route(member).clone();
        route.is_grpc = true;
        let timeout_ms = self.members.with_round_trips(PROBE_TIMEOUT_MS, 2);
        let (stream, deadline) = (self.next_id(), self.now.saturating_add(timeout_ms));
        self.trial = Some(Trial {
            stream,
            member,
            deadline,
        });
        self.open_stream(Stream::Trial, route.attempt(stream, probe(), true));
    }

    /// Ends the trial in flight, with its result if it has one.
    pub(super) fn end_trial(&mut self, incoming: Option<&Incoming>) {
        let Some(Trial {
            stream,
            member,
            deadline,
        }) = self.trial.take()
        else {
            return;
        };
        self.abort_stream(stream);
        let route = self.members.route_mut(member);
        match incoming {
            None if self.now < deadline => {}
            Some(incoming) if is_from_etcd(incoming) => self.members.answered(member, true),
            Some(incoming) => route.trial_failed(
                matches!(incoming, Incoming::Invalid(_) | Incoming::Rejected(_)),
                self.now,
            ),
            None => {
                // Later trials leave the connections alone, which carry watches by then.
                let is_awaited = route.needs_trial();
                route.trial_failed(false, self.now);
                if is_awaited {
                    self.members.renew(member, self.now);
                }
            }
        }
    }
}
