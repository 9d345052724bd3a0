//! Benchmarks the tokio client against etcd-client, on a real etcd and one thread. Values have 20 bytes.

#[path = "../../src/report.rs"]
mod report;

use std::io::{BufRead, BufReader, Write};
use std::process::{Command, Stdio};

use etcd_client::{Client, WatchOptions};
use quorate_tokio::etcd::{self, Etcd};
use tokio::runtime::{Builder, Runtime};
use tokio::task::JoinSet;

const COUNT: usize = 100;
const MANY: usize = 1_000;
const VALUE: [u8; 20] = [b'v'; 20];

type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

fn main() -> Result {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../python/etcd_server.py");
    let mut server = Command::new("python3")
        .arg(script)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()?;
    let url = BufReader::new(server.stdout.take().ok_or("no output")?)
        .lines()
        .next()
        .ok_or("no URL")??;
    let runtime = Builder::new_current_thread().enable_all().build()?;
    let ours = runtime.block_on(async { etcd::connect([&url]) })?;
    let theirs = runtime.block_on(Client::connect([&url], None))?;
    let bench = Bench { runtime, ours, theirs };
    bench.requests("put", 1, COUNT);
    bench.requests("get", 1, COUNT);
    bench.requests("get, 50 callers", 50, MANY);
    let write = |line: String| Ok(server.stdin.as_ref().ok_or("no input")?.write_all(line.as_bytes())?);
    let many = Vec::from_iter((0..MANY).map(|number| format!("many/{number}")));
    bench.events("watch event", "k", COUNT, &["k".into()], write)?;
    bench.events("burst of events", "burst/", MANY, &["burst/".into()], write)?;
    bench.events("1,000 watches", "many/", MANY, &many, write)?;
    server.wait()?;
    Ok(())
}

struct Bench {
    runtime: Runtime,
    ours: Etcd,
    theirs: Client,
}

impl Bench {
    fn requests(&self, workload: &'static str, callers: usize, count: usize) {
        let ours = |etcd: Etcd| async move {
            for _ in 0..count / callers {
                match workload {
                    "put" => _ = etcd.put("k", VALUE).await?,
                    _ => _ = etcd.get("k").await?,
                }
            }
            Ok(())
        };
        let theirs = |mut client: etcd_client::KvClient| async move {
            for _ in 0..count / callers {
                match workload {
                    "put" => _ = client.put("k", VALUE, None).await?,
                    _ => _ = client.get("k", None).await?,
                }
            }
            Ok(())
        };
        self.compare(
            workload,
            count,
            async || together((0..callers).map(|_| ours(self.ours.clone()))).await,
            async || together((0..callers).map(|_| theirs(self.theirs.kv_client()))).await,
        );
    }

    /// The peer has all its watches on one stream, which is its fastest way.
    fn events(
        &self,
        workload: &str,
        written: &str,
        count: usize,
        keys: &[String],
        write: impl Fn(String) -> Result,
    ) -> Result {
        let (mut watches, mut client) = (Vec::new(), self.theirs.clone());
        let mut stream = self.runtime.block_on(async {
            let mut stream = client.watch("unused", None).await?;
            stream.message().await?;
            for key in keys {
                let (own, is_prefix) = (format!("ours/{key}"), key.ends_with('/'));
                let mut watch = if is_prefix {
                    self.ours.watch_prefix(own)?
                } else {
                    self.ours.watch(own)?
                };
                watch.next().await?;
                watches.push(watch);
                stream
                    .watch(
                        format!("theirs/{key}"),
                        is_prefix.then(|| WatchOptions::new().with_prefix()),
                    )
                    .await?;
                stream.message().await?;
            }
            Result::Ok(stream)
        })?;
        let ours = async || {
            write(format!("ours/{written} {count}\n"))?;
            let mut seen = 0;
            while seen < count {
                seen += watches[seen % keys.len()].next().await?.events.len();
            }
            Ok(())
        };
        let theirs = async || {
            write(format!("theirs/{written} {count}\n"))?;
            let mut seen = 0;
            while seen < count {
                seen += stream.message().await?.ok_or("the watch has ended")?.events().len();
            }
            Ok(())
        };
        self.compare(workload, count, ours, theirs);
        Ok(())
    }

    fn compare(
        &self,
        workload: &str,
        count: usize,
        mut ours: impl AsyncFnMut() -> Result,
        mut theirs: impl AsyncFnMut() -> Result,
    ) {
        let found = report::compare(
            count,
            || self.runtime.block_on(ours()).expect("our client works"),
            || self.runtime.block_on(theirs()).expect("the peer works"),
        );
        report::line("etcd", workload, "call or event", "etcd-client 0.21", &found);
    }
}

async fn together(callers: impl Iterator<Item = impl Future<Output = Result> + Send + 'static>) -> Result {
    JoinSet::from_iter(callers).join_all().await.into_iter().collect()
}
