//! NUL-terminated strings: arguments, results, error messages and trace events as JSON.

use core::ffi::{CStr, c_char};
use core::fmt::{self, Display, Write};
use std::ffi::CString;

use serde::Serialize;
use serde_json::Value;

use crate::bytes::Text;
use crate::error::quorate_status::{self, QUORATE_ERR_INVALID_ARGUMENT, QUORATE_ERR_NULL};
use crate::json;

/// Converts `text` to a C string, truncated at its first NUL.
pub(crate) fn c_text(text: String) -> CString {
    CString::new(text).unwrap_or_else(|error| {
        let end = error.nul_position();
        let mut bytes = error.into_vec();
        bytes.truncate(end);
        CString::new(bytes).unwrap_or_default()
    })
}

/// Borrows a NUL-terminated string argument, which must be UTF-8.
///
/// # Safety
/// `string` is NULL or points to a NUL-terminated string that is not modified during `'a`.
pub(crate) unsafe fn read<'a>(string: *const c_char) -> Result<&'a str, quorate_status> {
    if string.is_null() {
        return Err(QUORATE_ERR_NULL);
    }
    // SAFETY: `string` is non-null (checked above), and the caller guarantees that it is NUL-terminated.
    let string = unsafe { CStr::from_ptr(string) };
    string.to_str().map_err(|_| QUORATE_ERR_INVALID_ARGUMENT)
}

/// Borrows an optional string argument. NULL becomes `None`.
///
/// # Safety
/// `string` is NULL or points to a NUL-terminated string that is not modified during `'a`.
pub(crate) unsafe fn read_optional<'a>(string: *const c_char) -> Result<Option<&'a str>, quorate_status> {
    if string.is_null() {
        return Ok(None);
    }
    // SAFETY: the caller guarantees that `string` is NUL-terminated.
    unsafe { read(string) }.map(Some)
}

/// Writes an error's message to the caller's buffer, and returns the status for its `code`.
///
/// # Safety
/// `buf` is NULL, or points to `cap` writable bytes.
pub(crate) unsafe fn write_error(error: &dyn Display, code: &str, buf: *mut c_char, cap: usize) -> quorate_status {
    if !buf.is_null() {
        // SAFETY: the caller guarantees that `buf` has `cap` writable bytes.
        if let Ok(mut out) = unsafe { Text::new(buf, cap) } {
            // `Text` never fails.
            let _ = write!(out, "{error}");
            out.finish();
        }
    }
    quorate_status::of_code(code)
}

/// The error for the last input that a handle rejected.
#[derive(Clone, Debug)]
pub(crate) struct LastError {
    pub(crate) status: quorate_status,
    message: String,
}

impl LastError {
    pub(crate) fn new(error: &dyn Display, code: &str) -> Self {
        Self {
            status: quorate_status::of_code(code),
            message: error.to_string(),
        }
    }
}

impl Display for LastError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

/// The storage for strings that were returned to C, which all become invalid together.
#[derive(Default)]
pub(crate) struct Texts(Vec<CString>);

impl Texts {
    pub(crate) fn clear(&mut self) {
        self.0.clear();
    }

    /// Stores a copy of `text`, and returns a pointer that is valid until [`clear`](Self::clear).
    pub(crate) fn keep(&mut self, text: &str) -> *const c_char {
        self.0.push(c_text(text.into()));
        self.0.last().map_or(core::ptr::null(), |text| text.as_ptr())
    }

    /// Like [`keep`](Self::keep), but returns NULL for `None`.
    pub(crate) fn keep_optional(&mut self, text: Option<&str>) -> *const c_char {
        text.map_or(core::ptr::null(), |text| self.keep(text))
    }

    pub(crate) fn keep_all(&mut self, texts: &[String]) -> Vec<*const c_char> {
        texts.iter().map(|text| self.keep(text)).collect()
    }
}

/// A trace event as its name and a JSON object of its fields.
pub(crate) struct TraceJson {
    pub(crate) kind: CString,
    pub(crate) json: CString,
}

impl TraceJson {
    #[expect(clippy::wildcard_enum_match_arm, reason = "JSON has no further kinds of value")]
    pub(crate) fn of(event: &impl Serialize) -> Self {
        let (kind, mut fields) = match json::value(event) {
            Value::Object(object) => object.into_iter().next().unwrap_or_default(),
            Value::String(kind) => (kind, Value::Object(serde_json::Map::new())),
            _ => Default::default(),
        };
        // Keys are sorted even if another crate enables serde_json's `preserve_order`.
        fields.sort_all_objects();
        Self {
            kind: c_text(kind),
            json: c_text(fields.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate::{raft, replication, sentinel};

    fn shown(event: &impl Serialize) -> (String, String) {
        let trace = TraceJson::of(event);
        (trace.kind.into_string().unwrap(), trace.json.into_string().unwrap())
    }

    #[test]
    fn a_trace_has_a_name_and_fields() {
        let (kind, json) = shown(&raft::Trace::TimeoutNowIgnored {
            from: 2,
            term: u64::MAX,
            role: raft::Role::PreCandidate,
        });
        assert_eq!(kind, "timeout_now_ignored");
        assert_eq!(json, r#"{"from":2,"role":"pre_candidate","term":18446744073709551615}"#);
        let (kind, json) = shown(&raft::Trace::HupIgnoredAsLeader);
        assert_eq!((&*kind, &*json), ("hup_ignored_as_leader", "{}"));
        let (_, json) = shown(&raft::Trace::ProposalDropped {
            term: 3,
            reason: raft::Dropped::Transferring { to: 4 },
        });
        assert_eq!(json, r#"{"reason":{"transferring":{"to":4}},"term":3}"#);
    }

    #[test]
    fn strings_from_peers_are_unchanged() {
        let (kind, json) = shown(&sentinel::Trace::HelloIgnored {
            payload: "Not,A,Hello".into(),
            reason: sentinel::HelloRefusal::UnknownMaster,
        });
        assert_eq!(kind, "hello_ignored");
        assert_eq!(json, r#"{"payload":"Not,A,Hello","reason":"unknown_master"}"#);
        let (_, json) = shown(&replication::Trace::AttemptFailed {
            attempt: 1,
            reason: "It Closed".into(),
        });
        assert_eq!(json, r#"{"attempt":1,"reason":"It Closed"}"#);
    }

    #[test]
    fn a_text_ends_at_nul() {
        assert_eq!(c_text("a\0b".into()).to_str(), Ok("a"));
    }
}
