/** Questions that one run cannot answer: thousands of worlds, each with a seed of its own, for each value of a setting. */
import { type Kind, World } from "quorate/sim/slim";
import { texts } from "./texts.js";

export interface Sweep {
  readonly kind: Kind;
  /** How many worlds there are for each value: those of servers take longer. */
  readonly seeds: number;
  /** The setting that differs. */
  readonly setting: string;
  readonly values: readonly string[];
  /** How a number is written. */
  readonly unit: "%" | "ms" | "s" | "";
  /** What a world says to the question, after it was put to the test; nothing if it did not come so far. */
  measure(setting: string, value: string, seed: number): number | undefined;
}

const SECOND = 1_000_000;

/** After a leader's crash: how many terms, and how many microseconds, until there is another. */
function election(settings: string, seed: number): { terms: number; time: number } | undefined {
  const world = World.fromScript(`raft\nseed ${seed}\n${settings}`);
  try {
    if (!world.until("leader != none", 20 * SECOND)) return undefined;
    const term = Number(world.ask("highest-term"));
    world.runFor(200_000);
    const crashed = world.now;
    world.act(`crash ${world.ask("leader")}`);
    if (!world.until("leader != none", 20 * SECOND)) return undefined;
    return { terms: Number(world.ask("highest-term")) - term, time: world.now - crashed };
  } finally {
    world.free();
  }
}

/** How many seconds pass between what is done and what is waited for. */
function passes(script: string, first: string, act: (world: World) => string, then: string): number | undefined {
  const world = World.fromScript(script);
  try {
    if (!world.until(first, 20 * SECOND)) return undefined;
    world.runFor(SECOND);
    const acted = world.now;
    world.act(act(world));
    return world.until(then, 60 * SECOND) ? (world.now - acted) / SECOND : undefined;
  } finally {
    world.free();
  }
}

export const SWEEPS = {
  splits: {
    kind: "raft",
    seeds: 400,
    setting: "nodes",
    values: ["3", "4", "5", "6", "7", "8", "9"],
    unit: "%",
    measure(setting, value, seed) {
      const found = election(`${setting} ${value}`, seed);
      return found && (found.terms > 1 ? 100 : 0);
    },
  },
  spread: {
    kind: "raft",
    seeds: 400,
    setting: "election-ticks",
    values: ["3", "5", "10", "15", "30", "60"],
    unit: "ms",
    measure(setting, value, seed) {
      const found = election(`${setting} ${value}\nheartbeat-ticks 1`, seed);
      return found && found.time / 1_000;
    },
  },
  losses: {
    kind: "sentinel",
    seeds: 40,
    setting: "min-replicas-to-write",
    values: ["0", "1", "2"],
    unit: "",
    measure(setting, value, seed) {
      // The master is cut off with a client that goes on writing, while the others elect a new one.
      const world = World.fromScript(`sentinel\nseed ${seed}\nclients 2\nmin-replicas-max-lag 2\n${setting} ${value}`);
      try {
        if (!world.until("converged == yes", 15 * SECOND)) return undefined;
        world.act("partition 1 4 c1 | 2 3 5 6 c2");
        world.runFor(14 * SECOND);
        world.act("heal");
        if (!world.until("role 1 == slave", 30 * SECOND)) return undefined;
        // Only with the new master's data are the old one's writes gone.
        if (!world.until("link 1 == connected", 30 * SECOND)) return undefined;
        world.runFor(SECOND);
        return Number(world.ask("lost"));
      } finally {
        world.free();
      }
    },
  },
  failover: {
    kind: "cluster",
    seeds: 30,
    setting: "node-timeout",
    values: ["1s", "2s", "4s", "8s"],
    unit: "s",
    measure: (setting, value, seed) => passes(`cluster\nseed ${seed}\n${setting} ${value}`, "converged == yes", () => "crash 1", "elected != none"),
  },
  takeover: {
    kind: "revision",
    seeds: 30,
    setting: "ttl",
    values: ["2s", "5s", "10s"],
    unit: "s",
    measure: (setting, value, seed) =>
      passes(`revision\nseed ${seed}\nconsumers 3\nmargin 500ms\n${setting} ${value}`, "holder != none", (world) => `kill ${world.ask("holder")}`, "holder != none"),
  },
} satisfies Record<string, Sweep>;
export type SweepName = keyof typeof SWEEPS;

export const sweepWords = texts(
  {
    run: (count: string) => `Run ${count} worlds`,
    cancel: "Stop",
    blocked: "The worker could not start. The page's Content Security Policy must allow “worker-src blob:”.",
    progress: (done: string, of: string) => `${done} of ${of}`,
    names: {
      splits: "A leader crashes: how often does the first election after it have no winner, by the number of machines?",
      spread: "How long is there no leader, by the election timeout in ticks of 10 ms?",
      losses: "The master is cut off with a client: how many acknowledged writes are lost, by min-replicas-to-write?",
      failover: "A master crashes: how long until its replica is elected, by cluster-node-timeout?",
      takeover: "The holder of the lock dies: how long until the next has it, by the length of its lease?",
    },
    why: {
      splits: "4 is worse than both 3 and 5, and bears no more failures than 3. Odd numbers split votes less often, but no number rules it out.",
      spread: "Short timeouts find a dead leader soon, but candidates get into each other's way: the spread must be many times the latency.",
      losses: "The setting bounds what is lost; it does not prevent it. With 2, a master stops as soon as one replica is gone.",
      failover: "Most of it is the timeout itself, and the half second and more that a replica waits so that others learn of the failure.",
      takeover: "Nobody can know that it is dead before its lease ends. A shorter lease finds out sooner, and is lost sooner by whoever is only slow.",
    },
  },
  {
    run: (count) => `运行 ${count} 个世界`,
    cancel: "停止",
    blocked: "无法启动 Worker。页面的内容安全策略需要允许“worker-src blob:”。",
    progress: (done, of) => `已完成 ${done} / ${of}`,
    names: {
      splits: "机器数量不同时，领导者崩溃后的第一次选举有多大比例选不出领导者？",
      spread: "选举超时不同时（以滴答计，每滴答 10 毫秒），没有领导者的时间有多长？",
      losses: "min-replicas-to-write 不同时，主节点与一个客户端一起被隔离，会丢失多少已确认的写入？",
      failover: "cluster-node-timeout 不同时，主节点崩溃后要多久才选出接替它的副本？",
      takeover: "租约时长不同时，锁的持有者死后，下一个客户端要多久才能拿到锁？",
    },
    why: {
      splits: "4 台比 3 台和 5 台都差，而且并不比 3 台多容忍故障。奇数台时选票分裂较少，但无法完全避免。",
      spread: "超时短，能很快发现领导者已死，但候选者会互相妨碍：随机范围必须是延迟的许多倍。",
      losses: "这个设置限制丢失的数量，但不能避免丢失。设为 2 时，只要少一个副本，主节点就拒绝写入。",
      failover: "大部分是超时本身，再加上副本至少等待的半秒，好让其他节点得知故障。",
      takeover: "在租约结束之前，没有人能知道它已死。租约越短发现越快，而只是变慢的客户端也越容易失去它。",
    },
  },
);
