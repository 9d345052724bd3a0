//! `AUTH`, the `ACL` command, and the check of each command against its client's permissions.

use alloc::borrow::ToOwned;
use alloc::collections::BTreeSet;
use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::dispatch::{Answer, Refusal, any_of, ok};
use super::sentinel::integer;
use super::sessions::{array, bulk, bulks, text};
use super::table::{self, CATEGORIES, Command};
use super::users::{DEFAULT_USER, User, is_category};
use crate::parts::part;
use crate::resp::Value;
use crate::sentinel::machine::{ClientId, Millis, Sentinel};

/// The maximum number of `ACL LOG` entries, and of characters in each logged name.
const MAX_DENIALS: usize = 128;

/// An entry of `ACL LOG`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Denial {
    reason: String,
    object: String,
    user: String,
    count: i64,
    at: Millis,
}

part! {
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct AclLog(AclLogFields) {
        /// Newest first, and at most `MAX_DENIALS`.
        denials: VecDeque<Denial>,
    }
}

impl Sentinel {
    /// Returns a client's user, or `None` if it must authenticate first.
    pub(crate) fn user_of(&self, client: ClientId) -> Option<&str> {
        let user = self.connections.open.get(&client).and_then(|open| open.user.as_deref());
        user.or_else(|| self.is_default_user_open().then_some(DEFAULT_USER))
    }

    pub(crate) fn authorize(
        &mut self,
        client: ClientId,
        command: Command,
        args: &[&[u8]],
        now: Millis,
    ) -> Result<(), Refusal> {
        let name = self.user_of(client).unwrap_or_default();
        let Some((reason, object)) = self.users.by_name.get(name).and_then(|user| user.denial(command, args)) else {
            return Ok(());
        };
        let refusal = match reason {
            "command" => format!("NOPERM this user has no permissions to run the '{object}' command"),
            _ => "NOPERM this user has no permissions to access one of the channels used as arguments".into(),
        };
        let name = name.to_owned();
        self.log_denial([reason, &object, &name], now);
        Err(Refusal(refusal))
    }

    fn log_denial(&mut self, parts: [&str; 3], at: Millis) {
        let [reason, object, user] = parts.map(|part| part.chars().take(MAX_DENIALS).collect::<String>());
        let log = &mut self.acl_log.edit().denials;
        let is_same = |other: &Denial| (&other.reason, &other.object, &other.user) == (&reason, &object, &user);
        let earlier = log.iter().position(is_same).and_then(|index| log.remove(index));
        log.push_front(Denial {
            reason,
            object,
            user,
            count: earlier.map_or(0, |earlier| earlier.count) + 1,
            at,
        });
        log.truncate(MAX_DENIALS);
    }

    pub(crate) fn auth_command(&mut self, client: ClientId, args: &[&[u8]], now: Millis) -> Answer {
        let (name, password) = match args {
            [password] => (DEFAULT_USER.to_owned(), *password),
            [name, password] => (text(name), *password),
            _ => return Err(table::wrong_arity("auth")),
        };
        let user = self.user(&name).unwrap_or_default();
        if args.len() == 1 && user.has_nopass {
            return Err(Refusal::new(
                "ERR AUTH <password> called without any password configured for the default user. Are you sure your \
                 configuration is correct?",
            ));
        }
        if !user.accepts(password) {
            // An unknown username may be a password passed as the wrong argument, so do not log it.
            let shown = if self.user(&name).is_some() { &name } else { "(unknown)" };
            self.log_denial(["auth", "AUTH", shown], now);
            return Err(Refusal::new(
                "WRONGPASS invalid username-password pair or user is disabled.",
            ));
        }
        self.log_in(client, name, now);
        Ok(ok())
    }

    /// Runs a subcommand that [`table::check`] has accepted.
    pub(crate) fn acl_subcommand(&mut self, client: ClientId, subcommand: &str, args: &[&[u8]], now: Millis) -> Answer {
        let words: Vec<String> = args.iter().map(|arg| text(arg)).collect();
        let names = || {
            let names = self.users.by_name.keys().map(String::as_str);
            names.chain([DEFAULT_USER]).collect::<BTreeSet<&str>>().into_iter()
        };
        match (subcommand, &words[..]) {
            ("whoami", _) => Ok(bulk(self.user_of(client).unwrap_or_default())),
            ("users", _) => Ok(bulks(names())),
            ("list", _) => Ok(bulks(names().filter_map(|name| Some(self.user(name)?.line(name))))),
            ("getuser", [name]) => Ok(self
                .user(name)
                .map_or(Value::Null, |user| self.user_value(client, &user))),
            ("setuser", [name, rules @ ..]) => self.change_user(client, name, rules),
            ("deluser", names) => self.delete_users(client, names),
            ("dryrun", [name, ..]) => self.dry_run(name, &args[1..]),
            ("cat", []) => Ok(bulks(CATEGORIES.split(' '))),
            ("cat", [name]) if is_category(&name.to_ascii_lowercase()) => {
                let in_category =
                    |command: &Command| command.categories().any(|other| other.eq_ignore_ascii_case(name));
                Ok(bulks(table::all().filter(in_category).map(Command::full_name)))
            }
            ("cat", [name]) => Err(Refusal(format!("ERR Unknown category '{name:.128}'"))),
            ("log", _) => self.denials_value(client, args.first().copied(), now),
            ("load" | "save", _) => Err(Refusal::new(
                "ERR This sentinel is not configured to use an ACL file. Its users are saved in its configuration file.",
            )),
            ("genpass", _) => Err(Refusal::new(
                "ERR ACL GENPASS is not supported: this sentinel has no source of secure random numbers",
            )),
            _ => Ok(table::help("acl")),
        }
    }

