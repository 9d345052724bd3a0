//! A watch that misses nothing, repeats nothing and splits nothing, whatever becomes of its connection.
//!
//! It knows the next revision that it wants, and moves on only when a whole revision was handed over. If that is forgotten by the server, it
//! asks what there is, and tells the difference; it never skips in silence.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::call::{CallFailure, Caller};
use super::output::{Failure, Output, RelistReason};
use crate::added::Added;
use crate::hash::{self, pinned};
use crate::revision::error::{Error, ErrorClass};
use crate::revision::message::{
    Event, EventType, KeyValue, RangeRequest, RangeResponse, ResponseHeader, WatchCreateRequest, WatchResponse,
};
use crate::revision::request::{Request, Response};

/// Settings of a [`WatchTracker`].
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct TrackerConfig {
    /// The key, or the first of a range.
    pub key: Vec<u8>,
    /// As in [`RangeRequest::range_end`].
    pub range_end: Vec<u8>,
    /// Tell what the keys were before, as far as the server knows.
    pub prev_kv: bool,
    /// After how many milliseconds without news it is asked how far the watch is, so that the place from which it would go on is not forgotten
    /// while nothing changes. Default 60,000; `None` for never.
    pub progress_ms: Option<u64>,
    /// After how many milliseconds without an answer to that the connection is given up: a member that was cut off says nothing at all.
    /// Default 30,000.
    pub patience_ms: u64,
}

impl Default for TrackerConfig {
    fn default() -> Self {
        Self {
            key: Vec::new(),
            range_end: Vec::new(),
            prev_kv: false,
            progress_ms: Some(60_000),
            patience_ms: 30_000,
        }
    }
}

#[pinned("Listing, Opening, Live, Checking, Down, Over")]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
enum Phase {
    Listing,
    /// A watch was asked for, and is not there yet.
    Opening,
    Live,
    /// It is asked whether the cluster is as far as was told: the member that was to watch is not.
    Checking,
    /// The connection is lost. It is tried again at that time.
    Down(u64),
    Over,
}

/// A watch with a memory: which keys there are, and since when they are as they are.
#[pinned(
    "WatchTracker config phase next cluster known fragments heard as_of asked wait caller outputs claimed doubted
     quiet_from owed was_silent"
)]
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct WatchTracker {
    config: TrackerConfig,
    phase: Phase,
    /// The next revision that was not told; 0 before anything was.
    next: i64,
    cluster: u64,
    /// The revision of each key's last change.
    known: BTreeMap<Arc<[u8]>, i64>,
    /// Events of an answer whose end is to come.
    fragments: Vec<Event>,
    heard: u64,
    /// When it heard last how far everything is told.
    as_of: u64,
    /// When it was asked how far the watch is, if there is no answer yet.
    asked: Option<u64>,
    /// How long it was waited before the last try.
    wait: u64,
    caller: Caller,
    outputs: VecDeque<Output>,
    /// Up to where the server says that everything was told, as long as that is not believed; else 0.
    #[cfg_attr(feature = "serde", serde(default))]
    claimed: Added<i64>,
    /// Whether it is asked for the second time.
    #[cfg_attr(feature = "serde", serde(default))]
    doubted: Added<bool>,
    /// The first revision of which nothing is known but that the server said last that it has nothing to tell of it; else 0.
    #[cfg_attr(feature = "serde", serde(default))]
    quiet_from: Added<i64>,
    /// A revision that the cluster has and the watch has not reached, and since when; else 0.
    #[cfg_attr(feature = "serde", serde(default))]
    owed: Added<(i64, u64)>,
    /// Whether the last watch was given up because it said nothing.
    #[cfg_attr(feature = "serde", serde(default))]
    was_silent: Added<bool>,
}

const FIRST_WAIT: u64 = 50;
const LONGEST_WAIT: u64 = 5_000;

impl WatchTracker {
    /// Begins with what there is: the first [`Changed`](Output::Changed) has all keys.
    pub fn new(config: TrackerConfig) -> Self {
        let mut tracker = Self {
            config,
            phase: Phase::Listing,
            next: 0,
            cluster: 0,
            known: BTreeMap::new(),
            fragments: Vec::new(),
            heard: 0,
            as_of: 0,
            asked: None,
            wait: 0,
            caller: Caller::default(),
            outputs: VecDeque::new(),
            claimed: Added::default(),
            doubted: Added::default(),
            quiet_from: Added::default(),
            owed: Added::default(),
            was_silent: Added::default(),
        };
        tracker.relist(RelistReason::Start);
        tracker
    }

