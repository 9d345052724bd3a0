//! Serialization of a node's complete state. Each type lists its field order in a `saved!` call next to its definition.
//!
//! The same traversal produces [`Node::state`](crate::raft::Node::state) and [`Node::state_hash`](crate::raft::Node::state_hash),
//! so the hash covers exactly the saved state. Numbers are varints, lists and byte strings are length-prefixed, and
//! nothing depends on the platform.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;

use super::state::Raft;
use crate::added::Discarded;
use crate::hash::StateHasher;
use crate::raft::error::Error;
use crate::raft::message::{Data, Snapshot};
use crate::random::Random;

/// The version of a state whose later fields all have their default value. It ends before them.
const VERSION: u8 = 1;

/// The version of a state that ends with its [later fields](Machine::save_later).
const VERSION_WITH_LATER_FIELDS: u8 = 2;

/// The version of a state that ends with its later fields, and then [`Raft::wait`].
const VERSION_WITH_WAIT: u8 = 3;

/// The length of the trailing checksum in bytes.
const HASH: usize = 8;

/// The maximum nesting depth of lists. Only messages are recursive, and a node stores no nested ones.
const MAX_DEPTH: u32 = 16;

/// The destination of serialized bytes: a buffer or a hasher.
pub(crate) trait Sink {
    fn bytes(&mut self, bytes: &[u8]);

    fn number(&mut self, mut value: u64) {
        while value >= 0x80 {
            self.bytes(&[value as u8 | 0x80]);
            value >>= 7;
        }
        self.bytes(&[value as u8]);
    }
}

impl Sink for Vec<u8> {
    fn bytes(&mut self, bytes: &[u8]) {
        self.extend_from_slice(bytes);
    }
}

impl Sink for StateHasher {
    fn bytes(&mut self, bytes: &[u8]) {
        self.raw(bytes);
    }
}

/// A cursor over the bytes of a saved state.
pub(crate) struct Source<'a> {
    bytes: &'a [u8],
    at: usize,
    depth: u32,
}

impl<'a> Source<'a> {
    pub(crate) fn error<T>(&self, expected: &'static str) -> Result<T, Error> {
        Err(Error::State {
            offset: self.at,
            expected,
        })
    }

    pub(crate) fn number(&mut self) -> Result<u64, Error> {
        let mut value = 0;
        for shift in (0..64).step_by(7) {
            let Some(&byte) = self.bytes.get(self.at) else {
                return self.error("a complete varint");
            };
            // The tenth byte holds one bit, and a trailing zero byte would be a non-minimal encoding.
            if shift == 63 && byte > 1 || shift > 0 && byte == 0 {
                return self.error("a 64-bit varint");
            }
            self.at += 1;
            value |= u64::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                break;
            }
        }
        Ok(value)
    }

    fn take(&mut self) -> Result<&'a [u8], Error> {
        let length = self.number()?;
        let end = usize::try_from(length)
            .ok()
            .and_then(|length| self.at.checked_add(length));
        match end.and_then(|end| self.bytes.get(self.at..end)) {
            Some(bytes) => {
                self.at += bytes.len();
                Ok(bytes)
            }
            None => self.error("as many bytes as declared"),
        }
    }
}

