//! The driver of a client's machines: it sends their calls and watches to members, and runs their timers.

use alloc::boxed::Box;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::revision::client::{self, CallFailure, Output};
use quorate::revision::{Error, ErrorClass, Event, Request, Response, WatchCreateRequest};

use super::{Client, LeaseSource, MAX_RECENT_REVISIONS, State};
use crate::base::event::details;
use crate::base::network::Address;
use crate::base::time::{MILLISECOND, SECOND, Time};
#[cfg(feature = "broken-rules")]
use crate::etcd::config::BrokenRevision as Broken;
use crate::etcd::keys::send;
use crate::etcd::payload::{Body, Payload};
use crate::etcd::{Fact, text};
use crate::scene::Context;
use crate::scene::effects::Effects;
use crate::scene::invariant::Found;
use crate::scene::linearizable::History;
use crate::scene::operation::{Fate, Op};

/// The silence after which the driver probes a watch, and the silence after which it abandons the watch.
pub(super) const PROBE_AFTER: Time = SECOND;
pub(super) const WATCH_TIMEOUT: Time = 3 * SECOND;

/// The client machines that a client can have, at most one of each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Part {
    Session,
    /// A mutex or an election.
    Queue,
    Stm,
    Tracker,
    Worker,
}

#[derive(Clone, Debug)]
pub(super) struct Machine {
    pub(super) inner: client::Client,
    pub(super) watch: Option<Watch>,
    /// Broken rule: the machine receives neither watch responses nor ticks.
    is_deaf: bool,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Watch {
    pub(super) stream: u64,
    pub(super) to: u64,
    pub(super) heard: Time,
    pub(super) asked: bool,
}

/// Returns whether a retry, later or on another member, may succeed. The request may have been executed.
fn is_transient(error: &Error) -> bool {
    error.class() == ErrorClass::Transient
}

/// The consumer of a call's reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Caller {
    Part(Part, u64),
    /// The pending operation of the history.
    Op,
    /// A scripted request, or the lock holder's own write.
    Direct,
    /// A machine that has been replaced. The reply is discarded.
    Replaced,
}

#[derive(Clone, Debug)]
pub(super) struct Call {
    pub(super) caller: Caller,
    pub(super) request: Request,
    pub(super) to: u64,
    pub(super) until: Time,
    /// The number of times that the call was redirected to another member.
    pub(super) redirects: u64,
}

impl Client {
    pub(super) fn set(&mut self, part: Part, machine: impl Into<client::Client>) {
        let machine = Machine {
            inner: machine.into(),
            watch: None,
            is_deaf: self.is_deaf(part),
        };
        self.parts.insert(part, machine);
        // The new machine reuses the call IDs.
        for call in self.calls.values_mut() {
            if matches!(call.caller, Caller::Part(caller, _) if caller == part) {
                call.caller = Caller::Replaced;
            }
        }
    }

    pub(super) fn call(&mut self, caller: Caller, request: Request, context: Context<'_>, effects: &mut Effects) {
        let until = context.now + context.config.timeout.max(1);
        let request = self.apply_broken_rules(caller, request);
        self.send(
            Call {
                caller,
                request,
                to: self.target,
                until,
                redirects: 0,
            },
            effects,
        );
    }

    fn send(&mut self, call: Call, effects: &mut Effects) {
        let stream = self.connection_ids.next();
        send(
            destination(self.proxy, call.to),
            stream,
            Body::Call(call.request.clone()),
            effects,
        );
        self.calls.insert(stream, call);
    }

    /// Switches to the next member if `node`, which failed, is the current target.
    fn switch_from(&mut self, node: u64) {
        if self.target == node {
            self.target = node % self.machines + 1;
        }
    }

    /// Handles an incoming message.
    pub(in crate::etcd) fn deliver(
        &mut self,
        payload: Payload,
        context: Context<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) -> Option<Found> {
        match &mut self.state {
            State::Awake => {}
            State::Asleep(backlog) => {
                backlog.push(payload);
                return None;
            }
            State::Dead => return None,
        }
        let found = self.receive(payload, context, history, effects);
        found.or(self.drive(context, history, effects))
    }

