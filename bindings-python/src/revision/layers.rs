//! The layers between requests and a store: `Namespace`, `Auth`, and the JSON of requests.

use pyo3::prelude::*;
use quorate::revision::{self, AuthError, InvalidMessage};

use super::message::word;
use super::store::{Request, Store, bytes};
use crate::data::Data;
use crate::lock::Lock;
use crate::{error, state};

/// Returns the path and the JSON body with which to send a request to etcd's gateway.
///
/// For example: ``to_json(TxnRequest([mutex.guard()], [PutRequest("k", "v")]))``.
#[pyfunction]
pub(crate) fn to_json(request: Request) -> (&'static str, String) {
    (request.0.path(), request.0.to_json())
}

/// A key prefix that is added to all keys in requests, and removed from all keys in responses.
///
/// It rewrites the gateway's JSON, so it fits between any client and etcd or `Store.serve`.
#[pyclass(frozen, module = "quorate.revision")]
pub(crate) struct Namespace(revision::Namespace);

#[pymethods]
impl Namespace {
    #[new]
    fn new(prefix: Data<'_>) -> Self {
        Self(revision::Namespace::new(prefix.as_slice()))
    }

    /// Adds the prefix to the keys in the JSON body of a request to `path`, and returns the new body.
    ///
    /// Raises `RevisionError` (code ``invalid_message``) if the body is invalid, or `path` is not for keys, leases or
    /// watches.
    fn request(&self, path: &str, body: Data<'_>) -> PyResult<String> {
        self.0.request_json(path, body.as_slice()).map_err(unreadable)
    }

    /// Removes the prefix from the keys in a JSON response from `path`, or in a line of ``/v3/watch``, and returns the
    /// result.
    ///
    /// Raises `RevisionError` (code ``invalid_message``) if the body is invalid.
    fn response(&self, path: &str, body: Data<'_>) -> PyResult<String> {
        self.0.response_json(path, body.as_slice()).map_err(unreadable)
    }
}

/// etcd's users, roles and permissions. It starts with no users and the role ``root``, which has every permission.
///
/// A request is allowed if the user's roles together cover each of its key ranges completely.
#[pyclass(frozen, module = "quorate.revision")]
pub(crate) struct Auth(Lock<revision::Auth>);

#[pymethods]
impl Auth {
    #[new]
    fn new() -> Self {
        Self(Lock::new(revision::Auth::new()))
    }

    /// Adds a user without roles. Raises `RevisionError` (code ``user_exists``).
    fn add_user(&self, py: Python<'_>, user: &str) -> PyResult<()> {
        self.0.lock(py)?.add_user(user).map_err(refused)
    }

    /// Removes a user. Raises `RevisionError` (code ``user_not_found``).
    fn delete_user(&self, py: Python<'_>, user: &str) -> PyResult<()> {
        self.0.lock(py)?.delete_user(user).map_err(refused)
    }

    /// Adds a role without permissions. Raises `RevisionError` (code ``role_exists``).
    fn add_role(&self, py: Python<'_>, role: &str) -> PyResult<()> {
        self.0.lock(py)?.add_role(role).map_err(refused)
    }

    /// Removes a role, and revokes it from all users. Raises `RevisionError` (code ``role_not_found``).
    fn delete_role(&self, py: Python<'_>, role: &str) -> PyResult<()> {
        self.0.lock(py)?.delete_role(role).map_err(refused)
    }

    /// Grants a role to a user. Raises `RevisionError` (code ``user_not_found`` or ``role_not_found``).
    fn grant_role(&self, py: Python<'_>, user: &str, role: &str) -> PyResult<()> {
        self.0.lock(py)?.grant_role(user, role).map_err(refused)
    }

    /// Revokes a role from a user. Raises `RevisionError` (code ``user_not_found`` or ``role_not_granted``).
    fn revoke_role(&self, py: Python<'_>, user: &str, role: &str) -> PyResult<()> {
        self.0.lock(py)?.revoke_role(user, role).map_err(refused)
    }

    /// Grants a role access to a key or a range. `permission` is ``"READ"``, ``"WRITE"`` or ``"READWRITE"``.
    ///
    /// Raises `RevisionError` (code ``role_not_found`` or ``invalid_auth_mgmt``).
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

    /// Revokes a role's permission for exactly this key or range.
    ///
    /// Raises `RevisionError` (code ``role_not_found`` or ``permission_not_granted``).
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

    /// Checks that a user may send the JSON `body` to the gateway's `path`. `store` is used to look up the keys of
    /// leases.
    ///
    /// Raises `RevisionError` with code ``permission_denied`` if not, or with ``invalid_message`` if the body is
    /// invalid.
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
    error::revision_without_grpc(&failed, failed.code())
}

fn unreadable(failed: InvalidMessage) -> PyErr {
    error::revision_without_grpc(&failed, failed.code())
}
