//! The saved form of each machine: its kind and its fields.

#![allow(unused_imports, unused_macros, reason = "each machine is a feature")]

use alloc::vec::Vec;

use super::envelope::{Envelope, seal};
use super::{InvalidState, Saved, expect_end, read};

macro_rules! saved {
    ($($(#[$feature:meta])? $machine:ty = $kind:literal;)+) => {
        $($(#[$feature])?
        impl Saved for $machine {
            fn state(&self) -> Vec<u8> {
                seal($kind, self)
            }

            fn from_state(bytes: &[u8]) -> Result<Self, InvalidState> {
                let mut envelope = Envelope::open($kind, bytes)?;
                let machine: Self = read(&mut envelope.body)?;
                expect_end(&envelope.body)?;
                Ok(machine)
            }
        })+
    };
}

saved! {
    #[cfg(feature = "replication")]
    crate::replication::Server = "server";
    #[cfg(feature = "replication")]
    crate::replication::Ledger = "ledger";
    #[cfg(feature = "cluster")]
    crate::cluster::Router = "router";
    #[cfg(feature = "cluster")]
    crate::cluster::ShardSubscriptions = "shard_subscriptions";
    #[cfg(feature = "cluster")]
    crate::cluster::node::Node = "node";
    #[cfg(feature = "cluster")]
    crate::cluster::SlotMap = "slot_map";
    #[cfg(feature = "revision")]
    crate::revision::Auth = "auth";
    #[cfg(feature = "revision")]
    crate::revision::Store = "store";
    #[cfg(feature = "revision")]
    crate::etcd::recipes::Client = "client";
}

/// The state of a sentinel or a discovery may end with the decoders of its links.
#[cfg(feature = "sentinel")]
mod with_links {
    use super::super::compact::Reader;
    use super::*;
    use crate::resp::Links;
    use crate::sentinel::discovery::Discovery;
    use crate::sentinel::{Framed, Sentinel};

    macro_rules! saved_with_links {
        ($($machine:ty = $kind:literal),+) => {
            $(impl Saved for Framed<$machine> {
                fn state(&self) -> Vec<u8> {
                    seal($kind, self)
                }

                fn from_state(bytes: &[u8]) -> Result<Self, InvalidState> {
                    let mut envelope = Envelope::open($kind, bytes)?;
                    let machine: $machine = read(&mut envelope.body)?;
                    let links = read_links(&mut envelope.body)?;
                    expect_end(&envelope.body)?;
                    Ok(Self { machine, links })
                }
            }

            impl Saved for $machine {
                fn state(&self) -> Vec<u8> {
                    seal($kind, &(self, Links::default()))
                }

                fn from_state(bytes: &[u8]) -> Result<Self, InvalidState> {
                    let Framed { machine, links } = Framed::<Self>::from_state(bytes)?;
                    expect_idle(&links)?;
                    Ok(machine)
                }
            })+
        };
    }
    saved_with_links!(Sentinel = "sentinel", Discovery = "discovery");

    fn read_links(body: &mut Reader<'_>) -> Result<Links, InvalidState> {
        match body.is_empty() {
            true => Ok(Links::default()),
            false => read(body),
        }
    }

    /// Rejects links with a partly received reply. Dropping it would corrupt the rest of that connection's stream.
    fn expect_idle(links: &Links) -> Result<(), InvalidState> {
        match links.has_unread_bytes() {
            true => Err(InvalidState::new(
                "a state without partly received replies; open this one as sentinel::Framed",
            )),
            false => Ok(()),
        }
    }
}
