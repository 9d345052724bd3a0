//! The tokio client at a real etcd. `tests/etcd-failover` has it under faults, with TLS and users.

use std::assert_matches;
use std::time::Duration;

use quorate::revision::client::{Isolation, SnowflakeConfig};
use quorate::revision::{PutRequest, RequestOp, TxnRequest};
use quorate_live::etcd::Etcd as Server;
use quorate_tokio::etcd::{self, Config, Error, Etcd};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::time::timeout;

use crate::client_operations::Recorder;

/// The first member refuses connections.
fn config(server: &Server) -> Config {
    Config::new([
        "http://127.0.0.1:1".into(),
        format!("http://127.0.0.1:{}/", server.port),
    ])
}

fn client(server: &Server) -> Etcd {
    etcd::connect(config(server).endpoints).unwrap()
}

#[tokio::test]
async fn keys_leases_and_watches_work_over_json_and_grpc() -> Result<(), Error> {
    let Some(server) = Server::start("tokio keys") else {
        return Ok(());
    };
    use_keys_leases_and_watches(client(&server)).await?;
    use_keys_leases_and_watches(Etcd::with_protocol(
        config(&server),
        None,
        quorate::revision::cluster::Protocol::Grpc,
    )?)
    .await
}

async fn use_keys_leases_and_watches(etcd: Etcd) -> Result<(), Error> {
    let large = vec![0xff; 1 << 20];
    let team = etcd.namespace("team/");
    let mut watch = team.watch_prefix("")?;
    assert_eq!(watch.next().await?.events, []);
    let lease = team.lease(10).await?;
    let revision = team.put_with_lease("a", &large, lease.id).await?;
    assert!(etcd.get("team/a").await? == Some(large));
    assert_eq!(&*team.get_prefix("").await?[0].key, b"a");
    lease.release().await?;
    assert_eq!(
        [watch.next().await?.revision, watch.next().await?.revision],
        [revision, revision + 1]
    );
    team.put("b", "").await?;
    assert_eq!((team.delete("a").await?, team.delete_prefix("").await?), (0, 1));
    assert_eq!(
        etcd.put_with_lease("a", "", 5).await.unwrap_err().code(),
        "lease_not_found"
    );
    assert!(etcd.call("/v3/maintenance/status", "{}").await?.contains("version"));
    etcd.close().await;
    assert_eq!(
        (watch.next().await, team.get("a").await),
        (Err(Error::Closed), Err(Error::Closed))
    );
    Ok(())
}

#[tokio::test]
async fn locks_elections_and_id_workers_work_against_etcd() -> Result<(), Error> {
    let Some(server) = Server::start("tokio locks") else {
        return Ok(());
    };
    let etcd = client(&server);
    let first = etcd.lock("jobs", 60).await?;
    assert!(
        timeout(Duration::from_millis(300), etcd.lock("jobs", 60))
            .await
            .is_err()
    );
    let fenced = TxnRequest {
        compare: vec![first.condition.clone()],
        success: vec![RequestOp::Put(PutRequest {
            key: b"work".into(),
            ..PutRequest::default()
        })],
        failure: Vec::new(),
    };
    assert!(etcd.txn(fenced.clone()).await?.succeeded);
    let token = first.token;
    drop(first);
    // Neither the dropped lock nor the dropped wait makes the next holder wait for a lease.
    let second = timeout(Duration::from_secs(30), etcd.lock("jobs", 6))
        .await
        .expect("a free lock")?;
    assert!(second.token > token && second.is_held() && !etcd.txn(fenced).await?.succeeded);
    server.revoke(etcd.get_prefix("jobs/").await?[0].lease);
    assert_eq!(
        (second.lost().await.code(), second.is_held()),
        ("session_expired", false)
    );

    let mut observer = etcd.observe("votes")?;
    assert_eq!(observer.next().await?, None);
    let mut leader = etcd.lead("votes", "one", 60).await?;
    assert_eq!(&*observer.next().await?.unwrap().value, b"one");
    leader.proclaim("two").await?;
    assert_eq!(&*observer.next().await?.unwrap().value, b"two");
    leader.release().await?;
    assert_eq!(observer.next().await?, None);

    let worker = || etcd.worker("ids", SnowflakeConfig::default(), 60);
    let workers = [worker().await?, worker().await?];
    assert_eq!([workers[0].number(), workers[1].number()], [Some(0), Some(1)]);
    assert!(workers[0].next_id().await.unwrap() < workers[0].next_id().await.unwrap());
    Ok(())
}

