//! Starts an `INCR` every 10 ms until it is killed. See `benches/failover/run.py`.

use std::time::Duration;

use redis::AsyncConnectionConfig;
use redis::aio::MultiplexedConnection;
use redis::cluster::ClusterClient;
use redis::cluster_async::ClusterConnection;
use redis::sentinel::{SentinelClient, SentinelServerType};
use tokio::runtime::Builder;
use tokio::sync::Mutex;
use tokio::time::{sleep, timeout};

const TIMEOUT: Duration = Duration::from_secs(1);

enum Writer {
    Ours(quorate_tokio::Redis),
    Cluster(ClusterConnection),
    /// redis-rs leaves it to the program to ask for a new connection after an error.
    Sentinel(Box<Mutex<(SentinelClient, Option<MultiplexedConnection>)>>),
}

impl Writer {
    async fn connect(client: &str, kind: &str, ports: &str) -> &'static Self {
        let addresses = Vec::from_iter(ports.split(',').map(|port| format!("127.0.0.1:{port}")));
        let urls = Vec::from_iter(addresses.iter().map(|address| format!("redis://{address}")));
        Box::leak(Box::new(if client == "quorate" {
            let master = if kind == "sentinel" { "&master=bench" } else { "" };
            let url = format!("redis-{kind}://{}?timeout_ms=1000{master}", addresses.join(","));
            Self::Ours(quorate_tokio::Redis::connect(&url).expect("a URL"))
        } else if kind == "sentinel" {
            let client = SentinelClient::build(urls, "bench", None, SentinelServerType::Master);
            Self::Sentinel(Box::new(Mutex::new((client.expect("URLs"), None))))
        } else {
            let client = ClusterClient::builder(urls)
                .response_timeout(TIMEOUT)
                .connection_timeout(TIMEOUT)
                .build();
            Self::Cluster(client.expect("URLs").get_async_connection().await.expect("a cluster"))
        }))
    }

    async fn write(&self, key: &str) -> Option<()> {
        let mut command = redis::cmd("INCR");
        command.arg(key);
        match self {
            Self::Ours(redis) => redis.call(&["INCR", key]).await.ok().map(drop),
            Self::Cluster(redis) => command.exec_async(&mut redis.clone()).await.ok(),
            Self::Sentinel(state) => {
                let (client, kept) = &mut *timeout(TIMEOUT, state.lock()).await.ok()?;
                let config = AsyncConnectionConfig::new().set_response_timeout(Some(TIMEOUT));
                let mut connection = match kept.take() {
                    Some(connection) => connection,
                    None => timeout(TIMEOUT, client.get_async_connection_with_config(&config))
                        .await
                        .ok()?
                        .ok()?,
                };
                command.exec_async(&mut connection).await.ok()?;
                *kept = Some(connection);
                Some(())
            }
        }
    }

    async fn write_in_turn(&self, key: String) {
        loop {
            sleep(Duration::from_millis(self.write(&key).await.map_or(10, |()| 510))).await;
        }
    }
}

pub(crate) fn run(client: &str, kind: &str, ports: &str, key: &str, crowd: Option<&str>) {
    let key = &*key.to_owned().leak();
    let runtime = Builder::new_current_thread().enable_all().build().expect("a runtime");
    runtime.block_on(async {
        if let Some(crowd) = crowd {
            for number in 0..crowd.parse::<u32>().expect("a number of clients") {
                tokio::spawn(
                    Writer::connect(client, kind, ports)
                        .await
                        .write_in_turn(format!("{key}{number}")),
                );
                sleep(Duration::from_millis(5)).await;
            }
            return std::future::pending().await;
        }
        let writer = Writer::connect(client, kind, ports).await;
        loop {
            tokio::spawn(writer.write(key));
            sleep(Duration::from_millis(10)).await;
        }
    });
}
