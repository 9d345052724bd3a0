//! Parses `CLUSTER SLOTS` and `CLUSTER SHARDS`, in RESP2 or RESP3.

use alloc::borrow::Cow;
use alloc::collections::BTreeMap;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use foldhash::fast::FixedState;
use hashbrown::HashMap;
use hashbrown::hash_map::Entry;

use super::error::{Location, TopologyError};
use super::value::Reply;
use crate::cluster::SLOTS;
use crate::cluster::address::{Address, port_or};
use crate::cluster::map::{ClusterNode, Health, NodeRole, Shard, SlotMap};
use crate::text::number;

impl SlotMap {
    /// Parses the reply to `CLUSTER SLOTS`. `asked` is the address of the queried node. It replaces empty hosts and
    /// ports of 0.
    ///
    /// Ranges with the same primary become one shard. The server omits failed replicas from this reply.
    ///
    /// # Errors
    /// [`TopologyError`] if the reply is an error, is malformed, or gives a slot to two shards.
    pub fn from_slots<'a>(reply: impl Reply<'a>, asked: &Address) -> Result<Self, TopologyError> {
        let (mut map, mut known) = (Self::new(), Known::default());
        let top = Location::Reply;
        for (index, range) in elements(reply, &top)?.enumerate() {
            let here = Location::Item(&top, index);
            let mut nodes = elements(range, &here)?;
            let (Some(first), Some(last)) = (nodes.next(), nodes.next()) else {
                return Err(unexpected(range, "a first slot, a last slot and nodes", &here));
            };
            let (first, last) = (
                slot(first, &Location::Item(&here, 0))?,
                slot(last, &Location::Item(&here, 1))?,
            );
            if first > last {
                return Err(here.expected("a range of slots", alloc::format!("{first} to {last}")));
            }
            let mut members = Vec::new();
            for (index, node) in nodes.enumerate() {
                let role = if index == 0 {
                    NodeRole::Primary
                } else {
                    NodeRole::Replica
                };
                let node = slots_node(node, role, asked, &Location::Item(&here, index + 2))?;
                members.push(known.node(&mut map, node)?);
            }
            let shard = known.shard(&mut map, &members)?;
            claim(&mut map, first, last, shard, &here)?;
        }
        Ok(map)
    }

    /// Parses the reply to `CLUSTER SHARDS` (Redis 7.0). `asked` is the address of the queried node. It replaces
    /// missing hosts and ports. If it has a TLS port, the TLS ports of all nodes are used.
    ///
    /// The reply includes failed nodes and shards without slots. If a shard lists two primaries, the one that has not
    /// failed is used: the other has not rejoined yet.
    ///
    /// # Errors
    /// [`TopologyError`] if the reply is an error, is malformed, or gives a slot to two shards.
    pub fn from_shards<'a>(reply: impl Reply<'a>, asked: &Address) -> Result<Self, TopologyError> {
        let mut map = Self::new();
        let top = Location::Reply;
        for (index, shard) in elements(reply, &top)?.enumerate() {
            let here = Location::Item(&top, index);
            let (mut slots, mut found) = (Vec::new(), Shard::default());
            for (name, value) in fields(shard, &here)? {
                let here = Location::Field(&here, &name);
                match &*name {
                    b"slots" => slots = ranges(value, &here)?,
                    b"nodes" => {
                        for (index, node) in elements(value, &here)?.enumerate() {
                            let node = shards_node(node, asked, &Location::Item(&here, index))?;
                            join(&mut map, &mut found, node)?;
                        }
                    }
                    _ => {}
                }
            }
            let shard = map.add_shard(found).ok_or(TopologyError::TooManyNodes)?;
            for (first, last) in slots {
                claim(&mut map, first, last, shard, &Location::Field(&here, b"slots"))?;
            }
        }
        prefer_tls_if_asked(&mut map, asked);
        Ok(map)
    }
}

/// Assigns the slots `first..=last` to a shard. Fails if another shard has claimed one of them.
pub(super) fn claim(
    map: &mut SlotMap,
    first: u16,
    last: u16,
    shard: u16,
    here: &Location<'_>,
) -> Result<(), TopologyError> {
    if first > last {
        return Err(here.expected("a range of slots", alloc::format!("{first} to {last}")));
    }
    match map.claim(first, last, shard) {
        Some(slot) => Err(TopologyError::SlotTwice {
            place: here.text(),
            slot,
        }),
        None => Ok(()),
    }
}

/// Node indices by name.
pub(super) type NodeIndices = HashMap<String, u16, FixedState>;

/// The nodes and shards seen so far. `CLUSTER SLOTS` repeats a shard's nodes for each of its ranges.
#[derive(Default)]
struct Known {
    nodes: NodeIndices,
    /// Shard indices by the primary's node index.
    shards: BTreeMap<u16, u16>,
}

