//! The handles of leases, locks, leaderships, worker numbers and watches. Dropping one releases it in the background.

use std::time::{Duration, SystemTime};

use quorate::revision::client::{Client, IdError, Output};
use quorate::revision::{Compare, Event, KeyValue};

use super::Error;
use super::driver::Operation;

/// Implements the methods of a handle that is held through a lease.
macro_rules! holders {
    ($($name:ident),+) => { $(impl $name {
        /// Returns whether this is still held. It is false from the moment that the lease may have expired.
        pub fn is_held(&self) -> bool {
            self.operation.is_held()
        }

        /// Waits until this is lost, or its client is closed, and returns the reason.
        pub async fn lost(&self) -> Error {
            self.operation.lost().await
        }

        /// Revokes the lease, and waits for that. If no member can be reached within the timeout, the lease is left to
        /// expire. Dropping the handle does the same in the background, as long as the runtime runs.
        ///
            /// # Errors
            /// The reason that it was lost before, such as `session_expired` or `closed`. Work that relied on it may then
            /// have overlapped with another holder's. A worker reports only `closed`, because its IDs stay unique.
            pub async fn release(self) -> Result<(), Error> {
                self.operation.stop().await
        }
    })+ };
}

holders!(Lease, Lock, Leader, IdWorker);

/// A lease that is kept alive, from [`Etcd::lease`](super::Etcd::lease).
#[derive(Debug)]
#[must_use = "dropping a lease revokes it"]
pub struct Lease {
    pub(super) operation: Operation,
    /// The lease ID.
    pub id: i64,
}

/// A held lock, from [`Etcd::lock`](super::Etcd::lock).
///
/// A holder can be paused between checking [`is_held`](Self::is_held) and acting. So a write to etcd needs
/// [`condition`](Self::condition), and any other resource must check [`token`](Self::token), as
/// [`Fence`](quorate::revision::client::Fence) does.
#[derive(Debug)]
#[must_use = "dropping a lock releases it"]
pub struct Lock {
    pub(super) operation: Operation,
    /// The fencing token, which is greater than that of every earlier holder.
    pub token: i64,
    /// The comparison that this lock is still held, for a transaction in the same namespace.
    pub condition: Compare,
}

/// The leadership of an election, from [`Etcd::lead`](super::Etcd::lead). Like a [`Lock`], it needs fencing.
#[derive(Debug)]
#[must_use = "dropping the leadership gives it up"]
pub struct Leader {
    pub(super) operation: Operation,
    /// The fencing token, which is greater than that of every earlier leader.
    pub token: i64,
    /// The comparison that this candidate is still the leader, for a transaction in the same namespace.
    pub condition: Compare,
}

impl Leader {
    /// Returns whether this candidate is still the leader, like [`is_held`](Self::is_held).
    pub fn is_leader(&self) -> bool {
        self.is_held()
    }

    /// Replaces the leader's published value, without a new election.
    ///
    /// # Errors
    /// The reason that the leadership was lost.
    pub async fn proclaim(&mut self, value: impl AsRef<[u8]>) -> Result<(), Error> {
        self.operation.update(|recipe, _| {
            if let Client::Election(election) = recipe {
                election.proclaim(value.as_ref());
            }
        })?;
        self.operation
            .next(|event| matches!(event, Output::Proclaimed { .. }).then_some(()))
            .await
    }
}

/// A generator of Snowflake IDs whose worker number is leased from etcd, from [`Etcd::worker`](super::Etcd::worker).
/// If it loses the number, it claims one again.
#[derive(Debug)]
#[must_use = "dropping a worker releases its number"]
pub struct IdWorker {
    pub(super) operation: Operation,
}

impl IdWorker {
    /// Returns the worker number, or `None` while it has none.
    pub fn number(&self) -> Option<u32> {
        let number = |recipe: &mut Client, _| {
            if let Client::Worker(worker) = recipe {
                worker.number()
            } else {
                None
            }
        };
        self.operation.update(number).ok()?
    }

    /// Returns the next ID. It waits first if its timestamp is not due, or up to the timeout for etcd to confirm its number.
    ///
    /// # Errors
    /// [`IdError::NoNumber`] while that has taken longer, or once it has ended; [`lost`](Self::lost) then has the
    /// reason. Other variants if the wall clock is out of range.
    pub async fn next_id(&self) -> Result<u64, IdError> {
        loop {
            match self.operation.generate_id(unix_ms()).unwrap_or(Err(IdError::NoNumber)) {
                Err(IdError::Wait(wait_ms)) => tokio::time::sleep(Duration::from_millis(wait_ms)).await,
                result => return result,
            }
        }
    }
}

pub(super) fn unix_ms() -> u64 {
    SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_millis() as u64
}

/// A watch without gaps or repeats, from [`Etcd::watch`](super::Etcd::watch). Dropping it ends it.
#[derive(Debug)]
pub struct Watch(pub(super) Operation);

/// An item of a [`Watch`]: all events of one revision, or the net changes since the previous item.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Changed {
    /// The revision up to which all changes have now been reported.
    pub revision: i64,
    /// The events, in order.
    pub events: Vec<Event>,
    /// Whether the events are net changes, computed from a listing: at the start, or because the missed history was
    /// compacted.
    pub relisted: bool,
}

impl Watch {
    /// Returns whether it is known to be current. This is false within five seconds of a fault, by default.
    pub fn is_live(&self) -> bool {
        self.0.is_live()
    }

    /// Returns the current state of the keys the first time, and then each revision's changes. Dropping the future
    /// loses nothing.
    ///
    /// # Errors
    /// The reason that the watch has ended, such as a denied permission.
    pub async fn next(&mut self) -> Result<Changed, Error> {
        let changed = |event| {
            let Output::Changed {
                revision,
                events,
                relisted,
            } = event
            else {
                return None;
            };
            Some(Changed {
                revision,
                events,
                relisted,
            })
        };
        self.0.next(changed).await
    }
}

/// An observer of an election, from [`Etcd::observe`](super::Etcd::observe). Dropping it ends it.
#[derive(Debug)]
pub struct Observer(pub(super) Operation);

impl Observer {
    /// Returns whether it is known to be current. This is false within five seconds of a fault, by default.
    pub fn is_live(&self) -> bool {
        self.0.is_live()
    }

    /// Returns the leader's key and value, or `None` without a leader: at once the first time, and then after each
    /// change. Dropping the future loses nothing.
    ///
    /// # Errors
    /// The reason that the observer has ended, such as a denied permission.
    pub async fn next(&mut self) -> Result<Option<KeyValue>, Error> {
        self.0
            .next(|event| {
                if let Output::Leader { kv } = event {
                    Some(kv)
                } else {
                    None
                }
            })
            .await
    }
}
