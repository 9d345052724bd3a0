//! The declarative description of a step.

use std::time::Duration;

use crate::cmd::Cmd;
use crate::env::Tool;
use crate::report::Count;
use crate::stamp::Stamp;

/// The default timeout of a step: several times the duration of the longest step on the smallest supported machine.
const LIMIT: Duration = Duration::from_secs(40 * 60);

/// The table that a step is counted in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Language {
    Rust,
    Python,
    JavaScript,
    C,
}

impl Language {
    pub(crate) const ALL: [Self; 4] = [Self::Rust, Self::Python, Self::JavaScript, Self::C];
}

/// One command or action of a step.
pub(crate) enum Work {
    Run(Cmd),
    /// An action that runs in this process, with its description for the log.
    Act(String, Act),
}

/// Returns output for the step, or an error message.
pub(crate) type Act = Box<dyn Fn() -> Result<String, String> + Send + Sync>;

/// One step. It starts when all steps in `after` have succeeded, and stops at the first command or action that fails.
pub(crate) struct Step {
    pub(crate) name: &'static str,
    pub(crate) language: Language,
    pub(crate) after: Vec<&'static str>,
    pub(crate) needs: Vec<Tool>,
    /// Optional tools. If one is missing, the tests that need it report themselves as skipped.
    pub(crate) uses: Vec<Tool>,
    /// A folder that it writes to, and that no other step may use meanwhile.
    pub(crate) locks: Option<&'static str>,
    /// Whether its result depends on the wall clock. Such steps run one at a time, when no other step can run.
    pub(crate) is_serial: bool,
    /// Whether `cargo xtask interop` runs it, and `cargo xtask test` only by its name.
    pub(crate) is_interop: bool,
    /// Whether it runs samples of long sweeps. `cargo xtask interop` runs it again, with the full sweeps.
    pub(crate) is_sampled: bool,
    pub(crate) count: Count,
    /// The timeout, so that a hung step cannot block the run.
    pub(crate) limit: Duration,
    /// Whether it gets a redis-server. `QUORATE_REDIS_PORT` is the server's port, and `QUORATE_CUT_PORT` is the port of
    /// a proxy that cuts connections.
    pub(crate) live: bool,
    /// A folder to prepend to `PATH`, with a server to use instead of the installed one.
    pub(crate) server: Option<&'static str>,
    pub(crate) stamp: Option<Stamp>,
    /// Turns its output into a summary, which is printed as soon as it succeeds.
    pub(crate) summary: Option<fn(&str) -> String>,
    pub(crate) work: Vec<Work>,
}

impl Step {
    pub(crate) fn new(language: Language, name: &'static str, count: Count) -> Self {
        Self {
            name,
            language,
            after: Vec::new(),
            needs: Vec::new(),
            uses: Vec::new(),
            locks: None,
            is_serial: false,
            is_interop: false,
            is_sampled: false,
            count,
            limit: LIMIT,
            live: false,
            server: None,
            stamp: None,
            summary: None,
            work: Vec::new(),
        }
    }

    /// Creates a build step, which counts no tests.
    pub(crate) fn build(language: Language, name: &'static str) -> Self {
        Self::new(language, name, Count::Nothing)
    }

    pub(crate) fn after(mut self, steps: &[&'static str]) -> Self {
        self.after.extend(steps);
        self
    }

    pub(crate) fn needs(mut self, tools: &[Tool]) -> Self {
        self.needs.extend(tools);
        self
    }

    pub(crate) fn uses(mut self, tools: &[Tool]) -> Self {
        self.uses.extend(tools);
        self
    }

    pub(crate) fn locking(mut self, folder: &'static str) -> Self {
        self.locks = Some(folder);
        self
    }

    /// Overrides the default timeout.
    pub(crate) fn within(mut self, limit: Duration) -> Self {
        self.limit = limit;
        self
    }

    pub(crate) fn live(mut self) -> Self {
        self.live = true;
        self.needs.push(Tool::Redis);
        self.serial()
    }

    pub(crate) fn serial(mut self) -> Self {
        self.is_serial = true;
        self
    }

    pub(crate) fn interop(mut self) -> Self {
        self.is_interop = true;
        self
    }

    pub(crate) fn sampled(mut self) -> Self {
        self.is_sampled = true;
        self
    }

    /// Sets an environment variable for all its commands.
    pub(crate) fn env(self, name: &str, value: &str) -> Self {
        self.map_commands(|cmd| cmd.env(name, value))
    }

    pub(crate) fn map_commands(mut self, change: impl Fn(Cmd) -> Cmd) -> Self {
        for work in &mut self.work {
            if let Work::Run(cmd) = work {
                *cmd = change(cmd.clone());
            }
        }
        self
    }

    /// Like [`live`](Self::live), but prefers the servers in `folder`. This includes servers that the step starts
    /// itself.
    pub(crate) fn live_on(self, folder: &'static str) -> Self {
        self.finding_server_in(folder).live()
    }

    /// Makes the servers that the step starts by itself come from `folder`.
    pub(crate) fn finding_server_in(mut self, folder: &'static str) -> Self {
        self.server = Some(folder);
        self
    }

    pub(crate) fn summary(mut self, summary: fn(&str) -> String) -> Self {
        self.summary = Some(summary);
        self
    }

    /// Skips the step while its commands and `inputs` stay the same. Put `file` next to the step's products.
    pub(crate) fn stamp(mut self, file: impl Into<String>, inputs: &[&str]) -> Self {
        self.stamp = Some(Stamp {
            file: file.into(),
            inputs: inputs.iter().map(|input| String::from(*input)).collect(),
            outputs: Vec::new(),
        });
        self
    }

    /// Makes a step with a [stamp](Self::stamp) run again if anything else has changed or deleted `path`.
    pub(crate) fn output(mut self, path: String) -> Self {
        if let Some(stamp) = &mut self.stamp {
            stamp.outputs.push(path);
        }
        self
    }

    pub(crate) fn commands(&self) -> impl Iterator<Item = &Cmd> {
        self.work.iter().filter_map(|work| match work {
            Work::Run(cmd) => Some(cmd),
            Work::Act(..) => None,
        })
    }

    pub(crate) fn run(mut self, cmd: Cmd) -> Self {
        self.work.push(Work::Run(cmd));
        self
    }

    pub(crate) fn act(
        mut self,
        description: impl Into<String>,
        act: impl Fn() -> Result<String, String> + Send + Sync + 'static,
    ) -> Self {
        self.work.push(Work::Act(description.into(), Box::new(act)));
        self
    }
}
