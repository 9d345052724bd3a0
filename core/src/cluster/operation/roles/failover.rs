//! Hands a shard to one of its replicas.
//!
//! In a planned failover, the primary holds its writes until the replica has them all, and a majority votes
//! (`clusterHandleManualFailover`). A replica gives up after five seconds, and its primary goes on after ten.

use alloc::format;

use super::Change;
use crate::cluster::ClusterNode;
use crate::cluster::operation::Cause;
use crate::cluster::operation::membership::last_replica_warning;
use crate::cluster::operation::obstacle::{Obstacle, Wait};
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::preflight::formats::{may_not_replicate, unreadable_snapshot};
use crate::cluster::operation::preflight::releases::misreads;
use crate::cluster::operation::risk::Risk;
use crate::cluster::operation::survey::Survey;
use crate::cluster::operation::survey::health::{self, WrongView};
use crate::cluster::operation::survey::status::Status;

/// The time from one attempt to the next. A failed one holds the shard's writes for two thirds of it.
const ATTEMPT_MS: u64 = 15_000;
const MAX_ATTEMPTS: u32 = 3;
/// The lag in bytes that a replica is sure to make up during an attempt.
const MAX_LAG: u64 = 16 << 20;

impl Planner {
    pub(crate) fn fail_over(&mut self, survey: &Survey, name: &str) -> Result<bool, Obstacle> {
        let node = survey.answering(name)?;
        if node.is_primary() && self.roles.attempts == 0 {
            let advice =
                successor(survey, node).map(|replica| format!("; name its replica {replica} to hand its shard over"));
            self.note(format!("{node} is a primary already{}", advice.unwrap_or_default()));
            return Ok(true);
        }
        self.promote(survey, node)
    }

    /// Lets the best replica of a primary take over. The caller goes on with [`Self::finish_change`].
    pub(crate) fn hand_over(&mut self, survey: &Survey, primary: &Status) -> Result<bool, Obstacle> {
        let Some(replica) = successor(survey, primary) else {
            let remedy = match survey.has_replica(primary) {
                true => "wait until its replica has synchronized",
                false => "add a replica for it first",
            };
            let reason =
                format!("has slots, and no replica that could take them over; {remedy}, or dissolve its shard");
            return Err(Obstacle::invalid(primary.address(), reason));
        };
        if survey.replicas_of(primary.id()).count() == 1 {
            self.warn(last_replica_warning(replica));
        }
        let replica = replica.id().into();
        self.roles.change = Some(Change::Promote { replica });
        self.finish_change(survey)
    }

    /// Returns whether a node is a primary, and all others know that.
    pub(super) fn promote(&mut self, survey: &Survey, node: &Status) -> Result<bool, Obstacle> {
        // A rescue cannot wait until all nodes have heard from the restarted primary.
        let loss = survey
            .losses()
            .find(|(primary, _)| Some(primary.id()) == node.primary());
        if loss.is_none() {
            health::require(health::members(survey))?;
        }
        if node.is_primary() {
            if core::mem::take(&mut self.roles.is_rescue) && node.keys() == 0 {
                let reason = "has copied its empty primary before it could take over".into();
                return Err(Obstacle::new(node.address(), Cause::KeysMissing(reason)).waiting(Wait::Never));
            }
            health::require(health::views(survey).iter().map(WrongView::obstacle).collect())?;
            self.mend_chains(survey, node)?;
            self.await_replicas(survey, node)?;
            self.roles.attempt_ends = 0;
            return Ok(true);
        }
        if self.now < self.roles.attempt_ends {
            return Err(Obstacle::unsettled(node.address(), "is taking over").waiting(Wait::WhileRunning));
        }
        let id = node.primary().unwrap_or_default();
        let mode = match (survey.node(id), survey.absent_node(id)) {
            _ if let Some((primary, holder)) = loss => Some(self.prepare_rescue(node, primary, holder)?),
            (Some(primary), _) if self.prepare_handover(survey, node, primary)? => None,
            (Some(_), _) => return Ok(false),
            (None, Some(primary)) => Some(self.prepare_takeover(survey, node, primary)?),
            (None, None) => return Err(Obstacle::unsettled(node.address(), "does not know its primary")),
        };
        if self.is_read_only() {
            return Ok(true);
        }
        if self.roles.attempts >= MAX_ATTEMPTS {
            let reason = format!("has not taken over in {MAX_ATTEMPTS} attempts; see its log");
            return Err(Obstacle::unsettled(node.address(), reason).waiting(Wait::Never));
        }
        self.roles.attempts += 1;
        self.roles.attempt_ends = self.now.saturating_add(ATTEMPT_MS);
        match mode {
            Some(mode) => self.command(node, &["CLUSTER", "FAILOVER", mode]),
            None => self.command(node, &["CLUSTER", "FAILOVER"]),
        }
        Ok(false)
    }

