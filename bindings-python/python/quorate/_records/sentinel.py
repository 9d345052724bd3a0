"""The settings, outputs and status records of `quorate.sentinel`."""

from __future__ import annotations

import enum
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal, TypeAlias, TypedDict

from .._lazy import keep_first_copy
from .._pickles import own_classes, publish
from .address import Address as Address


class Profile(enum.StrEnum):  # {@core sentinel::Profile}
    """The rules of failovers: those of Redis, or stricter ones without its known faults."""

    COMPAT = "compat"  # {@core}
    """The behaviour of Redis, for simulations and comparisons. It can promote an empty replica, let a restarted
    master empty its replicas, and elect two leaders for one outage (redis/redis#12865).
    """
    STRICT = "strict"  # {@core}
    """There is at most one leader and one master per epoch. A replica without the data is never promoted, and a
    master that restarts without it is failed over. This is safe alongside real sentinels, but the guarantees need
    all sentinels to use it.
    """


# ---- inputs


@dataclass(frozen=True, slots=True)
class MasterConfig:  # {@core sentinel::MasterConfig} `Sentinel` raises `SettingError` if one is invalid.
    """Settings for one monitored master. `Sentinel` raises `SettingError` if one is invalid."""

    name: str  # {@core}
    """The master name, by which all sentinels and clients refer to it. It must not contain spaces or commas."""
    host: str  # {@core}
    """The master's IP address, or its hostname if `Config.resolve_hostnames` is set."""
    port: int  # {@core}
    """The master's TCP port."""
    quorum: int  # {@core}
    """The number of sentinels that must consider the master down before a failover is attempted. At least 1.
    Electing a leader also needs a majority of all sentinels.
    """
    down_after: int = field(default=30_000, kw_only=True)  # {@core}
    """The time without a valid reply after which an instance is considered down (`down-after-milliseconds`). Default
    30,000 ms; at least 1.
    """
    failover_timeout: int = field(default=180_000, kw_only=True)  # {@core}
    """The time limit for each stage of a failover (`failover-timeout`). Attempts are at least twice this far apart.
    Default 180,000 ms; at least 1.
    """
    parallel_syncs: int = field(default=1, kw_only=True)  # {@core}
    """The number of replicas that a failover reconfigures at the same time (`parallel-syncs`). Default 1; at least
    1.
    """
    master_reboot_down_after: int = field(default=0, kw_only=True)  # {@core}
    """The time that a restarted master may spend loading before it is considered down
    (`master-reboot-down-after-period`). Default 0 ms, which means no limit.
    """
    auth_user: str | None = field(default=None, kw_only=True)  # {@core}
    """The username for authenticating to the master and its replicas (`auth-user`)."""
    auth_pass: str | None = field(default=None, kw_only=True, repr=False)  # {@core}
    """The password for authenticating to the master and its replicas (`auth-pass`)."""
    notification_script: str | None = field(default=None, kw_only=True)  # {@core}
    """The path of a script to run for each warning-level event (`notification-script`)."""
    client_reconfig_script: str | None = field(default=None, kw_only=True)  # {@core}
    """The path of a script to run when the master's address changes (`client-reconfig-script`)."""
    renamed_commands: Mapping[str, str] = field(default_factory=dict, kw_only=True, hash=False)
    """The commands that are renamed on the master and its replicas, from the original name to the new one
    (``rename-command``).
    """


