//! Scenario scripts: a world, the actions on it and the expected results, as text with one step per line.

pub(crate) mod stamp;

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use super::questions::Predicate;
use super::{Moment, World};
use crate::base::config::Config;
use crate::base::error::Error;
use crate::base::time::{Time, parse_time, print_time};
use crate::kinds::Kind;
use crate::scene::action::Action;
use stamp::{Checksum, EARLIER_RELEASE, End, Stamp, UNKNOWN_END, UNSTAMPED, hash_mismatch};

/// The timeout of an `until` line that has none of its own.
const DEFAULT_TIMEOUT: Time = 10_000_000;

/// The maximum size of a script in bytes.
const MAX_SCRIPT: usize = 1 << 30;

/// The line that marks the script of a world that has given up its recording.
pub(crate) const INCOMPLETE: &str = "incomplete";
pub(crate) const NO_REPLAY: &str = "no replay is possible: the guests sent more than a world records";

/// One step of a script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// Runs for a duration.
    Run(Time),
    /// Runs until a time. Of the events at that time, it processes all, or up to the given total number.
    At(Time, Option<u64>),
    /// Processes this many more events.
    Events(u64),
    Act(Action),
    /// Applies an action and ignores any error.
    Try(Action),
    /// Expects the action to fail with this error code.
    Refused(String, Action),
    /// Expects the predicate to hold by the deadline.
    Expect(Predicate, Deadline),
    /// Expects the predicate to stay false for a duration.
    Never(Predicate, Time),
    Mark(String),
    Back(String),
    Hash(Option<u64>),
    /// The end of a saved run.
    Stamp(Stamp),
    /// Text for the visualizer: a title, a line of narration, a quiz question, one of its options, or the right answer.
    Text {
        keyword: &'static str,
        language: String,
        text: String,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Deadline {
    Now,
    Within(Time),
    By(Time),
}

#[derive(Clone, Debug)]
pub(crate) struct Script {
    pub(crate) config: Config,
    text: Arc<str>,
    /// The steps, each with its line number, starting at 1.
    steps: Vec<(usize, Step)>,
    /// Whether the first line, which names the kind of world, has been parsed.
    has_kind: bool,
    /// The number of leading steps that are known to be text.
    leading_texts: usize,
    /// Whether the script has its own expectation about violations. If not, every violation is a failure.
    checks_violations: bool,
    /// The checksum of the lines parsed so far.
    checksum: Checksum,
    /// Whether an earlier release has stamped the script, or the script names the rules of one.
    is_from_earlier_release: bool,
    has_stamp: bool,
}

const TEXTS: [&str; 5] = ["title", "say", "question", "option", "answer-is"];

impl Script {
    pub(crate) fn parse(text: &str) -> Result<Self, Error> {
        if text.len() > MAX_SCRIPT {
            let reason = "the script is longer than the limit of 1 GiB".into();
            return Err(Error::Script { line: 1, reason });
        }
        let mut script = Self {
            config: Config::default(),
            text: text.into(),
            steps: Vec::new(),
            has_kind: false,
            leading_texts: 0,
            checks_violations: false,
            checksum: Checksum::default(),
            is_from_earlier_release: false,
            has_stamp: false,
        };
        for (line_number, line) in quorate::text::lines(text) {
            script.add_line(line, line_number).map_err(|error| match error {
                Error::Script { reason, .. } => Error::Script {
                    line: line_number,
                    reason,
                },
                error @ Error::BrokenRulesAbsent(_) => error,
                error => Error::Script {
                    line: line_number,
                    reason: error.to_string(),
                },
            })?;
        }
        if !script.has_kind {
            script.begin("").map_err(|reason| Error::Script { line: 1, reason })?;
        }
        script.config.validate()?;
        Ok(script)
    }

    /// Returns whether the script has the form in which the first releases saved runs: each line has its time, and the
    /// last has nothing else.
    fn is_unstamped_run(&self) -> bool {
        let mut lines = self.steps.chunk_by(|one, next| one.0 == next.0);
        !self.has_stamp
            && matches!(lines.next_back(), Some([(_, Step::At(..))]))
            && lines.all(|steps| matches!(steps, [(_, Step::At(..)), _]))
    }

    /// Parses a line, and the stamp that follows the time in the last line of a saved run.
    fn add_line(&mut self, line: &str, number: usize) -> Result<(), Error> {
        let is_end = |(moment, _): &(&str, &str)| matches!(words_of(moment)[..], ["at", _]);
        let Some((moment, stamp)) = line.split_once(';').filter(is_end) else {
            self.checksum.add_line(line);
            return self.parse_line(line, number);
        };
        self.checksum.add_line(moment);
        self.parse_line(moment, number)?;
        let stamp = stamp.split_once(" #").map_or(stamp, |(stamp, _)| stamp.trim_end());
        let stamp = Stamp::parse(stamp).map_err(|reason| Error::Script { line: number, reason })?;
        self.has_stamp = true;
        self.is_from_earlier_release |= stamp.is_from_earlier_release();
        if stamp.covers(self.checksum.clone()) {
            self.steps.push((number, Step::Stamp(stamp)));
        }
        Ok(())
    }

    fn parse_line(&mut self, line: &str, number: usize) -> Result<(), Error> {
        let wrong = |reason: String| Error::Script { line: number, reason };
        let words = words_of(line);
        if !self.has_kind {
            return self.begin(line).map_err(wrong);
        }
        let kind = self.config.kind();
        let step = match words.as_slice() {
            [INCOMPLETE, ..] => return Err(wrong(NO_REPLAY.into())),
            ["broken", rule] => {
                self.check_no_steps_yet(number)?;
                return self.config.break_rule(rule);
            }
            [name, value] | [name, value, "#", ..] if self.is_setting(name, value) => {
                self.check_no_steps_yet(number)?;
                self.is_from_earlier_release |= *name == "rules" && *value != "latest";
                return self.config.set(name, value);
            }
            // A moment, followed by the step to run at that moment.
            ["at", _, _, ..] => {
                let (mut words, mut rest) = (&words[..], line);
                while let ["at", moment, _, ..] = words {
                    let at = parse_step(kind, rest, &words[..2], false).map_err(wrong)?;
                    self.steps.push((number, at));
                    rest = rest[2..].trim_start()[moment.len()..].trim_start();
                    words = &words[2..];
                }
                return self.parse_line(rest, number);
            }
            _ => parse_step(kind, line, &words, self.steps.is_empty())
                .or_else(|reason| match line.find(" #") {
                    Some(end) => parse_step(kind, &line[..end], &words_of(&line[..end]), false).map_err(|_| reason),
                    None => Err(reason),
                })
                .map_err(wrong)?,
        };
        if matches!(&step, Step::Expect(predicate, _) if predicate.is_about_violations()) {
            self.checks_violations = true;
        }
        self.steps.push((number, step));
        Ok(())
    }

    fn is_setting(&self, name: &str, value: &str) -> bool {
        self.config.kind().ignores_setting(name, Some(value))
            || self.config.all().iter().any(|(known, _)| *known == name)
    }

    /// Parses the first line, which names the kind of world.
    fn begin(&mut self, line: &str) -> Result<(), String> {
        let name = line.split(" #").next().unwrap_or(line).trim().to_ascii_lowercase();
        let kind = Kind::find(&name).map_err(|error| error.to_string())?;
        self.config = Config::of(kind);
        self.has_kind = true;
        Ok(())
    }

    fn check_no_steps_yet(&mut self, line: usize) -> Result<(), Error> {
        let unchecked = &self.steps[core::mem::replace(&mut self.leading_texts, self.steps.len())..];
        let is_only_text = unchecked.iter().all(|(_, step)| matches!(step, Step::Text { .. }));
        is_only_text.then_some(()).ok_or_else(|| Error::Script {
            line,
            reason: "settings must come before the first step".to_string(),
        })
    }
}

fn words_of(line: &str) -> Vec<&str> {
    line.split_ascii_whitespace().collect()
}

/// Parses a step. The first one may also be a misspelled setting, so its error lists the settings too.
fn parse_step(kind: Kind, line: &str, words: &[&str], is_first: bool) -> Result<Step, String> {
    let time = |word: &str| parse_time(word).ok_or_else(|| format!("expected a time such as 150ms, found {word:?}"));
    Ok(match words {
        ["run", duration] => Step::Run(time(duration)?),
        ["events", count] => Step::Events(
            count
                .parse()
                .map_err(|_| format!("expected a number, found {count:?}"))?,
        ),
        ["at", moment] => {
            let (at, events) = match moment.split_once('#') {
                Some((at, events)) => {
                    let events = events
                        .parse()
                        .map_err(|_| format!("expected a number, found {events:?}"))?;
                    (at, Some(events))
                }
                None => (*moment, None),
            };
            Step::At(time(at)?, events)
        }
        ["try", ..] => Step::Try(Action::parse(kind, &words[1..].join(" "))?),
        ["refused", code, ..] => Step::Refused((*code).to_string(), Action::parse(kind, &words[2..].join(" "))?),
        ["expect", predicate @ ..] => expectation(kind, predicate, Deadline::Now)?,
        ["until", predicate @ ..] => expectation(kind, predicate, Deadline::Within(DEFAULT_TIMEOUT))?,
        ["never", predicate @ .., "for", duration] => Step::Never(Predicate::parse(kind, predicate)?, time(duration)?),
        ["mark", name] => Step::Mark((*name).to_string()),
        ["back", name] => Step::Back((*name).to_string()),
        ["hash", "?"] => Step::Hash(None),
        ["hash", hash] => {
            let number =
                u64::from_str_radix(hash, 16).map_err(|_| format!("expected 16 hex digits, found {hash:?}"))?;
            Step::Hash(Some(number))
        }
        [keyword, language, ..] if TEXTS.contains(keyword) => {
            let text = line[keyword.len()..].trim_start();
            Step::Text {
                keyword: TEXTS.iter().find(|known| *known == keyword).copied().unwrap_or("say"),
                language: (*language).to_string(),
                text: text[language.len()..].trim_start().to_string(),
            }
        }
        [name, _] if is_first && !Action::exists(kind, name) => {
            let with_settings = |reason| format!("{reason}; the settings are {}", kind.setting_names());
            Step::Act(Action::parse(kind, line).map_err(with_settings)?)
        }
        _ => Step::Act(Action::parse(kind, line)?),
    })
}

fn expectation(kind: Kind, words: &[&str], otherwise: Deadline) -> Result<Step, String> {
    let time = |word: &str| parse_time(word).ok_or_else(|| format!("expected a time such as 150ms, found {word:?}"));
    // The expected value can be any text, so a trailing comment starts at a `#` that does not follow the operator.
    let is_comment = |pair: &[&str]| pair[1] == "#" && !pair[0].ends_with(['=', '<', '>']);
    let end = words.windows(2).position(is_comment);
    let words = end.map_or(words, |end| &words[..=end]);
    let (predicate, deadline) = match words {
        [_, _, .., "within" | "by", number, unit] if number.parse::<Time>().is_ok() => {
            return Err(format!(
                "expected a time as {number}{unit}, found {:?}",
                format!("{number} {unit}")
            ));
        }
        [predicate @ .., "within", duration] => (predicate, Deadline::Within(time(duration)?)),
        [predicate @ .., "by", at] => (predicate, Deadline::By(time(at)?)),
        predicate => (predicate, otherwise),
    };
    Ok(Step::Expect(Predicate::parse(kind, predicate)?, deadline))
}

/// The result of running a script.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// The steps and expectations that failed.
    pub failures: Vec<Failure>,
    /// The number of expectations that were checked.
    pub expectations: u64,
    /// The line number and the actual state hash for each `hash` line.
    pub hashes: Vec<(usize, u64)>,
    /// The state hash at the end.
    pub hash: u64,
    /// The time at the end, in microseconds.
    pub at: Time,
    /// The number of events processed by the end.
    pub events: u64,
    /// A sentence about a script of an earlier release: that its failures may come from a change of the simulator, or
    /// that its end cannot be compared with the saved one.
    pub notice: Option<String>,
}

