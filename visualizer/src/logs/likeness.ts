/** The simulated world that an incident looks like. Only numbers go from the logs into the script. */
import { LANGUAGES } from "../texts.js";
import { type Incident, having, obstacleOf } from "./incidents.js";
import { say } from "./words.js";

export function scriptOf(incident: Incident): string {
  const { first, successors, unreached, lines } = incident;
  const [voters, servers] = [Math.min(incident.voters, 9), Math.min(incident.servers, 9)];
  const obstacle = successors.size ? undefined : obstacleOf(incident);
  const crashes = (from: number, count: number) => Array.from({ length: count }, (_, at) => `crash ${from + at}`);
  const dead = Math.min(unreached.length, voters - 1);
  const isOrdered = first.fact === "ordered" && !obstacle;
  const settled = ["clients 2", "until converged == yes within 30s"];
  const [setup, faults] =
    first.system === "etcd"
      ? [["raft", `nodes ${Math.max(voters, 2)}`, "timeout 1", "run 100ms"], [...(isOrdered ? ["transfer 1 2"] : crashes(1, Math.max(dead, 1))), "run 1s"]]
      : first.system === "cluster"
        ? [
            ["cluster", `masters ${Math.min(Math.max(new Set(having(lines, "votes").map(({ who }) => who)).size + 1, 3), 7)}`, ...settled],
            [...(obstacle === "served" ? ["crash 4"] : crashes(1, obstacle === "masters" ? 2 : 1)), "run 10s"],
          ]
        : [
            ["sentinel", `servers ${servers}`, `sentinels ${voters}`, `quorum ${Math.min(incident.quorum ?? (voters >> 1) + 1, voters)}`, ...settled],
            [...crashes(servers + 2, dead), ...(isOrdered ? [`command ${servers + 1} sentinel failover m1`] : crashes(1, obstacle === "replica" ? servers : 1)), "run 20s"],
          ];
  const told = (verb: string, what: "likeness" | "before" | "after") => LANGUAGES.map((language) => `${verb} ${language} ${say(language)[what]}`);
  return [...setup, ...told("title", "likeness"), ...told("say", "before"), ...faults, ...told("say", "after")].join("\n");
}
