//! Role-based access control (`server/auth`): users have roles, and roles have permissions on key ranges.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use super::machine::Store;
use crate::etcd::api::range::End;
use crate::etcd::api::{Request, RequestOp, TxnRequest, WatchCreateRequest};

/// The role that has every permission.
pub(crate) const ROOT: &str = "root";

/// The access that a role has to a range of keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "UPPERCASE"))]
pub enum PermissionType {
    /// Read-only access.
    Read,
    /// Write-only access.
    Write,
    /// Read and write access.
    ReadWrite,
}

/// An error from a permission check, or from a change to users or roles. The texts are etcd's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum AuthError {
    /// None of the user's roles permits the request.
    #[error("etcdserver: permission denied")]
    PermissionDenied,
    /// A user with this name already exists.
    #[error("etcdserver: user name already exists")]
    UserExists,
    /// The user does not exist.
    #[error("etcdserver: user name not found")]
    UserNotFound,
    /// A role with this name already exists.
    #[error("etcdserver: role name already exists")]
    RoleExists,
    /// The role does not exist.
    #[error("etcdserver: role name not found")]
    RoleNotFound,
    /// The user does not have the role.
    #[error("etcdserver: role is not granted to the user")]
    RoleNotGranted,
    /// The role has no permission for exactly this range.
    #[error("etcdserver: permission is not granted to the role")]
    PermissionNotGranted,
    /// The change is invalid, for example because a permission's range is empty.
    #[error("etcdserver: invalid auth management")]
    InvalidAuthMgmt,
}

impl AuthError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::PermissionDenied => "permission_denied",
            Self::UserExists => "user_exists",
            Self::UserNotFound => "user_not_found",
            Self::RoleExists => "role_exists",
            Self::RoleNotFound => "role_not_found",
            Self::RoleNotGranted => "role_not_granted",
            Self::PermissionNotGranted => "permission_not_granted",
            Self::InvalidAuthMgmt => "invalid_auth_mgmt",
        }
    }
}

/// A start key and an exclusive end key; `None` for no upper bound.
type Span = (Vec<u8>, Option<Vec<u8>>);

fn span(key: &[u8], range_end: &[u8]) -> Span {
    let end = match End::new(range_end) {
        End::Open => None,
        // The key's immediate successor.
        End::Single => Some([key, &[0]].concat()),
        End::Before(end) => Some(end.into()),
    };
    (key.into(), end)
}

/// Users, roles and permissions. A request is allowed if the user's roles together cover each of its key ranges
/// completely.
///
/// ```
/// use quorate::revision::{Auth, AuthError, Config, PermissionType, PutRequest, RangeRequest, Request, Store};
/// use quorate::revision::prefix_end;
///
/// let mut auth = Auth::new();
/// auth.add_role("reader")?;
/// auth.grant_permission("reader", PermissionType::Read, b"a/", &prefix_end(b"a/"))?;
/// auth.add_user("ada")?;
/// auth.grant_role("ada", "reader")?;
///
/// let store = Store::new(Config::default());
/// let read = Request::Range(RangeRequest { key: b"a/1".into(), ..RangeRequest::default() });
/// let write = Request::Put(PutRequest { key: b"a/1".into(), ..PutRequest::default() });
/// assert_eq!(auth.check("ada", &read, &store), Ok(()));
/// assert_eq!(auth.check("ada", &write, &store), Err(AuthError::PermissionDenied));
/// # Ok::<(), AuthError>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Auth {
    pub(crate) users: BTreeMap<String, BTreeSet<String>>,
    pub(crate) roles: BTreeMap<String, BTreeMap<Span, PermissionType>>,
}

impl Auth {
    /// Creates an instance with no users and the role `root`, which has every permission.
    pub fn new() -> Self {
        Self {
            users: BTreeMap::new(),
            roles: BTreeMap::from_iter([(ROOT.into(), BTreeMap::new())]),
        }
    }

    /// Adds a user without roles.
    ///
    /// # Errors
    /// [`AuthError::UserExists`].
    pub fn add_user(&mut self, user: &str) -> Result<(), AuthError> {
        match self.users.contains_key(user) {
            true => Err(AuthError::UserExists),
            false => {
                self.users.insert(user.into(), BTreeSet::new());
                Ok(())
            }
        }
    }

    /// Removes a user.
    ///
    /// # Errors
    /// [`AuthError::UserNotFound`].
    pub fn delete_user(&mut self, user: &str) -> Result<(), AuthError> {
        self.users.remove(user).map(drop).ok_or(AuthError::UserNotFound)
    }

