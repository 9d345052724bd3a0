//! A guest's connection to an etcd member. It translates between the gateway's HTTP and simulated requests and watches.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::vec::Vec;

use quorate::revision::gateway::{About, Front, FrontOutput};
use quorate::revision::{Ask, Error, Reply, Request, Served, WatchResponse};

use super::action::GuestAction;
use super::lobby::{GuestOutput, Visit, in_network};
use crate::network::Address;
use crate::revision::keys::send;
use crate::revision::payload::Body;
use crate::time::{MILLISECOND, SECOND, Time};

/// etcd's request timeout (`ReqTimeout`).
const TIMEOUT: Time = 7 * SECOND;

#[derive(Clone, Debug, Default)]
pub(super) struct EtcdEnd {
    front: Front,
    /// The pending requests by simulated stream ID: the gateway's stream ID, the request, and its deadline.
    calls: BTreeMap<u64, (u32, Request, Time)>,
    /// The simulated and the gateway's ID of the watch stream. `cancelled` has the IDs of its cancelled watches.
    watch: Option<(u64, u32)>,
    cancelled: BTreeSet<i64>,
}

impl EtcdEnd {
    pub(super) fn is_owed(&self) -> bool {
        !self.calls.is_empty()
    }

    pub(super) fn act(&mut self, action: &GuestAction, visit: &mut Visit<'_>) -> bool {
        match action {
            GuestAction::Connect(node) if visit.scene.is_up(*node) => visit.say(GuestOutput::Connected(visit.number)),
            GuestAction::Connect(_) => return self.follow(visit),
            GuestAction::Write(bytes) => self.front.received(bytes),
            GuestAction::Close => self.front.closed(),
        }
        self.go_on(visit)
    }

    pub(super) fn follow(&mut self, visit: &mut Visit<'_>) -> bool {
        if !visit.scene.is_up(visit.node) {
            visit.back_off();
            visit.say(GuestOutput::Closed(visit.number));
            return false;
        }
        let late = self.calls.iter().filter(|(_, (.., until))| *until <= visit.here.now);
        for stream in Vec::from_iter(late.map(|(stream, _)| *stream)) {
            self.answer(stream, Body::Answer(Err(Error::Timeout)), visit);
        }
        self.front.tick(visit.here.now / MILLISECOND);
        self.go_on(visit)
    }

    pub(super) fn answer(&mut self, stream: u64, body: Body, visit: &mut Visit<'_>) -> bool {
        let now = visit.here.now / MILLISECOND;
        match (self.calls.remove(&stream), body, self.watch) {
            // A follower forwards a request that only the leader can serve.
            (Some(call), Body::Refusal { lead }, _) if lead != 0 => {
                send(
                    Address::Node(lead),
                    in_network(stream),
                    Body::Call(call.1.clone()),
                    visit.effects,
                );
                self.calls.insert(stream, call);
            }
            (Some((own, ..)), body, _) => {
                visit.shared.streams.remove(&stream);
                if !matches!(body, Body::Answer(_)) {
                    visit.back_off();
                }
                self.front.reply(own, body.into_reply(), now);
            }
            (_, Body::News(news), _) if self.cancelled.contains(&news.watch_id) => {}
            (_, body, Some((_, own))) => self.front.reply(own, body.into_reply(), now),
            _ => {}
        }
        self.go_on(visit)
    }

    fn go_on(&mut self, visit: &mut Visit<'_>) -> bool {
        while let Some(output) = self.front.poll() {
            match output {
                FrontOutput::Send(bytes) => visit.say(GuestOutput::Data(visit.number, bytes)),
                FrontOutput::Close => visit.say(GuestOutput::Closed(visit.number)),
                FrontOutput::Ask { stream, ask, .. } => self.ask(stream, ask, visit),
            }
        }
        !self.front.is_over()
    }

    fn ask(&mut self, own: u32, ask: Ask, visit: &mut Visit<'_>) {
        let now = visit.here.now;
        let stream = match &ask {
            Ask::Other { path, body } => return self.front.reply(own, about(path, body, visit), now / MILLISECOND),
            &Ask::Cancel(watch_id) => {
                self.cancelled.insert(watch_id);
                let news = WatchResponse {
                    watch_id,
                    canceled: true,
                    ..WatchResponse::default()
                };
                return self.front.reply(own, Reply::News(news), now / MILLISECOND);
            }
            Ask::Call(request) => {
                let stream = open(visit);
                self.calls.insert(stream, (own, request.clone(), now + TIMEOUT));
                stream
            }
            _ => self.watch.get_or_insert_with(|| (open(visit), own)).0,
        };
        if ask == Ask::Close {
            (self.watch, self.cancelled) = Default::default();
            visit.shared.streams.remove(&stream);
        }
        // Gateway clients do not require a leader, so a partitioned member keeps their watches open.
        send(
            Address::Node(visit.node),
            in_network(stream),
            Body::of(ask, false),
            visit.effects,
        );
    }
}

fn open(visit: &mut Visit<'_>) -> u64 {
    visit.shared.last_stream += 1;
    visit.shared.streams.insert(visit.shared.last_stream, visit.number);
    visit.shared.last_stream
}

fn about(path: &str, body: &[u8], visit: &Visit<'_>) -> Reply {
    let Some((store, leader)) = visit.scene.store(visit.node) else {
        return Reply::Lost;
    };
    let url = |node| match visit.shared.ports.of(node) {
        Some(port) => format!("http://127.0.0.1:{port}"),
        None => format!("http://{}:2379", crate::redis::host(node)),
    };
    let mut about = About::default();
    (about.leader, about.members) = (
        leader,
        (1..=visit.here.config.setup.machines())
            .map(|node| (node, url(node)))
            .collect(),
    );
    let Served { status, body } = about.serve(store, path, body);
    Reply::Other { status, body }
}
