//! Sentinel events, with the same names and messages as in Redis.

use alloc::string::String;

/// An event as a real sentinel publishes it. The name of its kind is the channel, and its message is the payload.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Event {
    /// The type of the event, such as `+sdown`.
    pub kind: EventKind,
    /// The payload, exactly as Redis formats it.
    pub message: String,
    /// The log level that Redis uses for the event.
    pub level: Level,
    /// The name of the master that the event concerns, if any.
    pub master: Option<String>,
}

/// The log level of an event. Warnings run the master's notification script, and debug events are not published.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Level {
    /// The debug level: logged, but not published.
    Debug,
    /// The verbose level: logged and published.
    Verbose,
    /// The notice level: logged and published.
    Notice,
    /// The warning level: logged, published and passed to the notification script.
    Warning,
}

macro_rules! kinds {
    ($($(#[$doc:meta])* $name:ident = $text:literal,)*) => {
        /// The type of a sentinel event, such as `+sdown` or `+switch-master`.
        ///
        /// # Payloads
        /// Unless stated otherwise, a payload is `<type> <name> <ip> <port>`, followed by `@ <master> <ip> <port>` for
        /// replicas and sentinels. Script events describe the script instead.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
        #[non_exhaustive]
        pub enum EventKind {
            $($(#[$doc])* #[cfg_attr(feature = "serde", serde(rename = $text))] $name,)*
        }

        impl EventKind {
            /// All event kinds, in declaration order.
            pub const ALL: &'static [Self] = &[$(Self::$name,)*];

            /// Returns the event's name, which is also the channel that it is published on.
            pub fn name(self) -> &'static str {
                match self { $(Self::$name => $text,)* }
            }
        }
    };
}

kinds! {
    /// Monitoring of a master started. The payload ends with `quorum N`.
    Monitor = "+monitor",
    /// Monitoring of a master stopped.
    Unmonitor = "-monitor",
    /// A setting of a master changed. The payload ends with `OPTION VALUE`.
    Set = "+set",
    /// A master was reset, which removes its known replicas and sentinels.
    ResetMaster = "+reset-master",
    /// A replica was discovered.
    Slave = "+slave",
    /// Another sentinel was discovered.
    Sentinel = "+sentinel",
    /// A known sentinel changed its address. The payload ends with `ip IP port PORT for RUNID`.
    SentinelAddressSwitch = "+sentinel-address-switch",
    /// A sentinel's new address was also applied to its entries under other masters. The payload ends with `N
    /// additional matching instances`.
    SentinelAddressUpdate = "+sentinel-address-update",
    /// A known sentinel was removed, because another sentinel announced the same address.
    SentinelInvalidAddr = "+sentinel-invalid-addr",
    /// An instance restarted: its run ID changed.
    Reboot = "+reboot",
    /// An instance's reported role changed, and now matches the sentinel's configuration. The payload ends with `new
    /// reported role is ROLE`.
    RoleChange = "+role-change",
    /// An instance's reported role changed, and does not match the sentinel's configuration. The payload ends with `new
    /// reported role is ROLE`.
    RoleMismatch = "-role-change",
    /// An instance is subjectively down: this sentinel considers it down.
    Sdown = "+sdown",
    /// An instance is no longer subjectively down.
    SdownOver = "-sdown",
    /// A master is objectively down: a quorum of sentinels considers it down. The payload ends with `#quorum N/QUORUM`.
    Odown = "+odown",
    /// A master is no longer objectively down. A leader also emits this when the others already monitor the new master.
    OdownOver = "-odown",
    /// The current epoch increased. The payload is the epoch.
    NewEpoch = "+new-epoch",
    /// This sentinel voted for a failover leader. The payload is the leader's run ID and the epoch.
    VoteForLeader = "+vote-for-leader",
    /// This sentinel started a failover attempt, and is waiting to be elected.
    TryFailover = "+try-failover",
    /// This sentinel was elected to lead the failover.
    ElectedLeader = "+elected-leader",
    /// The failover is selecting a replica to promote.
    SelectSlave = "+failover-state-select-slave",
    /// A replica was selected for promotion.
    SelectedSlave = "+selected-slave",
    /// The selected replica is about to be sent `SLAVEOF NO ONE`.
    SendSlaveofNoone = "+failover-state-send-slaveof-noone",
    /// The promotion command was sent, and the failover is waiting for it to take effect.
    WaitPromotion = "+failover-state-wait-promotion",
    /// The selected replica now reports the master role.
    PromotedSlave = "+promoted-slave",
    /// The failover is reconfiguring the other replicas to replicate from the new master.
    ReconfSlaves = "+failover-state-reconf-slaves",
    /// A replica was sent `SLAVEOF` with the new master's address.
    SlaveReconfSent = "+slave-reconf-sent",
    /// A replica was sent a best-effort `SLAVEOF` after the failover timed out.
    SlaveReconfSentBe = "+slave-reconf-sent-be",
    /// A replica has switched to the new master, and is synchronizing.
    SlaveReconfInprog = "+slave-reconf-inprog",
    /// A replica has finished synchronizing with the new master.
    SlaveReconfDone = "+slave-reconf-done",
    /// A replica did not switch to the new master in time.
    SlaveReconfSentTimeout = "-slave-reconf-sent-timeout",
    /// The failover ended.
    FailoverEnd = "+failover-end",
    /// The failover ended by timeout while reconfiguring the replicas.
    FailoverEndForTimeout = "+failover-end-for-timeout",
    /// The failover was aborted, because this sentinel was not elected.
    AbortNotElected = "-failover-abort-not-elected",
    /// The failover was aborted, because no replica is eligible for promotion.
    AbortNoGoodSlave = "-failover-abort-no-good-slave",
    /// The failover was aborted, because the selected replica did not become a master in time.
    AbortSlaveTimeout = "-failover-abort-slave-timeout",
    /// The address of a master changed. The payload is `NAME OLDIP OLDPORT NEWIP NEWPORT`.
    SwitchMaster = "+switch-master",
    /// Another sentinel announced a newer configuration, which this one adopted.
    ConfigUpdateFrom = "+config-update-from",
    /// An instance that should be a replica but reports the master role was sent `SLAVEOF`.
    ConvertToSlave = "+convert-to-slave",
    /// A replica of the wrong master was sent `SLAVEOF` with the right address.
    FixSlaveConfig = "+fix-slave-config",
    /// The sentinel entered TILT mode after a clock jump or a stall, and takes no action for a while. The payload is
    /// `#tilt mode entered`.
    Tilt = "+tilt",
    /// The sentinel left TILT mode. The payload is `#tilt mode exited`.
    TiltOver = "-tilt",
    /// A script started. This is not published.
    ScriptChild = "+script-child",
    /// A script exited. This is not published.
    ScriptChildOver = "-script-child",
    /// A script failed, and will not be retried.
    ScriptError = "-script-error",
    /// A script timed out, and is being killed.
    ScriptTimeout = "-script-timeout",
}

impl EventKind {
    /// Returns the log level that Redis uses for this kind of event.
    pub fn level(self) -> Level {
        match self {
            Self::ScriptChild | Self::ScriptChildOver => Level::Debug,
            Self::RoleChange | Self::RoleMismatch => Level::Verbose,
            Self::Slave
            | Self::Sentinel
            | Self::SentinelAddressSwitch
            | Self::SentinelAddressUpdate
            | Self::SentinelInvalidAddr
            | Self::Reboot
            | Self::SendSlaveofNoone
            | Self::WaitPromotion
            | Self::SlaveReconfSent
            | Self::SlaveReconfSentBe
            | Self::SlaveReconfInprog
            | Self::SlaveReconfDone
            | Self::SlaveReconfSentTimeout
            | Self::ConvertToSlave
            | Self::FixSlaveConfig => Level::Notice,
            _ => Level::Warning,
        }
    }
}
