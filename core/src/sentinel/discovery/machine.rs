//! The [`Discovery`] state machine: requests, server probes, and the connections handed to the caller.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;

use super::super::{Address, LinkId, Millis};
use super::config::{Config, Stale};
use super::error::{Error, Failure};
use super::listen::Listening;
use super::output::{InvalidReason, NodeRole, Output, Purpose, RequestId, Skipped, Trace};
use super::promotions::Promotions;
use super::replies::{self, Instance, Role};
use super::review::Review;
use super::round::{Round, Rounds};
use super::selection::{self, Candidate, ReadPreference, RoundRobin};
use crate::added::Added;
use crate::cluster::Redirect;
use crate::random::Random;
use crate::resp::{Bytes, Value};

/// A state machine that finds the primary and its replicas through sentinels. See the [module](super) for the contract.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Discovery {
    pub(super) config: Config,
    pub(super) random: Random,
    pub(super) now: Millis,
    pub(super) links: BTreeMap<LinkId, Link>,
    next_link: LinkId,
    pub(super) requests: Vec<Request>,
    next_request: RequestId,
    pub(super) rounds: Rounds,
    pub(super) listening: Listening,
    /// The last server that confirmed that it is the primary.
    pub(super) primary: Option<Address>,
    /// The time of the last lookup of the primary.
    checked_at: Millis,
    /// The round-robin state for requests that prefer replicas, and for `ReadPreference::Any`.
    #[cfg_attr(feature = "serde", serde(rename = "replica_turns"))]
    replica_balancer: RoundRobin,
    #[cfg_attr(feature = "serde", serde(rename = "any_turns"))]
    any_balancer: RoundRobin,
    #[cfg_attr(feature = "serde", serde(rename = "out"))]
    outputs: VecDeque<Output>,
    /// The offset at which the round-robin starts.
    #[cfg_attr(feature = "serde", serde(default))]
    #[cfg_attr(feature = "serde", serde(rename = "first_turn"))]
    start_offset: Added<u32, 4>,
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) review: Added<Review, 5>,
    #[cfg_attr(feature = "serde", serde(skip))]
    pub(super) promotions: Promotions,
}

