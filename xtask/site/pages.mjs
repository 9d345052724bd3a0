// An mdBook preprocessor. The manual's links are written for a checkout, so this points them at the site's pages, and
// adds a page for each linked file or folder outside docs/.
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, extname, join, relative } from "node:path/posix";
import { json } from "node:stream/consumers";

/** @typedef {{ name: string, content: string, path: string | null, sub_items: Item[] }} Chapter */
/** @typedef {{ Chapter?: Chapter, PartTitle?: string }} Item */

/** mdBook's navigation holds only chapters. These are placeholders, which xtask overwrites. */
const GENERATED = {
  "Open Quorum Lab": "lab",
  "Python API": "api/python",
  "JavaScript API": "api/js",
  "Rust API": "api/rust/quorate",
  "C API": "api/c",
};
/** The one chapter that is outside docs/. */
const CHANGELOG = "CHANGELOG.md";
const CODE_OR_LINK = /(`+)[^]*?\1|\]\((?!\w+:)([^)#\s]+)/g;

if (process.argv[2] === "supports") process.exit();
process.chdir(join(import.meta.dirname, "../.."));

/** @type {Set<string>} */
const linkedFiles = new Set();
const [, book] = /** @type {[unknown, { items: Item[] }]} */ (await json(process.stdin));
book.items.forEach(convert);

/** @type {Map<string, Item>} */
const files = new Map();
// The set grows during the loop, because these pages have links too.
for (const path of linkedFiles) files.set(path, chapter(path, sitePath(path), render(path)));
const sorted = [...files].sort(([a], [b]) => a.localeCompare(b, "en")).map(([, item]) => item);

book.items.push(
  { PartTitle: "Lab, APIs and source" },
  ...Object.entries(GENERATED).map(([name, folder]) => chapter(name, `${folder}/index.md`, `# ${name}`)),
  chapter("Linked files", null, "", sorted),
);
console.log(JSON.stringify(book));

/** @param {Item} item A part of the manual. */
function convert({ Chapter: page }) {
  page?.sub_items.forEach(convert);
  if (!page?.path) return;
  const source = join("docs", page.path);
  page.content = relink(page.content, source).replaceAll("```scenario", "```text");
  page.path = sitePath(source);
}

/**
 * Returns the path in the book of a file or folder of the project.
 * @param {string} path
 */
function sitePath(path) {
  if (path === CHANGELOG) return "changelog.md";
  const page = path.replace(/README\.md$/, "index.md");
  if (page.startsWith("docs/")) return relative("docs", page);
  // Web servers commonly hide names that start with a dot.
  return `files/${page.replace(/\.md$/, "")}.md`.replaceAll("/.", "/");
}

/**
 * Rewrites the relative links, and turns code such as `dist/site/api/c/index.html` into a link.
 * @param {string} markdown
 * @param {string} source The path that the text comes from.
 */
function relink(markdown, source) {
  const folder = dirname(sitePath(source));
  return markdown.replace(CODE_OR_LINK, (text, _ticks, link) => {
    const generated = /^`dist\/site\/(\S+\.html)`$/.exec(text);
    if (generated) return `[${text}](${relative(folder, generated[1])})`;
    if (!link) return text;
    let path = relative(".", join(dirname(source), link));
    if (!existsSync(path)) throw new Error(`${source} links to ${link}, which does not exist`);
    if (existsSync(join(path, "README.md"))) path = join(path, "README.md");
    // The contents are in every page's sidebar.
    if (path === "docs/SUMMARY.md") path = "docs/README.md";
    if (!path.startsWith("docs/") && path !== CHANGELOG) linkedFiles.add(path);
    return `](${relative(folder, sitePath(path))}`;
  });
}

/**
 * Returns the Markdown that shows a file or folder.
 * @param {string} path
 */
function render(path) {
  const title = `# \`${path}\`\n\n`;
  if (statSync(path).isDirectory()) {
    const entries = readdirSync(path).filter((name) => !/^(\.|__pycache__|node_modules|target$)/.test(name));
    // Only the examples are followed further, so that the site is no copy of the whole source tree.
    const items = entries.map((name) =>
      path.startsWith("examples/") ? `- [\`${name}\`](${relative(dirname(path), join(path, name))})` : `- \`${name}\``,
    );
    return relink(`${title}This folder of the source tree contains:\n\n${items.join("\n")}`, path);
  }
  const text = readFileSync(path, "utf8");
  if (path.endsWith(".md")) return relink(text, path);
  const language = /^\.(c|h|go|java|lua|mjs|py|rs|sh|toml|ts)$/.exec(extname(path))?.[1] ?? "text";
  const fence = "`".repeat(8);
  return `${title}${fence}${language}\n${text.trimEnd()}\n${fence}`;
}

/**
 * @param {string} name
 * @param {string | null} path
 * @param {string} content
 * @param {Item[]} children
 * @returns {Item}
 */
function chapter(name, path, content, children = []) {
  // mdBook takes the depth in the sidebar from the length of the number.
  const number = path?.startsWith("files/") ? [0, 0] : [0];
  const page = { name, path, content, number, source_path: path, sub_items: children, parent_names: [] };
  return { Chapter: page };
}
