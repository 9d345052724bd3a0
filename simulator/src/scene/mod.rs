//! The interface between the engine and the simulated system.
//!
//! The world provides time, a network, faults, checkpoints and scripts. The scene defines the machines, their clients,
//! the invariants and the questions. The interface is the same for all kinds, except for the accessors that `World`'s
//! Raft methods and the guests need.
//!
//! This folder also has what all scenes share: actions, operations, invariants, views and the faults of storms. It may
//! import `base`.

pub(crate) mod action;
pub(crate) mod answers;
pub(crate) mod drawing;
pub(crate) mod effects;
pub(crate) mod faults;
pub(crate) mod invariant;
pub(crate) mod linearizable;
pub(crate) mod operation;
pub(crate) mod view;

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use crate::base::config::Config;
use crate::base::error::Error;
use crate::base::network::Address;
use crate::base::random::Random;
use crate::base::time::Time;
use crate::kinds::{Deed, Payload, RaftGroup, Redis, StateView, Write};
use effects::Effects;
use invariant::Violations;
use operation::{Op, Operation};
use view::ClientView;

/// The context that machines and clients get with each input.
#[derive(Clone, Copy)]
pub(crate) struct Context<'a> {
    pub(crate) now: Time,
    pub(crate) config: &'a Config,
    /// Whether any message was ever duplicated.
    pub(crate) duplicated: bool,
}

/// The machines and clients of a world. Both are numbered from 1, and the engine passes only valid numbers.
pub(crate) trait Scene: CloneScene + Send + Sync {
    /// Returns the Raft group, in a Raft world.
    fn raft(&self) -> Option<&RaftGroup> {
        None
    }

    /// Takes the settings after a `set` action.
    fn reconfigure(&mut self, _: &Config) {}

    /// Returns the Redis servers, if there are any.
    fn servers(&self) -> &[Redis] {
        &[]
    }

    #[cfg(feature = "all-kinds")]
    fn servers_mut(&mut self) -> &mut [Redis] {
        &mut []
    }

    /// Sets the password that guests need at the sentinels.
    #[cfg(feature = "all-kinds")]
    fn set_sentinel_password(&mut self, _password: &[u8]) {}

    /// Returns an etcd member's store, and the leader that the member knows.
    fn store(&self, _node: u64) -> Option<(&quorate::revision::Store, u64)> {
        None
    }

    /// Returns whether an etcd member without a leader lets requests wait for one.
    #[cfg(feature = "all-kinds")]
    fn holds_requests(&self) -> bool {
        false
    }

    // ---- machines

    fn is_up(&self, node: u64) -> bool;

    /// Starts a machine that is down, from its disk.
    fn start(&mut self, node: u64, context: Context<'_>, effects: &mut Effects) -> Result<(), Error>;

    /// Crashes a machine, which loses the writes that were not durable. With `torn`, a prefix of them may survive.
    fn crash(&mut self, node: u64, random: &mut Random, torn: bool, effects: &mut Effects);

    /// Resets the disk of a machine that is down to its state before the first start.
    fn wipe(&mut self, node: u64);

    /// Returns the time until the machine's next tick, or `None` to use the setting `tick`.
    fn tick_after(&self, node: u64, context: Context<'_>) -> Option<Time>;

    fn tick(&mut self, node: u64, context: Context<'_>, effects: &mut Effects);

    fn deliver(&mut self, node: u64, from: Address, payload: Payload, context: Context<'_>, effects: &mut Effects);

    /// Called when the machine's oldest write has become durable.
    fn durable(&mut self, node: u64, context: Context<'_>, effects: &mut Effects);

    /// Called with the delivery report for a message that the machine sent to `peer`.
    fn delivery_report(&mut self, node: u64, peer: u64, ok: bool, context: Context<'_>, effects: &mut Effects);

    // ---- clients

    fn clients(&self) -> u64;

    /// Starts a client that acts on its own.
    fn start_client(&mut self, client: u64, context: Context<'_>, effects: &mut Effects);

    fn is_waiting(&self, client: u64) -> bool;

    /// Makes a client start an operation, on `node` if one is given.
    fn start_operation(&mut self, client: u64, op: &Op, node: Option<u64>, context: Context<'_>, effects: &mut Effects);

    /// Delivers a message to a client.
    fn deliver_to_client(&mut self, client: u64, payload: Payload, context: Context<'_>, effects: &mut Effects);

    /// Called when a client's timer expires. Returns whether the client did anything.
    fn wake(&mut self, client: u64, token: u64, context: Context<'_>, effects: &mut Effects) -> bool;

    /// Stops the clients from starting new operations on their own.
    fn stop_clients(&mut self);

    // ---- actions of this kind of world

    /// Checks that the action applies to its targets in their current state.
    fn check_action(&self, deed: &Deed) -> Result<(), Error>;

    /// Applies the action. Returns [`Error::Refused`] if a machine rejects it.
    fn act(&mut self, deed: &Deed, context: Context<'_>, effects: &mut Effects) -> Result<(), Error>;

    // ---- invariants

    /// Checks the invariants after an input to a machine or a client, and records any events that concern the whole
    /// system.
    fn check_invariants(&mut self, target: Address, effects: &mut Effects);

    /// Returns the first violation of each invariant.
    fn violations(&self) -> &Violations;

    // ---- bounding the memory of a world that cannot be replayed

    /// Drops all records of the other Redis writes. Keys and values stay.
    fn retain_writes(&mut self, _is_kept: &dyn Fn(Write) -> bool) {}

    /// Drops old Raft entries, and the checkers' records of them.
    fn compact_logs(&mut self) {}

    // ---- queries

    /// Returns a rough measure of the state's size, which sets the interval between checkpoints.
    fn state_size(&self) -> u64 {
        1
    }

    /// Returns whether the system has recovered. A storm waits for this after its faults end.
    fn converged(&self) -> bool;

    /// Answers a question specific to this kind of world. Returns `None` if it refers to something that does not exist.
    fn answer_question(&self, words: &[&str]) -> Option<String>;

    /// Returns the clients' operations and their outcomes.
    fn history(&self) -> &[Operation];

    fn view(&self, node: u64) -> StateView;

    /// Returns the views of the clients that act on their own or have ever started an operation.
    fn client_views(&self) -> Vec<ClientView>;

    /// Writes a machine's state as text, for state hashes.
    fn describe(&self, node: u64, into: &mut String);

    /// Writes the clients' history as text, for state hashes.
    fn describe_history(&self, into: &mut String);
}

/// Cloning for boxed scenes.
pub(crate) trait CloneScene {
    fn clone_box(&self) -> Box<dyn Scene>;
}

impl<T: Scene + Clone + 'static> CloneScene for T {
    fn clone_box(&self) -> Box<dyn Scene> {
        Box::new(self.clone())
    }
}

impl Clone for Box<dyn Scene> {
    fn clone(&self) -> Self {
        (**self).clone_box()
    }
}

/// Prints only the name. [`Scene::view`] shows the contents.
impl fmt::Debug for dyn Scene {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Scene")
    }
}
