//! `cargo xtask release`: builds the files of a release in `dist/release`, and tests them. It publishes nothing.

use pico_args::Arguments;

use super::packages::{NPM_PACKAGE, PYTHON_TOOLS, Purpose, VISUALIZER, add_lab, cross};
use super::test::{PYTEST, pytest};
use super::{VERSION, dist, target};
use crate::board::Progress;
use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::platform::{PLATFORMS, Platform};
use crate::report::Count;
use crate::step::{Language, Step};
use crate::{args, plan};

const OUT: &str = "dist/release";
const CRATES: [&str; 6] = [
    "quorate",
    "quorate-cli",
    "quorate-http2",
    "quorate-simulator",
    "quorate-tokio",
    "quorate-trace",
];

pub(crate) fn release(mut args: Arguments) -> Result<bool, String> {
    args::choice(&mut args, "--tag", &[&format!("v{VERSION}")])?;
    let name = args::choice(&mut args, "--platform", &PLATFORMS.map(|platform| platform.name))?;
    args::end(args)?;
    let platform = PLATFORMS
        .into_iter()
        .find(|platform| Some(platform.name) == name.as_deref());
    let wanted = platform.map_or_else(portable, compiled);
    let names = Vec::from_iter(wanted.iter().map(|step| step.name));
    let steps = dist::steps(false).into_iter().chain(wanted).collect();
    let steps = plan::select(steps, |step| names.contains(&step.name));
    plan::announce("Building a release's files", dist::LONGER_THAN_DIST, &steps);
    let outcome = plan::run(steps, Progress::Brief);
    outcome.print();
    if outcome.succeeded() {
        dist::list(OUT)?;
    }
    Ok(outcome.succeeded())
}

/// Returns the steps for the files that serve every platform.
fn portable() -> Vec<Step> {
    let step = |language, name| Step::build(language, name).run(cmd("mkdir -p").arg(OUT));
    let sdist = step(Language::Python, "sdist")
        .after(&[PYTHON_TOOLS])
        .run(cmd(".venv/bin/maturin sdist --manifest-path bindings-python/Cargo.toml --out").arg(OUT));
    // The test compiles all crates in one build. Cargo's own verification would compile the core for each.
    let package = CRATES.map(|name| format!("--package={name}"));
    let crates = CRATES.map(|name| target(&format!("package/{name}-{VERSION}.crate")));
    let test = |language, name, after| {
        let file = format!("tests/install/test_{after}.py");
        Step::new(language, name, Count::Pytest)
            .after(&[PYTEST, after])
            .run(pytest(&file))
    };
    vec![
        add_lab(sdist, &format!("{OUT}/quorate-{VERSION}.tar.gz")),
        step(Language::Rust, "crates")
            .run(
                package
                    .into_iter()
                    .fold(cmd("cargo package --locked --no-verify"), Cmd::arg),
            )
            .run(crates.into_iter().fold(cmd("cp"), Cmd::arg).arg(OUT)),
        step(Language::JavaScript, "npm packages and the site")
            .after(&[NPM_PACKAGE, VISUALIZER])
            .run(
                cmd(format!("cp dist/quorum-lab-{VERSION}.tgz"))
                    .arg(Purpose::Release.tarball())
                    .arg(OUT),
            )
            .run(cmd(format!(
                "cp dist/visualizer/single/index.html {OUT}/quorum-lab-{VERSION}.html"
            )))
            .run(cmd(format!(
                "tar -czf {OUT}/quorum-lab-site-{VERSION}.tar.gz -C dist/visualizer site"
            ))),
        test(Language::Python, "sdist tests", "sdist").needs(&[Tool::Chromium, Tool::Redis]),
        test(Language::Rust, "crate tests", "crates"),
    ]
}

fn compiled(platform: Platform) -> Vec<Step> {
    let (wheel, archives) = (cross::wheel(platform, OUT), cross::archives(platform, OUT));
    let test = Step::new(Language::C, "platform tests", Count::Pytest)
        .after(&[PYTEST, wheel.name, archives.name])
        .run(pytest("tests/install/test_platform.py").env("QUORATE_PLATFORM", platform.name));
    vec![cross::tools(&[platform]), wheel, archives, test]
}
