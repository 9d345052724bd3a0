//! The server of etcd's JSON gateway, in front of a store or as a proxy.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use quorate::revision::gateway::{Gateway, Output};
use quorate::revision::proxy;
use wasm_bindgen::prelude::*;

use crate::exchange;

#[wasm_bindgen]
pub struct RawGateway {
    gateway: Gateway,
    /// The connection that the last output refers to.
    pub link: u32,
    pub member: u32,
}

fn raw(gateway: Gateway) -> RawGateway {
    RawGateway {
        gateway,
        link: 0,
        member: 0,
    }
}

/// Creates a gateway for the store whose saved state is in the inbox.
#[wasm_bindgen]
pub fn gateway_of_store(len: usize, url: &str) -> Option<RawGateway> {
    Some(raw(Gateway::of_store(crate::saved::read(len)?, url)))
}

/// `member_urls` has one URL on each line.
#[wasm_bindgen]
pub fn gateway_of_proxy_at(url: &str, member_urls: &str, timeout_ms: f64, cache_ms: f64) -> RawGateway {
    let member_urls: Vec<String> = member_urls.lines().map(Into::into).collect();
    let proxy = proxy(member_urls.len() as u32, timeout_ms, cache_ms);
    raw(Gateway::of_proxy_at(proxy, url, member_urls))
}

fn proxy(members: u32, timeout_ms: f64, cache_ms: f64) -> proxy::Proxy {
    let mut config = proxy::Config::new(members);
    (config.timeout_ms, config.cache_ms) = (timeout_ms as u64, cache_ms as u64);
    proxy::Proxy::new(config)
}

#[wasm_bindgen]
impl RawGateway {
    pub fn allow(&mut self, name: &str) {
        self.gateway.allow(name);
    }

    pub fn accept(&mut self) -> u32 {
        self.gateway.accept()
    }

    pub fn connected(&mut self, link: u32) {
        self.gateway.connected(link);
    }

    pub fn received(&mut self, link: u32, len: usize, now: f64) {
        exchange::read(len, |bytes| self.gateway.received(link, bytes, now as u64));
    }

    pub fn closed(&mut self, link: u32, now: f64) {
        self.gateway.closed(link, now as u64);
    }

    pub fn tick(&mut self, now: f64) {
        self.gateway.tick(now as u64);
    }

    pub fn next_tick_ms(&self) -> Option<f64> {
        self.gateway.next_tick_ms().map(|at| at as f64)
    }

    /// Returns the kind of the next output: 0 for none, 1 for `Connect`, 2 for `Send` (with its bytes in the outbox),
    /// or 3 for `Close`.
    pub fn poll(&mut self) -> u8 {
        let kind;
        (kind, self.link, self.member) = match self.gateway.poll() {
            None => (0, 0, 0),
            Some(Output::Connect { link, member }) => (1, link, member),
            Some(Output::Send { link, bytes }) => {
                exchange::set_outbox(bytes);
                (2, link, 0)
            }
            Some(Output::Close { link }) => (3, link, 0),
        };
        kind
    }
}
