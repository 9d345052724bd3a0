//! Chooses the member. All requests go to the current one, until it fails or falls silent. Then a search probes the
//! members in order, and the first that answers becomes the current one.
//!
//! A probe is a linearizable read, as in `etcdctl endpoint health`, so a member that is frozen or cut off from its
//! peers cannot pass it. It needs no auth token: etcd checks permissions only after it has reached a quorum.
//!
//! A member here is whatever a [`Route`] leads to. Several routes may share an endpoint.

mod fallback;
mod first_contact;
mod news;
mod results;

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::machine::{ClusterClient, Phase, Stream};
use super::message::{Incoming, Message};
use super::route::{Protocol, Route};
use crate::etcd::api;
use crate::etcd::api::{ErrorClass, RangeRequest, Request, StreamId};
use fallback::Recheck;
use news::News;

/// The head start in milliseconds that each probe of a search gets before the next member is probed too.
const HEAD_START_MS: u64 = 250;
/// The timeout of a probe in milliseconds. It doubles each time that it passes, so that slow links work too.
pub(super) const PROBE_TIMEOUT_MS: u64 = 2_000;
/// The longest round trip in milliseconds that extends the waits for a response.
const MAX_ROUND_TRIP_MS: u64 = 1_000;
/// With fewer endpoints, a search also tries further connections to the same ones.
const MIN_ROUTES: usize = 3;
pub(super) const NO_RESPONSE: &str = "no response";

#[derive(Clone, Debug)]
pub(super) struct Members {
    /// `count` members, which repeat the endpoints in their order. With [`Protocol::Auto`], their fallbacks follow.
    all: Vec<Member>,
    count: usize,
    /// The index in `all` of the member that gets the calls.
    pub(super) current: usize,
    /// The time at which the current member last showed that it has a quorum; `None` if it has failed since.
    confirmed_at: Option<u64>,
    /// `Some` while other members are probed to replace the current one.
    search: Option<Search>,
    /// The member and the generation that the calls were last moved to.
    in_use: (usize, u32),
    /// etcd's ID of the member that has last shown a quorum there, or 0; and whether another has answered there too.
    member_id: u64,
    is_balanced: bool,
    /// The least time that the last two successful probes, or a response since, took. One may have met an election.
    round_trip_ms: u64,
    last_probe_ms: u64,
    /// Whether any member has ever answered, and whether one has over gRPC.
    has_answered: bool,
    has_spoken_grpc: bool,
    /// The endpoint in use, if it was found not to speak gRPC.
    fallback: Option<u32>,
    recheck: Recheck,
    news: News,
}

#[derive(Clone, Debug)]
enum ProbeError {
    NoResponse,
    Failed(String),
    /// The connection broke before any member had answered, so the address or the scheme may be wrong.
    BrokeAtStart(String),
}

impl ProbeError {
    fn cause(&self) -> &str {
        match self {
            Self::NoResponse => NO_RESPONSE,
            Self::Failed(cause) | Self::BrokeAtStart(cause) => cause,
        }
    }
}

#[derive(Clone, Debug, Default)]
struct Member {
    route: Route,
    /// The stream of the probe in flight.
    probe: Option<StreamId>,
    probed_at: u64,
    /// The number of failed probes in this search, and the time of the next one; `u64::MAX` for a fallback that is not due.
    failures: u32,
    retry_at: u64,
    /// The number of probes that timed out since the last prompt response.
    timeouts: u32,
    /// The error of the last probe, unless it succeeded.
    last_error: Option<ProbeError>,
    /// Whether the last probe of this search failed in a way that a retry cannot fix.
    is_rejected: bool,
    /// Whether the connection of the last probe of this search was refused or broke.
    is_unreachable: bool,
    /// The number of requests in flight that count toward the limit.
    in_flight: u32,
}

#[derive(Clone, Copy, Debug)]
struct Search {
    /// The search covers `width` members, starting with `first`. It takes in the next one at `widen_at`.
    first: usize,
    width: usize,
    widen_at: u64,
    started_at: u64,
    /// The time at which it is given up, if no member has ever answered.
    deadline: u64,
}

