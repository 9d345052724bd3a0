//! A drill's result as JUnit XML.

use quorate_simulator::{Drill, DrillVerdict};

/// An interrupted drill gets one more case, so that it cannot look green.
pub(crate) fn suite(system: &str, drill: &Drill, is_interrupted: bool) -> String {
    let cases = drill.rows().iter().map(|row| {
        let message = escape(&row.explanation);
        let content = match row.verdict {
            DrillVerdict::Passed => String::new(),
            DrillVerdict::Failed => format!(r#"<failure message="{message}">{}</failure>"#, escape(&row.to_string())),
            DrillVerdict::Inconclusive if row.applies => {
                format!(r#"<error message="{message}">{}</error>"#, escape(&row.to_string()))
            }
            DrillVerdict::Inconclusive => format!(r#"<skipped message="{message}"/>"#),
        };
        (row.incident, content)
    });
    let cases =
        cases.chain(is_interrupted.then(|| ("interrupted", r#"<error message="the drill did not finish"/>"#.into())));
    let skipped = drill.rows().iter().filter(|row| !row.applies).count();
    let errors = drill.count(DrillVerdict::Inconclusive) - skipped + usize::from(is_interrupted);
    document(
        system,
        &Vec::from_iter(cases),
        [drill.count(DrillVerdict::Failed), errors, skipped],
    )
}

/// Returns the suite of a drill that has run no incident.
pub(crate) fn error(system: &str, text: &str) -> String {
    document(
        system,
        &[("no-faults", format!("<failure>{}</failure>", escape(text)))],
        [1, 0, 0],
    )
}

fn document(system: &str, cases: &[(&str, String)], [failures, errors, skipped]: [usize; 3]) -> String {
    let (suite, tests) = (format!("quorate.drill.{system}"), cases.len());
    let case = |(name, content): &(&str, String)| {
        format!(r#"  <testcase classname="{suite}" name="{name}">{content}</testcase>"#)
    };
    let cases = Vec::from_iter(cases.iter().map(case)).join("\n");
    format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="{suite}" tests="{tests}" failures="{failures}" errors="{errors}" skipped="{skipped}">
{cases}
</testsuite>
"#
    )
}

/// XML 1.0 has no form for most control characters, such as those of a terminal's colours.
fn escape(text: &str) -> String {
    let escape = |letter| match letter {
        '<' | '>' | '&' | '"' => format!("&#{};", u32::from(letter)),
        '\t' | '\n' | ' '..='\u{fffd}' | '\u{10000}'.. => letter.into(),
        _ => char::REPLACEMENT_CHARACTER.into(),
    };
    text.chars().map(escape).collect()
}
