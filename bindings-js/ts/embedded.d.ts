/** The WebAssembly modules that the package carries: `imports` in package.json says where each runtime finds them. */
declare module "#quorate" {
  const module: () => BufferSource | WebAssembly.Module;
  export default module;
}
declare module "#client" {
  const module: () => BufferSource | WebAssembly.Module;
  export default module;
}
declare module "#cluster" {
  const module: () => BufferSource | WebAssembly.Module;
  export default module;
}
declare module "#node" {
  const module: () => BufferSource | WebAssembly.Module;
  export default module;
}
declare module "#raft" {
  const module: () => BufferSource | WebAssembly.Module;
  export default module;
}
declare module "#revision" {
  const module: () => BufferSource | WebAssembly.Module;
  export default module;
}
declare module "#sentinel" {
  const module: () => BufferSource | WebAssembly.Module;
  export default module;
}
declare module "#sim" {
  const module: () => BufferSource | WebAssembly.Module;
  export default module;
}
declare module "#gateway" {
  const module: () => BufferSource | WebAssembly.Module;
  export default module;
}
declare module "#trace" {
  const module: () => BufferSource | WebAssembly.Module;
  export default module;
}
