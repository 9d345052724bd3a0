//! `cargo xtask bench [SUITE] [--json]`: paired benchmarks of Quorate and its peers in Rust, Python, Node and C.
//!
//! Each program in `benches/` prints JSON lines with `suite`, `workload`, `language`, `peer`, `ours_ns`, `peer_ns` and
//! `ratio`. They are printed as a table, or as JSON with `--json`.

use std::time::Duration;

use serde_json::Value;

use pico_args::Arguments;

use super::consumer::{C_TOOLS, c_program};
use super::packages::{
    C_LIBRARY, COMMAND, COMMAND_PATH, PYTHON_TOOLS, Purpose, VISUALIZER, WHEEL, command, install, install_wheel,
    npm_tools, visualizer,
};
use super::{target, test};
use crate::args;
use crate::board::Progress;
use crate::cmd::cmd;
use crate::env::Tool;
use crate::plan;
use crate::step::{Language, Step};
use crate::table::Table;

/// The suites, each with the languages in which it has a baseline.
const SUITES: &[(&str, &[Language])] = &[
    (
        CLIENT,
        &[Language::Rust, Language::Python, Language::JavaScript, Language::C],
    ),
    ("cluster", &[Language::Rust, Language::Python, Language::JavaScript]),
    (DROP_INS, &[Language::Python, Language::JavaScript, Language::C]),
    ("etcd", &[Language::Python, Language::JavaScript]),
    // One program runs the clients of all languages.
    (FAILOVER, &[]),
    ("growth", &[Language::Python, Language::JavaScript]),
    // One program runs the web servers of all languages.
    (HANDLER, &[]),
    ("raft", &[Language::Rust]),
    ("raft-kv", &[Language::Python]),
    ("resharding", &[Language::Python]),
    ("resp", &[Language::Rust, Language::Python, Language::JavaScript]),
    ("revision", &[Language::Rust]),
    ("sentinel", &[Language::Rust]),
    (SERVER, &[]),
    // JavaScript runs the simulator as WebAssembly. Python runs the same native code as Rust.
    ("simulator", &[Language::Rust, Language::JavaScript]),
    ("slots", &[Language::Rust, Language::Python, Language::JavaScript]),
    // One program starts the processes of all languages.
    (STARTUP, &[]),
    ("testing", &[Language::Python]),
    ("visualizer", &[Language::JavaScript]),
];
/// The suites that need a server.
const CLIENT: &str = "client";
const DROP_INS: &str = "drop-ins";
const FAILOVER: &str = "failover";
const HANDLER: &str = "handler";
const SERVER: &str = "server";
const STARTUP: &str = "startup";
/// Runs a program beside real servers, each side on a core of its own.
const WITH_SERVERS: &str = "python3 benches/servers.py --pin";
const PYTHON_PEERS: &str = "benches/python/requirements.txt";
/// The suites that need neither the Rust benchmarks nor the workloads that those generate.
const WITHOUT_RUST: [&str; 7] = ["etcd", "growth", HANDLER, "raft-kv", "resharding", SERVER, STARTUP];
/// The timeout for all suites of one language.
const LIMIT: Duration = Duration::from_secs(2 * 60 * 60);
/// The columns of the table. Times are nanoseconds for one `unit` of work.
const FIELDS: [&str; 8] = [
    "suite", "workload", "language", "peer", "unit", "ours_ns", "peer_ns", "ratio",
];
/// Further columns, which only rows about memory have.
const MEMORY_FIELDS: [&str; 2] = ["megabytes", "memory_ratio"];

