//! Message headers and gossip (`clusterBuildMessageHdr`, `clusterSendPing`, `clusterProcessGossipSection`).

use alloc::string::String;
use alloc::vec::Vec;

use crate::cluster::bus::{
    Body, Extension, Gossip, Header, IpText, Message, MessageFlags, MessageKind, NodeFlags, Ping,
};
use crate::cluster::node::config::is_one_field;
use crate::cluster::node::machine::{LinkId, Node};
use crate::cluster::node::peers::table::PeerIndex;
use crate::cluster::node::reports::trace::Trace;

const DOWN: NodeFlags = NodeFlags(NodeFlags::PFAIL.0 | NodeFlags::FAIL.0);

impl Node {
    /// Builds a header (`clusterBuildMessageHdr`). A replica sends its master's slots and config epoch.
    pub(crate) fn header(&self, mut flags: MessageFlags) -> Header {
        let me = self.myself();
        let master = me.replica_of.filter(|_| me.is_replica()).unwrap_or(self.peers.me);
        if me.is_master() && self.manual.end != 0 {
            flags.set(MessageFlags::PAUSED);
        }
        Header {
            port: me.port,
            current_epoch: self.epochs.current,
            config_epoch: self.peers[master].config_epoch,
            offset: self.replication.offset,
            sender: me.id,
            slots: self.peers[master].slots.clone(),
            replica_of: me.replica_of.map(|index| self.peers[index].id),
            ip: IpText::new(&self.config.announce_ip),
            reserved: [0; 30],
            other_port: me.other_port,
            bus_port: me.bus_port,
            flags: me.flags.with(self.master_failed_flag()),
            cluster_down: self.health.state == crate::cluster::node::reports::output::ClusterState::Fail,
            message_flags: flags,
        }
    }

    /// Sends a ping, pong or meet (`clusterSendPing`).
    pub(crate) fn send_ping(&mut self, id: LinkId, kind: MessageKind) {
        let Some(link) = self.links.open.get(&id) else { return };
        if let Some(index) = link.peer.filter(|_| !link.inbound && kind == MessageKind::Ping) {
            self.peers[index].record_ping(self.now);
        }
        let chosen = self.choose_gossip();
        let mut ping = Ping {
            gossip: chosen.into_iter().map(|index| self.gossip_of(index)).collect(),
            extensions: Vec::new(),
        };
        // Since Redis 7.2, this flag also announces that the sender supports extensions.
        let mut flags = MessageFlags::default();
        flags.set(MessageFlags::EXTENSIONS);
        if !self.myself().hostname.is_empty() {
            ping.extensions.push(Extension::hostname(&self.myself().hostname));
        }
        let peer = self.links.open.get(&id).and_then(|link| link.peer);
        if peer.is_some_and(|index| *self.peers[index].reads_extensions) {
            ping.extensions.extend(self.blacklist_extensions());
            self.add_label_extensions(&mut ping.extensions);
        }
        let body = match kind {
            MessageKind::Pong => Body::Pong(ping),
            MessageKind::Meet => Body::Meet(ping),
            _ => Body::Ping(ping),
        };
        let message = Message {
            header: self.header(flags),
            body,
        };
        self.send_message(id, message);
    }

    /// Chooses the nodes to gossip about: a random tenth of all nodes (at least three), and every suspected node.
    fn choose_gossip(&mut self) -> Vec<PeerIndex> {
        let total = self.peers.by_id.len();
        let mut fresh = total.saturating_sub(2);
        let wanted = (total / 10).max(3).min(fresh);
        let mut chosen = Vec::new();
        for _ in 0..wanted * 3 {
            if fresh == 0 || chosen.len() >= wanted {
                break;
            }
            let index = self.random_peer();
            let peer = &self.peers[index];
            if index == self.peers.me || peer.is(NodeFlags::PFAIL) {
                continue;
            }
            let ineligible = peer.is(NodeFlags::HANDSHAKE.with(NodeFlags::NO_ADDRESS));
            if ineligible || (peer.link.is_none() && peer.slot_count == 0) {
                fresh -= 1;
                continue;
            }
            if !chosen.contains(&index) {
                chosen.push(index);
                fresh -= 1;
            }
        }
        if self.cron.suspects > 0 {
            let suspected = self.peer_indices().into_iter().filter(|index| {
                let peer = &self.peers[*index];
                peer.is(NodeFlags::PFAIL) && !peer.is(NodeFlags::HANDSHAKE.with(NodeFlags::NO_ADDRESS))
            });
            chosen.extend(suspected.take(self.cron.suspects));
        }
        chosen
    }

    fn gossip_of(&self, index: PeerIndex) -> Gossip {
        let peer = &self.peers[index];
        Gossip {
            node: peer.id,
            ping_sent: u32::try_from(peer.ping_sent / 1_000).unwrap_or(u32::MAX),
            pong_received: u32::try_from(peer.pong_received / 1_000).unwrap_or(u32::MAX),
            ip: IpText::new(&peer.ip),
            port: peer.port,
            bus_port: peer.bus_port,
            flags: peer.flags,
            other_port: peer.other_port,
            reserved: 0,
        }
    }

