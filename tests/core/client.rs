//! A client of one server, told what its connections do. What servers answer is in the research on Redis 7.0.15 (`networking.c`, `helloCommand`).

use std::assert_matches;

use quorate::client::{Channels, Client, Config, Error, Output, UrlError};
use quorate::cluster::{Address, Instead};

/// What a client says, kept.
#[derive(Clone, Debug, PartialEq)]
enum Said {
    Connect(u64),
    Send(u64, String),
    Close(u64),
    Done(u64, String),
    Failed(u64, Error),
    /// The channel, the pattern if there is one, and the text.
    Message(String),
    Interrupted,
    Monitored(u64, String),
    Ended(u64),
}

fn drained(client: &mut Client) -> Vec<Said> {
    let mut said = Vec::new();
    while let Some(output) = client.poll() {
        said.push(match output {
            Output::Connect { link, .. } => Said::Connect(link),
            Output::Send { link, bytes } => Said::Send(link, words(bytes)),
            Output::Close { link } => Said::Close(link),
            Output::Done { request, reply } => Said::Done(request, reply.to_string()),
            Output::Failed { request, error } => Said::Failed(request, error),
            Output::Message {
                channel,
                pattern,
                payload,
                ..
            } => {
                let parts = [Some(channel), pattern, Some(payload)];
                let parts = parts.into_iter().flatten().map(String::from_utf8_lossy);
                Said::Message(parts.collect::<Vec<_>>().join(" "))
            }
            Output::Interrupted => Said::Interrupted,
            Output::Ended { session } => Said::Ended(session),
            Output::Monitored { session, line } => Said::Monitored(session, String::from_utf8_lossy(line).into()),
            other => panic!("{other:?}"),
        });
    }
    said
}

/// Commands as people write them, apart by `;`.
fn words(bytes: &[u8]) -> String {
    let mut decoder = quorate::resp::Decoder::default();
    decoder.feed(bytes);
    let commands = decoder.poll_all().expect("commands").map(|command| {
        let words = command
            .items()
            .map(|word| String::from_utf8_lossy(word.as_bytes().expect("a word")).into_owned());
        words.collect::<Vec<_>>().join(" ")
    });
    commands.collect::<Vec<_>>().join("; ")
}

fn address() -> Address {
    Address::new("db", 6379)
}

fn unknown(command: &str) -> Error {
    Error::Unknown {
        command: command.into(),
        address: address(),
    }
}

fn client() -> Client {
    Client::with_seed(Config::new(address()), 0)
}

const HELLO: &[u8] = b"%1\r\n$5\r\nproto\r\n:3\r\n+OK\r\n+OK\r\n";

/// Opens and greets the connection of that number, which the client asked for.
fn greet(client: &mut Client, link: u64, now: u64) {
    client.connected(link, now).expect("it was asked for");
    let said = drained(client);
    assert_matches!(&said[..], [Said::Send(to, words)] if *to == link && words.starts_with("HELLO 3"));
    client.received(link, HELLO, now).expect("it stands");
}

/// A client whose first connection stands.
fn ready() -> Client {
    let mut client = client();
    let request = client.submit(&["PING"], 0).expect("a command");
    assert_eq!(drained(&mut client), [Said::Connect(1)]);
    greet(&mut client, 1, 0);
    assert_eq!(drained(&mut client), [Said::Send(1, "PING".into())]);
    client.received(1, b"+PONG\r\n", 0).expect("it stands");
    assert_eq!(drained(&mut client), [Said::Done(request, "\"PONG\"".into())]);
    client
}

#[test]
fn no_connection_is_opened_before_the_first_command() {
    let mut client = client();
    assert_eq!((drained(&mut client), client.next_tick_ms()), (vec![], None));
}

