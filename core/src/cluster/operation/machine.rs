//! The loop of an operation: survey, decide, run the tasks, and wait if there is an obstacle.

use alloc::format;
use alloc::string::String;
use core::fmt;

use super::connections::Connections;
use super::obstacle::{Obstacle, Wait};
use super::planner::Planner;
use super::risk::Risk;
use super::survey::health;
use super::survey::{Survey, Surveyor};
use super::task::Kind;
use super::{Cause, Config, Error, Goal, NodeSummary, Output, Remedy};
use crate::cluster::planning::PlanningError;

/// The longest wait for a node that has never answered.
const BRIEF_WAIT_MS: u64 = 5_000;
const MIN_REPLY_TIMEOUT_MS: u64 = 3_000;
const MAX_PAUSE_MS: u64 = 250;
/// Shorter waits are not reported.
const QUIET_MS: u64 = 200;

/// A state machine that brings a Redis Cluster to a goal while clients use it.
///
/// It never deletes or hides an acknowledged key, unless it is forced. It stops before a move that could cause a failover
/// or an eviction, unless that is allowed. It waits through failovers and restarts. It cannot be saved: a new operation
/// with the same goal finishes the work of one that has crashed.
#[derive(Clone)]
pub struct Operation {
    planner: Planner,
    surveyor: Surveyor,
    connections: Connections,
    phase: Phase,
    /// The result of the last decision, which applies once its tasks have run.
    decision: Result<bool, Obstacle>,
    last_progress: u64,
    /// The start of the first wait since the last progress.
    waiting_since: Option<u64>,
    slots_moved: u16,
    reported: Option<Output>,
    has_found_cluster: bool,
    is_stopping: bool,
}

#[derive(Clone)]
enum Phase {
    Surveying,
    /// Running tasks, of which one may be in flight.
    Working(Option<Kind>),
    Paused {
        until: u64,
    },
    Ended,
}

impl Operation {
    /// Starts an operation. Times are in milliseconds, on a clock that never goes back.
    ///
    /// # Errors
    /// [`Cause::InvalidConfig`] or [`Cause::Planning`] if the settings or the goal are invalid for any cluster.
    pub fn new(config: Config, goal: Goal, now: u64) -> Result<Self, Error> {
        config.check(&goal).map_err(|cause| match cause {
            Cause::Planning(PlanningError::TooFewPrimaries { primaries: 1.., .. }) => {
                Obstacle::from(cause).unless(Risk::Force)
            }
            _ => cause.into(),
        })?;
        let mut operation = Self {
            surveyor: Surveyor::new(config.seeds.clone(), &goal, config.timeout_ms),
            connections: Connections::new(&config.login()),
            planner: Planner::new(config, goal, now),
            phase: Phase::Paused { until: now },
            decision: Ok(false),
            last_progress: now,
            waiting_since: None,
            slots_moved: 0,
            reported: None,
            has_found_cluster: false,
            is_stopping: false,
        };
        operation.advance(now);
        Ok(operation)
    }

    /// Call this with the bytes that a connection has received. Input for a closed connection is ignored.
    pub fn received(&mut self, link: u64, bytes: &[u8], now: u64) {
        self.connections.received(link, bytes, now);
        self.advance(now);
    }

    /// Call this when a connection is lost or could not be opened. The reason appears in messages.
    pub fn closed(&mut self, link: u64, reason: &str, now: u64) {
        self.connections.close(link, reason);
        self.advance(now);
    }

    /// Runs the timers.
    pub fn tick(&mut self, now: u64) {
        self.connections.expire(now);
        self.advance(now);
    }

