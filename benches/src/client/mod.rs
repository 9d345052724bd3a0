//! Benchmarks `quorate-tokio` against redis-rs, on a single-threaded runtime and the servers of `benches/servers.py`.
//! `QUORATE_BENCH_ONLY` selects workloads by a part of their name.

mod peers;
pub(crate) mod writer;

use std::time::Instant;

use quorate::resp::try_encode_command;
use quorate_tokio::Redis;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::runtime::{Builder, Runtime};

use self::peers::{Caller, Command, RedisRs};
use crate::report::{Comparison, compare, line, median};

const COMMANDS: usize = 2_000;
const PIPELINE: usize = 100;
const MEGABYTE: usize = 1_000_000;
const PEER: &str = "redis-rs 1.8";
const BARE: &str = "limit: a bare socket";

fn is_selected(workload: &str) -> bool {
    std::env::var("QUORATE_BENCH_ONLY").map_or(true, |part| workload.contains(&part))
}

/// Returns a command that lives as long as the program.
fn command<A: AsRef<[u8]>>(argv: impl IntoIterator<Item = A>) -> Command {
    let leak = |word: A| &*word.as_ref().to_vec().leak();
    argv.into_iter().map(leak).collect::<Vec<_>>().leak()
}

/// Runs `total` of the commands, in rotation, split among concurrent callers. Returns their latencies in nanoseconds if
/// `TIMED`.
fn callers<const TIMED: bool>(
    runtime: &Runtime,
    client: &impl Caller,
    commands: &'static [Command],
    (callers, total): (usize, usize),
) -> Vec<f64> {
    let spawn = |first: usize| {
        let mut client = client.clone();
        runtime.spawn(async move {
            let mut latencies = Vec::new();
            for command in commands
                .iter()
                .cycle()
                .skip(first % commands.len())
                .take(total / callers)
            {
                let start = TIMED.then(Instant::now);
                client.call(command).await;
                latencies.extend(start.map(|start| start.elapsed().as_secs_f64() * 1e9));
            }
            latencies
        })
    };
    runtime.block_on(async {
        // From outside the runtime, each spawn would cost a system call.
        let tasks: Vec<_> = (0..callers).map(spawn).collect();
        let mut latencies = Vec::new();
        for task in tasks {
            latencies.extend(task.await.expect("a caller"));
        }
        latencies
    })
}

/// Our client and the peer, on the same servers.
struct Pair<'a, C> {
    runtime: &'a Runtime,
    ours: Redis,
    theirs: RedisRs<C>,
}

impl<C> Pair<'_, C>
where
    RedisRs<C>: Caller,
{
    /// `load` is the number of callers, and that of commands per run.
    fn measure(&self, workload: &str, commands: &'static [Command], load: (usize, usize)) {
        if is_selected(workload) {
            let found = compare(
                load.1,
                || _ = callers::<false>(self.runtime, &self.ours, commands, load),
                || _ = callers::<false>(self.runtime, &self.theirs, commands, load),
            );
            line("client", workload, "command", PEER, &found);
        }
    }

    /// Measures one caller, also beside a socket that reads each reply into new memory, without parsing it.
    fn measure_alone(
        &self,
        workload: &str,
        command: Command,
        count: usize,
        socket: &mut (impl AsyncRead + AsyncWrite + Unpin),
    ) {
        if !is_selected(workload) {
            return;
        }
        let commands = &*vec![command].leak();
        self.measure(workload, commands, (1, count));
        let mut request = Vec::new();
        try_encode_command(command, &mut request).expect("the command has a name");
        let length = self.runtime.block_on(peers::reply_length(socket, &request));
        let mut bare = async || {
            for _ in 0..count {
                socket.write_all(&request).await.expect("a server");
                socket.flush().await.expect("a server");
                let mut reply = Vec::with_capacity(length + 1);
                while reply.len() < length {
                    assert_ne!(socket.read_buf(&mut reply).await.expect("a server"), 0);
                }
            }
        };
        let found = compare(
            count,
            || _ = callers::<false>(self.runtime, &self.ours, commands, (1, count)),
            || self.runtime.block_on(bare()),
        );
        line("client", workload, "command", BARE, &found);
    }

    fn measure_latency(&self, workload: &str, commands: &'static [Command]) {
        let p99 = |mut latencies: Vec<f64>| {
            latencies.sort_by(f64::total_cmp);
            latencies[latencies.len() * 99 / 100]
        };
        let load = (50, 10 * COMMANDS);
        let turn = |_| {
            let ours = p99(callers::<true>(self.runtime, &self.ours, commands, load));
            (ours, p99(callers::<true>(self.runtime, &self.theirs, commands, load)))
        };
        if is_selected(workload) {
            let turns: Vec<_> = (0..21).map(turn).collect();
            let found = Comparison {
                ours: median(turns.iter().map(|turn| turn.0).collect()),
                peer: median(turns.iter().map(|turn| turn.1).collect()),
                ratio: median(turns.iter().map(|turn| turn.0 / turn.1).collect()),
            };
            line("client", workload, "p99", PEER, &found);
        }
    }
}

