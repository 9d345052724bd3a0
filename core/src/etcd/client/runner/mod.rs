//! Runs client recipes on the cluster client: it sends their calls and watches, and keeps their events for the user.

#[cfg(feature = "grpc")]
mod catch_up;
mod health;
mod holders;
mod proof;
mod wait_limit;

use alloc::collections::{BTreeSet, VecDeque};
use alloc::vec::Vec;

use super::calls::Owner;
use super::error::Error;
use super::machine::{ClusterClient, Phase};
use super::message::{Message, OperationId, Outcome, Output};
use super::{IdMap, sorted};
use crate::etcd::api::{self, Compare, KeyValue, LeaseRevokeRequest, Namespace, Request, Response, WatchResponse};
use crate::etcd::recipes::tracker::MAX_OPENING_MS;
use crate::etcd::recipes::{Call, CallFailure, Client, EndReason, Failure, Output as Event, Session};

/// The size in bytes of a recipe's unread events at which its watch is closed until the user catches up.
const MAX_BACKLOG: usize = 16 << 20;
/// The size in bytes that an event or a key counts for, besides its data.
const OVERHEAD: usize = 128;
/// The number of pending calls at which a recipe gets no further copies of a keep-alive.
const MAX_CALLS: usize = 4;

#[derive(Clone, Debug, Default)]
pub(super) struct Recipes {
    all: IdMap<Running>,
    timers: BTreeSet<(u64, OperationId)>,
    /// The running recipes that have a session.
    pub(super) sessions: BTreeSet<OperationId>,
}

#[derive(Clone, Debug)]
struct Running {
    recipe: Client,
    namespace: Namespace,
    /// The pending calls: the recipe's ID of each, and the cluster client's.
    calls: Vec<(u64, OperationId)>,
    watch: Option<OperationId>,
    key_check: Option<OperationId>,
    timer: Option<u64>,
    wait_limit: Option<wait_limit::WaitLimit>,
    /// The unread events, and their total size in bytes.
    events: VecDeque<Event>,
    backlog: usize,
    /// Whether the watch is closed because of the backlog.
    is_paused: bool,
    /// Whether a read has shown a change that the watch missed, and no watch has delivered anything since.
    is_mute: bool,
    /// Whether the user has asked if the watch is live.
    is_asked: bool,
    /// `Some` while the watch is behind `etcd grpc-proxy`: the time at which it was last compared with the store.
    audited_at: Option<u64>,
    tenure: holders::Tenure,
    #[cfg(feature = "grpc")]
    catch_up: catch_up::CatchUp,
    /// The reason that the recipe no longer runs.
    error: Option<Error>,
    is_revoking: bool,
    is_cancelled: bool,
}

impl Recipes {
    pub(super) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    pub(super) fn ids(&self) -> Vec<OperationId> {
        sorted(self.all.keys().copied())
    }

    pub(super) fn next_tick_ms(&self) -> Option<u64> {
        self.timers.first().map(|(at, _)| *at)
    }

    /// Returns the number of running recipes that `is_counted` accepts.
    pub(super) fn count(&self, is_counted: impl Fn(&Client) -> bool) -> u64 {
        let live = self.all.values().filter(|running| running.error.is_none());
        live.filter(|running| is_counted(&running.recipe)).count() as u64
    }

    /// Returns a recipe that has neither failed nor stopped.
    fn live(&mut self, id: OperationId) -> Option<&mut Running> {
        self.all.get_mut(&id).filter(|running| running.error.is_none())
    }

    fn update_timer(&mut self, id: OperationId, now: u64) {
        let Some(running) = self.all.get_mut(&id) else { return };
        let is_running = running.error.is_none() && !running.is_paused;
        let timers = [
            running.recipe.next_tick_ms(),
            running.wait_limit.map(|limit| limit.due_at()),
        ];
        let next = timers.into_iter().flatten().min();
        let next = next.filter(|at| is_running && *at < u64::MAX);
        // Each event of a watch postpones its timer. An early tick is harmless, and cheaper.
        if running.timer > Some(now) && running.timer <= next {
            return;
        }
        if let Some(at) = core::mem::replace(&mut running.timer, next) {
            self.timers.remove(&(at, id));
        }
        self.timers.extend(next.map(|at| (at, id)));
    }
}

