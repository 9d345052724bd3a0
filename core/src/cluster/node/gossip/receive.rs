//! Handling of received messages (`clusterProcessPacket`).

use alloc::borrow::ToOwned;
use alloc::string::String;

use crate::cluster::bus::{Body, Extension, Header, Message, MessageFlags, MessageKind, NodeFlags, Ping};
use crate::cluster::node::config::Profile;
use crate::cluster::node::config::is_one_field;
use crate::cluster::node::machine::{LinkId, Node};
use crate::cluster::node::peers::table::PeerIndex;
use crate::cluster::node::reports::output::Output;
use crate::cluster::node::reports::trace::Trace;

impl Node {
    pub(crate) fn process(&mut self, link: LinkId, message: &Message) {
        self.links.count_received(message.body.kind());
        let sender = self.sender(link, &message.header);
        if let Some(index) = sender {
            self.peers[index].record_data(self.now);
            if !self.peers[index].is(NodeFlags::HANDSHAKE) {
                self.update_epochs(index, &message.header);
            }
        }
        match &message.body {
            Body::Ping(ping) | Body::Pong(ping) | Body::Meet(ping) => {
                self.handle_ping(link, sender, &message.header, ping, message.body.kind());
            }
            body => {
                // Other message types are ignored if the sender is unknown.
                if let Some(index) = sender {
                    self.handle_other_message(link, index, &message.header, body);
                }
            }
        }
    }

    /// Identifies the sender: the link's peer if known, or else the node named in the header (`getNodeFromLinkAndMsg`).
    fn sender(&mut self, id: LinkId, header: &Header) -> Option<PeerIndex> {
        let link = self.links.open.get(&id)?;
        if let Some(index) = link.peer.filter(|index| !self.peers[*index].is(NodeFlags::HANDSHAKE)) {
            return Some(index);
        }
        let unbound = link.peer.is_none();
        let sender = self.lookup(&header.sender)?;
        if unbound {
            self.bind_inbound_link(id, sender);
        }
        Some(sender)
    }

    fn update_epochs(&mut self, sender: PeerIndex, header: &Header) {
        self.epochs.raise_to(header.current_epoch);
        let peer = &mut self.peers[sender];
        peer.set_offset(header.offset);
        if self.config.profile == Profile::Valkey {
            let agrees = header.flags.any(NodeFlags::MY_PRIMARY_FAIL);
            // This flag may be the last thing that the election was waiting for.
            if agrees && !peer.is(NodeFlags::MY_PRIMARY_FAIL) {
                self.deferred.check_failover();
            }
            peer.clear(NodeFlags::MY_PRIMARY_FAIL);
            peer.set(NodeFlags(header.flags.0 & NodeFlags::MY_PRIMARY_FAIL.0));
        }
        if header.config_epoch > peer.config_epoch {
            peer.set_config_epoch(header.config_epoch);
            self.deferred.save_durably();
            self.check_overtaken(sender, header);
        }
        self.note_paused_master(sender, header);
    }

    fn handle_ping(&mut self, id: LinkId, sender: Option<PeerIndex>, header: &Header, ping: &Ping, kind: MessageKind) {
        if kind != MessageKind::Pong {
            self.answer_ping(id, sender, header, ping, kind);
        }
        let Some(link) = self.links.open.get(&id) else { return };
        let target = link.peer.filter(|_| !link.inbound);
        if let Some(target) = target
            && !self.check_sender_id(id, target, sender, header)
        {
            return;
        }
        if let Some(index) = sender {
            let peer = &mut self.peers[index];
            peer.clear(NodeFlags::NO_FAILOVER);
            peer.set(NodeFlags(header.flags.0 & NodeFlags::NO_FAILOVER.0));
            if kind == MessageKind::Ping && !peer.is(NodeFlags::HANDSHAKE) {
                self.update_address(id, index, header);
            }
        }
        if kind == MessageKind::Pong
            && let Some(target) = target
        {
            self.record_pong(target);
        }
        let Some(index) = sender else { return };
        self.update_role(index, header);
        self.update_slots(index, header);
        if self.myself().is_master()
            && self.peers[index].is_master()
            && header.config_epoch == self.myself().config_epoch
        {
            self.resolve_epoch_collision(index);
        }
        self.process_gossip(sender, &ping.gossip);
        if header.message_flags.has(MessageFlags::EXTENSIONS) {
            self.peers[index].mark_reads_extensions();
        }
        for (id, seconds) in ping.extensions.iter().filter_map(Extension::as_forgotten) {
            self.handle_forgotten_node(&id, seconds);
        }
        if index != self.peers.me && self.lookup(&header.sender) == Some(index) {
            // A ping without a hostname clears the stored one.
            let hostname = ping
                .extensions
                .iter()
                .filter_map(|extension| extension.as_hostname())
                .next_back();
            let hostname = hostname.filter(|name| is_hostname(name));
            self.peers[index].set_hostname(hostname.map(|name| name.into_owned()).unwrap_or_default());
            self.update_labels(index, &ping.extensions);
        }
    }

