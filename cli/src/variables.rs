//! The variables of a run's commands, and their placeholders in arguments.

use std::ffi::OsString;
use std::hash::{BuildHasher, RandomState};
use std::net::{Ipv4Addr, TcpListener};
use std::ops::Range;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering};

use crate::error::Error;
use crate::servers::Addresses;

/// A placeholder is a variable's name in double braces. Shells and languages have their own uses for `$` and `{}`.
const OPENING: &str = "{{QUORATE_";
const CLOSING: &str = "}}";
/// Systems assign ports from above this range, so none takes the port before the command listens on it.
const FREE_PORTS: Range<u64> = 20_000..32_000;

pub(crate) struct Variables {
    /// Ours come first, and then the user's.
    all: Vec<(String, String)>,
}

impl Variables {
    pub(crate) fn new(addresses: &Addresses, of_user: &[(String, String)]) -> Result<Self, Error> {
        let (host, port) = addresses.addresses[0].rsplit_once(':').unwrap_or_default();
        let ours = [
            ("QUORATE_URL", addresses.url.clone()),
            ("QUORATE_HOST", host.into()),
            ("QUORATE_PORT", port.into()),
            ("QUORATE_ADDRESSES", addresses.addresses.join(",")),
            ("QUORATE_SENTINELS", addresses.sentinels.join(",")),
            ("QUORATE_MASTER_NAME", addresses.master_name.clone().unwrap_or_default()),
            ("QUORATE_PASSWORD", addresses.password.clone().unwrap_or_default()),
            (
                "QUORATE_SENTINEL_PASSWORD",
                addresses.sentinel_password.clone().unwrap_or_default(),
            ),
            ("QUORATE_CONTROL", addresses.control.clone()),
            ("QUORATE_SEED", addresses.seed.to_string()),
            ("QUORATE_FREE_PORT", free_port()?.to_string()),
        ];
        let all = ours.map(|(name, value)| (name.into(), value)).into();
        let mut variables = Self { all };
        let expand = |(name, value): &(String, String)| Ok((name.clone(), variables.expand(value)?));
        let of_user: Vec<_> = of_user.iter().map(expand).collect::<Result<_, Error>>()?;
        variables.all.extend(of_user);
        Ok(variables)
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = (&str, &str)> {
        self.all.iter().map(|(name, value)| (&**name, &**value))
    }

    /// Replaces the placeholders in a command. A word that is not Unicode stays as it is.
    pub(crate) fn expand_words(&self, words: &[OsString]) -> Result<Vec<OsString>, Error> {
        let expand = |word: &OsString| match word.to_str() {
            Some(text) => self.expand(text).map(OsString::from),
            None => Ok(word.clone()),
        };
        words.iter().map(expand).collect()
    }

    fn expand(&self, mut text: &str) -> Result<String, Error> {
        let mut expanded = String::new();
        while let Some(start) = text.find(OPENING)
            && let Some((name, rest)) = text[start + 2..].split_once(CLOSING)
        {
            let value = self.all().find(|(known, _)| *known == name).ok_or_else(|| {
                let names = Vec::from_iter(self.all().map(|(known, _)| known)).join(", ");
                Error::Invalid(format!("there is no variable {name}; the variables are {names}"))
            })?;
            expanded.extend([&text[..start], value.1]);
            text = rest;
        }
        Ok(expanded + text)
    }
}

/// Returns a port on which nothing listens, and which no recent run has got.
fn free_port() -> Result<u16, Error> {
    // The random start keeps two drills apart.
    static NEXT: LazyLock<AtomicU64> = LazyLock::new(|| AtomicU64::new(RandomState::new().hash_one(0) >> 1));
    let candidates = FREE_PORTS.map(|_| NEXT.fetch_add(1, Ordering::Relaxed) % (FREE_PORTS.end - FREE_PORTS.start));
    let mut ports = candidates.map(|offset| (FREE_PORTS.start + offset) as u16);
    let found = ports.find(|port| TcpListener::bind((Ipv4Addr::LOCALHOST, *port)).is_ok());
    found.ok_or_else(|| Error::Invalid("no port is free for QUORATE_FREE_PORT".into()))
}