#[tokio::test]
async fn concurrent_transactions_lose_no_update() -> Result<(), Error> {
    let Some(server) = Server::start("tokio stm") else {
        return Ok(());
    };
    let append = |etcd: Etcd| async move {
        let apply = |transaction: etcd::Transaction| async move {
            let value = transaction.get("log").await?.unwrap_or_default();
            transaction.put("log", [&value[..], b"x"].concat())
        };
        etcd.stm(Isolation::default(), apply).await
    };
    let etcd = client(&server);
    for task in Vec::from_iter((0..8).map(|_| tokio::spawn(append(etcd.clone())))) {
        task.await.unwrap()?;
    }
    assert_eq!(etcd.get("log").await?.unwrap(), b"xxxxxxxx");
    let keep = |transaction| async { Ok::<etcd::Transaction, Error>(transaction) };
    let finished = etcd.stm(Isolation::default(), keep).await?;
    assert_eq!(finished.put("log", "late"), Err(Error::Closed));
    Ok(())
}

#[test]
fn a_client_is_closed_when_its_runtime_shuts_down() {
    let Some(server) = Server::start("tokio shutdown") else {
        return;
    };
    let runtime = || {
        tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .unwrap()
    };
    let (etcd, lock) = runtime().block_on(async {
        let etcd = client(&server);
        let lock = etcd.lock("jobs", 60).await.unwrap();
        (etcd, lock)
    });
    let after = async {
        assert_eq!((lock.lost().await, lock.is_held()), (Error::Closed, false));
        assert_eq!(etcd.get("a").await, Err(Error::Closed));
        assert_eq!(lock.release().await, Err(Error::Closed));
        etcd.close().await;
    };
    runtime().block_on(async { timeout(Duration::from_secs(30), after).await.expect("nothing hangs") });
}

#[tokio::test]
async fn bad_endpoints_are_reported_with_their_cause() {
    for url in [
        "localhost:2379",
        "http://a:1,http://b:2",
        "http://user:password@host",
        "http://host:port",
    ] {
        assert_eq!(etcd::connect([url]).unwrap_err().code(), "invalid_argument", "{url}");
    }
    let mut config = Config::new(["http://127.0.0.1:1"]);
    config.timeout_ms = 2_000;
    let error = Etcd::new(config).unwrap().put("a", "").await.unwrap_err();
    assert!(
        error.code() == "unreachable" && error.to_string().contains("refused"),
        "{error}"
    );
}

