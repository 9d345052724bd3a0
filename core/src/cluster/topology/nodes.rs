//! Parses `CLUSTER NODES` and `nodes.conf`, which has the same format.

use alloc::borrow::ToOwned;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::error::{Location, TopologyError};
use super::reply::{NodeIndices, claim};
use crate::cluster::SLOTS;
use crate::cluster::address::{Address, port_or};
use crate::cluster::map::{ClusterNode, Health, NodeRole, OpenSlot, OpenWay, Shard, SlotMap};
use crate::text::number;
use crate::text::{Encoding, decode};

/// A longer chain of replicas counts as a cycle, which can occur during a failover. Servers shorten chains at once.
const MAX_CHAIN: usize = 64;

/// The maximum size of the text, which is that of a RESP reply.
const MAX_TEXT: usize = 1 << 30;

/// A line lists each slot at most once as owned, migrating and importing.
const MAX_WORDS: usize = 4 * SLOTS as usize;

/// One parsed line.
struct Line<'a> {
    node: ClusterNode,
    /// For a replica, the ID of its primary.
    primary: Option<&'a str>,
    slots: Vec<(u16, u16)>,
    open: Vec<OpenSlot>,
    number: usize,
}

impl SlotMap {
    /// Parses the text of `CLUSTER NODES` or `nodes.conf`. `asked` is the address of the queried node. It replaces
    /// empty hosts and ports of 0.
    ///
    /// Nodes that are still in the handshake are not members yet, and are skipped. So is the `vars ...` line of
    /// `nodes.conf`.
    ///
    /// # Errors
    /// [`TopologyError`] if the text is an error reply, is malformed, or gives a slot to two shards.
    ///
    /// ```
    /// use quorate::cluster::{Address, SlotMap};
    ///
    /// let text = "07c37df 127.0.0.1:30004@31004 slave e7d1eec 0 1426238317239 4 connected\n\
    ///             e7d1eec 127.0.0.1:30001@31001 myself,master - 0 0 1 connected 0-5460 [5461->-07c37df]\n";
    /// let map = SlotMap::from_nodes(text.as_bytes(), &Address::new("127.0.0.1", 30001))?;
    /// let shard = map.shard_for_slot(0).expect("slot 0 is assigned");
    /// assert_eq!(shard.replicas.len(), 1);
    /// assert_eq!(map.node_for_slot(0).and_then(|node| node.config_epoch), Some(1));
    /// assert_eq!(map.open_slots()[0].slot, 5461);
    /// # Ok::<(), quorate::cluster::TopologyError>(())
    /// ```
    pub fn from_nodes(text: &[u8], asked: &Address) -> Result<Self, TopologyError> {
        check_length(text)?;
        let text = decode(text, Encoding::default())
            .map_err(|error| Location::Line(error.line).expected("text that is saved as UTF-8", "other bytes"))?;
        Self::from_nodes_text(&text, asked)
    }

    /// Parses a server's own reply. Unlike [`from_nodes`](Self::from_nodes), it links no tables of other encodings.
    pub(crate) fn from_nodes_text(text: &str, asked: &Address) -> Result<Self, TopologyError> {
        check_length(text.as_bytes())?;
        if let Some(error) = error_reply(text) {
            return Err(TopologyError::Refused(error.to_owned()));
        }
        let mut lines = Vec::new();
        for (number, line) in crate::text::lines(text) {
            let words: Vec<&str> = line.split_ascii_whitespace().take(MAX_WORDS + 1).collect();
            if words.len() > MAX_WORDS {
                return Err(Location::Line(number).expected("at most 65,536 fields", "more"));
            }
            if lines.len() > usize::from(u16::MAX) {
                return Err(TopologyError::TooManyNodes);
            }
            if words.first().is_some_and(|word| !word.eq_ignore_ascii_case("vars")) {
                lines.extend(parse_line(&words, number, asked)?);
            }
        }
        assemble(lines)
    }
}

