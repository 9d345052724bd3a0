//! A route is one way to a member: an endpoint, a protocol, and the driver's connections for them.
//!
//! An endpoint may be a balancer or a name with several addresses, so that a new connection reaches another member.
//! Over gRPC, a route's checks, calls and watches share one connection, and so a check vouches for all of them.

use super::message::{Attempt, Message, Secret};
use crate::etcd::api::StreamId;

/// The shortest life of a route's connections in milliseconds. An election would otherwise cause a flood of handshakes.
const MIN_LIFE_MS: u64 = 1_000;

/// How a client talks to its members.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum Protocol {
    /// gRPC, or the JSON gateway at an endpoint that does not speak gRPC.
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
    /// The number of further checks over gRPC that may fail before the gateway is tried.
    pub(super) grpc_credit: u8,
    is_only_endpoint: bool,
}

impl Route {
    pub(super) fn new(index: usize, endpoints: usize, protocol: Option<Protocol>) -> Self {
        Self {
            index: index as u32,
            endpoint: (index % endpoints) as u32,
            protocol,
            generation: (index / endpoints) as u32,
            is_grpc: matches!(protocol, Some(Protocol::Auto | Protocol::Grpc)),
            is_only_endpoint: endpoints == 1,
            ..Self::default()
        }
    }

    /// Returns the route to the same endpoint's gateway, whose index is higher by `offset`.
    pub(super) fn into_fallback(mut self, offset: usize) -> Self {
        self.index += offset as u32;
        self.is_grpc = false;
        self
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

    pub(super) fn is_automatic(&self) -> bool {
        self.protocol == Some(Protocol::Auto)
    }

    /// Returns the likely mistake if connections end before etcd has ever answered.
    pub(super) fn hint(&self) -> &'static str {
        match self.protocol {
            None => "",
            Some(Protocol::Auto) => " (check the port, and whether it needs http:// or https://)",
            Some(Protocol::Json) => {
                " (check the scheme; with --listen-client-http-urls, the usual port speaks only gRPC)"
            }
            Some(Protocol::Grpc) => " (check the scheme, and that this port speaks gRPC)",
        }
    }

    /// Returns whether a message goes over gRPC. Only the gateway can serve a path that has no known method.
    fn sends_as_grpc(&self, message: &Message) -> bool {
        match message {
            #[cfg(feature = "grpc")]
            Message::Raw { path, .. } if self.is_automatic() => self.is_grpc && super::http::has_grpc_method(path),
            _ => self.is_grpc,
        }
    }

    /// Returns whether a message takes one of the [`Connections`](super::connections::Connections).
    pub(super) fn tracks_connection(&self, message: &Message) -> bool {
        self.protocol.is_some() && !self.sends_as_grpc(message) && !matches!(message, Message::Watch(_))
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
