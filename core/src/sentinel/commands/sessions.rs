//! Client sessions: protocol version, authentication and subscriptions.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use crate::resp::{Bytes, Value};
use crate::sentinel::machine::{ClientId, Output, Sentinel};
use crate::sentinel::reports::events::{Event, Level};
use crate::text::glob;

/// Per-client state, kept only once it differs from the default.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Session {
    /// Whether the client has sent `HELLO 3`.
    pub(crate) resp3: bool,
    pub(crate) authenticated: bool,
    pub(crate) channels: BTreeSet<Vec<u8>>,
    pub(crate) patterns: BTreeSet<Vec<u8>>,
}

impl Session {
    pub(crate) fn subscriptions(&self) -> usize {
        self.channels.len() + self.patterns.len()
    }

    /// Returns an out-of-band message: a push in RESP3, an array in RESP2.
    pub(crate) fn push(&self, items: Vec<Value>) -> Value {
        if self.resp3 {
            Value::Push(items.into())
        } else {
            Value::Array(items.into())
        }
    }
}

impl Sentinel {
    /// Emits an event to the driver, to subscribed clients and to the notification script (`sentinelEvent`).
    pub(crate) fn publish(&mut self, event: Event) {
        let channel = event.kind.name();
        let mut messages: Vec<(ClientId, Value)> = Vec::new();
        if event.level != Level::Debug {
            for (&client, session) in &self.clients {
                if session.channels.contains(channel.as_bytes()) {
                    let parts = ["message", channel, &event.message];
                    messages.push((client, session.push(parts.map(bulk).into())));
                }
                for pattern in session
                    .patterns
                    .iter()
                    .filter(|pattern| glob(pattern, channel.as_bytes()))
                {
                    let pattern = Value::BulkString(Bytes::from(&pattern[..]));
                    let parts = [bulk("pmessage"), pattern, bulk(channel), bulk(&event.message)];
                    messages.push((client, session.push(parts.into())));
                }
            }
        }
        self.notify(&event);
        self.push(Output::Event(event));
        for (client, value) in messages {
            self.push_reply(client, value);
        }
    }
}

pub(crate) fn bulk(text: &str) -> Value {
    Value::BulkString(text.into())
}

pub(crate) fn array(items: impl IntoIterator<Item = Value>) -> Value {
    Value::Array(items.into_iter().collect())
}

pub(crate) fn bulks(texts: impl IntoIterator<Item: AsRef<str>>) -> Value {
    array(texts.into_iter().map(|text| bulk(text.as_ref())))
}

pub(crate) fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}
