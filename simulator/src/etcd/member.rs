//! An etcd member: connects its Raft node, its store and its clients.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::vec::Vec;

use quorate::raft::Role;
use quorate::revision::{
    Ask, CompactionRequest, Error, LeaseRevokeRequest, Output, Request, ResponseHeader, WatchCreateRequest,
    WatchResponse,
};

#[cfg(feature = "broken-rules")]
use super::config::BrokenRevision as Broken;
use super::config::RevisionConfig;
use super::delays::{Call, Delays};
use super::keys::{Keys, send};
use super::owner;
use super::payload::{Body, Payload};
use crate::base::config::Config;
use crate::base::event::{What, details};
use crate::base::network::{Address, GUESTS};
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::raft::RaftMachine;
use crate::raft::config::Reads;
use crate::scene::effects::Effects;

/// The number of election timeouts without a leader after which a member cancels `hasleader` watches
/// (`maxNoLeaderCnt`), because it receives no changes.
const MAX_LEADERLESS_TIMEOUTS: u64 = 3;

/// The client of a watch stream.
#[derive(Clone, Copy, Debug)]
struct Watcher {
    client: Address,
    hasleader: bool,
}

#[derive(Clone, Debug)]
pub(super) struct Member {
    config: RevisionConfig,
    /// The time by which a new leader extends each lease, since there may have been no leader to renew it for that
    /// long.
    extra_ms: u64,
    /// The watchers, by stream.
    streams: BTreeMap<u64, Watcher>,
    /// The term in which this member is the leader, or 0.
    leader_term: u64,
    /// The known leader, or 0.
    lead: u64,
    /// The reads that await a quorum: each request number, and whether the request needs the leader's lease clock.
    reads: Vec<(u64, bool)>,
    delays: Delays,
    /// The number of requests received.
    pub(super) calls: u64,
    /// The number of consecutive ticks without a leader.
    leaderless: u64,
    /// The time of the next compaction, if this member is the leader.
    next_compaction: Time,
    /// The number of watch responses with events so far.
    #[cfg(feature = "broken-rules")]
    sent_responses: u64,
}

impl Member {
    pub(super) fn new(node: u64, config: &Config, settings: &RevisionConfig) -> Self {
        Self {
            config: settings.clone(),
            extra_ms: 2 * settings.raft.election_ticks * config.tick / MILLISECOND,
            streams: BTreeMap::new(),
            leader_term: 0,
            lead: 0,
            reads: Vec::new(),
            delays: Delays::new(node, config),
            leaderless: 0,
            calls: 0,
            next_compaction: 0,
            #[cfg(feature = "broken-rules")]
            sent_responses: 0,
        }
    }

    #[cfg(feature = "broken-rules")]
    fn is_broken(&self, rule: Broken) -> bool {
        self.config.broken.contains(&rule)
    }

    #[cfg(feature = "all-kinds")]
    pub(super) fn holds_requests(&self) -> bool {
        self.config.refusals
    }

    pub(super) fn watches(&self) -> usize {
        self.streams.len()
    }

    /// Discards the volatile state. Clients notice the crash when they next send.
    pub(super) fn crash(&mut self) {
        self.streams.clear();
        self.reads.clear();
        self.delays.crash();
        self.leader_term = 0;
        self.lead = 0;
        self.leaderless = 0;
    }

    pub(super) fn tick(&mut self, raft: &mut RaftMachine<Keys>, now: Time, effects: &mut Effects) {
        raft.state_mut().now = now / MILLISECOND;
        raft.tick(effects);
        raft.state_mut().store.tick(now / MILLISECOND);
        let lead = raft.node().map_or(0, |node| node.soft_state().lead);
        self.leaderless = if lead == 0 { self.leaderless + 1 } else { 0 };
        if self.leaderless >= MAX_LEADERLESS_TIMEOUTS * self.config.raft.election_ticks {
            self.streams.retain(|stream, watcher| {
                if watcher.hasleader {
                    raft.state_mut().store.close_stream(*stream);
                    send(watcher.client, *stream, Body::End, effects);
                }
                !watcher.hasleader
            });
        }
        for (stream, response) in self.delays.take_responses() {
            self.send_response(stream, response, effects);
        }
        for call in self.delays.take_due_calls(now) {
            self.call(raft, call, now, effects);
        }
        self.reads.retain(|(number, _)| raft.state().is_waited_for(*number));
        if self.leader_term != 0 && self.config.retention > 0 && now >= self.next_compaction {
            self.next_compaction = now + SECOND;
            let store = &raft.state().store;
            let revision = store.revision().saturating_sub_unsigned(self.config.retention);
            if revision > store.compact_revision().max(1) {
                let physical = false;
                let request = Request::Compact(CompactionRequest { revision, physical });
                self.propose(raft, &request, None, effects);
            }
        }
        self.process_outputs(raft, effects);
    }

