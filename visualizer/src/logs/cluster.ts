/** Finds incidents in the logs of Redis Cluster nodes: one for each failed node, each election without one, and each unexplained stop. */
import {
  type Findings,
  type Incident,
  type Statement,
  countBefore,
  distinct,
  elapsed,
  inOrder,
  inferred,
  lastVotes,
  list,
  ofType,
  outcome,
  shown,
  splitAtGaps,
  subjects,
  unknown,
  writers,
} from "./incident.js";
import type { MessageKey } from "./messages.js";
import { type Line, type Recording, groupBy } from "./recording.js";

interface Episode {
  /** The node that failed or was replaced. */
  node: string | undefined;
  readonly lines: Line[];
  successor?: string;
  /** When its failure was first cleared, and whether a node stopped serving because of it. */
  clearedAt?: number;
  hasStopped?: boolean;
  /** Whether only the timing ties the election to the failed node. */
  isGuessed?: boolean;
}

/** A replica's attempts to replace its master. */
interface Election {
  readonly candidate: string;
  readonly lines: Line[];
}

// All in milliseconds. A node logs that it stops serving right after the failure that causes it.
const SAME_MOMENT = 1_000;
/** A replica starts its election within about a second for each replica that ranks before it. */
const ELECTION_DELAY = 10_000;
/** Longer than the pause between two attempts, with the default node timeout. */
const RETRY = 120_000;
/** How many of the latest failures an election may belong to. */
const MAX_SIMULTANEOUS = 20;
/** Nodes are pinged in turn, so failures at one moment are noticed up to half the default node timeout apart. */
const SAME_WAVE = 7_500;
/** This many failures at once are one incident. */
const MIN_WAVE = 3;

export function clusterIncidents(recording: Recording): Incident[] {
  const lines = recording.lines.filter(({ system }) => system === "cluster");
  const episodes = failures(recording.lines);
  const failed = episodes.filter(({ node }) => node !== undefined);
  const byNode = groupBy(failed, ({ node }) => node);
  const connects = groupBy(ofType(recording.lines, "connects"), ({ server }) => server);
  for (const { candidate, lines: own } of elections(lines)) {
    const start = own[0]!;
    const address = lastBefore(connects.get(candidate) ?? [], (line) => line.index < start.index)?.values["subject"];
    const named =
      own.find(({ type, role }) => type === "orderedBy" || (type === "demoted" && role === "M"))?.server ??
      ofType(own, "replaced")[0]?.values["master"] ??
      recording.serverAt(address);
    const hasBegun = (episode: Episode) => episode.lines[0]!.at <= start.at + SAME_MOMENT;
    const isOpen = (episode: Episode | undefined) => episode && (episode.clearedAt ?? Infinity) >= start.at;
    const begun = countBefore(failed, hasBegun);
    const open = failed
      .slice(Math.max(begun - MAX_SIMULTANEOUS, 0), begun)
      .filter((episode) => isOpen(episode) && !episode.successor);
    const recent = open.filter((episode) => start.at - episode.lines[0]!.at < ELECTION_DELAY);
    const likely = recent.length ? recent : open.filter(({ hasStopped }) => hasStopped);
    const known = named === undefined ? undefined : lastBefore(byNode.get(named) ?? [], hasBegun);
    const isManual = ofType(own, "ordered").length > 0;
    let episode = isOpen(known)
      ? known
      : named === undefined && likely.length === 1 && !isManual
        ? likely[0]
        : undefined;
    if (episode) episode.isGuessed = named === undefined;
    else episodes.push((episode = { node: named, lines: [] }));
    for (const line of own) episode.lines.push(line);
    if (ofType(own, "promoted", "demoted", "seized").length) episode.successor = candidate;
  }
  const waves = findWaves(episodes);
  const inWaves = new Set(waves.flat());
  return [
    ...waves
      .map((wave) => inOrder(wave.flatMap((episode) => episode.lines)))
      .map((own) => ({ lines: own, explain: () => explainWave(own) })),
    ...episodes
      .filter((episode) => !inWaves.has(episode))
      .map((episode) => {
        const own = inOrder(episode.lines);
        return { lines: own, explain: () => explain({ ...episode, lines: own }, recording) };
      }),
  ];
}

