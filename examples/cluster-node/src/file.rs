//! The node's persistent state, `nodes.conf`.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use quorate::text::{Encoding, decode};

pub(crate) struct NodesFile(pub(crate) PathBuf);

impl NodesFile {
    /// Returns the file's contents, or `None` on the first start.
    pub(crate) fn read(&self) -> io::Result<Option<String>> {
        match fs::read(&self.0) {
            Ok(bytes) => decode(&bytes, Encoding::default()).map(Some).map_err(io::Error::other),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Replaces the file atomically. With `fsync`, the new contents are durable when this returns.
    pub(crate) fn write(&self, text: &str, fsync: bool) -> io::Result<()> {
        let temp_path = self.0.with_extension("new");
        let mut file = File::create(&temp_path)?;
        file.write_all(text.as_bytes())?;
        if fsync {
            file.sync_all()?;
        }
        fs::rename(&temp_path, &self.0)?;
        if fsync {
            // Sync the directory to make the rename durable.
            let folder = self.0.parent().filter(|folder| !folder.as_os_str().is_empty());
            File::open(folder.unwrap_or(Path::new(".")))?.sync_all()?;
        }
        Ok(())
    }
}
