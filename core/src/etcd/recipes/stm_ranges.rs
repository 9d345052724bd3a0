//! The ranges that a transaction has read and deleted.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::etcd::api::range::{End, contains};
use crate::etcd::api::{Compare, CompareResult, CompareTarget, DeleteRangeRequest, RequestOp};

/// A `key` and a `range_end`, as in requests.
pub(super) type Range = (Vec<u8>, Vec<u8>);

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Ranges {
    /// The ranges read, each with the revision that it was read at.
    pub(super) read: Vec<(Range, i64)>,
    pub(super) deleted: Vec<Range>,
    #[cfg_attr(feature = "serde", serde(rename = "asked"))]
    pub(super) pending: Option<Range>,
}

impl Ranges {
    pub(super) fn is_deleted(&self, key: &[u8]) -> bool {
        self.deleted.iter().any(|(from, end)| contains(from, end, key))
    }

    pub(super) fn is_read(&self, key: &[u8]) -> bool {
        self.read.iter().any(|((from, end), _)| contains(from, end, key))
    }

    /// Returns the delete operations, split around keys written later: etcd rejects a put inside a deleted range.
    pub(super) fn deletions<T>(&self, writes: &BTreeMap<Vec<u8>, T>) -> impl Iterator<Item = RequestOp> {
        let mut pieces = Vec::new();
        for (key, range_end) in &self.deleted {
            let mut from = key.clone();
            for (written, _) in within(writes, key, range_end) {
                if from < *written {
                    pieces.push((from, written.clone()));
                }
                from = [written, &[0][..]].concat();
            }
            if End::new(range_end) == End::Open || from < *range_end {
                pieces.push((from, range_end.clone()));
            }
        }
        let delete = |(key, range_end)| {
            RequestOp::DeleteRange(DeleteRangeRequest {
                key,
                range_end,
                prev_kv: false,
            })
        };
        pieces.into_iter().map(delete)
    }
}

/// Returns a comparison that no key in the range was put after `revision`. Detecting a deleted key needs a separate
/// comparison.
pub(super) fn unchanged((key, range_end): &Range, revision: i64) -> Compare {
    Compare {
        key: key.clone(),
        range_end: range_end.clone(),
        target: CompareTarget::Mod,
        result: CompareResult::Less,
        mod_revision: revision.saturating_add(1),
        ..Compare::default()
    }
}

pub(super) fn within<'a, T>(
    map: &'a BTreeMap<Vec<u8>, T>,
    key: &[u8],
    range_end: &[u8],
) -> impl Iterator<Item = (&'a Vec<u8>, &'a T)> {
    map.range(key.to_vec()..)
        .take_while(|(found, _)| contains(key, range_end, found))
}
