// A scheduler of which only one instance may run. It holds an etcd lock for its whole life.
const { Etcd3 } = require("etcd3");

async function main() {
  const client = new Etcd3({ hosts: process.env.ETCD_HOSTS.split(",") });
  await client.lock("scheduler").acquire();
  setInterval(() => console.log("scheduling"), 1000);
}

main();