    /// Adds a role without permissions.
    ///
    /// # Errors
    /// [`AuthError::RoleExists`].
    pub fn add_role(&mut self, role: &str) -> Result<(), AuthError> {
        match self.roles.contains_key(role) {
            true => Err(AuthError::RoleExists),
            false => {
                self.roles.insert(role.into(), BTreeMap::new());
                Ok(())
            }
        }
    }

    /// Removes a role, and revokes it from all users.
    ///
    /// # Errors
    /// [`AuthError::RoleNotFound`].
    pub fn delete_role(&mut self, role: &str) -> Result<(), AuthError> {
        self.roles.remove(role).ok_or(AuthError::RoleNotFound)?;
        self.users.values_mut().for_each(|roles| _ = roles.remove(role));
        Ok(())
    }

    /// Grants a role to a user.
    ///
    /// # Errors
    /// [`AuthError::UserNotFound`], [`AuthError::RoleNotFound`].
    pub fn grant_role(&mut self, user: &str, role: &str) -> Result<(), AuthError> {
        let roles = self.users.get_mut(user).ok_or(AuthError::UserNotFound)?;
        if role != ROOT && !self.roles.contains_key(role) {
            return Err(AuthError::RoleNotFound);
        }
        roles.insert(role.into());
        Ok(())
    }

    /// Revokes a role from a user.
    ///
    /// # Errors
    /// [`AuthError::UserNotFound`], [`AuthError::RoleNotGranted`].
    pub fn revoke_role(&mut self, user: &str, role: &str) -> Result<(), AuthError> {
        let roles = self.users.get_mut(user).ok_or(AuthError::UserNotFound)?;
        roles.remove(role).then_some(()).ok_or(AuthError::RoleNotGranted)
    }

    /// Grants a role access to a range of keys, given as in a [`RangeRequest`](crate::revision::RangeRequest). Replaces
    /// the role's permission for exactly that range, if it has one.
    ///
    /// # Errors
    /// [`AuthError::RoleNotFound`], [`AuthError::InvalidAuthMgmt`].
    pub fn grant_permission(
        &mut self,
        role: &str,
        permission: PermissionType,
        key: &[u8],
        range_end: &[u8],
    ) -> Result<(), AuthError> {
        if matches!(End::new(range_end), End::Before(end) if key >= end) {
            return Err(AuthError::InvalidAuthMgmt);
        }
        let permissions = self.roles.get_mut(role).ok_or(AuthError::RoleNotFound)?;
        permissions.insert(span(key, range_end), permission);
        Ok(())
    }

    /// Revokes a role's permission for exactly this range of keys.
    ///
    /// # Errors
    /// [`AuthError::RoleNotFound`], [`AuthError::PermissionNotGranted`].
    pub fn revoke_permission(&mut self, role: &str, key: &[u8], range_end: &[u8]) -> Result<(), AuthError> {
        let permissions = self.roles.get_mut(role).ok_or(AuthError::RoleNotFound)?;
        let removed = permissions.remove(&span(key, range_end));
        removed.map(drop).ok_or(AuthError::PermissionNotGranted)
    }

    /// Checks that a user may make a request, by the rules of etcd 3.4.42, 3.5.28 and 3.6.9 (CVE-2026-33413).
    ///
    /// Revoking a lease, renewing it or attaching a key to it requires write access to its attached keys. Listing those
    /// keys requires read access to them, and listing all leases requires read access to the keys of every lease.
    /// `store` is used to look up these keys. Compaction and hashes require the role `root`.
    ///
    /// # Errors
    /// [`AuthError::PermissionDenied`], also for an unknown user.
    pub fn check(&self, user: &str, request: &Request, store: &Store) -> Result<(), AuthError> {
        let allowed = Allowed::new(self, user)?;
        let permitted = allowed.everything
            || match request {
                Request::Range(range) => allowed.read(&range.key, &range.range_end),
                Request::Put(_) | Request::DeleteRange(_) | Request::Txn(_) => {
                    let op = match request.clone() {
                        Request::Put(put) => RequestOp::Put(put),
                        Request::DeleteRange(delete) => RequestOp::DeleteRange(delete),
                        Request::Txn(txn) => RequestOp::Txn(txn),
                        _ => RequestOp::Nothing,
                    };
                    allowed.op(&op, store)
                }
                Request::LeaseRevoke(lease) => allowed.lease(lease.id, store),
                Request::LeaseKeepAlive(lease) => allowed.lease(lease.id, store),
                Request::LeaseTimeToLive(lease) => !lease.keys || allowed.read_lease(lease.id, store),
                Request::LeaseLeases(_) => store.leases().all(|id| allowed.read_lease(id, store)),
                Request::LeaseGrant(_) => true,
                Request::Compact(_) | Request::HashKv(_) => false,
            };
        permitted.then_some(()).ok_or(AuthError::PermissionDenied)
    }

