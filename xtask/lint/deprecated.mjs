// Prints each use of a deprecated declaration, as an editor shows it: `node xtask/lint/deprecated.mjs FILE...`.
// Every file imports `quorate` from the current folder.
import { resolve } from "node:path";

import ts from "typescript";

const files = process.argv.slice(2).map((file) => resolve(file));
/** @type {ts.CompilerOptions} */
const options = {
  allowJs: true,
  checkJs: true,
  module: ts.ModuleKind.Preserve,
  target: ts.ScriptTarget.ESNext,
  customConditions: ["node"],
};
const service = ts.createLanguageService({
  getCompilationSettings: () => options,
  getScriptFileNames: () => files,
  getScriptVersion: () => "1",
  getScriptSnapshot: (file) => ts.ScriptSnapshot.fromString(ts.sys.readFile(file) ?? ""),
  getCurrentDirectory: () => process.cwd(),
  getDefaultLibFileName: ts.getDefaultLibFilePath,
  readFile: ts.sys.readFile,
  fileExists: ts.sys.fileExists,
  resolveModuleNameLiterals: (names, importer) =>
    names.map(({ text }) =>
      ts.resolveModuleName(text, text.startsWith("quorate") ? resolve("main.mjs") : importer, options, ts.sys),
    ),
});
for (const { file, start, length, reportsDeprecated } of files.flatMap((name) =>
  service.getSuggestionDiagnostics(name),
)) {
  const { line } = file.getLineAndCharacterOfPosition(start);
  if (reportsDeprecated)
    console.log(`${file.fileName}:${line + 1}: ${file.text.slice(start, start + length)} is deprecated`);
}
