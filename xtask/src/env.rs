//! Finds the external tools that steps need, and installs missing ones with rustup or apt.
//!
//! The machine must have rustup's cargo, python3, node and gcc. Most other tools are rustup components or targets, or
//! apt packages. For a tool that cannot be installed automatically, the exact command is reported.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::process::Command;

use crate::cmd::{Cmd, cmd};
use crate::platform::System;

/// An external tool or library that a step needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Tool {
    Rustfmt,
    Clippy,
    /// The target wasm32-unknown-unknown.
    Wasm,
    /// Python 3.11 or newer, with `venv`.
    Python,
    /// Node 26 or newer, with npm.
    Node,
    Cc,
    Cxx,
    ClangTidy,
    Doxygen,
    /// The linker for Windows.
    Mingw,
    PkgConfig,
    Cmake,
    Valgrind,
    /// The event loop of one of the C examples.
    Libuv,
    OpenSsl,
    /// The baseline for the benchmarks of the C client.
    Hiredis,
    Redis,
    Twemproxy,
    Haproxy,
    Nginx,
    Protoc,
    /// The HTTP load generator of the benchmarks.
    Wrk,
    /// The conda-forge client, which installs recent versions of Redis and Valkey.
    Micromamba,
    /// etcd with its command line client.
    Etcd,
    /// Debian's apt, which downloads etcd 3.5.
    Debian,
    /// Go, with etcd's client library.
    Go,
    /// A JDK, with JUnit 5.
    JUnit,
    /// The library `etcd3`, for the system's Python.
    PythonEtcd3,
    Chromium,
    /// A font with Chinese glyphs. Without it, a browser draws boxes.
    ChineseFont,
}

