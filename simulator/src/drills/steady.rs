//! Finds a program's steady activities in its run without faults.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::base::time::Time;
use crate::guests::activities::Activities;
use crate::guests::activities::history::{History, MAX_SLOTS, Scale, used_buckets};
use crate::guests::activities::name::{Name, WORK};
use crate::guests::activities::trial::{FREQUENT, SLACK, Steady};
use crate::guests::targets::Purpose;

/// With more shapes than these behind one first part, a command's keys are told apart only by that part.
const MAX_SHAPES: usize = 12;
/// With more than these left, they are not told apart at all.
const MAX_PREFIXES: usize = 40;
/// An activity, an error or a slot recurs if it is seen this often.
const MIN_RECURRENCES: u64 = 3;

/// An activity's past on all shards, and on each.
pub(super) struct Group {
    pub(super) total: History,
    shards: Vec<History>,
}

/// The run without faults.
pub(super) struct Probe {
    groups: Vec<Group>,
    scale: Scale,
    end: Time,
}

impl Probe {
    /// Returns `None` if nothing has succeeded.
    pub(super) fn new(activities: &Activities, now: Time) -> Option<Self> {
        let scale = activities.scale?;
        let mut histories = Vec::from_iter(activities.histories.iter().filter(|it| it.count > 0).cloned());
        coarsen(&mut histories, Name::with_prefix, MAX_SHAPES);
        coarsen(&mut histories, Name::with_any_key, MAX_PREFIXES);
        let mut groups: BTreeMap<Name, Group> = BTreeMap::new();
        for history in histories {
            match groups.get_mut(&history.name) {
                Some(group) => group.add(history),
                None => _ = groups.insert(history.name.clone(), Group::new(history)),
            }
        }
        let mut groups = Vec::from_iter(groups.into_values());
        for group in &mut groups {
            drop_start(&mut group.total, scale);
            group.shards.iter_mut().for_each(|shard| drop_start(shard, scale));
        }
        let end = activities.stopped_at.unwrap_or(now);
        Some(Self { groups, scale, end })
    }

    /// Returns whether a listener was served. An idle consumer gets no reply at all.
    pub(super) fn has_listener(&self) -> bool {
        self.groups.iter().any(|group| group.total.most_listeners > 0)
    }

    pub(super) fn names(&self) -> Vec<Name> {
        Vec::from_iter(self.groups.iter().map(|group| group.total.name.clone()))
    }

    /// Returns the start of the first activity that goes on, or that has lasted for `duration`.
    pub(super) fn start_of_work(&self, duration: Time) -> Option<Time> {
        let totals = self.recurring().map(|group| &group.total);
        let lasting = totals.filter(|total| self.is_ongoing(total) || total.duration() >= duration);
        lasting.map(|total| total.first).min()
    }

    /// Returns the activities that recur until the end. A service's others belong to its start.
    pub(super) fn ongoing(&self) -> Vec<&Group> {
        Vec::from_iter(self.recurring().filter(|group| self.is_ongoing(&group.total)))
    }

    /// Returns the activities of the main phase of a program that has ended.
    pub(super) fn main_phase(&self) -> Vec<&Group> {
        let longest = self.recurring().map(|group| group.total.duration()).max().unwrap_or(0);
        let lasts = |group: &&Group| group.total.duration() >= longest / 4 || self.is_ongoing(&group.total);
        let candidates = Vec::from_iter(self.recurring().filter(lasts));
        let at = |moment: Time| {
            let covers = move |group: &&Group| (group.total.first..=group.total.last).contains(&moment);
            candidates.iter().copied().filter(covers)
        };
        let weight = |moment: &Time| at(*moment).map(|group| group.total.duration()).sum::<Time>();
        let moment = candidates.iter().map(|group| group.total.first).max_by_key(weight);
        moment.map_or(Vec::new(), |moment| at(moment).collect())
    }

    /// Returns one activity for all writes; or else for all reads; or else for all other commands.
    pub(super) fn catch_all(&self) -> Option<Steady> {
        let requests = self.groups.iter().filter(|group| group.total.name.command != WORK);
        let purpose = requests.clone().map(|group| group.total.purpose).max()?;
        let mut members = requests.filter(|group| group.total.purpose == purpose);
        let mut total = members.next()?.total.clone();
        members.for_each(|group| total.merge(&group.total));
        let command = match purpose {
            Purpose::Write => "any write",
            Purpose::Data => "any read",
            _ => "any command",
        };
        total.name = Name::new(command, &[]);
        let shards = Vec::new();
        Some(Steady {
            catches: Some(purpose),
            ..self.describe(&Group { total, shards })
        })
    }

