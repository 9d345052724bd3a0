//! Cross-compiles the wheel, the C libraries and the command. Zig links most of them: it provides glibc 2.17, musl and
//! the system libraries of macOS.

use super::c::Libraries;
use super::command::{install_command, install_lab};
use super::{PYTHON, PYTHON_TOOLS, Purpose, VERSION, absolute, add_lab, install, maturin};
use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::platform::{Platform, System};
use crate::step::{Language, Step};
use crate::steps::target;

const CROSS_TOOLS: &str = "cross-compilers";
const ZIGBUILD: &str = ".venv/bin/cargo-zigbuild";

/// Returns the step that the others of this module need in the plan.
pub(crate) fn tools(platforms: &[Platform]) -> Step {
    let targets = platforms.iter().map(|platform| platform.target);
    Step::build(Language::Python, CROSS_TOOLS)
        .after(&[PYTHON_TOOLS])
        .run(install(PYTHON, "ziglang==0.17.1 cargo-zigbuild==0.24.0"))
        .run(targets.fold(cmd("rustup target add"), Cmd::arg))
}

/// Returns the step that builds a wheel with the Lab, in `out`.
pub(crate) fn wheel(platform: Platform, out: &str) -> Step {
    let folder = target(&format!("cross/wheel-{}", platform.name));
    let linking = match platform.system {
        System::Linux if platform.has_musl() => "--compatibility musllinux_1_2 --zig",
        System::Linux => "--compatibility manylinux2014 --zig",
        System::MacOs => "--compatibility pypi --zig",
        // With Zig, maturin exports a wrong name for a module that is inside a package.
        System::Windows => "--compatibility pypi",
    };
    let build =
        maturin("build", Purpose::Release).words(format!("--target {} {linking} --out {folder}", platform.target));
    let step = step(Language::Python, "wheel", platform)
        .run(cmd("rm -rf").arg(&folder))
        .run(with_zig(build));
    add_lab(step, &format!("{folder}/*.whl"))
        .run(cmd("mkdir -p").arg(out))
        .run(cmd(format!("cp -R {folder}/. {out}")))
}

/// Returns the step that builds an archive of the C libraries and one of the command, in `out`.
pub(crate) fn archives(platform: Platform, out: &str) -> Step {
    let folder = target("cross");
    let [c, command] = ["c", "command"].map(|part| format!("quorate-{part}-{VERSION}-{}", platform.name));
    let libraries = libraries(platform, format!("{folder}/{c}"));
    let extension = if platform.system == System::Windows { ".exe" } else { "" };
    let (program, prefix) = (
        format!("{}/quorate{extension}", libraries.built),
        format!("{folder}/{command}"),
    );
    let step = libraries.install(step(Language::C, "archives", platform).run(cargo(platform)));
    let step = install_lab(install_command(step, &program, &prefix), &prefix).run(cmd("mkdir -p").arg(out));
    let pack = |name| cmd(format!("tar -czf {out}/{name}.tar.gz -C {folder} {name}"));
    step.run(pack(c)).run(pack(command))
}

fn step(language: Language, product: &str, platform: Platform) -> Step {
    let step = Step::build(language, format!("{product} for {}", platform.name).leak());
    let step = step.after(&[CROSS_TOOLS]).locking(Purpose::Release.resource());
    match platform.system {
        System::Windows => step.needs(&[Tool::Mingw]),
        System::Linux | System::MacOs => step,
    }
}

fn cargo(platform: Platform) -> Cmd {
    let cargo = match platform.system {
        System::Windows => cmd("cargo build"),
        System::Linux | System::MacOs => with_zig(cmd(ZIGBUILD).arg("zigbuild")),
    };
    let cargo = cargo
        .words("-p quorate-c -p quorate-cli -p quorate-whole --target")
        .arg(versioned_target(platform));
    let cargo = Purpose::Release.flags().into_iter().fold(cargo, Cmd::arg);
    match platform.system {
        // By default musl is linked statically, which rules out a shared library.
        System::Linux if platform.has_musl() => cargo.env("RUSTFLAGS", "-C target-feature=-crt-static"),
        // Zig's default is a much later version.
        System::MacOs => cargo.env("MACOSX_DEPLOYMENT_TARGET", "11.0"),
        System::Linux | System::Windows => cargo,
    }
}

fn libraries(platform: Platform, prefix: String) -> Libraries {
    let zig = |program| cmd(format!("{PYTHON} -m ziglang {program}"));
    // Rust comes with LLVM's objcopy, which reads every architecture.
    let objcopy =
        r#"LD_LIBRARY_PATH="$(rustc --print sysroot)/lib" "$(rustc --print target-libdir)/../bin/rust-objcopy" "$@""#;
    Libraries {
        system: platform.system,
        built: format!("{}/{}/dist", Purpose::Release.folder(), platform.target),
        prefix,
        rustc: cmd("rustc --target").arg(platform.target),
        cc: zig("cc -s -lunwind -target").arg(versioned_target(platform).replace("-unknown", "")),
        ld: zig("ld.lld"),
        objcopy: cmd("sh -c").arg(objcopy).arg("objcopy"),
        ar: zig("ar"),
    }
}

fn versioned_target(platform: Platform) -> String {
    format!("{}{}", platform.target, if platform.has_glibc() { ".2.17" } else { "" })
}

/// maturin contains cargo-zigbuild. With equal versions and one program, both name the same linker, so cargo compiles
/// the core once.
fn with_zig(cmd: Cmd) -> Cmd {
    cmd.env("CARGO_ZIGBUILD_PYTHON_PATH", absolute(PYTHON))
        .env("CARGO_BIN_EXE_cargo-zigbuild", absolute(ZIGBUILD))
}
