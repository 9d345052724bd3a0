//! Classifies the commands that affect a shared connection, by changing its state or by blocking it.

use core::fmt;

use super::Folded;

/// The alternative to a command that is rejected because it would change the state of a shared connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Instead {
    /// `MULTI`, `EXEC`, `DISCARD`: submit the whole transaction in one call.
    Transaction,
    /// `WATCH`, subscriptions, `MONITOR` and similar: open a dedicated connection to the node that serves the key.
    OwnConnection,
    /// `SELECT`, `AUTH`, `HELLO`, `CLIENT SETNAME` and similar: send it in the handshake of each new connection.
    Opening,
    /// `QUIT`, `RESET`: close the connection in the code that opened it.
    Closing,
    /// `ASKING`, `READONLY`, `READWRITE`: do nothing, because these are sent automatically when needed.
    Nothing,
}

impl fmt::Display for Instead {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Transaction => "submit the commands of a transaction together",
            Self::OwnConnection => "open a dedicated connection for it",
            Self::Opening => "send it when each connection is opened",
            Self::Closing => "close the connection",
            Self::Nothing => "it is sent automatically when needed",
        })
    }
}

/// The commands that change a connection's state (the fields of `client` that `multi.c`, `pubsub.c`, `networking.c`,
/// `replication.c` and `cluster.c` set). Sorted by name, with subcommands after a `|`.
static CHANGES: &[(&str, Instead)] = &[
    ("asking", Instead::Nothing),
    ("auth", Instead::Opening),
    ("client|caching", Instead::OwnConnection),
    ("client|capa", Instead::Opening),
    ("client|import-source", Instead::Opening),
    ("client|no-evict", Instead::Opening),
    ("client|no-touch", Instead::Opening),
    ("client|reply", Instead::OwnConnection),
    ("client|setinfo", Instead::Opening),
    ("client|setname", Instead::Opening),
    ("client|tracking", Instead::Opening),
    ("cluster|syncslots", Instead::OwnConnection),
    ("discard", Instead::Transaction),
    ("exec", Instead::Transaction),
    ("hello", Instead::Opening),
    ("himport|discard", Instead::Opening),
    ("himport|discardall", Instead::Opening),
    ("himport|prepare", Instead::Opening),
    ("monitor", Instead::OwnConnection),
    ("multi", Instead::Transaction),
    ("psubscribe", Instead::OwnConnection),
    ("psync", Instead::OwnConnection),
    ("punsubscribe", Instead::OwnConnection),
    ("quit", Instead::Closing),
    ("readonly", Instead::Nothing),
    ("readwrite", Instead::Nothing),
    ("replconf", Instead::OwnConnection),
    ("reset", Instead::Closing),
    ("script|debug", Instead::OwnConnection),
    ("select", Instead::Opening),
    ("ssubscribe", Instead::OwnConnection),
    ("subscribe", Instead::OwnConnection),
    ("sunsubscribe", Instead::OwnConnection),
    ("sync", Instead::OwnConnection),
    ("unsubscribe", Instead::OwnConnection),
    ("unwatch", Instead::OwnConnection),
    ("watch", Instead::OwnConnection),
];

/// Returns the name of a command that changes its connection's state, and the alternative to it. Returns `None` for
/// other commands.
pub(crate) fn instead_of<A: AsRef<[u8]>>(argv: &[A]) -> Option<(&'static str, Instead)> {
    let (name, sub) = (argv.first()?.as_ref(), argv.get(1).map(AsRef::as_ref));
    // Fast path: the first letter rules out most commands.
    if !b"acdehmpqrsuw".contains(&name.first()?.to_ascii_lowercase()) {
        return None;
    }
    let mut folded = Folded::new(name, None)?;
    if let (b"client" | b"script" | b"cluster" | b"himport", Some(sub)) = (folded.as_bytes(), sub) {
        folded = Folded::new(name, Some(sub))?;
    }
    let index = CHANGES.binary_search_by(|(known, _)| known.as_bytes().cmp(folded.as_bytes()));
    let found = index.ok().map(|index| CHANGES[index]);
    // Without arguments, `HELLO` only describes the connection.
    found.filter(|(name, _)| *name != "hello" || sub.is_some())
}