impl ClusterClient {
    /// Runs a recipe, whose keys are relative to `namespace`, until [`cancel`](Self::cancel). Start the recipe first,
    /// for example with [`Mutex::lock`](crate::etcd::recipes::Mutex::lock), or later through
    /// [`update`](Self::update). `now` is in milliseconds.
    ///
    /// An STM transaction has the timeout of a call. Other recipes wait for a member without a deadline, once
    /// any has answered this client. One that has its lease fails with `session_expired` if an outage outlasts that,
    /// but a worker that has had a number claims another.
    ///
    /// # Errors
    /// [`Error::InvalidArgument`] for a watch cache, and for a lock or a candidate that does not own its session.
    /// [`Error::Closed`] if the client is closed.
    pub fn start(&mut self, recipe: Client, namespace: &Namespace, now: u64) -> Result<OperationId, Error> {
        match &recipe {
            _ if self.phase != Phase::Open => return Err(Error::Closed),
            Client::Mutex(_) | Client::Election(_) if recipe.session().is_none() => {
                return Err(Error::InvalidArgument("a lock or a candidate must own its session"));
            }
            Client::WatchCache(_) => {
                let rule = "a watch cache needs progress requests, which the cluster client sends only for a tracker";
                return Err(Error::InvalidArgument(rule));
            }
            _ => {}
        }
        let running = Running {
            tenure: holders::Tenure::new(&recipe, self.revisions),
            is_asked: false,
            audited_at: None,
            recipe,
            namespace: namespace.clone(),
            calls: Vec::new(),
            watch: None,
            key_check: None,
            timer: None,
            wait_limit: None,
            events: VecDeque::new(),
            backlog: 0,
            is_paused: false,
            is_mute: false,
            #[cfg(feature = "grpc")]
            catch_up: catch_up::CatchUp::default(),
            error: None,
            is_revoking: false,
            is_cancelled: false,
        };
        let id = self.next_id();
        self.recipes.sessions.extend(running.recipe.any_session().map(|_| id));
        self.recipes.all.insert(id, running);
        self.update(id, now, |_| id)
    }

    /// Returns a running recipe, for example to get a lock's key.
    ///
    /// # Errors
    /// The recipe's [`error`](Self::error), if it no longer runs.
    pub fn recipe(&self, id: OperationId) -> Result<&Client, Error> {
        self.error(id).map_or(Ok(()), Err)?;
        self.recipes
            .all
            .get(&id)
            .map(|running| &running.recipe)
            .ok_or(Error::Closed)
    }

    /// Calls `change` with a running recipe, for example to proclaim a value, and returns its result. `now` is in
    /// milliseconds.
    ///
    /// # Errors
    /// The recipe's [`error`](Self::error), if it no longer runs.
    pub fn update<R>(&mut self, id: OperationId, now: u64, change: impl FnOnce(&mut Client) -> R) -> Result<R, Error> {
        self.set_time(now);
        self.recipe(id)?;
        // The result of an abandoned proclamation must not pass for that of the next one.
        if let Some(Running { events, backlog, .. }) = self.recipes.live(id) {
            let count = events.len();
            events.retain(|event| !matches!(event, Event::Proclaimed { .. }));
            *backlog -= (count - events.len()) * OVERHEAD;
        }
        let result = self.drive(id, change).ok_or(Error::Closed);
        self.dispatch();
        result
    }

    /// Returns a recipe's next event, or `None` until the next [`Output::Ready`]. `now` is in milliseconds.
    ///
    /// If 16 MiB of a watch's events are unread, its stream is closed until they are read. It then resumes.
    ///
    /// # Errors
    /// The recipe's [`error`](Self::error), if it no longer runs. A watch first returns its unread events.
    pub fn next_event(&mut self, id: OperationId, now: u64) -> Result<Option<Event>, Error> {
        self.set_time(now);
        // After a pause, a queued `Held` may no longer be true.
        if self
            .recipes
            .live(id)
            .and_then(|running| running.timer)
            .is_some_and(|at| at <= now)
        {
            self.drive(id, |recipe| recipe.tick(now));
            self.dispatch();
        }
        let running = self.recipes.all.get_mut(&id).ok_or(Error::Closed)?;
        let Some(event) = running.events.pop_front() else {
            return self.error(id).map_or(Ok(None), Err);
        };
        running.backlog -= size(&event);
        if running.is_paused && running.backlog <= MAX_BACKLOG / 2 {
            running.is_paused = false;
            self.recipes.update_timer(id, self.now);
        }
        Ok(Some(event))
    }

