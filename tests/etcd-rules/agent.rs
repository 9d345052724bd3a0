//! Runs the commands of `test_etcd_rules.py` on the tokio client.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use quorate::revision::prefix_end;
use quorate_tokio::etcd::{Config, Error, Etcd, IdWorker, Lock, Protocol, SnowflakeConfig, TrackerConfig, Watch};
use tokio::task::{JoinSet, spawn_blocking};

#[derive(Default)]
struct Agent {
    etcd: Option<Etcd>,
    locks: HashMap<String, Lock>,
    workers: HashMap<String, IdWorker>,
    watch: Option<Watch>,
    kinds: Arc<Mutex<Vec<&'static str>>>,
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let mut agent = Agent::default();
    while let Ok(Some(Ok(line))) = spawn_blocking(|| std::io::stdin().lines().next()).await {
        let answer = match &Vec::from_iter(line.split(' '))[..] {
            ["connect", words @ ..] => agent.connect(words).map(|()| String::new()),
            words => agent.answer(words).await,
        };
        match answer {
            Ok(result) => println!("ok {result}"),
            Err(error) => {
                let cause = error.server_cause().map(|cause| cause.code().to_owned());
                let detail = cause.or(error.compact_revision().map(|revision| revision.to_string()));
                println!("{} {} {error}", error.code(), detail.as_deref().unwrap_or("-"));
            }
        }
    }
}

impl Agent {
    fn connect(&mut self, words: &[&str]) -> Result<(), Error> {
        let given = |index: usize| Some(words[index].to_owned()).filter(|word| word != "-");
        let mut config = Config::new(words[5..].iter().copied());
        config.tls_name = given(1);
        config.user = given(2);
        config.password = given(3);
        config.timeout_ms = number(words[4]).unsigned_abs();
        let tls = given(0).map(|folder| Arc::new(quorate_live::tls::load(&folder).expect("certificates")));
        let etcd = self.etcd.insert(Etcd::with_protocol(config, tls, Protocol::Auto)?);
        self.kinds = Arc::default();
        let (mut events, kinds) = (etcd.events(), Arc::clone(&self.kinds));
        tokio::spawn(async move {
            while let Some(event) = events.next().await {
                kinds.lock().expect("no panic").push(event.kind.as_str());
            }
        });
        Ok(())
    }

    async fn answer(&mut self, words: &[&str]) -> Result<String, Error> {
        let etcd = self.etcd.clone().expect("a client");
        match *words {
            ["close"] => etcd.close().await,
            ["login", password] => etcd.login(None, password)?,
            ["put", key, value] => _ = etcd.put(key, value).await?,
            ["burst", prefix, count] => {
                let put = |index| {
                    let (etcd, key) = (etcd.clone(), format!("{prefix}{index}"));
                    async move { etcd.put(key, "").await }
                };
                for result in JoinSet::from_iter((0..number(count)).map(put)).join_all().await {
                    result?;
                }
            }
            ["release", name] => self.locks.remove(name).expect("a lock").release().await?,
            ["watch", prefix, start] => {
                let config = TrackerConfig {
                    key: prefix.into(),
                    range_end: prefix_end(prefix.as_bytes()),
                    ..TrackerConfig::default()
                };
                self.watch = Some(match start {
                    "-" => etcd.watch_with(config)?,
                    start => etcd.watch_from(config, number(start))?,
                });
            }
            _ => return self.query(&etcd, words).await,
        }
        Ok(String::new())
    }

    async fn query(&mut self, etcd: &Etcd, words: &[&str]) -> Result<String, Error> {
        Ok(match *words {
            ["lock", ttl, ref names @ ..] => {
                let lock = |&name: &&str| {
                    let (etcd, name, ttl_s) = (etcd.clone(), name.to_owned(), number(ttl));
                    async move { etcd.lock(&name, ttl_s).await.map(|lock| (name, lock)) }
                };
                for result in JoinSet::from_iter(names.iter().map(lock)).join_all().await {
                    self.locks.extend([result?]);
                }
                Vec::from_iter(names.iter().map(|name| self.locks[*name].token.to_string())).join(" ")
            }
            ["worker", ttl, name] => {
                let worker = etcd.worker(name, SnowflakeConfig::default(), number(ttl)).await?;
                let number = worker.number().expect("a number");
                self.workers.insert(name.into(), worker);
                number.to_string()
            }
            ["id", name] => self.workers[name].next_id().await.expect("an ID").to_string(),
            ["held", ref names @ ..] => names
                .iter()
                .filter(|name| self.locks[**name].is_held())
                .count()
                .to_string(),
            ["next"] => {
                let events = self.watch.as_mut().expect("a watch").next().await?.events;
                let pairs = events
                    .iter()
                    .map(|event| [&event.kv.key[..], &event.kv.value[..]].join(&b'='));
                String::from_utf8_lossy(&Vec::from_iter(pairs).join(&b' ')).into()
            }
            ["live"] => u8::from(self.watch.as_ref().is_some_and(Watch::is_live)).to_string(),
            ["events"] => self.kinds.lock().expect("no panic").join(" "),
            ["lost"] => etcd.stats().leases_lost.to_string(),
            _ => panic!("unknown command {words:?}"),
        })
    }
}

fn number(word: &str) -> i64 {
    word.parse().expect("a number")
}
