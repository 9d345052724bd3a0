// Builds the package where npm has cloned the repository to install from it, or says what that needs.
import { spawnSync } from "node:child_process";

const has = (command) => spawnSync(command, ["--version"]).status === 0;
if (!has("cargo")) {
  console.error("\nquorate: an install from git needs cargo on the PATH. To install it, run: curl -sSf https://sh.rustup.rs | sh\n" + "A packed release (quorate-VERSION.tgz) needs nothing.\n");
  process.exit(1);
}
// What npm says to its scripts is not for the npm that builds the package.
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name)));
const { status } = spawnSync("cargo", ["xtask", "prepare"], { stdio: "inherit", env });
process.exit(status ?? 1);
