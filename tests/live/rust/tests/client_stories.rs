//! The stories of `tests/live/stories/client.txt`, with `quorate-tokio`. What a step means stands there.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::time::Duration;

use quorate::client::Channels;
use quorate::resp::Value;
use quorate_live::port;
use quorate_tokio::{Error, Messages, Redis, Session};
use tokio::task::JoinHandle;

const STORIES: &str = include_str!("../../stories/client.txt");

type Ended = Result<Value, Error>;

fn words(text: &str) -> Vec<String> {
    text.split(' ').map(Into::into).collect()
}

/// As the stories have it.
fn shown(ended: Ended) -> String {
    match ended {
        Ok(reply) => format!("= {reply}"),
        Err(Error::Reply(text)) => format!("! {}", text.split(' ').next().unwrap_or_default()),
        Err(Error::Client(error)) => format!("! {}", error.code()),
        Err(error) => format!("! {error}"),
    }
}

#[derive(Default)]
struct Story {
    clients: BTreeMap<String, Redis>,
    sessions: BTreeMap<String, Session>,
    messages: BTreeMap<String, Messages>,
    later: BTreeMap<String, JoinHandle<Ended>>,
}

impl Story {
    async fn step(&mut self, line: &str) -> Result<(), Error> {
        let (name, rest) = line.split_once(' ').expect("who does what");
        if name == "client" {
            let (name, url) = rest.split_once(' ').expect("a name and a URL");
            self.clients.insert(name.into(), Redis::connect(url)?);
            return Ok(());
        }
        let redis = self.clients[name].clone();
        let sign = if line.contains(" ! ") { " ! " } else { " = " };
        let (said, wanted) = rest.split_once(sign).unwrap_or((rest, ""));
        let (kind, command) = said.split_once(' ').unwrap_or((said, ""));
        let commands: Vec<Vec<String>> = command.split("; ").map(words).collect();
        let ended = match kind {
            "later" => {
                let asked = async move { redis.call(&commands[0]).await };
                self.later.insert(name.into(), tokio::spawn(asked));
                return Ok(());
            }
            "login" => {
                redis.login(Some(&commands[0][0]), &commands[0][1]);
                return Ok(());
            }
            "hears" => {
                let messages = redis.subscribe(Channels::Named, command, 100).await?;
                self.messages.insert(name.into(), messages);
                return Ok(());
            }
            "heard" => {
                let message = self.messages.get_mut(name).expect("it listens").next().await;
                assert_eq!(message.expect("a message").payload, command.as_bytes());
                return Ok(());
            }
            "until" => {
                let (command, text) = command.split_once(" ~ ").expect("a text");
                while let reply = redis.call(&words(command)).await?.to_string()
                    && !text.split(' ').all(|word| reply.contains(word))
                {
                    tokio::time::sleep(Duration::from_millis(10)).await;
                }
                return Ok(());
            }
            "counts" => return count(&redis, &commands[0][0], commands[0][1].parse().expect("a number")).await,
            "ends" => self.later.remove(name).expect("a command").await.expect("no panic"),
            "own" => {
                let session = self.sessions.entry(name.into()).or_insert_with(|| redis.session());
                session.call(&commands[0]).await
            }
            "all" => redis
                .pipeline(&commands)
                .await
                .map(|replies| Value::Array(replies.into())),
            "once" => redis.transaction(&commands).await,
            _ => redis.call(&words(said)).await,
        };
        if wanted != "*" {
            assert_eq!(shown(ended), format!("{}{wanted}", sign.trim_start()), "{line}");
        }
        Ok(())
    }
}

async fn count(redis: &Redis, key: &str, times: i64) -> Result<(), Error> {
    let (mut done, mut unknown) = (0, 0);
    while done < times {
        match redis.call(&["INCR", key]).await {
            Ok(_) => done += 1,
            Err(error) => unknown += i64::from(error.may_be_done()),
        }
    }
    let seen: i64 = redis.call_as(&["GET", key]).await?;
    assert!((done..=done + unknown).contains(&seen), "{done} {seen} {unknown}");
    assert!(unknown > 0, "no connection was cut where it matters");
    Ok(())
}

#[test]
fn every_client_scenario_has_its_expected_results() {
    let Some(port) = port("every_client_scenario_has_its_expected_results") else {
        return;
    };
    let Ok(cut) = std::env::var("QUORATE_CUT_PORT") else {
        return quorate_live::skip(
            "every_client_scenario_has_its_expected_results",
            "QUORATE_CUT_PORT is not set",
        );
    };
    assert!(STORIES.contains("\n# "), "no stories were found");
    let me = format!("story{}", std::process::id());
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let told = async {
        let admin = Redis::connect(&format!("redis://127.0.0.1:{port}/9"))?;
        admin
            .call(&words(&format!("ACL SETUSER {me} reset on >first ~* &* +@all")))
            .await?;
        for story in STORIES.split("\n# ").skip(1) {
            let mut story = story.lines();
            let mut said = format!("{}\n", story.next().unwrap_or_default());
            let mut names = Story::default();
            for line in story.filter(|line| !line.is_empty()) {
                let line = line.replace("HOST", &format!("127.0.0.1:{port}")).replace("ME", &me);
                let line = line.replace("CUT", &format!("127.0.0.1:{cut}"));
                _ = writeln!(said, "{line}");
                let step = tokio::time::timeout(Duration::from_secs(30), names.step(&line));
                step.await.unwrap_or_else(|_| panic!("this takes for ever:\n{said}"))?;
            }
            admin.call(&["FLUSHDB"]).await?;
        }
        admin.call(&["ACL", "DELUSER", &me]).await?;
        Ok::<(), Error>(())
    };
    runtime.expect("a runtime").block_on(told).expect("no error");
}
