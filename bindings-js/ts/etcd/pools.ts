/** Keeps the connection pools that a `ClusterClient` names. */
import type * as Dns from "node:dns";
import type { LookupFunction } from "node:net";
import type { HttpRequest } from "../revision/index.js";
import type { Exchange, Listener, Transport } from "./http.js";

/** @internal */
export interface Pool {
  send(request: HttpRequest, listener: Listener): Exchange;
  /** Closes each connection once it is unused. */
  retire(): void;
}

/** @internal `open` gets a pool's first request, and the options for its sockets. */
export function pooledTransport(dns: typeof Dns, open: (request: HttpRequest, options: object) => Pool): Transport {
  const pools = new Map<number | undefined, { readonly generation: number; readonly pool: Pool }>();
  return {
    send(request, listener) {
      const { generation = 0 } = request;
      let current = pools.get(request.pool);
      if (current?.generation !== generation) {
        current?.pool.retire();
        current = { generation, pool: open(request, { autoSelectFamily: true, lookup: lookupFrom(generation, dns) }) };
        pools.set(request.pool, current);
      }
      return current.pool.send(request, listener);
    },
    close() {
      for (const { pool } of pools.values()) pool.retire();
    },
  };
}

/** Returns a resolver whose list begins with the address at `index`, modulo their number. */
function lookupFrom(index: number, dns: typeof Dns): LookupFunction {
  return (host, options, finish) => {
    dns.lookup(host, { ...options, all: true }, (error, addresses = []) => {
      const first = index % addresses.length;
      finish(error, [...addresses.slice(first), ...addresses.slice(0, first)]);
    });
  };
}
