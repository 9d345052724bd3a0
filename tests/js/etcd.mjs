// A store of revisions in place of etcd, and clients of it.
import { Mutex, Session, Store, WatchCache, prefixEnd } from "quorate/revision";

/** A store, which clients reach by the gateway's text alone. */
export class Etcd {
  store = new Store();
  now = 0;
  clients = [];

  constructor() {
    this.store.setPrimary(true, { now: 0 });
  }

  /** Lets clients do what they want until nothing happens. What they said. */
  run(...clients) {
    this.clients.push(...clients);
    const said = [];
    for (let busy = true; busy; ) {
      busy = false;
      for (const [stream, client] of this.clients.entries()) {
        for (const output of client.drain()) {
          busy = true;
          if (output.kind === "call") client.answer(output.id, this.store.serve(output.path, output.body, this.now).body, this.now);
          else if (output.kind === "watch") {
            this.store.closeStream(stream);
            this.store.serveWatch(stream, output.body);
          } else if (output.kind === "request_progress") this.store.requestProgress(stream);
          else if (output.kind !== "end_watch") said.push(output);
        }
      }
      for (const told of this.store.drain()) {
        busy = true;
        if (told.kind === "news") this.clients[told.stream].watched(told.response, this.now);
        else this.store.leaseRevoke(told.id);
      }
    }
    return said;
  }
}

/** Three want one lock, and who holds it dies; a cache looks on. What was said, and the hash of each one's state. */
export function consumers() {
  const etcd = new Etcd();
  const sessions = [1, 2, 3].map((lease) => new Session({ ttlS: 10, lease }));
  for (const session of sessions) session.start(0);
  const said = etcd.run(new WatchCache({ key: "é/", rangeEnd: prefixEnd("é/") }), ...sessions);
  const locks = sessions.map(({ lease }) => new Mutex("é", lease));
  for (const lock of locks) lock.lock();
  said.push(...etcd.run(...locks));
  for (etcd.now = 1000; etcd.now < 14_000; etcd.now += 1000) {
    etcd.store.tick(etcd.now);
    for (const session of sessions.slice(1)) session.tick(etcd.now);
    said.push(...etcd.run());
  }
  const hashes = [etcd.store, ...etcd.clients].map((each) => String(each.stateHash()));
  for (const each of [etcd.store, ...etcd.clients]) each.free();
  return [said.map(({ kind }) => kind), hashes];
}
