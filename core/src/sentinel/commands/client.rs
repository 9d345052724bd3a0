//! Client connections, and the `CLIENT` command.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::dispatch::{Answer, Refusal, any_of, ok};
use super::sentinel::integer;
use super::sessions::{array, bulk, bulks, text};
use super::table;
use super::table::Command;
use super::users::DEFAULT_USER;
use crate::parts::part;
use crate::resp::Value;
use crate::sentinel::machine::{ClientId, Millis, Sentinel};
use crate::sentinel::reports::output::Output;

const DEFAULT_MAX_CLIENTS: u32 = 10_000;

part! {
    /// The connections of clients.
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct Connections(ConnectionsFields) {
        open: BTreeMap<ClientId, Connection>,
        /// `maxclients`, if a line has set it.
        max_clients: Option<u32>,
    }
}

impl Connections {
    pub(crate) fn set_limit(&mut self, limit: u32) {
        self.edit().max_clients = Some(limit);
    }

    pub(crate) fn remove(&mut self, client: ClientId) {
        self.edit().open.remove(&client);
    }

    pub(crate) fn limit(&self) -> u32 {
        self.max_clients.unwrap_or(DEFAULT_MAX_CLIENTS)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Connection {
    /// The client's `host:port`. Empty unless the driver has reported it.
    address: String,
    name: String,
    /// The authenticated user, or `None` before authentication.
    pub(crate) user: Option<String>,
    opened_at: Millis,
    active_at: Millis,
    last_command: String,
    /// The number of upcoming replies to drop because of `CLIENT REPLY`.
    skipped_replies: u64,
    /// Whether the client has killed its own connection, which is closed after the reply.
    is_killed: bool,
}

impl Sentinel {
    /// Reports a new client connection and its `host:port`, for `CLIENT LIST`, `CLIENT KILL` and `maxclients`. Without
    /// this call, a client is registered by its first command.
    pub fn accepted(&mut self, client: ClientId, address: &str, now: Millis) {
        self.connection(client, now).address = address.into();
        if self.connections.open.len() as u64 > u64::from(self.connections.limit()) {
            self.answer(client, Err(Refusal::new("ERR max number of clients reached")));
            self.close_client(client);
        }
    }

    pub(crate) fn record_activity(&mut self, client: ClientId, now: Millis) {
        self.connection(client, now).active_at = now;
    }

    pub(crate) fn record_command(&mut self, client: ClientId, command: Command, now: Millis) {
        let last = &mut self.connection(client, now).last_command;
        last.clear();
        last.push_str(command.name);
        last.extend(command.subcommand.into_iter().flat_map(|subcommand| ["|", subcommand]));
    }

    pub(crate) fn log_in(&mut self, client: ClientId, user: String, now: Millis) {
        self.sessions.mark_authenticated(client);
        self.connection(client, now).user = Some(user);
    }

    /// Sends a reply, unless `CLIENT REPLY` drops it.
    pub(crate) fn answer(&mut self, client: ClientId, answer: Answer) {
        let value = answer.unwrap_or_else(|Refusal(text)| {
            // An error reply must be a single line.
            Value::SimpleError(text.replace(['\r', '\n'], " ").into())
        });
        let connection = self.connections.edit().open.get_mut(&client);
        let is_killed = connection.as_ref().is_some_and(|connection| connection.is_killed);
        match connection.filter(|connection| connection.skipped_replies > 0) {
            Some(connection) => connection.skipped_replies -= 1,
            None => self.push_reply(client, value),
        }
        if is_killed {
            self.close_client(client);
        }
    }

    fn connection(&mut self, client: ClientId, now: Millis) -> &mut Connection {
        // In saved states of earlier releases, only the session records authentication.
        let is_default = self.is_default_user_open()
            || self
                .sessions
                .by_client
                .get(&client)
                .is_some_and(|one| one.authenticated);
        self.connections
            .edit()
            .open
            .entry(client)
            .or_insert_with(|| Connection {
                user: is_default.then(|| DEFAULT_USER.into()),
                opened_at: now,
                active_at: now,
                ..Connection::default()
            })
    }

    pub(crate) fn close_client(&mut self, client: ClientId) {
        self.client_closed(client);
        self.push(Output::CloseClient { client });
    }

    /// Closes the matching connections, and returns their number. The caller's own is closed after its reply.
    pub(crate) fn kill_clients(&mut self, caller: ClientId, matches: impl Fn(&Self, ClientId) -> bool) -> usize {
        let clients = self.connections.open.keys().copied();
        let killed: Vec<ClientId> = clients.filter(|client| matches(self, *client)).collect();
        for &client in &killed {
            match self.connections.edit().open.get_mut(&client) {
                Some(connection) if client == caller => connection.is_killed = true,
                _ => self.close_client(client),
            }
        }
        killed.len()
    }

    /// Runs a subcommand that [`table::check`] has accepted.
    pub(crate) fn client_subcommand(
        &mut self,
        client: ClientId,
        subcommand: &str,
        args: &[&[u8]],
        now: Millis,
    ) -> Answer {
        match (subcommand, args) {
            ("setname", [name]) => self.set_client_name(client, name, now),
            ("getname", _) => {
                let name = &self.connection(client, now).name;
                Ok(if name.is_empty() { Value::Null } else { bulk(name) })
            }
            ("id", _) => Ok(Value::Integer(client.cast_signed())),
            ("info", _) => Ok(bulk(&self.client_line(client, now))),
            ("list", filter) => self.list_clients(filter, now),
            ("kill", filters) => self.kill_command(client, filters),
            ("reply", [mode]) => {
                self.connection(client, now).skipped_replies = match &mode.to_ascii_lowercase()[..] {
                    b"on" => 0,
                    b"skip" => 2,
                    b"off" => u64::MAX,
                    _ => return Err(Refusal::syntax()),
                };
                Ok(ok())
            }
            // A sentinel blocks, pauses and evicts no client, and has no keys to track.
            ("unblock", [id, ..]) => integer(id)
                .map(|_| Value::Integer(0))
                .ok_or_else(Refusal::not_an_integer),
            ("unpause", _) => Ok(ok()),
            ("no-evict", [mode]) => any_of(mode, &["on", "off"]).then(ok).ok_or_else(Refusal::syntax),
            ("tracking", [mode]) if any_of(mode, &["off"]) => Ok(ok()),
            ("getredir", _) => Ok(Value::Integer(-1)),
            ("trackinginfo", _) => {
                let fields = [
                    ("flags", bulks(["off"])),
                    ("redirect", Value::Integer(-1)),
                    ("prefixes", array([])),
                ];
                Ok(self.fields(client, fields))
            }
            ("help", _) => Ok(table::help("client")),
            _ => {
                let name = subcommand.to_ascii_uppercase();
                Err(Refusal(format!("ERR CLIENT {name} is not supported by this sentinel")))
            }
        }
    }

    /// Sets a connection's name. An empty name removes it (`clientSetName`).
    pub(crate) fn set_client_name(&mut self, client: ClientId, name: &[u8], now: Millis) -> Answer {
        if !name.iter().all(u8::is_ascii_graphic) {
            return Err(Refusal::new(
                "ERR Client names cannot contain spaces, newlines or special characters.",
            ));
        }
        self.connection(client, now).name = text(name);
        Ok(ok())
    }

    fn client_type(&self, client: ClientId) -> &'static str {
        match self
            .sessions
            .by_client
            .get(&client)
            .is_some_and(|session| session.subscriptions() > 0)
        {
            true => "pubsub",
            false => "normal",
        }
    }

    /// Returns a client's line of `CLIENT LIST`, without the socket and buffer fields, which only the driver knows.
    fn client_line(&self, client: ClientId, now: Millis) -> String {
        let Some(connection) = self.connections.open.get(&client) else {
            return String::new();
        };
        let session = self.sessions.by_client.get(&client).cloned().unwrap_or_default();
        let seconds = |since: Millis| now.saturating_sub(since) / 1_000;
        format!(
            "id={client} addr={} name={} age={} idle={} flags={} db=0 sub={} psub={} cmd={} user={} resp={}\n",
            connection.address,
            connection.name,
            seconds(connection.opened_at),
            seconds(connection.active_at),
            if session.subscriptions() > 0 { "P" } else { "N" },
            session.channels.len(),
            session.patterns.len(),
            Some(&*connection.last_command)
                .filter(|name| !name.is_empty())
                .unwrap_or("NULL"),
            connection.user.as_deref().unwrap_or(DEFAULT_USER),
            self.protocol(client).number(),
        )
    }

    fn list_clients(&self, filter: &[&[u8]], now: Millis) -> Answer {
        let all = self.connections.open.keys().copied();
        let clients: Vec<ClientId> = match filter {
            [] => all.collect(),
            [option, name] if any_of(option, &["type"]) => {
                let wanted = known_type(name)?;
                all.filter(|client| self.client_type(*client) == wanted).collect()
            }
            [option, ids @ ..] if any_of(option, &["id"]) && !ids.is_empty() => {
                let ids = ids.iter().map(|id| integer(id).map(i64::cast_unsigned));
                ids.collect::<Option<_>>()
                    .ok_or_else(|| Refusal::new("ERR Invalid client ID"))?
            }
            _ => return Err(Refusal::syntax()),
        };
        let lines = clients.into_iter().map(|client| self.client_line(client, now));
        Ok(bulk(&lines.collect::<String>()))
    }

    fn kill_command(&mut self, caller: ClientId, filters: &[&[u8]]) -> Answer {
        let is_at = |sentinel: &Self, client: ClientId, address: &str| {
            !address.is_empty() && sentinel.connections.open[&client].address == address
        };
        if let [address] = filters {
            let killed = self.kill_clients(caller, |sentinel, client| is_at(sentinel, client, &text(address)));
            return (killed > 0).then(ok).ok_or_else(|| Refusal::new("ERR No such client"));
        }
        let (mut id, mut kind, mut user, mut address, mut skips_caller) = (None, None, None, None, true);
        for pair in filters.chunks(2) {
            let [option, value] = pair else {
                return Err(Refusal::syntax());
            };
            match &option.to_ascii_lowercase()[..] {
                b"id" => {
                    let number = integer(value).filter(|id| *id > 0);
                    id = Some(number.ok_or_else(|| Refusal::new("ERR client-id should be greater than 0"))?);
                }
                b"type" => kind = Some(known_type(value)?),
                b"user" if self.user(&text(value)).is_some() => user = Some(text(value)),
                b"user" => return Err(Refusal(format!("ERR No such user '{}'", text(value)))),
                b"addr" => address = Some(text(value)),
                b"skipme" if any_of(value, &["yes", "no"]) => skips_caller = any_of(value, &["yes"]),
                _ => return Err(Refusal::syntax()),
            }
        }
        let killed = self.kill_clients(caller, |sentinel, client| {
            !(skips_caller && client == caller)
                && id.is_none_or(|id| id.cast_unsigned() == client)
                && kind.as_ref().is_none_or(|kind| kind == sentinel.client_type(client))
                && user
                    .as_ref()
                    .is_none_or(|user| user == sentinel.user_of(client).unwrap_or(DEFAULT_USER))
                && address.as_ref().is_none_or(|address| is_at(sentinel, client, address))
        });
        Ok(Value::Integer(killed as i64))
    }
}

fn known_type(name: &[u8]) -> Result<String, Refusal> {
    match any_of(name, &["normal", "pubsub", "master", "replica", "slave"]) {
        true => Ok(text(name).to_ascii_lowercase()),
        false => Err(Refusal(format!("ERR Unknown client type '{}'", text(name)))),
    }
}
