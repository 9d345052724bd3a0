//! The administrator under [old rules](crate::base::rules::Rules::Old). It runs lists of steps, which can
//! lose keys. A failed step is retried a few times; then the plan is abandoned and the cluster is fixed later.

mod plans;

use alloc::collections::VecDeque;
use alloc::string::ToString;
use alloc::vec::Vec;

use quorate::cluster::planning::{FixOptions, NodeSlots, PlanningError, Step, legacy_fix};
use quorate::cluster::{Address as NodeAddress, ClusterNode, Health, NodeRole, SLOTS, SlotMap};
use quorate::collections::SortedSet;
use quorate::resp::{Bytes, Value};

use crate::base::network::{Address, ConnectionIds};
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::cluster::action::Order;
use crate::cluster::config::ClusterConfig;
use crate::cluster::{Fact, address, machine_at};
use crate::redis::payload::{Body, Payload};
use crate::redis::{command, send};
use crate::scene::Context;
use crate::scene::effects::Effects;

/// How long to wait for a reply, and between two attempts.
const REPLY_TIMEOUT: Time = 2 * SECOND;
const RETRY_DELAY: Time = 500 * MILLISECOND;
/// The most attempts for one step.
const MAX_ATTEMPTS: u32 = 5;
/// How long to let the cluster settle before checking whether it needs a fix.
const CHECK_INTERVAL: Time = 5 * SECOND;
/// The most slots for which a `fix` counts keys.
const MAX_FIX_SLOTS: usize = 64;

/// A request that the administrator has to send.
#[derive(Clone, Debug)]
enum Task {
    /// Reads `CLUSTER NODES` from the target of an order, to plan it.
    Plan(Order),
    /// One of the steps of a plan.
    Step(Step),
    /// Migrates a batch of a slot's keys.
    Move {
        from: NodeAddress,
        to: NodeAddress,
        keys: Vec<Bytes>,
    },
    /// Lists the masters. `Inspect` then reads each one's slots, and `Count` its keys in the inconsistent slots.
    Survey {
        is_repair: bool,
    },
    Inspect(NodeAddress),
    Count {
        index: usize,
        slot: u16,
    },
}

#[derive(Clone, Debug)]
pub(crate) struct OldAdministrator {
    config: ClusterConfig,
    connection_ids: ConnectionIds,
    tasks: VecDeque<Task>,
    /// The connection on which the first task is in flight.
    connection: Option<(u64, Address)>,
    attempts: u32,
    /// The config epochs that each awaited node has reported so far.
    reports: Vec<Vec<Option<u64>>>,
    /// The survey results from which a fix is planned.
    survey: Vec<NodeSlots>,
    /// The maps that the survey has read.
    maps: Vec<SlotMap>,
    /// Whether the survey is for a `repair`, which goes on without the masters that do not answer.
    is_repair: bool,
    /// Whether the cluster needs a fix, for example after an abandoned plan.
    needs_fix: bool,
    /// The time of the next timeout or attempt.
    due: Option<Time>,
    token: u64,
}

impl OldAdministrator {
    pub(crate) fn new(id: u64, config: &ClusterConfig) -> Self {
        Self {
            config: config.clone(),
            connection_ids: ConnectionIds::of(Address::Client(id)),
            tasks: VecDeque::new(),
            connection: None,
            attempts: 0,
            reports: Vec::new(),
            survey: Vec::new(),
            maps: Vec::new(),
            is_repair: false,
            needs_fix: false,
            due: None,
            token: 0,
        }
    }

    /// Returns whether only the periodic check remains.
    pub(crate) fn is_idle(&self) -> bool {
        self.steps() == 0 && !self.needs_fix
    }

    /// Returns the number of remaining tasks, without those of a survey.
    pub(crate) fn steps(&self) -> usize {
        let is_survey = |task: &&Task| matches!(task, Task::Survey { .. } | Task::Inspect(_) | Task::Count { .. });
        self.tasks.len() - self.tasks.iter().filter(is_survey).count()
    }

