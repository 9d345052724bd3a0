//! The typed methods and the lock of `quorate-tokio`, with a real server.

use std::assert_matches;
use std::collections::HashMap;
use std::time::Duration;

use quorate_live::port;
use quorate_tokio::{Error, Redis};

use crate::client::run;

const MINUTE: Duration = Duration::from_secs(60);

#[test]
fn methods_give_the_same_results_under_both_protocols() {
    let Some(port) = port("methods_give_the_same_results_under_both_protocols") else {
        return;
    };
    for protocol in [2, 3] {
        run(async {
            let redis = Redis::connect(&format!("redis://127.0.0.1:{port}/5?protocol={protocol}"))?;
            let keys @ [text, hash, zset, stream, map] =
                ["methods:t", "methods:h", "methods:z", "methods:s", "methods:m"];
            redis.del(&keys).await?;
            assert_eq!(redis.ping().await?, "PONG");
            assert!(redis.set(text, b"\xff").nx().ex(600).await?);
            assert!(!redis.set(text, 1).nx().await?);
            assert_eq!(redis.mget(&[text, hash]).await?, [Some(vec![255u8]), None]);
            assert_matches!(redis.get::<String>(text).await, Err(Error::Type(_)));
            assert_matches!(redis.expire(text, 1).nx().xx().await, Err(Error::Reply(_)));

            let fields = HashMap::from([("a".to_owned(), 1)]);
            redis.transaction(&[redis.hset(hash, &[("a", 1)]).into_argv()]).await?;
            assert_eq!(redis.hgetall(hash).await?, fields);
            assert_eq!(redis.hscan(hash, 0).pattern("a*").await?, (0, vec![("a".into(), 1)]));

            redis.zadd(zset, &[(1.5, 7), (f64::INFINITY, 8)]).gt().await?;
            let range = redis.zrange_with_scores(zset, 0, "+inf").limit((1, 1)).byscore();
            assert_eq!(range.await?, [(8, f64::INFINITY)]);
            assert_eq!(redis.bzpopmin(&[zset], 1.0).await?, Some((zset.into(), 7, 1.5)));

            redis.xgroup_create(stream, "g", 0).mkstream().await?;
            assert_eq!(redis.xpending(stream, "g").await?, (0, None, None, HashMap::new()));
            let id = redis.xadd(stream, "*", &[("a", 1)]).trim(5).await?;
            let read = || redis.xreadgroup("g", "ann", &[(stream, ">")]).count(1);
            assert_eq!(read().await?, [(stream.into(), vec![(id, fields)])]);
            assert_eq!(read().await?, []);

            redis.geoadd(map, &[(13.0, 38.0, 1), (15.0, 37.0, 2)]).await?;
            assert_eq!(redis.geosearch::<i32>(map, (15.0, 37.1), (50.0, "km")).await?, [2]);
            assert_eq!(
                redis.info("server").await?[&format!("127.0.0.1:{port}")]["tcp_port"],
                port.to_string()
            );
            Ok(())
        });
    }
}

#[test]
fn only_its_owner_extends_or_releases_a_lock() {
    let Some(port) = port("only_its_owner_extends_or_releases_a_lock") else {
        return;
    };
    run(async {
        let (redis, key) = (Redis::connect(&format!("redis://127.0.0.1:{port}/5"))?, "methods:lock");
        let expired = redis.lock(key, Duration::from_millis(50)).await?;
        let held = redis.lock(key, MINUTE).await?;
        assert!(!expired.is_owned().await? && !expired.extend(MINUTE).await? && !expired.release().await?);
        assert!(redis.try_lock(key, MINUTE).await?.is_none());
        assert!(held.extend(10 * MINUTE).await? && redis.ttl(key).await? > 60);
        assert!(held.release().await?);

        // The attempt is sent, and dropped before it has read its reply.
        let mut attempt = Box::pin(redis.try_lock(key, MINUTE));
        tokio::select! {
            biased;
            _ = &mut attempt => panic!("no reply can have come yet"),
            () = async {} => {}
        }
        assert_eq!(redis.exists(&[key]).await?, 1);
        drop(attempt);
        assert_eq!(redis.exists(&[key]).await?, 0);
        Ok(())
    });
}
