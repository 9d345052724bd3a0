//! Matches Lua patterns (section 5.4.1 of the Lua 5.1 manual) by backtracking, with all work charged to the budget.

use alloc::vec::Vec;
use core::ops::Range;

use lua_types::{LuaError, LuaValue};

use crate::redis::lua::api::{Api, Lua, until_nul};
use crate::redis::lua::budget::{BYTES_PER_STEP, Budget};
use crate::redis::lua::number::is_space;

const MAX_CAPTURES: usize = 32;
/// The number of comparisons that count as one step.
const WORK_PER_STEP: usize = 8;

#[derive(Clone, Copy)]
enum Capture {
    Open(usize),
    Closed(usize, usize),
    /// The empty capture `()`.
    Position(usize),
}

/// A place in the text and in the pattern.
#[derive(Clone, Copy)]
struct Cursor {
    text: usize,
    pattern: usize,
}

/// What to do when the rest of the pattern fails.
enum Fallback {
    /// Continue at `resume`, then at each earlier place in the text down to `least`.
    Shorter {
        resume: Cursor,
        least: usize,
    },
    /// Let the item at `item`, which ends at `end` and is followed by `-`, consume one more byte.
    Longer {
        item: Cursor,
        end: usize,
    },
    DropCapture,
    ReopenCapture {
        index: usize,
        start: usize,
    },
}

pub(super) struct Matcher<'a> {
    pub(super) text: &'a [u8],
    pub(super) is_anchored: bool,
    pattern: &'a [u8],
    captures: Vec<Capture>,
    fallbacks: Vec<Fallback>,
    /// The comparisons that have not been charged yet.
    work: usize,
}

impl<'a> Matcher<'a> {
    /// Returns a matcher for which `^` is an ordinary character, as it is for `gmatch`.
    pub(super) fn new(lua: &Lua, text: &'a [u8], pattern: &'a [u8]) -> Result<Self, LuaError> {
        lua.spend(2 + pattern.len() / BYTES_PER_STEP)?;
        let pattern = until_nul(pattern);
        Ok(Self {
            text,
            is_anchored: false,
            pattern,
            captures: Vec::new(),
            fallbacks: Vec::new(),
            work: 0,
        })
    }

    pub(super) fn anchorable(lua: &Lua, text: &'a [u8], pattern: &'a [u8]) -> Result<Self, LuaError> {
        let unanchored = pattern.strip_prefix(b"^");
        let matcher = Self::new(lua, text, unanchored.unwrap_or(pattern))?;
        Ok(Self {
            is_anchored: unanchored.is_some(),
            ..matcher
        })
    }

    /// Returns the first match that starts at `from` or later.
    pub(super) fn search(&mut self, lua: &Lua, from: usize) -> Result<Option<Range<usize>>, LuaError> {
        for start in from..=if self.is_anchored { from } else { self.text.len() } {
            if let Some(end) = self.match_at(lua, start)? {
                return Ok(Some(start..end));
            }
        }
        Ok(None)
    }

    /// Returns the captures of the last match. If the pattern has none, `whole` stands in for them.
    pub(super) fn captures(&self, lua: &mut Lua, whole: Option<Range<usize>>) -> Result<Vec<LuaValue>, LuaError> {
        let count = self.captures.len().max(whole.is_some().into());
        (0..count)
            .map(|index| self.capture(lua, index, whole.clone().unwrap_or_default()))
            .collect()
    }

    pub(super) fn capture(&self, lua: &mut Lua, index: usize, whole: Range<usize>) -> Result<LuaValue, LuaError> {
        match self.captures.get(index) {
            Some(&Capture::Closed(start, end)) => lua.text(&self.text[start..end]),
            Some(Capture::Position(at)) => Ok(LuaValue::Float((at + 1) as f64)),
            Some(Capture::Open(_)) => Err(lua.fail("unfinished capture")),
            None if index == 0 => lua.text(&self.text[whole]),
            None => Err(lua.fail("invalid capture index")),
        }
    }

    /// Returns the end of a match that starts at `start`.
    fn match_at(&mut self, lua: &Lua, start: usize) -> Result<Option<usize>, LuaError> {
        self.captures.clear();
        self.fallbacks.clear();
        let mut cursor = Some(Cursor {
            text: start,
            pattern: 0,
        });
        while let Some(at) = cursor {
            if at.pattern == self.pattern.len() {
                return Ok(Some(at.text));
            }
            let advanced = self.advance(lua, at);
            self.charge(lua, 2)?;
            cursor = advanced?.or_else(|| self.fall_back());
        }
        Ok(None)
    }

