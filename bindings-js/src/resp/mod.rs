//! The RESP codec: decoders whose results JavaScript reads in place, and an encoder that replays batches of calls.

pub mod decoder;
pub mod encoder;
pub mod request;
mod text;
