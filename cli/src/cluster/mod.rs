//! `quorate cluster`: a dry run of the operation gives the plan, and a second run carries it out.

pub(crate) mod arguments;
mod driver;
mod progress;
mod prompt;
mod report;
mod table;
mod tls;

use std::io::{self, IsTerminal};

use quorate::cluster::Address;
use quorate::cluster::operation::{self, Cause, Config, Goal, Operation, Report};
use quorate::cluster::planning::PlanningError;
use quorate_simulator::MILLISECOND;

use crate::error::{Error, Exit};
use crate::signals::Signals;
use arguments::{Action, Cluster, Connection, Consent, Moving, address};
use driver::{Driver, Outcome};
use prompt::Answer;
use report::Printer;

const PASSWORD_VARIABLES: [&str; 2] = ["REDISCLI_AUTH", "VALKEYCLI_AUTH"];

pub(crate) fn cluster(arguments: &Cluster) -> Result<Exit, Error> {
    let (mut config, has_tls) = seeds(arguments.action.seeds())?;
    let tls = tls::connector(&arguments.connection, has_tls)?;
    let goal = arguments.action.goal(&config.seeds)?;
    if let Some(timeout) = arguments.timeout {
        config.timeout_ms = timeout / MILLISECOND;
    }
    config.force = matches!(
        arguments.action,
        Action::Create { force: true, .. } | Action::Failover { force: true, .. }
    );
    if let Some(consent) = arguments.action.consent() {
        config.allow_less_redundancy = consent.allow_less_redundancy;
        config.allow_server_faults = consent.allow_server_faults;
    }
    if let Some(moving) = arguments.action.moving() {
        config.force = moving.force;
        config.atomic = !moving.no_atomic;
        config.keys_per_migrate = moving.keys_per_migrate.unwrap_or(config.keys_per_migrate);
        config.allow_large_keys = moving.allow_large_keys;
        config.allow_eviction = moving.allow_eviction;
    }
    crate::with_signals(|mut signals| async move {
        if let Some(exit) = log_in(&mut config, &arguments.connection, &mut signals).await? {
            return Ok(exit);
        }
        let printer = Printer::new(arguments, &config, tls.is_some());
        let mut session = Session {
            driver: Driver::new(tls),
            signals,
            printer,
            config,
            goal,
        };
        match arguments.action.consent() {
            Some(consent) => session.change(consent).await,
            None => session.check().await,
        }
    })
}

struct Session {
    driver: Driver,
    signals: Signals,
    printer: Printer,
    config: Config,
    goal: Goal,
}

impl Session {
    async fn check(&mut self) -> Result<Exit, Error> {
        let (operation, report) = match self.run(None).await? {
            Ok(done) => done,
            Err(exit) => return Ok(exit),
        };
        self.printer.check(&operation, &report);
        Ok(if report.problems.is_empty() {
            Exit::Success
        } else {
            Exit::Failure
        })
    }

    async fn change(&mut self, consent: &Consent) -> Result<Exit, Error> {
        let mut confirmed: Option<Report> = None;
        // The cluster can change while the question is open, so each answer is followed by another dry run.
        let plan = loop {
            let (operation, plan) = match self.run(None).await? {
                Ok(done) => done,
                Err(exit) => return Ok(exit),
            };
            if let Some(confirmed) = confirmed {
                if plan.changes.iter().all(|change| confirmed.changes.contains(change)) {
                    break confirmed;
                }
                self.printer.outdated();
            }
            self.printer.plan(&operation, &plan);
            if consent.dry_run || plan.changes.is_empty() {
                self.printer.unchanged(&operation, &plan, consent.dry_run);
                return Ok(Exit::Success);
            }
            if consent.yes {
                break plan;
            }
            if let Some(exit) = self.ask().await? {
                self.printer.declined();
                return Ok(exit);
            }
            confirmed = Some(plan);
        };
        let started = std::time::Instant::now();
        Ok(match self.run(Some(&plan)).await? {
            Ok((operation, report)) => {
                self.printer.done(&operation, &plan, &report, started.elapsed());
                Exit::Success
            }
            Err(exit) => exit,
        })
    }

