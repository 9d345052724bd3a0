//! Machines as bytes, as `quorate::saved` has them: the same in every language.

use quorate::saved::{self, InvalidState};

/// A machine that can be given out as bytes and taken in again.
pub(crate) trait Saved: Sized {
    fn save(&self) -> Vec<u8>;

    fn load(bytes: &[u8]) -> Result<Self, InvalidState>;
}

macro_rules! saved {
    ($($type:ty = $name:literal),*) => { $(impl Saved for $type {
        fn save(&self) -> Vec<u8> {
            saved::to_bytes($name, self.state_hash(), self)
        }

        fn load(bytes: &[u8]) -> Result<Self, InvalidState> {
            saved::from_bytes($name, bytes, Self::state_hash)
        }
    })* };
}
#[cfg(feature = "replication")]
saved!(
    quorate::replication::Server = "server",
    quorate::replication::Ledger = "ledger"
);
#[cfg(feature = "cluster")]
saved!(
    quorate::cluster::Router = "router",
    quorate::cluster::node::Node = "node"
);
#[cfg(feature = "revision")]
saved!(
    quorate::revision::Store = "store",
    quorate::revision::Auth = "auth",
    quorate::revision::client::Client = "client"
);

/// Other languages keep the decoders of a machine's links beside it. Here they are the caller's, so none are written and none read.
macro_rules! saved_with_links {
    ($($type:ty = $name:literal),*) => { $(impl Saved for $type {
        fn save(&self) -> Vec<u8> {
            saved::to_bytes($name, self.state_hash(), &(self, quorate::resp::Links::default()))
        }

        fn load(bytes: &[u8]) -> Result<Self, InvalidState> {
            let read = saved::from_bytes($name, bytes, |(machine, _): &(Self, quorate::resp::Links)| machine.state_hash());
            read.map(|(machine, _)| machine)
        }
    })* };
}
#[cfg(feature = "sentinel")]
saved_with_links!(
    quorate::sentinel::Sentinel = "sentinel",
    quorate::sentinel::discovery::Discovery = "discovery"
);
