//! The questions that a Redis Cluster world answers.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::cluster::bus::{NodeFlags, SlotSet};
use quorate::cluster::node::{ClusterState, Node};
use quorate::cluster::{SLOTS, key_slot};

use super::member::Member;
use super::scene::ClusterScene;
use crate::base::network::node_number;
use crate::redis::node_id::machine;
use crate::redis::{self, Redis};
use crate::scene::answers::{list, or_none, yes_or_no};

/// The name and argument count of each question.
pub(crate) const QUESTIONS: [(&str, usize); 41] = [
    ("slot", 1),
    ("owner", 2),
    ("owners", 1),
    ("slots", 1),
    ("ranges", 1),
    ("open", 1),
    ("keys", 2),
    ("masters", 0),
    ("state", 1),
    ("flags", 2),
    ("pfail", 2),
    ("fail", 2),
    ("failed", 1),
    ("epoch", 1),
    ("config-epoch", 1),
    ("vote-epoch", 1),
    ("known", 1),
    ("size", 1),
    ("elected", 0),
    ("elections", 0),
    ("told", 2),
    ("reply", 1),
    ("map", 2),
    ("attempts", 1),
    ("steps", 0),
    ("administrator", 0),
    ("role", 1),
    ("follows", 1),
    ("link", 1),
    ("offset", 1),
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
    ("good", 1),
];

pub(crate) fn answer(scene: &ClusterScene, words: &[&str]) -> Option<String> {
    let member = |word: &str| scene.member(node_number(word)?);
    let node = |word: &str| member(word).map(Member::node);
    let number = |word: &str, of: fn(&Node) -> u64| node(word).map(|node| or_none(node.map(of)));
    let flag = |viewer: &str, about: &str, flag: NodeFlags| {
        let flags = flags(member(viewer)?, member(about)?);
        Some(yes_or_no(flags.is_some_and(|flags| flags.any(flag))))
    };
    let client = |word: &str| {
        scene
            .clients
            .get(word.strip_prefix('c')?.parse::<usize>().ok()?.checked_sub(1)?)
    };
    Some(match words {
        ["slot", key] => key_slot(key.as_bytes()).to_string(),
        ["owner", viewer, slot] => or_none(owner(node(viewer)?, slot_of(slot)?)),
        ["owners", slot] => {
            let slot = slot_of(slot)?;
            let known: BTreeSet<Option<u64>> = up(scene).map(|node| owner(Some(node), slot)).collect();
            list(known.into_iter().map(or_none))
        }
        ["slots", node] => own_slots(member(node)?).map_or(0, SlotSet::len).to_string(),
        ["ranges", node] => {
            let ranges = own_slots(member(node)?).map(SlotSet::ranges).unwrap_or_default();
            list(ranges.into_iter().map(|(first, last)| match first == last {
                true => first.to_string(),
                false => format!("{first}-{last}"),
            }))
        }
        ["open", viewer] => {
            let open = node(viewer)?.map(open_slots).unwrap_or_default();
            list(open.into_iter())
        }
        ["keys", node, slot] => {
            let slot = slot_of(slot)?;
            let keys = scene.server(node_number(node)?)?.data().keys().map(crate::redis::text);
            keys.filter(|key| key_slot(key.as_bytes()) == slot).count().to_string()
        }
        ["masters"] => list(masters(scene).into_iter().map(|node| node.to_string())),
        ["state", viewer] => match node(viewer)?.map(Node::state) {
            None => "down",
            Some(ClusterState::Ok) => "ok",
            Some(ClusterState::Fail) => "fail",
        }
        .to_string(),
        ["flags", viewer, about] => or_none(flags(member(viewer)?, member(about)?)),
        ["pfail", viewer, about] => flag(viewer, about, NodeFlags::PFAIL)?,
        ["fail", viewer, about] => flag(viewer, about, NodeFlags::FAIL)?,
        ["failed", about] => {
            let about = member(about)?;
            let viewers = scene.members.iter().filter(|viewer| {
                let flags = flags(viewer, about);
                flags.is_some_and(|flags| flags.any(NodeFlags::FAIL))
            });
            list(viewers.map(|viewer| viewer.id.to_string()))
        }
        ["epoch", viewer] => number(viewer, Node::current_epoch)?,
        ["config-epoch", viewer] => number(viewer, Node::config_epoch)?,
        ["vote-epoch", viewer] => number(viewer, Node::last_vote_epoch)?,
        ["known", viewer] => number(viewer, |node| node.known_nodes().count() as u64)?,
        ["size", viewer] => number(viewer, |node| node.size().into())?,
        ["elected"] => or_none(scene.checker.winners().last().map(|(_, node)| node)),
        ["elections"] => list(scene.checker.winners().map(|(epoch, node)| format!("{node}@{epoch}"))),
        ["told", viewer, channel] => member(viewer)?.event_count(channel).to_string(),
        ["reply", node] => member(node)?.reply.clone(),
        ["map", name, slot] => or_none(client(name)?.owner(slot_of(slot)?)),
        ["attempts", name] => client(name)?.attempts().to_string(),
        ["steps"] => scene.administrator.orders().to_string(),
        ["administrator"] => or_none(scene.administrator.status()),
        ["undone"] => redis::undone(&scene.servers, &scene.history),
        words => return redis::answer(&scene.servers, scene.checker.tracker(), words),
    })
}

