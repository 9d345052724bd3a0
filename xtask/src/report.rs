//! Parses test counts from the summary lines of each language's test runner.

use std::ops::AddAssign;

/// How many tests passed, failed and could not run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Tally {
    pub(crate) passed: u64,
    pub(crate) failed: u64,
    pub(crate) skipped: u64,
}

impl Tally {
    pub(crate) const PASSED: Self = Self::new(1, 0, 0);
    pub(crate) const FAILED: Self = Self::new(0, 1, 0);
    pub(crate) const SKIPPED: Self = Self::new(0, 0, 1);

    pub(crate) const fn new(passed: u64, failed: u64, skipped: u64) -> Self {
        Self {
            passed,
            failed,
            skipped,
        }
    }

    pub(crate) fn ran(&self) -> u64 {
        self.passed + self.failed + self.skipped
    }
}

impl AddAssign for Tally {
    fn add_assign(&mut self, other: Self) {
        self.passed += other.passed;
        self.failed += other.failed;
        self.skipped += other.skipped;
    }
}

/// How to count the tests in a step's output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Count {
    /// A build or set-up step. It counts as no test if it succeeds, and as one failure otherwise.
    Nothing,
    /// The step as a whole is one test.
    One,
    /// `test result: ok. 3 passed; 0 failed; 1 ignored; ...`, once per test binary. Cargo cannot skip a test that has
    /// started, so such a test prints `SKIP name reason` and is counted as skipped instead of passed.
    Cargo,
    /// `3 passed, 1 skipped in 0.12s`.
    Pytest,
    /// `ℹ pass 3`, `ℹ fail 0`, `ℹ skipped 1`.
    Node,
    /// One line per test: `PASS name`, `FAIL name`, `SKIP name reason`.
    Lines,
}

impl Count {
    /// Counts the tests in `output`. `success` is the command's exit status. One failure is added if no test ran, or if
    /// the command failed without reporting a failed test.
    pub(crate) fn tally(self, output: &str, success: bool) -> Tally {
        let tally = match self {
            Self::Nothing if success => return Tally::default(),
            Self::One if success => return Tally::PASSED,
            Self::Nothing | Self::One => return Tally::FAILED,
            Self::Cargo => cargo(output),
            Self::Pytest => pytest(output),
            Self::Node => node(output),
            Self::Lines => lines(output),
        };
        let silent = tally.ran() == 0 || (!success && tally.failed == 0);
        Tally {
            failed: tally.failed + u64::from(silent),
            ..tally
        }
    }

    /// Returns the lines of `output` that name a skipped test.
    pub(crate) fn skips(self, output: &str) -> Vec<String> {
        let skip = |line: &&str| match self {
            Self::Nothing | Self::One => false,
            Self::Cargo => line.ends_with("... ignored") || line.contains("... ignored,") || line.starts_with("SKIP "),
            Self::Pytest => line.starts_with("SKIPPED ") || line.starts_with("XFAIL "),
            Self::Node => is_node_skip(line) || is_node_file_without_tests(line),
            Self::Lines => line.starts_with("SKIP "),
        };
        let trimmed = output.lines().map(str::trim);
        trimmed.filter(skip).map(String::from).collect()
    }
}

fn cargo(output: &str) -> Tally {
    let mut tally = Tally::default();
    for line in output.lines().filter(|line| line.starts_with("test result: ")) {
        tally += Tally::new(
            before(line, " passed"),
            before(line, " failed"),
            before(line, " ignored"),
        );
    }
    let skipped = lines(output).skipped;
    Tally::new(
        tally.passed.saturating_sub(skipped),
        tally.failed,
        tally.skipped + skipped,
    )
}

fn pytest(output: &str) -> Tally {
    let closing = |line: &&str| line.contains(" in ") && line.trim_end_matches([' ', '=']).ends_with(['s', ')']);
    let counted = |line: &&str| {
        [" passed", " failed", " skipped", " error"]
            .iter()
            .any(|word| line.contains(word))
    };
    let Some(line) = output.lines().rev().filter(closing).find(counted) else {
        return Tally::default();
    };
    Tally::new(
        before(line, " passed"),
        before(line, " failed") + before(line, " error") + before(line, " xpassed"),
        before(line, " skipped") + before(line, " xfailed"),
    )
}

fn node(output: &str) -> Tally {
    let after = |word: &str| {
        let mut sum = 0;
        for line in output.lines() {
            let rest = line.strip_prefix("ℹ ").or_else(|| line.strip_prefix("# "));
            let number = rest.and_then(|rest| rest.strip_prefix(word)?.strip_prefix(' '));
            sum += number.and_then(|number| number.trim().parse::<u64>().ok()).unwrap_or(0);
        }
        sum
    };
    let count = |matches: fn(&str) -> bool| output.lines().filter(|line| matches(line.trim())).count() as u64;
    // Node's totals leave out skipped suites, and count a file that defines no test as one pass.
    let skipped = count(is_node_skip).max(after("skipped") + after("todo"));
    let empty_files = count(is_node_file_without_tests);
    Tally::new(
        after("pass").saturating_sub(empty_files),
        after("fail") + after("cancelled"),
        skipped + empty_files,
    )
}

