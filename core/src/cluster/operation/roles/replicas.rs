//! Makes a node the replica of a primary.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Change;
use crate::cluster::operation::connections::Pipeline;
use crate::cluster::operation::membership::meeting;
use crate::cluster::operation::obstacle::Obstacle;
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::risk::Risk;
use crate::cluster::operation::survey::Survey;
use crate::cluster::operation::survey::health;
use crate::cluster::operation::survey::status::Status;
use crate::cluster::operation::task::{Kind, Task};

impl Planner {
    pub(crate) fn replicate(&mut self, survey: &Survey, name: &str, primary: &str) -> Result<bool, Obstacle> {
        if self.roles.change.is_none() {
            let (node, primary) = (
                survey.answering(name)?,
                self.primary_for(survey, survey.resolve(primary)?)?,
            );
            if node.id() == primary.id() {
                return Err(Obstacle::invalid(
                    node.address(),
                    "cannot be its own replica; fail over to another node",
                ));
            }
            if node.is_primary() && (!node.slots.is_empty() || node.keys() > 0) {
                return Err(Obstacle::invalid(
                    node.address(),
                    "is a primary with slots or keys; hand its shard over first",
                ));
            }
            if node.primary() != Some(primary.id()) {
                self.require_dispensable(survey, node)?;
            }
            let (replica, primary) = (node.id().into(), primary.id().into());
            self.roles.change = Some(Change::Attach { replica, primary });
        }
        self.finish_change(survey)
    }

    /// Fails if a replica's shard needs it, unless that is allowed.
    fn require_dispensable(&mut self, survey: &Survey, node: &Status) -> Result<(), Obstacle> {
        let Some(id) = node.primary().filter(|_| !node.is_primary()) else {
            return Ok(());
        };
        let Some(primary) = survey.node(id) else {
            return self.require_other_copy(survey, node);
        };
        let is_other = |other: &Status| other.id() != node.id() && other.is_linked();
        if primary.slots.is_empty() || survey.replicas_of(id).any(is_other) {
            return Ok(());
        }
        let harm = format!("would have no replica without {node}, so its shard could not fail over");
        self.take_risk(
            Risk::LessRedundancy,
            primary.address(),
            &harm,
            "add another replica for it first",
        )
    }

    /// Fails if a replica that is to lose its keys has the last copy of a primary's that is down.
    pub(crate) fn require_other_copy(&self, survey: &Survey, node: &Status) -> Result<(), Obstacle> {
        match node.primary().and_then(|id| survey.absent_node(id)) {
            Some(primary) if node.keys() > 0 && !survey.listed_slots(&primary.id).is_empty() => {
                Err(health::primary_down(
                    primary,
                    &format!("its replica {node} may have the last copy of its keys"),
                ))
            }
            _ => Ok(()),
        }
    }

    /// Waits until a node and its own replicas replicate a primary, and all nodes know that.
    pub(crate) fn move_replica(&mut self, survey: &Survey, node: &Status, primary: &Status) -> Result<(), Obstacle> {
        let followers = survey
            .nodes
            .iter()
            .filter(|other| other.follows.as_deref() == Some(node.id()));
        let moving = Vec::from_iter(followers.chain([node]));
        for replica in moving
            .iter()
            .filter(|replica| replica.follows.as_deref() != Some(primary.id()))
        {
            if replica.primary() != Some(primary.id()) {
                self.check_future_replica(replica, primary)?;
            }
            self.note_change(format!("make {replica} a replica of {primary}"));
        }
        if self.is_read_only() {
            self.plan_synchronization(node, primary);
            return Ok(());
        }
        moving
            .iter()
            .try_for_each(|replica| self.attach(survey, replica, primary))?;
        health::require(health::members(survey))
    }

    /// Reports the wait of [`Self::attach`], which may be all that an earlier run has left.
    pub(crate) fn plan_synchronization(&mut self, replica: &Status, primary: &Status) {
        if replica.follows.as_deref() == Some(primary.id()) && !replica.is_linked() {
            self.note_change(format!("wait until {replica} has synchronized with {primary}"));
        }
    }

    /// Waits until a node replicates a primary. Before its first snapshot it cannot replace that primary.
    pub(crate) fn attach(&mut self, survey: &Survey, replica: &Status, primary: &Status) -> Result<(), Obstacle> {
        if replica.follows.as_deref() == Some(primary.id()) {
            if replica.is_linked() {
                return Ok(());
            }
        } else if replica.is_meeting {
            // A `MEET` in flight still calls the node a primary. If it arrives last, Valkey 9.1 may believe that for
            // good (valkey-io/valkey#5807).
            return Err(Obstacle::unsettled(replica.address(), "is meeting a new node"));
        } else if !replica.is_primary() && replica.primary() != Some(primary.id()) {
            self.empty(survey, replica)?;
            self.roles.emptied.push([replica.id().into(), primary.id().into()]);
        } else {
            let others = Vec::from_iter(survey.nodes.iter().filter(|other| other.id() != replica.id()));
            self.join(survey, replica, &others)?;
            self.command(replica, &["CLUSTER", "REPLICATE", primary.id()]);
        }
        let reason = match (replica.version(), primary.version()) {
            (own, other) if own != other => format!("; it runs {own}, and may not read the snapshot of {other}"),
            _ => String::new(),
        };
        Err(Obstacle::unsettled(
            replica.address(),
            format!("has not synchronized with {primary}{reason}"),
        ))
    }

    /// Waits until the replicas that were emptied have their new primaries.
    pub(crate) fn attach_emptied(&mut self, survey: &Survey) -> Result<(), Obstacle> {
        while let Some([replica, primary]) = self.roles.emptied.last() {
            let (replica, primary) = (survey.answering(replica)?, self.primary_for(survey, primary)?);
            if replica.id() != primary.id() {
                self.attach(survey, replica, primary)?;
            }
            self.roles.emptied.pop();
        }
        Ok(())
    }

    /// Makes a replica an empty primary. Until its first snapshot, it could otherwise be elected with another shard's
    /// keys (`clusterHandleSlaveFailover`). The reset makes it forget all nodes, so the same pipeline has it meet them.
    fn empty(&mut self, survey: &Survey, replica: &Status) -> Result<(), Obstacle> {
        self.require_other_copy(survey, replica)?;
        let mut pipeline = Pipeline::of(&["CLUSTER", "RESET", "SOFT"]);
        for other in survey.nodes.iter().filter(|other| other.id() != replica.id()) {
            pipeline = meeting(pipeline, survey, other)?;
        }
        let task = Task::new(&replica.peer, pipeline, Kind::Command);
        // It frees all its keys first.
        self.tasks.push_back(Task {
            is_patient: true,
            ..task
        });
        Ok(())
    }
}
