/// <reference lib="esnext.disposable" preserve="true" />
/** A simulated world. */
import { ArgumentError, describe } from "../error.js";
import { checkCount } from "../instance.js";
import { SimError } from "./error.js";
import type { Fault, Findings, GuestOutput, Plan } from "./guest.js";
import { parse } from "../json.js";
import { withoutNever } from "../sentinel/status.js";
import type { Event, Kind, Moment, Operation, Report, View, Violation } from "./view.js";
import { Handle, fromOutbox, raw, toInbox, trapped } from "./wasm.js";

/** A millisecond, in the microseconds that worlds count. */
export const MILLISECOND = 1_000;

/** A second, likewise. */
export const SECOND = 1_000_000;

/** A time that something takes: microseconds, or text with a unit (`"10ms"`, `"2s"`, `"30us"`). */
export type Duration = number | string;

/** A share of all: 0 to 1, or text (`"5%"`, `"300ppm"`). */
export type Share = number | string;

/** Settings of a world of any kind. */
export interface CommonSettings {
  /** The time between two ticks of a machine's clock. Default 10 ms; of kind `sentinel` 100 ms. */
  readonly tick?: Duration | undefined;
  /** Where all randomness comes from. Default 1. */
  readonly seed?: number | bigint | undefined;
  /** The least time that a message takes. Default 5 ms; of kind `sentinel` 1 ms. */
  readonly latency?: Duration | undefined;
  /** How much more it may take. Default 10 ms; of kind `sentinel` 1 ms. */
  readonly jitter?: Duration | undefined;
  /** How many messages are lost. Default none. */
  readonly loss?: Share | undefined;
  /** How many messages arrive twice. Default none. */
  readonly duplicates?: Share | undefined;
  /** How many messages are held up, so that others overtake them. Default none. */
  readonly reordering?: Share | undefined;
  /** By how much at the most. Default 100 ms. */
  readonly reorderingDelay?: Duration | undefined;
  /** Messages go through the bytes of the wire. Default false. */
  readonly wire?: boolean | undefined;
  /** How long a write takes to be durable. Default 1 ms; of kind `sentinel` 5 ms. */
  readonly disk?: Duration | undefined;
  /** How much longer it may take. Default 0. */
  readonly diskJitter?: Duration | undefined;
  /** A crash in the middle of writes may leave any first part of them; if not, it leaves none. Default true. */
  readonly tornWrites?: boolean | undefined;
  /** How many clients put, append and get of themselves, all the time. Default 0. */
  readonly clients?: number | undefined;
  /** How many keys they share. Default 2. */
  readonly keys?: number | undefined;
  /** How long a client waits between two operations, at the most. Default 50 ms; of kind `sentinel` 200 ms. */
  readonly think?: Duration | undefined;
  /** How long a client waits for an answer. Default 300 ms; of kind `sentinel` 1 s. */
  readonly clientTimeout?: Duration | undefined;
  /** How often a client tries again, elsewhere, before it gives up. Default 3. */
  readonly retries?: number | undefined;
}

/** Settings of a world of kind `raft`. */
export interface RaftSettings extends CommonSettings {
  /** How many machines form the group at first: 1 to 9. Default 5. */
  readonly nodes?: number | undefined;
  /** How many more machines run that are not in the group yet. Default 0. */
  readonly spares?: number | undefined;
  /**
   * Ticks without word from a leader after which a follower stands for election: from here to twice as many, less one. Default 15.
   */
  readonly electionTicks?: number | undefined;
  /** Ticks between heartbeats. Default 5. */
  readonly heartbeatTicks?: number | undefined;
  /** Whether machines stand for election of themselves; if not, only when told to. Default true. */
  readonly timers?: boolean | undefined;
  /** Ask before standing for election. Default false. */
  readonly prevote?: boolean | undefined;
  /** Step down without a quorum, and ignore candidates while there is a leader. Default false. */
  readonly checkQuorum?: boolean | undefined;
  /** A leader that is removed follows at once. Default false. */
  readonly stepDownOnRemoval?: boolean | undefined;
  /** Followers send proposals on to the leader; if not, they refuse them. Default true. */
  readonly forwarding?: boolean | undefined;
  /** How the clients' reads are answered. Default `index`; `lease` needs `checkQuorum`, `local` is not linearizable. */
  readonly reads?: "index" | "lease" | "log" | "local" | undefined;
  /** The most bytes of entries in one message. Default 1 MiB. */
  readonly maxMessageSize?: number | undefined;
  /** The most messages to a member that are not acknowledged. Default 256. */
  readonly maxInflight?: number | undefined;
  /** After how many applied entries a machine takes a snapshot; 0 for never. Default 0. */
  readonly snapshotEvery?: number | undefined;
  /** How many entries before its snapshot a machine keeps. Default 2. */
  readonly snapshotKeep?: number | undefined;
  /** Machines know a request that they have seen. Default true. */
  readonly sessions?: boolean | undefined;
  /** Whether machines handle outputs at once, or delay and lose all that a Raft driver may. Default `prompt`. */
  readonly driver?: "prompt" | "worst" | undefined;
}

