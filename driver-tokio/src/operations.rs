//! The methods for operating a client: events, statistics, commands for chosen nodes, and closing.

use std::collections::BTreeMap;
use std::time::Duration;

use quorate::client::{Client, Event, Level, Nodes, Stats};
use quorate::resp::Value;
use tokio::sync::{mpsc, oneshot};

use crate::shared::Phase;
use crate::{Error, Redis};

impl Redis {
    /// Returns a receiver of the client's events from now on, of all levels. While `limit` of them are unread, new ones
    /// are dropped. Events also reach `tracing`, with the target `quorate`.
    pub fn events(&self, limit: usize) -> mpsc::Receiver<Event> {
        let (sender, receiver) = mpsc::channel(limit.clamp(1, tokio::sync::Semaphore::MAX_PERMITS));
        let mut state = self.0.0.lock();
        if state.phase != Phase::Closed {
            state.event_receivers.push(sender);
            state.client.set_event_level(Some(Level::Debug));
        }
        receiver
    }

    /// Returns the current statistics.
    pub fn stats(&self) -> Stats {
        self.0.0.stats()
    }

    /// Returns the addresses of the current servers, sorted.
    ///
    /// # Errors
    /// The same as for [`call`](Self::call).
    pub async fn nodes(&self, nodes: Nodes) -> Result<Vec<String>, Error> {
        let reply = self.submit(|client, now| client.submit_nodes(nodes, now))?.await?;
        Ok(reply.to_typed()?)
    }

    /// Sends a command to the server at `node`, given as `host:port`, and returns that server's own reply.
    ///
    /// # Errors
    /// The same as for [`call`](Self::call). Blocking commands are refused.
    pub async fn call_on<A: AsRef<[u8]>>(&self, node: &str, argv: &[A]) -> Result<Value, Error> {
        let submit = |client: &mut Client, now| client.submit_to(node, argv, now);
        observed!(self, on_node(node, argv), self.submit(submit)?)
    }

    /// Sends a command to each of the current servers at once, and returns their results by address.
    ///
    /// # Errors
    /// If the servers cannot be listed, or the client refuses the command.
    pub async fn call_on_each<A: AsRef<[u8]>>(
        &self,
        nodes: Nodes,
        argv: &[A],
    ) -> Result<BTreeMap<String, Result<Value, Error>>, Error> {
        let mut calls = Vec::new();
        for node in self.nodes(nodes).await? {
            calls.push((self.submit(|client, now| client.submit_to(&node, argv, now)), node));
        }
        if let Some((Err(error), _)) = calls.first() {
            return Err(error.clone());
        }
        let mut results = BTreeMap::new();
        for (call, node) in calls {
            let result = observed!(self, on_node(&node, argv), call?);
            results.insert(node, result);
        }
        Ok(results)
    }

    /// Closes the client and all its clones, after the waiting calls have their replies or `timeout` has passed. New
    /// calls fail with [`Error::Closed`] at once. Returns false if the time ran out; the calls that still wait then
    /// fail too.
    pub async fn close(&self, timeout: Duration) -> bool {
        let (sender, mut ended) = oneshot::channel();
        self.0.0.locked(|state, _| {
            if state.phase != Phase::Closed {
                state.phase = Phase::Draining;
                state.drain_waiters.push(sender);
            }
        });
        if tokio::time::timeout(timeout, &mut ended).await.is_ok() {
            return true;
        }
        let is_idle = self.0.0.lock().is_idle();
        self.0.0.close();
        _ = ended.await;
        is_idle
    }
}
