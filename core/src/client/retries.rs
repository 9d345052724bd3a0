//! Commands that a server had no time for. They are sent again together, in the order in which they were submitted.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::line::Owed;

#[derive(Clone, Debug, Default)]
pub(super) struct Retries {
    at: u64,
    /// By request, and by place on the wire, since those of nobody share a number.
    commands: BTreeMap<(u64, u64), (Owed, Vec<u8>)>,
}

impl Retries {
    /// The first command says when all are due.
    pub(super) fn push(&mut self, at: u64, owed: Owed, bytes: Vec<u8>) {
        self.at = self.at().unwrap_or(at);
        self.commands.insert((owed.request, owed.start), (owed, bytes));
    }

    pub(super) fn at(&self) -> Option<u64> {
        (!self.commands.is_empty()).then_some(self.at)
    }

    /// Says whether the request was here.
    pub(super) fn cancel(&mut self, request: u64) -> bool {
        let found = self
            .commands
            .range((request, 0)..=(request, u64::MAX))
            .next()
            .map(|(key, _)| *key);
        found.and_then(|key| self.commands.remove(&key)).is_some()
    }

    pub(super) fn take_due(&mut self, now: u64) -> impl Iterator<Item = (Owed, Vec<u8>)> + use<> {
        let due = (self.at <= now).then(|| core::mem::take(&mut self.commands));
        due.unwrap_or_default().into_values()
    }
}
