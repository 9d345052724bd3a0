//! Runs steps in parallel lanes, and then the serial ones. A failed step's command and output are shown in full.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Condvar, LazyLock, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use crate::board::{Board, Progress};
use crate::cutter::cut;
use crate::env::{self, Tool};
use crate::exec::{Ran, exec};
use crate::report::Tally;
use crate::server::Server;
use crate::step::{Language, Step, Work};
use crate::steps::packages::absolute;
use crate::table::Table;

/// The limit on concurrent steps.
static LANES: LazyLock<usize> = LazyLock::new(|| cores() + 1);

/// The timeout for installing one tool.
const INSTALL_TIMEOUT: Duration = Duration::from_secs(20 * 60);

/// Starts the reason of a skipped test that only applies to release builds; see `tests/packaging/budgets.mjs`.
const RELEASE_ONLY: &str = "release only:";

/// The result of one step.
pub(crate) struct Done {
    pub(crate) name: &'static str,
    pub(crate) language: Language,
    pub(crate) tally: Tally,
    /// Whether it succeeded, so that dependent steps can run.
    pub(crate) good: bool,
    pub(crate) skips: Vec<String>,
    pub(crate) seconds: f64,
    /// The CPU time of its commands.
    pub(crate) cpu: Duration,
    /// The combined output of its commands.
    pub(crate) output: String,
}

/// The results of all steps.
pub(crate) struct Outcome {
    pub(crate) done: Vec<Done>,
    pub(crate) seconds: f64,
}

impl Outcome {
    pub(crate) fn total(&self) -> Tally {
        let mut total = Tally::default();
        for done in &self.done {
            total += done.tally;
        }
        total
    }

    /// Returns whether every step ran and none failed.
    pub(crate) fn succeeded(&self) -> bool {
        self.done.iter().all(|done| done.good && done.tally.failed == 0)
    }

    pub(crate) fn output(&self, name: &str) -> Option<&str> {
        let done = self.done.iter().find(|done| done.name == name && done.good)?;
        Some(&done.output)
    }

    /// Prints the time of each step, highest CPU time first.
    pub(crate) fn print_costs(&self) {
        let mut table = Table::new(&["step", "CPU seconds", "seconds"]);
        let mut all: Vec<&Done> = self.done.iter().filter(|done| done.seconds >= 0.1).collect();
        all.sort_by_key(|done| std::cmp::Reverse(done.cpu));
        for done in &all {
            let cells = [done.name.into(), tenths(done.cpu.as_secs_f64()), tenths(done.seconds)];
            table.row(cells.into());
        }
        let cpu: Duration = all.iter().map(|done| done.cpu).sum();
        table.row(vec!["total".into(), tenths(cpu.as_secs_f64()), tenths(self.seconds)]);
        println!();
        table.print();
    }

    /// Prints the times, a table of test counts per language, every skip with its reason, and the totals.
    pub(crate) fn print(&self) {
        self.print_costs();
        for language in Language::ALL {
            let rows = || self.done.iter().filter(|done| done.language == language);
            if rows().all(|done| done.tally.ran() == 0) {
                continue;
            }
            let mut table = Table::new(&[&format!("{language:?}"), "passed", "failed", "skipped", "seconds"]);
            for done in rows().filter(|done| done.tally.ran() > 0) {
                let Tally {
                    passed,
                    failed,
                    skipped,
                } = done.tally;
                let mut cells = vec![done.name.to_string()];
                cells.extend([passed, failed, skipped].map(|count| count.to_string()));
                cells.push(tenths(done.seconds));
                table.row(cells);
            }
            println!();
            table.print();
        }
        println!();
        for done in &self.done {
            for skip in &done.skips {
                println!("SKIPPED {}: {skip}", done.name);
            }
        }
        for done in self.done.iter().filter(|done| done.tally.failed > 0) {
            println!("FAILED {}: see its output above", done.name);
        }
        let Tally {
            passed,
            failed,
            skipped,
        } = self.total();
        println!("{passed} passed, {failed} failed, {skipped} skipped");
    }
}

pub(crate) fn cores() -> usize {
    thread::available_parallelism().map_or(1, usize::from)
}

fn tenths(seconds: f64) -> String {
    format!("{seconds:.1}")
}

/// Returns the steps that match `wanted`, and their transitive dependencies.
pub(crate) fn select(steps: Vec<Step>, wanted: impl Fn(&Step) -> bool) -> Vec<Step> {
    let names = with_dependencies(&steps, wanted);
    steps.into_iter().filter(|step| names.contains(step.name)).collect()
}

