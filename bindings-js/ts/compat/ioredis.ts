/** Lets ioredis 4 to 6 and iovalkey read with this package: `import "quorate/compat/ioredis"` before them, or `node --import quorate/compat/ioredis`. */
import { installEverywhere } from "./loader.js";

export { isActive } from "./active.js";

installEverywhere("ioredis");
