//! The command's listener with blocking calls, for the Python package. This is no stable interface.

use std::net::Ipv4Addr;
use std::sync::{Mutex, MutexGuard};

use quorate_simulator::World;

pub use crate::error::Error;
use crate::listener::{Listener, Start};
use crate::port::Port;

/// A world that listens on ports of 127.0.0.1.
pub struct ServedWorld {
    /// The port of each machine.
    pub ports: Vec<u16>,
    state: Mutex<State>,
    /// The process that has the listener's thread.
    process: u32,
}

enum State {
    Serving(Listener),
    Closed(Box<World>),
}

impl ServedWorld {
    /// Starts to serve. `wanted` has the ports of the first machines, or 0 for a free one.
    pub fn start(mut world: World, wanted: &[u16], may_lead: bool) -> Result<Self, Error> {
        let opened = Port::open_all(&mut world, Ipv4Addr::LOCALHOST.into(), wanted)?;
        let ports = opened.iter().map(|port| port.address.port()).collect();
        let listener = Listener::start(world, opened, None, Start::WithOwnDate, may_lead);
        Ok(Self {
            ports,
            state: Mutex::new(State::Serving(listener.map_err(Error::io("cannot start the servers"))?)),
            process: std::process::id(),
        })
    }

    /// Calls `job` with the world, also after [`close`](Self::close). Returns once the sockets show its effects.
    pub fn with_world<T: Send + 'static>(
        &self,
        job: impl FnOnce(&mut World) -> T + Send + 'static,
    ) -> Result<T, Error> {
        match &mut *self.lock()? {
            State::Serving(listener) => block_on(listener.with_world(job)),
            State::Closed(world) => Ok(job(world)),
        }
    }

    /// Fails while another program has the port of a machine that has restarted.
    pub fn check_ports(&self) -> Result<(), Error> {
        match &*self.lock()? {
            State::Serving(listener) => block_on(listener.check_ports()),
            State::Closed(_) => Ok(()),
        }
    }

    /// Closes all ports and connections. In a forked process it does nothing.
    pub fn close(&self) {
        if let Ok(mut state) = self.lock()
            && let State::Serving(listener) = &*state
            && let Ok(world) = block_on(listener.stop())
        {
            *state = State::Closed(world.into());
        }
    }

    fn lock(&self) -> Result<MutexGuard<'_, State>, Error> {
        if self.process != std::process::id() {
            return Err(Error::Invalid(
                "only the process that started the servers can control them".into(),
            ));
        }
        self.state.lock().or(Err(Error::Stopped))
    }
}

fn block_on<T>(answer: impl Future<Output = Result<T, Error>>) -> Result<T, Error> {
    let runtime = tokio::runtime::Builder::new_current_thread().build();
    runtime
        .map_err(Error::io("cannot wait for the servers"))?
        .block_on(answer)
}
