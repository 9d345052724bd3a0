//! Traversal of a value as a flat sequence of events, so that cloning, comparing, printing and encoding need no
//! recursion, however deeply the value is nested.

use alloc::vec::Vec;
use core::slice;

use super::{Attributed, Value};
use crate::resp::decoder::tape::Kind;
use crate::resp::decoder::view::{Data, View};

/// One step of a walk: parents before children, a value's attributes before the value.
#[derive(Clone, Debug)]
pub(crate) enum Step<L> {
    /// An array, map, set, push or attribute, with its number of children. A pair counts as two.
    Open(Kind, usize),
    /// A value without children.
    Leaf(L),
}

/// A step whose leaf is a [`Data`].
pub(crate) type Event<'a> = Step<Data<'a>>;

impl<L> Step<L> {
    #[inline]
    fn map<M>(self, leaf: impl FnOnce(L) -> M) -> Step<M> {
        match self {
            Self::Open(kind, count) => Step::Open(kind, count),
            Self::Leaf(inner) => Step::Leaf(leaf(inner)),
        }
    }
}

/// Returns the events of a borrowed value.
pub(crate) fn view_events<'a>(view: &View<'a>) -> impl Iterator<Item = Event<'a>> + use<'a> {
    let view = *view;
    ViewWalk::new(&view).map(move |step| step.map(|index| view.value_at(index).data()))
}

/// Returns the events of an owned value.
pub(crate) fn value_events(value: &Value) -> impl Iterator<Item = Event<'_>> {
    ValueWalk::new(value).map(|step| step.map(Value::data))
}

/// A walk over a borrowed value, in tape order. Each leaf is the tape index of its token.
pub(crate) struct ViewWalk<'a> {
    view: View<'a>,
    index: usize,
    stop: usize,
    /// The attributes whose pairs were already counted with the preceding attribute, in reverse order.
    merged: Vec<usize>,
}

impl<'a> ViewWalk<'a> {
    pub(crate) fn new(view: &View<'a>) -> Self {
        let range = view.span();
        Self {
            view: *view,
            index: range.start,
            stop: range.end,
            merged: Vec::new(),
        }
    }

    /// Merges consecutive attributes, which all describe the same value, into one step.
    fn attributes(&mut self) -> Option<Step<usize>> {
        let first = self.index;
        self.index += 1;
        if self.merged.last() == Some(&first) {
            self.merged.pop();
            return None;
        }
        let mut count = 0;
        let mut next = first;
        let known = self.merged.len();
        while let Some(token) = self.view.token_at(next).filter(|token| token.kind() == Kind::Attribute) {
            count += token.elements() as usize;
            next = token.end() as usize;
            self.merged.push(next);
        }
        // The token after the last attribute is the value.
        self.merged.pop();
        self.merged[known..].reverse();
        Some(Step::Open(Kind::Attribute, count))
    }
}

impl<'a> Iterator for ViewWalk<'a> {
    type Item = Step<usize>;

    #[inline]
    fn next(&mut self) -> Option<Step<usize>> {
        loop {
            if self.index >= self.stop {
                return None;
            }
            let token = self.view.token_at(self.index)?;
            let kind = token.kind();
            match kind {
                // The count already marks the end of a streamed aggregate.
                Kind::End => self.index += 1,
                Kind::Attribute => {
                    if let Some(event) = self.attributes() {
                        return Some(event);
                    }
                }
                Kind::Array | Kind::Map | Kind::Set | Kind::Push => {
                    self.index += 1;
                    return Some(Step::Open(kind, token.elements() as usize));
                }
                _ => {
                    let leaf = self.index;
                    self.index = self.view.value_at(leaf).span().end;
                    return Some(Step::Leaf(leaf));
                }
            }
        }
    }
}

/// A walk over an owned value.
pub(crate) struct ValueWalk<'a> {
    /// The values still to visit, innermost last.
    rest: Vec<Rest<'a>>,
}

enum Rest<'a> {
    One(&'a Value),
    List(slice::Iter<'a, Value>),
    Pairs(slice::Iter<'a, (Value, Value)>),
}

impl<'a> ValueWalk<'a> {
    pub(crate) fn new(value: &'a Value) -> Self {
        Self {
            rest: Vec::from([Rest::One(value)]),
        }
    }

    fn next_value(&mut self) -> Option<&'a Value> {
        loop {
            let next = match self.rest.last_mut()? {
                Rest::One(value) => {
                    let value = *value;
                    self.rest.pop();
                    return Some(value);
                }
                Rest::List(values) => values.next(),
                Rest::Pairs(pairs) => pairs.next().map(|(key, value)| {
                    self.rest.push(Rest::One(value));
                    key
                }),
            };
            match next {
                Some(value) => return Some(value),
                None => {
                    self.rest.pop();
                }
            }
        }
    }

    /// Merges nested `Attributed` layers into one step, as they would be read from the wire.
    fn attributes(&mut self, outermost: &'a Attributed) -> Step<&'a Value> {
        let mut levels = Vec::from([outermost]);
        let mut value = &outermost.value;
        while let Value::Attributed(inner) = value {
            levels.push(inner);
            value = &inner.value;
        }
        self.rest.push(Rest::One(value));
        let mut count = 0;
        for level in levels.into_iter().rev() {
            count += 2 * level.attributes.len();
            self.rest.push(Rest::Pairs(level.attributes.iter()));
        }
        Step::Open(Kind::Attribute, count)
    }

    fn list(&mut self, kind: Kind, values: &'a [Value]) -> Step<&'a Value> {
        self.rest.push(Rest::List(values.iter()));
        Step::Open(kind, values.len())
    }

    fn pairs(&mut self, kind: Kind, pairs: &'a [(Value, Value)]) -> Step<&'a Value> {
        self.rest.push(Rest::Pairs(pairs.iter()));
        Step::Open(kind, 2 * pairs.len())
    }
}

impl<'a> Iterator for ValueWalk<'a> {
    type Item = Step<&'a Value>;

    fn next(&mut self) -> Option<Step<&'a Value>> {
        Some(match self.next_value()? {
            Value::Array(values) => self.list(Kind::Array, values),
            Value::Set(values) => self.list(Kind::Set, values),
            Value::Push(values) => self.list(Kind::Push, values),
            Value::Map(pairs) => self.pairs(Kind::Map, pairs),
            Value::Attributed(attributed) => self.attributes(attributed),
            leaf => Step::Leaf(leaf),
        })
    }
}
