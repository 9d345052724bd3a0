//! The store. Requests are methods, and [`Store::poll`] returns watch responses.

use alloc::collections::{BTreeSet, VecDeque};
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::config::Config;
use super::keys::history::{AtCompaction, History, Links, Version};
use super::keys::index::Keys;
use super::keys::slab::Slot;
use super::lease::Leases;
use super::output::{Output, Outputs};
use super::txn::{self, Check};
use super::watch::set::Watches;
use crate::etcd::api::range::End;
use crate::etcd::api::{
    CompactionRequest, CompactionResponse, DeleteRangeRequest, DeleteRangeResponse, Error, HashKvResponse, KeyValue,
    LeaseGrantRequest, LeaseGrantResponse, LeaseKeepAliveResponse, LeaseLeasesResponse, LeaseRevokeRequest,
    LeaseRevokeResponse, LeaseStatus, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, Profile, PutRequest,
    PutResponse, RequestOp, ResponseHeader, ResponseOp, StreamId, TxnRequest, TxnResponse,
};

/// The number of compacted changes removed per tick: well below a millisecond of work.
const SWEEP_PER_TICK: usize = 1_000;

/// etcd's multi-version key-value store, with watches and leases. See the [module](crate::revision) for the contract.
#[derive(Clone, Debug)]
pub struct Store {
    pub(crate) config: Config,
    pub(super) keys: Keys,
    pub(crate) history: History,
    /// The revision of the latest finished write.
    pub(super) revision: i64,
    /// The revision of the last compaction; -1 if there was none.
    pub(super) compacted: i64,
    /// The number of changes made so far by the write in progress.
    changes: u32,
    /// Whether a watch may cover a key that the write in progress changed.
    watched: bool,
    pub(super) term: u64,
    pub(crate) leases: Leases,
    pub(super) watches: Watches,
    /// The last revision whose events were sent to the synced watches.
    pub(super) notified: i64,
    /// The streams with a pending progress request.
    pub(super) progress: BTreeSet<StreamId>,
    pub(super) outputs: Outputs,
    pub(super) now: u64,
    /// The hashes computed during compaction, by revision. As in etcd, a restart loses them.
    pub(super) hashes: VecDeque<(i64, HashKvResponse)>,
}

impl Store {
    /// Creates an empty store at revision 1.
    pub fn new(config: Config) -> Self {
        Self {
            config,
            keys: Keys::default(),
            history: History::default(),
            revision: 1,
            compacted: -1,
            changes: 0,
            watched: false,
            term: 0,
            leases: Leases::default(),
            watches: Watches::default(),
            notified: 1,
            progress: BTreeSet::new(),
            outputs: Outputs::default(),
            now: 0,
            hashes: VecDeque::new(),
        }
    }

    /// Returns the store's settings.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the current revision.
    pub fn revision(&self) -> i64 {
        self.revision
    }

    /// Returns the revision of the last compaction, or -1 if there was none.
    pub fn compact_revision(&self) -> i64 {
        self.compacted
    }

    /// Returns the number of stored versions, and the number of keys that have at least one.
    pub fn size(&self) -> (usize, usize) {
        (self.history.len(), self.keys.len())
    }

    /// Frees the store's copy of a key's latest value if `kv` has an equal one, and refers to that instead. It is for
    /// simulations, which keep several replicas in one process.
    #[doc(hidden)]
    pub fn share_value(&mut self, kv: &KeyValue) {
        if let Some(key) = self.keys.find(&kv.key) {
            self.history.share_value(self.keys.get(key).latest, &kv.value);
        }
    }

    /// Sets the Raft term that response headers report.
    pub fn set_term(&mut self, term: u64) {
        self.term = term;
        if term != 0 {
            self.leases.set_standalone(false);
        }
    }

    pub(crate) fn header(&self) -> ResponseHeader {
        ResponseHeader {
            cluster_id: self.config.cluster_id,
            member_id: self.config.member_id,
            revision: self.view(),
            raft_term: self.term,
        }
    }

    // ---- writes

