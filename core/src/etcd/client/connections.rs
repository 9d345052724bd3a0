//! Chooses the HTTP/1 connection of each request, and remembers when that connection last reached a healthy member.
//!
//! Behind a balancer, each connection may lead to another member. So each is a pool of its own, with one request at a
//! time.

use alloc::collections::VecDeque;

use super::IdMap;
use super::members::shows_health;
use super::message::{Attempt, Incoming};
use super::route::Route;
use crate::etcd::api::StreamId;

#[derive(Clone, Debug, Default)]
pub(super) struct Connections {
    /// The free connections of each route. The most recently checked one is last.
    free: IdMap<VecDeque<Connection>>,
    busy: IdMap<Connection>,
    count: u32,
}

#[derive(Clone, Copy, Debug)]
struct Connection {
    route: u64,
    route_generation: u32,
    pool: u32,
    generation: u32,
    checked_at: Option<u64>,
    requires_leader: bool,
}

impl Connections {
    /// Gives an attempt the route's best free connection, or a new one. Only a checked one keeps its generation.
    pub(super) fn assign(&mut self, attempt: &mut Attempt, route: &Route) {
        let is_checked = self.checked_at(route).is_some();
        let free = self.free.get_mut(&u64::from(route.index)).and_then(VecDeque::pop_back);
        self.count += u32::from(free.is_none());
        attempt.pool = free.map_or(Route::own_pool(self.count), |free| free.pool);
        if is_checked && let Some(free) = free {
            attempt.generation = free.generation;
        }
        let connection = Connection {
            route: route.index.into(),
            route_generation: route.generation,
            pool: attempt.pool,
            generation: attempt.generation,
            checked_at: None,
            requires_leader: attempt.requires_leader,
        };
        self.busy.insert(attempt.stream, connection);
    }

    /// Frees the connection of a stream that has ended with this result, or was aborted.
    pub(super) fn release(&mut self, stream: StreamId, result: Option<&Incoming>, now: u64) {
        let Some(mut connection) = self.busy.remove(&stream) else {
            return;
        };
        let free = self.free.entry(connection.route).or_default();
        if connection.requires_leader && result.is_some_and(shows_health) {
            connection.checked_at = Some(now);
            free.push_back(connection);
        } else {
            free.push_front(connection);
        }
    }

    /// Returns when the connection that the route's next attempt would get has last reached a healthy member.
    pub(super) fn checked_at(&self, route: &Route) -> Option<u64> {
        let next = self.free.get(&u64::from(route.index))?.back()?;
        if next.route_generation == route.generation {
            next.checked_at
        } else {
            None
        }
    }
}