impl Members {
    pub(super) fn new(endpoints: usize, protocol: Option<Protocol>) -> Self {
        let count = protocol.map_or(endpoints, |_| endpoints.max(MIN_ROUTES));
        let mut routes = Vec::from_iter((0..count).map(|index| Route::new(index, endpoints, protocol)));
        if protocol == Some(Protocol::Auto) {
            routes.extend((0..count).map(|index| Route::new(index, endpoints, protocol).into_fallback(count)));
        }
        Self::of(routes.into_iter(), count, 0)
    }

    pub(super) fn sibling(&self) -> Self {
        Self {
            has_answered: self.has_answered,
            has_spoken_grpc: self.has_spoken_grpc,
            fallback: self.fallback,
            recheck: self.recheck,
            ..Self::of(
                self.all.iter().map(|member| member.route.clone()),
                self.count,
                self.current,
            )
        }
    }

    fn of(routes: impl Iterator<Item = Route>, count: usize, current: usize) -> Self {
        Self {
            all: routes
                .map(|route| Member {
                    route,
                    retry_at: u64::MAX,
                    ..Member::default()
                })
                .collect(),
            count,
            current,
            confirmed_at: None,
            search: None,
            in_use: (0, 0),
            member_id: 0,
            is_balanced: false,
            round_trip_ms: 0,
            last_probe_ms: u64::MAX,
            has_answered: false,
            has_spoken_grpc: false,
            fallback: None,
            recheck: Recheck::default(),
            news: News::default(),
        }
    }

    /// Replaces a member's connections by new ones, which start with the endpoint's next address.
    pub(super) fn renew(&mut self, member: usize, now: u64) {
        let &Route { endpoint, is_grpc, .. } = self.route(member);
        let routes = self.all.iter().map(|member| &member.route);
        let siblings = routes.filter(|route| (route.endpoint, route.is_grpc) == (endpoint, is_grpc));
        let next = siblings
            .map(|route| route.generation.wrapping_add(1))
            .max()
            .unwrap_or(0);
        // A probe in flight would vouch for the wrong connection. Its failure renews the route.
        let Member { route, probe, .. } = &mut self.all[member];
        if probe.is_none() && route.renew(next, now) && member == self.current {
            self.confirmed_at = None;
            self.recheck.due_at = 0;
        }
    }

    /// Records which member has shown a quorum on the current route. A check that lacks a permission does not tell.
    pub(super) fn identify(&mut self, incoming: &Incoming) {
        if let Incoming::Response(response) = incoming {
            self.member_id = response.header().member_id;
        }
    }

    /// Returns whether the checks of the current route may miss this member, which has a watch on it.
    pub(super) fn may_miss(&mut self, member_id: u64) -> bool {
        let is_other = member_id != 0 && member_id != self.member_id;
        self.is_balanced |= is_other && self.member_id != 0;
        is_other && self.is_balanced
    }

    pub(super) fn record_response_time(&mut self, elapsed_ms: u64) {
        self.round_trip_ms = self.round_trip_ms.min(elapsed_ms);
    }

    /// Extends a wait by so many round trips. The handshakes of a new connection take two.
    pub(super) fn with_round_trips(&self, wait_ms: u64, count: u64) -> u64 {
        wait_ms + count * self.round_trip_ms.min(MAX_ROUND_TRIP_MS)
    }

    /// Over HTTP/1, the current member's probe may need a new connection while another's does not.
    fn head_start_until(&self, now: u64) -> u64 {
        let count = if self.route(self.current).is_grpc { 1 } else { 2 };
        now.saturating_add(self.with_round_trips(HEAD_START_MS, count))
    }

    /// Makes the next request wait for a check.
    pub(super) fn distrust(&mut self) {
        self.confirmed_at = None;
    }

    /// Restarts the current member's head start, because its probe waits behind the responses that it is sending.
    pub(super) fn extend_head_start(&mut self, now: u64) {
        let widen_at = self.head_start_until(now);
        if let Some(search) = self
            .search
            .as_mut()
            .filter(|it| (it.first, it.width) == (self.current, 1))
        {
            search.widen_at = widen_at;
        }
    }