    /// Sends a pong to every linked peer, to announce this node's state (`clusterBroadcastPong`).
    pub(crate) fn broadcast_pong(&mut self) {
        self.send_pongs(|_, _| true);
    }

    /// Sends a pong to the replicas of the same master.
    pub(crate) fn pong_siblings(&mut self) {
        self.send_pongs(|node, index| {
            let (peer, me) = (&node.peers[index], node.myself());
            peer.is_replica()
                && peer.replica_of.is_some()
                && (peer.replica_of == Some(node.peers.me) || peer.replica_of == me.replica_of)
        });
    }

    fn send_pongs(&mut self, wanted: impl Fn(&Self, PeerIndex) -> bool) {
        for index in self.peer_indices() {
            let peer = &self.peers[index];
            if index == self.peers.me || peer.is(NodeFlags::HANDSHAKE) || !wanted(self, index) {
                continue;
            }
            if let Some(link) = peer.link {
                self.send_ping(link, MessageKind::Pong);
            }
        }
    }

    /// Sends a message to the nodes of the same shard.
    pub(crate) fn send_to_shard(&mut self, body: &Body) {
        let Some(master) = self.master_of(self.peers.me) else {
            return;
        };
        let mut shard = self.peers[master].replicas.clone();
        shard.push(master);
        for index in shard {
            if index == self.peers.me || self.peers[index].is(NodeFlags::HANDSHAKE) {
                continue;
            }
            if let Some(link) = self.peers[index].link {
                self.send(link, body.clone(), MessageFlags::default());
            }
        }
    }

    /// `clusterProcessGossipSection`.
    pub(crate) fn process_gossip(&mut self, sender: Option<PeerIndex>, gossips: &[Gossip]) {
        for gossip in gossips.iter().filter(|gossip| is_one_field(&gossip.ip.text())) {
            match self.lookup(&gossip.node) {
                Some(index) => self.process_known_gossip(sender, index, gossip),
                None => self.process_unknown_gossip(sender, gossip),
            }
        }
    }

    fn process_known_gossip(&mut self, sender: Option<PeerIndex>, index: PeerIndex, gossip: &Gossip) {
        let down = gossip.flags.any(DOWN);
        if let Some(sender) = sender.filter(|sender| self.may_report(*sender) && index != self.peers.me) {
            match down {
                true => {
                    self.add_report(index, sender);
                    self.fail_if_agreed(index);
                }
                false => self.withdraw_report(index, sender),
            }
        }
        if !down && self.peers[index].ping_sent == 0 && self.count_reports(index) == 0 {
            let heard = u64::from(gossip.pong_received) * 1_000;
            let peer = &mut self.peers[index];
            // Tolerate a sender whose clock is slightly ahead.
            if heard <= self.now.saturating_add(500) && heard > peer.pong_received {
                peer.record_pong(heard);
            }
        }
        let peer = &self.peers[index];
        let ip = gossip.ip.text();
        let address_changed = !peer.ip.eq_ignore_ascii_case(&ip)
            || (peer.port, peer.other_port, peer.bus_port) != (gossip.port, gossip.other_port, gossip.bus_port);
        if peer.is(DOWN)
            && !down
            && !gossip.flags.any(NodeFlags::NO_ADDRESS)
            && address_changed
            && index != self.peers.me
        {
            let ip = ip.into_owned();
            self.move_peer(index, ip, gossip.port, gossip.other_port, gossip.bus_port);
        }
    }

    fn process_unknown_gossip(&mut self, sender: Option<PeerIndex>, gossip: &Gossip) {
        let Some(sender) = sender else { return };
        if gossip.flags.any(NodeFlags::NO_ADDRESS) || !gossip.node.is_valid() || self.is_blacklisted(&gossip.node) {
            return;
        }
        // These flags describe the sender's own relation to the node, so they do not apply here.
        let sender_only = NodeFlags::MYSELF.with(NodeFlags::MEET).with(NodeFlags::HANDSHAKE);
        let Some(index) = self.add_peer(gossip.node, gossip.flags.without(sender_only)) else {
            return;
        };
        let ip = gossip.ip.text().into_owned();
        self.peers[index].set_address(ip, gossip.port, gossip.other_port, gossip.bus_port);
        self.trace(|node| Trace::NodeAdded {
            node: gossip.node,
            by: node.peers[sender].id,
        });
    }

    /// Updates a peer's address, and closes its link so that the next one uses the new address.
    pub(crate) fn move_peer(&mut self, index: PeerIndex, ip: String, port: u16, other_port: u16, bus_port: u16) {
        if let Some(link) = self.peers[index].link {
            self.close_link(link);
        }
        let peer = &mut self.peers[index];
        peer.set_address(ip, port, other_port, bus_port);
        peer.clear(NodeFlags::NO_ADDRESS);
        self.trace(|node| Trace::AddressChanged {
            node: node.peers[index].id,
            ip: node.peers[index].ip.clone(),
            port,
        });
    }
}
