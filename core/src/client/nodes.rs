//! Commands for a chosen server, and the list of servers to choose from.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::ToString;
use alloc::vec::Vec;

use super::connection::Purpose;
use super::error::Error;
use super::machine::{Client, Queued};
use super::queue::PendingRequest;
use crate::cluster::{Address, NodeRole, SlotMap, Waits};
use crate::resp::{Value, View, with_slices, write_command};

/// A selection of a deployment's data servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Nodes {
    /// The primaries and their replicas.
    All,
    /// A cluster's primaries that serve slots, or else the one server that gets the writes.
    Primaries,
    /// The replicas of those.
    Replicas,
}

impl Nodes {
    /// Parses `all`, `primaries` or `replicas`.
    pub fn parse(name: &str) -> Option<Self> {
        match name {
            "all" => Some(Self::All),
            "primaries" => Some(Self::Primaries),
            "replicas" => Some(Self::Replicas),
            _ => None,
        }
    }

    fn includes(self, role: NodeRole) -> bool {
        self == Self::All || (self == Self::Primaries) == (role == NodeRole::Primary)
    }
}

/// The pending requests for a list of servers, each with the server that has answered, or else the first configured one.
pub(super) type NodeLists = BTreeMap<u64, (Nodes, Address)>;

/// Returns the servers in a reply to `ROLE` from `server`, which comes first.
fn servers_in_role(reply: &View<'_>, server: Address) -> Vec<(Address, NodeRole)> {
    let replica = |entry: View<'_>| {
        let mut words = entry.items().map(|word| core::str::from_utf8(word.as_bytes()?).ok());
        let address = Address::new(words.next()??, words.next()??.parse().ok()?);
        Some((address, NodeRole::Replica))
    };
    let replicas = reply.items().nth(2).into_iter().flat_map(|list| list.items());
    let first = [(server, NodeRole::Primary)].into_iter();
    first.chain(replicas.filter_map(replica)).collect()
}

/// Returns the reply to a request for a list of servers, given the server's reply to its query.
pub(super) fn list_nodes(reply: &View<'_>, (nodes, server): (Nodes, Address), is_cluster: bool) -> Value {
    let servers = match is_cluster {
        _ if reply.is_error() => return reply.to_value(),
        true => {
            let Ok(map) = SlotMap::from_slots(*reply, &server) else {
                return Value::SimpleError("ERR the reply to CLUSTER SLOTS is not a slot map".into());
            };
            let known = map.nodes().iter();
            known
                .filter_map(|node| Some((node.address.clone()?, node.role)))
                .collect()
        }
        false => servers_in_role(reply, server),
    };
    let selected = servers.into_iter().filter(|(_, role)| nodes.includes(*role));
    let sorted: BTreeSet<Address> = selected.map(|(address, _)| address).collect();
    Value::Array(sorted.iter().map(|address| Value::bulk(address.to_string())).collect())
}

impl Client {
    /// Asks for the current servers, and returns the request ID. The reply is a sorted array of addresses for
    /// [`submit_to`](Self::submit_to), or a server's error. Outside a cluster, listing replicas needs permission to run
    /// `ROLE`. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::Full`], [`Error::NoServers`].
    pub fn submit_nodes(&mut self, nodes: Nodes, now: u64) -> Result<u64, Error> {
        self.now = now;
        let argv: &[&[u8]] = match nodes {
            _ if self.cluster.is_some() => &[b"CLUSTER", b"SLOTS"],
            Nodes::Primaries => &[b"PING"],
            _ => &[b"ROLE"],
        };
        let traits = self.check(argv)?;
        let pending = PendingRequest {
            is_idempotent: true,
            ..self.new_request(Some(0)).with_traits(&traits)
        };
        self.enqueue(pending, &traits, argv, Some(self.shared))?;
        let first = self.config.servers.first().clone();
        self.node_lists.insert(pending.request, (nodes, first));
        // The node that got the query may hang. A refresh moves on to the next.
        self.refresh_map();
        self.poll_router();
        Ok(pending.request)
    }

    /// Answers the pending requests for a list of servers with the decoder's last reply, which is a slot map.
    pub(super) fn answer_node_lists(&mut self, index: usize) {
        for request in self.node_lists.keys().copied().collect::<Vec<_>>() {
            if self.cancel_routed(request)
                && let Some((_, server)) = self.node_lists.get_mut(&request)
                && let Some(reply) = self.connections[index].socket.decoder.last().next()
            {
                server.clone_from(&self.connections[index].address);
                self.outputs.push_back(Queued::Reply(request, reply.raw().to_vec()));
            }
        }
    }

    /// Submits a command to one server, given as `host:port` with the address that it announces, and returns the
    /// request ID. The reply is that server's own: redirects and `LOADING` are not retried, and the request fails as
    /// soon as a connection attempt does. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::InvalidNode`], [`Error::BlocksNode`]; otherwise the same as for [`submit`](Self::submit).
    pub fn submit_to<A: AsRef<[u8]>>(&mut self, node: &str, argv: &[A], now: u64) -> Result<u64, Error> {
        self.now = now;
        let address = match self.config.servers.first() {
            socket if socket.is_path() && socket.host == node => socket.clone(),
            _ => Address::parse(node)
                .filter(|address| !address.host.is_empty() && address.port > 0)
                .ok_or(Error::InvalidNode)?,
        };
        with_slices(argv, |argv| {
            let traits = self.check(argv)?;
            if traits.waits != Waits::No {
                return Err(Error::blocks_node(traits.name));
            }
            self.invalidate_written(argv);
            let pending = self.new_request(Some(0)).with_traits(&traits);
            let existing = self.find(|other| other.purpose == Purpose::Direct && other.address == address);
            let index = existing.unwrap_or_else(|| self.add_connection(Purpose::Direct, address));
            self.push(index, pending, |buffer| write_command(argv, buffer));
            Ok(pending.request)
        })
    }
}
