//! Which instances a tick handles, and in which order. Most have nothing due, and a tick skips those.

use alloc::vec::Vec;

use super::groups::Groups;
use crate::parts::part;
use crate::sentinel::machine::{Millis, NEVER};

/// The due time of an instance that the next tick must handle. It is before every time that a clock can show.
pub(crate) const NEXT_TICK: Millis = NEVER;

part! {
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct Schedule(ScheduleFields) {
        /// For each instance index, a time before which handling it would change nothing. An input that affects an
        /// instance must wake it. The times are kept apart from the instances so that a tick reads little memory.
        due: Vec<Millis>,
        /// Unless it is stale, all instances: for each group, the master, its replicas, then the other sentinels.
        order: Vec<usize>,
        /// Whether instances have been added, removed or renamed since `order` was built.
        is_order_stale: bool,
    }
}

impl Schedule {
    /// Adds a new instance, for the next tick.
    pub(crate) fn add(&mut self, index: usize) {
        let length = self.due.len().max(index + 1);
        self.edit().due.resize(length, NEXT_TICK);
        self.wake(index);
        self.invalidate_order();
    }

    pub(crate) fn set_due(&mut self, index: usize, due: Millis) {
        self.edit().due[index] = due;
    }

    /// Makes the next tick handle an instance.
    pub(crate) fn wake(&mut self, index: usize) {
        self.set_due(index, NEXT_TICK);
    }

    pub(crate) fn wake_all(&mut self) {
        self.edit().due.fill(NEXT_TICK);
    }

    pub(crate) fn invalidate_order(&mut self) {
        self.edit().is_order_stale = true;
    }

    /// Builds the order again if it is stale.
    pub(crate) fn update_order(&mut self, groups: &Groups) {
        let schedule = self.edit();
        if !core::mem::take(&mut schedule.is_order_stale) {
            return;
        }
        schedule.order.clear();
        for &index in &groups.by_name {
            let group = &groups[index];
            schedule.order.push(group.master);
            schedule.order.extend(&group.replicas);
            schedule.order.extend(&group.sentinels);
        }
    }
}
