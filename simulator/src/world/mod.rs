//! [`World`], the crate's main type.
//!
//! A world adds a history to the engine: checkpoints, seeking, questions, views and scripts. `serving` has its methods
//! for guests. It may import `engine`, and what that may.

mod checkpoint;
mod diagram;
mod questions;
mod raft;
pub(crate) mod script;
#[cfg(feature = "all-kinds")]
mod serving;
mod shorthand;
pub(crate) mod view;

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::base::config::Config;
use crate::base::contents::Contents;
use crate::base::error::Error;
use crate::base::event::Event;
use crate::base::message_kind::MessageKind;
use crate::base::network::Address;
use crate::base::time::{Time, print_time};
use crate::engine::Engine;
use crate::engine::recorder::Recorder;
use crate::kinds::Kind;
use crate::scene::action::Action;
use crate::scene::invariant::Violation;
use crate::scene::operation::Operation;
use checkpoint::Checkpoints;
use questions::Predicate;
use script::stamp::Stamp;
use script::{INCOMPLETE, NO_REPLAY, Report, Run, Script};

/// A seeded world of machines, clients and a network. See the [crate](crate) for the contract.
#[derive(Clone)]
pub struct World {
    /// The initial settings.
    config: Config,
    pub(crate) engine: Engine,
    recorder: Recorder,
    /// All actions, in order. After a seek backwards, those from `done` on are in the future and will be replayed.
    actions: Vec<Done>,
    done: usize,
    checkpoints: Checkpoints,
    pub(crate) run: Option<Run>,
    can_replay: bool,
    /// The live guests' input since the start, or since the world last forgot old requests.
    #[cfg(feature = "all-kinds")]
    pub(crate) load: serving::memory::Load,
}

/// An action that was applied, and the moment at which it was.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Done {
    /// The time, in microseconds since the world began.
    pub at: Time,
    /// The number of events processed before the action.
    pub events: u64,
    /// Whether no event was due at that time, so that the time alone identifies the moment.
    pub settled: bool,
    /// The action that was applied.
    pub action: Action,
    /// Whether a machine refused it.
    pub refused: bool,
}

/// A point in a run: a time, a number of events and a number of actions. Several moments may have the same time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct Moment {
    /// The time, in microseconds since the world began.
    pub at: Time,
    /// The number of events processed.
    pub events: u64,
    /// The number of actions applied.
    pub actions: usize,
}

/// A message in flight.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct InFlight {
    /// The message's number, which actions use to refer to it.
    pub id: u64,
    /// The kind of message.
    pub kind: MessageKind,
    /// The sender.
    pub from: Address,
    /// The receiver.
    pub to: Address,
    /// The time at which it was sent, in microseconds.
    pub sent: Time,
    /// The time at which it is due to arrive, in microseconds.
    pub arrives: Time,
    /// Whether the message is held back until it is released.
    pub held: bool,
    /// The contents in a short notation for people, such as `t3 5/2`.
    pub text: String,
    /// The contents as typed fields.
    #[cfg_attr(feature = "serde", serde(flatten))]
    pub contents: Contents,
}

impl World {
    /// Creates a world whose machines have just started. It does not record events.
    ///
    /// # Errors
    /// [`Error::InvalidConfig`].
    pub fn new(config: Config) -> Result<Self, Error> {
        Self::watched(config, false)
    }

    /// Creates a world. If `watched` is true, it records events for [`events`](Self::events) and
    /// [`diagram`](Self::diagram).
    ///
    /// # Errors
    /// [`Error::InvalidConfig`].
    pub fn watched(config: Config, watched: bool) -> Result<Self, Error> {
        let mut recorder = Recorder::new(watched);
        let engine = Engine::new(config.clone(), &mut recorder)?;
        let checkpoints = Checkpoints::new(watched);
        let mut world = Self {
            config,
            engine,
            recorder,
            actions: Vec::new(),
            done: 0,
            checkpoints,
            run: None,
            can_replay: true,
            #[cfg(feature = "all-kinds")]
            load: Default::default(),
        };
        world.checkpoint_if_due();
        Ok(world)
    }

    /// Creates a watched world from a script. Call [`run`](Self::run) to execute the script's steps.
    ///
    /// # Errors
    /// [`Error::Script`], with the line number; [`Error::InvalidConfig`]; [`Error::BrokenRulesAbsent`] if the script
    /// breaks a rule and the feature `broken-rules` is off.
    pub fn from_script(text: &str) -> Result<Self, Error> {
        let script = Script::parse(text)?;
        let mut world = Self::watched(script.config.clone(), true)?;
        world.run = Some(Run::new(script));
        Ok(world)
    }

