//! Reads the results that the example programs print, and compares them across languages.

use serde_json::{Map, Value};

use crate::step::Language;
use crate::table::Table;

/// The line of JSON that one example program printed.
pub(super) struct Run {
    results: Map<String, Value>,
    times: Map<String, Value>,
}

impl Run {
    pub(super) fn parse(line: &str) -> Result<Self, String> {
        let value: Value = serde_json::from_str(line).map_err(|error| format!("{error} in {line}"))?;
        let object = |field: &str| {
            let object = value.get(field).and_then(Value::as_object).cloned();
            object.ok_or_else(|| format!("no {field} in {line}"))
        };
        Ok(Self {
            results: object("results")?,
            times: object("times")?,
        })
    }

    /// Parses the output of `count` programs that ran one after the other.
    pub(super) fn parse_all(output: &str, count: usize) -> Result<Vec<Self>, String> {
        let lines = output.lines().filter(|line| line.starts_with('{'));
        let runs: Vec<Self> = lines.map(Self::parse).collect::<Result<_, _>>()?;
        if runs.len() != count {
            return Err(format!("expected {count} lines of JSON, found {}", runs.len()));
        }
        Ok(runs)
    }

    pub(super) fn result(&self, name: &str) -> Option<String> {
        self.results.get(name).map(text)
    }

    /// Returns whether this is a simulated run that failed an expectation of its script.
    pub(super) fn missed_expectation(&self) -> bool {
        self.results.get("as expected") == Some(&Value::Bool(false))
    }
}

/// The runs of the same programs in all languages.
pub(super) struct Comparison {
    programs: Vec<&'static str>,
    /// The languages that have results, each with one run per program.
    columns: Vec<(Language, Vec<Run>)>,
    /// One message for each language without results.
    missing: Vec<String>,
}

impl Comparison {
    /// Reads each language's output, which is `None` if its programs failed or did not run.
    pub(super) fn new<'a>(programs: Vec<&'static str>, output: impl Fn(Language) -> Option<&'a str>) -> Self {
        let (mut columns, mut missing) = (Vec::new(), Vec::new());
        for language in Language::ALL {
            let output = output(language).ok_or_else(|| "a step failed or was skipped; see above".to_owned());
            match output.and_then(|output| Run::parse_all(output, programs.len())) {
                Ok(runs) => columns.push((language, runs)),
                Err(error) => missing.push(format!("no results from {language:?}: {error}")),
            }
        }
        Self {
            programs,
            columns,
            missing,
        }
    }

    /// Returns the line that reports the agreement of all languages.
    ///
    /// # Errors
    /// A list of the results that differ, the runs that went wrong and the languages without results.
    pub(super) fn verdict(&self) -> Result<String, String> {
        let mut problems = self.missing.clone();
        let mut compared = 0;
        for (index, program) in self.programs.iter().enumerate() {
            for (name, values) in self.rows(index, |run| &run.results) {
                compared += 1;
                if !all_equal(&values) {
                    let found = self.columns.iter().zip(values);
                    let found: Vec<String> = found
                        .map(|((language, _), value)| format!("{} in {language:?}", cell(value)))
                        .collect();
                    problems.push(format!(
                        "{program}: the languages disagree on {name:?}: {}",
                        found.join(", ")
                    ));
                }
            }
            if self.columns.iter().any(|(_, runs)| runs[index].missed_expectation()) {
                problems.push(format!("{program}: the run did not go as its script expects"));
            }
        }
        if !problems.is_empty() {
            return Err(problems.join("\n"));
        }
        Ok(format!(
            "All four languages agree: Rust, Python, JavaScript and C gave the same {compared} results."
        ))
    }

    /// Returns a table of results and a table of times for each program.
    pub(super) fn tables(&self) -> String {
        let languages = self.columns.iter().map(|(language, _)| format!("{language:?}"));
        let languages: Vec<String> = languages.collect();
        let languages: Vec<&str> = languages.iter().map(String::as_str).collect();
        let row = |name: &str, values: &[Option<&Value>]| -> Vec<String> {
            let cells = values.iter().copied().map(cell);
            std::iter::once(name.into()).chain(cells).collect()
        };
        let mut text = String::new();
        for (index, program) in self.programs.iter().enumerate() {
            let mut results = Table::new(&[&[*program], &languages[..], &["agree"]].concat());
            for (name, values) in self.rows(index, |run| &run.results) {
                let mut cells = row(name, &values);
                cells.push(if all_equal(&values) { "yes" } else { "NO" }.into());
                results.row(cells);
            }
            let mut times = Table::new(&[&["times"], &languages[..]].concat());
            for (name, values) in self.rows(index, |run| &run.times) {
                times.row(row(name, &values));
            }
            text.push_str(&format!("\n{}\n{}", results.text(), times.text()));
        }
        text
    }

    /// Returns each name that any language printed for a program, with its value in every language.
    fn rows(&self, program: usize, field: fn(&Run) -> &Map<String, Value>) -> Vec<(&str, Vec<Option<&Value>>)> {
        let maps = || self.columns.iter().map(|(_, runs)| field(&runs[program]));
        let mut rows: Vec<(&str, Vec<Option<&Value>>)> = Vec::new();
        for name in maps().flat_map(Map::keys) {
            if rows.iter().all(|(seen, _)| seen != name) {
                rows.push((name, maps().map(|map| map.get(name)).collect()));
            }
        }
        rows
    }
}

