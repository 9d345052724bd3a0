//! The single thread that owns the sentinel and its configuration file.
//!
//! It follows the driver contract of `quorate::sentinel`: create the sentinel from the persisted state (1), feed it
//! inputs (2), and process its outputs until there are none (3). All other threads communicate with it through
//! channels.

use std::collections::BTreeMap;
use std::error::Error;
use std::fs;
use std::io::Write;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::ExitStatusExt;
use std::process::{Child, Command, ExitCode, ExitStatus, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use quorate::resp::try_encode_command;
use quorate::sentinel::{
    ClientId, Error as SentinelError, LinkId, Millis, Output, ScriptExit, ScriptId, Sentinel, script_paths,
};

use crate::file::ConfigFile;
use crate::network::{self, Connection, Event};

pub(crate) struct Driver {
    sentinel: Sentinel,
    file: ConfigFile,
    /// A full disk must not stop the sentinel, so errors in writing this are ignored.
    log: Box<dyn Write>,
    links: BTreeMap<LinkId, Connection>,
    clients: BTreeMap<ClientId, Connection>,
    scripts: BTreeMap<ScriptId, Child>,
    may_run_scripts: bool,
    events: SyncSender<Event>,
}

impl Driver {
    /// 1. Creates the sentinel from the persisted state.
    pub(crate) fn new(
        file: ConfigFile,
        log: Box<dyn Write>,
        events: SyncSender<Event>,
        may_run_scripts: bool,
    ) -> Result<Self, Box<dyn Error>> {
        Ok(Self {
            sentinel: Sentinel::new(file.config(), &file.lines, now())?,
            file,
            log,
            links: BTreeMap::new(),
            clients: BTreeMap::new(),
            scripts: BTreeMap::new(),
            may_run_scripts,
            events,
        })
    }

    /// Runs until a client sends `SHUTDOWN`.
    pub(crate) fn run(&mut self, events: &Receiver<Event>) -> Result<ExitCode, Box<dyn Error>> {
        let mut next_tick = Instant::now();
        loop {
            match events.recv_timeout(next_tick.saturating_duration_since(Instant::now())) {
                Ok(event) => self.handle_event(event)?,
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return Ok(ExitCode::SUCCESS),
            }
            if Instant::now() >= next_tick {
                self.collect_scripts()?;
                if let Some((user_us, system_us)) = cpu_time() {
                    self.sentinel.cpu_used(user_us, system_us);
                }
                self.sentinel.tick(now());
                let period = u64::try_from(self.sentinel.tick_period())?;
                next_tick = Instant::now() + Duration::from_millis(period);
            }
            if let Some(code) = self.process_outputs()? {
                return Ok(code);
            }
        }
    }

    /// 2. Feeds an event to the sentinel.
    fn handle_event(&mut self, event: Event) -> Result<(), SentinelError> {
        let now = now();
        match event {
            Event::Accepted(client, address, connection) => {
                self.clients.insert(client, connection);
                self.sentinel.accepted(client, &address.to_string(), now);
            }
            // The command was queued before the client was closed.
            Event::Command(client, _) if !self.clients.contains_key(&client) => {}
            Event::Command(client, argv) => {
                let argv: Vec<&[u8]> = argv.iter().map(Vec::as_slice).collect();
                for path in script_paths(&argv).iter().filter(|path| !is_executable(path)) {
                    self.sentinel.script_missing(path);
                }
                self.sentinel.command(client, &argv, now);
            }
            Event::ClientClosed(client) => {
                self.clients.remove(&client);
                self.sentinel.client_closed(client);
            }
            Event::Connected(link) => ignore_closed_link(self.sentinel.connected(link))?,
            Event::Reply(link, reply) => match self.sentinel.reply(link, &reply, now) {
                // Later replies could no longer be matched to their commands.
                Err(SentinelError::UnexpectedReply(_)) => self.close_link(link)?,
                outcome => ignore_closed_link(outcome)?,
            },
            Event::Disconnected(link) => self.close_link(link)?,
            Event::Resolved(host, ip) => self.sentinel.resolved(&host, ip.as_deref(), now),
        }
        Ok(())
    }

    /// 3. Processes the sentinel's outputs in order, until there are none. Returns an exit code if it wants to exit.
    fn process_outputs(&mut self) -> Result<Option<ExitCode>, Box<dyn Error>> {
        while let Some((output, reply)) = self.sentinel.poll_encoded() {
            match output {
                Output::Connect { link, address, .. } => {
                    let connection = network::connect(link, address.target(), address.port, self.events.clone());
                    self.links.insert(link, connection);
                }
                Output::Close { link } => {
                    self.links.remove(&link);
                }
                Output::Send { link, argv } => {
                    let (argv, mut bytes) = (argv.iter().map(|arg| &**arg).collect::<Vec<_>>(), Vec::new());
                    try_encode_command(&argv, &mut bytes).expect("the command has a name");
                    if !self.links.get(&link).is_some_and(|connection| connection.send(bytes)) {
                        self.close_link(link)?;
                    }
                }
                // Write before processing further outputs, which may reveal this state to other sentinels, such as a
                // vote.
                Output::Persist { ticket, lines } => match self.file.persist(&lines) {
                    Ok(()) => self.sentinel.persisted(ticket)?,
                    Err(error) => {
                        _ = writeln!(self.log, "{} cannot write the configuration file: {error}", now());
                        self.sentinel.persist_failed(ticket)?;
                    }
                },
                Output::CloseClient { client } => {
                    self.clients.remove(&client);
                }
                Output::Reply { client, .. } => {
                    let connection = self.clients.get(&client);
                    if !connection.is_some_and(|connection| connection.send(reply)) {
                        self.clients.remove(&client);
                        self.sentinel.client_closed(client);
                    }
                }
                Output::Event(event) => _ = writeln!(self.log, "{} {} {}", now(), event.kind.name(), event.message),
                Output::RunScript { script, path, args } => {
                    let mut command = Command::new(path);
                    command.args(args).stdin(Stdio::null());
                    match self.may_run_scripts.then(|| command.spawn()) {
                        Some(Ok(child)) => drop(self.scripts.insert(script, child)),
                        _ => self.sentinel.script_finished(script, ScriptExit::NotStarted, now())?,
                    }
                }
                Output::KillScript { script } => {
                    if let Some(child) = self.scripts.get_mut(&script) {
                        child.kill()?;
                    }
                }
                Output::Resolve { host } => network::resolve(host, self.events.clone()),
                Output::Exit { code } => return Ok(Some(code.into())),
                _ => {}
            }
        }
        Ok(None)
    }

    /// Closes a broken or unusable link, and reports that to the sentinel.
    fn close_link(&mut self, link: LinkId) -> Result<(), SentinelError> {
        self.links.remove(&link);
        ignore_closed_link(self.sentinel.disconnected(link))
    }

    fn collect_scripts(&mut self) -> Result<(), Box<dyn Error>> {
        let mut ended: Vec<(ScriptId, ExitStatus)> = Vec::new();
        for (&script, child) in &mut self.scripts {
            ended.extend(child.try_wait()?.map(|status| (script, status)));
        }
        for (script, status) in ended {
            self.scripts.remove(&script);
            let exit = match (status.code(), status.signal()) {
                (Some(code), _) => ScriptExit::Code(code as u8),
                (None, signal) => ScriptExit::Signal(signal.unwrap_or(0) as u8),
            };
            self.sentinel.script_finished(script, exit, now())?;
        }
        Ok(())
    }
}

/// Ignores the error for a late event on a link that the sentinel has already closed.
fn ignore_closed_link(outcome: Result<(), SentinelError>) -> Result<(), SentinelError> {
    match outcome {
        Err(SentinelError::UnknownLink(_)) => Ok(()),
        outcome => outcome,
    }
}

fn is_executable(path: &str) -> bool {
    fs::metadata(path).is_ok_and(|file| file.is_file() && file.permissions().mode() & 0o111 != 0)
}

/// Returns the process's user and system time in microseconds, on Linux, which counts them in hundredths of a second.
fn cpu_time() -> Option<(u64, u64)> {
    let stat = fs::read_to_string("/proc/self/stat").ok()?;
    let mut fields = stat.rsplit_once(") ")?.1.split(' ').skip(11);
    let mut next = || Some(fields.next()?.parse::<u64>().ok()? * 10_000);
    Some((next()?, next()?))
}

/// Returns the Unix time in milliseconds. As in a real sentinel, a jump of the wall clock triggers TILT mode.
fn now() -> Millis {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    since.as_millis() as Millis
}
