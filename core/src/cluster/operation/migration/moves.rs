//! Chooses the slots that a goal moves, and tracks which have arrived.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::cluster::operation::obstacle::Obstacle;
use crate::cluster::operation::output::describe;
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::preflight::Move;
use crate::cluster::operation::risk::Risk;
use crate::cluster::operation::survey::Survey;
use crate::cluster::operation::survey::redundancy::TOO_FEW_PRIMARIES;
use crate::cluster::operation::survey::status::Status;
use crate::cluster::operation::{Cause, Goal};
use crate::cluster::planning::{self, Balance, PlanningError, SlotMove};
use crate::cluster::{OpenWay, Shard, SlotMap};

/// Slots that are to end in one shard. Their sources are looked up anew for each batch.
#[derive(Clone)]
pub(crate) struct Assignment {
    to: String,
    /// In order.
    slots: Vec<u16>,
}

impl Planner {
    /// Returns whether the cluster is sound, and all slots are where the goal wants them.
    pub(crate) fn move_slots(&mut self, survey: &Survey) -> Result<bool, Obstacle> {
        if self.plan.is_none() {
            self.check_names(survey)?;
        }
        if !self.settle(survey)? {
            return Ok(false);
        }
        match self.refusal.clone() {
            Some(refusal) if self.goal == Goal::Fix && !self.repairs.leave_open(survey) => {
                self.note_problem(format!("an interrupted move cannot finish: {}", refusal.text()));
                return Ok(true);
            }
            Some(refusal) => return Err(refusal),
            None if self.plan.is_none() => {
                if matches!(self.goal, Goal::RebalanceMemory { .. }) && !self.weigh_slots(survey) {
                    return Ok(false);
                }
                let moves = self.choose(survey)?;
                self.adopt(survey, moves)?;
            }
            None if self.count_arrivals(survey) => return Ok(false),
            None => {}
        }
        let moves = self.remaining(survey)?;
        if !self.prove(survey, &moves)? {
            return Ok(false);
        }
        match moves.first() {
            Some(next) if !self.is_read_only() => self.transfer(survey, next).map(|()| false),
            _ => Ok(true),
        }
    }

