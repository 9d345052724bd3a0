//! `quorate.resp`: the RESP codec.

mod build;
mod cache;
mod classes;
pub(crate) mod command;
pub(crate) mod decoder;
pub(crate) mod encoder;
pub(crate) mod hiredis;
mod number;
pub(crate) mod request;
mod tail;
mod text;
pub(crate) mod value;
