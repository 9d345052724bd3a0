//! Which commands Redis 7.0 has, and their ACL categories. The core's table also has those of later versions.
//! `tests/live/python/test_guest_server.py` compares the lists with a real server's.

use quorate::cluster::{CommandFlag, CommandInfo};

use crate::redis::keyspace::is;

/// Looks up a command of Redis 7.0, or one of the later ones that clients send when they connect.
pub(crate) fn find_command<A: AsRef<[u8]>>(argv: &[A]) -> Option<&'static CommandInfo> {
    let is_tolerated = |name| matches!(name, "client|setinfo" | "client|no-touch" | "cluster|myshardid");
    CommandInfo::find(argv).filter(|info| is_in_redis_7_0(info) || is_tolerated(info.name))
}

pub(super) fn is_in_redis_7_0(info: &CommandInfo) -> bool {
    NEWER.binary_search(&info.name).is_err()
}

/// Returns the commands and subcommands of Redis 7.0.
pub(crate) fn all_commands() -> impl Iterator<Item = &'static CommandInfo> {
    CommandInfo::ALL.iter().filter(|info| is_in_redis_7_0(info))
}

pub(super) fn subcommands_of(container: &CommandInfo) -> impl Iterator<Item = &'static CommandInfo> {
    let length = container.name.len();
    let is_below = move |info: &&CommandInfo| {
        info.name.as_bytes().get(length) == Some(&b'|')
            && info.name.starts_with(container.name)
            && is_in_redis_7_0(info)
    };
    CommandInfo::ALL.iter().filter(is_below)
}

/// Returns the commands of an ACL category, or `None` if there is no such category.
pub(crate) fn commands_in(category: &[u8]) -> Option<impl Iterator<Item = &'static CommandInfo> + use<>> {
    let (_, members) = CATEGORIES.iter().find(|(name, _)| is(category, name))?;
    Some(all_commands().filter(|info| members.contain(info)))
}

pub(crate) fn is_in_category(info: &CommandInfo, category: &str) -> bool {
    CATEGORIES
        .iter()
        .any(|(name, members)| *name == category && members.contain(info))
}

pub(super) fn categories_of(info: &CommandInfo) -> impl Iterator<Item = &'static str> {
    let categories = CATEGORIES.iter().filter(|(_, members)| members.contain(info));
    categories.map(|(name, _)| *name)
}

