//! The releases that can lose data or crash while keys move, from the release notes and the sources of each line up to
//! Redis 8.12.2 and Valkey 9.2.2.

use alloc::format;
use alloc::string::String;
use core::ops::Range;

use crate::cluster::operation::migration::dialect::Servers::{self, Redis, Valkey};
use crate::cluster::operation::survey::status::Status;

type Version = [u32; 3];

const UNFIXED: Version = [u32::MAX; 3];

pub(crate) struct Fault {
    server: Servers,
    /// The number of its issue or pull request in that server's repository.
    issue: u32,
    /// The first release of each line that has it, and the first that does not.
    releases: &'static [Range<Version>],
    pub(crate) path: Path,
    pub(crate) side: Side,
    pub(crate) trigger: Trigger,
    effect: &'static str,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Path {
    Atomic,
    KeyByKey,
    Both,
}

/// The nodes whose release counts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Side {
    Source,
    /// The receiver and its replicas.
    Receiver,
    Either,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Trigger {
    /// Nothing that a query could rule out.
    Coincidence,
    SeveralDatabases,
    /// Any node has run one of these commands.
    Commands(&'static [&'static str]),
    Streams,
    Expiries,
    BlessedKeys,
    /// An append-only file without the RDB preamble.
    PlainAof,
    /// The keys were written by a release without this fault, or are read by one that does not know of it.
    OtherRelease,
    /// The operation works around it.
    Avoided,
}

macro_rules! fault {
    ($server:ident #$issue:literal, $path:ident, $side:ident, $trigger:expr, $releases:expr, $effect:literal) => {
        Fault {
            server: $server,
            issue: $issue,
            releases: &$releases,
            path: Path::$path,
            side: Side::$side,
            trigger: {
                use Trigger::*;
                $trigger
            },
            effect: $effect,
        }
    };
}

#[rustfmt::skip]
pub(crate) const UNCLAIMED_MARKS: Fault = fault!(Redis #12564, KeyByKey, Receiver, Avoided,
    [[7, 0, 13]..[7, 2, 4]],
    "can give up a slot that it has just received");

#[rustfmt::skip]
pub(crate) const ELEMENT_LENGTHS: Fault = fault!(Valkey #4819, KeyByKey, Either, OtherRelease,
    [[9, 1, 0]..[9, 1, 3]],
    "stores elements of three lengths unlike other releases, which makes their keys unreadable");

/// Faults with a cause that the plan can name come first.
#[rustfmt::skip]
pub(crate) const FAULTS: &[Fault] = &[
    fault!(Redis #15937, Atomic, Source, Commands(&["msetex"]),
        [[8, 4, 0]..[8, 12, 0]],
        "loses writes by MSETEX during an atomic migration"),
    fault!(Redis #15729, Atomic, Source, Streams,
        [[8, 4, 0]..UNFIXED],
        "drops the pending entries of a stream's deleted messages in an atomic migration"),
    fault!(Redis #15649, KeyByKey, Source, BlessedKeys,
        [[8, 12, 0]..UNFIXED],
        "drops the protection of BLESS from keys that move one by one"),
    fault!(Redis #11176, KeyByKey, Source, Expiries,
        [[7, 0, 0]..[7, 0, 5]],
        "crashes if a key of a moving slot expires"),
    fault!(Redis #13311, KeyByKey, Source, Commands(&["xread", "xreadgroup"]),
        [[7, 2, 0]..[7, 2, 7]],
        "crashes if it redirects a client that waits for a stream"),
    UNCLAIMED_MARKS,
    fault!(Valkey #4952, Atomic, Source, SeveralDatabases,
        [[9, 0, 0]..[9, 0, 7], [9, 1, 0]..[9, 1, 3]],
        "puts writes into the wrong database during an atomic migration"),
    fault!(Valkey #4920, Atomic, Receiver, SeveralDatabases,
        [[9, 0, 0]..[9, 0, 7], [9, 1, 0]..[9, 1, 3]],
        "replicates writes to the wrong database during an atomic import"),
    fault!(Valkey #4951, Both, Source, Commands(&["msetex"]),
        [[9, 1, 0]..[9, 1, 5]],
        "loses writes by MSETEX to a moving slot"),
    fault!(Valkey #4973, Atomic, Receiver, Streams,
        [[9, 0, 0]..[9, 0, 9], [9, 1, 0]..[9, 1, 5], [9, 2, 0]..[9, 2, 2]],
        "drops the pending entries of a stream's deleted messages in an atomic import"),
    fault!(Valkey #5804, Atomic, Receiver, PlainAof,
        [[9, 0, 0]..UNFIXED],
        "omits keys that it is importing from an append-only file without the RDB preamble"),
    ELEMENT_LENGTHS,
    fault!(Redis #15629, Atomic, Source, Coincidence,
        [[8, 4, 0]..[8, 12, 0]],
        "loses writes if the handover of an atomic migration is slow"),
    fault!(Redis #16176, Atomic, Receiver, Coincidence,
        [[8, 4, 0]..[8, 12, 0]],
        "drops the keys that it refuses in an atomic import"),
    fault!(Valkey #5534, Atomic, Either, Coincidence,
        [[9, 0, 0]..[9, 0, 9], [9, 1, 0]..[9, 1, 5], [9, 2, 0]..[9, 2, 2]],
        "deletes keys if an outdated claim arrives at the end of an atomic migration"),
];

fn release_of(node: &Status) -> (Servers, Version) {
    let (server, text) = match node.info("valkey_version") {
        "" => (Redis, node.info("redis_version")),
        text => (Valkey, text),
    };
    let mut numbers = text.split(['.', '-']).map(|number| number.parse().unwrap_or(0));
    (server, core::array::from_fn(|_| numbers.next().unwrap_or(0)))
}

impl Fault {
    /// Returns the first later release without this fault, if a node has it.
    fn fix_for(&self, node: &Status) -> Option<Version> {
        let (server, version) = release_of(node);
        let line = self.releases.iter().find(|releases| releases.contains(&version))?;
        (server == self.server).then_some(line.end)
    }

    pub(crate) fn is_in(&self, node: &Status) -> bool {
        self.fix_for(node).is_some()
    }

    /// Describes the fault, for a sentence whose subject is the node.
    pub(crate) fn describe(&self, node: &Status) -> String {
        let repository = match self.server {
            Redis => "redis/redis",
            Valkey => "valkey-io/valkey",
        };
        format!(
            "runs {}, which {} ({repository}#{})",
            node.version(),
            self.effect,
            self.issue
        )
    }

    pub(crate) fn remedy(&self, node: &Status) -> String {
        match self.fix_for(node) {
            Some(UNFIXED) | None => "no release corrects that yet, so remove its cause".into(),
            Some([major, minor, patch]) => format!("upgrade it to {:?} {major}.{minor}.{patch}", self.server),
        }
    }
}

/// Returns the node that keeps `reader` from reading all that `writer` has stored. Later releases of Valkey read both
/// forms.
pub(crate) fn misreads<'a>(reader: &'a Status, writer: &'a Status) -> Option<&'a Status> {
    match (ELEMENT_LENGTHS.is_in(reader), ELEMENT_LENGTHS.is_in(writer)) {
        (true, false) => Some(reader),
        (false, true) if !matches!(release_of(reader), (Valkey, version) if version >= [9, 1, 0]) => Some(writer),
        _ => None,
    }
}
