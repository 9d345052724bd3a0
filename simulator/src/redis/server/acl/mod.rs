//! A server's users, and the `ACL` command.

pub(crate) mod auth;
mod permissions;
pub(crate) mod user;

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::resp::Value;

use super::Redis;
use super::commands::catalog::{CATEGORIES, commands_in, find_command};
use super::commands::errors::{shown, wrong_subcommand};
use super::sessions::clients::Client;
use super::sessions::session::{CommandContext, Session};
use crate::base::random::Random;
use crate::redis::keyspace::{CommandResult, array, count, int, unsupported, wrong_arity};
use crate::redis::{bulk, ok, text};
use auth::{DEFAULT_USER, map};
use user::{User, has_space};

#[derive(Clone, Debug, Default)]
pub(super) struct Users {
    /// The default user is here only once it has rules.
    by_name: BTreeMap<Vec<u8>, User>,
    /// Whether a user was ever set.
    pub(super) are_in_use: bool,
}

impl Users {
    /// Call this when `requirepass` changes.
    pub(super) fn set_default_password(&mut self, password: &[u8]) {
        if let Some(user) = self.by_name.get_mut(DEFAULT_USER) {
            user.set_password(password);
        }
    }

    pub(super) fn get(&self, name: &[u8]) -> Option<&User> {
        self.by_name.get(name)
    }

    fn insert(&mut self, name: &[u8], user: User) {
        self.by_name.insert(name.into(), user);
        self.are_in_use = true;
    }
}

impl Redis {
    /// Sets a user in the configuration file and in the running server.
    pub(crate) fn configure_user(&mut self, name: &[u8], user: &User) {
        self.all_users().for_each(|users| users.insert(name, user.clone()));
    }

    /// Sets `requirepass` in the same way.
    pub(crate) fn configure_password(&mut self, password: &[u8]) {
        self.password = Some(password.into());
        self.all_users().for_each(|users| users.set_default_password(password));
    }

    pub(super) fn user(&self, name: &[u8]) -> Option<User> {
        let implied = || User::unrestricted(self.required_password().map_or(&[], |password| &password[..]));
        let user = self.process.as_ref()?.admin.users.get(name);
        user.cloned().or_else(|| (name == DEFAULT_USER).then(implied))
    }

    fn all_users(&mut self) -> impl Iterator<Item = &mut Users> {
        let running = self.process.iter_mut().map(|process| &mut process.admin.users);
        running.chain([&mut self.saved_users])
    }
}

impl CommandContext<'_, '_> {
    /// Executes a subcommand of `ACL`.
    pub(super) fn acl(&mut self, name: &str, words: &[&[u8]]) -> CommandResult {
        Ok(match (name, words.get(2..).unwrap_or_default()) {
            ("acl|whoami", _) => Value::bulk(self.client().map_or(DEFAULT_USER, Client::user_name)),
            ("acl|users", _) => array(self.users()?.into_keys().map(Value::bulk)),
            ("acl|list", _) => array(self.users()?.iter().map(|(name, user)| bulk(&line(name, user)))),
            ("acl|getuser", [user]) => self.redis.user(user).as_ref().map_or(Value::Null, describe),
            ("acl|setuser", [user, rules @ ..]) => self.set_user(user, rules)?,
            ("acl|deluser", users) => self.delete_users(users)?,
            ("acl|dryrun", [user, argv @ ..]) if !argv.is_empty() => self.dry_run(user, argv)?,
            ("acl|cat", []) => array(CATEGORIES.iter().map(|(category, _)| bulk(category))),
            ("acl|cat", [category]) => match commands_in(category) {
                Some(commands) => array(commands.map(|info| bulk(info.name))),
                None => return Err(format!("ERR Unknown category '{}'", shown(category))),
            },
            ("acl|genpass", []) => self.generate_password(256)?,
            ("acl|genpass", [bits]) => self.generate_password(int(bits)?)?,
            ("acl|cat" | "acl|genpass", _) => return Err(wrong_subcommand(words)),
            _ => return Err(unsupported(name)),
        })
    }

