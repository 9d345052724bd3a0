//! Decides whether a step is up to date.

use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;

use crate::cmd::Cmd;

/// `file` holds a hash of the inputs before the last run, and one of the outputs after it.
pub(crate) struct Stamp {
    pub(crate) file: String,
    pub(crate) inputs: Vec<String>,
    pub(crate) outputs: Vec<String>,
}

impl Stamp {
    /// Hashes the input files and the commands. If cargo is among those, the compiler and its settings count too.
    pub(crate) fn hash_inputs<'a>(&self, commands: impl Iterator<Item = &'a Cmd>) -> u64 {
        let mut hasher = DefaultHasher::new();
        let lines = Vec::from_iter(commands.map(Cmd::to_string));
        (hash_files(&self.inputs), &lines).hash(&mut hasher);
        if lines.iter().any(|line| line.starts_with("cargo ")) {
            let compiler = crate::cmd::cmd("rustc --version").command().output();
            compiler.ok().map(|output| output.stdout).hash(&mut hasher);
            let is_setting = |name: &str| name.starts_with("CARGO_PROFILE_") || name.ends_with("RUSTFLAGS");
            let settings = std::env::vars_os().filter(|(name, _)| is_setting(&name.to_string_lossy()));
            std::collections::BTreeSet::from_iter(settings).hash(&mut hasher);
        }
        hasher.finish()
    }

    pub(crate) fn is_fresh(&self, inputs: u64) -> bool {
        fs::read_to_string(&self.file).is_ok_and(|text| text == self.text(inputs))
    }

    pub(crate) fn write(&self, inputs: u64) -> Result<(), String> {
        fs::write(&self.file, self.text(inputs)).map_err(|error| format!("cannot write {}: {error}", self.file))
    }

    fn text(&self, inputs: u64) -> String {
        format!("{inputs:016x} {:016x}\n", hash_files(&self.outputs))
    }
}

/// Hashes the names, sizes and modification times of files, and of those in folders.
fn hash_files(paths: &[impl AsRef<Path>]) -> u64 {
    let mut hasher = DefaultHasher::new();
    for path in paths.iter().map(AsRef::as_ref) {
        path.hash(&mut hasher);
        if let Ok(entries) = fs::read_dir(path) {
            let mut children = Vec::from_iter(entries.flatten().map(|entry| entry.path()));
            children.sort();
            hash_files(&children).hash(&mut hasher);
        } else {
            let data = fs::metadata(path).ok();
            data.map(|data| (data.len(), data.modified().ok())).hash(&mut hasher);
        }
    }
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cmd::cmd;

    #[test]
    fn a_changed_command_input_or_output_makes_a_step_stale() {
        let folder = std::env::temp_dir().join(format!("quorate-stamp-{}", std::process::id()));
        let path = |name| folder.join(name).display().to_string();
        fs::create_dir_all(path("source")).expect("a folder");
        let stamp = Stamp {
            file: path("stamp"),
            inputs: vec![path("source")],
            outputs: vec![path("product")],
        };
        let inputs = |line| stamp.hash_inputs([cmd(line)].iter());
        for changed in ["source/new", "product"] {
            stamp.write(inputs("make")).expect("a stamp");
            assert!(stamp.is_fresh(inputs("make")));
            assert!(!stamp.is_fresh(inputs("make -O")));
            fs::write(path(changed), "").expect("a file");
            assert!(!stamp.is_fresh(inputs("make")), "{changed}");
        }
        fs::remove_dir_all(&folder).expect("no folder");
    }
}