/// A value that can be serialized as part of a saved state.
pub(crate) trait Saved: Sized {
    fn save(&self, to: &mut impl Sink);
    fn load(from: &mut Source<'_>) -> Result<Self, Error>;
}

/// Declares the order of a struct's fields, or the number of each enum variant. Omitting one is a compile error.
/// Changing either requires a new [`VERSION`]. `later` lists the fields that version 1 lacks; their default values must
/// be saved as zeros.
macro_rules! saved {
    (struct $name:ident { $($field:ident),+ $(,)? } $(later { $($later:ident),+ })? $(last { $last:ident })?) => {
        impl $crate::raft::node::saved::Saved for $name {
            fn save(&self, to: &mut impl $crate::raft::node::saved::Sink) {
                let Self { $($field),+ $($(, $later: _)+)? $(, $last: _)? } = self;
                $($field.save(to);)+
            }

            fn load(from: &mut $crate::raft::node::saved::Source<'_>) -> Result<Self, $crate::raft::Error> {
                Ok(Self { $($field: $crate::raft::node::saved::Saved::load(from)?),+ $($(, $later: Default::default())+)? $(, $last: Default::default())? })
            }
        }

        $(impl $name {
            pub(crate) fn save_later_fields(&self, to: &mut alloc::vec::Vec<u8>) {
                $($crate::raft::node::saved::Saved::save(&self.$later, to);)+
            }

            pub(crate) fn load_later_fields(&mut self, from: &mut $crate::raft::node::saved::Source<'_>) -> Result<(), $crate::raft::Error> {
                $(self.$later = $crate::raft::node::saved::Saved::load(from)?;)+
                Ok(())
            }
        })?
    };
    (enum $name:ident {
        $($number:literal => $variant:ident $({ $($field:ident),+ })? $(( $($part:ident),+ ))?),+ $(,)?
    }) => {
        impl $crate::raft::node::saved::Saved for $name {
            fn save(&self, to: &mut impl $crate::raft::node::saved::Sink) {
                match self {
                    $(Self::$variant $({ $($field),+ })? $(( $($part),+ ))? => {
                        to.number($number);
                        $($($field.save(to);)+)?
                        $($($part.save(to);)+)?
                    })+
                }
            }

            fn load(from: &mut $crate::raft::node::saved::Source<'_>) -> Result<Self, $crate::raft::Error> {
                Ok(match from.number()? {
                    $($number => {
                        $($(let $field = $crate::raft::node::saved::Saved::load(from)?;)+)?
                        $($(let $part = $crate::raft::node::saved::Saved::load(from)?;)+)?
                        Self::$variant $({ $($field),+ })? $(( $($part),+ ))?
                    })+
                    _ => return from.error(concat!("a known ", stringify!($name))),
                })
            }
        }
    };
    (numbered $name:ident) => {
        impl $crate::raft::node::saved::Saved for $name {
            fn save(&self, to: &mut impl $crate::raft::node::saved::Sink) {
                to.number(u64::from(self.number()));
            }

            fn load(from: &mut $crate::raft::node::saved::Source<'_>) -> Result<Self, $crate::raft::Error> {
                match Self::from_number(from.number()?) {
                    Some(value) => Ok(value),
                    None => from.error(concat!("a known ", stringify!($name))),
                }
            }
        }
    };
}
pub(crate) use saved;

// ---- primitives and containers

impl Saved for u8 {
    fn save(&self, to: &mut impl Sink) {
        to.bytes(&[*self]);
    }

    fn load(from: &mut Source<'_>) -> Result<Self, Error> {
        let Some(&byte) = from.bytes.get(from.at) else {
            return from.error("another byte");
        };
        from.at += 1;
        Ok(byte)
    }
}

impl Saved for u64 {
    fn save(&self, to: &mut impl Sink) {
        to.number(*self);
    }

    fn load(from: &mut Source<'_>) -> Result<Self, Error> {
        from.number()
    }
}

impl Saved for i64 {
    fn save(&self, to: &mut impl Sink) {
        to.number(*self as u64);
    }

    fn load(from: &mut Source<'_>) -> Result<Self, Error> {
        Ok(from.number()? as i64)
    }
}

impl Saved for usize {
    fn save(&self, to: &mut impl Sink) {
        to.number(*self as u64);
    }

    fn load(from: &mut Source<'_>) -> Result<Self, Error> {
        usize::try_from(from.number()?).or_else(|_| from.error("a number that fits in usize"))
    }
}

impl Saved for bool {
    fn save(&self, to: &mut impl Sink) {
        to.number(u64::from(*self));
    }

    fn load(from: &mut Source<'_>) -> Result<Self, Error> {
        match from.number()? {
            0 => Ok(false),
            1 => Ok(true),
            _ => from.error("0 or 1"),
        }
    }
}

impl Saved for Data {
    fn save(&self, to: &mut impl Sink) {
        to.number(self.len() as u64);
        to.bytes(self);
    }

    fn load(from: &mut Source<'_>) -> Result<Self, Error> {
        Ok(from.take()?.into())
    }
}

impl Saved for Random {
    fn save(&self, to: &mut impl Sink) {
        to.number(self.state());
    }

