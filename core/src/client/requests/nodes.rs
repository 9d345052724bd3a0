//! Commands for a chosen server, and the list of servers to choose from.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::ToString;
use alloc::vec::Vec;

use crate::cluster::{Address, NodeRole, SlotMap};
use crate::resp::{Value, View};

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

/// The pending requests for a list of servers, each with the server that has answered, or else the first configured
/// one.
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
pub(crate) fn list_nodes(reply: &View<'_>, (nodes, server): (Nodes, Address), is_cluster: bool) -> Value {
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