    fn charge(&mut self, lua: &Lua, work: usize) -> Result<(), LuaError> {
        let total = self.work.saturating_add(work);
        self.work = total % WORK_PER_STEP;
        if total >= WORK_PER_STEP {
            lua.spend(total / WORK_PER_STEP)
        } else {
            Ok(())
        }
    }

    /// Matches one item of the pattern.
    fn advance(&mut self, lua: &Lua, at: Cursor) -> Result<Option<Cursor>, LuaError> {
        let after = |text: usize, pattern: usize| Cursor {
            text: at.text + text,
            pattern: at.pattern + pattern,
        };
        let (text, pattern) = (self.text, self.pattern);
        let rest = &text[at.text..];
        Ok(match pattern[at.pattern..] {
            [b'(', ..] if self.captures.len() == MAX_CAPTURES => return Err(lua.fail("too many captures")),
            [b'(', b')', ..] => Some(self.open_capture(Capture::Position(at.text), after(0, 2))),
            [b'(', ..] => Some(self.open_capture(Capture::Open(at.text), after(0, 1))),
            [b')', ..] => {
                self.close_capture(at.text)
                    .ok_or_else(|| lua.fail("invalid pattern capture"))?;
                Some(after(0, 1))
            }
            [b'$'] => rest.is_empty().then(|| after(0, 1)),
            [b'%', b'b', open, close, ..] => self.balanced(rest, open, close).map(|length| after(length, 4)),
            [b'%', b'b', ..] => return Err(lua.fail("unbalanced pattern")),
            [b'%', b'f', b'[', ..] => {
                let set = &pattern[at.pattern + 2..self.item_end(lua, at.pattern + 2)?];
                let [previous, next] = [text[..at.text].last(), rest.first()].map(|byte| byte.copied().unwrap_or(0));
                (!accepts(set, previous) && accepts(set, next)).then(|| after(0, 2 + set.len()))
            }
            [b'%', b'f', ..] => return Err(lua.fail("missing '[' after '%f' in pattern")),
            [b'%', digit @ b'0'..=b'9', ..] => match self.captures.get(usize::from(digit.wrapping_sub(b'1'))) {
                Some(&Capture::Closed(start, end)) => {
                    self.work += (end - start) / WORK_PER_STEP;
                    rest.starts_with(&text[start..end]).then(|| after(end - start, 2))
                }
                Some(Capture::Position(_)) => None,
                _ => return Err(lua.fail("invalid capture index")),
            },
            _ => self.repetition(lua, at)?,
        })
    }

    /// Matches a character class and its quantifier.
    fn repetition(&mut self, lua: &Lua, at: Cursor) -> Result<Option<Cursor>, LuaError> {
        let end = self.item_end(lua, at.pattern)?;
        let (least, most, next) = match self.pattern.get(end) {
            Some(b'?') => (0, 1, end + 1),
            Some(b'*') => (0, usize::MAX, end + 1),
            Some(b'+') => (1, usize::MAX, end + 1),
            Some(b'-') => {
                lua.allocate(self.growth())?;
                self.fallbacks.push(Fallback::Longer { item: at, end });
                (0, 0, end + 1)
            }
            _ => (1, 1, end),
        };
        let (text, item) = (self.text, &self.pattern[at.pattern..end]);
        let mut count = 0;
        while count < most && text.get(at.text + count).is_some_and(|byte| accepts(item, *byte)) {
            self.charge(lua, 1 + item.len() / 4)?;
            count += 1;
        }
        if count > least {
            lua.allocate(self.growth())?;
            let resume = Cursor {
                text: at.text + count - 1,
                pattern: next,
            };
            self.fallbacks.push(Fallback::Shorter {
                resume,
                least: at.text + least,
            });
        }
        Ok((count >= least).then_some(Cursor {
            text: at.text + count,
            pattern: next,
        }))
    }

    /// Returns the bytes to charge for another fallback. Ordinary patterns have few, and pay nothing.
    fn growth(&self) -> u64 {
        if self.fallbacks.len() > 256 { 64 } else { 0 }
    }

