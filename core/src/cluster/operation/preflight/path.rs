//! Chooses between atomic migration and `MIGRATE`, by the known faults of the nodes' releases.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Move;
use super::releases::{FAULTS, Fault, Path, Side, Trigger, misreads};
use crate::cluster::bus::SlotSet;
use crate::cluster::key_slot;
use crate::cluster::operation::connections::{Peer, Pipeline};
use crate::cluster::operation::migration::dialect::Servers;
use crate::cluster::operation::obstacle::{Obstacle, text};
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::risk::Risk;
use crate::cluster::operation::survey::Survey;
use crate::cluster::operation::survey::status::Status;
use crate::cluster::operation::task::{Kind, Task};
use crate::resp::Value;

#[derive(Clone, Default)]
pub(crate) struct Choice {
    /// The reason for which atomic migration was given up.
    reason: Option<String>,
    /// The report's latest note about the path.
    note: Option<String>,
    /// The slots that have streams, by their source's link.
    streams: BTreeMap<u64, SlotSet>,
}

/// A scan of a node for streams.
#[derive(Clone)]
pub(crate) struct StreamSearch {
    /// The databases that are left. The last is the current one.
    databases: Vec<u32>,
    found: Box<SlotSet>,
}

impl StreamSearch {
    fn task(self, peer: &Peer, cursor: &str) -> Option<Task> {
        let query = Pipeline::in_database(*self.databases.last()?);
        let query = query.and(&["SCAN", cursor, "COUNT", "5000", "TYPE", "stream"]);
        Some(Task::new(peer, query, Kind::Streams(self)))
    }
}

impl Planner {
    /// Returns the kind of atomic migration to use for a primary's slots, if any.
    pub(crate) fn dialect(&self, survey: &Survey, from: &Status) -> Option<Servers> {
        from.dialect
            .filter(|_| self.reason_against_atomic(survey, from).is_none())
    }

    fn reason_against_atomic(&self, survey: &Survey, from: &Status) -> Option<String> {
        if !self.config.atomic {
            return Some("atomic migration is turned off".into());
        }
        self.path.reason.clone().or_else(|| {
            [from]
                .into_iter()
                .chain(&survey.nodes)
                .find_map(|node| match node.dialect {
                    None => Some(format!("{node} runs {}, which has no atomic migration", node.version())),
                    _ if node.dialect != from.dialect => Some("the cluster has both Redis and Valkey".into()),
                    _ if node.migrations.is_none() => Some(format!("{node} refuses to list its atomic migrations")),
                    _ => None,
                })
        })
    }

    /// Moves all further slots key by key.
    pub(crate) fn fall_back(&mut self, reason: &str) {
        self.path.reason.get_or_insert_with(|| reason.into());
        if let Some(unused) = self.path.note.take().filter(|_| self.comparisons.is_empty()) {
            self.report.notes.retain(|note| *note != unused);
        }
        self.is_atomic = false;
        self.tasks.clear();
        self.checked.clear();
    }

    /// Says in the report how the remaining slots move, and why.
    pub(crate) fn note_path(&mut self, survey: &Survey, from: &Status) {
        let note = match self.reason_against_atomic(survey, from) {
            Some(reason) => format!("slots move key by key, because {reason}"),
            None if self.config.allow_server_faults => {
                "slots move atomically, because no known fault has a visible cause here".into()
            }
            None => "slots move atomically, because these releases have no known fault that applies".into(),
        };
        self.path.note = Some(note.clone());
        self.note(note);
    }

    /// Gives up atomic migration if a fault of it may apply. Queues the search for streams, if those decide.
    pub(crate) fn avoid_atomic_faults(&mut self, survey: &Survey, one: &Move<'_>) {
        if self.dialect(survey, one.from).is_none() {
            return;
        }
        let mut faults = faults_of(survey, one.from, one.to).filter(|(fault, _)| fault.path != Path::KeyByKey);
        if let Some((fault, node)) = faults
            .clone()
            .find(|(fault, node)| self.applies(survey, one, fault, node))
        {
            return self.fall_back(&format!("{node} {}", fault.describe(node)));
        }
        let is_asked = |task: &Task| task.peer == one.from.peer && matches!(task.kind, Kind::Streams(_));
        if faults.any(|(fault, _)| fault.trigger == Trigger::Streams)
            && !self.path.streams.contains_key(&one.from.peer.link)
            && !self.tasks.iter().any(is_asked)
        {
            let databases = one.from.databases().iter().map(|(number, _)| *number).collect();
            let found = SlotSet::new().into();
            self.tasks
                .extend(StreamSearch { databases, found }.task(&one.from.peer, "0"));
        }
    }

