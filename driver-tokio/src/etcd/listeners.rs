//! Passes the client's events to `tracing`, with the target `quorate`, and to its streams of events.

use quorate::revision::cluster::{Event, Level};
use tokio::sync::broadcast;

/// The number of events that wait for a stream's reader.
pub(super) const MAX_UNREAD: usize = 1_024;

/// A stream of a client's events, from [`Etcd::events`](super::Etcd::events). If its reader is over 1,024 events behind,
/// the oldest are dropped.
#[derive(Debug)]
pub struct Events(pub(super) broadcast::Receiver<Event>);

impl Events {
    /// Returns the next event, or `None` once the client is dropped.
    pub async fn next(&mut self) -> Option<Event> {
        loop {
            match self.0.recv().await {
                Err(broadcast::error::RecvError::Lagged(_)) => {}
                received => return received.ok(),
            }
        }
    }
}

pub(super) fn trace(event: &Event) {
    // A `tracing` event's level must be a constant.
    macro_rules! trace_at {
        ($level:ident) => {
            tracing::event!(
                target: "quorate",
                tracing::Level::$level,
                kind = event.kind.as_str(),
                endpoint = event.endpoint.as_deref(),
                name = event.name.as_deref(),
                lease = event.lease,
                cause = event.cause.as_deref(),
                "{event}"
            )
        };
    }
    match event.level {
        Level::Debug => trace_at!(DEBUG),
        Level::Info => trace_at!(INFO),
        Level::Warning => trace_at!(WARN),
    }
}