    /// Writes a key.
    ///
    /// # Errors
    /// [`Error::EmptyKey`], [`Error::ValueProvided`], [`Error::LeaseProvided`], [`Error::LeaseNotFound`],
    /// [`Error::KeyNotFound`].
    pub fn put(&mut self, request: &PutRequest) -> Result<PutResponse, Error> {
        txn::check_put(request)?;
        self.check_put(request, false)?;
        let response = self.execute_put(request);
        self.end_write();
        Ok(response)
    }

    /// Deletes a key, or a range of them.
    ///
    /// # Errors
    /// [`Error::EmptyKey`].
    pub fn delete_range(&mut self, request: &DeleteRangeRequest) -> Result<DeleteRangeResponse, Error> {
        txn::not_empty(&request.key)?;
        let response = self.execute_delete(request);
        self.end_write();
        Ok(response)
    }

    /// Runs a transaction atomically. All its writes share one revision.
    ///
    /// # Errors
    /// Any error of its operations, [`Error::TooManyOps`], [`Error::DuplicateKey`]. Nothing is applied on error.
    pub fn txn(&mut self, request: &TxnRequest) -> Result<TxnResponse, Error> {
        txn::check_request(request, &self.config)?;
        let mut path = Vec::new();
        txn::path(self, request, &mut path);
        let checks: &[Check] = match self.config.profile {
            Profile::V3_4 | Profile::V3_5 => &[Check::Puts, Check::Ranges],
            _ => &[Check::All],
        };
        for check in checks {
            txn::check_path(self, request, &mut path.iter().copied(), *check)?;
        }
        let mut response = self.execute_txn(request, &mut path.into_iter());
        response.header = self.header();
        self.end_write();
        Ok(response)
    }

    /// Checks that a put's lease exists, and that its key does if the put keeps the value or the lease.
    pub(super) fn check_put(&self, request: &PutRequest, key_first: bool) -> Result<(), Error> {
        let lease = match request.lease != 0 && self.leases.get(request.lease).is_none() {
            true => Err(Error::LeaseNotFound),
            false => Ok(()),
        };
        let key = match (request.ignore_value || request.ignore_lease) && self.latest(&request.key).is_none() {
            true => Err(Error::KeyNotFound),
            false => Ok(()),
        };
        if key_first { key.and(lease) } else { lease.and(key) }
    }

    fn execute_put(&mut self, request: &PutRequest) -> PutResponse {
        let key = self.keys.find_or_insert(&request.key);
        let before = self.history.at(&self.keys, key, i64::MAX);
        let old = before.map(|before| self.history.get(before));
        let prev_kv = match before {
            Some(before) if request.prev_kv => Some(self.key_value(before)),
            _ => None,
        };
        let main = self.revision + 1;
        let version = Version {
            main,
            sub: self.changes,
            version: old.map_or(0, |old| old.version) + 1,
            create: old.map_or(main, |old| old.create),
            lease: match old {
                Some(old) if request.ignore_lease => old.lease,
                _ => request.lease,
            },
            value: match old {
                Some(old) if request.ignore_value => old.value.clone(),
                _ => request.value.as_slice().into(),
            },
            key,
            links: Links::default(),
        };
        let (old_lease, lease) = (old.map_or(0, |old| old.lease), version.lease);
        if old_lease != lease {
            self.detach(old_lease, key);
            if let Some(lease) = self.leases.get_mut(lease) {
                lease.keys.insert(key);
            }
        }
        self.change(version);
        PutResponse {
            header: self.header(),
            prev_kv,
        }
    }

    fn execute_delete(&mut self, request: &DeleteRangeRequest) -> DeleteRangeResponse {
        let deleted: Vec<Slot> = self.live(&request.key, &request.range_end).collect();
        let prev_kvs = match request.prev_kv {
            true => deleted.iter().map(|version| self.key_value(*version)).collect(),
            false => Vec::new(),
        };
        for &version in &deleted {
            self.delete(version);
        }
        DeleteRangeResponse {
            header: self.header(),
            deleted: deleted.len() as i64,
            prev_kvs,
        }
    }