/** Settings of a world of kind `sentinel`. */
export interface SentinelSettings extends CommonSettings {
  /** How many servers each group has, its master counted: 1 to 9. Default 3. */
  readonly servers?: number | undefined;
  /** How many sentinels there are: 1 to 9. Default 3. */
  readonly sentinels?: number | undefined;
  /** How many groups there are: 1 to 200. Default 1. */
  readonly groups?: number | undefined;
  /** How many sentinels must hold a master for down before a failover is tried. Default 2. */
  readonly quorum?: number | undefined;
  /** `down-after-milliseconds`: silence after which an instance counts as down. Default 3 s. */
  readonly downAfter?: Duration | undefined;
  /** `failover-timeout`. Default 10 s. */
  readonly failoverTimeout?: Duration | undefined;
  /** `parallel-syncs`: how many replicas are pointed to the new master at once. Default 1. */
  readonly parallelSyncs?: number | undefined;
  /** Which epoch elections are counted by: `compat`, the default, as real sentinels do, or `strict`. */
  readonly profile?: "compat" | "strict" | undefined;
  /** `min-replicas-to-write` of all servers. Default 0. */
  readonly minReplicasToWrite?: number | undefined;
  /** `min-replicas-max-lag` of all servers, in seconds. Default 10. */
  readonly minReplicasMaxLag?: number | undefined;
  /** `replica-priority` of the servers of each group, in their order, as `"100,50,0"`; the last is that of all others. Default `"100"`. */
  readonly priorities?: number | string | undefined;
  /** How often servers save their data, so that it survives a crash; 0 is never. Default 1 s. */
  readonly saveEvery?: Duration | undefined;
  /** `repl-diskless-sync-delay`: how long a snapshot waits for more replicas. Default 5 s. */
  readonly syncDelay?: Duration | undefined;
  /** `info-period` of sentinels. Default 10 s. */
  readonly infoPeriod?: Duration | undefined;
  /** `ping-period` of sentinels. Default 1 s. */
  readonly pingPeriod?: Duration | undefined;
  /** `ask-period` of sentinels. Default 1 s. */
  readonly askPeriod?: Duration | undefined;
  /** `publish-period` of sentinels. Default 2 s. */
  readonly publishPeriod?: Duration | undefined;
  /** `tilt-trigger` of sentinels. Default 2 s. */
  readonly tiltTrigger?: Duration | undefined;
  /** `tilt-period` of sentinels. Default 30 s. */
  readonly tiltPeriod?: Duration | undefined;
  /** Sentinels hear late that a write is durable, and may crash and restart right after they run for election, vote or win. Default false. */
  readonly worstDisk?: boolean | undefined;
}

