//! Large strings in replies, which go from the socket to their `bytes` object without passing through the client.

use std::collections::BTreeMap;

use pyo3::prelude::*;
use quorate::client::{Client, Error};

use super::memory::Unfinished;
use crate::resp::value::Replies;

/// The size of the largest buffer that is kept for the next text. Allocating both a buffer and a `str` for each reply
/// makes `malloc` return the pages to the system every time.
const LARGEST_SPARE: usize = 4 << 20;

#[derive(Default)]
pub(super) struct LargeReplies {
    /// The strings that are arriving, by link.
    arriving: BTreeMap<u64, Arriving>,
    /// The links on which a string may have started since the last [`start`](Self::start).
    candidates: Vec<u64>,
    /// The complete strings, with their requests.
    complete: Vec<(u64, Unfinished)>,
    spare: Option<Unfinished>,
}

struct Arriving {
    string: Unfinished,
    /// The length of the string's start, which the client also has.
    shared: usize,
    /// The first of the two bytes that follow the string.
    after: Option<u8>,
}

impl LargeReplies {
    /// Passes the bytes that a connection has read to its large string, if any, and the rest to the client.
    pub(super) fn received(
        &mut self,
        py: Python<'_>,
        client: &mut Client,
        link: u64,
        mut data: &[u8],
        now: u64,
    ) -> Result<(), Error> {
        if let Some(arriving) = self.arriving.get_mut(&link) {
            data = arriving.string.append(py, data);
            if arriving.after.is_none()
                && let Some((first, rest)) = data.split_first()
            {
                (arriving.after, data) = (Some(*first), rest);
            }
            let (Some(first), Some((second, rest))) = (arriving.after, data.split_first()) else {
                return client.received(link, &[], now);
            };
            self.finish(py, client, link, [first, *second], now)?;
            data = rest;
        }
        if self.candidates.last() != Some(&link) {
            self.candidates.push(link);
        }
        client.received(link, data, now)
    }

    /// Takes over the large strings that have started to arrive. The client must have no outputs left.
    pub(super) fn start(&mut self, py: Python<'_>, client: &Client) {
        while let Some(link) = self.candidates.pop() {
            let partial = client.partial_string(link);
            let Some((length, start)) = partial.filter(|_| !self.arriving.contains_key(&link)) else {
                continue;
            };
            let spare = self.spare.take().and_then(|spare| spare.reused(py, length));
            if let Some(mut string) = spare.or_else(|| Unfinished::new(py, length)) {
                string.append(py, start);
                let (shared, after) = (start.len(), None);
                self.arriving.insert(link, Arriving { string, shared, after });
            }
        }
    }

    /// Returns the string that a connection is receiving, if bytes of it are missing.
    pub(super) fn unfinished(&mut self, link: u64) -> Option<&mut Unfinished> {
        let string = &mut self.arriving.get_mut(&link)?.string;
        (string.missing() > 0).then_some(string)
    }

    /// Drops the string of a connection that has ended.
    pub(super) fn forget(&mut self, link: u64) {
        self.arriving.remove(&link);
    }

    /// Removes the oldest complete string, and returns its request and its `bytes` or `str`.
    pub(super) fn pop<'py>(
        &mut self,
        py: Python<'py>,
        replies: &Replies,
    ) -> Option<(u64, PyResult<Bound<'py, PyAny>>)> {
        let (request, string) = (!self.complete.is_empty()).then(|| self.complete.remove(0))?;
        if replies.settings().encoding.is_none() {
            return Some((request, Ok(string.into_bytes(py).into_any())));
        }
        let text = replies.text(py, string.filled(py));
        self.spare = (string.capacity(py) <= LARGEST_SPARE).then_some(string);
        Some((request, text))
    }

    fn finish(
        &mut self,
        py: Python<'_>,
        client: &mut Client,
        link: u64,
        terminator: [u8; 2],
        now: u64,
    ) -> Result<(), Error> {
        let Some(Arriving { string, shared, .. }) = self.arriving.remove(&link) else {
            return Ok(());
        };
        if let Some(request) = client.string_received(link, terminator, now) {
            self.complete.push((request, string));
            return Ok(());
        }
        client.received(link, string.filled(py).get(shared..).unwrap_or_default(), now)?;
        client.received(link, &terminator, now)
    }
}
