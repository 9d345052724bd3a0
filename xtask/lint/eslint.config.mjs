import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import globals from "globals";
import typescript from "typescript-eslint";

export default defineConfig(
  // ESLint skips unknown extensions unless a pattern names them.
  { files: ["**/*.{js,mjs,cjs,jsx,ts,mts,cts,tsx}"], extends: [js.configs.recommended] },
  { files: ["**/*.{ts,mts,cts,tsx}"], extends: [typescript.configs.recommended] },
  // Browser tests run in Node and contain functions that run in the page.
  { languageOptions: { globals: { ...globals.node, ...globals.browser } } },
);