/** Settings of a world of kind `cluster`. Names are those of `redis.conf`, without `cluster-`. */
export interface ClusterSettings extends CommonSettings {
  /** How many masters there are at first: 1 to 100. Default 3. */
  readonly masters?: number | undefined;
  /** How many replicas each has: 0 to 5. Default 1. */
  readonly replicas?: number | undefined;
  /** How many more servers run that are in no cluster yet: 0 to 9. Default 0. */
  readonly spares?: number | undefined;
  /** Whose rules hold where servers differ: `redis`, the default, as of 7.0, or `valkey`. */
  readonly profile?: "redis" | "valkey" | undefined;
  /** Silence after which a node is suspected. Default 2 s. */
  readonly nodeTimeout?: Duration | undefined;
  /** For how many timeouts a replica may have been without its master to take its place; 0 is for any. Default 10. */
  readonly replicaValidityFactor?: number | undefined;
  /** How many replicas a master keeps when another takes one of them. Default 1. */
  readonly migrationBarrier?: number | undefined;
  /** Whether a replica goes to a master that has none. Default true. */
  readonly allowReplicaMigration?: boolean | undefined;
  /** Whether replicas take their master's place only if told to. Default false. */
  readonly replicaNoFailover?: boolean | undefined;
  /** Whether the whole cluster is down if a slot is not served. Default true. */
  readonly requireFullCoverage?: boolean | undefined;
  /** Whether reads are served while the cluster is down. Default false. */
  readonly allowReadsWhenDown?: boolean | undefined;
  /** `repl-ping-replica-period`: how often a master says something to its replicas, at the least. Default 10 s. */
  readonly replPingReplicaPeriod?: Duration | undefined;
  /** `min-replicas-to-write` of all servers. Default 0. */
  readonly minReplicasToWrite?: number | undefined;
  /** `min-replicas-max-lag` of all servers, in seconds. Default 10. */
  readonly minReplicasMaxLag?: number | undefined;
  /** How often servers save their data, so that it survives a crash; 0 is never. Default 1 s. */
  readonly saveEvery?: Duration | undefined;
  /** `repl-diskless-sync-delay`: how long a snapshot waits for more replicas. Default 5 s. */
  readonly syncDelay?: Duration | undefined;
  /** How often clients send a command elsewhere before they give it up. Default 16. */
  readonly maxRedirects?: number | undefined;
  /** Nodes hear late that a write is durable, lose unsynced writes in a crash, and may crash and restart during an election. Default false. */
  readonly worstDisk?: boolean | undefined;
}

/** Settings of a world of kind `revision`: those of its Raft group, which has the timeouts of etcd of itself, and these. */
export interface RevisionSettings extends RaftSettings {
  /** How many clients queue for a lock, each by a session of its own: 0 to 16. Default 0. */
  readonly consumers?: number | undefined;
  /** How many clients watch all keys: 0 to 16. Default 0. */
  readonly watchers?: number | undefined;
  /** How long leases last that are not kept alive: whole seconds, from 2 on. Default 10 s. */
  readonly ttl?: Duration | undefined;
  /** How long before that a client thinks its lease lost. Default 1 s. */
  readonly margin?: Duration | undefined;
  /** How often whoever has the lock writes its token to `work`; 0 is never. Default 500 ms. */
  readonly workEvery?: Duration | undefined;
  /** Whether it writes on the condition that it still has the lock. Default true. */
  readonly guard?: boolean | undefined;
  /** How long a consumer keeps the lock, on average; 0 is for as long as it can. Default 0. */
  readonly hold?: Duration | undefined;
  /** How many revisions the leader keeps when it forgets history, once a second; 0 for all. Default 0. */
  readonly retention?: number | undefined;
}

/** Settings of a world. */
export type Settings = RaftSettings | SentinelSettings | ClusterSettings | RevisionSettings;

/**
 * A seeded world of machines, clients and a network. See the module for an example.
 *
 * It holds memory of the WebAssembly until `free()`, or until it is collected. {@members quorate_simulator::World}
 */
export class World {
  readonly #handle: Handle<raw.RawWorld>;

