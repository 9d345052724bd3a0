//! Actions on an etcd world.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use quorate::revision::{DeleteRangeRequest, PutRequest, RequestOp};

use crate::base::network::Address;
use crate::kinds::Deed;
use crate::raft::action::RaftAction;
use crate::scene::action::Action;

/// An action on an etcd world. Scripts can use the actions on Raft members, and these:
///
/// | text | effect |
/// |---|---|
/// | `txn c1 a=1 b=2 -c` | the client writes `a` and `b` and deletes `c` in one transaction |
/// | `txn c1 a=2 if a@5` | the same, if the mod revision of `a` is 5; `a@0` requires that `a` does not exist |
/// | `txn c1 a=1 guarded` | the same, if the client still holds the lock or is the leader |
/// | `compact c1 20` | the client compacts the history up to a revision |
/// | `lock c2`, `unlock c2` | the client queues for the lock, or releases it |
/// | `campaign c2 n2`, `resign c2` | the client campaigns in the election with the value `n2`, or resigns |
/// | `sleep c2`, `wake c2` | pauses the client, or resumes it and delivers its backlog |
/// | `revoke c1 c2` | `c1` revokes the lease of the session of `c2`, as an operator would |
/// | `kill c2`, `start c2` | ends the client's process without notice, or starts a new one |
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RevisionAction {
    /// A Raft action on an etcd member.
    Member(RaftAction),
    /// An action by or on the client with this number.
    Client(u64, ClientAction),
}

/// An action by or on a simulated etcd client. [`RevisionAction`] lists the script syntax.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[allow(missing_docs, reason = "the table above describes each variant")]
pub enum ClientAction {
    Txn {
        changes: Vec<Change>,
        /// The conditions: each key with its required mod revision.
        conditions: Vec<(String, i64)>,
        guarded: bool,
    },
    Compact(i64),
    Revoke(u64),
    Lock,
    Unlock,
    Campaign(String),
    Resign,
    Sleep,
    Wake,
    Kill,
    Start,
}

/// A put or delete of one key in a transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names are self-explanatory")]
pub enum Change {
    Put { key: String, value: String },
    Delete { key: String },
}

impl Change {
    fn parse(word: &str) -> Option<Self> {
        use crate::scene::operation::Op;
        match word.strip_prefix('-') {
            Some(key) => Op::parse(&format!("{key}?")).map(|_| Self::Delete { key: key.to_string() }),
            None => match Op::parse(word)? {
                Op::Put { key, value } => Some(Self::Put { key, value }),
                _ => None,
            },
        }
    }

    pub(super) fn request(&self) -> RequestOp {
        match self {
            Self::Put { key, value } => RequestOp::Put(PutRequest {
                key: key.as_bytes().into(),
                value: value.as_bytes().into(),
                ..PutRequest::default()
            }),
            Self::Delete { key } => RequestOp::DeleteRange(DeleteRangeRequest {
                key: key.as_bytes().into(),
                ..DeleteRangeRequest::default()
            }),
        }
    }
}

impl RevisionAction {
    /// Parses an action. Returns `None` if the words are not an etcd or Raft action.
    pub(crate) fn parse(words: &[&str]) -> Option<Result<Self, String>> {
        let client = |word: &str| match Address::parse(word) {
            Some(Address::Client(client)) => Ok(client),
            _ => Err(format!("expected a client like c1, found {word:?}")),
        };
        let (action, actor) = match words {
            ["txn", actor, rest @ ..] => (txn(rest), actor),
            ["compact", actor, revision] => {
                let expected = format!("expected a revision, found {revision:?}");
                (revision.parse().map(ClientAction::Compact).map_err(|_| expected), actor)
            }
            ["revoke", actor, target] => (client(target).map(ClientAction::Revoke), actor),
            ["campaign", actor, value] => (Ok(ClientAction::Campaign((*value).to_string())), actor),
            [name, actor] => match SIMPLE.iter().find(|(known, _)| known == name) {
                Some((_, action)) => (Ok(action.clone()), actor),
                None => return RaftAction::parse(words).map(|action| action.map(Self::Member)),
            },
            words => return RaftAction::parse(words).map(|action| action.map(Self::Member)),
        };
        Some(client(actor).and_then(|actor| Ok(Self::Client(actor, action?))))
    }

