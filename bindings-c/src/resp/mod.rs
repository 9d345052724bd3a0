//! RESP, the Redis protocol: decoding and encoding of replies, commands and requests. The files mirror the core's.

pub mod command;
pub mod decoder;
pub mod encoder;
pub mod limits;
pub mod reply;
pub mod request;
pub mod tape;
pub mod value;