@dataclass(frozen=True, slots=True, kw_only=True)
class Timing:  # {@core sentinel::Timing} Each must be at least 1.
    """Periods and timeouts in milliseconds. In Redis they are constants that only `SENTINEL DEBUG` can change. Each
    must be at least 1.
    """

    ping: int = 1_000  # {@core}
    """The maximum interval between PINGs to an instance (`ping-period`). Default 1,000 ms."""
    info: int = 10_000  # {@core}
    """The interval between INFO requests (`info-period`). A replica is polled every second instead while its master
    is objectively down or failing over, or its replication link is down. Default 10,000 ms.
    """
    ask: int = 1_000  # {@core}
    """The interval between requests that ask another sentinel whether a master is down (`ask-period`). Default 1,000
    ms.
    """
    publish: int = 2_000  # {@core}
    """The interval between hello messages (`publish-period`). Default 2,000 ms."""
    default_down_after: int = 30_000  # {@core}
    """The initial `down-after-milliseconds` of a master added by `SENTINEL MONITOR` (`default-down-after`). Default
    30,000 ms.
    """
    default_failover_timeout: int = 180_000  # {@core}
    """The initial `failover-timeout` of a master added by `SENTINEL MONITOR` (`default-failover-timeout`). Default
    180,000 ms.
    """
    tilt_trigger: int = 2_000  # {@core}
    """The longest gap between two ticks that does not trigger TILT mode (`tilt-trigger`). Default 2,000 ms."""
    tilt_period: int = 30_000  # {@core}
    """The duration of TILT mode, in which the sentinel takes no action (`tilt-period`). Default 30,000 ms."""
    slave_reconf_timeout: int = 10_000  # {@core}
    """The time that a replica may take to switch to the new master (`slave-reconf-timeout`). Default 10,000 ms."""
    min_link_reconnect: int = 15_000  # {@core}
    """The minimum age of a connection before it may be closed for inactivity (`min-link-reconnect-period`). Default
    15,000 ms.
    """
    election_timeout: int = 10_000  # {@core}
    """The time that a failover attempt waits to win its election, capped by `failover-timeout` (`election-timeout`).
    Default 10,000 ms.
    """
    script_max_runtime: int = 60_000  # {@core}
    """The time after which a running script is killed (`script-max-runtime`). Default 60,000 ms."""
    script_retry_delay: int = 30_000  # {@core}
    """The delay before the first retry of a script, doubled for each further retry (`script-retry-delay`). Default
    30,000 ms. A script runs at most ten times.
    """


@dataclass(frozen=True, slots=True, kw_only=True)
class Config:  # {@core sentinel::Config} Its constructor raises `SettingError` if one is invalid.
    """Settings of a `Sentinel`. Its constructor raises `SettingError` if one is invalid."""

    id: str  # {@core}
    """The sentinel's permanent run ID: 40 lower-case hexadecimal digits. A `sentinel myid` line overrides it."""
    seed: int  # {@core} From 0 to 2**64 - 1.
    """The random seed for the jitter of ticks and of failover start times. Give each sentinel a different seed. From
    0 to 2**64 - 1.
    """
    ip: str = "127.0.0.1"  # {@core}
    """The IP address at which others reach this sentinel. `announce_ip` overrides it. Default 127.0.0.1."""
    port: int = 26379  # {@core}
    """The port at which others reach this sentinel. `announce_port` overrides it. Default 26379."""
    profile: Profile = Profile.STRICT  # {@core}
    """The rules of failovers. Default `Profile.STRICT`."""
    masters: Sequence[MasterConfig] = ()  # {@core}
    """The masters to monitor from the start. `SENTINEL MONITOR` and configuration lines can add more. A master
    removed with `SENTINEL REMOVE` stays removed after a restart, because the persisted lines record the removal.
    """
    announce_ip: str | None = None  # {@core}
    """The host to announce in hello messages instead of `ip` (`sentinel announce-ip`)."""
    announce_port: int | None = None  # {@core}
    """The port to announce in hello messages instead of `port` (`sentinel announce-port`)."""
    resolve_hostnames: bool = False  # {@core}
    """Whether hostnames are accepted as well as IP addresses (`sentinel resolve-hostnames`). Default false."""
    announce_hostnames: bool = False  # {@core}
    """Whether replies, hello messages and commands use hostnames instead of IP addresses (`sentinel
    announce-hostnames`). Default false.
    """
    requirepass: str | None = field(default=None, repr=False)  # {@core}
    """The password that clients must authenticate with (`requirepass`). It is also used to authenticate to other
    sentinels, unless `sentinel_pass` is set.
    """
    sentinel_user: str | None = None  # {@core}
    """The username for authenticating to other sentinels (`sentinel sentinel-user`)."""
    sentinel_pass: str | None = field(default=None, repr=False)  # {@core}
    """The password for authenticating to other sentinels (`sentinel sentinel-pass`)."""
    deny_scripts_reconfig: bool = True  # {@core}
    """Whether `SENTINEL SET` is forbidden to change script paths (`sentinel deny-scripts-reconfig`). Default true."""
    timing: Timing = Timing()  # {@core}
    """The periods and timeouts that are constant in a real sentinel unless `SENTINEL DEBUG` changes them."""
    trace: bool = False  # {@core}
    """Whether to emit `Trace` diagnostics. Default false."""
    max_instances: int = 100_000  # {@core}
    """The maximum total number of masters, replicas and sentinels to track. Further ones are ignored. Default
    100,000.
    """

    def __post_init__(self) -> None:
        object.__setattr__(self, "masters", tuple(self.masters))
        object.__setattr__(self, "profile", Profile(self.profile))


# ---- outputs