/// The current use of a connection.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) enum Link {
    /// The current round's queries to a sentinel.
    Ask,
    /// A subscription.
    Listen,
    /// A role check of a candidate server for this request.
    Probe(RequestId),
    /// A verified connection that the caller owns.
    #[cfg_attr(feature = "serde", serde(rename = "Handed"))]
    HandedOut {
        address: Address,
        role: NodeRole,
        preference: ReadPreference,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Request {
    id: RequestId,
    pub(super) preference: ReadPreference,
    /// Whether this is an internal request that checks if the primary has changed.
    is_check: bool,
    give_up_at: Option<Millis>,
    probe: Option<Probe>,
    /// The most recent failure.
    failure: Option<Failure>,
}

impl Request {
    /// Returns whether the request is waiting for a sentinel's answer.
    pub(super) fn is_waiting(&self) -> bool {
        self.probe.is_none()
    }
}

/// An attempt to connect to a candidate server and verify its role.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Probe {
    link: LinkId,
    candidate: Candidate,
    give_up_at: Millis,
    #[cfg_attr(feature = "serde", serde(rename = "asked"))]
    sent: Sent,
    /// The remaining candidates, in order.
    rest: VecDeque<Candidate>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
enum Sent {
    Nothing,
    Role,
    Info,
}

impl Discovery {
    /// Creates a discovery that initially knows only the sentinels in `config`.
    ///
    /// # Errors
    /// [`Error::Config`] for an invalid setting.
    pub fn new(config: Config) -> Result<Self, Error> {
        config.check().map_err(|reason| Error::Config(reason.into()))?;
        Ok(Self {
            random: Random::new(config.seed),
            now: 0,
            links: BTreeMap::new(),
            next_link: 1,
            requests: Vec::new(),
            next_request: 1,
            rounds: Rounds::new(&config),
            listening: Listening::default(),
            primary: None,
            checked_at: 0,
            replica_balancer: RoundRobin::default(),
            any_balancer: RoundRobin::default(),
            start_offset: Added(0),
            review: Added::default(),
            promotions: Default::default(),
            outputs: VecDeque::new(),
            config,
        })
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// Appends all available outputs to `into`, like calling [`poll`](Self::poll) in a loop.
    pub fn drain(&mut self, into: &mut Vec<Output>) {
        into.extend(self.outputs.drain(..));
    }

    // ---- inputs

    /// Requests a connection to a server that matches `preference`. The request completes with [`Output::Resolved`] or
    /// [`Output::Failed`].
    ///
    /// # Errors
    /// [`Error::TooManyRequests`] if [`Config::max_requests`] requests are already pending.
    pub fn request(&mut self, preference: ReadPreference, now: Millis) -> Result<RequestId, Error> {
        if self.requests.len() >= self.config.max_requests {
            return Err(Error::TooManyRequests(self.requests.len()));
        }
        self.now = now;
        let id = self.add_request(preference, false);
        self.advance();
        Ok(id)
    }

    /// Sets the offset at which the round-robin starts, so that clients do not all pick the same replica first.
    #[cfg(feature = "client")]
    pub(crate) fn set_first_turn(&mut self, turn: u32) {
        *self.start_offset = turn;
    }

    /// Cancels a pending request.
    ///
    /// # Errors
    /// [`Error::UnknownRequest`] if the request is unknown or already complete.
    pub fn cancel(&mut self, request: RequestId, now: Millis) -> Result<(), Error> {
        let at = self.request_at(request).ok_or(Error::UnknownRequest(request))?;
        self.now = now;
        self.drop_probe(at);
        self.requests.remove(at);
        self.advance();
        Ok(())
    }

    /// Call this when a connection is established and its handshake is complete.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the link is not open.
    pub fn connected(&mut self, link: LinkId, now: Millis) -> Result<(), Error> {
        let kind = self.links.get(&link).ok_or(Error::UnknownLink(link))?.clone();
        self.now = now;
        match kind {
            Link::Ask => self.round_connected(link),
            Link::Listen => self.listen_connected(link),
            Link::Probe(request) => self.ask_role(request),
            Link::HandedOut { .. } => {}
        }
        self.advance();
        Ok(())
    }

    /// Call this when a connection is lost or could not be established, including one that was handed to the caller.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the connection has been closed in the meantime.
    pub fn disconnected(&mut self, link: LinkId, now: Millis) -> Result<(), Error> {
        let kind = self.links.remove(&link).ok_or(Error::UnknownLink(link))?;
        self.now = now;
        match kind {
            Link::Ask => self.end_ask(link, Some(Skipped::Silent)),
            Link::Listen => self.listen_lost(link),
            Link::Probe(request) => self.probe_unreachable(request),
            Link::HandedOut { .. } => {}
        }
        self.advance();
        Ok(())
    }

    /// Processes a reply or a push. Pass in everything received on a link, unless the link was handed to the caller.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the link is not open, [`Error::UnexpectedReply`] if it has no pending command.
    pub fn reply(&mut self, link: LinkId, reply: &Value, now: Millis) -> Result<(), Error> {
        let kind = self.links.get(&link).ok_or(Error::UnknownLink(link))?.clone();
        match kind {
            Link::Ask => self.round_reply(link, reply, now)?,
            Link::Listen => {
                self.now = now;
                self.promotions.record_reply(reply);
                if let Some((channel, payload)) = replies::published(reply) {
                    self.handle_message(link, channel, payload);
                }
            }
            Link::Probe(request) => self.probe_reply(request, link, reply, now)?,
            Link::HandedOut { .. } => return Err(Error::UnexpectedReply(link)),
        }
        self.advance();
        Ok(())
    }

    /// Returns whether replies on this link belong to the discovery and not to the caller.
    pub(crate) fn reads_from(&self, link: LinkId) -> bool {
        self.links
            .get(&link)
            .is_some_and(|kind| !matches!(kind, Link::HandedOut { .. }))
    }

    /// Processes a Pub/Sub message, for drivers that decode such messages themselves.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the link is not an open subscription.
    pub fn message(&mut self, link: LinkId, channel: &str, payload: &[u8], now: Millis) -> Result<(), Error> {
        if self.links.get(&link) != Some(&Link::Listen) {
            return Err(Error::UnknownLink(link));
        }
        self.now = now;
        self.handle_message(link, channel, payload);
        self.advance();
        Ok(())
    }

    /// Reports an error reply on a connection that was handed to the caller. Returns whether the error makes the
    /// connection unusable. If so, [`Output::Invalidate`] is emitted for it and for all others to that server in the
    /// same role.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the link is not an open connection that was handed to the caller.
    pub fn refused(&mut self, link: LinkId, error: &[u8], now: Millis) -> Result<bool, Error> {
        let Some(Link::HandedOut { address, role, .. }) = self.links.get(&link).cloned() else {
            return Err(Error::UnknownLink(link));
        };
        self.now = now;
        let is_invalid = Redirect::parse(error).is_some_and(|error| match role {
            NodeRole::Primary => error.is_replica_error(),
            NodeRole::Replica => error.prevents_reads(),
        });
        if is_invalid {
            self.invalidate(InvalidReason::Refused, |other, as_role, _| {
                other.same(&address) && as_role == role
            });
            self.check_primary();
        }
        self.advance();
        Ok(is_invalid)
    }

    /// Runs the timers. Call this at [`next_tick_ms`](Self::next_tick_ms) with the current time in milliseconds.
    pub fn tick(&mut self, now: Millis) {
        self.now = now;
        self.expire();
        self.advance();
    }

    // ---- queries

    /// Returns the announced address of the last server that confirmed that it is the primary. It may be outdated: use
    /// [`request`](Self::request) to connect.
    pub fn primary(&self) -> Option<&Address> {
        self.primary.as_ref()
    }

    /// Returns the known sentinels, first the one whose answer was last followed.
    pub fn sentinels(&self) -> &[Address] {
        &self.rounds.sentinels
    }

    /// Returns the ID, address and role of each open connection that was handed to the caller.
    pub fn handed_out(&self) -> impl Iterator<Item = (LinkId, &Address, NodeRole)> {
        self.links.iter().filter_map(|(&link, kind)| match kind {
            Link::HandedOut { address, role, .. } => Some((link, address, *role)),
            _ => None,
        })
    }

    /// Returns the time at which to call [`tick`](Self::tick) next, or `None` if no timer is pending.
    pub fn next_tick_ms(&self) -> Option<Millis> {
        let requests = self.requests.iter().filter(|request| !request.is_check);
        let requests = requests.filter(|request| !self.has_round_left(request));
        let give_up = requests.filter_map(|request| request.give_up_at);
        let probes = self.requests.iter().filter_map(|request| request.probe.as_ref());
        let probes = probes.map(|probe| probe.give_up_at);
        let round = self.rounds.next_tick(self.requests.iter().any(Request::is_waiting));
        let listening = self.listening.next_tick();
        give_up
            .chain(probes)
            .chain(round)
            .chain(listening)
            .chain(self.promotions.failover.as_ref().map(|(_, until)| *until))
            .chain(self.next_check())
            .min()
    }

    /// Returns the settings.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Returns a hash of the discovery's state. It is the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }

    // ---- steps that follow every input

    fn advance(&mut self) {
        self.advance_round();
        if self.next_check().is_some_and(|at| self.now >= at) {
            self.check_primary();
        }
        self.start_round_if_due();
        self.listen_if_due();
    }

    fn expire(&mut self) {
        self.expire_round();
        self.expire_listeners();
        self.promotions.failover.take_if(|(_, until)| *until <= self.now);
        let now = self.now;
        let late = |request: &Request| request.probe.as_ref().is_some_and(|probe| now >= probe.give_up_at);
        let late: Vec<RequestId> = self
            .requests
            .iter()
            .filter(|request| late(request))
            .map(|request| request.id)
            .collect();
        for id in late {
            if let Some(at) = self.request_at(id) {
                let link = self.requests[at].probe.as_ref().map(|probe| probe.link);
                self.close(link);
                self.probe_unreachable(id);
            }
        }
        let is_expired = |request: &Request| request.give_up_at.is_some_and(|at| now >= at);
        // A request with a timeout of 0 does not expire until it has had its one round.
        while let Some(at) = self
            .requests
            .iter()
            .position(|request| is_expired(request) && !self.has_round_left(request))
        {
            self.fail_request(at);
        }
    }

    /// Returns whether a request with a timeout of 0 is still entitled to its one round and to the servers reported in
    /// it. If another request's round has just failed, its own round has yet to start.
    fn has_round_left(&self, request: &Request) -> bool {
        let in_progress = self.rounds.current.is_some() || !request.is_waiting();
        self.config.give_up_after_ms == Some(0) && (in_progress || request.failure.is_none())
    }

    // ---- requests

    fn add_request(&mut self, preference: ReadPreference, is_check: bool) -> RequestId {
        let id = self.next_request;
        self.next_request += 1;
        let give_up_after = self.config.give_up_after_ms;
        self.requests.push(Request {
            id,
            preference,
            is_check,
            give_up_at: give_up_after.map(|after| self.now.saturating_add(after)),
            probe: None,
            failure: None,
        });
        id
    }

    /// Returns the reason why the latest attempt for a pending request failed.
    #[cfg(feature = "client")]
    pub(crate) fn failure_of(&self, id: RequestId) -> Option<&Failure> {
        self.requests[self.request_at(id)?].failure.as_ref()
    }

    fn request_at(&self, id: RequestId) -> Option<usize> {
        self.requests.iter().position(|request| request.id == id)
    }

    fn fail_request(&mut self, at: usize) {
        self.drop_probe(at);
        let request = self.requests.remove(at);
        if !request.is_check {
            let failure = request.failure.unwrap_or(Failure::TimedOut);
            self.push(Output::Failed {
                request: request.id,
                failure,
            });
        }
    }

    /// Records a failed round in every request that is waiting for a sentinel.
    pub(super) fn round_failed(&mut self, failure: &Failure, again_in_ms: Millis) {
        self.trace(|| Trace::RoundFailed {
            failure: failure.clone(),
            again_in_ms,
        });
        for request in self.requests.iter_mut().filter(|request| request.is_waiting()) {
            request.failure = Some(failure.clone());
        }
        self.fail_single_round_requests();
    }

    /// Fails the single-round requests that would need a retry.
    fn fail_single_round_requests(&mut self) {
        while self.config.give_up_after_ms == Some(0) && self.rounds.current.is_none() {
            let needs_retry = |request: &Request| request.is_waiting() && request.failure.is_some();
            let Some(at) = self.requests.iter().position(needs_retry) else {
                return;
            };
            self.fail_request(at);
        }
    }

    /// Handles a sentinel's answer by starting to probe candidates for each waiting request.
    pub(super) fn round_answered(&mut self, round: &Round, primary: &Address, replicas: Option<&[Instance]>) {
        self.checked_at = self.now;
        if let Some(replicas) = replicas {
            self.review_readers(primary, replicas);
        }
        let waiting: Vec<RequestId> = self
            .requests
            .iter()
            .filter(|request| request.is_waiting())
            .map(|request| request.id)
            .collect();
        for id in waiting {
            let Some(at) = self.request_at(id) else { continue };
            let preference = self.requests[at].preference;
            if self.requests[at].is_check && self.primary.as_ref().is_some_and(|known| known.same(primary)) {
                self.requests.remove(at);
                self.rounds.succeeded();
                let address = primary.clone();
                self.trace(|| Trace::PrimaryUnchanged { address });
                continue;
            }
            if preference.wants_replicas() && replicas.is_none() {
                if round.asks_replicas() {
                    self.requests[at].failure = Some(Failure::NoReplica { known: 0 });
                }
                // The request arrived after the round started. The next round queries the replicas too.
                continue;
            }
            let replicas = replicas.unwrap_or_default();
            let balancer = match preference {
                ReadPreference::Any => &mut self.any_balancer,
                _ => &mut self.replica_balancer,
            };
            let mut order = selection::candidates(
                &self.config,
                balancer,
                *self.start_offset,
                preference,
                primary,
                replicas,
            );
            order.sort_by_key(|candidate| self.promotions.is_avoided(&candidate.address, self.now));
            if order.is_empty() {
                self.requests[at].failure = Some(Failure::NoReplica { known: replicas.len() });
            }
            self.probe_next(id, order.into());
        }
        self.fail_single_round_requests();
    }

    // ---- probes

    fn probe_next(&mut self, id: RequestId, mut rest: VecDeque<Candidate>) {
        let Some(at) = self.request_at(id) else { return };
        let Some(candidate) = rest.pop_front() else {
            let preference = self.requests[at].preference;
            self.requests[at].probe = None;
            self.promotions.expect(self.now);
            // A single-round request must still try the remaining sentinels.
            if self.rounds.distrust_answer() && self.config.give_up_after_ms == Some(0) {
                self.start_round_if_due();
                return;
            }
            let again_in_ms = self.rounds.back_off(&self.config, &mut self.random, self.now);
            self.trace(|| Trace::NoneFit {
                preference,
                again_in_ms,
            });
            self.fail_single_round_requests();
            return;
        };
        let address = self.config.map_address(&candidate.address);
        let link = self.open(Link::Probe(id), address, Purpose::Node);
        self.requests[at].probe = Some(Probe {
            link,
            candidate,
            give_up_at: self.now.saturating_add(self.config.node_timeout_ms),
            sent: Sent::Nothing,
            rest,
        });
    }

    fn ask_role(&mut self, request: RequestId) {
        let at = self.request_at(request);
        if let Some(probe) = at.and_then(|at| self.requests[at].probe.as_mut())
            && probe.sent == Sent::Nothing
        {
            probe.sent = Sent::Role;
            let link = probe.link;
            self.send(link, &["ROLE"]);
        }
    }

    fn probe_reply(&mut self, request: RequestId, link: LinkId, reply: &Value, now: Millis) -> Result<(), Error> {
        let at = self.request_at(request);
        let Some(probe) = at.and_then(|at| self.requests[at].probe.as_mut()) else {
            return Err(Error::UnknownLink(link));
        };
        let role = match probe.sent {
            Sent::Nothing => return Err(Error::UnexpectedReply(link)),
            Sent::Role => replies::role(reply),
            Sent::Info => Some(replies::role_of_info(reply)),
        };
        self.now = now;
        match role {
            None => {
                probe.sent = Sent::Info;
                self.send(link, &["INFO", "replication"]);
            }
            Some(role) => self.probe_answered(request, role),
        }
        Ok(())
    }

    fn probe_answered(&mut self, request: RequestId, role: Role) {
        let Some(at) = self.request_at(request) else { return };
        let Some(probe) = self.requests[at].probe.clone() else {
            return;
        };
        let Probe { candidate, .. } = &probe;
        let lost_primary = role == Role::Replica { link_up: false } && candidate.role == NodeRole::Replica;
        let is_match = match &role {
            Role::Primary => candidate.role == NodeRole::Primary,
            Role::Replica { link_up } => candidate.role == NodeRole::Replica && (*link_up || candidate.stale),
            Role::Other(_) => false,
        };
        if is_match {
            self.resolved(at, &probe);
            return;
        }
        let failure = Failure::WrongRole {
            address: candidate.address.clone(),
            expected: candidate.role.as_str().into(),
            found: match role {
                Role::Primary => "primary".into(),
                Role::Replica { link_up: true } => "replica".into(),
                Role::Replica { link_up: false } => "replica without its primary".into(),
                Role::Other(other) => other,
            },
        };
        self.close(Some(probe.link));
        let mut rest = probe.rest.clone();
        if lost_primary && self.config.stale == Stale::LastResort {
            // It lost its primary after the sentinel last checked it.
            rest.push_back(Candidate {
                stale: true,
                ..candidate.clone()
            });
        }
        self.skip_node(request, candidate, failure, rest);
    }

    fn skip_node(&mut self, request: RequestId, candidate: &Candidate, failure: Failure, rest: VecDeque<Candidate>) {
        let address = candidate.address.clone();
        self.trace(|| Trace::NodeSkipped {
            address,
            failure: failure.clone(),
        });
        if let Some(at) = self.request_at(request) {
            self.requests[at].failure = Some(failure);
        }
        self.probe_next(request, rest);
    }

    fn probe_unreachable(&mut self, request: RequestId) {
        let Some(at) = self.request_at(request) else { return };
        if let Some(probe) = self.requests[at].probe.take() {
            let address = probe.candidate.address.clone();
            self.skip_node(
                request,
                &probe.candidate,
                Failure::NodeUnreachable { address },
                probe.rest,
            );
        }
    }

    /// Gives up the probes of other primaries than `address`. Returns whether that one is being probed.
    pub(super) fn probe_only(&mut self, address: &Address) -> bool {
        let mut is_probed = false;
        for at in 0..self.requests.len() {
            let candidate = self.requests[at].probe.as_ref().map(|probe| &probe.candidate);
            match candidate.filter(|candidate| candidate.role == NodeRole::Primary) {
                Some(candidate) if candidate.address.same(address) => is_probed = true,
                Some(_) => self.drop_probe(at),
                None => {}
            }
        }
        is_probed
    }

    fn drop_probe(&mut self, at: usize) {
        let link = self.requests[at].probe.take().map(|probe| probe.link);
        self.close(link);
    }

    fn resolved(&mut self, at: usize, probe: &Probe) {
        let request = self.requests.remove(at);
        let (link, address, role) = (probe.link, probe.candidate.address.clone(), probe.candidate.role);
        self.rounds.succeeded();
        if role == NodeRole::Primary {
            self.set_primary(&address);
        }
        if request.is_check {
            self.close(Some(link));
            return;
        }
        let preference = request.preference;
        self.links.insert(
            link,
            Link::HandedOut {
                address: address.clone(),
                role,
                preference,
            },
        );
        self.push(Output::Resolved {
            request: request.id,
            link,
            address,
            role,
        });
    }

    // ---- primary changes

    /// Records a confirmed primary. If it has changed, invalidates the connections whose server now has the wrong role.
    fn set_primary(&mut self, address: &Address) {
        if self.primary.as_ref().is_some_and(|known| known.same(address)) {
            return;
        }
        let from = self.primary.replace(address.clone());
        self.promotions.failover.take_if(|(failing, _)| !failing.same(address));
        let to = address.clone();
        self.push(Output::PrimaryChanged { from, to });
        let address = address.clone();
        self.invalidate(InvalidReason::PrimaryMoved, |other, role, _| {
            role == NodeRole::Primary && !other.same(&address)
        });
        self.invalidate(InvalidReason::Promoted, |other, role, preference| {
            role == NodeRole::Replica && other.same(&address) && preference != ReadPreference::Any
        });
    }

    pub(super) fn invalidate(
        &mut self,
        reason: InvalidReason,
        is_invalid: impl Fn(&Address, NodeRole, ReadPreference) -> bool,
    ) {
        let affected = |(&link, kind): (&LinkId, &Link)| match kind {
            Link::HandedOut {
                address,
                role,
                preference,
            } if is_invalid(address, *role, *preference) => Some(link),
            _ => None,
        };
        let links: Vec<LinkId> = self.links.iter().filter_map(affected).collect();
        for link in links {
            self.links.remove(&link);
            self.push(Output::Invalidate { link, reason });
        }
    }

    /// Returns the time of the next periodic check of the primary.
    fn next_check(&self) -> Option<Millis> {
        let every = self.promotions.check_every_ms().or(self.config.check_every_ms)?;
        let handed = self.handed_out().next().is_some();
        let checks = self.requests.iter().any(|request| request.is_check);
        (handed && !checks).then(|| self.checked_at.saturating_add(every))
    }

    /// Checks whether the primary has changed, unless the last answer is still good.
    #[cfg(feature = "client")]
    pub(crate) fn check(&mut self, now: Millis) {
        self.now = now;
        self.promotions.expect(now);
        if now.saturating_sub(self.checked_at) >= self.answer_lifetime_ms().into() {
            self.check_primary();
        }
        self.advance();
    }

    /// Starts a check of whether the primary has changed, unless one is in progress.
    pub(super) fn check_primary(&mut self) {
        self.checked_at = self.now;
        if !self.requests.iter().any(|request| request.is_check) {
            self.add_request(ReadPreference::Primary, true);
        }
    }

    // ---- helpers for the other modules

    pub(super) fn open(&mut self, kind: Link, address: Address, purpose: Purpose) -> LinkId {
        let link = self.next_link;
        self.next_link += 1;
        self.links.insert(link, kind);
        self.push(Output::Connect { link, address, purpose });
        link
    }

    pub(super) fn close(&mut self, link: Option<LinkId>) {
        if let Some(link) = link.filter(|link| self.links.remove(link).is_some()) {
            self.push(Output::Close { link });
        }
    }

    pub(super) fn send(&mut self, link: LinkId, argv: &[&str]) {
        let argv = argv.iter().map(|&arg| Bytes::from(arg)).collect();
        self.push(Output::Send { link, argv });
    }

    pub(super) fn push(&mut self, output: Output) {
        self.outputs.push_back(output);
    }

    pub(super) fn trace(&mut self, event: impl FnOnce() -> Trace) {
        if self.config.trace {
            self.outputs.push_back(Output::Trace(event()));
        }
    }
}
