//! Creates a cluster, and adds and removes nodes. Each function returns whether its goal is reached.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::Goal;
use super::connections::Pipeline;
use super::obstacle::Obstacle;
use super::output::describe;
use super::planner::Planner;
use super::risk::Risk;
use super::survey::Survey;
use super::survey::health;
use super::survey::redundancy::TOO_FEW_PRIMARIES;
use super::survey::status::Status;
use super::task::{Kind, Task};
use crate::cluster::Address;
use crate::cluster::planning::PlanningError;
use crate::host::is_ip;

const NOT_EMPTY: &str = "is not empty: it has keys or slots, or knows the nodes of another cluster";

impl Planner {
    pub(super) fn create(&mut self, survey: &Survey, replicas: usize) -> Result<bool, Obstacle> {
        let nodes = self.config.seeds.iter().map(|seed| survey.only_node_at(seed));
        let nodes = nodes.collect::<Result<Vec<_>, _>>()?;
        // The plan's indexes are those of the seeds, and so of `nodes`.
        let creation = self.config.plan_creation(replicas)?;
        if creation.primaries.len() < 3 {
            self.note_problem(TOO_FEW_PRIMARIES.into());
        }
        let slots_of = |index: usize| -> Vec<u16> {
            let ranges = creation.primaries.iter().filter(|(primary, _)| *primary == index);
            ranges.flat_map(|(_, slots)| slots.clone()).collect()
        };
        for (index, node) in nodes.iter().enumerate() {
            if nodes[..index].iter().any(|earlier| earlier.id() == node.id()) {
                return Err(PlanningError::Twice(node.address().clone()).into());
            }
            let is_listed = |id: &str| nodes.iter().any(|other| other.id() == id);
            let is_planned =
                |&(replica, primary): &(usize, usize)| replica == index && node.primary() == Some(nodes[primary].id());
            // An earlier run may have given it its role.
            let fits = match node.is_primary() {
                true if node.slots.is_empty() => node.keys() == 0,
                true => node.slots == slots_of(index),
                false => creation.replicas.iter().any(is_planned),
            };
            if !fits || !node.map.nodes().iter().all(|known| is_listed(&known.id)) {
                return Err(Obstacle::invalid(node.address(), NOT_EMPTY));
            }
        }
        for &(index, _) in creation
            .primaries
            .iter()
            .filter(|(index, _)| nodes[*index].slots.is_empty())
        {
            self.note_change(format!("assign {} to {}", describe(&slots_of(index)), nodes[index]));
        }
        let pairs = Vec::from_iter(
            creation
                .replicas
                .iter()
                .map(|&(replica, primary)| (nodes[replica], nodes[primary])),
        );
        for (replica, primary) in pairs.iter().filter(|(replica, _)| replica.is_primary()) {
            self.check_future_replica(replica, primary)?;
            self.note_change(format!("make {replica} a replica of {primary}"));
        }
        if self.report.changes.is_empty() && nodes.iter().any(|node| node.map.nodes().len() < nodes.len()) {
            self.note_change("introduce the nodes to each other".into());
        }
        if self.is_read_only() {
            pairs
                .iter()
                .for_each(|(replica, primary)| self.plan_synchronization(replica, primary));
            if self.report.changes.is_empty() && !health::serving(survey).is_empty() {
                self.note_change("wait until the cluster accepts commands".into());
            }
            return Ok(true);
        }
        for (index, node) in nodes.iter().enumerate() {
            if node.is_alone() && !node.is_meeting && node.me.config_epoch == Some(0) {
                self.command(node, &["CLUSTER", "SET-CONFIG-EPOCH", &(index + 1).to_string()]);
            }
            if node.slots.is_empty() {
                self.change_slots(node, "ADDSLOTS", &slots_of(index));
            }
        }
        let meetings = nodes
            .iter()
            .enumerate()
            .map(|(index, node)| self.join(survey, node, &nodes[..index]));
        health::require(meetings.filter_map(Result::err).collect())?;
        let attached = pairs
            .iter()
            .map(|(replica, primary)| self.attach(survey, replica, primary));
        health::require(attached.filter_map(Result::err).collect())?;
        self.settle(survey)
    }