@dataclass(frozen=True, slots=True)
class Connect:  # {@core sentinel::Output::Connect}
    """A request to open a connection. Commands for it follow immediately: buffer them until it is established.
    Report the result with `Sentinel.connected` or `Sentinel.disconnected`.
    """

    link: int  # {@core}
    """The ID of the new connection."""
    address: Address
    """The address of the instance to connect to."""
    kind: Literal["command", "pub_sub"]  # {@core}
    """The purpose of the connection: commands or Pub/Sub."""
    instance: Literal["master", "replica", "sentinel"]  # {@core}
    """The kind of instance at the address: a master, a replica or a sentinel."""


@dataclass(frozen=True, slots=True)
class Close:  # {@core sentinel::Output::Close}
    """A request to close a connection. Do not report it as disconnected afterwards."""

    link: int  # {@core}
    """The ID of the connection to close."""


@dataclass(frozen=True, slots=True)
class Send:  # {@members sentinel::Output::Send}
    """A request to send a command on a connection.

    >>> from quorate.sentinel import Send
    >>> Send(1, (b"PING",)).data
    b'*1\\r\\n$4\\r\\nPING\\r\\n'
    """

    link: int  # {@core}
    """The ID of the connection to send on."""
    argv: Sequence[bytes] = field(repr=False)  # {@core}
    """The command and its arguments."""

    @property
    def data(self) -> bytes:
        """The command, encoded as RESP."""
        from .. import _quorate

        return _quorate.encode_command(list(self.argv))


@dataclass(frozen=True, slots=True)
class Persist:  # {@members sentinel::Output::Persist}
    """A request to durably replace all previously persisted configuration lines with these.

    Afterwards, call `Sentinel.persisted` or `Sentinel.persist_failed`. Other outputs are held back until then, so that
    a vote is never sent before it is durable. Pass the lines to the `Sentinel` constructor after a restart.
    `rewrite_config` merges them into a configuration file.
    """

    ticket: int  # {@core}
    """The ID with which to acknowledge this write."""
    lines: Sequence[str] = field(repr=False)  # {@core}
    """The configuration lines, without line endings."""


@dataclass(frozen=True, slots=True)
class Reply:  # {@members sentinel::Output::Reply}
    """A request to send a client the reply to its command, or a pub/sub message.

    >>> from quorate.sentinel import Reply
    >>> Reply(7, b"+PONG\\r\\n").value
    b'PONG'
    """

    client: int  # {@core}
    """The ID of the client to send to."""
    data: bytes
    """The bytes to send, encoded in the client's RESP version."""

    @property
    def value(self) -> Any:
        """The reply, as decoded by `quorate.resp.Decoder`."""
        from .. import _quorate

        decoder = _quorate.Decoder()
        decoder.feed(self.data)
        return decoder.poll()


@dataclass(frozen=True, slots=True)
class CloseClient:  # {@core sentinel::Output::CloseClient}
    """A request to close a client's connection once the preceding replies are sent. The cause is `CLIENT KILL`, a
    deleted user or `maxclients`. The sentinel has already dropped the client's state.
    """

    client: int
    """The client's ID."""
    data: bytes = field(default=b"", repr=False)
    """Always empty. Stored pickles have this field."""


@dataclass(frozen=True, slots=True)
class Event:  # {@members sentinel::Event}
    """An event that a real sentinel publishes and logs. Subscribed clients receive it through a `Reply`."""

    kind: str
    """The type of the event, which is also its pub/sub channel, such as ``+sdown`` or ``+switch-master``."""
    message: str  # {@core}
    """The payload, exactly as Redis formats it."""
    level: Literal["debug", "verbose", "notice", "warning"]  # {@core} Events of level `debug` are not published.
    """The log level that Redis uses for the event. Events of level `debug` are not published."""
    master: str | None  # {@core}
    """The name of the master that the event concerns, if any."""


@dataclass(frozen=True, slots=True)
class RunScript:  # {@core sentinel::Output::RunScript}
    """A request to run a script. Call `Sentinel.script_finished` when it exits."""

    script: int  # {@core}
    """The ID of this run."""
    path: str  # {@core}
    """The path of the executable."""
    args: Sequence[str]  # {@core}
    """The command-line arguments, without the path."""


@dataclass(frozen=True, slots=True)
class KillScript:  # {@core sentinel::Output::KillScript}
    """A request to kill a script that has timed out. Its exit must still be reported with
    `Sentinel.script_finished`.
    """

    script: int  # {@core}
    """The ID of the run to kill."""


@dataclass(frozen=True, slots=True)
class Resolve:  # {@core sentinel::Output::Resolve}
    """A request to resolve a hostname. Report the result with `Sentinel.resolved`."""

    host: str  # {@core}
    """The hostname to resolve."""


