//! Questions about a world, and the predicates that scripts build from them: `leader == 2`, `commit 1 >= 3`,
//! `value 3 x == 1`.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::World;
use crate::base::message_kind::MessageKind;
use crate::base::network::{Address, Selector, node_number};
use crate::base::sentence::Message;
use crate::kinds::Kind;
use crate::scene::answers::{list, or_none, yes_or_no};
use crate::scene::operation::Fate;

/// A question, compared with an expected answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Predicate {
    question: Vec<String>,
    comparison: Comparison,
    expected: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Comparison {
    Equal,
    Unequal,
    AtLeast,
    AtMost,
    More,
    Less,
}

const COMPARISONS: [(&str, Comparison); 6] = [
    ("==", Comparison::Equal),
    ("!=", Comparison::Unequal),
    (">=", Comparison::AtLeast),
    ("<=", Comparison::AtMost),
    (">", Comparison::More),
    ("<", Comparison::Less),
];

/// The questions whose expected answers may write `S3` for `3`.
const ANSWERED_WITH_NODES: [&str; 14] = [
    "leader",
    "leaders",
    "lead",
    "vote",
    "votes",
    "members",
    "master",
    "masters",
    "primaries",
    "follows",
    "owner",
    "owners",
    "failed",
    "map",
];

impl Predicate {
    pub(crate) fn parse(kind: Kind, words: &[&str]) -> Result<Self, String> {
        let sign = |word: &str| COMPARISONS.iter().find(|(sign, _)| *sign == word).map(|(_, it)| *it);
        let index = words.iter().position(|word| sign(word).is_some());
        let index =
            index.ok_or_else(|| format!("expected a comparison such as leader == 2, found {:?}", words.join(" ")))?;
        let comparison = sign(words[index]).unwrap_or(Comparison::Equal);
        // Report an invalid question when the script is parsed, not when it runs.
        check(kind, &words[..index])?;
        let mut expected = words[index + 1..].join(" ");
        if ANSWERED_WITH_NODES.contains(&words[0]) {
            expected.retain(|letter| letter != 'S');
        }
        Ok(Self {
            question: words[..index].iter().map(ToString::to_string).collect(),
            comparison,
            expected,
        })
    }

    pub(crate) fn is_about_violations(&self) -> bool {
        self.question.first().is_some_and(|word| word == "violations")
    }

    /// Returns whether the predicate holds, and the actual answer.
    pub(crate) fn ask(&self, world: &World) -> (bool, String) {
        let words: Vec<&str> = self.question.iter().map(String::as_str).collect();
        let found = answer(world, &words).unwrap_or_else(|| "?".to_string());
        let order = match (found.parse::<u64>(), self.expected.parse::<u64>()) {
            (Ok(found), Ok(expected)) => Some(found.cmp(&expected)),
            _ => None,
        };
        let holds = match self.comparison {
            Comparison::Equal => found == self.expected,
            Comparison::Unequal => found != self.expected,
            Comparison::AtLeast => order.is_some_and(|order| order.is_ge()),
            Comparison::AtMost => order.is_some_and(|order| order.is_le()),
            Comparison::More => order.is_some_and(|order| order.is_gt()),
            Comparison::Less => order.is_some_and(|order| order.is_lt()),
        };
        (holds, found)
    }
}

impl core::fmt::Display for Predicate {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        let sign = COMPARISONS
            .iter()
            .find(|(_, it)| *it == self.comparison)
            .map_or("", |(sign, _)| *sign);
        write!(f, "{} {sign} {}", self.question.join(" "), self.expected)
    }
}

/// Answers a question, or returns an error message.
pub(crate) fn ask(world: &World, words: &[&str]) -> Result<String, String> {
    check(world.kind(), words)?;
    answer(world, words).ok_or_else(|| format!("invalid argument in the question {:?}", words.join(" ")))
}

fn check(kind: Kind, words: &[&str]) -> Result<(), String> {
    #[cfg(feature = "all-kinds")]
    if kind == Kind::Sentinel && crate::sentinel::questions::has_implied_group(words) {
        return Ok(());
    }
    let all = || QUESTIONS.iter().chain(kind.questions());
    let (name, arguments) = all().find(|(known, _)| Some(known) == words.first()).ok_or_else(|| {
        let names = Vec::from_iter(all().map(|(name, _)| *name)).join(", ");
        format!("there is no question {:?}; the questions are {names}", words.join(" "))
    })?;
    match words.len() - 1 {
        found if found == *arguments => Ok(()),
        // The name of a message may have two words.
        found
            if found == arguments + 1
                && matches!(*name, "sent" | "in-flight")
                && MessageKind::parse(kind, &words[1..3]).is_some() =>
        {
            Ok(())
        }
        found => Err(format!("{name} takes {arguments} arguments, found {found}")),
    }
}

/// The questions common to all kinds of world, each with its number of arguments.
const QUESTIONS: [(&str, usize); 13] = [
    ("port", 1),
    ("violations", 0),
    ("violation", 1),
    ("converged", 0),
    ("events", 0),
    ("dropped-events", 0),
    ("up", 1),
    ("paused", 1),
    ("setting", 1),
    ("client", 1),
    ("answer", 1),
    ("in-flight", 3),
    ("sent", 1),
];

pub(crate) fn answer(world: &World, words: &[&str]) -> Option<String> {
    let engine = &world.engine;
    let named = |kind: &[&str]| match kind {
        ["*"] => Some(None),
        kind => MessageKind::parse(world.kind(), kind).map(Some),
    };
    Some(match words {
        ["violations"] => list(
            world
                .violations()
                .iter()
                .map(|violation| violation.invariant.name().to_string()),
        ),
        ["violation", name] => {
            let message = engine.scene.violations().message(name);
            message.map_or_else(|| "none".into(), Message::fields)
        }
        ["converged"] => yes_or_no(engine.scene.converged()),
        ["events"] => world.event_count().to_string(),
        ["dropped-events"] => world.dropped_events().to_string(),
        ["up", node] => {
            let node = node_number(node).filter(|node| (1..=world.node_count()).contains(node))?;
            yes_or_no(engine.scene.is_up(node))
        }
        #[cfg(feature = "all-kinds")]
        ["port", node] => or_none(world.port_of(node_number(node)?)),
        ["paused", node] => yes_or_no(world.is_paused(node_number(node)?).ok()?),
        ["setting", name] if world.kind().ignores_setting(name, None) => "none".into(),
        ["setting", name] => {
            let all = engine.config.all();
            all.into_iter().find(|(known, _)| known == name)?.1
        }
        ["sent", kind @ ..] => engine.network.sent(named(kind)?).to_string(),
        ["in-flight", kind @ .., from, to] => {
            let address = |word: &str| match word {
                "*" => Some(Vec::new()),
                word => word.split(',').map(Address::parse).collect::<Option<Vec<_>>>(),
            };
            let which = Selector::Matching {
                kind: named(kind)?,
                from: address(from)?,
                to: address(to)?,
                first: false,
            };
            engine.network.select(&which).len().to_string()
        }
        ["client" | "answer", client] => {
            let client = client.strip_prefix('c')?.parse::<u64>().ok()?;
            let last = world
                .history()
                .iter()
                .rev()
                .find(|operation| operation.client == client);
            match (words[0], last.map(|operation| &operation.fate)) {
                ("answer", Some(Fate::Done(value))) => value.clone(),
                (_, Some(fate)) => fate.to_string(),
                (_, None) => "none".to_string(),
            }
        }
        _ => return engine.scene.answer_question(words),
    })
}
