//! A temporary redis-server for tests, demos and recordings. It uses a free loopback port and its own folder, and is
//! killed when dropped.

use std::fs;
use std::net::{TcpListener, TcpStream};
use std::path::PathBuf;
use std::process::{Child, Stdio};
use std::thread;
use std::time::Duration;

use crate::cmd::{Cmd, cmd};

pub(crate) struct Server {
    child: Child,
    folder: PathBuf,
    pub(crate) port: u16,
    /// The command that started it.
    pub(crate) line: Cmd,
}

impl Server {
    /// Starts a server without persistence. If `path` is given, it replaces `PATH` for finding the program.
    ///
    /// # Errors
    /// redis-server is not installed, or no port is free.
    pub(crate) fn start(path: Option<&str>) -> Result<Self, String> {
        let port = free_port().map_err(|error| format!("no free port on loopback: {error}"))?;
        let folder = std::env::temp_dir().join(format!("quorate-redis-{port}"));
        fs::create_dir_all(&folder).map_err(|error| format!("cannot create {}: {error}", folder.display()))?;
        let line = cmd(format!("redis-server --bind 127.0.0.1 --port {port} --appendonly no"))
            .arg("--save")
            .arg("")
            .arg("--enable-debug-command")
            .arg("yes")
            .arg("--dir")
            .arg(folder.display().to_string());
        let line = path
            .iter()
            .fold(line, |line, path| line.env("PATH", String::from(*path)));
        let child = line
            .command()
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .spawn()
            .map_err(|error| format!("cannot start redis-server: {error}"))?;
        Ok(Self {
            child,
            folder,
            port,
            line,
        })
    }

    /// Connects as soon as the server listens.
    ///
    /// # Errors
    /// The server is not listening within ten seconds.
    pub(crate) fn connect(&self) -> Result<TcpStream, String> {
        for _ in 0..400 {
            if let Ok(socket) = TcpStream::connect(("127.0.0.1", self.port)) {
                return Ok(socket);
            }
            thread::sleep(Duration::from_millis(25));
        }
        Err(format!("redis-server is not listening on port {}", self.port))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // It may have exited already, so errors are ignored.
        let _ = self.child.kill();
        let _ = self.child.wait();
        let _ = fs::remove_dir_all(&self.folder);
    }
}

/// Returns a free loopback port. A closed connection leaves it in `TIME_WAIT`, so the system gives it to no other
/// program before the server binds it.
fn free_port() -> std::io::Result<u16> {
    let listener = TcpListener::bind(("127.0.0.1", 0))?;
    let address = listener.local_addr()?;
    let _client = TcpStream::connect(address)?;
    drop(listener.accept()?);
    Ok(address.port())
}