    /// Returns the reason that a recipe no longer runs, or `None` while it does. After [`cancel`](Self::cancel), this
    /// is [`Error::Closed`].
    pub fn error(&self, id: OperationId) -> Option<Error> {
        match self.recipes.all.get(&id) {
            Some(running) if !running.is_cancelled => running.error.clone(),
            _ => Some(Error::Closed),
        }
    }

    pub(super) fn stop_recipe(&mut self, id: OperationId) {
        let now = self.now;
        self.end_if_expired(id);
        let Some(running) = self.recipes.all.get_mut(&id).filter(|running| !running.is_cancelled) else {
            return;
        };
        running.events = VecDeque::new();
        running.backlog = 0;
        running.is_cancelled = true;
        self.outputs.push_back(Output::Ready { id });
        match &mut running.recipe {
            _ if running.error.is_some() => self.remove_if_stopped(id),
            // A worker first returns its unused timestamps, so that the next holder need not wait for them to pass.
            Client::Worker(worker) if worker.number().is_some() => {
                worker.release(now);
                self.drive(id, |_| ());
            }
            _ => self.fail_recipe(id, Error::Closed),
        }
    }

    pub(super) fn tick_recipes(&mut self) {
        let now = self.now;
        let due = self.recipes.timers.range(..=(now, OperationId::MAX));
        for id in due.map(|(_, id)| *id).collect::<Vec<_>>() {
            self.drive(id, |recipe| recipe.tick(now));
        }
    }

    // ---- results of calls and watches

    /// Records the time at which an answered call was really sent, from which a session counts its lease.
    pub(super) fn recipe_call_sent(&mut self, id: OperationId, call: u64, sent_at: u64) {
        let running = self.recipes.live(id);
        if let Some(session) = running.and_then(|running| running.recipe.any_session_mut()) {
            session.call_sent(call, sent_at);
        }
    }

    /// Queues a pending call a second time. The first response counts.
    pub(super) fn copy_recipe_call(&mut self, id: OperationId, call: u64) {
        let running = self.recipes.live(id).filter(|running| running.calls.len() < MAX_CALLS);
        if let Some(request) = running.and_then(|running| running.recipe.asked(call).cloned()) {
            self.add_recipe_call(id, Call { id: call, request });
        }
    }

    pub(super) fn answer_recipe(&mut self, id: OperationId, call: u64, result: Result<Response, Error>) {
        self.remove_recipe_calls(id, |_, pending| pending == call);
        let Some(running) = self.recipes.live(id) else { return };
        let is_renewal = matches!(running.recipe.asked(call), Some(Request::LeaseKeepAlive(_)))
            && running.recipe.any_session().is_some_and(Session::is_alive);
        let is_comparison = result.is_ok()
            && matches!(running.recipe.asked(call), Some(Request::Range(range)) if range.min_mod_revision != 0);
        if is_renewal {
            running.tenure.refusal = result.as_ref().err().cloned();
        }
        let answer = match result {
            Ok(response) => Ok(running.namespace.response(response)),
            Err(Error::UnknownOutcome(_)) => Err(CallFailure::Lost),
            Err(Error::Server { error, .. }) if is_recoverable(error) => Err(error.into()),
            // As in the Go client, a holder keeps trying for as long as its lease lasts.
            Err(_) if is_renewal => Err(CallFailure::Lost),
            // A running worker has no caller who could start it again once the client has the new password.
            Err(Error::Server {
                error: api::Error::AuthFailed,
                ..
            }) if running.tenure.has_held && matches!(running.recipe, Client::Worker(_)) => Err(CallFailure::Lost),
            Err(error) => return self.fail_recipe(id, error),
        };
        let now = self.now;
        self.drive(id, |recipe| recipe.answer(call, answer, now));
        if is_renewal {
            self.start_key_check(id);
        }
        if is_comparison && let Some(running) = self.recipes.live(id) {
            running.is_mute |= matches!(&running.recipe, Client::WatchTracker(tracker) if tracker.is_overdue());
        }
    }

    fn remove_recipe_calls(&mut self, id: OperationId, is_unwanted: impl Fn(&Client, u64) -> bool) {
        let Some(Running { recipe, calls, .. }) = self.recipes.all.get_mut(&id) else {
            return;
        };
        let unwanted = calls.extract_if(.., |(call, _)| is_unwanted(recipe, *call));
        for (_, call) in unwanted.collect::<Vec<_>>() {
            self.remove_call(call);
        }
    }

