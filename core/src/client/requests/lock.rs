//! The scripts and the timing of the drivers' Redis lock.
//!
//! A lock is a key that holds its owner's random token, taken with `SET key token NX PX ttl`. Each script gets that
//! key, and the token as its first argument. Drivers send them with `EVAL`, so that they keep their order and reach the
//! primary. A caller that limits its wait sends `SET` with [`submit_attempt`](crate::client::Client::submit_attempt).
//! If taking or releasing is cancelled or has an unknown outcome, a driver sends [`LOCK_RELEASE`] after it. The
//! client repeats a release that is lost, times out or is cancelled, until it is answered or the client is closed.
//!
//! Replication is asynchronous, so a failover can give the lock two holders.

/// The milliseconds between two attempts to take a lock.
pub const LOCK_RETRY_MS: u64 = 100;

/// Deletes the key and returns 1 if the token owns it. Otherwise returns 0.
pub const LOCK_RELEASE: &str = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0";

/// Sets the time to live to the second argument, in milliseconds, plus the remaining time if the third is `add`.
/// Returns 1, or 0 if the token does not own the key.
pub const LOCK_EXTEND: &str = "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end local left = ARGV[3] == 'add' and math.max(redis.call('PTTL', KEYS[1]), 0) or 0 return redis.call('PEXPIRE', KEYS[1], string.format('%.0f', ARGV[2] + left))";

/// Returns 1 if the token owns the key, -1 if another token does, and 0 if the lock is free.
pub const LOCK_STATE: &str =
    "local owner = redis.call('GET', KEYS[1]) return owner == ARGV[1] and 1 or owner and -1 or 0";
