//! A watch that never misses, repeats or splits a revision, even across reconnects.
//!
//! It tracks the next revision that it needs, and advances only after it has emitted a complete revision. If the server
//! has compacted that revision, it lists the keys and reports the diff. It never skips changes silently.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::call::{CallFailure, Caller};
use super::history::{self, History};
use super::output::{Failure, Output, RelistReason};
use crate::added::Added;
use crate::etcd::api::range::start_key;
use crate::etcd::api::{
    Error, ErrorClass, Event, EventType, KeyValue, RangeRequest, RangeResponse, Request, Response, ResponseHeader,
    WatchCreateRequest, WatchResponse,
};

/// Settings of a [`WatchTracker`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct TrackerConfig {
    /// The key to watch, or the start of the range. A range with an empty start begins at the first key.
    pub key: Vec<u8>,
    /// The exclusive end of the range. Empty for a single key; one zero byte for all keys from `key` on.
    pub range_end: Vec<u8>,
    /// Whether events include the previous key-value pair, if the server still has it.
    pub prev_kv: bool,
    /// The idle time in milliseconds after which the tracker sends a progress request. This keeps its resume revision
    /// from being compacted while its keys do not change. Default 60,000; `None` for never.
    pub progress_ms: Option<u64>,
    /// The time in milliseconds to wait for the response to a watch or progress request before reconnecting. A
    /// partitioned member may not respond at all. Default 30,000.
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

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
enum Phase {
    Listing,
    /// Waiting for the server to confirm the watch.
    Opening,
    Live,
    /// The watch is closed. A read decides whether it can resume, or the keys must be listed.
    Checking,
    /// Disconnected. Holds the time of the next attempt.
    Down(u64),
    #[cfg_attr(feature = "serde", serde(rename = "Over"))]
    Failed,
    /// The first revision is compacted. A watch finds out up to which revision, because a read's error does not say.
    Refused,
}

/// A watch that resumes after reconnects without missing or repeating events. It remembers each key's mod revision and
/// a hash of its value, so that it can notice a restore from backup, and report a diff after that or a compaction.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct WatchTracker {
    config: TrackerConfig,
    phase: Phase,
    /// The first revision not yet reported; 0 before the first listing.
    next: i64,
    cluster: u64,
    /// The mod revision of each key.
    known: BTreeMap<Arc<[u8]>, i64>,
    /// The events of a fragmented response that is still incomplete.
    fragments: Vec<Event>,
    #[cfg_attr(feature = "serde", serde(rename = "heard"))]
    last_activity: u64,
    /// The time at which the reported state was last known to be current.
    as_of: u64,
    /// The send time of the pending progress request, if any.
    #[cfg_attr(feature = "serde", serde(rename = "asked"))]
    progress_requested_at: Option<u64>,
    /// The backoff before the last attempt, in milliseconds.
    #[cfg_attr(feature = "serde", serde(rename = "wait"))]
    backoff_ms: u64,
    caller: Caller,
    outputs: VecDeque<Output>,
    /// The revision of a progress notification that is not confirmed yet; otherwise 0.
    #[cfg_attr(feature = "serde", serde(default))]
    #[cfg_attr(feature = "serde", serde(rename = "claimed"))]
    unconfirmed: Added<i64>,
    /// Whether the pending progress request is the second one, sent to confirm the first.
    #[cfg_attr(feature = "serde", serde(default))]
    #[cfg_attr(feature = "serde", serde(rename = "doubted"))]
    is_confirming: Added<bool>,
    /// The first revision skipped only because of the last progress notification; otherwise 0.
    #[cfg_attr(feature = "serde", serde(default))]
    quiet_from: Added<i64>,
    /// A cluster revision that the watch has not reached yet, and the time since which it is overdue; otherwise 0.
    #[cfg_attr(feature = "serde", serde(default))]
    #[cfg_attr(feature = "serde", serde(rename = "owed"))]
    lag: Added<(i64, u64)>,
    /// Whether the last watch was closed because it timed out.
    #[cfg_attr(feature = "serde", serde(default))]
    #[cfg_attr(feature = "serde", serde(rename = "was_silent"))]
    timed_out: Added<bool>,
    #[cfg_attr(feature = "serde", serde(default))]
    history: Added<History, 6>,
}

