//! Ranges of keys.

use alloc::vec::Vec;

/// The range end that means "all keys from the start key on".
const FROM_KEY: &[u8] = &[0];

/// The decoded `range_end` of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum End<'a> {
    /// The range is a single key.
    Single,
    /// The range has no upper bound.
    Open,
    /// The exclusive upper bound.
    Before(&'a [u8]),
}

impl<'a> End<'a> {
    pub(crate) fn new(range_end: &'a [u8]) -> Self {
        match range_end {
            [] => Self::Single,
            FROM_KEY => Self::Open,
            _ => Self::Before(range_end),
        }
    }
}

/// Returns whether `wanted` is in the range given by a request's `key` and `range_end`.
pub(crate) fn contains(key: &[u8], range_end: &[u8], wanted: &[u8]) -> bool {
    match End::new(range_end) {
        End::Single => wanted == key,
        End::Open => wanted >= key,
        End::Before(end) => wanted >= key && wanted < end,
    }
}

/// Replaces the empty start of a range, which etcd rejects, by the smallest key. The Go client does this for the empty
/// prefix.
pub(crate) fn start_key(key: &mut Vec<u8>, range_end: &[u8]) {
    if key.is_empty() && !range_end.is_empty() {
        key.push(0);
    }
}

/// Returns the range end that selects all keys starting with `prefix`, as etcd's clients compute it. For the empty
/// prefix, use a single zero byte as the start key.
///
/// ```
/// use quorate::revision::prefix_end;
///
/// assert_eq!(prefix_end(b"queue/"), b"queue0");
/// assert_eq!(prefix_end(b"a\xff"), b"b");
/// assert_eq!(prefix_end(b"\xff"), b"\0"); // no upper bound
/// ```
pub fn prefix_end(prefix: &[u8]) -> Vec<u8> {
    let kept = prefix.iter().rposition(|&byte| byte != 0xff).map_or(0, |last| last + 1);
    let mut end = prefix[..kept].to_vec();
    match end.last_mut() {
        Some(last) => *last += 1,
        None => end.extend_from_slice(FROM_KEY),
    }
    end
}