fn check_length(text: &[u8]) -> Result<(), TopologyError> {
    match text.len() {
        ..=MAX_TEXT => Ok(()),
        length => Err(Location::Line(1).expected("at most 1 GiB of text", length.to_string())),
    }
}

/// Returns the message if `text` is an error reply, in wire format or as `redis-cli` prints it.
fn error_reply(text: &str) -> Option<&str> {
    let text = text.trim_start_matches('\u{feff}').trim();
    let has_code = |code: &&str| text.strip_prefix(*code).is_some_and(|rest| rest.starts_with(' '));
    let is_bare = ["ERR", "NOAUTH", "NOPERM", "WRONGPASS", "LOADING", "BUSY", "DENIED"]
        .iter()
        .any(has_code);
    let marked = text.strip_prefix('-').or_else(|| text.strip_prefix("(error) "));
    marked.or(is_bare.then_some(text))
}

fn assemble(lines: Vec<Line<'_>>) -> Result<SlotMap, TopologyError> {
    let mut map = SlotMap::new();
    let mut indices = Vec::new();
    for line in &lines {
        indices.push(map.add_node(line.node.clone()).ok_or(TopologyError::TooManyNodes)?);
    }
    // Each line's shard, if it is a primary's.
    let mut shards = alloc::vec![None; lines.len()];
    for (line, &index) in lines.iter().zip(&indices) {
        if line.node.role != NodeRole::Primary {
            continue;
        }
        let shard = Shard {
            primary: Some(index),
            replicas: Vec::new(),
        };
        let shard = map.add_shard(shard).ok_or(TopologyError::TooManyNodes)?;
        shards[usize::from(index)] = Some(shard);
        for &(first, last) in &line.slots {
            claim(&mut map, first, last, shard, &Location::Line(line.number))?;
        }
    }
    let mut by_id = NodeIndices::default();
    for (line, &index) in lines.iter().zip(&indices).rev() {
        by_id.insert(line.node.id.clone(), index);
    }
    for (line, &index) in lines.iter().zip(&indices) {
        let shard = primary_of(line, &lines, &by_id).and_then(|primary| shards[primary]);
        if let (NodeRole::Replica, Some(shard)) = (line.node.role, shard)
            && let Some(shard) = map.shard_mut(shard)
        {
            shard.replicas.push(index);
        }
        for open in &line.open {
            map.add_open(open.clone());
        }
    }
    Ok(map)
}

/// Returns the index of the primary at the end of a chain of replicas.
fn primary_of(line: &Line<'_>, lines: &[Line<'_>], by_id: &NodeIndices) -> Option<usize> {
    let mut id = line.primary?;
    for _ in 0..MAX_CHAIN {
        let index = usize::from(*by_id.get(id)?);
        match lines[index].primary {
            None => return Some(index),
            Some(above) => id = above,
        }
    }
    None
}

/// Parses `id ip:port@bus[,hostname[,name=value...]] flags primary ping pong epoch link slots...`. Returns `None` for a
/// node in the handshake.
fn parse_line<'a>(
    words: &[&'a str],
    number_of_line: usize,
    asked: &Address,
) -> Result<Option<Line<'a>>, TopologyError> {
    let here = Location::Line(number_of_line);
    let [id, endpoint, flags, primary, _ping, _pong, epoch, link, slots @ ..] = words else {
        return Err(here.expected("at least eight fields", words.len().to_string()));
    };
    if id.contains(['"', '\'']) {
        return Err(here.expected("a node ID without quotes", *id));
    }
    let mut node = ClusterNode::new(*id, None, NodeRole::Replica);
    let mut noaddr = false;
    for flag in flags.to_ascii_lowercase().split(',') {
        match flag {
            "handshake" => return Ok(None),
            "myself" => node.myself = true,
            "master" => node.role = NodeRole::Primary,
            "fail?" => node.health = Health::Suspected,
            "fail" => node.health = Health::Failed,
            "noaddr" => noaddr = true,
            _ => {}
        }
    }
    node.config_epoch = Some(number(epoch.as_bytes()).ok_or_else(|| here.expected("a config epoch", *epoch))?);
    node.linked = Some(link.eq_ignore_ascii_case("connected"));
    read_endpoint(&mut node, endpoint, noaddr, asked, &here)?;
    let mut line = Line {
        node,
        primary: (*primary != "-").then_some(*primary),
        slots: Vec::new(),
        open: Vec::new(),
        number: number_of_line,
    };
    for word in slots {
        read_slots(&mut line, word, &here)?;
    }
    Ok(Some(line))
}

