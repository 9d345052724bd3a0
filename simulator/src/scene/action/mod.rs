//! Actions: faults and commands that are applied to a world from outside. An action's text is a line of a script.

pub(crate) mod guest;
#[cfg(feature = "all-kinds")]
pub(crate) mod guest_setting;
pub(crate) mod shorthand;

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use super::operation::Op;
use crate::base::message_kind::MessageKind;
use crate::base::network::{Address, Rule, Selector, node_number};
use crate::base::time::{Time, parse_time, print_time};
use crate::kinds::{Deed, Kind};

/// A fault or command that is applied to a world of any kind. `Display` and [`Action::parse`] use the script syntax:
///
/// | Text | Effect |
/// |---|---|
/// | `crash 3` | stops the machine, which loses all state that was not durable |
/// | `restart 3` | starts it again from its disk |
/// | `wipe 3` | erases the disk of a machine that is down; Raft assumes that this never happens |
/// | `pause 3`, `resume 3` | suspends the machine; on resuming, it processes the inputs that queued up |
/// | `ask c1 x? 3` | a client sends an operation to that machine; if none is given, to the one that replied last |
/// | `cut 1 2`, `mend 1 2` | cuts or restores the link from the first address to the second |
/// | `partition 1 2 c1 \| 3 4` | cuts all links between the groups; addresses that are not listed reach all groups |
/// | `heal` | restores all links, and removes all rules and slowdowns |
/// | `slow 3 50ms`, `slow-disk 3 50ms` | adds a delay to the machine's messages, or to its disk writes |
/// | `drift 3 20000` | makes its clock run fast by that many parts per million; slow if negative |
/// | `drop #17`, `hold`, `deliver`, `duplicate`, `delay #17 50ms` | acts on messages in flight: one by number, all of a kind on some links (`drop App 1 3,4`), or the oldest of those (`drop first App 1 3`); `*` matches any |
/// | `rule hold App 1 3`, `rule drop`, `rule delay 50ms App 1 3` | applies to all future messages of a kind on a link |
/// | `release App 1 3` | removes the rule and delivers the held messages |
/// | `guest 1 write PING%0d%0a` | an external program uses its connection: see [`GuestAction`](crate::GuestAction) |
/// | `stop-clients` | stops the clients from starting new operations on their own |
/// | `set loss 5%` | changes a setting of the network, the disks or the clients |
/// | `disconnect`, `half-open` | ends all connections of external programs, with or without telling them |
/// | `readdress 3` | gives the machine a new port for external programs |
/// | `nospace 1`, `disarm` | raises etcd's alarm for a full database, for external programs; disarms all alarms |
/// | `crash master`, `isolate 3`, `failover`, `incident split-brain` | a shorthand; the world records the actions that it stands for |
///
/// [`Deed`] has the actions that are specific to one kind of world.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[allow(missing_docs, reason = "the table above documents each variant")]
pub enum Action {
    Crash(u64),
    Restart(u64),
    Wipe(u64),
    Pause(u64),
    Resume(u64),
    Ask {
        client: u64,
        op: Op,
        node: Option<u64>,
    },
    Cut {
        from: Address,
        to: Address,
    },
    Mend {
        from: Address,
        to: Address,
    },
    Partition(Vec<Vec<Address>>),
    Heal,
    Slow {
        address: Address,
        by: Time,
    },
    SlowDisk {
        node: u64,
        by: Time,
    },
    Drift {
        node: u64,
        parts_per_million: i64,
    },
    Drop(Selector),
    Hold(Selector),
    Deliver(Selector),
    Duplicate(Selector),
    Delay {
        which: Selector,
        by: Time,
    },
    Rule {
        rule: Rule,
        kind: Option<MessageKind>,
        from: Vec<Address>,
        to: Vec<Address>,
    },
    Release {
        kind: Option<MessageKind>,
        from: Vec<Address>,
        to: Vec<Address>,
    },
    StopClients,
    Set {
        name: String,
        value: String,
    },
    Deed(Deed),
    Guest(u64, guest::GuestAction),
    Disconnect,
    HalfOpen,
    Readdress(u64),
    NoSpace(u64),
    Disarm,
    Shorthand(String),
}

impl From<Deed> for Action {
    fn from(deed: Deed) -> Self {
        Self::Deed(deed)
    }
}

impl Action {
    /// Parses an action for a world of the given kind.
    ///
    /// # Errors
    /// A message that names the expected and the actual text.
    pub fn parse(kind: Kind, text: &str) -> Result<Self, String> {
        Self::parse_plain(kind, text).or_else(|error| shorthand::parse(kind, text).unwrap_or(Err(error)))
    }