    fn change_user(&mut self, client: ClientId, name: &str, rules: &[String]) -> Answer {
        if name.contains([' ', '\0']) {
            return Err(Refusal::new("ERR Usernames can't contain spaces or null characters"));
        }
        let mut user = self.user(name).unwrap_or_default();
        user.apply(rules, false)
            .map_err(|reason| Refusal(format!("ERR {reason}")))?;
        let lost_channel = |sentinel: &Self, other: ClientId| {
            let session = sentinel
                .sessions
                .by_client
                .get(&other)
                .filter(|_| sentinel.user_of(other) == Some(name));
            session.is_some_and(|session| {
                let mut channels = session.channels.iter();
                let mut patterns = session.patterns.iter();
                channels.any(|channel| !user.may_use(channel, false)) || patterns.any(|one| !user.may_use(one, true))
            })
        };
        self.kill_clients(client, lost_channel);
        self.set_user(name, user);
        self.flush();
        Ok(ok())
    }

    fn delete_users(&mut self, client: ClientId, names: &[String]) -> Answer {
        if names.iter().any(|name| name == DEFAULT_USER) {
            return Err(Refusal::new("ERR The 'default' user cannot be removed"));
        }
        let mut count = 0;
        for name in names {
            if self.users.remove(name) {
                self.kill_clients(client, |sentinel, other| sentinel.user_of(other) == Some(name));
                self.flush();
                count += 1;
            }
        }
        Ok(Value::Integer(count))
    }

    fn dry_run(&self, name: &str, argv: &[&[u8]]) -> Answer {
        let user = self
            .user(name)
            .ok_or_else(|| Refusal(format!("ERR User '{name}' not found")))?;
        Ok(match user.denial(table::check(argv)?, &argv[1..]) {
            None => ok(),
            Some(("command", name)) => bulk(&format!("This user has no permissions to run the '{name}' command")),
            Some((_, name)) => bulk(&format!("This user has no permissions to access the '{name}' channel")),
        })
    }

    fn user_value(&self, client: ClientId, user: &User) -> Value {
        let state = if user.is_enabled { "on" } else { "off" };
        let permissions = |user: &User| {
            [
                ("commands", user.command_rules()),
                ("keys", user.keys.clone()),
                ("channels", user.channel_rules()),
            ]
            .map(|(name, rules)| (name, bulk(&rules.join(" "))))
        };
        let [commands, keys, channels] = permissions(user);
        let fields = [
            (
                "flags",
                bulks([state].into_iter().chain(user.has_nopass.then_some("nopass"))),
            ),
            ("passwords", bulks(&user.passwords)),
            commands,
            keys,
            channels,
            (
                "selectors",
                array(
                    user.selectors()
                        .map(|selector| self.fields(client, permissions(&selector))),
                ),
            ),
        ];
        self.fields(client, fields)
    }

    fn denials_value(&mut self, client: ClientId, argument: Option<&[u8]>, now: Millis) -> Answer {
        if argument.is_some_and(|word| any_of(word, &["reset"])) {
            self.acl_log.edit().denials.clear();
            return Ok(ok());
        }
        let count = argument.map_or(Some(10), integer).ok_or_else(Refusal::not_an_integer)?;
        let denials = self.acl_log.denials.iter().take(usize::try_from(count).unwrap_or(0));
        Ok(array(denials.map(|denial| {
            let fields = [
                ("count", Value::Integer(denial.count)),
                ("reason", bulk(&denial.reason)),
                ("context", bulk("toplevel")),
                ("object", bulk(&denial.object)),
                ("username", bulk(&denial.user)),
                (
                    "age-seconds",
                    bulk(&(now.saturating_sub(denial.at) / 1_000).to_string()),
                ),
            ];
            self.fields(client, fields)
        })))
    }
}
