//! The torture test's worker for `quorate-tokio`. Its interrupt drops the future. See `../worker.py` for the protocol.

use std::convert::Infallible;
use std::io::BufRead;
use std::sync::Mutex;
use std::time::Duration;

use quorate::client::{Channels, Config};
use quorate::resp::Value;
use quorate_tokio::{Builder, Credentials, Error, Messages, Redis};
use tokio::sync::mpsc;

/// The provider's next answer, if there is a provider.
static PASSWORD: Mutex<Option<String>> = Mutex::new(None);

fn connect() -> Result<Redis, Error> {
    let url = std::env::args().nth(1).expect("a URL");
    if !std::env::args().any(|argument| argument == "--provider") {
        return quorate_tokio::Redis::connect(&url);
    }
    let mut config = Config::from_url(&url)?;
    *PASSWORD.lock().expect("no panic") = config.password.take();
    let provider = || async {
        let password = PASSWORD.lock().expect("no panic").clone().expect("a password");
        // The lifetime is below the checker's slack, so no connection may begin with an outdated password.
        Ok::<_, Infallible>(Credentials::new(password).with_lifetime(Duration::from_secs(1)))
    };
    Builder::new(config).credentials(provider).build()
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Error> {
    let redis = connect()?;
    let (sender, mut lines) = mpsc::unbounded_channel();
    std::thread::spawn(move || {
        let mut input = std::io::stdin().lock().lines().map_while(Result::ok);
        input.try_for_each(|line| sender.send(line))
    });
    while let Some(line) = lines.recv().await {
        tokio::spawn(serve(redis.clone(), line));
    }
    Ok(())
}

async fn serve(redis: Redis, line: String) {
    let [id, _lane, kind, interrupt_us, words] = line.splitn(5, ' ').collect::<Vec<_>>()[..] else {
        panic!("malformed request {line:?}");
    };
    let commands: Vec<Vec<&str>> = words.split(" ; ").map(|argv| argv.split(' ').collect()).collect();
    let operation = execute(&redis, kind, &commands);
    let outcome = match interrupt_us.parse().expect("microseconds") {
        0 => Ok(operation.await),
        delay => tokio::time::timeout(Duration::from_micros(delay), operation).await,
    };
    match outcome {
        Ok(Ok(reply)) => println!(r#"{{"id":{id},"reply":{reply}}}"#),
        Ok(Err(Error::Reply(text))) => println!(r#"{{"id":{id},"reply":{{"error":{text:?}}}}}"#),
        Ok(Err(error)) => println!(r#"{{"id":{id},"failure":{}}}"#, failure(&error)),
        Err(_) => println!(r#"{{"id":{id},"interrupt":"drop","is_abandoned":true}}"#),
    }
}

/// Returns the reply as JSON.
async fn execute(redis: &Redis, kind: &str, commands: &[Vec<&str>]) -> Result<String, Error> {
    let first = &commands[0];
    let reply = match kind {
        "ping" => Value::Null,
        "call" => redis.call(first).await?,
        "script" => {
            let [name, key, tag] = first[..] else {
                panic!("{first:?}")
            };
            // One of many scripts, so that servers often lack it.
            let source = format!(
                "return redis.call(ARGV[1], KEYS[1], ARGV[2]) -- {}",
                &tag[tag.len() - 2..]
            );
            redis.call_script(&["EVAL", &source, "1", key, name, tag]).await?
        }
        "node" => {
            redis
                .call_on(first[1].split('/').next().expect("an address"), first)
                .await?
        }
        "transaction" => redis.transaction(commands).await?,
        "pipeline" => {
            let replies: Vec<String> = redis.pipeline(commands).await?.iter().map(json).collect();
            return Ok(format!("[{}]", replies.join(",")));
        }
        "session" => {
            let (session, mut last) = (redis.session(), Value::Null);
            for argv in commands {
                last = session.call(argv).await?;
            }
            last
        }
        "subscribe" | "visit" => {
            let channels = match first[0] {
                "SUBSCRIBE" => Channels::Named,
                "PSUBSCRIBE" => Channels::Matching,
                _ => Channels::Sharded,
            };
            let messages = redis.subscribe(channels, first[1], Messages::DEFAULT_LIMIT).await?;
            if kind == "subscribe" {
                tokio::spawn(listen(first[1].into(), messages));
            }
            Value::Null
        }
        "login" => {
            match &mut *PASSWORD.lock().expect("no panic") {
                Some(password) => *password = first[0].into(),
                None => redis.login(None, first[0]),
            }
            Value::Null
        }
        _ => panic!("unknown kind {kind:?}"),
    };
    Ok(json(&reply))
}

async fn listen(name: String, mut messages: Messages) {
    loop {
        match messages.recv().await {
            Ok(message) => {
                let payload = String::from_utf8_lossy(&message.payload);
                let gaps = messages.interruptions() + messages.missed();
                println!(r#"{{"subscription":{name:?},"payload":{payload:?},"gaps":{gaps}}}"#);
                if payload == "burst1" {
                    tokio::time::sleep(Duration::from_secs(2)).await;
                }
            }
            Err(Error::Closed) => return,
            Err(error) => println!(r#"{{"subscription":{name:?},"failure":{}}}"#, failure(&error)),
        }
    }
}

/// The workload's replies are printable ASCII, for which `Display` and `Debug` write JSON.
fn json(reply: &Value) -> String {
    match reply.as_bytes().filter(|_| reply.is_error()) {
        Some(text) => format!(r#"{{"error":{:?}}}"#, String::from_utf8_lossy(text)),
        None => reply.to_string(),
    }
}

fn failure(error: &Error) -> String {
    let code = match error {
        Error::Client(error) | Error::Unreachable { error, .. } => error.code(),
        _ => "exception",
    };
    let (message, may_be_done) = (error.to_string(), error.may_be_done());
    format!(r#"{{"code":"{code}","message":{message:?},"may_be_done":{may_be_done}}}"#)
}
