//! Runs `tests/corpus/routing`, as every language does.

use crate::common;

use std::collections::BTreeMap;

use common::{Case, cases, quote, unescape};
use quorate::cluster::{
    Address, ClusterNode, Moved, PlanError, ReadPolicy, ReadRouter, Redirect, RouteError, Router, RouterConfig,
    RouterOutput, SlotMap, TopologyError, keys_of, plan,
};
use quorate::resp::{Decoder, Value};

#[test]
fn routing_matches_the_corpus() {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    let mut failures = Vec::new();
    for case in cases("routing") {
        *counts.entry(case.command.clone()).or_default() += 1;
        let found = match case.command.as_str() {
            "keys" => keys(&case),
            "redirect" => case.input.iter().map(|error| redirect(error)).collect(),
            "map" => map(&case),
            "moved" => moved(&case),
            "plan" => planned(&case),
            "router" => router(&case),
            other => panic!("no such command: {other}"),
        };
        if found != case.result {
            let (found, expected) = (found.join("\n"), case.result.join("\n"));
            failures.push(format!("{}\nexpected\n{expected}\nfound\n{found}", case.place));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
    assert_eq!(
        counts.keys().map(String::as_str).collect::<Vec<_>>(),
        ["keys", "map", "moved", "plan", "redirect", "router"]
    );
}

fn numbers(numbers: impl IntoIterator<Item = u32>) -> String {
    let numbers: Vec<String> = numbers.into_iter().map(|number| number.to_string()).collect();
    numbers.join(" ")
}

fn keys(case: &Case) -> Vec<String> {
    vec![match keys_of(&case.input) {
        Ok(keys) if keys.is_empty() => "none".into(),
        Ok(keys) => numbers(keys.iter().map(|key| key.index)),
        Err(error) => format!("error {}", error.code()),
    }]
}

fn redirect(error: &[u8]) -> String {
    let target = |word: &str, slot: u16, address: &Address| format!("{word} {slot} {} {}", address.host, address.port);
    match Redirect::parse(error) {
        Some(Redirect::Moved { slot, address }) => target("moved", slot, &address),
        Some(Redirect::Ask { slot, address }) => target("ask", slot, &address),
        Some(Redirect::Redirect { address }) => format!("redirect {} {}", address.host, address.port),
        Some(other) => snake_case(&format!("{other:?}")),
        None => "none".into(),
    }
}

fn snake_case(name: &str) -> String {
    let mut snake = String::new();
    for character in name.chars() {
        if character.is_ascii_uppercase() && !snake.is_empty() {
            snake.push('_');
        }
        snake.push(character.to_ascii_lowercase());
    }
    snake
}

fn asked() -> Address {
    Address::new("asked", 7000)
}

fn from_nodes(lines: &[String]) -> Result<SlotMap, TopologyError> {
    SlotMap::from_nodes(lines.join("\n").as_bytes(), &asked())
}

fn value(bytes: &[u8]) -> Value {
    let mut decoder = Decoder::default();
    decoder.feed(bytes);
    decoder.poll().expect("a reply").expect("a whole one").to_value()
}

fn map(case: &Case) -> Vec<String> {
    let map = match case.options[0].as_str() {
        "nodes" => from_nodes(&case.lines),
        "slots" => SlotMap::from_slots(&value(&case.bytes()), &asked()),
        "shards" => SlotMap::from_shards(&value(&case.bytes()), &asked()),
        other => panic!("no such answer: {other}"),
    };
    match map {
        Ok(map) => ranges(&map),
        Err(error) => vec![format!("error {}", error.code())],
    }
}

fn place(node: Option<&ClusterNode>) -> String {
    let address = node.and_then(|node| node.address.as_ref());
    address.map_or("?".into(), ToString::to_string)
}

fn ranges(map: &SlotMap) -> Vec<String> {
    let line = |range: quorate::cluster::SlotRange| {
        let shard = &map.shards()[usize::from(range.shard)];
        let nodes = shard.primary.into_iter().chain(shard.replicas.iter().copied());
        let nodes: Vec<String> = nodes.map(|node| place(map.node(node))).collect();
        format!("{}-{} {}", range.slots.start(), range.slots.end(), nodes.join(" "))
    };
    map.ranges().into_iter().map(line).collect()
}

fn moved(case: &Case) -> Vec<String> {
    let mut map = from_nodes(&case.lines).expect("a map");
    let slot = case.options[0].parse().expect("a slot");
    let outcome: Moved = map.apply_moved(slot, &Address::parse(&case.options[1]).expect("an address"));
    let mut found = vec![snake_case(&format!("{outcome:?}"))];
    found.extend(ranges(&map));
    found
}

fn policy(name: &str) -> ReadPolicy {
    match name {
        "primary" => ReadPolicy::Primary,
        "round_robin_replicas" => ReadPolicy::RoundRobinReplicas,
        other => panic!("no such policy here: {other}"),
    }
}

fn planned(case: &Case) -> Vec<String> {
    let end = case.lines.iter().position(|line| line == ">").expect("a line `>`");
    let map = from_nodes(&case.lines[..end]).expect("a map");
    let mut reads = ReadRouter::new(policy(&case.options[0]), 3);
    let parts = match plan(&case.input[end + 1..], &map, &mut reads) {
        Ok(plan) => plan.parts,
        Err(error) => return vec![format!("error {}", PlanError::code(&error))],
    };
    let line = |part: quorate::cluster::Part| {
        let slot = part.slot.map_or("-".into(), |slot| slot.to_string());
        format!("{} {slot}: {}", place(map.node(part.node)), numbers(part.arguments))
    };
    parts.into_iter().map(line).collect()
}

fn router(case: &Case) -> Vec<String> {
    let mut config = RouterConfig {
        seeds: vec![Address::new("seed", 1)],
        seed: 3,
        ..RouterConfig::default()
    };
    let mut answer_timeout_ms = None;
    for (name, setting) in case.options.iter().filter_map(|option| option.split_once('=')) {
        match name {
            "reads" => config.reads = policy(setting),
            "max_redirects" => config.max_redirects = setting.parse().expect("a number"),
            "answer_timeout_ms" => answer_timeout_ms = setting.parse().ok(),
            other => panic!("no such setting here: {other}"),
        }
    }
    let mut router = Router::new(config).expect("a router");
    if let Some(milliseconds) = answer_timeout_ms {
        router.set_answer_timeout_ms(milliseconds);
    }
    let mut found = Vec::new();
    for line in &case.lines {
        if let Err(error) = call(&mut router, line) {
            found.push(format!("error {}", error.code()));
        }
        while let Some(output) = router.poll() {
            found.push(told(&router, output));
        }
    }
    let next = router.next_tick_ms().map_or("none".into(), |at| at.to_string());
    found.push(format!("next {next}"));
    found
}

/// `TIME CALL ARGUMENTS`.
fn call(router: &mut Router, line: &str) -> Result<(), RouteError> {
    let (now, line) = line.split_once(' ').expect("a time and a call");
    let now: u64 = now.parse().expect("a time");
    let (name, rest) = line.split_once(' ').unwrap_or((line, ""));
    let words = |text: &str| text.split(' ').map(str::to_owned).collect::<Vec<_>>();
    let (first, after) = rest.split_once(' ').unwrap_or((rest, ""));
    match name {
        "submit" => router.submit(&words(rest), now).map(drop),
        "submit_to_slot" => router
            .submit_to_slot(&words(after), first.parse().expect("a slot"), now)
            .map(drop),
        "submit_transaction" => {
            let commands: Vec<_> = rest.split(" / ").map(words).collect();
            router.submit_transaction(&commands, now).map(drop)
        }
        "reply" => router.reply(first.parse().expect("a number"), value(&unescape(after)), now),
        "lost" => router.lost(first.parse().expect("a number"), after == "sent", now),
        "topology" => {
            let map = SlotMap::from_nodes(rest.replace(';', "\n").as_bytes(), &asked());
            router.topology(map.expect("a map"), now);
            Ok(())
        }
        "topology_failed" => {
            router.topology_failed(now);
            Ok(())
        }
        "tick" => {
            router.tick(now);
            Ok(())
        }
        "deadline" => router.deadline(first.parse().expect("a number"), after.parse().expect("a time")),
        "cancel" => router.cancel(first.parse().expect("a number")),
        other => panic!("no such call: {other}"),
    }
}

fn told(router: &Router, output: RouterOutput) -> String {
    match output {
        RouterOutput::Send {
            id,
            node,
            bytes,
            replies,
            readonly,
        } => {
            let readonly = if readonly { "readonly " } else { "" };
            let blocking = if router.is_blocking(id) { "blocking " } else { "" };
            format!("send {id} {node} {readonly}{blocking}{replies} {}", quote(&bytes))
        }
        RouterOutput::Refresh { nodes } => {
            let nodes: Vec<String> = nodes.iter().map(ToString::to_string).collect();
            format!("refresh {}", nodes.join(" "))
        }
        RouterOutput::Done {
            request,
            reply: Ok(reply),
        } => format!("done {request} {reply}"),
        RouterOutput::Done {
            request,
            reply: Err(error),
        } => format!("failed {request} {}", error.code()),
        RouterOutput::Changed(changes) => format!("changed {}", changes.len()),
        RouterOutput::Reconnect { node } => format!("reconnect {node}"),
        RouterOutput::Close { id } => format!("close {id}"),
        other => panic!("no such output here: {other:?}"),
    }
}
