//! The settings that only guests notice. They are actions, so a script records them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use super::guest::{Escaped, unescape};
/// The latest date, in the year 9999. It leaves room for any expiry that Redis accepts.
const MAX_DATE_MS: i64 = 253_402_300_799_999;

/// A setting for all guests. In scripts, texts are percent-encoded.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum GuestSetting {
    /// `date 1800000000000`: the present Unix time in milliseconds. Reports count their times from this moment.
    Date(i64),
    /// `password secret`: the password of the Redis servers.
    Password(Vec<u8>),
    /// `master-name mymaster`: the name by which guests know the master `m1`.
    MasterName(String),
    /// `ports 7001,7002`: the machines' ports on 127.0.0.1, as guests' commands name them. A world adds this action
    /// itself, before the first command that may contain such a port.
    Ports(Vec<u16>),
    /// `user app%20on%20>secret%20~app:*%20+@all`: a user of all Redis servers, as a name and ACL rules. It replaces
    /// any user of that name, and survives restarts.
    User(Vec<u8>),
    /// `sentinel-password secret`: the password that guests need at the sentinels.
    SentinelPassword(Vec<u8>),
}

impl GuestSetting {
    pub(crate) fn parse(name: &str, value: &str) -> Result<Self, String> {
        let bytes = unescape(value).ok_or("expected two hex digits after %")?;
        match name {
            "date" => (value.parse().ok())
                .filter(|date| (0..=MAX_DATE_MS).contains(date))
                .map(Self::Date)
                .ok_or_else(|| format!("expected a Unix time in milliseconds, found {value:?}")),
            "password" => Ok(Self::Password(bytes)),
            "user" => Ok(Self::User(bytes)),
            "sentinel-password" => Ok(Self::SentinelPassword(bytes)),
            "master-name" => (String::from_utf8(bytes).ok())
                .filter(|name| name.bytes().all(|byte| byte.is_ascii_graphic() && byte != b','))
                .map(Self::MasterName)
                .ok_or_else(|| format!("expected a master's name without spaces or commas, found {value:?}")),
            "ports" => (value.split(',').map(str::parse).collect::<Result<_, _>>())
                .map(Self::Ports)
                .or(Err(format!("expected ports separated by commas, found {value:?}"))),
            _ => Err(format!(
                "expected date, password, user, sentinel-password, master-name or ports, found {name:?}"
            )),
        }
    }
}

impl fmt::Display for GuestSetting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Date(date_ms) => write!(f, "date {date_ms}"),
            Self::Password(password) => write!(f, "password {}", Escaped(password)),
            Self::User(line) => write!(f, "user {}", Escaped(line)),
            Self::SentinelPassword(password) => write!(f, "sentinel-password {}", Escaped(password)),
            Self::Ports(ports) => write!(
                f,
                "ports {}",
                Vec::from_iter(ports.iter().map(|port| format!("{port}"))).join(",")
            ),
            Self::MasterName(name) => write!(f, "master-name {}", Escaped(name.as_bytes())),
        }
    }
}