fn read_endpoint(
    node: &mut ClusterNode,
    endpoint: &str,
    noaddr: bool,
    asked: &Address,
    here: &Location<'_>,
) -> Result<(), TopologyError> {
    let invalid = || here.expected("an address as ip:port@bus-port", endpoint);
    let mut parts = endpoint.split(',');
    let address = parts.next().unwrap_or("");
    let (address, bus) = match address.split_once('@') {
        Some((address, bus)) => (address, Some(number::<u16>(bus.as_bytes()).ok_or_else(invalid)?)),
        // Servers before 4.0 do not list the bus port.
        None => (address, None),
    };
    let mut address = Address::parse(address).ok_or_else(invalid)?;
    node.bus_port = bus.filter(|port| *port != 0);
    node.hostname = parts.next().filter(|name| !name.is_empty()).map(ToOwned::to_owned);
    // Valkey's `nodes.conf` has the announced client address in auxiliary fields. Its `CLUSTER NODES` puts it in the
    // address itself.
    let client_ip = if asked.host.contains(':') {
        "client-ipv6"
    } else {
        "client-ipv4"
    };
    let (mut client_port, mut client_tls_port) = (None, None);
    for (name, value) in parts.filter_map(|field| field.split_once('=')) {
        let port = || number(value.as_bytes()).filter(|port| *port != 0);
        match name {
            _ if value.is_empty() => {}
            "tls-port" => node.tls_port = port(),
            "client-tcp-port" => client_port = port(),
            "client-tls-port" => client_tls_port = port(),
            "availability-zone" => node.zone = Some(value.to_owned()),
            _ if name == client_ip => value.clone_into(&mut address.host),
            _ => {}
        }
    }
    address.port = client_port.unwrap_or(address.port);
    node.tls_port = client_tls_port.or(node.tls_port);
    node.ip = (!address.host.is_empty()).then(|| address.host.clone());
    if address.port == 0 {
        // `nodes.conf` lists the TLS port in a separate field.
        address.port = match node.tls_port.take() {
            Some(port) => port,
            None => port_or(0, &address.host, asked.port),
        };
    }
    if !noaddr && address.port != 0 {
        node.address = Some(address.or_host(&asked.host));
    }
    Ok(())
}

/// Parses `5`, `0-5460`, `[93->-id]` or `[77-<-id]`.
fn read_slots(line: &mut Line<'_>, word: &str, here: &Location<'_>) -> Result<(), TopologyError> {
    let invalid = || here.expected("slots as 5, 0-5460, [93->-id] or [77-<-id]", word);
    let slot = |text: &str| {
        number::<u16>(text.as_bytes())
            .filter(|slot| *slot < SLOTS)
            .ok_or_else(invalid)
    };
    if let Some(open) = word.strip_prefix('[') {
        let open = open.strip_suffix(']').ok_or_else(invalid)?;
        let migrating = open.split_once("->-").map(|parts| (parts, OpenWay::Migrating));
        let importing = || open.split_once("-<-").map(|parts| (parts, OpenWay::Importing));
        let ((number, peer), way) = migrating.or_else(importing).ok_or_else(invalid)?;
        line.open.push(OpenSlot {
            slot: slot(number)?,
            way,
            peer: peer.to_owned(),
        });
        return Ok(());
    }
    let (first, last) = word.split_once('-').unwrap_or((word, word));
    line.slots.push((slot(first)?, slot(last)?));
    Ok(())
}
