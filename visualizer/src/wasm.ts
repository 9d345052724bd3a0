/** Compiles the WebAssembly module at a URL. A `data:` URL is decoded here, because a page's policy may forbid fetching it. */
export async function compile(url: string): Promise<WebAssembly.Module> {
  if (url.startsWith("data:")) return WebAssembly.compile(Uint8Array.fromBase64(url.slice(url.indexOf(",") + 1)));
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url}: ${response.status}`);
  return WebAssembly.compile(await response.arrayBuffer());
}