    fn load(from: &mut Source<'_>) -> Result<Self, Error> {
        from.number().map(Self::new)
    }
}

impl Saved for Discarded {
    fn save(&self, to: &mut impl Sink) {
        false.save(to);
    }

    fn load(from: &mut Source<'_>) -> Result<Self, Error> {
        bool::load(from).map(|_| Self)
    }
}

impl<T: Saved> Saved for Option<T> {
    fn save(&self, to: &mut impl Sink) {
        self.is_some().save(to);
        if let Some(value) = self {
            value.save(to);
        }
    }

    fn load(from: &mut Source<'_>) -> Result<Self, Error> {
        Ok(match bool::load(from)? {
            true => Some(T::load(from)?),
            false => None,
        })
    }
}

impl Saved for Box<Snapshot> {
    fn save(&self, to: &mut impl Sink) {
        (**self).save(to);
    }

    fn load(from: &mut Source<'_>) -> Result<Self, Error> {
        Snapshot::load(from).map(Self::new)
    }
}

impl<A: Saved, B: Saved> Saved for (A, B) {
    fn save(&self, to: &mut impl Sink) {
        self.0.save(to);
        self.1.save(to);
    }

    fn load(from: &mut Source<'_>) -> Result<Self, Error> {
        Ok((A::load(from)?, B::load(from)?))
    }
}

fn save_list<'a, T: Saved + 'a>(values: impl ExactSizeIterator<Item = &'a T>, to: &mut impl Sink) {
    to.number(values.len() as u64);
    for value in values {
        value.save(to);
    }
}

/// Each value takes at least one byte, so a forged length fails at the end of the input.
fn load_list<T: Saved, L: Default + Extend<T>>(from: &mut Source<'_>) -> Result<L, Error> {
    if from.depth == MAX_DEPTH {
        return from.error("at most 16 nested lists");
    }
    from.depth += 1;
    let mut list = L::default();
    for _ in 0..from.number()? {
        list.extend([T::load(from)?]);
    }
    from.depth -= 1;
    Ok(list)
}

impl<T: Saved> Saved for Vec<T> {
    fn save(&self, to: &mut impl Sink) {
        save_list(self.iter(), to);
    }

    fn load(from: &mut Source<'_>) -> Result<Self, Error> {
        load_list(from)
    }
}

impl<T: Saved> Saved for VecDeque<T> {
    fn save(&self, to: &mut impl Sink) {
        save_list(self.iter(), to);
    }

    fn load(from: &mut Source<'_>) -> Result<Self, Error> {
        load_list(from)
    }
}

impl<K: Saved + Ord, V: Saved> Saved for BTreeMap<K, V> {
    fn save(&self, to: &mut impl Sink) {
        to.number(self.len() as u64);
        for (key, value) in self {
            key.save(to);
            value.save(to);
        }
    }

    fn load(from: &mut Source<'_>) -> Result<Self, Error> {
        load_list::<(K, V), _>(from)
    }
}

// ---- complete states

/// A top-level state, with a header, a checksum and a check of its invariants.
pub(crate) trait Machine: Saved {
    /// The first byte of the state, which identifies the type of machine.
    const KIND: u8;

    /// Returns whether the machine's invariants hold.
    fn is_valid(&self) -> bool;

    /// Saves the fields that version 1 lacks.
    fn save_later(&self, to: &mut Vec<u8>);

    fn load_later(&mut self, from: &mut Source<'_>) -> Result<(), Error>;

    fn raft(&self) -> &Raft;

    fn raft_mut(&mut self) -> &mut Raft;

    /// Saves the kind, the oldest version that can hold the state, and the fields.
    fn save_versioned(&self, to: &mut impl Sink) {
        let mut later = Vec::new();
        self.save_later(&mut later);
        let version = match self.raft().wait.ticks {
            0 if later.iter().all(|&byte| byte == 0) => VERSION,
            0 => VERSION_WITH_LATER_FIELDS,
            _ => VERSION_WITH_WAIT,
        };
        to.bytes(&[Self::KIND, version]);
        self.save(to);
        if version >= VERSION_WITH_LATER_FIELDS {
            to.bytes(&later);
        }
        if version >= VERSION_WITH_WAIT {
            self.raft().wait.save(to);
        }
    }

    fn hash(&self) -> u64 {
        let mut hasher = StateHasher::new();
        self.save_versioned(&mut hasher);
        hasher.finish()
    }

    /// Returns the serialized state, followed by its checksum.
    fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        self.save_versioned(&mut bytes);
        let hash = hash_of(&bytes);
        bytes.extend_from_slice(&hash);
        bytes
    }

