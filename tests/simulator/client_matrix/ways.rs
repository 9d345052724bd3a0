//! The rows of the matrix. All keys are in one slot, so that every incident hits them.

use std::collections::BTreeSet;

use quorate::client::Channels;
use quorate::client::lock::LOCK_RELEASE;
use quorate::resp::Value;

use super::driver::LARGE;
use super::rig::{Failure, PAUSE_MS, Rig, words};

pub(super) const LOG: &str = "{b}log";
pub(super) const SCANNED_KEYS: usize = 12;
const PUSH: &str = "return(redis.call('RPUSH',KEYS[1],ARGV[1]))";

type Outcome = Result<(), Failure>;

pub(super) struct Way {
    pub name: &'static str,
    /// The methods of `Client` and the variants of its enums that only this row exercises.
    pub covers: &'static [&'static str],
    /// Calls once. A write appends the token to `LOG`.
    pub attempt: fn(&mut Rig, u64) -> Outcome,
    pub options: &'static str,
    /// The plain client's command.
    pub feed: &'static str,
    /// How much later than a plain command it may work again.
    pub max_delay_ms: u64,
}

const fn way(name: &'static str, covers: &'static [&'static str], attempt: fn(&mut Rig, u64) -> Outcome) -> Way {
    Way {
        name,
        covers,
        attempt,
        options: "",
        feed: "SET {b}clock #",
        max_delay_ms: 1_000,
    }
}

impl Way {
    const fn fed_by(self, feed: &'static str) -> Self {
        Self { feed, ..self }
    }

    const fn with(self, options: &'static str) -> Self {
        Self { options, ..self }
    }
}

pub(super) const WAYS: &[Way] = &[
    way(
        "plain",
        &["submit", "Shared", "Node", "Discovery", "None"],
        |rig, token| rig.call(&push(token)).map(drop),
    ),
    way("read from a replica", &["Reader"], |rig, _| {
        rig.call("GET {b}clock").map(drop)
    })
    .with("reads=any"),
    way("command routed by a key", &["submit_for"], |rig, token| {
        let request = rig.submit(|client, now| client.submit_for(LOG.as_bytes(), &words(&push(token)), now))?;
        rig.outcome(request).map(drop)
    }),
    way("large value", &["submit_large", "submit_by_reference"], large_value),
    way("pipeline", &["submit_all"], pipeline),
    way("transaction", &["submit_transaction"], |rig, token| {
        transaction(rig, &push(token))
    }),
    way("session", &["session", "submit_in", "Session"], |rig, token| {
        session(rig, &push(token))
    }),
    way("watched transaction", &["submit_transaction_in"], |rig, token| {
        let session = rig.tested.client.session();
        let mut purchase = || {
            let request = rig.submit(|client, now| client.submit_in(session, &["WATCH", LOG], now))?;
            rig.outcome(request)?;
            let request =
                rig.submit(|client, now| client.submit_transaction_in(session, &[words(&push(token))], now))?;
            not_null(&rig.outcome(request)?)
        };
        let outcome = purchase();
        rig.submit(|client, now| client.end_session(session, now)).unwrap();
        outcome
    }),
    way("script", &["submit_script"], |rig, token| {
        let request = rig.submit(|client, now| client.submit_script(&words(&script(token)), now))?;
        rig.outcome(request).map(drop)
    }),
    way("script in a transaction", &[], |rig, token| {
        transaction(rig, &script(token))
    }),
    way("script in a session", &[], |rig, token| session(rig, &script(token))),
    way("blocking command", &["Dedicated", "HealthCheck"], |rig, _| {
        not_null(&rig.call("BLPOP {b}jobs 1")?)
    })
    .fed_by("RPUSH {b}jobs #"),
    way("blocking command without a timeout", &[], |rig, _| {
        not_null(&rig.call("BLPOP {b}jobs 0")?)
    })
    .fed_by("RPUSH {b}jobs #"),
    way("stream read", &[], follow_stream).fed_by("XADD {b}events * at #"),
    way("stream read from the end", &["Moment"], |rig, _| {
        not_null(&rig.call("XREAD BLOCK 1000 STREAMS {b}events $")?)
    })
    .fed_by("XADD {b}events * at #"),
    way("subscription", &["subscribe", "Subscriptions"], |rig, _| {
        listen(rig, Channels::Named, "{b}news")
    })
    // Its key ties the publisher to the primary that the incidents hit.
    .fed_by("EVAL return(redis.call('PUBLISH','{b}news',ARGV[1])) 1 {b}clock #"),
    way("sharded subscription", &[], |rig, _| {
        listen(rig, Channels::Sharded, "{b}news")
    })
    .fed_by("SPUBLISH {b}news #"),
    // A primary that is cut off from its cluster gives no sign of that, and the slot map is fetched every two seconds.
    Way {
        max_delay_ms: 2_000,
        ..way("keyspace events", &["NodeEvents"], keyspace_events)
    },
    way("scan", &["Cursor"], scan),
    way("cached read", &[], cached_read).with("cache_mb=1"),
    way("WAIT in a session", &["Connection"], wait),
    way("WAIT in a pipeline", &[], |rig, token| {
        all(rig, &[&push(token), "WAIT 1 50"]).map(drop)
    }),
    way("lock", &["submit_attempt"], lock),
];

fn push(token: u64) -> String {
    format!("RPUSH {LOG} {token}")
}

fn script(token: u64) -> String {
    format!("EVAL {PUSH} 1 {LOG} {token}")
}

fn after_write(failure: Failure) -> Failure {
    Failure {
        may_be_done: true,
        ..failure
    }
}

fn not_null(reply: &Value) -> Outcome {
    match reply.is_null() {
        true => Err(Failure::not_done("nothing has arrived")),
        false => Ok(()),
    }
}

pub(super) fn text(value: &Value) -> String {
    String::from_utf8(value.as_bytes().unwrap().into()).unwrap()
}

/// Runs a pipeline whose first command writes the token.
fn all(rig: &mut Rig, commands: &[&str]) -> Result<Vec<Value>, Failure> {
    let commands = Vec::from_iter(commands.iter().map(|command| words(command)));
    let requests = rig.submit(|client, now| client.submit_all(&commands, now))?;
    let outcomes = Vec::from_iter(requests.map(|request| rig.outcome(request)));
    let has_written = outcomes[0].is_ok();
    let replies: Result<_, _> = outcomes.into_iter().collect();
    replies.map_err(|failure| if has_written { after_write(failure) } else { failure })
}

fn pipeline(rig: &mut Rig, token: u64) -> Outcome {
    let replies = all(rig, &[&push(token), &format!("LINDEX {LOG} -1")])?;
    assert_eq!(text(&replies[1]), token.to_string(), "the pipeline is out of order");
    Ok(())
}

fn transaction(rig: &mut Rig, write: &str) -> Outcome {
    let commands = [words("GET {b}clock"), words(write)];
    let request = rig.submit(|client, now| client.submit_transaction(&commands, now))?;
    rig.outcome(request).map(drop)
}

fn session(rig: &mut Rig, write: &str) -> Outcome {
    let session = rig.tested.client.session();
    let outcome = [&format!("WATCH {LOG}"), "MULTI", write, "EXEC"]
        .into_iter()
        .try_for_each(|command| {
            let request = rig.submit(|client, now| client.submit_in(session, &words(command), now))?;
            not_null(&rig.outcome(request)?)
        });
    rig.submit(|client, now| client.end_session(session, now)).unwrap();
    outcome
}

fn follow_stream(rig: &mut Rig, _: u64) -> Outcome {
    let id = rig.last_id.clone().unwrap_or("0".into());
    let reply = rig.call(&format!("XREAD BLOCK 1000 STREAMS {{b}}events {id}"))?;
    not_null(&reply)?;
    let Value::Map(streams) = &reply else { panic!("{reply}") };
    let entry = streams[0].1.items().last().unwrap();
    rig.last_id = entry.items().first().map(text);
    Ok(())
}

fn listen(rig: &mut Rig, channels: Channels, name: &str) -> Outcome {
    if rig.heard.is_empty() {
        let request = rig.submit(|client, now| client.subscribe(channels, name.as_bytes(), now));
        rig.outcome(request)?;
    }
    await_message(rig)?;
    let times = rig.tested.messages.drain(..);
    rig.heard
        .extend(times.map(|payload| String::from_utf8(payload).unwrap().parse::<u64>().unwrap()));
    Ok(())
}

fn keyspace_events(rig: &mut Rig, _: u64) -> Outcome {
    if rig.last_id.replace(String::new()).is_none() {
        let request = rig.submit(|client, now| client.subscribe(Channels::Named, b"__keyspace@0__:{b}clock", now));
        rig.outcome(request)?;
    }
    await_message(rig)?;
    rig.tested.messages.clear();
    Ok(())
}

fn large_value(rig: &mut Rig, _: u64) -> Outcome {
    let argv = [&b"SET"[..], b"{b}large", &LARGE];
    let (request, kept) = rig.submit(|client, now| client.submit_large(&argv, |_| true, now))?;
    assert_eq!(kept, [2]);
    rig.outcome(request).map(drop)
}

fn await_message(rig: &mut Rig) -> Outcome {
    while rig.tested.messages.is_empty() {
        if rig.now() > rig.end {
            return Err(Failure::not_done("no message has arrived"));
        }
        rig.step();
    }
    Ok(())
}

fn scan(rig: &mut Rig, _: u64) -> Outcome {
    let (mut cursor, mut keys) = ("0".to_string(), BTreeSet::new());
    loop {
        let page = rig.call(&format!("SCAN {cursor} MATCH {{b}}key* COUNT 5"))?;
        let [next, found] = page.items() else { panic!("{page}") };
        keys.extend(found.items().iter().map(text));
        cursor = text(next);
        if cursor == "0" {
            assert_eq!(keys.len(), SCANNED_KEYS, "the scan has missed a key");
            return Ok(());
        }
    }
}

/// The clock changes between two attempts, and the other key never does.
fn cached_read(rig: &mut Rig, _: u64) -> Outcome {
    let start = rig.now();
    rig.call("GET {b}key0")?;
    let is_hit = rig.now() == start;
    assert!(
        !is_hit || start - rig.tested.last_received_ms <= 500,
        "a cached reply may be stale"
    );
    let clock = rig.call("GET {b}clock")?;
    not_null(&clock)?;
    match text(&clock).parse::<u64>().unwrap() + 500 >= rig.now() {
        true => Ok(()),
        false => Err(Failure::not_done("the value is old")),
    }
}

fn wait(rig: &mut Rig, token: u64) -> Outcome {
    let session = rig.tested.client.session();
    let mut call = |command: &str| {
        let request = rig.submit(|client, now| client.submit_in(session, &words(command), now))?;
        rig.outcome(request).map(drop)
    };
    // The second failure says nothing about the write.
    let outcome =
        call(&push(token)).and_then(|()| call("WAIT 1 50").map_err(|it| after_write(Failure { code: None, ..it })));
    rig.submit(|client, now| client.end_session(session, now)).unwrap();
    outcome
}

fn lock(rig: &mut Rig, token: u64) -> Outcome {
    let take = format!("SET {{b}}lock {token} NX PX 300");
    let request = rig.submit(|client, now| client.submit_attempt(&words(&take), 2_000, now))?;
    let outcome = rig.outcome(request);
    assert!(
        rig.now() <= token + 2_000 + PAUSE_MS,
        "an attempt has outlasted its caller's limit"
    );
    not_null(&outcome?)?;
    let release = ["EVAL", LOCK_RELEASE, "1", "{b}lock", &token.to_string()].map(String::from);
    let request = rig.submit(|client, now| client.submit(&release, now))?;
    rig.outcome(request).map(drop)
}