    /// Ends the operation with the error `stopped`, once no slot is half moved. Keep driving it until then.
    pub fn stop(&mut self) {
        self.is_stopping = true;
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output> {
        self.connections.outputs.pop_front()
    }

    /// Returns the time at which to run the timers next. There is none once the operation has ended.
    pub fn next_tick_ms(&self) -> Option<u64> {
        match self.phase {
            Phase::Paused { until } => Some(until),
            _ => self.connections.deadline(),
        }
    }

    /// Returns about how many keys have moved, and how many the planned slots had when they were counted.
    pub fn keys_moved(&self) -> (u64, u64) {
        let inventory = &self.planner.inventory;
        let total = inventory.keys();
        (
            inventory
                .keys_arrived
                .saturating_add(inventory.keys_in_batch)
                .min(total),
            total,
        )
    }

    /// Returns the problems that it has found so far. The last output takes them.
    pub fn problems(&self) -> &[String] {
        &self.planner.report.problems
    }

    /// Returns the cluster's members, once a [check](Goal::Check) is done.
    pub fn nodes(&self) -> &[NodeSummary] {
        &self.planner.nodes
    }

    /// Returns the remedy for one of the report's problems, unless there is none or the problem's text has it.
    pub fn remedy(&self, problem: &str) -> Option<&Remedy> {
        let found = self.planner.remedies.iter().find(|(text, _)| text == problem);
        found.map(|(_, remedy)| remedy)
    }

    fn advance(&mut self, now: u64) {
        let now = now.max(self.planner.now);
        self.planner.now = now;
        while self.connections.deadline().is_none() {
            match &mut self.phase {
                Phase::Surveying => {
                    for (peer, replies) in self.connections.completed.drain(..) {
                        self.surveyor.record(peer, replies);
                    }
                    if let Some(survey) = self.surveyor.advance(&mut self.connections, now) {
                        self.decide(&survey);
                    }
                }
                Phase::Working(sent) => {
                    if let Some((kind, (peer, replies))) = sent.take().zip(self.connections.completed.pop_front())
                        && let Err(obstacle) = replies.and_then(|replies| self.planner.complete(&peer, kind, &replies))
                    {
                        self.decision = Err(self.planner.abandon_tasks(obstacle));
                    }
                    self.work();
                }
                Phase::Paused { until } if *until <= now => {
                    self.surveyor.retry_failures();
                    self.start_survey();
                }
                Phase::Paused { .. } | Phase::Ended => return,
            }
        }
    }

    fn start_survey(&mut self) {
        (self.phase, self.surveyor.started) = (Phase::Surveying, self.planner.now);
    }

    /// Returns whether the survey is so recent that no node can have been failed over since it answered.
    fn is_survey_fresh(&self) -> bool {
        self.planner.now - self.surveyor.started <= (self.planner.node_timeout_ms / 2).max(250)
    }

    fn decide(&mut self, survey: &Survey) {
        self.planner.observe(survey);
        self.has_found_cluster |= !survey.nodes.is_empty();
        let arrived = self.planner.arrived(survey);
        if arrived.len() > self.slots_moved.into() {
            self.slots_moved = arrived.len() as u16;
            self.planner.has_progressed = true;
            self.planner.inventory.record_arrival(&arrived);
        }
        if !health::migrations(survey).is_empty() && self.planner.has_migration_advanced(survey) {
            self.last_progress = self.planner.now;
        }
        self.phase = Phase::Working(None);
        if let Err(difference) = self.planner.judge_arrivals(survey) {
            self.decision = Err(difference);
        } else if self.is_stopping && self.planner.drained.is_none() {
            self.decision = Err(Cause::Stopped.into());
            if let (Err(running), [_, ..]) = (
                health::require(health::migrations(survey)),
                &self.planner.attempts.slots[..],
            ) {
                survey.primaries().for_each(|node| self.planner.cancel_migration(node));
                self.decision = Err(running);
            }
        } else if self.is_survey_fresh() || self.planner.is_read_only() || self.is_overdue(Wait::UntilTimeout) {
            self.decision = self.planner.decide(survey);
            if matches!(self.decision, Ok(false)) {
                self.report_progress(self.planner.step.clone());
            }
        } else {
            // Without the nodes that have timed out, the next one is quick.
            self.start_survey();
        }
    }

    /// Sends the next task, or applies the decision if there is none.
    fn work(&mut self) {
        let now = self.planner.now;
        if core::mem::take(&mut self.planner.has_progressed) {
            (self.last_progress, self.waiting_since, self.planner.last_failure) = (now, None, None);
        }
        for warning in core::mem::take(&mut self.planner.warnings) {
            self.report_progress(warning);
        }
        let Some(task) = self.planner.tasks.pop_front() else {
            return match core::mem::replace(&mut self.decision, Ok(false)) {
                Ok(true) => {
                    self.report_progress("done".into());
                    self.planner.report_evictions();
                    self.planner.report_comparisons();
                    let report = core::mem::take(&mut self.planner.report);
                    self.end(Output::Done { report });
                }
                // A check has only one step, which a silent node can delay.
                Ok(false) if self.is_overdue(Wait::UntilTimeout) && self.planner.goal != Goal::Check => {
                    self.wait(self.stalled());
                }
                Ok(false) => self.start_survey(),
                Err(obstacle) => self.wait(obstacle),
            };
        };
        let obstacle = match task.kind {
            Kind::Claim if !self.is_survey_fresh() => {
                Obstacle::unsettled(&task.peer.address, "the nodes answer too slowly for a safe handover")
            }
            Kind::Drain(..) if self.is_overdue(Wait::UntilTimeout) => self.stalled(),
            Kind::Tally(tally) if self.is_stopping && tally.is_for_plan() => Cause::Stopped.into(),
            kind => {
                let timeout_ms = self.reply_timeout_ms(task.is_patient);
                self.planner.sent_at = now;
                self.connections.send(&task.peer, task.pipeline, timeout_ms, now);
                self.phase = Phase::Working(Some(kind));
                return;
            }
        };
        self.decision = Err(self.planner.abandon_tasks(obstacle));
    }

    /// Returns the longest wait for a task's replies. It outlasts the timeout of a `MIGRATE`, whose reply tells more.
    fn reply_timeout_ms(&self, is_patient: bool) -> u64 {
        let Planner {
            config,
            node_timeout_ms,
            ..
        } = &self.planner;
        if is_patient {
            return config.timeout_ms;
        }
        let ordinary = (*node_timeout_ms).max(MIN_REPLY_TIMEOUT_MS) + self.planner.migrate_timeout_ms();
        ordinary.min(config.timeout_ms)
    }

    fn stalled(&self) -> Obstacle {
        let Planner {
            config,
            step,
            last_failure,
            ..
        } = &self.planner;
        let reason = format!("no progress in {} ms at this step: {step}", config.timeout_ms);
        last_failure.clone().unwrap_or_else(|| Cause::Unsettled(reason).into())
    }

    fn is_overdue(&self, wait: Wait) -> bool {
        let timeout_ms = self.planner.config.timeout_ms;
        let limit = match wait {
            Wait::Never => 0,
            Wait::Briefly => timeout_ms.min(BRIEF_WAIT_MS),
            Wait::UntilTimeout | Wait::WhileRunning => timeout_ms,
        };
        self.planner.now - self.last_progress >= limit
    }

    fn wait(&mut self, obstacle: Obstacle) {
        let limit = match self.has_found_cluster {
            true => Wait::WhileRunning,
            false if self.planner.goal == Goal::Check => Wait::Never,
            false => Wait::Briefly,
        };
        if self.is_overdue(obstacle.wait.min(limit)) {
            return self.give_up(obstacle);
        }
        let now = self.planner.now;
        let waited = now - *self.waiting_since.get_or_insert(now);
        if obstacle.wait != Wait::WhileRunning && waited >= QUIET_MS {
            if self.is_stopping {
                return self.fail(Cause::Stopped.into());
            }
            let link = if obstacle.node.is_some() { " for" } else { ":" };
            self.report_progress(format!("waiting{link} {}", obstacle.text()));
        }
        let until = now.saturating_add((waited / 8).clamp(2, MAX_PAUSE_MS));
        self.phase = Phase::Paused { until };
    }

    /// Fails, after closing the slots that a receiver has refused, or cancelling the atomic migration.
    fn give_up(&mut self, obstacle: Obstacle) {
        let is_migrating = !self.planner.attempts.slots.is_empty();
        let is_refused = (obstacle.wait == Wait::Never || matches!(obstacle.cause, Cause::Refused(_)))
            && self.planner.last_failure.is_some()
            && !self.planner.opened.is_empty()
            && !self.planner.repairs.is_gathering;
        if self.planner.refusal.is_some() || self.is_stopping || !(is_migrating || is_refused) {
            return self.fail(obstacle);
        }
        if is_migrating && obstacle.wait == Wait::WhileRunning {
            let remedy = "check that the nodes reach each other's data ports, or move key by key";
            self.planner
                .note_problem(format!("the atomic migration has made no progress; {remedy}"));
        }
        (self.is_stopping, self.last_progress) = (!is_refused, self.planner.now);
        self.planner.refusal = Some(obstacle.waiting(Wait::Never));
        self.start_survey();
    }

    fn report_progress(&mut self, text: String) {
        let total = u16::try_from(self.planner.report.moves.len()).unwrap_or(u16::MAX);
        let progress = Some(Output::Progress {
            done: self.slots_moved,
            total,
            text,
        });
        if self.reported != progress {
            self.connections.outputs.extend(progress.clone());
            self.reported = progress;
        }
    }

    fn fail(&mut self, obstacle: Obstacle) {
        self.planner.report_evictions();
        if !self.is_stopping
            && self
                .planner
                .refusal
                .as_ref()
                .is_some_and(|first| first.cause != obstacle.cause)
        {
            self.planner.note_problem(obstacle.text());
        }
        let error = Error {
            open_slots: self.planner.opened.iter().collect(),
            problems: core::mem::take(&mut self.planner.report.problems).into(),
            slots_moved: self.slots_moved,
            ..self.planner.refusal.take().unwrap_or(obstacle).into()
        };
        self.end(Output::Failed { error });
    }

    fn end(&mut self, last: Output) {
        self.connections.close_all();
        self.connections.outputs.push_back(last);
        self.phase = Phase::Ended;
    }
}

/// Omits the commands, which may contain the password.
impl fmt::Debug for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Planner { goal, step, .. } = &self.planner;
        f.debug_struct("Operation")
            .field("goal", goal)
            .field("step", step)
            .finish_non_exhaustive()
    }
}
