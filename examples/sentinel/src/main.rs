//! A sentinel that can run alongside real ones: a replacement for `redis-sentinel`, with the limits listed below.
//!
//! ```console
//! $ cat sentinel.conf
//! port 26379
//! sentinel monitor mymaster 127.0.0.1 6379 2
//! sentinel down-after-milliseconds mymaster 5000
//! $ sentinel-node sentinel.conf
//! ```
//!
//! Read `driver.rs` first: it implements the driver contract of `quorate::sentinel` step by step. `network.rs` handles
//! TCP. `file.rs` persists the state in the configuration file, so that the process can be killed at any moment and
//! never votes twice in an epoch.
//!
//! The file has the format of a real sentinel's. In addition to the directives that the core applies, this program
//! supports `port`, `dir`, `logfile` and `bind`. `bind` takes one address, which is also announced to other sentinels.
//! TLS is rejected, and other directives are logged as ignored. Events go to the log. Scripts run only if the second
//! argument is `--scripts`. Otherwise they fail as if they could not be started.

mod driver;
mod file;
mod network;

use std::error::Error;
use std::fs::File;
use std::io::{self, Write};
use std::net::TcpListener;
use std::process::ExitCode;
use std::sync::mpsc::sync_channel;

use crate::driver::Driver;
use crate::file::ConfigFile;

/// The capacity of the driver's event queue. Senders block when it is full.
const EVENT_QUEUE: usize = 4096;

fn main() -> ExitCode {
    run().unwrap_or_else(|error| {
        eprintln!("sentinel-node: {error}");
        ExitCode::FAILURE
    })
}

fn run() -> Result<ExitCode, Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let (path, scripts) = match arguments.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        [path] => (path, false),
        [path, "--scripts"] => (path, true),
        _ => return Err("usage: sentinel-node CONFIG [--scripts]".into()),
    };
    let file = ConfigFile::open(path.as_ref())?;
    std::env::set_current_dir(&file.dir).map_err(|error| format!("cannot apply `dir`: {error}"))?;
    let mut log: Box<dyn Write> = match file.logfile.as_str() {
        "" => Box::new(io::stderr()),
        name => Box::new(File::options().create(true).append(true).open(name)?),
    };
    for name in &file.ignored {
        writeln!(log, "`{name}` is ignored")?;
    }
    let listener = TcpListener::bind((file.bind, file.port))?;
    let (sender, events) = sync_channel(EVENT_QUEUE);
    let mut driver = Driver::new(file, log, sender.clone(), scripts)?;
    network::listen(listener, sender);
    driver.run(&events)
}
