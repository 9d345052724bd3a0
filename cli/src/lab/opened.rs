//! The files that the user passes to `quorate lab`.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::path::{Path, PathBuf};
use std::time::SystemTime;
use std::{fs, io};

use hyper::body::Bytes;
use quorate::text::Encoding;

use crate::error::Error;

/// The most bytes of files to open, which is more than the Lab accepts.
const MAX_BYTES: u64 = 1 << 30;
/// Opens the files once the Lab is ready, unless the address already says what to show. The Lab writes its state into
/// the address, so a reload discards that if the files have changed.
const OPENER: &str = r#"<script>
  try {
    const isReload = performance.getEntriesByType("navigation")[0]?.type === "reload";
    if (isReload && sessionStorage.getItem("opened") !== "DIGEST") history.replaceState(null, "", location.pathname);
    sessionStorage.setItem("opened", "DIGEST");
  } catch {
    // The browser's settings forbid storage.
  }
  if (!location.hash) document.querySelector("quorum-lab").addEventListener("ql-ready", async ({ target }) => {
    const bar = document.body.appendChild(document.createElement("progress"));
    bar.style = "position: fixed; inset: 0; margin: auto";
    target.style.opacity = 0;
    try {
      const names = await (await fetch("opened")).json();
      const load = async (name, index) => new File([await (await fetch(`opened/${index}`)).blob()], name);
      await target.openFiles(await Promise.all(names.map(load)), "ENCODING");
    } finally {
      bar.remove();
      target.style.opacity = "";
    }
  }, { once: true });
</script></body>"#;

pub(super) struct Opened {
    files: Vec<File>,
    encoding: Encoding,
}

impl Opened {
    pub(super) fn read(paths: &[PathBuf], encoding: Encoding) -> Result<Self, Error> {
        let mut opened = Self {
            files: Vec::new(),
            encoding,
        };
        for path in paths {
            opened.files.push(File::read(path, opened.room())?);
        }
        Ok(opened)
    }

    /// Reads the files that have changed, and returns the Lab's page with a script that opens all of them. A file that
    /// can no longer be read keeps its content, and the reason is printed.
    pub(super) fn refresh(&mut self, page: &Bytes) -> Bytes {
        if self.files.is_empty() {
            return page.clone();
        }
        for index in 0..self.files.len() {
            let file = &self.files[index];
            if file.stamp.is_some() && file.stamp != stamp(&file.path) {
                match File::read(&file.path, self.room() + file.bytes.len() as u64) {
                    Ok(file) => self.files[index] = file,
                    Err(error) => crate::eprint(&format!("quorate: {error}")),
                }
            }
        }
        let encoding = self.encoding.to_string();
        let digest = digest((Vec::from_iter(self.files.iter().map(|file| file.digest)), &encoding));
        let opener = OPENER
            .replace("DIGEST", &digest.to_string())
            .replace("ENCODING", &encoding);
        String::from_utf8_lossy(page).replace("</body>", &opener).into()
    }

    /// Returns the content type and body for `/opened`, which lists the names, or for `/opened/INDEX`.
    pub(super) fn get(&self, path: &str) -> Option<(&'static str, Bytes)> {
        if path == "/opened" {
            let names = self.files.iter().map(|file| file.path.file_name().unwrap_or_default());
            let names = Vec::from_iter(names.map(|name| name.to_string_lossy()));
            return Some(("application/json", serde_json::to_vec(&names).ok()?.into()));
        }
        let index: usize = path.strip_prefix("/opened/")?.parse().ok()?;
        Some(("application/octet-stream", self.files.get(index)?.bytes.clone()))
    }

    fn room(&self) -> u64 {
        MAX_BYTES - self.files.iter().map(|file| file.bytes.len() as u64).sum::<u64>()
    }
}

struct File {
    path: PathBuf,
    /// `None` for a pipe, which can be read only once.
    stamp: Option<(SystemTime, u64)>,
    bytes: Bytes,
    digest: u64,
}

impl File {
    fn read(path: &Path, room: u64) -> Result<Self, Error> {
        let (stamp, mut bytes) = (stamp(path), Vec::new());
        let read = fs::File::open(path).and_then(|file| io::copy(&mut io::Read::take(file, room + 1), &mut bytes));
        if read.map_err(Error::io(format!("cannot read {}", path.display())))? > room {
            return Err(Error::Invalid("the files exceed the limit of 1 GiB".into()));
        }
        Ok(Self {
            path: path.into(),
            stamp,
            digest: digest(&bytes),
            bytes: bytes.into(),
        })
    }
}

/// Returns the modification time and size of a regular file.
fn stamp(path: &Path) -> Option<(SystemTime, u64)> {
    let data = fs::metadata(path).ok().filter(fs::Metadata::is_file)?;
    Some((data.modified().ok()?, data.len()))
}

/// Returns a hash that stays the same when the command restarts.
fn digest(value: impl std::hash::Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one(value)
}