const MIN_BACKOFF_MS: u64 = 50;
const MAX_BACKOFF_MS: u64 = 5_000;
/// A watch that takes more milliseconds to open counts as interrupted. Its driver may have retried it during an outage.
pub(crate) const MAX_OPENING_MS: u64 = 1_000;
/// The time in milliseconds for which a failure waits to learn the compacted revision.
const REFUSAL_MS: u64 = 2_000;

impl WatchTracker {
    /// Creates a tracker, which starts by listing its range: the first [`Changed`](Output::Changed) has all existing
    /// keys.
    pub fn new(mut config: TrackerConfig) -> Self {
        start_key(&mut config.key, &config.range_end);
        let mut tracker = Self {
            config,
            phase: Phase::Listing,
            next: 0,
            cluster: 0,
            known: BTreeMap::new(),
            fragments: Vec::new(),
            last_activity: 0,
            as_of: 0,
            progress_requested_at: None,
            backoff_ms: 0,
            caller: Caller::default(),
            outputs: VecDeque::new(),
            unconfirmed: Added::default(),
            is_confirming: Added::default(),
            quiet_from: Added::default(),
            lag: Added::default(),
            timed_out: Added::default(),
            history: Added::default(),
        };
        tracker.relist(RelistReason::Start);
        tracker
    }

    /// Starts over with the changes from `revision` on, in place of the existing keys. It fails with `compacted` or
    /// `future_revision` if the server lacks the revision before that one, because changes could then be missed.
    pub fn start_at(&mut self, revision: i64) {
        self.relist(RelistReason::Start);
        self.outputs.clear();
        self.next = 0;
        // The keys of that time are needed to report deletions after a later compaction.
        let call = self.caller.call(Request::Range(RangeRequest {
            key: self.config.key.clone(),
            range_end: self.config.range_end.clone(),
            revision: revision.max(2) - 1,
            keys_only: true,
            ..RangeRequest::default()
        }));
        self.outputs.push_back(Output::Call(call));
    }

    fn relist(&mut self, reason: RelistReason) {
        self.phase = Phase::Listing;
        self.reset_stream();
        self.lag.0 = (0, 0);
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
        self.reset_stream();
        self.outputs.push_back(Output::Watch(WatchCreateRequest {
            key: self.config.key.clone(),
            range_end: self.config.range_end.clone(),
            // Start one revision early: a watch that starts in the future gets no progress notifications. Duplicates
            // are skipped.
            start_revision: match *self.quiet_from {
                0 => self.next.saturating_sub(1).max(1),
                // Only the previous server claimed that nothing changed from this revision on.
                from => from,
            },
            prev_kv: self.config.prev_kv,
            fragment: true,
            progress_notify: true,
            ..WatchCreateRequest::default()
        }));
    }

    /// Discards the partial state of the previous watch.
    fn reset_stream(&mut self) {
        self.fragments.clear();
        self.progress_requested_at = None;
        self.unconfirmed.0 = 0;
        self.is_confirming.0 = false;
    }

    fn fail(&mut self, failure: Failure) {
        self.phase = Phase::Failed;
        self.caller.cancel();
        self.outputs.push_back(Output::Failed(failure));
    }