/// Returns the names of the steps that [`select`] would return.
pub(crate) fn with_dependencies(steps: &[Step], wanted: impl Fn(&Step) -> bool) -> BTreeSet<&'static str> {
    let picked = steps.iter().filter(|step| wanted(step));
    let mut names: BTreeSet<&'static str> = picked.map(|step| step.name).collect();
    let mut before = 0;
    while names.len() > before {
        before = names.len();
        for step in steps {
            if names.contains(step.name) {
                names.extend(step.after.iter().copied());
            }
        }
    }
    names
}

/// Says what a plan does, about how long that takes from a clean clone, and whether it changes the Rust toolchain.
pub(crate) fn announce(activity: &str, duration: &str, steps: &[Step]) {
    println!("{activity}. On two fast cores, the first run takes {duration}.");
    if steps.iter().any(|step| step.needs.contains(&Tool::Wasm)) && !Tool::Wasm.is_installed() {
        println!("This adds the target wasm32-unknown-unknown to your Rust toolchain, with rustup.");
    }
    let commands = steps.iter().flat_map(Step::commands).map(ToString::to_string);
    for command in commands.filter(|command| command.starts_with("rustup ")) {
        println!("This changes your Rust toolchain: {command}");
    }
}

/// Installs the tools of a plan that is of no use in part.
///
/// # Errors
/// A tool is still missing. The message says how to install it.
pub(crate) fn require_tools(steps: &[Step]) -> Result<(), String> {
    let missing = provide_tools(steps, &Board::new(Progress::Brief, steps.len()));
    let lines = Vec::from_iter(
        missing
            .iter()
            .map(|(tool, hint)| format!("{tool:?} is missing; {hint}")),
    );
    if lines.is_empty() {
        Ok(())
    } else {
        Err(lines.join("\n"))
    }
}

fn provide_tools(steps: &[Step], board: &Board) -> BTreeMap<Tool, String> {
    let tools = steps.iter().flat_map(|step| step.needs.iter().chain(&step.uses));
    env::provide(&tools.copied().collect(), |cmd| {
        // Printed in brief mode too, because it changes the machine.
        board.log("set-up", &format!("$ {cmd}"));
        let on_line = |line: &str| board.note_output("set-up", line);
        let ran = board.track("set-up", || exec(cmd, Instant::now() + INSTALL_TIMEOUT, &on_line));
        if !ran.success {
            board.print(&ran.output);
        }
    })
}

/// Installs the tools that the steps need, then runs the steps.
pub(crate) fn run(steps: Vec<Step>, progress: Progress) -> Outcome {
    let start = Instant::now();
    let board = Board::new(progress, steps.len());
    let order: Vec<&'static str> = steps.iter().map(|step| step.name).collect();
    let queue = Queue {
        state: Mutex::new(State {
            waiting: steps,
            busy: Vec::new(),
            done: Vec::new(),
            running: 0,
            is_serial_running: false,
        }),
        changed: Condvar::new(),
    };
    thread::scope(|scope| {
        scope.spawn(|| board.report());
        let missing = provide_tools(&queue.lock().waiting, &board);
        // If a lane panics, steps that have not started stay in the queue and are not reported as passed.
        let _ = thread::scope(|lanes| {
            let lanes: Vec<_> = (0..*LANES)
                .map(|_| lanes.spawn(|| lane(&queue, &board, &missing)))
                .collect();
            lanes.into_iter().try_for_each(|lane| lane.join())
        });
        board.stop();
    });
    let mut done = queue.lock().take_done();
    done.sort_by_key(|done| order.iter().position(|name| *name == done.name));
    Outcome {
        done,
        seconds: start.elapsed().as_secs_f64(),
    }
}

struct Queue {
    state: Mutex<State>,
    changed: Condvar,
}

struct State {
    waiting: Vec<Step>,
    /// The folders that running steps have locked.
    busy: Vec<&'static str>,
    done: Vec<Done>,
    running: usize,
    is_serial_running: bool,
}

impl Queue {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    fn take_done(&mut self) -> Vec<Done> {
        let left = self
            .waiting
            .drain(..)
            .map(|step| skipped(&step, "it never started".into()));
        let mut done: Vec<Done> = left.collect();
        done.append(&mut self.done);
        done
    }