    /// Returns hex digits that follow from the world's seed, so they are no secret.
    fn generate_password(&self, bits: i64) -> CommandResult {
        if !(1..=4_096).contains(&bits) {
            return Err(
                "ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to \
                 4096"
                    .into(),
            );
        }
        let mut random = Random::new(self.redis.settings.replication.seed, self.write());
        let digits = (0..(bits + 3) / 4).filter_map(|_| char::from_digit(random.below(16) as u32, 16));
        Ok(bulk(&String::from_iter(digits)))
    }

    fn users(&self) -> Result<BTreeMap<Vec<u8>, User>, &'static str> {
        let mut users = self.redis.running()?.admin.users.by_name.clone();
        users.extend(self.redis.user(DEFAULT_USER).map(|user| (DEFAULT_USER.into(), user)));
        Ok(users)
    }

    fn set_user(&mut self, name: &[u8], rules: &[&[u8]]) -> CommandResult {
        if has_space(name) {
            return Err("ERR Usernames can't contain spaces or null characters".into());
        }
        let user = self.redis.user(name).unwrap_or_default().with_rules(rules)?;
        self.disconnect_user(name, |session| !user.allows_subscriptions(session))?;
        self.redis.running_mut()?.admin.users.insert(name, user);
        Ok(ok())
    }

    fn delete_users(&mut self, names: &[&[u8]]) -> CommandResult {
        if names.contains(&DEFAULT_USER) {
            return Err("ERR The 'default' user cannot be removed".into());
        }
        names.iter().try_for_each(|name| self.disconnect_user(name, |_| true))?;
        let users = &mut self.redis.running_mut()?.admin.users.by_name;
        Ok(count(names.iter().filter_map(|name| users.remove(*name)).count()))
    }

    fn disconnect_user(&mut self, name: &[u8], must_close: impl Fn(&Session) -> bool) -> Result<(), &'static str> {
        self.quits |= self.client().is_ok_and(|client| client.user_name() == name) && must_close(&self.session);
        let process = self.redis.running()?;
        let peers = process.peers.iter().filter(|(connection, peer)| {
            peer.client.user_name() == name && process.guests.get(connection).is_some_and(&must_close)
        });
        for connection in Vec::from_iter(peers.map(|(connection, _)| *connection)) {
            self.redis.disconnect(connection, self.now, self.effects);
        }
        Ok(())
    }

    /// `argv` is not empty.
    fn dry_run(&self, name: &[u8], argv: &[&[u8]]) -> CommandResult {
        match (self.redis.user(name), find_command(argv)) {
            (None, _) => Err(format!("ERR User '{}' not found", shown(name))),
            (_, None) => Err(format!("ERR Command '{}' not found", shown(argv[0]))),
            (_, Some(info)) if !info.takes(argv.len()) => Err(wrong_arity(info.name)),
            (Some(user), _) => Ok(user
                .check(argv)
                .map_or_else(|denial| bulk(&denial.in_dry_run()), |()| ok())),
        }
    }
}

/// Returns a user's line in `ACL LIST`.
fn line(name: &[u8], user: &User) -> String {
    let [keys, channels, commands] = user.rules();
    let mut words = Vec::from_iter(user.flags().map(String::from));
    words.extend(user.passwords.iter().map(|digest| format!("#{digest}")).chain(keys));
    words.extend((!user.has_all_channels()).then(|| "resetchannels".into()));
    format!("user {} {}", text(name), [words, channels, commands].concat().join(" "))
}

/// Returns the reply to `ACL GETUSER`.
fn describe(user: &User) -> Value {
    let [keys, channels, commands] = user.rules().map(|rules| bulk(&rules.join(" ")));
    map([
        ("flags", Value::Set(user.flags().map(bulk).collect())),
        ("passwords", array(user.passwords.iter().map(|digest| bulk(digest)))),
        ("commands", commands),
        ("keys", keys),
        ("channels", channels),
        ("selectors", array([])),
    ])
}