  /**
   * @param kind What its machines are. `raft`, the default: members of one Raft group. `sentinel`: servers that replicate, the
   * sentinels that watch them, and clients that ask those where to write. `cluster`: servers that share the slots of a cluster.
   * `revision`: members of etcd, and clients that write, queue for a lock, or watch.
   * @param settings Those that are not as usual.
   * @throws {SimError}
   */
  constructor(kind?: "raft", settings?: RaftSettings);
  constructor(kind: "sentinel", settings?: SentinelSettings);
  constructor(kind: "cluster", settings?: ClusterSettings);
  constructor(kind: "revision", settings?: RevisionSettings);
  constructor(kind: Kind = "raft", settings: Settings = {}) {
    const given: unknown = kind;
    // A script, a branch and a clone bring theirs.
    if (given instanceof Handle) {
      this.#handle = given;
      return;
    }
    const lines = [checkText(given, "kind"), ...settingLines(settings)].join("\n");
    this.#handle = new Handle("World", () => made(raw.world_of(toInbox(lines))));
  }

  /**
   * Makes a world from a script, whose steps {@link run} carries out.
   *
   * @throws {SimError} `invalid_script`, with the line; `broken_rules_absent` for a script about rules that this build keeps.
   */
  static fromScript(script: string): World {
    checkText(script, "script");
    return of(() => made(raw.world_from_script(toInbox(script))));
  }

  /** @internal */
  get raw(): raw.RawWorld {
    return this.#handle.live;
  }

  /** {@core} */
  run(): Report {
    const world = this.#handle.live;
    return reported(() => world.run());
  }

  /** {@core} */
  runLine(): number | undefined {
    const world = this.#handle.live;
    return ask(() => world.run_line()) || undefined;
  }

  /** {@core} */
  report(): Report {
    const world = this.#handle.live;
    return reported(() => world.report());
  }

  /** {@core} */
  step(): boolean {
    const world = this.#handle.live;
    return ask(() => world.step());
  }

  /** {@core} */
  runUntil(at: number): void {
    const world = this.#handle.live;
    const whole = microseconds(at, "at");
    ask(() => world.run_until(whole));
  }

  /** {@core} It is rounded to whole microseconds, so it may be a frame's time. */
  runFor(duration: number): void {
    const world = this.#handle.live;
    const whole = microseconds(duration, "duration");
    ask(() => world.run_for(whole));
  }

  /**
   * {@core} `within` defaults to 10 seconds.
   *
   * @throws {SimError} `invalid_question`
   */
  until(predicate: string, within: number = 10 * SECOND): boolean {
    const world = this.#handle.live;
    checkText(predicate, "predicate");
    checkCount(within, "within");
    const answer = ask(() => world.until(toInbox(predicate), within));
    if (answer > 1) throw simError();
    return answer === 1;
  }

  /**
   * {@core apply} `action` is written as in a script: `crash 3`, `partition 1 2 | 3 4 5`, `ask c1 x=1`.
   *
   * @throws {SimError} `refused` where a machine refused, which is part of the run.
   */
  act(action: string): void {
    const world = this.#handle.live;
    checkText(action, "action");
    if (!ask(() => world.act(toInbox(action)))) throw simError();
  }

  /**
   * Answers what scripts ask: `leader`, `commit 1`, `value 3 x`; each kind of world has its own.
   *
   * @throws {SimError} `invalid_question`
   */
  ask(question: string): string {
    const world = this.#handle.live;
    checkText(question, "question");
    if (!ask(() => world.ask(toInbox(question)))) throw simError();
    return text();
  }

  /** {@core} */
  seek(at: number): void {
    const world = this.#handle.live;
    const whole = microseconds(at, "at");
    ask(() => world.seek(whole));
  }

  /** {@core} */
  seekEvent(events: number): void {
    const world = this.#handle.live;
    checkCount(events, "events");
    ask(() => world.seek_event(events));
  }

  /** {@core} */
  moment(): Moment {
    const world = this.#handle.live;
    return shown(() => world.moment());
  }

  /**
   * {@core}
   *
   * @throws {SimError} `no_such_moment` for one of another branch.
   */
  seekMoment(moment: Moment): void {
    const world = this.#handle.live;
    if (moment === null || typeof moment !== "object") throw new ArgumentError(`moment must be an object, found ${describe(moment)}`);
    const { at, events, actions } = moment;
    checkCount(at, "moment.at");
    checkCount(events, "moment.events");
    checkCount(actions, "moment.actions", 0xffff_ffff);
    if (!ask(() => world.seek_moment(at, events, actions))) throw simError();
  }