/// The commands of a category. Names are separated by spaces, and one that ends in `|` stands for all subcommands.
pub(crate) enum Members {
    Named(&'static str),
    AdminAnd(&'static str),
    Flag(CommandFlag),
    /// The read-only commands other than scripts.
    Read,
    NotFast,
}

impl Members {
    fn contain(&self, info: &CommandInfo) -> bool {
        // A name is listed with its `|` for all subcommands, or else in full.
        let start = info.name.split_inclusive('|').next().unwrap_or(info.name);
        // The search for a substring rules out most lists, and is much faster than splitting them.
        let is_in =
            |names: &str| names.contains(start) && names.split(' ').any(|name| name == start || name == info.name);
        match self {
            Self::Named(names) => is_in(names),
            Self::AdminAnd(names) => info.is(CommandFlag::Admin) || is_in(names),
            Self::Flag(flag) => info.is(*flag),
            Self::Read => info.is_readonly() && !info.name.starts_with("eval") && !info.name.starts_with("fcall"),
            Self::NotFast => !info.is(CommandFlag::Fast),
        }
    }
}

/// The ACL categories in Redis' order.
pub(crate) static CATEGORIES: [(&str, Members); 21] = [
    (
        "keyspace",
        Members::Named(
            "copy dbsize del dump exists expire expireat expiretime flushall flushdb keys migrate move object| \
             persist pexpire pexpireat pexpiretime pttl randomkey rename renamenx restore restore-asking scan \
             swapdb touch ttl type unlink",
        ),
    ),
    ("read", Members::Read),
    ("write", Members::Flag(CommandFlag::Write)),
    (
        "set",
        Members::Named(
            "sadd scard sdiff sdiffstore sinter sintercard sinterstore sismember smembers smismember smove sort \
             sort_ro spop srandmember srem sscan sunion sunionstore",
        ),
    ),
    (
        "sortedset",
        Members::Named(
            "bzmpop bzpopmax bzpopmin sort sort_ro zadd zcard zcount zdiff zdiffstore zincrby zinter zintercard \
             zinterstore zlexcount zmpop zmscore zpopmax zpopmin zrandmember zrange zrangebylex zrangebyscore \
             zrangestore zrank zrem zremrangebylex zremrangebyrank zremrangebyscore zrevrange zrevrangebylex \
             zrevrangebyscore zrevrank zscan zscore zunion zunionstore",
        ),
    ),
    (
        "list",
        Members::Named(
            "blmove blmpop blpop brpop brpoplpush lindex linsert llen lmove lmpop lpop lpos lpush lpushx lrange \
             lrem lset ltrim rpop rpoplpush rpush rpushx sort sort_ro",
        ),
    ),
    (
        "hash",
        Members::Named(
            "hdel hexists hget hgetall hincrby hincrbyfloat hkeys hlen hmget hmset hrandfield hscan hset hsetnx \
             hstrlen hvals",
        ),
    ),
    (
        "string",
        Members::Named(
            "append decr decrby get getdel getex getrange getset incr incrby incrbyfloat lcs mget mset msetnx \
             psetex set setex setnx setrange strlen substr",
        ),
    ),
    (
        "bitmap",
        Members::Named("bitcount bitfield bitfield_ro bitop bitpos getbit setbit"),
    ),
    (
        "hyperloglog",
        Members::Named("pfadd pfcount pfdebug pfmerge pfselftest"),
    ),
    (
        "geo",
        Members::Named(
            "geoadd geodist geohash geopos georadius georadius_ro georadiusbymember georadiusbymember_ro geosearch \
             geosearchstore",
        ),
    ),
    (
        "stream",
        Members::Named(
            "xack xadd xautoclaim xclaim xdel xgroup| xinfo| xlen xpending xrange xread xreadgroup xrevrange xsetid \
             xtrim",
        ),
    ),
    ("pubsub", Members::Flag(CommandFlag::Pubsub)),
    ("admin", Members::AdminAnd("lastsave role")),
    ("fast", Members::Flag(CommandFlag::Fast)),
    ("slow", Members::NotFast),
    (
        "blocking",
        Members::Named("blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin xread xreadgroup"),
    ),
    (
        "dangerous",
        Members::AdminAnd(
            "flushall flushdb info keys lastsave migrate restore restore-asking role sort sort_ro swapdb",
        ),
    ),
    (
        "connection",
        Members::Named(
            "asking auth client| command command| echo hello ping quit readonly readwrite reset select wait",
        ),
    ),
    ("transaction", Members::Named("discard exec multi unwatch watch")),
    (
        "scripting",
        Members::Named("eval eval_ro evalsha evalsha_ro fcall fcall_ro function| script|"),
    ),
];

/// The commands of the core's table that came after Redis 7.0, sorted.
#[rustfmt::skip]
const NEWER: &[&str] = &[
    "acl|delrole", "acl|digest", "acl|getrole", "acl|roles", "acl|setrole", "arcount", "ardel", "ardelrange", "arget",
    "argetrange", "argrep", "arinfo", "arinsert", "arlastitems", "arlen", "armget", "armset", "arnext", "arop",
    "arring", "arscan", "arseek", "arset", "backup", "backup|abort", "backup|cleanup", "backup|help", "backup|list",
    "backup|seal", "backup|start", "backup|status", "bitconvert", "bitrangeintarray", "bitroarop", "bless",
    "bless|clear", "bless|get", "bless|scan", "bless|set", "blmovem", "bzmove", "client|capa", "client|import-source",
    "client|no-touch", "client|setinfo", "clusterscan", "cluster|cancelslotmigrations", "cluster|flushslot",
    "cluster|getslotmigrations", "cluster|migrateslots", "cluster|migration", "cluster|myshardid", "cluster|slot-stats",
    "cluster|syncslots", "commandlog", "commandlog|get", "commandlog|help", "commandlog|len", "commandlog|reset",
    "config|info", "delex", "delifeq", "digest", "hexpire", "hexpireat", "hexpiretime", "hgetdel", "hgetex", "himport",
    "himport|discard", "himport|discardall", "himport|prepare", "himport|set", "hotkeys", "hotkeys|get", "hotkeys|help",
    "hotkeys|reset", "hotkeys|start", "hotkeys|stop", "hpersist", "hpexpire", "hpexpireat", "hpexpiretime", "hpttl",
    "hsetex", "httl", "increx", "lmovem", "msetex", "phdel", "phget", "phgetall", "phmget", "phmset", "phpathcount",
    "phpathdel", "phpathexists", "phpathscan", "phprefixes", "phscan", "phset", "saddex", "script|show", "sdiffcard",
    "sexpire", "sexpireat", "sexpiretime", "spersist", "spexpire", "spexpireat", "spexpiretime", "spttl", "sttl",
    "sunioncard", "trimslots", "vadd", "vcard", "vdim", "vemb", "vgetattr", "vinfo", "vismember", "vlinks",
    "vrandmember", "vrange", "vrem", "vsetattr", "vsim", "waitaof", "xackdel", "xcfgset", "xdelex", "xidmprecord",
    "xnack", "zmove", "zmovemember",
];
