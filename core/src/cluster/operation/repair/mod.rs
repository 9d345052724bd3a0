//! Brings every slot to one owner that all nodes know, and that has all its keys.

pub(crate) mod duplicates;
pub(crate) mod stray_keys;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::Goal;
use super::config::BrokenRule;
use super::migration::transfer::{MAX_OPEN_SLOTS, first_batch};
use super::obstacle::Obstacle;
use super::output::describe;
use super::planner::Planner;
use super::preflight::Move;
use super::survey::Survey;
use super::survey::health::{self, WrongView};
use super::survey::status::Status;
use super::task::Kind;
use crate::cluster::bus::SlotSet;
use crate::cluster::planning::PlanningError;
use crate::cluster::{Address, ClusterNode, NodeRole, OpenWay, SLOTS};

/// How long gossip may take to correct a node's view.
const GOSSIP_MS: u64 = 1_000;

const ADVICE: &str = "wait for its return or its failover, or give up those keys with force";

/// In the order of their urgency.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Action {
    /// No key can move while a slot is unowned.
    Assign,
    /// Completes a move. Reversing it would hide the keys that have moved.
    Finish,
    /// Lets clients find the moved keys of a move that cannot finish.
    Reopen,
    /// Returns stray keys to their owner.
    Gather,
    Close,
}

struct Repair<'a> {
    action: Action,
    from: &'a Status,
    to: &'a Status,
    slots: Vec<u16>,
}

impl Repair<'_> {
    fn as_move(&self) -> Move<'_> {
        let (from, to, slots) = (self.from, self.to, self.slots.clone());
        Move { from, to, slots }
    }

    fn text(&self) -> String {
        let (from, to, slots) = (self.from, self.to, describe(&self.slots));
        match self.action {
            Action::Assign => format!("assign the unowned {slots} to {to}"),
            Action::Finish => finish_text(&self.slots, from.address(), to.address()),
            Action::Reopen => format!("reopen {slots} on {to}"),
            Action::Gather => format!("return any keys of {slots} from {from} to {to}"),
            Action::Close => format!("close {slots} on {from}"),
        }
    }
}

fn finish_text(slots: &[u16], from: &Address, to: &Address) -> String {
    format!("finish moving {} from {from} to {to}", describe(slots))
}

/// A move that the report calls finished, from the start of its repair on.
#[derive(Clone, PartialEq, Eq)]
struct Finish {
    slots: Vec<u16>,
    from: Address,
    to: Address,
    to_id: String,
}

#[derive(Clone, Default)]
pub(super) struct Repairs {
    /// The moves whose outcome is not known yet.
    finishes: Vec<Finish>,
    /// Whether the queued tasks return stray keys. Unlike a move, that cannot be undone after a refusal.
    pub(super) is_gathering: bool,
    /// The text and the slots of the repair that a dry run is checking.
    rehearsal: Option<(String, Vec<u16>)>,
    /// The slots whose repair a dry run has planned.
    planned: SlotSet,
}

impl Repairs {
    pub(super) fn abandon_rehearsal(&mut self) {
        self.rehearsal = None;
    }

    /// Returns whether a slot is open, and would stay so after a dry run's plan.
    pub(super) fn leave_open(&self, survey: &Survey) -> bool {
        survey.open_slots().any(|slot| !self.planned.contains(slot))
    }
}