    /// Returns whether a kind of world has an action with this name.
    pub(crate) fn exists(kind: Kind, name: &str) -> bool {
        examples(kind).any(|example| name_of(example) == name)
    }

    pub(crate) fn parse_plain(kind: Kind, text: &str) -> Result<Self, String> {
        let words: Vec<&str> = text.split_ascii_whitespace().collect();
        let (name, rest) = words.split_first().ok_or("expected an action, found nothing")?;
        let wrong = || format!("cannot parse the action {text:?}; {}", usage(kind, name));
        Ok(match (*name, rest) {
            ("guest", [link, words @ ..]) => {
                Self::Guest(link.parse().map_err(|_| wrong())?, guest::GuestAction::parse(words)?)
            }
            ("crash", [n]) => Self::Crash(node(n)?),
            ("restart", [n]) => Self::Restart(node(n)?),
            ("wipe", [n]) => Self::Wipe(node(n)?),
            ("pause", [n]) => Self::Pause(node(n)?),
            ("resume", [n]) => Self::Resume(node(n)?),
            ("ask", [client, command, at @ ..]) if at.len() < 2 => Self::Ask {
                client: match address(client)? {
                    Address::Client(client) => client,
                    Address::Node(_) => return Err(format!("expected a client, found {client:?}")),
                },
                op: op(command)?,
                node: at.first().map(|word| node(word)).transpose()?,
            },
            ("cut", [from, to]) => Self::Cut {
                from: address(from)?,
                to: address(to)?,
            },
            ("mend", [from, to]) => Self::Mend {
                from: address(from)?,
                to: address(to)?,
            },
            ("partition", parts) if parts.len() > MAX_ADDRESSES => return Err(too_many_addresses()),
            ("partition", parts) => Self::Partition(
                parts
                    .split(|word| *word == "|")
                    .map(|part| part.iter().map(|word| address(word)).collect())
                    .collect::<Result<_, _>>()?,
            ),
            ("disconnect", []) if kind != Kind::Raft => Self::Disconnect,
            ("half-open", []) if kind != Kind::Raft => Self::HalfOpen,
            ("readdress", [n]) if kind != Kind::Raft => Self::Readdress(node(n)?),
            ("nospace", [n]) if kind == Kind::Revision => Self::NoSpace(node(n)?),
            ("disarm", []) if kind == Kind::Revision => Self::Disarm,
            ("heal", []) => Self::Heal,
            ("slow", [target, by]) => Self::Slow {
                address: address(target)?,
                by: time(by)?,
            },
            ("slow-disk", [n, by]) => Self::SlowDisk {
                node: node(n)?,
                by: time(by)?,
            },
            ("drift", [n, parts]) => Self::Drift {
                node: node(n)?,
                parts_per_million: parts.parse().map_err(|_| wrong())?,
            },
            ("drop", which) => Self::Drop(selector(kind, which)?),
            ("hold", which) => Self::Hold(selector(kind, which)?),
            ("deliver", which) => Self::Deliver(selector(kind, which)?),
            ("duplicate", which) => Self::Duplicate(selector(kind, which)?),
            ("delay", [which @ .., by]) => Self::Delay {
                which: selector(kind, which)?,
                by: time(by)?,
            },
            ("rule", ["drop", link @ ..]) => rule(kind, Rule::Drop, link)?,
            ("rule", ["hold", link @ ..]) => rule(kind, Rule::Hold, link)?,
            ("rule", ["delay", by, link @ ..]) => rule(kind, Rule::Delay(time(by)?), link)?,
            ("release", link) => {
                let (kind, from, to) = matching(kind, link)?;
                Self::Release { kind, from, to }
            }
            ("stop-clients", []) => Self::StopClients,
            ("set", [name, value]) => Self::Set {
                name: (*name).to_string(),
                value: (*value).to_string(),
            },
            _ => {
                let deed = Deed::parse(kind, &words).ok_or_else(wrong)?;
                Self::Deed(deed?)
            }
        })
    }
}

