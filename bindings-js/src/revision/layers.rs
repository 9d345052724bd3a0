//! The layers in front of a store: namespaces, users and roles, and requests as JSON. The inbox holds the arguments, in
//! the core's order.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use quorate::revision::{Auth, AuthError, InvalidMessage, Namespace, PermissionType, Request};
use wasm_bindgen::prelude::*;

use super::store::RawStore;
use super::{read_encoded, write_encoded};
use crate::marshal::Arguments;
use crate::{error, exchange, saved};

#[wasm_bindgen]
pub fn request_json(len: usize) -> bool {
    read_encoded::<Request>(len)
        .map(|request| write_encoded(&(request.path(), request.to_json())))
        .is_some()
}

/// The inbox holds the prefix, the path and the body.
#[wasm_bindgen]
pub fn in_namespace(len: usize, is_request: bool) -> bool {
    let rewrite = if is_request {
        Namespace::request_json
    } else {
        Namespace::response_json
    };
    let text = Arguments::read(len, |words| {
        rewrite(
            &Namespace::new(words.next().unwrap_or_default()),
            words.text(),
            words.next().unwrap_or_default(),
        )
    });
    or_report(text).map(|text| exchange::set_outbox(text.into())).is_some()
}

#[wasm_bindgen]
pub struct RawAuth {
    auth: Auth,
}

#[wasm_bindgen]
pub fn auth_of() -> RawAuth {
    RawAuth { auth: Auth::new() }
}

#[wasm_bindgen]
pub fn auth_from_state(len: usize) -> Option<RawAuth> {
    saved::read(len).map(|auth| RawAuth { auth })
}

#[wasm_bindgen]
impl RawAuth {
    pub fn add_user(&mut self, len: usize) -> bool {
        succeeded(Arguments::read(len, |words| self.auth.add_user(words.text())))
    }

    pub fn delete_user(&mut self, len: usize) -> bool {
        succeeded(Arguments::read(len, |words| self.auth.delete_user(words.text())))
    }

    pub fn add_role(&mut self, len: usize) -> bool {
        succeeded(Arguments::read(len, |words| self.auth.add_role(words.text())))
    }

    pub fn delete_role(&mut self, len: usize) -> bool {
        succeeded(Arguments::read(len, |words| self.auth.delete_role(words.text())))
    }

    pub fn grant_role(&mut self, len: usize) -> bool {
        succeeded(Arguments::read(len, |words| {
            self.auth.grant_role(words.text(), words.text())
        }))
    }

    pub fn revoke_role(&mut self, len: usize) -> bool {
        succeeded(Arguments::read(len, |words| {
            self.auth.revoke_role(words.text(), words.text())
        }))
    }

    /// Grants a permission: 0 for read, 1 for write, 2 for both. Any other number revokes it.
    pub fn set_permission(&mut self, len: usize, permission: usize) -> bool {
        succeeded(Arguments::read(len, |words| {
            let (role, key, end) = (
                words.text(),
                words.next().unwrap_or_default(),
                words.next().unwrap_or_default(),
            );
            match [PermissionType::Read, PermissionType::Write, PermissionType::ReadWrite].get(permission) {
                Some(permission) => self.auth.grant_permission(role, *permission, key, end),
                None => self.auth.revoke_permission(role, key, end),
            }
        }))
    }

    pub fn check(&self, len: usize, store: &RawStore) -> bool {
        let checked = Arguments::read(len, |words| {
            self.auth.check_json(
                words.text(),
                words.text(),
                words.next().unwrap_or_default(),
                &store.store,
            )
        });
        or_report(checked).is_some_and(succeeded)
    }

    pub fn state(&self) {
        saved::write(&self.auth);
    }
}

fn succeeded(result: Result<(), AuthError>) -> bool {
    result
        .map_err(|failed| error::report_plain(failed.code(), &failed))
        .is_ok()
}

fn or_report<T>(result: Result<T, InvalidMessage>) -> Option<T> {
    result
        .map_err(|failed| error::report_plain(failed.code(), &failed))
        .ok()
}
