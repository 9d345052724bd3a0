// The options with which ioredis finds the master. These files are CommonJS, because `import` ignores `NODE_PATH`.
const sentinels = process.env.SENTINELS.split(",").map((address) => {
  const [host, port] = address.split(":");
  return { host, port: Number(port) };
});

module.exports = { sentinels, name: process.env.MASTER_NAME };
