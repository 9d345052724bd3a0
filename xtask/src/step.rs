//! A step of the runner, as data.

use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;
use std::time::Duration;

use crate::cmd::Cmd;
use crate::env::Tool;
use crate::report::Count;

/// How long a step may take where nothing else is said: several times what the longest takes on the smallest machine.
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

/// A piece of a step.
pub(crate) enum Work {
    Run(Cmd),
    /// Work that this runner does itself, and what it is in words.
    Act(String, Act),
}

/// Takes what the step's commands printed so far; gives more output, or what went wrong.
pub(crate) type Act = Box<dyn Fn(&str) -> Result<String, String> + Send + Sync>;

/// Says that a step need not run again: a file beside what the step makes holds the hash of what it was made from.
pub(crate) struct Stamp {
    file: String,
    inputs: Vec<String>,
}

/// One step. It starts when all steps of `after` have gone well, and stops at the first piece that fails.
pub(crate) struct Step {
    pub(crate) name: &'static str,
    pub(crate) language: Language,
    pub(crate) after: Vec<&'static str>,
    /// A step that must end first, whether or not it succeeds.
    pub(crate) not_before: Option<&'static str>,
    pub(crate) needs: Vec<Tool>,
    /// What it can do without: some of its tests say that they are skipped then.
    pub(crate) uses: Vec<Tool>,
    /// What only one step at a time may use, such as a target folder, on which a second cargo would only wait.
    /// Such a step compiles, and yields the processor to others.
    pub(crate) alone_in: Option<&'static str>,
    /// Whether it mostly waits for servers or a browser. Such steps have lanes of their own.
    pub(crate) in_real_time: bool,
    /// Whether `cargo xtask interop` runs it, and `cargo xtask test` only by its name.
    pub(crate) is_interop: bool,
    pub(crate) count: Count,
    /// When it is ended, so that none that hangs eats the run.
    pub(crate) limit: Duration,
    /// Whether it talks to a redis-server, whose port it finds in `QUORATE_REDIS_PORT`; behind `QUORATE_CUT_PORT` is a proxy that cuts its
    /// connections.
    pub(crate) live: bool,
    /// The folder of the redis-server that is meant, where it is not the one of this machine.
    pub(crate) server: Option<&'static str>,
    pub(crate) stamp: Option<Stamp>,
    /// What to show of its output as soon as it went well.
    pub(crate) tells: Option<fn(&str) -> String>,
    pub(crate) work: Vec<Work>,
}

impl Step {
    pub(crate) fn new(language: Language, name: &'static str, count: Count) -> Self {
        Self {
            name,
            language,
            after: Vec::new(),
            not_before: None,
            needs: Vec::new(),
            uses: Vec::new(),
            alone_in: None,
            in_real_time: false,
            is_interop: false,
            count,
            limit: LIMIT,
            live: false,
            server: None,
            stamp: None,
            tells: None,
            work: Vec::new(),
        }
    }

    /// A step that makes something, rather than tests.
    pub(crate) fn build(language: Language, name: &'static str) -> Self {
        Self::new(language, name, Count::Nothing)
    }

    pub(crate) fn after(mut self, steps: &[&'static str]) -> Self {
        self.after.extend(steps);
        self
    }

    pub(crate) fn not_before(mut self, step: &'static str) -> Self {
        self.not_before = Some(step);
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

    pub(crate) fn alone_in(mut self, what: &'static str) -> Self {
        self.alone_in = Some(what);
        self
    }

    /// What it may take, for a step that may take longer than others, or that hangs if it takes half as long.
    pub(crate) fn within(mut self, limit: Duration) -> Self {
        self.limit = limit;
        self
    }

    pub(crate) fn live(mut self) -> Self {
        self.live = true;
        self.needs.push(Tool::Redis);
        self.in_real_time()
    }

    pub(crate) fn in_real_time(mut self) -> Self {
        self.in_real_time = true;
        self
    }

    pub(crate) fn interop(mut self) -> Self {
        self.is_interop = true;
        self
    }

    /// As [`live`](Self::live), with the `redis-server` of a folder in place of the machine's, also for what the step starts itself.
    pub(crate) fn live_on(mut self, folder: &'static str) -> Self {
        self.server = Some(folder);
        self.live()
    }

    pub(crate) fn tells(mut self, tells: fn(&str) -> String) -> Self {
        self.tells = Some(tells);
        self
    }

    pub(crate) fn stamp(mut self, file: impl Into<String>, inputs: &[&str]) -> Self {
        self.stamp = Some(Stamp {
            file: file.into(),
            inputs: inputs.iter().map(|input| String::from(*input)).collect(),
        });
        self
    }

    pub(crate) fn run(mut self, cmd: Cmd) -> Self {
        self.work.push(Work::Run(cmd));
        self
    }

    pub(crate) fn act(
        mut self,
        what: impl Into<String>,
        act: impl Fn(&str) -> Result<String, String> + Send + Sync + 'static,
    ) -> Self {
        self.work.push(Work::Act(what.into(), Box::new(act)));
        self
    }
}

impl Stamp {
    pub(crate) fn is_fresh(&self) -> bool {
        fs::read_to_string(&self.file).is_ok_and(|text| text == self.hash())
    }

    pub(crate) fn write(&self) -> Result<(), String> {
        fs::write(&self.file, self.hash()).map_err(|error| format!("cannot write {}: {error}", self.file))
    }

    fn hash(&self) -> String {
        let mut hasher = DefaultHasher::new();
        for input in &self.inputs {
            (input, hash_of(Path::new(input))).hash(&mut hasher);
        }
        format!("{:016x}\n", hasher.finish())
    }
}

/// A hash of a file's bytes, or of all files of a folder.
fn hash_of(path: &Path) -> u64 {
    let mut hasher = DefaultHasher::new();
    if let Ok(entries) = fs::read_dir(path) {
        let mut paths: Vec<_> = entries.flatten().map(|entry| entry.path()).collect();
        paths.sort();
        for path in paths {
            (path.as_os_str(), hash_of(&path)).hash(&mut hasher);
        }
    } else {
        fs::read(path).unwrap_or_default().hash(&mut hasher);
    }
    hasher.finish()
}