    pub(super) fn answer_transaction(&mut self, id: OperationId, call: u64, error: Error) {
        match error {
            Error::UnknownOutcome(_) => self.fail_recipe(id, error),
            error => self.answer_recipe(id, call, Err(error)),
        }
    }

    pub(super) fn deliver_watch_response(&mut self, id: OperationId, response: WatchResponse) {
        let Some(running) = self.recipes.live(id) else { return };
        let (response, now) = (running.namespace.watched(response), self.now);
        // A proxy confirms a watch by itself.
        running.is_mute &= response.created;
        if response.created {
            running.audited_at = None;
        }
        if response.canceled {
            self.end_watch(id);
        }
        let opening_ms = self.members.with_round_trips(MAX_OPENING_MS, 3);
        self.drive(id, |recipe| match recipe {
            Client::WatchTracker(tracker) => tracker.take_response(response, opening_ms, now),
            other => other.watched(&response, now),
        });
        if let Some(running) = self.recipes.live(id).filter(|running| running.backlog > MAX_BACKLOG) {
            running.is_paused = true;
            self.lose_watch(id);
        }
    }

    pub(super) fn lose_watch(&mut self, id: OperationId) {
        let now = self.now;
        self.end_watch(id);
        self.drive(id, |recipe| recipe.watch_lost(now));
    }

    fn end_watch(&mut self, id: OperationId) {
        if let Some(watch) = self.recipes.all.get_mut(&id).and_then(|running| running.watch.take()) {
            self.remove_call(watch);
        }
    }

    // ---- outputs of recipes

    /// Passes an input to a live recipe, and handles its outputs.
    fn drive<R>(&mut self, id: OperationId, input: impl FnOnce(&mut Client) -> R) -> Option<R> {
        let result = input(&mut self.recipes.live(id)?.recipe);
        while let Some(event) = self.recipes.live(id).and_then(|running| running.recipe.poll()) {
            self.handle_event(id, event);
        }
        if self
            .recipes
            .live(id)
            .is_some_and(|it| !it.calls.is_empty() || it.wait_limit.is_some())
        {
            self.remove_recipe_calls(id, |recipe, call| recipe.asked(call).is_none());
            self.check_wait_limit(id);
        }
        self.recipes.update_timer(id, self.now);
        Some(result)
    }

    fn handle_event(&mut self, id: OperationId, event: Event) {
        if let Err(error) = self.observe_event(id, &event) {
            return self.fail_recipe(id, error);
        }
        let Some(running) = self.recipes.live(id) else { return };
        match event {
            Event::Call(call) => self.add_recipe_call(id, call),
            Event::Watch(request) => {
                let message = Message::Watch(running.namespace.watch(request));
                self.end_watch(id);
                let watch = self.add_call(Owner::Watch(id), message);
                if let Some(running) = self.recipes.live(id) {
                    running.watch = Some(watch);
                }
            }
            Event::EndWatch => self.end_watch(id),
            Event::RequestProgress => self.check_quiet_watch(id),
            Event::Failed(failure) => self.fail_recipe(id, failure.into()),
            Event::NotLeader
            | Event::Ended {
                reason: EndReason::Expired | EndReason::Unsure,
            } => self.fail_recipe(id, Failure::SessionExpired.into()),
            _ if running.is_cancelled => self.fail_recipe(id, Error::Closed),
            event => {
                if running.events.is_empty() {
                    self.outputs.push_back(Output::Ready { id });
                }
                running.backlog += size(&event);
                running.events.push_back(event);
            }
        }
    }

    fn add_recipe_call(&mut self, id: OperationId, Call { id: call, request }: Call) {
        let Some(running) = self.recipes.live(id) else { return };
        let owner = match running.recipe {
            Client::Stm(_) => Owner::Transaction { id, call },
            _ => Owner::Recipe { id, call },
        };
        let message = Message::Request(running.namespace.request(request));
        let latest = running.calls.last().map(|(_, sent)| *sent);
        let is_carried_over = latest.is_some_and(|latest| self.carry_over(latest, &owner, &message));
        let sent = self.add_call(owner, message);
        if let Some(running) = self.recipes.live(id) {
            if is_carried_over && let Some(latest) = running.calls.last_mut() {
                latest.0 = call;
            }
            running.calls.push((call, sent));
        }
    }

