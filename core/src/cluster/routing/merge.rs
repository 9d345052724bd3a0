//! Merges the replies of several nodes into one.

use alloc::vec::Vec;
use core::fmt;

use super::plan::{Plan, Scope};
use crate::command::ResponsePolicy;
use crate::resp::Value;

/// A failed part of a command that was split or sent to several nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct PartFailure {
    /// The index of the part in the plan.
    pub part: usize,
    /// The node's error reply. Absent if the node did not reply.
    pub error: Option<Value>,
}

/// The type of reply that a command's response policy requires from each part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Expected {
    /// An integer, or an array of integers with the same length in all parts.
    Integers,
    /// An array with one value per key.
    ValueForEachKey,
}

impl fmt::Display for Expected {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Integers => "integers, as in the other parts",
            Self::ValueForEachKey => "an array with one value per key",
        })
    }
}

/// The reason why the replies to a command's parts cannot be merged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum MergeError {
    /// The number of replies differs from the number of parts.
    #[error("expected {parts} replies, one per part, found {replies}")]
    WrongCount {
        /// The number of parts in the plan.
        parts: usize,
        /// The number of replies.
        replies: usize,
    },
    /// Some parts failed. The others took effect, because a split command is not atomic.
    #[error("{} of {parts} parts failed", failed.len())]
    Failed {
        /// The parts that failed.
        failed: Vec<PartFailure>,
        /// The total number of parts.
        parts: usize,
    },
    /// A reply has a type that the command's response policy cannot combine.
    #[error("part {part}: expected {expected}, found {found}")]
    Unexpected {
        /// The index of the part in the plan.
        part: usize,
        /// The required type of reply.
        expected: Expected,
        /// The actual reply.
        found: Value,
    },
}

impl MergeError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::WrongCount { .. } => "wrong_reply_count",
            Self::Failed { .. } => "parts_failed",
            Self::Unexpected { .. } => "unexpected_reply",
        }
    }
}

/// Merges the replies to a plan's parts into one. Pass them in the order of the parts, with `None` for a node that did
/// not reply.
///
/// The command's response policy determines how. By default, per-key values are put in the order of the keys, arrays
/// from whole nodes are concatenated, and the first non-null of several single values is used. For a command-specific
/// policy (`INFO`), the result is an array of the replies in the order of the parts.
///
/// # Errors
/// [`MergeError`]. [`MergeError::Failed`] lists the failed parts with their errors.
pub fn merge(plan: &Plan, replies: Vec<Option<Value>>) -> Result<Value, MergeError> {
    if replies.len() != plan.parts.len() {
        return Err(MergeError::WrongCount {
            parts: plan.parts.len(),
            replies: replies.len(),
        });
    }
    let policy = plan.response_policy();
    // One success is enough: a script runs on one node, and can only be killed there.
    if policy == ResponsePolicy::OneSucceeded
        && let Some(done) = replies.iter().flatten().find(|reply| !reply.is_error())
    {
        return Ok(done.clone());
    }
    let parts = replies.len();
    let fails = |reply: &Option<Value>| reply.as_ref().is_none_or(Value::is_error);
    if replies.iter().any(fails) {
        let failed = replies.into_iter().enumerate().filter(|(_, reply)| fails(reply));
        let failed = failed.map(|(part, error)| PartFailure { part, error }).collect();
        return Err(MergeError::Failed { failed, parts });
    }
    let mut values: Vec<Value> = replies.into_iter().flatten().collect();
    match policy {
        ResponsePolicy::Special => Ok(Value::Array(values.into_iter().collect())),
        // A single node served the whole command, so there is nothing to merge.
        _ if values.len() == 1 && plan.scope != Scope::Slots => Ok(values.remove(0)),
        ResponsePolicy::OneSucceeded | ResponsePolicy::AllSucceeded => Ok(values.swap_remove(0)),
        ResponsePolicy::AggSum => fold(values, i64::saturating_add),
        ResponsePolicy::AggMin => fold(values, i64::min),
        ResponsePolicy::AggMax => fold(values, i64::max),
        ResponsePolicy::AggLogicalAnd => fold(values, |a, b| i64::from(a != 0 && b != 0)),
        ResponsePolicy::AggLogicalOr => fold(values, |a, b| i64::from(a != 0 || b != 0)),
        ResponsePolicy::Default if plan.scope == Scope::Slots => in_order_of_keys(plan, values),
        ResponsePolicy::Default => Ok(joined(values)),
    }
}

/// Combines integers, or arrays of integers element by element (`SCRIPT EXISTS` returns one per script).
fn fold(values: Vec<Value>, combine: fn(i64, i64) -> i64) -> Result<Value, MergeError> {
    let mut values = values.into_iter().enumerate();
    let Some((_, mut result)) = values.next() else {
        return Ok(Value::Null);
    };
    for (part, value) in values {
        match (&mut result, &value) {
            (Value::Integer(result), Value::Integer(value)) => *result = combine(*result, *value),
            (Value::Array(results), Value::Array(items)) if results.len() == items.len() => {
                for (result, item) in results.iter_mut().zip(items.iter()) {
                    match (result, item) {
                        (Value::Integer(result), Value::Integer(item)) => *result = combine(*result, *item),
                        _ => return Err(unexpected(part, Expected::Integers, value)),
                    }
                }
            }
            _ => return Err(unexpected(part, Expected::Integers, value)),
        }
    }
    Ok(result)
}

fn in_order_of_keys(plan: &Plan, values: Vec<Value>) -> Result<Value, MergeError> {
    let mut all: Vec<Value> = Vec::new();
    all.resize_with(plan.keys as usize, || Value::Null);
    for (part, (planned, value)) in plan.parts.iter().zip(values).enumerate() {
        match value {
            Value::Array(items) if items.len() == planned.keys.len() => {
                for (key, item) in planned.keys.iter().zip(items) {
                    if let Some(slot) = all.get_mut(*key as usize) {
                        *slot = item;
                    }
                }
            }
            other => return Err(unexpected(part, Expected::ValueForEachKey, other)),
        }
    }
    Ok(Value::Array(all.into()))
}

/// Concatenates the replies if all are arrays, all sets or all maps. Otherwise returns the first non-null reply.
fn joined(values: Vec<Value>) -> Value {
    let all = |is: fn(&Value) -> bool| values.iter().all(is);
    if all(|value| matches!(value, Value::Array(_))) {
        let items = values.into_iter().flat_map(|value| match value {
            Value::Array(items) => items.into_vec(),
            _ => Vec::new(),
        });
        return Value::Array(items.collect());
    }
    if all(|value| matches!(value, Value::Set(_))) {
        let items = values.into_iter().flat_map(|value| match value {
            Value::Set(items) => items.into_vec(),
            _ => Vec::new(),
        });
        return Value::Set(items.collect());
    }
    if all(|value| matches!(value, Value::Map(_))) {
        let pairs = values.into_iter().flat_map(|value| match value {
            Value::Map(pairs) => pairs.into_vec(),
            _ => Vec::new(),
        });
        return Value::Map(pairs.collect());
    }
    let first_non_null = values.iter().position(|value| !value.is_null()).unwrap_or(0);
    values.into_iter().nth(first_non_null).unwrap_or(Value::Null)
}

fn unexpected(part: usize, expected: Expected, found: Value) -> MergeError {
    MergeError::Unexpected { part, expected, found }
}
