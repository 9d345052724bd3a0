//! A drill's result as JUnit XML.

use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite};
use quorate_simulator::{Drill, DrillVerdict};

/// An interrupted drill gets one more case, so that it cannot look green.
pub(crate) fn suite(system: &str, drill: &Drill, is_interrupted: bool) -> Report {
    let cases = drill.rows().iter().map(|row| {
        let mut status = match row.verdict {
            DrillVerdict::Passed => TestCaseStatus::success(),
            DrillVerdict::Failed => TestCaseStatus::non_success(NonSuccessKind::Failure),
            DrillVerdict::Inconclusive if row.applies => TestCaseStatus::non_success(NonSuccessKind::Error),
            DrillVerdict::Inconclusive => TestCaseStatus::skipped(),
        };
        status.set_message(&row.explanation).set_description(row.to_string());
        TestCase::new(row.incident, status)
    });
    let mut unfinished = TestCaseStatus::non_success(NonSuccessKind::Error);
    unfinished.set_message("the drill did not finish");
    report(
        system,
        cases.chain(is_interrupted.then(|| TestCase::new("interrupted", unfinished))),
    )
}

/// Returns the suite of a drill that has run no incident.
pub(crate) fn error(system: &str, text: &str) -> Report {
    let mut status = TestCaseStatus::non_success(NonSuccessKind::Failure);
    status.set_description(text);
    report(system, [TestCase::new("no-faults", status)])
}

fn report(system: &str, cases: impl IntoIterator<Item = TestCase>) -> Report {
    let name = format!("quorate.drill.{system}");
    let (mut report, mut suite) = (Report::new(&name), TestSuite::new(&name));
    for mut case in cases {
        case.set_classname(&name);
        suite.add_test_case(case);
    }
    report.add_test_suite(suite);
    report
}
