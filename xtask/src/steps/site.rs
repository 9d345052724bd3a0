//! `cargo xtask docs`: builds the manual, the four API references and Quorum Lab as one static site. The generators'
//! settings are in `xtask/site`.

use pico_args::Arguments;

use super::packages::{DEMO_PAGE, Purpose, VISUALIZER, absolute, conda_install, demo_page, visualizer};
use super::serve::{SERVE, WebServer};
use super::{manual, target, test};
use crate::args;
use crate::board::Progress;
use crate::cmd::cmd;
use crate::env::Tool;
use crate::plan;
use crate::report::Count;
use crate::step::{Language, Step};

pub(super) const FOLDER: &str = "dist/site";

const MDBOOK_VERSION: &str = "0.5.2";
/// Debian's copy of a theme that fits phones and has a dark mode. Without it, Doxygen uses its own.
const DOXYGEN_THEME: &str = "/usr/share/doxygen-awesome-css/doxygen-awesome.css";
const CRATES: &str = "-p quorate -p quorate-http2 -p quorate-simulator -p quorate-tokio -p quorate-trace";

const MDBOOK: &str = "mdbook";
const BOOK: &str = "book";
const RUST_REFERENCE: &str = "rust reference";
const SITE: &str = "site";

pub(crate) fn docs(mut args: Arguments) -> Result<bool, String> {
    let server = (!args.contains("--no-serve")).then(WebServer::default);
    args::end(args)?;
    let purpose = Purpose::Demo;
    let mut steps = test::installed(purpose);
    steps.extend(visualizer(purpose));
    steps.push(demo_page());
    steps.extend(manual::reference(purpose));
    steps.extend(site(purpose, DEMO_PAGE));
    steps.extend(server.iter().map(|server| server.step(FOLDER).after(&[SITE])));
    let steps = plan::select(steps, |step| [SITE, SERVE].contains(&step.name));
    plan::announce(&format!("Building the site in {FOLDER}"), "several minutes", &steps);
    plan::require_tools(&steps)?;
    let outcome = plan::run(steps, Progress::Brief);
    if let (Some(server), Some(address)) = (&server, outcome.output(SERVE)) {
        println!("\nThe site is served at {address} until Ctrl-C.");
        server.wait()?;
    }
    Ok(outcome.succeeded())
}

/// Returns the steps that build and test the site without its API references, from the tests' packages.
pub(super) fn book_checks() -> Vec<Step> {
    let folder = target("book");
    let mut steps = book(Purpose::Trial, VISUALIZER, &folder);
    steps.push(browser_tests(&folder, "tests/site/book.test.mjs").after(&[BOOK]));
    steps
}

/// Returns the steps that build and test the whole site, from the release packages.
pub(super) fn checks() -> Vec<Step> {
    let mut steps = site(Purpose::Release, VISUALIZER);
    steps.push(browser_tests(FOLDER, "tests/site/book.test.mjs tests/site/whole.test.mjs").after(&[SITE]));
    steps
}

fn browser_tests(folder: &str, files: &str) -> Step {
    let node = cmd("node --test --test-reporter=spec").words(files);
    Step::new(Language::JavaScript, "site in a browser", Count::Node)
        .needs(&[Tool::Node, Tool::Chromium])
        .run(node.env("QUORATE_SITE", absolute(folder)))
}

/// Returns the steps of [`book`], and those that replace its placeholders with the API references.
fn site(purpose: Purpose, lab_step: &'static str) -> Vec<Step> {
    let (rustdoc, api) = (target("rustdoc"), format!("{FOLDER}/api"));
    let doxygen = cmd("sh -c").arg(format!("THEME=$(ls {DOXYGEN_THEME}) doxygen xtask/site/Doxyfile"));
    let mut steps = book(purpose, lab_step, FOLDER);
    steps.extend([
        Step::build(Language::Rust, RUST_REFERENCE)
            .locking("target/rustdoc")
            .run(
                cmd(format!(
                    "cargo doc --profile demo --no-deps --all-features {CRATES} --target-dir"
                ))
                .arg(&rustdoc),
            ),
        Step::build(Language::C, SITE)
            .needs(&[Tool::Doxygen])
            .after(&[BOOK, RUST_REFERENCE, manual::REFERENCE])
            .run(cmd(format!("cp -R {}/reference/. {api}", purpose.dist())))
            .run(cmd(format!("cp -R {rustdoc}/doc/. {api}/rust")))
            .run(doxygen.env("URL_OPTIONS", manual::url_options())),
    ]);
    steps
}

/// Returns the steps that write the manual to `folder`, with the Lab that `lab_step` builds.
fn book(purpose: Purpose, lab_step: &'static str, folder: &str) -> Vec<Step> {
    let prefix = absolute(&target("mdbook"));
    let install = match Tool::Micromamba.is_installed() {
        true => conda_install(&format!("mdbook={MDBOOK_VERSION}"), &target("mdbook")),
        false => cmd(format!(
            "cargo install mdbook@{MDBOOK_VERSION} --locked --debug --no-default-features --features search --root"
        ))
        .arg(&prefix),
    };
    vec![
        Step::build(Language::Rust, MDBOOK)
            .stamp(format!("{prefix}/.quorate-stamp"), &[])
            .run(cmd("rm -rf").arg(&prefix))
            .run(install),
        Step::build(Language::JavaScript, BOOK)
            .after(&[MDBOOK, lab_step])
            .run(
                cmd(target("mdbook/bin/mdbook"))
                    .words("build xtask/site --dest-dir")
                    .arg(absolute(folder)),
            )
            .run(cmd(format!("cp -R {}/. {folder}/lab", purpose.site()))),
    ]
}