/** Returns the groups of failures and votes that came at once, and of which the logs tell nothing else. */
function findWaves(episodes: readonly Episode[]): Episode[][] {
  const bare = episodes.filter(
    ({ lines }) => ofType(lines, "down", "back", "votes", "refused").length === lines.length,
  );
  const byFirst = new Map(bare.map((episode) => [inOrder(episode.lines)[0]!, episode]));
  const runs = splitAtGaps(inOrder([...byFirst.keys()]), SAME_WAVE);
  return runs
    .filter((firsts) => ofType(firsts, "down").length >= MIN_WAVE)
    .map((firsts) => firsts.map((line) => byFirst.get(line)!));
}

function explainWave(lines: readonly Line[]): Findings {
  const [downs, back, votes, refusals] = [
    ofType(lines, "down"),
    ofType(lines, "back"),
    ofType(lines, "votes"),
    ofType(lines, "refused"),
  ];
  const statements = [
    ...shown(downs, "manyMarked", subjects(downs)),
    ...shown(votes, "voted", writers(votes), subjects(votes)),
    ...shown(refusals, "refusedCandidates", writers(refusals), subjects(refusals)),
    ...shown(back, "reachableAgain", subjects(back)),
    ...inferred(downs, "commonCause"),
    ...unknown([...votes, ...refusals], "outcomeMissing"),
  ];
  return {
    headline: outcome(downs, "manyFailed", distinct(downs.map(({ values }) => values["subject"])).length),
    isResolved: false,
    statements,
    checks: ["checkOtherNodes", "checkOldServer"],
  };
}

function lastBefore<T>(items: readonly T[], isBefore: (item: T) => boolean): T | undefined {
  return items[countBefore(items, isBefore) - 1];
}

/** Returns an episode for each node that was marked as failed, and for each time that nodes stopped serving without that. */
function failures(lines: readonly Line[]): Episode[] {
  const episodes: Episode[] = [];
  const byNode = new Map<string, Episode>();
  /** By writer: its latest report of a failure, and the episode in which it stopped serving. */
  const lastReport = new Map<string, { episode: Episode; at: number }>();
  const stopped = new Map<string, Episode>();
  /** The latest stop without a failed node, and the servers that have not recovered from it. */
  let unexplained: { episode: Episode; servers: Set<string> } | undefined;
  const open = (node?: string) => episodes[episodes.push({ node, lines: [] }) - 1]!;
  const roles = new Map<string, string>();
  /** The nodes that started without a cluster and have not served yet. Valkey logs that they are in a minority. */
  const joining = new Set<string>();
  for (const line of lines) {
    const { type, server, at, role } = line;
    if (role === "M" || role === "S") roles.set(server, role);
    if (type === "created") joining.add(server);
    if (type === "serving" || type === "down") joining.delete(server);
    if (line.system !== "cluster" || (type === "minority" && joining.has(server))) continue;
    const subject = line.values["subject"] ?? "";
    let failure = byNode.get(subject);
    if (type === "down") {
      if (!failure || at - (failure.clearedAt ?? at) > SAME_MOMENT) byNode.set(subject, (failure = open(subject)));
      failure.lines.push(line);
      if (roles.get(subject) !== "S") lastReport.set(server, { episode: failure, at });
    } else if (type === "back" && failure) {
      failure.lines.push(line);
      failure.clearedAt ??= at;
    } else if (type === "stopped" || type === "minority") {
      const report = lastReport.get(server);
      const own = byNode.get(server);
      let episode =
        report && at - report.at <= SAME_MOMENT
          ? report.episode
          : own && own.clearedAt === undefined
            ? own
            : stopped.get(server);
      if (!episode) {
        if (!unexplained?.servers.size) unexplained = { episode: open(), servers: new Set() };
        unexplained.servers.add(server);
        episode = unexplained.episode;
      }
      episode.lines.push(line);
      episode.hasStopped = true;
      stopped.set(server, episode);
    } else if (type === "serving") {
      stopped.get(server)?.lines.push(line);
      stopped.delete(server);
      unexplained?.servers.delete(server);
    }
  }
  return episodes;
}

