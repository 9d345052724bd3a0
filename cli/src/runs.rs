//! The runs of a test command in a drill or a storm, each with its own servers.

use std::convert::Infallible;
use std::ffi::OsString;
use std::io::{self, IsTerminal, Write};
use std::sync::Arc;
use std::time::Duration;

use quorate_simulator::runs::{concurrent_runs, time_limit};
use quorate_simulator::{SECOND, Time, World, print_time};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::arguments;
use crate::control::{Worlds, blocking};
use crate::error::{Error, Exit};
use crate::listener::{Listener, Start};
use crate::process::{self, Output, Stop};
use crate::servers::{Deployment, Host};
use crate::signals::Signals;
use crate::variables::Variables;
use crate::work::Work;

const ADDRESS_HINT: &str = "The command finds its servers in QUORATE_URL, QUORATE_ADDRESSES or QUORATE_SENTINELS, and any password in QUORATE_PASSWORD. \
    For another variable, add --env REDIS_URL={{QUORATE_URL}}; for a fixed address, --ports 6379.";
pub(crate) const WORK_HINT: &str =
    "A service that waits for requests or jobs needs --work, with a command that gives it one.";

/// How often a run's world is asked whether the run can end.
const POLL: Duration = Duration::from_millis(500);
/// After this long without a steady activity, a drill's first run says what it waits for.
const NOTICE_AFTER: Duration = Duration::from_secs(20);
/// A program that was written for a drill works for about a minute. One that goes on is probably a service.
const SERVICE_NOTICE_AFTER: Time = 65 * SECOND;

pub(crate) struct Runs {
    test: Arc<Test>,
    jobs: usize,
    /// These apply to the runs that start from now on.
    pub(crate) ending: Ending,
    pub(crate) work: Option<Arc<[OsString]>>,
    running: JoinSet<Result<Outcome, Error>>,
}

/// What ends a run, apart from the command's exit.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ending {
    /// The timeout or a hang, either of which is a failure.
    Failure,
    /// The command is a service if it is still at work after this long, or at the timeout.
    Observation(Time),
    /// The service's verdict, or the timeout.
    Verdict,
}

/// What all runs share.
struct Test {
    worlds: Arc<Worlds>,
    deployment: Deployment,
    command: Vec<OsString>,
    variables: Vec<(String, String)>,
    timeout: Option<Time>,
    /// The `timeout`, or its default.
    limit: Time,
    is_strict: bool,
    stop: watch::Receiver<()>,
}

pub(crate) struct Outcome {
    pub(crate) id: u64,
    pub(crate) world: World,
    /// The number of a storm's faults that were planned.
    pub(crate) faults: usize,
    pub(crate) failure: Option<String>,
    /// Whether that failure is the command's own exit code.
    pub(crate) has_exited_with_error: bool,
    pub(crate) output: Output,
    /// The cause and the output of the work command's last run, if that has failed.
    pub(crate) work_failure: Option<(String, Output)>,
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
    let has_fixed_ports = deployment.ports.iter().any(|port| *port != 0);
    let invalid_option = |message| Error::Invalid(format!("--{message}"));
    let jobs = concurrent_runs(arguments.jobs.map(usize::from), default_jobs.into(), has_fixed_ports)
        .map_err(invalid_option)?;
    let limit = time_limit(arguments.timeout).map_err(invalid_option)?;
    let (stopper, stop) = watch::channel(());
    let test = Arc::new(Test {
        worlds: Worlds::listen(deployment.clone(), Host::loopback(), 0).await?,
        deployment,
        command: arguments.command,
        variables: arguments.variables,
        timeout: arguments.timeout,
        limit,
        is_strict: arguments.strict,
        stop,
    });
    let mut runs = Runs {
        test,
        jobs,
        ending: Ending::Failure,
        work: None,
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
        let (test, work) = (Arc::clone(&self.test), self.work.clone().map(Work::new));
        self.running.spawn(test.run(id, seed, plan, self.ending, work));
    }

    pub(crate) async fn next(&mut self) -> Result<Outcome, Error> {
        self.running
            .join_next()
            .await
            .and_then(Result::ok)
            .ok_or(Error::Stopped)?
    }

    /// Returns the shell command that repeats a run, which `options` select. It has the stand-ins for the passwords of that
    /// run's `world`.
    pub(crate) fn command_line(&self, verb: &str, options: &[&str], world: &World) -> String {
        let Test {
            deployment,
            command,
            variables,
            timeout,
            is_strict,
            ..
        } = &*self.test;
        let start = ["quorate", verb, deployment.system.name()]
            .into_iter()
            .chain(options.iter().copied());
        let mut words = Vec::from_iter(start.chain(is_strict.then_some("--strict")).map(String::from));
        let ports = deployment.ports.iter().map(|port| ("ports", port.to_string()));
        let logins = deployment
            .guest_settings()
            .map(|(name, value)| (name, world.recorded_setting(name, value)));
        let settings = deployment
            .settings
            .iter()
            .map(|(name, value)| ("set", format!("{name}={value}")));
        let variables = variables
            .iter()
            .map(|(name, value)| ("env", format!("{name}={}", world.hide_passwords(value))));
        for (name, value) in ports
            .chain(logins)
            .chain(variables)
            .chain(settings)
            .chain(timeout.map(|time| ("timeout", print_time(time))))
        {
            match value.starts_with('-') {
                true => words.push(format!("--{name}={value}")),
                false => words.extend([format!("--{name}"), value]),
            }
        }
        words.push("--".into());
        words.extend(command.iter().map(|word| world.hide_passwords(word.to_string_lossy())));
        // Arguments cannot contain NUL, which is all that cannot be quoted.
        shlex::try_join(words.iter().map(String::as_str)).unwrap_or_default()
    }
}

