//! Snowflake IDs: a timestamp, a worker number and a sequence number, generated without coordination.

/// The policy for when the clock is behind the timestamp of the last ID.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(rename_all = "snake_case")
)]
pub enum WhenBehind {
    /// Fail with [`IdError::Wait`] until the clock has caught up.
    #[default]
    Wait,
    /// Continue from the last ID with future timestamps. This also applies when a millisecond's sequence numbers run
    /// out.
    Borrow,
    /// Fail with [`IdError::ClockWentBack`].
    Refuse,
}

/// Settings of a [`Snowflake`]. All generators of one kind of ID must use the same epoch and bit widths.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
#[non_exhaustive]
pub struct SnowflakeConfig {
    /// The Unix time in milliseconds from which timestamps count. Default the start of 2020.
    pub epoch_ms: u64,
    /// The width of the timestamp in bits. Default 41, which lasts 69 years. The three widths may total at most 64; 63
    /// bits fit a signed integer, and 53 a JavaScript number.
    pub time_bits: u32,
    /// The width of the worker number in bits, at most 16. Default 10.
    pub worker_bits: u32,
    /// The width of the per-millisecond sequence number in bits. Default 12.
    pub sequence_bits: u32,
    /// The policy for when the clock is behind the last ID. Default [`WhenBehind::Wait`].
    pub when_behind: WhenBehind,
    /// The limit in milliseconds on how far the clock may go back under any policy, and on how far IDs may run ahead of
    /// it. Default 10,000.
    pub tolerance_ms: u64,
}

impl Default for SnowflakeConfig {
    fn default() -> Self {
        Self {
            epoch_ms: 1_577_836_800_000,
            time_bits: 41,
            worker_bits: 10,
            sequence_bits: 12,
            when_behind: WhenBehind::Wait,
            tolerance_ms: 10_000,
        }
    }
}

/// The reason that no ID was generated. The generator is unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum IdError {
    /// A setting is out of range.
    #[error("{0}")]
    Config(&'static str),
    /// The next ID is not available yet. Retry after this many milliseconds.
    #[error("the next id is due in {0} ms")]
    Wait(u64),
    /// The clock went back by this many milliseconds.
    #[error("the clock went back by {0} ms")]
    ClockWentBack(u64),
    /// The time is before the epoch, or too large for the timestamp's bits.
    #[error("time {0} is out of range: expected Unix milliseconds from the epoch on, within time_bits")]
    TimeOutOfRange(u64),
    /// A [`Worker`](super::Worker) has no worker number, or its lease may have expired.
    #[error("the worker has no number: claim one, and wait until it is held")]
    NoNumber,
}

impl IdError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Config(_) => "invalid_config",
            Self::Wait(_) => "id_not_due",
            Self::ClockWentBack(_) => "clock_went_back",
            Self::TimeOutOfRange(_) => "time_out_of_range",
            Self::NoNumber => "no_number",
        }
    }
}

/// A generator of strictly increasing IDs for a fixed worker number. A [`Worker`](super::Worker) gets the number from
/// etcd instead.
///
/// ```
/// use quorate::revision::client::{IdError, Snowflake, SnowflakeConfig};
///
/// let mut ids = Snowflake::new(SnowflakeConfig::default(), 7, 0)?;
/// let id = ids.next_id(1_800_000_000_000)?;
/// assert_eq!(ids.parts(id), (1_800_000_000_000, 7, 0));
/// assert_eq!(ids.next_id(1_799_999_999_995), Err(IdError::Wait(5)));
/// # Ok::<(), IdError>(())
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Snowflake {
    pub(super) config: SnowflakeConfig,
    pub(super) worker: u32,
    last_ms: u64,
    sequence: u64,
    /// The highest clock reading so far.
    clock_ms: u64,
}

impl Snowflake {
    /// Creates a generator whose IDs have timestamps after a given Unix time, in milliseconds. Pass the
    /// [`last_ms`](Self::last_ms) of the previous generator with this worker number, or 0.
    ///
    /// # Errors
    /// [`IdError::Config`].
    pub fn new(config: SnowflakeConfig, worker: u32, after_ms: u64) -> Result<Self, IdError> {
        let bits = config
            .time_bits
            .saturating_add(config.worker_bits)
            .saturating_add(config.sequence_bits);
        if config.time_bits == 0 || config.worker_bits > 16 || bits > 64 {
            return Err(IdError::Config(
                "expected time_bits of at least 1, worker_bits of at most 16, and at most 64 bits in total",
            ));
        }
        if u64::from(worker) > max_value(config.worker_bits) {
            return Err(IdError::Config("the worker number does not fit into worker_bits"));
        }
        Ok(Self {
            config,
            worker,
            last_ms: after_ms,
            sequence: max_value(config.sequence_bits),
            clock_ms: 0,
        })
    }

    /// Returns the next ID. `unix_ms` is the current Unix time in milliseconds.
    ///
    /// # Errors
    /// [`IdError::Wait`], [`IdError::ClockWentBack`], [`IdError::TimeOutOfRange`].
    pub fn next_id(&mut self, unix_ms: u64) -> Result<u64, IdError> {
        let config = &self.config;
        let back = self.clock_ms.saturating_sub(unix_ms);
        if back > config.tolerance_ms || (back > 0 && config.when_behind == WhenBehind::Refuse) {
            return Err(IdError::ClockWentBack(back));
        }
        let out_of_range = IdError::TimeOutOfRange(unix_ms);
        let (time, sequence) = match unix_ms > self.last_ms {
            true => (unix_ms, 0),
            false if self.sequence < max_value(config.sequence_bits) => (self.last_ms, self.sequence + 1),
            false => (self.last_ms.checked_add(1).ok_or(out_of_range)?, 0),
        };
        let since = time
            .checked_sub(config.epoch_ms)
            .filter(|since| *since <= max_value(config.time_bits))
            .ok_or(out_of_range)?;
        let credit = if config.when_behind == WhenBehind::Borrow {
            config.tolerance_ms
        } else {
            0
        };
        if time - unix_ms > credit {
            return Err(IdError::Wait(time - unix_ms - credit));
        }
        self.last_ms = time;
        self.sequence = sequence;
        self.clock_ms = self.clock_ms.max(unix_ms);
        Ok(
            (since.unbounded_shl(config.worker_bits) | u64::from(self.worker)).unbounded_shl(config.sequence_bits)
                | sequence,
        )
    }

    /// Returns the timestamp of the last ID, as Unix time in milliseconds.
    pub fn last_ms(&self) -> u64 {
        self.last_ms
    }

    /// Splits an ID into its Unix time in milliseconds, its worker number and its sequence number.
    pub fn parts(&self, id: u64) -> (u64, u32, u64) {
        let (config, upper) = (&self.config, id.unbounded_shr(self.config.sequence_bits));
        let time = upper.unbounded_shr(config.worker_bits).saturating_add(config.epoch_ms);
        (
            time,
            (upper & max_value(config.worker_bits)) as u32,
            id & max_value(config.sequence_bits),
        )
    }
}

/// Returns the largest number that fits in `bits` bits.
pub(super) fn max_value(bits: u32) -> u64 {
    !u64::MAX.unbounded_shl(bits)
}