#[test]
fn the_handshake_is_one_write_and_precedes_all_commands() {
    let mut config = Config::from_url("redis://ada:s%3Acret@db/2?client_name=w").expect("a url");
    config.timeout_ms = 0;
    let mut client = Client::with_seed(config, 0);
    client.submit(&["GET", "a"], 0).expect("a command");
    drained(&mut client);
    client.connected(1, 0).expect("it was asked for");
    let version = env!("CARGO_PKG_VERSION");
    let hello = format!(
        "HELLO 3 AUTH ada s:cret SETNAME w; CLIENT SETINFO LIB-NAME quorate; CLIENT SETINFO LIB-VER {version}; SELECT 2"
    );
    assert_eq!(drained(&mut client), [Said::Send(1, hello)]);
    // Redis 7.0 does not know SETINFO.
    let errors = "-ERR Unknown subcommand or wrong number of arguments for 'SETINFO'. Try CLIENT HELP.\r\n".repeat(2);
    client
        .received(1, format!("%0\r\n{errors}").as_bytes(), 1)
        .expect("it stands");
    assert_eq!(drained(&mut client), [], "the answer to SELECT is not there");
    client.received(1, b"+OK\r\n", 1).expect("it stands");
    assert_eq!(drained(&mut client), [Said::Send(1, "GET a".into())]);
}

#[test]
fn the_handshake_falls_back_to_auth_and_select_if_hello_is_unsupported() {
    for error in [
        "ERR unknown command `HELLO`",
        "NOPROTO unsupported protocol version",
        "unsupported command 'HELLO'",
    ] {
        let mut client = Client::with_seed(Config::from_url("redis://:pw@db/1").expect("a url"), 0);
        client.submit(&["GET", "a"], 0).expect("a command");
        drained(&mut client);
        client.connected(1, 0).expect("it was asked for");
        drained(&mut client);
        let noauth = "-NOAUTH Authentication required.\r\n".repeat(3);
        client
            .received(1, format!("-{error}\r\n{noauth}").as_bytes(), 0)
            .expect("it stands");
        assert_eq!(
            drained(&mut client),
            [Said::Send(1, "AUTH pw; SELECT 1".into())],
            "{error}"
        );
        client.received(1, b"+OK\r\n+OK\r\n", 0).expect("it stands");
        assert_eq!(drained(&mut client), [Said::Send(1, "GET a".into())], "{error}");
    }
}

#[test]
fn hello_is_skipped_after_a_proxy_repeatedly_closes_on_it() {
    let said = after_an_outage(|_, word| word == "HELLO");
    assert_eq!(said, "HELLO PING HELLO PING INCR");
}

/// Load balancers, and Docker's published ports, accept a connection and close it while the server is down.
#[test]
fn a_write_waits_out_an_outage_behind_a_proxy_and_still_uses_resp3() {
    assert_eq!(after_an_outage(|link, _| link < 4), "HELLO PING HELLO INCR");
    assert_eq!(after_an_outage(|link, _| link < 5), "HELLO PING HELLO PING HELLO INCR");
}

fn after_an_outage(hangs_up: fn(u64, &str) -> bool) -> String {
    let mut client = ready();
    client.closed(1, 0).expect("it stood");
    first_words(client, hangs_up)
}

/// The first word of each write up to a command's, where a port hangs up on some of them.
fn first_words(mut client: Client, hangs_up: fn(u64, &str) -> bool) -> String {
    let (mut now, mut words) = (0, Vec::new());
    client.submit(&["INCR", "a"], now).expect("a command");
    loop {
        match drained(&mut client).pop() {
            Some(Said::Connect(link)) => client.connected(link, now).expect("it was asked for"),
            Some(Said::Send(link, text)) => {
                let word = text.split(' ').next().expect("a word");
                words.push(word.to_owned());
                let told = match word {
                    "INCR" => return words.join(" "),
                    _ if hangs_up(link, word) => client.closed(link, now),
                    "PING" => client.received(link, b"+PONG\r\n", now),
                    _ => client.received(link, b"%0\r\n+OK\r\n+OK\r\n", now),
                };
                told.expect("it stands");
            }
            _ => {
                now = client.next_tick_ms().expect("it tries again");
                client.tick(now);
            }
        }
    }
}