    /// Returns the member or client that the action concerns.
    pub(crate) fn address(&self) -> Address {
        match self {
            Self::Member(action) => Address::Node(action.node()),
            Self::Client(client, _) => Address::Client(*client),
        }
    }
}

/// The actions whose only argument is a client.
const SIMPLE: [(&str, ClientAction); 7] = [
    ("lock", ClientAction::Lock),
    ("unlock", ClientAction::Unlock),
    ("resign", ClientAction::Resign),
    ("sleep", ClientAction::Sleep),
    ("wake", ClientAction::Wake),
    ("kill", ClientAction::Kill),
    ("start", ClientAction::Start),
];

fn txn(words: &[&str]) -> Result<ClientAction, String> {
    let (words, guarded) = match words {
        [rest @ .., "guarded"] => (rest, true),
        words => (words, false),
    };
    let mut parts = words.split(|word| *word == "if");
    let changes = parts
        .next()
        .unwrap_or_default()
        .iter()
        .map(|word| Change::parse(word).ok_or_else(|| format!("expected a change like a=1 or -a, found {word:?}")));
    let conditions = parts.flatten().map(|word| {
        let condition = word
            .split_once('@')
            .and_then(|(key, revision)| Some((key, revision.parse().ok()?)));
        let (key, revision) = condition.ok_or_else(|| format!("expected a condition like a@5, found {word:?}"))?;
        Ok((key.to_string(), revision))
    });
    Ok(ClientAction::Txn {
        changes: changes.collect::<Result<_, String>>()?,
        conditions: conditions.collect::<Result<_, String>>()?,
        guarded,
    })
}

impl From<RevisionAction> for Action {
    fn from(action: RevisionAction) -> Self {
        Self::Deed(Deed::Revision(action))
    }
}

impl fmt::Display for RevisionAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (client, action) = match self {
            Self::Member(action) => return action.fmt(f),
            Self::Client(client, action) => (client, action),
        };
        match action {
            ClientAction::Txn {
                changes,
                conditions,
                guarded,
            } => {
                write!(f, "txn c{client}")?;
                for change in changes {
                    match change {
                        Change::Put { key, value } => write!(f, " {key}={value}")?,
                        Change::Delete { key } => write!(f, " -{key}")?,
                    }
                }
                f.write_str(if conditions.is_empty() { "" } else { " if" })?;
                for (key, revision) in conditions {
                    write!(f, " {key}@{revision}")?;
                }
                f.write_str(if *guarded { " guarded" } else { "" })
            }
            ClientAction::Compact(revision) => write!(f, "compact c{client} {revision}"),
            ClientAction::Revoke(target) => write!(f, "revoke c{client} c{target}"),
            ClientAction::Campaign(value) => write!(f, "campaign c{client} {value}"),
            simple => {
                let name = SIMPLE.iter().find(|(_, known)| known == simple);
                write!(f, "{} c{client}", name.map_or("", |(name, _)| name))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kinds::Kind;

    #[test]
    fn actions_round_trip_through_text() {
        for text in [
            "txn c1 a=1 b=2 -c",
            "txn c1 a=2 if a@5 b@0",
            "txn c2 a= if a@5 guarded",
            "txn c2 a=1 guarded",
            "compact c1 20",
            "revoke c9 c1",
            "campaign c2 n2",
            "sleep c3",
            "start c3",
            "timeout 2",
        ] {
            let action = Action::parse(Kind::Revision, text).unwrap_or_else(|error| panic!("{text}: {error}"));
            assert_eq!(action.to_string(), text);
        }
        for text in [
            "txn 1 a=1",
            "txn c1 a",
            "txn c1 a=1 if a",
            "compact c1 x",
            "revoke c1 2",
            "lock",
            "sleep 3",
        ] {
            assert!(Action::parse(Kind::Revision, text).is_err(), "{text}");
        }
    }
}
