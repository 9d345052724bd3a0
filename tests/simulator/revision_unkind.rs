//! Worlds of etcd whose members are as unkind as real ones: what they do then, and that clients bear it.

use quorate_simulator::{Address, MILLISECOND, MessageKind, SECOND, StateView, What, World};

fn run(script: &str) -> World {
    let mut world = World::from_script(script).unwrap_or_else(|error| panic!("{error}\n{script}"));
    let report = world.run();
    assert!(report.is_ok(), "{report}\n{script}");
    world
}

/// What clients were told in messages of a kind, in order.
fn told(world: &World, kind: &str) -> Vec<String> {
    let kind = MessageKind::named(kind).expect("a kind");
    let events = world.events().iter();
    let told = events.filter_map(|event| match &event.what {
        What::Delivered {
            kind: it,
            to: Address::Client(_),
            text,
            ..
        } if *it == kind => Some(text.clone()),
        _ => None,
    });
    told.collect()
}

/// The member that serves the only watch.
fn watched(world: &World) -> Option<u64> {
    let view = world.view();
    let member = view
        .machines
        .iter()
        .find(|machine| matches!(&machine.state, StateView::Store(store) if store.watches > 0));
    member.map(|member| member.node)
}

/// `monitorLeader` of etcd's `v3rpc/interceptor.go` ends streams that ask for a leader, after three election timeouts without one, and no others.
#[test]
fn a_partitioned_member_cancels_only_watches_that_require_a_leader() {
    for (hasleader, is_told) in [("on", true), ("off", false)] {
        let mut world = run(&format!(
            "revision\nnodes 3\nseed 2\nwatchers 1\nhasleader {hasleader}\nuntil converged == yes within 5s\nrun 1s"
        ));
        let away = watched(&world).expect("c1 watches");
        let others: Vec<String> = (1..=3)
            .filter(|node| *node != away)
            .map(|node| node.to_string())
            .collect();
        let cut = format!("partition {away} | {}", others.join(" "));
        world.act(&cut).expect("they are there");
        world.run_for(2 * SECOND);
        world.act(&format!("ask c9 a=1 {}", others[0])).expect("it is free");
        let found = world.until("told c1 != none", 20 * SECOND).expect("a question");
        // The first that it was told is what there was.
        let heard = world.until("told c1 == 1 2", 3_300 * MILLISECOND).expect("a question");
        assert!(found);
        assert_eq!(heard, is_told, "hasleader {hasleader}");
        // It still answers whoever asks how far the watch is.
        assert_eq!(watched(&world) == Some(away), !is_told, "hasleader {hasleader}");
        // Nobody trusts that for long: the client asks the others.
        assert_eq!(world.until("told c1 == 1 2", SECOND), Ok(true));
    }
}

/// Texts and cases are those of `LeaseRenew` and `requestCurrentIndex` in etcd's `v3_server.go`.
#[test]
fn members_return_errors_without_a_leader_and_after_a_leader_change() {
    let world = run(
        "revision\nnodes 3\nseed 1\nconsumers 1\nttl 5s\nrefusals on\nuntil holder == c1 within 5s\n\
        crash 1\ncrash 2\nrun 4s\nexpect leader == none",
    );
    assert!(told(&world, "Answer").contains(&"no_leader".to_string()));

    // A leader that is alone cannot tell whether it still leads, until it hears who does.
    let mut world = run(
        "revision\nnodes 3\nseed 1\nconsumers 1\nttl 5s\nrefusals on\nclient-timeout 20s\n\
        until holder == c1 within 5s\nuntil leader != none",
    );
    let leader: u64 = world
        .ask("leader")
        .expect("a question")
        .parse()
        .expect("somebody leads");
    world.act(&format!("ask c9 x? {leader}")).expect("it is free");
    let others: Vec<String> = (1..=3)
        .filter(|node| *node != leader)
        .map(|node| node.to_string())
        .collect();
    let cut = format!("partition {leader} | {}", others.join(" "));
    world.act(&cut).expect("they are there");
    world.act(&format!("ask c8 x? {leader}")).expect("it is free");
    world.run_for(3 * SECOND);
    world.act("heal").expect("it can always be done");
    world.run_for(SECOND);
    let answers = told(&world, "Answer");
    for error in ["not_primary", "leader_changed"] {
        assert!(answers.contains(&error.to_string()), "{error}: {answers:?}");
    }
}

#[test]
fn a_delayed_request_is_applied_after_its_client_timed_out() {
    run(
        "revision\nnodes 3\nlate 100%\nclient-timeout 100ms\nuntil leader != none\nask c1 x=1\n\
        until client c1 == unknown within 1s\nexpect revision 1 == 1\nuntil value 1 x == 1 within 5s",
    );
}

