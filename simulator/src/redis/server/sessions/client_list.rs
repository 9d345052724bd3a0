//! `CLIENT INFO`, `CLIENT LIST` and `CLIENT KILL` for guests. They see all connections, including those of sentinels
//! and replicas.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::resp::Value;

use super::clients::{Client, ClientType, client_id};
use super::session::{CommandContext, Session};
use crate::base::network::Address;
use crate::base::time::{SECOND, Time};
use crate::redis::keyspace::{CommandResult, count, int, is};
use crate::redis::server::commands::errors::{SYNTAX, shown};
use crate::redis::server::{Peer, Process, Redis};
use crate::redis::{SERVER_PORT, host, host_of, ok, text};

/// One connection of a server.
struct Connection<'a> {
    number: u64,
    kind: ClientType,
    /// The peer's address and the server's.
    address: String,
    local_address: String,
    client: &'a Client,
    session: Option<&'a Session>,
}

/// The conditions of `CLIENT KILL`.
#[derive(Default)]
struct Filter<'a> {
    id: Option<i64>,
    kind: Option<ClientType>,
    address: Option<&'a [u8]>,
    local_address: Option<&'a [u8]>,
    user: Option<&'a [u8]>,
    includes_caller: bool,
}

impl CommandContext<'_, '_> {
    pub(super) fn client_info(&self) -> CommandResult {
        let process = self.redis.running()?;
        let peer = process.peers.get(&self.connection);
        Ok(self.lines(peer.map(|peer| self.inbound(process, self.connection, peer)).iter()))
    }

    pub(super) fn list_clients(&self, args: &[&[u8]]) -> CommandResult {
        let all = self.connections()?;
        match args {
            [] => Ok(self.lines(all.iter())),
            [option, name] if is(option, "type") => {
                let kind = ClientType::parse(name)?;
                Ok(self.lines(all.iter().filter(|connection| connection.kind == kind)))
            }
            [option, ids @ ..] if is(option, "id") && !ids.is_empty() => {
                let ids: Result<Vec<i64>, _> = ids.iter().map(|id| int(id)).collect();
                let find = |id| all.iter().find(|connection| client_id(connection.number) == id);
                Ok(self.lines(ids.or(Err("ERR Invalid client ID"))?.into_iter().filter_map(find)))
            }
            _ => Err(SYNTAX.into()),
        }
    }

    pub(super) fn kill_clients(&mut self, args: &[&[u8]]) -> CommandResult {
        let filter = Filter::parse(args, self.redis)?;
        let all = self.connections()?;
        let matching = all.iter().filter(|connection| filter.matches(connection));
        let mut numbers = Vec::from_iter(matching.map(|connection| connection.number));
        numbers.retain(|number| filter.includes_caller || *number != self.connection);
        for &number in &numbers {
            match number == self.connection {
                true => self.quits = true,
                false => self.redis.disconnect(number, self.now, self.effects),
            }
        }
        match (args, numbers.len()) {
            ([_], 0) => Err("ERR No such client".into()),
            ([_], _) => Ok(ok()),
            (_, killed) => Ok(count(killed)),
        }
    }

    fn connections(&self) -> Result<Vec<Connection<'_>>, &'static str> {
        let process = self.redis.running()?;
        let link = if process.server.link_is_up() {
            process.link
        } else {
            None
        };
        let master = link.map(|link| Connection {
            number: link.connection,
            kind: ClientType::Master,
            address: format!("{}:{SERVER_PORT}", host(link.node)),
            local_address: client_address(Address::Node(self.redis.id), link.connection),
            client: &process.link_client,
            session: None,
        });
        let inbound = process.peers.iter();
        let inbound = inbound.map(|(number, peer)| self.inbound(process, *number, peer));
        let mut all = Vec::from_iter(inbound.chain(master));
        all.sort_by_key(|connection| connection.client.connected_at);
        Ok(all)
    }

    fn inbound<'a>(&'a self, process: &'a Process, number: u64, peer: &'a Peer) -> Connection<'a> {
        let own = (number == self.connection).then_some(&self.session);
        let session = own.or_else(|| process.guests.get(&number));
        Connection {
            number,
            kind: peer.kind(session),
            address: client_address(peer.address, number),
            local_address: format!("{}:{SERVER_PORT}", host(self.redis.id)),
            client: &peer.client,
            session,
        }
    }

    fn lines<'a>(&self, connections: impl Iterator<Item = &'a Connection<'a>>) -> Value {
        let lines = connections.map(|connection| connection.line(self.now));
        Value::Verbatim {
            format: *b"txt",
            data: String::from_iter(lines).into(),
        }
    }
}