/// A failed step or expectation of a script.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct Failure {
    /// The line number in the script, or 0 for a failure of the run as a whole.
    pub line: usize,
    /// A message that gives the expected and the actual result.
    pub text: String,
}

impl Report {
    /// Returns whether the script ran without failures.
    pub fn is_ok(&self) -> bool {
        self.failures.is_empty()
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for Failure { line, text } in &self.failures {
            writeln!(f, "line {line}: {text}")?;
        }
        if let Some(notice) = &self.notice {
            writeln!(f, "{notice}")?;
        }
        let (passed, failed) = (
            self.expectations - self.failures.len().min(self.expectations as usize) as u64,
            self.failures.len(),
        );
        let at = print_time(self.at);
        write!(
            f,
            "{passed} as expected, {failed} not; {} events in {at}; hash {:016x}",
            self.events, self.hash
        )
    }
}

/// The execution state of a script.
#[derive(Clone)]
pub(crate) struct Run {
    script: Script,
    next_step: usize,
    marks: BTreeMap<String, Moment>,
    failures: Vec<Failure>,
    expectations: u64,
    hashes: Vec<(usize, u64)>,
    /// Whether the script's stamp could not tell whether the run has changed.
    is_end_unknown: bool,
}

impl Run {
    pub(crate) fn new(script: Script) -> Self {
        Self {
            script,
            next_step: 0,
            marks: BTreeMap::new(),
            failures: Vec::new(),
            expectations: 0,
            hashes: Vec::new(),
            is_end_unknown: false,
        }
    }