    /// Runs the operation, which changes nothing without a plan. If it ends before its goal, this prints the reason and
    /// returns the exit code.
    async fn run(&mut self, plan: Option<&Report>) -> Result<Result<(Operation, Report), Exit>, Error> {
        let mut config = self.config.clone();
        let is_read_only = plan.is_none();
        config.dry_run = is_read_only && self.goal != Goal::Check;
        let started = Operation::new(config, self.goal.clone(), self.driver.now());
        let mut operation = started.map_err(|error| Error::Invalid(report::message(&error)))?;
        let Outcome { result, signal } = self.driver.drive(&mut operation, &mut self.signals, plan).await;
        Ok(match (result, signal) {
            (Some(Ok(report)), None) => Ok((operation, report)),
            (Some(Ok(report)), Some(_)) if !is_read_only => Ok((operation, report)),
            (Some(Err(error)), signal) => {
                self.printer.failed(&error, is_read_only);
                Err(signal.map_or_else(|| self.exit_for(&error, is_read_only), Exit::Signal))
            }
            (_, signal) => {
                self.printer.failed(&Cause::Stopped.into(), is_read_only);
                Err(signal.map_or(Exit::Failure, Exit::Signal))
            }
        })
    }

    fn exit_for(&self, error: &operation::Error, is_read_only: bool) -> Exit {
        let is_seed = error.node.as_ref().is_some_and(|node| self.config.seeds.contains(node));
        match error.cause {
            Cause::InvalidConfig(_) | Cause::UnknownNode(_) | Cause::Planning(PlanningError::InvalidWeight) => {
                Exit::Unusable
            }
            Cause::Unreachable(_) if is_read_only && is_seed && !self.driver.has_heard => Exit::Unusable,
            _ => Exit::Failure,
        }
    }

    /// Returns the exit code, unless the user agrees.
    async fn ask(&mut self) -> Result<Option<Exit>, Error> {
        match prompt::ask("Proceed? Type yes: ", &mut self.signals).await {
            Answer::Line(line) if matches!(&*line.trim().to_lowercase(), "yes" | "y") => Ok(None),
            Answer::Line(_) => Ok(Some(Exit::Failure)),
            Answer::Missing => Err(Error::Invalid(
                "no answer, so nothing was changed; a script passes --yes".into(),
            )),
            Answer::Signal(number) => Ok(Some(Exit::Signal(number))),
        }
    }
}

impl Action {
    fn seeds(&self) -> &[String] {
        match self {
            Self::Create { nodes, .. } => nodes,
            Self::RemoveNode { seed, .. } | Self::Failover { node: seed, .. } | Self::Replicate { node: seed, .. } => {
                std::slice::from_ref(seed)
            }
            Self::Check { seeds }
            | Self::AddNode { seeds, .. }
            | Self::Move { seeds, .. }
            | Self::Rebalance { seeds, .. }
            | Self::Fix { seeds, .. } => &seeds.seeds,
        }
    }