    pub(crate) fn streams_listed(&mut self, peer: &Peer, mut search: StreamSearch, replies: &[Value]) -> Vec<Task> {
        let [cursor, keys] = replies.last().map(Value::items).unwrap_or_default() else {
            self.fall_back(&format!("{} refuses SCAN, so it may have streams", peer.address));
            return Vec::new();
        };
        for key in keys.items().iter().filter_map(Value::as_bytes) {
            search.found.insert(key_slot(key));
        }
        let cursor = text(cursor);
        search.databases.pop_if(|_| cursor == "0");
        if search.databases.is_empty() {
            self.path.streams.insert(peer.link, (*search.found).clone());
        }
        self.has_progressed = true;
        Vec::from_iter(search.task(peer, &cursor))
    }

    /// Fails if a fault of `MIGRATE` may apply, unless that is allowed. `is_open` is whether the slots are open already,
    /// which only the end of their move can change.
    pub(crate) fn require_sound_keys(
        &mut self,
        survey: &Survey,
        one: &Move<'_>,
        is_open: bool,
    ) -> Result<(), Obstacle> {
        for (fault, node) in faults_of(survey, one.from, one.to) {
            let needs_open_slot = matches!(fault.trigger, Trigger::Commands(_) | Trigger::Expiries);
            if fault.path != Path::Atomic && !(is_open && needs_open_slot) && self.applies(survey, one, fault, node) {
                self.take_risk(
                    Risk::ServerFaults,
                    node.address(),
                    &fault.describe(node),
                    &fault.remedy(node),
                )?;
            }
        }
        Ok(())
    }

    fn applies(&self, survey: &Survey, Move { from, to, slots }: &Move<'_>, fault: &Fault, node: &Status) -> bool {
        let has_run = |names: &[&str]| {
            survey
                .primaries()
                .flat_map(Status::calls)
                .any(|(name, _)| names.contains(&name))
        };
        match fault.trigger {
            Trigger::Coincidence => !self.config.allow_server_faults,
            Trigger::SeveralDatabases => survey
                .primaries()
                .flat_map(Status::databases)
                .any(|(number, _)| number > 0),
            Trigger::Commands(names) => has_run(names),
            // Consumers may start a stream in these slots after the search.
            Trigger::Streams => {
                let found = self.path.streams.get(&from.peer.link);
                has_run(&["xreadgroup"]) || found.is_some_and(|found| slots.iter().any(|slot| found.contains(*slot)))
            }
            Trigger::Expiries => from.has_expiries(),
            Trigger::BlessedKeys => from.number("blessed_keys") > 0,
            Trigger::PlainAof => node.has_plain_aof && node.number("aof_enabled") > 0,
            Trigger::OtherRelease => {
                let mut causes = survey.shard(to).filter_map(|reader| misreads(reader, from));
                causes.any(|cause| cause.id() == node.id())
            }
            Trigger::Avoided => false,
        }
    }
}

/// Returns the faults that the nodes of a move have, each with its node.
fn faults_of<'a>(
    survey: &'a Survey,
    from: &'a Status,
    to: &'a Status,
) -> impl Iterator<Item = (&'static Fault, &'a Status)> + Clone {
    FAULTS.iter().flat_map(move |fault| {
        let source = (fault.side != Side::Receiver).then_some(from);
        let receivers = survey.shard(to).filter(|_| fault.side != Side::Source);
        let nodes = source.into_iter().chain(receivers);
        nodes.filter(|node| fault.is_in(node)).map(move |node| (fault, node))
    })
}
