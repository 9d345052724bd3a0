//! A route is one way to a member: an endpoint, a protocol, and the driver's connections for them.
//!
//! An endpoint may be a balancer or a name with several addresses, so that a new connection reaches another member.
//! Over gRPC, a route's checks, calls and watches share one connection, and so a check vouches for all of them.

use super::message::{Attempt, Message, Secret};
use crate::etcd::api::StreamId;

/// The shortest life of a route's connections in milliseconds. An election would otherwise cause a flood of handshakes.
const MIN_LIFE_MS: u64 = 1_000;
/// The number of trials of gRPC that calls wait for, and the milliseconds between later ones.
const MAX_TRIALS: u8 = 3;
const TRIAL_INTERVAL_MS: u64 = 30_000;

/// How a client talks to its members.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, crate::de::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum Protocol {
    /// gRPC where an endpoint answers it, and otherwise the JSON gateway.
    #[default]
    Auto,
    /// Only the JSON gateway, over HTTP/1.1. Each watch takes a connection.
    Json,
    /// Only gRPC, over HTTP/2.
    Grpc,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Route {
    pub(super) index: u32,
    pub(super) endpoint: u32,
    /// `None` if the driver chooses the protocol and the connections itself.
    protocol: Option<Protocol>,
    pub(super) generation: u32,
    renewable_at: u64,
    pub(super) is_grpc: bool,
    /// Whether etcd has answered in each protocol.
    pub(super) has_gateway: bool,
    pub(super) has_grpc: bool,
    failed_trials: u8,
    next_trial_at: u64,
    is_only_endpoint: bool,
}

impl Route {
    pub(super) fn new(index: usize, endpoints: usize, protocol: Option<Protocol>) -> Self {
        Self {
            index: index as u32,
            endpoint: (index % endpoints) as u32,
            protocol,
            generation: (index / endpoints) as u32,
            is_grpc: protocol == Some(Protocol::Grpc),
            is_only_endpoint: endpoints == 1,
            ..Self::default()
        }
    }

    /// Gives up the connections, unless they are new. Returns whether it did.
    pub(super) fn renew(&mut self, generation: u32, now: u64) -> bool {
        let is_due = self.protocol.is_some() && now >= self.renewable_at;
        if is_due {
            self.generation = generation;
            self.renewable_at = now.saturating_add(MIN_LIFE_MS);
        }
        is_due
    }

    /// Records that etcd has answered a check in this protocol.
    pub(super) fn answered(&mut self, is_grpc: bool) {
        self.has_gateway |= !is_grpc;
        self.has_grpc |= is_grpc;
        self.is_grpc |= is_grpc;
    }

    /// Changes to the other protocol, if that might work. Returns whether it did.
    pub(super) fn switch_protocol(&mut self) -> bool {
        let lacks_gateway = self.has_grpc && !self.has_gateway;
        let may_switch = self.protocol == Some(Protocol::Auto) && !lacks_gateway;
        if may_switch {
            self.is_grpc = !self.is_grpc;
            self.failed_trials = 0;
        }
        may_switch
    }

    pub(super) fn trial_failed(&mut self, is_final: bool, now: u64) {
        self.failed_trials = if is_final {
            MAX_TRIALS
        } else {
            self.failed_trials.saturating_add(1)
        };
        self.next_trial_at = now.saturating_add(if is_final { u64::MAX } else { TRIAL_INTERVAL_MS });
    }

    pub(super) fn is_trial_due(&self, now: u64) -> bool {
        self.needs_trial() || (!self.is_grpc && self.failed_trials >= MAX_TRIALS && now >= self.next_trial_at)
    }

    /// Returns whether it uses the gateway, and has yet to find out whether gRPC works too.
    pub(super) fn needs_trial(&self) -> bool {
        self.protocol == Some(Protocol::Auto) && !self.is_grpc && self.failed_trials < MAX_TRIALS
    }

    /// Returns whether it uses gRPC only because the gateway has failed.
    pub(super) fn is_guessing(&self) -> bool {
        self.protocol == Some(Protocol::Auto) && self.is_grpc && !self.has_grpc
    }

    /// Returns the likely mistake if connections end before etcd has ever answered.
    pub(super) fn hint(&self) -> &'static str {
        match self.protocol {
            _ if self.has_gateway || self.has_grpc => "",
            None => "",
            Some(Protocol::Auto) => " (check the port, and whether it needs http:// or https://)",
            Some(Protocol::Json) => {
                " (check the scheme; with --listen-client-http-urls, the usual port speaks only gRPC)"
            }
            Some(Protocol::Grpc) => " (check the scheme, and that this port speaks gRPC)",
        }
    }

    /// Returns whether a message goes over gRPC. A raw call prefers the gateway, which knows every path and field of
    /// its server.
    fn sends_as_grpc(&self, message: &Message) -> bool {
        self.is_grpc && !(self.has_gateway && matches!(message, Message::Raw { .. }))
    }

    /// Returns whether a message takes one of the [`Connections`](super::connections::Connections). Several endpoints
    /// are taken for members' own until the protocol is settled.
    pub(super) fn tracks_connection(&self, message: &Message) -> bool {
        let is_tracked = self.protocol.is_some() && (self.is_only_endpoint || !self.needs_trial());
        is_tracked && !self.sends_as_grpc(message) && !matches!(message, Message::Watch(_))
    }

    /// Returns whether one endpoint stands for all members, so that a new connection may reach any of them.
    pub(super) fn is_shared(&self) -> bool {
        self.protocol.is_some() && self.is_only_endpoint
    }

    /// Returns the pool of a tracked connection, which no route's attempt names.
    pub(super) fn own_pool(number: u32) -> u32 {
        4 * number + 3
    }

    /// Returns an attempt without a token.
    pub(super) fn attempt(&self, stream: StreamId, message: Message, is_urgent: bool) -> Attempt {
        let is_grpc = self.sends_as_grpc(&message);
        let is_apart = is_urgent || matches!(message, Message::Watch(_));
        Attempt {
            stream,
            member: self.endpoint,
            pool: 4 * self.index + if is_grpc { 2 } else { u32::from(is_apart) },
            generation: self.generation,
            is_grpc,
            token: Secret::default(),
            requires_leader: true,
            is_urgent,
            message,
        }
    }
}
