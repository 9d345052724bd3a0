//! A feed is an upstream watch that any number of client watches share. After a failure it resumes on another member.
//! If it cannot, its clients are notified.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use super::Proxy;
use super::watchers::WatchKey;
use crate::etcd::api::{Ask, Event, ResponseHeader, StreamId, WatchCreateRequest, WatchResponse};

/// The number of events that a feed keeps for watches that join late.
const WINDOW: usize = 1_000;
/// The delay in milliseconds before a feed tries the next member, per consecutive failure.
const RETRY_MS: u64 = 100;

#[derive(Clone, Debug, Default)]
pub(super) struct Feeds {
    pub(super) all: BTreeMap<u64, Feed>,
    /// The feed IDs of each subject, oldest first.
    by_subject: BTreeMap<Subject, BTreeSet<u64>>,
}

impl Feeds {
    /// Returns the subject and the first header of a feed that a member has confirmed.
    pub(super) fn origin(&self, id: u64) -> Option<(Subject, ResponseHeader)> {
        let feed = self.all.get(&id)?;
        Some((feed.subject.clone(), feed.created?))
    }
}

/// The auth token and key range that watches must have in common to share a feed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Subject {
    pub(super) token: String,
    pub(super) key: Vec<u8>,
    pub(super) range_end: Vec<u8>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Down,
    Opening,
    Live,
    /// A progress request is pending.
    Probing,
}

#[derive(Clone, Debug)]
pub(super) struct Feed {
    subject: Subject,
    stream: StreamId,
    phase: Phase,
    watchers: BTreeSet<WatchKey>,
    /// All events with revisions in `from..next`. For a feed that starts at the current revision, both are 0 until the
    /// member reports that revision.
    pub(super) window: VecDeque<Event>,
    from: i64,
    next: i64,
    /// The header of the first response that confirmed the watch.
    pub(super) created: Option<ResponseHeader>,
    /// A revision that the cluster is known to have reached.
    reached: i64,
    /// The revision and time of a progress notification that is not trusted yet.
    unconfirmed_progress: Option<(i64, u64)>,
    /// The value of `next` when the stream was opened. Earlier events are duplicates.
    opened_at: i64,
    failures: u32,
    /// The number of streams in a row that were lost with nothing but a confirmation, although the feed was behind.
    stalls: u32,
}

impl Feed {
    fn serves(&self, start: i64, latest: i64) -> bool {
        match (self.from, start) {
            (0, start) => start == 0,
            (from, 0) => self.created.is_some() && from <= latest.saturating_add(1),
            (from, start) => from <= start,
        }
    }

    fn append(&mut self, events: &[Event]) {
        self.window.extend(events.iter().cloned());
        if let Some(last) = events.last() {
            self.reached = self.reached.max(last.kv.mod_revision);
            self.next = self.next.max(last.kv.mod_revision.saturating_add(1));
        }
    }

    fn trim(&mut self) {
        if let Some(last) = self
            .window
            .drain(..self.window.len().saturating_sub(WINDOW))
            .next_back()
        {
            self.from = last.kv.mod_revision.saturating_add(1);
        }
    }
}

impl Proxy {
    /// Attaches a watch that starts at revision `start` to a suitable feed, creating one if needed.
    pub(super) fn join(&mut self, name: WatchKey, subject: &Subject, start: i64) {
        let id = self
            .find_feed(subject, start, u64::MAX)
            .unwrap_or_else(|| self.create_feed(subject, start, None));
        self.attach(name, id, start);
    }

    /// Attaches a client's new watch. It starts on a feed that no member has confirmed yet, so that one checks the
    /// client's present permissions. That feed merges with the others once it is confirmed.
    pub(super) fn admit(&mut self, name: WatchKey, subject: &Subject, start: i64) {
        let newest = self.feeds.by_subject.get(subject).and_then(BTreeSet::last).copied();
        let is_shared = |id: &u64| {
            let feed = self.feeds.all.get(id).filter(|feed| feed.created.is_none());
            subject.token.is_empty() && feed.is_some_and(|feed| feed.serves(start, self.header.revision))
        };
        let id = newest
            .filter(is_shared)
            .unwrap_or_else(|| self.create_feed(subject, start, None));
        self.attach(name, id, start);
    }

