//! Rounds: asking all sentinels at once, until enough of them have answered.

use alloc::vec::Vec;

use super::super::{Address, LinkId, Millis};
use super::answers::{self, Ask, Query};
use super::config::Config;
use super::error::Error;
use super::machine::{Discovery, Link};
use super::output::{Purpose, Skipped, Trace};
use super::replies::{self, AddressReply};
use crate::added::Discarded;
use crate::random::Random;
use crate::resp::Value;

/// The maximum number of learned sentinels to keep although the last answer omitted them or reported them as down. That
/// answer may come from a partitioned sentinel, so some must be kept, but each dead one costs a timeout.
const MAX_UNCONFIRMED_SENTINELS: usize = 4;

/// How long a round waits for the other sentinels once half of all agree. Each failover has needed one of that half.
const GRACE_MS: Millis = 20;

/// The known sentinels and the schedule of rounds.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(from = "super::saved::Rounds", into = "super::saved::Rounds")
)]
pub(super) struct Rounds {
    /// The one whose answer was last followed comes first, and wins a tie.
    pub(super) sentinels: Vec<Address>,
    pub(super) current: Option<Round>,
    /// The earliest start of the next round.
    pub(super) next_at: Option<Millis>,
    /// The number of consecutive failed rounds.
    pub(super) failed: u32,
    pub(super) trust: Trust,
    pub(super) knowledge: Knowledge,
}

/// What earlier rounds and messages tell the next round.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Knowledge {
    /// The epoch and the primary of the configuration that is followed.
    newest: Option<(u64, Address)>,
    /// A sentinel that has announced a change, and whose answer is therefore awaited.
    pub(super) announcer: Option<Address>,
    /// Whether an ACL forbids `SENTINEL MASTER`. Further attempts would fill the sentinels' ACL logs.
    are_epochs_hidden: bool,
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
    pub(super) queries: Vec<Query>,
    pub(super) asks: Vec<Ask>,
    /// When it ends without the missing answers.
    pub(super) decide_at: Option<Millis>,
}

