//! Decoding errors.

/// An error in decoding a cluster bus message.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum BusError {
    /// The message does not begin with `RCmb`. A server closes the connection.
    #[error("expected the signature RCmb at byte 0, found {0:02x?}")]
    Signature([u8; 4]),
    /// The declared message length is less than the header's length. A server closes the connection.
    #[error("expected a length of at least 2256 at byte 4, found {0}")]
    Length(u32),
    /// The message exceeds the decoder's size limit.
    #[error("message of {length} bytes exceeds the limit of {limit}")]
    TooLong {
        /// The declared message length, in bytes.
        length: u32,
        /// The decoder's limit, in bytes.
        limit: u32,
    },
    /// The input is shorter or longer than the declared message length.
    #[error("expected {expected} bytes, found {found}")]
    Truncated {
        /// The declared message length in bytes, or the header's length if the header is incomplete.
        expected: u64,
        /// The length of the input, in bytes.
        found: u64,
    },
    /// The protocol version is not 1. A server skips the message.
    #[error("expected version 1 at byte 8, found {0}")]
    Version(u16),
    /// The message type is unknown. A server skips the message.
    #[error("expected a message type from 0 to 10 at byte 12, found {0}")]
    Kind(u16),
    /// The declared message length differs from the total length of its fields. A server skips the message.
    #[error("message fields total {expected} bytes, but its length is {found}")]
    Parts {
        /// The total length of the fields, in bytes.
        expected: u64,
        /// The declared message length, in bytes.
        found: u64,
    },
    /// An extension is shorter than its own header, or its length is not a multiple of 8. A server skips the message.
    #[error("extension length must be a positive multiple of 8, found {0}")]
    Extension(u32),
}

impl BusError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Signature(_) => "bad_signature",
            Self::Length(_) => "bad_length",
            Self::TooLong { .. } => "message_too_long",
            Self::Truncated { .. } => "truncated",
            Self::Version(_) => "unsupported_version",
            Self::Kind(_) => "unknown_kind",
            Self::Parts { .. } => "length_mismatch",
            Self::Extension(_) => "bad_extension",
        }
    }

    /// Returns whether the rest of the stream is unreadable too, so that the connection must be closed.
    pub fn is_fatal(&self) -> bool {
        matches!(self, Self::Signature(_) | Self::Length(_) | Self::TooLong { .. })
    }
}