/// Returns an example of each action of a kind of world.
fn examples(kind: Kind) -> impl Iterator<Item = &'static str> {
    const COMMON: &str = "crash 1,restart 1,wipe 1,pause 1,resume 1,failover,isolate 1,partition 1 | 2 3,cut 1 2,\
        mend 1 2,heal,slow 1 50ms,slow-disk 1 50ms,drift 1 20000,drop * 1 2,hold * 1 2,deliver * 1 2,duplicate * 1 2,\
        delay * 1 2 50ms,rule drop * 1 2,release * 1 2,ask c1 x=1,stop-clients,set loss 5%";
    const GUESTS: &str = "incident restart,disconnect,half-open,readdress 1,guest 1 close";
    const RAFT: &str = "timeout 1,propose 1 x=1,change 1 +4,transfer 1 2,forget-leader 1,snapshot 1";
    const REDIS: &str = "command 1 ping,loading 1 5s,busy 1 5s,oom 1 5s,clock 1 +5s";
    const CLUSTER: &str = "move-slot 3300 2,reshard 1000 2,fix,repair,restart-administrator";
    const ETCD: &str = "txn c1 a=1,compact c1 20,revoke c1 c2,lock c1,unlock c1,campaign c1 a,resign c1,sleep c1,\
        wake c1,kill c1,start c1,nospace 1,disarm";
    let lists: &[&str] = match kind {
        Kind::Raft => &[COMMON, RAFT],
        Kind::Sentinel => &[COMMON, GUESTS, REDIS],
        Kind::Cluster => &[COMMON, GUESTS, REDIS, CLUSTER],
        Kind::Revision => &[COMMON, GUESTS, RAFT, ETCD],
    };
    lists.iter().flat_map(|list| list.split(','))
}

fn name_of(example: &str) -> &str {
    example.split(' ').next().unwrap_or_default()
}

/// Returns an example of the action with this name, or else the names of all.
fn usage(kind: Kind, name: &str) -> String {
    match examples(kind).find(|example| name_of(example) == name) {
        Some(example) => format!("expected a form such as {example:?}"),
        None => format!(
            "the actions are {}",
            Vec::from_iter(examples(kind).map(name_of)).join(", ")
        ),
    }
}

pub(crate) fn node(word: &str) -> Result<u64, String> {
    node_number(word).ok_or_else(|| format!("expected a node, found {word:?}"))
}

fn time(word: &str) -> Result<Time, String> {
    parse_time(word).ok_or_else(|| format!("expected a time, found {word:?}"))
}

/// Parses a client operation.
pub(crate) fn op(word: &str) -> Result<Op, String> {
    Op::parse(word).ok_or_else(|| format!("expected x=1, x+=1 or x?, found {word:?}"))
}

pub(crate) fn address(word: &str) -> Result<Address, String> {
    Address::parse(word).ok_or_else(|| format!("expected a node such as 3 or a client such as c3, found {word:?}"))
}

/// The maximum length of a list of addresses, whose pairs are links. The largest world has less than half as many.
const MAX_ADDRESSES: usize = 4_096;

fn too_many_addresses() -> String {
    format!("a list may have at most {MAX_ADDRESSES} addresses")
}

fn addresses(word: &str) -> Result<Vec<Address>, String> {
    match word {
        _ if word.split(',').count() > MAX_ADDRESSES => Err(too_many_addresses()),
        "*" => Ok(Vec::new()),
        _ => word.split(',').map(address).collect(),
    }
}

type Matching = (Option<MessageKind>, Vec<Address>, Vec<Address>);

fn matching(world: Kind, words: &[&str]) -> Result<Matching, String> {
    let (Some(_), [kind @ .., from, to]) = (words.get(2), words) else {
        return Err(format!(
            "expected a message kind, a sender and a receiver, found {:?}",
            words.join(" ")
        ));
    };
    let unknown = || format!("expected a kind of message, found {:?}", kind.join(" "));
    let kind = match kind {
        ["*"] => None,
        name => Some(MessageKind::parse(world, name).ok_or_else(unknown)?),
    };
    Ok((kind, addresses(from)?, addresses(to)?))
}

fn selector(world: Kind, words: &[&str]) -> Result<Selector, String> {
    if let [word] = words
        && let Some(number) = word.strip_prefix('#')
    {
        let number = number
            .parse()
            .map_err(|_| format!("expected the number of a message, found {word:?}"))?;
        return Ok(Selector::Number(number));
    }
    let (first, words) = match words {
        ["first", rest @ ..] => (true, rest),
        rest => (false, rest),
    };
    let (kind, from, to) = matching(world, words)?;
    Ok(Selector::Matching { kind, from, to, first })
}

