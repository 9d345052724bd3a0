//! The runs of a test command in a drill or a storm, each with its own servers.

use std::ffi::OsString;
use std::io::{self, IsTerminal, Write};
use std::sync::Arc;
use std::time::Duration;

use quorate_simulator::defaults::RUN_TIMEOUT_S;
use quorate_simulator::{SECOND, Time, World, print_time};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::arguments;
use crate::control::{Worlds, blocking};
use crate::error::{Error, Exit};
use crate::listener::{Listener, Start};
use crate::process::{self, Output};
use crate::servers::{Deployment, Host};
use crate::signals::Signals;

pub(crate) struct Runs {
    test: Arc<Test>,
    jobs: usize,
    running: JoinSet<Result<Outcome, Error>>,
}

/// What all runs share.
struct Test {
    worlds: Arc<Worlds>,
    deployment: Deployment,
    command: Vec<OsString>,
    timeout: Option<Time>,
    is_strict: bool,
    stop: watch::Receiver<()>,
}

pub(crate) struct Outcome {
    pub(crate) id: u64,
    pub(crate) world: World,
    /// The number of a storm's faults that were planned.
    pub(crate) faults: usize,
    pub(crate) failure: Option<String>,
    pub(crate) output: Output,
}

/// Plans a run's faults, and returns their number.
type Plan = Box<dyn FnOnce(&mut World) -> Result<usize, quorate_simulator::Error> + Send>;

/// Calls `direct` to perform runs. No process outlives this call, even if a signal ends it.
pub(crate) async fn with_runs(
    arguments: arguments::Test,
    default_jobs: u8,
    mut signals: Signals,
    direct: impl AsyncFnOnce(&mut Runs) -> Result<Exit, Error>,
) -> Result<Exit, Error> {
    let deployment = Deployment::new(arguments.world, None);
    let jobs = match (arguments.jobs, deployment.ports.iter().any(|port| *port != 0)) {
        (Some(2..), true) => return Err(Error::Invalid("runs on fixed ports need --jobs to be 1".into())),
        (jobs, has_fixed_ports) => jobs.unwrap_or(if has_fixed_ports { 1 } else { default_jobs }),
    };
    let (stopper, stop) = watch::channel(());
    let test = Arc::new(Test {
        worlds: Worlds::listen(deployment.clone(), Host::loopback(), 0).await?,
        deployment,
        command: arguments.command,
        timeout: arguments.timeout,
        is_strict: arguments.strict,
        stop,
    });
    let mut runs = Runs {
        test,
        jobs: jobs.into(),
        running: JoinSet::new(),
    };
    let exit = tokio::select! {
        exit = direct(&mut runs) => exit,
        signal = signals.next() => Ok(Exit::Signal(signal)),
    };
    show_progress("");
    drop(stopper);
    while runs.running.join_next().await.is_some() {}
    exit
}

impl Runs {
    /// Performs the first run, which has no faults.
    pub(crate) async fn probe(&mut self, verb: &str) -> Result<Outcome, Error> {
        show_progress(&format!("{verb}: a first run without faults"));
        self.start(0, 1, Box::new(|_| Ok(0)));
        let probe = self.next().await?;
        show_progress("");
        if let Some(warning) = probe.world.unsupported_warning().filter(|_| probe.failure.is_none()) {
            crate::eprint(&format!("warning: {warning}"));
        }
        Ok(probe)
    }

    pub(crate) fn has_room(&self) -> bool {
        self.running.len() < self.jobs
    }

    pub(crate) fn start(&mut self, id: u64, seed: u64, plan: Plan) {
        self.running.spawn(Arc::clone(&self.test).run(id, seed, plan));
    }

    pub(crate) async fn next(&mut self) -> Result<Outcome, Error> {
        self.running
            .join_next()
            .await
            .and_then(Result::ok)
            .ok_or(Error::Stopped)?
    }

    /// Returns the shell command that repeats a run, which `options` select.
    pub(crate) fn command_line(&self, verb: &str, options: &[&str]) -> String {
        let Test {
            deployment,
            command,
            timeout,
            is_strict,
            ..
        } = &*self.test;
        let start = ["quorate", verb, deployment.system.name()]
            .into_iter()
            .chain(options.iter().copied());
        let mut words = Vec::from_iter(start.chain(is_strict.then_some("--strict")).map(String::from));
        let ports = deployment.ports.iter().map(|port| ("ports", port.to_string()));
        let logins = deployment.guest_settings().map(|(name, value)| (name, value.clone()));
        let settings = deployment
            .settings
            .iter()
            .map(|(name, value)| ("set", format!("{name}={value}")));
        for (name, value) in ports
            .chain(logins)
            .chain(settings)
            .chain(timeout.map(|time| ("timeout", print_time(time))))
        {
            match value.starts_with('-') {
                true => words.push(format!("--{name}={value}")),
                false => words.extend([format!("--{name}"), value]),
            }
        }
        words.push("--".into());
        words.extend(command.iter().map(|word| word.to_string_lossy().into_owned()));
        // Arguments cannot contain NUL, which is all that cannot be quoted.
        shlex::try_join(words.iter().map(String::as_str)).unwrap_or_default()
    }
}

impl Test {
    async fn run(self: Arc<Self>, id: u64, seed: u64, plan: Plan) -> Result<Outcome, Error> {
        let deployment = Deployment {
            seed: Some(seed),
            ..self.deployment.clone()
        };
        let (world_id, servers) = self.worlds.create(deployment, Start::OnConnect).await?;
        let faults = servers.listener.with_world(plan).await??;
        let (failure, output) =
            process::run(&self.command, &servers.addresses, self.deadline(&servers.listener)).await?;
        let world = self.worlds.remove(world_id).await?;
        blocking(move || {
            let failure = failure.or_else(|| world.run_failure(faults, self.is_strict));
            Outcome {
                id,
                world,
                faults,
                failure,
                output,
            }
        })
        .await
    }

    /// Waits until a run has to be ended, and returns the reason.
    async fn deadline(&self, listener: &Listener) -> String {
        let (limit, mut stop) = (self.timeout.unwrap_or(RUN_TIMEOUT_S * SECOND), self.stop.clone());
        let hang = async {
            loop {
                sleep(Duration::from_secs(1)).await;
                if let Ok(Some(reason)) = listener.with_world(|world| world.drill_hang()).await {
                    return reason;
                }
            }
        };
        tokio::select! {
            () = sleep(Duration::from_micros(limit)) => format!("the command did not end within {}", print_time(limit)),
            reason = hang, if self.timeout.is_none() => reason,
            _ = stop.changed() => "the run was interrupted".into(),
        }
    }
}

pub(crate) fn proved_nothing(verb: &str, reason: &str) -> Exit {
    crate::eprint(&format!("quorate: the {verb} proved nothing: {reason}"));
    crate::eprint("The command finds its servers in QUORATE_URL, QUORATE_ADDRESSES or QUORATE_SENTINELS.");
    Exit::NoFaults
}

/// Replaces the progress line, if stderr is a terminal.
pub(crate) fn show_progress(line: &str) {
    if io::stderr().is_terminal() {
        _ = write!(io::stderr(), "\r\x1b[K{line}");
    }
}