#[test]
fn a_wrong_password_fails_pending_requests_without_a_retry() {
    let mut client = Client::with_seed(Config::from_url("redis://:no@db").expect("a url"), 0);
    let request = client.submit(&["GET", "a"], 0).expect("a command");
    drained(&mut client);
    client.connected(1, 0).expect("it was asked for");
    drained(&mut client);
    client
        .received(
            1,
            b"-WRONGPASS invalid username-password pair or user is disabled.\r\n",
            0,
        )
        .expect("it stands");
    let said = drained(&mut client);
    let [Said::Failed(failed, error @ Error::Refused { .. }), Said::Close(1)] = &said[..] else {
        panic!("{said:?}")
    };
    assert_eq!(
        (*failed, error.code(), error.may_be_done()),
        (request, "refused", false)
    );
    assert_eq!(client.next_tick_ms(), None);
}

#[test]
fn commands_submitted_together_are_sent_in_one_write() {
    let mut client = ready();
    let requests: Vec<u64> = (0..3)
        .map(|n| client.submit(&["GET".into(), format!("k{n}")], 5).expect("a command"))
        .collect();
    assert_eq!(drained(&mut client), [Said::Send(1, "GET k0; GET k1; GET k2".into())]);
    client.received(1, b"$1\r\na\r\n$1\r\nb\r\n$1\r", 6).expect("it stands");
    let done = |place: usize, text: &str| Said::Done(requests[place], format!("{text:?}"));
    assert_eq!(drained(&mut client), [done(0, "a"), done(1, "b")]);
    client.received(1, b"\nc\r\n", 6).expect("it stands");
    assert_eq!(drained(&mut client), [done(2, "c")]);
    assert_eq!((client.waiting(), client.next_tick_ms()), (0, None));
}

#[test]
fn a_lost_connection_fails_sent_writes_and_retries_other_commands() {
    let mut client = ready();
    let read = client.submit(&["GET", "a"], 0).expect("a command");
    let write = client.submit(&["INCR", "a"], 0).expect("a command");
    drained(&mut client);
    let unsent = client.submit(&["INCR", "b"], 0).expect("a command");
    client.closed(1, 0).expect("it stood");
    assert_eq!(
        drained(&mut client),
        [Said::Failed(write, unknown("INCR")), Said::Connect(2)]
    );
    greet(&mut client, 2, 1);
    assert_eq!(drained(&mut client), [Said::Send(2, "GET a; INCR b".into())]);
    client.received(2, b"$1\r\n1\r\n:1\r\n", 1).expect("it stands");
    assert_eq!(
        drained(&mut client),
        [Said::Done(read, "\"1\"".into()), Said::Done(unsent, "1".into())]
    );
}

#[test]
fn replies_received_before_a_close_complete_their_requests() {
    let mut client = ready();
    let requests = ["a", "b"].map(|key| client.submit(&["INCR", key], 0).expect("a command"));
    drained(&mut client);
    client.received(1, b":7\r\n", 0).expect("it stands");
    let mut said = drained(&mut client);
    client.closed(1, 0).expect("it stood");
    said.extend(drained(&mut client));
    assert_eq!(
        said,
        [
            Said::Done(requests[0], "7".into()),
            Said::Failed(requests[1], unknown("INCR"))
        ]
    );
}

#[test]
fn a_failed_first_connection_fails_the_request_at_once() {
    let mut client = client();
    let request = client.submit(&["GET", "a"], 0).expect("a command");
    drained(&mut client);
    client.closed(1, 3).expect("it was asked for");
    assert_eq!(
        drained(&mut client),
        [Said::Failed(request, Error::Unreachable(address()))]
    );
    // Whoever asks again tries again.
    client.submit(&["GET", "a"], 3).expect("a command");
    assert_eq!(drained(&mut client), [Said::Connect(2)]);
}

