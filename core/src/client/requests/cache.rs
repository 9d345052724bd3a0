//! Client-side caching: replies are kept until the server invalidates their keys (`CLIENT TRACKING`).
//!
//! Invalidations alone do not bound staleness, so an entry is served only while all of these hold:
//!
//! - Its connection has answered a command that was queued at most `cache_stale_ms` ago. Earlier invalidations precede
//!   that reply. Otherwise the read goes to the server, and its reply revalidates all entries of the connection.
//! - The TTLs of its key, and of its fields or members, have not passed. Redis invalidates what has expired only when it
//!   gets around to deleting it.
//! - It is younger than `cache_max_age_ms`.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::ToString;
use alloc::vec::Vec;

use crate::client::connections::command_queue::{PendingRequest, RequestKind};
use crate::client::connections::pending_outputs::{Outbox, Queued};
use crate::client::connections::transaction::error_text;
use crate::client::context::Context;
use crate::client::reports::stats::Stats;
use crate::client::settings::config::{Config, Servers};
use crate::command::{CommandFlag, CommandInfo, keys_of};
use crate::resp::{View, write_command};

/// The commands whose reply depends only on the value of their first argument; sorted. `HLEN`, `HVALS` and `SCARD` do
/// not name the fields or members whose expiry would change them.
const CACHEABLE: &[&str] = &[
    "bitcount",
    "bitfield_ro",
    "bitpos",
    "geodist",
    "geohash",
    "geopos",
    "geosearch",
    "get",
    "getbit",
    "getrange",
    "hexists",
    "hget",
    "hgetall",
    "hkeys",
    "hmget",
    "hstrlen",
    "lindex",
    "llen",
    "lpos",
    "lrange",
    "sismember",
    "smembers",
    "smismember",
    "strlen",
    "substr",
    "type",
    "xlen",
    "xrange",
    "xrevrange",
    "zcard",
    "zcount",
    "zlexcount",
    "zmscore",
    "zrange",
    "zrangebylex",
    "zrangebyscore",
    "zrank",
    "zrevrange",
    "zrevrangebylex",
    "zrevrangebyscore",
    "zrevrank",
    "zscore",
];

/// The approximate size of an entry in bytes, without its key, command and reply.
const OVERHEAD: usize = 160;

#[derive(Clone, Debug)]
struct Entry {
    /// Its key in [`Cache::order`].
    last_use: u64,
    /// The socket on which the server will invalidate it.
    link: u64,
    expires_at: u64,
    command: Vec<u8>,
    reply: Vec<u8>,
}

impl Entry {
    fn size(&self, key: &[u8]) -> usize {
        OVERHEAD + 2 * key.len() + self.command.len() + self.reply.len()
    }
}

