//! Replaces passwords with stand-ins before a world sees them, so that no script, link, report or event has one.
//!
//! The world runs on the stand-ins, and so a replay ends as the run did. They are numbered in the order of first use, and
//! say nothing about their passwords. Only this table knows those, to put them back into replies.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use percent_encoding::percent_encode;
use quorate::resp::{Bytes, Value};

use super::system::ESCAPED;
use crate::redis::{password_digest, text};

/// The shortest password that is looked for in free text. A shorter one may be an ordinary word there, unless it is
/// the whole text.
const MIN_SEARCHED_BYTES: usize = 8;
/// The settings of servers and sentinels whose values are passwords.
const SETTINGS: [&str; 7] = [
    "requirepass",
    "masterauth",
    "primaryauth",
    "tls-key-file-pass",
    "tls-client-key-file-pass",
    "auth-pass",
    "sentinel-pass",
];

#[derive(Clone, Default)]
pub(crate) struct Secrets {
    /// The stand-in of each password, by the password's SHA-256. ACL rules may name a password only by that.
    stand_ins: BTreeMap<String, Vec<u8>>,
    /// What a reply must show in place of a stand-in, or of its SHA-256.
    originals: BTreeMap<Vec<u8>, Vec<u8>>,
    /// Whether passwords are only recorded, and stand for themselves.
    is_adopting: bool,
}

impl Secrets {
    /// Returns the stand-in for a password. The empty one means that there is none, and stays.
    pub(crate) fn stand_in(&mut self, password: &[u8]) -> Vec<u8> {
        if password.is_empty() || (self.is_adopting && self.originals.contains_key(password)) {
            return password.into();
        }
        let digest = password_digest(password);
        if self.is_adopting {
            self.stand_ins.insert(digest, password.into());
            self.originals.insert(password.into(), password.into());
            return password.into();
        }
        let stand_in = self.for_digest(digest);
        self.originals.insert(stand_in.clone(), password.into());
        stand_in
    }

    /// Calls `replace` without replacing anything. The passwords that it meets are in a script already, and guests must
    /// be able to log in with them.
    pub(crate) fn adopt(&mut self, replace: impl FnOnce(&mut Self)) {
        self.is_adopting = true;
        replace(self);
        self.is_adopting = false;
    }

    /// Replaces the passwords in a command.
    pub(crate) fn in_command(&mut self, argv: &mut [Vec<u8>]) {
        let first = |index: usize| {
            argv.get(index)
                .map(|word| word.to_ascii_lowercase())
                .unwrap_or_default()
        };
        let follows = |index: usize, back: usize, word: &str| index > back && is(&argv[index - back], word);
        let (command, subcommand) = (first(0), first(1));
        if (&*command, &*subcommand) == (b"acl", b"setuser") {
            // A password may have spaces. Any other argument with them is several rules by mistake.
            for rule in argv.iter_mut().skip(3) {
                *rule = match rule.first() {
                    Some(b'>' | b'<') => self.in_rule(rule),
                    _ => self.in_user(rule),
                };
            }
            return;
        }
        let is_password = |&index: &usize| match &*command {
            b"auth" => index > 1 || argv.len() == 2,
            b"hello" => follows(index, 2, "auth") || follows(index, 1, "auth") && index + 1 == argv.len(),
            b"migrate" => index > 6 && (follows(index, 1, "auth") || follows(index, 2, "auth2")),
            b"config" | b"sentinel" => {
                argv[..index].iter().any(|word| is(word, "set")) && SETTINGS.iter().any(|name| follows(index, 1, name))
            }
            _ => false,
        };
        for index in Vec::from_iter((1..argv.len()).filter(is_password)) {
            argv[index] = self.stand_in(&argv[index]);
        }
    }

    /// Replaces the passwords in a user's name and ACL rules.
    pub(crate) fn in_user(&mut self, line: &[u8]) -> Vec<u8> {
        let words = line.split(u8::is_ascii_whitespace).map(|word| self.in_rule(word));
        Vec::from_iter(words).join(&b' ')
    }