    /// Removes and returns the first step that can start now.
    fn next(&mut self) -> Option<Step> {
        if self.is_serial_running {
            return None;
        }
        let ended = |name: &&str| self.done.iter().any(|done| done.name == *name);
        let is_ready =
            |step: &Step| step.after.iter().all(ended) && step.locks.is_none_or(|folder| !self.busy.contains(&folder));
        let first = |is_serial| {
            self.waiting
                .iter()
                .position(|step| step.is_serial == is_serial && is_ready(step))
        };
        let at = match first(false) {
            None if self.running == 0 => first(true)?,
            parallel => parallel?,
        };
        Some(self.waiting.remove(at))
    }

    /// Returns the reason to skip `step`, if one of its dependencies failed or was skipped.
    fn blocked(&self, step: &Step) -> Option<String> {
        let bad = self
            .done
            .iter()
            .find(|done| !done.good && step.after.contains(&done.name))?;
        Some(format!(
            "it depends on step \"{}\", which failed or was skipped",
            bad.name
        ))
    }
}

fn lane(queue: &Queue, board: &Board, missing: &BTreeMap<Tool, String>) {
    let mut state = queue.lock();
    loop {
        let Some(step) = state.next() else {
            // With nothing running, no step can become ready: all are done, or the rest depend on unknown steps.
            if state.running == 0 {
                queue.changed.notify_all();
                return;
            }
            state = queue.changed.wait(state).unwrap_or_else(PoisonError::into_inner);
            continue;
        };
        let lacks = step.needs.iter().find_map(|tool| Some((tool, missing.get(tool)?)));
        let skip_reason = state
            .blocked(&step)
            .or_else(|| lacks.map(|(tool, install_hint)| format!("{tool:?} is missing; {install_hint}")));
        let done = if let Some(reason) = skip_reason {
            board.log(step.name, &format!("SKIPPED: {reason}"));
            skipped(&step, reason)
        } else {
            state.running += 1;
            state.is_serial_running = step.is_serial;
            state.busy.extend(step.locks);
            drop(state);
            let done = board.track(step.name, || perform(&step, board));
            state = queue.lock();
            state.running -= 1;
            state.is_serial_running = false;
            state.busy.retain(|folder| Some(*folder) != step.locks);
            done
        };
        state.done.push(done);
        board.count_finished();
        queue.changed.notify_all();
    }
}

/// Returns whether this is a CI run, where a skipped test counts as a failure.
fn is_ci() -> bool {
    std::env::var("CI").is_ok_and(|value| value == "true")
}

fn strict(tally: Tally, skips: &[String]) -> Tally {
    if is_ci() { fail_skips(tally, skips) } else { tally }
}

/// Counts skipped tests as failed, except those that `skips` marks as [`RELEASE_ONLY`].
fn fail_skips(tally: Tally, skips: &[String]) -> Tally {
    let marked = skips.iter().filter(|skip| skip.contains(RELEASE_ONLY)).count();
    let allowed = tally.skipped.min(marked as u64);
    Tally::new(tally.passed, tally.failed + tally.skipped - allowed, allowed)
}

fn skipped(step: &Step, reason: String) -> Done {
    Done {
        name: step.name,
        language: step.language,
        tally: strict(Tally::SKIPPED, &[]),
        good: false,
        skips: vec![reason],
        seconds: 0.0,
        cpu: Duration::ZERO,
        output: String::new(),
    }
}