/// Prints the resident memory after a million commands, and its ratio to that after 100,000.
fn measure_memory(runtime: &Runtime, workload: &str, redis: &Redis, commands: &'static [Command]) {
    let resident_after = |count: usize| {
        callers::<false>(runtime, redis, commands, (50, count));
        let status = std::fs::read_to_string("/proc/self/status").expect("Linux");
        let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
        let kibibytes = line.and_then(|line| line.split_whitespace().next()?.parse::<f64>().ok());
        kibibytes.expect("a size") * 1024.0 / 1e6
    };
    if is_selected(workload) {
        let (before, after) = (resident_after(100_000), resident_after(900_000));
        println!(
            "{{\"suite\":\"client\",\"workload\":{workload:?},\"language\":\"rust\",\"peer\":\"a tenth: 100,000\",\
             \"megabytes\":{after:.1},\"memory_ratio\":{:.3}}}",
            after / before
        );
    }
}

pub(crate) fn run() {
    let runtime = &Builder::new_current_thread().enable_all().build().expect("a runtime");
    let value = || "v".repeat(20);
    let get = command(["GET", "k"]);
    let gets = &*vec![get].leak();
    let set_large = command(["SET", "large", &"v".repeat(MEGABYTE)]);
    let get_large = command(["GET", "large"]);

    let (ours, theirs, mut socket) = runtime.block_on(peers::standalone());
    let mut pair = Pair { runtime, ours, theirs };
    let fields = (0..100).flat_map(|index| [format!("field:{index}"), value()]);
    let setup = [
        command(["SET", "k", &value()]),
        command(["DEL", "hash", "list"]),
        command(["HSET".into(), "hash".into()].into_iter().chain(fields)),
        command([vec!["RPUSH".into(), "list".into()], vec![value(); 1_000]].concat()),
        set_large,
    ];
    for command in setup {
        runtime.block_on(pair.ours.call(command)).expect("a reply");
    }
    measure_memory(runtime, "memory after 1,000,000 commands", &pair.ours, gets);
    pair.measure_alone("GET, 1 caller", get, COMMANDS, &mut socket);
    for count in [50, 1_000] {
        pair.measure(&format!("GET, {count} callers"), gets, (count, COMMANDS));
    }
    if is_selected("GET, pipelines of 100") {
        let commands = vec![vec!["GET", "k"]; PIPELINE];
        let mut pipeline = redis::pipe();
        (0..PIPELINE).for_each(|_| _ = pipeline.cmd("GET").arg("k"));
        let found = compare(
            PIPELINE,
            || _ = runtime.block_on(pair.ours.pipeline(&commands)).expect("replies"),
            || {
                let replies = pipeline.query_async::<redis::Value>(&mut pair.theirs.0);
                runtime.block_on(replies).expect("replies");
            },
        );
        line("client", "GET, pipelines of 100", "command", PEER, &found);
    }
    pair.measure_alone("HGETALL of 100 fields", command(["HGETALL", "hash"]), 200, &mut socket);
    let lrange = command(["LRANGE", "list", "0", "-1"]);
    pair.measure_alone("LRANGE of 1000 items", lrange, 50, &mut socket);
    pair.measure_alone("GET of 1 MB", get_large, 20, &mut socket);
    pair.measure_alone("SET of 1 MB", set_large, 20, &mut socket);
    pair.measure_latency("p99 of GET, 50 callers", gets);

    let (ours, theirs, mut socket) = runtime.block_on(peers::with_tls());
    let pair = Pair { runtime, ours, theirs };
    pair.measure("TLS GET, 50 callers", gets, (50, COMMANDS));
    pair.measure_alone("TLS GET of 1 MB", get_large, 10, &mut socket);

    let (ours, theirs) = runtime.block_on(peers::cluster());
    let keys = (0..100).map(|index| format!("key:{index}"));
    for key in keys.clone() {
        runtime.block_on(ours.call(&["SET", &key, &value()])).expect("a reply");
    }
    let gets = &*keys.map(|key| command(["GET", &key])).collect::<Vec<_>>().leak();
    measure_memory(runtime, "cluster memory after 1,000,000 commands", &ours, gets);
    Pair { runtime, ours, theirs }.measure("cluster GET, 50 callers", gets, (50, COMMANDS));
}
