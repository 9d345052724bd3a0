//! The wire format of protocol buffers, which Raft's messages and etcd's gRPC API share.

use alloc::vec::Vec;

/// An error in decoding the Raft wire format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, thiserror::Error)]
#[error("at byte {offset}: expected {expected}")]
pub struct WireError {
    /// The byte offset of the error, from the start of the message or of the nested message that contains it.
    pub offset: usize,
    /// A description of the data expected at that offset.
    pub expected: &'static str,
}

impl WireError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        "invalid_wire"
    }
}

#[cfg(feature = "grpc")]
const START_GROUP: u8 = 3;
#[cfg(feature = "grpc")]
const END_GROUP: u8 = 4;
#[cfg(feature = "grpc")]
const MAX_GROUP_DEPTH: usize = 100;

/// A decoded field: its field number, and its value.
#[derive(Clone, Copy)]
pub(crate) enum Field<'a> {
    Number(u64, u64),
    Bytes(u64, &'a [u8]),
    /// A value of 4 or 8 bytes, or a group. No known field has these.
    #[cfg_attr(not(feature = "grpc"), expect(dead_code, reason = "only gRPC checks its number"))]
    Skipped(u64),
}

impl Field<'_> {
    #[cfg(feature = "grpc")]
    pub(crate) fn number(self) -> u64 {
        match self {
            Self::Number(number, _) | Self::Bytes(number, _) | Self::Skipped(number) => number,
        }
    }
}

pub(crate) struct Reader<'a> {
    bytes: &'a [u8],
    pub(crate) at: usize,
    /// The offsets of the last field's tag and of its value.
    pub(crate) field_at: usize,
    pub(crate) value_at: usize,
}

impl<'a> Reader<'a> {
    pub(crate) fn new(bytes: &'a [u8]) -> Self {
        Self {
            bytes,
            at: 0,
            field_at: 0,
            value_at: 0,
        }
    }

    pub(crate) fn error(&self, expected: &'static str) -> WireError {
        WireError {
            offset: self.at,
            expected,
        }
    }

    pub(crate) fn varint(&mut self) -> Result<u64, WireError> {
        let mut value = 0u64;
        for shift in (0..70).step_by(7) {
            let byte = *self.bytes.get(self.at).ok_or(self.error("a complete varint"))?;
            if shift == 63 && byte > 1 {
                return Err(self.error("a 64-bit varint"));
            }
            self.at += 1;
            value |= u64::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                return Ok(value);
            }
        }
        Err(self.error("a 64-bit varint"))
    }

    fn take(&mut self, len: u64) -> Result<&'a [u8], WireError> {
        let end = usize::try_from(len).ok().and_then(|len| self.at.checked_add(len));
        let bytes = end
            .and_then(|end| self.bytes.get(self.at..end))
            .ok_or(self.error("as many bytes as declared"))?;
        self.at += bytes.len();
        Ok(bytes)
    }

    /// Returns the next field, or `None` at the end.
    #[inline]
    pub(crate) fn field(&mut self) -> Result<Option<Field<'a>>, WireError> {
        if self.at >= self.bytes.len() {
            return Ok(None);
        }
        self.field_at = self.at;
        let tag = self.varint()?;
        let number = tag >> 3;
        self.value_at = self.at;
        Ok(Some(match tag & 7 {
            0 => Field::Number(number, self.varint()?),
            2 => {
                let len = self.varint()?;
                self.value_at = self.at;
                Field::Bytes(number, self.take(len)?)
            }
            wire_type @ (1 | 5) => {
                self.take(if wire_type == 1 { 8 } else { 4 })?;
                Field::Skipped(number)
            }
            _ => return Err(self.error("a known wire type")),
        }))
    }

    /// Like [`field`](Self::field), but also accepts a group of proto2, as etcd does.
    #[cfg(feature = "grpc")]
    #[inline]
    pub(crate) fn field_or_group(&mut self) -> Result<Option<Field<'a>>, WireError> {
        match self.next_wire_type() {
            Some(START_GROUP) => self.skip_group().map(Some),
            _ => self.field(),
        }
    }

    #[cfg(feature = "grpc")]
    fn next_wire_type(&self) -> Option<u8> {
        self.bytes.get(self.at).map(|first| first & 7)
    }

    #[cfg(feature = "grpc")]
    #[cold]
    fn skip_group(&mut self) -> Result<Field<'a>, WireError> {
        let mut open = Vec::new();
        loop {
            let number = match self.next_wire_type() {
                Some(START_GROUP) if open.len() < MAX_GROUP_DEPTH => {
                    let number = self.varint()? >> 3;
                    open.push(number);
                    number
                }
                Some(START_GROUP) => return Err(self.error("at most 100 nested groups")),
                Some(END_GROUP) => {
                    let number = self.varint()? >> 3;
                    if open.pop() != Some(number) {
                        return Err(self.error("the end of the innermost group"));
                    }
                    number
                }
                _ => self.field()?.ok_or(self.error("the end of a group"))?.number(),
            };
            if number == 0 {
                return Err(self.error("a field number above 0"));
            }
            if open.is_empty() {
                return Ok(Field::Skipped(number));
            }
        }
    }
}

#[inline]
pub(crate) fn write_varint(out: &mut Vec<u8>, mut value: u64) {
    while value >= 0x80 {
        out.push(value as u8 | 0x80);
        value >>= 7;
    }
    out.push(value as u8);
}