impl Planner {
    /// Returns whether the cluster is sound. If not, it has queued the next step towards that.
    pub(super) fn settle(&mut self, survey: &Survey) -> Result<bool, Obstacle> {
        if !self.is_read_only() {
            self.watch_imports(survey)?;
        }
        let unowned = survey.unowned();
        // A node's failure explains a failed `MIGRATE`.
        let membership = health::require(health::members(survey)).and_then(|()| self.require_owners(survey, &unowned));
        membership.inspect_err(|_| self.retries.reset())?;
        if !(self.is_read_only() && self.note_failed_imports(survey)) {
            health::require(health::migrations(survey))?;
        }
        self.retries.require_rested(self.now)?;
        if unowned.is_empty() && !self.is_read_only() {
            self.require_agreement(survey)?;
            health::require(health::serving(survey))?;
        }
        let drained = self.drained.take().filter(|_| unowned.is_empty());
        if drained.is_some_and(|drained| self.claim_if_unchanged(survey, drained)) || !self.has_census(survey) {
            return Ok(false);
        }
        if let Some((text, slots)) = self.repairs.rehearsal.take() {
            self.plan_repair(text, &slots);
        }
        let mut repairs = self.needed_repairs(survey, &unowned)?;
        self.warn_of_lost_keys(survey, &repairs);
        // A primary that gives away its last slot drops the keys that it holds for others.
        let empties =
            |repair: &Repair<'_>| repair.action == Action::Finish && repair.slots.len() == repair.from.slots.len();
        while let Some(next) = (0..repairs.len()).min_by_key(|index| {
            let repair = &repairs[*index];
            (
                empties(repair),
                empties(repair) && self.stray_slots(repair.from).next().is_some(),
            )
        }) {
            let repair = repairs.remove(next);
            self.repairs.is_gathering = repair.action == Action::Gather;
            match repair.action {
                _ if !self.is_read_only() => self.start(survey, &repair)?,
                Action::Finish | Action::Gather => self.rehearse(survey, &repair)?,
                Action::Reopen => continue,
                Action::Assign | Action::Close => {
                    self.plan_repair(repair.text(), &repair.slots);
                    continue;
                }
            }
            return Ok(false);
        }
        if self.is_read_only() && self.goal == Goal::Fix {
            for WrongView { viewer, owner, slots } in health::views(survey) {
                self.note_change(format!("tell {viewer} that {owner} owns {}", describe(&slots)));
            }
        }
        self.retract_unfinished(survey);
        Ok(true)
    }

    /// Queues a dry run's checks of a repair that moves keys. It enters the plan if they pass.
    fn rehearse(&mut self, survey: &Survey, repair: &Repair<'_>) -> Result<(), Obstacle> {
        self.require_sound_keys(survey, &repair.as_move(), true)?;
        self.watch_source(repair.from)?;
        self.check_receiver(survey, repair.from, repair.to);
        self.compare_functions(repair.from, repair.to);
        self.check_repair(repair.from, repair.to, &repair.slots);
        self.repairs.rehearsal = Some((repair.text(), repair.slots.clone()));
        Ok(())
    }

    fn plan_repair(&mut self, text: String, slots: &[u16]) {
        self.note_change(text);
        slots.iter().for_each(|slot| _ = self.repairs.planned.insert(*slot));
    }

    /// Removes the slots that have not arrived from the report's finished moves. Call it once no repair is left.
    fn retract_unfinished(&mut self, survey: &Survey) {
        for Finish { slots, from, to, to_id } in core::mem::take(&mut self.repairs.finishes) {
            let owned = self.primary_for(survey, &to_id).map_or(&[][..], |node| &node.slots);
            let arrived = Vec::from_iter(slots.iter().copied().filter(|slot| owned.binary_search(slot).is_ok()));
            let (changes, noted) = (&mut self.report.changes, finish_text(&slots, &from, &to));
            if arrived.is_empty() {
                changes.retain(|change| *change != noted);
            } else if let Some(change) = changes.iter_mut().find(|change| **change == noted) {
                *change = finish_text(&arrived, &from, &to);
            }
        }
    }

    /// Names the primaries whose keys `force` gives up in these repairs.
    fn warn_of_lost_keys(&mut self, survey: &Survey, repairs: &[Repair<'_>]) {
        for node in &survey.absent {
            let had_keys = |repair: &Repair<'_>, slot: u16| match repair.action {
                Action::Assign => survey.listed_owner(slot).is_some_and(|owner| owner.id == node.id),
                Action::Close => repair.from.open_to(slot, OpenWay::Migrating) == Some(&node.id),
                _ => false,
            };
            if self.config.force
                && self.primary_for(survey, &node.id).is_err()
                && repairs
                    .iter()
                    .any(|repair| repair.slots.iter().any(|slot| had_keys(repair, *slot)))
            {
                self.warn(format!("force gives up the keys on primary {}, which is down", node.id));
            }
        }
    }

