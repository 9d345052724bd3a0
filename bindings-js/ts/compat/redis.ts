/** Lets node-redis read and write with this package: `import "quorate/compat/redis"`, or `node --import quorate/compat/redis`. */
import { installEverywhere } from "./loader.js";

export { isActive } from "./active.js";

installEverywhere("redis");