    pub(super) fn deliver(
        &mut self,
        raft: &mut RaftMachine<Keys>,
        from: Address,
        payload: Payload,
        now: Time,
        effects: &mut Effects,
    ) {
        raft.state_mut().now = now / MILLISECOND;
        let Payload { stream, body } = payload;
        let store = &mut raft.state_mut().store;
        match body {
            // The leader's reply to a guest's request that this member has forwarded.
            Body::Response(_) | Body::End if matches!(from, Address::Node(_)) => send(GUESTS, stream, body, effects),
            Body::Refusal { .. } if matches!(from, Address::Node(_)) => {
                send(GUESTS, stream, Body::Response(Err(Error::LeaderChanged)), effects);
            }
            Body::Call(request) => {
                self.calls += 1;
                let delay = self.delays.delay(self.config.late);
                let call = Call {
                    client: from,
                    stream,
                    request,
                    until: now + delay + self.extra_ms * MILLISECOND,
                };
                match delay {
                    0 => self.call(raft, call, now, effects),
                    delay => self.delays.keep(call, now + delay),
                }
            }
            Body::Watch { request, hasleader } => {
                let client = from;
                self.watch(raft, stream, &request, Watcher { client, hasleader }, effects);
            }
            // Old etcd versions reported progress without checking that all events were sent.
            Body::Progress if self.streams.contains_key(&stream) && self.config.overtaking > 0 => {
                let header = ResponseHeader {
                    revision: store.revision(),
                    ..ResponseHeader::default()
                };
                let response = WatchResponse {
                    header,
                    watch_id: -1,
                    ..WatchResponse::default()
                };
                send(from, stream, Body::WatchResponse(response), effects);
            }
            Body::Progress if self.streams.contains_key(&stream) => store.request_progress(stream),
            // The stream predates the member's restart.
            Body::Progress => send(from, stream, Body::End, effects),
            Body::Control(Ask::Cancel(id)) => _ = store.cancel_watch(stream, id),
            Body::Control(Ask::Pause) => store.pause_stream(stream),
            Body::Control(_) => store.resume_stream(stream),
            Body::End => {
                self.streams.remove(&stream);
                store.close_stream(stream);
            }
            Body::Response(_) | Body::Refusal { .. } | Body::WatchResponse(_) => {}
        }
        self.process_outputs(raft, effects);
    }

    /// Handles leadership changes and the store's outputs. Call this after every input to the Raft node.
    pub(super) fn process_outputs(&mut self, raft: &mut RaftMachine<Keys>, effects: &mut Effects) {
        self.update_leader(raft, effects);
        while let Some(output) = raft.state_mut().store.poll() {
            match output {
                Output::News { stream, response } => {
                    if let Some(response) = self.delays.pass(self.config.overtaking, stream, response) {
                        self.send_response(stream, response, effects);
                    }
                }
                Output::LeaseEnded { id } => {
                    let node = raft.id();
                    effects.record(|| What::Told {
                        node,
                        channel: "lease ended",
                        text: format!("c{}", owner(id)),
                        details: details!(client: owner(id)),
                    });
                    let revoke = LeaseRevokeRequest { id };
                    #[cfg(feature = "broken-rules")]
                    if self.is_broken(Broken::EndAlone) {
                        let _ = raft.state_mut().store.lease_revoke(&revoke);
                        continue;
                    }
                    self.propose(raft, &Request::LeaseRevoke(revoke), None, effects);
                }
                _ => {}
            }
        }
    }

    fn watch(
        &mut self,
        raft: &mut RaftMachine<Keys>,
        stream: u64,
        request: &WatchCreateRequest,
        watcher: Watcher,
        effects: &mut Effects,
    ) {
        if self.config.refusals && watcher.hasleader && self.lead == 0 {
            return send(watcher.client, stream, Body::End, effects);
        }
        #[cfg(feature = "broken-rules")]
        let request = &WatchCreateRequest {
            start_revision: request.start_revision + if self.is_broken(Broken::LateStart) { 2 } else { 0 },
            ..request.clone()
        };
        self.streams.insert(stream, watcher);
        raft.state_mut().store.watch(stream, request);
    }

    fn update_leader(&mut self, raft: &mut RaftMachine<Keys>, effects: &mut Effects) {
        let Some(node) = raft.node() else { return };
        let (term, lead) = (node.hard_state().term, node.soft_state().lead);
        let leader_term = if node.soft_state().role == Role::Leader {
            term
        } else {
            0
        };
        let keys = raft.state_mut();
        keys.store.set_term(term);
        if leader_term != self.leader_term {
            self.leader_term = leader_term;
            keys.is_leader = leader_term != 0;
            keys.store.set_primary(keys.is_leader, self.extra_ms, keys.now);
        }
        // A new leader invalidates pending reads (`requestCurrentIndex`, `LeaseRenew` in etcd's `v3_server.go`).
        if core::mem::replace(&mut self.lead, lead) != lead && lead != 0 {
            for (number, is_lease_read) in core::mem::take(&mut self.reads) {
                let error = match is_lease_read {
                    true => Error::NotPrimary,
                    false => Error::LeaderChanged,
                };
                if let Some((client, stream)) = raft.state_mut().forget(number) {
                    send(client, stream, Body::Response(Err(error)), effects);
                }
            }
        }
    }

