//! A lock in one Redis key.

use std::hash::{BuildHasher, RandomState};
use std::time::{Duration, SystemTime};

use quorate::client::lock::{LOCK_EXTEND, LOCK_RELEASE, LOCK_RETRY_MS, LOCK_STATE};
use quorate::command;
use quorate::resp::Argument;

use crate::{Error, Redis};

/// A lock from [`Redis::lock`]. Dropping it sends the release without waiting for it.
///
/// **A failover can give it two holders**, and so can a holder that outlasts its time to live. Where that would do harm,
/// use etcd's lock and its fencing token.
#[derive(Debug)]
#[must_use = "dropping a lock releases it"]
pub struct RedisLock {
    redis: Redis,
    key: Vec<u8>,
    token: String,
    may_be_held: bool,
}

impl Redis {
    /// Waits for a lock, which expires `ttl` after it is taken. To limit the wait, use [`tokio::time::timeout`].
    ///
    /// # Errors
    /// The same as for [`try_lock`](Self::try_lock).
    pub async fn lock(&self, key: impl Argument, ttl: Duration) -> Result<RedisLock, Error> {
        loop {
            if let Some(lock) = self.try_lock(&key, ttl).await? {
                return Ok(lock);
            }
            tokio::time::sleep(Duration::from_millis(LOCK_RETRY_MS)).await;
        }
    }

    /// Takes a lock for `ttl`, or returns `None` if it is held.
    ///
    /// # Errors
    /// The same as for [`call`](Self::call). After an unknown outcome or a cancellation, the client sends a release.
    pub async fn try_lock(&self, key: impl Argument, ttl: Duration) -> Result<Option<RedisLock>, Error> {
        let random = || RandomState::new().hash_one((std::process::id(), SystemTime::now()));
        let mut lock = RedisLock {
            redis: self.clone(),
            key: key.argument().into_owned(),
            token: format!("{:016x}{:016x}", random(), random()),
            may_be_held: true,
        };
        let taken = self.set(&lock.key, &lock.token).nx().px(milliseconds(ttl)).await;
        lock.may_be_held = taken.as_ref().map_or_else(Error::may_be_done, |&is_taken| is_taken);
        Ok(taken?.then_some(lock))
    }
}

impl RedisLock {
    /// Makes the lock expire `ttl` from now. Returns false if it was lost, or if `ttl` is zero, which releases it.
    ///
    /// # Errors
    /// The same as for [`Redis::call`]. It is safe to try again.
    pub async fn extend(&self, ttl: Duration) -> Result<bool, Error> {
        Ok(self.run(LOCK_EXTEND, ttl).await? && !ttl.is_zero())
    }

    /// Releases the lock. Returns false if it was lost before.
    ///
    /// # Errors
    /// The same as for [`Redis::call`]. The client then sends the release once more.
    pub async fn release(mut self) -> Result<bool, Error> {
        let was_owned = self.run(LOCK_RELEASE, Duration::ZERO).await?;
        self.may_be_held = false;
        Ok(was_owned)
    }

    /// Asks the primary whether the key still has this lock's token.
    ///
    /// # Errors
    /// The same as for [`Redis::call`].
    pub async fn is_owned(&self) -> Result<bool, Error> {
        self.run(LOCK_STATE, Duration::ZERO).await
    }

    /// Returns the random text that identifies the owner. It is not a fencing token.
    pub fn token(&self) -> &str {
        &self.token
    }

    async fn run(&self, script: &str, ttl: Duration) -> Result<bool, Error> {
        let ttl = milliseconds(ttl);
        let reply = self
            .redis
            .call(&command!["EVAL", script, 1, self.key, self.token, ttl])
            .await?;
        Ok(reply.as_int() == Some(1))
    }
}

impl Drop for RedisLock {
    fn drop(&mut self) {
        if self.may_be_held {
            let argv = command!["EVAL", LOCK_RELEASE, 1, self.key, self.token];
            // If this fails, the lock expires.
            _ = self
                .redis
                .0
                .0
                .submit(|client, now| Ok((client.submit(&argv, now)?, Vec::new())));
        }
    }
}

/// Rounds up, so that the key does not expire before its holder expects it.
fn milliseconds(ttl: Duration) -> u64 {
    ttl.as_nanos().div_ceil(1_000_000).try_into().unwrap_or(u64::MAX)
}
