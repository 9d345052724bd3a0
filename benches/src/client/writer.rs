//! Starts an `INCR` on a cluster every 10 ms until it is killed. See `benches/failover/run.py`.

use std::time::Duration;

use redis::cluster::ClusterClient;
use tokio::runtime::Builder;

const TIMEOUT: Duration = Duration::from_secs(1);

async fn repeat<F: Future<Output = ()> + Send + 'static>(write: impl Fn() -> F) {
    loop {
        tokio::spawn(write());
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

pub(crate) fn run(client: &str, ports: &str, key: &str) {
    let key = &*key.to_owned().leak();
    let addresses: Vec<String> = ports.split(',').map(|port| format!("127.0.0.1:{port}")).collect();
    let runtime = Builder::new_current_thread().enable_all().build().expect("a runtime");
    runtime.block_on(async {
        if client == "quorate" {
            let url = format!("redis-cluster://{}?timeout_ms=1000", addresses.join(","));
            let redis = quorate_tokio::Redis::connect(&url).expect("a URL");
            let write = |redis: quorate_tokio::Redis| async move { _ = redis.call(&["INCR", key]).await };
            return repeat(|| write(redis.clone())).await;
        }
        let builder = ClusterClient::builder(addresses.iter().map(|address| format!("redis://{address}")));
        let client = builder.response_timeout(TIMEOUT).connection_timeout(TIMEOUT).build();
        let redis = client.expect("URLs").get_async_connection().await.expect("a cluster");
        let write = |mut redis| async move { _ = redis::cmd("INCR").arg(key).exec_async(&mut redis).await };
        repeat(|| write(redis.clone())).await;
    });
}
