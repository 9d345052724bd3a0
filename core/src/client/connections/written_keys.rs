//! The keys that a pipeline or a session has written on one node of a cluster.
//!
//! A key that has migrated since is no longer on the replicas that `WAIT` counts. So `EXISTS` precedes `WAIT`, and is
//! redirected if that has happened.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use crate::cluster::key_slot;
use crate::resp::write_command;

#[derive(Clone, Debug, Default)]
pub(crate) struct WrittenKeys(BTreeMap<u16, BTreeSet<Vec<u8>>>);

impl WrittenKeys {
    pub(crate) fn extend<'a>(&mut self, keys: impl IntoIterator<Item = &'a [u8]>) {
        for key in keys {
            self.0.entry(key_slot(key)).or_default().insert(key.to_vec());
        }
    }

    /// Returns the number of commands that check where the keys are, and those commands.
    pub(crate) fn into_checks(self, is_importing: bool) -> (u32, Vec<u8>) {
        let (mut count, mut bytes) = (0, Vec::new());
        for keys in self.0.values() {
            if is_importing {
                write_command(&[b"ASKING"], &mut bytes);
            }
            let argv = Vec::from_iter([&b"EXISTS"[..]].into_iter().chain(keys.iter().map(Vec::as_slice)));
            write_command(&argv, &mut bytes);
            count += 1 + u32::from(is_importing);
        }
        (count, bytes)
    }
}