    /// Runs the next step and returns its line number.
    pub(crate) fn step(&mut self, world: &mut World) -> Option<usize> {
        let (line, step) = self.script.steps.get(self.next_step).cloned()?;
        self.next_step += 1;
        let result = self.execute(step, line, world);
        if let Err(text) = result {
            self.failures.push(Failure { line, text });
        }
        Some(line)
    }

    fn execute(&mut self, step: Step, line: usize, world: &mut World) -> Result<(), String> {
        match step {
            Step::Run(duration) => world.run_for(duration),
            Step::At(at, None) => world.run_until(at),
            Step::At(at, Some(events)) => world.run_until_event(at, events),
            Step::Events(count) => {
                let until = world.event_count().saturating_add(count);
                world.seek_event(until);
            }
            Step::Act(action) => {
                let text = action.to_string();
                world.apply(action).map_err(|error| format!("{text}: {error}"))?;
            }
            Step::Try(action) => {
                let _ = world.apply(action);
            }
            Step::Refused(code, action) => {
                self.expectations += 1;
                let found = world.apply(action).err().map_or("no error", |error| error.code());
                if found != code {
                    return Err(format!("expected the action to be refused with {code}, found {found}"));
                }
            }
            Step::Expect(predicate, deadline) => {
                self.expectations += 1;
                expect(&predicate, deadline, world)?;
            }
            Step::Never(predicate, duration) => {
                self.expectations += 1;
                let until = world.now().saturating_add(duration);
                let holds = wait(world, until, |world| predicate.ask(world).0);
                if holds {
                    return Err(format!(
                        "expected never {predicate}, but it holds at {}",
                        print_time(world.now())
                    ));
                }
            }
            Step::Mark(name) => {
                self.marks.insert(name, world.moment());
            }
            Step::Back(name) => {
                let moment = *self
                    .marks
                    .get(&name)
                    .ok_or_else(|| format!("there is no mark {name}"))?;
                world.seek_moment(moment).map_err(|error| error.to_string())?;
                world.discard_future();
            }
            Step::Hash(expected) => {
                let found = world.state_hash();
                self.expectations += 1;
                self.hashes.push((line, found));
                match expected {
                    None => return Err(format!("expected the hash ?, found {found:016x}")),
                    Some(expected) if expected != found => return Err(hash_mismatch(expected, found)),
                    Some(_) => {}
                }
            }
            Step::Stamp(stamp) => match stamp.compare(world) {
                End::Same => {}
                End::Changed(text) => return Err(text),
                End::Unknown => self.is_end_unknown = true,
            },
            Step::Text { .. } => {}
        }
        Ok(())
    }