fn is_node_skip(line: &str) -> bool {
    line.starts_with('﹣') || line.contains("# SKIP") || line.contains("# TODO")
}

/// Node reports such a file under its path: `✔ tests/empty.test.mjs (12ms)`.
fn is_node_file_without_tests(line: &str) -> bool {
    let name = line.strip_prefix("✔ ").and_then(|rest| rest.rsplit_once(" ("));
    name.is_some_and(|(name, _)| name.ends_with(".test.mjs") && (name.starts_with('/') || !name.contains(' ')))
}

fn lines(output: &str) -> Tally {
    let count = |word: &str| output.lines().filter(|line| line.starts_with(word)).count() as u64;
    Tally::new(count("PASS "), count("FAIL "), count("SKIP "))
}

/// Returns the number directly before the first `word`, or 0.
fn before(line: &str, word: &str) -> u64 {
    let Some(end) = line.find(word) else {
        return 0;
    };
    let head = &line[..end];
    let start = head.rfind(|c: char| !c.is_ascii_digit()).map_or(0, |at| at + 1);
    // A character that is not ASCII may be longer than one byte.
    head.get(start..).and_then(|digits| digits.parse().ok()).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cargo_test_counts_are_summed_over_all_binaries() {
        let output = "running 2 tests\ntest a ... ok\ntest b ... ignored\n\
                      test result: ok. 1 passed; 0 failed; 1 ignored; 0 measured; 0 filtered out; finished in 0.00s\n\
                      test result: FAILED. 4 passed; 2 failed; 0 ignored; 0 measured; 0 filtered out\n";
        assert_eq!(Count::Cargo.tally(output, false), Tally::new(5, 2, 1));
        assert_eq!(Count::Cargo.skips(output), ["test b ... ignored"]);
    }

    #[test]
    fn a_live_test_that_found_no_server_is_skipped() {
        let output = "running 2 tests\n\nSKIP a: etcd is not installed\ntest a ... ok\ntest b ... ok\n\
                      test result: ok. 2 passed; 0 failed; 0 ignored; 0 measured; 0 filtered out\n";
        assert_eq!(Count::Cargo.tally(output, true), Tally::new(1, 0, 1));
        assert_eq!(Count::Cargo.skips(output), ["SKIP a: etcd is not installed"]);
    }

    #[test]
    fn ignored_tests_and_skip_lines_add_up() {
        let output = "SKIP a: no server\ntest a ... ok\ntest b ... ignored\ntest c ... ok\n\
                      test result: ok. 2 passed; 0 failed; 1 ignored; 0 measured; 0 filtered out\n";
        assert_eq!(Count::Cargo.tally(output, true), Tally::new(1, 0, 2));
        assert_eq!(Count::Cargo.skips(output).len(), 2);
    }

    #[test]
    fn a_skipped_node_suite_and_a_file_without_tests_are_skipped() {
        let output = "✔ /tests/empty.test.mjs (116ms)\n﹣ suite (1ms) # no server\n﹣ test (1ms) # SKIP\n✔ lints a.test.mjs (1ms)\n\
                      ℹ tests 3\nℹ suites 1\nℹ pass 2\nℹ fail 0\nℹ cancelled 0\nℹ skipped 1\nℹ todo 0\n";
        assert_eq!(Count::Node.tally(output, true), Tally::new(1, 0, 3));
        assert_eq!(Count::Node.skips(output).len(), 3);
    }

    #[test]
    fn reads_both_closing_lines_of_pytest() {
        assert_eq!(
            Count::Pytest.tally("..s.\n3 passed, 1 skipped in 0.12s\n", true),
            Tally::new(3, 0, 1)
        );
        let long = "===== 1 failed, 13 passed, 1 xfailed, 2 errors in 61.20s (0:01:01) =====\n";
        assert_eq!(Count::Pytest.tally(long, false), Tally::new(13, 3, 1));
    }

    #[test]
    fn reads_both_reporters_of_node() {
        let spec = "✔ a (1ms)\nℹ tests 4\nℹ suites 0\nℹ pass 2\nℹ fail 1\nℹ cancelled 0\nℹ skipped 1\nℹ todo 0\n";
        assert_eq!(Count::Node.tally(spec, false), Tally::new(2, 1, 1));
        assert_eq!(
            Count::Node.tally("# tests 1\n# pass 1\n# fail 0\n", true),
            Tally::new(1, 0, 0)
        );
    }

    #[test]
    fn pass_fail_and_skip_lines_are_counted() {
        let output = "PASS one\nFAIL two\n  expected 1, found 2\nSKIP three valgrind is missing\n";
        assert_eq!(Count::Lines.tally(output, false), Tally::new(1, 1, 1));
        assert_eq!(Count::Lines.skips(output), ["SKIP three valgrind is missing"]);
    }

    #[test]
    fn a_run_of_no_test_has_failed() {
        for count in [Count::Cargo, Count::Pytest, Count::Node, Count::Lines] {
            assert_eq!(count.tally("", true), Tally::FAILED, "{count:?}");
        }
        assert_eq!(
            Count::Cargo.tally("test result: ok. 1 passed;", false),
            Tally::new(1, 1, 0)
        );
        assert_eq!(Count::Nothing.tally("", true), Tally::default());
        assert_eq!(Count::One.tally("", false), Tally::FAILED);
    }
}
