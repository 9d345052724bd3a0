//! What a world shows of itself, and how it is written down.

use quorate_simulator::{
    Address, Config, MILLISECOND, MachineView, RaftView, Rule, SECOND, StateView, What, World, storm,
};
use serde_json::{Value, json, to_value};

fn raft(machine: &MachineView) -> &RaftView {
    match &machine.state {
        StateView::Raft(member) => member,
        other => panic!("{other:?} is no member of a Raft group"),
    }
}

/// Three machines, of which the first leads and was asked to put `x=1`; nobody has answered it yet.
fn leading() -> World {
    let mut world = World::from_script("raft\nnodes 3\ntimers off\ndisk 2ms").expect("a script");
    world.act("timeout 1").expect("node 1 is up");
    assert_eq!(world.until("converged == yes", SECOND), Ok(true));
    world.act("ask c1 x=1 1").expect("client 1 is free");
    assert_eq!(world.until("last 1 == 3", SECOND), Ok(true));
    world
}

#[test]
fn a_leader_shows_the_progress_of_each_member() {
    let mut world = leading();
    let view = world.view();
    assert_eq!(
        (view.kind, view.now, view.events),
        ("raft", world.now(), world.event_count())
    );
    let leader = raft(&view.machines[0]);
    assert_eq!(
        (leader.role, leader.term, leader.vote, leader.lead),
        ("leader", 2, 1, 1)
    );
    assert_eq!((leader.commit, leader.applied, leader.first, leader.last), (2, 2, 2, 3));
    // The request is in the log, and not yet on the disk.
    assert_eq!((leader.durable, leader.writes.len()), (2, 1));
    assert_eq!((leader.writes[0].first, leader.writes[0].last), (3, 3));
    assert_eq!(view.machines[0].durable_at, [world.now() + 2 * MILLISECOND]);
    let log: Vec<_> = leader
        .log
        .iter()
        .map(|entry| (entry.index, entry.term, entry.kind, entry.text.as_str()))
        .collect();
    assert_eq!(log, [(2, 2, "normal", "-"), (3, 2, "normal", "c1#1 x=1")]);
    let matched: Vec<_> = leader
        .progress
        .iter()
        .map(|peer| (peer.peer, peer.matched, peer.next))
        .collect();
    assert_eq!(matched, [(1, 2, 3), (2, 2, 4), (3, 2, 4)]);
    assert_eq!(leader.members.voters, [1, 2, 3]);
    let client = &view.clients[0];
    assert_eq!(
        (client.client, client.target, client.attempts, view.clients.len()),
        (1, 1, 1, 1)
    );
    assert!(view.flights.iter().any(|flight| flight.text.contains("x=1")));

    assert_eq!(world.until("client c1 == ok", SECOND), Ok(true));
    let view = world.view();
    assert_eq!(raft(&view.machines[0]).values["x"], "1");
    assert_eq!((view.clients[0].attempts, view.machines[0].durable_at.len()), (0, 0));
}

#[test]
fn a_candidate_shows_its_votes() {
    let mut world = World::from_script("raft\nnodes 5\ntimers off\nrule drop VoteResp 4,5 1").expect("a script");
    assert!(world.run().is_ok());
    world.act("timeout 1").expect("node 1 is up");
    assert_eq!(world.until("votes 1 == 1+", SECOND), Ok(true));
    let view = world.view();
    let candidate = raft(&view.machines[0]);
    assert_eq!((candidate.role, candidate.term, candidate.lead), ("candidate", 2, 0));
    assert_eq!((candidate.votes[0].voter, candidate.votes[0].granted), (1, true));
}