fn perform(step: &Step, board: &Board) -> Done {
    let start = Instant::now();
    let mut done = Done {
        name: step.name,
        language: step.language,
        tally: Tally::default(),
        good: true,
        skips: Vec::new(),
        seconds: 0.0,
        cpu: Duration::ZERO,
        output: String::new(),
    };
    let stamp = step
        .stamp
        .as_ref()
        .map(|stamp| (stamp, stamp.hash_inputs(step.commands())));
    if stamp.is_some_and(|(stamp, inputs)| stamp.is_fresh(inputs)) {
        board.status(step.name, "up to date");
        return done;
    }
    let deadline = start + step.limit;
    let mut server = None;
    // Prepend the folder, so that its server is found first.
    let path = step
        .server
        .map(|folder| format!("{}:{}", absolute(folder), std::env::var("PATH").unwrap_or_default()));
    if step.live {
        let started = Server::start(path.as_deref()).and_then(|server| {
            server.connect()?;
            Ok((cut(server.port)?, server))
        });
        match started {
            Ok(started) => {
                board.command(step.name, &format!("$ {} &", started.1.line));
                server = Some(started);
            }
            Err(error) => return fail(done, board, &error),
        }
    }
    let mut last_command = String::new();
    for work in &step.work {
        let Ran { output, success, cpu } = match work {
            Work::Run(cmd) => {
                let cmd = path.iter().fold(cmd.clone(), |cmd, path| cmd.env("PATH", path.clone()));
                let cmd = server.iter().fold(cmd, |cmd, (cut, server)| {
                    cmd.env("QUORATE_REDIS_PORT", server.port.to_string())
                        .env("QUORATE_CUT_PORT", cut.to_string())
                });
                last_command = format!("$ {cmd}");
                board.command(step.name, &last_command);
                exec(&cmd, deadline, &|line| board.note_output(step.name, line))
            }
            Work::Act(description, act) => {
                last_command = format!("# {description}");
                board.command(step.name, &last_command);
                let result = act();
                Ran {
                    success: result.is_ok(),
                    output: result.unwrap_or_else(|error| error),
                    cpu: Duration::ZERO,
                }
            }
        };
        done.output.push_str(&output);
        done.cpu += cpu;
        if !success {
            done.good = false;
            if Instant::now() >= deadline {
                let text = format!("step \"{}\" exceeded its timeout of {:?}\n", step.name, step.limit);
                done.output.push_str(&text);
            }
            break;
        }
    }
    if let (true, Some((stamp, inputs))) = (done.good, stamp)
        && let Err(error) = stamp.write(inputs)
    {
        return fail(done, board, &error);
    }
    let tally = step.count.tally(&done.output, done.good);
    done.skips = step.count.skips(&done.output);
    done.tally = strict(tally, &done.skips);
    done.good &= done.tally.failed == 0;
    done.seconds = start.elapsed().as_secs_f64();
    close(board, &done, Some(&last_command));
    if let (true, Some(summary)) = (done.good, step.summary) {
        board.print(&summary(&done.output));
    }
    done
}

fn fail(mut done: Done, board: &Board, error: &str) -> Done {
    done.output.push_str(error);
    done.tally = Tally::FAILED;
    done.good = false;
    close(board, &done, None);
    done
}

