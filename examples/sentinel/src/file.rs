//! The configuration file, which holds the settings and the persistent state.

use std::error::Error;
use std::fs::{self, File, OpenOptions};
use std::hash::{BuildHasher, Hasher, RandomState};
use std::io::{self, Write};
use std::net::IpAddr;
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

use quorate::sentinel::{Config, driver_directives, rewrite_config};
use quorate::text::{Encoding, decode};

pub(crate) struct ConfigFile {
    path: PathBuf,
    /// The file's permissions. It holds passwords, so a rewrite must not widen them.
    mode: u32,
    pub(crate) lines: Vec<String>,
    pub(crate) bind: IpAddr,
    pub(crate) port: u16,
    /// The working directory, for scripts with relative paths.
    pub(crate) dir: PathBuf,
    /// Empty for stderr.
    pub(crate) logfile: String,
    /// The names of the directives that have no effect.
    pub(crate) ignored: Vec<String>,
}

impl ConfigFile {
    pub(crate) fn open(path: &Path) -> Result<Self, Box<dyn Error>> {
        let mut file = Self {
            path: fs::canonicalize(path)?,
            mode: fs::metadata(path)?.permissions().mode(),
            lines: read_lines(path)?,
            bind: [127, 0, 0, 1].into(),
            port: 26379,
            dir: ".".into(),
            logfile: String::new(),
            ignored: Vec::new(),
        };
        let mut is_protected = false;
        for words in driver_directives(&file.lines)? {
            match &words.iter().map(String::as_str).collect::<Vec<_>>()[..] {
                ["port", port] if *port != "0" => file.port = port.parse().map_err(|_| "`port` needs a number")?,
                ["bind", address] => file.bind = address.parse().map_err(|_| "`bind` needs an IP address")?,
                ["dir", dir] => file.dir = dir.into(),
                ["logfile", name] => file.logfile = (*name).into(),
                ["protected-mode", on] => is_protected = !on.eq_ignore_ascii_case("no"),
                [name, ..] if matches!(*name, "port" | "bind") || name.starts_with("tls-") => {
                    return Err(format!("cannot apply `{name}`: only plain TCP on one address is supported").into());
                }
                _ => file.ignored.extend(words.first().cloned()),
            }
        }
        if is_protected && !file.bind.is_loopback() {
            return Err("`protected-mode` is supported only with a loopback address in `bind`".into());
        }
        Ok(file)
    }

    /// Returns the settings that the sentinel does not parse from the file itself.
    pub(crate) fn config(&self) -> Config {
        // The random run ID becomes permanent if the file has none yet. The seed must differ on each start.
        let id = format!("{:016x}{:016x}{:08x}", random(), random(), random() >> 32);
        let mut config = Config::new(&id, random());
        config.ip = self.bind.to_string();
        config.port = self.port;
        config
    }

    /// Merges these lines into the file and replaces it atomically. The new contents are durable when this returns.
    pub(crate) fn persist(&mut self, persisted: &[String]) -> io::Result<()> {
        // The file may have been edited or removed since it was read.
        let old = read_lines(&self.path);
        self.lines = rewrite_config(old.as_ref().unwrap_or(&self.lines), persisted);
        let temp_path = self.path.with_extension("new");
        let mut options = OpenOptions::new();
        let mut file = options
            .write(true)
            .create(true)
            .truncate(true)
            .mode(self.mode)
            .open(&temp_path)?;
        file.write_all((self.lines.join("\n") + "\n").as_bytes())?;
        file.sync_all()?;
        fs::rename(&temp_path, &self.path)?;
        // Sync the directory to make the rename durable.
        File::open(self.path.parent().unwrap_or(Path::new("/")))?.sync_all()
    }
}

fn read_lines(path: &Path) -> io::Result<Vec<String>> {
    let text = decode(&fs::read(path)?, Encoding::default()).map_err(io::Error::other)?;
    Ok(text.lines().map(str::to_owned).collect())
}

/// Returns an unpredictable number, from the standard library's random hash keys.
fn random() -> u64 {
    RandomState::new().build_hasher().finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_file<T>(name: &str, text: &str, run: impl FnOnce(&Path) -> T) -> T {
        let folder = std::env::temp_dir().join(format!("quorate-sentinel-{name}-{}", std::process::id()));
        fs::create_dir_all(&folder).expect("a folder");
        let path = folder.join("sentinel.conf");
        fs::write(&path, text).expect("a file");
        let result = run(&path);
        fs::remove_dir_all(folder).expect("it is ours");
        result
    }

    #[test]
    fn a_rewrite_keeps_other_lines_and_the_permissions() {
        let given = "# ours\nPORT 7000\nSENTINEL current-epoch 0\nloglevel notice\n";
        with_file("rewrite", given, |path| {
            fs::set_permissions(path, fs::Permissions::from_mode(0o600)).expect("it is ours");
            for epoch in [1, 2] {
                let line = format!("sentinel current-epoch {epoch}");
                let mut file = ConfigFile::open(path).expect("it is there");
                file.persist(std::slice::from_ref(&line)).expect("it is written");
                let file = ConfigFile::open(path).expect("it is there");
                assert_eq!(file.lines, ["# ours", "PORT 7000", &line, "loglevel notice"]);
                assert_eq!((file.config().port, file.mode & 0o777), (7000, 0o600));
                assert_eq!(file.ignored, ["loglevel"]);
            }
        });
    }

    #[test]
    fn a_restriction_that_cannot_be_applied_is_refused() {
        for (text, name) in [
            ("tls-port 26380", "`tls-port`"),
            ("port 0", "`port`"),
            ("bind 0.0.0.0\nprotected-mode yes", "`protected-mode`"),
            ("aclfile users.acl", "ACL file"),
        ] {
            let error = with_file("refused", text, ConfigFile::open).err().expect(text);
            assert!(error.to_string().contains(name), "{error}");
        }
    }
}
