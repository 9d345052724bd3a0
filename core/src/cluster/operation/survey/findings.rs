//! Describes a cluster for an operator: its nodes, its problems, and their remedies.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Survey;
use super::health::{self, WrongView};
use super::redundancy::Layout;
use super::status::Status;
use crate::cluster::operation::Cause;
use crate::cluster::operation::output::describe;
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::preflight::formats::may_not_replicate;
use crate::cluster::{Address, ClusterNode, Health, NodeRole, OpenWay};

/// A member of a cluster, as a check has found it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct NodeSummary {
    /// The node's ID.
    pub id: String,
    /// Its address, unless the other nodes have lost it.
    pub address: Option<Address>,
    /// Whether it is a primary or a replica.
    pub role: NodeRole,
    /// The ID of its shard's primary, which may be its own, if that is known.
    pub shard: Option<String>,
    /// The slots that it serves, in order. For a node that did not answer, those that no other node claims.
    pub slots: Vec<u16>,
    /// The number of its keys, if it answered.
    pub keys: Option<u64>,
    /// Its server and version, such as `Redis 7.0.15`, if it answered.
    pub version: Option<String>,
    /// The ID of the node that it replicates, if it is a replica that answered.
    pub follows: Option<String>,
    /// The bytes of memory that it uses, if it answered.
    pub memory: Option<u64>,
    /// Its `maxmemory`, if it has one.
    pub max_memory: Option<u64>,
    /// The bytes of its primary's writes that it has yet to apply, if it is a replica with a link to it.
    pub lag: Option<u64>,
    /// Whether it is running, but has answered with an error, such as a refusal of the login.
    pub has_refused: bool,
}

/// The way to repair a problem.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Remedy {
    /// Run [`Goal::Fix`](crate::cluster::operation::Goal::Fix).
    Fix,
    /// Start the node again. If it is gone for good, run [`Goal::RemoveNode`](crate::cluster::operation::Goal::RemoveNode).
    RestartOrRemove {
        /// The node's ID.
        node: String,
        /// Whether the removal needs `force`, because it gives up keys.
        force: bool,
    },
    /// Wait for the failover, or start the primary again. If neither can happen, run
    /// [`Goal::Failover`](crate::cluster::operation::Goal::Failover) with `force`.
    RestartOrTakeOver {
        /// The primary's ID.
        primary: String,
        /// The replica that has the most of its writes.
        replica: Address,
    },
    /// Run [`Goal::Failover`](crate::cluster::operation::Goal::Failover) at once.
    FailOver {
        /// The replica that is to take over.
        replica: Address,
        /// Whether that needs `force`, because it gives up writes.
        force: bool,
    },
    /// No operation repairs it. The text says what to do.
    Manual(&'static str),
}

const WAIT_FOR_GOSSIP: Remedy = Remedy::Manual("check again after a node timeout; if it lasts, check the bus port");