pub(crate) fn bench(mut args: Arguments) -> Result<bool, String> {
    let json = args.contains("--json");
    let suite = args.subcommand().map_err(|error| error.to_string())?;
    args::end(args)?;
    let known: Vec<&str> = SUITES.iter().map(|(name, _)| *name).collect();
    let suites = match suite.as_deref() {
        None => known,
        Some(suite) if known.contains(&suite) => vec![suite],
        Some(other) => return Err(format!("unknown suite {other:?}; expected one of {}", known.join(", "))),
    };

    let benches = benches(&suites);
    let names: Vec<&str> = benches.iter().map(|step| step.name).collect();
    let mut steps = test::installed(Purpose::Release);
    steps.extend(visualizer(Purpose::Release));
    steps.extend(command());
    steps.extend(benches);
    let steps = plan::select(steps, |step| names.contains(&step.name));
    let progress = if json { Progress::Stderr } else { Progress::Verbose };
    let outcome = plan::run(steps, progress);

    let mut rows = Vec::new();
    for name in names {
        rows.extend(parse(outcome.output(name).unwrap_or_default())?);
    }
    fill_native_times(&mut rows);
    if json {
        rows.iter().for_each(|row| println!("{row}"));
    } else {
        println!();
        table(&rows).print();
    }
    Ok(outcome.succeeded() && !rows.is_empty())
}

