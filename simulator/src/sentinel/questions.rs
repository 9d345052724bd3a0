//! The questions that a Sentinel world answers.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString};

use quorate::sentinel::{EventKind, FailoverState, MasterStatus, Sentinel};

use super::machine::{SentinelMachine, voted_for};
use super::scene::SentinelScene;
use super::{group_name, group_named};
use crate::base::network::node_number;
use crate::redis::{self, Redis, node_at};
use crate::scene::answers::{list, or_none, yes_or_no};

/// The name and argument count of each question.
pub(crate) const QUESTIONS: [(&str, usize); 36] = [
    ("master", 2),
    ("masters", 1),
    ("primaries", 1),
    ("sdown", 2),
    ("odown", 2),
    ("flags", 2),
    ("agree", 2),
    ("epoch", 1),
    ("config-epoch", 2),
    ("vote", 2),
    ("vote-epoch", 2),
    ("failover", 2),
    ("failover-epoch", 2),
    ("promoted", 2),
    ("elected", 1),
    ("elections", 1),
    ("tilt", 1),
    ("knows", 2),
    ("replicas", 2),
    ("told", 2),
    ("role", 1),
    ("follows", 1),
    ("link", 1),
    ("offset", 1),
    ("good", 1),
    ("priority", 1),
    ("value", 2),
    ("writes", 1),
    ("acknowledged", 0),
    ("replicated", 0),
    ("at-risk", 0),
    ("ledger", 0),
    ("lost", 0),
    ("window", 0),
    ("refused", 0),
    ("undone", 0),
];

/// Returns whether `words` is a question that names no group: `leader` or `masters`.
#[cfg(feature = "all-kinds")]
pub(crate) fn has_implied_group(words: &[&str]) -> bool {
    matches!(words, ["leader" | "masters"])
}

pub(crate) fn answer(scene: &SentinelScene, words: &[&str]) -> Option<String> {
    if let [question, sentinel, group] = words
        && let Some(answer) = of_group(scene, question, sentinel, group)
    {
        return answer;
    }
    Some(match words {
        ["leader"] => or_none(leader(scene)),
        ["masters"] => list(running_masters(scene).map(|node| node.to_string())),
        ["masters", group] => {
            group_of(scene, group)?;
            let masters = masters(scene, group);
            list(masters.into_iter().map(|(node, _)| or_none(node)))
        }
        ["primaries", group] => {
            let group = group_of(scene, group)?;
            let primaries = running_masters(scene).filter(|node| scene.group_of(*node) == group);
            list(primaries.map(|node| node.to_string()))
        }
        ["sdown", sentinel, node] => {
            let node = node_number(node)?;
            yes_or_no(
                flags(machine(scene, sentinel)?, node)?
                    .split(',')
                    .any(|flag| flag == "s_down"),
            )
        }
        ["flags", sentinel, node] => flags(machine(scene, sentinel)?, node_number(node)?)?,
        ["epoch", sentinel] => or_none(machine(scene, sentinel)?.sentinel().map(Sentinel::current_epoch)),
        ["tilt", sentinel] => yes_or_no(machine(scene, sentinel)?.sentinel().is_some_and(Sentinel::in_tilt)),
        ["told", sentinel, event] => {
            let kind = EventKind::ALL.iter().find(|kind| kind.name() == *event)?;
            machine(scene, sentinel)?.event_count(*kind).to_string()
        }
        ["elected", group] => or_none(
            scene
                .checker
                .leaders(group_of(scene, group)?)
                .last()
                .map(|(_, node)| node),
        ),
        ["elections", group] => {
            let leaders = scene.checker.leaders(group_of(scene, group)?);
            list(leaders.map(|(epoch, node)| format!("{node}@{epoch}")))
        }
        ["undone"] => redis::undone(&scene.servers, &scene.history),
        words => return redis::answer(&scene.servers, scene.checker.tracker(), words),
    })
}

/// Answers a question about a sentinel's view of a group. The outer `None` means that `question` is not of this type.
fn of_group(scene: &SentinelScene, question: &str, sentinel: &str, group: &str) -> Option<Option<String>> {
    let about: fn(&MasterStatus) -> String = match question {
        "master" => |master| or_none(node_at(master.current_address.target())),
        "odown" => |master| yes_or_no(master.instance.flags.iter().any(|flag| flag == "o_down")),
        "agree" => |master| master.agree.to_string(),
        "config-epoch" => |master| master.config_epoch.to_string(),
        "vote" => |master| or_none(voted_for(master)),
        "vote-epoch" => |master| master.leader_epoch.to_string(),
        "failover" => |master| master.failover_state.name().to_string(),
        "failover-epoch" => |master| master.failover_epoch.to_string(),
        "promoted" => |master| or_none(promoted(master)),
        "knows" => |master| master.sentinels.len().to_string(),
        "replicas" => |master| master.replicas.len().to_string(),
        _ => return None,
    };
    let known = group_of(scene, group).and(machine(scene, sentinel));
    Some(known.map(|machine| machine.master(group).as_ref().map_or_else(|| "none".to_string(), about)))
}

