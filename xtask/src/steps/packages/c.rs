//! Builds the C library, shared and static, and its pkg-config and CMake files.

use std::fs;
use std::path::Path;

use super::{Purpose, VERSION};
use crate::cmd::{Cmd, cmd};
use crate::env::Tool;
use crate::ffi_header;
use crate::platform::System;
use crate::step::{Language, Step};
use crate::steps::notices::NOTICES;

/// The step that builds the library and installs it below [`Purpose::c_prefix`].
pub(crate) const C_LIBRARY: &str = "c library";

/// `objcopy` flags that make all symbols local except `quorate_*`. The reference to the panic personality routine is a
/// symbol that objects share, so it is renamed. LLVM bitcode is removed: only Rust's linker uses it, and it confuses
/// others.
const LOCALIZE_SYMBOLS: &str = "--strip-debug --remove-section=.llvmbc --remove-section=.llvmcmd \
     --redefine-sym DW.ref.rust_eh_personality=quorate_eh_personality_ref --wildcard --keep-global-symbol=quorate_*";

/// Linker flags that keep only the functions which a Redis client needs.
const CLIENT_ONLY: &str = "-shared -Wl,--version-script=bindings-c/client.map -Wl,--gc-sections -Wl,--no-undefined";

/// The version in the soname.
const SERIES: &str = concat!(env!("CARGO_PKG_VERSION_MAJOR"), ".", env!("CARGO_PKG_VERSION_MINOR"));

pub(crate) fn c(purpose: Purpose) -> Step {
    let step = Step::build(Language::C, C_LIBRARY)
        .needs(&[Tool::Cc])
        .locking(purpose.resource())
        // One build produces both the shared and the static library.
        .run(purpose.cargo("build --lib --package quorate-c"));
    Libraries::native(System::HOST, purpose).install(step)
}

/// The libraries that cargo has built, and the programs that finish them.
pub(super) struct Libraries {
    pub(super) system: System,
    /// Cargo's output folder.
    pub(super) built: String,
    pub(super) prefix: String,
    pub(super) rustc: Cmd,
    /// These four are used only for Linux.
    pub(super) cc: Cmd,
    pub(super) ld: Cmd,
    pub(super) objcopy: Cmd,
    pub(super) ar: Cmd,
}

impl Libraries {
    fn native(system: System, purpose: Purpose) -> Self {
        Self {
            system,
            built: purpose.built(),
            prefix: purpose.c_prefix(),
            rustc: cmd("rustc"),
            // The symbol table is a sixth of the library, and no program needs it.
            cc: cmd(if purpose == Purpose::Release { "cc -s" } else { "cc" }),
            ld: cmd("ld"),
            objcopy: cmd("objcopy"),
            ar: cmd("ar"),
        }
    }

    /// Adds the work that fills the prefix with libraries, headers, licences, and files for pkg-config and CMake.
    pub(super) fn install(self, step: Step) -> Step {
        let Self { built, prefix, .. } = &self;
        let (include, docs) = (format!("{prefix}/include"), format!("{prefix}/share/doc/quorate"));
        let header = format!("{include}/quorate.h");
        let (lib, system_libs) = (format!("{prefix}/lib"), format!("{built}/system-libs.txt"));
        // The static library needs the same system libraries as Rust's standard library, so query an empty crate.
        let query =
            format!("--crate-type staticlib --print native-static-libs={system_libs} -o {built}/empty.a /dev/null");
        let step = step
            .run(self.rustc.clone().words(query))
            .run(cmd(format!("rm -rf {prefix}")))
            .run(cmd(format!("mkdir -p {lib} {docs}")))
            .run(cmd(format!("cp -R bindings-c/include {prefix}/include")))
            .act(format!("make {header} a single file"), move || inline_includes(&header))
            .act("derive the header for FFI tools", move || ffi_header::write(&include))
            .run(cmd(format!("cp LICENSE-MIT LICENSE-APACHE {NOTICES} {docs}")))
            // The headers that imitate other libraries are handwritten.
            .run(cmd(format!("cp -R bindings-c/compat/. {prefix}/include/quorate")));
        self.commands().into_iter().fold(step, Step::run).act(
            format!("fill in bindings-c/quorate.pc.in and bindings-c/cmake, into {lib}"),
            move || fill_templates(self.system, &system_libs, &lib),
        )
    }