@dataclass(frozen=True, slots=True)
class Exit:  # {@core sentinel::Output::Exit}
    """A request to exit immediately, after `SHUTDOWN` or for a crash set up by `SENTINEL SIMULATE-FAILURE`."""

    code: int  # {@core}
    """The exit code: 0 for `SHUTDOWN`, 99 for a simulated crash."""


@dataclass(frozen=True, slots=True)
class Trace:  # {@members sentinel::Output::Trace}
    """A diagnostic event that explains a decision. Emitted only if the setting ``trace`` is on."""

    kind: str
    """The event's name in snake case, such as ``vote_given`` or ``replica_passed_over``."""
    fields: Mapping[str, Any]
    """The event's details, by name."""


Output: TypeAlias = (
    Connect | Close | Send | Persist | Reply | CloseClient | Event | RunScript | KillScript | Resolve | Exit | Trace
)
"""Any output of a `Sentinel`, for annotations."""


# ---- status


@dataclass(frozen=True, slots=True)
class Quorum:  # {@core sentinel::Quorum}
    """What a number of sentinels can decide about one master."""

    known: int  # {@core}
    """The number of sentinels that are known, up or not."""
    available: int  # {@core}
    """The number of those that are reachable, or that agree."""
    quorum: int  # {@core}
    """The master's configured quorum."""
    majority: int  # {@core}
    """More than half of the known sentinels."""
    votes_needed: int  # {@core}
    """The number of votes that elects a leader: the majority or the quorum, whichever is higher."""
    can_mark_down: bool  # {@core}
    """Whether the available sentinels can mark the master as objectively down."""
    can_elect: bool  # {@core}
    """Whether they can elect a leader, and so fail the master over. `SENTINEL CKQUORUM` replies `OK` exactly then."""
    tolerated_failures: int  # {@core}
    """The number of further sentinels that may fail while a leader can still be elected. It is also 0 if none can
    be.
    """


class AddressStatus(TypedDict):  # {@core sentinel::Address}
    """The network address of a Redis server or a sentinel (`sentinelAddr`)."""

    host: str  # {@core}
    """The host as given: an IP address, or a hostname if hostname resolution is enabled."""
    ip: str  # {@core}
    """The IP address of the host. Empty until a hostname is resolved."""
    port: int  # {@core}
    """The TCP port."""


class InstanceStatus(TypedDict):  # {@core sentinel::InstanceStatus} Times are in milliseconds on the driver's clock.
    """The state common to all monitored instances: masters, replicas and sentinels. Times are in milliseconds on the
    driver's clock.
    """

    kind: Literal["master", "replica", "sentinel"]  # {@core}
    """The kind of instance, according to the sentinel's configuration."""
    name: str  # {@core}
    """The name used in events: the master name, a replica's `host:port`, or a sentinel's run ID."""
    run_id: str | None  # {@core}
    """The instance's run ID, if known."""
    address: AddressStatus  # {@core}
    """The instance's network address."""
    flags: list[str]  # {@core}
    """The names of the flags that are set, such as `s_down`, as shown by `SENTINEL MASTER`."""
    disconnected: bool  # {@core}
    """Whether the command connection or the Pub/Sub connection to the instance is missing."""
    ping_pending_since: int | None  # {@core}
    """The time at which the oldest unanswered PING was sent, in milliseconds on the driver's clock. Absent if all
    were answered.
    """
    last_avail: int | None  # {@core}
    """The time of the last valid PING reply, or the start of monitoring if there was none, in milliseconds on the
    driver's clock.
    """
    s_down_since: int | None  # {@core}
    """The time at which the instance last became subjectively down, in milliseconds on the driver's clock. It is
    kept after the instance recovers, and absent if it was never down.
    """
    o_down_since: int | None  # {@core}
    """The time at which the instance last became objectively down, in milliseconds on the driver's clock. It is kept
    after the instance recovers, and absent if it was never down.
    """
    info_refresh: int | None  # {@core}
    """The time of the last INFO reply, in milliseconds on the driver's clock. Absent if there was none."""
    role_reported: Literal["master", "replica", "unknown"]  # {@core}
    """The role that the instance reports in INFO."""
    role_reported_since: int  # {@core}
    """The time at which the reported role last changed, in milliseconds on the driver's clock."""