fn up(scene: &ClusterScene) -> impl Iterator<Item = &Node> {
    scene.members.iter().filter_map(Member::node)
}

fn slot_of(word: &str) -> Option<u16> {
    word.parse().ok().filter(|slot| *slot < SLOTS)
}

fn owner(node: Option<&Node>, slot: u16) -> Option<u64> {
    machine(&node?.owner(slot)?)
}

fn own_slots(member: &Member) -> Option<&SlotSet> {
    member.claim().map(|(_, slots)| slots)
}

/// Returns whether a node's cluster state is `ok`, or the node is in no cluster.
fn is_serving(node: &Node) -> bool {
    node.state() == ClusterState::Ok || node.known_nodes().count() == 1
}

/// Returns a node's migrating and importing slots: `12182->2`, `12182<-1`.
pub(super) fn open_slots(node: &Node) -> Vec<String> {
    let node_label = |id: &_| machine(id).map_or_else(|| "?".to_string(), |node| node.to_string());
    let given = node
        .migrating_slots()
        .map(|(slot, to)| format!("{slot}->{}", node_label(&to)));
    let taken = node
        .importing_slots()
        .map(|(slot, from)| format!("{slot}<-{}", node_label(&from)));
    given.chain(taken).collect()
}

/// Returns the flags that `viewer` has for `about`; `None` if it is down or does not know that node.
fn flags(viewer: &Member, about: &Member) -> Option<NodeFlags> {
    viewer.node()?.flags(about.name)
}

/// Returns the nodes that consider themselves masters with slots.
fn masters(scene: &ClusterScene) -> Vec<u64> {
    let masters = scene
        .members
        .iter()
        .filter(|member| own_slots(member).is_some_and(|slots| !slots.is_empty()));
    masters.map(|member| member.id).collect()
}

/// Returns whether all members are up and serving, all agree on the slot owners, no slot is open, no node is suspected,
/// and replicas have their masters' data. Cheap checks come first.
pub(super) fn converged(scene: &ClusterScene) -> bool {
    let all_serving = scene.members.iter().all(|member| member.node().is_some_and(is_serving));
    if !all_serving || scene.administrator.orders() > 0 {
        return false;
    }
    let masters = masters(scene);
    let follows = |server: &Redis| {
        let Some(master) = server.follows() else {
            return true;
        };
        let has_data_of = |first| scene.checker.tracker().have_same_data(server, first);
        let linked = server.server().is_some_and(|server| server.link_is_up());
        masters.contains(&master) && linked && scene.server(master).is_some_and(has_data_of)
    };
    if !scene.servers.iter().all(follows) || up(scene).any(|node| !open_slots(node).is_empty()) {
        return false;
    }
    // Once the operation has run, it collects the keys that clients cannot find.
    let hides_keys = |(member, server): (&Member, &Redis)| {
        own_slots(member).is_some_and(|slots| server.data().keys().any(|key| !slots.contains(key_slot(key))))
    };
    if scene.administrator.status().is_some() && scene.members.iter().zip(&scene.servers).any(hides_keys) {
        return false;
    }
    let down = NodeFlags::PFAIL.with(NodeFlags::FAIL).with(NodeFlags::HANDSHAKE);
    up(scene).all(|node| {
        let agrees = |master: &u64| {
            let claim = scene.member(*master).and_then(Member::claim);
            claim.is_some_and(|(_, slots)| {
                scene
                    .member(*master)
                    .is_some_and(|it| node.slots_of(it.name) == Some(slots))
            })
        };
        node.known_nodes()
            .all(|id| node.flags(id).is_some_and(|flags| !flags.any(down)))
            && masters.iter().all(agrees)
    })
}
