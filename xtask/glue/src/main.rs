//! `quorate-glue WASM FOLDER NAME`: writes the JavaScript glue and type declarations of a WebAssembly module, with the
//! wasm-bindgen version in `Cargo.lock`.

use std::error::Error;
use std::fs;
use std::path::Path;
use std::process::ExitCode;

/// Edits that make wasm-bindgen's reset function take an instance. It would create one synchronously, which Chromium
/// refuses for modules over 8 MB.
const EDITS: [(&str, &str); 2] = [
    (
        "function __wbg_reset_state () {",
        "function __wbg_reset_state (instance) {",
    ),
    (
        "wasmInstance = new WebAssembly.Instance(wasmModule, __wbg_get_imports());",
        "wasmInstance = instance ?? new WebAssembly.Instance(wasmModule, __wbg_get_imports());",
    ),
];

/// The functions with which `bindings-js/ts/instance.ts` replaces a running instance.
const EXPORTS: &str = "
export function __wbg_instantiate(module = wasmModule) {
    return WebAssembly.instantiate(module, __wbg_get_imports());
}

export function __wbg_replace(module, instance = new WebAssembly.Instance(module, __wbg_get_imports())) {
    wasmModule = module;
    __wbg_reset_state(instance);
}
";

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let result = match &args[..] {
        [wasm, folder, name] => generate(wasm, Path::new(folder), name),
        _ => Err("usage: quorate-glue WASM FOLDER NAME".into()),
    };
    if let Err(error) = result {
        eprintln!("quorate-glue: {error}");
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

fn generate(wasm: &str, folder: &Path, name: &str) -> Result<(), Box<dyn Error>> {
    // One target serves browsers and Node. The package's entries load the module, so the glue needs no path to it, and
    // they restart it after a trap. Function names are removed, so demangling them would only take time.
    wasm_bindgen_cli_support::Bindgen::new()
        .input_path(wasm)
        .web(true)?
        .omit_default_module_path(true)
        .demangle(false)
        .remove_name_section(true)
        .remove_producers_section(true)
        .reset_state_function(true)
        .typescript(true)
        .out_name(name)
        .generate(folder)?;

    let path = folder.join(format!("{name}.js"));
    let mut glue = fs::read_to_string(&path)?;
    for (old, new) in EDITS {
        if glue.matches(old).count() != 1 {
            return Err(format!("expected `{old}` exactly once in {}", path.display()).into());
        }
        glue = glue.replace(old, new);
    }
    Ok(fs::write(path, glue + EXPORTS)?)
}
