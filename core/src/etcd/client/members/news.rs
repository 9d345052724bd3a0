//! Reports the members that fail and take over. A search probes each many times, but an outage gets few events.

use alloc::collections::BTreeSet;

use super::NO_RESPONSE;
use crate::etcd::client::{ClusterClient, Event, EventKind, Level};

/// What the events have said so far.
#[derive(Clone, Debug, Default)]
pub(super) struct News {
    /// The member that has last been reported to work, and whether its loss has been reported since.
    in_use: Option<usize>,
    is_lost: bool,
    /// The endpoints whose failure has been reported, and that have not worked since.
    failing: BTreeSet<u32>,
}

impl ClusterClient {
    pub(crate) fn report_member(&mut self, kind: EventKind, member: usize, cause: Option<&str>) {
        self.reports.emit(Event::new(kind, self.endpoint_of(member), cause));
    }

    /// Call this when a member has failed a check, and no other protocol is left to try.
    pub(super) fn report_failure(&mut self, member: usize, cause: &str) {
        let endpoint = self.members.route(member).endpoint;
        let in_use = self.members.news.in_use.filter(|_| !self.members.news.is_lost);
        self.reports.stats.failed_checks += 1;
        // Another route to the endpoint in use may lead to another member.
        if in_use.is_some_and(|in_use| in_use != member && self.members.route(in_use).endpoint == endpoint) {
            return;
        }
        let is_new = self.members.news.failing.insert(endpoint);
        if in_use == Some(member) {
            self.members.news.is_lost = true;
            self.report_member(EventKind::MemberLost, member, Some(cause));
        } else if is_new {
            self.report_member(EventKind::ConnectFailed, member, Some(cause));
        }
    }

    /// Call this when the current member has passed a check.
    pub(super) fn report_success(&mut self) {
        let (member, count) = (self.members.current, self.members.count);
        let endpoint = self.members.route(member).endpoint;
        // A frozen member is replaced before its check fails.
        if let Some(earlier) = self
            .members
            .news
            .in_use
            .filter(|earlier| earlier % count != member % count)
            && !self.members.news.is_lost
            && self.members.route(earlier).is_grpc == self.members.route(member).is_grpc
        {
            self.report_failure(earlier, NO_RESPONSE);
        }
        let news = &mut self.members.news;
        let was_lost = core::mem::take(&mut news.is_lost);
        let had_failed = news.failing.remove(&endpoint);
        match news.in_use.replace(member) {
            Some(earlier) if self.members.route(earlier).endpoint != endpoint => {
                self.reports.stats.failovers += 1;
                self.report_member(EventKind::Failover, member, None);
            }
            _ if was_lost || had_failed => self.report_member(EventKind::Connect, member, None),
            Some(_) => {}
            None => self.reports.emit(Event {
                level: Level::Debug,
                ..Event::new(EventKind::Connect, self.endpoint_of(member), None)
            }),
        }
    }
}