    /// Attaches a watch that has left the feed whose first header was `created`. It gets a feed of its own, which
    /// resumes as after a failure, and so notices if the history has been replaced meanwhile.
    pub(super) fn rejoin(&mut self, name: WatchKey, subject: &Subject, created: ResponseHeader) {
        if let Some(next) = self.watcher(name).map(|watcher| watcher.next) {
            let id = self.create_feed(subject, next, Some(created));
            self.attach(name, id, next);
        }
    }

    fn attach(&mut self, name: WatchKey, id: u64, start: i64) {
        if let Some(feed) = self.feeds.all.get_mut(&id) {
            feed.watchers.insert(name);
        }
        if let Some(watcher) = self.watcher(name) {
            watcher.feed = id;
            watcher.next = start;
        }
        self.serve(name);
    }

    fn find_feed(&self, subject: &Subject, start: i64, older_than: u64) -> Option<u64> {
        let serves = |id: &u64| {
            self.feeds
                .all
                .get(id)
                .is_some_and(|feed| feed.serves(start, self.header.revision))
        };
        self.feeds
            .by_subject
            .get(subject)?
            .range(..older_than)
            .copied()
            .find(serves)
    }

    fn create_feed(&mut self, subject: &Subject, start: i64, created: Option<ResponseHeader>) -> u64 {
        let id = self.next_id();
        let feed = Feed {
            subject: subject.clone(),
            stream: self.open(&subject.token, Some(id)),
            phase: Phase::Down,
            watchers: BTreeSet::new(),
            window: VecDeque::new(),
            from: start,
            next: start,
            created,
            reached: created.map_or(0, |_| start - 1),
            unconfirmed_progress: None,
            opened_at: start,
            failures: 0,
            stalls: Default::default(),
        };
        self.feeds.all.insert(id, feed);
        self.feeds.by_subject.entry(subject.clone()).or_default().insert(id);
        self.open_feed(id);
        id
    }

    fn open_feed(&mut self, id: u64) {
        let Some(feed) = self.feeds.all.get_mut(&id) else {
            return;
        };
        feed.phase = Phase::Opening;
        feed.unconfirmed_progress = None;
        feed.opened_at = feed.next;
        let request = WatchCreateRequest {
            key: feed.subject.key.clone(),
            range_end: feed.subject.range_end.clone(),
            // Resume one revision early: 3.4 drops a deletion at exactly the compacted revision (etcd-io/etcd#18089).
            start_revision: feed.next - i64::from(feed.created.is_some() && feed.next > 1),
            prev_kv: true,
            progress_notify: true,
            ..WatchCreateRequest::default()
        };
        let stream = feed.stream;
        self.send(stream, Ask::Watch(request));
        self.set_timeout(stream, self.config.timeout_ms);
    }

    pub(super) fn leave(&mut self, id: u64, name: WatchKey) {
        if self
            .feeds
            .all
            .get_mut(&id)
            .is_some_and(|feed| feed.watchers.remove(&name) && feed.watchers.is_empty())
        {
            self.remove_feed(id);
        }
    }

    fn remove_feed(&mut self, id: u64) -> Option<Feed> {
        let feed = self.feeds.all.remove(&id)?;
        if self
            .feeds
            .by_subject
            .get_mut(&feed.subject)
            .is_some_and(|ids| ids.remove(&id) && ids.is_empty())
        {
            self.feeds.by_subject.remove(&feed.subject);
        }
        self.close(feed.stream);
        Some(feed)
    }

