//! Works around [`UNCLAIMED_MARKS`].
//!
//! A node marks a slot as unclaimed when a message of its owner lacks it, as a late one can. These releases keep that
//! mark when they get the slot. Any late message of the former owner then takes it back, and deletes its keys
//! (`clusterUpdateSlotsConfigWith`). Marks cannot be read. But a node clears those of all a sender's slots when it gets a
//! claim that differs from its own view.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use crate::cluster::OpenWay;
use crate::cluster::operation::connections::Pipeline;
use crate::cluster::operation::obstacle::Obstacle;
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::preflight::releases::UNCLAIMED_MARKS;
use crate::cluster::operation::survey::Survey;
use crate::cluster::operation::survey::status::Status;
use crate::cluster::operation::task::{Kind, Task};

/// A node answers `CLUSTERDOWN` while it lacks a slot's owner, so its clients are held for two ticks of the bus.
const PAUSE_MS: u64 = 200;

#[derive(Clone, Default)]
pub(crate) struct Marks {
    /// The links of the sources and the receivers that have none.
    cleared: Vec<[u64; 2]>,
    /// The pair whose receiver has forgotten a slot's owner, and waits for its claim.
    waiting: Option<[u64; 2]>,
}

impl Marks {
    /// Call this when a node's view may be corrected by something else than its owner's claim.
    pub(crate) fn abandon(&mut self) {
        self.waiting = None;
    }
}

impl Planner {
    /// Returns whether a receiver has no marks on a source's slots. If not, it has queued the tasks that clear them. All
    /// nodes must agree on the slots' owners.
    pub(crate) fn clear_marks(&mut self, survey: &Survey, from: &Status, to: &Status) -> Result<bool, Obstacle> {
        let links = [from.peer.link, to.peer.link];
        self.marks.cleared.extend(self.marks.waiting.take());
        if !UNCLAIMED_MARKS.is_in(to) || self.config.allow_server_faults || self.marks.cleared.contains(&links) {
            return Ok(true);
        }
        // `DELSLOTS` would end an import. Only another tool opens all of a source's slots.
        let Some(&slot) = from
            .slots
            .iter()
            .rfind(|slot| to.open_to(**slot, OpenWay::Importing).is_none())
        else {
            return Ok(true);
        };
        self.step = format!("refreshing what {to} knows of the slots of {from}");
        let mut forget = Pipeline::default().for_slots("DELSLOTS", &[slot], &[]);
        if !to.slots.is_empty() {
            forget = forget.and(&["CLIENT", "PAUSE", &PAUSE_MS.to_string()]);
        }
        // A meeting makes the source send its claim at its next tick. The first serves if this run crashes.
        self.meet(survey, from, to)?;
        self.tasks.push_back(Task::new(&to.peer, forget, Kind::Forget));
        self.meet(survey, from, to)?;
        self.marks.waiting = Some(links);
        Ok(false)
    }

    /// Makes a node claim slots.
    ///
    /// A node announces its slots after each import that it ends, and a peer that already knows of the whole batch would
    /// mark those that an early announcement lacks. So with that fault, only the last slot is claimed as an import.
    pub(crate) fn take_slots(&mut self, node: &Status, slots: &[u16]) {
        let own = ["NODE", node.id()];
        let (true, [earlier @ .., last]) = (UNCLAIMED_MARKS.is_in(node) && slots.len() > 1, slots) else {
            return self.set_slots(node, slots, &own, Kind::Claim);
        };
        // Only the end of an import raises the epoch by itself. `MULTI` would fail on a node at its `maxmemory`.
        let mut pipeline = Pipeline::of(&["CLUSTER", "BUMPEPOCH"]);
        for &slot in earlier {
            pipeline = pipeline
                .for_slots("SETSLOT", &[slot], &["STABLE"])
                .for_slots("SETSLOT", &[slot], &own);
        }
        let pipeline = pipeline
            .for_slots("SETSLOT", &[*last], &own)
            .and(&["CLUSTER", "SAVECONFIG"]);
        self.tasks.push_back(Task::new(&node.peer, pipeline, Kind::Claim));
    }
}
