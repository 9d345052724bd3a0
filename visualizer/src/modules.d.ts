declare module "*.wasm?url" {
  const url: string;
  export default url;
}

/** The titles of all tours by their names, in one language: `vite.config.ts` reads them. */
declare module "virtual:titles/*" {
  const titles: Readonly<Record<string, string>>;
  export default titles;
}
