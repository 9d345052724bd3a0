//! The replies to `CLUSTER NODES`, `INFO`, `SLOTS`, `SHARDS` and `LINKS`.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::Write;

use crate::cluster::SLOTS;
use crate::cluster::bus::{MessageKind, NodeFlags};
use crate::cluster::node::machine::Node;
use crate::cluster::node::peers::labels::Labels;
use crate::cluster::node::peers::table::PeerIndex;
use crate::cluster::node::reports::output::ClusterState;
use crate::resp::Value;

impl Node {
    /// Returns the text of `CLUSTER NODES`, sorted by node ID.
    pub fn nodes_text(&self) -> String {
        let mut text = String::new();
        for (_, index) in &self.peers.by_id {
            text.push_str(&self.node_line(*index));
            text.push('\n');
        }
        text
    }

    /// Returns the text of `nodes.conf`: like `CLUSTER NODES`, but without nodes that are still in the handshake.
    pub(crate) fn file_text(&self) -> String {
        let mut text = String::new();
        for (_, index) in &self.peers.by_id {
            if !self.peers[*index].is(NodeFlags::HANDSHAKE) {
                text.push_str(&self.labelled_line(*index, &self.labels_of(*index)));
                text.push('\n');
            }
        }
        let _ = writeln!(
            text,
            "vars currentEpoch {} lastVoteEpoch {}",
            self.epochs.current, self.epochs.last_vote
        );
        text
    }

    /// `clusterGenNodeDescription`.
    pub(crate) fn node_line(&self, index: PeerIndex) -> String {
        self.labelled_line(index, &Labels::default())
    }

    fn labelled_line(&self, index: PeerIndex, labels: &Labels) -> String {
        let peer = &self.peers[index];
        let mut line = String::new();
        let _ = write!(line, "{} {}:{}@{}", peer.id, peer.ip, peer.port, peer.bus_port);
        if !peer.hostname.is_empty() || *labels != Labels::default() {
            let _ = write!(line, ",{}{labels}", peer.hostname);
        }
        let _ = write!(line, " {} ", peer.flags);
        match peer.replica_of {
            Some(master) => {
                let _ = write!(line, "{}", self.peers[master].id);
            }
            None => line.push('-'),
        }
        let epoch = match peer.replica_of.filter(|_| peer.is_replica()) {
            Some(master) => self.peers[master].config_epoch,
            None => peer.config_epoch,
        };
        let connected = peer.link.is_some() || peer.is(NodeFlags::MYSELF);
        let link = if connected { "connected" } else { "disconnected" };
        let _ = write!(line, " {} {} {epoch} {link}", peer.ping_sent, peer.pong_received);
        for (first, last) in peer.slots.ranges() {
            let _ = match first == last {
                true => write!(line, " {first}"),
                false => write!(line, " {first}-{last}"),
            };
        }
        if index == self.peers.me {
            self.write_open_slots(&mut line);
        }
        line
    }

    fn write_open_slots(&self, line: &mut String) {
        let migrating = self
            .open_slots
            .migrating
            .iter()
            .map(|(slot, index)| (*slot, "->-", *index));
        let importing = self
            .open_slots
            .importing
            .iter()
            .filter(|(slot, _)| !self.open_slots.migrating.contains_key(slot));
        let mut open: Vec<(u16, &str, PeerIndex)> = migrating.collect();
        open.extend(importing.map(|(slot, index)| (*slot, "-<-", *index)));
        open.sort();
        for (slot, arrow, index) in open {
            let _ = write!(line, " [{slot}{arrow}{}]", self.peers[index].id);
        }
    }

    /// Returns the text of `CLUSTER INFO`.
    pub fn info_text(&self) -> String {
        let (mut assigned, mut suspected, mut failed) = (0_u32, 0_u32, 0_u32);
        for (_, index) in &self.peers.by_id {
            let peer = &self.peers[*index];
            let count = u32::from(peer.slot_count);
            assigned += count;
            match peer.is(NodeFlags::FAIL) {
                true => failed += count,
                false if peer.is(NodeFlags::PFAIL) => suspected += count,
                false => {}
            }
        }
        let me = self.myself();
        let master = me.replica_of.filter(|_| me.is_replica()).unwrap_or(self.peers.me);
        let mut text = String::new();
        let state = if self.health.state == ClusterState::Ok {
            "ok"
        } else {
            "fail"
        };
        let _ = write!(
            text,
            "cluster_state:{state}\r\ncluster_slots_assigned:{assigned}\r\ncluster_slots_ok:{}\r\n\
             cluster_slots_pfail:{suspected}\r\ncluster_slots_fail:{failed}\r\ncluster_known_nodes:{}\r\n\
             cluster_size:{}\r\ncluster_current_epoch:{}\r\ncluster_my_epoch:{}\r\n",
            assigned - suspected - failed,
            self.peers.by_id.len(),
            self.health.size,
            self.epochs.current,
            self.peers[master].config_epoch,
        );
        write_counts(&mut text, "sent", &self.links.sent);
        write_counts(&mut text, "received", &self.links.received);
        text.push_str("total_cluster_links_buffer_limit_exceeded:0\r\n");
        text
    }

