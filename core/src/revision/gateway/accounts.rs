//! `/v3/auth`: passwords and tokens on top of [`Auth`] (`server/auth/store.go`).
//!
//! This is for testing clients, and provides no security: passwords are stored in plain text, and tokens are guessable.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use super::document::Json;
use super::fields::Fields;
use super::status::ErrorStatus;
use crate::revision::auth::ROOT;
use crate::revision::{Ask, Auth, AuthError, Error, PermissionType, Reply, Served, Store, WatchResponse};

const KINDS: [PermissionType; 3] = [PermissionType::Read, PermissionType::Write, PermissionType::ReadWrite];
const KIND_NAMES: [&str; 3] = ["READ", "WRITE", "READWRITE"];

/// etcd's users, roles and tokens, for a backend of a [`Front`](super::Front). Authentication starts disabled.
///
/// It provides no security: passwords are stored in plain text, and tokens are guessable.
#[derive(Clone, Default)]
pub struct Accounts {
    auth: Auth,
    enabled: bool,
    /// Each user's password, and the value of `changes` when it was set, from which the token is derived.
    passwords: BTreeMap<String, (String, u64)>,
    changes: u64,
}

impl Accounts {
    /// Answers a client's message if it is for `/v3/auth`, or if the token does not permit it. Returns `None` if the
    /// backend should handle it. `store` is that of the member that has received it.
    pub fn intercept(&mut self, token: &str, ask: &Ask, store: &Store) -> Option<Reply> {
        let Ask::Other { path, body } = ask else {
            return match (ask, self.check(token, ask, store).err()?) {
                (Ask::Call(_), error) => Some(Reply::Answer(Err(error))),
                (Ask::Watch(_), error) => Some(Reply::News(refuse_watch(&error, store))),
                _ => None,
            };
        };
        let answer = match path.strip_prefix("/v3/")?.split_once('/')? {
            ("auth", "status") if store.config.profile.minor() < 5 => Err(ErrorStatus::not_found()),
            ("auth", path) => Json::parse_object(body)
                .map_err(ErrorStatus::from)
                .and_then(|fields| self.serve(path, token, fields, Fields::answer(store.header()))),
            ("maintenance", "snapshot" | "hash" | "defragment") => Err(self.check_root(token).err()?.into()),
            _ => return None,
        };
        let Served { status, body } = Served::of(answer.map(|fields| fields.text()), store.config.profile);
        Some(Reply::Other { status, body })
    }

    fn check(&self, token: &str, ask: &Ask, store: &Store) -> Result<(), Error> {
        let Some(user) = self.user(token)? else {
            return Ok(());
        };
        self.auth.check_ask(user, ask, store).or(Err(Error::PermissionDenied))
    }

    /// Returns the user that a token belongs to, or `None` if authentication is disabled.
    fn user(&self, token: &str) -> Result<Option<&str>, Error> {
        match token {
            _ if !self.enabled => Ok(None),
            "" => Err(Error::UserEmpty),
            _ => {
                let found = self
                    .passwords
                    .iter()
                    .find(|(_, (_, change))| token_of(*change) == token);
                found.map(|(user, _)| Some(&**user)).ok_or(Error::InvalidAuthToken)
            }
        }
    }

    fn check_root(&self, token: &str) -> Result<(), Error> {
        let is_root = self.user(token)?.is_none_or(|user| self.has_role(user, ROOT));
        is_root.then_some(()).ok_or(Error::PermissionDenied)
    }

    fn has_role(&self, user: &str, role: &str) -> bool {
        self.auth.users.get(user).is_some_and(|roles| roles.contains(role))
    }

    /// Serves a path relative to `/v3/auth/`, adding the response fields to `answer`.
    fn serve(&mut self, path: &str, token: &str, fields: Json<'_>, answer: Fields) -> Result<Fields, ErrorStatus> {
        let (name, role): (String, String) = (fields.get("name")?, fields.get("role")?);
        match path {
            "authenticate" => {
                return Ok(answer.with("token", &self.authenticate(&name, &fields.get::<String>("password")?)?));
            }
            "user/get" if self.user(token)? == Some(&name) => {}
            "role/get" if self.user(token)?.is_some_and(|user| self.has_role(user, &role)) => {}
            _ => self.check_root(token)?,
        }
        Ok(match path {
            "status" => answer
                .with("enabled", &self.enabled)
                .with("authRevision", &(self.changes + 1)),
            "user/list" => answer.with("users", &Vec::from_iter(self.auth.users.keys().cloned())),
            "role/list" => answer.with("roles", &Vec::from_iter(self.auth.roles.keys().cloned())),
            "user/get" => {
                let roles = self.auth.users.get(&name).ok_or(AuthError::UserNotFound)?;
                answer.with("roles", &Vec::from_iter(roles.iter().cloned()))
            }
            "role/get" => {
                let spans = self.auth.roles.get(&role).ok_or(AuthError::RoleNotFound)?;
                answer.with_all(
                    "perm",
                    spans
                        .iter()
                        .map(|((key, end), kind)| permission(*kind, key, end.as_deref())),
                )
            }
            "enable" => self.enable().map(|()| answer)?,
            _ => {
                self.change(path, &name, &role, fields)?;
                self.changes += 1;
                answer
            }
        })
    }

