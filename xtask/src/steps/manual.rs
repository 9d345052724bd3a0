//! Tests the manual's examples and links, and generates the API reference from the packages' docstrings.

use super::consumer::{C_TOOLS, PYTHON, python_path};
use super::packages::{C_LIBRARY, Purpose, absolute, npm_tools};
use super::test::{NODE_PACKAGE, PYTHON_WHEEL, pytest, tested_python};
use crate::cmd::cmd;
use crate::report::Count;
use crate::step::{Language, Step};

/// The step that writes the API reference for Python and JavaScript.
pub(crate) const REFERENCE: &str = "reference";

/// Returns the step that tests the manual. Its Rust examples are tested by `xtask/whole` instead.
pub(crate) fn examples(purpose: Purpose) -> Step {
    let pytest = pytest("tests/manual");
    Step::new(Language::Python, "manual", Count::Pytest)
        .needs(&C_TOOLS)
        .serial()
        .after(&[PYTHON, PYTHON_WHEEL, NODE_PACKAGE, C_LIBRARY])
        .run(purpose.with_dist_env(pytest.env("QUORATE_BARE_PYTHON", absolute(&python_path()))))
}

/// Returns the path of the page on the client's URL options, which [`REFERENCE`] writes.
pub(super) fn url_options() -> String {
    super::target("URL-options.md")
}

pub(crate) fn reference(purpose: Purpose) -> [Step; 2] {
    let folder = format!("{}/reference", purpose.dist());
    [
        npm_tools("reference tools", "xtask/site"),
        Step::build(Language::Python, REFERENCE)
            .after(&[PYTHON_WHEEL, NODE_PACKAGE, "reference tools"])
            .run(cmd("node xtask/site/url-options.mjs").arg(url_options()))
            .run(
                cmd(format!("{} xtask/site/python.py", tested_python()))
                    .arg(format!("{folder}/python"))
                    .arg(url_options()),
            )
            .run(
                cmd("node xtask/site/js.mjs")
                    .arg(format!("{folder}/js"))
                    .arg(url_options()),
            ),
    ]
}
