//! Installs the packages as a user would: in a virtual environment, a Node project and a C program.

use std::fs;

use super::packages::{NPM_PACKAGE, Purpose, WHEEL, absolute, install_wheel};
use super::target;
use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::step::{Language, Step};

/// The step that creates the virtual environment of [`python_path`].
pub(crate) const PYTHON: &str = "wheel in a clean venv";
/// The step that creates the project in [`node_folder`].
pub(crate) const NODE: &str = "npm package in a project";

/// Returns the interpreter of a virtual environment that contains only the wheel.
pub(crate) fn python_path() -> String {
    target("consumer/python/bin/python")
}

pub(crate) fn node_folder() -> String {
    target("consumer/node")
}

/// Returns the step that installs the wheel in a clean virtual environment.
pub(crate) fn python(purpose: Purpose) -> Step {
    Step::build(Language::Python, PYTHON)
        .after(&[WHEEL])
        .run(cmd("python3 -m venv --clear --without-pip").arg(target("consumer/python")))
        .run(install_wheel(&python_path(), purpose))
}

/// Returns the step that installs the tarball in an empty Node project.
pub(crate) fn node(purpose: Purpose) -> Step {
    let folder = node_folder();
    let manifest = format!("{folder}/package.json");
    Step::build(Language::JavaScript, NODE)
        .after(&[NPM_PACKAGE])
        .run(cmd(format!("rm -rf {folder}")))
        .run(cmd(format!("mkdir -p {folder}")))
        .act(format!("write {manifest}"), move || {
            let text = "{ \"private\": true, \"type\": \"module\" }\n";
            fs::write(&manifest, text).map_err(|error| format!("cannot write {manifest}: {error}"))?;
            Ok(String::new())
        })
        .run(
            cmd("npm install --offline --no-audit --no-fund")
                .arg(purpose.tarball())
                .dir(folder),
        )
}

/// Compiles a C program against the installed library.
pub(crate) fn c_program(source: &str, program: &str, purpose: Purpose) -> Cmd {
    let prefix = purpose.c_prefix();
    cmd("cc -std=c99 -Wall -Wextra -pedantic -Werror -O2")
        .words(format!(
            "-o {program} {source} -I{prefix}/include -L{prefix}/lib -lquorate"
        ))
        .arg(format!("-Wl,-rpath,{}/lib", absolute(&prefix)))
}

/// The tools that the tests' C programs need.
pub(crate) const C_TOOLS: [Tool; 2] = [Tool::Cc, Tool::PkgConfig];
