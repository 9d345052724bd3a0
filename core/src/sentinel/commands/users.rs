//! Users and their permissions (`acl.c`). A sentinel has no keys, so only command and channel rules have an effect.

use alloc::borrow::ToOwned;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::table::{self, CATEGORIES, Command};
use crate::added::Added;
use crate::parts::part;
use crate::sentinel::configuration::syntax::{HIDDEN, format_line};
use crate::sentinel::machine::Sentinel;
use crate::text::glob;

pub(crate) const DEFAULT_USER: &str = "default";

part! {
    /// The access rules that [`Config`](crate::sentinel::Config) does not hold.
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
    struct Users(UsersFields) {
        /// The default user is here only if it differs from what `requirepass` implies.
        #[cfg_attr(feature = "serde", serde(rename = "users"))]
        by_name: BTreeMap<String, User>,
        /// Whether `requirepass` came from a line, and so belongs to the persisted lines.
        persists_requirepass: bool,
    }
}

impl Users {
    pub(crate) fn persist_requirepass(&mut self) {
        self.edit().persists_requirepass = true;
    }

    /// Removes a user. Returns whether it was found.
    pub(crate) fn remove(&mut self, name: &str) -> bool {
        self.edit().by_name.remove(name).is_some()
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct User {
    pub(crate) is_enabled: bool,
    pub(crate) has_nopass: bool,
    /// The SHA-256 hashes of the passwords, in hexadecimal.
    pub(crate) passwords: Vec<String>,
    /// Rules such as `+@all` and `-sentinel|set`. The last one that matches a command decides.
    commands: Vec<String>,
    /// Channel patterns, without the `&` prefix.
    channels: Vec<String>,
    /// Rules such as `~*`, kept only to be listed.
    pub(crate) keys: Vec<String>,
    /// The rules of each selector. A command is allowed if the rules above or one selector allow all of it.
    #[cfg_attr(feature = "serde", serde(default))]
    selectors: Added<Vec<Vec<String>>, 5>,
}

fn sha256(password: &[u8]) -> String {
    let digits = hmac_sha256::Hash::hash(password).map(|byte| format!("{byte:02x}"));
    digits.concat()
}

fn add(list: &mut Vec<String>, item: &str) {
    if !list.iter().any(|other| other == item) {
        list.push(item.to_owned());
    }
}

impl User {
    /// Returns the default user of a sentinel with that `requirepass` and no other rules.
    fn implied_by(requirepass: Option<&str>) -> Self {
        Self {
            is_enabled: true,
            has_nopass: requirepass.is_none(),
            passwords: requirepass.iter().map(|text| sha256(text.as_bytes())).collect(),
            commands: Vec::from(["+@all".into()]),
            channels: Vec::from(["*".into()]),
            keys: Vec::from(["~*".into()]),
            selectors: Added::default(),
        }
    }

    /// Applies rules (`ACLSetUser`). Errors have the same text as in Redis. In a file, granting an unknown command is
    /// allowed, since a newer server may have written it.
    pub(crate) fn apply(&mut self, rules: &[String], is_file: bool) -> Result<(), String> {
        join_selectors(rules)?.iter().try_for_each(|rule| {
            self.apply_rule(rule, is_file).map_err(|reason| {
                let shown = if rule.starts_with(['+', '-', '(']) && !rule.contains(['>', '<']) {
                    rule
                } else {
                    HIDDEN
                };
                format!("Error in ACL SETUSER modifier '{shown}': {reason}")
            })
        })
    }

    fn apply_rule(&mut self, rule: &str, is_file: bool) -> Result<(), &'static str> {
        let lower = rule.to_ascii_lowercase();
        match (lower.as_str(), rule.split_at_checked(1).unwrap_or_default()) {
            ("on" | "off", _) => self.is_enabled = lower == "on",
            ("nopass" | "resetpass", _) => (self.has_nopass, self.passwords) = (lower == "nopass", Vec::new()),
            ("allcommands" | "+@all", _) => self.commands = Vec::from(["+@all".into()]),
            ("nocommands" | "-@all", _) => self.commands.clear(),
            ("allchannels" | "&*", _) => self.channels = Vec::from(["*".into()]),
            ("resetchannels", _) => self.channels.clear(),
            ("allkeys" | "~*", _) => self.keys = Vec::from(["~*".into()]),
            ("resetkeys", _) => self.keys.clear(),
            ("reset", _) => *self = Self::default(),
            ("clearselectors", _) => self.selectors.clear(),
            // These concern `RESTORE` and databases, which a sentinel does not have.
            ("sanitize-payload" | "skip-sanitize-payload" | "alldbs", _) => {}
            (_, (sign @ (">" | "<"), password)) => self.set_password(&sha256(password.as_bytes()), sign == ">")?,
            (_, (sign @ ("#" | "!"), hash)) => self.set_password(hash, sign == "#")?,
            (_, ("&", pattern)) => add(&mut self.channels, pattern),
            (_, ("~" | "%", _)) => add(&mut self.keys, rule),
            (_, (sign @ ("+" | "-"), _)) => match table::rule_target(&lower[1..]) {
                Some(target) => {
                    self.commands.retain(|other| other[1..] != target);
                    self.commands.push(format!("{sign}{target}"));
                }
                None if is_file && sign == "+" => {}
                None => return Err("Unknown command or category name in ACL"),
            },
            (_, ("(", _)) => self.add_selector(rule, is_file)?,
            _ => return Err("Syntax error"),
        }
        Ok(())
    }

    fn add_selector(&mut self, rule: &str, is_file: bool) -> Result<(), &'static str> {
        let inner = rule.strip_prefix('(').and_then(|rest| rest.strip_suffix(')'));
        let mut selector = Self::default();
        for rule in inner.unwrap_or_default().split_ascii_whitespace() {
            let lower = rule.to_ascii_lowercase();
            let prefixes = [
                "+",
                "-",
                "&",
                "~",
                "%",
                "all",
                "nocommands",
                "resetkeys",
                "resetchannels",
            ];
            if !prefixes.iter().any(|prefix| lower.starts_with(prefix)) {
                return Err("Syntax error");
            }
            selector.apply_rule(rule, is_file)?;
        }
        self.selectors.push(selector.permissions());
        Ok(())
    }