    /// Undoes the latest choice that has an alternative, and returns where to continue.
    fn fall_back(&mut self) -> Option<Cursor> {
        loop {
            match self.fallbacks.pop()? {
                Fallback::DropCapture => drop(self.captures.pop()),
                Fallback::ReopenCapture { index, start } => self.captures[index] = Capture::Open(start),
                Fallback::Shorter { resume, least } => {
                    if resume.text > least {
                        let resume = Cursor {
                            text: resume.text - 1,
                            ..resume
                        };
                        self.fallbacks.push(Fallback::Shorter { resume, least });
                    }
                    return Some(resume);
                }
                Fallback::Longer { item, end } => {
                    let class = &self.pattern[item.pattern..end];
                    if self.text.get(item.text).is_some_and(|byte| accepts(class, *byte)) {
                        return Some(Cursor {
                            text: item.text + 1,
                            ..item
                        });
                    }
                }
            }
        }
    }

    fn open_capture(&mut self, capture: Capture, next: Cursor) -> Cursor {
        self.captures.push(capture);
        self.fallbacks.push(Fallback::DropCapture);
        next
    }

    fn close_capture(&mut self, end: usize) -> Option<()> {
        let (index, start) = self
            .captures
            .iter()
            .enumerate()
            .rev()
            .find_map(|(index, capture)| match capture {
                Capture::Open(start) => Some((index, *start)),
                _ => None,
            })?;
        self.captures[index] = Capture::Closed(start, end);
        self.fallbacks.push(Fallback::ReopenCapture { index, start });
        Some(())
    }

    /// Returns the length of the balanced text that starts `text`.
    fn balanced(&mut self, text: &[u8], open: u8, close: u8) -> Option<usize> {
        let mut depth = 1;
        for (index, byte) in text.strip_prefix(&[open])?.iter().enumerate() {
            self.work += 1;
            depth += if *byte == close { -1 } else { i32::from(*byte == open) };
            if depth == 0 {
                return Some(index + 2);
            }
        }
        None
    }

    /// Returns the end of the character class that starts at `start`.
    fn item_end(&mut self, lua: &Lua, start: usize) -> Result<usize, LuaError> {
        let mut end = match self.pattern[start..] {
            [b'%'] => return Err(lua.fail("malformed pattern (ends with '%')")),
            [b'%', ..] => return Ok(start + 2),
            [b'[', b'^', ..] => start + 2,
            [b'[', ..] => start + 1,
            _ => return Ok(start + 1),
        };
        // The first member may be `]`.
        while let Some(member) = self.pattern.get(end) {
            self.work += 1;
            end += if *member == b'%' { 2 } else { 1 };
            if self.pattern.get(end) == Some(&b']') {
                return Ok(end + 1);
            }
        }
        Err(lua.fail("malformed pattern (missing ']')"))
    }
}

/// Returns whether a byte belongs to a character class, such as `a`, `.`, `%d` or `[^a-z]`.
fn accepts(class: &[u8], byte: u8) -> bool {
    match class {
        [b'.'] => true,
        [b'%', name] => is_in_named_class(*name, byte),
        [b'[', b'^', members @ .., b']'] => !is_in_set(members, byte),
        [b'[', members @ .., b']'] => is_in_set(members, byte),
        _ => class == [byte],
    }
}

fn is_in_set(mut members: &[u8], byte: u8) -> bool {
    loop {
        let is_member;
        (is_member, members) = match members {
            [b'%', name, rest @ ..] => (is_in_named_class(*name, byte), rest),
            [low, b'-', high, rest @ ..] => ((*low..=*high).contains(&byte), rest),
            [member, rest @ ..] => (*member == byte, rest),
            [] => return false,
        };
        if is_member {
            return true;
        }
    }
}

fn is_in_named_class(name: u8, byte: u8) -> bool {
    let is_member = match name.to_ascii_lowercase() {
        b'a' => byte.is_ascii_alphabetic(),
        b'c' => byte.is_ascii_control(),
        b'd' => byte.is_ascii_digit(),
        b'l' => byte.is_ascii_lowercase(),
        b'p' => byte.is_ascii_punctuation(),
        b's' => is_space(&byte),
        b'u' => byte.is_ascii_uppercase(),
        b'w' => byte.is_ascii_alphanumeric(),
        b'x' => byte.is_ascii_hexdigit(),
        b'z' => byte == 0,
        _ => return name == byte,
    };
    is_member == name.is_ascii_lowercase()
}