impl Planner {
    /// Lists the cluster's problems. Returns whether it has; if not, it has queued a census.
    pub(crate) fn check(&mut self, survey: &Survey) -> bool {
        // A second census could be outdated as well, while another tool moves slots.
        if self.census.is_none() && !self.has_census(survey) {
            return false;
        }
        self.nodes = summaries(survey);
        for (primary, replica) in survey.losses() {
            let remedy = Remedy::FailOver {
                replica: replica.address().clone(),
                force: primary.keys() > 0,
            };
            self.note_finding(format!("{primary}: {}", health::lost_keys(replica)), remedy);
        }
        for violation in health::members(survey) {
            let silent = survey.absent.iter().find(|node| node.address == violation.node);
            let remedy = match silent {
                Some(node) => remedy_for_absent(survey, node),
                None => reconnection(survey).unwrap_or(WAIT_FOR_GOSSIP),
            };
            self.note_finding(violation.text(), remedy);
        }
        for view in health::views(survey).iter().map(WrongView::obstacle) {
            self.note_finding(view.text(), reconnection(survey).unwrap_or(Remedy::Fix));
        }
        let mut unserved = survey.unowned();
        for node in survey.absent.iter().filter(|node| node.health == Health::Online) {
            let slots = survey.listed_slots(&node.id);
            unserved.retain(|slot| slots.binary_search(slot).is_err());
            let text = format!("node {} could not be asked, so this check omits its", node.id);
            self.note_slots(&text, &slots, remedy_for_absent(survey, node));
        }
        let coverage = absent_owner(survey).map_or(Remedy::Fix, |node| remedy_for_absent(survey, node));
        for violation in health::serving(survey) {
            let remedy = if survey.nodes.len() == 1 && !survey.absent.is_empty() {
                Remedy::Manual("start the other nodes; if they have new addresses, run fix with all nodes as seeds")
            } else if survey.unowned().is_empty() {
                reconnection(survey).unwrap_or(WAIT_FOR_GOSSIP)
            } else {
                coverage.clone()
            };
            self.note_finding(violation.text(), remedy);
        }
        for violation in health::migrations(survey) {
            self.note_finding(violation.text(), Remedy::Manual("wait for its end"));
        }
        self.note_slots("no node serves", &unserved, coverage);
        survey.primaries().for_each(|node| self.check_slots(node));
        self.report_weaknesses(&Layout::of(survey));
        true
    }

    fn check_slots(&mut self, node: &Status) {
        for (way, verb) in [(OpenWay::Migrating, "migrating"), (OpenWay::Importing, "importing")] {
            let open = node.map.open_slots().iter().filter(|open| open.way == way);
            let slots = Vec::from_iter(open.map(|open| open.slot));
            self.note_slots(&format!("{node}: is {verb}"), &slots, Remedy::Fix);
        }
        let is_hidden =
            |slot: &u16| node.open_to(*slot, OpenWay::Importing).is_none() && node.slots.binary_search(slot).is_err();
        let hidden = Vec::from_iter(self.stray_slots(node).filter(is_hidden));
        self.note_slots(&format!("{node}: has keys outside its slots, in"), &hidden, Remedy::Fix);
    }

    fn note_slots(&mut self, text: &str, slots: &[u16], remedy: Remedy) {
        if !slots.is_empty() {
            self.note_finding(format!("{text} {}", describe(slots)), remedy);
        }
    }

    /// Reports the members that are known to be down, replicas that may lack keys, and primaries that refuse writes.
    pub(crate) fn note_outages(&mut self, survey: &Survey) {
        let leaving = self.leaving.clone();
        for node in survey.absent.iter().filter(|node| Some(&node.id) != leaving.as_ref()) {
            let text = match &node.address {
                Some(_) if node.health == Health::Online => continue,
                Some(address) => format!("{address}: node {} is down", node.id),
                None => format!("node {} is down, and has no address", node.id),
            };
            self.note_finding(text, remedy_for_absent(survey, node));
        }
        for node in survey.nodes.iter().filter(|node| !node.is_primary()) {
            let primary = node.primary().and_then(|id| survey.node(id));
            if node.info("master_link_status") == "down" && primary.is_none_or(|primary| !node.has_lost_writes(primary))
            {
                let remedy = Remedy::Manual(if primary.is_some_and(|primary| may_not_replicate(node, primary)) {
                    "upgrade or remove it, since its version may not read its primary's snapshot"
                } else {
                    "wait for its synchronization; if that fails, see its log, masterauth and \
                     client-output-buffer-limit"
                });
                let state = if node.lacks_data() {
                    ", and has none of its keys, so it cannot take over"
                } else {
                    ""
                };
                self.note_finding(format!("{node}: is not synchronized with its primary{state}"), remedy);
            }
            if node.number("unexpected_error_replies") > 0 {
                let remedy = Remedy::Manual(
                    "see its log; give it its primary's version and a full synchronization, then run CONFIG RESETSTAT",
                );
                self.note_finding(
                    format!("{node}: has refused replicated commands, so it may lack keys"),
                    remedy,
                );
            }
        }
        for node in survey.primaries().filter(|node| node.refuses_writes_for_memory()) {
            let remedy = Remedy::Manual("raise its maxmemory, or move slots away from it");
            self.note_finding(format!("{node}: has reached its maxmemory"), remedy);
        }
        for node in survey.primaries() {
            if !node.slots.is_empty() && node.info("min_slaves_good_slaves") == "0" {
                let remedy = Remedy::Manual("give it a replica, or set min-replicas-to-write to 0");
                self.note_finding(format!("{node}: refuses writes, since it has no good replica"), remedy);
            }
        }
    }
}

