//! A guest's connection to an etcd member. It translates between the gateway's HTTP or a gRPC call, and simulated
//! requests and watches.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::format;
use alloc::vec::Vec;

use quorate::revision::gateway::{About, Front, FrontOutput, PasswordFilter};
use quorate::revision::{Ask, Error, Reply, Request, RequestOp, Response, Served, WatchResponse};

use super::activities::Ticket;
use super::activities::name::{Name, RENEWAL, WATCH};
use super::connections::{GuestContext, GuestOutput, network_id};
use super::targets::Purpose;
use crate::base::network::Address;
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::etcd::keys::send;
use crate::etcd::payload::Body;
use crate::scene::action::guest::GuestAction;

/// etcd's request timeout (`ReqTimeout`).
const TIMEOUT: Time = 7 * SECOND;
/// The HTTP status for a call that etcd has and the simulated member lacks.
const NOT_IMPLEMENTED: u16 = 501;

#[derive(Clone, Debug, Default)]
pub(super) struct EtcdConnection {
    pub(super) filter: PasswordFilter,
    pub(super) front: Front,
    /// The pending requests by simulated stream ID.
    calls: BTreeMap<u64, Call>,
    /// The calls that wait until the member has a leader. If their client leaves first, they are never executed.
    held: Vec<u64>,
    /// The simulated and the gateway's ID of the watch stream. `cancelled` has the IDs of its cancelled watches.
    watch: Option<(u64, u32)>,
    cancelled: BTreeSet<i64>,
    /// The activities of the watches that the member has not confirmed yet, in their order.
    new_watches: VecDeque<Option<Ticket>>,
}

#[derive(Clone, Debug)]
struct Call {
    gateway_stream: u32,
    request: Request,
    deadline: Time,
    ticket: Option<Ticket>,
}

impl EtcdConnection {
    pub(crate) fn has_pending_reply(&self) -> bool {
        !self.calls.is_empty()
    }

    /// Returns the IDs of its simulated streams.
    pub(super) fn streams(&self) -> impl Iterator<Item = u64> {
        self.calls.keys().copied().chain(self.watch.map(|(stream, _)| stream))
    }

    pub(crate) fn act(&mut self, action: &GuestAction, guest: &mut GuestContext<'_>) -> bool {
        match action {
            GuestAction::Connect(node) if guest.scene.is_up(*node) => {
                self.front = Front::new(guest.context.config.setup.profile());
                guest.emit(GuestOutput::Connected(guest.number));
            }
            GuestAction::Connect(_) => return self.node_changed(guest),
            GuestAction::Write(bytes) => self.front.received(bytes),
            GuestAction::Close => self.front.closed(),
            GuestAction::Unread(bytes) => self.front.report_unsent(*bytes),
            GuestAction::Set(_) => {}
        }
        self.drain(guest)
    }

    pub(super) fn node_changed(&mut self, guest: &mut GuestContext<'_>) -> bool {
        if !guest.scene.is_up(guest.node) {
            guest.close(guest.is_paused_member() && self.has_pending_reply());
            return false;
        }
        let late = self.calls.iter().filter(|(_, call)| call.deadline <= guest.context.now);
        for stream in Vec::from_iter(late.map(|(stream, _)| *stream)) {
            self.deliver(stream, Body::Response(Err(Error::Timeout)), guest);
        }
        if !is_leaderless(guest) {
            self.send_held(guest);
        }
        self.front.tick(guest.context.now / MILLISECOND);
        self.drain(guest)
    }

    pub(super) fn deliver(&mut self, stream: u64, body: Body, guest: &mut GuestContext<'_>) -> bool {
        let now = guest.context.now / MILLISECOND;
        if self.watch.is_some_and(|(watched, _)| watched == stream) {
            self.note_watch_reply(&body, guest);
        }
        match (self.calls.remove(&stream), body, self.watch) {
            // With `forwarding off`, a follower refuses what only the leader can serve.
            (Some(call), Body::Refusal { lead }, _) if lead != 0 => {
                send(
                    Address::Node(lead),
                    network_id(stream),
                    Body::Call(call.request.clone()),
                    guest.effects,
                );
                self.calls.insert(stream, call);
            }
            (Some(call), body, _) => {
                guest.shared.streams.remove(&stream);
                if !matches!(body, Body::Response(_)) {
                    guest.back_off();
                }
                if matches!(body, Body::Response(Ok(_))) {
                    guest.note_success(purpose_of(&call.request));
                }
                guest.note_reply(call.ticket, error_of(&body));
                self.front.reply(call.gateway_stream, body.into_reply(), now);
            }
            (_, Body::WatchResponse(response), _) if self.cancelled.contains(&response.watch_id) => {}
            (_, body, Some((_, gateway_stream))) => self.front.reply(gateway_stream, body.into_reply(), now),
            _ => {}
        }
        self.drain(guest)
    }

