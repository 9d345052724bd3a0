//! A command line that can be run, or printed for pasting into a shell.

use std::fmt;
use std::process::Command;

use crate::steps::packages::absolute;
use crate::steps::target;

/// A program with its arguments, working directory and environment. `Display` formats it for a shell at the project's
/// root.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Cmd {
    program: String,
    args: Vec<String>,
    dir: Option<String>,
    env: Vec<(String, String)>,
}

/// Creates a command from space-separated words. Use [`Cmd::arg`] for an argument that contains a space.
pub(crate) fn cmd(words: impl AsRef<str>) -> Cmd {
    let mut words = words.as_ref().split_whitespace().map(String::from);
    Cmd {
        program: words.next().unwrap_or_default(),
        args: words.collect(),
        dir: None,
        env: Vec::new(),
    }
}

impl Cmd {
    pub(crate) fn arg(mut self, arg: impl Into<String>) -> Self {
        self.args.push(arg.into());
        self
    }

    /// Appends space-separated arguments.
    pub(crate) fn words(self, words: impl AsRef<str>) -> Self {
        words.as_ref().split_whitespace().fold(self, Self::arg)
    }

    /// Sets the working directory, relative to the project's root.
    pub(crate) fn dir(mut self, dir: impl Into<String>) -> Self {
        self.dir = Some(dir.into());
        self
    }

    pub(crate) fn env(mut self, name: &str, value: impl Into<String>) -> Self {
        self.env.push((name.into(), value.into()));
        self
    }

    /// Runs at a low priority, where the system has `nice`.
    pub(crate) fn nice(mut self, increment: u8) -> Self {
        if cfg!(unix) {
            let program = std::mem::replace(&mut self.program, "nice".into());
            self.args.splice(..0, ["-n".into(), increment.to_string(), program]);
        }
        self
    }

    /// Returns the command, ready to spawn.
    pub(crate) fn command(&self) -> Command {
        let mut command = Command::new(&self.program);
        command.args(&self.args);
        if let Some(dir) = &self.dir {
            command.current_dir(dir);
        }
        // `cargo run` sets these for xtask's own package. They would mislead a nested cargo.
        for (name, _) in std::env::vars_os() {
            let text = name.to_string_lossy();
            if text.starts_with("CARGO_PKG_") || text.starts_with("CARGO_MANIFEST_") {
                command.env_remove(&name);
            }
        }
        // Only a step may set this: an inherited value would redirect a release build and skip its size budgets.
        command.env_remove("QUORATE_DIST");
        // The tests start hundreds of interpreters. They share compiled modules, even where the user has turned that off
        // to keep source folders clean.
        command.env_remove("PYTHONDONTWRITEBYTECODE");
        command.env("PYTHONPYCACHEPREFIX", absolute(&target("pycache")));
        command.envs(self.env.iter().map(|(name, value)| (name, value)));
        command
    }
}

impl fmt::Display for Cmd {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut words = Vec::new();
        // A shell cannot assign to a name with a hyphen.
        if self.env.iter().any(|(name, _)| name.contains('-')) {
            words.push("env".into());
        }
        for (name, value) in &self.env {
            words.push(format!("{name}={}", quote(value)));
        }
        words.push(quote(&self.program));
        words.extend(self.args.iter().map(|arg| quote(arg)));
        match &self.dir {
            Some(dir) => write!(f, "(cd {} && {})", quote(dir), words.join(" ")),
            None => f.write_str(&words.join(" ")),
        }
    }
}

fn quote(word: &str) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "-_=+:,./@%^".contains(c);
    if !word.is_empty() && word.chars().all(plain) {
        word.into()
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prints_a_line_for_a_shell() {
        let line = cmd("cc -o out")
            .arg("a b.c")
            .arg("it's")
            .env("CC_FLAGS", "-O2 -g")
            .dir("examples");
        assert_eq!(
            line.to_string(),
            r"(cd examples && CC_FLAGS='-O2 -g' cc -o out 'a b.c' 'it'\''s')"
        );
    }
}
