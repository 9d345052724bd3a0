//! What comes over several connections, each in pieces, until it is whole replies.

use alloc::collections::BTreeMap;

use super::decoder::Decoder;
use super::error::Error;
use super::value::Value;

/// A decoder for each connection that is open, by the number that a machine calls it. For drivers of machines that take whole replies,
/// as those of [`sentinel`](crate::sentinel) do.
///
/// ```
/// use quorate::resp::{Links, Value};
///
/// let mut links = Links::default();
/// links.open(7);
/// let mut replies = Vec::new();
/// for piece in [&b"+PO"[..], b"NG\r\n:1\r\n"] {
///     links.feed(7, piece, |reply| Ok::<(), ()>(replies.push(reply.clone())))?;
/// }
/// assert_eq!(replies, [Value::SimpleString(b"PONG"[..].into()), Value::Integer(1)]);
/// # Ok::<(), quorate::resp::NotTaken<()>>(())
/// ```
#[derive(Clone, Debug, Default)]
pub struct Links(BTreeMap<u64, Decoder>);

/// Why what came over a connection was not taken.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotTaken<E> {
    /// The bytes are no replies.
    #[error("{0}")]
    Protocol(Error),
    /// Whoever takes the replies refused one.
    #[error("{0}")]
    Refused(E),
}

impl Links {
    /// A connection is opened.
    pub fn open(&mut self, link: u64) {
        self.0.insert(link, Decoder::default());
    }

    #[cfg(feature = "sentinel")]
    pub(crate) fn open_if_missing(&mut self, link: u64) {
        self.0.entry(link).or_default();
    }

    /// Returns whether a connection is in the middle of a reply.
    #[cfg(all(feature = "sentinel", feature = "serde"))]
    pub(crate) fn has_unread_bytes(&self) -> bool {
        self.0.values().any(|decoder| !decoder.unread().is_empty())
    }

    /// A connection is closed, and what was left of it is nobody's.
    pub fn close(&mut self, link: u64) {
        self.0.remove(&link);
    }

    /// Hands on every reply that is whole. Of a connection that is not open, a null is handed on in any case: what the machine says of a
    /// link that it does not know is the better error.
    ///
    /// # Errors
    /// [`NotTaken`]; with the first error that `take` returns. What follows that reply stays.
    pub fn feed<E>(
        &mut self,
        link: u64,
        bytes: &[u8],
        mut take: impl FnMut(&Value) -> Result<(), E>,
    ) -> Result<(), NotTaken<E>> {
        let Some(decoder) = self.0.get_mut(&link) else {
            return take(&Value::Null).map_err(NotTaken::Refused);
        };
        decoder.feed(bytes);
        while let Some(view) = decoder.poll().map_err(NotTaken::Protocol)? {
            take(&view.to_value()).map_err(NotTaken::Refused)?;
        }
        Ok(())
    }
}

#[cfg(feature = "serde")]
impl serde::Serialize for Links {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(link, decoder)| (link, decoder.state())))
    }
}

#[cfg(feature = "serde")]
impl<'de> serde::Deserialize<'de> for Links {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let states: BTreeMap<u64, super::State> = serde::Deserialize::deserialize(deserializer)?;
        let decoders = states.into_iter();
        Ok(Self(
            decoders
                .map(|(link, state)| (link, Decoder::from_state(state)))
                .collect(),
        ))
    }
}
