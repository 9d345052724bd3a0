//! One type for `Node` and `ReadyNode`.

use quorate::raft::{ConfChangeV2, Error, Node, Output, ReadyNode, Status, Stored, Trace};

use crate::settings::{Interface, Settings};

#[derive(Debug, PartialEq)]
pub(crate) enum Machine {
    Node(Box<Node>),
    Ready(Box<ReadyNode>),
}

/// Evaluates an expression that is the same for both interfaces.
macro_rules! either {
    ($machine:expr, |$node:ident| $call:expr) => {
        match $machine {
            $crate::machine::Machine::Node($node) => $call,
            $crate::machine::Machine::Ready($node) => $call,
        }
    };
}
pub(crate) use either;

impl Machine {
    pub(crate) fn new(settings: &Settings, stored: Stored) -> Result<Self, Error> {
        let config = settings.config.clone();
        Ok(match settings.interface {
            Interface::Node => Self::Node(Node::without_group_id(config, stored)?.into()),
            Interface::NodeWithGroupId => Self::Node(Node::with_group_id(config, stored, 7)?.into()),
            Interface::Ready => Self::Ready(ReadyNode::new(config, stored, false)?.into()),
            Interface::AsyncReady => Self::Ready(ReadyNode::new(config, stored, true)?.into()),
        })
    }

    pub(crate) fn save_and_restore(&mut self) {
        let restored = match self {
            Self::Node(node) => Self::Node(Node::from_state(&node.state()).unwrap().into()),
            Self::Ready(node) => Self::Ready(ReadyNode::from_state(&node.state()).unwrap().into()),
        };
        assert!(restored == *self, "a restored node differs from the saved one");
        *self = restored;
    }

    /// Restores a copy between `apply_conf_change` and `applied`, where no random fault can fall.
    pub(crate) fn check_restore_while_applying(&self, change: &ConfChangeV2, index: u64) {
        let Self::Node(node) = self else { return };
        let mut copy = Node::from_state(&node.state()).unwrap();
        _ = copy.propose_conf_change(change);
        assert_eq!(copy.applied(index), node.clone().applied(index));
        while let Some(output) = copy.poll() {
            assert_ne!(output, Output::Trace(Trace::ConfChangeSkipped { index }));
        }
    }

    pub(crate) fn status(&self) -> Status {
        either!(self, |node| node.status())
    }
}

/// Returns whether an input was accepted. Panics on an error that a correct group never causes.
#[track_caller]
pub(crate) fn accepted<T>(result: Result<T, Error>) -> bool {
    match result {
        Ok(_) => true,
        Err(Error::ProposalDropped(_) | Error::Membership(_) | Error::ReadDropped | Error::UnknownPeer(_)) => false,
        Err(error) => panic!("unexpected error: {error}"),
    }
}