impl Peer {
    pub(crate) fn kind(&self, session: Option<&Session>) -> ClientType {
        if self.requests.is_some() {
            ClientType::Replica
        } else if self.subscribed || session.is_some_and(Session::is_subscriber) {
            ClientType::Pubsub
        } else {
            ClientType::Normal
        }
    }
}

impl Connection<'_> {
    /// Returns the line for `CLIENT LIST`. A simulated server has no buffers, so their sizes are 0.
    fn line(&self, now: Time) -> String {
        let (client, new) = (self.client, Session::default());
        let session = self.session.unwrap_or(&new);
        let [mut channels, patterns, shard_channels] = session.subscribed.each_ref().map(|names| names.len());
        channels += usize::from(self.session.is_none() && self.kind == ClientType::Pubsub);
        format!(
            "id={id} addr={} laddr={} fd={} name={} age={} idle={} flags={} db={} sub={channels} psub={patterns} \
             ssub={shard_channels} multi={} qbuf=0 qbuf-free=0 argv-mem=0 multi-mem=0 rbs=0 rbp=0 obl=0 oll=0 omem=0 \
             tot-mem=0 events=r cmd={} user={} redir=-1 resp={}\n",
            self.address,
            self.local_address,
            self.number as u16,
            text(self.session.map_or(&client.name, |session| &session.name)),
            (now - client.connected_at) / SECOND,
            (now - client.active_at) / SECOND,
            self.flags(session),
            session.database,
            session.queued.as_ref().map_or(-1, |(queued, _)| queued.len() as i64),
            client.last_command.unwrap_or("NULL"),
            text(client.user_name()),
            2 + u8::from(session.resp3),
            id = client_id(self.number),
        )
    }

    fn flags(&self, session: &Session) -> String {
        let flags = [
            ('S', self.kind == ClientType::Replica),
            ('M', self.kind == ClientType::Master),
            ('P', self.kind == ClientType::Pubsub),
            ('x', session.queued.is_some()),
            ('b', session.blocked.is_some()),
            ('d', session.is_touched),
            ('r', session.readonly),
            ('e', self.client.no_evict),
        ];
        let letters = String::from_iter(flags.iter().filter(|(_, is_set)| *is_set).map(|(letter, _)| letter));
        if letters.is_empty() { "N".into() } else { letters }
    }
}

impl<'a> Filter<'a> {
    fn parse(args: &[&'a [u8]], redis: &Redis) -> Result<Self, String> {
        let mut filter = Self::default();
        if let [address] = args {
            filter.address = Some(*address);
            filter.includes_caller = true;
            return Ok(filter);
        }
        for pair in args.chunks(2) {
            let &[name, value] = pair else {
                return Err(SYNTAX.into());
            };
            match &name.to_ascii_lowercase()[..] {
                b"id" => {
                    let id = int(value).ok().filter(|id| *id > 0);
                    filter.id = Some(id.ok_or("ERR client-id should be greater than 0")?);
                }
                b"type" => filter.kind = Some(ClientType::parse(value)?),
                b"addr" => filter.address = Some(value),
                b"laddr" => filter.local_address = Some(value),
                b"user" if redis.user(value).is_some() => filter.user = Some(value),
                b"user" => return Err(format!("ERR No such user '{}'", shown(value))),
                b"skipme" if is(value, "yes") || is(value, "no") => filter.includes_caller = is(value, "no"),
                _ => return Err(SYNTAX.into()),
            }
        }
        Ok(filter)
    }

    fn matches(&self, connection: &Connection<'_>) -> bool {
        self.id.is_none_or(|id| id == client_id(connection.number))
            && self.user.is_none_or(|user| user == connection.client.user_name())
            && self.kind.is_none_or(|kind| kind == connection.kind)
            && self.address.is_none_or(|it| it == connection.address.as_bytes())
            && (self.local_address).is_none_or(|it| it == connection.local_address.as_bytes())
    }
}

/// Returns the address of the side that opened a connection. Its port is in Linux's ephemeral range.
pub(crate) fn client_address(opener: Address, connection: u64) -> String {
    format!("{}:{}", host_of(opener), 32_768 + connection as u32 % 28_232)
}
