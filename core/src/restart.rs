//! Finds out from `INFO` whether a primary has restarted without writes that a replica still has.

/// Both count whole seconds, and a replica notices a closed connection a moment later.
const SLACK_MS: i64 = 2_000;

/// A server's reply to `INFO`.
#[derive(Clone, Copy)]
pub(crate) struct Info<'a> {
    pub(crate) text: &'a str,
    /// The time of the reply, in milliseconds.
    pub(crate) at: i64,
}

impl<'a> Info<'a> {
    fn field(self, name: &str) -> &'a str {
        let value = self
            .text
            .lines()
            .find_map(|line| line.strip_prefix(name)?.strip_prefix(':'));
        value.unwrap_or_default()
    }

    fn number(self, name: &str) -> i64 {
        self.field(name).parse().unwrap_or(0)
    }

    fn time_before(self, name: &str) -> i64 {
        self.at.saturating_sub(self.number(name).saturating_mul(1_000))
    }

    fn has_keys(self) -> bool {
        self.text
            .lines()
            .any(|line| line.starts_with("db") && line.contains(":keys="))
    }

    fn has_had_link(self) -> bool {
        self.number("master_link_down_since_seconds") >= 0
    }

    /// Returns whether a replica's keys are from a primary, as of some time. `primary` is that primary's last reply.
    ///
    /// Without a primary's history, a replica reports the offset 1, or 0 if it has been a primary itself. Its own pings
    /// take any history beyond that.
    #[cfg(feature = "sentinel")]
    pub(crate) fn has_copy(self, primary: Self) -> bool {
        let offset = self.number("slave_repl_offset");
        match self.field("master_link_status") {
            "up" => true,
            // It has started from an append-only file, unless it has dropped its keys for a snapshot.
            _ if offset <= 1 => offset == 1 && self.has_keys(),
            _ if self.has_had_link() => true,
            // It has started from a snapshot, or has been the primary of other data.
            _ => self.field("master_replid") == primary.field("master_replid"),
        }
    }

    /// Returns whether a replica has writes that its primary has lost in a restart.
    pub(crate) fn has_lost_writes(self, primary: Self) -> bool {
        let is_same_history = self.field("master_replid") == primary.field("master_replid");
        // An append-only file has no replication ID, and is about as recent as a replica.
        let has_log = primary.number("aof_enabled") > 0 && primary.has_keys();
        if self.field("role") != "slave" || !self.has_keys() || has_log || is_same_history {
            return false;
        }
        // This is the end of the snapshot from which it has started, if any. A failover continues the offsets.
        let end = primary.number("second_repl_offset");
        if !self.has_had_link() {
            // It may be a former primary, whose offset says nothing. Its keys are still better than none.
            return end <= 0 && !primary.has_keys();
        }
        let started_at = primary.time_before("uptime_in_seconds");
        let was_cut_off = self.time_before("master_link_down_since_seconds") <= started_at.saturating_add(SLACK_MS);
        was_cut_off && self.number("slave_repl_offset") >= end
    }
}