    fn authenticate(&self, user: &str, password: &str) -> Result<String, Error> {
        match self.passwords.get(user) {
            _ if !self.enabled => Err(Error::AuthNotEnabled),
            Some((known, change)) if known == password => Ok(token_of(*change)),
            _ => Err(Error::AuthFailed),
        }
    }

    fn enable(&mut self) -> Result<(), ErrorStatus> {
        if !self.auth.users.contains_key(ROOT) {
            return Err(ErrorStatus::new(9, "etcdserver: root user does not exist"));
        }
        self.enabled = self.has_role(ROOT, ROOT);
        self.enabled
            .then_some(())
            .ok_or_else(|| ErrorStatus::new(9, "etcdserver: root user does not have root role"))
    }

    fn change(&mut self, path: &str, name: &str, role: &str, fields: Json<'_>) -> Result<(), ErrorStatus> {
        let range = |of: Json<'_>| Ok::<[Vec<u8>; 2], ErrorStatus>([of.get("key")?, of.get("range_end")?]);
        let password = (fields.get("password")?, self.changes);
        match (path, name, role) {
            ("user/delete", ROOT, _) | ("role/delete", _, ROOT) | ("user/revoke", ROOT, ROOT) if self.enabled => {
                return Err(AuthError::InvalidAuthMgmt.into());
            }
            ("user/add", "", _) => return Err(Error::UserEmpty.into()),
            ("role/add", "", _) => return Err(ErrorStatus::new(3, "etcdserver: role name is empty")),
            ("disable", ..) => self.enabled = false,
            ("user/add", ..) => {
                self.auth.add_user(name)?;
                if !fields.field("options").field("no_password").is_true() {
                    self.passwords.insert(name.into(), password);
                }
            }
            ("user/changepw", ..) => *self.passwords.get_mut(name).ok_or(AuthError::UserNotFound)? = password,
            ("user/delete", ..) => {
                self.auth.delete_user(name)?;
                self.passwords.remove(name);
            }
            ("user/grant", ..) => self.auth.grant_role(&fields.get::<String>("user")?, role)?,
            ("user/revoke", ..) => self.auth.revoke_role(name, role)?,
            ("role/add", ..) => self.auth.add_role(name)?,
            ("role/delete", ..) => self.auth.delete_role(role)?,
            ("role/grant", ..) => {
                let given = fields
                    .field("perm")
                    .object()
                    .ok_or_else(|| ErrorStatus::new(3, "etcdserver: permission not given"))?;
                let [key, end] = range(given)?;
                self.auth
                    .grant_permission(name, KINDS[given.variant("permType", &KIND_NAMES)?], &key, &end)?;
            }
            ("role/revoke", ..) => {
                let [key, end] = range(fields)?;
                self.auth.revoke_permission(role, &key, &end)?;
            }
            _ => return Err(ErrorStatus::not_found()),
        }
        Ok(())
    }
}

/// Omits the passwords.
impl core::fmt::Debug for Accounts {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        self.auth.fmt(f)
    }
}

/// The reason is a whole gRPC status. etcd formats it so (`recvLoop` in `v3rpc/watch.go`).
fn refuse_watch(error: &Error, store: &Store) -> WatchResponse {
    let code = match error {
        Error::UserEmpty => "InvalidArgument",
        Error::InvalidAuthToken => "Unauthenticated",
        _ => "PermissionDenied",
    };
    WatchResponse {
        header: store.header(),
        watch_id: -1,
        created: true,
        canceled: true,
        cancel_reason: alloc::format!("rpc error: code = {code} desc = {error}"),
        ..WatchResponse::default()
    }
}

fn token_of(change: u64) -> String {
    alloc::format!("token.{change}")
}

fn permission(kind: PermissionType, key: &[u8], end: Option<&[u8]>) -> Fields {
    let range_end = match end {
        None => &[0][..],
        Some(end) if end.strip_suffix(&[0]) == Some(key) => &[],
        Some(end) => end,
    };
    // `READ` is the default value, which is omitted.
    let variant = if kind == PermissionType::Read {
        ""
    } else {
        KIND_NAMES[kind as usize]
    };
    Fields::default()
        .with_text("permType", variant)
        .with("key", &key.to_vec())
        .with("range_end", &range_end.to_vec())
}
