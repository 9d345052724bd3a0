//! The questions about servers that Sentinel and Cluster worlds share.

use alloc::string::{String, ToString};

use super::{Redis, WriteTracker, role_name, server, write_of};
use crate::base::network::node_number;
use crate::scene::answers::or_none;
use crate::scene::operation::{Fate, Operation};

/// Answers a question about a server or about acknowledged writes.
pub(crate) fn answer(servers: &[Redis], tracker: &WriteTracker, words: &[&str]) -> Option<String> {
    let counts = || tracker.ledger().counts();
    let known = |node: &str| server(servers, node_number(node)?);
    let live = |node: &str| known(node)?.server();
    Some(match words {
        ["role", node] => {
            let server = known(node)?.server();
            server
                .map_or("down", |server| role_name(server.is_primary()))
                .to_string()
        }
        ["follows", node] => or_none(known(node)?.follows()),
        ["link", node] => live(node)
            .map_or("down", |server| server.link_state().as_str())
            .to_string(),
        ["offset", node] => live(node).map_or(0, |server| server.history().offset).to_string(),
        ["good", node] => live(node).map_or(0, |server| server.good_replicas()).to_string(),
        ["priority", node] => live(node)?.config().priority.to_string(),
        ["value", node, key] => known(node)?.data().get(key).to_string(),
        ["writes", node] => known(node)?.data().writes().size().to_string(),
        ["acknowledged"] => tracker.acknowledged().to_string(),
        ["replicated"] => counts().replicated.to_string(),
        ["at-risk"] => counts().at_risk.to_string(),
        ["ledger"] => or_none(Some(tracker.status_string(servers)).filter(|all| !all.is_empty())),
        ["lost"] => tracker.lost(servers).to_string(),
        ["window"] => tracker.window_ms().to_string(),
        ["refused"] => servers.iter().map(|server| server.refused).sum::<u64>().to_string(),
        _ => return None,
    })
}

/// Returns the number of writes that were reported as refused although a server holds them, or held them when it
/// stopped.
pub(crate) fn undone(servers: &[Redis], history: &[Operation]) -> String {
    let refused = history.iter().filter(|operation| operation.fate == Fate::Refused);
    let writes = refused.map(|operation| write_of(operation.client, operation.serial));
    let held = writes.filter(|write| servers.iter().any(|server| server.data().writes().contains_key(write)));
    held.count().to_string()
}
