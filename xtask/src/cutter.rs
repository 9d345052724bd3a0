//! A TCP proxy that cuts each connection after a different number of bytes. It runs until the process exits.

use std::io::{Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::thread;

/// The most bytes that a connection gets from the server. Some connections are cut during the handshake or the `INFO`
/// after their first write, which take up to 1,000 bytes together, but not all.
const MAX_BYTES: usize = 1_650;

/// Starts a proxy for the loopback port `server`, and returns the proxy's port.
///
/// # Errors
/// No port is free.
pub(crate) fn cut(server: u16) -> Result<u16, String> {
    let listener = TcpListener::bind(("127.0.0.1", 0));
    let listener = listener.map_err(|error| format!("no free port on loopback: {error}"))?;
    let port = listener.local_addr().map_err(|error| error.to_string())?.port();
    thread::spawn(move || {
        for (number, client) in listener.incoming().flatten().enumerate() {
            // 389 is coprime to the range, so every limit is eventually used.
            let limit = (number * 389) % MAX_BYTES + 1;
            thread::spawn(move || serve(client, server, limit));
        }
    });
    Ok(port)
}

fn serve(client: TcpStream, server: u16, limit: usize) -> std::io::Result<()> {
    let server = TcpStream::connect(("127.0.0.1", server))?;
    let (mut up, mut down) = ((client.try_clone()?, server.try_clone()?), (server, client));
    thread::spawn(move || {
        _ = std::io::copy(&mut up.0, &mut up.1);
        up.1.shutdown(Shutdown::Both)
    });
    let (mut left, mut piece) = (limit, [0; 4096]);
    while left > 0 {
        let length = down.0.read(&mut piece)?.min(left);
        if length == 0 {
            break;
        }
        down.1.write_all(piece.get(..length).unwrap_or_default())?;
        left -= length;
    }
    _ = down.0.shutdown(Shutdown::Both);
    down.1.shutdown(Shutdown::Both)
}
