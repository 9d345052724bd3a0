//! Validation of a transaction before any of it is applied (`api/v3rpc/key.go`, `etcdserver/txn/txn.go`).

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::config::Config;
use super::keys::slab::Slot;
use super::machine::Store;
use crate::etcd::api::{
    Compare, CompareResult, CompareTarget, Error, Profile, PutRequest, RangeRequest, RequestOp, SortOrder, SortTarget,
    TxnRequest,
};

/// Runs the checks that need no store: empty keys, the number of operations, and keys that are written twice.
///
/// Recursion is bounded, because each level uses up at least one of the allowed operations.
pub(crate) fn check_request(txn: &TxnRequest, config: &Config) -> Result<(), Error> {
    check_ops(txn, config.max_txn_ops, config.profile)?;
    check_overlaps(&txn.success)?;
    check_overlaps(&txn.failure)?;
    Ok(())
}

fn check_ops(txn: &TxnRequest, max_ops: usize, profile: Profile) -> Result<(), Error> {
    let ops = txn.compare.len().max(txn.success.len()).max(txn.failure.len());
    let left = max_ops.checked_sub(ops).ok_or(Error::TooManyOps)?;
    if txn.compare.iter().any(|compare| compare.key.is_empty()) {
        return Err(Error::EmptyKey);
    }
    txn.success.iter().chain(&txn.failure).try_for_each(|op| match op {
        RequestOp::Range(request) => check_range(request, profile),
        RequestOp::Put(request) => check_put(request),
        RequestOp::DeleteRange(request) => not_empty(&request.key),
        RequestOp::Txn(request) => check_ops(request, left, profile),
        RequestOp::Nothing => Err(Error::KeyNotFound),
    })
}

pub(super) fn not_empty(key: &[u8]) -> Result<(), Error> {
    match key.is_empty() {
        true => Err(Error::EmptyKey),
        false => Ok(()),
    }
}

pub(super) fn check_range(request: &RangeRequest, profile: Profile) -> Result<(), Error> {
    not_empty(&request.key)?;
    let unknown_order = request.sort_order == SortOrder::Unrecognized && profile.minor() >= 6;
    match unknown_order || request.sort_target == SortTarget::Unrecognized {
        true => Err(Error::InvalidSortOption),
        false => Ok(()),
    }
}

pub(crate) fn check_put(request: &PutRequest) -> Result<(), Error> {
    not_empty(&request.key)?;
    if request.ignore_value && !request.value.is_empty() {
        return Err(Error::ValueProvided);
    }
    if request.ignore_lease && request.lease != 0 {
        return Err(Error::LeaseProvided);
    }
    Ok(())
}

/// The keys that a list of operations puts and deletes.
#[derive(Default)]
struct Writes<'a> {
    /// Most transactions have a put, and a small B-tree is a single allocation.
    puts: BTreeSet<&'a [u8]>,
    deleted: BTreeSet<&'a [u8]>,
    /// The deleted ranges, from start to end. They neither overlap nor touch.
    ranges: BTreeMap<&'a [u8], &'a [u8]>,
}

impl<'a> Writes<'a> {
    /// Records a deletion. Bounds are compared literally, so an open-ended delete, whose end is a zero byte, overlaps
    /// nothing. etcd does the same (etcd-io/etcd#22445): such a transaction may delete a key and put it.
    fn delete(&mut self, mut from: &'a [u8], mut end: &'a [u8]) {
        if end.is_empty() {
            self.deleted.insert(from);
        } else if from < end {
            while let Some((&other_from, &other_end)) = self.ranges.range(..=end).next_back()
                && other_end >= from
            {
                self.ranges.remove(other_from);
                from = from.min(other_from);
                end = end.max(other_end);
            }
            self.ranges.insert(from, end);
        }
    }

    fn put(&mut self, key: &'a [u8]) -> Result<(), Error> {
        let in_range = self.ranges.range(..=key).next_back().is_some_and(|(_, end)| key < *end);
        match in_range || self.deleted.contains(key) || !self.puts.insert(key) {
            true => Err(Error::DuplicateKey),
            false => Ok(()),
        }
    }
}

