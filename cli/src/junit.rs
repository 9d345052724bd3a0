//! A drill's result as JUnit XML.
//!
//! It is written with quick-xml, because quick-junit deletes the tabs of a stack trace and everything after an
//! unfinished escape sequence.

use std::io;

use quick_xml::Writer;
use quick_xml::events::{BytesDecl, BytesText, Event};
use quorate_simulator::{Drill, DrillVerdict};

/// The test cases of one drill.
pub(crate) struct Suite {
    system: String,
    cases: Vec<Case>,
}

struct Case {
    name: &'static str,
    /// The element that says why the case has not passed: `failure`, `error` or `skipped`.
    problem: Option<&'static str>,
    message: String,
    text: String,
}

/// An interrupted drill gets one more case, so that it cannot look green.
pub(crate) fn suite(system: &str, drill: &Drill, is_interrupted: bool) -> Suite {
    let cases = drill.rows().iter().map(|row| Case {
        name: row.incident,
        problem: match row.verdict {
            DrillVerdict::Passed => None,
            DrillVerdict::Failed => Some("failure"),
            DrillVerdict::Inconclusive if row.applies => Some("error"),
            DrillVerdict::Inconclusive => Some("skipped"),
        },
        message: row.explanation.clone(),
        text: row.to_string(),
    });
    let unfinished = is_interrupted.then(|| Case {
        name: "interrupted",
        problem: Some("error"),
        message: "the drill did not finish".into(),
        text: String::new(),
    });
    Suite {
        system: system.into(),
        cases: cases.chain(unfinished).collect(),
    }
}

/// Returns the suite of a drill that has run no incident.
pub(crate) fn error(system: &str, text: &str) -> Suite {
    let case = Case {
        name: "no-faults",
        problem: Some("failure"),
        message: text.lines().next().unwrap_or_default().into(),
        text: text.into(),
    };
    Suite {
        system: system.into(),
        cases: vec![case],
    }
}

impl Suite {
    pub(crate) fn to_xml(&self) -> io::Result<Vec<u8>> {
        let name = format!("quorate.drill.{}", self.system);
        let count = |problem| {
            self.cases
                .iter()
                .filter(|case| case.problem == Some(problem))
                .count()
                .to_string()
        };
        let mut writer = Writer::new_with_indent(Vec::new(), ' ', 2);
        writer.write_event(Event::Decl(BytesDecl::new("1.0", Some("UTF-8"), None)))?;
        let attributes = [
            ("name", &*name),
            ("tests", &self.cases.len().to_string()),
            ("failures", &count("failure")),
            ("errors", &count("error")),
            ("skipped", &count("skipped")),
        ];
        let suite = writer.create_element("testsuite").with_attributes(attributes);
        suite.write_inner_content(|writer| self.cases.iter().try_for_each(|case| case.write(&name, writer)))?;
        Ok(writer.into_inner())
    }
}

impl Case {
    fn write(&self, suite: &str, writer: &mut Writer<Vec<u8>>) -> io::Result<()> {
        let attributes = [("classname", suite), ("name", self.name)];
        let case = writer.create_element("testcase").with_attributes(attributes);
        let Some(problem) = self.problem else {
            return case.write_empty().map(drop);
        };
        let (message, text) = (representable(&self.message), representable(&self.text));
        let written = case.write_inner_content(|writer| {
            let problem = writer.create_element(problem).with_attribute(("message", &*message));
            problem.write_text_content(BytesText::new(&text)).map(drop)
        });
        written.map(drop)
    }
}

/// XML 1.0 has no form for most control characters, such as those of a terminal's colours.
fn representable(text: &str) -> String {
    let is_forbidden = |letter| !matches!(letter, '\t' | '\n' | ' '..='\u{fffd}' | '\u{10000}'..);
    text.replace(is_forbidden, "\u{fffd}")
}
