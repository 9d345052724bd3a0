//! `quorate storm`. The simulator's `FaultSearch` decides the runs.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::io::{self, IsTerminal, Write};
use std::sync::Arc;

use quorate_simulator::{Fault, FaultSearch, SECOND, Time, Verdict, World, print_time};
use tokio::sync::watch;
use tokio::task::JoinSet;

use crate::arguments::Storm;
use crate::control::Worlds;
use crate::error::{Error, Exit};
use crate::listener::Start;
use crate::process::{self, Failure};
use crate::report::Reporter;
use crate::servers::{Deployment, Host};
use crate::signals::Signals;

/// The runs mostly wait, for timeouts and failovers.
const DEFAULT_JOBS: u8 = 8;
const DEFAULT_TIMEOUT: Time = 300 * SECOND;
/// The ID of the first run, which has no faults. The search counts from 1.
const PROBE: u64 = 0;

/// What all runs share.
struct Test {
    worlds: Arc<Worlds>,
    deployment: Deployment,
    command: Vec<OsString>,
    timeout: Time,
    stop: watch::Receiver<()>,
}

struct Outcome {
    id: u64,
    world: World,
    applied: Vec<Fault>,
    failure: Option<Failure>,
}

type Runs = JoinSet<Result<Outcome, Error>>;

pub(crate) async fn storm(arguments: Storm, mut signals: Signals) -> Result<Exit, Error> {
    let deployment = Deployment::new(arguments.world, None);
    let jobs = match (arguments.jobs, deployment.ports.iter().any(|port| *port != 0)) {
        (Some(2..), true) => return Err(Error::Invalid("runs on fixed ports need --jobs to be 1".into())),
        (jobs, has_fixed_ports) => jobs.unwrap_or(if has_fixed_ports { 1 } else { DEFAULT_JOBS }),
    };
    let (stopper, stop) = watch::channel(());
    let test = Arc::new(Test {
        worlds: Worlds::listen(deployment.clone(), Host::loopback(), 0).await?,
        deployment,
        command: arguments.command,
        timeout: arguments.timeout,
        stop,
    });
    let mut runs = Runs::new();
    let exit = tokio::select! {
        exit = search(&test, &mut runs, jobs.into(), arguments.seeds, arguments.seed) => exit,
        signal = signals.next() => Ok(Exit::Signal(signal)),
    };
    show_progress("");
    drop(stopper);
    while runs.join_next().await.is_some() {}
    exit
}

async fn search(test: &Arc<Test>, runs: &mut Runs, jobs: usize, seeds: u64, seed: Option<u64>) -> Result<Exit, Error> {
    show_progress("storm: a first run without faults");
    runs.spawn(Arc::clone(test).run(PROBE, 1, Vec::new()));
    let probe = next(runs).await?;
    if let Some(failure) = probe.failure {
        return test.report(&probe.world, failure, FaultSearch::remark(false, true));
    }
    let mut search = FaultSearch::new(probe.world, seeds, seed);
    if let Some(warning) = search.warning() {
        show_progress("");
        crate::eprint(&format!("warning: {warning}"));
    }
    show_progress("storm: runs with faults");
    let mut failures = BTreeMap::new();
    let verdict = loop {
        if let Some(verdict) = search.verdict() {
            break verdict;
        }
        while runs.len() < jobs
            && let Some(run) = search.next_run()
        {
            runs.spawn(Arc::clone(test).run(run.id, run.seed, run.faults));
        }
        let outcome = next(runs).await?;
        let progress = search.finished(outcome.id, &outcome.applied, outcome.failure.is_some());
        failures.extend(outcome.failure.map(|failure| (outcome.id, (outcome.world, failure))));
        show_progress(&match progress.filter(|_| failures.is_empty()) {
            Some((done, all)) => format!("storm: {done} of {all} runs have passed"),
            None => "storm: a run has failed; removing the faults that it does not need".into(),
        });
    };
    show_progress("");
    match verdict {
        Verdict::Passed { summary, .. } => {
            crate::print(&summary);
            Ok(Exit::Success)
        }
        Verdict::Failed { id, remark, .. } => {
            let (world, failure) = failures.remove(&id).ok_or(Error::Stopped)?;
            test.report(&world, failure, &remark)
        }
        Verdict::NoFaults { message } => {
            crate::eprint(&format!("quorate: the storm proved nothing: {message}"));
            crate::eprint("The command finds its servers in QUORATE_URL, QUORATE_ADDRESSES or QUORATE_SENTINELS.");
            Ok(Exit::NoFaults)
        }
    }
}

async fn next(runs: &mut Runs) -> Result<Outcome, Error> {
    runs.join_next().await.and_then(Result::ok).ok_or(Error::Stopped)?
}

impl Test {
    async fn run(self: Arc<Self>, id: u64, seed: u64, faults: Vec<Fault>) -> Result<Outcome, Error> {
        let deployment = Deployment {
            seed: Some(seed),
            ..self.deployment.clone()
        };
        let (world_id, servers) = self.worlds.create(deployment, Start::OnConnect).await?;
        let count = faults.len();
        let plan = move |world: &mut World| {
            faults
                .concat()
                .iter()
                .try_for_each(|(after, action)| world.plan(*after, action))
        };
        servers.listener.with_world(plan).await??;
        let failure = process::run(&self.command, &servers.addresses, self.timeout, self.stop.clone()).await?;
        let world = self.worlds.remove(world_id).await?;
        Ok(Outcome {
            id,
            applied: world.applied_faults(count),
            world,
            failure,
        })
    }

    fn report(&self, world: &World, failure: Failure, remark: &str) -> Result<Exit, Error> {
        let (seed, cause, report) = (
            world.config().seed,
            failure.cause.clone(),
            Reporter::default().report(world)?,
        );
        let output = failure
            .into_output()
            .map_err(Error::io("cannot read the command's output"))?;
        let (output, repeat) = (output.trim_end(), self.command_line(seed));
        show_progress("");
        crate::print(format!("{output}\n\nseed {seed}: {cause}\n{remark}{report}\nrepeat it: {repeat}").trim_start());
        Ok(Exit::Failure)
    }

    /// Returns the shell command that runs a seed again.
    fn command_line(&self, seed: u64) -> String {
        let deployment = &self.deployment;
        let mut words = Vec::from(["quorate", "storm", deployment.system.name()].map(String::from));
        let mut add = |name: &str, value: String| match value.starts_with('-') {
            true => words.push(format!("{name}={value}")),
            false => words.extend([name.into(), value]),
        };
        add("--seed", seed.to_string());
        deployment
            .ports
            .iter()
            .for_each(|port| add("--ports", port.to_string()));
        deployment
            .password
            .iter()
            .for_each(|text| add("--password", text.clone()));
        deployment
            .master_name
            .iter()
            .for_each(|name| add("--master-name", name.clone()));
        deployment
            .settings
            .iter()
            .for_each(|(name, value)| add("--set", format!("{name}={value}")));
        if self.timeout != DEFAULT_TIMEOUT {
            add("--timeout", print_time(self.timeout));
        }
        words.push("--".into());
        words.extend(self.command.iter().map(|word| word.to_string_lossy().into_owned()));
        // Arguments cannot contain NUL, which is all that cannot be quoted.
        shlex::try_join(words.iter().map(String::as_str)).unwrap_or_default()
    }
}

/// Replaces the progress line, if stderr is a terminal.
fn show_progress(line: &str) {
    if io::stderr().is_terminal() {
        _ = write!(io::stderr(), "\r\x1b[K{line}");
    }
}