    // ---- advancing

    /// Processes the next event or, after a seek backwards, replays the next action. Returns whether there was one.
    pub fn step(&mut self) -> bool {
        self.step_by(Time::MAX)
    }

    /// Like [`step`](Self::step), but processes an event only if it is due by `by`.
    pub(crate) fn step_by(&mut self, by: Time) -> bool {
        if self.is_action_next() {
            self.replay_action();
            return true;
        }
        let stepped = self.engine.step(by, &mut self.recorder);
        self.recorder.trim(self.writes());
        self.checkpoint_if_due();
        stepped
    }

    /// Runs until the time `at`, processing everything that is due by then.
    pub fn run_until(&mut self, at: Time) {
        while self.next_moment().is_some_and(|next| next <= at) {
            self.step_by(at);
        }
        self.queue_paused_inputs(at);
        self.engine.skip_to(at);
    }

    /// Runs until the time `at`. Of the events that are due then, it processes no more than make `events` in all.
    ///
    /// The time decides, so that a run which has other events than when it was saved keeps the times of its actions.
    pub(crate) fn run_until_event(&mut self, at: Time, events: u64) {
        while let Some(next) = self.next_moment().map(|next| next.max(self.now()))
            && (next < at || next == at && self.engine.events < events)
        {
            self.step_by(next);
        }
        self.engine.skip_to(at);
    }

    /// Runs until the time `at`, or until an invariant is violated. Returns whether all invariants hold.
    pub fn run_while_right(&mut self, at: Time) -> bool {
        while self.violations().is_empty() {
            if self.next_moment().is_none_or(|next| next > at) {
                self.engine.skip_to(at);
                return true;
            }
            self.step_by(at);
        }
        false
    }

    /// Runs for `duration` microseconds.
    pub fn run_for(&mut self, duration: Time) {
        self.run_until(self.engine.now.saturating_add(duration));
    }

    /// Runs until `predicate` holds, for at most `within` microseconds. Returns whether it holds. The predicate is
    /// written as in a script: `leader != none`, `commit 1 >= 3`.
    ///
    /// # Errors
    /// [`Error::InvalidQuestion`] if the predicate cannot be parsed.
    pub fn until(&mut self, predicate: &str, within: Time) -> Result<bool, Error> {
        let words: Vec<&str> = predicate.split_ascii_whitespace().collect();
        let predicate = Predicate::parse(self.kind(), &words).map_err(Error::InvalidQuestion)?;
        let at = self.now().saturating_add(within);
        Ok(script::wait(self, at, |world| predicate.ask(world).0))
    }

    /// Runs the next line of the world's script and returns its number, or `None` at the end. A failure is added to the
    /// [`report`](Self::report) and does not stop the script.
    pub fn run_line(&mut self) -> Option<usize> {
        let mut run = self.run.take()?;
        let line = run.step(self);
        while line.is_some() && run.next_line() == line {
            run.step(self);
        }
        self.run = Some(run);
        line
    }

    /// Runs the world's script to its end and returns the report.
    pub fn run(&mut self) -> Report {
        let Some(mut run) = self.run.take() else {
            return Report::default();
        };
        while run.step(self).is_some() {}
        let report = run.report(self);
        self.run = Some(run);
        report
    }

    /// Returns the report for the script's lines that have run so far.
    pub fn report(&self) -> Report {
        self.run.as_ref().map(|run| run.report(self)).unwrap_or_default()
    }

    /// Returns whether no event is due at the current time.
    fn is_settled(&self) -> bool {
        self.engine.next_time().is_none_or(|next| next > self.engine.now)
    }

    fn is_action_next(&self) -> bool {
        self.actions
            .get(self.done)
            .is_some_and(|next| next.events == self.engine.events)
    }

    pub(crate) fn next_moment(&self) -> Option<Time> {
        match self.actions.get(self.done) {
            Some(next) if next.events == self.engine.events => Some(next.at),
            _ => self.engine.next_time(),
        }
    }

    /// Moves the inputs that are due by `by` into the backlogs of paused machines. These do not count as events, so an
    /// action can be next by event count although they arrived before it.
    fn queue_paused_inputs(&mut self, by: Time) {
        if let Some(next) = self.actions.get(self.done).filter(|next| next.settled)
            && next.events == self.engine.events
        {
            self.engine.step(by.min(next.at), &mut self.recorder);
        }
    }