    fn delete(&mut self, version: Slot) {
        let (key, lease) = (self.history.get(version).key, self.history.get(version).lease);
        self.detach(lease, key);
        self.change(Version {
            main: self.revision + 1,
            sub: self.changes,
            key,
            ..Version::default()
        });
    }

    fn detach(&mut self, lease: i64, key: Slot) {
        if let Some(lease) = self.leases.get_mut(lease) {
            lease.keys.remove(&key);
        }
    }

    fn execute_txn(&mut self, request: &TxnRequest, path: &mut impl Iterator<Item = bool>) -> TxnResponse {
        let succeeded = path.next().unwrap_or(false);
        let mut execute = |op: &RequestOp| match op {
            RequestOp::Range(request) => ResponseOp::Range(self.execute_range(request, self.view())),
            RequestOp::Put(request) => ResponseOp::Put(self.execute_put(request)),
            RequestOp::DeleteRange(request) => ResponseOp::DeleteRange(self.execute_delete(request)),
            RequestOp::Txn(request) => ResponseOp::Txn(self.execute_txn(request, path)),
            // Validation has already rejected this.
            RequestOp::Nothing => ResponseOp::Txn(TxnResponse::default()),
        };
        TxnResponse {
            header: ResponseHeader::default(),
            succeeded,
            responses: txn::branch(request, succeeded).iter().map(&mut execute).collect(),
        }
    }

    fn change(&mut self, version: Version) {
        self.watched |= self.keys.get(version.key).unwatched != self.watches.synced_ever;
        self.history.append(&mut self.keys, version, self.compacted);
        self.changes += 1;
    }

    /// Commits the pending changes as a new revision, if there are any.
    fn end_write(&mut self) {
        if core::mem::take(&mut self.changes) == 0 {
            return;
        }
        self.revision += 1;
        let watched = core::mem::take(&mut self.watched) || self.notified + 1 < self.revision;
        if !watched || !self.watches.any_synced() {
            self.notified = self.revision;
        }
        self.sweep(self.config.sweep_per_write);
    }

    // ---- compaction

    /// Compacts the history, so that revisions before the given one can no longer be read or watched. This takes effect
    /// immediately. The memory is freed incrementally by later writes and ticks, or at once if `physical` is set.
    ///
    /// # Errors
    /// [`Error::Compacted`], [`Error::FutureRevision`].
    pub fn compact(&mut self, request: &CompactionRequest) -> Result<CompactionResponse, Error> {
        if request.revision <= self.compacted {
            return Err(Error::Compacted);
        }
        if request.revision > self.revision {
            return Err(Error::FutureRevision);
        }
        self.store_hash(request.revision);
        self.compacted = request.revision;
        if request.physical {
            self.sweep(usize::MAX);
        }
        Ok(CompactionResponse { header: self.header() })
    }

    /// Removes compacted changes, in a batch bounded by `limit`. Returns whether none are left.
    pub(super) fn sweep(&mut self, limit: usize) -> bool {
        // Keep the changes that have not been sent to synced watches yet.
        let until = self.compacted.min(self.notified);
        let at = match until == self.compacted {
            true => self.at_compaction(),
            false => AtCompaction::Keep,
        };
        self.history.sweep(&mut self.keys, until, at, limit)
    }

    fn at_compaction(&self) -> AtCompaction {
        match self.config.profile {
            Profile::V3_4 => AtCompaction::Drop,
            _ => AtCompaction::Keep,
        }
    }

    /// Returns all versions that survive compaction, in revision order.
    pub(super) fn rows(&self) -> Vec<Slot> {
        self.history.rows(&self.keys, self.compacted, self.at_compaction())
    }

    // ---- leases

    /// Grants a lease. `now` is in milliseconds of any monotonic clock.
    ///
    /// Calling this marks the store as standalone, so that it reports expired leases ([`Output::LeaseEnded`]) from then
    /// on, unless [`set_primary`](Self::set_primary) has chosen its role or [`set_term`](Self::set_term) has set a
    /// nonzero term. Members of a Raft group use [`apply`](Self::apply) instead.
    ///
    /// # Errors
    /// [`Error::LeaseExists`], [`Error::LeaseTtlTooLarge`].
    pub fn lease_grant(&mut self, request: &LeaseGrantRequest, now: u64) -> Result<LeaseGrantResponse, Error> {
        let granted = self.grant(request, now)?;
        self.mark_standalone();
        Ok(granted)
    }

