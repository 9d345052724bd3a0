//! The stored form of a discovery's rounds. Before version 6, a round asked one sentinel after another.

use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::super::{Address, LinkId, Millis};
use super::answers::{Ask, Query};
use super::replies::Instance;
use super::round::{self, Knowledge, Round, Trust};
use crate::added::Added;

#[derive(Serialize, Deserialize)]
pub(super) struct Rounds {
    sentinels: Vec<Address>,
    current: Option<SequentialRound>,
    next_at: Option<Millis>,
    failed: u32,
    #[serde(default)]
    trust: Added<Trust, 4>,
    #[serde(default)]
    round: Added<Option<Round>, 6>,
    #[serde(default)]
    knowledge: Added<Knowledge, 6>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename = "Round")]
struct SequentialRound {
    /// The sentinels left to query, the current one first.
    order: VecDeque<Address>,
    tried: usize,
    link: LinkId,
    give_up_at: Millis,
    questions: Vec<Query>,
    open: VecDeque<Query>,
    primary: Option<Address>,
    others: Option<Vec<Address>>,
    living_others: usize,
    replicas: Option<Vec<Instance>>,
    unknown: usize,
    most_others: Option<usize>,
    refused: Option<(Address, String)>,
}

impl SequentialRound {
    /// Returns the round with its current sentinel. The others are asked with the next input.
    fn convert(mut self) -> Option<Round> {
        let live = |address| Instance {
            address,
            is_down: false,
            link_up: true,
        };
        let ask = Ask {
            pending: self.open,
            primary: self.primary,
            others: self.others.map(|others| others.into_iter().map(live).collect()),
            replicas: self.replicas,
            ..Ask::new(self.order.pop_front()?, self.link, self.give_up_at)
        };
        Some(Round {
            queries: self.questions,
            asks: Vec::from([ask]),
            decide_at: None,
        })
    }
}

impl From<Rounds> for round::Rounds {
    fn from(stored: Rounds) -> Self {
        Self {
            sentinels: stored.sentinels,
            current: stored.round.0.or(stored.current.and_then(SequentialRound::convert)),
            next_at: stored.next_at,
            failed: stored.failed,
            trust: stored.trust.0,
            knowledge: stored.knowledge.0,
        }
    }
}

impl From<round::Rounds> for Rounds {
    fn from(rounds: round::Rounds) -> Self {
        Self {
            sentinels: rounds.sentinels,
            current: None,
            next_at: rounds.next_at,
            failed: rounds.failed,
            trust: Added(rounds.trust),
            round: Added(rounds.current),
            knowledge: Added(rounds.knowledge),
        }
    }
}
