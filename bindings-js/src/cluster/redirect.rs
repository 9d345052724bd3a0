//! Redirection errors, such as `MOVED` and `ASK`.

use quorate::cluster::Redirect;
use wasm_bindgen::prelude::wasm_bindgen;

use super::map::write_json;
use crate::exchange;

/// Parses the error reply in the inbox, and writes the redirect, or null, to the outbox.
#[wasm_bindgen]
pub fn parse_redirect(len: usize) {
    write_json(&exchange::read(len, Redirect::parse));
}