/// Returns the build steps and one benchmark step per language. The benchmarks run one at a time, after the builds.
fn benches(suites: &[&str]) -> Vec<Step> {
    let data = target("bench");
    let rust = "cargo run --quiet --release --package quorate-benches --";
    let wanted = |language| {
        let of = |(suite, languages): &(&'static str, &[Language])| {
            (suites.contains(suite) && languages.contains(&language)).then_some(*suite)
        };
        SUITES.iter().filter_map(of).collect::<Vec<_>>()
    };
    // Builds must finish before the first measurement.
    let (mut built, mut steps) = (Vec::new(), Vec::new());
    if !suites.iter().all(|suite| WITHOUT_RUST.contains(suite)) {
        built.push("rust benches");
        steps.push(
            Step::build(Language::Rust, "rust benches")
                .locking("target")
                .run(cmd("cargo build --release --package quorate-benches"))
                .run(cmd(format!("{rust} gen {data}"))),
        );
    }
    let (environment, has_failover) = (target("consumer/bench"), suites.contains(&FAILOVER));
    let python = format!("{environment}/bin/python");
    let (has_handler, has_startup) = (suites.contains(&HANDLER), suites.contains(&STARTUP));
    let needs_all_peers = has_failover || has_handler || has_startup;
    if needs_all_peers || suites.contains(&SERVER) || !wanted(Language::Python).is_empty() {
        built.push("wheel for benches");
        steps.extend([
            Step::build(Language::Python, "peers of python")
                .after(&[PYTHON_TOOLS])
                .stamp(format!("{environment}/.quorate-stamp"), &[PYTHON_PEERS])
                .run(cmd(format!("python3 -m venv --clear {environment}")))
                .run(install(&python, &format!("-r {PYTHON_PEERS}"))),
            Step::build(Language::Python, "wheel for benches")
                .after(&[WHEEL, "peers of python"])
                .run(install_wheel(&python, Purpose::Release)),
        ]);
    }
    built.extend(suites.contains(&SERVER).then_some(COMMAND));
    if needs_all_peers || !wanted(Language::JavaScript).is_empty() {
        built.extend([test::NODE_PACKAGE, "peers of node"]);
        steps.push(npm_tools("peers of node", "benches/js"));
    }
    let needs_browser = suites.contains(&"visualizer") || suites.contains(&"growth");
    if needs_browser {
        built.push(VISUALIZER);
    }
    let etcd_bench = format!("--quiet --release --manifest-path benches/etcd/Cargo.toml --target-dir {data}/etcd");
    if suites.contains(&"etcd") {
        built.push("tokio etcd benches");
        let build = Step::build(Language::Rust, "tokio etcd benches").needs(&[Tool::Protoc, Tool::Etcd, Tool::Python]);
        steps.push(build.run(cmd(format!("cargo build {etcd_bench}"))));
    }
    let needs_server = suites.contains(&CLIENT) || suites.contains(&DROP_INS);
    if needs_server {
        built.push("c benches");
        let c_benches = [
            (CLIENT, "benches/c/client.c -lhiredis"),
            (DROP_INS, "benches/c/drop_ins.c benches/c/hiredis.c -lhiredis"),
        ];
        let wanted = || c_benches.iter().filter(|(suite, _)| suites.contains(suite));
        let program = |suite: &str| target(&format!("bench/{suite}"));
        let build = Step::build(Language::C, "c benches")
            .needs(&C_TOOLS)
            .needs(&[Tool::Hiredis])
            .after(&[C_LIBRARY])
            .run(cmd("mkdir -p").arg(&data));
        let compile = |(suite, files): &(&str, &str)| c_program(files, &program(suite), Purpose::Release);
        steps.push(wanted().map(compile).fold(build, Step::run));
        let run = Step::build(Language::C, "c bench")
            .needs(&[Tool::Python, Tool::Redis])
            .after(&built)
            .serial();
        steps.push(
            wanted()
                .map(|(suite, _)| cmd(WITH_SERVERS).arg(program(suite)))
                .fold(run, Step::run),
        );
    }
    if has_failover {
        let rust_benches = target("release/quorate-benches");
        steps.push(
            Step::build(Language::Python, "failover bench")
                .needs(&[Tool::Redis])
                .after(&built)
                .serial()
                .within(LIMIT)
                .run(cmd(format!("{python} benches/failover/run.py {rust_benches}"))),
        );
    }
    if has_handler {
        steps.push(
            Step::build(Language::Python, "handler bench")
                .needs(&[Tool::Node, Tool::Redis, Tool::Wrk])
                .after(&built)
                .serial()
                .run(cmd(format!("{python} benches/handler/run.py"))),
        );
    }
    if has_startup {
        steps.push(
            Step::build(Language::Python, "startup bench")
                .needs(&[Tool::Node, Tool::Redis])
                .after(&built)
                .serial()
                .run(cmd(format!("{python} benches/startup/run.py"))),
        );
    }
    if suites.contains(&"etcd") {
        let step = Step::build(Language::Rust, "tokio etcd bench").after(&built).serial();
        steps.push(step.run(cmd(format!("cargo run {etcd_bench}"))));
    }
    if suites.contains(&SERVER) {
        steps.push(
            Step::build(Language::Rust, "server bench")
                .needs(&[Tool::Etcd])
                .after(&built)
                .serial()
                .run(cmd(format!("{python} benches/server/run.py {COMMAND_PATH}"))),
        );
    }
    let python = format!("{python} benches/python/bench.py");
    let with_data = format!("--data {data}");
    for (language, name, program, rest) in [
        (Language::Rust, "rust bench", rust, "--json"),
        (Language::Python, "python bench", &python, &with_data),
        (
            Language::JavaScript,
            "node bench",
            "node benches/js/bench.mjs",
            &with_data,
        ),
    ] {
        let step = Step::build(language, name).after(&built).serial();
        let suites = wanted(language);
        let step = match needs_browser && language == Language::JavaScript {
            true => step.needs(&[Tool::Chromium]),
            false => step,
        };
        if !suites.is_empty() {
            // Keep glibc from returning memory to the system, which can take longer than the measured work.
            let kept = "glibc.malloc.trim_threshold=1000000000000:glibc.malloc.mmap_threshold=1000000000000";
            let line = |suite: &&str| match *suite {
                // Clients run with the allocator as users have it.
                CLIENT => cmd(format!("{WITH_SERVERS} {program} {suite} {rest}")),
                DROP_INS => cmd(format!("{WITH_SERVERS} {program} {suite} {rest}")).env("GLIBC_TUNABLES", kept),
                _ => cmd(format!("{program} {suite} {rest}")).env("GLIBC_TUNABLES", kept),
            };
            let step = if suites.contains(&"etcd") {
                step.needs(&[Tool::Etcd])
            } else {
                step
            };
            let step = if needs_server {
                step.needs(&[Tool::Python, Tool::Redis])
            } else {
                step
            };
            steps.push(suites.iter().map(line).fold(step.within(LIMIT), Step::run));
        }
    }
    steps
}

