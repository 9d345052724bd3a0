//! `quorate-tokio` with real servers: values that are passed by reference.

use std::time::Duration;

use quorate::client::LARGE_VALUE;
use quorate::resp::Value;
use quorate_live::port;
use quorate_tokio::{Builder, Error, Redis};

use crate::client::{run, trusting_tls_server};
use crate::cluster_net::Cluster;

/// Returns bytes in which any shift or gap shows.
fn value(length: usize) -> Vec<u8> {
    (0..length).map(|index| ((index + length) % 251) as u8).collect()
}

/// Writes and reads values of many sizes at once, with small commands between them.
async fn round_trips(redis: &Redis) -> Result<(), Error> {
    let sizes = [
        1,
        LARGE_VALUE - 1,
        LARGE_VALUE,
        2 * LARGE_VALUE,
        100_000,
        1 << 20,
        9_000_001,
    ];
    let round_trip = |size: usize| {
        let (redis, key, value) = (redis.clone(), size.to_string().into_bytes(), value(size));
        tokio::spawn(async move {
            let fields: [&[u8]; 8] = [b"HSET", &key, b"a", &value, b"b", b"small", b"c", &value[1..]];
            assert_eq!(redis.call(&fields).await?, Value::Integer(3));
            for [field, expected] in [[fields[2], fields[3]], [fields[4], fields[5]], [fields[6], fields[7]]] {
                let reply = redis.call(&[b"HGET", &key[..], field]).await?;
                assert!(reply.as_bytes() == Some(expected), "{size} bytes");
            }
            assert!(redis.call(&[b"ECHO", &value[..]]).await?.as_bytes() == Some(&value));
            redis.call(&[b"DEL", &key[..]]).await
        })
    };
    for task in sizes.map(round_trip) {
        task.await.expect("no panic")?;
    }
    assert_eq!(
        (redis.stats().in_flight_bytes, redis.stats().connection_failures),
        (0, 0)
    );
    Ok(())
}

#[test]
fn large_values_arrive_whole_on_every_kind_of_connection() {
    if port("large_values_arrive_whole_on_every_kind_of_connection").is_none() {
        return;
    }
    let ((server, tls_port, tls), cluster) = (trusting_tls_server(), Cluster::of_six(5_000));
    run(async {
        for query in ["", "protocol=2", "cache_mb=64"] {
            round_trips(&Redis::connect(&format!("redis://127.0.0.1:{}?{query}", server.port))?).await?;
        }
        let encrypted = Builder::from_url(&format!("rediss://localhost:{tls_port}"))?.tls(tls);
        round_trips(&encrypted.build()?).await?;
        round_trips(&Redis::connect(&format!("redis-cluster://{}", cluster.addresses[0]))?).await
    });
}

#[test]
fn a_call_that_is_dropped_in_the_middle_of_a_large_value_disturbs_no_other() {
    let Some(port) = port("a_call_that_is_dropped_in_the_middle_of_a_large_value_disturbs_no_other") else {
        return;
    };
    let (key, value) = (&b"tokio:large:dropped"[..], value(20_000_000));
    run(async {
        let redis = Redis::connect(&format!("redis://127.0.0.1:{port}"))?;
        let (write, read) = ([b"SET", key, &value], [b"GET", key]);
        redis.call(&write).await?;
        for milliseconds in [0, 1, 2, 4, 8, 16, 32] {
            for command in [&write[..], &read] {
                _ = tokio::time::timeout(Duration::from_millis(milliseconds), redis.call(command)).await;
                assert_eq!(redis.call(&["ECHO", "next"]).await?, Value::bulk("next"));
            }
        }
        assert!(redis.call(&[b"GETDEL", key]).await?.as_bytes() == Some(&value));
        assert_eq!(redis.stats().connection_failures, 0);
        Ok(())
    });
}
