//! `/v3/auth`: passwords and tokens on top of [`Auth`] (`server/auth/store.go`).
//!
//! This is for testing clients, and provides no security: passwords are stored in plain text, and tokens are guessable.

pub(crate) mod alarms;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use super::about::About;
use crate::etcd::api::document::{Json, UnknownNames};
use crate::etcd::api::{Ask, Error, Profile, Reply, Request, TxnRequest, WatchResponse};
use crate::etcd::store::auth::ROOT;
use crate::etcd::store::{Auth, AuthError, PermissionType, Store};
use crate::etcd::wire::fields::Fields;
use crate::etcd::wire::status::ErrorStatus;
use crate::etcd::wire::text::Served;
use alarms::Alarms;

const KINDS: [PermissionType; 3] = [PermissionType::Read, PermissionType::Write, PermissionType::ReadWrite];
const KIND_NAMES: [&str; 3] = ["READ", "WRITE", "READWRITE"];

/// etcd's users, roles, tokens and alarms, for a backend of a [`Front`](crate::revision::gateway::Front).
/// Authentication starts disabled.
///
/// It provides no security: passwords are stored in plain text, and tokens are guessable.
#[derive(Clone, Default)]
pub struct Accounts {
    auth: Auth,
    enabled: bool,
    /// Each user's password, and the value of `changes` when it was set, from which the token is derived.
    passwords: BTreeMap<String, (String, u64)>,
    changes: u64,
    alarms: Alarms,
}

impl Accounts {
    /// Answers a client's message if it is for `/v3/auth`, or if the token or an alarm does not permit it. Returns
    /// `None` if the backend should handle it. `store` is that of the member that has received it.
    pub fn intercept(&mut self, token: &str, ask: &Ask, store: &Store) -> Option<Reply> {
        let Ask::Other { path, body } = ask else {
            return match (ask, self.check(token, ask, store).err()?) {
                (Ask::Call(_), error) => Some(Reply::Answer(Err(error))),
                (Ask::Watch(_), error) => Some(Reply::News(refuse_watch(&error, store))),
                _ => None,
            };
        };
        let (profile, minor) = (store.config.profile, store.config.profile.minor());
        let answer = match path.strip_prefix("/v3/")?.split_once('/')? {
            ("auth", "status") if minor < 5 => Err(ErrorStatus::not_found()),
            ("auth", path) => Json::parse_object(body)
                .map_err(ErrorStatus::from)
                .and_then(|fields| self.serve(path, token, fields, Fields::answer(store.header()), profile)),
            ("maintenance", "snapshot" | "hash" | "defragment") => Err(self.check_root(token).err()?.into()),
            ("cluster", "member/add" | "member/remove" | "member/update" | "member/promote") => {
                Err(self.check_root(token).err()?.into())
            }
            // The others follow `authMaintenanceServer` and `MemberList` in etcd 3.6.14.
            _ if minor < 6 => return None,
            ("maintenance", "alarm") if Alarms::action(body, profile).ok()? == "GET" => {
                Err(self.user(token).err()?.into())
            }
            ("maintenance", "status") | ("cluster", "member/list") => Err(self.user(token).err()?.into()),
            ("maintenance", "alarm" | "transfer-leadership" | "downgrade") => Err(self.check_root(token).err()?.into()),
            _ => return None,
        };
        let Served { status, body } = Served::of(answer.map(|fields| fields.text()), profile);
        Some(Reply::Other { status, body })
    }

    /// Like [`About::serve`], but also raises, lists and disarms alarms, and shows them in the status and the health.
    pub fn serve_about(&mut self, about: &About, store: &Store, path: &str, body: &[u8]) -> Served {
        about.serve_with(store, path, body, Some(&mut self.alarms))
    }

    /// Raises the alarm `NOSPACE` in a member's name. Puts and new leases are refused until it is disarmed.
    pub fn raise_no_space(&mut self, member_id: u64) {
        self.alarms.0.insert(member_id);
    }

    /// Disarms all alarms.
    pub fn disarm(&mut self) {
        self.alarms.0.clear();
    }

    fn check(&self, token: &str, ask: &Ask, store: &Store) -> Result<(), Error> {
        // etcd asks for a user only when it checks a key.
        let has_no_keys = matches!(ask, Ask::Call(Request::Txn(txn)) if *txn == TxnRequest::default());
        if has_no_keys && token.is_empty() {
            return Ok(());
        }
        if let Ask::Call(request) = ask {
            // As in etcd, an invalid token is found before the alarm, and a missing permission after it.
            if !token.is_empty() && !self.alarms.0.is_empty() {
                self.user(token)?;
            }
            self.alarms.check(request, store)?;
        }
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
    fn serve(
        &mut self,
        path: &str,
        token: &str,
        fields: Json<'_>,
        answer: Fields,
        profile: Profile,
    ) -> Result<Fields, ErrorStatus> {
        let (name, role): (String, String) = (fields.get("name")?, fields.get("role")?);
        match path {
            "authenticate" => {
                return Ok(answer.with("token", &self.authenticate(&name, &fields.get::<String>("password")?)?));
            }
            "status" if profile.minor() >= 7 && (token.is_empty() || self.user(token).is_ok()) => {}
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
                self.change(path, &name, &role, fields, profile)?;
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

    fn change(
        &mut self,
        path: &str,
        name: &str,
        role: &str,
        fields: Json<'_>,
        profile: Profile,
    ) -> Result<(), ErrorStatus> {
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
                let kind = KINDS[given.variant_with("permType", &KIND_NAMES, UnknownNames::of(profile))?];
                self.auth.grant_permission(name, kind, &key, &end)?;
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

/// Returns whether the value of a header is empty, or has the form of this server's tokens.
#[cfg(feature = "grpc")]
pub(super) fn is_token(value: &str) -> bool {
    let token = value.trim().trim_start_matches("Bearer ");
    token.is_empty() || token.strip_prefix("token.").is_some_and(|it| it.parse::<u64>().is_ok())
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
