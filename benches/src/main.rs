//! Benchmarks the core against its Rust peers, and generates the workloads for the programs in `python/` and `js/`.
//!
//! Results are JSON lines with `suite`, `workload`, `language`, `peer`, `ours_ns` and `peer_ns` (median times per unit
//! of work), `ratio` (our time divided by the peer's, the median over all pairs) and `unit`. A peer named `limit: ...`
//! is a lower bound for this machine, not a library.

mod client;
mod cluster;
mod raft;
mod report;
mod resp;
mod revision;
mod sentinel;
mod simulator;
mod slots;
mod workloads;

use std::path::Path;
use std::process::ExitCode;

const USAGE: &str = "usage: quorate-benches client|cluster|raft|resp|revision|sentinel|simulator|slots [--json]
       quorate-benches gen DIR
       quorate-benches writer CLIENT sentinel|cluster PORTS KEY [CROWD]";

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    match args[..] {
        ["client"] | ["client", "--json"] => client::run(),
        ["cluster"] | ["cluster", "--json"] => cluster::run(),
        ["raft"] | ["raft", "--json"] => raft::run(),
        ["resp"] | ["resp", "--json"] => resp::run(),
        ["revision"] | ["revision", "--json"] => revision::run(),
        ["sentinel"] | ["sentinel", "--json"] => sentinel::run(),
        ["simulator"] | ["simulator", "--json"] => simulator::run(),
        ["slots"] | ["slots", "--json"] => slots::run(),
        ["writer", client, kind, ports, key] => client::writer::run(client, kind, ports, key, None),
        ["writer", client, kind, ports, key, crowd] => client::writer::run(client, kind, ports, key, Some(crowd)),
        ["gen", dir] => {
            if let Err(error) = workloads::write(Path::new(dir)) {
                eprintln!("cannot write the workloads to {dir}: {error}");
                return ExitCode::FAILURE;
            }
        }
        _ => {
            eprintln!("{USAGE}");
            return ExitCode::FAILURE;
        }
    }
    ExitCode::SUCCESS
}
