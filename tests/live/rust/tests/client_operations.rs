//! `quorate-tokio` with real servers: events, statistics, deployments, chosen nodes, scripts and closing.

use std::assert_matches;
use std::fmt;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use quorate::client::{Channels, EventKind, Nodes};
use quorate::resp::Value;
use quorate_live::port;
use quorate_live::sentinels::{MASTER, Process, free_port, hurry, master_lines, until};
use quorate_tokio::{Builder, Credentials, Error, Redis};
use tracing::span;

use crate::client::{run, trusting_tls_server};
use crate::cluster_net::Cluster;

fn url(server: &Process, query: &str) -> String {
    format!("redis://127.0.0.1:{}?{query}", server.port)
}

/// Records the events up to `INFO`, and calls the client from within each.
#[derive(Clone, Default)]
pub(crate) struct Recorder {
    pub(crate) lines: Arc<Mutex<Vec<String>>>,
    redis: Arc<Mutex<Option<Redis>>>,
}

impl tracing::Subscriber for Recorder {
    fn enabled(&self, metadata: &tracing::Metadata<'_>) -> bool {
        metadata.target() == "quorate" && *metadata.level() <= tracing::Level::INFO
    }

    fn event(&self, event: &tracing::Event<'_>) {
        let mut line = event.metadata().level().to_string();
        event.record(&mut |field: &tracing::field::Field, value: &dyn fmt::Debug| {
            line.push_str(&format!(" {field}={value:?}"));
        });
        self.redis.lock().expect("no panic").as_ref().map(Redis::stats);
        self.lines.lock().expect("no panic").push(line);
    }

