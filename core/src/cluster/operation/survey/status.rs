//! One node's answer to a survey.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use crate::cluster::operation::Cause;
use crate::cluster::operation::connections::{Peer, Pipeline};
use crate::cluster::operation::migration::dialect::{FINAL_STATES, Servers, field};
use crate::cluster::operation::migration::migrate::BYTES_PER_MIGRATE;
use crate::cluster::operation::obstacle::{Obstacle, require_success, text};
use crate::cluster::{Address, ClusterNode, NodeRole, OpenWay, SlotMap, SlotRange};
use crate::resp::Value;
use crate::restart;

/// The default of `cluster-node-timeout`, for servers that forbid `CONFIG`.
pub(crate) const DEFAULT_NODE_TIMEOUT_MS: u64 = 15_000;

#[derive(Clone)]
pub(crate) struct Status {
    pub(crate) peer: Peer,
    pub(crate) map: SlotMap,
    pub(crate) ranges: Vec<SlotRange>,
    /// The node's own line.
    pub(crate) me: ClusterNode,
    /// The slots that it claims, in order.
    pub(crate) slots: Vec<u16>,
    /// Its open slots in order, each with the index of its entry in the map.
    open: Vec<(u16, usize)>,
    pub(crate) is_meeting: bool,
    pub(crate) node_timeout_ms: u64,
    /// The IP address at which it accepted the connection.
    pub(crate) local_ip: Option<String>,
    /// Its kind of atomic slot migration.
    pub(crate) dialect: Option<Servers>,
    /// Its atomic migrations, latest first, if it may be asked for them.
    pub(crate) migrations: Option<Vec<Migration>>,
    /// The ID of the node that it replicates, which may be a replica too.
    pub(crate) follows: Option<String>,
    /// Whether it has `cluster-replica-no-failover`.
    pub(crate) never_takes_over: bool,
    /// Whether it is a Valkey with `aof-use-rdb-preamble no`.
    pub(crate) has_plain_aof: bool,
    /// The replies to `CLUSTER INFO` and `INFO`.
    info: String,
    /// The reply to `INFO commandstats`.
    statistics: String,
}

#[derive(Clone)]
pub(crate) struct Migration {
    pub(crate) id: String,
    pub(crate) operation: String,
    pub(crate) state: String,
    /// The ID of the source, on Redis.
    pub(crate) source: String,
    pub(crate) error: String,
}

/// What a node can be asked, beyond the commands of every server.
#[derive(Clone, Copy, Default)]
pub(crate) struct Abilities {
    dialect: Option<Servers>,
    has_statistics: bool,
}

impl Abilities {
    pub(crate) fn extend_query(self, is_brief: bool) -> bool {
        self.dialect.is_some() || (self.has_statistics && !is_brief)
    }
}

impl Status {
    /// Returns the survey's commands. Migrations come first, so that the map shows the result of a finished one.
    ///
    /// A brief survey omits what only changes need. The first call of each command takes a full cache's memory.
    pub(crate) fn query(abilities: Abilities, is_brief: bool) -> Pipeline {
        let mut query = match abilities.dialect {
            Some(Servers::Redis) => Pipeline::of(&["CLUSTER", "MIGRATION", "STATUS", "ALL"]),
            Some(Servers::Valkey) => Pipeline::of(&["CLUSTER", "GETSLOTMIGRATIONS"]),
            None => Pipeline::default(),
        };
        if !is_brief {
            if abilities.dialect == Some(Servers::Valkey) {
                query = query.and(&["CONFIG", "GET", "aof-use-rdb-preamble"]);
            }
            if abilities.has_statistics {
                query = query.and(&["INFO", "commandstats"]);
            }
            query = query
                .and(&["CLIENT", "INFO"])
                .and(&["CONFIG", "GET", "cluster-node-timeout"]);
        }
        query
            .and(&["INFO"])
            .and(&["CLUSTER", "INFO"])
            .and(&["CLUSTER", "NODES"])
    }

