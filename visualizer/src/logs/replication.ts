/** Finds masters that restarted and were not replaced, and replicas that lost their master. */
import { type Findings, type Incident, inOrder, inferred, ofType, shown, unknown, writers } from "./incident.js";
import { text } from "./messages.js";
import { type Line, type Recording, groupBy } from "./recording.js";

/** A sentinel notices a restart with its next `INFO`, which it sends every ten seconds. */
const SAME_RESTART = 30_000;

interface Restart {
  master: string | undefined;
  readonly lines: Line[];
}

export function replicationIncidents({ lines }: Recording): Incident[] {
  const own = lines.filter(({ system, type }) => system === "replication" || (system === "cluster" && (type === "demoted" || type === "promoted")));
  const signs = [...groupBy(own, ({ server }) => server).values()].flatMap(newHistories);
  for (const line of ofType(lines, "rebooted")) signs.push({ master: line.values["master"], lines: [line] });
  signs.sort((a, b) => a.lines[0]!.index - b.lines[0]!.index);

  const restarts: Restart[] = [];
  for (const sign of signs) {
    const isSame = ({ master, lines }: Restart) => (!master || !sign.master || master === sign.master) && sign.lines[0]!.at - lines.at(-1)!.at < SAME_RESTART;
    const same = restarts.slice(-20).findLast(isSame);
    if (!same) restarts.push(sign);
    else {
      same.lines.push(...sign.lines);
      same.master ??= sign.master;
    }
  }
  return restarts.map(({ master, lines }) => ({ lines: inOrder(lines), explain: () => explain(master, inOrder(lines)) }));
}

/** Returns each time that a replica lost its master, and then copied from it no keys, or a history that starts at offset 0. */
function newHistories(lines: readonly Line[]): Restart[] {
  const found: Restart[] = [];
  let lost: Line | undefined;
  let master: string | undefined;
  let copying: Restart | undefined;
  for (const line of lines) {
    const { type, values } = line;
    if (type === "connects") master = values["subject"];
    else if (type === "loaded") copying?.lines.push(line);
    else if (type === "fullResync") {
      if (lost && !copying) found.push((copying = { master, lines: [lost, line] }));
    } else {
      // After `REPLICAOF` or a failover, the master is another server.
      lost = type === "lostMaster" ? line : undefined;
      copying = undefined;
    }
  }
  return found.filter((copy) => copy.lines.some(({ values }) => values["offset"] === "0" || values["count"] === "0"));
}

function explain(master: string | undefined, lines: readonly Line[]): Findings {
  const [reboots, copies, loads] = [ofType(lines, "rebooted"), ofType(lines, "fullResync"), ofType(lines, "loaded")];
  const empty = loads.filter(({ values }) => values["count"] === "0");
  const headline = empty.length ? text(reboots.length ? "restartedEmpty" : "copiedEmpty", master ?? "", writers(empty)) : reboots.length ? text("restarted", master!) : text("copiedNewHistory", writers(copies));
  const statements = [
    ...shown(reboots, "sawRestart", writers(reboots), master ?? ""),
    ...shown(ofType(lines, "lostMaster", "fullResync"), "fullCopy", writers(copies)),
    ...shown(empty, "noKeys", writers(empty)),
    ...inferred(reboots.length ? [] : copies.filter(({ values }) => values["offset"] === "0"), "probablyRestarted"),
    ...inferred(empty, "allKeysGone"),
    ...(empty.length ? unknown(empty, "keysBefore") : unknown(lines, "dataAfterRestart")),
  ];
  return { headline, isResolved: false, statements, checks: ["checkPersistence", "checkOldServer"] };
}