/// How a tool is installed.
enum Source {
    Rustup(&'static str),
    Apt(&'static str),
    /// Manually, with these instructions.
    Manual(&'static str),
}

/// The system's package manager.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Installer {
    Apt,
    Homebrew,
    Other,
}

impl Installer {
    fn of_host() -> Self {
        match System::HOST {
            System::MacOs => Self::Homebrew,
            _ if runs("apt-get", &["--version"]) => Self::Apt,
            _ => Self::Other,
        }
    }
}

impl Tool {
    /// Returns the command that installs the tool on macOS.
    fn macos_command(self) -> Option<&'static str> {
        Some(match self {
            Self::Cc | Self::Cxx => "xcode-select --install",
            Self::Python => "brew install python",
            Self::Node => "brew install node",
            Self::Doxygen => "brew install doxygen",
            Self::Mingw => "brew install mingw-w64",
            Self::PkgConfig => "brew install pkgconf",
            Self::Cmake => "brew install cmake",
            Self::Libuv => "brew install libuv",
            Self::OpenSsl => "brew install openssl",
            Self::Hiredis => "brew install hiredis",
            Self::Redis => "brew install redis",
            Self::Micromamba => "brew install micromamba",
            Self::Etcd => "brew install etcd",
            Self::Chromium => "brew install --cask google-chrome",
            _ => return None,
        })
    }

    fn source(self) -> Source {
        match self {
            Self::Rustfmt => Source::Rustup("rustup component add rustfmt"),
            Self::Clippy => Source::Rustup("rustup component add clippy"),
            Self::Wasm => Source::Rustup("rustup target add wasm32-unknown-unknown"),
            Self::Python if !runs("python3", &["-c", PYTHON_IS_NEW]) => Source::Manual("install Python 3.11 or newer"),
            Self::Python => Source::Apt("python3-venv"),
            Self::Node => Source::Manual(INSTALL_NODE),
            Self::Cc => Source::Apt("gcc libc6-dev"),
            Self::Cxx => Source::Apt("g++"),
            Self::ClangTidy => Source::Apt("clang-tidy"),
            Self::Doxygen => Source::Apt("doxygen doxygen-awesome-css"),
            Self::Mingw => Source::Apt("gcc-mingw-w64-x86-64-win32"),
            Self::PkgConfig => Source::Apt("pkg-config"),
            Self::Cmake => Source::Apt("cmake make"),
            Self::Valgrind => Source::Apt("valgrind"),
            Self::Libuv => Source::Apt("libuv1-dev"),
            Self::OpenSsl => Source::Apt("libssl-dev"),
            Self::Hiredis => Source::Apt("libhiredis-dev"),
            Self::Redis => Source::Apt("redis-server"),
            Self::Twemproxy => Source::Apt("nutcracker"),
            Self::Nginx => Source::Apt("nginx-light"),
            Self::Haproxy => Source::Apt("haproxy"),
            Self::Protoc => Source::Apt("protobuf-compiler libprotobuf-dev"),
            Self::Wrk => Source::Apt("wrk"),
            Self::Micromamba => Source::Manual("install micromamba"),
            Self::Etcd => Source::Apt("etcd-server etcd-client"),
            Self::Debian => Source::Manual("these tests run only on Debian 12 or later"),
            Self::Go => Source::Apt("golang-go golang-etcd-server-dev"),
            Self::JUnit => Source::Apt("default-jdk-headless junit5"),
            Self::PythonEtcd3 => Source::Apt("python3-etcd3"),
            Self::Chromium => Source::Apt("chromium-headless-shell"),
            Self::ChineseFont => Source::Apt("fonts-wqy-microhei"),
        }
    }

    pub(crate) fn is_installed(self) -> bool {
        match self {
            Self::Rustfmt => runs("cargo", &["fmt", "--version"]),
            Self::Clippy => runs("cargo", &["clippy", "--version"]),
            Self::Wasm => wasm_target_is_installed(),
            Self::Python => {
                runs("python3", &["-c", PYTHON_IS_NEW]) && runs("python3", &["-c", "import venv, ensurepip"])
            }
            Self::Node => runs("node", &["-e", NODE_IS_NEW]) && runs("npm", &["--version"]),
            Self::Cc => runs("cc", &["--version"]),
            Self::Cxx => runs("c++", &["--version"]),
            Self::ClangTidy => runs("clang-tidy", &["--version"]),
            Self::Doxygen => runs("doxygen", &["--version"]),
            Self::Mingw => runs("x86_64-w64-mingw32-gcc", &["--version"]),
            Self::PkgConfig => runs("pkg-config", &["--version"]),
            Self::Cmake => runs("cmake", &["--version"]) && runs("make", &["--version"]),
            Self::Valgrind => runs("valgrind", &["--version"]),
            Self::Libuv => runs("pkg-config", &["--exists", "libuv"]),
            Self::OpenSsl => runs("pkg-config", &["--exists", "openssl"]),
            Self::Hiredis => runs("pkg-config", &["--exists", "hiredis"]),
            Self::Redis => runs("redis-server", &["--version"]),
            Self::Twemproxy => runs("nutcracker", &["--version"]) || Path::new("/usr/sbin/nutcracker").is_file(),
            Self::Nginx => runs("nginx", &["-v"]) || Path::new("/usr/sbin/nginx").is_file(),
            Self::Haproxy => runs("haproxy", &["-v"]) || Path::new("/usr/sbin/haproxy").is_file(),
            Self::Protoc => runs("protoc", &["--version"]),
            // `wrk --version` exits with 1.
            Self::Wrk => runs("sh", &["-c", "command -v wrk"]),
            Self::Micromamba => runs("micromamba", &["--version"]),
            Self::Etcd => runs("etcd", &["--version"]) && runs("etcdctl", &["version"]),
            Self::Debian => runs("grep", &["-qx", "ID=debian", "/etc/os-release"]),
            Self::Go => runs("go", &["version"]) && Path::new("/usr/share/gocode/src/go.etcd.io/etcd").is_dir(),
            Self::JUnit => runs("javac", &["-version"]) && Path::new("/usr/share/java/junit-jupiter-api.jar").is_file(),
            Self::PythonEtcd3 => runs("/usr/bin/python3", &["-c", "import etcd3"]),
            Self::Chromium => runs("node", &["tests/browser/program.mjs"]),
            Self::ChineseFont => System::HOST == System::MacOs || runs("sh", &["-c", "fc-list :lang=zh | grep -q ."]),
        }
    }
}

/// The Node of Debian 12 and Ubuntu 24.04 is too old.
const INSTALL_NODE: &str = "for 26 or newer, with npm, run: \
     curl -fsS https://raw.githubusercontent.com/nvm-sh/nvm/v0.40.0/install.sh | NODE_VERSION=26 bash && exec $SHELL";
const PYTHON_IS_NEW: &str = "import sys; sys.exit(sys.version_info < (3, 11))";
const NODE_IS_NEW: &str = "process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)";

/// Installs the missing `tools` through `run`, which prints a command and runs it. Returns the tools that are still
/// missing, each with installation instructions.
pub(crate) fn provide(tools: &BTreeSet<Tool>, run: impl Fn(&Cmd)) -> BTreeMap<Tool, String> {
    let missing: Vec<Tool> = tools.iter().copied().filter(|tool| !tool.is_installed()).collect();
    let (installer, mut packages) = (Installer::of_host(), Vec::new());
    for tool in &missing {
        match tool.source() {
            Source::Rustup(line) if runs("rustup", &["--version"]) => run(&cmd(line)),
            Source::Apt(names) => packages.extend(names.split(' ')),
            Source::Rustup(_) | Source::Manual(_) => {}
        }
    }
    if !packages.is_empty() && is_root() && installer == Installer::Apt {
        let quiet = |line: &str| cmd(line).env("DEBIAN_FRONTEND", "noninteractive");
        run(&quiet("apt-get update"));
        let install = quiet("apt-get install -y --no-install-recommends");
        run(&packages.into_iter().fold(install, Cmd::arg));
    }
    let still = missing.into_iter().filter(|tool| !tool.is_installed());
    still.map(|tool| (tool, install_hint(tool, installer))).collect()
}

/// Returns the instructions for installing a tool.
fn install_hint(tool: Tool, installer: Installer) -> String {
    if let (Installer::Homebrew, Some(line)) = (installer, tool.macos_command()) {
        return format!("run: {line}");
    }
    match tool.source() {
        Source::Rustup(line) => format!("run: {line}"),
        Source::Apt(names) if installer == Installer::Apt => format!("run: sudo apt-get install -y {names}"),
        Source::Apt(names) => format!("install your system's equivalent of Debian's {names}"),
        Source::Manual(instructions) => instructions.into(),
    }
}

fn wasm_target_is_installed() -> bool {
    let mut command = Command::new("rustc");
    command.args(["--print", "target-libdir", "--target", "wasm32-unknown-unknown"]);
    command.output().is_ok_and(|output| {
        let folder = String::from_utf8_lossy(&output.stdout);
        output.status.success() && Path::new(folder.trim()).is_dir()
    })
}

fn is_root() -> bool {
    let id = Command::new("id").arg("-u").output();
    id.is_ok_and(|output| output.stdout == b"0\n")
}

fn runs(program: &str, args: &[&str]) -> bool {
    Command::new(program)
        .args(args)
        .output()
        .is_ok_and(|output| output.status.success())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hints_name_the_package_manager_of_the_system() {
        let hints = |tool| [Installer::Apt, Installer::Homebrew, Installer::Other].map(|with| install_hint(tool, with));
        assert_eq!(
            hints(Tool::Redis),
            [
                "run: sudo apt-get install -y redis-server",
                "run: brew install redis",
                "install your system's equivalent of Debian's redis-server"
            ]
        );
        assert_eq!(hints(Tool::Cc)[1], "run: xcode-select --install");
        assert_eq!(
            hints(Tool::Valgrind).map(|hint| hint.contains("apt")),
            [true, false, false]
        );
        assert_eq!(hints(Tool::Wasm), ["run: rustup target add wasm32-unknown-unknown"; 3]);
    }
}