    pub(super) fn handle_feed_response(&mut self, id: u64, mut response: WatchResponse) {
        if response.canceled {
            return match self.feeds.origin(id) {
                // A member refuses to resume the feed, for example because its token has expired. Clients must log in
                // and resume their watches, as after the loss of a member.
                Some(_) if response.created && response.compact_revision <= 0 => self.end_feed(id),
                _ => self.reassign_watches(id, Some(&response)),
            };
        }
        let Some(feed) = self.feeds.all.get_mut(&id) else {
            return;
        };
        let (header, is_progress) = (response.header, !response.created && response.events.is_empty());
        if response.created {
            // This member may just be lagging. If all members are, the history was replaced.
            if feed.created.is_some_and(|first| first.cluster_id != header.cluster_id) || header.revision < feed.reached
            {
                return self.feed_lost(id);
            }
            if feed.from == 0 {
                feed.from = header.revision.saturating_add(1);
                feed.next = feed.from;
            }
            feed.created = feed.created.or(Some(header));
            feed.reached = header.revision;
        } else if is_progress {
            // Before 3.4.25 and 3.5.8, progress can overtake events (etcd-io/etcd#15220). Trust it only after the
            // events have had time to arrive.
            if let Some((revision, _)) = feed
                .unconfirmed_progress
                .take_if(|(_, at)| self.now - *at >= self.config.timeout_ms)
            {
                feed.next = feed.next.max(revision.saturating_add(1));
            }
            feed.unconfirmed_progress.get_or_insert((header.revision, self.now));
        }
        response.events.retain(|event| event.kv.mod_revision >= feed.opened_at);
        feed.append(&response.events);
        feed.phase = Phase::Live;
        feed.failures = 0;
        if !response.created {
            feed.stalls = 0;
        }
        let (stream, watchers) = (feed.stream, feed.watchers.clone());
        self.set_timeout(stream, self.config.timeout_ms);
        self.observe_header(header);
        for name in watchers {
            match is_progress {
                true => self.forward_progress(name, &response),
                false => self.serve(name),
            }
        }
        if let Some(feed) = self.feeds.all.get_mut(&id) {
            feed.trim();
        }
        // Merge this feed into an older one once it has caught up.
        if self
            .feeds
            .all
            .get(&id)
            .is_some_and(|feed| self.find_feed(&feed.subject, feed.next, id).is_some())
        {
            self.reassign_watches(id, None);
        }
    }

    /// Removes a feed and moves its watches to other feeds, except those that the member's `cancellation` applies to.
    fn reassign_watches(&mut self, id: u64, cancellation: Option<&WatchResponse>) {
        let Some(feed) = self.remove_feed(id) else { return };
        for &name in &feed.watchers {
            let next = self.watcher(name).map_or(0, |watcher| watcher.next.max(feed.next));
            match cancellation {
                Some(response)
                    if response.compact_revision <= 0 || next <= response.compact_revision.max(feed.next) =>
                {
                    self.end_watch(name, response.clone());
                }
                _ => self.join(name, &feed.subject, next),
            }
        }
    }

    pub(super) fn probe(&mut self, id: u64) {
        if let Some(feed) = self.feeds.all.get_mut(&id).filter(|feed| feed.phase == Phase::Live) {
            feed.phase = Phase::Probing;
            let stream = feed.stream;
            self.send(stream, Ask::Progress);
            self.set_timeout(stream, self.config.timeout_ms);
        }
    }

    pub(super) fn handle_feed_timeout(&mut self, id: u64) {
        match self.feeds.all.get(&id).map(|feed| feed.phase) {
            Some(Phase::Down) => self.open_feed(id),
            Some(Phase::Live) => self.probe(id),
            _ => self.feed_lost(id),
        }
    }

    /// Removes a feed, and ends the streams of its clients.
    fn end_feed(&mut self, id: u64) {
        for (stream, _) in self.remove_feed(id).into_iter().flat_map(|feed| feed.watchers) {
            self.disconnect_client(stream);
        }
    }

    /// Moves a feed to the next member. After two failed rounds it ends the clients' streams, as a member would.
    pub(super) fn feed_lost(&mut self, id: u64) {
        let Some(feed) = self.feeds.all.get_mut(&id) else {
            return;
        };
        feed.phase = Phase::Down;
        feed.failures += 1;
        feed.stalls += u32::from(feed.next <= feed.reached);
        let stalls = feed.stalls;
        let (lost, failures, token) = (feed.stream, feed.failures, feed.subject.token.clone());
        self.fail_over(lost);
        if failures.max(stalls) > self.config.members.saturating_mul(2) {
            self.end_feed(id);
            // Later responses may come from a different history.
            self.header = ResponseHeader::default();
            return;
        }
        self.close(lost);
        let stream = self.open(&token, Some(id));
        self.set_timeout(stream, RETRY_MS * u64::from(failures));
        if let Some(feed) = self.feeds.all.get_mut(&id) {
            feed.stream = stream;
        }
    }
}
