//! Reading ranges (`etcdserver/txn/range.go`).

use alloc::vec::Vec;
use core::cmp::Ordering;

use super::keys::history::{BATCH, Version};
use super::keys::slab::Slot;
use super::machine::Store;
use super::txn;
use crate::etcd::api::range::End;
use crate::etcd::api::{Error, KeyValue, RangeRequest, RangeResponse, SortOrder, SortTarget};

impl Store {
    /// Reads a key or a range of keys, at the current or a past revision. The cost of a page (a `limit`, in key order,
    /// without filters) depends on its size, not on the number of keys to count.
    ///
    /// # Errors
    /// [`Error::EmptyKey`], [`Error::FutureRevision`], [`Error::Compacted`].
    pub fn range(&self, request: &RangeRequest) -> Result<RangeResponse, Error> {
        txn::check_range(request, self.config.profile)?;
        let revision = match request.revision {
            ..=0 => self.revision,
            revision => revision,
        };
        self.check_revision(revision)?;
        Ok(self.execute_range(request, revision))
    }

    /// Reads at the request's revision, which must have been checked, or at `view` if it has none.
    pub(super) fn execute_range(&self, request: &RangeRequest, view: i64) -> RangeResponse {
        let revision = match request.revision {
            ..=0 => view,
            revision => revision,
        };
        let end = End::new(&request.range_end);
        let limit = usize::try_from(request.limit).ok().filter(|limit| *limit > 0);
        // As in etcd, the limit applies before sorting, unless the request has a sort order or a filter.
        let by_key = matches!(
            (request.sort_order, request.sort_target),
            (SortOrder::None | SortOrder::Unrecognized, _) | (SortOrder::Ascend, SortTarget::Key)
        );
        let wanted = match limit {
            _ if request.count_only => 0,
            Some(limit) if by_key && !has_filters(request) => limit.saturating_add(1),
            _ => usize::MAX,
        };
        let mut versions = self.first(&request.key, end, revision, wanted);
        let mut response = RangeResponse {
            header: self.header(),
            count: match versions.len() < wanted {
                true => versions.len() as i64,
                false => self.count(&request.key, end, revision),
            },
            ..RangeResponse::default()
        };
        if has_filters(request) {
            versions.retain(|version| passes(request, self.history.get(*version)));
        }
        self.sort(request, &mut versions);
        if let Some(limit) = limit.filter(|limit| *limit < versions.len()) {
            versions.truncate(limit);
            response.more = true;
        }
        let to_key_value = |version: &Slot| match request.keys_only {
            true => self.key_only(*version, request.sort_target),
            false => self.key_value(*version),
        };
        response.kvs.reserve_exact(versions.len());
        for batch in versions.chunks(BATCH) {
            self.prefetch(batch);
            response.kvs.extend(batch.iter().map(to_key_value));
        }
        response
    }

    /// Returns the versions at `revision` of the first `wanted` keys in a range.
    fn first(&self, key: &[u8], end: End<'_>, revision: i64, wanted: usize) -> Vec<Slot> {
        let mut keys = self.keys.range(key, end, revision).peekable();
        let mut versions = self.history.all_at(&self.keys, keys.by_ref().take(wanted), revision);
        while versions.len() < wanted && keys.peek().is_some() {
            let more = keys.by_ref().take((wanted - versions.len()).max(BATCH));
            versions.extend(self.history.all_at(&self.keys, more, revision));
        }
        versions.truncate(wanted);
        versions
    }

    /// Returns the number of keys in a range at `revision`.
    pub(super) fn count(&self, key: &[u8], end: End<'_>, revision: i64) -> i64 {
        let was_there = |key| self.history.at(&self.keys, key, revision).is_some();
        let before = |bytes| self.keys.in_order.rank(bytes, revision, was_there);
        match end {
            End::Single => self.keys.find(key).is_some_and(was_there).into(),
            End::Open => before(None) - before(Some(key)),
            End::Before(end) => before(Some(end.max(key))) - before(Some(key)),
        }
    }

    /// Prefetches keys and values before their `Arc`s are cloned. Atomic increments would wait for each cache miss in
    /// turn, whereas these plain loads overlap.
    fn prefetch(&self, versions: &[Slot]) {
        if versions.len() > 1 {
            let first = |version: &Slot| {
                let version = self.history.get(*version);
                let byte = |bytes: &[u8]| bytes.first().copied().unwrap_or(0);
                byte(&version.value) ^ byte(&self.keys.get(version.key).bytes)
            };
            core::hint::black_box(versions.iter().fold(0, |all, version| all ^ first(version)));
        }
    }

    fn key_only(&self, version: Slot, sorted_by: SortTarget) -> KeyValue {
        let version = self.history.get(version);
        KeyValue {
            key: self.keys.get(version.key).bytes.clone(),
            create_revision: version.create,
            mod_revision: version.main,
            version: version.version,
            // Since 3.7, etcd serves these from its index, which has no leases, unless it sorts by value
            // (`FastKeysOnly`).
            lease: match self.config.profile.minor() {
                7.. if sorted_by != SortTarget::Value => 0,
                _ => version.lease,
            },
            ..KeyValue::default()
        }
    }

    /// Sorts as requested. Ties stay in key order, which etcd does not guarantee.
    fn sort(&self, request: &RangeRequest, versions: &mut [Slot]) {
        let order = match (request.sort_order, request.sort_target) {
            (SortOrder::Descend, _) => SortOrder::Descend,
            (_, SortTarget::Key) => return,
            (SortOrder::None, _) => SortOrder::Ascend,
            (SortOrder::Unrecognized, _) => return,
            (order, _) => order,
        };
        let ascending = |a: &Slot, b: &Slot| -> Ordering {
            let (a, b) = (self.history.get(*a), self.history.get(*b));
            match request.sort_target {
                SortTarget::Key | SortTarget::Unrecognized => {
                    self.keys.get(a.key).bytes.cmp(&self.keys.get(b.key).bytes)
                }
                SortTarget::Version => a.version.cmp(&b.version),
                SortTarget::Create => a.create.cmp(&b.create),
                SortTarget::Mod => a.main.cmp(&b.main),
                SortTarget::Value => a.value.cmp(&b.value),
            }
        };
        match order {
            SortOrder::Descend => versions.sort_by(|a, b| ascending(b, a)),
            _ => versions.sort_by(ascending),
        }
    }
}

fn has_filters(request: &RangeRequest) -> bool {
    let bounds = [
        request.min_mod_revision,
        request.max_mod_revision,
        request.min_create_revision,
        request.max_create_revision,
    ];
    bounds.iter().any(|bound| *bound != 0)
}

fn passes(request: &RangeRequest, version: &Version) -> bool {
    let at_least = |bound: i64, value: i64| bound == 0 || value >= bound;
    let at_most = |bound: i64, value: i64| bound == 0 || value <= bound;
    at_least(request.min_mod_revision, version.main)
        && at_most(request.max_mod_revision, version.main)
        && at_least(request.min_create_revision, version.create)
        && at_most(request.max_create_revision, version.create)
}