    pub(super) fn route(&self, member: usize) -> &Route {
        &self.all[member].route
    }

    /// Returns the member and the generation that get new requests.
    pub(super) fn target(&self) -> (usize, u32) {
        (self.current, self.route(self.current).generation)
    }

    pub(super) fn is_searching(&self) -> bool {
        self.search.is_some()
    }

    pub(super) fn confirmed_at(&self) -> Option<u64> {
        self.confirmed_at
    }

    pub(super) fn in_flight(&mut self, member: usize) -> &mut u32 {
        &mut self.all[member].in_flight
    }

    /// Returns the deadline of a member's probe. Another probe's answer may show meanwhile that the link is slow.
    fn deadline(&self, member: &Member) -> Option<u64> {
        let timeout_ms = self.with_round_trips(PROBE_TIMEOUT_MS << member.timeouts.min(2), 2);
        member.probe.map(|_| member.probed_at.saturating_add(timeout_ms))
    }

    pub(super) fn next_tick_ms(&self) -> Option<u64> {
        let deadlines = self.all.iter().filter_map(|member| self.deadline(member));
        let idle = self.searched().map(|index| &self.all[index]);
        let retries = idle.filter_map(|member| member.probe.is_none().then_some(member.retry_at));
        let widening = self.search.filter(|search| search.width < self.count);
        deadlines
            .chain(retries.filter(|at| *at < u64::MAX))
            .chain(widening.map(|search| search.widen_at))
            .chain(self.first_contact_deadline())
            .min()
    }

    /// Returns the indices of the members that the search covers. A fallback in use is first probed alone.
    fn searched(&self) -> impl Iterator<Item = usize> + use<> {
        let (first, width) = self.search.map_or((0, 0), |search| (search.first, search.width));
        let (count, end) = (self.count, self.all.len());
        let skipped = if width == 1 { self.grpc_of(self.current) } else { None };
        let members = (first..first + width).flat_map(move |index| (index % count..end).step_by(count));
        members.filter(move |index| Some(*index) != skipped)
    }

    /// Returns the error of a member's last probe and any advice, unless that succeeded and no other is in flight.
    fn cause(&self, member: usize) -> Option<(&str, &'static str)> {
        let member = self.all.get(member)?;
        match &member.last_error {
            None => member.probe.map(|_| (NO_RESPONSE, "")),
            Some(ProbeError::BrokeAtStart(cause)) => Some((cause, member.route.hint())),
            Some(error) => Some((error.cause(), "")),
        }
    }

    fn widen_search(&mut self, now: u64) {
        if let Some(search) = &mut self.search {
            search.width = self.count.min(search.width + 1);
            search.widen_at = now.saturating_add(HEAD_START_MS);
        }
    }
}

impl ClusterClient {
    /// Starts a search with the current member, unless one is running.
    pub(super) fn check_member(&mut self) {
        self.start_search(self.members.current);
    }

    fn start_search(&mut self, first: usize) {
        if self.members.search.is_none() {
            for (index, member) in self.members.all.iter_mut().enumerate() {
                member.failures = 0;
                member.is_rejected = false;
                member.is_unreachable = false;
                if index < self.members.count || index == self.members.current {
                    member.retry_at = 0;
                }
            }
            self.members.search = Some(Search {
                first,
                width: 1,
                widen_at: self.members.head_start_until(self.now),
                started_at: self.now,
                deadline: self.now.saturating_add(self.config.timeout_ms),
            });
        }
    }

    /// Records that a request to `member` failed. After a repeated failure, the search prefers the other members,
    /// because this one may pass its probes and still be unable to serve the request.
    pub(super) fn member_failed(&mut self, member: usize, is_repeated: bool) {
        if member == self.members.current {
            self.members.confirmed_at = None;
            self.start_search(member + usize::from(is_repeated));
        }
    }

    /// Records that `member` has served a request that needs a quorum.
    pub(super) fn member_confirmed(&mut self, member: usize) {
        if member == self.members.current {
            self.members.confirmed_at = Some(self.now);
            self.members.search = None;
        }
    }