    pub(super) fn describe(&self, Group { total, shards }: &Group) -> Steady {
        let buckets = |history: &History| u64::from(history.buckets.count_ones());
        let recurs = |shard: &&History| {
            shard.shard != 0
                && buckets(shard) >= MIN_RECURRENCES.min(buckets(total))
                && shard.duration() >= total.duration() / 4
                && total.last - shard.last <= 4 * self.gap(shard) + SLACK
        };
        let used = Vec::from_iter(shards.iter().filter(recurs));
        // Keys reach a shard at random, so a few gaps say little about the next one.
        let shard_gaps = used.iter().map(|shard| match buckets(shard) {
            count if count < FREQUENT && count < buckets(total) => self.gap(shard).max(2 * total.duration() / count),
            _ => self.gap(shard),
        });
        let gap = shard_gaps.max().unwrap_or(self.gap(total));
        let is_settled = |time: Time| time + total.duration() / 4 <= total.last;
        let keeps_listeners = total.most_listeners > 0
            && is_settled(total.last_opened)
            && total.first_closed.is_none_or(|closed| closed + SLACK >= total.last);
        let arrivals = used.iter().map(|shard| shard.first);
        let complete_at = arrivals.chain(keeps_listeners.then_some(total.last_opened)).max();
        let usual_errors = total.errors.iter().filter(|(_, count)| *count >= MIN_RECURRENCES);
        let has_few_slots = total.slots.len() < MAX_SLOTS && total.count >= MIN_RECURRENCES * total.slots.len() as u64;
        let slot_recurs = total.slot_count >= MIN_RECURRENCES;
        Steady {
            name: total.name.clone(),
            catches: None,
            count: total.count,
            duration: total.duration(),
            gap,
            wait: total.longest_wait,
            ends_early: self.ends_early(total),
            shards: used.iter().map(|shard| shard.shard).collect(),
            listeners: keeps_listeners.then_some(total.most_listeners),
            spread: complete_at.map_or(0, |at| at.saturating_sub(total.first)),
            // Twice the mean, since a key may be chosen at random.
            slot_gap: slot_recurs.then(|| gap.max(2 * total.duration() / total.slot_count)),
            few_slots: has_few_slots.then(|| total.slots.clone()),
            usual_errors: usual_errors.map(|(code, _)| code.clone()).collect(),
        }
    }

    /// Returns the activities with data that are frequent or regular. Nobody can tell when a rare, random one is due.
    fn recurring(&self) -> impl Iterator<Item = &Group> {
        self.groups.iter().filter(|Group { total, .. }| {
            let buckets = u64::from(total.buckets.count_ones());
            let bursts = u64::from((total.buckets & !(total.buckets << 1)).count_ones());
            let period = total.duration() / (bursts - 1).max(1);
            let is_regular = bursts != 2 && self.gap(total) <= period + period / 2 + 2 * self.scale.width;
            total.purpose >= Purpose::Data && (buckets >= FREQUENT || (buckets >= MIN_RECURRENCES && is_regular))
        })
    }

    fn is_ongoing(&self, history: &History) -> bool {
        history.duration() >= SLACK && !self.ends_early(history)
    }

    fn ends_early(&self, history: &History) -> bool {
        self.end - history.last > 2 * self.gap(history) + SLACK
    }

    fn gap(&self, history: &History) -> Time {
        let (_, buckets) = longest_gap(history.buckets);
        (buckets * self.scale.width)
            .min(history.duration())
            .min(history.max_gap)
    }
}

impl Group {
    fn new(history: History) -> Self {
        let shards = Vec::from([history.clone()]);
        Self { total: history, shards }
    }

    fn add(&mut self, history: History) {
        self.total.merge(&history);
        match self.shards.iter_mut().find(|known| known.shard == history.shard) {
            Some(known) => known.merge(&history),
            None => self.shards.push(history),
        }
    }
}

/// Renames the histories of which more than `most` have the same `wider` name.
fn coarsen(histories: &mut [History], wider: fn(&Name) -> Name, most: usize) {
    let mut members: BTreeMap<Name, Vec<Name>> = BTreeMap::new();
    for history in &*histories {
        let names = members.entry(wider(&history.name)).or_default();
        if names.len() <= most && !names.contains(&history.name) {
            names.push(history.name.clone());
        }
    }
    for history in histories {
        let name = wider(&history.name);
        if members.get(&name).is_some_and(|names| names.len() > most) {
            history.name = name;
        }
    }
}

/// Forgets the few successes before a long pause, such as a readiness check with the command of the later work.
fn drop_start(history: &mut History, scale: Scale) {
    let (index, gap) = longest_gap(history.buckets);
    let later = history.buckets >> index << index;
    let is_few = 4 * (history.buckets ^ later).count_ones() <= later.count_ones();
    if is_few && gap > 4 * longest_gap(later).1 {
        history.buckets = later;
        history.first = scale.origin + index * scale.width;
    }
}

/// Returns the bucket after the longest gap, and the gap's length in buckets.
fn longest_gap(buckets: u128) -> (u64, u64) {
    let pairs = used_buckets(buckets).zip(used_buckets(buckets).skip(1));
    let gaps = pairs.map(|(before, after)| (after, after - before));
    gaps.max_by_key(|(_, gap)| *gap).unwrap_or((0, 1))
}