    // ---- inputs

    pub(crate) fn submit(&mut self, order: Order, context: Context<'_>, effects: &mut Effects) {
        let was_idle = self.connection.is_none() && self.steps() == 0;
        if was_idle {
            self.tasks.clear();
        }
        match order {
            Order::Fix => self.needs_fix = true,
            Order::Repair => self.tasks.push_back(Task::Survey { is_repair: true }),
            order => self.tasks.push_back(Task::Plan(order)),
        }
        if was_idle {
            self.start_task(context, effects);
        }
        self.schedule(context, effects);
    }

    pub(crate) fn wake(&mut self, token: u64, context: Context<'_>, effects: &mut Effects) -> bool {
        if token != self.token {
            return false;
        }
        if self.due.take().is_some() {
            if self.connection.is_some() {
                self.fail(context, effects);
            } else {
                self.start_task(context, effects);
            }
        }
        self.schedule(context, effects);
        true
    }

    pub(crate) fn deliver(&mut self, payload: Payload, context: Context<'_>, effects: &mut Effects) {
        if self
            .connection
            .is_none_or(|(connection, _)| connection != payload.connection)
        {
            return;
        }
        match payload.body {
            Body::Accept => {
                if let (Some((connection, to)), Some(argv)) = (self.connection, self.request()) {
                    send(to, connection, Body::Command(argv), effects);
                }
            }
            Body::Reply(_, value) => {
                if value.is_error() || !self.on_reply(&value, effects) {
                    self.fail(context, effects);
                } else {
                    self.close(effects);
                    if self.reports.is_empty() {
                        self.attempts = 0;
                    }
                    self.start_task(context, effects);
                }
            }
            Body::Close => {
                self.connection = None;
                self.fail(context, effects);
            }
            _ => {}
        }
        self.schedule(context, effects);
    }

    // ---- running tasks

    /// Opens a connection for the first task. Each connection carries one command.
    fn start_task(&mut self, context: Context<'_>, effects: &mut Effects) {
        if self.tasks.is_empty() {
            // Let the cluster settle, then check whether it needs a fix: a restarted server may have lost its last
            // change.
            self.due = Some(context.now + CHECK_INTERVAL);
            self.survey.clear();
            self.tasks.push_back(Task::Survey { is_repair: false });
            return;
        }
        let Some(node) = self
            .tasks
            .front()
            .and_then(|task| self.target_of(task))
            .and_then(|node| machine_at(&node))
        else {
            return;
        };
        let connection = (self.connection_ids.next(), Address::Node(node));
        self.connection = Some(connection);
        self.due = Some(context.now + REPLY_TIMEOUT);
        send(connection.1, connection.0, Body::Connect, effects);
    }

    fn close(&mut self, effects: &mut Effects) {
        if let Some((connection, to)) = self.connection.take() {
            send(to, connection, Body::Close, effects);
        }
    }

    /// Handles a failed task: retries it, or abandons the plan.
    fn fail(&mut self, context: Context<'_>, effects: &mut Effects) {
        self.close(effects);
        // A repair continues without a master that does not answer, as `redis-cli` does.
        if self.is_repair && matches!(self.tasks.front(), Some(Task::Inspect(_))) {
            self.tasks.pop_front();
            if self.tasks.is_empty() {
                self.count_keys(effects);
            }
            return self.start_task(context, effects);
        }
        self.attempts += 1;
        self.due = Some(context.now + RETRY_DELAY);
        if self.attempts >= MAX_ATTEMPTS {
            self.attempts = 0;
            self.tasks.clear();
            self.reports.clear();
            self.needs_fix = true;
            self.due = None;
            self.start_task(context, effects);
        }
    }

    fn schedule(&mut self, context: Context<'_>, effects: &mut Effects) {
        if let Some(due) = self.due {
            self.token += 1;
            effects.wake = Some((self.token, due.max(context.now + 1) - context.now));
        }
    }

