//! `cargo xtask test` and `interop`. Each step below tests a built artifact as its consumer would.

use std::time::Duration;

use pico_args::Arguments;

use super::consumer::{self, C_TOOLS};
use super::packages::{
    BUILD, C_LIBRARY, COMMAND, COMMAND_PATH, LAB, NPM_PACKAGE, NPM_TOOLS, PYTHON_TOOLS, Purpose, VISUALIZER,
    VISUALIZER_TOOLS, WHEEL, absolute, build_folder, conda_install, install, install_wheel, packages, visualizer,
};
use super::{VERSION, clients, demo, failover, r#gen, lint, manual, quick, site, target, torture};
use crate::args;
use crate::board::Progress;
use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::plan;
use crate::report::Count;
use crate::step::{Language, Step};

pub(crate) fn test(mut args: Arguments) -> Result<bool, String> {
    let only = args::choice(&mut args, "--only", &["rust", "python", "js", "c", "live"])?;
    let is_quick = args.contains("--quick");
    if is_quick && only.as_deref() == Some("live") {
        return Err("the quick tests use no servers: leave out --quick or --only live".into());
    }
    let steps = if is_quick { quick::steps() } else { steps() };
    let names: Vec<&str> = steps.iter().map(|step| step.name).collect();
    let named: Vec<String> =
        std::iter::from_fn(|| args::choice(&mut args, "--step", &names).transpose()).collect::<Result<_, _>>()?;
    let progress = args::progress(&mut args);
    args::end(args)?;
    let language = match only.as_deref() {
        Some("rust") => Some(Language::Rust),
        Some("python") => Some(Language::Python),
        Some("js") => Some(Language::JavaScript),
        Some("c") => Some(Language::C),
        _ => None,
    };
    let steps = plan::select(steps, |step| match language {
        _ if !named.is_empty() => named.iter().any(|name| name == step.name),
        _ if step.is_interop => false,
        Some(language) => step.language == language,
        None => only.is_none() || step.live,
    });
    match (is_quick, only.is_none() && named.is_empty()) {
        (true, true) => plan::announce("Running the quick tests", "about 5 minutes", &steps),
        (false, true) => plan::announce("Running all tests", "about 60 minutes", &steps),
        (_, false) => {}
    }
    Ok(run(steps, progress))
}

/// `cargo xtask interop`: the tests that would make `test` too long, or an outside suite.
pub(crate) fn interop(args: Arguments) -> Result<bool, String> {
    let steps = match &args::rest(args)?[..] {
        [] => interop_steps(),
        [suite, source] if suite == "sentinel" => sentinel_suite(source),
        [suite, source] if suite == "redis-py" => redis_py_suite(source),
        _ => {
            return Err("interop takes no arguments, `sentinel PATH` or `redis-py PATH`; PATH is a source tree".into());
        }
    };
    Ok(run(steps, Progress::Verbose))
}

fn interop_steps() -> Vec<Step> {
    let is_wanted = |step: &Step| step.is_interop || step.is_sampled;
    let in_full = |step: Step| match is_wanted(&step) {
        true => step.env("QUORATE_FULL", "1"),
        false => step,
    };
    plan::select(steps().into_iter().map(in_full).collect(), is_wanted)
}

fn sentinel_suite(source: &str) -> Vec<Step> {
    const EXAMPLE: &str = "sentinel example";
    let program = format!("{}/sentinel-node", Purpose::Trial.built());
    vec![
        Step::build(Language::Rust, EXAMPLE).run(Purpose::Trial.cargo("build --bins -p quorate-sentinel-example")),
        Step::new(Language::Rust, "sentinel suite", Count::Lines)
            .after(&[EXAMPLE])
            .needs(&[Tool::Python, Tool::Redis])
            .within(Duration::from_secs(60 * 60))
            .run(
                cmd("python3 tests/upstream-suites/sentinel_suite.py")
                    .arg(source)
                    .arg(program),
            ),
    ]
}

fn redis_py_suite(source: &str) -> Vec<Step> {
    const SUITE: &str = "redis-py suite";
    let command = cmd(format!("{} tests/upstream-suites/redis_py_suite.py", tested_python())).arg(source);
    let suite = Step::new(Language::Python, SUITE, Count::Lines).after(&[PYTHON_WHEEL]);
    let mut steps = steps();
    steps.push(
        suite
            .needs(&[Tool::Python, Tool::Redis])
            .summary(str::to_owned)
            .run(command),
    );
    plan::select(steps, |step| step.name == SUITE)
}

/// Returns whether no test failed.
fn run(steps: Vec<Step>, progress: Progress) -> bool {
    let outcome = plan::run(steps, progress);
    outcome.print();
    // Skips do not fail the run. With CI=true, they have already been counted as failures.
    outcome.total().failed == 0
}

/// The pinned versions of the Python tests' tools and peer libraries, and the step that installs them.
pub(crate) const REQUIREMENTS: &str = "bindings-python/requirements-dev.txt";
pub(crate) const PYTEST: &str = "pytest";
/// The step that installs the wheel in the virtual environment with pytest and the peer libraries.
pub(crate) const PYTHON_WHEEL: &str = "wheel beside pytest";
/// The step that installs the npm package for the JavaScript tests.
pub(crate) const NODE_PACKAGE: &str = "npm package beside the tests";

/// Returns the interpreter of the virtual environment of [`PYTHON_WHEEL`].
pub(crate) fn tested_python() -> String {
    target("consumer/pytest/bin/python")
}

pub(crate) fn pytest(words: &str) -> Cmd {
    cmd(format!("{} -m pytest -q -rs {words}", tested_python()))
}

/// Returns all steps in order of priority. Build steps come first, because others depend on them.
fn steps() -> Vec<Step> {
    let purpose = Purpose::Trial;
    let mut steps = packages(purpose);
    steps.extend(visualizer(purpose));
    steps.extend(demo::checks());
    steps.extend(site::book_checks());
    steps.extend(rust());
    steps.extend(package_tests(purpose));
    steps.extend(r#gen::checks());
    steps.extend(python_sources());
    steps.extend(lint::steps());
    steps.extend(on_recent_servers(purpose));
    steps.extend(on_etcd_3_5());
    steps.extend(torture::steps());
    steps.extend(failover::steps());
    steps.extend(clients::steps());
    steps.push(
        Step::new(Language::Python, "installs from a clone", Count::Pytest)
            .interop()
            .needs(&[Tool::Chromium, Tool::Redis])
            .after(&[PYTEST, VISUALIZER_TOOLS])
            .within(Duration::from_secs(2 * 60 * 60))
            .run(pytest("tests/install/test_clone.py")),
    );
    steps.sort_by_key(|step| !matches!(step.count, Count::Nothing));
    steps
}

/// Returns the steps that build the packages and install them for the tests.
pub(crate) fn installed(purpose: Purpose) -> Vec<Step> {
    let mut steps = packages(purpose);
    steps.extend(install_for_tests(purpose));
    steps
}

pub(crate) fn install_for_tests(purpose: Purpose) -> Vec<Step> {
    let tools = target("consumer/pytest");
    let python = tested_python();
    vec![
        // The test tools are kept between runs. The wheel is reinstalled each time.
        Step::build(Language::Python, PYTEST)
            .after(&[PYTHON_TOOLS])
            .stamp(format!("{tools}/.quorate-stamp"), &[REQUIREMENTS])
            .run(cmd(format!("python3 -m venv --clear {tools}")))
            .run(install(&python, &format!("-r {REQUIREMENTS}"))),
        Step::build(Language::Python, PYTHON_WHEEL)
            .after(&[WHEEL, PYTEST])
            .run(install_wheel(&python, purpose)),
        node_package(purpose).after(&[NPM_TOOLS]),
    ]
}

/// `tests` is an npm project, so files below it import the packed package by name.
pub(super) fn node_package(purpose: Purpose) -> Step {
    Step::build(Language::JavaScript, NODE_PACKAGE)
        .after(&[NPM_PACKAGE])
        .stamp("tests/node_modules/.quorate-stamp", &[&purpose.tarball()])
        .run(cmd("rm -rf tests/node_modules"))
        .run(
            cmd("npm install --prefix tests --no-save --no-package-lock --offline --no-audit --no-fund")
                .arg(purpose.tarball()),
        )
}

/// Returns the steps that test the packages. They need the steps of [`packages`] in the plan.
pub(crate) fn package_tests(purpose: Purpose) -> Vec<Step> {
    let mut steps = install_for_tests(purpose);
    steps.extend(python(purpose));
    steps.extend(javascript(purpose));
    steps.extend(c(purpose));
    if purpose == Purpose::Release {
        steps.extend(rules(purpose));
        steps.push(
            Step::new(Language::Python, "command tests", Count::Pytest)
                .after(&[COMMAND, PYTHON_WHEEL])
                .run(pytest("tests/python/test_command.py").env("QUORATE_COMMAND", absolute(COMMAND_PATH))),
        );
    }
    steps.extend([consumer::python(purpose), manual::examples(purpose)]);
    steps
}

/// Returns a step for each release artifact, which checks that it lacks `broken-rules`. The lab is the positive
/// control.
fn rules(purpose: Purpose) -> Vec<Step> {
    let inspect = |language, name, package, files: String| {
        Step::new(language, name, Count::Lines)
            .needs(&[Tool::Python])
            .after(&[package])
            .run(cmd("sh -c").arg(format!("python3 tests/packaging/shipped.py {files}")))
    };
    let dist = purpose.dist();
    vec![
        inspect(
            Language::JavaScript,
            "the npm package keeps all rules",
            NPM_PACKAGE,
            format!("{dist}/quorate-{VERSION}.tgz"),
        ),
        inspect(
            Language::JavaScript,
            "the lab can break rules",
            LAB,
            format!("--lab {dist}/lab/sim_bg.wasm"),
        ),
        inspect(
            Language::Python,
            "the wheel keeps all rules",
            WHEEL,
            format!("{dist}/quorate-{VERSION}-*.whl"),
        ),
        inspect(
            Language::Rust,
            "the command keeps all rules",
            COMMAND,
            COMMAND_PATH.into(),
        ),
        inspect(
            Language::C,
            "the C library keeps all rules",
            C_LIBRARY,
            format!("{dist}/c/lib/libquorate.so.{VERSION} {dist}/c/lib/libquorate.a"),
        ),
    ]
}

/// The crates whose tests need only a compiler.
const PACKAGES: &str = "-p quorate-cluster-node-example -p quorate-conformance -p quorate-example -p quorate-http2 -p quorate-live -p quorate-raft-example -p quorate-raft-progress -p quorate-sentinel-example -p quorate-mixed -p quorate-simulator -p quorate-simulator-tests -p quorate-soak -p quorate-tests -p quorate-tokio -p quorate-trace";

/// Returns a cargo command for [`PACKAGES`]. Selecting them all gives their dependencies one set of features, so that
/// each is compiled once. The command must include a test target, because the tests' dependencies add features.
pub(super) fn test_build(words: &str) -> Cmd {
    Purpose::Trial.cargo(&format!("{words} {PACKAGES}"))
}

/// Returns the steps that run the libraries' unit tests, and the core's own examples and tests. Unit tests need a
/// second build of their library, so it is unoptimized.
fn unit_tests() -> [Step; 2] {
    let test = |package| {
        cmd(format!(
            "cargo test -p {package} --config profile.dev.package.{package}.opt-level=0"
        ))
    };
    // The feature `codec` is in no other build. It gets its own target folder, so that it blocks no other cargo.
    let core = |words| test("quorate").arg("--target-dir").arg(target("unit")).words(words);
    [
        Step::new(Language::Rust, "core unit tests", Count::Cargo)
            .locking("target/unit")
            .run(core("--lib --all-features"))
            .run(core("--doc --no-default-features --features codec resp::codec")),
        Step::new(Language::Rust, "rust unit tests", Count::Cargo)
            .locking("target")
            .run(cmd(
                "cargo test --doc -p quorate -p quorate-whole --features broken-rules core/src",
            ))
            .run(cmd(
                "cargo test --test * -p quorate -p quorate-whole --features broken-rules",
            ))
            // With its default features, `quorate-whole` would need one more build of the simulator.
            .run(
                test("quorate-simulator")
                    .words("--lib -p quorate-whole --no-default-features --features broken-rules,lua,serde"),
            )
            .run(Purpose::Trial.cargo("test --lib -p quorate-c")),
    ]
}

/// Returns a cargo command that only checks. It has its own target folder, so that it does not block builds.
fn check(command: &str, words: &str) -> Cmd {
    let folder = target("check");
    cmd(format!("cargo {command} --target-dir {folder} {words}"))
}

fn rust() -> Vec<Step> {
    let bare = format!("{}/wasm32-unknown-unknown/demo/quorate_bare.wasm", build_folder());
    let [core_unit_tests, other_unit_tests] = unit_tests();
    vec![
        Step::new(Language::Rust, "rustfmt", Count::One)
            .needs(&[Tool::Rustfmt])
            .run(cmd("cargo fmt --all --check")),
        // First, because they use one core: at the end of a run, the other would be idle.
        core_unit_tests,
        other_unit_tests,
        Step::new(Language::Rust, "rust tests", Count::Cargo)
            .locking("target")
            .sampled()
            .run(test_build("test --no-fail-fast")),
        Step::new(Language::Rust, "clippy", Count::One)
            .needs(&[Tool::Clippy])
            .locking("target/check")
            .run(check(
                "clippy",
                "--workspace --all-targets --all-features -- -D warnings",
            ))
            // `--all-targets` leaves out a target with `test = false`.
            .run(check("clippy", "--workspace --test live --all-features -- -D warnings")),
        features(),
        Step::new(Language::Rust, "one build of the core", Count::One)
            .needs(&[Tool::Python])
            .run(
                [PACKAGES, "-p quorate-c"]
                    .into_iter()
                    .fold(cmd("python3 tests/packaging/shared_build.py"), Cmd::arg),
            ),
        Step::new(Language::Rust, "rustdoc", Count::One)
            .locking("target/check")
            .run(
                check("doc", "--no-deps --all-features -p quorate -p quorate-trace").env("RUSTDOCFLAGS", "-D warnings"),
            ),
        Step::build(Language::Rust, "rust live tests")
            .locking("target")
            .run(test_build(
                "build --test live --bin raft-node --bin sentinel-node --bin cluster-node",
            ))
            .run(live("--no-run")),
        Step::new(Language::Rust, "rust live", Count::Cargo)
            .after(&["rust live tests"])
            .live()
            .uses(&[Tool::Etcd])
            .run(live("--no-fail-fast")),
        Step::new(Language::Rust, "core without a host", Count::One)
            .needs(&[Tool::Wasm, Tool::Node])
            .locking(BUILD)
            .run(
                cmd("cargo build --profile demo --package quorate-bare --target wasm32-unknown-unknown --target-dir")
                    .arg(build_folder()),
            )
            .run(cmd("node tests/packaging/no-imports.mjs").arg(bare)),
    ]
}

/// Returns the command for the core's tests against real servers, which also start the example programs.
fn live(flag: &str) -> Cmd {
    test_build(&format!("test --test live {flag}"))
        .env("QUORATE_EXAMPLES", absolute(&Purpose::Trial.built()))
        .env("QUORATE_COUNTS_SKIPS", "1")
}

/// Returns the step that checks that each core module, and the C library's `resp` feature, builds alone without
/// warnings.
fn features() -> Step {
    let step = Step::new(Language::Rust, "each module alone", Count::One)
        .needs(&[Tool::Clippy])
        .locking("target/check");
    let modules = [
        "resp",
        "client",
        "cluster",
        "sentinel",
        "replication",
        "raft",
        "revision",
    ];
    let parts = modules
        .map(|module| ("quorate", module))
        .into_iter()
        .chain([("quorate-c", "resp")]);
    // Also check the default features, which most users get.
    let defaults = ["quorate", "quorate-tokio --package quorate-simulator"];
    let step = defaults.into_iter().fold(step, |step, packages| {
        step.run(check("clippy", &format!("--quiet --package {packages} -- -D warnings")))
    });
    parts.fold(step, |step, (package, module)| {
        let words = format!("--quiet --package {package} --no-default-features --features {module} -- -D warnings");
        step.run(check("clippy", &words))
    })
}

/// Recent servers from conda-forge. Each folder contains a `redis-server`.
const REDIS_8: &str = "target/servers/redis-8";
const VALKEY_9: &str = "target/servers/valkey-9";
const SERVERS: &str = "servers";

fn servers() -> Step {
    let packages = [(REDIS_8, "redis-server=8.8.0"), (VALKEY_9, "valkey-server=9.1.0")];
    conda_servers(SERVERS, "target/servers/.quorate-stamp", &packages)
}

/// Returns a step that installs each of conda-forge's packages in its folder.
pub(super) fn conda_servers(name: &'static str, stamp: &str, packages: &[(&str, &str)]) -> Step {
    let install = |step: Step, (folder, package): &(&str, &str)| {
        step.run(cmd(format!("rm -rf {folder}")))
            .run(conda_install(package, &format!("{folder}/package")))
            .run(cmd(format!("ln -s package/bin/redis-server {folder}/redis-server")))
    };
    let step = Step::build(Language::Rust, name)
        .needs(&[Tool::Micromamba])
        .stamp(stamp, &[]);
    packages.iter().fold(step, install)
}

/// Returns a step that unpacks packages in `folder`. The first word of `packages` is their Debian release.
pub(super) fn debian_packages(name: &'static str, folder: &str, packages: &str) -> Step {
    const SCRIPT: &str = "xtask/debian-packages.sh";
    Step::build(Language::Python, name)
        .needs(&[Tool::Debian])
        .stamp(format!("{folder}/.quorate-stamp"), &[SCRIPT])
        .run(cmd(format!("rm -rf {folder}")))
        .run(cmd(format!("bash {SCRIPT} {folder} {packages}")))
}

/// Skips the core's live tests that do not use Redis.
const SKIP_NON_REDIS: &str = "--skip raft:: --skip revision:: --skip revision_tokio::";

/// Returns the live tests against recent Redis and Valkey. Those of Python and Node are slow, and belong to `interop`.
fn on_recent_servers(purpose: Purpose) -> Vec<Step> {
    let rust = |name, folder| {
        let step = Step::new(Language::Rust, name, Count::Cargo).after(&[SERVERS, "rust live tests"]);
        let words = ["--no-fail-fast", "--"].into_iter().chain(SKIP_NON_REDIS.split(' '));
        step.live_on(folder).run(words.fold(live(""), Cmd::arg))
    };
    let prefix = purpose.c_prefix();
    let c = |name, folder| {
        let step = Step::new(Language::C, name, Count::Lines).after(&[SERVERS, C_LIBRARY]);
        let step = step.needs(&C_TOOLS).uses(&[Tool::Libuv, Tool::OpenSsl]).live_on(folder);
        step.run(cmd(format!("bash tests/live/c/run.sh {prefix} {folder}/c")))
    };
    let python = |name, folder| {
        let step = Step::new(Language::Python, name, Count::Pytest)
            .after(&[SERVERS, PYTHON_WHEEL, NODE_PACKAGE, C_LIBRARY])
            .live_on(folder);
        let tests = pytest(&format!("tests/live/python --ignore {INTERRUPTS}"));
        let tests = tests.arg("-k").arg("not etcd and not revision and not raft");
        step.interop().run(Purpose::Trial.with_dist_env(tests))
    };
    let interrupts = |name, folder| interrupts(name).after(&[SERVERS]).finding_server_in(folder).interop();
    let plans = |name| {
        let step = Step::new(Language::Python, name, Count::Pytest).after(&[SERVERS, PYTHON_WHEEL]);
        let step = step.within(Duration::from_secs(80 * 60));
        step.interop().run(pytest("tests/redis-cli"))
    };
    let node = |name, folder| {
        let step = Step::new(Language::JavaScript, name, Count::Node).after(&[SERVERS, NODE_PACKAGE]);
        step.live_on(folder)
            .interop()
            .run(cmd("node tests/js/run.mjs live/js").env("QUORATE_ONLY_REDIS", "1"))
    };
    vec![
        servers(),
        plans("plans beside redis-cli").live(),
        plans("plans beside redis-cli, Redis 8").live_on(REDIS_8),
        plans("plans beside redis-cli, Valkey 9").live_on(VALKEY_9),
        rust("rust live, Redis 8", REDIS_8),
        rust("rust live, Valkey 9", VALKEY_9),
        c("c live, Redis 8", REDIS_8),
        c("c live, Valkey 9", VALKEY_9),
        python("python live, Redis 8", REDIS_8),
        python("python live, Valkey 9", VALKEY_9),
        interrupts("python interrupts, Redis 8", REDIS_8),
        interrupts("python interrupts, Valkey 9", VALKEY_9),
        node("node live, Redis 8", REDIS_8),
        node("node live, Valkey 9", VALKEY_9),
    ]
}

/// The step that downloads etcd 3.5 to `target/etcd-3.5`.
pub(crate) const ETCD_3_5: &str = "etcd 3.5";

/// Returns the live tests against etcd 3.5.
fn on_etcd_3_5() -> Vec<Step> {
    const FOLDER: &str = "target/etcd-3.5";
    let step = |language, name, count, after| {
        Step::new(language, name, count)
            .after(&[ETCD_3_5, after])
            .live_on(FOLDER)
    };
    vec![
        debian_packages(ETCD_3_5, FOLDER, "trixie etcd-server etcd-client")
            .run(cmd(format!("ln -s usr/bin/etcd usr/bin/etcdctl {FOLDER}")))
            .run(cmd("sh -c").arg(format!("{FOLDER}/etcd --version | grep -F 'Version: 3.5.'"))),
        step(Language::Rust, "rust live, etcd 3.5", Count::Cargo, "rust live tests").run(live("revision::")),
        step(Language::Python, "python live, etcd 3.5", Count::Pytest, PYTHON_WHEEL)
            .interop()
            .run(pytest("tests/live/python -k").arg("etcd or revision")),
        step(Language::JavaScript, "node live, etcd 3.5", Count::Node, NODE_PACKAGE).interop().run(cmd(
            "node --test --test-reporter=spec tests/live/js/client-etcd.test.mjs tests/live/js/etcd-deployments.test.mjs tests/live/js/etcd-grpc.test.mjs tests/live/js/revision.test.mjs",
        )),
    ]
}

const INTERRUPTS: &str = "tests/live/python/test_blocking_interrupts.py";

/// Returns a step for the tests that interrupt each bytecode.
fn interrupts(name: &'static str) -> Step {
    Step::new(Language::Python, name, Count::Pytest)
        .after(&[PYTHON_WHEEL])
        .live()
        .run(pytest(INTERRUPTS))
}

fn python(purpose: Purpose) -> Vec<Step> {
    const LISTENERS: &str = "tests/python/test_listeners.py";
    const LEAKS: &str = "tests/python/test_leaks.py";
    let (python, workers) = (tested_python(), plan::cores().min(8));
    let step = |name, count| Step::new(Language::Python, name, count).after(&[PYTHON_WHEEL]);
    vec![
        step("python tests", Count::Pytest).sampled().serial().run(pytest(&format!(
            "-n {workers} --dist worksteal tests/python --ignore {LEAKS} --ignore {LISTENERS}"
        ))),
        // These count the whole process's memory. In a worker, another thread fills the queue of tests at any time.
        step("python leaks", Count::Pytest).run(pytest(LEAKS)),
        step("listeners", Count::Pytest).after(&[NODE_PACKAGE]).serial().run(pytest(LISTENERS)),
        step("python live", Count::Pytest)
            .sampled()
            .after(&[NODE_PACKAGE, C_LIBRARY])
            .live()
            .uses(&[Tool::Etcd, Tool::Twemproxy])
            .run(purpose.with_dist_env(pytest(&format!(
                "-n {workers} --dist loadgroup tests/live/python --ignore {INTERRUPTS}"
            )))),
        interrupts("python interrupts").sampled(),
        step("stubtest", Count::One).run(cmd(format!("{python} -m mypy.stubtest quorate"))),
        step("mypy --strict", Count::One).run(cmd(format!(
            "{python} -m mypy --strict examples/client examples/demo examples/raft examples/raft-counter examples/raft-kv examples/trace"
        ))),
    ]
}

fn python_sources() -> Vec<Step> {
    let ruff = |args: &str| {
        cmd(format!(
            "{} -m ruff {args} --config bindings-python/pyproject.toml bindings-python tests examples benches xtask/site",
            tested_python()
        ))
    };
    vec![
        Step::new(Language::Python, "ruff", Count::One)
            .after(&[PYTEST])
            .run(ruff("check"))
            .run(ruff("format --check")),
        Step::new(Language::Python, "mypy --strict, package", Count::One)
            .after(&[PYTEST])
            .run(cmd(format!(
                "{} -m mypy --config-file bindings-python/pyproject.toml --strict bindings-python/python/quorate",
                tested_python()
            ))),
    ]
}

fn javascript(purpose: Purpose) -> Vec<Step> {
    let step = |name, count, line: &str| {
        Step::new(Language::JavaScript, name, count)
            .needs(&[Tool::Node])
            .after(&[NODE_PACKAGE])
            .run(purpose.with_dist_env(cmd(line)))
    };
    vec![
        step("node tests", Count::Node, "node tests/js/run.mjs js").after(&[LAB]).sampled().serial(),
        step("packaging", Count::Node, "node tests/js/run.mjs packaging"),
        step("browser", Count::Node, "node tests/js/run.mjs browser").needs(&[Tool::Chromium]),
        step(
            "visualizer in a browser",
            Count::Node,
            "node --test --test-reporter=spec tests/visualizer/lab.test.mjs tests/visualizer/stage.test.mjs \
             tests/visualizer/lessons.test.mjs tests/visualizer/path.test.mjs tests/visualizer/course.test.mjs",
        )
        .needs(&[Tool::Chromium, Tool::ChineseFont])
        .serial()
        .after(&[VISUALIZER]),
        step(
            "incident reports",
            Count::Node,
            "node --test --test-reporter=spec --test-concurrency=1 \
             tests/visualizer/incident.test.mjs tests/visualizer/outage.test.mjs",
        )
        .needs(&[Tool::Chromium, Tool::Redis, Tool::Etcd])
        .serial()
        .after(&[VISUALIZER]),
        step(
            "traces in a browser",
            Count::Node,
            "node --test --test-reporter=spec tests/visualizer/trace.test.mjs tests/visualizer/command.test.mjs tests/visualizer/package.test.mjs",
        )
        .needs(&[Tool::Chromium])
        .after(&[VISUALIZER, PYTHON_WHEEL]),
        step("node live", Count::Node, "node tests/js/run.mjs live/js")
            .sampled()
            .live()
            .uses(&[Tool::Etcd]),
    ]
}

fn c(purpose: Purpose) -> Vec<Step> {
    let prefix = purpose.c_prefix();
    let out = target("consumer/c");
    let tests = |name, arguments: &str| {
        Step::new(Language::C, name, Count::Lines)
            .needs(&[Tool::Cc, Tool::Cxx, Tool::PkgConfig, Tool::Cmake])
            .after(&[C_LIBRARY])
            .run(cmd(format!("bash tests/c/run.sh {prefix} {arguments}")))
    };
    vec![
        tests("c tests", &out).locking("target/consumer/c").sampled(),
        tests("c tests, valgrind", &format!("{out}-valgrind --valgrind"))
            .needs(&[Tool::Valgrind])
            .interop(),
        Step::new(Language::C, "c abi", Count::Pytest)
            .needs(&[Tool::Cc])
            .after(&[C_LIBRARY, PYTEST])
            .live()
            .run(purpose.with_dist_env(pytest("tests/abi"))),
        Step::new(Language::C, "c live", Count::Lines)
            .needs(&C_TOOLS)
            .uses(&[Tool::Libuv, Tool::OpenSsl])
            .after(&[C_LIBRARY])
            .live()
            .run(cmd(format!("bash tests/live/c/run.sh {prefix} {out}-live"))),
    ]
}
