//! Benchmarks `quorate-tokio` against redis-rs' multiplexed connection, on a single-threaded runtime and the real
//! server at `QUORATE_REDIS_PORT`. Each command is a `GET` of a 20-byte value. Either N concurrent callers each send
//! one command at a time, or one caller sends pipelines.

use quorate_tokio::Redis;
use redis::aio::MultiplexedConnection;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::runtime::{Builder, Runtime};

use crate::report::{compare, line};

const CALLERS: [usize; 3] = [1, 50, 1_000];
const COMMANDS: usize = 2_000;
const PIPELINE: usize = 100;
const PEER: &str = "redis 1.8 (redis-rs), multiplexed";

/// Splits the commands among `count` concurrent callers.
fn callers<F: Future<Output = ()> + Send + 'static>(runtime: &Runtime, count: usize, caller: impl Fn(usize) -> F) {
    runtime.block_on(async {
        let tasks: Vec<_> = (0..count).map(|_| tokio::spawn(caller(COMMANDS / count))).collect();
        for task in tasks {
            task.await.expect("a caller");
        }
    });
}

async fn ours(redis: Redis, times: usize) {
    for _ in 0..times {
        redis.call(&["GET", "k"]).await.expect("a reply");
    }
}

async fn theirs(mut redis: MultiplexedConnection, times: usize) {
    for _ in 0..times {
        let reply: redis::Value = redis::cmd("GET")
            .arg("k")
            .query_async(&mut redis)
            .await
            .expect("a reply");
        drop(reply);
    }
}

pub(crate) fn run() {
    let port = std::env::var("QUORATE_REDIS_PORT").expect("QUORATE_REDIS_PORT: a redis-server's port");
    let url = format!("redis://127.0.0.1:{port}");
    let runtime = Builder::new_current_thread().enable_all().build().expect("a runtime");
    let (our, their) = runtime.block_on(async {
        let client = redis::Client::open(url.as_str()).expect("a URL");
        let their = client.get_multiplexed_async_connection().await.expect("a server");
        let our = quorate_tokio::connect(&url).expect("a URL");
        our.call(&["SET", "k", &"v".repeat(20)]).await.expect("a reply");
        (our, their)
    });
    for count in CALLERS {
        let found = compare(
            COMMANDS,
            || callers(&runtime, count, |times| ours(our.clone(), times)),
            || callers(&runtime, count, |times| theirs(their.clone(), times)),
        );
        line("client", &format!("{count} callers"), "command", PEER, &found);
    }

    // The lower bound for a single caller: write, wait and read.
    let mut socket = runtime
        .block_on(TcpStream::connect(format!("127.0.0.1:{port}")))
        .expect("a server");
    socket.set_nodelay(true).expect("a socket");
    let found = compare(
        COMMANDS,
        || callers(&runtime, 1, |times| ours(our.clone(), times)),
        || {
            runtime.block_on(async {
                let mut reply = [0; 64];
                for _ in 0..COMMANDS {
                    socket
                        .write_all(b"*2\r\n$3\r\nGET\r\n$1\r\nk\r\n")
                        .await
                        .expect("a server");
                    assert_eq!(socket.read(&mut reply).await.expect("a server"), 27);
                }
            });
        },
    );
    line("client", "1 callers", "command", "limit: a bare socket", &found);

    let ours = vec![vec!["GET", "k"]; PIPELINE];
    let mut theirs = redis::pipe();
    (0..PIPELINE).for_each(|_| _ = theirs.cmd("GET").arg("k"));
    let mut their = their;
    let found = compare(
        PIPELINE,
        || _ = runtime.block_on(our.pipeline(&ours)).expect("replies"),
        || {
            _ = runtime
                .block_on(theirs.query_async::<redis::Value>(&mut their))
                .expect("replies");
        },
    );
    line("client", "pipelines of 100", "command", PEER, &found);
}
