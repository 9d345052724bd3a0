/** A world behind ports of 127.0.0.1. */
import { checkText } from "../check.js";
import { ArgumentError, describe } from "../error.js";
import { checkCount } from "../instance.js";
import type { Findings } from "../sim/guest.js";
import { raw, toInbox } from "../sim/wasm.js";
import { type Duration, type Settings, World, ask, shown, simError } from "../sim/world.js";
import { Listener } from "./listener.js";
import { HOST } from "./port.js";
import { report } from "./report.js";

/** One server; three servers and three sentinels; three masters with a replica each; three members; one endpoint that follows the master. */
export type System = "redis" | "sentinel" | "cluster" | "etcd" | "managed";

/** The settings of the world, and those of its ports. */
export type ServersOptions = Settings & {
  /** Whether to keep the world's clock from running even two milliseconds ahead of the real one. */
  readonly realTime?: boolean;
  /** The ports of the first machines. The others, and those given as 0, get free ports. */
  readonly ports?: readonly number[];
  /** The password of the Redis servers. Without it, any password is accepted. */
  readonly password?: string;
  /** Redis users with their ACL rules, such as `["app on >secret ~app:* +@all"]`. */
  readonly users?: readonly string[];
  /** The password of the sentinels. */
  readonly sentinelPassword?: string;
  /** The name under which the sentinels know the master, instead of `m1`. */
  readonly masterName?: string;
};

/** Uses the servers, and throws if something is wrong. */
export type Scenario = (servers: Servers) => unknown;

/** Simulated servers that any client can connect to. Machines count from 1. */
export class Servers {
  /** Where all of them listen. */
  readonly host = HOST;
  readonly #password: string | undefined;

  private constructor(
    private readonly system: System,
    /** For its views and events. */
    readonly world: World,
    private readonly listener: Listener,
    password: string | undefined,
    /** The name under which the sentinels know the master. */
    readonly masterName: string,
  ) {
    this.#password = password;
  }

  /** Starts them, ready to serve. {@link close} stops them. */
  static async start(system: System, { realTime = false, ports = [], password, users = [], sentinelPassword, masterName, ...settings }: ServersOptions = {}): Promise<Servers> {
    const systems = shown<[System, string, [string, string][]][]>(() => raw.systems());
    const [, kind, defaults] = systems.find(([name]) => name === system) ?? [];
    if (!defaults) throw new ArgumentError(`system must be one of ${systems.map(([name]) => name).join(", ")}, found ${describe(system)}`);
    const world = new World(kind as "revision", { ...Object.fromEntries(defaults), ...settings });
    ask(() => raw.start_system(world.raw, toInbox(system)));
    const { machines } = world.view();
    if (!Array.isArray(ports) || ports.length > machines.length || !ports.every((port) => Number.isInteger(port) && port >= 0 && port < 65_536)) {
      throw new ArgumentError(`ports must be at most ${machines.length} numbers from 0 to 65535, found ${describe(ports)}`);
    }
    if (!Array.isArray(users)) throw new ArgumentError(`users must be an array, found ${describe(users)}`);
    const options = { password, "sentinel-password": sentinelPassword, "master-name": masterName };
    for (const [name, value] of [...Object.entries(options), ...users.map((rules) => ["user", rules] as const)]) {
      if (value === undefined) continue;
      checkText(value, name);
      world.act(`guest 0 set ${name} ${encodeURIComponent(value)}`);
    }
    const listener = new Listener(world, realTime, system === "etcd");
    await listener.open(machines.map((_, index) => ports[index] ?? 0)).catch((error) => (listener.close(), Promise.reject(error)));
    return new Servers(system, world, listener, password, masterName ?? "m1");
  }

  /** The password of the Redis servers, if they have one. */
  get password(): string | undefined {
    return this.#password;
  }

  /** The port of each machine. */
  get ports(): readonly number[] {
    return this.listener.ports;
  }

  /** The port of machine 1. */
  get port(): number {
    return this.ports[0] ?? 0;
  }

  /** The URL of machine 1, with the password. */
  get url(): string {
    return shown(() => raw.system_url(toInbox(`${this.system} ${HOST}:${this.port} ${this.password ?? ""}`)));
  }

