//! A consumer on the tokio driver. `etcd_checker.py` describes its output.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use quorate::revision::{
    Compare, CompareTarget, DeleteRangeRequest, PutRequest, RangeRequest, RangeResponse, Request, RequestOp, Response,
    TxnRequest,
};
use quorate_tokio::etcd::{Config, Error, Etcd, Lock};
use tokio::task::spawn_blocking;
use tokio::time::sleep;

type Failure = Box<dyn std::error::Error>;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Failure> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [protocol, name, folder, user, password, ttl, urls @ ..] = &arguments[..] else {
        return Err("too few arguments".into());
    };
    let mut config = Config::new(urls);
    (config.user, config.password) = (Some(user.clone()), Some(password.clone()));
    let tls = Arc::new(quorate_live::tls::load(folder)?);
    let etcd = match &**protocol {
        "json" => Etcd::with_protocol(config, Some(tls), quorate_tokio::etcd::Protocol::Json)?,
        _ => Etcd::with_tls(config, tls)?,
    };
    let etcd = etcd.namespace("app/");
    tokio::select! {
        failed = consume(&etcd, ttl.parse()?) => failed?,
        failed = watch(&etcd) => failed?,
        () = use_register(&etcd, name) => {}
    }
    etcd.close().await;
    Ok(())
}

async fn consume(etcd: &Etcd, ttl_s: i64) -> Result<(), Error> {
    loop {
        let lock = match etcd.lock("lock", ttl_s).await {
            // A waiter can lose its lease too: etcd may revoke live ones when a frozen leader wakes up.
            // After a restore, tokens are stale until the revision has passed the earlier ones.
            Err(error) if matches!(error.code(), "session_expired" | "stale_token") => continue,
            result => result?,
        };
        println!("held {}", lock.token);
        // It does not ask `is_held`, so only the fence stops it after a pause.
        while match commit_next_job(etcd, &lock).await {
            Err(Error::Unreachable(_) | Error::UnknownOutcome(_)) => true,
            result => result?,
        } {
            sleep(Duration::from_millis(20)).await;
        }
        println!("lost {}", lock.token);
        match lock.release().await {
            Err(error) if error.code() == "session_expired" => {}
            result => result?,
        }
    }
}

/// Returns whether the lock's key still exists.
async fn commit_next_job(etcd: &Etcd, lock: &Lock) -> Result<bool, Error> {
    let Some(kv) = first(etcd, "jobs/", "jobs0").await?.kvs.pop() else {
        return Ok(true);
    };
    let job = String::from_utf8_lossy(&kv.key["jobs/".len()..]);
    let is_waiting = Compare {
        key: kv.key.to_vec(),
        target: CompareTarget::Mod,
        mod_revision: kv.mod_revision,
        ..Compare::default()
    };
    let delete = DeleteRangeRequest {
        key: kv.key.to_vec(),
        ..DeleteRangeRequest::default()
    };
    let put = PutRequest {
        key: format!("done/{job}").into(),
        value: lock.token.to_string().into(),
        ..PutRequest::default()
    };
    let txn = |compare, success| TxnRequest {
        compare,
        success,
        failure: Vec::new(),
    };
    let commit = txn(
        vec![lock.condition.clone(), is_waiting],
        vec![RequestOp::DeleteRange(delete), RequestOp::Put(put)],
    );
    if !etcd.txn(commit).await?.succeeded {
        return Ok(etcd.txn(txn(vec![lock.condition.clone()], Vec::new())).await?.succeeded);
    }
    println!("done {job} {}", lock.token);
    Ok(true)
}

async fn first(etcd: &Etcd, key: &str, range_end: &str) -> Result<RangeResponse, Error> {
    let range = RangeRequest {
        key: key.into(),
        range_end: range_end.into(),
        limit: 1,
        ..RangeRequest::default()
    };
    match etcd.request(Request::Range(range)).await? {
        Response::Range(found) => Ok(found),
        other => panic!("unexpected {other:?}"),
    }
}

async fn watch(etcd: &Etcd) -> Result<(), Error> {
    let mut watch = etcd.watch("register")?;
    loop {
        for event in watch.next().await?.events {
            println!("saw {}", event.kv.mod_revision);
        }
    }
}

async fn use_register(etcd: &Etcd, name: &str) {
    let now = || {
        SystemTime::UNIX_EPOCH
            .elapsed()
            .expect("a clock after 1970")
            .as_millis()
    };
    let next_line = || spawn_blocking(|| std::io::stdin().lines().next());
    let stop = next_line();
    for number in (0..).take_while(|_| !stop.is_finished()) {
        let (start, mut value) = (now(), format!("{name}-{number}"));
        let (kind, result) = match number % 2 {
            0 => ("put", etcd.put("register", &value).await),
            _ => {
                let found = first(etcd, "register", "").await;
                value = found
                    .as_ref()
                    .map_or(value, |found| String::from_utf8_lossy(&found.kvs[0].value).into());
                ("get", found.map(|found| found.header.revision))
            }
        };
        let result = result.map_or_else(|error| error.code().into(), |revision| revision.to_string());
        println!("{kind} {start} {} {value} {result}", now());
        sleep(Duration::from_millis(100)).await;
    }
    println!("stopped");
    next_line().await.expect("the end of the input");
}
