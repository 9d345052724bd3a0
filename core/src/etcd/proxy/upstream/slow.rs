//! Tells a slow request from a failed member: while a request waits, its member is checked on another connection.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::{Link, LinkId, MEMBER_LIST, Output, Sockets, Upstream, http};
use crate::etcd::api::{Ask, Request, StreamId};

const CHECKS_PER_TIMEOUT: u64 = 4;
/// The longest wait, in timeouts. A request's own connection may be dead although its member is healthy.
const MAX_TIMEOUTS: u64 = 12;

impl Link {
    /// Returns the stream of a request that has been sent, until its response begins. Watches and keep-alives must not
    /// wait.
    fn waiting_stream(&self) -> Option<StreamId> {
        match self.carries.as_ref()? {
            (_, Ask::Watch(_) | Ask::Call(Request::LeaseKeepAlive(_))) => None,
            (stream, _) => (self.unsent.is_none() && self.head.status == 0).then_some(*stream),
        }
    }
}

impl Upstream {
    pub(crate) fn next_tick_ms(&self) -> Option<u64> {
        Some(self.proxy.next_tick_ms()?.min(self.next_check.unwrap_or(u64::MAX)))
    }

    pub(super) fn schedule_check(&mut self) {
        let (now, timeout) = self.proxy.now_and_timeout();
        self.next_check
            .get_or_insert(now.saturating_add((timeout / CHECKS_PER_TIMEOUT).max(1)));
    }

    pub(crate) fn check_slow_members(&mut self, sockets: &mut Sockets) {
        let (now, timeout) = self.proxy.now_and_timeout();
        if self.next_check.take_if(|due| *due <= now).is_none() {
            return;
        }
        self.links.retain(|id, link| {
            let has_failed = link.is_check && now - link.sent_at >= timeout;
            sockets
                .outputs
                .extend(has_failed.then_some(Output::Close { link: *id }));
            !has_failed
        });
        let waiting = self.links.values().filter(|link| link.waiting_stream().is_some());
        let slow = waiting.filter(|link| now - link.sent_at >= timeout / CHECKS_PER_TIMEOUT);
        for member in BTreeSet::from_iter(slow.map(|link| link.member)) {
            // The member list needs no database, which a defragmentation locks. A chunked request requires a leader.
            let head = http::request(self.url_of(member), MEMBER_LIST, "", None);
            let unsent = Some([head, http::chunk("{}"), Vec::from(b"0\r\n\r\n")].concat());
            let check = Link {
                member,
                unsent,
                sent_at: now,
                is_check: true,
                ..Link::default()
            };
            self.links.insert(sockets.connect(member), check);
        }
        if self
            .links
            .values()
            .any(|link| link.is_check || link.waiting_stream().is_some())
        {
            self.schedule_check();
        }
    }

    /// Handles the status of a check's response. A member that asks for a token is healthy too.
    pub(super) fn checked(&mut self, id: LinkId, status: u16, now: u64) {
        let Some(check) = self.links.remove(&id) else {
            return;
        };
        if status >= 500 {
            return;
        }
        let (_, timeout) = self.proxy.now_and_timeout();
        for link in self.links.values().filter(|link| link.member == check.member) {
            let Some(stream) = link.waiting_stream() else { continue };
            let waited = now.saturating_sub(link.sent_at);
            if waited <= timeout.saturating_mul(MAX_TIMEOUTS - 1) {
                self.proxy.receiving(stream, now);
            }
            // New requests need not queue at a busy member.
            if waited >= timeout {
                self.proxy.fail_over(stream);
            }
        }
    }
}
