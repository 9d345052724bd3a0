//! Numbers the callers' requests, and keeps what is needed to complete them.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::ops::Range;

use super::key_prefix::KeyPrefix;
use super::large_values::References;
use super::nodes::NodeLists;
use super::releases::Releases;
use super::scripts::Scripts;
use crate::client::connections::command_queue::INTERNAL;
use crate::client::reports::error::Error;
use crate::client::requests::lookups::Lookups;
use crate::client::settings::config::Config;
use crate::cluster::Address;
use crate::command::{Binding, CommandCache, CommandTraits};

/// The most requests whose servers are remembered for a driver that does not ask for them.
const MAX_PEERS: usize = 1 << 16;

#[derive(Clone, Debug, Default)]
pub(crate) struct Requests {
    /// Requests and sessions share one sequence of IDs.
    pub(crate) last_id: u64,
    pub(crate) commands: CommandCache,
    pub(crate) lookups: Lookups,
    /// The server to which each request was last sent, if the driver wants to know.
    peers: Option<BTreeMap<u64, Address>>,
    pub(crate) scripts: Scripts,
    pub(crate) releases: Releases,
    pub(crate) references: References,
    pub(crate) node_lists: NodeLists,
    pub(crate) prefix: Option<KeyPrefix>,
    /// The timeout that the driver has set in place of the configured one.
    pub(crate) timeout_ms: Option<u64>,
    /// When the call that is being submitted began, if it was held back.
    pub(crate) held_since: Option<u64>,
}

impl Requests {
    pub(crate) fn new(config: &Config) -> Self {
        Self {
            prefix: config.key_prefix.as_deref().map(KeyPrefix::new),
            ..Self::default()
        }
    }

    pub(crate) fn new_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    /// Returns the IDs that the next requests will get.
    pub(crate) fn next_ids(&self, count: usize) -> Range<u64> {
        self.last_id + 1..self.last_id + 1 + count as u64
    }

    /// Returns the traits of a command that may run outside a session, given whether it follows a write of its
    /// pipeline.
    #[inline]
    pub(crate) fn traits(&mut self, argv: &[&[u8]], follows_write: bool) -> Result<&CommandTraits, Error> {
        let traits = self.commands.traits(argv, &self.lookups.learned);
        match traits.instead {
            Some((name, instead)) => Err(Error::changes_connection(name, instead)),
            None if traits.binding == Binding::Connection && !follows_write => Err(Error::misplaced_wait(traits.name)),
            None => Ok(traits),
        }
    }

    pub(crate) fn may_replace_reply(&self, request: u64) -> bool {
        self.scripts.contains(request)
            || self.releases.contains(request)
            || self.lookups.queries.contains_key(&request)
            || self.node_lists.contains_key(&request)
            || self.prefix.as_ref().is_some_and(|it| it.changes_reply(request))
    }

    /// Forgets a request that ends without a reply.
    pub(crate) fn forget(&mut self, request: u64) {
        self.scripts.forget(request);
        self.references.remove(request);
        self.node_lists.remove(&request);
        if let Some(prefix) = &mut self.prefix {
            prefix.forget(request);
        }
    }

    pub(crate) fn track_peers(&mut self) {
        self.peers.get_or_insert_default();
    }

    pub(crate) fn tracks_peers(&self) -> bool {
        self.peers.is_some()
    }

    pub(crate) fn sent(&mut self, request: u64, peer: &Address) {
        if request != INTERNAL
            && let Some(peers) = self.peers.as_mut()
        {
            peers.insert(request, peer.clone());
            if peers.len() > MAX_PEERS {
                peers.pop_first();
            }
        }
    }

    pub(crate) fn take_peer(&mut self, requests: Range<u64>) -> Option<Address> {
        let peers = self.peers.as_mut()?;
        let mut found = Vec::from_iter(requests.filter_map(|request| peers.remove(&request)));
        found.dedup();
        if found.len() == 1 { found.pop() } else { None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_latest_peers_are_kept_and_only_on_request() {
        let (mut requests, peer) = (Requests::default(), Address::new("a", 1));
        requests.sent(1, &peer);
        assert_eq!(requests.take_peer(1..2), None);
        requests.track_peers();
        (0..=MAX_PEERS as u64).for_each(|request| requests.sent(request + 1, &peer));
        assert_eq!(
            [1, 2, 2].map(|request| requests.take_peer(request..request + 1)),
            [None, Some(peer), None]
        );
    }
}