  /** {@core} */
  branch(): World {
    const world = this.#handle.live;
    return of(() => world.branch());
  }

  /** Another world that is the same in all, what it knows of the future included. */
  clone(): World {
    const world = this.#handle.live;
    return of(() => world.copy());
  }

  /** {@core} */
  get now(): number {
    return this.#handle.live.now();
  }

  /** {@core} */
  get eventCount(): number {
    return this.#handle.live.event_count();
  }

  /** {@core} */
  view(): View {
    const world = this.#handle.live;
    const view = shown<View>(() => world.view());
    for (const machine of view.machines) if (machine.kind === "sentinel" && machine.status) withoutNever(machine.status);
    return view;
  }

  /** What happened, from that many events of the list on. Going back in time makes the list shorter. */
  events(start = 0): Event[] {
    const world = this.#handle.live;
    checkCount(start, "start", 0xffff_ffff);
    return shown(() => world.events(start));
  }

  /** {@core} */
  history(): Operation[] {
    const world = this.#handle.live;
    return shown(() => world.history());
  }

  /** {@core} */
  violations(): Violation[] {
    const world = this.#handle.live;
    return shown(() => world.violations());
  }

  /**
   * What happened between two times, as a space-time diagram in text; by default all of it.
   *
   * Time runs down, each machine is a lane, an arrow is a message that arrives. Heartbeats are counted, not drawn.
   */
  diagram(from = 0, to: number = this.now): string {
    const world = this.#handle.live;
    checkCount(from, "from");
    checkCount(to, "to");
    ask(() => world.diagram(from, to));
    return text();
  }

  /** {@summary} */
  toScript(): string {
    const world = this.#handle.live;
    ask(() => world.to_script());
    return text();
  }

  /** {@core} It is 16 hexadecimal digits, as in scripts. */
  stateHash(): string {
    const world = this.#handle.live;
    return ask(() => world.state_hash());
  }

  /**
   * {@core}
   *
   * `address` is, for example, `"1"` or `"10.0.0.1:6379"`. `quorate/testing` does this for sockets.
   *
   * @throws {SimError} `unknown_node`, `invalid_action`
   */
  connect(address: string): number {
    const world = this.#handle.live;
    checkText(address, "address");
    const link = ask(() => world.connect(toInbox(address)));
    if (link === 0) throw simError();
    return link;
  }

  /** {@core} */
  write(link: number, data: Uint8Array | string): void {
    const world = this.#handle.live;
    checkCount(link, "link");
    if (!(data instanceof Uint8Array)) checkText(data, "data that is no Uint8Array");
    if (!ask(() => world.write(link, toInbox(data)))) throw simError();
  }

  /** {@core} */
  disconnect(link: number): void {
    const world = this.#handle.live;
    checkCount(link, "link");
    if (!ask(() => world.disconnect(link))) throw simError();
  }

  /** {@core} */
  pollGuests(): GuestOutput | undefined {
    const world = this.#handle.live;
    const link = ask(() => world.poll_guests());
    if (link <= 0) return link === 0 ? undefined : { kind: "closed", link: -link };
    const data = fromOutbox().slice();
    return data.length > 0 ? { kind: "data", link, data } : { kind: "connected", link };
  }

  /** {@core} */
  serveGuests(least = 0, most: number = SECOND): boolean {
    const world = this.#handle.live;
    checkCount(least, "least");
    checkCount(most, "most");
    return ask(() => world.serve_guests(least, most));
  }

  /** {@core} */
  announce(ports: readonly number[]): void {
    const world = this.#handle.live;
    for (const port of ports) checkCount(port, "port", 0xffff);
    ask(() => world.announce(toInbox(ports.join())));
  }

  /** {@core} */
  plan(after: number, action: string): void {
    const world = this.#handle.live;
    checkCount(after, "after");
    checkText(action, "action");
    if (!ask(() => world.plan(after, toInbox(action)))) throw simError();
  }

