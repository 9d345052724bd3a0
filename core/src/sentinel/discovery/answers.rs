//! One sentinel's answers in a round, and the choice among them.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::super::{Address, LinkId, Millis};
use super::config::Config;
use super::error::Failure;
use super::output::Skipped;
use super::replies::Instance;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) enum Query {
    Address,
    Sentinels,
    Replicas,
    /// The older name of `REPLICAS`, the only one that sentinels before Redis 5 and some proxies support.
    Slaves,
    Epoch,
}

impl Query {
    pub(super) fn word(self) -> &'static str {
        match self {
            Self::Address => "GET-MASTER-ADDR-BY-NAME",
            Self::Sentinels => "SENTINELS",
            Self::Replicas => "REPLICAS",
            Self::Slaves => "SLAVES",
            Self::Epoch => "MASTER",
        }
    }
}

/// The questions to one sentinel, and what it has answered.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Ask {
    pub(super) sentinel: Address,
    /// `None` once it has answered everything, or is skipped.
    pub(super) link: Option<LinkId>,
    pub(super) give_up_at: Millis,
    /// The queries awaiting a reply.
    pub(super) pending: VecDeque<Query>,
    pub(super) primary: Option<Address>,
    /// The configuration epoch, which each failover raises.
    pub(super) epoch: Option<u64>,
    pub(super) others: Option<Vec<Instance>>,
    pub(super) replicas: Option<Vec<Instance>>,
    pub(super) skipped: Option<Skipped>,
}

impl Ask {
    pub(super) fn new(sentinel: Address, link: LinkId, give_up_at: Millis) -> Self {
        Self {
            sentinel,
            link: Some(link),
            give_up_at,
            pending: VecDeque::new(),
            primary: None,
            epoch: None,
            others: None,
            replicas: None,
            skipped: None,
        }
    }

    /// Returns the other sentinels that it can reach.
    pub(super) fn live_others(&self) -> impl Iterator<Item = &Address> {
        self.others
            .iter()
            .flatten()
            .filter(|other| !other.is_down)
            .map(|other| &other.address)
    }

    fn answer(&self) -> Option<&Address> {
        self.primary
            .as_ref()
            .filter(|_| self.link.is_none() && self.skipped.is_none())
    }
}

/// The answer that a round follows.
pub(super) struct Choice<'a> {
    pub(super) ask: &'a Ask,
    pub(super) primary: &'a Address,
    /// The number of sentinels that name this primary, and of all sentinels.
    pub(super) votes: usize,
    pub(super) total: usize,
}

/// Chooses the newest configuration. Unless every answer has an epoch, it chooses the most frequent primary.
pub(super) fn choose(asks: &[Ask]) -> Option<Choice<'_>> {
    let answers = || asks.iter().filter_map(|ask| Some((ask, ask.answer()?)));
    let has_epochs = answers().all(|(ask, _)| ask.epoch.is_some());
    // The client may know one sentinel under two addresses, so the sentinels' own count comes first.
    let counted = answers().filter_map(|(ask, _)| Some(ask.others.as_ref()?.len() + 1));
    let total = counted.max().unwrap_or(asks.len());
    let choices = answers().map(|(ask, primary)| {
        let votes = answers().filter(|(_, other)| other.same(primary)).count();
        Choice {
            ask,
            primary,
            votes,
            total,
        }
    });
    choices
        .rev()
        .max_by_key(|choice| (choice.ask.epoch.filter(|_| has_epochs), choice.votes))
}

/// Returns the most informative reason why no sentinel has answered.
pub(super) fn failure(asks: &[Ask], config: &Config) -> Failure {
    let reasons = || {
        asks.iter()
            .filter_map(|ask| Some((&ask.sentinel, ask.skipped.as_ref()?)))
    };
    let answered = reasons().filter(|(_, reason)| **reason == Skipped::UnknownName).count();
    let others = reasons().filter_map(|(_, reason)| match reason {
        Skipped::Alone { others } => Some(*others),
        _ => None,
    });
    let refusal = reasons().rev().find_map(|(sentinel, reason)| match reason {
        Skipped::Refused { message } => Some(Failure::SentinelRefused {
            sentinel: sentinel.clone(),
            message: message.clone(),
        }),
        _ => None,
    });
    let tried = asks.len();
    match others.max() {
        _ if answered > 0 => Failure::NoSuchMaster {
            name: config.name.clone(),
            answered,
            tried,
        },
        Some(found) => Failure::TooFewSentinels {
            expected: config.min_other_sentinels,
            found,
        },
        None => refusal.unwrap_or(Failure::NoSentinelAnswers { tried }),
    }
}
