//! Raft traces.

use quorate_trace::Trace;

/// Separates the files of an input.
const FORM_FEED: u8 = 0x0c;

/// An accepted trace can be checked and drawn, and its verdict does not depend on the order of its files.
pub(crate) fn trace(data: &[u8]) {
    let mut files: Vec<_> = data
        .split(|&byte| byte == FORM_FEED)
        .map(|file| ("file", file))
        .collect();
    let Ok(trace) = Trace::parse(&files) else { return };
    let report = trace.check();
    assert!(!report.to_string().is_empty());
    assert_eq!(trace.events(0..usize::MAX).len(), report.events);
    assert!(
        trace
            .milestones()
            .iter()
            .all(|milestone| milestone.number < report.events)
    );
    assert_eq!(trace.view(report.events / 2, None).nodes.len(), report.nodes.len());
    for violation in &report.violations {
        assert!(violation.events.len() >= 2 && violation.at < report.events, "{report}");
        assert_eq!(
            trace.view(violation.at, violation.index).nodes.len(),
            report.nodes.len()
        );
    }

    files.reverse();
    let reversed = Trace::parse(&files).expect("the same files").check();
    assert_eq!(reversed.ok, report.ok, "{report}\n{reversed}");
}