/// Reports a step's result.
fn close(board: &Board, done: &Done, last_command: Option<&str>) {
    let Tally {
        passed,
        failed,
        skipped,
    } = done.tally;
    let mut text = format!("{:.1} s", done.seconds);
    if done.tally.ran() > 0 {
        text.push_str(&format!(", {passed} passed, {failed} failed, {skipped} skipped"));
    }
    if done.good {
        board.status(done.name, &format!("ok, {text}"));
    } else {
        let command = last_command.map(|command| format!("[{}] {command}\n", done.name));
        // One write, so that other lanes cannot interleave their output.
        board.print(&format!(
            "{command}[{name}] FAILED, {text}. Output:\n{output}\n[{name}] end of output",
            command = command.unwrap_or_default(),
            name = done.name,
            output = done.output.trim_end()
        ));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cmd::cmd;
    use crate::report::Count;

    fn step(name: &'static str, line: &str) -> Step {
        Step::new(Language::Rust, name, Count::One).run(cmd(line))
    }

    fn names(outcome: &Outcome, pick: impl Fn(&Done) -> bool) -> Vec<&'static str> {
        outcome
            .done
            .iter()
            .filter(|done| pick(done))
            .map(|done| done.name)
            .collect()
    }

    #[test]
    fn dependents_of_a_failed_step_are_skipped_and_the_rest_runs() {
        let steps = vec![
            step("last", "true").after(&["middle"]),
            step("middle", "true").after(&["first"]),
            step("first", "false"),
            step("apart", "true"),
        ];
        let outcome = run(steps, Progress::Stderr);
        assert_eq!(names(&outcome, |done| done.good), ["apart"]);
        assert_eq!(
            names(&outcome, |done| done.output.is_empty()),
            ["last", "middle", "first", "apart"]
        );
        let total = outcome.total();
        assert_eq!((total.passed, total.failed + total.skipped), (1, 3));
        assert!(!outcome.succeeded());
    }

    #[test]
    fn a_step_with_an_unknown_dependency_is_reported() {
        let outcome = run(
            vec![step("waits", "true").after(&["nothing of this name"])],
            Progress::Stderr,
        );
        assert_eq!(names(&outcome, |done| done.good), [""; 0]);
        assert_eq!(outcome.done.len(), 1);
        assert!(!outcome.succeeded());
    }

    #[test]
    fn steps_that_lock_the_same_folder_do_not_overlap() {
        let nap = |name| step(name, "sleep 0.3").locking("resource");
        let start = Instant::now();
        let outcome = run(vec![nap("a"), nap("b")], Progress::Stderr);
        assert!(outcome.succeeded());
        assert!(start.elapsed().as_secs_f64() >= 0.6, "the steps overlapped");
    }

    #[test]
    fn serial_steps_run_alone_after_the_others_even_if_those_fail() {
        let file = std::env::temp_dir().join(format!("quorate-serial-{}", std::process::id()));
        let shell = |name, line| step(name, "true").run(cmd("sh -c").arg(line).arg(file.display().to_string()));
        let steps = vec![
            shell("second", r#"sleep 0.3; echo second >> "$0""#).serial(),
            shell("third", r#"echo third >> "$0"; cat "$0"; rm "$0""#).serial(),
            shell("first", r#"sleep 0.6; echo first > "$0"; false"#),
        ];
        assert_eq!(
            run(steps, Progress::Stderr).output("third"),
            Some("first\nsecond\nthird\n")
        );
    }

    #[test]
    fn output_is_kept_in_order_and_a_missing_program_is_a_failure() {
        let work = cmd("sh -c").arg("echo one; echo two >&2; echo three");
        let outcome = run(
            vec![
                Step::build(Language::C, "talks").run(work),
                step("no program", "no-such-program-here"),
            ],
            Progress::Stderr,
        );
        assert_eq!(outcome.output("talks"), Some("one\ntwo\nthree\n"));
        assert_eq!(outcome.output("no program"), None);
        assert_eq!(outcome.total(), Tally::FAILED);
    }

    #[test]
    fn a_hung_step_is_killed_with_its_descendants() {
        let work = cmd("sh -c").arg("echo begun; sleep 1000 & sh -c 'sleep 1000; true'");
        let hangs = Step::new(Language::C, "hangs", Count::One)
            .within(Duration::from_millis(500))
            .run(work);
        let start = Instant::now();
        let outcome = run(vec![hangs, step("runs", "true").after(&["hangs"])], Progress::Stderr);
        assert!(
            start.elapsed() < Duration::from_secs(500),
            "the hung step was not killed"
        );
        let output = &outcome.done[0].output;
        assert!(output.starts_with("begun\n"), "{output}");
        assert!(
            output.contains("timed out; killed these processes: sh, sleep, sh, sleep\n"),
            "{output}"
        );
        assert!(
            output.contains("step \"hangs\" exceeded its timeout of 500ms"),
            "{output}"
        );
        assert_eq!(names(&outcome, |done| done.good), [""; 0]);
    }

    #[test]
    fn a_leftover_child_process_does_not_block_the_run() {
        let leaves = Step::new(Language::C, "leaves", Count::One)
            .within(Duration::from_millis(500))
            .run(cmd("sh -c").arg("sleep 7 & echo done"));
        let outcome = run(vec![leaves], Progress::Stderr);
        let output = &outcome.done[0].output;
        assert!(
            output.contains("exited, but a child process kept its output open"),
            "{output}"
        );
        assert_eq!(outcome.total(), Tally::FAILED);
    }

    #[test]
    fn in_ci_only_release_only_skips_stay_skips() {
        let output = "✔ imports (1ms)\n﹣ bundle sizes (0.1ms) # release only: not optimized\n\
                      ﹣ corpus (0.1ms) # no Chromium\nℹ pass 1\nℹ fail 0\nℹ skipped 2\n";
        let (tally, skips) = (Count::Node.tally(output, true), Count::Node.skips(output));
        assert_eq!(fail_skips(tally, &skips), Tally::new(1, 1, 1));
        assert_eq!(fail_skips(tally, &[]), Tally::new(1, 2, 0));
        assert_eq!(fail_skips(Tally::FAILED, &skips), Tally::FAILED);
    }

    #[test]
    fn select_includes_dependencies() {
        let steps = vec![
            step("a", "true"),
            step("b", "true").after(&["a"]),
            step("c", "true").after(&["b"]),
            step("d", "true"),
        ];
        let picked = select(steps, |step| step.name == "c");
        assert_eq!(picked.iter().map(|step| step.name).collect::<Vec<_>>(), ["a", "b", "c"]);
    }
}
