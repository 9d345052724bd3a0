//! `quorate check`.

use quorate::text::decode_marked;
use quorate_trace::{MAX_BYTES, Trace, check_size};
use serde_json::json;

use crate::arguments::Check;
use crate::error::{Error, Exit};
use crate::script::{ENCODING_HINT, read};

pub(crate) fn check(arguments: &Check) -> Result<Exit, Error> {
    let invalid = |error: quorate_trace::Error| match error {
        quorate_trace::Error::NotText { .. } => Error::Invalid(format!("{error}{ENCODING_HINT}")),
        _ => Error::Invalid(error.to_string()),
    };
    let (mut files, mut size) = (Vec::new(), 0);
    for path in &arguments.files {
        let name = path.display().to_string();
        let bytes = read(path, (MAX_BYTES - size) as u64).map_err(Error::io(format!("cannot read {name}")))?;
        size += bytes.len();
        check_size(size).map_err(invalid)?;
        files.push((name, decode_marked(&bytes, arguments.encoding)));
    }
    let files = Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), text.as_bytes())));
    let report = Trace::parse(&files).map_err(invalid)?.check();
    crate::print(&if arguments.json {
        json!(report).to_string()
    } else {
        report.to_string()
    });
    Ok(match report.ok && (report.warnings.is_empty() || !arguments.strict) {
        true => Exit::Success,
        false => Exit::Failure,
    })
}