    /// Returns whether a planned failover can start. If not, it has queued the next step towards that.
    fn prepare_handover(&mut self, survey: &Survey, node: &Status, primary: &Status) -> Result<bool, Obstacle> {
        if primary.slots.is_empty() {
            return Err(Obstacle::invalid(
                primary.address(),
                "has no slots, so its replica could not win a vote",
            ));
        }
        // A replica of Redis would not know that a slot is open, and both servers may delete stray keys.
        if survey.unowned().is_empty() {
            if !self.settle(survey)? {
                return Ok(false);
            }
        } else if !primary.map.open_slots().is_empty() {
            return Err(Obstacle::unsettled(
                primary.address(),
                "has open slots, while another shard is down",
            ));
        }
        if node.number("unexpected_error_replies") > 0 {
            let reason = "has refused replicated commands, so it may lack keys; see its log, and synchronize it anew";
            return Err(Obstacle::new(node.address(), Cause::Unsafe(reason.into())).waiting(Wait::Never));
        }
        self.require_faithful_copy(node, primary)?;
        for other in survey.shard(primary) {
            if Some(other.id()) != self.leaving.as_deref() && may_not_replicate(other, node) {
                self.warn(format!(
                    "{other}: {}, so upgrade or remove it next",
                    unreadable_snapshot(other, node)
                ));
            }
        }
        self.note_change(format!("hand the shard of {primary} to {node}"));
        if node.follows.as_deref() != Some(primary.id()) {
            self.note_change(format!("make {node} a replica of {primary}"));
        }
        if self.is_read_only() {
            self.plan_synchronization(node, primary);
            return Ok(true);
        }
        self.attach(survey, node, primary)?;
        match node.lag_behind(primary) {
            ..=MAX_LAG => Ok(true),
            _ => Err(Obstacle::unsettled(node.address(), format!("is far behind {primary}"))),
        }
    }

    /// Returns the option of `CLUSTER FAILOVER` that replaces a primary which has lost its keys.
    fn prepare_rescue(&mut self, node: &Status, primary: &Status, holder: &Status) -> Result<&'static str, Obstacle> {
        if !node.has_lost_writes(primary) {
            return Err(Obstacle::invalid(primary.address(), health::lost_keys(holder)));
        }
        if primary.keys() > 0 {
            let harm =
                format!("has restarted without keys that {node} still has, whose takeover loses its writes since");
            self.take_risk(Risk::Force, primary.address(), &harm, "let it overwrite those keys")?;
        }
        self.note_change(format!(
            "let {node} take over from {primary}, which has restarted without its keys"
        ));
        self.roles.is_rescue = true;
        Ok("FORCE")
    }

    /// Returns whether every primary that has restarted without its keys is replaced.
    pub(crate) fn rescue_all(&mut self, survey: &Survey) -> Result<bool, Obstacle> {
        if self.roles.is_rescue && !self.finish_change(survey)? {
            return Ok(false);
        }
        for (_, replica) in survey.losses() {
            self.roles.attempts = 0;
            self.roles.change = Some(Change::Promote {
                replica: replica.id().into(),
            });
            if !self.finish_change(survey)? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Returns the option of `CLUSTER FAILOVER` that replaces a primary which is down.
    fn prepare_takeover(
        &mut self,
        survey: &Survey,
        node: &Status,
        primary: &ClusterNode,
    ) -> Result<&'static str, Obstacle> {
        let name = primary
            .address
            .as_ref()
            .map_or_else(|| primary.id.clone(), |address| format!("{address}"));
        if node.lacks_data() {
            return Err(Obstacle::invalid(
                node.address(),
                format!("has never had the keys of {name}, which is down"),
            ));
        }
        let offset = |replica: &Status| replica.number("slave_repl_offset");
        if let Some(better) = survey
            .replicas_of(&primary.id)
            .find(|other| offset(other) > offset(node))
        {
            let reason =
                format!("has fewer writes of {name}, which is down, than {better}; let that replica take over");
            return Err(Obstacle::invalid(node.address(), reason));
        }
        let has_majority = survey.voters().count() > survey.absent_voters().count();
        let mut harm = format!("would replace {name}, which is down, and lose the writes that it has not received");
        if !has_majority {
            harm += "; no majority of the primaries can vote, so if the others are only cut off, all that they accept \
                     for this shard is lost too";
        }
        self.take_risk(Risk::Force, node.address(), &harm, "start that primary")?;
        self.note_change(format!("let {node} take over the shard of {name}"));
        Ok(if has_majority { "FORCE" } else { "TAKEOVER" })
    }

    /// Waits for the replicas of a new primary that stay, and that can read its snapshot.
    fn await_replicas(&self, survey: &Survey, primary: &Status) -> Result<(), Obstacle> {
        let is_awaited =
            |replica: &&Status| Some(replica.id()) != self.leaving.as_deref() && !may_not_replicate(replica, primary);
        let mut replicas = survey.replicas_of(primary.id()).filter(is_awaited);
        match replicas.find(|replica| !replica.is_linked()) {
            Some(replica) => Err(Obstacle::unsettled(
                replica.address(),
                format!("has not synchronized with {primary}"),
            )),
            None => Ok(()),
        }
    }
}

/// Returns the replica that best replaces a primary: one with a faithful copy that may take over, of the newest release.
fn successor<'a>(survey: &'a Survey, primary: &'a Status) -> Option<&'a Status> {
    let replicas = survey.replicas_of(primary.id()).filter(|replica| replica.is_linked());
    replicas.max_by_key(|replica| {
        let is_sound = replica.number("unexpected_error_replies") == 0;
        let is_newer = may_not_replicate(primary, replica);
        (
            is_sound,
            !replica.never_takes_over,
            is_newer,
            misreads(replica, primary).is_none(),
        )
    })
}