#[tokio::test]
async fn grpc_logs_in_with_a_password() -> Result<(), Error> {
    let Some(server) = Server::start("tokio login") else {
        return Ok(());
    };
    let with_password = |password: &str| {
        let mut config = config(&server);
        (config.user, config.password) = (Some("root".into()), Some(password.into()));
        Etcd::with_protocol(config, None, quorate::revision::cluster::Protocol::Grpc)
    };
    let etcd = with_password("secret")?;
    etcd.call("/v3/auth/user/add", r#"{"name":"root","password":"secret"}"#)
        .await?;
    etcd.call("/v3/auth/user/grant", r#"{"user":"root","role":"root"}"#)
        .await?;
    etcd.call("/v3/auth/enable", "{}").await?;
    etcd.put("a", "1").await?;
    assert_eq!(
        with_password("wrong")?.get("a").await.unwrap_err().code(),
        "auth_failed"
    );
    Ok(())
}

#[tokio::test]
async fn grpc_replaces_a_connection_that_the_network_has_dropped_silently() -> Result<(), Error> {
    let Some(server) = Server::start("tokio dropped") else {
        return Ok(());
    };
    let (listener, port) = (TcpListener::bind("127.0.0.1:0").await.unwrap(), server.port);
    let mut config = Config::new([format!("http://{}", listener.local_addr().unwrap())]);
    config.timeout_ms = 60_000;
    let (drop_all, dropped) = watch::channel(());
    tokio::spawn(async move {
        while let Ok((mut near, _)) = listener.accept().await {
            let mut dropped = dropped.clone();
            dropped.mark_unchanged();
            tokio::spawn(async move {
                let mut far = TcpStream::connect(("127.0.0.1", port)).await.unwrap();
                tokio::select! {
                    _ = tokio::io::copy_bidirectional(&mut near, &mut far) => {}
                    _ = dropped.changed() => {}
                }
                std::future::pending::<()>().await;
            });
        }
    });
    let etcd = Etcd::with_protocol(config, None, quorate::revision::cluster::Protocol::Grpc)?;
    etcd.put("a", "1").await?;
    drop_all.send_replace(());
    assert!(timeout(Duration::from_millis(300), etcd.get("a")).await.is_err());
    assert_eq!(etcd.get("a").await?, Some(b"1".into()));
    Ok(())
}

#[tokio::test]
async fn the_change_to_json_reaches_tracing() -> Result<(), Error> {
    let Some(server) = Server::start("tokio fallback") else {
        return Ok(());
    };
    let relay = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (url, port) = (format!("http://{}", relay.local_addr().unwrap()), server.port);
    tokio::spawn(async move {
        while let Ok((mut near, _)) = relay.accept().await {
            tokio::spawn(async move {
                let mut first = [0; 2];
                if near.peek(&mut first).await.is_ok() && &first != b"PR" {
                    let mut far = TcpStream::connect(("127.0.0.1", port)).await.unwrap();
                    _ = tokio::io::copy_bidirectional(&mut near, &mut far).await;
                }
            });
        }
    });
    let recorder = Recorder::default();
    let _guard = tracing::subscriber::set_default(recorder.clone());
    etcd::connect([url])?.put("k", "").await?;
    let lines = recorder.lines.lock().unwrap();
    assert_matches!(&lines[..], [line] if line.starts_with("INFO") && line.contains("using the JSON gateway"));
    Ok(())
}

#[tokio::test]
async fn try_lock_put_with_ttl_pages_and_watch_from_work_against_etcd() -> Result<(), Error> {
    let Some(server) = Server::start("tokio options") else {
        return Ok(());
    };
    let etcd = client(&server);
    let _lock = etcd.try_lock("jobs", 60, Duration::ZERO).await?;
    assert_eq!(
        etcd.try_lock("jobs", 60, Duration::ZERO).await.unwrap_err().code(),
        "locked"
    );
    let revision = etcd.put_with_ttl("k", "1", 3).await?;
    let mut pages = etcd.pages("", 1);
    assert!(pages.next().await?.unwrap()[0].key.starts_with(b"jobs/"));
    let config = etcd::TrackerConfig {
        key: b"k".into(),
        ..Default::default()
    };
    let mut watch = etcd.watch_from(config, revision + 1)?;
    assert_eq!(
        (watch.is_live(), watch.next().await?.revision, watch.is_live()),
        (false, revision + 1, true)
    );
    assert_eq!(
        (etcd.get("k").await?, &*pages.next().await?.unwrap()[0].key),
        (None, &b"k"[..])
    );
    assert_eq!(pages.next().await?, None);
    Ok(())
}

#[tokio::test]
async fn a_client_starts_with_grpc() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let etcd = etcd::connect([format!("http://{}", listener.local_addr().unwrap())]).unwrap();
    tokio::spawn(async move { etcd.get("k").await });
    let (socket, _) = listener.accept().await.unwrap();
    let mut first = [0; 3];
    socket.peek(&mut first).await.unwrap();
    assert_eq!(&first, b"PRI");
}
