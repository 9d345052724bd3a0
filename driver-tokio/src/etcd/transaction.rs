//! The reads and writes of an optimistic transaction (STM).

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};

use quorate::revision::client::{Client, Failure, Output, Read, Stm};
use quorate::revision::{self, prefix_end};
use tokio::sync::Mutex;

use super::Error;
use super::driver::Operation;

/// One attempt of a transaction, which [`Etcd::stm`](super::Etcd::stm) passes to its function. Reads see the
/// transaction's own writes. Writes take effect when it commits.
///
/// Pass its errors on with `?`: one of them means that the transaction must start again.
#[derive(Clone, Debug)]
pub struct Transaction(Arc<Attempt>);

#[derive(Debug)]
struct Attempt {
    /// Gone once the transaction has ended, although its function may have kept a handle.
    operation: Weak<Operation>,
    /// The recipe has one read in flight at a time.
    reading: Mutex<()>,
    has_conflict: AtomicBool,
}

impl Transaction {
    /// Returns the value of a key, or `None` if it does not exist.
    pub async fn get(&self, key: impl AsRef<[u8]>) -> Result<Option<Vec<u8>>, Error> {
        let read = |stm: &mut Stm| match stm.read(key.as_ref()) {
            Read::Value(value) => Some(value),
            Read::Asked => None,
        };
        self.read(read).await
    }

    /// Returns the keys that start with `prefix`, in order, with their values.
    pub async fn get_prefix(&self, prefix: impl AsRef<[u8]>) -> Result<Vec<(Vec<u8>, Vec<u8>)>, Error> {
        self.read(|stm| stm.read_range(prefix.as_ref(), &prefix_end(prefix.as_ref())))
            .await
    }

    /// Writes a key.
    pub fn put(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Result<(), Error> {
        self.put_with_lease(key, value, 0)
    }

    /// Writes a key that is deleted when the lease with this ID ends.
    pub fn put_with_lease(&self, key: impl AsRef<[u8]>, value: impl AsRef<[u8]>, lease: i64) -> Result<(), Error> {
        self.update(|stm| stm.write(key.as_ref(), value.as_ref(), lease))
    }

    /// Deletes a key.
    pub fn delete(&self, key: impl AsRef<[u8]>) -> Result<(), Error> {
        self.update(|stm| stm.delete(key.as_ref()))
    }

    /// Deletes the keys that start with `prefix`.
    pub fn delete_prefix(&self, prefix: impl AsRef<[u8]>) -> Result<(), Error> {
        self.update(|stm| stm.delete_range(prefix.as_ref(), &prefix_end(prefix.as_ref())))
    }

    /// Runs `apply` and commits, until there is no conflict.
    pub(super) async fn run<T, E: From<Error>, F: Future<Output = Result<T, E>>>(
        operation: Operation,
        mut apply: impl FnMut(Self) -> F,
    ) -> Result<T, E> {
        let operation = Arc::new(operation);
        loop {
            let transaction = Self(Arc::new(Attempt {
                operation: Arc::downgrade(&operation),
                reading: Mutex::new(()),
                has_conflict: AtomicBool::new(false),
            }));
            let result = apply(transaction.clone()).await;
            if transaction.has_conflict() {
                continue;
            }
            let value = result?;
            transaction.update(Stm::commit)?;
            let commit = transaction.wait(|event| matches!(event, Output::Committed { .. }));
            operation.traced(commit).await?;
            if !transaction.has_conflict() {
                return Ok(value);
            }
        }
    }

    fn operation(&self) -> Result<Arc<Operation>, Error> {
        self.0.operation.upgrade().ok_or(Error::Closed)
    }

    fn has_conflict(&self) -> bool {
        self.0.has_conflict.load(Ordering::Relaxed)
    }

    fn update<R>(&self, change: impl FnOnce(&mut Stm) -> R) -> Result<R, Error> {
        if self.has_conflict() {
            return Err(Failure::Refused(revision::Error::Compacted).into());
        }
        let change = |recipe: &mut Client, _| {
            if let Client::Stm(stm) = recipe {
                Some(change(stm))
            } else {
                None
            }
        };
        self.operation()?.update(change)?.ok_or(Error::Closed)
    }

    async fn read<R>(&self, mut read: impl FnMut(&mut Stm) -> Option<R>) -> Result<R, Error> {
        let _turn = self.0.reading.lock().await;
        loop {
            match self.update(&mut read)? {
                Some(result) => return Ok(result),
                None => self.wait(|event| *event == Output::Answered).await?,
            }
        }
    }

    /// Waits for an event that `is_awaited` accepts, or for a conflict, which it records.
    async fn wait(&self, is_awaited: fn(&Output) -> bool) -> Result<(), Error> {
        let select = |event| (is_awaited(&event) || event == Output::Conflict).then_some(event);
        let has_conflict = self.operation()?.next(select).await? == Output::Conflict;
        self.0.has_conflict.fetch_or(has_conflict, Ordering::Relaxed);
        Ok(())
    }
}
