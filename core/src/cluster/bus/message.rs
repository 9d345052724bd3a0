//! The message types.

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use super::id::{IpText, NodeId};
use super::slots::SlotSet;

/// A message of the cluster bus.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Message {
    /// The sender's identity and state.
    pub header: Header,
    /// The content, which depends on the message type.
    pub body: Body,
}

/// The header of every cluster bus message: the sender's identity and state.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Header {
    /// The sender's client port. It is the TLS port if the bus uses TLS.
    pub port: u16,
    /// The sender's current epoch.
    pub current_epoch: u64,
    /// The sender's config epoch, or its primary's if it is a replica.
    pub config_epoch: u64,
    /// The sender's replication offset, in bytes.
    pub offset: u64,
    /// The sender's node ID.
    pub sender: NodeId,
    /// The sender's hash slots, or its primary's if it is a replica.
    pub slots: SlotSet,
    /// The node ID of the sender's primary, if it is a replica.
    pub replica_of: Option<NodeId>,
    /// The IP address that the sender announces. If it is empty, the connection's source address is used.
    pub ip: IpText,
    /// Reserved bytes, kept as received.
    pub reserved: [u8; 30],
    /// The sender's secondary client port: the plaintext port if the bus uses TLS. 0 if there is none.
    pub other_port: u16,
    /// The sender's cluster bus port.
    pub bus_port: u16,
    /// The sender's node flags, such as its role.
    pub flags: NodeFlags,
    /// Whether the sender considers the cluster down.
    pub cluster_down: bool,
    /// The flags of this message (`mflags`).
    pub message_flags: MessageFlags,
}

impl Header {
    /// Creates a header for `sender`, with all other fields zero.
    pub fn new(sender: NodeId) -> Self {
        Self {
            port: 0,
            current_epoch: 0,
            config_epoch: 0,
            offset: 0,
            sender,
            slots: SlotSet::new(),
            replica_of: None,
            ip: IpText::EMPTY,
            reserved: [0; 30],
            other_port: 0,
            bus_port: 0,
            flags: NodeFlags::NONE,
            cluster_down: false,
            message_flags: MessageFlags::default(),
        }
    }
}

/// The type and content of a cluster bus message.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Body {
    /// `PING`: a heartbeat, which the receiver answers with a pong.
    Ping(Ping),
    /// `PONG`: the reply to a ping or a meet, or an unsolicited announcement of the sender's state.
    Pong(Ping),
    /// `MEET`: a ping that also asks the receiver to add the sender to its cluster.
    Meet(Ping),
    /// `FAIL`: an announcement that a majority of primaries cannot reach a node.
    Fail {
        /// The ID of the failed node.
        node: NodeId,
    },
    /// `PUBLISH`: a pub/sub message, forwarded to all nodes.
    Publish {
        /// The channel name.
        channel: Vec<u8>,
        /// The published payload.
        message: Vec<u8>,
    },
    /// `FAILOVER_AUTH_REQUEST`: a replica's request for votes to replace its primary.
    AuthRequest,
    /// `FAILOVER_AUTH_ACK`: a primary's vote for the receiving replica.
    AuthAck,
    /// `UPDATE`: a notice that another node owns slots that the receiver claims.
    Update {
        /// The owner's config epoch.
        config_epoch: u64,
        /// The owner's node ID.
        node: NodeId,
        /// All of the owner's hash slots.
        slots: SlotSet,
    },
    /// `MFSTART`: a replica's request that its primary pause client writes for a manual failover.
    ManualFailoverStart,
    /// `MODULE`: a message between instances of a Redis module.
    Module {
        /// The module ID.
        module: u64,
        /// The message type, defined by the module.
        kind: u8,
        /// The payload, defined by the module.
        payload: Vec<u8>,
    },
    /// `PUBLISHSHARD`: a sharded pub/sub message (`SPUBLISH`), forwarded within the shard.
    PublishShard {
        /// The shard channel name.
        channel: Vec<u8>,
        /// The published payload.
        message: Vec<u8>,
    },
}

impl Body {
    /// Returns the message type.
    pub fn kind(&self) -> MessageKind {
        match self {
            Self::Ping(_) => MessageKind::Ping,
            Self::Pong(_) => MessageKind::Pong,
            Self::Meet(_) => MessageKind::Meet,
            Self::Fail { .. } => MessageKind::Fail,
            Self::Publish { .. } => MessageKind::Publish,
            Self::AuthRequest => MessageKind::AuthRequest,
            Self::AuthAck => MessageKind::AuthAck,
            Self::Update { .. } => MessageKind::Update,
            Self::ManualFailoverStart => MessageKind::ManualFailoverStart,
            Self::Module { .. } => MessageKind::Module,
            Self::PublishShard { .. } => MessageKind::PublishShard,
        }
    }

    /// Returns the gossip and extensions of a ping, pong or meet, or `None` for any other message.
    pub fn ping(&self) -> Option<&Ping> {
        match self {
            Self::Ping(ping) | Self::Pong(ping) | Self::Meet(ping) => Some(ping),
            _ => None,
        }
    }
}