impl Known {
    fn node(&mut self, map: &mut SlotMap, node: ClusterNode) -> Result<u16, TopologyError> {
        let name = node.name();
        let add = || map.add_node(node).ok_or(TopologyError::TooManyNodes);
        if name.is_empty() {
            return add();
        }
        match self.nodes.entry(name) {
            Entry::Occupied(known) => Ok(*known.get()),
            Entry::Vacant(new) => Ok(*new.insert(add()?)),
        }
    }

    /// Returns the index of the shard whose primary is `nodes[0]`, creating it if needed. Adds the other nodes as
    /// replicas.
    fn shard(&mut self, map: &mut SlotMap, nodes: &[u16]) -> Result<u16, TopologyError> {
        let primary = nodes.first().copied();
        let index = match primary.and_then(|primary| self.shards.get(&primary)) {
            Some(index) => *index,
            None => {
                let shard = Shard {
                    primary,
                    replicas: Vec::new(),
                };
                let index = map.add_shard(shard).ok_or(TopologyError::TooManyNodes)?;
                self.shards.extend(primary.map(|primary| (primary, index)));
                index
            }
        };
        if let Some(shard) = map.shard_mut(index) {
            for &replica in nodes.iter().skip(1) {
                if !shard.replicas.contains(&replica) {
                    shard.replicas.push(replica);
                }
            }
        }
        Ok(index)
    }
}

/// Adds a node to a shard. A node with the primary role becomes the primary, unless the shard has one that is at least
/// as healthy.
pub(super) fn join(map: &mut SlotMap, shard: &mut Shard, node: ClusterNode) -> Result<u16, TopologyError> {
    let (role, health) = (node.role, node.health);
    let index = map.add_node(node).ok_or(TopologyError::TooManyNodes)?;
    let before = shard.primary;
    let better = before.is_none_or(|before| map.node(before).is_some_and(|before| health < before.health));
    if role == NodeRole::Primary && better {
        shard.primary = Some(index);
        shard.replicas.extend(before);
    } else {
        shard.replicas.push(index);
    }
    Ok(index)
}

/// Parses `[endpoint, port, id, metadata]`. Servers before 4.0 send two elements, and those before 7.0 three.
fn slots_node<'a>(
    value: impl Reply<'a>,
    role: NodeRole,
    asked: &Address,
    here: &Location<'_>,
) -> Result<ClusterNode, TopologyError> {
    let mut parts = elements(value, here)?;
    let (Some(endpoint), Some(port)) = (parts.next(), parts.next()) else {
        return Err(unexpected(value, "an endpoint and a port", here));
    };
    let port = port_of(port, &Location::Item(here, 1))?;
    let host = match endpoint.is_null() {
        true => Cow::Borrowed(asked.host.as_str()),
        false => text(endpoint, &Location::Item(here, 0))?,
    };
    let id = match parts.next() {
        Some(id) => text(id, &Location::Item(here, 2))?,
        None => "".into(),
    };
    let mut node = ClusterNode::new(id, usable(&host, port, asked), role);
    if let Some(metadata) = parts.next().filter(|metadata| !metadata.is_null()) {
        let here = Location::Item(here, 3);
        for (name, value) in fields(metadata, &here)? {
            let here = Location::Field(&here, &name);
            match &*name {
                b"ip" => node.ip = Some(text(value, &here)?.into()),
                b"hostname" => node.hostname = Some(text(value, &here)?.into()),
                b"availability-zone" => node.zone = Some(text(value, &here)?.into()),
                _ => {}
            }
        }
    }
    Ok(node)
}

fn shards_node<'a>(value: impl Reply<'a>, asked: &Address, here: &Location<'_>) -> Result<ClusterNode, TopologyError> {
    let (mut endpoint, mut plain, mut tls) = (Cow::Borrowed(""), None, None);
    let mut node = ClusterNode::new("", None, NodeRole::Replica);
    for (name, value) in fields(value, here)? {
        let here = Location::Field(here, &name);
        match &*name {
            b"id" => node.id = text(value, &here)?.into(),
            b"port" => plain = Some(port_of(value, &here)?),
            b"tls-port" => tls = Some(port_of(value, &here)?),
            // Some servers send null for an unknown name.
            b"endpoint" if !value.is_null() => endpoint = text(value, &here)?,
            b"ip" if !value.is_null() => node.ip = non_empty(text(value, &here)?),
            b"hostname" if !value.is_null() => node.hostname = non_empty(text(value, &here)?),
            b"availability-zone" if !value.is_null() => node.zone = non_empty(text(value, &here)?),
            b"role" => {
                node.role = match value.bytes().as_deref() {
                    Some(b"master" | b"primary") => NodeRole::Primary,
                    Some(b"replica" | b"slave") => NodeRole::Replica,
                    _ => return Err(unexpected(value, "master or replica", &here)),
                }
            }
            b"health" => {
                // The server sends `fail`, though its documentation has `failed`.
                node.health = match value.bytes().as_deref() {
                    Some(b"online") => Health::Online,
                    Some(b"loading") => Health::Loading,
                    Some(b"fail" | b"failed") => Health::Failed,
                    _ => return Err(unexpected(value, "online, loading or fail", &here)),
                }
            }
            b"replication-offset" => {
                let offset = integer(value, &here)?;
                node.replication_offset = u64::try_from(offset).ok();
            }
            _ => {}
        }
    }
    // The endpoint is the server's preference for clients. Next comes the host name, then the IP address.
    let host = [Some(&*endpoint), node.hostname.as_deref(), node.ip.as_deref()];
    let host = host.into_iter().flatten().find(|host| !host.is_empty()).unwrap_or("");
    node.address = usable(host, plain.or(tls).unwrap_or(0), asked);
    node.tls_port = tls.filter(|_| plain.is_some());
    Ok(node)
}