    fn relist(&mut self, reason: RelistReason) {
        self.phase = Phase::Listing;
        self.begin_anew();
        self.owed.0 = (0, 0);
        let request = RangeRequest {
            key: self.config.key.clone(),
            range_end: self.config.range_end.clone(),
            ..RangeRequest::default()
        };
        let call = self.caller.call(Request::Range(request));
        self.outputs.push_back(Output::Relisting { reason });
        self.outputs.push_back(Output::Call(call));
    }

    fn open(&mut self) {
        self.phase = Phase::Opening;
        self.begin_anew();
        self.outputs.push_back(Output::Watch(WatchCreateRequest {
            key: self.config.key.clone(),
            range_end: self.config.range_end.clone(),
            // One that begins in the future is not told how far it is. What comes again is passed over.
            start_revision: match *self.quiet_from {
                0 => self.next.saturating_sub(1).max(1),
                // That nothing happened since is only what the last server said.
                from => from,
            },
            prev_kv: self.config.prev_kv,
            fragment: true,
            progress_notify: true,
            ..WatchCreateRequest::default()
        }));
    }

    /// What the last watch had begun to say is of no account.
    fn begin_anew(&mut self) {
        self.fragments.clear();
        self.asked = None;
        (self.claimed.0, self.doubted.0) = (0, false);
    }

    fn fail(&mut self, failure: Failure) {
        self.phase = Phase::Over;
        self.caller.forget();
        self.outputs.push_back(Output::Failed(failure));
    }