    /// Fails if unowned slots may belong to a primary that is down. The others may not know its latest claims.
    fn require_owners(&self, survey: &Survey, unowned: &[u16]) -> Result<(), Obstacle> {
        if unowned.is_empty() || self.config.breaks(BrokenRule::ForgetOwner) {
            return Ok(());
        }
        let listed = unowned
            .iter()
            .filter_map(|slot| survey.absent_node(&survey.listed_owner(*slot)?.id));
        let mut listed = Vec::from_iter(listed);
        listed.dedup_by_key(|node| &node.id);
        listed
            .iter()
            .try_for_each(|node| self.may_give_up(survey, node).map(drop))?;
        let is_missing =
            |node: &&ClusterNode| node.role == NodeRole::Primary && self.primary_for(survey, &node.id).is_err();
        match listed.into_iter().chain(survey.absent.iter().filter(is_missing)).next() {
            Some(node) if !self.config.force => Err(health::primary_down(
                node,
                &format!("may have the keys of {}; {ADVICE}", describe(unowned)),
            )),
            _ => Ok(()),
        }
    }

    /// Returns whether the keys of a primary that is down may be given up. Fails if a replica still has them. A primary
    /// without slots, or without a majority of others, is not failed over automatically.
    fn may_give_up(&self, survey: &Survey, node: &ClusterNode) -> Result<bool, Obstacle> {
        let Some(replica) = survey.replicas_of(&node.id).find(|replica| !replica.lacks_data()) else {
            return Ok(self.config.force);
        };
        let advice =
            format!("its replica {replica} has not replaced it; a failover of that replica with force takes over");
        Err(health::primary_down(node, &advice))
    }

    /// Waits for all nodes to know the owners, and tells those that gossip does not convince.
    fn require_agreement(&mut self, survey: &Survey) -> Result<(), Obstacle> {
        let wrong = health::views(survey);
        let (fingerprint, earlier) = (survey.fingerprint(), self.disagreement.take());
        let Some(first) = wrong.first() else { return Ok(()) };
        let since = earlier
            .filter(|(known, _)| *known == fingerprint)
            .map(|(_, since)| since);
        self.disagreement = Some((fingerprint, since.unwrap_or(self.now)));
        for WrongView { viewer, owner, slots } in &wrong {
            let mut rivals = slots
                .iter()
                .filter_map(|slot| survey.absent_node(&viewer.map.node_for_slot(*slot)?.id));
            if let Some(rival) = rivals.find(|rival| rival.config_epoch > owner.me.config_epoch)
                && !self.may_give_up(survey, rival)?
            {
                return Err(health::primary_down(
                    rival,
                    &format!("may have taken {} from {owner}; {ADVICE}", describe(slots)),
                ));
            }
            // An importer ignores claims to its slot, so it misses a failover of the source.
            let is_importing = slots
                .iter()
                .all(|slot| viewer.open_to(*slot, OpenWay::Importing).is_some());
            if since.is_none_or(|since| !is_importing && self.now - since < GOSSIP_MS) {
                continue;
            }
            self.marks.abandon();
            if viewer.is_primary() {
                self.set_slots(viewer, slots, &["NODE", owner.id()], Kind::Claim);
            } else {
                // A replica refuses `SETSLOT`, but believes any claim to a slot without an owner.
                let assigned = slots
                    .iter()
                    .copied()
                    .filter(|slot| viewer.map.shard_index(*slot).is_some());
                self.change_slots(viewer, "DELSLOTS", &Vec::from_iter(assigned));
            }
        }
        Err(first.obstacle())
    }

    /// Queues `CLUSTER ADDSLOTS` or `DELSLOTS`, unless there are no slots.
    pub(super) fn change_slots(&mut self, node: &Status, subcommand: &str, slots: &[u16]) {
        let numbers = Vec::from_iter(slots.iter().map(u16::to_string));
        let words = ["CLUSTER", subcommand]
            .into_iter()
            .chain(numbers.iter().map(String::as_str));
        if !slots.is_empty() {
            self.command(node, &Vec::from_iter(words));
        }
    }

