//! Names the shared library for the loader: programs that are linked to it run with every later release of the same major version.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let major = env!("CARGO_PKG_VERSION_MAJOR");
    let option = match std::env::var("CARGO_CFG_TARGET_OS").as_deref() {
        Ok("linux") => format!("-soname,libquorate.so.{major}"),
        Ok("macos") => format!("-install_name,@rpath/libquorate.{major}.dylib"),
        _ => return,
    };
    println!("cargo::rustc-cdylib-link-arg=-Wl,{option}");
}
