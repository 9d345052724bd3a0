//! Reassembly of the watch responses that a member sends to the proxy in fragments.

use alloc::vec::Vec;

use crate::etcd::api::{Event, WatchResponse};

/// The size of the held fragments above which their complete revisions are passed on. A response to a watch that
/// catches up has up to 1,000 revisions, which can be gigabytes.
const MAX_HELD: usize = 8 << 20;

#[derive(Clone, Debug, Default)]
pub(super) struct Fragments {
    events: Vec<Event>,
    size: usize,
}

impl Fragments {
    /// Returns the approximate size of the held events in bytes.
    pub(super) fn size(&self) -> usize {
        self.size
    }

    /// Takes a response or a fragment. Returns a response with whole revisions, if one is due.
    pub(super) fn add(&mut self, mut response: WatchResponse) -> Option<WatchResponse> {
        self.size += total_size(&response.events);
        self.events.append(&mut response.events);
        let complete = match (response.fragment, self.events.last()) {
            (false, _) => self.events.len(),
            (true, Some(last)) if self.size > MAX_HELD => {
                (self.events).partition_point(|event| event.kv.mod_revision < last.kv.mod_revision)
            }
            (true, _) => 0,
        };
        if core::mem::take(&mut response.fragment) && complete == 0 {
            return None;
        }
        let rest = self.events.split_off(complete);
        self.size = total_size(&rest);
        response.events = core::mem::replace(&mut self.events, rest);
        Some(response)
    }
}

fn total_size(events: &[Event]) -> usize {
    events.iter().map(Event::approximate_size).sum()
}
