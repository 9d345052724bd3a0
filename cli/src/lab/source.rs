//! A clone of Quorate's repository, from which Quorum Lab can be built.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::{fs, io};

use crate::error::Error;

/// The paths that the page is made from.
const INPUTS: &str = "Cargo.lock bindings-js/src bindings-js/ts bindings-shared core examples/trace/samples \
    simulator tests/corpus tests/visualizer/recordings trace visualizer xtask/glue";
/// The paths that its build needs. Cargo loads every member of the workspace.
const WORKSPACE: &str = ".cargo Cargo.lock Cargo.toml LICENSE-APACHE LICENSE-MIT LICENSE-THIRD-PARTY benches \
    bindings-c bindings-js bindings-python/Cargo.toml bindings-python/src bindings-shared cli core driver-tokio \
    examples http2 simulator tests trace visualizer xtask";
/// Folders that builds leave in a clone.
const PRODUCTS: [&str; 5] = ["__pycache__", "dist", "node_modules", "pkg", "target"];

pub(super) struct Source(PathBuf);

impl Source {
    pub(super) fn at(root: PathBuf) -> Result<Self, Error> {
        match WORKSPACE.split(' ').find(|path| !root.join(path).exists()) {
            None => Ok(Self(root)),
            Some(path) => Err(Error::Invalid(format!(
                "{} is not a clone of Quorate's repository: it lacks {path}",
                root.display()
            ))),
        }
    }

    /// Returns the clone that this program was compiled in.
    pub(super) fn of_installation() -> Result<Self, Error> {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent();
        let cause = match root.and_then(|root| Self::at(root.into()).ok()) {
            #[cfg(unix)]
            Some(Self(root)) if root.ancestors().any(is_untrusted) => {
                format!("{} belongs to another user", root.display())
            }
            Some(source) => return Ok(source),
            None => "the source of this installation is not available".to_owned(),
        };
        Err(Error::Invalid(format!(
            "Quorum Lab is built on first use, but {cause}. \
             In a clone of Quorate's repository, run this once: quorate lab --source ."
        )))
    }

    /// Returns a hash that changes when the page would.
    pub(super) fn fingerprint(&self) -> Result<String, Error> {
        let mut hasher = DefaultHasher::new();
        self.each_file(INPUTS, "read", |name, path| {
            (name, fs::read(path)?).hash(&mut hasher);
            Ok(())
        })?;
        Ok(format!("{:016x}", hasher.finish()))
    }

    pub(super) fn copy_to(&self, folder: &Path) -> Result<(), Error> {
        self.each_file(WORKSPACE, "copy", |name, path| {
            let copy = folder.join(name);
            fs::create_dir_all(copy.parent().unwrap_or(folder))?;
            fs::copy(path, copy).map(drop)
        })
    }

    /// Calls `visit` with the relative and the full path of each file in `paths`, in a fixed order.
    fn each_file(
        &self,
        paths: &str,
        verb: &str,
        mut visit: impl FnMut(&Path, &Path) -> io::Result<()>,
    ) -> Result<(), Error> {
        let mut pending = Vec::from_iter(paths.split(' ').map(PathBuf::from));
        while let Some(name) = pending.pop() {
            let path = self.0.join(&name);
            let failed = Error::io(format!("cannot {verb} {}", path.display()));
            if path.is_file() {
                visit(&name, &path).map_err(failed)?;
            } else if path.is_dir() && !path.is_symlink() && !PRODUCTS.iter().any(|product| name.ends_with(product)) {
                let child = |entry: io::Result<fs::DirEntry>| Ok(name.join(entry?.file_name()));
                let children = fs::read_dir(&path).and_then(|entries| entries.map(child).collect());
                let mut children: Vec<PathBuf> = children.map_err(failed)?;
                children.sort();
                pending.extend(children);
            }
        }
        Ok(())
    }
}

/// Returns whether another user has created `path` in a shared folder. pip deletes its clone in `/tmp`, and anyone could
/// then put code at that path.
#[cfg(unix)]
fn is_untrusted(path: &Path) -> bool {
    use std::os::unix::fs::MetadataExt;

    let owners = [0, rustix::process::geteuid().as_raw()];
    let is_private = |folder: &Path| folder.metadata().is_ok_and(|data| data.mode() & 0o022 == 0);
    !path.symlink_metadata().is_ok_and(|data| owners.contains(&data.uid())) && !path.parent().is_none_or(is_private)
}
