//! Each directive is applied, handed to the driver or refused. Secrets stay secret.

use quorate::sentinel::{
    Config, EventKind, MasterConfig, Output, ScriptExit, Sentinel, driver_directives, rewrite_config, script_paths,
};

use crate::sentinel_bare::Bare;
use crate::sentinels::{run_id, seat_config};

fn lines(text: &str) -> Vec<String> {
    text.lines().map(String::from).collect()
}

fn restart(bare: &Bare, config: Config) -> Bare {
    let lines = bare.sentinel.lines();
    Bare::with(config, &lines.iter().map(String::as_str).collect::<Vec<_>>())
}

#[test]
fn requirepass_in_a_file_holds_also_after_a_restart_from_the_persisted_lines() {
    let first = Bare::with(seat_config(0, 1), &["RequirePass \"open sesame\""]);
    for mut bare in [restart(&first, seat_config(0, 1)), first] {
        assert!(bare.ask("SENTINEL REMOVE mymaster").starts_with("-NOAUTH"));
        bare.ask_as(1, &["AUTH", "open sesame"]);
        assert_eq!(bare.ask("SENTINEL REMOVE mymaster"), "+OK");
    }
}

#[test]
fn a_restriction_that_cannot_be_applied_is_refused() {
    for line in [
        "aclfile users.acl",
        "include more.conf",
        "rename-command SHUTDOWN \"\"",
        "user bob on nonsense",
    ] {
        assert!(Sentinel::new(seat_config(0, 1), &lines(line), 0).is_err(), "{line}");
    }
}

#[test]
fn other_directives_go_to_the_driver() {
    let file =
        lines("# port 1\nTLS-PORT 26380\nsentinel announce-port 7\nmaxclients 9\nuser bob off\nbind ::1 10.0.0.1");
    assert_eq!(
        driver_directives(&file).unwrap(),
        [&["tls-port", "26380"][..], &["bind", "::1", "10.0.0.1"]]
    );
}

#[test]
fn empty_values_are_unset() {
    let empty = [
        "announce-ip",
        "sentinel-user",
        "sentinel-pass",
        "auth-pass mymaster",
        "notification-script mymaster",
    ];
    let file = empty.map(|option| format!("sentinel {option} \"\""));
    let with_empty = Sentinel::new(seat_config(0, 1), &file, 0).unwrap();
    assert_eq!(
        with_empty.lines(),
        Sentinel::new(seat_config(0, 1), &[], 0).unwrap().lines()
    );
}

#[test]
fn no_event_script_error_or_debug_text_shows_a_password() {
    let mut bare = Bare::with(seat_config(0, 1), &["sentinel notification-script mymaster /notify"]);
    bare.ask("SENTINEL SET mymaster auth-pass hunter2");
    bare.tick(100);
    assert_eq!(
        bare.events(EventKind::Set),
        ["master mymaster 127.0.0.1 6379 auth-pass ******"]
    );
    let scripts = bare
        .outputs
        .iter()
        .filter(|output| matches!(output, Output::RunScript { .. }));
    let mut shown = format!("{:?}", scripts.collect::<Vec<_>>());
    assert!(shown.contains("auth-pass"));
    for line in [
        "sentinel auth-pass other hunter2",
        "requirepass \"hunter2",
        "requirepass hunter2 b",
        "user bob >hunter2 ?",
    ] {
        let error = Sentinel::new(seat_config(0, 1), &lines(line), 0).unwrap_err();
        shown += &format!("{error} {error:?}");
    }
    let mut config = seat_config(0, 1);
    [config.requirepass, config.sentinel_pass, config.masters[0].auth_pass] = [(); 3].map(|()| Some("hunter2".into()));
    shown += &format!("{config:?}");
    assert!(!shown.contains("hunter2"), "{shown}");
}

#[test]
fn a_master_that_is_added_to_the_settings_is_monitored_and_a_removed_one_stays_removed() {
    let mut config = seat_config(0, 1);
    let first = Bare::new(config.clone());
    config.masters.push(MasterConfig::new("second", "127.0.0.1", 7000, 1));
    let mut second = restart(&first, config.clone());
    assert_eq!(second.ask("SENTINEL REMOVE second"), "+OK");
    let third = restart(&restart(&second, config.clone()), config);
    assert_eq!(third.sentinel.status().masters.len(), 1);
}

#[test]
fn a_rewritten_file_keeps_its_comments_and_loads_again() {
    let file =
        lines("port 7\n# orders\nSENTINEL Monitor m 10.0.0.1 6379 2\n# gone\nsentinel monitor n 10.0.0.2 6379 2");
    let mut bare = Bare::with(
        Config::new(&run_id(1), 1),
        &file.iter().map(String::as_str).collect::<Vec<_>>(),
    );
    bare.ask("SENTINEL REMOVE n");
    let persisted = bare.sentinel.lines();
    let rewritten = rewrite_config(&file, &persisted);
    assert_eq!(
        rewritten[..4],
        ["port 7", "# orders", "sentinel monitor m 10.0.0.1 6379 2", "# gone"]
    );
    assert_eq!(rewrite_config(&rewritten, &persisted), rewritten);
    assert_eq!(
        Sentinel::new(Config::new(&run_id(2), 2), &rewritten, 0)
            .unwrap()
            .lines(),
        persisted
    );
}

#[test]
fn a_script_that_cannot_start_is_reported_once() {
    let mut bare = Bare::with(seat_config(0, 1), &["sentinel notification-script mymaster /missing"]);
    let mut runs = 0;
    for _ in 0..20 {
        let from = bare.outputs.len();
        bare.tick(100);
        for output in bare.outputs.split_off(from) {
            if let Output::RunScript { script, .. } = output {
                runs += 1;
                bare.sentinel
                    .script_finished(script, ScriptExit::NotStarted, bare.now)
                    .unwrap();
                bare.drain();
            }
        }
    }
    assert_eq!((runs, bare.events(EventKind::ScriptError)), (1, vec!["/missing 0 2"]));
}

#[test]
fn set_refuses_a_script_that_the_driver_reports_missing() {
    let mut bare = Bare::with(seat_config(0, 1), &["sentinel deny-scripts-reconfig no"]);
    let command = "SENTINEL SET mymaster quorum 1 notification-script /notify";
    assert_eq!(
        script_paths(&command.split(' ').map(str::as_bytes).collect::<Vec<_>>()),
        ["/notify"]
    );
    bare.sentinel.script_missing("/notify");
    assert_eq!(
        bare.ask(command),
        "-ERR Notification script seems non existing or non executable"
    );
    assert_eq!(bare.ask(command), "+OK");
    // The report is about one command, even if that is refused before it runs.
    bare.sentinel.script_missing("/notify");
    assert!(bare.ask("SENTINEL SET").starts_with("-ERR"));
    assert_eq!(bare.ask(command), "+OK");
}