    /// Answers a ping or a meet with a pong. A meet from an unknown sender also starts a handshake.
    fn answer_ping(&mut self, id: LinkId, sender: Option<PeerIndex>, header: &Header, ping: &Ping, kind: MessageKind) {
        let Some(link) = self.links.open.get(&id) else { return };
        let (own_ip, peer_ip) = (link.own_ip.clone(), link.peer_ip.clone());
        let meet = kind == MessageKind::Meet;
        // A meet was sent to this node's correct address. Use a ping's destination only if no address is known.
        let may_learn_ip = (meet || self.myself().ip.is_empty()) && self.config.announce_ip.is_empty();
        if may_learn_ip && !own_ip.is_empty() && own_ip != self.myself().ip {
            self.peers.myself_mut().set_ip(own_ip);
            self.deferred.save();
        }
        if meet && sender.is_none() {
            let id = self.random_id();
            if let Some(index) = self.add_peer(id, NodeFlags::HANDSHAKE) {
                let ip = announced(header, &peer_ip);
                self.peers[index].set_address(ip, header.port, header.other_port, header.bus_port);
                self.deferred.save();
            }
            self.process_gossip(None, &ping.gossip);
        }
        self.send_ping(id, MessageKind::Pong);
    }

    /// Checks the sender's ID on an outbound link, and completes a handshake. Returns whether to process the message.
    fn check_sender_id(&mut self, id: LinkId, target: PeerIndex, sender: Option<PeerIndex>, header: &Header) -> bool {
        if self.peers[target].is(NodeFlags::HANDSHAKE) {
            if let Some(known) = sender {
                // The node is already known, possibly under another address.
                self.update_address(id, known, header);
                self.remove_peer(target);
                return false;
            }
            if !self.rename_peer(target, header.sender) {
                self.remove_peer(target);
                return false;
            }
            let role = NodeFlags(header.flags.0 & NodeFlags::MASTER.with(NodeFlags::REPLICA).0);
            self.peers[target].clear(NodeFlags::HANDSHAKE);
            self.peers[target].set(role);
            self.deferred.save();
            self.trace(|_| Trace::HandshakeCompleted { node: header.sender });
            return true;
        }
        if self.peers[target].id == header.sender {
            return true;
        }
        // A different node has this address now.
        let peer = &mut self.peers[target];
        peer.set(NodeFlags::NO_ADDRESS);
        peer.set_address(String::new(), 0, 0, 0);
        self.close_link(id);
        self.deferred.save();
        false
    }

    /// `nodeUpdateAddressIfNeeded`.
    fn update_address(&mut self, id: LinkId, index: PeerIndex, header: &Header) {
        let Some(link) = self.links.open.get(&id).filter(|_| self.peers[index].link != Some(id)) else {
            return;
        };
        let ip = announced(header, &link.peer_ip);
        let peer = &self.peers[index];
        let same = (peer.port, peer.other_port, peer.bus_port) == (header.port, header.other_port, header.bus_port);
        if ip.is_empty() || index == self.peers.me || (same && peer.ip == ip) {
            return;
        }
        self.move_peer(index, ip, header.port, header.other_port, header.bus_port);
        self.deferred.save();
        self.deferred.update_state();
        if self.myself().replica_of == Some(index) {
            self.replicate(index);
        }
    }

    fn update_slots(&mut self, sender: PeerIndex, header: &Header) {
        let Some(master) = self.master_of(sender) else { return };
        if self.peers[master].confirm_slots(&header.slots) {
            return;
        }
        if self.peers[sender].is_master() {
            self.apply_claim(sender, header.config_epoch, &header.slots);
        }
        self.correct_claim(sender, header.config_epoch, &header.slots);
    }

    fn handle_other_message(&mut self, link: LinkId, sender: PeerIndex, header: &Header, body: &Body) {
        match body {
            Body::Fail { node } => {
                if let Some(index) = self.lookup(node) {
                    self.handle_fail(index, sender);
                }
            }
            Body::Publish { channel, message } | Body::PublishShard { channel, message } => {
                self.push(Output::Published {
                    channel: channel.to_owned(),
                    message: message.to_owned(),
                    sharded: matches!(body, Body::PublishShard { .. }),
                });
            }
            Body::AuthRequest => self.handle_vote_request(sender, header),
            Body::AuthAck => self.handle_vote(sender, header),
            Body::ManualFailoverStart => self.pause_for(link, sender),
            Body::Update {
                config_epoch,
                node,
                slots,
            } => {
                let Some(index) = self.lookup(node) else { return };
                if self.peers[index].config_epoch >= *config_epoch {
                    return;
                }
                self.set_as_master(index);
                self.peers[index].set_config_epoch(*config_epoch);
                self.deferred.save_durably();
                self.apply_claim(index, *config_epoch, slots);
            }
            Body::Module { module, kind, payload } => self.push(Output::ModuleMessage {
                from: self.peers[sender].id,
                module: *module,
                kind: *kind,
                payload: payload.to_owned(),
            }),
            _ => {}
        }
    }
}

/// Returns the sender's IP address: the announced one if it is usable, or else the connection's source (`nodeIp2String`).
fn announced(header: &Header, peer_ip: &str) -> String {
    match header.ip.is_empty() || !is_one_field(&header.ip.text()) {
        true => peer_ip.to_owned(),
        false => header.ip.text().into_owned(),
    }
}

/// Returns whether a server accepts `name` as a hostname. Other characters could corrupt `nodes.conf`.
fn is_hostname(name: &str) -> bool {
    name.len() <= 255
        && name
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || byte == b'-' || byte == b'.')
}