    /// Marks the store as standalone, after a lease was granted directly rather than through a Raft log.
    pub(crate) fn mark_standalone(&mut self) {
        if self.term == 0 {
            self.leases.set_standalone(true);
        }
    }

    /// Grants a lease without marking the store as standalone.
    pub(super) fn grant(&mut self, request: &LeaseGrantRequest, now: u64) -> Result<LeaseGrantResponse, Error> {
        self.set_clock(now);
        let (id, ttl) = self
            .leases
            .grant(request.id, request.ttl, self.config.min_lease_ttl_s)?;
        let header = self.header();
        Ok(LeaseGrantResponse { header, id, ttl })
    }

    /// Revokes a lease, and deletes its keys in one revision.
    ///
    /// # Errors
    /// [`Error::LeaseNotFound`].
    pub fn lease_revoke(&mut self, request: &LeaseRevokeRequest) -> Result<LeaseRevokeResponse, Error> {
        let lease = self.leases.remove(request.id).ok_or(Error::LeaseNotFound)?;
        for key in self.sorted_keys(&lease.keys) {
            self.delete(self.keys.get(key).latest);
        }
        self.end_write();
        Ok(LeaseRevokeResponse { header: self.header() })
    }

    /// Sorts the keys of a lease.
    fn sorted_keys<'a>(&self, keys: impl IntoIterator<Item = &'a Slot>) -> Vec<Slot> {
        let mut keys: Vec<Slot> = keys.into_iter().copied().collect();
        keys.sort_by(|a, b| self.keys.get(*a).bytes.cmp(&self.keys.get(*b).bytes));
        keys
    }

    /// Renews a lease, unless it has expired: then the response has a TTL of 0. Call this on the primary, the only
    /// store that tracks expiry. `now` is in milliseconds.
    pub fn lease_keep_alive(&mut self, id: i64, now: u64) -> LeaseKeepAliveResponse {
        self.set_clock(now);
        LeaseKeepAliveResponse {
            header: self.header(),
            id,
            ttl: self.leases.keep_alive(id).unwrap_or(0),
        }
    }

    /// Returns a lease's remaining and granted TTL, and its keys if requested. The TTL is -1 for an unknown lease.
    /// `now` is in milliseconds.
    pub fn lease_time_to_live(&mut self, request: &LeaseTimeToLiveRequest, now: u64) -> LeaseTimeToLiveResponse {
        self.set_clock(now);
        let (header, id) = (self.header(), request.id);
        let Some(lease) = self.leases.get(id) else {
            return LeaseTimeToLiveResponse {
                header,
                id,
                ttl: -1,
                ..LeaseTimeToLiveResponse::default()
            };
        };
        let keys = match request.keys {
            true => self.sorted_keys(&lease.keys),
            false => Vec::new(),
        };
        LeaseTimeToLiveResponse {
            header,
            id,
            ttl: self.leases.remaining_ttl(lease),
            granted_ttl: lease.ttl,
            keys: keys.into_iter().map(|key| self.keys.get(key).bytes.to_vec()).collect(),
        }
    }

    /// Returns the IDs of all leases.
    pub(super) fn leases(&self) -> impl Iterator<Item = i64> + '_ {
        self.leases.iter().map(|(id, _)| id)
    }

    /// Returns the keys attached to a lease.
    pub(super) fn keys_of_lease(&self, id: i64) -> Vec<Arc<[u8]>> {
        let keys = self.leases.get(id).into_iter().flat_map(|lease| &lease.keys);
        keys.map(|key| self.keys.get(*key).bytes.clone()).collect()
    }

    /// Lists all leases, sorted by ID.
    pub fn lease_leases(&self) -> LeaseLeasesResponse {
        LeaseLeasesResponse {
            header: self.header(),
            leases: self.leases().map(|id| LeaseStatus { id }).collect(),
        }
    }

    /// Sets whether this store is the primary, which tracks lease expiry. Make the Raft leader's store the primary, and
    /// also a standalone store that was restored from a snapshot. The last keep-alives are unknown, so every lease
    /// restarts with `extra_ms` more milliseconds; pass the election timeout.
    pub fn set_primary(&mut self, primary: bool, extra_ms: u64, now: u64) {
        self.set_clock(now);
        self.leases.set_primary(primary, extra_ms);
    }

    /// Returns the next lease checkpoint for the primary to propose: a lease ID and its remaining TTL in seconds.
    /// Without checkpoints, each new leader resets leases to their full TTL, so a long lease may never expire.
    ///
    /// Call this after each tick: every five minutes, there is a checkpoint for each lease with more than five minutes
    /// left. Also call it after each keep-alive, and apply the checkpoint before you respond. That checkpoint has 0
    /// seconds, which clears the previous one (`lessor.Renew`).
    pub fn next_lease_checkpoint(&mut self, now: u64) -> Option<(i64, i64)> {
        self.set_clock(now);
        self.leases.next_checkpoint()
    }

    /// Applies a lease checkpoint from the Raft log. `remaining_s` is in seconds. Unknown leases are ignored.
    pub fn checkpoint_lease(&mut self, id: i64, remaining_s: i64) {
        if let Some(lease) = self.leases.get_mut(id) {
            lease.remaining = remaining_s.min(lease.ttl).max(0);
        }
    }

    fn set_clock(&mut self, now: u64) {
        self.now = self.now.max(now);
        self.leases.set_clock(now);
    }

    /// Advances the clock to `now`, in milliseconds. Reports expired leases, sends progress notifications and frees
    /// compacted history. Takes less than a millisecond.
    pub fn tick(&mut self, now: u64) {
        self.set_clock(now);
        self.sweep(SWEEP_PER_TICK);
        for id in self.leases.expired() {
            self.outputs.push_back(Output::LeaseEnded { id });
        }
        self.send_progress();
    }

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is pending.
    pub fn next_tick_ms(&self) -> Option<u64> {
        let sweeps = (!self.is_swept()).then_some(self.now);
        let times = [sweeps, self.leases.next_check(), self.watches.next_progress_ms()];
        times.into_iter().flatten().min()
    }

    fn is_swept(&self) -> bool {
        let first = self.history.log_from(0).next();
        first.is_none_or(|version| self.history.get(version).main >= self.compacted)
    }

    // ---- lookups

    /// Returns the revision that reads see. During a write that has made changes, this is the upcoming revision.
    pub(super) fn view(&self) -> i64 {
        self.revision + i64::from(self.changes > 0)
    }

    pub(super) fn version(&self, version: Slot) -> &Version {
        self.history.get(version)
    }

    /// Returns the current version of a key, if the key exists.
    pub(super) fn latest(&self, key: &[u8]) -> Option<Slot> {
        self.history.at(&self.keys, self.keys.find(key)?, i64::MAX)
    }

    /// Returns the current versions of the existing keys in a range, in key order.
    pub(super) fn live(&self, key: &[u8], range_end: &[u8]) -> impl Iterator<Item = Slot> {
        let keys = self.keys.range(key, End::new(range_end), i64::MAX);
        keys.filter_map(|key| self.history.at(&self.keys, key, i64::MAX))
    }

    pub(super) fn key_value(&self, version: Slot) -> KeyValue {
        let version = self.history.get(version);
        KeyValue {
            key: self.keys.get(version.key).bytes.clone(),
            create_revision: version.create,
            mod_revision: version.main,
            version: version.version,
            value: version.value.clone(),
            lease: version.lease,
        }
    }

    /// Checks that a revision is readable: neither compacted nor in the future.
    pub(super) fn check_revision(&self, revision: i64) -> Result<(), Error> {
        match revision {
            _ if revision > self.revision => Err(Error::FutureRevision),
            _ if revision < self.compacted => Err(Error::Compacted),
            _ => Ok(()),
        }
    }
}