  /** {@core} Pass their actions to {@link plan}. */
  faults(seed: number): Fault[] {
    const world = this.#handle.live;
    checkCount(seed, "seed");
    return shown(() => world.faults(seed));
  }

  /** {@core} Pass their actions to {@link plan}. */
  aimedFaults(seed: number): Fault[] {
    const world = this.#handle.live;
    checkCount(seed, "seed");
    return shown(() => world.aimed_faults(seed));
  }

  /** {@core} */
  plans(): Plan[] {
    const world = this.#handle.live;
    return shown(() => world.plans());
  }

  /** {@core} */
  keepTime(passed: number, mayLead: boolean): number {
    const world = this.#handle.live;
    checkCount(passed, "passed");
    return ask(() => world.keep_time(passed, mayLead));
  }

  /** {@core} */
  hasServedGuests(): boolean {
    const world = this.#handle.live;
    return ask(() => world.has_served_guests());
  }

  /** {@core} */
  downMachines(): number[] {
    const world = this.#handle.live;
    return shown(() => world.down_machines());
  }

  /** {@core} */
  guestReport(): string {
    const world = this.#handle.live;
    return shown(() => world.guest_report());
  }

  /** {@core} */
  findings(): Findings {
    const world = this.#handle.live;
    return shown(() => world.findings());
  }

  /** Gives back the memory that the world holds. Each further use throws a {@link FreedError}; freeing twice is harmless. */
  free(): void {
    this.#handle.free();
  }
}

// Where the engine has no `using` yet there is no such symbol either.
export interface World extends Disposable {}
if (Symbol.dispose) World.prototype[Symbol.dispose] = World.prototype.free;

/** The world of a raw one. */
function of(make: () => raw.RawWorld): World {
  return new World(new Handle("World", make) as never);
}

function made(world: raw.RawWorld | undefined): raw.RawWorld {
  if (world === undefined) throw simError();
  return world;
}

/** @internal */
export function simError(): SimError {
  return Object.assign(new SimError(raw.error_code(), raw.error_message()), JSON.parse(raw.error_details() || "{}") as object);
}

/** @internal */
export function ask<T>(run: () => T): T {
  try {
    return run();
  } catch (cause) {
    throw trapped(cause);
  }
}

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** The text that the last call left. */
function text(): string {
  return decoder.decode(fromOutbox());
}

/** @internal What a call leaves as JSON. */
export function shown<T>(run: () => void): T {
  ask(run);
  return parse(text()) as T;
}

function reported(run: () => void): Report {
  const [report, words] = shown<[Omit<Report, "text">, string]>(run);
  return { ...report, text: words };
}

function microseconds(time: unknown, what: string): number {
  const whole = typeof time === "number" && time >= 0 ? Math.round(time) : time;
  checkCount(whole, what);
  return whole;
}

function checkText(value: unknown, what: string): string {
  if (typeof value !== "string") throw new ArgumentError(`${what} must be a string, found ${describe(value)}`);
  return value;
}

/** Each setting's name, as scripts have it, and what its value may mean there. */
function settingLines(settings: Settings): string[] {
  if (settings === null || typeof settings !== "object") throw new ArgumentError(`settings must be an object, found ${describe(settings)}`);
  const lines: string[] = [];
  for (const [name, value] of Object.entries(settings) as [string, unknown][]) {
    if (value === undefined) continue;
    lines.push([name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`), ...meanings(value, name)].join("\t"));
  }
  return lines;
}

function meanings(value: unknown, name: string): string[] {
  switch (typeof value) {
    case "boolean":
      return [value ? "on" : "off"];
    case "bigint":
      return [String(value)];
    case "string":
      if (/[\t\r\n]/.test(value)) break;
      return [value];
    case "number": {
      // A count or a duration; a share.
      const share = `${Math.round(value * 1e6)}ppm`;
      if (!Number.isSafeInteger(value)) return Number.isFinite(value) ? [share] : [String(value)];
      return value === 0 || value === 1 ? [String(value), `${value}us`, share] : [String(value), `${value}us`];
    }
  }
  throw new ArgumentError(`${name} must be a boolean, a number or a string of one line, found ${describe(value)}`);
}
