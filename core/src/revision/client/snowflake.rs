//! Ids of a time, a worker's number and a sequence, which need nobody to be asked.

use crate::hash::pinned;

/// What is done when the clock is behind the last id.
#[pinned]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(rename_all = "snake_case")
)]
pub enum WhenBehind {
    /// [`IdError::Wait`], until it has caught up.
    #[default]
    Wait,
    /// Ids go on from the last one, with times that are yet to come. The same when a millisecond's sequence is used up.
    Borrow,
    /// [`IdError::ClockWentBack`].
    Refuse,
}

/// Settings of a [`Snowflake`]. All who make ids of one kind have the same epoch and bits.
#[pinned]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
#[non_exhaustive]
pub struct SnowflakeConfig {
    /// The Unix time from which milliseconds are counted. Default the beginning of 2020.
    pub epoch_ms: u64,
    /// Default 41, which lasts 69 years. All three are at most 64; 63 fit a signed number, 53 one of JavaScript.
    pub time_bits: u32,
    /// Default 10; at most 16.
    pub worker_bits: u32,
    /// Default 12.
    pub sequence_bits: u32,
    /// Default [`WhenBehind::Wait`].
    pub when_behind: WhenBehind,
    /// How far the clock may go back before that is refused in any case, and how much time is borrowed. Default 10,000.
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

/// Why there is no id. Nothing has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum IdError {
    /// A setting is outside its range.
    #[error("{0}")]
    Config(&'static str),
    /// Ask again after so many milliseconds.
    #[error("the next id is due in {0} ms")]
    Wait(u64),
    /// The clock is so many milliseconds behind what it read before.
    #[error("the clock went back by {0} ms")]
    ClockWentBack(u64),
    /// The time is before the epoch, or more than its bits hold.
    #[error("{0} is no time that these ids hold: expected milliseconds of Unix time from the epoch on")]
    TimeOutOfRange(u64),
    /// A [`Worker`](super::Worker) has no number, or its lease may have ended.
    #[error("the worker has no number: claim one, and wait until it is held")]
    NoNumber,
}

impl IdError {
    /// A stable name, the same in every binding.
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

/// Makes ids that only grow, for a worker whose number is given. A [`Worker`](super::Worker) gets the number from etcd.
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
#[pinned("Snowflake config worker last_ms sequence clock_ms")]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Snowflake {
    pub(super) config: SnowflakeConfig,
    pub(super) worker: u32,
    last_ms: u64,
    sequence: u64,
    /// The most that the clock has read.
    clock_ms: u64,
}

impl Snowflake {
    /// For a worker whose number was used up to the Unix time `after_ms`: the [`last_ms`](Self::last_ms) of its last life, or 0.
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
                "expected at least 1 bit of time, at most 16 of the worker, and at most 64 in all",
            ));
        }
        if u64::from(worker) > most(config.worker_bits) {
            return Err(IdError::Config("the worker's number does not fit into worker_bits"));
        }
        Ok(Self {
            config,
            worker,
            last_ms: after_ms,
            sequence: most(config.sequence_bits),
            clock_ms: 0,
        })
    }

    /// The next id, when the clock reads `unix_ms`.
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
            false if self.sequence < most(config.sequence_bits) => (self.last_ms, self.sequence + 1),
            false => (self.last_ms.checked_add(1).ok_or(out_of_range)?, 0),
        };
        let since = time
            .checked_sub(config.epoch_ms)
            .filter(|since| *since <= most(config.time_bits))
            .ok_or(out_of_range)?;
        let credit = if config.when_behind == WhenBehind::Borrow {
            config.tolerance_ms
        } else {
            0
        };
        if time - unix_ms > credit {
            return Err(IdError::Wait(time - unix_ms - credit));
        }
        (self.last_ms, self.sequence, self.clock_ms) = (time, sequence, self.clock_ms.max(unix_ms));
        Ok(
            (since.unbounded_shl(config.worker_bits) | u64::from(self.worker)).unbounded_shl(config.sequence_bits)
                | sequence,
        )
    }

    /// The Unix time in the last id.
    pub fn last_ms(&self) -> u64 {
        self.last_ms
    }

    /// The Unix time, the worker and the sequence of an id.
    pub fn parts(&self, id: u64) -> (u64, u32, u64) {
        let (config, upper) = (&self.config, id.unbounded_shr(self.config.sequence_bits));
        let time = upper.unbounded_shr(config.worker_bits).saturating_add(config.epoch_ms);
        (
            time,
            (upper & most(config.worker_bits)) as u32,
            id & most(config.sequence_bits),
        )
    }
}

/// The greatest number of so many bits.
pub(super) fn most(bits: u32) -> u64 {
    !u64::MAX.unbounded_shl(bits)
}