/// Parses the JSON lines in a program's output.
fn parse(output: &str) -> Result<Vec<Value>, String> {
    let lines = output.lines().filter(|line| line.starts_with('{'));
    lines
        .map(|line| serde_json::from_str(line).map_err(|error| format!("{error} in {line}")))
        .collect()
}

/// Fills in the baseline of WebAssembly rows whose peer is `native`, from the Rust row of the same workload.
fn fill_native_times(rows: &mut [Value]) {
    let natives: Vec<Value> = rows.iter().filter(|row| row["language"] == "rust").cloned().collect();
    for row in rows.iter_mut().filter(|row| row["peer"] == "native") {
        let same = |native: &&Value| ["suite", "workload"].iter().all(|field| native[field] == row[field]);
        let times = natives.iter().find(same).map(|native| native["ours_ns"].clone());
        if let (Some(ours), Some(native)) = (row["ours_ns"].as_f64(), times.as_ref().and_then(Value::as_f64)) {
            row["peer_ns"] = native.into();
            row["ratio"] = ((ours / native * 1e4).round() / 1e4).into();
        }
    }
}

fn table(rows: &[Value]) -> Table {
    let is_used = |field: &&str| rows.iter().any(|row| row.get(field).is_some());
    let fields: Vec<&str> = FIELDS
        .into_iter()
        .chain(MEMORY_FIELDS.into_iter().filter(is_used))
        .collect();
    let mut table = Table::new(&fields);
    for row in rows {
        let cell = |field: &&str| match row.get(field) {
            Some(Value::String(text)) => text.clone(),
            Some(Value::Number(number)) => number.as_f64().map_or("-".into(), significant),
            _ => "-".into(),
        };
        table.row(fields.iter().map(cell).collect());
    }
    table
}

/// Formats a number with about three significant digits, the precision of a benchmark.
fn significant(number: f64) -> String {
    let magnitude = number.abs();
    let decimals = match magnitude {
        0.0 => 0,
        ..0.1 => 3,
        ..10.0 => 2,
        ..100.0 => 1,
        _ => 0,
    };
    format!("{number:.decimals$}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_have_three_significant_digits() {
        let texts = [0.0559, 2.746, 50.687, 1195.4, 0.0].map(significant);
        assert_eq!(texts, ["0.056", "2.75", "50.7", "1195", "0"]);
    }

    #[test]
    fn a_json_result_line_becomes_a_table_row() {
        let line = r#"{"suite":"slots","workload":"8 B","language":"rust","peer":"crc 3.4","ours_ns":2.8,"peer_ns":50.7,"ratio":0.055,"unit":"key"}"#;
        let text = parse(line).map(|rows| table(&rows).text());
        let row = text.as_deref().ok().and_then(|text| text.lines().last());
        assert_eq!(
            row,
            Some("  slots  8 B       rust      crc 3.4  key      2.80     50.7  0.055")
        );
        assert!(parse("{ not JSON").is_err());
    }

    #[test]
    fn known_native_times_are_filled_in() {
        let output = r#"
            {"suite":"s","workload":"w","language":"rust","peer":"limit","ours_ns":2.0,"peer_ns":1.0,"ratio":2.0}
            {"suite":"s","workload":"w","language":"javascript","peer":"native","ours_ns":3.0,"peer_ns":null,"ratio":null}
            {"suite":"s","workload":"other","language":"javascript","peer":"native","ours_ns":3.0,"peer_ns":null,"ratio":null}
        "#;
        let output: String = output.lines().map(|line| format!("{}\n", line.trim())).collect();
        let mut rows = parse(&output).expect("lines of JSON");
        fill_native_times(&mut rows);
        let ratios: Vec<Option<f64>> = rows.iter().map(|row| row["ratio"].as_f64()).collect();
        assert_eq!(ratios, [Some(2.0), Some(1.5), None]);
    }
}