    // ---- the end of a recipe

    /// Ends a recipe, and revokes its lease so that its keys do not block others until they expire.
    pub(super) fn fail_recipe(&mut self, id: OperationId, error: Error) {
        if error != Error::Closed && self.recipes.live(id).is_some() {
            self.report_loss(id, &error);
        }
        if error == Failure::SessionExpired.into() && self.claim_again(id) {
            return;
        }
        let Some(running) = self.recipes.live(id) else { return };
        let is_released = error == Error::Closed && running.tenure.has_held && self.phase == Phase::Open;
        let own_key = presence(&running.recipe).filter(|_| is_released);
        running.error = Some(error);
        // Cancelling has already woken its reader.
        let was_cancelled = running.is_cancelled;
        let lease = running.recipe.any_session().map_or(0, Session::lease);
        if lease != 0 {
            // An unread `Held` is no longer true.
            running.events = VecDeque::new();
            running.backlog = 0;
            running.is_revoking = true;
        }
        let is_grant =
            |(call, _): &(u64, OperationId)| matches!(running.recipe.asked(*call), Some(Request::LeaseGrant(_)));
        let grant = if lease == 0 {
            running.calls.iter().position(is_grant)
        } else {
            None
        };
        let grant = grant.map(|index| running.calls.remove(index).1);
        if let Some(call) = running.key_check.take() {
            self.remove_call(call);
        }
        if grant.is_some_and(|grant| self.abandon_grant(grant, id))
            && let Some(running) = self.recipes.all.get_mut(&id)
        {
            running.is_revoking = true;
        }
        self.recipes.sessions.remove(&id);
        self.remove_recipe_calls(id, |_, _| true);
        self.end_watch(id);
        self.recipes.update_timer(id, self.now);
        if !was_cancelled {
            self.outputs.push_back(Output::Ready { id });
        }
        match own_key {
            _ if lease == 0 => {}
            Some(own_key) => self.start_last_check(id, own_key, lease),
            None => self.revoke_lease(id, lease),
        }
        self.remove_if_stopped(id);
    }

    pub(super) fn revoke_lease(&mut self, id: OperationId, lease: i64) {
        self.add_call(Owner::Cleanup(id), revocation(lease));
    }

    pub(super) fn finish_cleanup(&mut self, id: OperationId) {
        if let Some(running) = self.recipes.all.get_mut(&id) {
            running.is_revoking = false;
        }
        self.remove_if_stopped(id);
    }

    fn remove_if_stopped(&mut self, id: OperationId) {
        let running = self.recipes.all.get(&id);
        if running.is_some_and(|running| running.is_cancelled && !running.is_revoking) {
            let loss = self.recipes.all.remove(&id).and_then(Running::into_loss);
            self.done(id, loss.map_or(Ok(Outcome::Stopped), Err));
        }
    }
}

fn revocation(lease: i64) -> Message {
    Message::Request(Request::LeaseRevoke(LeaseRevokeRequest { id: lease }))
}

/// Returns the comparison that a recipe's key still exists, if it has a worker number or is in a queue.
fn presence(recipe: &Client) -> Option<Compare> {
    match recipe {
        Client::Mutex(mutex) => mutex.presence(),
        Client::Election(election) => election.presence(),
        Client::Worker(worker) => worker.presence(),
        _ => None,
    }
}

/// Returns whether a recipe has its own reaction to this error. Any other error ends it, with the server's message.
fn is_recoverable(error: crate::etcd::api::Error) -> bool {
    use crate::etcd::api::Error::{Compacted, FutureRevision, LeaseExists, LeaseNotFound, TooManyOps};
    matches!(
        error,
        Compacted | FutureRevision | LeaseExists | LeaseNotFound | TooManyOps
    )
}

/// Returns the approximate memory of an event, in bytes.
fn size(event: &Event) -> usize {
    let of_kv = |kv: &KeyValue| OVERHEAD + kv.key.len() + kv.value.len();
    let data: usize = match event {
        Event::Changed { events, .. } => {
            let kvs = events
                .iter()
                .flat_map(|event| [Some(&event.kv), event.prev_kv.as_ref()]);
            kvs.flatten().map(of_kv).sum()
        }
        Event::Leader { kv } => kv.iter().map(of_kv).sum(),
        _ => 0,
    };
    OVERHEAD + data
}
