//! Derives the names of the statuses, and names the shared library for the loader.

use std::fmt::Write as _;
use std::path::Path;
use std::{env, fs, io};

const STATUSES: &str = "src/error.rs";

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed={STATUSES}");
    name_shared_library();
    let folder = env::var_os("OUT_DIR").ok_or_else(|| io::Error::other("OUT_DIR is not set"))?;
    let table = status_table(&fs::read_to_string(STATUSES)?);
    fs::write(Path::new(&folder).join("statuses.rs"), table)
}

/// Programs that are linked to the library run with every later release of the same minor version.
fn name_shared_library() {
    let series = concat!(env!("CARGO_PKG_VERSION_MAJOR"), ".", env!("CARGO_PKG_VERSION_MINOR"));
    let option = match env::var("CARGO_CFG_TARGET_OS").as_deref() {
        Ok("linux") => format!("-soname,libquorate.so.{series}"),
        Ok("macos") => format!("-install_name,@rpath/libquorate.{series}.dylib"),
        _ => return,
    };
    println!("cargo::rustc-cdylib-link-arg=-Wl,{option}");
}

/// Returns a Rust array of each enumerator of `quorate_status` and its name. A macro cannot declare both, because
/// cbindgen does not expand macros.
fn status_table(source: &str) -> String {
    let mut table = String::from("&[\n");
    let declarations = source.lines().filter_map(|line| line.strip_prefix("    QUORATE_"));
    for (enumerator, _) in declarations.filter_map(|declaration| declaration.split_once(" = ")) {
        let name = match enumerator.trim_start_matches("ERR_") {
            "NULL" => "null_argument".to_owned(),
            name => name.to_lowercase(),
        };
        // Writing to a string cannot fail.
        let _ = writeln!(table, "(QUORATE_{enumerator}, c\"{name}\"),");
    }
    table + "]"
}