/// Switches all addresses to TLS ports if `asked` has one. `CLUSTER SLOTS` and `NODES` report the kind of port that the
/// client connected to, but `CLUSTER SHARDS` reports both (`addNodeDetailsToShardReply`).
fn prefer_tls_if_asked(map: &mut SlotMap, asked: &Address) {
    let is_plain = |node: &ClusterNode| node.address.as_ref().is_some_and(|address| address.port == asked.port);
    let is_tls = |node: &ClusterNode| node.tls_port == Some(asked.port);
    if map.nodes().iter().any(is_plain) || !map.nodes().iter().any(is_tls) {
        return;
    }
    for index in 0..map.nodes().len() {
        let node = u16::try_from(index).ok().and_then(|index| map.node_mut(index));
        if let Some(ClusterNode {
            address: Some(address),
            tls_port: Some(port),
            ..
        }) = node
        {
            address.port = *port;
        }
    }
}

/// Returns the address if it is usable. The host `?` means unknown, and an empty host means the queried host.
fn usable(host: &str, port: u16, asked: &Address) -> Option<Address> {
    let port = port_or(port, host, asked.port);
    (host != "?" && port != 0).then(|| Address::new(host, port).or_host(&asked.host))
}

fn non_empty(text: Cow<'_, str>) -> Option<String> {
    (!text.is_empty()).then(|| text.into_owned())
}

// ---- reading values

#[cold]
fn unexpected<'a>(found: impl Reply<'a>, expected: &'static str, here: &Location<'_>) -> TopologyError {
    here.expected(expected, found.to_string())
}

fn elements<'a, R: Reply<'a>>(value: R, here: &Location<'_>) -> Result<impl Iterator<Item = R>, TopologyError> {
    if value.is_error() {
        let message = value.bytes().unwrap_or_default();
        return Err(TopologyError::Refused(String::from_utf8_lossy(&message).into_owned()));
    }
    value.elements().ok_or_else(|| unexpected(value, "an array", here))
}

/// Returns the fields of a map. A key that is not a string becomes empty, so it matches no known field.
fn fields<'a, R: Reply<'a>>(
    value: R,
    here: &Location<'_>,
) -> Result<impl Iterator<Item = (Cow<'a, [u8]>, R)>, TopologyError> {
    let fields = value.fields();
    let fields = fields.ok_or_else(|| unexpected(value, "a map", here))?;
    Ok(fields.map(|(name, value)| (name.bytes().unwrap_or_default(), value)))
}

/// Parses a flat list of slot ranges, in which first and last slots alternate.
fn ranges<'a>(value: impl Reply<'a>, here: &Location<'_>) -> Result<Vec<(u16, u16)>, TopologyError> {
    let slots = elements(value, here)?.enumerate();
    let slots = slots.map(|(index, value)| slot(value, &Location::Item(here, index)));
    let slots = slots.collect::<Result<Vec<_>, _>>()?;
    let (pairs, remainder) = slots.as_chunks();
    match remainder {
        [] => Ok(pairs.iter().map(|&[first, last]| (first, last)).collect()),
        _ => Err(here.expected("a first and a last slot", "only a first slot")),
    }
}

fn text<'a>(value: impl Reply<'a>, here: &Location<'_>) -> Result<Cow<'a, str>, TopologyError> {
    let text = value.bytes().and_then(|bytes| match bytes {
        Cow::Borrowed(bytes) => core::str::from_utf8(bytes).ok().map(Cow::Borrowed),
        Cow::Owned(bytes) => String::from_utf8(bytes).ok().map(Cow::Owned),
    });
    text.ok_or_else(|| unexpected(value, "a string", here))
}

fn integer<'a>(value: impl Reply<'a>, here: &Location<'_>) -> Result<i64, TopologyError> {
    let digits = || number(&value.bytes()?);
    let found = value.integer().or_else(digits);
    found.ok_or_else(|| unexpected(value, "a number", here))
}

fn port_of<'a>(value: impl Reply<'a>, here: &Location<'_>) -> Result<u16, TopologyError> {
    let port = u16::try_from(integer(value, here)?).ok();
    port.ok_or_else(|| unexpected(value, "a port", here))
}

fn slot<'a>(value: impl Reply<'a>, here: &Location<'_>) -> Result<u16, TopologyError> {
    let slot = u16::try_from(integer(value, here)?).ok().filter(|slot| *slot < SLOTS);
    slot.ok_or_else(|| unexpected(value, "a slot from 0 to 16383", here))
}