    /// Returns the commands that install the libraries. Outside Linux, `quorate-client` is the whole library.
    fn commands(&self) -> Vec<Cmd> {
        let Self { built, prefix, .. } = self;
        let copy = |from: &str, to: &str| cmd(format!("cp {built}/{from} {prefix}/{to}"));
        let link = |from: &str, to: &str| cmd(format!("ln -s {from} {prefix}/lib/{to}"));
        match self.system {
            System::Linux => {
                let (object, client) = (format!("{built}/libquorate_c.o"), "libquorate-client.so");
                let merge = format!("-r -o {object} --whole-archive {built}/libquorate_c.a");
                let output = format!("-Wl,-soname,{client}.{SERIES} -o {prefix}/lib/{client}.{VERSION}");
                let client_only = format!("{CLIENT_ONLY} {output} {object} -lpthread -lm -ldl");
                let mut commands = vec![
                    copy("libquorate_c.so", &format!("lib/libquorate.so.{VERSION}")),
                    // A single object that exports only `quorate_*` can be linked together with other Rust libraries.
                    self.ld.clone().words(merge),
                    self.objcopy.clone().words(LOCALIZE_SYMBOLS).arg(&object),
                    self.ar.clone().words(format!("rcs {prefix}/lib/libquorate.a {object}")),
                    self.cc.clone().words(client_only),
                    // A static link drops what is not used.
                    link("libquorate.a", "libquorate-client.a"),
                ];
                for name in ["libquorate.so", client] {
                    let soname = format!("{name}.{SERIES}");
                    commands.extend([link(&format!("{name}.{VERSION}"), &soname), link(&soname, name)]);
                }
                commands
            }
            System::MacOs => {
                let name = format!("libquorate.{SERIES}.dylib");
                vec![
                    copy("libquorate_c.dylib", &format!("lib/{name}")),
                    copy("libquorate_c.a", "lib/libquorate.a"),
                    link(&name, "libquorate.dylib"),
                    link(&name, "libquorate-client.dylib"),
                ]
            }
            System::Windows => vec![
                cmd(format!("mkdir {prefix}/bin")),
                // The import library refers to the DLL by this name.
                copy("quorate_c.dll", "bin/quorate_c.dll"),
                copy("libquorate_c.a", "lib/libquorate.a"),
                copy("libquorate_c.dll.a", "lib/libquorate.dll.a"),
                copy("libquorate_c.dll.a", "lib/libquorate-client.dll.a"),
            ],
        }
    }
}

/// Inlines the headers that `quorate.h` includes, for users who copy only that file and for tools that parse it.
fn inline_includes(header: &str) -> Result<String, String> {
    let read =
        |path: &Path| fs::read_to_string(path).map_err(|error| format!("cannot read {}: {error}", path.display()));
    let mut single = String::new();
    for line in read(Path::new(header))?.split_inclusive('\n') {
        let Some(part) = line.strip_prefix("#include \"") else {
            single.push_str(line);
            continue;
        };
        let part = read(&Path::new(header).with_file_name(part.trim_end().trim_end_matches('"')))?;
        // The parts come in the order of their dependencies, and their opening comments repeat the header's.
        let lines = part
            .split_inclusive('\n')
            .skip_while(|line| !line.starts_with("#ifndef"));
        single.extend(lines.filter(|line| !line.starts_with("#include \"")));
    }
    fs::write(header, single).map_err(|error| format!("cannot write {header}: {error}"))?;
    Ok(String::new())
}

/// Writes the pkg-config and CMake files. Their prefix is relative to their own location, so the tree can be moved.
fn fill_templates(system: System, system_libs: &str, lib: &str) -> Result<String, String> {
    let libs = fs::read_to_string(system_libs).map_err(|error| format!("cannot read {system_libs}: {error}"))?;
    let libs = libs.split_whitespace();
    // The compiler adds the unwinding library itself, and decides whether to link it statically.
    let libs = libs
        .filter(|lib| !["-lgcc_s", "-lunwind"].contains(lib))
        .collect::<Vec<_>>()
        .join(" ");
    let drop_unused = if system == System::MacOs {
        "-dead_strip"
    } else {
        "--gc-sections"
    };
    let fill = |text: String| {
        text.replace("@PREFIX@", "${pcfiledir}/../..")
            .replace("@VERSION@", VERSION)
            .replace("@DROP_UNUSED@", drop_unused)
            .replace("@LIBS_PRIVATE@", &libs)
    };
    let mut made = String::new();
    for (from, extension, to) in [
        ("bindings-c", ".pc", "pkgconfig"),
        ("bindings-c/cmake", ".cmake", "cmake/quorate"),
    ] {
        let to = format!("{lib}/{to}");
        fs::create_dir_all(&to).map_err(|error| format!("cannot create {to}: {error}"))?;
        let entries = fs::read_dir(from).map_err(|error| format!("cannot read {from}: {error}"))?;
        for entry in entries.flatten() {
            let name = entry.file_name().to_string_lossy().into_owned();
            if let Some(name) = name.strip_suffix(".in").filter(|name| name.ends_with(extension)) {
                let text = fs::read_to_string(entry.path()).map_err(|error| format!("{name}: {error}"))?;
                let path = format!("{to}/{name}");
                fs::write(&path, fill(text)).map_err(|error| format!("cannot write {path}: {error}"))?;
                made.push_str(&format!("{path}\n"));
            }
        }
    }
    Ok(made)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn commands(system: System) -> String {
        let step = Libraries::native(system, Purpose::Release).install(Step::build(Language::C, C_LIBRARY));
        step.commands().map(|cmd| format!("{cmd}\n")).collect()
    }

    #[test]
    fn only_linux_uses_gnu_tools_and_names() {
        for word in [".so", "objcopy", "--whole-archive", "--version-script", "-soname"] {
            let systems = [System::Linux, System::MacOs, System::Windows];
            assert_eq!(
                systems.map(|system| commands(system).contains(word)),
                [true, false, false],
                "{word}"
            );
        }
    }

    #[test]
    fn macos_gets_a_dylib_under_its_install_name() {
        let commands = commands(System::MacOs);
        assert!(commands.contains("/libquorate_c.dylib dist/c/lib/libquorate.0.2.dylib\n"));
        assert!(commands.contains("ln -s libquorate.0.2.dylib dist/c/lib/libquorate.dylib\n"));
    }
}