/// Returns the remedy for members that gossip will not bring together again, if there are any.
fn reconnection(survey: &Survey) -> Option<Remedy> {
    let has_moved = |node: &Status| {
        survey.listing(node).is_none() && survey.nodes.iter().any(|viewer| viewer.has_old_address_of(node))
    };
    if survey.nodes.iter().any(has_moved) {
        return Some(Remedy::Fix);
    }
    if survey.nodes.len() > 1 && survey.nodes.iter().any(Status::is_alone) {
        return Some(Remedy::Manual(
            "a member knows no other node, as after CLUSTER RESET; run add-node or remove-node for it",
        ));
    }
    None
}

fn has_refused(survey: &Survey, node: &ClusterNode) -> bool {
    let failure = node.address.as_ref().map(|address| survey.failure_at(address));
    node.health == Health::Online && failure.is_some_and(|failure| matches!(failure.cause, Cause::Refused(_)))
}

fn absent_owner(survey: &Survey) -> Option<&ClusterNode> {
    survey.absent_voters().min_by_key(|node| node.health == Health::Online)
}

fn remedy_for_absent(survey: &Survey, node: &ClusterNode) -> Remedy {
    if has_refused(survey, node) {
        return Remedy::Manual("the node is running; correct the login, or remove the cause of its error");
    }
    let has_slots = !survey.listed_slots(&node.id).is_empty();
    let replicas = survey
        .replicas_of(&node.id)
        .filter(|replica| has_slots && !replica.lacks_data());
    if let Some(replica) = replicas.max_by_key(|replica| replica.number("slave_repl_offset")) {
        let (primary, replica) = (node.id.clone(), replica.address().clone());
        return Remedy::RestartOrTakeOver { primary, replica };
    }
    // A removal waits for all slots to be served.
    if !has_slots && absent_owner(survey).is_some() {
        return Remedy::Manual("start the node; if it is gone for good, repair the missing primary and check again");
    }
    Remedy::RestartOrRemove {
        node: node.id.clone(),
        force: has_slots,
    }
}

fn summaries(survey: &Survey) -> Vec<NodeSummary> {
    let present = survey.nodes.iter().map(|node| NodeSummary {
        id: node.id().into(),
        address: Some(node.address().clone()),
        role: node.me.role,
        shard: node.primary().map(String::from),
        slots: node.slots.clone(),
        keys: Some(node.keys()),
        version: Some(node.version()),
        follows: node.follows.clone(),
        memory: Some(node.number("used_memory")),
        max_memory: Some(node.number("maxmemory")).filter(|limit| *limit > 0),
        lag: match node.primary().and_then(|id| survey.node(id)) {
            Some(primary) if node.is_linked() => Some(node.lag_behind(primary)),
            _ => None,
        },
        has_refused: false,
    });
    let absent = survey.absent.iter().map(|node| NodeSummary {
        id: node.id.clone(),
        address: node.address.clone(),
        role: node.role,
        shard: survey
            .nodes
            .iter()
            .find_map(|viewer| viewer.primary_of(&node.id))
            .map(String::from),
        slots: survey.listed_slots(&node.id),
        keys: None,
        version: None,
        follows: None,
        memory: None,
        max_memory: None,
        lag: None,
        has_refused: has_refused(survey, node),
    });
    present.chain(absent).collect()
}