    fn replay_action(&mut self) {
        self.queue_paused_inputs(Time::MAX);
        let Some(next) = self.actions.get(self.done) else {
            return;
        };
        self.engine.now = self.engine.now.max(next.at);
        // A refusal now repeats the refusal in the original run.
        let _ = self.engine.act(&next.action, &mut self.recorder);
        self.done += 1;
    }

    // ---- acting

    /// Applies an action at the current moment. After a seek backwards, this discards the old future; use
    /// [`branch`](Self::branch) to keep it.
    ///
    /// # Errors
    /// An [`Error`] if a machine, client or message is missing or in the wrong state. [`Error::Refused`] if a machine
    /// rejected the action.
    pub fn apply(&mut self, action: Action) -> Result<(), Error> {
        if let Action::Shorthand(text) = &action {
            return self.apply_shorthand(text);
        }
        let settled = self.is_settled();
        #[cfg(feature = "all-kinds")]
        let requests = self.guest_requests();
        let (position, future) = (self.recorder.position(), self.recorder.take_future());
        let result = self.engine.act(&action, &mut self.recorder);
        if !matches!(result, Ok(()) | Err(Error::Refused { .. })) {
            self.recorder.restore_future(position, future);
            return result;
        }
        #[cfg(feature = "all-kinds")]
        self.adopt_secrets(&action);
        self.discard_future();
        self.actions.push(Done {
            at: self.engine.now,
            events: self.engine.events,
            settled,
            action,
            refused: result.is_err(),
        });
        self.done += 1;
        #[cfg(feature = "all-kinds")]
        self.limit_memory(self.guest_requests() - requests);
        result
    }

    /// Parses an action, such as `crash 3`, and [applies](Self::apply) it, with a stand-in for each password.
    ///
    /// # Errors
    /// [`Error::InvalidAction`] if the text cannot be parsed, and the errors of [`apply`](Self::apply).
    pub fn act(&mut self, action: &str) -> Result<(), Error> {
        match Action::parse(self.kind(), action).map_err(Error::InvalidAction)? {
            #[cfg(feature = "all-kinds")]
            Action::Guest(link, crate::scene::action::guest::GuestAction::Write(bytes)) => self.write(link, &bytes),
            #[cfg(feature = "all-kinds")]
            mut action => {
                self.hide_secrets(&mut action);
                self.apply(action)
            }
            #[cfg(not(feature = "all-kinds"))]
            action => self.apply(action),
        }
    }

    /// Returns the actions applied up to the current moment.
    /// The guests' old ones are missing unless the world [can be replayed](Self::can_replay).
    pub fn actions(&self) -> &[Done] {
        &self.actions[..self.done]
    }

    pub(crate) fn discard_future(&mut self) {
        self.recorder.take_future();
        self.actions.truncate(self.done);
        self.checkpoints.discard_after(self.engine.events);
    }

    /// Drops the guests' actions, and the checkpoints that would replay them. There must be no future.
    pub(crate) fn discard_recording(&mut self) {
        self.can_replay = false;
        // Connection 0 has the guests' settings.
        self.actions
            .retain(|done| !matches!(done.action, Action::Guest(1.., _)));
        self.actions.shrink_to_fit();
        self.done = self.actions.len();
        self.checkpoints = Checkpoints::new(false);
        self.recorder.keep_few();
    }

    // ---- time travel

    /// Returns whether the world still has its whole recording.
    ///
    /// To bound its memory, a world gives that up once connected guests exceed 100,000 requests for data, 150,000
    /// actions or 64 MiB. Its script then refuses to load, and seeking backwards has no effect.
    pub fn can_replay(&self) -> bool {
        self.can_replay
    }

    /// Returns the current moment.
    pub fn moment(&self) -> Moment {
        Moment {
            at: self.engine.now,
            events: self.engine.events,
            actions: self.done,
        }
    }

    /// Seeks backwards or forwards to the time `at`. All events and actions up to that time are then in effect.
    ///
    /// It replays from a checkpoint. A world keeps one every 128 events, fewer in long runs, and takes no more beyond
    /// about 8,000 writes or 180 cluster nodes, so seeking then takes longer.
    pub fn seek(&mut self, at: Time) {
        self.restore(at < self.engine.now, |checkpoint| checkpoint.at <= at);
        self.run_until(at);
    }

