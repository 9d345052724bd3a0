//! Splits a byte stream into messages (`clusterReadHandler`).

use alloc::vec::Vec;

use super::error::BusError;
use super::message::Message;
use super::wire::{HEADER_LENGTH, LIGHT_LENGTH, check_start};

/// An incremental decoder for the bytes of one cluster bus connection.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct BusDecoder {
    buffer: Vec<u8>,
    /// The offset of the next message in `buffer`.
    start: usize,
    limit: u32,
    failed: Option<BusError>,
}

impl Default for BusDecoder {
    /// Creates a decoder for messages of up to 64 MiB.
    fn default() -> Self {
        Self::new(64 << 20)
    }
}

impl BusDecoder {
    /// Creates a decoder for messages of up to `limit` bytes.
    pub fn new(limit: u32) -> Self {
        Self {
            buffer: Vec::new(),
            start: 0,
            limit,
            failed: None,
        }
    }

    /// Appends received bytes to the buffer. Does nothing after a fatal error.
    pub fn feed(&mut self, bytes: &[u8]) {
        if self.failed.is_some() {
            return;
        }
        if self.start > 0 {
            self.buffer.drain(..self.start);
            self.start = 0;
        }
        self.buffer.extend_from_slice(bytes);
    }

    /// Returns the next message, or `None` if more bytes are needed.
    ///
    /// # Errors
    /// [`BusError`]. If it [is fatal](BusError::is_fatal), every later call returns it again. Otherwise the message is
    /// skipped, and the next call continues after it.
    pub fn poll(&mut self) -> Result<Option<Message>, BusError> {
        if let Some(error) = &self.failed {
            return Err(error.clone());
        }
        let bytes = &self.buffer[self.start..];
        // Only a light message may be shorter than the full header, so wait for the type field.
        let is_short = |length: &[u8; 4]| (LIGHT_LENGTH..HEADER_LENGTH as u32).contains(&u32::from_be_bytes(*length));
        let length = bytes.get(4..).and_then(<[u8]>::first_chunk);
        if length.is_none_or(|length| is_short(length) && bytes.len() < LIGHT_LENGTH as usize) {
            return Ok(None);
        }
        let length = match check_start(bytes) {
            Ok(length) if length > self.limit => {
                return self.fail(BusError::TooLong {
                    length,
                    limit: self.limit,
                });
            }
            Ok(length) => length as usize,
            Err(error) => return self.fail(error),
        };
        let Some(message) = bytes.get(..length) else {
            return Ok(None);
        };
        let message = Message::decode(message);
        self.start += length;
        if self.start == self.buffer.len() {
            self.buffer.clear();
            self.start = 0;
        }
        message.map(Some)
    }

    /// Returns the number of buffered bytes that are not decoded yet.
    pub fn buffered(&self) -> usize {
        self.buffer.len() - self.start
    }

    fn fail(&mut self, error: BusError) -> Result<Option<Message>, BusError> {
        self.buffer = Vec::new();
        self.start = 0;
        self.failed = Some(error.clone());
        Err(error)
    }
}