fn all_equal(values: &[Option<&Value>]) -> bool {
    values.windows(2).all(|pair| pair[0] == pair[1])
}

fn cell(value: Option<&Value>) -> String {
    value.map_or("missing".into(), text)
}

fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), String::from)
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    const USUAL: &str = r#"{"results": {"as expected": true, "lost": "103"}, "times": {"us": 1}}"#;

    fn with_c(output: Option<&str>) -> Comparison {
        Comparison::new(vec!["split brain"], |language| match language {
            Language::C => output,
            _ => Some(USUAL),
        })
    }

    #[test]
    fn equal_results_agree_whatever_the_times() {
        let slower = format!("a warning\n{}\n", USUAL.replace(r#""us": 1"#, r#""us": 9"#));
        assert_eq!(
            with_c(Some(&slower)).verdict().unwrap(),
            "All four languages agree: Rust, Python, JavaScript and C gave the same 2 results."
        );
    }

    #[test]
    fn a_different_result_is_named() {
        let comparison = with_c(Some(&USUAL.replace("103", "104")));
        assert_eq!(
            comparison.verdict().unwrap_err(),
            "split brain: the languages disagree on \"lost\": 103 in Rust, 103 in Python, 103 in JavaScript, 104 in C"
        );
        let tables = comparison.tables();
        let marked: Vec<&str> = tables.lines().filter(|line| line.ends_with("NO")).collect();
        assert_matches!(marked[..], [line] if line.starts_with("  lost"), "{tables}");
    }

    #[test]
    fn a_result_that_only_some_languages_have_is_a_disagreement() {
        let error = with_c(Some(&USUAL.replace("lost", "kept"))).verdict().unwrap_err();
        assert!(error.contains("103 in JavaScript, missing in C"), "{error}");
        assert!(error.contains("missing in JavaScript, 103 in C"), "{error}");
    }

    #[test]
    fn missing_results_from_one_language_fail_the_demo() {
        for (output, reason) in [
            (None, "a step failed or was skipped; see above"),
            (Some(""), "expected 1 lines of JSON, found 0"),
            (Some("{}"), "no results in {}"),
        ] {
            assert_eq!(with_c(output).verdict(), Err(format!("no results from C: {reason}")));
        }
    }

    #[test]
    fn runs_that_all_miss_an_expectation_fail() {
        let missed = USUAL.replace("true", "false");
        assert_eq!(
            Comparison::new(vec!["split brain"], |_| Some(&missed)).verdict(),
            Err("split brain: the run did not go as its script expects".into())
        );
    }
}
