//! An ACL user, and the rules that change it.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::cluster::CommandInfo;
use quorate::resp::Bytes;

use crate::redis::keyspace::unsupported;
use crate::redis::server::commands::catalog::{all_commands, commands_in, is_in_category};
use crate::redis::server::commands::errors::shown;
use crate::redis::text;

pub(super) const READ: u8 = 1;
pub(super) const WRITE: u8 = 2;

const BAD_RULE: &str = "Syntax error";

/// The default value is a new user: disabled, and without permissions.
#[derive(Clone, Debug, Default)]
pub(crate) struct User {
    pub(super) is_enabled: bool,
    pub(super) has_nopass: bool,
    /// Only for display: `RESTORE` always checks its payload.
    sanitizes: bool,
    /// The SHA-256 digests of the passwords.
    pub(super) passwords: Vec<String>,
    /// Each pattern with its bits [`READ`] and [`WRITE`].
    pub(crate) keys: Vec<(Bytes, u8)>,
    pub(crate) channels: Vec<Bytes>,
    has_all_commands: bool,
    /// The exceptions to that: a command or an `@category`, and whether it is allowed. The last match decides.
    commands: Vec<(String, bool)>,
}

impl User {
    /// Returns the default user of a server with this `requirepass`.
    pub(super) fn unrestricted(password: &[u8]) -> Self {
        let mut user = Self {
            is_enabled: true,
            keys: [("*".into(), READ | WRITE)].into(),
            channels: ["*".into()].into(),
            has_all_commands: true,
            ..Self::default()
        };
        user.set_password(password);
        user
    }

