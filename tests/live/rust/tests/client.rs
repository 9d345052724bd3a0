//! `quorate-tokio` with real servers: tasks that share a client, what they wait for, and servers and nodes that go away.

use std::assert_matches;
use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use quorate::client::{Channels, Error as ClientError};
use quorate::resp::Value;
use quorate_live::port;
use quorate_live::sentinels::{MASTER, Process, free_port, hurry, master_lines, until};
use quorate_tokio::rustls::pki_types::pem::PemObject;
use quorate_tokio::{Error, Redis, rustls};

use crate::cluster_net::{Cluster, key_of};

pub(crate) fn run(story: impl Future<Output = Result<(), Error>>) {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.expect("a runtime");
    let limited = async { tokio::time::timeout(Duration::from_secs(120), story).await };
    runtime
        .block_on(limited)
        .expect("no wait is for ever")
        .expect("no error");
}

/// Counts in a key so many times, though the server may be gone for a while. Says how often nobody knows whether it did.
async fn count(redis: &Redis, key: &str, times: i64) -> Result<i64, Error> {
    let (mut done, mut unknown) = (0, 0);
    while done < times {
        match redis.call(&["INCR", key]).await {
            Ok(_) => done += 1,
            Err(error) if error.may_be_done() => unknown += 1,
            Err(error) => return Err(error),
        }
    }
    Ok(unknown)
}

#[test]
fn tasks_share_a_client() {
    let Some(port) = port("tasks_share_a_client") else {
        return;
    };
    run(async {
        let redis = Redis::connect(&format!("redis://127.0.0.1:{port}/5?client_name=quorate-tokio"))?;
        let key = "quorate:live:tokio";
        redis.call(&["DEL", key]).await?;
        let tasks = (0..100).map(|number| {
            let redis = redis.clone();
            tokio::spawn(async move {
                for turn in 0..20 {
                    let text = format!("{number}:{turn}");
                    assert_eq!(redis.call(&["ECHO", &text]).await, Ok(Value::bulk(text)));
                }
            })
        });
        for task in tasks.collect::<Vec<_>>() {
            task.await.expect("no panic");
        }
        let connections = redis.call(&["CLIENT", "LIST"]).await?.to_string();
        assert_eq!(connections.matches("name=quorate-tokio").count(), 1);

        let commands = [
            ["INCR", key].to_vec(),
            ["LPUSH", key, "x"].to_vec(),
            ["INCR", key].to_vec(),
        ];
        let replies = redis.pipeline(&commands).await?;
        assert_eq!(
            (&replies[0], replies[1].is_error(), &replies[2]),
            (&Value::Integer(1), true, &Value::Integer(2))
        );
        let refused = redis.call(&commands[1]).await;
        assert_matches!(&refused, Err(Error::Reply(text)) if text.starts_with("WRONGTYPE"));

        // Who gives up takes nothing from a list.
        let popped = tokio::time::timeout(
            Duration::from_millis(200),
            redis.call(&["BLPOP", "quorate:live:list", "0"]),
        );
        assert!(popped.await.is_err());
        redis.call(&["RPUSH", "quorate:live:list", "job"]).await?;
        tokio::time::sleep(Duration::from_millis(50)).await;
        assert_eq!(redis.call(&["LPOP", "quorate:live:list"]).await?, Value::bulk("job"));

        let mut news = redis.subscribe(Channels::Matching, "quorate:live:t*", 10).await?;
        redis.call(&["PUBLISH", key, "hello"]).await?;
        assert_eq!(
            news.next().await.map(|message| message.payload),
            Some(b"hello".to_vec())
        );

        let own = redis.session();
        own.call(&["WATCH", key]).await?;
        redis.call(&["INCR", key]).await?;
        own.call(&["MULTI"]).await?;
        own.call(&["SET", key, "0"]).await?;
        assert_eq!(own.call(&["EXEC"]).await?, Value::Null);
        drop(own);
        redis.call(&["DEL", key]).await?;
        Ok(())
    });
}

#[test]
fn a_sentinel_client_survives_a_killed_master() {
    if port("a_sentinel_client_survives_a_killed_master").is_none() {
        return;
    }
    let mut master = Process::server(&[]);
    let replica = Process::server(&["--replicaof", "127.0.0.1", &master.port.to_string()]);
    until("the replica follows", || {
        replica.say("INFO replication").contains("master_link_status:up")
    });
    let sentinel = Process::real_sentinel(&master_lines(MASTER, master.port, 1));
    hurry(&sentinel);
    until("it knows the replica", || sentinel.number(MASTER, "num-slaves") == 1);
    run(async {
        let redis = Redis::connect(&format!(
            "redis-sentinel://127.0.0.1:{}/0?master={MASTER}",
            sentinel.port
        ))?;
        redis
            .pipeline(&[vec!["SET", "a", "1"], vec!["WAIT", "1", "10000"]])
            .await?;
        master.kill();
        assert!(count(&redis, "a", 10).await? <= 1);
        let value: i64 = String::from_utf8_lossy(redis.call(&["GET", "a"]).await?.as_bytes().expect("text"))
            .parse()
            .expect("a number");
        assert!(value >= 11, "{value}");
        Ok(())
    });
}

