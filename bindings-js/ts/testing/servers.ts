/** A world behind ports of 127.0.0.1. */
import { ArgumentError, describe } from "../error.js";
import { type Duration, MILLISECOND, SECOND, type Settings, World } from "../sim/world.js";
import { Door, HOST } from "./door.js";
import { report } from "./report.js";

/** One server; three servers and three sentinels; three masters with a replica each; three members. */
export type System = "redis" | "sentinel" | "cluster" | "etcd";

/** The settings of the world. With `realTime` its clock never runs ahead of the real one. */
export type ServersOptions = Settings & { readonly realTime?: boolean };

/** Uses the servers, and throws if something is wrong. */
export type Scenario = (servers: Servers) => unknown;

const WORLDS = {
  redis: ["sentinel", { servers: 1, sentinels: 1, quorum: 1 }],
  sentinel: ["sentinel", {}],
  cluster: ["cluster", {}],
  etcd: ["revision", { nodes: 3 }],
} as const;

/** Simulated servers that any client can connect to. Machines count from 1. */
export class Servers {
  /** Where all of them listen. */
  readonly host = HOST;

  private constructor(
    private readonly system: System,
    /** For its views and events. */
    readonly world: World,
    private readonly door: Door,
  ) {}

  /** Starts them, ready to serve. {@link close} stops them. */
  static async start(system: System, { realTime = false, ...settings }: ServersOptions = {}): Promise<Servers> {
    if (!Object.hasOwn(WORLDS, system)) throw new ArgumentError(`system must be one of ${Object.keys(WORLDS).join(", ")}, found ${describe(system)}`);
    const [kind, defaults] = WORLDS[system];
    const world = new World(kind as "revision", { ...defaults, ...settings });
    world.until("converged == yes", 60 * SECOND);
    const door = new Door(world, realTime);
    await door.open().catch((error) => (door.close(), Promise.reject(error)));
    return new Servers(system, world, door);
  }

  /** The port of each machine. */
  get ports(): readonly number[] {
    return this.door.ports;
  }

  /** The port of machine 1. */
  get port(): number {
    return this.ports[0] ?? 0;
  }

  /** The URL of machine 1. */
  get url(): string {
    return `${this.system === "etcd" ? "http" : "redis"}://${HOST}:${this.port}`;
  }

  /** The sentinels. They call their master `m1`. */
  get sentinels(): { host: string; port: number }[] {
    const { machines } = this.world.view();
    return this.ports.filter((_, place) => machines[place]?.kind === "sentinel").map((port) => ({ host: HOST, port }));
  }

  /** Does something now: `crash 1`, `partition 1 | 2 3`. */
  act(action: string): void {
    this.door.turn(() => this.world.act(action));
  }

  /** Does something after a time of the world's clock. */
  after(duration: Duration, action: string): void {
    this.door.turn(() => this.world.plan(microseconds(duration), action));
  }

  /** Lets a time pass at once. */
  advance(duration: Duration): void {
    this.door.turn(() => this.world.serveGuests(microseconds(duration), 0));
  }

  /** Answers a question of scripts: `leader`, `masters`. */
  ask(question: string): string {
    return this.world.ask(question);
  }

  /** Writes to Redis that were acknowledged, and that no master has once all is mended. */
  lost(): string[] {
    return this.world.findings().lost;
  }

  /** Writes to Redis whose reply did not come, and that were done again. */
  repeated(): string[] {
    return this.world.findings().repeated;
  }

  /** Commands that were answered with `MOVED` or `ASK`. */
  redirected(): string[] {
    return this.world.findings().redirected;
  }

  /** The faults, what came of them, and a link to Quorum Lab. Writes the script to a temporary file, which it names. */
  report(): string {
    return report(this.world);
  }

  /** Closes all ports. */
  close(): void {
    this.door.close();
  }
}

/** The body of a test, for `node:test` or any other runner. If it fails, the message has the servers' report. */
export function withServers(system: System, scenario: Scenario, options?: ServersOptions): () => Promise<void> {
  return async () => {
    const servers = await Servers.start(system, options);
    try {
      await scenario(servers);
    } catch (cause) {
      throw new Error(`${cause}\n${servers.report()}`, { cause });
    } finally {
      servers.close();
    }
  };
}

function microseconds(duration: Duration): number {
  if (typeof duration === "number") return duration;
  const [, number, unit] = /^(\d+(?:\.\d+)?)(us|ms|s)$/.exec(duration) ?? [];
  if (!number) throw new ArgumentError(`expected a duration as "2s" or "50ms", found ${describe(duration)}`);
  return Math.round(Number(number) * (unit === "s" ? SECOND : unit === "ms" ? MILLISECOND : 1));
}