    /// `asked` are the abilities of the query.
    pub(crate) fn parse(peer: Peer, asked: Abilities, replies: &[Value]) -> Result<Self, Obstacle> {
        let invalid = |reason: String| Obstacle::new(&peer.address, Cause::Refused(reason));
        let [first @ .., info, cluster_info, nodes] = replies else {
            return Err(invalid("too few replies".into()));
        };
        let (migrations, statistics, client, timeout) = match first {
            [rest @ .., statistics, client, timeout] if asked.has_statistics => (rest, statistics, client, timeout),
            [rest @ .., client, timeout] => (rest, &Value::Null, client, timeout),
            _ => (first, &Value::Null, &Value::Null, &Value::Null),
        };
        require_success(&peer.address, &replies[replies.len() - 3..])?;
        let nodes = text(nodes);
        let map = SlotMap::from_nodes_text(&nodes, &peer.address).map_err(|error| invalid(error.to_string()))?;
        let me = map.nodes().iter().find(|node| node.myself).cloned();
        let me = me.ok_or_else(|| invalid("its CLUSTER NODES has no line with myself".into()))?;
        let ranges = map.ranges();
        let is_mine = |range: &&SlotRange| map.node_for_slot(*range.slots.start()).is_some_and(|node| node.myself);
        let mut open = Vec::from_iter(map.open_slots().iter().map(|open| open.slot).zip(0..));
        open.sort();
        let timeout = timeout.items().last().and_then(|value| text(value).parse::<u32>().ok());
        let local = text(client);
        let local = local
            .split(' ')
            .find_map(|word| Address::parse(word.strip_prefix("laddr=")?));
        let preamble = migrations.get(1).and_then(|setting| setting.items().last());
        let own_line = nodes.lines().find(|line| line.starts_with(&me.id)).unwrap_or_default();
        let mut own_words = own_line.split(' ').skip(2);
        let (flags, followed) = (own_words.next().unwrap_or_default(), own_words.next());
        let migrations = migrations.first().filter(|reply| !reply.is_error());
        let mut status = Self {
            slots: ranges
                .iter()
                .filter(is_mine)
                .flat_map(|range| range.slots.clone())
                .collect(),
            is_meeting: nodes.contains(" handshake "),
            node_timeout_ms: timeout.map_or(DEFAULT_NODE_TIMEOUT_MS, u64::from),
            local_ip: local.map(|address| address.host),
            dialect: None,
            migrations: migrations.map(|reply| reply.items().iter().map(Migration::parse).collect()),
            follows: followed.filter(|id| *id != "-").map(String::from),
            never_takes_over: flags.contains("nofailover"),
            has_plain_aof: preamble.is_some_and(|value| text(value) == "no"),
            statistics: text(statistics),
            info: [text(cluster_info), text(info)].join("\n"),
            peer,
            map,
            ranges,
            me,
            open,
        };
        status.dialect = match status.info("cluster_slot_migration_active_tasks") {
            "" => (status.number("valkey_version") >= 9).then_some(Servers::Valkey),
            _ => Some(Servers::Redis),
        };
        Ok(status)
    }

    pub(crate) fn abilities(&self) -> Abilities {
        Abilities {
            dialect: self.dialect,
            has_statistics: !self.info("total_commands_processed").is_empty(),
        }
    }

    pub(crate) fn id(&self) -> &str {
        &self.me.id
    }

    pub(crate) fn address(&self) -> &Address {
        &self.peer.address
    }

    pub(crate) fn is_primary(&self) -> bool {
        self.me.role == NodeRole::Primary
    }

    /// Returns whether it knows no other node.
    pub(crate) fn is_alone(&self) -> bool {
        self.map.nodes().len() == 1
    }

    /// Returns the ID of its shard's primary, which may be its own.
    pub(crate) fn primary(&self) -> Option<&str> {
        self.primary_of(self.id())
    }

    /// Returns the ID of the primary of a node's shard, in its view.
    pub(crate) fn primary_of(&self, id: &str) -> Option<&str> {
        let shard = self.map.shard_of_node(self.map.find_id(id)?)?;
        Some(&self.map.node(self.map.shards().get(usize::from(shard))?.primary?)?.id)
    }

    /// Returns its line about a node.
    pub(crate) fn view_of(&self, id: &str) -> Option<&ClusterNode> {
        self.map.node(self.map.find_id(id)?)
    }

    /// Returns whether it tries in vain to reach a node at another address than the one at which that has answered.
    pub(crate) fn has_old_address_of(&self, node: &Self) -> bool {
        self.view_of(node.id())
            .is_some_and(|line| !line.myself && !line.is_reached() && line.address.as_ref() != Some(node.address()))
    }

    /// Returns the other side of a slot that it is migrating or importing.
    pub(crate) fn open_to(&self, slot: u16, way: OpenWay) -> Option<&str> {
        let at = self.open.binary_search_by_key(&slot, |(slot, _)| *slot).ok()?;
        let open = self.map.open_slots().get(self.open[at].1)?;
        (open.way == way).then_some(&open.peer)
    }

    /// Returns a field of `INFO` or `CLUSTER INFO`, which is empty if it is missing.
    pub(crate) fn info(&self, name: &str) -> &str {
        let value = self
            .info
            .lines()
            .find_map(|line| line.strip_prefix(name)?.strip_prefix(':'));
        value.unwrap_or_default()
    }

    /// Returns a numeric field or a major version, or 0.
    pub(crate) fn number(&self, name: &str) -> u64 {
        let digits = self.info(name).split('.').next();
        digits.and_then(|digits| digits.parse().ok()).unwrap_or(0)
    }

    /// Returns each command that it has run, with the number of its calls.
    pub(crate) fn calls(&self) -> impl Iterator<Item = (&str, u64)> {
        self.statistics.lines().filter_map(|line| {
            let (name, rest) = line.strip_prefix("cmdstat_")?.split_once(":calls=")?;
            Some((name, rest.split(',').next()?.parse().ok()?))
        })
    }