class ReplicaStatus(TypedDict):  # {@core sentinel::ReplicaStatus}
    """The state of a monitored replica."""

    instance: InstanceStatus  # {@core}
    """The replica's address, flags and liveness."""
    priority: int  # {@core}
    """The replica's `replica-priority`. Lower values are promoted first, and 0 means never."""
    offset: int  # {@core}
    """The replica's replication offset, in bytes."""
    link_down_time: int  # {@core}
    """The time for which the replica reports its link to the master as down, in milliseconds."""
    link_up: bool  # {@core}
    """Whether the replica reports its link to the master as up."""
    master_host: str | None  # {@core}
    """The host of the master that the replica reports replicating from."""
    master_port: int  # {@core}
    """The port of the master that the replica reports replicating from."""


class SentinelStatus(TypedDict):  # {@core sentinel::SentinelStatus}
    """The state of another sentinel that monitors the same master."""

    instance: InstanceStatus  # {@core}
    """The other sentinel's address, flags and liveness."""
    master_down: bool  # {@core}
    """Whether the other sentinel reports the master as down."""
    last_down_reply: int  # {@core}
    """The time of the other sentinel's last reply to `SENTINEL IS-MASTER-DOWN-BY-ADDR`, in milliseconds on the
    driver's clock.
    """
    last_hello: int  # {@core}
    """The time of the other sentinel's last hello message, in milliseconds on the driver's clock."""
    leader: str | None  # {@core}
    """The run ID that the other sentinel voted for as failover leader."""
    leader_epoch: int  # {@core}
    """The epoch of the other sentinel's vote."""


class MasterStatus(TypedDict):  # {@core sentinel::MasterStatus}
    """The state of a monitored master, with its replicas, its other sentinels and its failover."""

    name: str  # {@core}
    """The master name."""
    instance: InstanceStatus  # {@core}
    """The state of the master instance. It keeps the old master's address until a failover has ended."""
    current_address: AddressStatus  # {@core}
    """The master address given to clients. During a failover, it changes as soon as the promotion is confirmed."""
    quorum: int  # {@core}
    """The number of sentinels that must consider the master down before a failover is attempted."""
    majority: int  # {@core}
    """The number of votes that make a majority of all sentinels ever known for this master."""
    agree: int  # {@core}
    """The number of sentinels that currently consider the master down, including this one."""
    config_epoch: int  # {@core}
    """The epoch of the master's current configuration."""
    leader: str | None  # {@core}
    """The run ID of the sentinel that this one last voted for as failover leader."""
    leader_epoch: int  # {@core}
    """The epoch of this sentinel's last vote."""
    failover_state: Literal[
        "none", "wait_start", "select_slave", "send_slaveof_noone", "wait_promotion", "reconf_slaves", "update_config"
    ]
    """The stage of this sentinel's failover of the master, or ``none``."""
    failover_epoch: int  # {@core}
    """The epoch of this sentinel's last failover attempt."""
    failover_start: int | None  # {@core}
    """The start time of the last failover attempt, by this sentinel or by one that it voted for, in milliseconds on
    the driver's clock. Absent if there was none.
    """
    next_failover: int | None  # {@core}
    """The earliest time at which this sentinel starts another automatic failover, in milliseconds on the driver's
    clock. Absent before the first attempt.
    """
    failover_state_change: int | None  # {@core}
    """The time at which the failover entered its current stage, in milliseconds on the driver's clock. Absent before
    the first failover.
    """
    promoted: str | None  # {@core}
    """The name (`host:port`) of the replica selected for promotion."""
    down_after: int  # {@core}
    """The time without a valid reply after which an instance is considered down, in milliseconds
    (`down-after-milliseconds`).
    """
    failover_timeout: int  # {@core}
    """The time limit for each stage of a failover, in milliseconds (`failover-timeout`)."""
    parallel_syncs: int  # {@core}
    """The number of replicas that a failover reconfigures at the same time (`parallel-syncs`)."""
    replicas: list[ReplicaStatus]  # {@core}
    """The master's replicas, sorted by name."""
    sentinels: list[SentinelStatus]  # {@core}
    """The other sentinels that monitor this master, sorted by run ID."""


class Status(TypedDict):  # {@members sentinel::Status}
    """A snapshot of a sentinel's state.

    Timestamps are in milliseconds on the driver's clock, and are `None` if the event has never happened.
    """

    id: str  # {@core}
    """This sentinel's run ID."""
    current_epoch: int  # {@core}
    """The current epoch, which all monitored masters share."""
    tilt_since: int | None
    """The time at which TILT mode began, or `None` outside TILT mode."""
    masters: list[MasterStatus]  # {@core}
    """The monitored masters, sorted by name."""


publish("quorate.sentinel", own_classes(globals()))

keep_first_copy(__name__)