/// A cluster bus message type, with its number on the wire.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[repr(u16)]
#[non_exhaustive]
pub enum MessageKind {
    /// `PING`: a heartbeat.
    Ping = 0,
    /// `PONG`: a heartbeat reply.
    Pong = 1,
    /// `MEET`: a request to add the sender to the cluster.
    Meet = 2,
    /// `FAIL`: an announcement that a node has failed.
    Fail = 3,
    /// `PUBLISH`: a pub/sub message.
    Publish = 4,
    /// `FAILOVER_AUTH_REQUEST`: a request for votes.
    AuthRequest = 5,
    /// `FAILOVER_AUTH_ACK`: a vote.
    AuthAck = 6,
    /// `UPDATE`: a correction of a stale slot claim.
    Update = 7,
    /// `MFSTART`: the start of a manual failover.
    ManualFailoverStart = 8,
    /// `MODULE`: a Redis module's message.
    Module = 9,
    /// `PUBLISHSHARD`: a sharded pub/sub message.
    PublishShard = 10,
}

impl MessageKind {
    /// All message types, ordered by wire number.
    pub const ALL: [Self; 11] = [
        Self::Ping,
        Self::Pong,
        Self::Meet,
        Self::Fail,
        Self::Publish,
        Self::AuthRequest,
        Self::AuthAck,
        Self::Update,
        Self::ManualFailoverStart,
        Self::Module,
        Self::PublishShard,
    ];

    /// Returns the name used in the message counters of `CLUSTER INFO`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Ping => "ping",
            Self::Pong => "pong",
            Self::Meet => "meet",
            Self::Fail => "fail",
            Self::Publish => "publish",
            Self::AuthRequest => "auth-req",
            Self::AuthAck => "auth-ack",
            Self::Update => "update",
            Self::ManualFailoverStart => "mfstart",
            Self::Module => "module",
            Self::PublishShard => "publishshard",
        }
    }
}

/// The content of a ping, pong or meet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Ping {
    /// The sender's view of some other nodes.
    pub gossip: Vec<Gossip>,
    /// Optional data that has no header field, such as the hostname.
    pub extensions: Vec<Extension>,
}

/// A gossip entry: the sender's view of another node.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Gossip {
    /// The ID of the described node.
    pub node: NodeId,
    /// The time of the sender's pending ping to the node, in seconds of Unix time. 0 if no ping is pending.
    pub ping_sent: u32,
    /// The time of the node's last pong, in seconds of Unix time.
    pub pong_received: u32,
    /// The node's IP address.
    pub ip: IpText,
    /// The node's client port.
    pub port: u16,
    /// The node's cluster bus port.
    pub bus_port: u16,
    /// The node's flags, as the sender sees them.
    pub flags: NodeFlags,
    /// The node's secondary client port, or 0.
    pub other_port: u16,
    /// Reserved bytes, kept as received.
    pub reserved: u16,
}

/// A ping extension: optional data that not every server version sends.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Extension {
    /// The extension type: [`HOSTNAME`](Self::HOSTNAME), or a type that a later version added.
    pub kind: u16,
    /// Reserved bytes, kept as received.
    pub reserved: u16,
    /// The payload. Encoding pads it with zeros to a multiple of 8 bytes, and decoding keeps the padding.
    pub data: Vec<u8>,
}

impl Extension {
    /// The extension type for the sender's hostname, which is NUL-terminated.
    pub const HOSTNAME: u16 = 0;

    /// Creates an extension that announces the sender's hostname.
    pub fn hostname(name: &str) -> Self {
        Self::text(Self::HOSTNAME, name)
    }

    /// The extension type for the sender's human-readable name, which is NUL-terminated. Since Redis 7.2.
    pub const HUMAN_NAME: u16 = 1;

    /// Creates an extension that announces the sender's human-readable name.
    pub fn human_name(name: &str) -> Self {
        Self::text(Self::HUMAN_NAME, name)
    }

    /// The extension type for the sender's shard ID, which has the format of a node ID. Since Redis 7.2.
    pub const SHARD_ID: u16 = 3;

    /// Creates an extension that announces the sender's shard ID.
    pub fn shard_id(id: &NodeId) -> Self {
        Self {
            kind: Self::SHARD_ID,
            reserved: 0,
            data: id.as_bytes().into(),
        }
    }

    fn text(kind: u16, text: &str) -> Self {
        let mut data = Vec::from(text.as_bytes());
        data.resize((data.len() + 8) / 8 * 8, 0);
        Self {
            kind,
            reserved: 0,
            data,
        }
    }

    /// The extension type for a forgotten node: its ID, and the seconds for which it must not be added again. Since
    /// Redis 7.2.
    pub const FORGOTTEN: u16 = 2;

    /// Creates an extension that announces that `node` is forgotten for `seconds` seconds.
    pub fn forgotten(node: &NodeId, seconds: u64) -> Self {
        Self {
            kind: Self::FORGOTTEN,
            reserved: 0,
            data: [&node.as_bytes()[..], &seconds.to_be_bytes()].concat(),
        }
    }