    pub(crate) fn selectors(&self) -> impl Iterator<Item = Self> {
        self.selectors.iter().filter_map(|rules| {
            let mut selector = Self::default();
            selector.apply(rules, true).ok().map(|()| selector)
        })
    }

    fn set_password(&mut self, hash: &str, is_valid: bool) -> Result<(), &'static str> {
        if hash.len() != 64 || !hash.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f')) {
            return Err(
                "The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters",
            );
        }
        if is_valid {
            self.has_nopass = false;
            add(&mut self.passwords, hash);
            return Ok(());
        }
        let index = self.passwords.iter().position(|other| other == hash);
        let index = index.ok_or("The password you are trying to remove from the user does not exist")?;
        self.passwords.remove(index);
        Ok(())
    }

    pub(crate) fn accepts(&self, password: &[u8]) -> bool {
        self.is_enabled && (self.has_nopass || self.passwords.contains(&sha256(password)))
    }

    /// Returns why the user may not run a command: `command` or `channel`, and its name.
    pub(crate) fn denial(&self, command: Command, args: &[&[u8]]) -> Option<(&'static str, String)> {
        let own = self.own_denial(command, args)?;
        // A denied channel says more than a denied command.
        self.selectors().try_fold(own, |known, selector| {
            let other = selector.own_denial(command, args)?;
            Some(if known.0 == "command" { other } else { known })
        })
    }

    fn own_denial(&self, command: Command, args: &[&[u8]]) -> Option<(&'static str, String)> {
        let full_name = command.full_name();
        let matches = |rule: &&String| match rule[1..].strip_prefix('@') {
            Some(category) => category == "all" || command.categories().any(|other| other == category),
            None => rule[1..] == *command.name || rule[1..] == full_name,
        };
        let is_granted = self
            .commands
            .iter()
            .rfind(matches)
            .is_some_and(|rule| rule.starts_with('+'));
        if !is_granted && !command.is_no_auth() {
            return Some(("command", full_name));
        }
        let channels = match command.name {
            "publish" => &args[..1],
            "subscribe" | "psubscribe" => args,
            _ => &[],
        };
        let is_pattern = command.name == "psubscribe";
        let channel = channels.iter().find(|channel| !self.grants(channel, is_pattern))?;
        Some(("channel", String::from_utf8_lossy(channel).into_owned()))
    }

    /// Returns whether the user may use a channel. A pattern must be granted literally.
    pub(crate) fn may_use(&self, channel: &[u8], is_pattern: bool) -> bool {
        self.grants(channel, is_pattern) || self.selectors().any(|selector| selector.grants(channel, is_pattern))
    }

    fn grants(&self, channel: &[u8], is_pattern: bool) -> bool {
        self.channels
            .iter()
            .map(String::as_bytes)
            .any(|granted| match is_pattern {
                true => granted == b"*" || granted == channel,
                false => glob(granted, channel),
            })
    }

    pub(crate) fn command_rules(&self) -> Vec<String> {
        let base = (!self.commands.iter().any(|rule| rule == "+@all")).then(|| "-@all".into());
        base.into_iter().chain(self.commands.iter().cloned()).collect()
    }

    pub(crate) fn channel_rules(&self) -> Vec<String> {
        self.channels.iter().map(|pattern| format!("&{pattern}")).collect()
    }

    /// Returns the user as a line of `ACL LIST` and of a configuration file.
    pub(crate) fn line(&self, name: &str) -> String {
        let mut rules = Vec::from([String::from(if self.is_enabled { "on" } else { "off" })]);
        rules.extend(self.has_nopass.then(|| "nopass".into()));
        rules.extend(self.passwords.iter().map(|hash| format!("#{hash}")));
        rules.extend(self.permissions());
        for selector in self.selectors.iter() {
            rules.extend(format!("({})", selector.join(" ")).split(' ').map(String::from));
        }
        format_line(["user", name].into_iter().chain(rules.iter().map(String::as_str)))
    }

    fn permissions(&self) -> Vec<String> {
        let reset = Vec::from_iter((self.channels != ["*"]).then(|| "resetchannels".into()));
        [self.keys.clone(), reset, self.channel_rules(), self.command_rules()].concat()
    }
}

