//! A machine's port, which refuses connections while the machine is down.

use std::io;
use std::net::{Ipv4Addr, SocketAddr, TcpStream};

use mio::net::TcpListener;

use crate::error::Error;

pub(crate) struct Port {
    pub(crate) address: SocketAddr,
    /// `None` while the machine is down.
    pub(crate) listener: Option<TcpListener>,
    /// Why the port is closed although its machine has restarted.
    pub(crate) failure: Option<io::ErrorKind>,
    /// An open connection keeps the system from giving a free port to someone else while nothing listens on it.
    _reservation: Option<(TcpStream, TcpStream)>,
}

impl Port {
    /// Listens on an address, or on a free port of its host if its port is 0.
    pub(crate) fn open(wanted: SocketAddr) -> io::Result<Self> {
        let listener = TcpListener::bind(wanted)?;
        let address = listener.local_addr()?;
        let (listener, reservation) = match wanted.port() {
            0 => reserve(listener, address).map(|(listener, ends)| (listener, Some(ends)))?,
            _ => (listener, None),
        };
        Ok(Self {
            address,
            listener: Some(listener),
            failure: None,
            _reservation: reservation,
        })
    }

    /// Fails if the port could not be opened again.
    pub(crate) fn check(&self) -> Result<(), Error> {
        let context = || format!("a machine has restarted, but cannot listen on {}", self.address);
        self.failure
            .map_or(Ok(()), |kind| Err(Error::io(context())(kind.into())))
    }
}

fn reserve(listener: TcpListener, mut address: SocketAddr) -> io::Result<(TcpListener, (TcpStream, TcpStream))> {
    if address.ip().is_unspecified() {
        address.set_ip(Ipv4Addr::LOCALHOST.into());
    }
    let listener = std::net::TcpListener::from(listener);
    listener.set_nonblocking(false)?;
    let ends = (TcpStream::connect(address)?, listener.accept()?.0);
    listener.set_nonblocking(true)?;
    Ok((TcpListener::from_std(listener), ends))
}