    fn note_watch_reply(&mut self, body: &Body, guest: &mut GuestContext<'_>) {
        let Body::WatchResponse(response) = body else {
            return self.close_watches(guest);
        };
        let token = Vec::from(response.watch_id.to_be_bytes());
        if response.created {
            let ticket = self.new_watches.pop_front().flatten();
            guest.open_listener(ticket, token.clone());
        }
        if !response.canceled {
            return;
        }
        let ticket = guest.close_listener(token, false);
        if response.compact_revision > 0 {
            guest.note_reply(ticket, Some(Error::Compacted.code()));
        }
    }

    fn close_watches(&mut self, guest: &mut GuestContext<'_>) {
        self.new_watches.clear();
        let activities = &mut guest.shared.activities;
        activities.close_listeners_of(guest.number, guest.context.now);
    }

    fn send_held(&mut self, guest: &mut GuestContext<'_>) {
        for stream in core::mem::take(&mut self.held) {
            if let Some(call) = self.calls.get(&stream) {
                let call = Body::Call(call.request.clone());
                send(Address::Node(guest.node), network_id(stream), call, guest.effects);
            }
        }
    }

    fn drain(&mut self, guest: &mut GuestContext<'_>) -> bool {
        while let Some(output) = self.front.poll() {
            match output {
                FrontOutput::Send(bytes) => guest.emit(GuestOutput::Data(guest.number, bytes)),
                FrontOutput::Close => guest.emit(GuestOutput::Closed(guest.number)),
                FrontOutput::Ask { stream, token, ask } => self.ask(stream, &token, ask, guest),
            }
        }
        !self.front.is_over()
    }

    fn ask(&mut self, gateway_stream: u32, token: &str, ask: Ask, guest: &mut GuestContext<'_>) {
        let now = guest.context.now;
        let requires_leader = self.front.requires_leader();
        let is_leaderless = is_leaderless(guest);
        let opens_stream = match &ask {
            Ask::Call(_) => true,
            Ask::Other { path, .. } => path.starts_with("/v3/"),
            ask => matches!(ask, Ask::Watch(_)) && self.watch.is_none(),
        };
        if !matches!(ask, Ask::Call(_)) {
            guest.shared.best_success = guest.shared.best_success.max(Purpose::Other);
        }
        let ticket = match &ask {
            Ask::Call(request) => guest.note_request(name_of(request), purpose_of(request), None),
            Ask::Watch(request) => {
                guest.shared.listened_at = Some(guest.node);
                guest.note_request(Name::new(WATCH, &request.key), Purpose::Data, None)
            }
            _ => None,
        };
        // Changes of users and roles are not in the simulated log, but they need a leader as if they were.
        let needs_leader = requires_leader || matches!(&ask, Ask::Other { path, .. } if path.starts_with("/v3/auth/"));
        if needs_leader && is_leaderless && opens_stream {
            guest.back_off();
            guest.note_reply(ticket, Some(Error::NoLeader.code()));
            let refusal = Reply::Answer(Err(Error::NoLeader));
            return self.front.reply(gateway_stream, refusal, now / MILLISECOND);
        }
        let store = guest.scene.store(guest.node);
        if let Some(reply) = store.and_then(|(store, _)| guest.shared.accounts.intercept(token, &ask, store)) {
            if let Reply::Answer(answer) = &reply {
                guest.note_reply(ticket, answer.as_ref().err().map(Error::code));
            }
            return self.front.reply(gateway_stream, reply, now / MILLISECOND);
        }
        let stream = match &ask {
            // The member has no stream yet, or the front end closes a watch that was refused.
            Ask::Close | Ask::Pause | Ask::Resume if self.watch.is_none() => return,
            Ask::Cancel(_) | Ask::Progress if self.watch.is_none() && self.front.is_grpc() => return,
            Ask::Other { path, body } => {
                let reply = about(path, body, guest);
                if matches!(
                    reply,
                    Reply::Other {
                        status: NOT_IMPLEMENTED,
                        ..
                    }
                ) {
                    guest.shared.journal.unsupported(path);
                }
                return self.front.reply(gateway_stream, reply, now / MILLISECOND);
            }
            &Ask::Cancel(watch_id) if !self.front.is_grpc() && self.watch.is_none() => {
                self.cancelled.insert(watch_id);
                guest.close_listener(watch_id.to_be_bytes().into(), false);
                let response = WatchResponse {
                    watch_id,
                    canceled: true,
                    ..WatchResponse::default()
                };
                return self
                    .front
                    .reply(gateway_stream, Reply::News(response), now / MILLISECOND);
            }
            Ask::Call(request) => {
                guest.count_request(None);
                let stream = open(guest);
                let call = Call {
                    gateway_stream,
                    request: request.clone(),
                    deadline: now + TIMEOUT,
                    ticket,
                };
                self.calls.insert(stream, call);
                let is_local = matches!(request, Request::Range(range) if range.serializable);
                if is_leaderless && !is_local && guest.scene.holds_requests() {
                    return self.held.push(stream);
                }
                stream
            }
            _ => self.watch.get_or_insert_with(|| (open(guest), gateway_stream)).0,
        };
        if matches!(ask, Ask::Watch(_)) {
            self.new_watches.push_back(ticket);
        }
        if ask == Ask::Close {
            self.close_watches(guest);
            self.watch = None;
            self.cancelled = BTreeSet::new();
            guest.shared.streams.remove(&stream);
        }
        send(
            Address::Node(guest.node),
            network_id(stream),
            Body::from_ask(ask, requires_leader),
            guest.effects,
        );
    }
}