/// Joins the words of each selector into one rule (`ACLMergeSelectorArguments`).
fn join_selectors(words: &[String]) -> Result<Vec<String>, String> {
    let is_open = |rule: &str| rule.starts_with('(') && !rule.ends_with(')');
    let mut rules: Vec<String> = Vec::new();
    for word in words {
        match rules.last_mut().filter(|rule| is_open(rule)) {
            Some(selector) => selector.extend([" ", word]),
            None => rules.push(word.clone()),
        }
    }
    match rules
        .last()
        .filter(|rule| is_open(rule))
        .and_then(|rule| rule.split([' ', '>', '<']).next())
    {
        Some(start) => Err(format!("Unmatched parenthesis in acl selector starting at '{start}'.")),
        None => Ok(rules),
    }
}

/// Returns whether a name is that of an ACL category.
pub(crate) fn is_category(name: &str) -> bool {
    CATEGORIES.split(' ').any(|category| category == name)
}

impl Sentinel {
    pub(crate) fn user(&self, name: &str) -> Option<User> {
        let implied = || (name == DEFAULT_USER).then(|| User::implied_by(self.config.requirepass.as_deref()));
        self.users.by_name.get(name).cloned().or_else(implied)
    }

    pub(crate) fn set_user(&mut self, name: &str, user: User) {
        self.users.remove(name);
        if self.user(name).as_ref() != Some(&user) {
            self.users.edit().by_name.insert(name.to_owned(), user);
        }
    }

    /// Returns whether clients act as the default user without authenticating.
    pub(crate) fn is_default_user_open(&self) -> bool {
        match self.users.by_name.get(DEFAULT_USER) {
            Some(user) => user.is_enabled && user.has_nopass,
            None => self.config.requirepass.is_none(),
        }
    }

    /// Applies a `user` line. Call this after `requirepass` is known.
    pub(crate) fn load_user(&mut self, name: &str, rules: &[String]) -> Result<(), String> {
        let mut user = User::default();
        user.apply(rules, true)?;
        // Redis writes `user default on nopass` by itself, which then overrides a `requirepass` that is added later.
        // Here `requirepass` wins.
        if let Some(password) = self.config.requirepass.as_ref().filter(|_| name == DEFAULT_USER)
            && (user.has_nopass || !self.users.persists_requirepass)
        {
            (user.has_nopass, user.passwords) = (false, Vec::from([sha256(password.as_bytes())]));
        }
        self.set_user(name, user);
        Ok(())
    }
}