    /// Seeks backwards or forwards to the point at which `events` events have been processed, including the actions
    /// applied there.
    pub fn seek_event(&mut self, events: u64) {
        self.restore(events < self.engine.events, |checkpoint| checkpoint.events <= events);
        while self.engine.events < events || self.is_action_next() && self.engine.events == events {
            if !self.step() {
                return;
            }
        }
    }

    /// Seeks to a moment that [`moment`](Self::moment) returned.
    ///
    /// # Errors
    /// [`Error::NoSuchMoment`] if the moment is from another branch and has more actions than were ever applied here.
    /// Also if the world [cannot be replayed](Self::can_replay).
    pub fn seek_moment(&mut self, moment: Moment) -> Result<(), Error> {
        let Moment { at, events, actions } = moment;
        if !self.can_replay || actions > self.actions.len() {
            return Err(Error::NoSuchMoment(print_time(at)));
        }
        self.restore(true, |checkpoint| {
            checkpoint.events <= events && checkpoint.actions <= actions
        });
        while self.engine.events < events || self.done < actions && self.is_action_next() {
            if !self.step() {
                break;
            }
        }
        self.queue_paused_inputs(at);
        self.engine.skip_to(at);
        Ok(())
    }

    /// Restores the latest checkpoint that satisfies `wanted`. When seeking forwards, does so only if it is ahead of
    /// the current moment.
    fn restore(&mut self, is_back: bool, wanted: impl Fn(&Moment) -> bool) {
        if let Some((moment, engine, recorded)) = self.checkpoints.latest(wanted)
            && (is_back || moment.events > self.engine.events)
        {
            self.engine = engine.clone();
            self.done = moment.actions;
            self.recorder.restore(recorded);
        }
    }

    /// Stops taking checkpoints. Running is then faster, and seeking backwards replays from the last one that was
    /// taken.
    pub(crate) fn disable_checkpoints(&mut self) {
        self.checkpoints.stop();
    }

    fn checkpoint_if_due(&mut self) {
        if self.can_replay && self.checkpoints.is_due(self.engine.events) {
            let moment = self.moment();
            self.checkpoints
                .push(moment, &self.engine, self.recorder.position(), self.writes());
        }
    }

    /// Estimates the number of writes so far. Every client operation and every action may have been one.
    fn writes(&self) -> u64 {
        self.history().len().max(self.done) as u64
    }

    /// Returns an independent copy of the world at the current moment, without its future.
    pub fn branch(&self) -> Self {
        let mut branch = self.clone();
        branch.discard_future();
        branch
    }

    // ---- queries

    /// Returns the kind of world.
    pub fn kind(&self) -> Kind {
        self.config.kind()
    }

    /// Returns the initial settings, without changes made by `set` actions.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the virtual time, in microseconds since the world began.
    pub fn now(&self) -> Time {
        self.engine.now
    }

    /// Returns the number of events processed.
    pub fn event_count(&self) -> u64 {
        self.engine.events
    }

    /// Answers a question as written in scenario scripts: `leader`, `commit 1`, `value 3 x`.
    /// `docs/reference/scripts.md` lists all questions.
    ///
    /// # Errors
    /// [`Error::InvalidQuestion`] if the question is unknown or refers to something that does not exist.
    pub fn ask(&self, question: &str) -> Result<String, Error> {
        let words: Vec<&str> = question.split_ascii_whitespace().collect();
        questions::ask(self, &words).map_err(Error::InvalidQuestion)
    }

    /// Returns the events recorded up to the current moment. Empty unless the world is watched.
    ///
    /// At 1,000,000 recorded events, or 100,000 after 50,000 operations or actions, the older half is dropped. The
    /// question `dropped-events` gives the number of earlier events that are missing. Seeking backwards records them
    /// again, from the checkpoint that it starts at.
    pub fn events(&self) -> &[Event] {
        self.recorder.events()
    }

    /// Returns the [`events`](Self::events) from index `start` on. Dropped events keep their indices.
    pub fn events_from(&self, start: usize) -> &[Event] {
        let start = start.saturating_sub(self.dropped_events());
        self.events().get(start..).unwrap_or_default()
    }

    pub(crate) fn dropped_events(&self) -> usize {
        self.recorder.dropped()
    }

    /// Returns a text space-time diagram of the events between two times: time runs down, each machine is a lane, and
    /// each arrow is a message. Heartbeats and similar messages are counted, not drawn. It has no rows unless the world
    /// is watched.
    pub fn diagram(&self, from: Time, to: Time) -> String {
        diagram::draw(
            self.kind().drawing(),
            self.node_count(),
            self.recorder.events(),
            from,
            to,
        )
    }

