//! Finds the shards that cannot fail over, and the changes of roles that would let them.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Survey;
use super::status::Status;
use crate::cluster::operation::Remedy;
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::preflight::formats::may_not_replicate;
use crate::cluster::operation::preflight::releases::misreads;

pub(crate) const TOO_FEW_PRIMARIES: &str = "with fewer than three primaries, the cluster cannot fail over by itself";

/// A kind of place whose nodes can fail together.
#[derive(Clone, Copy)]
enum Domain {
    Host,
    Zone,
}

impl Domain {
    fn of(self, node: &Status) -> &str {
        match self {
            Self::Host => node
                .me
                .address
                .as_ref()
                .map_or(&node.address().host, |listed| &listed.host),
            Self::Zone => node.info("availability_zone"),
        }
    }

    fn describe(self, name: &str) -> String {
        match self {
            Self::Host => format!("on the host {name}"),
            Self::Zone => format!("in the zone {name}"),
        }
    }
}

#[derive(Clone)]
struct Shard<'a> {
    primary: &'a Status,
    replicas: Vec<&'a Status>,
    /// Those that follow another replica.
    chained: Vec<&'a Status>,
    /// Whether it has a replica that is down, which is a problem of its own.
    has_absent_replica: bool,
}

/// The shards with slots whose primaries have answered.
#[derive(Clone)]
pub(crate) struct Layout<'a> {
    shards: Vec<Shard<'a>>,
    /// The number of the others.
    absent: usize,
    /// The kinds of which the cluster has several places, and every node has one.
    domains: Vec<Domain>,
}

#[derive(Clone, Copy)]
pub(crate) enum Step<'a> {
    Promote(&'a Status),
    /// Makes the first node a replica of the second.
    Attach(&'a Status, &'a Status),
}

struct Weakness {
    text: String,
    advice: &'static str,
    /// The number of steps that it takes to remove, at least.
    size: usize,
}

impl<'a> Layout<'a> {
    pub(crate) fn of(survey: &'a Survey) -> Self {
        let shards = survey.voters().map(|primary| {
            let is_direct = |replica: &&Status| replica.follows.as_deref() == Some(primary.id());
            let (replicas, chained) = survey.replicas_of(primary.id()).partition(is_direct);
            let has_absent_replica = survey
                .absent
                .iter()
                .any(|node| primary.primary_of(&node.id) == Some(primary.id()));
            Shard {
                primary,
                replicas,
                chained,
                has_absent_replica,
            }
        });
        let is_varied = |domain: &Domain| {
            let mut places = survey.nodes.iter().map(|node| domain.of(node));
            let first = places.clone().next();
            places.clone().all(|place| !place.is_empty()) && places.any(|place| Some(place) != first)
        };
        Self {
            shards: shards.collect(),
            absent: survey.absent_voters().count(),
            domains: [Domain::Host, Domain::Zone].into_iter().filter(is_varied).collect(),
        }
    }

    fn has_replicas(&self) -> bool {
        self.shards
            .iter()
            .any(|shard| !shard.replicas.is_empty() || shard.has_absent_replica)
    }

    fn weaknesses(&self) -> Vec<Weakness> {
        if !self.has_replicas() {
            return Vec::new();
        }
        let mut found = Vec::from_iter(self.shards.iter().flat_map(|shard| shard.weaknesses(&self.domains)));
        let total = self.shards.len() + self.absent;
        if total < 3 {
            let advice = "add a primary with a replica, and give it slots";
            found.push(Weakness {
                text: TOO_FEW_PRIMARIES.into(),
                advice,
                size: 1,
            });
            return found;
        }
        for domain in &self.domains {
            let mut counts = BTreeMap::<&str, usize>::new();
            self.shards
                .iter()
                .for_each(|shard| *counts.entry(domain.of(shard.primary)).or_default() += 1);
            // The primaries elsewhere must be a majority.
            let most = (total - 1) / 2;
            found.extend(counts.into_iter().filter(|(_, count)| *count > most).map(|(place, count)| Weakness {
                text: format!(
                    "{count} of {total} primaries are {}, so no shard can fail over if that is lost",
                    domain.describe(place)
                ),
                advice: "spread the primaries over three places or more: add a replica in another, and fail over to it",
                size: count - most,
            }));
        }
        found
    }