#[test]
fn reconnection_is_retried_until_the_request_times_out() {
    let mut client = ready();
    client.closed(1, 0).expect("it stood");
    let request = client.submit(&["INCR", "a"], 0).expect("a command");
    let (mut now, mut attempts, mut link) = (0, 0, 2);
    loop {
        let said = drained(&mut client);
        match &said[..] {
            [Said::Connect(opened)] => {
                (now, attempts, link) = (now + 1, attempts + 1, *opened);
                client.closed(link, now).expect("it was asked for");
            }
            [] => {
                now = client.next_tick_ms().expect("it is not over");
                client.tick(now);
            }
            [Said::Failed(failed, error)] => {
                assert_eq!(
                    (*failed, error.code(), error.may_be_done()),
                    (request, "timed_out", false)
                );
                break;
            }
            other => panic!("{other:?}"),
        }
    }
    // At first at once, then about every second.
    assert!((60..150).contains(&attempts), "{attempts} attempts");
    assert_eq!(client.closed(link, 60_000), Err(Error::UnknownLink(link)));
}

#[test]
fn a_blocking_command_gets_a_dedicated_connection() {
    let mut client = ready();
    let pop = client.submit(&["BLPOP", "jobs", "0"], 0).expect("a command");
    let get = client.submit(&["GET", "a"], 0).expect("a command");
    assert_eq!(drained(&mut client), [Said::Connect(2), Said::Send(1, "GET a".into())]);
    greet(&mut client, 2, 0);
    assert_eq!(drained(&mut client), [Said::Send(2, "BLPOP jobs 0".into())]);
    client.received(1, b"$-1\r\n", 0).expect("it stands");
    assert_eq!(drained(&mut client), [Said::Done(get, "null".into())]);
    assert_eq!(
        client.next_tick_ms(),
        Some(5_000),
        "only its server's health check is due"
    );
    client
        .received(2, b"*2\r\n$4\r\njobs\r\n$1\r\n7\r\n", 9_000_000)
        .expect("it stands");
    assert_matches!(&drained(&mut client)[..], [Said::Done(done, _)] if *done == pop);
    // The connection is kept for the next.
    client.submit(&["BLPOP", "jobs", "1"], 0).expect("a command");
    assert_eq!(drained(&mut client), [Said::Send(2, "BLPOP jobs 1".into())]);
}

/// The server would give the next element to somebody who is gone (valkey-glide#6794, redis-py#2579).
#[test]
fn cancelling_a_blocking_command_closes_its_connection() {
    let mut client = ready();
    let pop = client.submit(&["BLPOP", "jobs", "0"], 0).expect("a command");
    drained(&mut client);
    greet(&mut client, 2, 0);
    drained(&mut client);
    client.cancel(pop, 1).expect("it is not over");
    assert_eq!(drained(&mut client), [Said::Close(2)]);
    assert_eq!(client.cancel(pop, 1), Err(Error::UnknownRequest(pop)));
}

/// The reply of a command that nobody waits for any more is not the next one's (redis-py#2624).
#[test]
fn the_reply_to_a_cancelled_command_is_discarded() {
    let mut client = ready();
    let [first, second] = ["a", "b"].map(|key| client.submit(&["GET", key], 0).expect("a command"));
    drained(&mut client);
    client.cancel(first, 0).expect("it is not over");
    client.received(1, b"$1\r\na\r\n$1\r\nb\r\n", 0).expect("it stands");
    assert_eq!(drained(&mut client), [Said::Done(second, "\"b\"".into())]);
}

#[test]
fn a_timed_out_request_fails_and_its_late_reply_is_discarded() {
    let mut config = Config::new(address());
    (config.timeout_ms, config.silence_ms) = (100, 0);
    let mut client = Client::with_seed(config, 0);
    client.submit(&["PING"], 0).expect("a command");
    drained(&mut client);
    greet(&mut client, 1, 0);
    drained(&mut client);
    client.received(1, b"+PONG\r\n", 0).expect("it stands");
    drained(&mut client);
    let slow = client.submit(&["INCR", "a"], 10).expect("a command");
    drained(&mut client);
    let next = client.submit(&["INCR", "b"], 60).expect("a command");
    drained(&mut client);
    assert_eq!(client.next_tick_ms(), Some(110));
    client.tick(109);
    assert_eq!(drained(&mut client), []);
    client.tick(110);
    let error = Error::TimedOut {
        command: "INCR".into(),
        address: address(),
        sent: true,
    };
    let error = Error::WithCause {
        error: Box::new(error),
        cause: "db:6379 silent for 0.1 s".into(),
    };
    assert!(error.may_be_done());
    assert_eq!(drained(&mut client), [Said::Failed(slow, error)]);
    client.received(1, b":1\r\n:2\r\n", 111).expect("it stands");
    assert_eq!(drained(&mut client), [Said::Done(next, "2".into())]);
}