    fn from_bytes(bytes: &[u8]) -> Result<Self, Error> {
        let mut from = Source { bytes, at: 0, depth: 0 };
        if bytes.first() != Some(&Self::KIND) {
            return from.error("the state of this node type");
        }
        let Some(&version @ VERSION..=VERSION_WITH_WAIT) = bytes.get(1) else {
            from.at = 1;
            return from.error("a supported version");
        };
        let end = bytes.len().saturating_sub(HASH);
        if bytes[end..] != hash_of(&bytes[..end]) {
            from.at = end;
            return from.error("a matching checksum");
        }
        from.at = 2;
        from.bytes = &bytes[..end];
        let mut machine = Self::load(&mut from)?;
        if version >= VERSION_WITH_LATER_FIELDS {
            machine.load_later(&mut from)?;
        }
        if version >= VERSION_WITH_WAIT {
            machine.raft_mut().wait = Saved::load(&mut from)?;
        }
        if from.at != end {
            return from.error("the end of the state");
        }
        match machine.is_valid() {
            true => Ok(machine),
            false => from.error("a consistent node state"),
        }
    }
}

fn hash_of(bytes: &[u8]) -> [u8; HASH] {
    let mut hasher = StateHasher::new();
    hasher.raw(bytes);
    hasher.finish().to_le_bytes()
}

/// Serde support: hexadecimal text in human-readable formats, and bytes in others.
#[cfg(feature = "serde")]
pub(crate) mod as_serde {
    use alloc::string::String;
    use alloc::vec::Vec;
    use core::fmt::{self, Write};
    use core::marker::PhantomData;

    use serde::de::{Deserializer, Error, SeqAccess, Visitor};
    use serde::ser::Serializer;

    use super::Machine;

    pub(in crate::raft) fn serialize<M: Machine, S: Serializer>(machine: &M, to: S) -> Result<S::Ok, S::Error> {
        let bytes = machine.to_bytes();
        if !to.is_human_readable() {
            return to.serialize_bytes(&bytes);
        }
        let mut text = String::with_capacity(2 * bytes.len());
        for byte in bytes {
            let _ = write!(text, "{byte:02x}");
        }
        to.serialize_str(&text)
    }

    pub(in crate::raft) fn deserialize<'de, M: Machine, D: Deserializer<'de>>(from: D) -> Result<M, D::Error> {
        match from.is_human_readable() {
            true => from.deserialize_str(StateVisitor(PhantomData)),
            false => from.deserialize_bytes(StateVisitor(PhantomData)),
        }
    }

    struct StateVisitor<M>(PhantomData<M>);

    impl<'de, M: Machine> Visitor<'de> for StateVisitor<M> {
        type Value = M;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("the state of a node, as bytes or as hexadecimal digits")
        }

        fn visit_bytes<E: Error>(self, bytes: &[u8]) -> Result<M, E> {
            M::from_bytes(bytes).map_err(E::custom)
        }

        fn visit_str<E: Error>(self, text: &str) -> Result<M, E> {
            let digit = |byte: u8| char::from(byte).to_digit(16);
            let byte = |pair: &[u8]| match *pair {
                [high, low] => Some((digit(high)? << 4 | digit(low)?) as u8),
                _ => None,
            };
            let bytes: Option<Vec<u8>> = text.as_bytes().chunks(2).map(byte).collect();
            match bytes {
                Some(bytes) => self.visit_bytes(&bytes),
                None => Err(E::custom("expected pairs of hex digits")),
            }
        }

        fn visit_seq<A: SeqAccess<'de>>(self, mut seq: A) -> Result<M, A::Error> {
            let mut bytes = Vec::new();
            while let Some(byte) = seq.next_element()? {
                bytes.push(byte);
            }
            self.visit_bytes(&bytes)
        }
    }
}
