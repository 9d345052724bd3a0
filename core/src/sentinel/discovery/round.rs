//! Rounds: querying the sentinels in order until one gives a usable answer.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::super::{Address, LinkId, Millis};
use super::config::Config;
use super::error::{Error, Failure};
use super::machine::{Discovery, Link};
use super::output::{Purpose, Skipped, Trace};
use super::replies::{self, AddressReply, Instance};
use crate::added::{Added, Discarded};
use crate::random::Random;
use crate::resp::Value;

/// The maximum number of learned sentinels to keep although the last answer omitted them or reported them as down. That
/// answer may come from a partitioned sentinel, so some must be kept, but each dead one costs a timeout.
const MAX_UNCONFIRMED_SENTINELS: usize = 4;

/// The known sentinels and the schedule of rounds.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Rounds {
    /// The sentinels in query order. The last one to answer comes first.
    pub(super) sentinels: Vec<Address>,
    pub(super) current: Option<Round>,
    /// The earliest start of the next round.
    next_at: Option<Millis>,
    /// The number of consecutive failed rounds.
    failed: u32,
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) trust: Added<Trust, 4>,
}

/// Tracks whether the sentinels' answers led to usable servers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Trust {
    /// Whether the servers reported by the first sentinel are still being probed.
    is_answer_untested: bool,
    /// The number of consecutive answers that led to no usable server.
    #[cfg_attr(feature = "serde", serde(rename = "misleading"))]
    unusable_answers: usize,
    /// Stored states have a switch here.
    #[cfg_attr(feature = "serde", serde(rename = "has_legacy_rules"))]
    unused: Discarded,
}

/// A round in progress.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Round {
    /// The sentinels left to query, the current one first.
    order: VecDeque<Address>,
    tried: usize,
    pub(super) link: LinkId,
    give_up_at: Millis,
    #[cfg_attr(feature = "serde", serde(rename = "questions"))]
    queries: Vec<Query>,
    /// The queries awaiting a reply.
    #[cfg_attr(feature = "serde", serde(rename = "open"))]
    pending: VecDeque<Query>,
    primary: Option<Address>,
    others: Option<Vec<Address>>,
    #[cfg_attr(feature = "serde", serde(rename = "living_others"))]
    live_others: usize,
    replicas: Option<Vec<Instance>>,
    /// The number of sentinels that did not know the master name.
    unknown: usize,
    most_others: Option<usize>,
    refused: Option<(Address, alloc::string::String)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
enum Query {
    Address,
    Sentinels,
    Replicas,
    /// The older name of `REPLICAS`, the only one that sentinels before Redis 5 and some proxies support.
    Slaves,
}

impl Query {
    fn word(self) -> &'static str {
        match self {
            Self::Address => "GET-MASTER-ADDR-BY-NAME",
            Self::Sentinels => "SENTINELS",
            Self::Replicas => "REPLICAS",
            Self::Slaves => "SLAVES",
        }
    }
}

impl Rounds {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            sentinels: config.sentinels.clone(),
            current: None,
            next_at: None,
            failed: 0,
            trust: Added::default(),
        }
    }

    pub(super) fn next_tick(&self, waiting: bool) -> Option<Millis> {
        match &self.current {
            Some(round) => Some(round.give_up_at),
            None => self.next_at.filter(|_| waiting),
        }
    }

    /// Delays the next round with exponential backoff and jitter. Returns the delay in milliseconds.
    pub(super) fn back_off(&mut self, config: &Config, random: &mut Random, now: Millis) -> Millis {
        let doubled = config.backoff_ms.saturating_mul(1 << self.failed.min(20));
        let wait = doubled.min(config.max_backoff_ms).max(config.backoff_ms);
        // The value is positive, so the casts are lossless.
        let jitter = random.below((wait / 4 + 1) as u64) as Millis;
        self.failed = self.failed.saturating_add(1);
        let wait = wait.saturating_add(jitter);
        self.next_at = Some(now.saturating_add(wait));
        wait
    }

    pub(super) fn succeeded(&mut self) {
        self.failed = 0;
        self.next_at = None;
        (self.trust.is_answer_untested, self.trust.unusable_answers) = (false, 0);
    }

    /// Moves the last sentinel that answered to the back, since its servers were unusable. Returns whether some
    /// sentinels have not been tried yet.
    pub(super) fn distrust_answer(&mut self) -> bool {
        if core::mem::take(&mut self.trust.is_answer_untested) {
            self.sentinels.rotate_left(1);
            self.trust.unusable_answers = (self.trust.unusable_answers + 1) % self.sentinels.len();
        }
        self.trust.unusable_answers > 0
    }

    pub(super) fn put_first(&mut self, sentinel: &Address) {
        if let Some(at) = self.sentinels.iter().position(|known| known.same(sentinel)) {
            self.sentinels[..=at].rotate_right(1);
        }
    }
}

