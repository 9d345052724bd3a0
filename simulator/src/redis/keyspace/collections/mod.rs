//! Persistent collections with access by index. A copy takes constant time, and a change copies only the nodes on its
//! path, so values stay cheap to change while a snapshot shares them.
//!
//! `rpds` has neither ranks nor insertion in the middle of a vector. Both types here are serialized as their standard
//! counterparts are, because state hashes cover that encoding.

mod sequence;
mod sorted_map;

pub(super) use sequence::Sequence;
pub(super) use sorted_map::BTreeMap;