    fn call(&mut self, raft: &mut RaftMachine<Keys>, call: Call, now: Time, effects: &mut Effects) {
        if call.client == GUESTS && matches!(&call.request, Request::Range(range) if range.serializable) {
            let keys = raft.state_mut();
            let answer = keys.store.apply(&call.request, keys.now);
            return send(call.client, call.stream, Body::Response(answer), effects);
        }
        let lead = raft.node().map_or(0, |node| node.soft_state().lead);
        let is_lease_read = matches!(call.request, Request::LeaseKeepAlive(_) | Request::LeaseTimeToLive(_));
        if self.config.refusals && lead == 0 {
            // Clients require a leader only for keep-alives.
            let error = match is_lease_read {
                true => Error::NoLeader,
                false if now >= call.until => Error::Timeout,
                false => return self.delays.keep(call, now),
            };
            return send(call.client, call.stream, Body::Response(Err(error)), effects);
        }
        let (from, stream, request) = (call.client, call.stream, &call.request);
        let refuse = |lead, effects: &mut Effects| send(from, stream, Body::Refusal { lead }, effects);
        if is_lease_read && self.leader_term == 0 {
            return match from == GUESTS && lead != 0 {
                true => send(Address::Node(lead), stream, Body::Call(call.request), effects),
                false => refuse(lead, effects),
            };
        }
        let is_read = is_lease_read || matches!(request, Request::Range(_) | Request::LeaseLeases(_));
        if !is_read || self.config.raft.reads == Reads::Log && !is_lease_read {
            return self.propose(raft, request, Some((from, stream)), effects);
        }
        // A deposed leader may not know that it was replaced and would return stale data, so confirm with a quorum.
        let is_local = self.config.raft.reads == Reads::Local && !is_lease_read;
        #[cfg(feature = "broken-rules")]
        let is_local = is_local || is_lease_read && self.is_broken(Broken::RenewAlone);
        if is_local {
            let keys = raft.state_mut();
            let answer = keys.store.apply(request, keys.now);
            return send(from, stream, Body::Response(answer), effects);
        }
        let (number, context) = raft.state_mut().entry(request, Some((from, stream)));
        if let Err(lead) = raft.read_index(&context, effects) {
            raft.state_mut().forget(number);
            refuse(lead, effects);
        } else if self.config.refusals {
            self.reads.push((number, is_lease_read));
        }
    }

    fn propose(
        &self,
        raft: &mut RaftMachine<Keys>,
        request: &Request,
        from: Option<(Address, u64)>,
        effects: &mut Effects,
    ) {
        let (number, entry) = raft.state_mut().entry(request, from);
        if let Err(lead) = raft.propose(&entry, effects) {
            raft.state_mut().forget(number);
            if let Some((client, stream)) = from {
                send(client, stream, Body::Refusal { lead }, effects);
            }
        }
    }

    #[cfg_attr(not(feature = "broken-rules"), allow(clippy::needless_pass_by_ref_mut))]
    fn send_response(&mut self, stream: u64, response: WatchResponse, effects: &mut Effects) {
        let Some(client) = self.streams.get(&stream).map(|watcher| watcher.client) else {
            return;
        };
        #[cfg(feature = "broken-rules")]
        let Some(response) = self.apply_broken_rules(client, stream, response, effects) else {
            return;
        };
        send(client, stream, Body::WatchResponse(response), effects);
    }

    /// Applies the broken watch rules to a response. Returns `None` to drop it.
    #[cfg(feature = "broken-rules")]
    fn apply_broken_rules(
        &mut self,
        client: Address,
        stream: u64,
        mut response: WatchResponse,
        effects: &mut Effects,
    ) -> Option<WatchResponse> {
        if response.events.is_empty() {
            if self.is_broken(Broken::EarlyProgress) && !response.created && !response.canceled {
                response.header.revision += 1;
            }
            return Some(response);
        }
        self.sent_responses += 1;
        if self.is_broken(Broken::LoseNews) && self.sent_responses.is_multiple_of(8) {
            return None;
        }
        let revision = |event: &quorate::revision::Event| event.kv.mod_revision;
        let last = response.events.last().map(revision);
        let count = response
            .events
            .iter()
            .filter(|event| Some(revision(event)) == last)
            .count();
        if self.is_broken(Broken::SplitNews) && count > 1 {
            let rest = response.events.split_off(response.events.len() - 1);
            send(client, stream, Body::WatchResponse(response.clone()), effects);
            response.events = rest;
        }
        Some(response)
    }
}