impl Round {
    pub(super) fn asks_replicas(&self) -> bool {
        self.queries.contains(&Query::Replicas)
    }

    fn failure(self, config: &Config) -> Failure {
        // Report the most informative failure.
        if self.unknown > 0 {
            Failure::NoSuchMaster {
                name: config.name.clone(),
                answered: self.unknown,
                tried: self.tried,
            }
        } else if let Some(found) = self.most_others {
            let expected = config.min_other_sentinels;
            Failure::TooFewSentinels { expected, found }
        } else if let Some((sentinel, message)) = self.refused {
            Failure::SentinelRefused { sentinel, message }
        } else {
            Failure::NoSentinelAnswers { tried: self.tried }
        }
    }
}

impl Discovery {
    pub(super) fn start_round_if_due(&mut self) {
        let due = self.rounds.next_at.is_none_or(|at| self.now >= at);
        if self.rounds.current.is_some() || !due || !self.requests.iter().any(|request| request.is_waiting()) {
            return;
        }
        let mut queries = Vec::from([Query::Address]);
        // During a failover, enough sentinels are known while several are connected.
        if (self.config.learn_sentinels && self.answer_lifetime_ms() == 0) || self.config.min_other_sentinels > 0 {
            queries.push(Query::Sentinels);
        }
        let wants = self.requests.iter().filter(|request| request.is_waiting());
        if self.is_review_due() || wants.clone().any(|request| request.preference.wants_replicas()) {
            queries.push(Query::Replicas);
        }
        self.rounds.next_at = None;
        self.rounds.current = Some(Round {
            order: self.rounds.sentinels.iter().cloned().collect(),
            tried: 0,
            link: 0,
            give_up_at: 0,
            queries,
            pending: VecDeque::new(),
            primary: None,
            others: None,
            live_others: 0,
            replicas: None,
            unknown: 0,
            most_others: None,
            refused: None,
        });
        self.ask_next();
    }

    /// Connects to the next sentinel, or fails the round if there is none left.
    fn ask_next(&mut self) {
        let Some(mut round) = self.rounds.current.take() else {
            return;
        };
        let Some(sentinel) = round.order.front() else {
            let failure = round.failure(&self.config);
            let again_in_ms = self.rounds.back_off(&self.config, &mut self.random, self.now);
            self.round_failed(&failure, again_in_ms);
            return;
        };
        let address = self.config.map_address(sentinel);
        round.link = self.open(Link::Ask, address, Purpose::Ask);
        round.give_up_at = self.now.saturating_add(self.config.sentinel_timeout_ms);
        round.tried += 1;
        round.pending.clear();
        (round.primary, round.others, round.replicas) = (None, None, None);
        round.live_others = 0;
        self.rounds.current = Some(round);
    }

    pub(super) fn round_connected(&mut self, link: LinkId) {
        let Some(round) = self
            .rounds
            .current
            .as_mut()
            .filter(|round| round.link == link && round.pending.is_empty())
        else {
            return;
        };
        round.pending.extend(&round.queries);
        for query in round.queries.clone() {
            self.ask(link, query);
        }
    }

    fn ask(&mut self, link: LinkId, query: Query) {
        let name = self.config.name.clone();
        self.send(link, &["SENTINEL", query.word(), &name]);
    }