    fn goal(&self, seeds: &[Address]) -> Result<Goal, Error> {
        let only_seed = || match seeds {
            [node] => Ok(node.to_string()),
            _ => Err(Error::Invalid("expected the address of one node".into())),
        };
        Ok(match self {
            Self::Check { .. } => Goal::Check,
            Self::Create { replicas, .. } => Goal::Create { replicas: *replicas },
            Self::AddNode { node, replica_of, .. } => Goal::AddNode {
                node: address(node).map_err(Error::Invalid)?,
                replica_of: replica_of.clone(),
            },
            Self::RemoveNode {
                node, dissolve: true, ..
            } => Goal::Dissolve { node: node.clone() },
            Self::RemoveNode { node, .. } => Goal::RemoveNode { node: node.clone() },
            Self::Failover { .. } => Goal::Failover { node: only_seed()? },
            Self::Replicate { primary, .. } => Goal::Replicate {
                node: only_seed()?,
                primary: primary.clone(),
            },
            Self::Move {
                to, total: Some(total), ..
            } => Goal::Reshard {
                total: *total,
                to: to.clone(),
            },
            Self::Move { to, slots, .. } => Goal::MoveSlots {
                slots: slots.iter().flat_map(|&(first, last)| first..=last).collect(),
                to: to.clone(),
            },
            Self::Rebalance {
                weights,
                by_memory: true,
                ..
            } => Goal::RebalanceMemory {
                weights: weights.clone(),
            },
            Self::Rebalance { weights, .. } => Goal::Rebalance {
                weights: weights.clone(),
            },
            Self::Fix { .. } => Goal::Fix,
        })
    }

    fn moving(&self) -> Option<&Moving> {
        match self {
            Self::Check { .. }
            | Self::Create { .. }
            | Self::AddNode { .. }
            | Self::Failover { .. }
            | Self::Replicate { .. } => None,
            Self::RemoveNode { moving, .. }
            | Self::Move { moving, .. }
            | Self::Rebalance { moving, .. }
            | Self::Fix { moving, .. } => Some(moving),
        }
    }

    /// Returns `None` for the action that changes nothing.
    fn consent(&self) -> Option<&Consent> {
        match self {
            Self::Create { consent, .. }
            | Self::AddNode { consent, .. }
            | Self::Failover { consent, .. }
            | Self::Replicate { consent, .. } => Some(consent),
            _ => self.moving().map(|moving| &moving.consent),
        }
    }
}

/// Returns the settings with these seeds, and whether their URL asks for TLS.
fn seeds(words: &[String]) -> Result<(Config, bool), Error> {
    match words {
        [url] if url.contains("://") => match Config::from_url(url) {
            Ok((Config { password: Some(_), .. }, _)) => Err(Error::Invalid(
                "other users can read a command line, so take the password out of the URL; set REDISCLI_AUTH, or pass --askpass".into(),
            )),
            result => result.map_err(|error| Error::Invalid(error.to_string())),
        },
        _ if words.iter().any(|word| word.contains("://")) => Err(Error::Invalid(
            "a URL must be the only seed; list several nodes in it, as in redis-cluster://HOST:PORT,HOST:PORT".into(),
        )),
        _ => {
            let addresses = words.iter().flat_map(|word| word.split(',')).map(address);
            Ok((
                Config::new(addresses.collect::<Result<_, _>>().map_err(Error::Invalid)?),
                false,
            ))
        }
    }
}

/// Completes the login. An option overrides the URL and the environment. Returns an exit code if a signal ends the
/// prompt.
async fn log_in(config: &mut Config, connection: &Connection, signals: &mut Signals) -> Result<Option<Exit>, Error> {
    if connection.user.is_some() {
        config.username.clone_from(&connection.user);
    }
    let mut values = PASSWORD_VARIABLES.iter().filter_map(|name| std::env::var(name).ok());
    config.password = values.find(|value| !value.is_empty());
    let is_missing = config.username.is_some() && config.password.is_none();
    if !io::stdin().is_terminal() && !connection.askpass && is_missing {
        return Err(Error::Invalid(
            "the user needs a password; set REDISCLI_AUTH, or pass --askpass".into(),
        ));
    }
    if connection.askpass || is_missing {
        match prompt::ask_password(signals).await? {
            Answer::Line(password) => config.password = Some(password),
            Answer::Missing => return Err(Error::Invalid("the input ended before the password".into())),
            Answer::Signal(number) => return Ok(Some(Exit::Signal(number))),
        }
    }
    Ok(None)
}