    pub(super) fn add_node(
        &mut self,
        survey: &Survey,
        address: &Address,
        replica_of: Option<&str>,
    ) -> Result<bool, Obstacle> {
        let node = survey.only_node_at(address)?;
        if replica_of.is_some_and(|name| survey.resolve(name).is_ok_and(|id| id == node.id())) {
            return Err(Obstacle::invalid(address, "cannot be its own replica"));
        }
        let primary = replica_of
            .map(|name| self.primary_for(survey, survey.resolve(name)?))
            .transpose()?;
        let is_member = survey.node(node.id()).is_some() && !node.is_alone();
        let has_role = node.primary() == Some(primary.unwrap_or(node).id());
        let is_empty = node.is_primary() && node.slots.is_empty() && node.keys() == 0;
        let knows_member = node.map.nodes().iter().any(|known| survey.node(&known.id).is_some());
        if !(is_member && has_role) {
            if !is_empty || !(node.is_alone() || knows_member) {
                let reason = if is_member {
                    "is a member already, in another role"
                } else {
                    NOT_EMPTY
                };
                return Err(Obstacle::invalid(address, reason));
            }
            primary.map_or(Ok(()), |primary| self.check_future_replica(node, primary))?;
            self.note_change(match primary {
                Some(primary) => format!("add {address} as a replica of {primary}"),
                None => format!("add {address} as a primary"),
            });
        }
        let primary = primary.filter(|primary| primary.id() != node.id());
        if let Some(primary) = primary {
            let mut followers = survey
                .nodes
                .iter()
                .filter(|other| other.follows.as_deref() == Some(node.id()));
            followers.try_for_each(|follower| self.move_replica(survey, follower, primary))?;
            if self.is_read_only() {
                self.plan_synchronization(node, primary);
            }
        }
        let others = Vec::from_iter(survey.nodes.iter().filter(|other| other.id() != node.id()));
        if !self.is_read_only() {
            self.join(survey, node, &others)?;
            if let Some(primary) = primary {
                self.attach(survey, node, primary)?;
            }
            health::require(health::members(survey))?;
            if survey.unowned().is_empty() {
                health::require(health::serving(survey))?;
            }
        }
        for other in others
            .iter()
            .filter(|other| primary.is_none() && !other.slots.is_empty())
        {
            self.copy_functions(other, node);
        }
        Ok(true)
    }

    pub(super) fn remove_node(&mut self, survey: &Survey, name: &str) -> Result<bool, Obstacle> {
        let Some(id) = self
            .leaving
            .clone()
            .map_or_else(|| self.find_leaving(survey, name), |id| Ok(Some(id)))?
        else {
            return Ok(true);
        };
        self.leaving = Some(id.clone());
        let node = survey
            .nodes
            .iter()
            .chain(&survey.outsiders)
            .find(|node| node.id() == id);
        if let Some(node) = node.filter(|node| !node.is_primary()) {
            self.require_other_copy(survey, node)?;
        }
        if !self.finish_change(survey)? {
            return Ok(false);
        }
        let has_slots = node.is_some_and(|node| !node.slots.is_empty());
        let hands_over = has_slots && !matches!(self.goal, Goal::Dissolve { .. });
        match node {
            Some(node) if hands_over => {
                self.check_min_replicas(survey, node, node)?;
                if !self.hand_over(survey, node)? {
                    return Ok(false);
                }
            }
            Some(node) if !node.is_primary() && self.report.changes.is_empty() => {
                self.check_leaving_replica(survey, node)?;
            }
            _ => {}
        }
        for replica in survey.replicas_of(&id).filter(|_| !hands_over) {
            self.note_change(format!("give the replica {replica} another primary"));
        }
        let is_reset = node.is_some_and(|node| node.is_alone() && node.slots.is_empty());
        if !is_reset && !self.move_slots(survey)? {
            return Ok(false);
        }
        if !self.is_read_only() && has_slots {
            // A failover has given it slots since the plan was made.
            self.plan = None;
            return Ok(false);
        }
        let is_staying = |other: &&Status| other.id() != id;
        let primaries = survey
            .primaries()
            .filter(is_staying)
            .filter(|other| !other.slots.is_empty());
        let neediest = primaries.min_by_key(|other| survey.replicas_of(other.id()).count());
        if let Some(primary) = neediest {
            for replica in survey.replicas_of(&id) {
                if node.is_none_or(|node| node.slots.is_empty()) {
                    self.check_future_replica(replica, primary)?;
                }
                if !self.is_read_only() {
                    return self.attach(survey, replica, primary).map(|()| false);
                }
            }
        }
        self.note_change(format!("remove {name}"));
        if self.is_read_only() {
            return Ok(true);
        }
        // The node keeps its ID until all have forgotten it, so that a new run finds it. With that ID it could not
        // rejoin for a minute.
        node.inspect(|node| self.command(node, &["CLUSTER", "RESET", "SOFT"]));
        let aware = survey
            .nodes
            .iter()
            .filter(is_staying)
            .filter(|other| other.view_of(&id).is_some());
        aware
            .clone()
            .for_each(|other| self.command(other, &["CLUSTER", "FORGET", &id]));
        node.inspect(|node| self.command(node, &["CLUSTER", "RESET", "HARD"]));
        Ok(aware.count() == 0)
    }

