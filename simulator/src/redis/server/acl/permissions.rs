//! Checks a command, its keys and its channels against the connection's user.

use alloc::format;
use alloc::string::String;

use quorate::cluster::{CommandFlag, CommandInfo, KeyAccess, keys_of};
use quorate::resp::Bytes;
use quorate::text::glob;

use super::user::{READ, User, WRITE};
use crate::redis::keyspace::sort_lookup_option;
use crate::redis::server::commands::errors::shown;
use crate::redis::server::sessions::session::{CommandContext, Session};

/// The part of a command that a user may not use. Redis words the error differently in each context.
pub(crate) enum Denial<'a> {
    Command(&'static str),
    Key(&'a [u8]),
    Channel(&'a [u8]),
}

impl Denial<'_> {
    pub(crate) fn reply(&self) -> String {
        let action = match self {
            Self::Command(name) => &format!("run the '{name}' command"),
            Self::Key(_) => "access one of the keys used as arguments",
            Self::Channel(_) => "access one of the channels used as arguments",
        };
        format!("NOPERM this user has no permissions to {action}")
    }

    pub(crate) fn in_transaction(&self) -> String {
        let action = match self {
            Self::Command(_) => "execute the command or subcommand",
            Self::Key(_) => "touch the specified keys",
            Self::Channel(_) => "access one of the channels used as arguments",
        };
        format!(
            "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. This \
             command is no longer allowed for the following reason: no permission to {action}"
        )
    }

    #[cfg(feature = "lua")]
    pub(crate) fn in_script(&self) -> String {
        let action = match self {
            Self::Command(_) => "run this command or subcommand",
            Self::Key(_) => "access at least one of the keys mentioned in the command arguments",
            Self::Channel(_) => "publish to the channel mentioned in the command",
        };
        format!("ERR The user executing the script can't {action}")
    }

    pub(super) fn in_dry_run(&self) -> String {
        let action = match self {
            Self::Command(name) => format!("run the '{name}' command"),
            Self::Key(key) => format!("access the '{}' key", shown(key)),
            Self::Channel(channel) => format!("access the '{}' channel", shown(channel)),
        };
        format!("This user has no permissions to {action}")
    }
}

impl User {
    pub(crate) fn check<'a, A: AsRef<[u8]>>(&self, argv: &'a [A]) -> Result<(), Denial<'a>> {
        let Some(info) = CommandInfo::find(argv) else {
            return Ok(());
        };
        if !info.is(CommandFlag::NoAuth) && !self.may_run(info) {
            return Err(Denial::Command(info.name));
        }
        for key in keys_of(argv)
            .unwrap_or_default()
            .iter()
            .filter(|key| !key.is(KeyAccess::NotKey))
        {
            let writes = key.is(KeyAccess::Insert) || key.is(KeyAccess::Update) || key.is(KeyAccess::Delete);
            let needed = u8::from(key.is(KeyAccess::Access)) * READ + u8::from(writes) * WRITE;
            let name = argv.get(key.index as usize).map_or(&[][..], AsRef::as_ref);
            if !self
                .keys
                .iter()
                .any(|(pattern, access)| access & needed == needed && matches(pattern, name))
            {
                return Err(Denial::Key(name));
            }
        }
        let mut args = argv.iter().skip(1).map(AsRef::as_ref);
        let denied = match info.name {
            "publish" | "spublish" => args.next().filter(|channel| !self.has_channel(channel)),
            "subscribe" | "ssubscribe" => args.find(|channel| !self.has_channel(channel)),
            "psubscribe" => args.find(|pattern| !self.has_pattern(pattern)),
            _ => None,
        };
        denied.map_or(Ok(()), |channel| Err(Denial::Channel(channel)))
    }

    pub(super) fn allows_subscriptions(&self, session: &Session) -> bool {
        let [channels, patterns, shard_channels] = &session.subscribed;
        channels.iter().chain(shard_channels).all(|it| self.has_channel(it))
            && patterns.iter().all(|it| self.has_pattern(it))
    }

    fn has_channel(&self, channel: &[u8]) -> bool {
        self.channels.iter().any(|pattern| matches(pattern, channel))
    }

    fn has_pattern(&self, pattern: &[u8]) -> bool {
        self.has_all_channels() || self.channels.contains(&pattern.into())
    }
}

impl CommandContext<'_, '_> {
    pub(crate) fn check_permissions<'a>(&self, argv: &'a [Bytes]) -> Result<(), Denial<'a>> {
        self.restricted_user().map_or(Ok(()), |user| user.check(argv))
    }

    /// Refuses the options of `SORT` that can read any key, unless the user may.
    pub(crate) fn check_sort_permissions(&self, name: &str, options: &[&[u8]]) -> Result<(), String> {
        let reads_all = |user: &User| {
            user.keys
                .iter()
                .any(|(keys, access)| keys[..] == *b"*" && access & READ != 0)
        };
        match sort_lookup_option(name, options) {
            Some(option) if !self.restricted_user().is_none_or(reads_all) => Err(format!(
                "ERR {option} option of SORT denied due to insufficient ACL permissions."
            )),
            _ => Ok(()),
        }
    }

    /// Returns `None` for the operator, and for a default user without rules.
    fn restricted_user(&self) -> Option<&User> {
        self.redis
            .process
            .as_ref()?
            .admin
            .users
            .get(self.client().ok()?.user_name())
    }
}

/// In a rule, `*` also matches the empty name.
fn matches(pattern: &[u8], name: &[u8]) -> bool {
    pattern == b"*" || glob(pattern, name)
}
