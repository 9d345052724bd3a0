//! Decides the next step from each survey. Nothing here outlives the operation, so none of it is needed for safety
//! after a crash.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use super::migration::atomic::{Attempts, import_errors};
use super::migration::comparison::Comparisons;
use super::migration::marks::Marks;
use super::migration::migrate::Retries;
use super::migration::moves::Assignment;
use super::migration::transfer::Drained;
use super::obstacle::Obstacle;
use super::preflight::Checked;
use super::preflight::inventory::Inventory;
use super::preflight::memory::Evictions;
use super::preflight::path::Choice;
use super::repair::Repairs;
use super::repair::stray_keys::Census;
use super::roles::Roles;
use super::survey::Survey;
use super::survey::health;
use super::survey::status::{DEFAULT_NODE_TIMEOUT_MS, Status};
use super::task::Task;
use super::{Cause, Config, Goal, NodeSummary, Remedy, Report};
use crate::cluster::bus::SlotSet;

#[derive(Clone)]
pub(super) struct Planner {
    pub(super) config: Config,
    pub(super) goal: Goal,
    pub(super) now: u64,
    /// The time at which the last task was sent.
    pub(super) sent_at: u64,
    pub(super) node_timeout_ms: u64,
    pub(super) tasks: VecDeque<Task>,
    pub(super) report: Report,
    /// The problems that have a known remedy.
    pub(super) remedies: Vec<(String, Remedy)>,
    /// The members that a check has found.
    pub(super) nodes: Vec<NodeSummary>,
    /// The problems that must be announced before the next task.
    pub(super) warnings: Vec<String>,
    /// A description of the queued tasks.
    pub(super) step: String,
    /// Whether the timeout starts again.
    pub(super) has_progressed: bool,
    pub(super) plan: Option<Vec<Assignment>>,
    /// The ID of the node to remove.
    pub(super) leaving: Option<String>,
    /// The primary that each node last replicated. A dead primary's successor is among them.
    replicated: BTreeMap<String, String>,
    pub(super) census: Option<Census>,
    pub(super) repairs: Repairs,
    pub(super) drained: Option<Drained>,
    /// The slots that may be open.
    pub(super) opened: SlotSet,
    /// The fingerprint of the claims on which nodes disagree, and since when.
    pub(super) disagreement: Option<(u64, u64)>,
    pub(super) attempts: Attempts,
    /// Whether the remaining slots are to move atomically.
    pub(super) is_atomic: bool,
    pub(super) path: Choice,
    pub(super) marks: Marks,
    pub(super) comparisons: Comparisons,
    pub(super) roles: Roles,
    pub(super) inventory: Inventory,
    pub(super) checked: Vec<Checked>,
    /// The bytes that each link's node has got since the last survey. In a dry run, those that repairs would send it.
    pub(super) arrivals: BTreeMap<u64, u64>,
    pub(super) evictions: Vec<Evictions>,
    pub(super) retries: Retries,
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
            sent_at: now,
            node_timeout_ms: DEFAULT_NODE_TIMEOUT_MS,
            tasks: VecDeque::new(),
            report: Report::default(),
            remedies: Vec::new(),
            nodes: Vec::new(),
            warnings: Vec::new(),
            step: "surveying the nodes".into(),
            has_progressed: false,
            plan: None,
            leaving: None,
            replicated: BTreeMap::new(),
            census: None,
            repairs: Repairs::default(),
            drained: None,
            opened: SlotSet::new(),
            disagreement: None,
            attempts: Attempts::default(),
            is_atomic: false,
            path: Choice::default(),
            marks: Marks::default(),
            comparisons: Comparisons::default(),
            roles: Roles::default(),
            inventory: Inventory::default(),
            checked: Vec::new(),
            arrivals: BTreeMap::new(),
            evictions: Vec::new(),
            retries: Retries::default(),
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
        self.repairs.is_gathering = false;
        if !self.is_read_only() {
            self.arrivals = BTreeMap::new();
        }
        self.observe_evictions(survey);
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
        match self.goal {
            Goal::Check | Goal::Failover { .. } => {}
            Goal::Fix => {
                if !self.rescue_all(survey)? {
                    return Ok(false);
                }
            }
            _ => health::require(health::data(survey))?,
        }
        self.attach_emptied(survey)?;
        let is_done = match self.goal.clone() {
            Goal::Check => self.check(survey),
            Goal::AddNode { node, replica_of } => self.add_node(survey, &node, replica_of.as_deref())?,
            Goal::RemoveNode { node } | Goal::Dissolve { node } => self.remove_node(survey, &node)?,
            Goal::Failover { node } => self.fail_over(survey, &node)?,
            Goal::Replicate { node, primary } => self.replicate(survey, &node, &primary)?,
            // The other repairs cannot be foreseen until the nodes have met.
            Goal::Fix => {
                (self.reintroduce(survey)? && self.is_read_only())
                    || (self.move_slots(survey)? && self.mend_roles(survey)?)
            }
            _ => self.move_slots(survey)?,
        };
        // The plan of a failover would list the outage that it ends.
        if is_done && !(self.config.dry_run && matches!(self.goal, Goal::Failover { .. })) {
            self.note_outages(survey);
        }
        Ok(is_done)
    }

    /// Forgets the tasks after a failed one, and all that they would have established.
    pub(super) fn abandon_tasks(&mut self, obstacle: Obstacle) -> Obstacle {
        self.tasks.clear();
        self.checked.clear();
        self.repairs.abandon_rehearsal();
        self.marks.abandon();
        self.comparisons.abandon_count();
        self.arrivals = BTreeMap::new();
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

    pub(super) fn note(&mut self, text: String) {
        if !self.report.notes.contains(&text) {
            self.report.notes.push(text);
        }
    }

    pub(super) fn note_problem(&mut self, text: String) {
        if !self.report.problems.contains(&text) {
            self.report.problems.push(text);
        }
    }

    pub(super) fn note_finding(&mut self, text: String, remedy: Remedy) {
        self.remedies.push((text.clone(), remedy));
        self.note_problem(text);
    }

    /// Notes a problem that the operation is about to cause, and announces it as progress.
    pub(super) fn warn(&mut self, text: String) {
        if !self.report.problems.contains(&text) {
            self.warnings.push(text.clone());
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
}