impl Rounds {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            sentinels: config.sentinels.clone(),
            current: None,
            next_at: None,
            failed: 0,
            trust: Trust::default(),
            knowledge: Knowledge::default(),
        }
    }

    pub(super) fn next_tick(&self, waiting: bool) -> Option<Millis> {
        match &self.current {
            Some(round) => round.open().map(|ask| ask.give_up_at).chain(round.decide_at).min(),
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

    pub(super) fn open(&self) -> impl Iterator<Item = &Ask> {
        self.asks.iter().filter(|ask| ask.link.is_some())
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
        queries.extend((!self.rounds.knowledge.are_epochs_hidden).then_some(Query::Epoch));
        self.rounds.next_at = None;
        self.rounds.current = Some(Round {
            queries,
            asks: Vec::new(),
            decide_at: None,
        });
        self.advance_round();
    }

    /// Asks the sentinels that the round has not asked yet, and ends it if enough have answered.
    pub(super) fn advance_round(&mut self) {
        let Some(mut round) = self.rounds.current.take() else {
            return;
        };
        // A sentinel that is cut off reports the others as down, but the client may reach them.
        let reported = round.asks.iter().flat_map(|ask| ask.others.iter().flatten());
        let reported = reported
            .filter(|_| self.config.learn_sentinels)
            .map(|other| &other.address);
        for sentinel in Vec::from_iter(self.rounds.sentinels.iter().chain(reported).cloned()) {
            if round.asks.len() < self.config.max_sentinels
                && round.asks.iter().all(|ask| !ask.sentinel.same(&sentinel))
            {
                let link = self.open(Link::Ask, self.config.map_address(&sentinel), Purpose::Ask);
                round.asks.push(Ask::new(
                    sentinel,
                    link,
                    self.now.saturating_add(self.config.sentinel_timeout_ms),
                ));
            }
        }
        let announcer = self.rounds.knowledge.announcer.as_ref();
        let awaits_announcer = round
            .open()
            .any(|ask| announcer.is_some_and(|announcer| announcer.same(&ask.sentinel)));
        let is_enough =
            !awaits_announcer && answers::choose(&round.asks).is_some_and(|choice| 2 * choice.votes >= choice.total);
        round.decide_at = is_enough.then(|| round.decide_at.unwrap_or(self.now.saturating_add(GRACE_MS)));
        if round.open().next().is_none() || round.decide_at.is_some_and(|at| at <= self.now) {
            self.end_round(&round);
        } else {
            self.rounds.current = Some(round);
        }
    }

    fn end_round(&mut self, round: &Round) {
        round.open().for_each(|ask| self.close(ask.link));
        self.rounds.knowledge.announcer = None;
        let Some(choice) = answers::choose(&round.asks) else {
            let again_in_ms = self.rounds.back_off(&self.config, &mut self.random, self.now);
            return self.round_failed(&answers::failure(&round.asks, &self.config), again_in_ms);
        };
        let newest = &mut self.rounds.knowledge.newest;
        let primary = match (&*newest, choice.ask.epoch) {
            // A majority with a lower epoch has been set up anew.
            (Some((known, primary)), Some(epoch)) if epoch < *known && 2 * choice.votes <= choice.total => {
                primary.clone()
            }
            (_, epoch) => {
                *newest = epoch.map(|epoch| (epoch, choice.primary.clone()));
                choice.primary.clone()
            }
        };
        let sentinel = choice.ask.sentinel.clone();
        self.learn_sentinels(core::slice::from_ref(&sentinel));
        self.rounds.put_first(&sentinel);
        self.rounds.trust.is_answer_untested = true;
        if choice.ask.others.is_some() {
            self.update_sentinels(&Vec::from_iter(choice.ask.live_others().cloned()));
        }
        self.trace(|| Trace::SentinelAnswered {
            sentinel,
            primary: choice.primary.clone(),
        });
        self.round_answered(round, &primary, choice.ask.replicas.as_deref());
    }

    pub(super) fn round_connected(&mut self, link: LinkId) {
        let Some(round) = &mut self.rounds.current else { return };
        if let Some(ask) = round
            .asks
            .iter_mut()
            .find(|ask| ask.link == Some(link) && ask.pending.is_empty())
        {
            ask.pending.extend(&round.queries);
            round
                .queries
                .clone()
                .into_iter()
                .for_each(|query| self.ask(link, query));
        }
    }

    fn ask(&mut self, link: LinkId, query: Query) {
        let name = self.config.name.clone();
        self.send(link, &["SENTINEL", query.word(), &name]);
    }

    pub(super) fn round_reply(&mut self, link: LinkId, reply: &Value, now: Millis) -> Result<(), Error> {
        let mut asks = self.rounds.current.iter_mut().flat_map(|round| &mut round.asks);
        let ask = asks
            .find(|ask| ask.link == Some(link))
            .ok_or(Error::UnknownLink(link))?;
        let query = ask.pending.pop_front().ok_or(Error::UnexpectedReply(link))?;
        self.now = now;
        let (mut skipped, mut failing) = (None, None);
        match query {
            Query::Address => match replies::address(reply) {
                AddressReply::At(address) => ask.primary = Some(address),
                AddressReply::Unknown => skipped = Some(Skipped::UnknownName),
                AddressReply::Refused(message) => skipped = Some(Skipped::Refused { message }),
            },
            Query::Sentinels => ask.others = replies::instances(reply),
            Query::Replicas if reply.is_error() => {
                ask.pending.push_back(Query::Slaves);
                self.ask(link, Query::Slaves);
                return Ok(());
            }
            Query::Replicas | Query::Slaves => ask.replicas = replies::instances(reply),
            Query::Epoch => {
                ask.epoch = replies::epoch(reply);
                failing = ask.primary.clone().filter(|_| replies::is_promoting(reply));
                self.rounds.knowledge.are_epochs_hidden |=
                    reply.is_error() && replies::message(reply).starts_with("NOPERM");
            }
        }
        if skipped.is_some() || ask.pending.is_empty() {
            let others = ask.live_others().count();
            self.end_ask(
                link,
                skipped.or((others < self.config.min_other_sentinels).then_some(Skipped::Alone { others })),
            );
        }
        // A client that starts during a failover has missed its announcement.
        if let Some(primary) = failing {
            self.failover_began(primary);
        }
        Ok(())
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

    /// Closes the link to a sentinel that has answered everything, or is skipped for this reason.
    pub(super) fn end_ask(&mut self, link: LinkId, skipped: Option<Skipped>) {
        let mut asks = self.rounds.current.iter_mut().flat_map(|round| &mut round.asks);
        let Some(ask) = asks.find(|ask| ask.link == Some(link)) else {
            return;
        };
        (ask.link, ask.skipped) = (None, skipped.clone());
        let sentinel = ask.sentinel.clone();
        self.close(Some(link));
        if let Some(reason) = skipped {
            self.trace(|| Trace::SentinelSkipped { sentinel, reason });
        }
    }

    pub(super) fn expire_round(&mut self) {
        let late = self
            .rounds
            .current
            .iter()
            .flat_map(Round::open)
            .filter(|ask| self.now >= ask.give_up_at);
        for link in Vec::from_iter(late.filter_map(|ask| ask.link)) {
            self.end_ask(link, Some(Skipped::Silent));
        }
        self.advance_round();
    }
}