    pub(super) fn receive(
        &mut self,
        payload: Payload,
        context: Context<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) -> Option<Found> {
        if let Some(relay) = &mut self.relay {
            relay.receive(payload, context.now / MILLISECOND, effects);
            return None;
        }
        let Payload { stream, body } = payload;
        match body {
            Body::Response(answer) => {
                let call = self.calls.remove(&stream)?;
                if answer.as_ref().is_err_and(is_transient) {
                    self.switch_from(call.to);
                }
                return self.answered(call, answer.map_err(CallFailure::Refused), context, history, effects);
            }
            Body::Refusal { lead } => {
                let mut call = self.calls.remove(&stream)?;
                if lead == 0 || call.redirects >= context.config.retries {
                    self.switch_from(call.to);
                    return self.refused(call, context, history, effects);
                }
                call.to = lead;
                call.redirects += 1;
                self.target = lead;
                self.send(call, effects);
            }
            Body::WatchResponse(response) => {
                let part = self.parts.values_mut().find(|part| part.watches(stream))?;
                if let Some(watch) = &mut part.watch {
                    watch.heard = context.now;
                    watch.asked = false;
                }
                part.feed(|inner| inner.watched(&response, context.now / MILLISECOND));
            }
            Body::End => {
                if let Some(call) = self.calls.remove(&stream) {
                    self.switch_from(call.to);
                    return self.answered(call, Err(CallFailure::Lost), context, history, effects);
                }
                self.watch_lost(stream, context, effects);
            }
            Body::Call(_) | Body::Watch { .. } | Body::Progress | Body::Control(_) => {}
        }
        None
    }

    fn watch_lost(&mut self, stream: u64, context: Context<'_>, effects: &mut Effects) {
        let part = self.parts.iter_mut().find(|(_, part)| part.watches(stream));
        let Some((name, part)) = part else { return };
        let to = part.watch.take().map_or(0, |watch| watch.to);
        if *name == Part::Tracker {
            effects.facts.revision.push(Fact::WatchLost);
        }
        part.feed(|inner| inner.watch_lost(context.now / MILLISECOND));
        self.switch_from(to);
    }

    /// Handles a call that no member executed. The operation has definitely failed, unless it was attempted before.
    fn refused(
        &mut self,
        call: Call,
        context: Context<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) -> Option<Found> {
        match call.caller {
            Caller::Op if self.pending.as_ref().is_some_and(|pending| pending.attempts == 1) => {
                self.end_op(Fate::Refused, context, history, effects)
            }
            _ => self.answered(call, Err(CallFailure::Lost), context, history, effects),
        }
    }

    fn answered(
        &mut self,
        call: Call,
        answer: Result<Response, CallFailure>,
        context: Context<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) -> Option<Found> {
        match call.caller {
            Caller::Part(part, id) => {
                if self.abandons_session(part, &answer) {
                    self.session_failed(context, effects);
                }
                if let Some(part) = self.parts.get_mut(&part) {
                    part.inner.answer(id, answer, context.now / MILLISECOND);
                }
                None
            }
            Caller::Replaced => None,
            Caller::Direct => {
                self.last_result = match answer {
                    Ok(Response::Txn(txn)) if !txn.succeeded => "no".to_string(),
                    Ok(Response::Txn(txn)) => txn.header.revision.to_string(),
                    Ok(_) => "ok".to_string(),
                    Err(CallFailure::Lost) => "unknown".to_string(),
                    Err(CallFailure::Refused(error)) => error.code().to_string(),
                };
                None
            }
            Caller::Op => {
                let pending = self.pending.as_mut()?;
                // Reads are safe to retry.
                if answer.is_err() && pending.op.is_get() && pending.attempts <= context.config.retries {
                    pending.attempts += 1;
                    self.call(Caller::Op, call.request, context, effects);
                    return None;
                }
                let fate = match answer {
                    Ok(Response::Range(found)) => {
                        Fate::Done(found.kvs.first().map(|kv| text(&kv.value)).unwrap_or_default())
                    }
                    Ok(_) => Fate::Done(String::new()),
                    Err(CallFailure::Refused(error)) if !is_transient(&error) => Fate::Refused,
                    // The request may still be executed.
                    Err(_) => Fate::Unknown,
                };
                self.end_op(fate, context, history, effects)
            }
        }
    }

    // ---- timers and outputs

    pub(in crate::etcd) fn wake(
        &mut self,
        token: u64,
        context: Context<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) -> (bool, Option<Found>) {
        if token != self.wake_token || !self.is_awake() {
            return (false, None);
        }
        (true, self.run_timers(context, history, effects))
    }