fn promoted(master: &MasterStatus) -> Option<u64> {
    let name = master.promoted.as_ref()?;
    let replica = master.replicas.iter().find(|replica| replica.instance.name == *name)?;
    node_at(replica.instance.address.target())
}

fn group_of(scene: &SentinelScene, name: &str) -> Option<u64> {
    let group = group_named(name)?;
    scene.groups().any(|(known, _)| known == group).then_some(group)
}

fn machine<'a>(scene: &'a SentinelScene, word: &str) -> Option<&'a SentinelMachine> {
    scene.sentinel(node_number(word)?)
}

/// Returns the flags that a sentinel has for a node.
fn flags(machine: &SentinelMachine, node: u64) -> Option<String> {
    let status = machine.status()?;
    let instances = status.masters.iter().flat_map(|master| {
        let replicas = master.replicas.iter().map(|replica| &replica.instance);
        let sentinels = master.sentinels.iter().map(|sentinel| &sentinel.instance);
        core::iter::once(&master.instance).chain(replicas).chain(sentinels)
    });
    let mut found = instances.filter(|instance| node_at(instance.address.target()) == Some(node));
    found.next().map(|instance| instance.flags.join(","))
}

/// Returns the running servers that act as masters.
fn running_masters(scene: &SentinelScene) -> impl Iterator<Item = u64> {
    let is_master = |server: &&Redis| server.server().is_some_and(|server| server.is_primary());
    scene.servers.iter().filter(is_master).map(|server| server.id)
}

/// Returns the running master of the first group. Of several, it is the one that sentinels know with the highest epoch.
fn leader(scene: &SentinelScene) -> Option<u64> {
    let known = masters(scene, &group_name(0));
    let epoch = |node: &u64| {
        known
            .iter()
            .rfind(|(master, _)| *master == Some(*node))
            .map(|(_, epoch)| *epoch)
    };
    running_masters(scene)
        .filter(|node| scene.group_of(*node) == 0)
        .max_by_key(epoch)
}

/// Returns the distinct (master, config epoch) pairs that the running sentinels have for a group.
fn masters(scene: &SentinelScene, group: &str) -> BTreeSet<(Option<u64>, u64)> {
    let known = scene.sentinels.iter().filter_map(|machine| machine.master(group));
    known
        .map(|master| (node_at(master.current_address.target()), master.config_epoch))
        .collect()
}

/// Returns whether all machines are up and healthy, the sentinels agree on each group's master, and the other servers
/// replicate it and have the same data.
pub(super) fn converged(scene: &SentinelScene) -> bool {
    scene.groups().all(|(group, name)| {
        let masters = masters(scene, &name);
        let [(Some(master), _)] = masters.iter().copied().collect::<alloc::vec::Vec<_>>()[..] else {
            return false;
        };
        let Some(first) = scene.server(master).filter(|server| scene.group_of(server.id) == group) else {
            return false;
        };
        let follows = |server: &Redis| {
            let Some(live) = server.server() else {
                return false;
            };
            let right = match server.id == master {
                true => live.is_primary(),
                false => server.follows() == Some(master) && live.link_is_up(),
            };
            right && scene.checker.tracker().have_same_data(server, first)
        };
        scene
            .servers
            .iter()
            .filter(|server| scene.group_of(server.id) == group)
            .all(follows)
            && scene.sentinels.iter().all(|machine| is_stable(scene, machine, &name))
    })
}

/// Returns whether a sentinel knows all instances of a group, flags none as down, and is in neither a failover nor
/// TILT.
fn is_stable(scene: &SentinelScene, machine: &SentinelMachine, group: &str) -> bool {
    let Some(master) = machine.master(group) else {
        return false;
    };
    let servers = scene.servers.len() / scene.groups().count().max(1);
    let is_healthy = |flags: &[String]| flags.iter().all(|flag| flag != "s_down" && flag != "o_down");
    master.failover_state == FailoverState::None
        && master.replicas.len() + 1 == servers
        && master.sentinels.len() + 1 == scene.sentinels.len()
        && is_healthy(&master.instance.flags)
        && master
            .replicas
            .iter()
            .all(|replica| is_healthy(&replica.instance.flags))
        && master
            .sentinels
            .iter()
            .all(|sentinel| is_healthy(&sentinel.instance.flags))
        && !machine.sentinel().is_none_or(Sentinel::in_tilt)
}