fn rule(world: Kind, rule: Rule, words: &[&str]) -> Result<Action, String> {
    let (kind, from, to) = matching(world, words)?;
    Ok(Action::Rule { rule, kind, from, to })
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Guest(link, action) => write!(f, "guest {link} {action}"),
            Self::Crash(node) => write!(f, "crash {node}"),
            Self::Restart(node) => write!(f, "restart {node}"),
            Self::Wipe(node) => write!(f, "wipe {node}"),
            Self::Pause(node) => write!(f, "pause {node}"),
            Self::Resume(node) => write!(f, "resume {node}"),
            Self::Ask { client, op, node: None } => write!(f, "ask c{client} {op}"),
            Self::Ask {
                client,
                op,
                node: Some(node),
            } => write!(f, "ask c{client} {op} {node}"),
            Self::Cut { from, to } => write!(f, "cut {from} {to}"),
            Self::Mend { from, to } => write!(f, "mend {from} {to}"),
            Self::Partition(parts) => {
                let part = |part: &Vec<Address>| part.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ");
                write!(
                    f,
                    "partition {}",
                    parts.iter().map(part).collect::<Vec<_>>().join(" | ")
                )
            }
            Self::Disconnect => f.write_str("disconnect"),
            Self::HalfOpen => f.write_str("half-open"),
            Self::Readdress(node) => write!(f, "readdress {node}"),
            Self::NoSpace(node) => write!(f, "nospace {node}"),
            Self::Disarm => f.write_str("disarm"),
            Self::Shorthand(text) => f.write_str(text),
            Self::Heal => f.write_str("heal"),
            Self::Slow { address, by } => write!(f, "slow {address} {}", print_time(*by)),
            Self::SlowDisk { node, by } => write!(f, "slow-disk {node} {}", print_time(*by)),
            Self::Drift {
                node,
                parts_per_million,
            } => write!(f, "drift {node} {parts_per_million}"),
            Self::Drop(which) => write!(f, "drop {which}"),
            Self::Hold(which) => write!(f, "hold {which}"),
            Self::Deliver(which) => write!(f, "deliver {which}"),
            Self::Duplicate(which) => write!(f, "duplicate {which}"),
            Self::Delay { which, by } => write!(f, "delay {which} {}", print_time(*by)),
            Self::Rule { rule, kind, from, to } => write!(f, "rule {rule} {}", Link(*kind, from, to)),
            Self::Release { kind, from, to } => write!(f, "release {}", Link(*kind, from, to)),
            Self::StopClients => f.write_str("stop-clients"),
            Self::Set { name, value } => write!(f, "set {name} {value}"),
            Self::Deed(deed) => deed.fmt(f),
        }
    }
}

struct Link<'a>(Option<MessageKind>, &'a [Address], &'a [Address]);

impl fmt::Display for Link<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let list = |list: &[Address]| match list {
            [] => "*".to_string(),
            _ => list.iter().map(ToString::to_string).collect::<Vec<_>>().join(","),
        };
        match self.0 {
            Some(kind) => write!(f, "{kind}")?,
            None => f.write_str("*")?,
        }
        write!(f, " {} {}", list(self.1), list(self.2))
    }
}

impl fmt::Display for Selector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number) => write!(f, "#{number}"),
            Self::Matching { kind, from, to, first } => {
                f.write_str(if *first { "first " } else { "" })?;
                Link(*kind, from, to).fmt(f)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn actions_round_trip_through_text() {
        for text in [
            "crash 3",
            "wipe 3",
            "pause 2",
            "propose 1 x=1",
            "ask c1 x? 3",
            "ask c2 x+=7",
            "cut 1 c2",
            "partition 1 2 c1 | 3 4 5",
            "heal",
            "slow 3 50ms",
            "slow-disk 3 1500us",
            "drift 2 -20000",
            "drop #17",
            "hold App 1 3,4",
            "deliver first App 1 3",
            "deliver * * c1",
            "duplicate VoteResp 2 1",
            "delay App 1 * 50ms",
            "rule hold App 1 3",
            "rule delay 2s * 1 2",
            "release * * *",
            "change 1 +4",
            "change 1 explicit +4 -1 ~2",
            "change 1 leave",
            "transfer 1 3",
            "forget-leader 3",
            "snapshot 2",
            "stop-clients",
            "set loss 5%",
        ] {
            let action = Action::parse(Kind::Raft, text).unwrap_or_else(|error| panic!("{text}: {error}"));
            assert_eq!(action.to_string(), text);
        }
    }

    #[test]
    fn every_example_parses() {
        for kind in Kind::ALL {
            examples(kind).for_each(|text| assert_eq!(Action::parse(kind, text).err(), None));
        }
    }

    #[test]
    fn invalid_actions_are_rejected() {
        for text in [
            "",
            "crash",
            "crash x",
            "cut 1",
            "propose 1 x",
            "drop Apple 1 2",
            "change 1 4",
            "slow 1 50",
        ] {
            assert!(Action::parse(Kind::Raft, text).is_err(), "{text}");
        }
    }
}
