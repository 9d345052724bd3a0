/** Finds masters that restarted and were not replaced, servers that lost their data or load it slowly, and promotions that only the replica logs. */
import {
  type Findings,
  type Incident,
  countBefore,
  elapsed,
  inOrder,
  inferred,
  ofType,
  outcome,
  shown,
  splitWhere,
  unknown,
  writers,
} from "./incident.js";
import { type Line, type Recording, groupBy } from "./recording.js";
import { WARNINGS } from "./warnings.js";

/** A sentinel notices a restart with its next `INFO`, which it sends every ten seconds. */
const SAME_RESTART = 30_000;
const SAME_FAILOVER = 30_000;
const SLOW_COPY = 60_000;

interface Restart {
  master: string | undefined;
  readonly lines: Line[];
}

export function replicationIncidents({ lines }: Recording): Incident[] {
  const own = lines.filter(
    ({ system, type }) =>
      system === "replication" || (system === "cluster" && (type === "demoted" || type === "promoted")),
  );
  const byServer = [...groupBy(own, ({ server }) => server).values()];
  const signs = byServer.flatMap(newHistories);
  for (const line of ofType(lines, "rebooted")) signs.push({ master: line.values["master"], lines: [line] });
  signs.sort((a, b) => a.lines[0]!.index - b.lines[0]!.index);

  const failovers = lines.filter(
    ({ system, type }) =>
      (system === "sentinel" || system === "cluster") && ["selected", "promoted", "switched", "seized"].includes(type),
  );

  const restarts: Restart[] = [];
  for (const sign of signs) {
    const isSame = ({ master, lines }: Restart) =>
      (!master || !sign.master || master === sign.master) && sign.lines[0]!.at - lines.at(-1)!.at < SAME_RESTART;
    const same = restarts.slice(-20).findLast(isSame);
    if (!same) restarts.push(sign);
    else {
      same.lines.push(...sign.lines);
      same.master ??= sign.master;
    }
  }
  return [
    ...restarts.map(({ master, lines }) => ({ lines: inOrder(lines), explain: () => explain(master, inOrder(lines)) })),
    ...byServer
      .flatMap((own) => promotions(own, failovers))
      .map((own) => ({ lines: own, explain: () => explainPromotion(own) })),
    ...byServer.flatMap(failedLoads).map((own) => ({ lines: own, explain: () => explainFailedLoad(own) })),
    ...byServer.flatMap(slowCopies),
    ...unfinishedSaves(lines),
  ];
}

/** Returns each full copy that took long to arrive or to load. */
function slowCopies(lines: readonly Line[]): Incident[] {
  const isFlush = (line: Line) => line.text.endsWith("Flushing old data");
  const continues = (line: Line, { type }: Line) =>
    (type === "fullResync" || type === "loaded") && (isFlush(line) || line.type === "loaded" || line.type === "synced");
  return splitWhere(lines, (line, previous) => !continues(line, previous)).flatMap((copy) => {
    const [start, flush, end] = [copy[0]!, copy.find(isFlush), copy.at(-1)!];
    if (!start.stamp || start.type !== "fullResync" || end.at - start.at < SLOW_COPY) return [];
    const [headline] = elapsed(start, end, start === flush ? "loadedSlowly" : "copiedSlowly", start.server);
    const statements = [...shown([flush], "flushed", start.server), ...inferred(copy, "noReadsWhileLoading")];
    return {
      lines: copy,
      explain: (): Findings => ({ headline, isResolved: end !== flush, statements, checks: ["checkLoading"] }),
    };
  });
}

/** Returns each save at a shutdown after which the server's next line is its start. */
function unfinishedSaves(lines: readonly Line[]): Incident[] {
  const previous = new Map<string, Line>();
  return lines.flatMap((line) => {
    const save = previous.get(line.server);
    previous.set(line.server, line);
    if (save?.type !== "finalSave" || line.type !== "started") return [];
    const own = [save, line];
    return {
      lines: own,
      explain: (): Findings => ({
        headline: outcome(own, "saveUnfinished", line.server),
        isResolved: false,
        statements: inferred(own, "unsavedWrites"),
        checks: ["checkStopTimeout"],
      }),
    };
  });
}

/** Returns each promotion of a server that no log of a sentinel or cluster explains, with the loss of its master before it. */
function promotions(lines: readonly Line[], failovers: readonly Line[]): Line[][] {
  const own = ofType(lines, "lostMaster", "resumed", "synced", "madeMaster");
  return own.flatMap((line, index) => {
    const nearest = failovers[countBefore(failovers, ({ at }) => at < line.at - SAME_FAILOVER)];
    if (line.type !== "madeMaster" || (nearest && nearest.at - line.at < SAME_FAILOVER)) return [];
    return [[...ofType(own.slice(Math.max(index - 1, 0), index), "lostMaster"), line]];
  });
}

function explainPromotion(lines: readonly Line[]): Findings {
  const promotion = lines.at(-1)!;
  const { server, values } = promotion;
  const statements = [
    ...shown(ofType(lines, "lostMaster"), WARNINGS.lostMaster.fact, server),
    ...shown([promotion], values["sentinel"] ? "promotedBy" : "becameMaster", server, values["sentinel"] ?? ""),
    ...unknown([promotion], "whyPromoted"),
    ...unknown([promotion], "writesUnknown", server),
  ];
  return {
    headline: outcome([promotion], "madeMaster", server),
    isResolved: true,
    statements,
    checks: values["sentinel"] ? ["checkOtherSentinels", "checkWrites"] : ["checkWrites"],
  };
}

/** Returns each run of copies that a replica could not load, up to the next copy that it could. */
function failedLoads(lines: readonly Line[]): Line[][] {
  const runs = splitWhere(
    ofType(lines, "fullResync", "loadFailed", "synced"),
    (_, previous) => previous.type === "synced",
  );
  return runs.filter((copy) => ofType(copy, "loadFailed").length);
}

function explainFailedLoad(lines: readonly Line[]): Findings {
  const { server } = lines[0]!;
  const [flushes, synced] = [lines.filter((line) => line.text.endsWith("Flushing old data")), ofType(lines, "synced")];
  const statements = [
    ...shown(flushes, "flushed", server),
    ...shown(ofType(lines, "loadFailed"), "loadFailed", server),
    ...shown(synced, "loadedLater", server),
    ...inferred(synced.length ? [] : flushes, "leftEmpty", server),
  ];
  return {
    headline: outcome(ofType(lines, "loadFailed"), "copyNotLoaded", server),
    isResolved: synced.length > 0,
    statements,
    checks: ["checkCopy"],
  };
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
  const headline = empty.length
    ? outcome(lines, reboots.length ? "restartedEmpty" : "copiedEmpty", master ?? "", writers(empty))
    : reboots.length
      ? outcome(reboots, "restarted", master!)
      : outcome(lines, "copiedNewHistory", writers(copies));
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