/// Checks that operations that run together neither put a key twice nor delete and put it (`checkIntervals`).
fn check_overlaps(ops: &[RequestOp]) -> Result<Writes<'_>, Error> {
    let mut writes = Writes::default();
    for op in ops {
        if let RequestOp::DeleteRange(request) = op {
            writes.delete(&request.key, &request.range_end);
        }
    }
    for op in ops {
        let RequestOp::Txn(request) = op else { continue };
        let (success, failure) = (check_overlaps(&request.success)?, check_overlaps(&request.failure)?);
        // Only one branch runs, so the two may write the same keys.
        let others = failure.puts.difference(&success.puts);
        success.puts.iter().chain(others).try_for_each(|key| writes.put(key))?;
        for branch in [&success, &failure] {
            branch.deleted.iter().for_each(|key| writes.delete(key, b""));
            branch.ranges.iter().for_each(|(from, end)| writes.delete(from, end));
        }
    }
    for op in ops {
        if let RequestOp::Put(request) = op {
            writes.put(&request.key)?;
        }
    }
    Ok(writes)
}

/// Appends the branch that each transaction takes, in depth-first order. All comparisons, including nested ones, are
/// evaluated before anything is applied (`compareToPath`).
pub(crate) fn path(store: &Store, txn: &TxnRequest, path: &mut Vec<bool>) {
    let succeeds = txn.compare.iter().all(|compare| holds(store, compare));
    path.push(succeeds);
    for op in branch(txn, succeeds) {
        if let RequestOp::Txn(request) = op {
            self::path(store, request, path);
        }
    }
}

pub(super) fn branch(txn: &TxnRequest, succeeds: bool) -> &[RequestOp] {
    match succeeds {
        true => &txn.success,
        false => &txn.failure,
    }
}

/// Returns whether a comparison holds for every key in its range. An empty range compares like a missing key.
fn holds(store: &Store, compare: &Compare) -> bool {
    let mut found = false;
    let all = store.live(&compare.key, &compare.range_end).all(|version| {
        found = true;
        holds_for(store, compare, Some(version))
    });
    all && (found || holds_for(store, compare, None))
}

fn holds_for(store: &Store, compare: &Compare, version: Option<Slot>) -> bool {
    let version = version.map(|version| store.version(version));
    let ordering = match compare.target {
        CompareTarget::Value => match version {
            Some(version) => (*version.value).cmp(&compare.value),
            None => return false,
        },
        CompareTarget::Version => version.map_or(0, |version| version.version).cmp(&compare.version),
        CompareTarget::Create => version
            .map_or(0, |version| version.create)
            .cmp(&compare.create_revision),
        CompareTarget::Mod => version.map_or(0, |version| version.main).cmp(&compare.mod_revision),
        CompareTarget::Lease => version.map_or(0, |version| version.lease).cmp(&compare.lease),
    };
    match compare.result {
        CompareResult::Equal => ordering.is_eq(),
        CompareResult::NotEqual => ordering.is_ne(),
        CompareResult::Greater => ordering.is_gt(),
        CompareResult::Less => ordering.is_lt(),
    }
}

/// Runs the checks that need the store, on the operations of the chosen branches.
pub(super) fn check_path(
    store: &Store,
    txn: &TxnRequest,
    path: &mut impl Iterator<Item = bool>,
    check: Check,
) -> Result<(), Error> {
    for op in branch(txn, path.next().unwrap_or(false)) {
        match op {
            RequestOp::Put(request) if check != Check::Ranges => {
                store.check_put(request, store.config.profile.minor() < 7)?;
            }
            RequestOp::Range(request) if check != Check::Puts && request.revision != 0 => {
                store.check_revision(request.revision)?;
            }
            RequestOp::Txn(request) => check_path(store, request, path, check)?,
            _ => {}
        }
    }
    Ok(())
}

/// The operations that one pass checks. The first error found is returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Check {
    /// All operations, in order (`checkTxn`).
    All,
    /// Only puts. Before 3.6, etcd checks these first.
    Puts,
    /// Only the revisions of reads.
    Ranges,
}