#[test]
fn faults_are_shown() {
    let mut world = leading();
    for action in [
        "cut 1 2",
        "rule delay 50ms App 1 3",
        "slow c2 7ms",
        "drift 2 -500",
        "slow-disk 2 3ms",
        "pause 3",
    ] {
        world.act(action).unwrap_or_else(|error| panic!("{action}: {error}"));
    }
    world.run_for(SECOND);
    world.act("crash 1").expect("node 1 is up");
    let view = world.view();
    assert_eq!(
        (view.cuts[0].from, view.cuts[0].to),
        (Address::Node(1), Address::Node(2))
    );
    let rule = view.rules[0];
    assert_eq!(
        (rule.rule, rule.from, rule.to),
        (Rule::Delay(50 * MILLISECOND), Address::Node(1), Address::Node(3))
    );
    assert_eq!(
        (view.slow[0].address, view.slow[0].by),
        (Address::Client(2), 7 * MILLISECOND)
    );
    let [one, two, three] = view.machines.as_slice() else {
        panic!("three machines")
    };
    assert_eq!((two.drift, two.slow_disk, two.up), (-500, 3 * MILLISECOND, true));
    assert!(two.next_tick.is_some_and(|at| at >= view.now));
    assert!(three.paused && three.backlog > 0);
    assert_eq!((one.up, one.next_tick, raft(one).role), (false, None, "down"));
    // A machine that is down shows what it will find when it starts: the request came again and again.
    let kept: Vec<u64> = raft(one).log.iter().map(|entry| entry.index).collect();
    assert_eq!((raft(one).term, raft(one).vote, kept), (2, 1, vec![2, 3, 4, 5]));
}

#[test]
fn ask_answers_valid_queries_and_rejects_invalid_ones() {
    let world = leading();
    for (question, answer) in [
        ("leader", "1"),
        ("commit 1", "2"),
        ("value 1 x", ""),
        ("client c1", "pending"),
        ("members 2", "voters=(1 2 3)"),
        ("paused 3", "no"),
        ("setting disk", "2ms"),
        ("setting timers", "off"),
    ] {
        assert_eq!(world.ask(question).as_deref(), Ok(answer), "{question}");
    }
    for question in [
        "",
        "wings",
        "commit",
        "commit 1 2",
        "commit 9",
        "commit x",
        "client 1",
        "sent Pigeon",
    ] {
        let error = world.ask(question).expect_err(question);
        assert_eq!(error.code(), "invalid_question", "{question}");
    }
}

#[test]
fn until_runs_to_its_condition_or_timeout() {
    let mut world = World::new(Config::default()).expect("a valid config");
    assert_eq!(world.until("leader != none", SECOND), Ok(true));
    let elected = world.now();
    assert!(elected > 0 && elected < SECOND);
    assert_eq!(world.until("leader == none", 100 * MILLISECOND), Ok(false));
    assert_eq!(world.now(), elected + 100 * MILLISECOND);
    for predicate in ["leader", "wings == 2", "commit == 3"] {
        let before = world.fingerprint();
        assert_eq!(
            world.until(predicate, SECOND).expect_err(predicate).code(),
            "invalid_question"
        );
        assert_eq!(world.fingerprint(), before);
    }
}

fn written(value: &impl serde::Serialize) -> Value {
    to_value(value).expect("it can be written")
}

#[test]
fn views_and_events_serialize_to_json() {
    let mut world = leading();
    world.act("rule delay 50ms App 1 3").expect("a rule can always be made");
    world.act("cut c1 2").expect("a link can always be cut");
    world.act("crash 3").expect("node 3 is up");
    world.until("client c1 == ok", SECOND).expect("a predicate");
    let view = written(&world.view());
    assert_eq!(view["kind"], "raft");
    assert_eq!(view["cuts"], json!([{"from": "c1", "to": "2"}]));
    assert_eq!(
        view["rules"],
        json!([{"rule": "delay 50ms", "kind": "App", "from": "1", "to": "3"}])
    );
    let first = &view["machines"][0];
    assert_eq!(
        (&first["node"], &first["kind"], &first["role"]),
        (&json!(1), &json!("raft"), &json!("leader"))
    );
    assert_eq!(
        first["log"][1],
        json!({"index": 3, "term": 2, "kind": "normal", "text": "c1#1 x=1", "command": "x=1"})
    );
    assert_eq!(first["values"], json!({"x": "1"}));
    assert_eq!(view["machines"][2]["role"], "down");
    let last = json!({"client": 1, "serial": 1, "op": "x=1", "asked": world.history()[0].asked,
        "ended": world.history()[0].ended, "fate": "ok", "answer": ""});
    assert_eq!(view["clients"][0]["last"], last);
    assert_eq!(written(&world.history()[0]), last);

    let events: Vec<Value> = world.events().iter().map(written).collect();
    let of = |what: &str| {
        events
            .iter()
            .find(|event| event["what"] == what)
            .unwrap_or_else(|| panic!("{what}"))
    };
    assert_eq!(
        *of("started"),
        json!({"number": 0, "at": 0, "what": "started", "node": 1})
    );
    assert_eq!(
        (&of("sent")["kind"], &of("sent")["from"], &of("sent")["to"]),
        (&json!("Vote"), &json!("1"), &json!("2"))
    );
    assert_eq!(of("sent")["raft"]["term"], 2);
    assert_eq!(of("told")["details"], json!({"peer": 1, "term": 2}));
    assert_eq!(of("answered")["fate"], "ok");
    assert!(events.iter().any(|event| event["op"] == "x=1"));
    assert_eq!(of("acted")["text"], "timeout 1");
    assert_eq!(of("role")["role"], "candidate");

    assert_eq!(
        written(&world.moment()),
        json!({"at": world.now(), "events": world.event_count(), "actions": 5})
    );
}