    /// Returns the planned slots that have not arrived, in the plan's order.
    fn remaining<'a>(&self, survey: &'a Survey) -> Result<Vec<Move<'a>>, Obstacle> {
        let mut moves: Vec<Move<'a>> = Vec::new();
        for Assignment { to, slots } in self.plan.iter().flatten() {
            let (to, start) = (self.primary_for(survey, to)?, moves.len());
            for &slot in slots {
                let Some(from) = survey.owner(slot).filter(|owner| owner.peer.link != to.peer.link) else {
                    continue;
                };
                match moves[start..]
                    .iter_mut()
                    .find(|one| one.from.peer.link == from.peer.link)
                {
                    Some(one) => one.slots.push(slot),
                    None => moves.push(Move {
                        from,
                        to,
                        slots: Vec::from([slot]),
                    }),
                }
            }
        }
        Ok(moves)
    }

    /// Returns the planned slots that have arrived.
    pub(crate) fn arrived(&self, survey: &Survey) -> Vec<u16> {
        let mut arrived = Vec::new();
        for Assignment { to, slots } in self.plan.iter().flatten() {
            if let Ok(to) = self.primary_for(survey, to) {
                arrived.extend(slots.iter().filter(|slot| owns(survey, to, **slot)));
            }
        }
        arrived
    }

    pub(crate) fn is_planned(&self, survey: &Survey, slot: u16, target: &Status) -> bool {
        self.plan.iter().flatten().any(|Assignment { to, slots }| {
            slots.binary_search(&slot).is_ok() && self.primary_for(survey, to).is_ok_and(|to| to.id() == target.id())
        })
    }

    /// Refuses a goal with an unknown node before any repair.
    fn check_names(&self, survey: &Survey) -> Result<(), Obstacle> {
        match &self.goal {
            Goal::MoveSlots { to, .. } | Goal::Reshard { to, .. } => survey.resolve(to).map(drop),
            Goal::Rebalance { weights } | Goal::RebalanceMemory { weights } => {
                weights.iter().try_for_each(|(node, _)| survey.resolve(node).map(drop))
            }
            _ => Ok(()),
        }
    }

    fn adopt(&mut self, survey: &Survey, mut moves: Vec<SlotMove>) -> Result<(), Obstacle> {
        let mut pairs: Vec<(String, String)> = Vec::new();
        let index_in = |pairs: &[(String, String)], one: &SlotMove| {
            pairs.iter().rposition(|(from, to)| (from, to) == (&one.from, &one.to))
        };
        for one in &moves {
            if index_in(&pairs, one).is_none() {
                pairs.push((one.from.clone(), one.to.clone()));
            }
        }
        moves.sort_by_key(|one| (index_in(&pairs, one), one.slot));
        let groups = moves.chunk_by(|one, next| (&one.from, &one.to) == (&next.from, &next.to));
        let mut plan = self.plan.take().unwrap_or_default();
        for (group, (from, to)) in groups.zip(pairs) {
            let slots = Vec::from_iter(group.iter().map(|one| one.slot));
            if let (Some(from), Some(to)) = (survey.node(&from), survey.node(&to)) {
                if survey.has_replica(from) && !survey.has_replica(to) {
                    let harm = "has no replica, so its new slots could no longer fail over";
                    self.take_risk(Risk::LessRedundancy, to.address(), harm, "add a replica for it first")?;
                }
                self.note_change(format!("move {} from {from} to {to}", describe(&slots)));
            }
            plan.push(Assignment { to, slots });
        }
        self.check_emptied(survey, &moves)?;
        self.plan = Some(plan);
        self.report.moves.extend(moves);
        Ok(())
    }

    /// Checks the consequences for the primaries that give away all their slots. `moves` are in the plan's order.
    fn check_emptied(&mut self, survey: &Survey, moves: &[SlotMove]) -> Result<(), Obstacle> {
        let (mut before, mut after, mut emptied) = (0, 0, None);
        for node in survey.primaries() {
            let own = settled_slots(survey, node).len();
            let given = Vec::from_iter(moves.iter().filter(|one| one.from == node.id()));
            before += usize::from(own > 0);
            after += usize::from(own > given.len() || moves.iter().any(|one| one.to == node.id()));
            let last_receiver = given.last().and_then(|one| survey.node(&one.to));
            if given.len() == own
                && let Some(receiver) = last_receiver
            {
                emptied = Some(node);
                if self.leaving.is_none() {
                    self.note_change(format!(
                        "leave {node} without slots; by default, its shard then replicates their last receiver"
                    ));
                    self.check_future_replica(node, receiver)?;
                }
                for replica in survey.replicas_of(node.id()) {
                    self.check_future_replica(replica, receiver)?;
                }
            }
        }
        // Without replicas, it could not fail over before either.
        if let Some(node) = emptied
            && after < before.min(3)
            && survey.voters().any(|node| survey.has_replica(node))
        {
            let harm = format!("would be left without slots, and {TOO_FEW_PRIMARIES}");
            self.take_risk(
                Risk::LessRedundancy,
                node.address(),
                &harm,
                "give another primary slots first",
            )?;
        }
        Ok(())
    }

    fn choose(&mut self, survey: &Survey) -> Result<Vec<SlotMove>, Obstacle> {
        let primary = |name: &str| self.primary_for(survey, survey.resolve(name)?);
        match &self.goal {
            Goal::MoveSlots { slots, to } => {
                let to = primary(to)?;
                let owned = BTreeSet::from_iter(slots.iter().copied()).into_iter();
                let moves = owned.filter_map(|slot| Some(slot_move(slot, settled_owner(survey, slot)?, to)));
                Ok(moves.filter(|one| one.from != one.to).collect())
            }
            Goal::Reshard { total, to } => {
                let to = primary(to)?;
                match total.saturating_sub(settled_slots(survey, to).len() as u16) {
                    0 => Ok(Vec::new()),
                    count => Ok(planning::reshard(&claims(survey), count, to.id(), &[])?),
                }
            }
            Goal::Rebalance { weights } => {
                let weights = self.weights_by_primary(survey, &weights.clone())?;
                rebalance(survey, weights)
            }
            Goal::RebalanceMemory { weights } => {
                let weights = self.weights_by_primary(survey, &weights.clone())?;
                Ok(self.balance_memory(survey, &weights))
            }
            Goal::Dissolve { .. } => match self.leaving.as_ref().and_then(|id| survey.node(id)) {
                Some(node) if !node.slots.is_empty() => evacuate(survey, node),
                _ => Ok(Vec::new()),
            },
            _ => Ok(Vec::new()),
        }
    }

    fn weights_by_primary(&mut self, survey: &Survey, named: &[(String, f32)]) -> Result<Vec<(String, f32)>, Obstacle> {
        if let Some(node) = survey.nodes.iter().find(|node| node.is_meeting) {
            return Err(Obstacle::unsettled(node.address(), "is meeting a new node"));
        }
        let mut weights: Vec<(String, f32)> = Vec::new();
        for (name, weight) in named {
            let id = survey.resolve(name)?;
            // An emptied primary becomes a replica of another, which must keep its slots.
            if *weight == 0.0 && survey.node(id).is_none_or(|node| !node.is_primary()) {
                self.note_problem(format!(
                    "{name} is no running primary, so its weight of 0 has no effect"
                ));
                continue;
            }
            let primary = self.primary_for(survey, id)?;
            if weights.iter().any(|(known, _)| known == primary.id()) {
                return Err(Cause::InvalidConfig(format!("the shard of {primary} has two weights")).into());
            }
            weights.push((primary.id().into(), *weight));
        }
        Ok(weights)
    }
}