#[test]
fn a_silent_connection_is_replaced_and_its_read_is_retried() {
    let mut client = ready();
    let request = client.submit(&["GET", "a"], 50_000).expect("a command");
    drained(&mut client);
    assert_eq!(client.next_tick_ms(), Some(60_000));
    client.tick(60_000);
    assert_eq!(drained(&mut client), [Said::Close(1), Said::Connect(2)]);
    greet(&mut client, 2, 60_001);
    assert_eq!(drained(&mut client), [Said::Send(2, "GET a".into())]);
    client.received(2, b"$-1\r\n", 60_002).expect("it stands");
    assert_eq!(drained(&mut client), [Said::Done(request, "null".into())]);
}

#[test]
fn a_command_is_retried_after_a_loading_error() {
    let mut client = ready();
    let request = client.submit(&["INCR", "a"], 0).expect("a command");
    drained(&mut client);
    client
        .received(1, b"-LOADING Redis is loading the dataset in memory\r\n", 0)
        .expect("it stands");
    assert_eq!(drained(&mut client), []);
    let at = client.next_tick_ms().expect("it waits");
    client.tick(at);
    assert_eq!(drained(&mut client), [Said::Send(1, "INCR a".into())]);
    client.received(1, b":1\r\n", at).expect("it stands");
    assert_eq!(drained(&mut client), [Said::Done(request, "1".into())]);
}

/// Behind a name there may be another server by now (ioredis#144, node-redis#2326).
#[test]
fn a_readonly_error_causes_one_reconnect_and_retry() {
    let mut client = ready();
    let request = client.submit(&["INCR", "a"], 0).expect("a command");
    drained(&mut client);
    let readonly = b"-READONLY You can't write against a read only replica.\r\n";
    client.received(1, readonly, 0).expect("it stands");
    assert_eq!(drained(&mut client), [Said::Close(1)]);
    let at = client.next_tick_ms().expect("it tries again");
    client.tick(at);
    assert_eq!(drained(&mut client), [Said::Connect(2)]);
    greet(&mut client, 2, at);
    assert_eq!(drained(&mut client), [Said::Send(2, "INCR a".into())]);
    client.received(2, readonly, at).expect("it stands");
    assert_matches!(
        &drained(&mut client)[..],
        [Said::Done(done, reply)] if *done == request && reply.contains("READONLY")
    );
}

#[test]
fn a_pipeline_is_accepted_or_rejected_as_a_whole() {
    let mut client = ready();
    let commands = [vec!["INCR", "a"], vec!["GET", "a"]];
    let requests = client.submit_all(&commands, 0).expect("commands");
    assert_eq!(drained(&mut client), [Said::Send(1, "INCR a; GET a".into())]);
    client.received(1, b":1\r\n$1\r\n1\r\n", 0).expect("it stands");
    let done = [(requests.start, "1"), (requests.start + 1, "\"1\"")];
    assert_eq!(
        drained(&mut client),
        done.map(|(request, reply)| Said::Done(request, reply.into()))
    );
    assert_eq!(requests.end, requests.start + 2);

    let commands = [vec!["INCR", "a"], vec!["SELECT", "1"]];
    let refused = client.submit_all(&commands, 0);
    assert_matches!(refused, Err(Error::ChangesConnection { .. }));
    assert_eq!(drained(&mut client), []);
    assert_eq!(client.submit_all::<&str>(&[], 0).expect("nothing").count(), 0);
}