    /// Replaces the known passwords in a program's output or its command line, also where a URL has them.
    pub(crate) fn in_text(&self, words: &str) -> String {
        let mut found = Vec::new();
        for stand_in in self.stand_ins.values() {
            let is_searched =
                |password: &&Vec<u8>| password.len() >= MIN_SEARCHED_BYTES || *password == words.as_bytes();
            let Some(password) = self.originals.get(stand_in).filter(is_searched) else {
                continue;
            };
            for form in [text(password), percent_encode(password, ESCAPED).collect()] {
                found.extend(
                    words
                        .match_indices(&form)
                        .map(|(start, _)| (start, start + form.len(), stand_in)),
                );
            }
        }
        // One password may be a part of another.
        found.sort_by_key(|&(start, end, _)| (start, core::cmp::Reverse(end)));
        let (mut hidden, mut copied) = (String::new(), 0);
        for (start, end, stand_in) in found {
            if start >= copied {
                hidden += &words[copied..start];
                hidden += &text(stand_in);
            }
            copied = copied.max(end);
        }
        hidden + &words[copied..]
    }

    /// Puts the passwords and their hashes back into a reply. The recursion is safe, because these replies are only a
    /// few levels deep.
    pub(super) fn reveal(&self, value: &Value) -> Value {
        let list = |items: &[Value]| items.iter().map(|item| self.reveal(item)).collect();
        match value {
            Value::BulkString(words) => Value::BulkString(self.reveal_words(words, b' ')),
            // It quotes the rule that a server refuses.
            Value::SimpleError(message) => Value::SimpleError(self.reveal_words(message, b'\'')),
            Value::Array(items) => Value::Array(list(items)),
            Value::Map(pairs) => Value::Map(
                pairs
                    .iter()
                    .map(|(key, item)| (key.clone(), self.reveal(item)))
                    .collect(),
            ),
            other => other.clone(),
        }
    }

    fn reveal_words(&self, words: &[u8], separator: u8) -> Bytes {
        // An error is one line.
        let fits = |original: &&Vec<u8>| separator == b' ' || !original.iter().any(|byte| b"\r\n".contains(byte));
        let words = words.split(|byte| *byte == separator).map(|word| {
            let (sign, name) = word.split_at(usize::from(matches!(word, [b'#' | b'!' | b'<' | b'>', ..])));
            [sign, self.originals.get(name).filter(fits).map_or(name, Vec::as_slice)].concat()
        });
        Vec::from_iter(words).join(&separator).into()
    }

    /// Returns whether the reply to a command may have a stand-in.
    pub(super) fn may_be_in_reply(&self, argv: &[Bytes]) -> bool {
        !self.stand_ins.is_empty() && is_any(argv.first().map(|it| &it[..]), &["acl", "config", "sentinel"])
    }

    fn in_rule(&mut self, rule: &[u8]) -> Vec<u8> {
        match rule {
            [sign @ (b'>' | b'<'), password @ ..] => [&[*sign][..], &self.stand_in(password)].concat(),
            [sign @ (b'#' | b'!'), digest @ ..] if is_digest(digest) && !self.is_adopting => {
                [&[*sign], password_digest(&self.for_digest(text(digest))).as_bytes()].concat()
            }
            _ => rule.into(),
        }
    }

    fn for_digest(&mut self, digest: String) -> Vec<u8> {
        if let Some(known) = self.stand_ins.get(&digest) {
            return known.clone();
        }
        // A script that the world was loaded from may have some of these.
        let mut names = (self.stand_ins.len() + 1..).map(|number| format!("stand-in-password-{number}").into_bytes());
        let stand_in = names
            .find(|name| !self.originals.contains_key(name))
            .unwrap_or_default();
        self.originals
            .insert(password_digest(&stand_in).into(), digest.clone().into());
        self.stand_ins.insert(digest, stand_in.clone());
        stand_in
    }
}

impl fmt::Debug for Secrets {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Secrets").finish_non_exhaustive()
    }
}

/// Returns whether a command with this name can have a password.
pub(super) fn may_have_password(name: Option<&[u8]>) -> bool {
    is_any(name, &["auth", "hello", "acl", "config", "sentinel", "migrate"])
}

fn is_any(word: Option<&[u8]>, names: &[&str]) -> bool {
    word.is_some_and(|word| names.iter().any(|name| is(word, name)))
}

fn is(word: &[u8], name: &str) -> bool {
    word.eq_ignore_ascii_case(name.as_bytes())
}

fn is_digest(word: &[u8]) -> bool {
    word.len() == 64 && word.iter().all(|digit| matches!(digit, b'0'..=b'9' | b'a'..=b'f'))
}