    /// The answer to an [`Output::Call`].
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        match self.caller.answered(id, answer, now) {
            Some(Ok(Response::Range(listed))) if self.phase == Phase::Listing => {
                (self.heard, self.as_of) = (now, now);
                self.take_list(listed);
                self.open();
            }
            Some(Ok(Response::Range(checked))) if self.phase == Phase::Checking => self.take_check(checked.header, now),
            Some(Ok(Response::Range(compared))) if self.phase == Phase::Live => self.compare(compared.header, now),
            Some(Err(error)) => self.fail(error.into()),
            _ => {}
        }
    }

    /// Tells the difference between what was told and what there is.
    fn take_list(&mut self, listed: RangeResponse) {
        let (revision, told) = (listed.header.revision, self.next - 1);
        let other = core::mem::replace(&mut self.cluster, listed.header.cluster_id) != self.cluster;
        let restarted = self.next != 0 && (revision < told || other);
        if restarted {
            self.outputs.push_back(Output::Restarted {
                from: told,
                to: revision,
            });
        }
        let mut gone = core::mem::take(&mut self.known);
        let mut events = Vec::new();
        for kv in listed.kvs {
            let before = gone.remove(&kv.key);
            self.known.insert(kv.key.clone(), kv.mod_revision);
            if before != Some(kv.mod_revision) || restarted {
                events.push(event(EventType::Put, kv));
            }
        }
        events.sort_by_key(|event| event.kv.mod_revision);
        let deleted = gone.into_keys().map(|key| KeyValue {
            key,
            mod_revision: revision,
            ..KeyValue::default()
        });
        events.extend(deleted.map(|kv| event(EventType::Delete, kv)));
        (self.next, self.quiet_from.0) = (revision.saturating_add(1), 0);
        self.outputs.push_back(Output::Changed {
            revision,
            events,
            relisted: true,
        });
    }

    /// Something came over the stream of the watch.
    pub fn watched(&mut self, response: &WatchResponse, now: u64) {
        if !matches!(self.phase, Phase::Opening | Phase::Live) {
            return;
        }
        (self.heard, self.asked) = (now, None);
        let revision = response.header.revision;
        if response.canceled {
            return self.ended(response, now);
        }
        if response.created {
            self.phase = Phase::Live;
            // A proxy does not say which cluster it is.
            if response.header.cluster_id != 0 && response.header.cluster_id != self.cluster {
                return self.give_up(RelistReason::OtherCluster);
            }
            // A watch that begins in the future of a server says nothing, perhaps for ever.
            if revision != 0 && revision < self.next - 1 {
                return self.check();
            }
            // If there is something to tell, this one may take as long as another.
            self.owed.0 = match self.owed.0.0 >= self.next {
                true => (self.owed.0.0, now),
                false => (0, 0),
            };
            self.wait = 0;
            if core::mem::take(&mut self.was_silent.0) {
                self.prove(now);
            }
            return;
        }
        self.fragments.extend_from_slice(&response.events);
        if response.fragment {
            return;
        }
        let events = core::mem::take(&mut self.fragments);
        if events.is_empty() {
            return self.take_progress(revision, now);
        }
        self.as_of = now;
        for events in events.chunk_by(|a, b| a.kv.mod_revision == b.kv.mod_revision) {
            self.take_revision(events);
            if self.phase != Phase::Live {
                // It was given up: the difference tells the rest.
                return;
            }
        }
    }

    /// The server says that everything up to a revision was told.
    ///
    /// Before 3.4.25 and 3.5.8 it can say so ahead of the events (etcd-io/etcd#15220). So it is asked once more, and what it had said before counts.
    fn take_progress(&mut self, revision: i64, now: u64) {
        let is_second = core::mem::take(&mut self.doubted.0);
        if revision < self.next {
            return self.prove(now);
        }
        self.as_of = now;
        let believed = core::mem::replace(&mut self.claimed.0, revision).min(revision);
        if believed >= self.next {
            self.quiet_from.0 = self.next;
            self.next = believed.saturating_add(1);
            self.outputs.push_back(Output::Progress { revision: believed });
        }
        if revision < self.next {
            self.claimed.0 = 0;
        } else if !is_second && self.config.progress_ms.is_some() {
            self.doubted.0 = true;
            self.request_progress(now);
        }
    }

    /// Asks how far the watch is, without giving a silent member more time.
    pub(super) fn hurry(&mut self, now: u64) {
        if self.is_live() {
            self.request_progress(self.asked.unwrap_or(now));
        }
    }

    /// A read that costs little, for the revision in its answer.
    pub(super) fn probe(&self) -> Request {
        Request::Range(RangeRequest {
            key: self.config.key.clone(),
            keys_only: true,
            ..RangeRequest::default()
        })
    }

    fn request_progress(&mut self, now: u64) {
        self.asked = Some(now);
        self.outputs.push_back(Output::RequestProgress);
    }

    /// Asks the others, if nothing was new for long: a member that is cut off makes watches and says that nothing happens, for ever.
    fn prove(&mut self, now: u64) {
        let trusted_until = self.as_of.saturating_add(self.config.patience_ms);
        let is_known = self.caller.is_asking() || self.owed_until() != u64::MAX;
        if self.phase == Phase::Live && now >= trusted_until && !is_known {
            self.read();
        }
    }

    fn take_revision(&mut self, events: &[Event]) {
        let Some(revision) = events.first().map(|event| event.kv.mod_revision) else {
            return;
        };
        if revision < self.next {
            // It was told before the connection was lost; or else the server had said that there was no such thing.
            if self.quiet_from.0 != 0 && revision >= self.quiet_from.0 && self.phase == Phase::Live {
                self.give_up(RelistReason::Behind);
            }
            return;
        }
        for event in events {
            match event.kind {
                EventType::Put => self.known.insert(event.kv.key.clone(), revision),
                EventType::Delete => self.known.remove(&event.kv.key),
            };
        }
        (self.next, self.quiet_from.0) = (revision.saturating_add(1), 0);
        self.outputs.push_back(Output::Changed {
            revision,
            events: events.to_vec(),
            relisted: false,
        });
    }

    /// Asks anything at all: an answer to a read knows of all that the cluster agreed on before, whichever member gives it.
    fn read(&mut self) {
        let call = self.caller.call(self.probe());
        self.outputs.push_back(Output::Call(call));
    }

    /// Tells a cluster that lost its memory from a member that is late.
    fn check(&mut self) {
        self.phase = Phase::Checking;
        self.outputs.push_back(Output::EndWatch);
        self.read();
    }

    /// Tells a cluster in which nothing happens from a member that hears of nothing.
    fn compare(&mut self, header: ResponseHeader, now: u64) {
        if header.cluster_id != self.cluster {
            self.give_up(RelistReason::OtherCluster);
        } else if header.revision < self.next - 1 {
            self.give_up(RelistReason::Behind);
        } else if header.revision < self.next {
            self.as_of = now;
        } else {
            self.owed.0 = (header.revision, now);
            self.request_progress(now);
        }
    }

    /// When a watch that has not told what the cluster has is given up; never, if it has.
    fn owed_until(&self) -> u64 {
        let (revision, since) = *self.owed;
        match revision >= self.next {
            true => since.saturating_add(self.config.patience_ms),
            false => u64::MAX,
        }
    }

    fn take_check(&mut self, header: ResponseHeader, now: u64) {
        if header.cluster_id != self.cluster {
            self.relist(RelistReason::OtherCluster);
        } else if header.revision < self.next - 1 {
            self.relist(RelistReason::Behind);
        } else {
            // It is tried again, with longer waits. If there is something to tell, that ends one day, and it is read where the others are.
            if self.owed.0.0 < self.next {
                self.owed.0 = (header.revision, now);
            }
            self.phase = Phase::Opening;
            self.watch_lost(now);
        }
    }

    fn give_up(&mut self, reason: RelistReason) {
        self.outputs.push_back(Output::EndWatch);
        self.relist(reason);
    }

    fn ended(&mut self, response: &WatchResponse, now: u64) {
        let compacted = response.cancel_reason == alloc::format!("{}", Error::Compacted);
        if response.compact_revision != 0 || compacted {
            return self.give_up(RelistReason::Compacted);
        }
        // A member without a leader will have one, or another member has.
        let passes = Error::from_grpc(0, &response.cancel_reason).class() != ErrorClass::Final;
        if response.cancel_reason.is_empty() || passes {
            self.outputs.push_back(Output::EndWatch);
            return self.watch_lost(now);
        }
        self.fail(Failure::WatchEnded(response.cancel_reason.clone()));
    }

    /// The stream of the watch is lost, or could not be made.
    pub fn watch_lost(&mut self, now: u64) {
        if matches!(self.phase, Phase::Opening | Phase::Live) {
            self.wait = match self.wait {
                // The first time at once, nearly.
                0 => FIRST_WAIT,
                wait => (wait * 2).min(LONGEST_WAIT),
            };
            // One that was not made yet would tell of what comes while nobody listens.
            self.outputs.retain(|output| !matches!(output, Output::Watch(_)));
            self.phase = Phase::Down(now.saturating_add(self.wait));
        }
    }

    /// The clock reads `now`.
    pub fn tick(&mut self, now: u64) {
        if let Some(call) = self.caller.due(now) {
            self.outputs.push_back(Output::Call(call));
        }
        match (self.phase, self.asked, self.config.progress_ms) {
            (Phase::Down(at), ..) if at <= now => {
                self.heard = now;
                match self.owed_until() <= now {
                    true => self.relist(RelistReason::Behind),
                    false => self.open(),
                }
            }
            (Phase::Live, ..) if self.owed_until() <= now => {
                self.give_up(RelistReason::Behind);
            }
            (Phase::Opening, ..) if now >= self.silent_until() => self.silence(now),
            (Phase::Live, Some(asked), _) if now >= asked.saturating_add(self.config.patience_ms) => self.silence(now),
            (Phase::Live, None, Some(every)) if now >= self.heard.saturating_add(every) => {
                self.request_progress(now);
            }
            _ => {}
        }
    }

    fn silent_until(&self) -> u64 {
        self.heard.saturating_add(self.config.patience_ms)
    }

    fn silence(&mut self, now: u64) {
        (self.heard, self.was_silent.0) = (now, true);
        self.outputs.push_back(Output::EndWatch);
        self.watch_lost(now);
    }

    /// When [`tick`](Self::tick) has something to do.
    pub fn next_tick_ms(&self) -> Option<u64> {
        let next = match (self.phase, self.asked, self.config.progress_ms) {
            (Phase::Down(at), ..) => Some(at),
            (Phase::Opening, ..) => Some(self.silent_until()),
            (Phase::Live, Some(asked), _) => {
                let silent_until = asked.saturating_add(self.config.patience_ms);
                Some(silent_until.min(self.owed_until()))
            }
            (Phase::Live, None, Some(every)) => Some(self.heard.saturating_add(every).min(self.owed_until())),
            _ => None,
        };
        next.into_iter().chain(self.caller.next_tick_ms()).min()
    }

    /// The next thing to do, or `None` when there is nothing.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// Up to which revision everything was told; -1 before anything was.
    pub fn revision(&self) -> i64 {
        self.next - 1
    }

    /// As [`Mutex::needs_token`](super::Mutex::needs_token).
    pub fn needs_token(&self) -> bool {
        self.caller.needs_token()
    }

    /// The request of that number, while it has no answer.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        self.caller.asked(id)
    }

    /// When it heard last how far everything is told: how old what was told can be.
    pub fn heard_ms(&self) -> u64 {
        self.as_of
    }

    /// Whether the watch stands, so that what is told is new.
    pub fn is_live(&self) -> bool {
        self.phase == Phase::Live
    }

    /// A hash of everything that it knows, the same on every platform and in every language.
    pub fn state_hash(&self) -> u64 {
        hash::of_text(self)
    }
}

fn event(kind: EventType, kv: KeyValue) -> Event {
    Event {
        kind,
        kv,
        prev_kv: None,
    }
}