#[test]
fn a_transaction_has_one_reply() {
    let mut client = ready();
    let commands = [vec!["INCR", "a"], vec!["GET", "a"]];
    let request = client.submit_transaction(&commands, 0).expect("commands");
    assert_eq!(
        drained(&mut client),
        [Said::Send(1, "MULTI; INCR a; GET a; EXEC".into())]
    );
    client
        .received(1, b"+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n:1\r\n$1\r\n1\r\n", 0)
        .expect("it stands");
    assert_eq!(drained(&mut client), [Said::Done(request, "[1, \"1\"]".into())]);
}

#[test]
fn a_command_that_changes_connection_state_is_rejected_with_an_alternative() {
    let mut client = client();
    let error = client.submit(&["select", "1"], 0).expect_err("it is shared");
    assert_eq!(
        error,
        Error::ChangesConnection {
            command: "SELECT".into(),
            instead: Instead::Opening
        }
    );
    assert_eq!(client.submit::<&str>(&[], 0), Err(Error::EmptyCommand));
    assert_eq!(drained(&mut client), []);
}

#[test]
fn invalid_resp_fails_the_request_and_closes_the_connection() {
    let mut client = ready();
    let request = client.submit(&["GET", "a"], 0).expect("a command");
    drained(&mut client);
    client
        .received(1, b"HTTP/1.1 400 Bad Request\r\n", 0)
        .expect("it stands");
    let said = drained(&mut client);
    assert_matches!(&said[..], [Said::Failed(failed, Error::Protocol { .. }), Said::Close(1)] if *failed == request);
}

#[test]
fn common_url_forms_are_parsed_and_invalid_ones_are_rejected() {
    let read = |url: &str| {
        let config = Config::from_url(url).expect(url);
        let login = (config.username.unwrap_or_default(), config.password.unwrap_or_default());
        (
            config.servers.first().to_string(),
            config.tls,
            login.0,
            login.1,
            config.database,
        )
    };
    let plain = |address: &str| (address.into(), false, String::new(), String::new(), 0);
    assert_eq!(read("redis://"), plain("localhost:6379"));
    assert_eq!(read(" valkey://db:7000\n"), plain("db:7000"));
    assert_eq!(read("redis://[::1]"), plain("[::1]:6379"));
    assert_eq!(read("redis://[::1]:7000/"), plain("[::1]:7000"));
    let whole = ("db:1".into(), true, "ada".into(), "p@ss:w%".into(), 3);
    assert_eq!(read("REDISS://ada:p@ss:w%25@db:1/3"), whole);
    assert_eq!(read("valkeys://ada:p%40ss%3Aw%25@db:1?db=3"), whole);
    assert_eq!(read("redis://:pw@db").3, "pw");

    let wrong = |url: &str| Config::from_url(url).expect_err(url);
    assert_eq!(wrong("http://db"), UrlError::Scheme("http".into()));
    assert_eq!(wrong("user:secret@db"), UrlError::Scheme("user".into()));
    assert_eq!(wrong("redis://db:0"), UrlError::Port("0".into()));
    assert_eq!(wrong("redis://db:99999"), UrlError::Port("99999".into()));
    assert_eq!(wrong("redis://db/x"), UrlError::Database("x".into()));
    assert_eq!(wrong("redis://:%zz@db"), UrlError::Percent);
    assert_eq!(wrong("redis://db?speed=9"), UrlError::Option("speed".into()));
    assert_eq!(wrong("redis://db?timeout_ms=x"), UrlError::Value("timeout_ms".into()));
}