    /// Returns the number of machines. They are numbered from 1.
    pub fn node_count(&self) -> u64 {
        self.engine.node_count()
    }

    /// Returns whether a machine is paused.
    ///
    /// # Errors
    /// [`Error::UnknownNode`].
    pub fn is_paused(&self, node: u64) -> Result<bool, Error> {
        self.engine.is_paused(node).ok_or(Error::UnknownNode(node))
    }

    /// Returns the messages in flight, in the order in which they were sent.
    pub fn in_flight(&self) -> Vec<InFlight> {
        let flights = self.engine.network.flights().map(|(id, flight)| InFlight {
            id,
            kind: flight.payload.kind(),
            from: flight.from,
            to: flight.to,
            sent: flight.sent,
            arrives: flight.arrives,
            held: flight.held,
            text: flight.payload.to_string(),
            contents: Contents::for_view(&flight.payload),
        });
        flights.collect()
    }

    /// Returns the links that are cut, as pairs of sender and receiver.
    pub fn cuts(&self) -> Vec<(Address, Address)> {
        self.engine.network.cuts().collect()
    }

    /// Returns the clients' operations and their outcomes.
    pub fn history(&self) -> &[Operation] {
        self.engine.scene.history()
    }

    /// Returns the first violation of each invariant.
    pub fn violations(&self) -> &[Violation] {
        self.engine.scene.violations().list()
    }

    /// Returns a hash of the observable state. It is the same on every platform and in every language.
    pub fn state_hash(&self) -> u64 {
        self.engine.state_hash()
    }

    /// Returns a hash of the simulator's internal state, including scheduled events and the network's random generator,
    /// for tests of determinism. It is comparable only within one version, and leaves out the machines and clients,
    /// which [`state_hash`](Self::state_hash) covers.
    pub fn fingerprint(&self) -> u64 {
        self.engine.fingerprint()
    }

    /// Returns the script that leads to this moment.
    ///
    /// Its last line records the state hash. If the unedited script later ends in another state, the [`Report`] has a
    /// failure for it.
    ///
    /// A world that was [created from a script](Self::from_script) and has not advanced since returns that script, so
    /// that loading and saving loses nothing.
    pub fn to_script(&self) -> String {
        let has_moved = self.engine.now > 0 || self.engine.events > 0 || !self.actions.is_empty() || !self.can_replay;
        match self.pending_script() {
            Some((text, _)) if !has_moved && !self.run.as_ref().is_some_and(Run::has_started) => text.into(),
            _ => self.history_script(),
        }
    }

    /// Returns the world's script and the number of its next line, or `None` if no line is left to run.
    pub fn pending_script(&self) -> Option<(&str, usize)> {
        let run = self.run.as_ref()?;
        Some((run.text(), run.next_line()?))
    }

    /// Makes [`run`](Self::run) continue with the script and line that [`pending_script`](Self::pending_script)
    /// returned for an equal world. The report and the marks of earlier lines are not restored.
    ///
    /// # Errors
    /// The parse errors of [`from_script`](Self::from_script).
    pub fn resume_script(&mut self, text: &str, line: usize) -> Result<(), Error> {
        self.run.insert(Run::new(Script::parse(text)?)).skip_to(line);
        Ok(())
    }

    /// Returns a script of the settings and actions that lead to this moment. Unlike [`to_script`](Self::to_script), it
    /// never includes lines that have not run.
    pub fn history_script(&self) -> String {
        let mut script = format!("{}\n", self.kind().name());
        if !self.can_replay {
            return format!("{script}{INCOMPLETE} # {NO_REPLAY}\n");
        }
        for (name, value) in self.config.changes() {
            script += &format!("{name} {value}\n");
        }
        for rule in self.config.broken_rules() {
            script += &format!("broken {rule}\n");
        }
        for done in self.actions() {
            let refused = if done.refused { "try " } else { "" };
            let moment = print_moment(done.at, done.events, done.settled);
            script += &format!("at {moment} {refused}{}\n", done.action);
        }
        let end = print_moment(self.engine.now, self.engine.events, self.is_settled());
        script += &format!("at {end}");
        let stamp = Stamp::new(&script, self.state_hash());
        script + &format!("{stamp}\n")
    }
}

/// Formats a moment for a script. Between two events of the same time, it needs the number of events too.
fn print_moment(at: Time, events: u64, settled: bool) -> String {
    match settled {
        true => print_time(at),
        false => format!("{}#{events}", print_time(at)),
    }
}
