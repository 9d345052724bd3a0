//! Inbound and outbound cluster bus connections (`clusterLink`).

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use crate::cluster::bus::{Body, BusDecoder, BusError, Message, MessageFlags, MessageKind, NodeFlags};
use crate::cluster::node::machine::{LinkId, Millis, Node};
use crate::cluster::node::peers::table::PeerIndex;
use crate::cluster::node::reports::output::Output;
use crate::parts::part;

/// The maximum number of messages queued on a link that is still connecting. One more closes the link.
const MAX_WAITING: usize = 1_024;

#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Link {
    /// The peer at the other end, if known.
    pub(crate) peer: Option<PeerIndex>,
    pub(crate) inbound: bool,
    pub(crate) created: Millis,
    /// Whether the connection is established.
    up: bool,
    pub(crate) peer_ip: String,
    pub(crate) own_ip: String,
    decoder: BusDecoder,
    /// The messages to send once the connection is established.
    pub(crate) waiting: Vec<Message>,
}

part! {
    #[derive(Clone, Debug, PartialEq, Eq)]
    struct Links(LinksFields) {
        open: BTreeMap<LinkId, Link>,
        /// Above every ID that was ever used.
        next_id: LinkId,
        /// The numbers of messages, by `MessageKind`.
        sent: [u64; 11],
        received: [u64; 11],
    }
}

impl Links {
    pub(crate) fn new() -> Self {
        Self(LinksFields {
            open: BTreeMap::new(),
            next_id: 1,
            sent: [0; 11],
            received: [0; 11],
        })
    }

    pub(crate) fn feed(&mut self, id: LinkId, bytes: &[u8]) {
        if let Some(link) = self.edit().open.get_mut(&id) {
            link.decoder.feed(bytes);
        }
    }

    /// Returns the next complete message of a link, or `None` if it has none or is closed.
    pub(crate) fn decode(&mut self, id: LinkId) -> Result<Option<Message>, BusError> {
        self.edit()
            .open
            .get_mut(&id)
            .map_or(Ok(None), |link| link.decoder.poll())
    }

    pub(crate) fn count_received(&mut self, kind: MessageKind) {
        self.edit().received[kind as usize] += 1;
    }
}

impl Node {
    /// Opens a connection to a peer (`clusterNodeCronHandleReconnect`).
    pub(crate) fn open_link(&mut self, index: PeerIndex) {
        let link = self.new_link(Some(index), &self.peers[index].ip.clone(), "");
        self.peers[index].attach_outbound(link);
        self.push(Output::Connect {
            link,
            ip: self.peers[index].ip.clone(),
            port: self.peers[index].bus_port,
        });
    }

    /// Adds an outbound link to `peer`, or an inbound one if that is `None`.
    pub(crate) fn new_link(&mut self, peer: Option<PeerIndex>, peer_ip: &str, own_ip: &str) -> LinkId {
        let (link, inbound) = (self.links.next_id, peer.is_none());
        self.links.edit().next_id += 1;
        self.links.edit().open.insert(
            link,
            Link {
                peer,
                inbound,
                created: self.now,
                up: inbound,
                peer_ip: peer_ip.into(),
                own_ip: own_ip.into(),
                decoder: BusDecoder::new(self.config.max_message),
                waiting: Vec::new(),
            },
        );
        link
    }

    /// `clusterLinkConnectHandler`.
    pub(crate) fn handle_connected(&mut self, id: LinkId) {
        let Some(link) = self.links.edit().open.get_mut(&id) else {
            return;
        };
        link.up = true;
        let waiting = core::mem::take(&mut link.waiting);
        let Some(index) = link.peer.filter(|_| !link.inbound) else {
            return;
        };
        for message in waiting {
            self.push(Output::Send { link: id, message });
        }
        let pinged = self.peers[index].ping_sent;
        let kind = match self.peers[index].is(NodeFlags::MEET) {
            true => MessageKind::Meet,
            false => MessageKind::Ping,
        };
        self.send_ping(id, kind);
        if pinged != 0 {
            // Keep the time of a ping that was in flight when the previous connection broke.
            self.peers[index].record_ping(pinged);
        }
        self.peers[index].clear(NodeFlags::MEET);
    }

    /// Removes a link and asks the driver to close it (`freeClusterLink`).
    pub(crate) fn close_link(&mut self, id: LinkId) {
        if self.drop_link(id) {
            self.push(Output::Close { link: id });
        }
    }

    /// Removes a link. Returns whether it existed.
    pub(crate) fn drop_link(&mut self, id: LinkId) -> bool {
        let Some(link) = self.links.edit().open.remove(&id) else {
            return false;
        };
        if let Some(index) = link.peer {
            self.peers[index].detach(id);
        }
        true
    }

    /// Associates an inbound link with its peer (`setClusterNodeToInboundClusterLink`).
    pub(crate) fn bind_inbound_link(&mut self, id: LinkId, index: PeerIndex) {
        if let Some(old) = self.peers[index].inbound {
            self.close_link(old);
        }
        if let Some(link) = self.links.edit().open.get_mut(&id) {
            link.peer = Some(index);
            self.peers[index].attach_inbound(id);
        }
    }

    /// Sends a message, or queues it until the connection is established (`clusterSendMessage`).
    pub(crate) fn send(&mut self, id: LinkId, body: Body, flags: MessageFlags) {
        let message = Message {
            header: self.header(flags),
            body,
        };
        self.send_message(id, message);
    }

    pub(crate) fn send_message(&mut self, id: LinkId, message: Message) {
        let links = self.links.edit();
        let Some(link) = links.open.get_mut(&id) else { return };
        links.sent[message.body.kind() as usize] += 1;
        if link.up {
            return self.push(Output::Send { link: id, message });
        }
        link.waiting.push(message);
        if link.waiting.len() > MAX_WAITING {
            self.close_link(id);
        }
    }

    /// Sends a message to every linked peer (`clusterBroadcastMessage`).
    pub(crate) fn broadcast(&mut self, body: &Body, flags: MessageFlags) {
        let message = Message {
            header: self.header(flags),
            body: body.clone(),
        };
        for index in self.peer_indices() {
            let peer = &self.peers[index];
            if peer.is(NodeFlags::MYSELF.with(NodeFlags::HANDSHAKE)) {
                continue;
            }
            if let Some(link) = peer.link {
                self.send_message(link, message.clone());
            }
        }
    }
}