    pub(super) fn run_timers(
        &mut self,
        context: Context<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) -> Option<Found> {
        self.wake_at = None;
        let mut found = None;
        let due = |at: Option<Time>| at.is_some_and(|at| at <= context.now);
        let late = self.calls.iter().filter(|(_, call)| call.until <= context.now);
        for stream in Vec::from_iter(late.map(|(stream, _)| *stream)) {
            if let Some(call) = self.calls.remove(&stream) {
                self.switch_from(call.to);
                found = found.or(self.answered(call, Err(CallFailure::Lost), context, history, effects));
            }
        }
        if self.settings.probing {
            self.probe_watches(context, effects);
        }
        for part in self.parts.values_mut() {
            part.feed(|inner| inner.tick(context.now / MILLISECOND));
        }
        if let Some(relay) = &mut self.relay {
            relay.proxy.tick(context.now / MILLISECOND);
        }
        if due(self.next_id) {
            self.make_id(context, effects);
        }
        if due(self.next_session) {
            self.begin_session(context, effects);
        }
        if due(self.release_at) {
            self.release(effects);
        }
        if due(self.next_work) {
            self.work(context, effects);
        }
        if due(self.next_op) && self.pending.is_none() {
            let op = Op::draw(&mut self.random, context.config, self.id, self.serial + 1);
            self.begin_op(op, context, history, effects);
        }
        found.or(self.drive(context, history, effects))
    }

    /// Probes silent watches and abandons dead ones. A paused or unreachable member sends nothing, not even a close.
    fn probe_watches(&mut self, context: Context<'_>, effects: &mut Effects) {
        let mut dead = Vec::new();
        for watch in self.parts.values_mut().filter_map(|part| part.watch.as_mut()) {
            if context.now >= watch.heard + WATCH_TIMEOUT {
                dead.push(*watch);
            } else if context.now >= watch.heard + PROBE_AFTER && !watch.asked {
                watch.asked = true;
                send(destination(self.proxy, watch.to), watch.stream, Body::Progress, effects);
            }
        }
        for Watch { stream, to, .. } in dead {
            send(destination(self.proxy, to), stream, Body::End, effects);
            self.watch_lost(stream, context, effects);
        }
    }

    /// Processes the outputs of the machines and schedules the next wake-up.
    pub(super) fn drive(
        &mut self,
        context: Context<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) -> Option<Found> {
        let mut found = None;
        while let Some((part, output)) = self
            .parts
            .iter_mut()
            .find_map(|(name, part)| Some((*name, part.inner.poll()?)))
        {
            found = found.or(self.handle_output(part, output, context, history, effects));
        }
        let probed = self.settings.probing.then(|| self.parts.values()).into_iter().flatten();
        let watches = probed.filter_map(|part| part.watch.as_ref());
        let watches = watches.map(|watch| watch.heard + if watch.asked { WATCH_TIMEOUT } else { PROBE_AFTER });
        let ticks = self.parts.values().filter(|part| !part.is_deaf);
        let ticks = ticks.filter_map(|part| part.inner.next_tick_ms());
        let relayed = self.relay.as_mut().and_then(|relay| {
            relay.drive(effects);
            relay.proxy.next_tick_ms()
        });
        let ticks = ticks.chain(relayed).map(|at| at.saturating_mul(MILLISECOND));
        let calls = self.calls.values().map(|call| call.until);
        let own = [
            self.next_op,
            self.next_session,
            self.next_work,
            self.next_id,
            self.release_at,
        ];
        let due = own.into_iter().flatten().chain(watches).chain(ticks).chain(calls).min();
        let due = due.map(|due| due.max(context.now + 1).max(self.drowsy_until));
        if due.is_some() && due != self.wake_at {
            self.wake_at = due;
            self.wake_token += 1;
            effects.wake = due.map(|due| (self.wake_token, due - context.now));
        }
        found
    }