    /// `CLUSTER SLOTS`.
    pub(crate) fn slots_value(&self) -> Value {
        let mut ranges: Vec<(u16, u16, PeerIndex)> = Vec::new();
        for slot in 0..SLOTS {
            let Some(index) = self.slots.owners.get(slot) else {
                continue;
            };
            match ranges.last_mut() {
                Some((_, last, owner)) if *owner == index && *last + 1 == slot => *last = slot,
                _ => ranges.push((slot, slot, index)),
            }
        }
        let ranges = ranges.into_iter().map(|(first, last, index)| {
            let mut range = Vec::from([
                Value::Integer(first.into()),
                Value::Integer(last.into()),
                self.endpoint(index),
            ]);
            let replicas = self.peers[index].replicas.iter();
            let replicas = replicas.filter(|replica| !self.peers[**replica].is(NodeFlags::FAIL));
            range.extend(
                replicas
                    .filter(|index| self.offset_of(**index) != 0)
                    .map(|index| self.endpoint(*index)),
            );
            Value::Array(range.into())
        });
        Value::Array(ranges.collect())
    }

    fn endpoint(&self, index: PeerIndex) -> Value {
        let peer = &self.peers[index];
        let mut metadata = Vec::new();
        if !peer.hostname.is_empty() {
            metadata.push((Value::bulk("hostname"), Value::bulk(peer.hostname.as_str())));
        }
        Value::Array(
            [
                Value::bulk(peer.ip.as_str()),
                Value::Integer(peer.port.into()),
                Value::bulk(peer.id.as_bytes().as_slice()),
                Value::Map(metadata.into()),
            ]
            .into(),
        )
    }

    fn offset_of(&self, index: PeerIndex) -> u64 {
        if index == self.peers.me {
            self.replication.offset
        } else {
            self.peers[index].offset
        }
    }

    /// `CLUSTER SHARDS`.
    pub(crate) fn shards_value(&self) -> Value {
        let masters = self
            .peers
            .by_id
            .iter()
            .map(|(_, index)| *index)
            .filter(|index| self.peers[*index].is_master());
        let shards = masters.map(|master| {
            let ranges = self.peers[master].slots.ranges().into_iter();
            let slots = ranges
                .flat_map(|(first, last)| [first, last])
                .map(|slot| Value::Integer(slot.into()));
            let mut nodes = Vec::from([self.shard_node(master)]);
            nodes.extend(self.peers[master].replicas.iter().map(|index| self.shard_node(*index)));
            Value::Map(
                [
                    (Value::bulk("slots"), Value::Array(slots.collect())),
                    (Value::bulk("nodes"), Value::Array(nodes.into())),
                ]
                .into(),
            )
        });
        Value::Array(shards.collect())
    }

    fn shard_node(&self, index: PeerIndex) -> Value {
        let peer = &self.peers[index];
        let offset = self.offset_of(index);
        let mut fields = Vec::from([
            (Value::bulk("id"), Value::bulk(peer.id.as_bytes().as_slice())),
            (Value::bulk("port"), Value::Integer(peer.port.into())),
            (Value::bulk("ip"), Value::bulk(peer.ip.as_str())),
            (Value::bulk("endpoint"), Value::bulk(peer.ip.as_str())),
        ]);
        if !peer.hostname.is_empty() {
            fields.push((Value::bulk("hostname"), Value::bulk(peer.hostname.as_str())));
        }
        let role = if peer.is_replica() { "replica" } else { "master" };
        let health = match peer.is(NodeFlags::FAIL) {
            true => "fail",
            false if peer.is_replica() && offset == 0 => "loading",
            false => "online",
        };
        fields.push((Value::bulk("role"), Value::bulk(role)));
        fields.push((
            Value::bulk("replication-offset"),
            Value::Integer(i64::try_from(offset).unwrap_or(i64::MAX)),
        ));
        fields.push((Value::bulk("health"), Value::bulk(health)));
        Value::Map(fields.into())
    }

    /// `CLUSTER LINKS`.
    pub(crate) fn links_value(&self) -> Value {
        let links = self.links.open.values().filter_map(|link| {
            let peer = &self.peers[link.peer?];
            let direction = if link.inbound { "from" } else { "to" };
            Some(Value::Map(
                [
                    (Value::bulk("direction"), Value::bulk(direction)),
                    (Value::bulk("node"), Value::bulk(peer.id.as_bytes().as_slice())),
                    (
                        Value::bulk("create-time"),
                        Value::Integer(i64::try_from(link.created).unwrap_or(i64::MAX)),
                    ),
                    (
                        Value::bulk("events"),
                        Value::bulk(if link.waiting.is_empty() { "r" } else { "rw" }),
                    ),
                    (Value::bulk("send-buffer-allocated"), Value::Integer(0)),
                    (Value::bulk("send-buffer-used"), Value::Integer(0)),
                ]
                .into(),
            ))
        });
        Value::Array(links.collect())
    }
}

fn write_counts(text: &mut String, direction: &str, counts: &[u64; 11]) {
    for (kind, count) in MessageKind::ALL.iter().zip(counts).filter(|(_, count)| **count != 0) {
        let _ = write!(text, "cluster_stats_messages_{}_{direction}:{count}\r\n", kind.name());
    }
    let total: u64 = counts.iter().sum();
    let _ = write!(text, "cluster_stats_messages_{direction}:{total}\r\n");
}