    pub(super) fn send_probes(&mut self) {
        if self.members.search.is_some_and(|search| search.widen_at <= self.now) {
            self.members.widen_search(self.now);
        }
        if let Some(grpc) = self.members.grpc_of(self.members.current)
            && self.members.all[grpc].probe.is_none()
            && self.members.recheck.due_at <= self.now
        {
            self.send_probe(grpc);
        }
        for index in self.members.searched() {
            let member = &self.members.all[index];
            if member.probe.is_none() && member.retry_at <= self.now {
                self.send_probe(index);
            }
        }
    }

    fn send_probe(&mut self, index: usize) {
        let stream = self.next_id();
        // Most of a call's timeout must be left for the gateway.
        let latest = self.now.saturating_add(self.config.timeout_ms / 4);
        let fallback_at = self.members.head_start_until(self.now).min(latest);
        self.members.allow_fallback(index, fallback_at);
        let is_upgrade = self.members.is_upgrade(index);
        let member = &mut self.members.all[index];
        member.probe = Some(stream);
        member.probed_at = self.now;
        let mut attempt = member.route.attempt(stream, probe(), true);
        // An unanswered probe would put the token in doubt.
        if !is_upgrade {
            attempt.token = self.login.lend(stream);
        }
        if member.route.tracks_connection(&attempt.message) {
            self.connections.assign(&mut attempt, &member.route);
        }
        self.open_stream(Stream::Probe(index), attempt);
    }

    /// Ends the search and aborts the probes, because no request needs a member. One that may end a fallback stays,
    /// because each call over JSON may be over sooner than gRPC's handshake.
    pub(super) fn stop_probing(&mut self) {
        let was_searching = self.members.search.take().is_some();
        for index in 0..self.members.all.len() {
            let stays = self.phase == Phase::Open && self.members.is_upgrade(index);
            if !stays && let Some(stream) = self.members.all[index].probe.take() {
                self.abort_stream(stream);
                // Callers with short timeouts would otherwise stay on a dead connection, or a silent protocol.
                if was_searching {
                    self.members.renew(index, self.now);
                    self.members.spend_credit(index, self.now);
                }
            }
        }
    }

    /// Lists the members whose last probe failed or is unanswered, each with the cause.
    pub(super) fn describe_members(&self) -> String {
        let causes = (0..self.config.endpoints.len()).filter_map(|index| {
            let fallback = index + self.members.count;
            let cause = match (self.members.cause(index)?, self.members.cause(fallback)) {
                (_, None) if fallback == self.members.current => return None,
                ((grpc, grpc_hint), Some((json, hint))) if json != grpc => {
                    format!("over gRPC, {grpc}{grpc_hint}; over JSON, {json}{hint}")
                }
                (_, Some((cause, hint))) | ((cause, hint), None) => format!("{cause}{hint}"),
            };
            Some(self.describe(index, &cause))
        });
        causes.collect::<Vec<_>>().join("; ")
    }

    pub(super) fn describe(&self, member: usize, cause: &str) -> String {
        let endpoint = self.endpoint_of(member);
        endpoint.map_or_else(|| cause.to_string(), |endpoint| format!("{endpoint}: {cause}"))
    }

    fn endpoint_of(&self, member: usize) -> Option<&str> {
        let index = self.members.route(member).endpoint as usize;
        self.config.endpoints.get(index).map(String::as_str)
    }
}

pub(super) fn probe() -> Message {
    Message::Request(Request::Range(RangeRequest {
        key: b"health".into(),
        count_only: true,
        ..RangeRequest::default()
    }))
}

/// Returns whether a result would pass a probe.
pub(super) fn shows_health(incoming: &Incoming) -> bool {
    match incoming {
        Incoming::Status { code, message } => {
            let error = api::Error::from_grpc(*code, message);
            error == api::Error::PermissionDenied || error.class() == ErrorClass::NeedsToken
        }
        other => matches!(other, Incoming::Response(_) | Incoming::Raw(_) | Incoming::Token(_)),
    }
}
