//! The cluster bus: the binary messages that the nodes of a cluster send each other.
//!
//! Every message has a header of 2,256 bytes, with the sender's ID, epochs and slots, followed by a body. Numbers are
//! big endian. [`Message::encode`] and [`Message::decode`] write and read the format of `redis-server`, byte for byte.
//! A [`BusDecoder`] splits a byte stream into messages.
//!
//! ```
//! use quorate::cluster::bus::{Body, BusDecoder, Header, Message, NodeId};
//!
//! let sender = NodeId::parse("07c37dfeb235213a872192d90877d0cd55635b91").expect("40 digits");
//! let message = Message { header: Header::new(sender), body: Body::Fail { node: sender } };
//! let bytes = message.encode();
//! assert_eq!(bytes.len(), 2256 + 40);
//!
//! let mut decoder = BusDecoder::default();
//! decoder.feed(&bytes);
//! assert_eq!(decoder.poll()?, Some(message));
//! # Ok::<(), quorate::cluster::bus::BusError>(())
//! ```
//!
//! # Limits
//!
//! A length field never causes an allocation in advance. Memory grows with the bytes received, up to the limit of the
//! [`BusDecoder`].
//!
//! # Sources
//!
//! `clusterMsg` in `cluster.h` and `clusterProcessPacket` in `cluster.c` of Redis 7.0.15. The tests include messages
//! from real servers. Reserved bytes are kept, so a decoded message encodes to the same bytes again.

mod decoder;
mod error;
mod id;
mod message;
mod slots;
mod wire;

pub use decoder::BusDecoder;
pub use error::BusError;
pub use id::{IpText, NodeId};
pub use message::{Body, Extension, Gossip, Header, Message, MessageFlags, MessageKind, NodeFlags, Ping};
pub use slots::SlotSet;
pub use wire::HEADER_LENGTH;