    /// Returns a step that removes or lessens a weakness, and adds none.
    pub(crate) fn next_step(&self) -> Option<Step<'a>> {
        let size = |layout: &Self| layout.weaknesses().iter().map(|weakness| weakness.size).sum::<usize>();
        let before = size(self);
        if before == 0 || self.absent > 0 {
            return None;
        }
        self.candidates().find(|step| {
            let mut after = self.clone();
            after.apply(*step);
            size(&after) < before
        })
    }

    fn candidates(&self) -> impl Iterator<Item = Step<'a>> {
        let is_compatible = |replica: &Status, primary: &Status| {
            !may_not_replicate(replica, primary) && misreads(replica, primary).is_none()
        };
        let shards = self.shards.iter();
        let chains = shards
            .clone()
            .flat_map(|shard| shard.chained.iter().map(|it| Step::Attach(it, shard.primary)));
        let spares = shards.clone().flat_map(Shard::spares);
        let needy = shards
            .clone()
            .filter(|shard| !shard.weaknesses(&self.domains).is_empty());
        let moves = needy.flat_map(move |shard| {
            let fitting = spares.clone().filter(move |spare| is_compatible(spare, shard.primary));
            fitting.map(|spare| Step::Attach(spare, shard.primary))
        });
        let failovers = shards.flat_map(move |shard| {
            let is_ready = move |it: &&&Status| {
                let is_sound = it.is_linked() && !it.never_takes_over && it.number("unexpected_error_replies") == 0;
                is_sound && is_compatible(it, shard.primary) && is_compatible(shard.primary, it)
            };
            shard
                .replicas
                .iter()
                .filter(is_ready)
                .map(|replica| Step::Promote(replica))
        });
        chains.chain(moves).chain(failovers)
    }

    pub(crate) fn apply(&mut self, step: Step<'a>) {
        for shard in &mut self.shards {
            match step {
                Step::Promote(node) => {
                    if let Some(replica) = shard.replicas.iter_mut().find(|replica| replica.id() == node.id()) {
                        core::mem::swap(replica, &mut shard.primary);
                    }
                }
                Step::Attach(node, primary) => {
                    shard.replicas.retain(|replica| replica.id() != node.id());
                    shard.chained.retain(|replica| replica.id() != node.id());
                    shard
                        .replicas
                        .extend((shard.primary.id() == primary.id()).then_some(node));
                }
            }
        }
    }
}

impl<'a> Shard<'a> {
    /// Returns the replicas without which it has another that can take over, and that is as far from its primary.
    fn spares(&self) -> Vec<&'a Status> {
        let replaces = |other: &Status, spare: &Status| {
            let is_as_safe = [Domain::Host, Domain::Zone].iter().all(|domain| {
                domain.of(other) != domain.of(self.primary) || domain.of(spare) == domain.of(self.primary)
            });
            other.id() != spare.id() && other.is_linked() && !other.never_takes_over && is_as_safe
        };
        let replicas = self.replicas.iter().copied();
        replicas
            .filter(|spare| self.replicas.iter().any(|other| replaces(other, spare)))
            .collect()
    }

    fn weaknesses(&self, domains: &[Domain]) -> Vec<Weakness> {
        let Self { primary, replicas, .. } = self;
        let mut found = Vec::new();
        let mut add = |text, advice, size| found.push(Weakness { text, advice, size });
        for replica in &self.chained {
            let text = format!("{replica}: follows another replica instead of {primary}, so it cannot take over");
            add(text, "make it a replica of that primary", 1);
        }
        let is_shared = |domain: &&Domain| replicas.iter().all(|replica| domain.of(replica) == domain.of(primary));
        if self.has_absent_replica {
            return found;
        }
        if replicas.is_empty() {
            let text = format!("{primary}: has no replica, so its shard cannot fail over");
            add(text, "add a node as its replica", 2);
        } else if replicas.iter().all(|replica| replica.never_takes_over) {
            let text =
                format!("{primary}: has only replicas with cluster-replica-no-failover, so its shard cannot fail over");
            add(text, "turn that setting off on one of them", 2);
        } else if let Some(domain) = domains.iter().find(is_shared) {
            let place = domain.describe(domain.of(primary));
            add(
                format!("{primary}: is {place} with all its replicas"),
                "give it a replica elsewhere",
                1,
            );
        }
        found
    }
}

impl Planner {
    /// Reports why shards cannot fail over. A cluster that was never meant to survive a machine gets one note.
    pub(crate) fn report_weaknesses(&mut self, layout: &Layout<'_>) {
        let mut mended = layout.clone();
        while let Some(step) = mended.next_step() {
            mended.apply(step);
        }
        let lasting = mended.weaknesses();
        for Weakness { text, advice, .. } in layout.weaknesses() {
            let lasts = lasting.iter().any(|other| other.text == text);
            self.note_finding(text, if lasts { Remedy::Manual(advice) } else { Remedy::Fix });
        }
        if !layout.has_replicas() {
            self.note("the cluster has no replicas, so it cannot fail over".into());
        } else if !layout.domains.iter().any(|domain| matches!(domain, Domain::Host)) {
            self.note("all nodes are on one host, so the cluster ends with that host".into());
        }
    }
}