    fn target_of(&self, task: &Task) -> Option<NodeAddress> {
        match task {
            Task::Plan(order) => order.to().map(address),
            Task::Step(Step::Command { node, .. }) => Some(node.clone()),
            Task::Step(Step::MigrateKeys { from, .. }) | Task::Move { from, .. } => Some(from.clone()),
            Task::Step(Step::AwaitEpochs { nodes }) => nodes.get(self.reports.len()).cloned(),
            // Each attempt asks another node.
            Task::Survey { .. } => Some(address(u64::from(self.attempts) % self.config.machines() + 1)),
            Task::Inspect(node) => Some(node.clone()),
            Task::Count { index, .. } => self.survey.get(*index).map(|node| node.address.clone()),
            Task::Step(_) => None,
        }
    }

    fn request(&self) -> Option<Vec<Bytes>> {
        Some(match self.tasks.front()? {
            Task::Plan(_) | Task::Survey { .. } | Task::Inspect(_) | Task::Step(Step::AwaitEpochs { .. }) => {
                command(&["CLUSTER", "NODES"])
            }
            Task::Step(Step::Command { argv, .. }) => argv.iter().map(|word| Bytes::from(word.as_slice())).collect(),
            Task::Step(Step::MigrateKeys { slot, .. }) => {
                command(&["CLUSTER", "GETKEYSINSLOT", &slot.to_string(), "10"])
            }
            Task::Move { to, keys, .. } => {
                let port = to.port.to_string();
                let words = ["MIGRATE", &to.host, &port, "", "0", "1000", "REPLACE", "KEYS"];
                [&command(&words)[..], keys].concat()
            }
            Task::Count { slot, .. } => command(&["CLUSTER", "COUNTKEYSINSLOT", &slot.to_string()]),
            Task::Step(_) => return None,
        })
    }

    /// Handles the reply to the first task. Returns false if the task must be retried later.
    fn on_reply(&mut self, value: &Value, effects: &mut Effects) -> bool {
        let Some(task) = self.tasks.pop_front() else {
            return true;
        };
        let map =
            |from: &NodeAddress| SlotMap::from_nodes(value.as_bytes().unwrap_or_default(), from).unwrap_or_default();
        match task {
            Task::Plan(order) => {
                let steps = order.to().map(|to| self.plan(order, &map(&address(to))));
                let steps = steps.unwrap_or_default();
                for step in steps.into_iter().rev() {
                    self.tasks.push_front(Task::Step(step));
                }
            }
            Task::Step(Step::MigrateKeys { slot, from, to }) => {
                let keys: Vec<Bytes> = match value {
                    Value::Array(keys) => keys.iter().filter_map(Value::as_bytes).map(Bytes::from).collect(),
                    _ => Vec::new(),
                };
                if !keys.is_empty() {
                    // The slot may have more keys.
                    let (source, target) = (from.clone(), to.clone());
                    self.tasks.push_front(Task::Step(Step::MigrateKeys { slot, from, to }));
                    self.tasks.push_front(Task::Move {
                        from: source,
                        to: target,
                        keys,
                    });
                }
            }
            Task::Step(Step::AwaitEpochs { ref nodes }) => {
                let map = map(&address(1));
                let epoch = |node| map.node(map.find_address(node)?)?.config_epoch;
                self.reports.push(nodes.iter().map(epoch).collect());
                let asked_all = self.reports.len() == nodes.len();
                if asked_all {
                    let reports = core::mem::take(&mut self.reports);
                    let has_collision = SortedSet::from_iter(&reports[0]).len() < nodes.len();
                    if !has_collision && reports.iter().all(|report| *report == reports[0]) {
                        return true;
                    }
                }
                self.tasks.push_front(task);
                return !asked_all;
            }
            Task::Survey { is_repair } => {
                let map = map(&address(1));
                let reachable = primaries(&map).filter(|node| node.health != Health::Failed);
                self.tasks
                    .extend(reachable.filter_map(|node| node.address.clone()).map(Task::Inspect));
                if is_repair {
                    self.survey.clear();
                }
                self.is_repair = is_repair;
                self.maps = Vec::from_iter(is_repair.then_some(map));
            }
            Task::Inspect(from) => {
                let map = map(&from);
                if self.maps.is_empty() {
                    self.survey.extend(plans::node_slots(&map, from));
                } else {
                    self.survey.extend(NodeSlots::from_map(&map));
                    self.maps.push(map);
                }
                if self.tasks.is_empty() {
                    self.count_keys(effects);
                }
            }
            Task::Count { index, slot } => {
                if let (Value::Integer(keys), Some(node)) = (value, self.survey.get_mut(index)) {
                    node.keys.push((slot, keys.unsigned_abs()));
                }
                if self.tasks.is_empty() {
                    self.queue_fix();
                }
            }
            Task::Step(_) | Task::Move { .. } => {}
        }
        true
    }

