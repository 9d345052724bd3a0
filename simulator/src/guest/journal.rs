//! The outcomes of the guests' Redis commands.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use crate::redis::{Write, node_at};
use crate::time::Time;

/// The guests' Redis commands that were lost, repeated or redirected. Each entry is a sentence with the command, its
/// connection, its machine and its time.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize)]
#[non_exhaustive]
pub struct Findings {
    /// Writes that were acknowledged, but that no master has.
    pub lost: Vec<String>,
    /// Writes that got no reply and were executed again.
    pub repeated: Vec<String>,
    /// Commands that were answered with `MOVED` or `ASK`.
    pub redirected: Vec<String>,
}

#[derive(Clone, Debug)]
pub(super) struct Request {
    pub(super) connection: u64,
    pub(super) node: u64,
    pub(super) at: Time,
    pub(super) text: String,
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            connection,
            node,
            at,
            text,
        } = self;
        let (seconds, milliseconds) = (at / 1_000_000, at / 1_000 % 1_000);
        write!(
            f,
            "{text:.200} (connection {connection} to machine {node}, at {seconds}.{milliseconds:03}s)"
        )
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct Journal {
    /// The commands that have neither got a reply nor changed any data.
    open: BTreeMap<Write, Request>,
    /// The executed writes, each with whether its reply arrived.
    writes: BTreeMap<Write, (Request, bool)>,
    redirected: Vec<String>,
}

impl Journal {
    pub(super) fn sent(&mut self, write: Write, request: Request) {
        self.open.insert(write, request);
    }

    pub(super) fn executed(&mut self, write: Write) {
        self.writes
            .extend(self.open.remove(&write).map(|request| (write, (request, false))));
    }

    /// Records a reply. Returns whether it acknowledges a write.
    pub(super) fn answered(&mut self, write: Write, redirect: Option<&str>) -> bool {
        if let (Some(request), Some(redirect)) = (self.open.remove(&write), redirect) {
            let mut words = redirect.split([' ', ':']);
            let (how, to) = (words.next().unwrap_or(""), words.find_map(node_at).unwrap_or(0));
            self.redirected.push(format!("{request}: {how} to machine {to}"));
        }
        self.writes
            .get_mut(&write)
            .map(|(_, acknowledged)| *acknowledged = true)
            .is_some()
    }

    pub(super) fn has_writes(&self) -> bool {
        !self.writes.is_empty()
    }

    pub(super) fn findings(&self, is_kept: impl Fn(Write) -> bool) -> Findings {
        let mut findings = Findings {
            redirected: self.redirected.clone(),
            ..Findings::default()
        };
        let mut writes = Vec::from_iter(&self.writes);
        writes.sort_by_key(|(_, (request, _))| request.at);
        let mut unanswered: BTreeMap<&str, Vec<&Request>> = BTreeMap::new();
        for (write, (request, acknowledged)) in writes {
            if !is_kept(*write) {
                findings.lost.extend(acknowledged.then(|| format!("{request}")));
                continue;
            }
            // A client that retries has abandoned its connection, so only a repeat on another one counts.
            let same = unanswered.entry(&request.text).or_default();
            if let Some(first) = same.pop_if(|first| first.connection != request.connection) {
                findings
                    .repeated
                    .push(format!("{first}: done again for connection {}", request.connection));
            }
            same.extend((!acknowledged).then_some(request));
        }
        findings
    }
}