impl Test {
    async fn run(
        self: Arc<Self>,
        id: u64,
        seed: u64,
        plan: Plan,
        ending: Ending,
        work: Option<Work>,
    ) -> Result<Outcome, Error> {
        let deployment = Deployment {
            seed: Some(seed),
            ..self.deployment.clone()
        };
        let (world_id, servers) = self.worlds.create(deployment, Start::OnConnect).await?;
        let faults = servers.listener.with_world(plan).await??;
        let (listener, variables) = (&servers.listener, Variables::new(&servers.addresses, &self.variables)?);
        let deadline = async {
            tokio::select! {
                stop = self.deadline(listener, ending) => stop,
                Err(error) = give_work(work.as_ref(), listener, &variables) => Err(error),
                never = suggest_observe(listener), if ending == Ending::Observation(Time::MAX) => match never {},
                never = explain_waiting(listener, work.as_ref()), if matches!(ending, Ending::Observation(_)) => match never {},
            }
        };
        let (failure, output) = process::run(&self.command, &variables, deadline).await?;
        let world = self.worlds.remove(world_id).await?;
        blocking(move || {
            let has_exited_with_error = failure.as_ref().is_some_and(|failure| failure.has_exited);
            let failure = failure
                .map(|failure| failure.cause)
                .or_else(|| world.run_failure(faults, self.is_strict));
            Outcome {
                id,
                world,
                faults,
                failure,
                has_exited_with_error,
                output,
                work_failure: work.and_then(|work| work.take_failure()),
            }
        })
        .await
    }

    /// Waits until a run has to be ended, and returns the reason.
    async fn deadline(&self, listener: &Listener, ending: Ending) -> Result<Stop, Error> {
        let (limit, timeout, mut stop) = (self.limit, self.timeout, self.stop.clone());
        let overdue = move |world: &World, elapsed| world.overdue_run("the command", elapsed, timeout);
        let early_end = async {
            loop {
                sleep(POLL).await;
                let ask = move |world: &mut World| match ending {
                    Ending::Failure => overdue(world, 0).map(Stop::Failure),
                    Ending::Observation(time) if world.drill_sees_service(time) => Some(stop_service(world)),
                    Ending::Verdict if world.drill_has_verdict() => Some(stop_service(world)),
                    _ => None,
                };
                if let Some(stop) = listener.with_world(ask).await? {
                    return Ok(stop);
                }
            }
        };
        let time_out = move |world: &mut World| match ending {
            Ending::Observation(_) if world.drill_sees_service(0) => stop_service(world),
            Ending::Verdict => stop_service(world),
            _ => Stop::Failure(overdue(world, limit).unwrap_or_default()),
        };
        tokio::select! {
            () = sleep(Duration::from_micros(limit)) => listener.with_world(time_out).await,
            stop = early_end => stop,
            _ = stop.changed() => Ok(Stop::Failure("the run was interrupted".into())),
        }
    }
}

fn stop_service(world: &mut World) -> Stop {
    world.drill_stop();
    Stop::Service
}

/// Repeats the work command. Without one, it returns at once.
async fn give_work(work: Option<&Work>, listener: &Listener, variables: &Variables) -> Result<(), Error> {
    match work {
        Some(work) => work.repeat(listener, variables).await,
        None => Ok(()),
    }
}

/// Says once why a first run goes on without anything to drill. A slow start looks the same, so it does not end the run.
async fn explain_waiting(listener: &Listener, work: Option<&Work>) -> Infallible {
    sleep(NOTICE_AFTER).await;
    let ask = |world: &mut World| {
        (
            world.has_served_guests(),
            unserved_hint(world),
            world.drill_sees_service(0),
        )
    };
    if let Ok((is_served, unserved, false)) = listener.with_world(ask).await {
        let failure = work.and_then(Work::take_failure);
        let describe = move |world: &mut World| crate::work::describe_failure(failure?, world).ok();
        let hint = match listener.with_world(describe).await {
            Ok(Some(failure)) => failure,
            _ if work.is_some() && is_served => "--work has not succeeded often enough yet.".into(),
            _ if work.is_some() => unserved,
            _ if is_served => WORK_HINT.into(),
            _ => format!("{WORK_HINT}\n{unserved}"),
        };
        show_progress("");
        crate::eprint(&format!(
            "drill: still waiting for the command to use the servers regularly. A slow start is fine.\n{hint}"
        ));
    }
    std::future::pending().await
}

/// Says once how to shorten the first run of a command that seems to be a service.
async fn suggest_observe(listener: &Listener) -> Infallible {
    let ask = |world: &mut World| world.drill_sees_service(SERVICE_NOTICE_AFTER);
    while let Ok(false) = listener.with_world(ask).await {
        sleep(POLL).await;
    }
    show_progress("");
    crate::eprint(
        "drill: waiting for the command to end, or for the timeout. For a service, --observe 20s saves that time.",
    );
    std::future::pending().await
}

/// Returns the advice for a command that the servers have not served.
pub(crate) fn unserved_hint(world: &World) -> String {
    match world.drill_last_error() {
        Some(code) => {
            format!("The servers refused the command with {code}. Any password is in QUORATE_PASSWORD and QUORATE_URL.")
        }
        None => ADDRESS_HINT.into(),
    }
}

pub(crate) fn proved_nothing(verb: &str, reason: &str) -> Exit {
    crate::eprint(&format!("quorate: the {verb} proved nothing: {reason}"));
    crate::eprint(ADDRESS_HINT);
    Exit::NoFaults
}

/// Replaces the progress line, if stderr is a terminal.
pub(crate) fn show_progress(line: &str) {
    if io::stderr().is_terminal() {
        _ = write!(io::stderr(), "\r\x1b[K{line}");
    }
}