    /// Returns whether it is a replica that is receiving its primary's writes.
    pub(crate) fn is_linked(&self) -> bool {
        self.info("master_link_status") == "up"
    }

    /// Returns whether it is a replica that has neither a link, nor keys, nor a primary's history.
    pub(crate) fn lacks_data(&self) -> bool {
        self.info("master_link_status") == "down" && self.keys() == 0 && self.number("slave_repl_offset") <= 1
    }

    /// Returns whether it is a replica with writes that its primary has lost in a restart.
    pub(crate) fn has_lost_writes(&self, primary: &Self) -> bool {
        let [own, other] = [self, primary].map(|node| restart::Info {
            text: &node.info,
            at: 0,
        });
        !self.is_linked() && own.has_lost_writes(other)
    }

    /// Returns the bytes of its primary's stream that a replica has yet to apply.
    pub(crate) fn lag_behind(&self, primary: &Self) -> u64 {
        primary
            .number("master_repl_offset")
            .saturating_sub(self.number("slave_repl_offset"))
    }

    pub(crate) fn has_expiries(&self) -> bool {
        let has_some = |line: &str| line.contains(",expires=") && !line.contains(",expires=0,");
        self.info.lines().any(has_some)
    }

    pub(crate) fn databases(&self) -> Vec<(u32, u64)> {
        databases(&self.info)
    }

    pub(crate) fn keys(&self) -> u64 {
        self.databases()
            .iter()
            .fold(0, |sum, (_, keys)| sum.saturating_add(*keys))
    }

    /// Returns the average size of its keys in bytes, at least 1.
    pub(crate) fn key_size(&self) -> u64 {
        (self.number("used_memory_dataset") / self.keys().max(1)).max(1)
    }

    /// Returns the bytes that are left until it evicts keys or refuses writes, if it has such a limit.
    pub(crate) fn free_memory(&self) -> Option<u64> {
        let limit = self.number("maxmemory");
        let used = self
            .number("used_memory")
            .saturating_sub(self.number("mem_not_counted_for_evict"));
        (limit > 0).then(|| limit.saturating_sub(used))
    }

    pub(crate) fn may_evict(&self) -> bool {
        self.info("maxmemory_policy") != "noeviction"
    }

    /// Returns whether its policy finds keys to evict, among its own and those of `source`.
    pub(crate) fn can_evict_with(&self, source: &Self) -> bool {
        let has_expiries = self.has_expiries() || source.has_expiries();
        self.may_evict() && (self.info("maxmemory_policy").starts_with("allkeys") || has_expiries)
    }

    /// Returns whether the buffers of a large command or reply could make it evict keys.
    pub(crate) fn is_nearly_full(&self) -> bool {
        self.free_memory().is_some_and(|free| free < 2 * BYTES_PER_MIGRATE) && self.can_evict_with(self)
    }

    pub(crate) fn refuses_writes_for_memory(&self) -> bool {
        self.free_memory() == Some(0) && !self.can_evict_with(self)
    }

    /// Returns whether it listens both with and without TLS.
    pub(crate) fn has_two_ports(&self) -> bool {
        self.info.contains(":name=tcp,") && self.info.contains(":name=tls,")
    }

    /// Returns its server and version, such as `Redis 7.0.15`.
    pub(crate) fn version(&self) -> String {
        match self.info("valkey_version") {
            "" => format!("Redis {}", self.info("redis_version")),
            version => format!("Valkey {version}"),
        }
    }

    /// Returns the major and minor version of Redis.
    pub(crate) fn release(&self) -> Vec<u32> {
        self.info("redis_version")
            .split('.')
            .take(2)
            .flat_map(str::parse)
            .collect()
    }

    /// Returns the name and version of each module.
    pub(crate) fn modules(&self) -> impl Iterator<Item = &str> {
        self.info
            .lines()
            .filter_map(|line| line.strip_prefix("module:")?.split(",api=").next())
    }

    pub(crate) fn running_migration(&self) -> Option<&Migration> {
        // Redis retries a failed import for ever, and counts it as active meanwhile.
        let is_active = self.number("cluster_slot_migration_active_tasks") > 0;
        let mut migrations = self.migrations.iter().flatten();
        migrations.find(|migration| is_active || !FINAL_STATES.contains(&&*migration.state))
    }
}

impl fmt::Display for Status {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.address().fmt(f)
    }
}

impl Migration {
    fn parse(entry: &Value) -> Self {
        let value = |name| field(entry, name).map(text).unwrap_or_default();
        Self {
            id: value("id"),
            operation: value("operation"),
            state: value("state"),
            source: value("source"),
            error: value("last_error") + &value("message"),
        }
    }
}

/// Returns the number and the key count of each database that `INFO` lists. It omits the empty ones.
pub(crate) fn databases(info: &str) -> Vec<(u32, u64)> {
    let parse = |line: &str| {
        let (database, rest) = line.strip_prefix("db")?.split_once(":keys=")?;
        Some((database.parse().ok()?, rest.split(',').next()?.parse().ok()?))
    };
    info.lines().filter_map(parse).collect()
}