#[test]
fn a_cluster_client_survives_a_killed_primary() {
    if port("a_cluster_client_survives_a_killed_primary").is_none() {
        return;
    }
    let mut cluster = Cluster::of_six(2_000);
    run(async {
        let redis = Redis::connect(&format!("redis-cluster://{}", cluster.addresses[0]))?;
        let keys = [100, 6_000, 12_000].map(|slot| key_of(slot, "tokio"));
        redis
            .pipeline(&Vec::from_iter(keys.iter().map(|key| vec!["SET", key, "1"])))
            .await?;
        cluster.kill(cluster.owner(12_000));
        for key in &keys {
            assert!(count(&redis, key, 10).await? <= 1);
        }
        let refused = redis.call(&["SINTER", &keys[0], &keys[1]]).await;
        assert_matches!(refused, Err(Error::Client(ClientError::Cluster(_))));
        Ok(())
    });
}

/// Starts a server with a certificate for `localhost`. Returns it, its TLS port, and settings that trust it.
pub(crate) fn trusting_tls_server() -> (Process, u16, Arc<rustls::ClientConfig>) {
    let port = free_port();
    let folder = std::env::temp_dir().join(format!("quorate-tls-{port}"));
    std::fs::create_dir_all(&folder).expect("a folder");
    let [key, certificate] = ["key.pem", "cert.pem"].map(|name| folder.join(name).display().to_string());
    // What openssl makes by itself would be an authority, and no server's.
    let wanted = "[req]\ndistinguished_name=dn\nx509_extensions=ext\n[dn]\n[ext]\nsubjectAltName=DNS:localhost\nbasicConstraints=CA:FALSE\n";
    std::fs::write(folder.join("wanted"), wanted).expect("a file");
    let made = std::process::Command::new("openssl")
        .args([
            "req",
            "-x509",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-subj",
            "/CN=localhost",
            "-config",
        ])
        .arg(folder.join("wanted"))
        .args(["-keyout", &key, "-out", &certificate])
        .output();
    assert!(made.expect("openssl").status.success());
    let files = [
        "--tls-key-file",
        &key,
        "--tls-cert-file",
        &certificate,
        "--tls-ca-cert-file",
        &certificate,
    ];
    let server = Process::server(
        &[
            &["--tls-port", &port.to_string(), "--tls-auth-clients", "no"][..],
            &files,
        ]
        .concat(),
    );
    let mut roots = rustls::RootCertStore::empty();
    let text = std::fs::read(&certificate).expect("a certificate");
    let known = rustls::pki_types::CertificateDer::from_pem_slice(&text).expect("a certificate");
    roots.add(known).expect("a certificate");
    #[allow(deprecated, reason = "as the driver does")]
    let tls = rustls::ClientConfig::builder()
        .with_root_certificates(roots)
        .with_no_client_auth();
    std::fs::remove_dir_all(&folder).expect("the folder");
    (server, port, tls.into())
}

#[test]
fn tls_connects_only_to_a_server_with_a_trusted_certificate() {
    if port("tls_connects_only_to_a_server_with_a_trusted_certificate").is_none() {
        return;
    }
    let (_server, port, tls) = trusting_tls_server();
    run(async {
        let url = format!("rediss://localhost:{port}");
        let refused = Redis::connect(&url)?.call(&["PING"]).await;
        assert_matches!(&refused, Err(Error::Unreachable { cause, .. }) if cause.contains("certificate"));
        // The settings turn TLS on, whatever the scheme.
        let config = quorate::client::Config::from_url(&url.replace("rediss", "redis")).map_err(Error::from)?;
        let redis = quorate_tokio::Builder::new(config).tls(tls).build()?;
        // More than a connection takes at once.
        let long = "x".repeat(300_000);
        redis.call(&["SET", "long", &long]).await?;
        assert_eq!(redis.call_as::<String>(&["GET", "long"]).await?, long);
        Ok(())
    });
}

#[test]
fn a_client_that_outlives_its_runtime_is_closed() -> Result<(), Error> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let redis = runtime
        .expect("a runtime")
        .block_on(async { Redis::connect("redis://127.0.0.1:1") })?;
    run(async {
        assert_eq!(redis.call(&["PING"]).await, Err(Error::Closed));
        assert_matches!(redis.subscribe(Channels::Named, "news", 1).await, Err(Error::Closed));
        Ok(())
    });
    Ok(())
}

#[test]
fn a_subscription_reports_a_revoked_channel_and_resumes() {
    let Some(port) = port("a_subscription_reports_a_revoked_channel_and_resumes") else {
        return;
    };
    run(async {
        let (user, channel) = ("quorate-tokio-subscriber", "quorate:live:tokio:revoked");
        let admin = Redis::connect(&format!("redis://127.0.0.1:{port}"))?;
        admin
            .call(&["ACL", "SETUSER", user, "on", "nopass", "+@all", "&*"])
            .await?;
        let redis = Redis::connect(&format!("redis://{user}@127.0.0.1:{port}"))?;
        let mut messages = redis.subscribe(Channels::Named, channel, 10).await?;
        admin.call(&["ACL", "SETUSER", user, "resetchannels"]).await?;
        let refusal = messages.recv().await.expect_err("the channel is forbidden");
        assert!(refusal.to_string().contains("NOPERM"), "{refusal}");

        admin.call(&["ACL", "SETUSER", user, "&*"]).await?;
        while admin.call(&["PUBLISH", channel, "back"]).await? == Value::Integer(0) {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        assert_eq!(messages.recv().await?.payload, b"back");
        admin.call(&["ACL", "DELUSER", user]).await?;
        Ok(())
    });
}
