//! Runs a [`Proxy`] as a client process.

use alloc::collections::BTreeSet;

use quorate::revision::proxy::{Config, Output, Proxy};
use quorate::revision::{Ask, Reply};

use crate::base::network::{Address, ConnectionIds};
use crate::base::time::MILLISECOND;
use crate::etcd::keys::send;
use crate::etcd::payload::{Body, Payload};
use crate::scene::Context;
use crate::scene::effects::Effects;

/// The number of stream IDs reserved for each start of the proxy.
const STREAMS: u64 = 1 << 22;

#[derive(Clone, Debug)]
pub(super) struct Relay {
    pub(super) proxy: Proxy,
    /// Added to the proxy's stream IDs to get the world's.
    first: u64,
    /// The streams on which clients watch.
    pub(super) watches: BTreeSet<u64>,
}

impl Relay {
    pub(super) fn new(members: u64, connection_ids: &mut ConnectionIds, context: Context<'_>) -> Self {
        let mut config = Config::new(members as u32);
        config.timeout_ms = context.config.timeout / MILLISECOND;
        let first = connection_ids.last;
        connection_ids.last += STREAMS;
        Self {
            proxy: Proxy::new(config),
            first,
            watches: BTreeSet::new(),
        }
    }

    pub(super) fn receive(&mut self, Payload { stream, body }: Payload, now: u64, effects: &mut Effects) {
        if ConnectionIds::owner(stream) == ConnectionIds::owner(self.first) {
            return self
                .proxy
                .reply(stream.wrapping_sub(self.first), body.into_reply(), now);
        }
        let ask = match body {
            Body::Call(request) => Ask::Call(request),
            Body::Watch { request, .. } => {
                self.watches.insert(stream);
                Ask::Watch(request)
            }
            Body::Progress if self.watches.contains(&stream) => Ask::Progress,
            Body::Progress => return send(ConnectionIds::owner(stream), stream, Body::End, effects),
            _ => {
                self.watches.remove(&stream);
                Ask::Close
            }
        };
        self.proxy.ask(stream, "", ask, now);
    }

    pub(super) fn drive(&mut self, effects: &mut Effects) {
        while let Some(output) = self.proxy.poll() {
            match output {
                Output::Ask {
                    member, stream, ask, ..
                } => {
                    send(
                        Address::Node(u64::from(member) + 1),
                        self.first + stream,
                        Body::from_ask(ask, true),
                        effects,
                    );
                }
                Output::Reply { stream, reply } => {
                    let body = match reply {
                        Reply::Answer(answer) => Body::Response(answer),
                        Reply::News(response) => Body::WatchResponse(response),
                        _ => {
                            self.watches.remove(&stream);
                            Body::End
                        }
                    };
                    send(ConnectionIds::owner(stream), stream, body, effects);
                }
            }
        }
    }
}
