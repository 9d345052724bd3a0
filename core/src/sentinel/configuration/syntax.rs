//! The syntax of `sentinel.conf`: its directives, those that the driver applies, and rewriting it in place.

use alloc::borrow::ToOwned;
use alloc::collections::{BTreeMap, VecDeque};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::resp::split_inline;
use crate::sentinel::commands::sentinel::canonical_name;
use crate::sentinel::reports::error::Error;

/// The text that replaces a secret.
pub(crate) const HIDDEN: &str = "******";

/// The prefix of a comment that records the removal of a master in [`Config::masters`](crate::sentinel::Config::masters). Real
/// sentinels ignore it.
pub(crate) const REMOVED_MASTER: &str = "# removed master ";

/// The directives that the sentinel applies.
const APPLIED: [&str; 4] = ["sentinel", "requirepass", "user", "maxclients"];

/// Directives that are rejected, because they may restrict access and a driver cannot apply them either.
const REFUSED: [(&str, &str); 3] = [
    ("aclfile", "ACL files are not supported; put the `user` lines here"),
    ("include", "includes are not supported; put the included lines here"),
    (
        "rename-command",
        "a sentinel's own commands cannot be renamed; forbid them with a `user` line",
    ),
];

/// A line that is neither empty nor a comment.
pub(crate) struct Directive<'a> {
    number: usize,
    text: &'a str,
    /// The words of the line. The first is in lower case.
    pub(crate) words: Vec<String>,
}

impl Directive<'_> {
    pub(crate) fn name(&self) -> &str {
        self.words.first().map_or("", String::as_str)
    }

    /// Returns whether this is a `sentinel` line with that option.
    pub(crate) fn is(&self, option: &str) -> bool {
        self.name() == "sentinel" && self.words.get(1).is_some_and(|word| word.eq_ignore_ascii_case(option))
    }

    /// Returns an error for this line, with possibly secret values masked.
    pub(crate) fn error(&self, reason: &str) -> Error {
        let text = self.text.replace('\0', "");
        let names = if text.to_ascii_lowercase().contains("sentinel ") {
            2
        } else {
            1
        };
        let name = text.split_whitespace().take(names).collect::<Vec<_>>().join(" ");
        let is_secret = ["pass", "auth", "user", "rename"]
            .iter()
            .any(|part| name.to_ascii_lowercase().contains(part));
        Error::Line {
            line: self.number,
            text: if is_secret {
                format!("{name} {HIDDEN}")
            } else {
                self.text.to_owned()
            },
            reason: reason.to_owned(),
        }
    }

    /// Returns the words that identify this line's setting, or `None` if the sentinel never writes such a line.
    fn setting(&self) -> Option<Vec<String>> {
        let mut words = self.words.clone();
        let length = match (self.name(), words.get_mut(1)) {
            ("requirepass", _) => 1,
            ("user", _) => 2,
            ("sentinel", Some(option)) => {
                *option = canonical_name(&option.to_ascii_lowercase()).to_owned();
                if self.words.len() > 3 { 3 } else { 2 }
            }
            _ => return None,
        };
        words.truncate(length);
        Some(words)
    }
}

fn parse_line(index: usize, text: &str) -> Result<Option<Directive<'_>>, Error> {
    let Some(content) = crate::text::content(text) else {
        return Ok(None);
    };
    let mut directive = Directive {
        number: index + 1,
        text,
        words: Vec::new(),
    };
    if content.contains('\0') {
        return Err(directive.error("contains NUL bytes: a UTF-16 file was read as UTF-8"));
    }
    let words = split_inline(content.as_bytes()).map_err(|_| directive.error("unbalanced quotes"))?;
    let words = words.iter().map(|word| String::from_utf8_lossy(word).into_owned());
    directive.words = words.collect();
    if let Some(name) = directive.words.first_mut() {
        name.make_ascii_lowercase();
    }
    match REFUSED.iter().find(|(name, _)| *name == directive.name()) {
        Some((_, reason)) => Err(directive.error(reason)),
        None => Ok(Some(directive)),
    }
}