fn purpose_of(request: &Request) -> Purpose {
    match request {
        Request::Put(_) | Request::Txn(_) | Request::DeleteRange(_) => Purpose::Write,
        _ => Purpose::Data,
    }
}

fn name_of(request: &Request) -> Name {
    match request {
        Request::Range(range) => Name::new("Range", &range.key),
        Request::Put(put) => Name::new("Put", &put.key),
        Request::DeleteRange(delete) => Name::new("DeleteRange", &delete.key),
        Request::Txn(txn) => {
            let compared = txn.compare.first().map(|compare| &compare.key);
            let used = txn.success.iter().find_map(|operation| match operation {
                RequestOp::Range(range) => Some(&range.key),
                RequestOp::Put(put) => Some(&put.key),
                RequestOp::DeleteRange(delete) => Some(&delete.key),
                _ => None,
            });
            Name::new("Txn", compared.or(used).map_or(&[], Vec::as_slice))
        }
        Request::LeaseGrant(_) => Name::new("LeaseGrant", &[]),
        Request::LeaseRevoke(_) => Name::new("LeaseRevoke", &[]),
        Request::LeaseKeepAlive(_) => Name::new(RENEWAL, &[]),
        other => Name {
            command: "the call",
            shape: other.path().into(),
            database: 0,
        },
    }
}

/// Returns the code of the error that a call's reply means to the guest.
fn error_of(body: &Body) -> Option<&'static str> {
    match body {
        Body::Response(Ok(Response::LeaseKeepAlive(lease))) if lease.ttl <= 0 => Some(Error::LeaseNotFound.code()),
        Body::Response(answer) => answer.as_ref().err().map(Error::code),
        Body::Refusal { .. } => Some(Error::NoLeader.code()),
        _ => Some("no reply"),
    }
}

fn is_leaderless(guest: &GuestContext<'_>) -> bool {
    guest.scene.store(guest.node).is_some_and(|(_, leader)| leader == 0)
}

fn open(guest: &mut GuestContext<'_>) -> u64 {
    guest.shared.last_stream += 1;
    guest.shared.streams.insert(guest.shared.last_stream, guest.number);
    guest.shared.last_stream
}

fn about(path: &str, body: &[u8], guest: &mut GuestContext<'_>) -> Reply {
    let Some((store, leader)) = guest.scene.store(guest.node) else {
        return Reply::Lost;
    };
    let scheme = if guest.shared.ports.has_tls { "https" } else { "http" };
    let url = |node| match guest.shared.ports.of(node) {
        Some(port) => format!("{scheme}://{}:{port}", guest.shared.ports.host()),
        None => format!("http://{}:2379", crate::redis::host(node)),
    };
    let mut about = About::default();
    about.leader = leader;
    about.members = (1..=guest.context.config.setup.machines())
        .map(|node| (node, url(node)))
        .collect();
    let Served { status, body } = guest.shared.accounts.serve_about(&about, store, path, body);
    Reply::Other { status, body }
}
