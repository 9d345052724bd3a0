//! `cargo xtask test --quick`: the rules and the corpus in four languages, on the demo's unoptimized packages.

use super::packages::{C_LIBRARY, PYTHON_TOOLS, Purpose, WHEEL, install, install_wheel, packages};
use super::target;
use super::test::{NODE_PACKAGE, PYTEST, REQUIREMENTS, node_package};
use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::plan;
use crate::report::Count;
use crate::step::{Language, Step};

const PURPOSE: Purpose = Purpose::Demo;

/// The tests of `tests/core` that run many random cases or large inputs, and are slow without optimization.
const SLOW_RUST: &str = "client_cluster_scan:: client_direct_sends:: client_random:: deep:: differential:: limits:: \
    linear:: properties:: raft_fuzz:: revision_model:: revision_pages:: slots:: loses_its_last_slot \
    a_snapshot_may_overtake_entries a_cache_ends_up a_response_of_any_size";
const SLOW_PYTHON: &str = "python/test_sim.py::test_views_";
/// The files of `tests/python` and `tests/js` that run the corpus or drive a machine.
const PYTHON_FILES: &str = "client cluster_router corpus corpus_routing discovery raft replication revision \
    saved_states sentinel sim stored";
const NODE_FILES: &str = "client corpus raft replication revision saved-states sentinel sim";

pub(super) fn steps() -> Vec<Step> {
    let mut steps = packages(PURPOSE);
    steps.push(node_package(PURPOSE));
    steps.extend(python());
    steps.extend([rust(), node(), c()]);
    plan::select(steps, |step| step.count != Count::Nothing)
}

fn rust() -> Step {
    let test = |name| {
        PURPOSE
            .cargo(&format!(
                "test -p quorate-tests -p quorate-simulator-tests --test {name}"
            ))
            .arg("--")
    };
    let skips = SLOW_RUST.split(' ').map(|name| format!("--skip={name}"));
    Step::new(Language::Rust, "rust tests", Count::Cargo)
        .locking(PURPOSE.resource())
        .run(skips.fold(test("core"), Cmd::arg))
        .run(test("worlds").arg("scenarios::"))
}

fn python() -> [Step; 2] {
    let folder = target("consumer/quick");
    let python = format!("{folder}/bin/python");
    let files = PYTHON_FILES
        .split(' ')
        .map(|name| format!("tests/python/test_{name}.py"));
    [
        Step::build(Language::Python, PYTEST)
            .after(&[PYTHON_TOOLS])
            .stamp(format!("{folder}/.quorate-stamp"), &[REQUIREMENTS])
            .run(cmd("python3 -m venv --clear --without-pip").arg(&folder))
            .run(install(&python, &format!("-c {REQUIREMENTS} pytest"))),
        Step::new(Language::Python, "python tests", Count::Pytest)
            .after(&[PYTEST, WHEEL])
            .run(install_wheel(&python, PURPOSE))
            .run(files.fold(
                cmd(&python).words("-m pytest -q -rs --deselect").arg(SLOW_PYTHON),
                Cmd::arg,
            )),
    ]
}

fn node() -> Step {
    let files = NODE_FILES.split(' ').map(|name| format!("tests/js/{name}.test.mjs"));
    Step::new(Language::JavaScript, "node tests", Count::Node)
        .after(&[NODE_PACKAGE])
        .run(PURPOSE.with_dist_env(files.fold(cmd("node --test --test-reporter=spec"), Cmd::arg)))
}

fn c() -> Step {
    Step::new(Language::C, "c tests", Count::Lines)
        .needs(&[Tool::Cc])
        .after(&[C_LIBRARY])
        .run(
            cmd("bash tests/c/run.sh")
                .arg(PURPOSE.c_prefix())
                .arg(target("consumer/c-quick"))
                .arg("--quick"),
        )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quick_tests_cover_four_languages_and_need_no_other_tool() {
        let steps = steps();
        let tests = steps.iter().filter(|step| step.count != Count::Nothing);
        assert_eq!(
            std::collections::BTreeSet::from_iter(tests.map(|step| step.language)),
            Language::ALL.into()
        );
        for step in steps {
            let is_basic = |tool| [Tool::Wasm, Tool::Python, Tool::Node, Tool::Cc].contains(tool);
            assert!(step.needs.iter().chain(&step.uses).all(is_basic), "{}", step.name);
        }
    }
}