/// Runs a script, and returns the details of the events on a channel, each with its machine or client.
fn said(script: &str, channel: &str) -> (World, Vec<(u64, Value)>) {
    let mut world = World::from_script(script).expect("a script");
    let report = world.run();
    assert!(report.is_ok(), "{report:?}");
    let lines = world.events().iter().filter_map(|event| match &event.what {
        What::Told {
            node: who,
            channel: over,
            details,
            ..
        }
        | What::Learned {
            client: who,
            channel: over,
            details,
            ..
        } if *over == channel => Some((*who, written(details))),
        _ => None,
    });
    let lines = lines.collect();
    (world, lines)
}

#[test]
fn dropped_entries_lost_writes_and_redirects_emit_events() {
    // An entry that a leader in a minority took is replaced (§3.4 of Raft): of term 2, where the next leader has one of term 3.
    let minority = "raft\nnodes 5\ntimers off\nretries 0\ntimeout 1\nuntil converged == yes within 500ms\n\
        partition 1 2 c1 | 3 4 5 c2\ntimeout 3\nuntil leader == 3 within 300ms\nask c1 x=old 1\nask c2 x=new 3\n\
        until client c2 == ok within 300ms\nheal\nuntil converged == yes within 1s";
    let (_, mut dropped) = said(minority, "drops");
    dropped.sort_by_key(|(node, _)| *node);
    let conflict = json!({"index": 3, "term": 3, "own_term": 2});
    assert_eq!(dropped, [(1, conflict.clone()), (2, conflict)]);

    // What only the old master had is lost when it is made a replica, and not before.
    let split = "sentinel\nseed 4\nclients 2\nuntil converged == yes within 15s\npartition 1 4 c1 | 2 3 5 6 c2\nrun 14s\n\
        expect lost == 0\nheal\nuntil role 1 == slave within 30s\nstop-clients\nuntil converged == yes within 60s";
    let (world, lost) = said(split, "loses");
    let count: u64 = world.ask("lost").unwrap().parse().unwrap();
    assert_eq!(lost, [(1, json!({"count": count}))]);
    assert!(count > 50, "{count}");

    // A slot that has moved (12182 is that of `foo`): its old owner says where to.
    let moved = "cluster\nseed 2\nuntil converged == yes within 5s\nask c1 foo=1\nuntil client c1 == ok\nmove-slot 12182 1\n\
        until owners 12182 == 1 within 5s\nask c1 foo?\nuntil client c1 == ok";
    let (world, redirected) = said(moved, "redirected");
    assert_eq!(
        redirected,
        [(1, json!({"peer": 3, "reason": "MOVED", "slot": 12182, "target": 1}))]
    );
    let has = |field: &str, value: Value| world.events().iter().any(|event| written(event)[field] == value);
    assert!(has("error", json!("MOVED 12182 10.0.0.1:6379")) && has("command", json!(["GET", "foo"])));
}

#[test]
fn a_sleeping_client_still_believes_that_it_holds_the_lock() {
    let (mut world, held) = said("revision\nconsumers 1\nrun 5s", "holds");
    let token = &held[0].1["token"];
    for (action, process, activity) in [
        ("sleep c1", "asleep", json!({"kind": "holds", "token": token})),
        ("kill c1", "dead", json!({"kind": "idle"})),
    ] {
        world.act(action).unwrap();
        let client = written(&world.view().clients[0]);
        assert_eq!((&client["process"], &client["activity"]), (&json!(process), &activity));
    }
}

