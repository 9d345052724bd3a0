//! How the rest of a world reacts to a server that is loading, busy or administered by actions.

use quorate_simulator::World;

fn holds(kind: &str, steps: &str) {
    let script = format!("{kind}\nclients 1\nrun 12s\n{steps}\nexpect violations == none");
    let report = World::from_script(&script).expect("a script").run();
    assert!(report.is_ok(), "{report}");
}

#[test]
fn sentinels_flag_only_a_busy_server_and_kill_its_script() {
    holds(
        "sentinel",
        "refused invalid_script busy 4 1s
        loading 1 600s
        oom 1 600s
        run 6s
        expect told 4 +sdown == 0
        busy 2 600s
        run 1s
        refused refused command 2 ping
        run 5s
        command 2 ping",
    );
}

#[test]
fn a_world_recovers_from_busy_oom_loading_and_operator_writes() {
    for kind in ["sentinel", "cluster"] {
        holds(
            kind,
            "command 1 rpush b x
            refused refused command 1 blpop {b}empty 0
            refused refused command 1 multi
            command 1 config set key-load-delay 1000000
            busy 2 2s
            oom 3 2s
            command 1 shutdown save
            run 10s
            restart 1
            refused refused command 1 ping
            run 10s
            stop-clients
            until converged == yes within 60s",
        );
    }
}