    fn handle_output(
        &mut self,
        part: Part,
        output: Output,
        context: Context<'_>,
        history: &mut History,
        effects: &mut Effects,
    ) -> Option<Found> {
        match output {
            Output::Call(call) => self.call(Caller::Part(part, call.id), call.request, context, effects),
            output if part == Part::Worker => self.on_worker_output(&output, effects),
            Output::Watch(request) => self.watch(part, request, context, effects),
            Output::RequestProgress | Output::EndWatch => {
                let machine = self.parts.get_mut(&part)?;
                let watch = machine.watch?;
                let body = match output {
                    Output::EndWatch => {
                        machine.watch = None;
                        Body::End
                    }
                    _ => Body::Progress,
                };
                send(destination(self.proxy, watch.to), watch.stream, body, effects);
            }
            Output::Started { lease } => self.queue(LeaseSource::Lease(lease), effects),
            Output::Held { token, .. } => self.on_acquired(token, context, effects),
            Output::Elected { leader, .. } => self.on_acquired(leader.rev, context, effects),
            Output::Released | Output::Resigned => self.on_released(context, effects),
            Output::Answered | Output::Conflict => self.append(),
            Output::Committed { .. } => {
                let written = self.pending.as_ref().map(|pending| pending.written.clone());
                return self.end_op(Fate::Done(written.unwrap_or_default()), context, history, effects);
            }
            Output::Unknown => return self.end_op(Fate::Unknown, context, history, effects),
            Output::Ended { .. } => self.lose_session(context, effects),
            Output::Failed(failure) => match part {
                Part::Session => self.session_failed(context, effects),
                Part::Queue => self.on_queue_failure(&failure, context, effects),
                Part::Stm => return self.end_op(Fate::Unknown, context, history, effects),
                Part::Tracker | Part::Worker => {}
            },
            Output::Relisting { .. } => {
                self.relists += 1;
                self.emit("relists", Box::default, effects);
            }
            Output::Changed {
                revision,
                events,
                relisted,
            } => self.on_changed(revision, events, relisted, effects),
            Output::Progress { revision } => effects.facts.revision.push(Fact::Bookmark { revision }),
            _ => {}
        }
        None
    }

    /// Handles a failed session, and records the failure if the session was still valid.
    fn session_failed(&mut self, context: Context<'_>, effects: &mut Effects) {
        if let Some(session) = self.session() {
            let (lease, until) = (session.lease(), session.valid_until_ms().saturating_mul(MILLISECOND));
            if let Some(left) = until.checked_sub(context.now).filter(|left| *left > 0) {
                effects.facts.revision.push(Fact::SessionFailed { lease, left });
            }
        }
        self.lose_session(context, effects);
    }

    fn watch(&mut self, part: Part, request: WatchCreateRequest, context: Context<'_>, effects: &mut Effects) {
        let (stream, to) = (self.connection_ids.next(), self.target);
        let Some(machine) = self.parts.get_mut(&part) else {
            return;
        };
        let watch = Watch {
            stream,
            to,
            heard: context.now,
            asked: false,
        };
        if let Some(before) = machine.watch.replace(watch) {
            send(destination(self.proxy, before.to), before.stream, Body::End, effects);
        }
        let hasleader = self.settings.hasleader;
        send(
            destination(self.proxy, to),
            stream,
            Body::Watch { request, hasleader },
            effects,
        );
    }

    fn on_changed(&mut self, revision: i64, events: Vec<Event>, relisted: bool, effects: &mut Effects) {
        if self.recent_revisions.len() == MAX_RECENT_REVISIONS {
            self.recent_revisions.remove(0);
        }
        self.recent_revisions.push(revision);
        self.emit("watched", || details!(revision: revision), effects);
        let fact = Fact::Notified {
            revision,
            events,
            relisted,
        };
        #[cfg(feature = "broken-rules")]
        {
            let broken = |rule| self.settings.broken.contains(&rule);
            if broken(Broken::TellTwice) {
                effects.facts.revision.push(fact.clone());
            }
            if broken(Broken::TellBackwards) && self.recent_revisions.len().is_multiple_of(8) {
                self.held_back = Some(fact);
                return;
            }
        }
        effects.facts.revision.push(fact);
        #[cfg(feature = "broken-rules")]
        effects.facts.revision.extend(self.held_back.take());
    }
}

/// Returns the destination of a message for `member`: the proxy, if there is one.
fn destination(proxy: Option<u64>, member: u64) -> Address {
    proxy.map_or(Address::Node(member), Address::Client)
}

impl Machine {
    fn watches(&self, stream: u64) -> bool {
        self.watch.is_some_and(|watch| watch.stream == stream)
    }

    fn feed(&mut self, input: impl FnOnce(&mut client::Client)) {
        if !self.is_deaf {
            input(&mut self.inner);
        }
    }
}