#[test]
fn a_storm_is_selected_by_the_name_of_its_kind() {
    let outcome = storm("raft", 11).expect("there is such a kind");
    assert!(outcome.is_ok());
    let expected = json!({
        "ok": true,
        "violations": [],
        "recovered": true,
        "events": outcome.events,
        "answered": outcome.answered,
        "script": outcome.script,
        "hash": format!("{:016x}", outcome.hash),
    });
    assert_eq!(written(&outcome), expected);
    assert!(outcome.script.starts_with("raft\n"));
    let error = storm("paxos", 11).expect_err("there is no such kind");
    assert_eq!(
        (error.code(), error.to_string().as_str()),
        (
            "unknown_kind",
            "there is no kind of world \"paxos\", only raft, sentinel, cluster, revision"
        )
    );
}

#[test]
fn a_cluster_node_shows_its_slots_and_peers() {
    let script = "cluster\nseed 4\nuntil converged == yes\ncrash 1\nuntil elected == 4\nuntil owner 4 0 == 4";
    let mut world = World::from_script(script).expect("a script");
    let report = world.run();
    assert!(report.is_ok(), "{report}");
    let view = world.view();
    let StateView::Member(member) = &view.machines[3].state else {
        panic!("the world is of a cluster");
    };
    assert_eq!((member.slots.as_slice(), member.slot_count), (&[(0, 5460)][..], 5461));
    assert_eq!((member.server.role, member.server.group.as_str()), ("master", "4"));
    let dead = member
        .peers
        .iter()
        .find(|peer| peer.node == Some(1))
        .expect("it knows it");
    assert_eq!((dead.flags.as_str(), dead.slot_count), ("master,fail", 0));
    let written = written(&view.machines[3]);
    assert_eq!((&written["kind"], &written["state"]), (&json!("member"), &json!("ok")));
    assert_eq!(written["slots"], json!([[0, 5460]]));
}

#[test]
fn reports_and_violations_serialize_to_json() {
    let script = "raft\nnodes 3\ntimers off\ntimeout 1\nuntil converged == yes\ncrash 2\nwipe 2\nrestart 2\nexpect leader == 7\nhash ?\n";
    let mut world = World::from_script(script).expect("a script");
    let report = world.run();
    let expected = json!({
        "ok": false,
        "failures": report.failures.iter().map(|failure| json!({"line": failure.line, "text": failure.text})).collect::<Vec<_>>(),
        "expectations": 3,
        "hashes": [{"line": 10, "hash": format!("{:016x}", report.hash)}],
        "hash": format!("{:016x}", report.hash),
        "at": report.at,
        "events": report.events,
    });
    assert_eq!(written(&report), expected);
    assert_eq!(report.failures[0].line, 9);

    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../corpus/raft/scenarios/");
    let text = std::fs::read_to_string(format!("{folder}r20-lost-disk.txt")).expect("a scenario");
    let mut world = World::from_script(&text).expect("a scenario");
    world.run();
    let violation = &world.violations()[0];
    let written = written(violation);
    assert_eq!(written["invariant"], violation.invariant.name());
    assert_eq!(written["nodes"], json!(violation.nodes));
    assert_eq!(written["term"], json!(violation.term));
}

/// A master that is cut off with a client loses what it acknowledged meanwhile.
#[test]
fn the_ledger_shows_the_status_of_each_write() {
    let mut world = World::from_script("sentinel\nseed 3\nclients 2\nthink 1s").expect("a script");
    let right = |world: &mut World, what| assert!(world.until(what, 30 * SECOND).expect("a question"), "{what}");
    right(&mut world, "converged == yes");
    world.act("partition 1 4 c1 | 2 3 5 6 c2").expect("all are there");
    world.run_for(14 * SECOND);
    let count = |world: &World, letter| {
        world
            .ask("ledger")
            .expect("a question")
            .matches(letter)
            .count()
            .to_string()
    };
    assert_ne!(
        count(&world, '?'),
        "0",
        "c1's writes are in a history that was given up"
    );
    world.act("heal").expect("it can always be done");
    right(&mut world, "link 1 == connected");
    world.run_for(SECOND);
    let number = |world: &World, question| world.ask(question).expect("a question");
    assert_ne!(number(&world, "lost"), "0");
    for (letter, question) in [('-', "lost"), ('+', "replicated"), ('1', "at-risk")] {
        assert_eq!(count(&world, letter), number(&world, question), "{question}");
    }
}
