//! The cluster operation in storms, in which clients write while nodes and the operation crash.

use quorate::cluster::operation::BrokenRule;
use quorate_simulator::{ClusterAction, Kind, Order, Storm, World};

#[test]
fn storms_find_each_way_of_losing_keys() {
    // The next test has that one.
    let rules = BrokenRule::ALL.iter().filter(|rule| **rule != BrokenRule::ForgetTarget);
    let missed = rules.filter(|rule| {
        let expected = match rule {
            BrokenRule::DropDuplicates => Some("deleted from slot"),
            // The cluster does not converge.
            BrokenRule::IgnoreStrays => None,
            _ => Some("gives slot"),
        };
        // The seeds that have found these come first, to save time.
        let found = [173, 201, 3_009, 6_313]
            .into_iter()
            .chain((25..8_000).step_by(4))
            .find(|seed| {
                let mut storm = Storm::new(Kind::Cluster, *seed);
                storm
                    .actions
                    .insert(0, (0, ClusterAction::Order(Order::Break(**rule)).into()));
                let outcome = storm.run().unwrap();
                expected.map_or(!outcome.recovered, |text| outcome.text().contains(text))
            });
        println!("{rule:?}: {found:?}");
        found.is_none_or(|seed| !Storm::new(Kind::Cluster, seed).run().unwrap().is_ok())
    });
    assert_eq!(Vec::from_iter(missed.map(|rule| rule.name())), [""; 0]);
}

/// Storms rarely stop a target without a replica between its first key and its claim.
#[test]
fn a_slot_stays_open_while_its_target_is_down() {
    for (order, is_broken) in [("break-administrator forget-target", true), ("", false)] {
        let script = format!(
            "cluster\nspares 1\nclients 2\nkeys 1\nthink 5ms\ncommand 7 cluster meet 10.0.0.1 6379\nrun 5s\n{order}
            move-slot 12706 7\nuntil keys 7 12706 != 0 within 2s\npause 7\nrun 30s"
        );
        let report = World::from_script(&script).unwrap().run();
        assert_eq!(report.to_string().contains("closes slot"), is_broken, "{report}");
    }
}

#[test]
fn a_move_finishes_after_a_crash_at_any_event() {
    let mut world = World::from_script("cluster\nclients 2\nkeys 1\nthink 5ms\nrun 3s").unwrap();
    world.run();
    let slot = world.ask("slot k1").unwrap();
    assert_eq!(world.ask(&format!("owners {slot}")).unwrap(), "3");
    world.act(&format!("move-slot {slot} 1")).unwrap();
    let mut crashes = 0;
    while world.ask("administrator").unwrap() != "done" {
        let mut branch = world.branch();
        branch.act("restart-administrator").unwrap();
        branch
            .until("administrator == done", quorate_simulator::SECOND)
            .unwrap();
        let answers = [
            "administrator",
            &format!("owners {slot}"),
            "open 1",
            "open 3",
            "lost",
            "violations",
        ]
        .map(|question| branch.ask(question).unwrap());
        assert_eq!(
            answers,
            ["done", "1", "none", "none", "0", "none"],
            "{}",
            branch.to_script()
        );
        world.step();
        crashes += 1;
    }
    assert!(crashes > 100);
}

#[test]
fn a_refused_order_says_why() {
    let mut world = World::from_script("cluster\nspares 1\nrun 3s\nmove-slot 1 7\nrun 6s").unwrap();
    world.run();
    assert!(
        world
            .ask("administrator")
            .unwrap()
            .starts_with("the cluster has no node")
    );
}
