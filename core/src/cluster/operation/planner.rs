//! Decides the next step from each survey. Nothing here outlives the operation, so none of it is needed for safety
//! after a crash.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::atomic::{Attempts, import_errors};
use super::census::Census;
use super::health::{self, WrongView};
use super::moves::Assignment;
use super::obstacle::Obstacle;
use super::output::describe;
use super::status::{DEFAULT_NODE_TIMEOUT_MS, Status};
use super::survey::Survey;
use super::task::Task;
use super::transfer::Drained;
use super::{Cause, Config, Goal, Report};
use crate::cluster::OpenWay;
use crate::cluster::bus::SlotSet;
use crate::collections::SortedMap;

#[derive(Clone)]
pub(super) struct Planner {
    pub(super) config: Config,
    pub(super) goal: Goal,
    pub(super) now: u64,
    pub(super) node_timeout_ms: u64,
    pub(super) tasks: VecDeque<Task>,
    pub(super) report: Report,
    /// A description of the queued tasks.
    pub(super) step: String,
    /// Whether the timeout starts again.
    pub(super) has_progressed: bool,
    pub(super) plan: Option<Vec<Assignment>>,
    /// The ID of the node to remove.
    pub(super) leaving: Option<String>,
    /// The primary that each node last replicated. A dead primary's successor is among them.
    replicated: SortedMap<String, String>,
    pub(super) census: Option<Census>,
    pub(super) drained: Option<Drained>,
    /// The slots that may be open.
    pub(super) opened: SlotSet,
    /// The fingerprint of the claims on which nodes disagree, and since when.
    pub(super) disagreement: Option<(u64, u64)>,
    pub(super) attempts: Attempts,
    pub(super) migrate_failures: u32,
    /// The latest failure of a task since the last progress.
    pub(super) last_failure: Option<Obstacle>,
    /// The error that ends the operation, once it has closed the slots that it can.
    pub(super) refusal: Option<Obstacle>,
}

impl Planner {
    pub(super) fn new(config: Config, goal: Goal, now: u64) -> Self {
        Self {
            config,
            goal,
            now,
            node_timeout_ms: DEFAULT_NODE_TIMEOUT_MS,
            tasks: VecDeque::new(),
            report: Report::default(),
            step: "surveying the nodes".into(),
            has_progressed: false,
            plan: None,
            leaving: None,
            replicated: SortedMap::new(),
            census: None,
            drained: None,
            opened: SlotSet::new(),
            disagreement: None,
            attempts: Attempts::default(),
            migrate_failures: 0,
            last_failure: None,
            refusal: None,
        }
    }

    pub(super) fn observe(&mut self, survey: &Survey) {
        self.node_timeout_ms = survey.node_timeout_ms();
        for node in survey.nodes.iter().filter(|node| !node.is_primary()) {
            node.primary()
                .map(|primary| self.replicated.insert(node.id().into(), primary.into()));
        }
        let unowned = self.opened.iter().filter(|slot| survey.owner(*slot).is_none());
        self.opened = unowned.chain(survey.open_slots()).collect();
        survey
            .primaries()
            .filter_map(import_errors)
            .for_each(|problem| self.note_problem(problem));
    }

    /// Queues the next tasks, also if it has to wait afterwards. Returns whether the goal is reached after them.
    pub(super) fn decide(&mut self, survey: &Survey) -> Result<bool, Obstacle> {
        if let Goal::Create { replicas } = self.goal {
            return self.create(survey, replicas);
        }
        survey.require_cluster(&self.config.seeds)?;
        let is_done = match self.goal.clone() {
            Goal::Check => self.check(survey),
            Goal::AddNode { node, replica_of } => self.add_node(survey, &node, replica_of.as_deref())?,
            Goal::RemoveNode { node } => self.remove_node(survey, &node)?,
            Goal::Fix if !self.is_read_only() => self.reintroduce(survey).and_then(|()| self.move_slots(survey))?,
            _ => self.move_slots(survey)?,
        };
        if is_done {
            health::outages(survey)
                .into_iter()
                .for_each(|outage| self.note_problem(outage));
        }
        Ok(is_done)
    }

    /// Forgets the tasks after a failed one, and all that they would have established.
    pub(super) fn abandon_tasks(&mut self, obstacle: Obstacle) -> Obstacle {
        self.tasks.clear();
        (self.census, self.drained) = (None, None);
        self.last_failure = Some(obstacle.clone());
        obstacle
    }

    pub(super) fn is_read_only(&self) -> bool {
        self.config.dry_run || self.goal == Goal::Check
    }

    pub(super) fn note_change(&mut self, text: String) {
        if !self.report.changes.contains(&text) {
            self.report.changes.push(text.clone());
            self.has_progressed = true;
        }
        self.step = text;
    }

    pub(super) fn note_problem(&mut self, text: String) {
        if !self.report.problems.contains(&text) {
            self.report.problems.push(text);
        }
    }

    /// Returns the present primary of a node's shard.
    pub(super) fn primary_for<'a>(&self, survey: &'a Survey, id: &str) -> Result<&'a Status, Obstacle> {
        let former = |id: &str| self.replicated.get(id).map(String::as_str);
        let mut current = Some(id);
        // Replicas may follow each other in a circle for a moment.
        for _ in 0..4 {
            let Some(id) = current else { break };
            current = match survey.node(id) {
                Some(node) if node.is_primary() => return Ok(node),
                Some(node) => node.primary(),
                None => {
                    let successor = survey.primaries().find(|node| former(node.id()) == Some(id));
                    successor.map(Status::id).or(former(id))
                }
            };
        }
        Err(match (survey.absent_node(id), survey.node(id)) {
            (Some(node), _) => health::primary_down(node, "the goal needs it; if it was replaced, name its successor"),
            (_, Some(node)) => Obstacle::unsettled(node.address(), "replicates a primary that is down"),
            _ => Cause::UnknownNode(id.into()).into(),
        })
    }

    fn check(&mut self, survey: &Survey) -> bool {
        // A second census could be outdated as well, while another tool moves slots.
        if self.census.is_none() && !self.has_census(survey) {
            return false;
        }
        let views = health::views(survey).iter().map(WrongView::obstacle).collect();
        let violations = [
            health::members(survey),
            views,
            health::serving(survey),
            health::migrations(survey),
        ];
        self.report
            .problems
            .extend(violations.iter().flatten().map(Obstacle::text));
        let mut lists = Vec::from([(String::from("no node serves"), survey.unowned())]);
        for node in survey.primaries() {
            for (way, verb) in [(OpenWay::Migrating, "migrating"), (OpenWay::Importing, "importing")] {
                let open = node.map.open_slots().iter().filter(|open| open.way == way);
                lists.push((format!("{node}: is {verb}"), open.map(|open| open.slot).collect()));
            }
            let is_hidden = |slot: &u16| {
                node.open_to(*slot, OpenWay::Importing).is_none() && node.slots.binary_search(slot).is_err()
            };
            lists.push((
                format!("{node}: has keys outside its slots, in"),
                self.stray_slots(node).filter(is_hidden).collect(),
            ));
        }
        let lists = lists.iter().filter(|(_, slots)| !slots.is_empty());
        self.report
            .problems
            .extend(lists.map(|(text, slots)| format!("{text} {}", describe(slots))));
        true
    }
}