function elections(lines: readonly Line[]): Election[] {
  const all: Election[] = [];
  const latest = new Map<string, { election: Election; isOver: boolean }>();
  /** By master: the replica that last asked it for a manual failover. */
  const requesters = new Map<string, string>();
  for (const line of ofType(
    lines,
    "asks",
    "votes",
    "refused",
    "rejected",
    "promoted",
    "replaced",
    "unable",
    "tally",
    "demoted",
    "ordered",
    "orderedBy",
    "forced",
    "seized",
    "caughtUp",
    "aborted",
  )) {
    const { type, at } = line;
    if (type === "orderedBy") requesters.set(line.server, line.values["subject"]!);
    const isFromMaster = type === "aborted" && line.role === "M";
    const candidate = (isFromMaster ? requesters.get(line.server) : line.values["subject"]) ?? line.server;
    let state = latest.get(candidate);
    const since = at - (state?.election.lines.at(-1)?.at ?? -Infinity);
    // The old master follows whenever it returns. The paused master of a manual failover logs the timeout too.
    const isEcho =
      state &&
      (type === "demoted" ||
        type === "replaced" ||
        since < (line.values["subject"] || type === "aborted" ? ELECTION_DELAY : 0));
    if (!state || (!isEcho && (state.isOver || since > RETRY))) {
      latest.set(candidate, (state = { election: { candidate, lines: [] }, isOver: false }));
      all.push(state.election);
    }
    state.election.lines.push(line);
    state.isOver ||= type === "promoted" || type === "aborted";
  }
  return all;
}