pub(crate) fn parse(lines: &[String]) -> Result<Vec<Directive<'_>>, Error> {
    let lines = lines.iter().enumerate();
    lines
        .filter_map(|(index, text)| parse_line(index, text).transpose())
        .collect()
}

/// Returns the directives of a configuration file that a [`Sentinel`](crate::sentinel::Sentinel) does not apply, such as `port`,
/// `bind` and `tls-port`. Each is a list of words, with its name in lower case.
///
/// The driver must apply them, or warn its user that it does not. It should refuse to start rather than ignore one that
/// restricts access.
///
/// # Errors
/// [`Error::Line`] for a line that is malformed or has an unsupported directive.
///
/// ```
/// let lines = ["PORT 26380", "requirepass secret", "dir \"/my data\""].map(String::from);
/// assert_eq!(quorate::sentinel::driver_directives(&lines)?, [["port", "26380"], ["dir", "/my data"]]);
/// # Ok::<(), quorate::sentinel::Error>(())
/// ```
pub fn driver_directives(lines: &[String]) -> Result<Vec<Vec<String>>, Error> {
    let others = parse(lines)?.into_iter().filter(|line| !APPLIED.contains(&line.name()));
    Ok(others.map(|line| line.words).collect())
}

/// Merges the lines of an [`Output::Persist`](crate::sentinel::Output::Persist) into the lines of a configuration file, and
/// returns the result (`rewriteConfig`).
///
/// Each setting replaces its old line, and new settings are appended. Comments and other directives are kept.
///
/// ```
/// let file = ["# orders", "SENTINEL current-epoch 1", "port 26380"].map(String::from);
/// let persisted = ["sentinel announce-port 7", "sentinel current-epoch 2"].map(String::from);
/// let rewritten = quorate::sentinel::rewrite_config(&file, &persisted);
/// assert_eq!(rewritten, ["# orders", "sentinel current-epoch 2", "port 26380", "sentinel announce-port 7"]);
/// ```
pub fn rewrite_config(file: &[String], persisted: &[String]) -> Vec<String> {
    let setting = |text: &str| match text.starts_with(REMOVED_MASTER) {
        true => Some(Vec::from([text.to_owned()])),
        false => parse_line(0, text).ok()??.setting(),
    };
    let mut unmatched = BTreeMap::<Option<Vec<String>>, VecDeque<usize>>::new();
    for (index, text) in persisted.iter().enumerate() {
        unmatched.entry(setting(text)).or_default().push_back(index);
    }
    let mut lines = Vec::new();
    for text in file {
        match setting(text) {
            None => lines.push(text.clone()),
            setting => {
                let index = unmatched.get_mut(&setting).and_then(VecDeque::pop_front);
                lines.extend(index.map(|index| persisted[index].clone()));
            }
        }
    }
    let mut rest: Vec<usize> = unmatched.into_values().flatten().collect();
    rest.sort();
    lines.extend(rest.into_iter().map(|index| persisted[index].clone()));
    lines
}

/// Joins words into a line, quoting them where needed so that the line can be parsed again.
pub(crate) fn format_line<'a>(words: impl IntoIterator<Item = &'a str>) -> String {
    let mut line = String::new();
    for word in words {
        if !line.is_empty() {
            line.push(' ');
        }
        quote(word, &mut line);
    }
    line
}

fn quote(word: &str, out: &mut String) {
    let plain = |byte: u8| byte.is_ascii_graphic() && !matches!(byte, b'"' | b'\'' | b'\\');
    if !word.is_empty() && word.bytes().all(plain) {
        out.push_str(word);
        return;
    }
    out.push('"');
    for byte in word.bytes() {
        match byte {
            b'"' | b'\\' => {
                out.push('\\');
                out.push(char::from(byte));
            }
            b'\n' => out.push_str("\\n"),
            b'\r' => out.push_str("\\r"),
            b' '..=b'~' => out.push(char::from(byte)),
            _ => out.push_str(&format!("\\x{byte:02x}")),
        }
    }
    out.push('"');
}
