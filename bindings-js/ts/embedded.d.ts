/** The WebAssembly modules that the package carries: `imports` in package.json says where each runtime finds them. */
declare module "#quorate" {
  export const quorate: () => BufferSource | WebAssembly.Module;
}
declare module "#client" {
  export const client: () => BufferSource | WebAssembly.Module;
}
declare module "#cluster" {
  export const cluster: () => BufferSource | WebAssembly.Module;
}
declare module "#node" {
  export const node: () => BufferSource | WebAssembly.Module;
}
declare module "#raft" {
  export const raft: () => BufferSource | WebAssembly.Module;
}
declare module "#revision" {
  export const revision: () => BufferSource | WebAssembly.Module;
}
declare module "#sentinel" {
  export const sentinel: () => BufferSource | WebAssembly.Module;
}
declare module "#sim" {
  export const sim: () => BufferSource | WebAssembly.Module;
}
declare module "#gateway" {
  export const gateway: () => BufferSource | WebAssembly.Module;
}
declare module "#trace" {
  export const trace: () => BufferSource | WebAssembly.Module;
}