function explain({ node, lines, successor, isGuessed }: Episode, recording: Recording): Findings {
  const of = (...types: Line["type"][]) => ofType(lines, ...types);
  const [downs, stops, back, asks, orders, forced] = [
    of("down"),
    of("stopped"),
    of("back"),
    of("asks"),
    of("ordered", "orderedBy"),
    of("forced", "seized"),
  ];
  const serving = of("serving");
  const masters = Math.max(
    distinct(of("votes").map(({ server }) => server)).filter((name) => name !== node).length + 1,
    3,
  );
  const byReason = (own: readonly Line[], key: MessageKey) =>
    [...groupBy(own, ({ values }) => values["reason"]!.replace(/\d+/g, "N"))].flatMap(([, same]) =>
      shown(same, key, list(same.map(({ server, values }) => values["voter"] ?? server)), same[0]!.values["reason"]!),
    );
  // Every election waits for its delay and for votes.
  const obstacles = of("unable").filter(
    ({ values }) => !(successor ? /^Waiting/ : /^Waiting the delay/).test(values["reason"]!),
  );
  const tally = successor ? undefined : of("tally").at(-1);
  const steps: Statement[] = [
    ...shown(orders, "manualRequested"),
    ...shown(forced, "forcedRequested", writers(forced)),
    ...shown(downs, "markedFailed", node ?? ""),
    ...shown(stops, "stoppedServing", writers(stops)),
    ...shown(of("minority"), "inMinority", writers(of("minority"))),
    ...shown(asks, "askedForVotes", writers(asks), asks.length),
    ...lastVotes(lines),
    ...byReason(of("refused", "rejected"), "refusedVote"),
    ...byReason(obstacles, "unableToFailOver"),
    ...shown([tally], "votesCounted", tally?.server ?? "", tally?.values["count"] ?? "", tally?.values["quorum"] ?? ""),
    ...shown(of("aborted"), "manualTimedOut"),
    ...shown(serving, "servingAgain", writers(serving)),
    ...elapsed(
      stops.find(({ server }) => server === serving[0]?.server),
      serving[0],
      "refusedCommands",
      serving[0]?.server ?? "",
    ),
    ...shown(
      back,
      back.every((line) => /: (?:replica|slave) is/.test(line.text)) ? "backAsReplica" : "reachableAgain",
      node ?? "",
    ),
  ];
  const cause = successor
    ? undefined
    : steps.find(
        ({ message, lines: [line] }) =>
          message === "unableToFailOver" && /^(?:Disconnected|received a claim)/.test(line.values["reason"]!),
      );
  const findings = (
    headline: Findings["headline"],
    statements: Statement[],
    checks: MessageKey[],
    isResolved: boolean,
    story?: "failover" | "planned" | "noReplica",
  ): Findings => ({
    headline,
    statements: [...steps, ...statements],
    checks,
    isResolved,
    cause,
    isSuspect: ({ server }) => downs.length > 0 && server === node,
    likeness: story && { system: "cluster", masters, story },
  });

  if (successor) {
    const won = of("promoted", "seized", "demoted");
    const isPlanned = orders.length > 0 && forced.length === 0;
    const caughtUp = isPlanned ? of("caughtUp") : [];
    const succession = [...orders, ...downs, ...won, ...of("replaced")];
    const headline = node
      ? outcome(succession, isPlanned ? "plannedFrom" : "tookOverFrom", successor, node)
      : outcome(succession, isPlanned ? "planned" : "tookOver", successor);
    return findings(
      headline,
      [
        ...shown(caughtUp, "caughtUp", successor),
        ...shown(won, "becameMaster", successor),
        ...elapsed(lines[0] === won[0] ? undefined : lines[0], of("promoted", "seized")[0], "untilPromotion"),
        ...inferred(isGuessed ? [downs[0], won[0]] : [], "matchedByTime", successor, node ?? ""),
        ...inferred(caughtUp, "plannedKeptWrites"),
        ...unknown(node ? [] : won, "oldMasterUnknown"),
        ...unknown(downs, "crashOrCut", node ?? ""),
        ...unknown(caughtUp.length ? [] : won, "writesUnknown", successor),
      ],
      caughtUp.length
        ? []
        : downs.length
          ? ["checkOldServer", "checkWrites"]
          : orders.length || forced.length
            ? ["checkWrites"]
            : ["checkTrigger", "checkWrites"],
      true,
      isPlanned ? "planned" : downs.length && !forced.length ? "failover" : undefined,
    );
  }

  const hasEnded =
    back.length > 0 ||
    (stops.length > 0 &&
      distinct(stops.map(({ server }) => server)).every((name) => serving.some(({ server }) => server === name)));
  const ending = unknown(hasEnded ? [] : lines.slice(-1), "laterUnknown");
  const emptied = back.filter((line) => line.text.includes("without slots"));
  const attempts = of(
    "asks",
    "votes",
    "refused",
    "rejected",
    "unable",
    "tally",
    "ordered",
    "orderedBy",
    "forced",
    "aborted",
  );
  if (attempts.length) {
    const candidate = attempts[0]!.values["subject"] ?? attempts[0]!.server;
    if (of("aborted").length)
      return findings(
        outcome(
          of("ordered", "orderedBy", "aborted"),
          attempts[0]!.type === "aborted" && attempts[0]!.role === "M" ? "manualTimedOut" : "manualFailed",
          candidate,
        ),
        [...shown(of("caughtUp"), "caughtUp", candidate), ...inferred(of("aborted"), "manualNeedsMaster")],
        ["checkManual"],
        false,
      );
    const hasOwnLog = attempts.some(({ server }) => server === candidate);
    if (!hasOwnLog && node && emptied.length && of("votes").length) {
      const evidence = [...downs, ...of("votes"), ...emptied];
      const winner = of("votes").at(-1)!.values["subject"]!;
      return findings(
        outcome(evidence, "backAfterVote", node, winner),
        [...inferred(evidence, "matchedByTime", winner, node), ...unknown(evidence, "writesUnknown", winner)],
        ["checkOldServer", "checkWrites"],
        true,
      );
    }
    if (!hasOwnLog)
      return findings(
        outcome(
          attempts,
          of("votes").length ? "gotVotes" : of("refused").length ? "wasRefused" : "notPromoted",
          candidate,
        ),
        unknown(attempts, "candidateLogMissing", candidate),
        ["checkOtherNodes"],
        hasEnded,
      );
    return findings(
      node && stops.length && !hasEnded
        ? outcome([...downs, ...stops, ...attempts], "stoppedAndNotPromoted", node, candidate)
        : outcome(attempts, "notPromoted", candidate),
      ending,
      cause?.lines[0].text.includes("Disconnected") ? ["checkValidity", "checkMasters"] : ["checkMasters"],
      false,
    );
  }
  if (!node) {
    const marks = ofType(recording.lines, "down", "back").filter(
      ({ system, at }) => system === "cluster" && at <= lines[0]!.at + SAME_MOMENT,
    );
    const marked = ofType([...new Map(marks.map((line) => [line.values["subject"], line])).values()], "down");
    const statements = [
      ...shown(marked, "stillMarked", subjects(marked)),
      ...inferred(of("minority").length ? [] : stops, "minorityOrUncovered"),
      ...ending,
    ];
    return {
      ...findings(
        outcome(of("stopped", "minority"), "clusterStopped", writers(lines)),
        statements,
        ["checkMasters"],
        hasEnded,
      ),
      cause: steps.find(({ message }) => message === "inMinority"),
    };
  }
  if (stops.length) {
    // Of several nodes that fail at once, any may be the one with slots.
    const isOnlyFailure = !ofType(recording.lines, "down").some(
      ({ values, at }) => values["subject"] !== node && at >= stops[0]!.at - SAME_MOMENT && at <= stops.at(-1)!.at,
    );
    const statements = [
      ...inferred(isOnlyFailure ? [downs[0], stops.find(({ server }) => server !== node)] : [], "wasMaster", node),
      ...unknown(downs, hasEnded ? "crashOrCut" : "noElectionLogged", node),
      ...ending,
    ];
    return findings(
      outcome(
        lines,
        emptied.length
          ? "backWithoutSlots"
          : back.length
            ? "downAndBack"
            : hasEnded
              ? "failedThenServing"
              : "masterNotReplaced",
        node,
      ),
      statements,
      ["checkOtherNodes", "checkOldServer"],
      hasEnded,
      hasEnded ? undefined : "noReplica",
    );
  }
  const last = recording.lines.findLast(
    ({ server, index, role }) => server === node && index < lines[0]!.index && (role === "M" || role === "S"),
  );
  const state = ofType(recording.lines, "stopped", "serving").findLast(
    ({ server, index }) => server === lines[0]!.server && index < lines[0]!.index,
  );
  const isReplica = last?.role === "S";
  const hadSlots = recording.lines.some(
    ({ values, text }) => values["subject"] === node && text.includes("nobody is serving its slots"),
  );
  const statements = isReplica
    ? inferred([last, ...downs], "wasReplica", node)
    : [
        ...inferred(hadSlots ? [] : downs, state?.type === "serving" ? "stayedOk" : "noStopLogged", node),
        ...unknown(downs, "crashOrCut", node),
      ];
  return findings(
    outcome(isReplica ? [last, ...downs] : downs, isReplica ? "replicaFailed" : "nodeFailed", node),
    statements,
    ["checkOldServer"],
    hasEnded,
  );
}