  /** The sentinels' addresses. */
  get sentinels(): { host: string; port: number }[] {
    const { machines } = this.world.view();
    return this.ports.filter((_, place) => machines[place]?.kind === "sentinel" && this.system !== "managed").map((port) => ({ host: HOST, port }));
  }

  /** Does something now: `crash master`, `partition 1 | 2 3`. */
  act(action: string): void {
    this.listener.withWorld(() => this.world.act(action));
  }

  /** Does something after a time of the world's clock. With a prefix, as in `request 3: crash 1`, the time counts from the guests' third request for data. */
  after(duration: Duration, action: string): void {
    this.listener.withWorld(() => this.world.plan(microseconds(duration), action));
  }

  /** Lets a time pass at once. */
  advance(duration: Duration): void {
    this.listener.withWorld(() => this.world.serveGuests(microseconds(duration), 0));
  }

  /**
   * Crashes a master or the leader, and skips ahead until another machine has replaced it. Returns both numbers. A managed master is demoted instead.
   *
   * @param machine Defaults to the leader, or to a cluster's first master.
   * @throws {SimError} if it has no such role, or if no other machine takes over within a minute.
   */
  failover(machine?: number): { from: number; to: number } {
    if (machine !== undefined) checkCount(machine, "machine", 0xffff_ffff);
    return this.listener.withWorld(() => {
      if (!ask(() => raw.fail_over(this.world.raw, machine))) throw simError();
      const [from, to] = shown<[number, number]>(() => {});
      return { from, to };
    });
  }

  /** Answers a question of scripts: `leader`, `masters`. */
  ask(question: string): string {
    return this.listener.withWorld(() => this.world.ask(question));
  }

  /** Returns the acknowledged Redis writes that are gone, however the present faults end. */
  lost(): string[] {
    return this.#findings().lost;
  }

  /** Returns the acknowledged Redis writes whose fate depends on how long the present faults last. */
  endangered(): string[] {
    return this.#findings().endangered;
  }

  /** Returns the Redis writes that changed data, and whose reply has not reached the client. */
  unanswered(): string[] {
    return this.#findings().unanswered;
  }

  /** Returns the unanswered Redis writes that seem to have been retried, and ran again. */
  repeated(): string[] {
    return this.#findings().repeated;
  }

  /** Returns the names of the commands that were used, and that the simulated servers lack. */
  unsupported(): string[] {
    return this.#findings().unsupported;
  }

  /** Commands that were answered with `MOVED` or `ASK`. */
  redirected(): string[] {
    return this.#findings().redirected;
  }

  /** The faults, what came of them, and a link to Quorum Lab. Writes the script to a temporary file, which it names. Both have a stand-in for each password. */
  report(): string {
    return this.listener.withWorld(() => report(this.world));
  }

  /** Closes all ports. */
  close(): void {
    this.listener.withWorld(() => {});
    this.listener.close();
  }

  #findings(): Findings {
    return this.listener.withWorld(() => this.world.findings());
  }
}

/** The body of a test, for `node:test` or any other runner. If it fails, the message has the servers' report. It also fails if an action of `after` was refused. */
export function withServers(system: System, scenario: Scenario, options?: ServersOptions): () => Promise<void> {
  return async () => {
    const servers = await Servers.start(system, options);
    try {
      await scenario(servers);
      checkRun(servers, 0, false);
    } catch (cause) {
      throw new Error(`${cause}\n${servers.report()}`, { cause });
    } finally {
      servers.close();
    }
  };
}

/**
 * Throws if a test fails although its scenario has not. The first `count` planned faults are a storm's.
 *
 * @internal
 */
export function checkRun({ world }: Servers, count: number, isStrict: boolean): void {
  const failure = shown<string | null>(() => raw.run_failure(world.raw, count, isStrict));
  if (failure) throw new Error(failure);
}

/** @internal */
export function microseconds(duration: Duration): number {
  if (typeof duration === "number") {
    checkCount(duration, "a duration in microseconds", Number.MAX_SAFE_INTEGER);
    return duration;
  }
  const parsed = shown<number | null>(() => raw.parse_time(toInbox(String(duration))));
  if (parsed === null) throw new ArgumentError(`expected a duration as "2s" or "50ms", found ${typeof duration === "string" ? JSON.stringify(duration) : describe(duration)}`);
  return parsed;
}
