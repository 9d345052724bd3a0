/** The simulated world that resembles an incident. Only numbers go from the logs into its script. */
import { LANGUAGES } from "../texts.js";
import { play } from "../tour.js";
import { type MessageKey, text } from "./messages.js";

export type Likeness =
  | {
      readonly system: "sentinel";
      readonly story: "failover" | "planned" | "noReplica" | "noMajority";
      readonly sentinels: number;
      readonly servers: number;
      readonly quorum: number | undefined;
      readonly dead?: number;
    }
  | { readonly system: "cluster"; readonly story: "failover" | "planned" | "noReplica"; readonly masters: number }
  | {
      readonly system: "etcd";
      readonly story: "failover" | "planned" | "noMajority";
      readonly voters: number;
      readonly dead?: number;
    };

const MAX_MACHINES = 9;
const SETTLE = ["clients 2", "until converged == yes within 30s"];

const crashes = (first: number, count: number) =>
  Array.from({ length: count }, (_, offset) => `crash ${first + offset}`);

/** Returns the lines that set the world up, and those that cause the event and expect the incident's ending. */
function stepsOf(likeness: Likeness): [setup: string[], event: string[]] {
  if (likeness.system === "etcd") {
    const { voters, story, dead = 0 } = likeness;
    const events = {
      failover: ["crash 1", "run 1s", "expect leader != 1", "expect leader != none"],
      planned: ["transfer 1 2", "run 1s", "expect leader == 2"],
      noMajority: [...crashes(1, dead), "never leader != none for 1s"],
    };
    return [["raft", `nodes ${voters}`, "timeout 1", "run 100ms"], events[story]];
  }
  if (likeness.system === "cluster") {
    const masters = Math.min(likeness.masters, MAX_MACHINES);
    const promoted = [`until elected == ${masters + 1} within 20s`, "run 3s", "expect state 2 == ok"];
    const events = {
      failover: ["crash 1", ...promoted],
      planned: [`command ${masters + 1} cluster failover`, ...promoted],
      noReplica: ["crash 1", "run 10s", "expect state 2 == fail"],
    };
    return [
      ["cluster", `masters ${masters}`, `replicas ${likeness.story === "noReplica" ? 0 : 1}`, ...SETTLE],
      events[likeness.story],
    ];
  }
  const { story, dead = 0 } = likeness;
  // An excerpt from one sentinel names no others.
  const sentinels = Math.max(
    likeness.sentinels,
    likeness.quorum ?? 0,
    likeness.sentinels === 1 && likeness.quorum !== 1 ? 3 : 0,
  );
  const servers = Math.min(Math.max(likeness.servers, 2), MAX_MACHINES);
  const first = servers + 1;
  const replaced = [`until master ${first} m1 != 1 within 60s`, "run 20s"];
  const stuck = [`never master ${first} m1 != 1 for 20s`];
  const events = {
    failover: ["crash 1", ...replaced],
    planned: [`command ${first} sentinel failover m1`, ...replaced],
    noReplica: ["crash 1", ...stuck],
    noMajority: [...crashes(first + 1, dead), "crash 1", ...stuck],
  };
  const settings = [
    `servers ${servers}`,
    `sentinels ${sentinels}`,
    `quorum ${likeness.quorum ?? (sentinels >> 1) + 1}`,
    ...(story === "noReplica" ? ["priorities 100,0"] : []),
  ];
  return [["sentinel", ...settings, ...SETTLE], events[story]];
}

export function scriptOf(likeness: Likeness): string {
  const [[kind, ...setup], event] = stepsOf(likeness);
  const lines = (verb: string, key: MessageKey) =>
    LANGUAGES.map((language) => `${verb} ${language} ${text(key)(language)}`);
  return [
    kind,
    "rules latest",
    ...setup,
    ...lines("title", "likeness"),
    "# panel stage",
    ...lines("say", "before"),
    ...event,
    ...lines("say", "after"),
  ].join("\n");
}

/** Runs a script, and returns whether it ends as it expects. A world that is too large for the simulator does not. */
export async function endsAsExpected(script: string): Promise<boolean> {
  try {
    const { run, ok } = await play(script, () => true);
    run.free();
    return ok;
  } catch {
    return false;
  }
}
