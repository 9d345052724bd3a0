//! The client's torture test in `tests/torture`: a short run in `cargo xtask test`, one on Redis 6 in
//! `cargo xtask interop`, and a long one in `cargo xtask soak client`.

use super::consumer::C_TOOLS;
use super::packages::{C_LIBRARY, Purpose};
use super::target;
use super::test::{NODE_PACKAGE, PYTHON_WHEEL, conda_servers, installed, pytest, test_build, tested_python};
use crate::board::Progress;
use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::plan;
use crate::report::Count;
use crate::step::{Language, Step};

const WORKERS: &str = "torture workers";
/// Its scripts word their errors differently.
const REDIS_6: &str = "target/servers/redis-6";
const REDIS_6_STEP: &str = "Redis 6";

pub(crate) fn steps() -> Vec<Step> {
    vec![
        workers(),
        conda_servers(
            REDIS_6_STEP,
            "target/servers/.redis-6-stamp",
            &[(REDIS_6, "redis-server=6.2.6")],
        )
        .interop(),
        Step::new(Language::Python, "torture checker", Count::Pytest)
            .after(&[PYTHON_WHEEL])
            .run(pytest("tests/torture")),
        Step::new(Language::Python, "client torture", Count::Lines)
            .after(&[WORKERS])
            .live()
            .run(runner("--workload mixed --minutes 0.75"))
            .run(runner(
                "--workload single-ways --minutes 1 --topology managed --topology cluster",
            )),
        Step::new(Language::Python, "client torture, Redis 6", Count::Lines)
            .after(&[WORKERS, REDIS_6_STEP])
            .finding_server_in(REDIS_6)
            .serial()
            .interop()
            .run(runner("--workload single-ways --minutes 5")),
    ]
}

/// Builds the packages, and runs the test with these arguments. Returns whether it passed.
pub(crate) fn soak(arguments: Vec<String>) -> Result<bool, String> {
    let mut steps = installed(Purpose::Trial);
    steps.push(workers());
    if !plan::run(plan::select(steps, |step| step.name == WORKERS), Progress::Brief).succeeded() {
        return Ok(false);
    }
    let line = arguments.into_iter().fold(runner(""), Cmd::arg);
    println!("$ {line}");
    let status = line.command().status();
    Ok(status
        .map_err(|error| format!("cannot start Python: {error}"))?
        .success())
}

/// Builds the tokio worker, and depends on everything else that the runner needs. The runner compiles the C workers.
fn workers() -> Step {
    Step::build(Language::Rust, WORKERS)
        .needs(&C_TOOLS)
        .needs(&[Tool::Libuv, Tool::OpenSsl, Tool::Node, Tool::Redis])
        .after(&[PYTHON_WHEEL, NODE_PACKAGE, C_LIBRARY])
        .locking("target")
        .run(test_build("build --test live --bin torture-tokio"))
}

fn runner(options: &str) -> Cmd {
    let (prefix, built) = (Purpose::Trial.c_prefix(), Purpose::Trial.built());
    cmd(format!(
        "{} tests/torture/run.py --out {} --c-prefix {prefix} --tokio-worker {built}/torture-tokio {options}",
        tested_python(),
        target("torture")
    ))
}