    /// Warns if a shard loses its last replica. The goal names that node, so this needs no further consent.
    fn check_leaving_replica(&mut self, survey: &Survey, replica: &Status) -> Result<(), Obstacle> {
        let Some(primary) = replica.primary().and_then(|id| survey.node(id)) else {
            return Ok(());
        };
        self.check_min_replicas(survey, primary, replica)?;
        if !primary.slots.is_empty() && survey.replicas_of(primary.id()).count() == 1 {
            self.warn(last_replica_warning(primary));
        }
        Ok(())
    }

    /// Fails if a shard may refuse writes without one of its nodes, unless that is allowed. `INFO` lacks the minimum.
    fn check_min_replicas(&mut self, survey: &Survey, primary: &Status, leaving: &Status) -> Result<(), Obstacle> {
        if primary.info("min_slaves_good_slaves").is_empty() {
            return Ok(());
        }
        let harm = format!("has min-replicas-to-write, so its shard may refuse writes without {leaving}");
        match survey.replicas_of(primary.id()).count() {
            ..=1 => self.take_risk(
                Risk::LessRedundancy,
                primary.address(),
                &harm,
                "add another replica first",
            )?,
            _ => self.warn(format!("{primary}: {harm}")),
        }
        Ok(())
    }

    /// Returns the ID of the node to remove, or `None` if an earlier run may have removed it.
    fn find_leaving(&mut self, survey: &Survey, name: &str) -> Result<Option<String>, Obstacle> {
        let is_gone = match Address::parse(name) {
            Some(address) => survey.at(&address).is_ok_and(Status::is_alone),
            None => name.len() == 40 && name.bytes().all(|digit| digit.is_ascii_hexdigit()),
        };
        match survey.resolve(name) {
            Err(_) if is_gone => {
                self.note_problem(format!("{name} is not a member, so nothing was removed"));
                Ok(None)
            }
            id => Ok(Some(id?.into())),
        }
    }

    /// Introduces the members that answered at an address that no peer knows, as after a restart of all of them.
    /// Returns whether there are any.
    pub(super) fn reintroduce(&mut self, survey: &Survey) -> Result<bool, Obstacle> {
        let mut has_moved = false;
        for node in survey.nodes.iter().filter(|node| survey.listing(node).is_none()) {
            for viewer in survey.nodes.iter().filter(|viewer| viewer.id() != node.id()) {
                if viewer.has_old_address_of(node) {
                    self.note_change(format!("tell the other nodes the address {node}"));
                    has_moved = true;
                    if !self.is_read_only() {
                        self.meet(survey, viewer, node)?;
                    }
                }
            }
        }
        Ok(has_moved)
    }

    /// Waits until a node and all `others` know each other. It meets each, which is faster than gossip.
    pub(super) fn join(&mut self, survey: &Survey, node: &Status, others: &[&Status]) -> Result<(), Obstacle> {
        let mut result = Ok(());
        for other in others
            .iter()
            .filter(|other| other.view_of(node.id()).and(node.view_of(other.id())).is_none())
        {
            self.meet(survey, node, other)?;
            result = Err(Obstacle::unsettled(
                node.address(),
                format!("has not met {other} on the cluster bus port"),
            ));
        }
        result
    }

    pub(super) fn meet(&mut self, survey: &Survey, node: &Status, other: &Status) -> Result<(), Obstacle> {
        let pipeline = meeting(Pipeline::default(), survey, other)?;
        self.tasks.push_back(Task::new(&node.peer, pipeline, Kind::Command));
        Ok(())
    }
}

/// Appends the command that makes a node meet `other`.
pub(super) fn meeting(pipeline: Pipeline, survey: &Survey, other: &Status) -> Result<Pipeline, Obstacle> {
    let listed = survey.listing(other).and_then(|line| line.address.as_ref());
    let address = listed.unwrap_or(other.address());
    let ip = Some(&address.host)
        .filter(|host| is_ip(host))
        .or(other.local_ip.as_ref());
    let ip = ip.ok_or_else(|| Obstacle::invalid(address, "does not answer CLIENT INFO; name it by its IP address"))?;
    let (port, bus_port) = (address.port.to_string(), other.me.bus_port.map(|port| port.to_string()));
    let words = ["CLUSTER", "MEET", ip, &port].into_iter().chain(bus_port.as_deref());
    Ok(pipeline.and(&Vec::from_iter(words)))
}

pub(super) fn last_replica_warning(primary: &Status) -> String {
    format!("{primary}: will have no replica, so its shard cannot fail over until it gets one")
}
