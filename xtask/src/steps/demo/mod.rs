//! `cargo xtask demo`: builds and serves Quorum Lab. Meanwhile it builds the packages, installs each as its users would,
//! runs the programs of `examples/demo` in four languages, and compares their results.

mod results;
mod stories;

use results::{Comparison, Run};
use stories::STORIES;

use pico_args::Arguments;

use super::consumer::{self, c_program, node_folder, python_path};
use super::packages::{C_LIBRARY, DEMO_PAGE, Purpose, demo_page, packages, visualizer};
use super::serve::{SERVE, WebServer};
use super::target;
use crate::args;
use crate::board::Progress;
use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::plan::{self, Outcome};
use crate::report::Count;
use crate::step::{Language, Step};

const PURPOSE: Purpose = Purpose::Demo;

/// The rounded build times of the page and of the whole demo, from `docs/performance.md`.
const PAGE_DURATION: &str = "about 2 minutes";
const DURATION: &str = "about 5 minutes";

/// Replies of a real server, and the commands that it was sent.
const RECORDINGS: &str = "tests/corpus/recordings";

const RUST_EXAMPLES: &str = "rust examples";
const NODE_EXAMPLES: &str = "node examples";
const C_EXAMPLES: &str = "c examples";

/// The example that decodes, encodes and routes.
const CODEC: &str = "codec_and_routing";
/// The example that runs a story.
const WORLD: &str = "world";

/// Where the [`CODEC`] example gets its replies.
#[derive(Clone, Copy)]
enum Replies {
    Recorded,
    Live,
}

pub(crate) fn demo(mut args: Arguments) -> Result<bool, String> {
    let (replies, replies_name) = match args.contains("--live") {
        true => (Replies::Live, "replies of a live server"),
        false => (Replies::Recorded, "recorded replies"),
    };
    let server = (!args.contains("--no-serve")).then(WebServer::default);
    let progress = args::progress(&mut args);
    let verbose = progress == Progress::Verbose;
    let lab_only = args.contains("--lab");
    args::end(args)?;
    if lab_only && matches!(replies, Replies::Live) {
        return Err("--lab runs no client: leave out --live".into());
    }

    let mut steps = steps(replies, server.as_ref());
    if verbose && !lab_only {
        steps.push(diagram());
    }
    if lab_only {
        steps = plan::select(steps, is_page);
        plan::announce("Building Quorum Lab", PAGE_DURATION, &steps);
        plan::require_tools(&steps)?;
    } else {
        let activity = format!("Building Quorum Lab ({PAGE_DURATION}), then the demo in four languages");
        plan::announce(&activity, DURATION, &steps);
    }
    let outcome = plan::run(steps, progress);

    let succeeded = match lab_only {
        true => outcome.succeeded(),
        false => compare(&outcome, replies_name, verbose),
    };
    if let (Some(server), Some(address)) = (&server, outcome.output(SERVE)) {
        println!("\nQuorum Lab is served at {address} until Ctrl-C.");
        server.wait()?;
    }
    Ok(succeeded)
}

/// Prints and returns whether the four languages agree.
fn compare(outcome: &Outcome, replies_name: &'static str, verbose: bool) -> bool {
    let programs = std::iter::once(replies_name).chain(STORIES.iter().map(|story| story.name));
    let comparison = Comparison::new(programs.collect(), |language| outcome.output(run_step(language)));
    if verbose {
        outcome.print_costs();
        println!("{}", comparison.tables());
    }
    let verdict = comparison.verdict().and_then(|agreement| match outcome.succeeded() {
        true => Ok(agreement),
        false => Err("the languages agree, but a step failed or was skipped; see above".into()),
    });
    match &verdict {
        Ok(agreement) => println!("{agreement}"),
        Err(problems) => eprintln!("THE DEMO FAILED:\n{problems}"),
    }
    verdict.is_ok()
}

/// Returns the steps that build the demo's page and test it in a browser. They need the steps of `packages` and
/// `visualizer` in the plan.
pub(crate) fn checks() -> Vec<Step> {
    vec![
        demo_page(),
        Step::new(Language::JavaScript, "demo page in a browser", Count::Node)
            .needs(&[Tool::Node, Tool::Chromium])
            .serial()
            .after(&[DEMO_PAGE])
            .run(PURPOSE.with_dist_env(cmd("node --test --test-reporter=spec tests/visualizer/demo.test.mjs"))),
    ]
}

fn is_page(step: &Step) -> bool {
    [DEMO_PAGE, SERVE].contains(&step.name)
}

/// Returns all steps of the demo. Those that the page needs have priority.
fn steps(replies: Replies, server: Option<&WebServer>) -> Vec<Step> {
    // Rust comes first, because the stories are filled in with its results.
    let mut steps = examples();
    steps.extend(Language::ALL.map(|language| run(language, replies)));
    steps.extend(packages(PURPOSE));
    steps.extend(visualizer(PURPOSE));
    steps.extend([consumer::python(PURPOSE), consumer::node(PURPOSE), demo_page()]);
    steps.extend(server.map(|server| {
        let step = server.step(&PURPOSE.site()).after(&[DEMO_PAGE]);
        step.summary(|address| format!("\nQuorum Lab is up: {address}"))
    }));
    let early = plan::with_dependencies(&steps, is_page);
    let (mut steps, later): (Vec<_>, Vec<_>) = steps.into_iter().partition(|step| early.contains(step.name));
    steps.extend(later.into_iter().map(|step| step.map_commands(|cmd| cmd.nice(19))));
    plan::select(steps, |step| {
        early.contains(step.name) || step.name == run_step(step.language)
    })
}

