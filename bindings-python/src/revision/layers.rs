//! What stands between requests and a store: `Namespace`, `Auth`, and requests as text.

use pyo3::prelude::*;
use quorate::revision::{self, AuthError, InvalidMessage};

use super::message::word;
use super::store::{Request, Store, bytes};
use crate::data::Data;
use crate::lock::Lock;
use crate::{error, state};

/// The path and the body with which a request is sent to etcd's gateway: ``to_json(TxnRequest([mutex.guard()], [PutRequest("k", "v")]))``.
#[pyfunction]
pub(crate) fn to_json(request: Request) -> (&'static str, String) {
    (request.0.path(), request.0.to_json())
}

/// The keys under a prefix, as if they were all keys. It rewrites the gateway's JSON, so it fits between any client and etcd or `Store.serve`.
#[pyclass(frozen, module = "quorate.revision")]
pub(crate) struct Namespace(revision::Namespace);

#[pymethods]
impl Namespace {
    #[new]
    fn new(prefix: Data<'_>) -> Self {
        Self(revision::Namespace::new(prefix.as_slice()))
    }

    /// What is sent to `path` in place of `body`. Raises `RevisionError` (code ``invalid_message``), also for a path that is not about keys,
    /// leases or watches.
    fn request(&self, path: &str, body: Data<'_>) -> PyResult<String> {
        self.0.request_json(path, body.as_slice()).map_err(unreadable)
    }

    /// An answer from `path`, or a line of ``/v3/watch``, without the prefix.
    fn response(&self, path: &str, body: Data<'_>) -> PyResult<String> {
        self.0.response_json(path, body.as_slice()).map_err(unreadable)
    }
}

/// Users, their roles, and what these may do. The role ``root`` may do everything. What is refused raises `RevisionError`: ``permission_denied``,
/// ``user_exists``, ``user_not_found``, ``role_exists``, ``role_not_found``, ``role_not_granted``, ``permission_not_granted``, ``invalid_auth_mgmt``.
#[pyclass(frozen, module = "quorate.revision")]
pub(crate) struct Auth(Lock<revision::Auth>);

#[pymethods]
impl Auth {
    #[new]
    fn new() -> Self {
        Self(Lock::new(revision::Auth::new()))
    }

    /// Adds a user without roles.
    fn add_user(&self, py: Python<'_>, user: &str) -> PyResult<()> {
        self.0.lock(py)?.add_user(user).map_err(refused)
    }

    /// Removes a user.
    fn delete_user(&self, py: Python<'_>, user: &str) -> PyResult<()> {
        self.0.lock(py)?.delete_user(user).map_err(refused)
    }

    /// Adds a role that may do nothing.
    fn add_role(&self, py: Python<'_>, role: &str) -> PyResult<()> {
        self.0.lock(py)?.add_role(role).map_err(refused)
    }

    /// Removes a role, from its users too.
    fn delete_role(&self, py: Python<'_>, role: &str) -> PyResult<()> {
        self.0.lock(py)?.delete_role(role).map_err(refused)
    }

    /// Gives a user a role.
    fn grant_role(&self, py: Python<'_>, user: &str, role: &str) -> PyResult<()> {
        self.0.lock(py)?.grant_role(user, role).map_err(refused)
    }

    /// Takes a role from a user.
    fn revoke_role(&self, py: Python<'_>, user: &str, role: &str) -> PyResult<()> {
        self.0.lock(py)?.revoke_role(user, role).map_err(refused)
    }

    /// Lets a role ``"READ"``, ``"WRITE"`` or ``"READWRITE"`` a key or a range.
    #[pyo3(signature = (role, permission, key, range_end=None))]
    fn grant_permission(
        &self,
        py: Python<'_>,
        role: &str,
        permission: &str,
        key: Data<'_>,
        range_end: Option<Data<'_>>,
    ) -> PyResult<()> {
        let mut auth = self.0.lock(py)?;
        auth.grant_permission(role, word(permission)?, key.as_slice(), &bytes(range_end))
            .map_err(refused)
    }

    /// Takes that back.
    #[pyo3(signature = (role, key, range_end=None))]
    fn revoke_permission(
        &self,
        py: Python<'_>,
        role: &str,
        key: Data<'_>,
        range_end: Option<Data<'_>>,
    ) -> PyResult<()> {
        self.0
            .lock(py)?
            .revoke_permission(role, key.as_slice(), &bytes(range_end))
            .map_err(refused)
    }

    /// Raises unless the user may send that JSON to that path. The store is asked which keys live by a lease.
    fn check(&self, py: Python<'_>, user: &str, path: &str, body: Data<'_>, store: &Store) -> PyResult<()> {
        let checked = self
            .0
            .lock(py)?
            .check_json(user, path, body.as_slice(), &*store.0.lock(py)?);
        checked.map_err(unreadable)?.map_err(refused)
    }
}

state::saved! {
    /// The state holds all users and roles.
    Auth,
    read: state::read_revision,
    raises: RevisionError,
}

fn refused(failed: AuthError) -> PyErr {
    error::not_of_etcd(&failed, failed.code())
}

fn unreadable(failed: InvalidMessage) -> PyErr {
    error::not_of_etcd(&failed, failed.code())
}
