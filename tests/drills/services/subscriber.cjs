// Prints the messages of a channel.
const { createClient } = require("redis");

async function main() {
  const client = createClient({ url: process.env.REDIS_URL });
  client.on("error", console.error);
  await client.connect();
  await client.subscribe("orders", (message) => console.log(message));
}

main();