    fn new_span(&self, _: &span::Attributes<'_>) -> span::Id {
        span::Id::from_u64(1)
    }
    fn record(&self, _: &span::Id, _: &span::Record<'_>) {}
    fn record_follows_from(&self, _: &span::Id, _: &span::Id) {}
    fn enter(&self, _: &span::Id) {}
    fn exit(&self, _: &span::Id) {}
}

#[test]
fn a_lost_connection_reaches_tracing() {
    if port("a_lost_connection_reaches_tracing").is_none() {
        return;
    }
    let (server, recorder) = (Process::server(&[]), Recorder::default());
    run(async {
        let redis = Redis::connect(&url(&server, ""))?;
        redis.call(&["PING"]).await?;
        let _guard = tracing::subscriber::set_default(recorder.clone());
        *recorder.redis.lock().expect("no panic") = Some(redis.clone());
        server.ask("CLIENT KILL TYPE normal");
        redis.call(&["PING"]).await?;
        assert_eq!((redis.stats().connection_failures, redis.stats().replies), (1, 2));
        Ok(())
    });
    let lines = recorder.lines.lock().expect("no panic");
    let address = format!("address=127.0.0.1:{}", server.port);
    assert!(
        lines[0].starts_with("WARN message=disconnected from") && lines[0].contains(&address),
        "{lines:?}"
    );
    assert!(
        lines.last().is_some_and(|line| line.contains(r#"kind="connect""#)),
        "{lines:?}"
    );
}

#[test]
fn a_hanging_master_is_explained_and_its_failover_is_reported() {
    if port("a_hanging_master_is_explained_and_its_failover_is_reported").is_none() {
        return;
    }
    let mut master = Process::server(&[]);
    let replica = Process::server(&["--replicaof", "127.0.0.1", &master.port.to_string()]);
    // `ROLE` lists only online replicas. The replica's own link is up before that.
    until("the replica is online", || {
        master.say("INFO replication").contains("state=online")
    });
    let sentinel = Process::real_sentinel(&master_lines(MASTER, master.port, 1));
    until("it knows the replica", || sentinel.number(MASTER, "num-slaves") == 1);
    sentinel.set(MASTER, "down-after-milliseconds", "600000");
    let url = format!(
        "redis-sentinel://127.0.0.1:{},127.0.0.1:{}?master={MASTER}",
        sentinel.port,
        free_port()
    );
    let script = ["EVAL", "return redis.call('INCR', KEYS[1])", "1", "n"];
    run(async {
        let (redis, impatient) = (
            Redis::connect(&url)?,
            Builder::from_url(&format!("{url}&timeout_ms=3000"))?.build()?,
        );
        let mut events = redis.events(1_000);
        let servers = redis.call_on_each(Nodes::All, &["PING"]).await?;
        assert_eq!(servers.values().flatten().count(), 2, "{servers:?}");
        redis.call_script(&script).await?;
        redis
            .pipeline(&[vec!["SET", "a", "1"], vec!["WAIT", "1", "10000"]])
            .await?;
        impatient.call(&["PING"]).await?;

        master.pause();
        let message = impatient
            .call(&["SET", "a", "1"])
            .await
            .expect_err("it hangs")
            .to_string();
        assert!(
            message.contains(&format!("master 127.0.0.1:{} silent for ", master.port)),
            "{message}"
        );
        assert!(
            message.ends_with("1 of 2 sentinels still name it, 1 gave no answer"),
            "{message}"
        );

        master.kill();
        sentinel.set(MASTER, "down-after-milliseconds", "300");
        hurry(&sentinel);
        redis.call(&["GET", "n"]).await?;
        assert_eq!(redis.call_script(&script).await?, Value::Integer(2));
        let failover = std::iter::from_fn(|| events.try_recv().ok()).find(|event| event.kind == EventKind::Failover);
        assert_eq!(failover.and_then(|event| Some(event.target?.port)), Some(replica.port));
        Ok(())
    });
}

#[test]
fn a_script_is_sent_once_to_each_node_and_again_after_a_flush() {
    if port("a_script_is_sent_once_to_each_node_and_again_after_a_flush").is_none() {
        return;
    }
    let cluster = Cluster::of_six(5_000);
    run(async {
        let redis = Redis::connect(&format!("redis-cluster://{}", cluster.addresses[0]))?;
        for _ in 0..2 {
            for key in 0..30 {
                let key = key.to_string();
                assert_eq!(
                    redis.call_script(&["EVAL", "return KEYS[1]", "1", &key]).await?,
                    Value::bulk(key)
                );
            }
            redis.call_on_each(Nodes::Primaries, &["SCRIPT", "FLUSH"]).await?;
        }
        let stats = redis.call_on_each(Nodes::Primaries, &["INFO", "commandstats"]).await?;
        let has_two = |reply: &&Value| reply.to_string().contains("cmdstat_eval:calls=2,");
        assert_eq!(stats.values().flatten().filter(has_two).count(), 3, "{stats:?}");
        let blocking = redis.call_on_each(Nodes::All, &["BLPOP", "a", "0"]).await;
        assert_matches!(blocking, Err(Error::Client(_)));
        Ok(())
    });
}

#[test]
fn a_unix_socket_and_a_mapped_address_reach_the_server() {
    if port("a_unix_socket_and_a_mapped_address_reach_the_server").is_none() {
        return;
    }
    let server = Process::server(&["--unixsocket", "redis.sock"]);
    let closed = free_port();
    run(async {
        let unix = Redis::connect(&format!("unix://{}/redis.sock?db=3", server.folder().display()))?;
        unix.call(&["SET", "a", "1"]).await?;
        let mapped = format!(
            "redis://127.0.0.1:{closed}/3?address_map=*:{closed}=127.0.0.1:{}",
            server.port
        );
        assert_eq!(Redis::connect(&mapped)?.call(&["GET", "a"]).await?, Value::bulk("1"));
        Ok(())
    });
}

#[test]
fn a_tls_master_works_with_plain_sentinels_under_its_certificates_name() {
    if port("a_tls_master_works_with_plain_sentinels_under_its_certificates_name").is_none() {
        return;
    }
    let (master, tls_port, tls) = trusting_tls_server();
    let sentinel = Process::real_sentinel(&master_lines(MASTER, master.port, 1));
    let map = format!("address_map=*:{}=127.0.0.1:{tls_port}", master.port);
    let url = format!(
        "redis-sentinel://127.0.0.1:{}?master={MASTER}&sentinel_tls=0&{map}",
        sentinel.port
    );
    run(async {
        let named = Builder::from_url(&format!("{url}&tls_name=localhost"))?;
        named.tls(Arc::clone(&tls)).build()?.call(&["PING"]).await?;
        let unnamed = Builder::from_url(&format!("{url}&connect_timeout_ms=2000"))?
            .tls(tls)
            .build()?;
        let message = unnamed.call(&["PING"]).await.expect_err("another name").to_string();
        assert!(message.contains("certificate"), "{message}");
        Ok(())
    });
}

#[test]
fn a_provider_supplies_a_rotated_password() {
    if port("a_provider_supplies_a_rotated_password").is_none() {
        return;
    }
    let server = Process::server(&[]);
    let (version, calls) = (Arc::new(AtomicU32::new(1)), Arc::new(AtomicU32::new(0)));
    let (current, counted) = (Arc::clone(&version), Arc::clone(&calls));
    let provider = move || {
        counted.fetch_add(1, Ordering::Relaxed);
        std::future::ready(match current.load(Ordering::Relaxed) {
            0 => Err("the vault is sealed"),
            version => Ok(Credentials::new(format!("secret{version}")).with_username("app")),
        })
    };
    run(async {
        let builder = Builder::from_url(&url(&server, ""))?.credentials(provider);
        let redis = builder.clone().build()?;
        for round in 1..=2 {
            version.store(round, Ordering::Relaxed);
            server.ask(&format!("ACL SETUSER app on resetpass >secret{round} +@all"));
            server.ask("CLIENT KILL USER app");
            redis.call(&["PING"]).await?;
            assert_eq!(redis.call_as::<String>(&["ACL", "WHOAMI"]).await?, "app");
            assert_eq!(calls.load(Ordering::Relaxed), round);
        }
        version.store(0, Ordering::Relaxed);
        let message = builder
            .build()?
            .call(&["PING"])
            .await
            .expect_err("no password")
            .to_string();
        assert!(
            message.ends_with("the credential provider failed: the vault is sealed"),
            "{message}"
        );
        Ok(())
    });
}

#[test]
fn closing_waits_for_replies_up_to_its_timeout() {
    if port("closing_waits_for_replies_up_to_its_timeout").is_none() {
        return;
    }
    let server = Process::server(&[]);
    run(async {
        for (command, timeout, is_drained) in [(&["INCR", "n"][..], 60_000, true), (&["BLPOP", "l", "0"], 50, false)] {
            let redis = Redis::connect(&url(&server, ""))?;
            let spawn = |redis: Redis| tokio::spawn(async move { redis.call(command).await });
            let calls: Vec<_> = (0..20).map(|_| spawn(redis.clone())).collect();
            while redis.stats().in_flight + redis.stats().replies < 20 {
                tokio::task::yield_now().await;
            }
            assert!(redis.stats().in_flight > 0);
            assert_eq!(redis.close(Duration::from_millis(timeout)).await, is_drained);
            for call in calls {
                assert_eq!(call.await.expect("no panic").is_ok(), is_drained);
            }
            assert_eq!(redis.call(&["PING"]).await, Err(Error::Closed));
            assert!(redis.close(Duration::MAX).await);
        }
        Ok(())
    });
    assert_eq!(server.ask("GET n"), Value::bulk("20"));
}

#[test]
fn a_subscription_can_be_changed_and_polled() {
    if port("a_subscription_can_be_changed_and_polled").is_none() {
        return;
    }
    let server = Process::server(&[]);
    run(async {
        let redis = Redis::connect(&url(&server, ""))?;
        let mut messages = redis.subscribe(Channels::Named, "a", 10).await?;
        let mut other = redis.subscribe(Channels::Named, "a", 10).await?;
        assert!(messages.unsubscribe(Channels::Named, "a") && !messages.unsubscribe(Channels::Named, "a"));
        assert_eq!(messages.try_next(), None);
        messages.subscribe(Channels::Matching, "b*").await?;
        for channel in ["a", "b1", "a"] {
            redis.call(&["PUBLISH", channel, "x"]).await?;
        }
        other.recv().await?;
        other.recv().await?;
        assert_eq!(messages.try_next().map(|message| message.channel), Some(b"b1".to_vec()));
        assert_eq!(messages.try_next(), None);
        Ok(())
    });
}

#[test]
fn a_frozen_primary_is_left_long_before_its_silence_counts_as_a_failure() {
    if port("a_frozen_primary_is_left_long_before_its_silence_counts_as_a_failure").is_none() {
        return;
    }
    let cluster = Cluster::of_six(600_000);
    let primary = cluster.owner(quorate::cluster::key_slot(b"key"));
    let replica = cluster.replicas(primary)[0];
    run(async {
        let options = "silence_ms=600000&timeout_ms=600000";
        let redis = Redis::connect(&format!("redis-cluster://{}?{options}", cluster.addresses[primary]))?;
        redis.call(&["GET", "key"]).await?;
        cluster.stand_still(primary);
        cluster.tell(replica, &["CLUSTER", "FAILOVER", "TAKEOVER"]);
        let lost = redis.call(&["INCR", "key"]).await;
        assert!(lost.as_ref().is_err_and(Error::may_be_done), "{lost:?}");
        assert_eq!(redis.call(&["INCR", "key"]).await?, Value::Integer(1));
        Ok(())
    });
}

#[test]
fn a_write_after_a_blocked_runtime_avoids_a_closed_connection() {
    if port("a_write_after_a_blocked_runtime_avoids_a_closed_connection").is_none() {
        return;
    }
    let server = Process::server(&[]);
    run(async {
        let redis = Redis::connect(&url(&server, ""))?;
        redis.call(&["PING"]).await?;
        server.ask("CLIENT KILL TYPE normal");
        std::thread::sleep(std::time::Duration::from_millis(200));
        assert_eq!(redis.call(&["INCR", "n"]).await?, Value::Integer(1));
        Ok(())
    });
}

#[test]
fn the_default_limit_counts_unread_bytes_and_reports_a_loss() {
    if port("the_default_limit_counts_unread_bytes_and_reports_a_loss").is_none() {
        return;
    }
    let (server, named) = (Process::server(&[]), quorate::client::Channels::Named);
    run(async {
        let (redis, large) = (Redis::connect(&url(&server, ""))?, "x".repeat(8 << 20));
        let mut messages = redis
            .subscribe(named, "news", quorate_tokio::Messages::DEFAULT_LIMIT)
            .await?;
        let mut events = redis.events(100);
        for round in 0..19 {
            redis.call(&["PUBLISH", "news", &large]).await?;
            // The confirmation follows the message.
            messages.subscribe(named, "other").await?;
            assert!(round >= 3 || messages.try_next().is_some());
        }
        // The 16 unread messages have reached the limit, so the next is dropped.
        assert_eq!(messages.missed(), 0);
        redis.call(&["PUBLISH", "news", "x"]).await?;
        messages.subscribe(named, "other").await?;
        let loss = std::iter::from_fn(|| events.try_recv().ok()).find(|event| event.kind == EventKind::MessagesDropped);
        assert_eq!((messages.missed(), loss.and_then(|event| event.count)), (1, Some(1)));
        Ok(())
    });
}