    /// Returns a hash of all users and roles, which is the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }

    /// Checks that a user may create a watch, which requires read access to its range.
    ///
    /// # Errors
    /// [`AuthError::PermissionDenied`], also for an unknown user.
    pub fn check_watch(&self, user: &str, request: &WatchCreateRequest) -> Result<(), AuthError> {
        let allowed = Allowed::new(self, user)?;
        // An empty key means the smallest possible key, as in `Store::watch`.
        let key = if request.key.is_empty() { &[0] } else { &request.key[..] };
        let permitted = allowed.everything || allowed.read(key, &request.range_end);
        permitted.then_some(()).ok_or(AuthError::PermissionDenied)
    }
}

/// The merged permissions of a user's roles, as sorted ranges that neither overlap nor touch.
struct Allowed {
    everything: bool,
    reads: Vec<Span>,
    writes: Vec<Span>,
}

impl Allowed {
    fn new(auth: &Auth, user: &str) -> Result<Self, AuthError> {
        let roles = auth.users.get(user).ok_or(AuthError::PermissionDenied)?;
        let all = || roles.iter().filter_map(|role| auth.roles.get(role)).flatten();
        let except = |not: PermissionType| all().filter(move |(_, of)| **of != not).map(|(span, _)| span.clone());
        Ok(Self {
            everything: roles.contains(ROOT),
            reads: merged(except(PermissionType::Write).collect()),
            writes: merged(except(PermissionType::Read).collect()),
        })
    }

    fn read(&self, key: &[u8], range_end: &[u8]) -> bool {
        covers(&self.reads, &span(key, range_end))
    }

    fn write(&self, key: &[u8], range_end: &[u8]) -> bool {
        covers(&self.writes, &span(key, range_end))
    }

    fn op(&self, op: &RequestOp, store: &Store) -> bool {
        match op {
            RequestOp::Range(range) => self.read(&range.key, &range.range_end),
            RequestOp::Put(put) => {
                // Keeping the old value or lease does not reveal it, so it needs no read access (`checkPutAuth`).
                self.write(&put.key, &[])
                    && (!put.prev_kv || self.read(&put.key, &[]))
                    && (put.lease == 0 || self.lease(put.lease, store))
            }
            RequestOp::DeleteRange(delete) => {
                self.write(&delete.key, &delete.range_end)
                    && (!delete.prev_kv || self.read(&delete.key, &delete.range_end))
            }
            RequestOp::Txn(txn) => self.txn(txn, store),
            RequestOp::Nothing => true,
        }
    }

    fn txn(&self, txn: &TxnRequest, store: &Store) -> bool {
        txn.compare
            .iter()
            .all(|compare| self.read(&compare.key, &compare.range_end))
            && txn.success.iter().chain(&txn.failure).all(|op| self.op(op, store))
    }

    fn read_lease(&self, id: i64, store: &Store) -> bool {
        store.keys_of_lease(id).iter().all(|key| self.read(key, &[]))
    }

    fn lease(&self, id: i64, store: &Store) -> bool {
        store.keys_of_lease(id).iter().all(|key| self.write(key, &[]))
    }
}

fn merged(mut spans: Vec<Span>) -> Vec<Span> {
    spans.sort();
    let mut merged: Vec<Span> = Vec::new();
    for (from, end) in spans {
        match merged.last_mut() {
            // This span overlaps or touches the previous one.
            Some((_, last)) if last.as_ref().is_none_or(|last| from <= *last) => {
                let extends = last
                    .as_ref()
                    .is_some_and(|last| end.as_ref().is_none_or(|end| end > last));
                if extends {
                    *last = end;
                }
            }
            _ => merged.push((from, end)),
        }
    }
    merged
}

fn covers(allowed: &[Span], (from, end): &Span) -> bool {
    let before = allowed.partition_point(|(allowed, _)| allowed <= from);
    let Some((_, last)) = before.checked_sub(1).map(|index| &allowed[index]) else {
        return false;
    };
    match (last, end) {
        (None, _) => true,
        (Some(_), None) => false,
        // Without `from < last`, a reversed range that starts outside the span would pass.
        (Some(last), Some(end)) => from < last && end <= last,
    }
}
