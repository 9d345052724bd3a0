//! Reads files with one JSON value per line, plain or compressed with gzip.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::path::{Path, PathBuf};

use flate2::read::MultiGzDecoder;
use serde::Deserialize;
use serde_json::Value;

/// Returns `path` if that file exists, and otherwise `path` with `.gz` appended.
pub(crate) fn plain_or_compressed(path: &Path) -> PathBuf {
    let mut compressed = path.as_os_str().to_owned();
    compressed.push(".gz");
    if path.exists() {
        path.to_owned()
    } else {
        compressed.into()
    }
}

/// Returns the values in a file. A name that ends in `.gz` is decompressed.
pub(crate) fn read(path: &Path) -> Result<Vec<Value>, String> {
    let unreadable = |error: io::Error| format!("cannot read {}: {error}", path.display());
    let file = File::open(path).map_err(unreadable)?;
    let reader: Box<dyn Read> = match path.extension().is_some_and(|extension| extension == "gz") {
        true => Box::new(MultiGzDecoder::new(file)),
        false => Box::new(file),
    };
    let mut values = Vec::new();
    for (index, line) in BufReader::new(reader).lines().enumerate() {
        let line = line.map_err(unreadable)?;
        if line.trim().is_empty() {
            continue;
        }
        let mut parser = serde_json::Deserializer::from_str(&line);
        // Recorded transactions are nested as deep as etcd allows.
        parser.disable_recursion_limit();
        let value = Value::deserialize(&mut parser).and_then(|value| parser.end().map(|()| value));
        values.push(value.map_err(|error| format!("{}:{}: {error}", path.display(), index + 1))?);
    }
    Ok(values)
}
