//! The saved form of each machine: its kind, its fields, and the hash that verifies states without a checksum.

#![allow(unused_imports, unused_macros, reason = "each machine is a feature")]

use alloc::vec::Vec;

use super::envelope::Envelope;
use super::{InvalidState, Saved, read, to_bytes};
use crate::hash::{Unicode, of_text_in};

/// Returns whether an earlier release computed `stored` for this machine, with the tables of Unicode 17 or 16.
fn matches_earlier_hash(stored: u64, hash: &dyn Fn(Unicode) -> u64) -> bool {
    stored == hash(Unicode::V17) || stored == hash(Unicode::V16)
}

macro_rules! saved {
    ($($(#[$feature:meta])? $machine:ty = $kind:literal, $hash:expr;)+) => {
        /// Returns whether [`Saved::from_state`] accepts the bytes. Unlike `state_hash`, it also knows the hashes of
        /// earlier releases.
        #[allow(unused_variables, reason = "each machine is a feature")]
        pub(super) fn is_valid(kind: &str, bytes: &[u8]) -> bool {
            match kind {
                $($(#[$feature])? $kind => <$machine>::from_state(bytes).is_ok(),)+
                #[cfg(feature = "sentinel")]
                "sentinel" => crate::sentinel::Sentinel::from_state(bytes).is_ok(),
                #[cfg(feature = "sentinel")]
                "discovery" => crate::sentinel::discovery::Discovery::from_state(bytes).is_ok(),
                _ => false,
            }
        }

        $($(#[$feature])?
        impl Saved for $machine {
            fn state(&self) -> Vec<u8> {
                to_bytes($kind, $hash(self, Unicode::V17), self)
            }

            fn from_state(bytes: &[u8]) -> Result<Self, InvalidState> {
                let mut envelope = Envelope::open($kind, bytes)?;
                let machine: Self = read(&mut envelope.body)?;
                envelope.finish(|stored| matches_earlier_hash(stored, &|unicode| $hash(&machine, unicode)))?;
                Ok(machine)
            }
        })+
    };
}

saved! {
    #[cfg(feature = "replication")]
    crate::replication::Server = "server", of_text_in;
    #[cfg(feature = "replication")]
    crate::replication::Ledger = "ledger", of_text_in;
    #[cfg(feature = "cluster")]
    crate::cluster::Router = "router", of_text_in;
    #[cfg(feature = "cluster")]
    crate::cluster::ShardSubscriptions = "shard_subscriptions", of_text_in;
    #[cfg(feature = "cluster")]
    crate::cluster::node::Node = "node", of_text_in;
    // A map has no state hash.
    #[cfg(feature = "cluster")]
    crate::cluster::SlotMap = "slot_map", |_, _| 0;
    #[cfg(feature = "revision")]
    crate::revision::Auth = "auth", of_text_in;
    #[cfg(feature = "revision")]
    crate::revision::Store = "store", |store: &Self, _| store.state_hash();
    #[cfg(feature = "revision")]
    crate::etcd::recipes::Client = "client", Self::state_hash_in;
}

#[cfg(feature = "sentinel")]
pub(super) use with_links::skip_idle_links;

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
            const KINDS: &[&str] = &[$($kind),+];

            $(impl Saved for Framed<$machine> {
                fn state(&self) -> Vec<u8> {
                    to_bytes($kind, self.state_hash(), self)
                }

                fn from_state(bytes: &[u8]) -> Result<Self, InvalidState> {
                    let mut envelope = Envelope::open($kind, bytes)?;
                    let machine: $machine = read(&mut envelope.body)?;
                    let links = read_links(&mut envelope.body)?;
                    envelope.finish(|stored| matches_earlier_hash(stored, &|unicode| of_text_in(&machine, unicode)))?;
                    Ok(Self { machine, links })
                }
            }

            impl Saved for $machine {
                fn state(&self) -> Vec<u8> {
                    to_bytes($kind, self.state_hash(), &(self, Links::default()))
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

    /// Reads past the decoders, for a caller that keeps only the machine.
    pub(in super::super) fn skip_idle_links(kind: &str, body: &mut Reader<'_>) -> Result<(), InvalidState> {
        match KINDS.contains(&kind) {
            true => expect_idle(&read_links(body)?),
            false => Ok(()),
        }
    }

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