/// Whether a command blocks its connection, with its timeout in milliseconds. `None` means no timeout.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) enum Waits {
    /// The command does not block.
    #[default]
    No,
    /// The command waits for other clients. It needs a dedicated connection, so that it does not delay other commands.
    #[cfg_attr(feature = "serde", serde(rename = "Alone"))]
    OwnConnection(Option<u64>),
    /// `WAIT` and `WAITAOF` refer to earlier writes on the same connection (`client.woff`). On a dedicated connection
    /// they would succeed at once and prove nothing. So they share the connection of the writes.
    #[cfg_attr(feature = "serde", serde(rename = "InLine"))]
    SameConnection(Option<u64>),
}

impl Waits {
    pub(crate) fn is_dedicated(self) -> bool {
        matches!(self, Self::OwnConnection(_))
    }

    /// Returns the longest time that the command blocks, in milliseconds, or `None` if there is no limit.
    pub(crate) fn max_ms(self) -> Option<u64> {
        match self {
            Self::No => Some(0),
            Self::OwnConnection(max_ms) | Self::SameConnection(max_ms) => max_ms,
        }
    }
}

/// Returns whether and how long a command blocks, reading its timeout from the same argument as the server.
pub(crate) fn waits_of<A: AsRef<[u8]>>(argv: &[A]) -> Waits {
    let Some(name) = argv.first().map(AsRef::as_ref) else {
        return Waits::No;
    };
    let is = |names: &[&str]| names.iter().any(|known| name.eq_ignore_ascii_case(known.as_bytes()));
    let at = |index: usize| argv.get(index).map(AsRef::as_ref).unwrap_or_default();
    let last = at(argv.len() - 1);
    let seconds = |timeout| Waits::OwnConnection(parse_timeout(timeout, 1000.0));
    // Fast path: the first letter rules out most commands.
    match name.first().map(u8::to_ascii_lowercase) {
        Some(b'b') if is(&["blpop", "brpop", "brpoplpush", "blmove", "bzpopmin", "bzpopmax"]) => seconds(last),
        Some(b'b') if is(&["blmpop", "bzmpop"]) => seconds(at(1)),
        Some(b'b') if is(&["bzmove"]) => seconds(at(4)),
        Some(b'b') if is(&["blmovem"]) => seconds(at(5)),
        Some(b'w') if is(&["wait", "waitaof"]) => Waits::SameConnection(parse_timeout(last, 1.0)),
        Some(b'x') if is(&["xread", "xreadgroup"]) => {
            block_of(argv).map_or(Waits::No, |block| Waits::OwnConnection(parse_timeout(block, 1.0)))
        }
        _ => Waits::No,
    }
}

/// Returns the value of the `BLOCK` option, if it comes before `STREAMS` (`xreadCommand`).
fn block_of<A: AsRef<[u8]>>(argv: &[A]) -> Option<&[u8]> {
    let mut index = 1;
    while let Some(word) = argv.get(index).map(AsRef::as_ref) {
        let is = |known: &[u8]| word.eq_ignore_ascii_case(known);
        index += match () {
            () if is(b"BLOCK") => return argv.get(index + 1).map(AsRef::as_ref),
            () if is(b"STREAMS") => return None,
            () if is(b"GROUP") => 3,
            () if is(b"COUNT") || is(b"CLAIM") => 2,
            () => 1,
        };
    }
    None
}

/// Parses a timeout in units of `unit` milliseconds. Returns milliseconds plus 1, or `None` for 0, which means no
/// timeout.
fn parse_timeout(text: &[u8], unit: f64) -> Option<u64> {
    let timeout = core::str::from_utf8(text)
        .ok()
        .and_then(|text| text.parse::<f64>().ok());
    let timeout = timeout.unwrap_or(-1.0);
    // The server rejects a negative or non-numeric timeout at once. The cast turns it into 0.
    (timeout != 0.0).then_some(((timeout * unit) as u64).saturating_add(1))
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::*;
    use crate::command::CommandInfo;

    #[test]
    fn the_table_is_sorted() {
        assert!(CHANGES.is_sorted_by(|one, next| one.0 < next.0));
        for (name, instead) in CHANGES {
            let words: Vec<&str> = name.split('|').chain(["x"]).collect();
            assert_eq!(instead_of(&words), Some((*name, *instead)));
        }
    }

    #[test]
    fn every_name_can_be_looked_up() {
        let names = CommandInfo::ALL.iter().map(|info| info.name);
        for name in names.chain(CHANGES.iter().map(|(name, _)| *name)) {
            let folded = Folded::new(name.as_bytes(), None).expect("the name fits");
            assert_eq!(folded.as_bytes(), name.as_bytes());
        }
        assert!(Folded::new(&[b'a'; 40], None).is_none() && Folded::new(b"client", Some(&[b'a'; 30])).is_none());
    }
}
