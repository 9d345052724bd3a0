//! Commands that a server has temporarily rejected. They are retried together, in submission order.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use super::command_queue::{INTERNAL, PendingRequest};

#[derive(Clone, Debug, Default)]
pub(crate) struct Retries {
    due_at: u64,
    /// Keyed by request ID and then by offset, since internal requests share one ID.
    commands: BTreeMap<(u64, u64), (PendingRequest, Vec<u8>)>,
    /// The latest rejection.
    pub(crate) cause: Option<String>,
}

impl Retries {
    /// Adds a command. The first one sets the retry time for all, unless a deadline comes sooner.
    pub(crate) fn push(&mut self, due_at: u64, pending: PendingRequest, bytes: Vec<u8>) {
        self.due_at = self.due_at().unwrap_or(due_at).min(pending.deadline);
        self.commands.insert((pending.request, pending.start), (pending, bytes));
    }

    pub(crate) fn due_at(&self) -> Option<u64> {
        (!self.commands.is_empty()).then_some(self.due_at)
    }

    /// Cancels a request. Returns whether it was found.
    pub(crate) fn cancel(&mut self, request: u64) -> bool {
        let found = self.commands.range((request, 0)..=(request, u64::MAX)).next();
        let found = found.map(|(key, _)| *key);
        found.and_then(|key| self.commands.remove(&key)).is_some()
    }

    pub(crate) fn requests(&self) -> impl Iterator<Item = &PendingRequest> {
        self.commands.values().map(|(pending, _)| pending)
    }

    pub(crate) fn remove_internal(&mut self) {
        self.commands.retain(|(request, _), _| *request != INTERNAL);
    }

    pub(crate) fn take_due(&mut self, now: u64) -> impl Iterator<Item = (PendingRequest, Vec<u8>)> + use<> {
        let due = (self.due_at <= now).then(|| core::mem::take(&mut self.commands));
        due.unwrap_or_default().into_values()
    }
}
