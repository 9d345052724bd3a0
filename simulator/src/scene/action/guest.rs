//! A guest's actions as script lines, so that a run can be replayed without the external program.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt::{self, Write as _};

#[cfg(feature = "all-kinds")]
use super::guest_setting::GuestSetting;

/// An action of a guest (an external program) on a connection. As text: `guest 1 connect 4`,
/// `guest 1 write PING%0d%0a`, `guest 1 close`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum GuestAction {
    /// Opens the connection to the machine with this number.
    Connect(u64),
    /// Writes these bytes to the connection.
    Write(Vec<u8>),
    /// Closes the connection.
    Close,
    /// Changes a setting for all guests. The connection's number is 0. As text: `guest 0 set password secret`.
    #[cfg(feature = "all-kinds")]
    Set(GuestSetting),
    /// Leaves this many bytes unread, which pauses or resumes a JSON watch. As text: `guest 1 unread 0`.
    Unread(u64),
}

impl GuestAction {
    pub(crate) fn parse(words: &[&str]) -> Result<Self, String> {
        match words {
            ["connect", node] => super::node(node).map(Self::Connect),
            ["write", text] => unescape(text)
                .map(Self::Write)
                .ok_or_else(|| "expected two hex digits after %".into()),
            #[cfg(feature = "all-kinds")]
            ["set", name, value] => GuestSetting::parse(name, value).map(Self::Set),
            #[cfg(feature = "all-kinds")]
            ["set", name] => Err(format!("{name} must not be empty")),
            ["unread", bytes] => {
                (bytes.parse().map(Self::Unread)).map_err(|_| format!("expected a number, found {bytes:?}"))
            }
            ["close"] => Ok(Self::Close),
            _ => Err(format!("expected connect, write or close, found {words:?}")),
        }
    }
}

impl fmt::Display for GuestAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Connect(node) => write!(f, "connect {node}"),
            Self::Write(bytes) => write!(f, "write {}", Escaped(bytes)),
            Self::Unread(bytes) => write!(f, "unread {bytes}"),
            Self::Close => f.write_str("close"),
            #[cfg(feature = "all-kinds")]
            Self::Set(setting) => write!(f, "set {setting}"),
        }
    }
}

/// Formats arbitrary bytes as one word, with percent-encoding.
pub(crate) struct Escaped<'a>(pub(crate) &'a [u8]);

impl fmt::Display for Escaped<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0
            .iter()
            .try_for_each(|byte| match byte.is_ascii_graphic() && !b"%#".contains(byte) {
                true => f.write_char(char::from(*byte)),
                false => write!(f, "%{byte:02x}"),
            })
    }
}

pub(super) fn unescape(text: &str) -> Option<Vec<u8>> {
    let mut parts = text.split('%');
    let mut bytes = Vec::from(parts.next()?);
    for part in parts {
        let (digits, rest) = part.split_at_checked(2)?;
        bytes.push(u8::from_str_radix(digits, 16).ok()?);
        bytes.extend(rest.bytes());
    }
    Some(bytes)
}
