//! Reassembly of complete replies from several connections.

use alloc::collections::BTreeMap;

use super::decoder::Decoder;
use super::error::Error;
use super::value::Value;

/// One decoder per open connection, keyed by the machine's link ID. For drivers of machines that take complete replies,
/// such as those of [`sentinel`](crate::sentinel).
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

/// The reason why data from a connection was not processed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotTaken<E> {
    /// The bytes are not valid RESP, or exceed a limit.
    #[error("{0}")]
    Protocol(Error),
    /// The callback rejected a reply.
    #[error("{0}")]
    Refused(E),
}

impl Links {
    /// Call this when a connection is opened. It starts a new decoder for `link`.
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

    /// Call this when a connection is closed. It discards any incomplete reply.
    pub fn close(&mut self, link: u64) {
        self.0.remove(&link);
    }

    /// Decodes `bytes` and passes each complete reply to `take`. If `link` is not open, it passes a null instead,
    /// because the machine's own error for an unknown link is more useful.
    ///
    /// # Errors
    /// [`NotTaken`] for invalid input, or with the first error that `take` returns. Input after that reply stays
    /// buffered.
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