fn rebalance(survey: &Survey, weights: Vec<(String, f32)>) -> Result<Vec<SlotMove>, Obstacle> {
    let balance = Balance {
        weights,
        use_empty: true,
        threshold: f32::MIN_POSITIVE,
    };
    let moves = planning::rebalance(&claims(survey), &balance)?;
    // Each run would pass the slots that rounding leaves over to other nodes.
    let count = survey.primaries().count();
    let is_large = |id: &str| survey.node(id).is_some_and(|node| node.slots.len() > moves.len());
    let is_rounding = moves.len() < count && moves.iter().all(|one| is_large(&one.from) && is_large(&one.to));
    Ok(if is_rounding { Vec::new() } else { moves })
}

/// Divides a primary's slots among the others in proportion to theirs, which keeps earlier weights.
fn evacuate(survey: &Survey, node: &Status) -> Result<Vec<SlotMove>, Obstacle> {
    let others = survey.primaries().filter(|other| other.id() != node.id());
    let has_all = others.clone().all(|other| other.slots.is_empty());
    let weight = |other: &Status| other.slots.len() + usize::from(has_all);
    let total: usize = others.clone().map(weight).sum();
    if total == 0 {
        return Err(PlanningError::InvalidNodes(format!("{node} is the last primary")).into());
    }
    let (mut moves, mut sum, own) = (Vec::new(), 0, settled_slots(survey, node));
    for other in others {
        sum += weight(other);
        let slots = own.iter().take(own.len() * sum / total).skip(moves.len());
        moves.extend(slots.map(|slot| slot_move(*slot, node, other)));
    }
    Ok(moves)
}

/// Returns a map of the answering primaries and their own claims.
fn claims(survey: &Survey) -> SlotMap {
    let mut map = SlotMap::new();
    for node in survey.primaries() {
        let (primary, replicas) = (map.add_node(node.me.clone()), Vec::new());
        if let Some(shard) = map.add_shard(Shard { primary, replicas }) {
            settled_slots(survey, node)
                .iter()
                .for_each(|slot| _ = map.set(*slot, shard));
        }
    }
    map
}

/// Returns a slot's owner once its move, if any, is finished. Only a dry run plans while slots are open.
fn settled_owner(survey: &Survey, slot: u16) -> Option<&Status> {
    let owner = survey.owner(slot)?;
    let target = owner.open_to(slot, OpenWay::Migrating).and_then(|id| survey.node(id));
    Some(target.filter(|target| target.is_primary()).unwrap_or(owner))
}

fn settled_slots(survey: &Survey, node: &Status) -> Vec<u16> {
    let candidates = BTreeSet::from_iter(node.slots.iter().copied().chain(survey.open_slots()));
    let is_own = |slot: &u16| settled_owner(survey, *slot).is_some_and(|owner| owner.id() == node.id());
    candidates.into_iter().filter(is_own).collect()
}

fn owns(survey: &Survey, node: &Status, slot: u16) -> bool {
    survey
        .owner(slot)
        .is_some_and(|owner| owner.peer.link == node.peer.link)
}

fn slot_move(slot: u16, from: &Status, to: &Status) -> SlotMove {
    let (from, to) = (from.id().into(), to.id().into());
    SlotMove { slot, from, to }
}