/// etcd-io/etcd#15220.
#[test]
fn a_progress_response_may_overtake_its_events() {
    let mut world =
        run("revision\nnodes 3\nwatchers 1\novertaking 100%\nprogress-every 20ms\nuntil told c1 == 1 within 5s");
    for value in 2..=9 {
        world.act(&format!("ask c9 a={value}")).expect("it is free");
        world.run_for(SECOND / 4);
    }
    let news = told(&world, "News");
    let place = |text: String| news.iter().position(|news| *news == text).unwrap_or(usize::MAX);
    let overtook = (2..=9).filter(|value| place(format!("all up to {value}")) < place(format!("{value}: a={value}")));
    assert!(overtook.count() > 0, "{news:?}");
}

/// Each of these has found a fault of clients.
const HARD: [(&str, &str); 7] = [
    (
        "a repeat that comes late deletes nothing that was made since",
        "revision\nnodes 3\nclient-timeout 300ms\nserved-within 30s\n\
         campaign c1 one\nuntil holds c1 != none within 5s\n\
         resign c1\nhold first Call c1 *\nuntil candidates == none within 5s\n\
         campaign c1 again\nuntil holds c1 != none within 5s\nmark leads\n\
         campaign c2 two\nrun 1s\n\
         deliver first Call c1 *\nrun 2s\n\
         expect holds c2 == none\nexpect candidates != none",
    ),
    (
        "who waits without a key is not told that it leads",
        "revision\nnodes 3\nttl 20s\nserved-within 30s\n\
         campaign c1 one\nuntil holds c1 != none within 5s\n\
         campaign c2 two\nrun 1s\ncampaign c3 three\nrun 1s\n\
         revoke c9 c2\nrun 2s\nresign c1\n\
         never holds c2 != none for 1s\nexpect holds c3 != none",
    ),
    (
        "who slept longer than its lease lasts is not told that it leads",
        "revision\nnodes 3\nttl 3s\ndrowsy 500ms\nserved-within 30s\n\
         campaign c1 one\nuntil holds c1 != none within 5s\n\
         campaign c2 two\nrun 1s\nsleep c2\nrun 8s\nresign c1\ncampaign c3 three\nuntil holds c3 != none within 2s\n\
         run 2s\nwake c2\nnever holds c2 != none for 1s",
    ),
    (
        "who waits for a lock looks for itself when its watch is silent",
        "revision\nnodes 3\nttl 60s\nprobing off\nserved-within 30s\n\
         lock c1\nuntil holds c1 != none within 5s\n\
         lock c2\nrun 1s\n\
         crash 1\nrun 3s\nrestart 1\nrun 3s\ncrash 2\nrun 3s\nrestart 2\nrun 3s\ncrash 3\nrun 3s\nrestart 3\nrun 3s\n\
         unlock c1\nuntil holds c2 != none within 60s",
    ),
    (
        "a watcher is told what an answer to a progress request overtook",
        "revision\nnodes 3\nclients 1\nthink 200ms\nwatchers 1\novertaking 100%\nprogress-every 20ms\n\
         run 10s\nstop-clients\nuntil converged == yes within 5s",
    ),
    (
        "a session outlasts an election",
        "revision\nnodes 3\nseed 1\nttl 10s\nrefusals on\nserved-within 30s\n\
         lock c1\nuntil holds c1 == 2 within 5s\n\
         crash 1\ncrash 2\nrun 4s\nrestart 1\nrestart 2\nrun 8s\nexpect holds c1 == 2",
    ),
    (
        "a watcher outlasts an election",
        "revision\nnodes 3\nwatchers 1\nrefusals on\nclient-timeout 5s\n\
         crash 2\ncrash 3\nrun 4s\nrestart 2\nrestart 3\nuntil told c1 == 1 within 20s",
    ),
];

#[test]
fn clients_survive_worst_case_member_behaviour() {
    let mut failed = Vec::new();
    for (name, script) in HARD {
        // Locks live by the session of their client, or by one of their own.
        for own_session in ["off", "on"] {
            let script = script.replacen("revision", &format!("revision\nown-session {own_session}"), 1);
            let report = World::from_script(&script)
                .unwrap_or_else(|error| panic!("{name}: {error}"))
                .run();
            if !report.is_ok() {
                failed.push(format!("{name}, own-session {own_session}\n{report}"));
            }
        }
    }
    assert!(failed.is_empty(), "{}", failed.join("\n\n"));
}
