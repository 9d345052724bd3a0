// The result of `require`: a class, as with redis-parser, so that a bundler can alias that package to this one.
const esm = require("./redis-parser.js");

class RedisParser extends esm.Parser {}
try {
  // Clients export these classes for `instanceof`.
  RedisParser.errors = require("redis-errors");
} catch (error) {
  if (error.code !== "MODULE_NOT_FOUND" && !/redis-errors/.test(error.message)) throw error;
}

module.exports = RedisParser;
Object.defineProperty(module.exports, "__esModule", { value: true });
module.exports.default = esm.Parser;
module.exports.Parser = esm.Parser;
module.exports.ParserError = esm.ParserError;
module.exports.install = esm.install;
module.exports.isActive = esm.isActive;