    /// Skips the steps before a line.
    pub(crate) fn skip_to(&mut self, line: usize) {
        self.next_step = self.script.steps.partition_point(|(number, _)| *number < line);
    }

    pub(crate) fn has_started(&self) -> bool {
        self.next_step > 0
    }

    pub(crate) fn text(&self) -> &str {
        &self.script.text
    }

    /// Returns the line number of the next step.
    pub(crate) fn next_line(&self) -> Option<usize> {
        self.script.steps.get(self.next_step).map(|(line, _)| *line)
    }

    pub(crate) fn report(&self, world: &World) -> Report {
        let mut failures = self.failures.clone();
        if !self.script.checks_violations {
            failures.extend(world.violations().iter().map(|violation| Failure {
                line: 0,
                text: format!("{} does not hold: {}", violation.invariant.name(), violation.text),
            }));
        }
        let notice = match self.script.is_from_earlier_release {
            true if self.is_end_unknown => Some(UNKNOWN_END.into()),
            true if !failures.is_empty() => Some(EARLIER_RELEASE.into()),
            _ if self.script.is_unstamped_run() => Some(UNSTAMPED.into()),
            _ => None,
        };
        Report {
            notice,
            failures,
            expectations: self.expectations,
            hashes: self.hashes.clone(),
            hash: world.state_hash(),
            at: world.now(),
            events: world.event_count(),
        }
    }
}

fn expect(predicate: &Predicate, deadline: Deadline, world: &mut World) -> Result<(), String> {
    let until = match deadline {
        Deadline::Now => world.now(),
        Deadline::Within(duration) => world.now().saturating_add(duration),
        Deadline::By(at) => at,
    };
    let holds = match deadline {
        Deadline::Now => predicate.ask(world).0,
        _ => wait(world, until, |world| predicate.ask(world).0),
    };
    if holds {
        return Ok(());
    }
    let found = predicate.ask(world).1;
    Err(format!(
        "expected {predicate}, found {found} at {}",
        print_time(world.now())
    ))
}

/// Runs until the condition holds or the time `until` is reached. Returns whether it holds.
pub(crate) fn wait(world: &mut World, until: Time, holds: impl Fn(&World) -> bool) -> bool {
    loop {
        if holds(world) {
            return true;
        }
        match world.next_moment() {
            Some(next) if next <= until => world.step_by(until),
            _ => {
                world.run_until(until);
                return holds(world);
            }
        };
    }
}