/// A cache miss. It becomes an entry once its reply and then its key's TTL have arrived.
#[derive(Clone, Debug)]
struct Miss {
    key: Vec<u8>,
    command: Vec<u8>,
    reply: Option<Reply>,
    /// The name of the command that tells the TTLs of its fields or members, and its keyword.
    part_query: Option<[&'static [u8]; 2]>,
    /// Those fields or members, once they are known.
    parts: Vec<Vec<u8>>,
    /// `u64::MAX` until the TTL of its key is known.
    expires_at: u64,
}

#[derive(Clone, Debug)]
struct Reply {
    link: u64,
    bytes: Vec<u8>,
    is_null: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Cache {
    max_bytes: usize,
    stale_ms: u64,
    max_age_ms: u64,
    /// A cluster node does not invalidate a missing key when its slot moves.
    keeps_missing_keys: bool,
    bytes: usize,
    uses: u64,
    hit_count: u64,
    miss_count: u64,
    entries: BTreeMap<Vec<u8>, Vec<Entry>>,
    /// The keys of the entries by their last use, for eviction.
    order: BTreeMap<u64, Vec<u8>>,
    misses: BTreeMap<u64, Miss>,
    misses_by_key: BTreeMap<Vec<u8>, Vec<u64>>,
    /// For each socket, the time up to which all its invalidations have been read.
    verified: BTreeMap<u64, u64>,
    /// The sockets whose servers lack `HPTTL` or `SPTTL`, each with that name.
    lacking: BTreeSet<(u64, &'static [u8])>,
}

impl Cache {
    pub(crate) fn new(config: &Config) -> Self {
        let or_never = |limit: u64| if limit == 0 { u64::MAX } else { limit };
        Self {
            max_bytes: config.cache_bytes,
            stale_ms: or_never(config.cache_stale_ms),
            max_age_ms: or_never(config.cache_max_age_ms),
            keeps_missing_keys: !matches!(config.servers, Servers::Cluster { .. }),
            ..Self::default()
        }
    }

    /// Returns the cached reply to a command. After a miss, the reply to `request` will be cached.
    pub(crate) fn get(&mut self, request: u64, argv: &[&[u8]], now: u64) -> Option<Vec<u8>> {
        let [name, key, ..] = argv else { return None };
        let name = name.iter().map(u8::to_ascii_lowercase);
        let name = CACHEABLE[CACHEABLE
            .binary_search_by(|known| known.bytes().cmp(name.clone()))
            .ok()?];
        let mut command = Vec::new();
        write_command(argv, &mut command);
        let mut entries = self.entries.get_mut(*key).into_iter().flatten();
        let is_fresh = |entry: &Entry| {
            let verified = self.verified.get(&entry.link);
            now < entry.expires_at && verified.is_some_and(|at| now.saturating_sub(*at) < self.stale_ms)
        };
        if let Some(entry) = entries.find(|entry| entry.command == command && is_fresh(entry)) {
            self.hit_count += 1;
            self.uses += 1;
            let before = core::mem::replace(&mut entry.last_use, self.uses);
            if let Some(key) = self.order.remove(&before) {
                self.order.insert(self.uses, key);
            }
            return Some(entry.reply.clone());
        }
        self.miss_count += 1;
        self.misses_by_key.entry(key.to_vec()).or_default().push(request);
        let part_query: Option<[&[u8]; 2]> = match name {
            "sismember" | "smembers" | "smismember" => Some([b"SPTTL", b"MEMBERS"]),
            _ => name.starts_with('h').then_some([b"HPTTL", b"FIELDS"]),
        };
        let parts = argv[2..]
            .iter()
            .filter(|_| part_query.is_some())
            .map(|part| part.to_vec())
            .collect();
        self.misses.insert(
            request,
            Miss {
                key: key.to_vec(),
                command,
                reply: None,
                part_query,
                parts,
                expires_at: u64::MAX,
            },
        );
        None
    }

    /// Drops the entries of a command's keys, and earlier misses of those keys, unless it only reads. Returns whether
    /// it writes without naming a key.
    fn invalidate_keys_of(&mut self, argv: &[&[u8]]) -> bool {
        let info = CommandInfo::find(argv);
        if info.is_some_and(CommandInfo::is_readonly) {
            return false;
        }
        let keys = keys_of(argv).unwrap_or_default();
        for key in keys.iter().filter_map(|key| argv.get(key.index as usize)) {
            self.invalidate(key, |_| true);
        }
        let writes = info.is_none_or(|info| info.flags & CommandFlag::Write as u32 != 0);
        keys.is_empty() && writes
    }

    /// Drops a key's entries, and those of its misses that `is_outdated` accepts.
    fn invalidate(&mut self, key: &[u8], is_outdated: impl Fn(&Miss) -> bool) {
        self.remove(key, |_| true);
        let Some(mut requests) = self.misses_by_key.remove(key) else {
            return;
        };
        for request in requests
            .extract_if(.., |request| self.misses.get(request).is_none_or(&is_outdated))
            .collect::<Vec<_>>()
        {
            self.misses.remove(&request);
        }
        if !requests.is_empty() {
            self.misses_by_key.insert(key.to_vec(), requests);
        }
    }

    /// Forgets a request whose reply will not be cached.
    pub(crate) fn cancel(&mut self, request: u64) {
        self.take_miss(request);
    }

    fn take_miss(&mut self, request: u64) -> Option<Miss> {
        let miss = self.misses.remove(&request)?;
        if let Some(requests) = self.misses_by_key.get_mut(&miss.key) {
            requests.retain(|other| *other != request);
            if requests.is_empty() {
                self.misses_by_key.remove(&miss.key);
            }
        }
        Some(miss)
    }

    /// Records a reply that was received on a socket with tracking enabled.
    pub(crate) fn replied(&mut self, request: u64, link: u64, reply: &View<'_>) {
        if let Some(miss) = self.misses.get_mut(&request) {
            let (bytes, is_null) = (reply.raw().to_vec(), reply.is_null());
            miss.reply = Some(Reply { link, bytes, is_null });
            if miss.part_query.is_some() && miss.parts.is_empty() {
                let step = 1 + usize::from(reply.raw().starts_with(b"%"));
                miss.parts.extend(
                    reply
                        .items()
                        .step_by(step)
                        .filter_map(|part| Some(part.as_bytes()?.to_vec())),
                );
            }
        }
    }

    /// Handles a connection's last reply, which has the TTLs of a miss that were asked for at `queued_at`. Once all are
    /// known, the miss becomes an entry.
    pub(crate) fn ttl_replied(&mut self, cx: &mut Context<'_>, index: usize, request: u64, queued_at: u64) {
        let (link, ttl) = (cx.connections[index].socket.link, cx.connections[index].reply());
        let (Some(miss), Some(ttl)) = (self.misses.get_mut(&request), ttl) else {
            return;
        };
        let Some(reply) = miss.reply.as_ref().filter(|reply| link == Some(reply.link)) else {
            return self.cancel(request);
        };
        let asks_parts = miss.expires_at < u64::MAX;
        let lifetime_of = |ttl: View<'_>| match ttl.as_int()? {
            -2 if asks_parts || (reply.is_null && self.keeps_missing_keys) => Some(u64::MAX),
            -1 => Some(u64::MAX),
            ttl => u64::try_from(ttl).ok(),
        };
        let lifetime = match miss.part_query.filter(|_| asks_parts) {
            Some([name, _]) if error_text(&ttl).is_some_and(|text| text.starts_with(b"ERR unknown command")) => {
                self.lacking.insert((reply.link, name));
                Some(u64::MAX)
            }
            Some(_) => ttl.items().map(lifetime_of).min().flatten(),
            None => lifetime_of(ttl),
        };
        let Some(lifetime) = lifetime else {
            return self.cancel(request);
        };
        miss.expires_at =
            (miss.expires_at.min(u64::MAX - 1)).min(queued_at.saturating_add(lifetime.min(self.max_age_ms)));
        if let Some([name, keyword]) = miss.part_query
            && !(asks_parts || miss.parts.is_empty() || self.lacking.contains(&(reply.link, name)))
        {
            let count = miss.parts.len().to_string();
            let start = [name, &miss.key, keyword, count.as_bytes()];
            let argv = Vec::from_iter(start.into_iter().chain(miss.parts.iter().map(Vec::as_slice)));
            return cx.push(index, PendingRequest::internal(RequestKind::Ttl(request)), &argv);
        }
        if let Some(Miss {
            key,
            command,
            reply: Some(Reply { link, bytes, .. }),
            expires_at,
            ..
        }) = self.take_miss(request)
        {
            self.uses += 1;
            self.insert(
                key,
                Entry {
                    last_use: self.uses,
                    link,
                    expires_at,
                    command,
                    reply: bytes,
                },
            );
        }
    }

    fn insert(&mut self, key: Vec<u8>, entry: Entry) {
        self.remove(&key, |old| old.command == entry.command);
        if entry.size(&key) > self.max_bytes {
            return;
        }
        self.bytes += entry.size(&key);
        self.order.insert(entry.last_use, key.clone());
        self.entries.entry(key).or_default().push(entry);
        while self.bytes > self.max_bytes
            && let Some((last_use, key)) = self.order.pop_first()
        {
            self.remove(&key, |entry| entry.last_use == last_use);
        }
    }

    /// Records that a socket has answered a command that was queued at `queued_at`.
    pub(crate) fn verified(&mut self, link: u64, queued_at: u64) {
        self.verified.insert(link, queued_at);
    }

    pub(crate) fn add_to(&self, stats: &mut Stats) {
        stats.cache_hits += self.hit_count;
        stats.cache_misses += self.miss_count;
        stats.cache_entries = self.order.len() as u64;
        stats.cache_bytes = self.bytes as u64;
    }

    fn clear(&mut self) {
        self.bytes = 0;
        self.entries = BTreeMap::new();
        self.order = BTreeMap::new();
        self.misses = BTreeMap::new();
        self.misses_by_key = BTreeMap::new();
    }

    /// Drops the entries whose invalidations would have come over a lost socket. Returns their number.
    pub(crate) fn disconnected(&mut self, link: u64) -> usize {
        self.lacking.retain(|(other, _)| *other != link);
        if self.verified.remove(&link).is_none() {
            return 0;
        }
        let before = self.order.len();
        let is_lost = |entry: &Entry| entry.link == link;
        let lost = self.entries.iter().filter(|(_, entries)| entries.iter().any(is_lost));
        let lost: Vec<Vec<u8>> = lost.map(|(key, _)| key.clone()).collect();
        for key in lost {
            self.remove(&key, is_lost);
        }
        before - self.order.len()
    }

    fn remove(&mut self, key: &[u8], predicate: impl Fn(&Entry) -> bool) {
        let Some(entries) = self.entries.get_mut(key) else {
            return;
        };
        for entry in entries.extract_if(.., |entry| predicate(entry)) {
            self.bytes -= entry.size(key);
            self.order.remove(&entry.last_use);
        }
        if entries.is_empty() {
            self.entries.remove(key);
        }
    }

    /// Queues `PTTL` after a request, if that is a miss.
    pub(crate) fn request_ttl(&self, cx: &mut Context<'_>, index: usize, request: u64) {
        if let Some(miss) = self.misses.get(&request) {
            cx.push(
                index,
                PendingRequest::internal(RequestKind::Ttl(request)),
                &[b"PTTL", &miss.key],
            );
        }
    }

    /// Drops everything that a command may make stale.
    pub(crate) fn invalidate_written(&mut self, argv: &[&[u8]], outbox: &mut Outbox) {
        if self.invalidate_keys_of(argv) {
            outbox.record_cache_flush(self.order.len(), "a command may write to any key");
            self.clear();
        }
    }

    /// Drops all entries, and tells the callers.
    pub(crate) fn flush(&mut self, cause: &str, outbox: &mut Outbox) {
        outbox.push(Queued::Invalidated(None));
        outbox.record_cache_flush(self.order.len(), cause);
        self.clear();
    }

    /// Handles a push outside pub/sub.
    pub(crate) fn pushed(&mut self, push: &View<'_>, outbox: &mut Outbox) {
        let mut items = push.items();
        if items.next().and_then(|kind| kind.as_bytes()) != Some(b"invalidate") {
            return;
        }
        // After `FLUSHALL`, a null means all keys.
        let Some(keys) = items.next().filter(|keys| !keys.is_null()) else {
            return self.flush("a server has flushed its data", outbox);
        };
        for key in keys.items().filter_map(|key| key.as_bytes()) {
            // A reply that has not arrived yet is newer than this change, or gets its own invalidation.
            self.invalidate(key, |miss| miss.reply.is_some());
            outbox.push(Queued::Invalidated(Some(key.to_vec())));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::context::fixture::Fixture;

    #[test]
    fn the_table_is_sorted_and_its_commands_read_one_key() {
        assert!(CACHEABLE.is_sorted());
        for name in CACHEABLE {
            let argv = [name.as_bytes(), b"k", b"a", b"b", b"c", b"d", b"e"];
            let info = CommandInfo::find(&argv).expect("a command");
            assert!(info.is_readonly(), "{name}");
            let fixed = keys_of(&argv[..usize::from(info.arity.unsigned_abs())]).expect("keys");
            assert_eq!(fixed.iter().map(|key| key.index).collect::<Vec<_>>(), [1], "{name}");
        }
    }

    fn fill(cache: &mut Cache, request: u64, key: &[u8]) {
        assert_eq!(cache.get(request, &[b"GET", key], 0), None);
        let mut fixture = Fixture::new("redis://a");
        cache.verified(1, 0);
        fixture.receive(0, "+1\r\n");
        cache.replied(request, 1, &fixture.connections[0].reply().expect("a reply"));
        fixture.receive(0, ":-1\r\n");
        cache.ttl_replied(&mut fixture.cx(), 0, request, 0);
    }

    #[test]
    fn the_least_recently_used_entry_is_evicted() {
        let mut cache = Cache::new(&Config {
            cache_bytes: 3 * (OVERHEAD + 40),
            ..Config::default()
        });
        for (request, key) in (1..).zip([b"a", b"b", b"c"]) {
            fill(&mut cache, request, key);
        }
        assert!(
            cache.get(4, &[b"get", b"a"], 0).is_none(),
            "commands are compared as they are written"
        );
        cache.cancel(4);
        assert!(cache.get(5, &[b"GET", b"a"], 0).is_some());
        fill(&mut cache, 6, b"d");
        let known = ["a", "b", "c", "d"].map(|key| cache.entries.contains_key(key.as_bytes()));
        assert_eq!(known, [true, false, true, true]);
        assert_eq!(cache.disconnected(1), 3);
        assert_eq!((cache.bytes, cache.order.len(), cache.entries.len()), (0, 0, 0));
        assert_eq!((cache.misses.len(), cache.misses_by_key.len()), (0, 0));
    }
}
