//! The conditions under which slots may change hands. Each function lists the violations of one.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Survey;
use super::status::Status;
use crate::cluster::operation::Cause;
use crate::cluster::operation::obstacle::{Obstacle, Wait};
use crate::cluster::operation::output::describe;
use crate::cluster::{ClusterNode, Health};

/// Fails at the first violation.
pub(crate) fn require(violations: Vec<Obstacle>) -> Result<(), Obstacle> {
    violations.into_iter().next().map_or(Ok(()), Err)
}

/// Every member answers or is known to be down, and all agree on roles and epochs. So no failover is in progress, and
/// the next claim gets an epoch above all others. A claim with a lower one is overruled, which deletes its keys.
pub(crate) fn members(survey: &Survey) -> Vec<Obstacle> {
    let silent = survey.absent.iter().filter(|node| node.health == Health::Online);
    let mut found = Vec::from_iter(silent.filter_map(|node| Some(survey.failure_at(node.address.as_ref()?))));
    for node in &survey.nodes {
        let lines = node.map.nodes().iter();
        let mut views = lines.filter_map(|line| disagreement(line, survey.node(&line.id)?));
        let reason = views
            .next()
            .or_else(|| stranger(survey, node))
            .or_else(|| conflict(survey, node));
        found.extend(reason.map(|reason| Obstacle::unsettled(node.address(), reason)));
    }
    found
}

fn disagreement(line: &ClusterNode, node: &Status) -> Option<String> {
    if !line.is_reached() && !line.myself {
        return Some(format!("has no link to {node}, or flags it as failing"));
    }
    let is_outdated = line.role != node.me.role || (node.is_primary() && line.config_epoch < node.me.config_epoch);
    is_outdated.then(|| format!("has an outdated role or epoch for {node}"))
}

fn stranger(survey: &Survey, viewer: &Status) -> Option<String> {
    let known = viewer.map.nodes().iter().filter(|line| survey.node(&line.id).is_some());
    if known.count() == survey.nodes.len() {
        return None;
    }
    let unknown = survey.nodes.iter().find(|node| viewer.view_of(node.id()).is_none())?;
    Some(format!(
        "does not know {unknown}; if that lasts, add or remove the node that has left"
    ))
}

fn conflict(survey: &Survey, node: &Status) -> Option<String> {
    let mut claims = node.slots.iter().filter_map(|slot| Some((slot, survey.owner(*slot)?)));
    if let Some((slot, rival)) = claims.find(|(_, owner)| owner.peer.link != node.peer.link) {
        return Some(format!("claims slot {slot}, as does {rival}"));
    }
    let mut earlier = survey
        .primaries()
        .filter(|other| node.is_primary() && other.id() < node.id());
    let twin = earlier.find(|other| other.me.config_epoch == node.me.config_epoch)?;
    Some(format!("has the same config epoch as {twin}"))
}

/// No primary has restarted without keys that a replica still has. Waiting would only let it overwrite them.
pub(crate) fn data(survey: &Survey) -> Vec<Obstacle> {
    let describe = |(primary, replica): (&Status, &Status)| {
        let reason = format!("{}; fail over to that replica at once", lost_keys(replica));
        Obstacle::new(primary.address(), Cause::Unsafe(reason)).waiting(Wait::Never)
    };
    survey.losses().map(describe).collect()
}

pub(crate) fn lost_keys(replica: &Status) -> String {
    format!("has restarted without keys that its replica {replica} still has, and is about to overwrite them")
}

/// Every primary accepts commands. A new or restarted one does not for two seconds.
pub(crate) fn serving(survey: &Survey) -> Vec<Obstacle> {
    let down = survey.primaries().filter(|node| node.info("cluster_state") != "ok");
    down.map(|node| Obstacle::unsettled(node.address(), "reports cluster_state:fail"))
        .collect()
}

/// No atomic migration is running, and none is deleting its leftovers.
pub(crate) fn migrations(survey: &Survey) -> Vec<Obstacle> {
    let busy = survey.primaries().filter_map(|node| {
        let state = match node.running_migration() {
            Some(migration) => &migration.state,
            None if node.number("cluster_slot_migration_active_trim_running") > 0 => "deleting keys",
            None => return None,
        };
        let obstacle = Obstacle::unsettled(
            node.address(),
            format!("is running an atomic slot migration (state: {state})"),
        );
        Some(match state {
            "none" | "failed" => obstacle,
            _ => obstacle.waiting(Wait::WhileRunning),
        })
    });
    busy.collect()
}

/// A node's belief that slots belong to another node than the one that claims them.
pub(crate) struct WrongView<'a> {
    pub(crate) viewer: &'a Status,
    pub(crate) owner: &'a Status,
    pub(crate) slots: Vec<u16>,
}

impl WrongView<'_> {
    pub(crate) fn obstacle(&self) -> Obstacle {
        let reason = format!("does not know that {} owns {}", self.owner, describe(&self.slots));
        Obstacle::unsettled(self.viewer.address(), reason)
    }
}

/// Every node knows each slot's owner. A replica that does not would claim the slot back in a failover.
pub(crate) fn views(survey: &Survey) -> Vec<WrongView<'_>> {
    let mut found = Vec::new();
    for (range, owner) in survey.ranges() {
        let Some(owner) = owner else { continue };
        for viewer in &survey.nodes {
            let is_right = |slot: u16| viewer.map.node_for_slot(slot).is_some_and(|node| node.id == owner.id());
            let listed = viewer
                .ranges
                .partition_point(|listed| *listed.slots.end() < range.start);
            let is_whole = viewer
                .ranges
                .get(listed)
                .is_some_and(|listed| listed.slots.contains(&(range.end - 1)));
            if !(is_whole && is_right(range.start)) {
                let slots = range.clone().filter(|slot| !is_right(*slot)).collect();
                found.push(WrongView { viewer, owner, slots });
            }
        }
    }
    found
}

pub(crate) fn primary_down(node: &ClusterNode, consequence: &str) -> Obstacle {
    Obstacle {
        node: node.address.clone(),
        cause: Cause::PrimaryDown(format!("primary {} is down, and {consequence}", node.id)),
        wait: Wait::UntilTimeout,
        risk: None,
    }
}
