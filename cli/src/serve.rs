//! `quorate serve`.

use std::io::{self, IsTerminal};

use crate::arguments::Serve;
use crate::control::Worlds;
use crate::error::{Error, Exit};
use crate::listener::Start;
use crate::servers::{Addresses, Deployment, Host};
use crate::signals::Signals;

pub(crate) async fn serve(arguments: Serve, mut signals: Signals) -> Result<Exit, Error> {
    let mut host = Host::new(arguments.host, arguments.announce_host)?;
    if let (Some(cert), Some(key)) = (&arguments.tls_cert, &arguments.tls_key) {
        host.tls = Some(crate::tls::config(cert, key, arguments.tls_client_ca.as_deref())?);
    }
    let deployment = Deployment::new(arguments.world, arguments.seed);
    let worlds = Worlds::listen(deployment.clone(), host, arguments.control_port).await?;
    let (_, servers) = worlds.create(deployment, Start::Now).await?;
    crate::print(&match arguments.json {
        true => serde_json::to_string(&servers.addresses).unwrap_or_default(),
        false => describe(&servers.addresses),
    });
    let read_stdin = || io::copy(&mut io::stdin(), &mut io::sink());
    let is_interactive = !arguments.json && io::stdin().is_terminal() && io::stdout().is_terminal();
    tokio::select! {
        Ok(()) = crate::console::run(&servers, arguments.exit_with_stdin), if is_interactive => {}
        _ = signals.next() => {}
        _ = async { tokio::task::spawn_blocking(read_stdin).await }, if arguments.exit_with_stdin && !is_interactive => {}
    }
    Ok(Exit::Success)
}

fn describe(addresses: &Addresses) -> String {
    let rows = [
        ("url", addresses.url.clone()),
        ("addresses", addresses.addresses.join(",")),
        ("sentinels", addresses.sentinels.join(",")),
        ("master name", addresses.master_name.clone().unwrap_or_default()),
        ("control", addresses.control.clone()),
    ];
    let rows = rows.iter().filter(|(_, value)| !value.is_empty());
    Vec::from_iter(rows.map(|(name, value)| format!("{name:<12} {value}"))).join("\n")
}
