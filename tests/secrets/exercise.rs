//! Prints all that Rust's clients and machines show of a program with a password.

use std::fmt::Debug;

use quorate::cluster::operation::{self, Goal, Operation};
use quorate::revision::cluster::ClusterClient;
use quorate::{client, replication, sentinel};
use quorate_tokio::Redis;
use quorate_tokio::etcd::{Config, Etcd, Protocol};

fn variable(name: &str) -> String {
    std::env::var(name).expect(name)
}

fn show(object: &impl Debug) {
    println!("{object:?}");
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let secret = variable("SECRET");
    let lines = variable("COMMAND_LINES").replace("SECRET", &secret);
    let commands = Vec::from_iter(lines.lines().map(|line| Vec::from_iter(line.split(' '))));
    redis_clients(&secret, &commands).await;
    etcd_clients(&secret).await;
    redis_machines(&secret, &commands[0]);
    servers(&secret);
}

async fn redis_clients(secret: &str, commands: &[Vec<&str>]) {
    let [redis, closed] = ["REDIS", "CLOSED"].map(variable);
    for url in [
        format!("redis://:{secret}@{redis}"),
        format!("redis://nobody:{secret}@{redis}"),
        format!("redis://:{secret}@{closed}?timeout_ms=100"),
        format!("redis://:{secret}@127.0.0.1:port"),
        format!("redis-sentinel://:{secret}@{redis}?master=m&sentinel_password={secret}&timeout_ms=100"),
    ] {
        show(&client::Config::from_url(&url).map_err(|error| format!("{} {error} {error:?}", error.code())));
        show(&quorate_tokio::Builder::from_url(&url));
        let Ok(redis) = Redis::connect(&url) else { continue };
        for command in commands {
            show(&redis.call(command).await.map_err(|error| format!("{error} {error:?}")));
        }
        show(&(redis.transaction(commands).await, &redis));
    }
}

async fn etcd_clients(secret: &str) {
    let [etcd, closed] = ["ETCD", "CLOSED"].map(variable);
    let body = format!(r#"{{"name": "root", "password": "{secret}"}}"#);
    let with_login = format!("root:{secret}@{etcd}");
    for (address, user) in [
        (&etcd, "root"),
        (&etcd, "nobody"),
        (&closed, "root"),
        (&with_login, "root"),
    ] {
        for protocol in [Protocol::Grpc, Protocol::Json] {
            let mut config = Config::new([format!("http://{address}")]);
            (config.user, config.password) = (Some(user.into()), Some(secret.into()));
            config.timeout_ms = 1_000;
            show(&(&config, ClusterClient::new(config.clone())));
            let Ok(etcd) = Etcd::with_protocol(config, None, protocol) else {
                continue;
            };
            let mut events = etcd.events();
            let result = etcd.call("/v3/auth/user/add", &body).await;
            show(&(
                result.map_err(|error| format!("{} {error} {error:?}", error.code())),
                &etcd,
            ));
            etcd.close().await;
            drop(etcd);
            while let Some(event) = events.next().await {
                println!("{event} {event:?}");
            }
        }
    }
}

fn redis_machines(secret: &str, command: &[&str]) {
    let url = format!("redis://:{secret}@127.0.0.1:1");
    let mut redis = client::Client::with_seed(client::Config::from_url(&url).expect("a URL"), 1);
    redis.submit(command, 0).expect("a command");
    while let Some(output) = redis.poll() {
        show(&output);
        if let client::Output::Connect { link, .. } = output {
            redis.connected(link, 0).expect("a link");
        }
    }
    let (config, _) = operation::Config::from_url(&url).expect("a URL");
    show(&(&redis, &config));
    let mut check = Operation::new(config, Goal::Check, 0).expect("an operation");
    while let Some(output) = check.poll() {
        show(&(&check, &output));
    }
}

fn servers(secret: &str) {
    let config = replication::Config {
        primary_password: Some(secret.into()),
        ..replication::Config::default()
    };
    let mut replica = replication::Server::new(config, 0).expect("a server");
    replica.replicate_from("127.0.0.1", 1, 0);
    while let Some(output) = replica.poll() {
        show(&(&replica, &output));
        if let replication::Output::Connect { attempt, .. } = output {
            replica.connected(attempt, 0).expect("an attempt");
            replica.received(attempt, b"+PONG\r\n", 0).expect("an attempt");
        }
    }

    let mut config = sentinel::Config::new(&"a".repeat(40), 1);
    config.masters.push(sentinel::MasterConfig::new("m", "127.0.0.1", 1, 1));
    [config.requirepass, config.sentinel_pass, config.masters[0].auth_pass] = [(); 3].map(|()| Some(secret.into()));
    show(&config);
    let mut watcher = sentinel::Sentinel::new(config, &[], 0).expect("a sentinel");
    watcher.tick(100);
    while let Some(output) = watcher.poll() {
        show(&(&watcher, &output));
        if let sentinel::Output::Connect { link, .. } = output {
            watcher.connected(link).expect("a link");
        }
    }
}