    /// Plans an order from the target's view of the cluster.
    fn plan(&self, order: Order, map: &SlotMap) -> Vec<Step> {
        let Some(to) = map.nodes().iter().find(|node| node.myself) else {
            return Vec::new();
        };
        #[cfg_attr(not(feature = "broken-rules"), allow(unused_mut))]
        let mut steps = plans::moves(order, map, to);
        #[cfg(feature = "broken-rules")]
        if self
            .config
            .is_broken(crate::cluster::config::BrokenCluster::OldOwnerFirst)
        {
            // Only `SETSLOT NODE` goes to several nodes in a row, starting with the new owner.
            let is_same = |one: &Step, next: &Step| matches!((one, next), (Step::Command { argv, .. }, Step::Command { argv: same, .. }) if argv == same);
            steps.chunk_by_mut(is_same).for_each(|commands| commands.rotate_left(1));
        }
        steps
    }

    // ---- fixing

    /// Queues key counts for the slots that are open or do not have exactly one owner.
    fn count_keys(&mut self, effects: &mut Effects) {
        let open = |slot: &u16| {
            let nodes = self.survey.iter();
            nodes
                .flat_map(|node| node.migrating.iter().chain(&node.importing))
                .any(|(open, _)| open == slot)
        };
        let owners = |slot: &u16| {
            let owns = |node: &&NodeSlots| node.owned.binary_search(slot).is_ok();
            self.survey.iter().filter(owns).count()
        };
        let inconsistent: Vec<u16> = (0..SLOTS).filter(|slot| open(slot) || owners(slot) != 1).collect();
        self.needs_fix = !inconsistent.is_empty();
        if self.is_repair {
            if self.plan_fix().is_err() {
                return;
            }
            effects.facts.cluster.push(Fact::Reassigns {
                slots: inconsistent.iter().copied().filter(|slot| owners(slot) == 0).collect(),
                surveyed: self
                    .survey
                    .iter()
                    .filter_map(|node| machine_at(&node.address))
                    .collect(),
            });
        } else if inconsistent.len() > MAX_FIX_SLOTS {
            // A master is gone with all its slots. Only a failover to its replicas should fix that.
            return;
        }
        for slot in inconsistent {
            let tasks = (0..self.survey.len()).map(|index| Task::Count { index, slot });
            self.tasks.extend(tasks);
        }
    }

    fn queue_fix(&mut self) {
        let steps = self.plan_fix().unwrap_or_default();
        self.tasks.extend(steps.into_iter().map(Task::Step));
    }

    fn plan_fix(&self) -> Result<Vec<Step>, PlanningError> {
        let options = FixOptions {
            maps: &self.maps,
            databases: 1,
            force: false,
        };
        legacy_fix(&self.survey, &options)
    }
}

pub(super) fn primaries(map: &SlotMap) -> impl Iterator<Item = &ClusterNode> {
    map.nodes().iter().filter(|node| node.role == NodeRole::Primary)
}
