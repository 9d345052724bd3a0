//! Redis Cluster: `CLUSTER NODES`, `nodes.conf` and bus messages.

use quorate::cluster::bus::{Message, NodeId};
use quorate::cluster::node::{Config, Node, Output};
use quorate::cluster::planning::{self, Balance};
use quorate::cluster::{Address, SlotMap};
use quorate::resp::{Decoder, Limits};

/// Three primaries and a replica. The seeds of the bus target are messages from these nodes.
const NODES_CONF: &str = include_str!("../corpus/nodes/four-nodes");

/// Any accepted map can be planned on, and a node can run from any accepted file.
pub(crate) fn nodes(data: &[u8]) {
    let asked = Address::new("10.0.0.1", 7000);
    let mut maps = vec![SlotMap::from_nodes(data, &asked)];
    let mut decoder = Decoder::new(Limits::default());
    decoder.feed(data);
    if let Ok(Some(reply)) = decoder.poll() {
        maps.extend([SlotMap::from_slots(reply, &asked), SlotMap::from_shards(reply, &asked)]);
    }
    for map in maps.iter().flatten() {
        let _ = planning::rebalance(map, &Balance::default());
    }
    if let Some(mut node) = str::from_utf8(data).ok().and_then(|text| restore(text).ok()) {
        run(&mut node);
    }
}

/// A decoded message survives encoding, and no message leaves a node with a file that it cannot load.
pub(crate) fn bus(data: &[u8]) {
    if let Ok(message) = Message::decode(data) {
        let encoded = message.encode();
        assert_eq!(Message::decode(&encoded).expect("our own encoding").encode(), encoded);
    }
    let mut node = restore(NODES_CONF).expect("a valid file");
    // The message arrives from a known node, and as the answer in a handshake.
    node.command(&[b"CLUSTER", b"MEET", b"10.0.0.5", b"7000"], 1);
    node.tick(1);
    let mut links = vec![node.accept("10.0.0.2", "10.0.0.1", 1)];
    while let Some(output) = node.poll() {
        match output {
            Output::Connect { link, ip, .. } if ip == "10.0.0.5" => {
                node.connected(link, 1).expect("an open link");
                links.push(link);
            }
            Output::Persist { ticket, .. } => _ = node.persisted(ticket),
            _ => {}
        }
    }
    assert_eq!(links.len(), 2);
    let (first, second) = data.split_at(data.len() / 2);
    for link in links {
        let _ = node
            .received(link, first, 2)
            .and_then(|()| node.received(link, second, 3));
    }
    run(&mut node);
}

fn restore(text: &str) -> Result<Node, quorate::cluster::node::Error> {
    let id = NodeId::parse(&"a".repeat(40)).expect("40 hexadecimal digits");
    Node::restore(Config::new(id, 7000, 1), text, 1)
}

fn run(node: &mut Node) {
    node.command(&[b"CLUSTER", b"SAVECONFIG"], 100);
    let mut saved = None;
    for now in [100, 40_000] {
        node.tick(now);
        while let Some(output) = node.poll() {
            match output {
                Output::Persist { ticket, text, .. } => {
                    let _ = node.persisted(ticket);
                    saved = Some(text);
                }
                Output::Connect { link, .. } => _ = node.connected(link, now),
                Output::Send { message, .. } => _ = message.encode(),
                _ => {}
            }
        }
    }
    let saved = saved.expect("SAVECONFIG writes the file");
    if let Err(error) = restore(&saved) {
        panic!("the saved file does not load: {error}\n{saved}");
    }
}
