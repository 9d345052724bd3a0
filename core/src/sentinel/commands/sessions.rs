//! Client sessions: protocol version, authentication and subscriptions.

use alloc::collections::BTreeMap;
use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use crate::parts::part;
use crate::resp::{Bytes, Value};
use crate::sentinel::machine::{ClientId, Sentinel};
use crate::sentinel::reports::events::{Event, Level};
use crate::sentinel::reports::output::Output;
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

part! {
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct Sessions(SessionsFields) {
        by_client: BTreeMap<ClientId, Session>,
    }
}

impl Sessions {
    pub(crate) fn set_resp3(&mut self, client: ClientId, resp3: bool) {
        self.of(client).resp3 = resp3;
    }

    pub(crate) fn mark_authenticated(&mut self, client: ClientId) {
        self.of(client).authenticated = true;
    }

    pub(crate) fn remove(&mut self, client: ClientId) {
        self.edit().by_client.remove(&client);
    }

    fn of(&mut self, client: ClientId) -> &mut Session {
        self.edit().by_client.entry(client).or_default()
    }
}

impl Sentinel {
    pub(crate) fn subscribe(&mut self, client: ClientId, command: &str, channels: &[&[u8]]) {
        for channel in channels {
            self.change_subscription(client, command, Some(channel), |session| {
                let set = if command == "subscribe" {
                    &mut session.channels
                } else {
                    &mut session.patterns
                };
                set.insert((*channel).to_vec());
            });
        }
    }

    pub(crate) fn unsubscribe(&mut self, client: ClientId, command: &str, channels: &[&[u8]]) {
        let set = |session: &mut Session| match command {
            "unsubscribe" => core::mem::take(&mut session.channels),
            _ => core::mem::take(&mut session.patterns),
        };
        let known = self
            .sessions
            .by_client
            .get(&client)
            .cloned()
            .map(|mut session| set(&mut session))
            .unwrap_or_default();
        let channels: Vec<Vec<u8>> = match channels {
            [] => known.into_iter().collect(),
            _ => channels.iter().map(|channel| channel.to_vec()).collect(),
        };
        if channels.is_empty() {
            self.change_subscription(client, command, None, |_| {});
        }
        for channel in channels {
            self.change_subscription(client, command, Some(&channel), |session| {
                let set = if command == "unsubscribe" {
                    &mut session.channels
                } else {
                    &mut session.patterns
                };
                set.remove(&channel);
            });
        }
    }

    fn change_subscription(
        &mut self,
        client: ClientId,
        command: &str,
        channel: Option<&[u8]>,
        change: impl FnOnce(&mut Session),
    ) {
        let session = self.sessions.of(client);
        change(session);
        let count = i64::try_from(session.subscriptions()).unwrap_or(i64::MAX);
        let channel = channel.map_or(Value::Null, |channel| Value::BulkString(channel.into()));
        let value = session.push(Vec::from([bulk(command), channel, Value::Integer(count)]));
        self.push_reply(client, value);
    }

    /// Emits an event to the driver, to subscribed clients and to the notification script (`sentinelEvent`).
    pub(crate) fn publish(&mut self, event: Event) {
        let channel = event.kind.name();
        let mut messages: Vec<(ClientId, Value)> = Vec::new();
        if event.level != Level::Debug {
            for (&client, session) in &self.sessions.by_client {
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