/// Returns the steps that compile or copy the example programs.
fn examples() -> Vec<Step> {
    let compile = |name| c_program(&format!("examples/demo/{name}.c"), &c_example(name), PURPOSE);
    vec![
        Step::build(Language::Rust, RUST_EXAMPLES)
            .locking(PURPOSE.resource())
            .run(PURPOSE.cargo("build --package quorate-example --bins")),
        Step::build(Language::JavaScript, NODE_EXAMPLES)
            .after(&[consumer::NODE])
            .run(cmd("cp examples/demo/codec_and_routing.mjs examples/demo/world.mjs").arg(node_folder())),
        Step::build(Language::C, C_EXAMPLES)
            .needs(&[Tool::Cc])
            .after(&[C_LIBRARY])
            .run(cmd("mkdir -p").arg(target("consumer")))
            .run(compile(CODEC))
            .run(compile(WORLD)),
    ]
}

/// Returns the step that runs the [`CODEC`] example and then each story in one language.
fn run(language: Language, replies: Replies) -> Step {
    // One at a time, because the programs measure time.
    let step = Step::build(language, run_step(language)).locking("examples");
    let step = match language {
        Language::Rust => step.after(&[RUST_EXAMPLES]).summary(render_stories),
        Language::Python => step.after(&[consumer::PYTHON]),
        Language::JavaScript => step.after(&[NODE_EXAMPLES]),
        Language::C => step.after(&[C_EXAMPLES]),
    };
    let codec = example(language, CODEC).arg(RECORDINGS);
    let step = match replies {
        Replies::Recorded => step.run(codec),
        // The port is known only when the step runs.
        Replies::Live => step
            .live()
            .run(cmd("sh -c").arg(format!("{codec} $QUORATE_REDIS_PORT"))),
    };
    STORIES.iter().fold(step, |step, story| {
        let world = example(language, WORLD).arg(story.script);
        step.run(story.questions().fold(world, Cmd::arg))
    })
}

fn run_step(language: Language) -> &'static str {
    match language {
        Language::Rust => "run in Rust",
        Language::Python => "run in Python",
        Language::JavaScript => "run in JavaScript",
        Language::C => "run in C",
    }
}

/// Returns the command that starts an example program.
fn example(language: Language, name: &str) -> Cmd {
    match language {
        Language::Rust if name == CODEC => cmd(format!("{}/client", PURPOSE.built())),
        Language::Rust => cmd(format!("{}/{name}", PURPOSE.built())),
        Language::Python => cmd(format!("{} examples/demo/{name}.py", python_path())),
        Language::JavaScript => cmd(format!("node {}/{name}.mjs", node_folder())),
        Language::C => cmd(c_example(name)),
    }
}

fn c_example(name: &str) -> String {
    target(&format!("consumer/{name}"))
}

/// Renders the stories from the output of [`run`], whose first result is from the [`CODEC`] example.
fn render_stories(output: &str) -> String {
    Run::parse_all(output, 1 + STORIES.len()).map_or_else(|error| error, |runs| stories::render(&runs[1..]))
}

/// Returns the step that prints the first story as a space-time diagram.
fn diagram() -> Step {
    Step::build(Language::Rust, "diagram")
        .after(&[RUST_EXAMPLES])
        .run(example(Language::Rust, WORLD).arg(STORIES[0].script).arg("--diagram"))
        .summary(|diagram| format!("\n{diagram}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn demo_needs_only_the_languages_and_their_build_tools() {
        for step in steps(Replies::Recorded, None) {
            let is_basic = |tool| [Tool::Wasm, Tool::Python, Tool::Node, Tool::Cc].contains(tool);
            assert!(step.needs.iter().all(is_basic), "{}", step.name);
            assert!(
                !["npm tools", "pytest", "generator"].contains(&step.name),
                "{}",
                step.name
            );
        }
    }

    #[test]
    fn every_step_that_the_page_does_not_need_runs_in_the_background() {
        let all = || steps(Replies::Recorded, Some(&WebServer::default()));
        let names = |steps: Vec<Step>| steps.iter().map(|step| step.name).collect::<Vec<_>>();
        let needed = names(plan::select(all(), |step| step.name == SERVE));
        let early = all()
            .into_iter()
            .filter(|step| !step.commands().any(|cmd| cmd.to_string().contains("nice -n 19")));
        assert_eq!(names(early.collect()), needed);
        assert_eq!(
            needed,
            [
                "wasm simulator",
                "wasm simulator glue",
                "glue generator",
                "visualizer tools",
                DEMO_PAGE,
                SERVE
            ]
        );
    }
}