/// `SUBSCRIBE` is answered by a push in RESP3, and by an array in RESP2; both name the channel.
#[test]
fn subscriptions_use_a_dedicated_connection_and_resume_after_a_reconnect() {
    for [before, message] in [[">3", ">"], ["*3", "*"]] {
        let mut client = ready();
        let named = client.subscribe(Channels::Named, b"news", 0);
        let matching = client.subscribe(Channels::Matching, b"n*", 0);
        assert_eq!(drained(&mut client), [Said::Connect(2)]);
        greet(&mut client, 2, 0);
        assert_eq!(
            drained(&mut client),
            [Said::Send(2, "SUBSCRIBE news; PSUBSCRIBE n*".into())]
        );
        let answers = format!(
            "{before}\r\n+subscribe\r\n+news\r\n:1\r\n{message}3\r\n+message\r\n+news\r\n+a\r\n\
             {before}\r\n+psubscribe\r\n+n*\r\n:2\r\n{message}4\r\n+pmessage\r\n+n*\r\n+news\r\n+a\r\n"
        );
        client.received(2, answers.as_bytes(), 0).expect("it stands");
        let said = drained(&mut client);
        assert_matches!(
            &said[..],
            [Said::Done(a, _), Said::Message(one), Said::Done(b, _), Said::Message(two)]
                if (*a, *b) == (named, matching) && one == "news a" && two == "news n* a"
        );

        // Silence may mean that nothing is published, so the server is asked.
        assert_eq!(client.next_tick_ms(), Some(5_000));
        client.tick(5_000);
        assert_eq!(drained(&mut client), [Said::Send(2, "PING".into())]);
        client.received(2, b"+PONG\r\n", 5_001).expect("it stands");
        assert_eq!((drained(&mut client), client.next_tick_ms()), (vec![], Some(10_001)));

        client.closed(2, 6_000).expect("it stood");
        assert_eq!(drained(&mut client), [Said::Interrupted, Said::Connect(3)]);
        greet(&mut client, 3, 6_000);
        assert_eq!(
            drained(&mut client),
            [Said::Send(3, "SUBSCRIBE news; PSUBSCRIBE n*".into())]
        );
    }
}

#[test]
fn a_refused_or_ended_subscription_is_not_resumed() {
    let mut client = ready();
    let refused = client.subscribe(Channels::Named, b"secret", 0);
    let ended = client.subscribe(Channels::Named, b"news", 0);
    drained(&mut client);
    greet(&mut client, 2, 0);
    drained(&mut client);
    let answers = b"-NOPERM No permissions to access a channel\r\n>3\r\n+subscribe\r\n+news\r\n:1\r\n";
    client.received(2, answers, 0).expect("it stands");
    let said = drained(&mut client);
    assert_matches!(
        &said[..],
        [Said::Done(a, error), Said::Done(b, _)] if (*a, *b) == (refused, ended) && error.contains("NOPERM")
    );
    client.unsubscribe(Channels::Named, b"news", 0);
    drained(&mut client);
    client
        .received(2, b">3\r\n+unsubscribe\r\n+news\r\n:0\r\n", 0)
        .expect("it stands");
    assert_matches!(&drained(&mut client)[..], [Said::Done(..)]);
    client.closed(2, 0).expect("it stood");
    assert_eq!((drained(&mut client), client.next_tick_ms()), (vec![], None));
}

#[test]
fn a_session_allows_watch_and_ends_when_its_connection_closes() {
    let mut client = ready();
    let session = client.session();
    let say = |client: &mut Client, argv: &[&str]| client.submit_in(session, argv, 0);
    say(&mut client, &["WATCH", "a"]).expect("a command");
    say(&mut client, &["GET", "a"]).expect("a command");
    assert_eq!(drained(&mut client), [Said::Connect(2)]);
    greet(&mut client, 2, 0);
    assert_eq!(drained(&mut client), [Said::Send(2, "WATCH a; GET a".into())]);
    client.received(2, b"+OK\r\n:1\r\n", 0).expect("it stands");
    assert_eq!(drained(&mut client).len(), 2);
    assert_eq!(
        say(&mut client, &["SELECT", "1"]).expect_err("another's").code(),
        "changes_connection"
    );

    let multi = say(&mut client, &["MULTI"]).expect("a command");
    drained(&mut client);
    client.closed(2, 0).expect("it stood");
    assert_eq!(
        drained(&mut client),
        [
            Said::Failed(multi, Error::SessionLost(Address::new("db", 6379))),
            Said::Ended(session)
        ]
    );
    assert_eq!(say(&mut client, &["EXEC"]), Err(Error::SessionLost(address())));
    client.end_session(session, 0).expect("it is not over");
    assert_eq!(client.end_session(session, 0), Err(Error::UnknownSession(session)));
    assert_eq!((drained(&mut client), client.next_tick_ms()), (vec![], None));

    // Another begins anew.
    let session = client.session();
    client.submit_in(session, &["WATCH", "a"], 1).expect("a command");
    assert_eq!(drained(&mut client), [Said::Connect(3)]);
    greet(&mut client, 3, 1);
    drained(&mut client);
    client.end_session(session, 1).expect("it is not over");
    assert_eq!(
        drained(&mut client),
        [Said::Close(3)],
        "what it watched would be the next one's"
    );
}