    /// Handles the result of the [`Output::Call`] with this `id`. The result of a superseded call is ignored.
    /// `now` is in milliseconds.
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        if self.caller.asked(id).is_some_and(history::is_check) {
            return self.handle_history(id, answer, now);
        }
        let (compared_from, read_at) = match self.caller.asked(id) {
            Some(Request::Range(request)) => (request.min_mod_revision, request.revision),
            _ => (0, 0),
        };
        match self.caller.handle_result(id, answer, now) {
            Some(Ok(Response::Range(changes))) if compared_from != 0 => {
                self.handle_comparison(&changes, compared_from, now);
            }
            Some(Err(Error::Compacted | Error::FutureRevision)) if compared_from != 0 => {
                self.relist(RelistReason::Compacted);
            }
            Some(Err(Error::Compacted)) if read_at != 0 => {
                self.phase = Phase::Refused;
                self.last_activity = now;
                self.outputs.push_back(Output::Watch(WatchCreateRequest {
                    key: self.config.key.clone(),
                    range_end: self.config.range_end.clone(),
                    start_revision: read_at,
                    ..WatchCreateRequest::default()
                }));
            }
            Some(Ok(Response::Range(listed))) if read_at != 0 => {
                self.history.0 = History::default();
                self.known.clear();
                self.known
                    .extend(listed.kvs.into_iter().map(|kv| (kv.key, kv.mod_revision)));
                self.next = read_at.saturating_add(1);
                self.quiet_from.0 = 0;
                self.cluster = listed.header.cluster_id;
                self.last_activity = now;
                self.open();
            }
            Some(Ok(Response::Range(listed))) if self.phase == Phase::Listing => {
                self.last_activity = now;
                self.as_of = now;
                self.handle_listing(listed);
                self.open();
            }
            Some(Ok(Response::Range(checked))) if self.phase == Phase::Checking => {
                self.handle_check(checked.header, now);
            }
            Some(Ok(Response::Range(compared))) if self.phase == Phase::Live => self.handle_probe(compared.header, now),
            Some(Err(error)) => self.fail(error.into()),
            _ => {}
        }
    }

    /// Emits the diff between the reported state and a listing.
    fn handle_listing(&mut self, listed: RangeResponse) {
        let (revision, reported) = (listed.header.revision, self.next - 1);
        let other = core::mem::replace(&mut self.cluster, listed.header.cluster_id) != self.cluster;
        let earlier = self.history.replace(&listed.kvs);
        let is_new = |kv: &KeyValue, known: Option<i64>| {
            known != Some(kv.mod_revision) || earlier.differs(&self.history, &kv.key)
        };
        // An old change that was never reported belongs to another history. A progress notification may only have erred.
        let surely_reported = if *self.quiet_from == 0 {
            reported
        } else {
            *self.quiet_from - 1
        };
        let mut old = listed.kvs.iter().filter(|kv| kv.mod_revision <= surely_reported);
        let has_diverged = old.any(|kv| is_new(kv, self.known.get(&kv.key).copied()));
        let restarted = self.next != 0 && (revision < reported || other || has_diverged);
        if restarted {
            self.outputs.push_back(Output::Restarted {
                from: reported,
                to: revision,
            });
        }
        let mut removed = core::mem::take(&mut self.known);
        let mut events = Vec::new();
        for kv in listed.kvs {
            let before = removed.remove(&kv.key);
            self.known.insert(kv.key.clone(), kv.mod_revision);
            if restarted || is_new(&kv, before) {
                events.push(event(EventType::Put, kv));
            }
        }
        events.sort_by_key(|event| event.kv.mod_revision);
        let deleted = removed.into_keys().map(|key| KeyValue {
            key,
            mod_revision: revision,
            ..KeyValue::default()
        });
        events.extend(deleted.map(|kv| event(EventType::Delete, kv)));
        self.next = revision.saturating_add(1);
        self.quiet_from.0 = 0;
        self.outputs.push_back(Output::Changed {
            revision,
            events,
            relisted: true,
        });
    }

    /// Handles a response on the stream of the latest [`Output::Watch`]. `now` is in milliseconds.
    pub fn watched(&mut self, response: &WatchResponse, now: u64) {
        self.take_response(response.clone(), MAX_OPENING_MS, now);
    }

    /// Like [`watched`](Self::watched), but copies no events. `opening_ms` is [`MAX_OPENING_MS`] on the driver's link.
    pub(crate) fn take_response(&mut self, mut response: WatchResponse, opening_ms: u64, now: u64) {
        if self.phase == Phase::Refused && response.canceled {
            return self.fail_as_compacted(response.compact_revision);
        }
        if !matches!(self.phase, Phase::Opening | Phase::Live) {
            return;
        }
        if response.created && now.saturating_sub(self.last_activity) > opening_ms {
            self.history.doubt();
        }
        self.last_activity = now;
        self.progress_requested_at = None;
        let revision = response.header.revision;
        if response.canceled {
            return self.handle_cancel(&response, now);
        }
        if response.created {
            self.phase = Phase::Live;
            self.caller.set_needs_token(false);
            // A proxy does not report a cluster ID.
            if response.header.cluster_id != 0 && response.header.cluster_id != self.cluster {
                return self.close_and_relist(RelistReason::OtherCluster);
            }
            // A watch that starts after the server's revision stays silent, possibly forever.
            if revision != 0 && revision < self.next - 1 {
                return self.check();
            }
            // If the watch is still behind the cluster, give the new stream a full timeout.
            self.lag.0 = match self.lag.0.0 >= self.next {
                true => (self.lag.0.0, now),
                false => (0, 0),
            };
            self.backoff_ms = 0;
            if self.history.is_checking() || !self.history.is_proven() {
                self.check_history();
            }
            return;
        }
        if response.fragment || !self.fragments.is_empty() {
            self.fragments.append(&mut response.events);
            if response.fragment {
                return;
            }
            response.events = core::mem::take(&mut self.fragments);
        }
        let events = response.events;
        if events.is_empty() {
            return self.handle_progress(revision, now);
        }
        self.as_of = now;
        let is_same_revision = |a: &Event, b: &Event| a.kv.mod_revision == b.kv.mod_revision;
        if events.chunk_by(is_same_revision).nth(1).is_none() {
            return self.handle_revision(events);
        }
        for events in events.chunk_by(is_same_revision) {
            self.handle_revision(events.to_vec());
            if self.phase != Phase::Live {
                // The tracker is relisting, and the diff covers the remaining events.
                return;
            }
        }
    }

    /// Asks whether the store still has what was reported. Events go on meanwhile, and a listing corrects them if not.
    fn check_history(&mut self) {
        let range = RangeRequest {
            key: self.config.key.clone(),
            range_end: self.config.range_end.clone(),
            revision: self.revision().max(1),
            ..RangeRequest::default()
        };
        let call = self.caller.call(self.history.start_check(range, &self.known));
        self.outputs.push_back(Output::Call(call));
    }

    fn handle_history(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        let was_trusted = self.is_live();
        match self.caller.handle_result(id, answer, now) {
            None => {}
            Some(Err(Error::Compacted)) => self.close_and_relist(RelistReason::Compacted),
            Some(Err(Error::FutureRevision | Error::TooManyOps)) => self.close_and_relist(RelistReason::Behind),
            Some(Err(error)) => self.fail(error.into()),
            Some(Ok(response)) if !self.history.finish_check(&response) => self.close_and_relist(RelistReason::Behind),
            Some(Ok(_)) if !self.is_open() => {}
            Some(Ok(_)) if !self.history.is_proven() => self.check_history(),
            // The second half of an audit.
            Some(Ok(_)) if was_trusted => self.check_by_read(),
            Some(Ok(_)) if self.timed_out.0 => {
                self.timed_out.0 = false;
                self.probe_if_stale(now);
            }
            Some(Ok(_)) => {}
        }
    }

    /// Fails because the first revision is gone. `compact_revision` is 0 if it is unknown.
    fn fail_as_compacted(&mut self, compact_revision: i64) {
        self.outputs.push_back(Output::EndWatch);
        self.fail(match compact_revision {
            0 => Error::Compacted.into(),
            revision => Failure::Compacted(revision),
        });
    }

    /// Handles a progress notification.
    ///
    /// Before 3.4.25 and 3.5.8, a notification can overtake events (etcd-io/etcd#15220). So the tracker requests a
    /// second one, and only then trusts the first.
    fn handle_progress(&mut self, revision: i64, now: u64) {
        let is_second = core::mem::take(&mut self.is_confirming.0);
        if revision < self.next {
            return self.probe_if_stale(now);
        }
        self.as_of = now;
        let confirmed = core::mem::replace(&mut self.unconfirmed.0, revision).min(revision);
        if confirmed >= self.next {
            self.quiet_from.0 = self.next;
            self.next = confirmed.saturating_add(1);
            self.outputs.push_back(Output::Progress { revision: confirmed });
        }
        if revision < self.next {
            self.unconfirmed.0 = 0;
        } else if !is_second && self.config.progress_ms.is_some() {
            self.is_confirming.0 = true;
            self.request_progress(now);
        }
    }

    /// Sends a progress request, without extending the timeout of one that is pending.
    pub(super) fn force_progress(&mut self, now: u64) {
        if self.is_open() {
            self.request_progress(self.progress_requested_at.unwrap_or(now));
        }
    }

    /// Returns a cheap read, whose purpose is the revision in its response header.
    pub(super) fn probe(&self) -> Request {
        Request::Range(RangeRequest {
            key: self.config.key.clone(),
            keys_only: true,
            ..RangeRequest::default()
        })
    }

    fn request_progress(&mut self, now: u64) {
        self.progress_requested_at = Some(now);
        self.outputs.push_back(Output::RequestProgress);
    }

    /// Reads the cluster's revision if the watch has not advanced for a long time. A partitioned member still creates
    /// watches, and reports no changes forever.
    fn probe_if_stale(&mut self, now: u64) {
        let trusted_until = self.as_of.saturating_add(self.config.patience_ms);
        let is_probing = self.caller.is_pending() || self.lag_deadline() != u64::MAX;
        if self.phase == Phase::Live && now >= trusted_until && !is_probing {
            self.send_probe();
        }
    }

    fn handle_revision(&mut self, events: Vec<Event>) {
        let Some(revision) = events.first().map(|event| event.kv.mod_revision) else {
            return;
        };
        if revision < self.next {
            // Either a duplicate from before the reconnect, or an event that contradicts a progress notification.
            if self.quiet_from.0 != 0 && revision >= self.quiet_from.0 && self.phase == Phase::Live {
                self.close_and_relist(RelistReason::Behind);
            }
            return;
        }
        for event in &events {
            match event.kind {
                EventType::Put => {
                    self.known.insert(event.kv.key.clone(), revision);
                    self.history.put(&event.kv);
                }
                EventType::Delete => {
                    self.known.remove(&event.kv.key);
                    self.history.delete(&event.kv.key);
                }
            }
        }
        self.next = revision.saturating_add(1);
        self.quiet_from.0 = 0;
        self.outputs.push_back(Output::Changed {
            revision,
            events,
            relisted: false,
        });
    }

    /// Sends the probe. A linearizable read reflects all earlier commits, whichever member serves it.
    fn send_probe(&mut self) {
        let call = self.caller.call(self.probe());
        self.outputs.push_back(Output::Call(call));
    }

    /// Closes the watch and probes, to distinguish a cluster that lost data from a lagging member.
    fn check(&mut self) {
        self.phase = Phase::Checking;
        self.outputs.push_back(Output::EndWatch);
        self.send_probe();
    }

    /// Handles a probe's response on a live watch, to distinguish an idle cluster from a partitioned member.
    fn handle_probe(&mut self, header: ResponseHeader, now: u64) {
        if header.cluster_id != self.cluster {
            self.close_and_relist(RelistReason::OtherCluster);
        } else if header.revision < self.next - 1 {
            self.close_and_relist(RelistReason::Behind);
        } else if header.revision < self.next {
            self.as_of = now;
        } else {
            self.lag.0 = (header.revision, now);
            self.request_progress(now);
        }
    }

    /// Returns the deadline for a lagging watch to reach the cluster's revision, or `u64::MAX` if it is not lagging.
    fn lag_deadline(&self) -> u64 {
        let (revision, since) = *self.lag;
        match revision >= self.next {
            true => since.saturating_add(self.config.patience_ms),
            false => u64::MAX,
        }
    }

    fn handle_check(&mut self, header: ResponseHeader, now: u64) {
        if header.cluster_id != self.cluster {
            self.relist(RelistReason::OtherCluster);
        } else if header.revision < self.next - 1 {
            self.relist(RelistReason::Behind);
        } else {
            // Retry with backoff. If the watch keeps lagging, its deadline passes and the tracker relists.
            if self.lag.0.0 < self.next {
                self.lag.0 = (header.revision, now);
            }
            self.phase = Phase::Opening;
            self.watch_lost(now);
        }
    }

    fn close_and_relist(&mut self, reason: RelistReason) {
        self.outputs.push_back(Output::EndWatch);
        self.relist(reason);
    }

    /// Lists the keys again, because the cluster has lost revisions that may have been reported.
    pub(crate) fn start_over(&mut self) {
        if !matches!(self.phase, Phase::Listing | Phase::Failed | Phase::Refused) {
            self.close_and_relist(RelistReason::Behind);
        }
    }

    /// Replaces a live watch by one that starts where it stands.
    #[cfg(feature = "grpc")]
    pub(crate) fn reopen(&mut self) {
        if self.is_open() {
            self.outputs.push_back(Output::EndWatch);
            self.open();
        }
    }

    /// Returns whether a check of the live watch is still open. After the check's read, the watch has missed a change.
    pub(crate) fn is_overdue(&self) -> bool {
        self.is_open() && self.progress_requested_at.is_some()
    }

    /// Checks a silent watch without a progress request: if no key has changed, the watch has missed nothing. Otherwise
    /// it must deliver something before its timeout.
    pub(crate) fn check_by_read(&mut self) {
        if self.is_open() && !self.history.is_checking() {
            self.compare(self.next, 0);
        }
    }

    /// Checks a watch whose server may skip events: first what it has reported, and then whether that is current.
    #[cfg(feature = "grpc")]
    pub(crate) fn audit(&mut self) {
        match self.history.has_news() {
            _ if !self.is_live() || self.caller.is_pending() => {}
            true => self.check_history(),
            false => self.check_by_read(),
        }
    }

    /// Returns whether it has reported events that no check has covered.
    #[cfg(feature = "grpc")]
    pub(crate) fn has_unchecked_events(&self) -> bool {
        self.history.has_news()
    }

    /// Records that the stream works, and that it has surely delivered all events up to `revision`; 0 if unknown.
    #[cfg(feature = "grpc")]
    pub(crate) fn confirm(&mut self, revision: i64, now: u64) {
        if !self.is_open() {
            return;
        }
        self.last_activity = now;
        self.progress_requested_at = None;
        if revision >= self.next {
            self.as_of = now;
            self.next = revision.saturating_add(1);
            self.quiet_from.0 = 0;
        }
    }

    /// Asks whether the keys at `revision`, or 0 for the current one, were changed at or after the revision `from`.
    fn compare(&mut self, from: i64, revision: i64) {
        let call = self.caller.call(Request::Range(RangeRequest {
            key: self.config.key.clone(),
            range_end: self.config.range_end.clone(),
            revision,
            min_mod_revision: from,
            keys_only: true,
            limit: 1,
            ..RangeRequest::default()
        }));
        self.outputs.push_back(Output::Call(call));
    }

    fn handle_comparison(&mut self, changes: &RangeResponse, from: i64, now: u64) {
        // The count ignores the filter, so it shows deletions.
        let is_unchanged = changes.kvs.is_empty() && changes.count == self.known.len() as i64;
        match self.phase {
            Phase::Listing | Phase::Failed | Phase::Refused => {}
            _ if changes.header.cluster_id != self.cluster => self.close_and_relist(RelistReason::OtherCluster),
            _ if changes.header.revision < from - 1 => self.close_and_relist(RelistReason::Behind),
            Phase::Checking if is_unchanged => {
                self.quiet_from.0 = 0;
                self.last_activity = now;
                self.open();
            }
            Phase::Checking => self.relist(RelistReason::Compacted),
            Phase::Live if is_unchanged => {
                self.last_activity = now;
                self.as_of = now;
                self.progress_requested_at = None;
                self.lag.0 = (0, 0);
            }
            Phase::Live | Phase::Opening | Phase::Down(_) => {}
        }
    }

    fn handle_cancel(&mut self, response: &WatchResponse, now: u64) {
        let error = Error::from_grpc(0, &response.cancel_reason);
        if *self.quiet_from != 0 && (1..self.next).contains(&response.compact_revision) {
            // Only revisions that a progress notification skipped are gone. A read can confirm the notification.
            self.phase = Phase::Checking;
            self.outputs.push_back(Output::EndWatch);
            return self.compare(*self.quiet_from, self.next - 1);
        }
        if response.compact_revision != 0 || error == Error::Compacted {
            return self.close_and_relist(RelistReason::Compacted);
        }
        // Errors such as "no leader" are temporary, or specific to one member.
        if response.cancel_reason.is_empty() || error.class() != ErrorClass::Final {
            self.caller.set_needs_token(error.class() == ErrorClass::NeedsToken);
            self.outputs.push_back(Output::EndWatch);
            return self.watch_lost(now);
        }
        self.fail(Failure::WatchEnded(response.cancel_reason.clone()));
    }

    /// Call this when the watch stream breaks or cannot be opened. `now` is in milliseconds.
    pub fn watch_lost(&mut self, now: u64) {
        if self.phase == Phase::Refused {
            self.fail_as_compacted(0);
        } else if matches!(self.phase, Phase::Opening | Phase::Live) {
            self.history.doubt();
            self.backoff_ms = match self.backoff_ms {
                // The first retry is almost immediate.
                0 => MIN_BACKOFF_MS,
                backoff_ms => (backoff_ms * 2).min(MAX_BACKOFF_MS),
            };
            // Drop watch requests that were not polled yet: their events would be ignored while the tracker is down.
            self.outputs.retain(|output| !matches!(output, Output::Watch(_)));
            self.phase = Phase::Down(now.saturating_add(self.backoff_ms));
        }
    }

    /// Advances the clock to `now`, in milliseconds, and handles the timers that are due.
    pub fn tick(&mut self, now: u64) {
        if let Some(call) = self.caller.due(now) {
            self.outputs.push_back(Output::Call(call));
        }
        match (self.phase, self.progress_requested_at, self.config.progress_ms) {
            (Phase::Down(at), ..) if at <= now => {
                self.last_activity = now;
                match self.lag_deadline() <= now {
                    true => self.relist(RelistReason::Behind),
                    false => self.open(),
                }
            }
            (Phase::Live, ..) if self.lag_deadline() <= now => {
                self.close_and_relist(RelistReason::Behind);
            }
            (Phase::Refused, ..) if now >= self.last_activity.saturating_add(REFUSAL_MS) => self.fail_as_compacted(0),
            (Phase::Opening, ..) if now >= self.response_deadline() => self.time_out(now),
            (Phase::Live, Some(requested_at), _) if now >= requested_at.saturating_add(self.config.patience_ms) => {
                self.time_out(now);
            }
            (Phase::Live, None, Some(every)) if now >= self.last_activity.saturating_add(every) => {
                self.request_progress(now);
            }
            _ => {}
        }
    }

    fn response_deadline(&self) -> u64 {
        self.last_activity.saturating_add(self.config.patience_ms)
    }

    fn time_out(&mut self, now: u64) {
        self.last_activity = now;
        self.timed_out.0 = true;
        self.outputs.push_back(Output::EndWatch);
        self.watch_lost(now);
    }

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is pending.
    pub fn next_tick_ms(&self) -> Option<u64> {
        let next = match (self.phase, self.progress_requested_at, self.config.progress_ms) {
            (Phase::Down(at), ..) => Some(at),
            (Phase::Opening, ..) => Some(self.response_deadline()),
            (Phase::Refused, ..) => Some(self.last_activity.saturating_add(REFUSAL_MS)),
            (Phase::Live, Some(requested_at), _) => {
                let response_deadline = requested_at.saturating_add(self.config.patience_ms);
                Some(response_deadline.min(self.lag_deadline()))
            }
            (Phase::Live, None, Some(every)) => Some(self.last_activity.saturating_add(every).min(self.lag_deadline())),
            _ => None,
        };
        next.into_iter().chain(self.caller.next_tick_ms()).min()
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// Returns the revision up to which all changes have been reported, or -1 before the first listing.
    pub fn revision(&self) -> i64 {
        self.next - 1
    }

    /// Returns whether the last request was rejected for a missing or invalid auth token, and needs a new one.
    pub fn needs_token(&self) -> bool {
        self.caller.needs_token()
    }

    /// Returns the request of the call with this `id`, if it is still pending.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        self.caller.asked(id)
    }

    /// Returns the time in milliseconds at which the reported state was last known to be current. It bounds the
    /// staleness.
    pub fn heard_ms(&self) -> u64 {
        self.as_of
    }

    /// Returns whether the watch is established, and the store has confirmed what it reported before a reconnect.
    pub fn is_live(&self) -> bool {
        self.is_open() && self.history.is_proven()
    }

    fn is_open(&self) -> bool {
        self.phase == Phase::Live
    }

    /// Returns a hash of the state, which is the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }
}

fn event(kind: EventType, kv: KeyValue) -> Event {
    Event {
        kind,
        kv,
        prev_kv: None,
    }
}
