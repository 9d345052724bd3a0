// Node reads the WebAssembly from the package's files, which is much faster than unpacking the embedded copies.
//
// The manifest selects `NAME.file.js` under the conditions `module-sync` and `node-addons` together. Two tools need more:
// - A tracer such as `@vercel/nft` takes the condition `node`, and deploys the embedded copy without the .wasm file. So
//   `NAME.node.js` refers to `NAME.file.js`, which falls back to the embedded copy. Bundlers drop that reference.
// - Bun's bundler has exactly Node's conditions when it builds for Node. It follows the call of `require`, which Node
//   never reaches.

/** Returns the files for Node that belong beside `embedded/NAME.js`, as pairs of name and code. */
export function modulesForNode(name) {
  const forTracers = `export { ${name} } from "./${name}.js";
export { ${name} as fromFile } from "./${name}.file.js";
`;
  // Tools would copy the .wasm file if its path were written as `new URL(path, import.meta.url)`.
  const fromFile = `export function ${name}() {
  const url = String(import.meta.url);
  const file = url.replace("/embedded/${name}.file.js", "/${name}.wasm");
  const isBundled = file === url || (typeof require === "function" && globalThis.require === undefined);
  if (isBundled) return require("./${name}.js").${name}();
  try {
    const bytes = process.getBuiltinModule("node:fs").readFileSync(new URL(file));
    // A user's test may have replaced that function.
    if (bytes[0] === 0 && bytes[1] === 0x61) return bytes;
  } catch {
    // The file was not deployed.
  }
  return process.getBuiltinModule("node:module").createRequire(url)("./${name}.js").${name}();
}
`;
  return [
    [`${name}.node.js`, forTracers],
    [`${name}.file.js`, fromFile],
  ];
}