    fn needed_repairs<'a>(&self, survey: &'a Survey, unowned: &[u16]) -> Result<Vec<Repair<'a>>, Obstacle> {
        let mut repairs = BTreeMap::new();
        let mut add = |action, from: &'a Status, to: &'a Status, slot| {
            let repair = Repair {
                action,
                from,
                to,
                slots: Vec::new(),
            };
            repairs
                .entry((action, from.id(), to.id()))
                .or_insert(repair)
                .slots
                .push(slot);
        };
        let mut unused = Vec::new();
        for &slot in unowned {
            match self.likely_owner(survey, slot) {
                Some(node) => add(Action::Assign, node, node, slot),
                None if self.goal == Goal::Fix || self.config.force || self.plan.is_some() => unused.push(slot),
                None => return Err(PlanningError::SlotUnassigned(slot).into()),
            }
        }
        let takers = survey
            .primaries()
            .filter(|node| Some(node.id()) != self.leaving.as_deref());
        let takers = Vec::from_iter(takers);
        let share = usize::from(SLOTS).div_ceil(takers.len().max(1));
        let room = takers
            .iter()
            .flat_map(|node| core::iter::repeat_n(*node, share.saturating_sub(node.slots.len())));
        room.zip(unused)
            .for_each(|(node, slot)| add(Action::Assign, node, node, slot));

        let strays = self
            .census
            .iter()
            .flat_map(|census| census.strays.keys())
            .map(|(slot, _)| *slot);
        for slot in survey.open_slots().chain(strays).collect::<BTreeSet<u16>>() {
            if !self.repairs.planned.contains(slot)
                && let Some(owner) = survey.owner(slot)
                && let Some((action, from, to)) = self.repair_of(survey, owner, slot)?
            {
                add(action, from, to, slot);
            }
        }
        Ok(repairs
            .iter_mut()
            .map(|(_, repair)| Repair {
                slots: core::mem::take(&mut repair.slots),
                ..*repair
            })
            .collect())
    }

    /// Returns the primary that has a link to an unowned slot: its keys, an import, or a place in a node's map.
    fn likely_owner<'a>(&self, survey: &'a Survey, slot: u16) -> Option<&'a Status> {
        let holder = self.holders(survey, slot).max_by_key(|node| self.strays(node, slot));
        holder.or_else(|| self.primary_for(survey, &survey.listed_owner(slot)?.id).ok())
    }

    /// Returns the primaries that may have keys of a slot that they do not own.
    fn holders<'a>(&self, survey: &'a Survey, slot: u16) -> impl Iterator<Item = &'a Status> {
        survey.primaries().filter(move |node| {
            (self.strays(node, slot) > 0 || node.open_to(slot, OpenWay::Importing).is_some())
                && node.slots.binary_search(&slot).is_err()
        })
    }

    fn repair_of<'a>(
        &self,
        survey: &'a Survey,
        owner: &'a Status,
        slot: u16,
    ) -> Result<Option<(Action, &'a Status, &'a Status)>, Obstacle> {
        let close = |node| Some((Action::Close, node, node));
        if let Some(id) = owner.open_to(slot, OpenWay::Migrating) {
            return Ok(match self.destination(survey, owner, id, slot)? {
                None => close(owner),
                Some(target) if self.refusal.is_none() => Some((Action::Finish, owner, target)),
                // The move cannot finish. It is undone if the target has no keys, and then accepts none either.
                Some(_) if self.config.force => close(owner),
                Some(target) => match (self.strays(target, slot), target.open_to(slot, OpenWay::Importing)) {
                    (0, Some(_)) => close(target),
                    (0, None) => close(owner),
                    (_, Some(_)) => None,
                    (_, None) => Some((Action::Reopen, owner, target)),
                },
            });
        }
        let is_open = |node: &&Status| node.open_to(slot, OpenWay::Migrating).is_some();
        Ok(match self.holders(survey, slot).next() {
            Some(holder) if self.refusal.is_none() && self.is_planned(survey, slot, holder) => {
                Some((Action::Finish, owner, holder))
            }
            Some(holder) => Some((Action::Gather, holder, owner)),
            None => close(survey.primaries().find(is_open).unwrap_or(owner)),
        })
    }

    /// Returns the primary that has the keys that `owner` has migrated to the node `id`, unless they are given up.
    fn destination<'a>(
        &self,
        survey: &'a Survey,
        owner: &Status,
        id: &str,
        slot: u16,
    ) -> Result<Option<&'a Status>, Obstacle> {
        let known = self.primary_for(survey, id).ok();
        // Nothing proves that a promoted replica with keys of the batch has replaced the target: they may be older strays.
        let target = known.or_else(|| {
            let batch = owner.map.open_slots().iter().filter(|open| open.peer == id);
            let mut holders = batch.flat_map(|open| self.holders(survey, open.slot));
            holders.find(|node| node.info("master_replid2").bytes().any(|digit| digit != b'0'))
        });
        if let (None, Some(node)) = (known, survey.absent_node(id))
            && !self.may_give_up(survey, node)?
            && !self.config.breaks(BrokenRule::ForgetTarget)
        {
            let advice = match target {
                Some(target) => &format!("if {target} has replaced it, force finishes the move there without loss"),
                None => ADVICE,
            };
            let consequence = format!("may have keys of slot {slot}, which was moving to it; {advice}");
            return Err(health::primary_down(node, &consequence));
        }
        Ok(target.filter(|target| target.id() != owner.id()))
    }

    fn start(&mut self, survey: &Survey, repair: &Repair<'_>) -> Result<(), Obstacle> {
        let &Repair {
            action,
            from,
            to,
            ref slots,
        } = repair;
        if matches!(action, Action::Finish | Action::Gather) {
            self.require_sound_keys(survey, &repair.as_move(), true)?;
        }
        self.note_change(repair.text());
        self.census = None;
        match action {
            Action::Assign => self.assign(survey, to, slots),
            Action::Finish => {
                // Clients find the moved keys only while both sides have the slot open.
                self.open(from, to, slots);
                if !self.clear_marks(survey, from, to)? {
                    return Ok(());
                }
                self.prepare_receiver(survey, from, to)?;
                let batch = first_batch(from, slots);
                self.check_repair(from, to, batch);
                self.drain_batch(from, to, batch);
                let finish = Finish {
                    slots: slots.clone(),
                    from: from.address().clone(),
                    to: to.address().clone(),
                    to_id: to.id().into(),
                };
                if !self.repairs.finishes.contains(&finish) {
                    self.repairs.finishes.push(finish);
                }
            }
            Action::Reopen => self.open(from, to, slots),
            Action::Gather => {
                self.prepare_receiver(survey, from, to)?;
                for slots in slots.chunks(MAX_OPEN_SLOTS) {
                    // `MIGRATE` is redirected unless the slot is open.
                    self.set_slots(from, slots, &["IMPORTING", to.id()], Kind::Command);
                    slots.iter().for_each(|slot| _ = self.opened.insert(*slot));
                    self.check_repair(from, to, slots);
                    self.drain(from, to, slots);
                    self.set_slots(from, slots, &["STABLE"], Kind::Command);
                }
            }
            Action::Close => self.set_slots(from, slots, &["STABLE"], Kind::Claim),
        }
        Ok(())
    }

    fn assign(&mut self, survey: &Survey, to: &Status, slots: &[u16]) {
        if let Some(model) = survey.primaries().max_by_key(|node| node.slots.len()) {
            self.copy_functions(model, to);
        }
        // The new epoch overrules an earlier owner.
        self.command(to, &["CLUSTER", "BUMPEPOCH"]);
        self.take_slots(to, slots);
        for node in survey.primaries().filter(|node| node.id() != to.id()) {
            self.set_slots(node, slots, &["NODE", to.id()], Kind::Claim);
        }
    }
}
