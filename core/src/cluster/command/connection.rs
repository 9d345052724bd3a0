//! What commands mean for the connection that they go over, which others share: some change it for all, some hold it up.

use core::fmt;

use super::Folded;
use crate::hash::pinned;

/// The right way for a command that would change a connection for all who share it.
#[pinned]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Instead {
    /// `MULTI`, `EXEC`, `DISCARD`: a transaction is submitted as a whole.
    Transaction,
    /// `WATCH`, subscriptions, `MONITOR` and their like: a connection of the caller's own, to the node that serves the key.
    OwnConnection,
    /// `SELECT`, `AUTH`, `HELLO`, `CLIENT SETNAME` and their like: whoever opens connections says it over each, before anything else.
    Opening,
    /// `QUIT`, `RESET`: whoever opened a connection closes it.
    Closing,
    /// `ASKING`, `READONLY`, `READWRITE`: they go out of themselves, where they are needed.
    Nothing,
}

impl fmt::Display for Instead {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Transaction => "submit the commands of a transaction together",
            Self::OwnConnection => "open a connection of your own for it",
            Self::Opening => "say it over each connection when that is opened",
            Self::Closing => "close the connection",
            Self::Nothing => "it is sent by itself where it is needed",
        })
    }
}

/// Commands after which the server treats a connection otherwise (what `multi.c`, `pubsub.c`, `networking.c`, `replication.c` and `cluster.c` set
/// in `client`), sorted by name; subcommands behind a `|`.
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

/// What is right instead of a command that changes its connection, with the command's name. `None` for one that changes nothing there.
pub(crate) fn instead_of<A: AsRef<[u8]>>(argv: &[A]) -> Option<(&'static str, Instead)> {
    let (name, sub) = (argv.first()?.as_ref(), argv.get(1).map(AsRef::as_ref));
    // Most commands are others, and begin otherwise.
    if !b"acdehmpqrsuw".contains(&name.first()?.to_ascii_lowercase()) {
        return None;
    }
    let mut folded = Folded::new(name, None)?;
    if let (b"client" | b"script" | b"cluster", Some(sub)) = (folded.as_bytes(), sub) {
        folded = Folded::new(name, Some(sub))?;
    }
    let place = CHANGES.binary_search_by(|(known, _)| known.as_bytes().cmp(folded.as_bytes()));
    let found = place.ok().map(|place| CHANGES[place]);
    // Alone it changes nothing, and says what the connection is.
    found.filter(|(name, _)| *name != "hello" || sub.is_some())
}

/// How long a command may keep its connection waiting, by its own word: milliseconds, or `None` for ever.
#[pinned("No, Alone, InLine")]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) enum Waits {
    /// Not at all.
    #[default]
    No,
    /// It waits for others, and wants a connection of its own so that nobody waits for it.
    Alone(Option<u64>),
    /// `WAIT` and `WAITAOF` are about what was written over the same connection (`client.woff`): over one of its own they would say yes at
    /// once, to nothing. So they go where the writes went, and what is behind them waits.
    InLine(Option<u64>),
}

impl Waits {
    pub(crate) fn is_alone(self) -> bool {
        matches!(self, Self::Alone(_))
    }

    /// The most milliseconds that it waits. `None` if there is no most.
    pub(crate) fn most(self) -> Option<u64> {
        match self {
            Self::No => Some(0),
            Self::Alone(most) | Self::InLine(most) => most,
        }
    }
}

/// What a command says of how long it waits, where the server reads it.
pub(crate) fn waits_of<A: AsRef<[u8]>>(argv: &[A]) -> Waits {
    let Some(name) = argv.first().map(AsRef::as_ref) else {
        return Waits::No;
    };
    let is = |names: &[&str]| names.iter().any(|known| name.eq_ignore_ascii_case(known.as_bytes()));
    let last = argv.last().map(AsRef::as_ref).unwrap_or_default();
    // Nearly all commands are others, and begin otherwise.
    match name.first().map(u8::to_ascii_lowercase) {
        Some(b'b') if is(&["blpop", "brpop", "brpoplpush", "blmove", "bzpopmin", "bzpopmax"]) => {
            Waits::Alone(time(last, 1000.0))
        }
        Some(b'b') if is(&["blmpop", "bzmpop"]) => {
            Waits::Alone(time(argv.get(1).map(AsRef::as_ref).unwrap_or_default(), 1000.0))
        }
        Some(b'w') if is(&["wait", "waitaof"]) => Waits::InLine(time(last, 1.0)),
        Some(b'x') if is(&["xread", "xreadgroup"]) => {
            block_of(argv).map_or(Waits::No, |block| Waits::Alone(time(block, 1.0)))
        }
        _ => Waits::No,
    }
}

/// What stands behind `BLOCK` among the options in front of `STREAMS` (`xreadCommand`).
fn block_of<A: AsRef<[u8]>>(argv: &[A]) -> Option<&[u8]> {
    let mut place = 1;
    while let Some(word) = argv.get(place).map(AsRef::as_ref) {
        let is = |known: &[u8]| word.eq_ignore_ascii_case(known);
        place += match () {
            () if is(b"BLOCK") => return argv.get(place + 1).map(AsRef::as_ref),
            () if is(b"STREAMS") => return None,
            () if is(b"GROUP") => 3,
            () if is(b"COUNT") || is(b"CLAIM") => 2,
            () => 1,
        };
    }
    None
}

/// A time in units of so many milliseconds; 0 is for ever. What is none is refused at once.
fn time(text: &[u8], unit: f64) -> Option<u64> {
    let time = core::str::from_utf8(text)
        .ok()
        .and_then(|text| text.parse::<f64>().ok());
    let time = time.unwrap_or(-1.0);
    // What is not a number, or negative, becomes 0.
    (time != 0.0).then_some(((time * unit) as u64).saturating_add(1))
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::*;
    use crate::cluster::CommandInfo;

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
            let folded = Folded::new(name.as_bytes(), None).expect("it is short enough");
            assert_eq!(folded.as_bytes(), name.as_bytes());
        }
        assert!(Folded::new(&[b'a'; 40], None).is_none() && Folded::new(b"client", Some(&[b'a'; 30])).is_none());
    }
}
