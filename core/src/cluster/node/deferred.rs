//! Work that is deferred to the end of an input, so that it is done once however often it was asked for.

use super::Node;
use crate::parts::part;

part! {
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
    struct Deferred(DeferredFields) {
        manual_failover: bool,
        failover: bool,
        update_state: bool,
        save: bool,
        /// Set only together with `save`.
        fsync: bool,
    }
}

impl Deferred {
    pub(crate) fn check_manual_failover(&mut self) {
        self.edit().manual_failover = true;
    }

    pub(crate) fn check_failover(&mut self) {
        self.edit().failover = true;
    }

    pub(crate) fn update_state(&mut self) {
        self.edit().update_state = true;
    }

    pub(crate) fn save(&mut self) {
        self.edit().save = true;
    }

    /// Asks for a write with fsync, which holds back all outputs of this input.
    pub(crate) fn save_durably(&mut self) {
        self.save();
        self.edit().fsync = true;
    }

    pub(crate) fn state_updated(&mut self) {
        self.edit().update_state = false;
    }
}

impl Node {
    /// Runs the deferred work, as the server does before it waits for the next event (`clusterBeforeSleep`).
    pub(super) fn finish(&mut self) {
        let (mut save, mut fsync, mut again) = (false, false, false);
        // Each round runs the work that the previous one deferred. A waiting manual failover defers itself every time,
        // so it is left for the next input.
        for _ in 0..4 {
            let todo = core::mem::take(&mut self.deferred);
            if todo == Deferred::default() {
                break;
            }
            if todo.manual_failover && !again {
                if self.myself().is_replica() {
                    self.handle_manual_failover();
                    self.handle_failover();
                }
                again = core::mem::take(&mut self.deferred.edit().manual_failover);
            } else if todo.failover {
                self.handle_failover();
            }
            if todo.update_state {
                self.update_state();
            }
            save |= todo.save;
            fsync |= todo.save && todo.fsync;
        }
        self.deferred.edit().manual_failover |= again;
        if save {
            self.outbox.queue_write(fsync);
        }
    }
}
