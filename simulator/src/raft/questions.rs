//! The questions that scripts can ask about a Raft group.

use alloc::format;
use alloc::string::{String, ToString};

use quorate::raft::{Node, Role};

use super::{RaftMachine, Replicated, describe_entry, role_name};
use crate::base::network::node_number;
use crate::base::sorted::sorted;
use crate::scene::answers::list;

/// The questions, each with its number of arguments.
pub(crate) const QUESTIONS: [(&str, usize); 20] = [
    ("leader", 0),
    ("leaders", 0),
    ("highest-term", 0),
    ("role", 1),
    ("term", 1),
    ("vote", 1),
    ("lead", 1),
    ("commit", 1),
    ("applied", 1),
    ("first", 1),
    ("last", 1),
    ("log", 1),
    ("entry", 2),
    ("members", 1),
    ("votes", 1),
    ("value", 2),
    ("match", 2),
    ("next", 2),
    ("progress", 2),
    ("why", 2),
];

pub(crate) fn answer<S: Replicated>(group: &[RaftMachine<S>], words: &[&str]) -> Option<String> {
    Some(match words {
        ["leader"] => leader(group).map_or("none".to_string(), |node| node.to_string()),
        ["leaders"] => list(leaders(group).map(|(node, _)| node.to_string())),
        ["highest-term"] => {
            let terms = group.iter().filter_map(RaftMachine::node);
            terms.map(|node| node.hard_state().term).max().unwrap_or(0).to_string()
        }
        [_, node, ..] => return of_node(group, words, node_number(node)?),
        _ => return None,
    })
}

fn at<S>(group: &[RaftMachine<S>], node: u64) -> Option<&RaftMachine<S>> {
    group.get((node as usize).checked_sub(1)?)
}

/// Returns the leader with the highest term.
pub(crate) fn leader<S: Replicated>(group: &[RaftMachine<S>]) -> Option<u64> {
    leaders(group).max_by_key(|(_, term)| *term).map(|(node, _)| node)
}

/// Returns the ID and term of every node that considers itself leader.
pub(crate) fn leaders<S: Replicated>(group: &[RaftMachine<S>]) -> impl Iterator<Item = (u64, u64)> {
    let nodes = group.iter().filter_map(RaftMachine::node);
    let leading = nodes.filter(|node| node.soft_state().role == Role::Leader);
    leading.map(|node| (node.id(), node.hard_state().term))
}

fn of_node<S: Replicated>(group: &[RaftMachine<S>], words: &[&str], node: u64) -> Option<String> {
    let machine = at(group, node)?;
    if let ["value", _, key] = words {
        return Some(machine.state().values().remove(*key).unwrap_or_default());
    }
    let Some(raft) = machine.node() else {
        return Some("down".to_string());
    };
    let (hard, soft) = (raft.hard_state(), raft.soft_state());
    Some(match words {
        ["role", _] => role_name(soft.role).to_string(),
        ["lead", _] => soft.lead.to_string(),
        ["term", _] => hard.term.to_string(),
        ["vote", _] => hard.vote.to_string(),
        ["commit", _] => hard.commit.to_string(),
        ["applied", _] => machine.applied().to_string(),
        ["first", _] => raft.status().first_index.to_string(),
        ["last", _] => raft.last().index.to_string(),
        ["log", _] => list(machine.log().iter().map(|entry| entry.term.to_string())),
        ["entry", _, index] => {
            let index = index.parse().ok()?;
            match raft.entries(index, index.saturating_add(1)).first() {
                Some(entry) => {
                    let text = describe_entry(entry);
                    let command = text
                        .split_once(' ')
                        .filter(|(name, _)| name.starts_with('c') && name.contains('#'));
                    format!("{}:{}", entry.term, command.map_or(text.as_str(), |(_, op)| op))
                }
                None => "none".to_string(),
            }
        }
        ["why", _, index] => why(raft, index.parse().ok()?).to_string(),
        ["members", _] => raft.membership().to_string(),
        ["votes", _] => {
            let votes = sorted(raft.status().votes);
            list(
                votes
                    .iter()
                    .map(|(voter, granted)| format!("{voter}{}", if *granted { '+' } else { '-' })),
            )
        }
        [question, _, peer] => {
            let peer: u64 = node_number(peer)?;
            let progress = raft.status().progress;
            match progress.iter().find(|(id, _)| *id == peer) {
                Some((_, progress)) => match *question {
                    "match" => progress.matched.to_string(),
                    "next" => progress.next.to_string(),
                    _ => format!("{:?}", progress.state).to_ascii_lowercase(),
                },
                None => "none".to_string(),
            }
        }
        _ => return None,
    })
}

/// Returns the reason why a node has not committed an entry (§3.6.2 of the dissertation).
fn why(raft: &Node, index: u64) -> &'static str {
    let progress = raft.status().progress;
    let matched = |id| {
        let peer = progress.iter().find(|(peer, _)| *peer == id);
        peer.map_or(0, |(_, progress)| progress.matched)
    };
    match raft.term_at(index) {
        _ if index <= raft.hard_state().commit => "committed",
        _ if raft.soft_state().role != Role::Leader => "not-leader",
        None => "none",
        Some(_) if raft.membership().committed(matched) < index => "too-few",
        Some(_) => "old-term",
    }
}

/// Returns whether there is a leader, and every member is up, is in its term and has applied its whole log.
pub(crate) fn converged<S: Replicated>(group: &[RaftMachine<S>]) -> bool {
    let Some(raft) = leader(group)
        .and_then(|leader| at(group, leader))
        .and_then(RaftMachine::node)
    else {
        return false;
    };
    let (last, term) = (raft.last().index, raft.hard_state().term);
    let members = raft.membership();
    let (voters, learners) = (members.voters(), &members.learners);
    let mut all = voters.as_slice().iter().chain(learners.as_slice());
    all.all(|&node| {
        at(group, node).is_some_and(|machine| {
            machine.applied() == last && machine.node().is_some_and(|raft| raft.hard_state().term == term)
        })
    })
}
