//! A member freezes behind a round-robin balancer, on a link where each new connection costs its handshakes.

use std::collections::BTreeMap;

use quorate::revision::client::{Session, SessionConfig};

use super::{Reaction, Rig, balanced, get, tracker};

const ELECTION_MS: u64 = 2_000;
const LEADER_CHANGED: Reaction = Reaction::Respond(503, r#"{"code":14,"message":"etcdserver: leader changed"}"#);

#[derive(Clone, Copy, Debug)]
struct Freeze {
    at: u64,
    member: u32,
    is_leader: bool,
}

#[derive(Default)]
struct Link {
    round_trip_ms: u64,
    connections: u32,
    /// The member of each idle connection, by pool and generation.
    idle: BTreeMap<(u32, u32), u32>,
    /// The member and the reaction of each response, by time and stream.
    responses: BTreeMap<(u64, u64), (u32, Reaction)>,
}

impl Link {
    fn carry(&mut self, rig: &mut Rig, freeze: Freeze) {
        let one_way_ms = self.round_trip_ms / 2;
        for request in std::mem::take(&mut rig.sent) {
            let idle = self.idle.remove(&(request.pool, request.generation));
            self.connections += u32::from(idle.is_none());
            let member = idle.unwrap_or(self.connections % 3);
            let arrival = rig.now + one_way_ms * if idle.is_some() { 1 } else { 5 };
            let election = freeze.at..freeze.at + ELECTION_MS;
            let (at, reaction) = match freeze.is_leader && election.contains(&arrival) {
                _ if member == freeze.member && arrival >= freeze.at => continue,
                true if request.path == "/v3/lease/keepalive" => continue,
                true => (election.end, LEADER_CHANGED),
                false => (arrival, Reaction::Serve),
            };
            self.responses
                .insert((at + one_way_ms, request.stream), (member, reaction));
        }
        let later = self.responses.split_off(&(rig.now + 1, 0));
        for ((_, stream), (member, reaction)) in std::mem::replace(&mut self.responses, later) {
            if let Some(request) = rig.open.remove(&stream) {
                if !request.is_watch {
                    self.idle.insert((request.pool, request.generation), member);
                }
                rig.serve(request, reaction);
                rig.settle();
            }
        }
    }
}

/// Returns whether all leases survive, beside a watch and some callers that read without a pause.
fn keeps_leases(round_trip_ms: u64, ttl_s: u64, leases: usize, readers: usize, freeze: Freeze) -> bool {
    let mut rig = balanced(|_| Reaction::Ignore);
    let mut link = Link {
        round_trip_ms,
        ..Link::default()
    };
    let mut session = Session::new(SessionConfig {
        ttl_s: ttl_s as i64,
        ..SessionConfig::default()
    });
    session.start(0);
    let leases = Vec::from_iter((0..leases).map(|_| rig.start(session.clone())));
    rig.start(tracker());
    let mut reads = Vec::from_iter((0..readers).map(|_| rig.submit(get(false))));
    while rig.now < freeze.at + 1_200 * ttl_s {
        for read in &mut reads {
            if rig.results.remove(read).is_some() {
                *read = rig.submit(get(false));
            }
        }
        link.carry(&mut rig, freeze);
        rig.run(25);
    }
    leases.iter().all(|id| rig.http.client().is_held(*id, rig.now))
}

/// Freezes each member, as the leader and as a follower, at eight times between two keep-alives.
fn losses(round_trip_ms: u64, ttl_s: u64, leases: usize, readers: usize) -> Vec<Freeze> {
    let freezes = (0..48).map(|index| Freeze {
        at: 10_000 + u64::from(index / 6) * ttl_s * 1_000 / 24,
        member: index % 3,
        is_leader: index % 2 == 0,
    });
    Vec::from_iter(freezes.filter(|freeze| !keeps_leases(round_trip_ms, ttl_s, leases, readers, *freeze)))
}

#[test]
fn leases_survive_a_frozen_member() {
    for (round_trip_ms, ttl_s, leases, readers) in
        [(250, 10, 2, 2), (400, 10, 10, 0), (600, 10, 2, 2), (800, 18, 10, 0)]
    {
        let lost = losses(round_trip_ms, ttl_s, leases, readers);
        assert!(lost.is_empty(), "{leases} leases at {round_trip_ms} ms: {lost:?}");
    }
}
