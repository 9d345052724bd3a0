//! Builds Quorum Lab into the user's cache, for an installation from source.

use std::env;
use std::fs::{self, File, TryLockError};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use tokio::process::Command;

use super::is_site;
use super::source::Source;
use crate::error::Error;
use crate::process_group::Group;

/// The arguments of the cargo command that builds the site, and the folder in which it leaves it.
const BUILD: [&str; 4] = ["xtask", "demo", "--lab", "--no-serve"];
const BUILT_SITE: &str = "target/demo/visualizer/site";
/// The file in the site that holds [`Source::fingerprint`].
const FINGERPRINT: &str = "fingerprint";

/// Returns the cached site. It is built first if it is missing, or is from another state of `source`.
///
/// Dropping the future stops the build.
pub(super) async fn site(source: Result<Source, Error>) -> Result<PathBuf, Error> {
    let folder = user_cache()?.join(concat!("quorate/lab-", env!("CARGO_PKG_VERSION")));
    let site = folder.join("site");
    let source = match source {
        Err(_) if is_site(&site) => return Ok(site),
        source => source?,
    };
    let fingerprint = source.fingerprint()?;
    let is_current =
        || is_site(&site) && fs::read_to_string(site.join(FINGERPRINT)).is_ok_and(|old| old == fingerprint);
    if is_current() {
        return Ok(site);
    }
    let unwritable = || {
        Error::io(format!(
            "cannot write to {} (XDG_CACHE_HOME moves it)",
            folder.display()
        ))
    };
    let _lock = lock(&folder).await.map_err(unwritable())?;
    if is_current() {
        return Ok(site);
    }
    crate::eprint(&format!("Quorum Lab is built once, into {}.", folder.display()));
    // The build runs in a copy, because the clone may be read-only or in use.
    let copy = folder.join("build");
    remove(&copy).map_err(unwritable())?;
    let copy = Scratch(copy);
    source.copy_to(&copy.0)?;
    build(&copy.0).await?;
    let built = copy.0.join(BUILT_SITE);
    fs::write(built.join(FINGERPRINT), &fingerprint)
        .and_then(|()| remove(&site))
        .and_then(|()| fs::rename(built, &site))
        .map_err(unwritable())?;
    Ok(site)
}

fn user_cache() -> Result<PathBuf, Error> {
    let usual = match env::consts::OS {
        "macos" => "Library/Caches",
        "windows" => "AppData/Local",
        _ => ".cache",
    };
    let chosen = env::var_os("XDG_CACHE_HOME").map(PathBuf::from);
    [chosen, env::home_dir().map(|home| home.join(usual))]
        .into_iter()
        .flatten()
        .find(|folder| folder.is_absolute())
        .ok_or_else(|| Error::Invalid("there is no home folder for Quorum Lab's cache; set XDG_CACHE_HOME".into()))
}

/// Waits until no other process builds in `folder`. Closing the file releases the lock.
async fn lock(folder: &Path) -> io::Result<File> {
    fs::create_dir_all(folder)?;
    let file = File::create(folder.join("lock"))?;
    let mut notice = Some("Waiting for another process, which is building Quorum Lab.");
    loop {
        match file.try_lock() {
            Ok(()) => return Ok(file),
            Err(TryLockError::Error(error)) => return Err(error),
            Err(TryLockError::WouldBlock) => notice.take().into_iter().for_each(crate::eprint),
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

async fn build(folder: &Path) -> Result<(), Error> {
    let mut cargo = Command::new("cargo");
    cargo.args(BUILD).current_dir(folder).env_remove("CARGO_TARGET_DIR");
    // Scripts read the Lab's address from stdout.
    cargo.stdin(Stdio::null()).stdout(io::stderr());
    let mut group = Group::spawn(&mut cargo).map_err(|error| match error.kind() {
        ErrorKind::NotFound => Error::Invalid(
            "building Quorum Lab needs cargo on the PATH. To install it, run: curl -sSf https://sh.rustup.rs | sh"
                .into(),
        ),
        _ => Error::io("cannot run cargo")(error),
    })?;
    match group.wait().await?.success() {
        true => Ok(()),
        false => Err(Error::Invalid(
            "Quorum Lab could not be built; the cause is above".into(),
        )),
    }
}

/// A folder that is deleted on drop. Its name is fixed, so that the next build clears up after a killed one.
struct Scratch(PathBuf);

impl Drop for Scratch {
    fn drop(&mut self) {
        _ = remove(&self.0);
    }
}

fn remove(folder: &Path) -> io::Result<()> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        result => result,
    }
}