    pub(super) fn round_reply(&mut self, link: LinkId, reply: &Value, now: Millis) -> Result<(), Error> {
        let round = self.rounds.current.as_mut().filter(|round| round.link == link);
        let Some(round) = round else {
            return Err(Error::UnknownLink(link));
        };
        let Some(query) = round.pending.pop_front() else {
            return Err(Error::UnexpectedReply(link));
        };
        self.now = now;
        match query {
            Query::Address => match replies::address(reply) {
                AddressReply::At(address) => round.primary = Some(address),
                AddressReply::Unknown => {
                    round.unknown += 1;
                    self.skip_sentinel(Skipped::UnknownName);
                    return Ok(());
                }
                AddressReply::Refused(message) => {
                    if let Some(sentinel) = round.order.front().cloned() {
                        round.refused = Some((sentinel, message.clone()));
                    }
                    self.skip_sentinel(Skipped::Refused { message });
                    return Ok(());
                }
            },
            Query::Sentinels => {
                let others = replies::instances(reply).unwrap_or_default();
                round.live_others = others.iter().filter(|other| !other.is_down).count();
                let live = others.into_iter().filter(|other| !other.is_down);
                round.others = Some(live.map(|other| other.address).collect());
            }
            Query::Replicas if reply.is_error() => {
                round.pending.push_back(Query::Slaves);
                self.ask(link, Query::Slaves);
                return Ok(());
            }
            Query::Replicas | Query::Slaves => round.replicas = replies::instances(reply),
        }
        if round.pending.is_empty() {
            self.sentinel_answered();
        }
        Ok(())
    }

    fn sentinel_answered(&mut self) {
        let Some(round) = &mut self.rounds.current else {
            return;
        };
        let others = round.live_others;
        if others < self.config.min_other_sentinels {
            round.most_others = round.most_others.max(Some(others));
            self.skip_sentinel(Skipped::Alone { others });
            return;
        }
        let Some(round) = self.rounds.current.take() else {
            return;
        };
        self.close(Some(round.link));
        let (Some(sentinel), Some(primary)) = (round.order.front().cloned(), round.primary.clone()) else {
            return;
        };
        self.rounds.put_first(&sentinel);
        self.rounds.trust.is_answer_untested = true;
        if let Some(live) = &round.others {
            self.update_sentinels(live);
        }
        self.trace(|| Trace::SentinelAnswered {
            sentinel,
            primary: primary.clone(),
        });
        self.round_answered(&round, &primary, round.replicas.as_deref());
    }

    /// Adds the live sentinels. Other learned sentinels are moved to the back or removed.
    fn update_sentinels(&mut self, live: &[Address]) {
        let is_unconfirmed =
            |known: &Address| !live.iter().chain(&self.config.sentinels).any(|other| other.same(known));
        let (unconfirmed, kept): (Vec<_>, Vec<_>) = self.rounds.sentinels.drain(1..).partition(is_unconfirmed);
        self.rounds.sentinels.extend(kept);
        self.learn_sentinels(live);
        let room = self.config.max_sentinels.saturating_sub(self.rounds.sentinels.len());
        self.rounds
            .sentinels
            .extend(unconfirmed.into_iter().take(room.min(MAX_UNCONFIRMED_SENTINELS)));
    }

    fn learn_sentinels(&mut self, others: &[Address]) {
        for other in others {
            let known = self.rounds.sentinels.iter().any(|known| known.same(other));
            if self.config.learn_sentinels && !known && self.rounds.sentinels.len() < self.config.max_sentinels {
                self.rounds.sentinels.push(other.clone());
                let sentinel = other.clone();
                self.trace(|| Trace::SentinelLearned { sentinel });
            }
        }
    }

    fn skip_sentinel(&mut self, reason: Skipped) {
        let Some(round) = &mut self.rounds.current else {
            return;
        };
        let (link, sentinel) = (round.link, round.order.pop_front());
        self.close(Some(link));
        if let Some(sentinel) = sentinel {
            self.trace(|| Trace::SentinelSkipped { sentinel, reason });
        }
        self.ask_next();
    }

    /// Skips the current sentinel because it is unreachable.
    pub(super) fn sentinel_unreachable(&mut self) {
        self.skip_sentinel(Skipped::Silent);
    }

    pub(super) fn expire_round(&mut self) {
        let late = |round: &Round| self.now >= round.give_up_at;
        if self.rounds.current.as_ref().is_some_and(late) {
            self.promotions.has_met_silence = self.promotions.is_on;
            self.skip_sentinel(Skipped::Silent);
        }
    }
}