#[test]
fn new_credentials_apply_to_open_and_future_connections() {
    let mut client = ready();
    client.login(Some("ada"), "second", 1);
    let request = client.submit(&["GET", "a"], 1).expect("a command");
    assert_eq!(drained(&mut client), [Said::Send(1, "AUTH ada second; GET a".into())]);
    client.received(1, b"+OK\r\n+1\r\n", 1).expect("it stands");
    assert_eq!(drained(&mut client), [Said::Done(request, "\"1\"".into())]);
    client.closed(1, 2).expect("it stands");
    client.submit(&["GET", "a"], 2).expect("a command");
    assert_eq!(drained(&mut client), [Said::Connect(2)]);
    client.connected(2, 2).expect("it was asked for");
    let said = drained(&mut client);
    assert_matches!(&said[..], [Said::Send(2, words)] if words.starts_with("HELLO 3 AUTH ada second;"));
}

/// `MONITOR` answers `+OK`, and then with a line for each command of anybody (`replicationFeedMonitors`).
#[test]
fn monitor_works_only_in_a_session() {
    let mut client = ready();
    let session = client.session();
    let begun = client.submit_in(session, &["MONITOR"], 0).expect("a session");
    assert_eq!(drained(&mut client), [Said::Connect(2)]);
    greet(&mut client, 2, 0);
    assert_eq!(drained(&mut client), [Said::Send(2, "MONITOR".into())]);
    let line = r#"1339518083.107412 [0 127.0.0.1:60866] "keys" "*""#;
    let came = format!("+OK\r\n+{line}\r\n+{line}\r\n");
    client.received(2, came.as_bytes(), 1).expect("it stands");
    let monitored = || Said::Monitored(session, line.into());
    assert_eq!(
        drained(&mut client),
        [Said::Done(begun, "\"OK\"".into()), monitored(), monitored()]
    );
    client.end_session(session, 2).expect("a session");
    assert_eq!(drained(&mut client), [Said::Close(2)]);
    let refused = client.submit(&["MONITOR"], 2).map_err(|error| error.code());
    assert_eq!(refused, Err("changes_connection"));
}

/// Twemproxy answers `HELLO` by closing (go-redis#2616).
#[test]
fn the_first_command_succeeds_through_a_proxy_that_closes_on_hello() {
    assert_eq!(
        first_words(client(), |_, word| word == "HELLO"),
        "HELLO PING HELLO PING INCR"
    );
    assert_eq!(first_words(client(), |link, _| link == 1), "HELLO PING HELLO INCR");
}

/// Replies that came before the connection was lost are no replies to what is sent again.
#[test]
fn a_retried_transaction_ignores_the_replies_of_its_first_attempt() {
    let mut config = Config::new(address());
    config.retry_writes = true;
    let mut client = Client::with_seed(config, 0);
    let request = client.submit_transaction(&[vec!["INCR", "a"]], 0).expect("commands");
    drained(&mut client);
    greet(&mut client, 1, 0);
    drained(&mut client);
    client.received(1, b"+OK\r\n+QUEUED\r\n", 0).expect("it stands");
    assert_eq!(drained(&mut client), []);
    client.closed(1, 0).expect("it stood");
    assert_eq!(drained(&mut client), [Said::Connect(2)]);
    greet(&mut client, 2, 0);
    assert_eq!(drained(&mut client), [Said::Send(2, "MULTI; INCR a; EXEC".into())]);
    client
        .received(2, b"+OK\r\n+QUEUED\r\n*1\r\n:1\r\n", 0)
        .expect("it stands");
    assert_eq!(drained(&mut client), [Said::Done(request, "[1]".into())]);
}
