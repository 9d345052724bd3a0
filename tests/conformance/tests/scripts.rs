//! Runs our own Raft scripts. If `QUORATE_ETCD_RAFT` is the path of etcd-io/raft's, it runs those too. All output must
//! match exactly.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use quorate_conformance::raft::{self, Level};

fn main() -> ExitCode {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let mut folders = vec![PathBuf::from("tests/corpus/raft/conformance")];
    if let Some(outside) = std::env::var_os("QUORATE_ETCD_RAFT") {
        folders.extend(["quorum", "confchange", "testdata"].map(|name| Path::new(&outside).join(name)));
    }
    let (mut passed, mut failed) = (0, 0);
    for folder in folders {
        let scripts = raft::scripts(&root.join(&folder)).unwrap_or_default();
        if scripts.is_empty() {
            println!("test {} ... FAILED, there is no script in it", folder.display());
            failed += 1;
        }
        for script in scripts {
            let name = script.strip_prefix(&root).unwrap_or(&script).display();
            match run(&script) {
                Ok(commands) => {
                    println!("test {name} ({commands} commands) ... ok");
                    passed += 1;
                }
                Err(error) => {
                    println!("test {name} ... FAILED\n{error}");
                    failed += 1;
                }
            }
        }
    }
    let result = if failed == 0 { "ok" } else { "FAILED" };
    println!("\ntest result: {result}. {passed} passed; {failed} failed; 0 ignored; 0 measured; 0 filtered out");
    match failed {
        0 => ExitCode::SUCCESS,
        _ => ExitCode::FAILURE,
    }
}

/// How many commands the script has, or where it differs.
fn run(script: &Path) -> Result<usize, String> {
    let text = std::fs::read_to_string(script).map_err(|error| error.to_string())?;
    let report = raft::run(&text)?;
    let differences: Vec<String> = report
        .differences(Level::Verbatim)
        .map(|outcome| {
            format!(
                "line {}: expected\n{}found\n{}",
                outcome.case.line, outcome.case.expected, outcome.found
            )
        })
        .collect();
    match differences.is_empty() {
        true => Ok(report.outcomes.len()),
        false => Err(differences.join("\n")),
    }
}