    /// Returns the forgotten node's ID and the duration in seconds, or `None` for another extension type.
    pub fn as_forgotten(&self) -> Option<(NodeId, u64)> {
        let (name, rest) = self
            .data
            .split_first_chunk::<40>()
            .filter(|_| self.kind == Self::FORGOTTEN)?;
        Some((NodeId::from_bytes(*name), u64::from_be_bytes(*rest.first_chunk()?)))
    }

    /// Returns the sender's hostname, or `None` for another extension type.
    pub fn as_hostname(&self) -> Option<Cow<'_, str>> {
        self.as_text(Self::HOSTNAME)
    }

    /// Returns the sender's human-readable name, or `None` for another extension type.
    pub fn as_human_name(&self) -> Option<Cow<'_, str>> {
        self.as_text(Self::HUMAN_NAME)
    }

    /// Returns the sender's shard ID, or `None` for another extension type.
    pub fn as_shard_id(&self) -> Option<NodeId> {
        NodeId::parse_bytes(self.data.get(..40).filter(|_| self.kind == Self::SHARD_ID)?)
    }

    fn as_text(&self, kind: u16) -> Option<Cow<'_, str>> {
        let end = self.data.iter().position(|byte| *byte == 0)?;
        (self.kind == kind).then(|| String::from_utf8_lossy(&self.data[..end]))
    }
}

/// The flags of a cluster bus message (`mflags`): three bytes of bits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct MessageFlags(pub [u8; 3]);

impl MessageFlags {
    /// The flag of a primary that has paused client writes for a manual failover.
    pub const PAUSED: u8 = 1;
    /// The flag that requests a vote even though the primary has not failed, for a manual failover.
    pub const FORCE_ACK: u8 = 2;
    /// The flag of a message with extensions. Since Redis 7.2 it also announces support for them.
    pub const EXTENSIONS: u8 = 4;

    /// Returns whether `flag` is set in the first byte.
    pub fn has(self, flag: u8) -> bool {
        self.0[0] & flag != 0
    }

    /// Sets `flag` in the first byte.
    pub fn set(&mut self, flag: u8) {
        self.0[0] |= flag;
    }
}

/// The flags of a cluster node, such as its role and health, as one observer sees them.
#[derive(Clone, Copy, PartialEq, Eq, Default, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct NodeFlags(pub u16);

impl NodeFlags {
    /// No flags.
    pub const NONE: Self = Self(0);
    /// A primary.
    pub const MASTER: Self = Self(1);
    /// A replica.
    pub const REPLICA: Self = Self(2);
    /// A node that the observer cannot reach (possible failure).
    pub const PFAIL: Self = Self(4);
    /// A node that a majority of primaries cannot reach.
    pub const FAIL: Self = Self(8);
    /// The observer itself.
    pub const MYSELF: Self = Self(16);
    /// A node that has not answered its first ping yet.
    pub const HANDSHAKE: Self = Self(32);
    /// A node whose address is unknown.
    pub const NO_ADDRESS: Self = Self(64);
    /// A node that must be sent a meet instead of a ping.
    pub const MEET: Self = Self(128);
    /// A primary that has had replicas, and so is eligible for replica migration.
    pub const MIGRATE_TO: Self = Self(256);
    /// A replica that does not attempt automatic failover.
    pub const NO_FAILOVER: Self = Self(512);
    /// A replica that considers its own primary failed. Since Valkey 9.1.
    pub const MY_PRIMARY_FAIL: Self = Self(1 << 13);

    /// Returns whether any of `flags` is set.
    pub fn any(self, flags: Self) -> bool {
        self.0 & flags.0 != 0
    }

    /// Returns a copy with `flags` set.
    #[must_use]
    pub fn with(self, flags: Self) -> Self {
        Self(self.0 | flags.0)
    }

    /// Returns a copy with `flags` cleared.
    #[must_use]
    pub fn without(self, flags: Self) -> Self {
        Self(self.0 & !flags.0)
    }
}

/// Writes the flags as `CLUSTER NODES` does.
impl fmt::Display for NodeFlags {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = [
            (Self::MYSELF, "myself"),
            (Self::MASTER, "master"),
            (Self::REPLICA, "slave"),
            (Self::PFAIL, "fail?"),
            (Self::FAIL, "fail"),
            (Self::HANDSHAKE, "handshake"),
            (Self::NO_ADDRESS, "noaddr"),
            (Self::NO_FAILOVER, "nofailover"),
        ];
        let mut empty = true;
        for (_, name) in names.iter().filter(|(flag, _)| self.any(*flag)) {
            if !core::mem::take(&mut empty) {
                f.write_str(",")?;
            }
            f.write_str(name)?;
        }
        if empty { f.write_str("noflags") } else { Ok(()) }
    }
}

impl fmt::Debug for NodeFlags {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}:{:x}", self.0)
    }
}
