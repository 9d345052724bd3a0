//! Labels for logs, traces and metrics, which must not contain a caller's data.

use alloc::string::String;

use super::error::display_name;
use crate::command::CommandInfo;

/// The first words of the errors of Redis and Valkey.
const ERROR_CODES: &str = "ASK BUSY BUSYGROUP BUSYKEY CLUSTERDOWN CROSSSLOT DENIED ERR EXECABORT INVALIDOBJ IOERR LOADING \
    MASTERDOWN MISCONF MOVED NOAUTH NOGROUP NOMASTERLINK NOPERM NOPROTO NOREPLICAS NOSCRIPT NOTBUSY OOM READONLY REDIRECT \
    TRYAGAIN UNBLOCKED UNKILLABLE WRONGPASS WRONGTYPE";

/// Returns whether the first word of an error reply is one of the servers' own codes. A script can begin its error with
/// anything, including a value.
///
/// ```
/// use quorate::client::is_server_error_code;
///
/// assert!(is_server_error_code("WRONGTYPE") && !is_server_error_code("ada@example.com"));
/// ```
pub fn is_server_error_code(word: &str) -> bool {
    ERROR_CODES.split(' ').any(|code| code == word)
}

/// Returns a command's name for logs and traces: in upper case, with its subcommand, and never with an argument. Only
/// the first two words are read. Returns `None` if the first is unknown and does not look like a command's name.
///
/// ```
/// use quorate::client::command_name;
///
/// assert_eq!(command_name(&["config", "set"]).as_deref(), Some("CONFIG SET"));
/// assert_eq!(command_name(&["json.get", "user:7"]).as_deref(), Some("JSON.GET"));
/// assert_eq!(command_name(&["AUTH secret"]), None);
/// ```
pub fn command_name<A: AsRef<[u8]>>(argv: &[A]) -> Option<String> {
    let is_name = |name: &&str| {
        let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
        (1..=32).contains(&name.len()) && name.bytes().all(is_allowed)
    };
    let unknown = || core::str::from_utf8(argv.first()?.as_ref()).ok().filter(is_name);
    let known = CommandInfo::find(argv).map(|info| info.name);
    known.or_else(unknown).map(display_name)
}