    /// Parses a name and its rules, as they follow `user` in `redis.conf`.
    pub(crate) fn parse(line: &[u8]) -> Result<(Bytes, Self), String> {
        let words = Vec::from_iter(line.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty()));
        let (name, rules) = words.split_first().ok_or("expected a name and ACL rules")?;
        Ok(((*name).into(), Self::default().with_rules(rules)?))
    }

    pub(super) fn with_rules(mut self, rules: &[&[u8]]) -> Result<Self, String> {
        for rule in rules {
            if let Some(feature) = missing_feature(rule) {
                return Err(unsupported(&format!("acl|setuser {feature}")));
            }
            self.apply(rule)
                .map_err(|reason| format!("ERR Error in ACL SETUSER modifier '{}': {reason}", shown(rule)))?;
        }
        Ok(self)
    }

    /// Replaces all passwords. An empty one means `nopass`.
    pub(super) fn set_password(&mut self, password: &[u8]) {
        self.has_nopass = password.is_empty();
        self.passwords = Vec::from_iter((!self.has_nopass).then(|| digest(password)));
    }

    pub(super) fn accepts(&self, password: &[u8]) -> bool {
        self.is_enabled && (self.has_nopass || self.passwords.contains(&digest(password)))
    }

    pub(super) fn may_run(&self, info: &CommandInfo) -> bool {
        let last = self.commands.iter().rfind(|(name, _)| match name.strip_prefix('@') {
            Some(category) => is_in_category(info, category),
            None => info.name == name || info.name.split('|').next() == Some(name),
        });
        last.map_or(self.has_all_commands, |(_, is_allowed)| *is_allowed)
    }

    pub(super) fn has_all_channels(&self) -> bool {
        self.channels.contains(&"*".into())
    }

    pub(crate) fn flags(&self) -> impl Iterator<Item = &'static str> {
        let flags = [
            ("on", self.is_enabled),
            ("off", !self.is_enabled),
            ("nopass", self.has_nopass),
            ("sanitize-payload", self.sanitizes),
        ];
        flags.into_iter().filter_map(|(flag, is_set)| is_set.then_some(flag))
    }

    /// Returns the rules for keys, for channels and for commands.
    pub(super) fn rules(&self) -> [Vec<String>; 3] {
        let keys = self.keys.iter().map(|(pattern, access)| match *access {
            READ => format!("%R~{}", text(pattern)),
            WRITE => format!("%W~{}", text(pattern)),
            _ => format!("~{}", text(pattern)),
        });
        let channels = self.channels.iter().map(|pattern| format!("&{}", text(pattern)));
        let all = [("@all".into(), self.has_all_commands)];
        let commands = all
            .iter()
            .chain(&self.commands)
            .map(|(name, is_allowed)| format!("{}{name}", if *is_allowed { '+' } else { '-' }));
        [keys.collect(), channels.collect(), commands.collect()]
    }

    fn apply(&mut self, rule: &[u8]) -> Result<(), String> {
        match (&rule.to_ascii_lowercase()[..], rule) {
            (b"" | b"clearselectors", _) => {}
            (word @ (b"on" | b"off"), _) => self.is_enabled = word == b"on",
            (word @ (b"nopass" | b"resetpass"), _) => {
                self.has_nopass = word == b"nopass";
                self.passwords = Vec::new();
            }
            (b"sanitize-payload", _) => self.sanitizes = true,
            (b"reset", _) => {
                *self = Self {
                    sanitizes: true,
                    ..Self::default()
                }
            }
            (b"allkeys" | b"~*", _) => self.keys = [("*".into(), READ | WRITE)].into(),
            (b"resetkeys", _) => self.keys.clear(),
            (b"allchannels" | b"&*", _) => self.channels = ["*".into()].into(),
            (b"resetchannels", _) => self.channels.clear(),
            (b"allcommands" | b"+@all", _) => {
                self.has_all_commands = true;
                self.commands = Vec::new();
            }
            (b"nocommands" | b"-@all", _) => {
                self.has_all_commands = false;
                self.commands = Vec::new();
            }
            ([sign @ (b'+' | b'-'), name @ ..], _) => self.add_command_rule(*sign, text(name))?,
            (_, [b'>', password @ ..]) => self.add_password(digest(password)),
            (_, [b'#', digest @ ..]) => self.add_password(checked_digest(digest)?),
            (_, [b'<', password @ ..]) => self.remove_password(&digest(password))?,
            (_, [b'!', digest @ ..]) => self.remove_password(&checked_digest(digest)?)?,
            (_, [b'~' | b'%', ..]) => self.add_keys(rule)?,
            (_, [b'&', pattern @ ..]) => self.add_channels(pattern.into())?,
            _ => return Err(BAD_RULE.into()),
        }
        Ok(())
    }

    fn add_command_rule(&mut self, sign: u8, name: String) -> Result<(), &'static str> {
        let exists = match name.strip_prefix('@') {
            Some(category) => commands_in(category.as_bytes()).is_some(),
            None => all_commands().any(|info| info.name == name),
        };
        if !exists {
            return Err("Unknown command or category name in ACL");
        }
        self.commands.retain(|(other, _)| *other != name);
        self.commands.push((name, sign == b'+'));
        Ok(())
    }

    fn add_password(&mut self, digest: String) {
        self.has_nopass = false;
        if !self.passwords.contains(&digest) {
            self.passwords.push(digest);
        }
    }

    fn remove_password(&mut self, digest: &str) -> Result<(), &'static str> {
        let index = self.passwords.iter().position(|other| other == digest);
        self.passwords
            .remove(index.ok_or("The password you are trying to remove from the user does not exist")?);
        Ok(())
    }

    fn add_keys(&mut self, rule: &[u8]) -> Result<(), String> {
        if self.keys.contains(&("*".into(), READ | WRITE)) {
            return Err(after_wildcard("keys", "patterns"));
        }
        let tilde = rule.iter().position(|byte| *byte == b'~').ok_or(BAD_RULE)?;
        let (prefix, pattern) = rule.split_at(tilde + 1);
        let access = match &prefix.to_ascii_uppercase()[..] {
            _ if has_space(pattern) => return Err(BAD_RULE.into()),
            b"%R~" => READ,
            b"%W~" => WRITE,
            b"~" | b"%RW~" | b"%WR~" => READ | WRITE,
            _ => return Err(BAD_RULE.into()),
        };
        match self.keys.iter_mut().find(|(other, _)| other[..] == *pattern) {
            Some((_, before)) => *before |= access,
            None => self.keys.push((pattern.into(), access)),
        }
        Ok(())
    }

    fn add_channels(&mut self, pattern: Bytes) -> Result<(), String> {
        if self.has_all_channels() {
            return Err(after_wildcard("channels", "channels"));
        } else if has_space(&pattern) {
            return Err(BAD_RULE.into());
        } else if !self.channels.contains(&pattern) {
            self.channels.push(pattern);
        }
        Ok(())
    }
}

pub(super) fn has_space(word: &[u8]) -> bool {
    word.iter().any(|byte| byte.is_ascii_whitespace() || *byte == 0)
}

/// Names a rule that Redis has and the simulated server lacks.
fn missing_feature(rule: &[u8]) -> Option<&'static str> {
    let rule = text(rule).to_ascii_lowercase();
    let parts = rule.strip_prefix('+').and_then(|name| name.split_once('|'));
    match parts.and_then(|(name, _)| CommandInfo::find(&[name])) {
        Some(info) if !info.has_subcommands() => Some("with a first argument"),
        _ if rule.starts_with('(') => Some("with a selector"),
        _ => (rule == "skip-sanitize-payload").then_some("skip-sanitize-payload"),
    }
}

fn after_wildcard(kind: &str, items: &str) -> String {
    format!(
        "Adding a pattern after the * pattern (or the 'all{kind}' flag) is not valid and does not have any effect. \
         Try 'reset{kind}' to start with an empty list of {items}"
    )
}

/// Returns the SHA-256 of a password, as ACL rules have it.
pub(crate) fn digest(password: &[u8]) -> String {
    hmac_sha256::Hash::hash(password)
        .map(|byte| format!("{byte:02x}"))
        .concat()
}

fn checked_digest(digest: &[u8]) -> Result<String, &'static str> {
    let is_valid = digest.len() == 64 && digest.iter().all(|digit| matches!(digit, b'0'..=b'9' | b'a'..=b'f'));
    is_valid
        .then(|| text(digest))
        .ok_or("The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters")
}
