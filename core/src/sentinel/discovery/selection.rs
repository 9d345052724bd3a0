//! Selection of the servers to try for a request.

use alloc::vec::Vec;

use super::super::Address;
use super::NodeRole;
use super::config::{Config, Stale};
use super::replies::Instance;

/// The kind of server that a request asks for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum ReadPreference {
    /// Only the primary.
    #[default]
    Primary,
    /// Only a replica.
    Replica,
    /// A replica, or the primary if no replica is up and synchronized.
    ReplicaOrPrimary,
    /// The primary or a replica, chosen by weight.
    Any,
}

impl ReadPreference {
    pub(super) fn wants_replicas(self) -> bool {
        self != Self::Primary
    }
}

/// A server that may be tried.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Candidate {
    pub(super) address: Address,
    pub(super) role: NodeRole,
    /// Whether to accept this replica even if its link to the primary is down.
    pub(super) stale: bool,
}

/// Smooth weighted round-robin: picks each server in proportion to its weight, evenly interleaved.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename = "Turns"))]
pub(super) struct RoundRobin(Vec<(Address, i64)>);

impl RoundRobin {
    /// Sorts the candidates by credit, so that the next pick comes first. Drops those with weight 0.
    fn order(&mut self, config: &Config, mut candidates: Vec<Candidate>) -> Vec<Candidate> {
        candidates.retain(|candidate| config.weight(&candidate.address) > 0);
        // Drop servers that are gone, so that this list is no longer than the sentinel's.
        self.0
            .retain(|(address, _)| candidates.iter().any(|candidate| candidate.address.same(address)));
        let mut total = 0;
        for candidate in &candidates {
            let weight = i64::from(config.weight(&candidate.address));
            total += weight;
            match self.0.iter_mut().find(|(address, _)| address.same(&candidate.address)) {
                Some((_, credit)) => *credit += weight,
                None => self.0.push((candidate.address.clone(), weight)),
            }
        }
        candidates.sort_by_key(|candidate| core::cmp::Reverse(self.credit(&candidate.address)));
        if let Some(first) = candidates.first()
            && let Some((_, credit)) = self.0.iter_mut().find(|(address, _)| address.same(&first.address))
        {
            *credit -= total;
        }
        candidates
    }

    fn credit(&self, address: &Address) -> i64 {
        let entry = self.0.iter().find(|(known, _)| known.same(address));
        entry.map_or(0, |&(_, credit)| credit)
    }
}

/// Returns the servers to try, in order. `balancer` must be the one that belongs to `preference`.
pub(super) fn candidates(
    config: &Config,
    balancer: &mut RoundRobin,
    start_offset: u32,
    preference: ReadPreference,
    primary: &Address,
    replicas: &[Instance],
) -> Vec<Candidate> {
    let primary_candidate = Candidate {
        address: primary.clone(),
        role: NodeRole::Primary,
        stale: false,
    };
    if preference == ReadPreference::Primary {
        return Vec::from([primary_candidate]);
    }
    let available = replicas
        .iter()
        .filter(|replica| !replica.is_down && !replica.address.same(primary));
    let as_candidate = |replica: &Instance| Candidate {
        address: replica.address.clone(),
        role: NodeRole::Replica,
        stale: !replica.link_up,
    };
    let (stale, mut fresh): (Vec<_>, Vec<_>) = available.map(as_candidate).partition(|candidate| candidate.stale);
    if preference == ReadPreference::Any {
        fresh.insert(0, primary_candidate.clone());
    }
    let first = (start_offset as usize).checked_rem(fresh.len());
    fresh.rotate_left(first.unwrap_or(0));
    let mut order = balancer.order(config, fresh);
    if preference == ReadPreference::ReplicaOrPrimary {
        order.push(primary_candidate);
    }
    if config.stale == Stale::LastResort {
        order.extend(
            stale
                .into_iter()
                .filter(|candidate| config.weight(&candidate.address) > 0),
        );
    }
    order
}
