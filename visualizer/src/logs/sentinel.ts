/** Finds incidents in the logs of sentinels. Each concerns one address of one master. */
import {
  type Findings,
  type Incident,
  type Statement,
  distinct,
  elapsed,
  inOrder,
  inferred,
  lastVotes,
  list,
  ofType,
  outcome,
  shown,
  subjects,
  unknown,
  unreachedBy,
  writers,
} from "./incident.js";
import type { MessageKey } from "./messages.js";
import { type Line, type Recording, groupBy } from "./recording.js";
import { WARNINGS } from "./warnings.js";

interface Episode {
  readonly group: string;
  readonly master: string | undefined;
  readonly lines: Line[];
  /** The sentinels that consider the master down, and those that have switched to its successor. */
  readonly suspicious: Set<string>;
  readonly switched: Set<string>;
  /** The sentinels whose failover is in progress. It goes on even if the master answers again. */
  readonly active: Set<string>;
  hasAnswered: boolean;
  isOver: boolean;
}

/** After this many milliseconds, a sentinel's line no longer belongs to a finished failover. */
const LATE = 600_000;
const STEPS = new Set(["down", "back", "agreed", "asks", "elected", "selected", "promoted", "switched", "aborted"]);

export function sentinelIncidents(recording: Recording): Incident[] {
  const lines = recording.lines.filter(({ system }) => system === "sentinel");
  const dataLines = recording.lines.filter(({ role }) => role === "M" || role === "S");
  const episodes: Episode[] = [];
  const byMaster = new Map<string, Episode>();
  const bySentinel = new Map<string, Episode>();
  /** By group: the latest `+switch-master`. A sentinel that was away repeats it whenever it returns. */
  const lastSwitch = new Map<string, string>();
  /** Each sentinel's orders and votes, which name no address, until a line does. */
  const pending = new Map<string, Line[]>();
  const open = (group: string, master: string | undefined) => {
    const episode: Episode = {
      group,
      master,
      lines: [],
      suspicious: new Set(),
      switched: new Set(),
      active: new Set(),
      hasAnswered: false,
      isOver: false,
    };
    episodes.push(episode);
    byMaster.set(`${group} ${master}`, episode);
    return episode;
  };

  for (const line of lines) {
    const { type, server, values, at } = line;
    const { group = "", master, subject } = values;
    if (type === "votes" || type === "heardVote" || type === "ordered") {
      const own = bySentinel.get(server);
      if (type !== "ordered" && own && !own.isOver && !own.switched.has(server)) own.lines.push(line);
      else pending.set(server, [...(pending.get(server) ?? []).slice(-8), line]);
    } else if (type === "demoted") {
      const replaced = byMaster.get(`${group} ${subject}`);
      if (replaced?.switched.size) replaced.lines.push(line);
    } else if (STEPS.has(type)) {
      // A line that is cut off may lack its master.
      const last = master ? byMaster.get(`${group} ${master}`) : bySentinel.get(server);
      const isCurrent =
        last &&
        !last.isOver &&
        !last.switched.has(server) &&
        (last.switched.size === 0 || at - last.lines.at(-1)!.at < LATE);
      const episode =
        last && (isCurrent || (!last.isOver && lastSwitch.get(group) === line.text)) ? last : open(group, master);
      if (type === "switched") lastSwitch.set(group, line.text);
      episode.lines.push(...(pending.get(server) ?? []).filter((other) => at - other.at < 60_000), line);
      pending.delete(server);
      bySentinel.set(server, episode);
      if (type === "down" || type === "agreed") episode.suspicious.add(server);
      if (type === "back") episode.suspicious.delete(server);
      episode.hasAnswered ||= type === "back";
      if (type === "switched") episode.switched.add(server);
      if (type === "asks") episode.active.add(server);
      if (type === "aborted") episode.active.delete(server);
      const mayEnd =
        type === "back" || (type === "aborted" && (episode.hasAnswered || episode.lines[0]!.type === "ordered"));
      episode.isOver = mayEnd && episode.suspicious.size + episode.active.size + episode.switched.size === 0;
    }
  }
  const unplaced = [...pending.values()].flat().filter(({ type }) => type !== "heardVote");
  return [
    ...episodes.map((episode): Incident => {
      episode.lines.sort((a, b) => a.index - b.index);
      return {
        lines: episode.lines,
        group: episode.group,
        explain: () => explain(episode, lines, dataLines, recording),
      };
    }),
    ...isolations(lines, episodes, recording),
    // An excerpt may hold votes and nothing else.
    ...(episodes.length === 0 && unplaced.length ? [{ lines: unplaced, explain: () => explainVotes(unplaced) }] : []),
  ];
}

/** Returns an incident for each sentinel that ends without a majority, unless an episode reports that or the sentinel was shut down too. */
function isolations(lines: readonly Line[], episodes: readonly Episode[], recording: Recording): Incident[] {
  const latest = new Map(episodes.map((episode) => [episode.group, episode]));
  const lastLines = new Map<string, Line>();
  for (const line of recording.lines) lastLines.set(line.server, line);
  return [
    ...groupBy(
      ofType(lines, "reached", "unreached", "forgotten"),
      ({ server, values }) => `${server} ${values["group"]}`,
    ).values(),
  ].flatMap((own) => {
    const {
      server,
      values: { group },
    } = own[0]!;
    const known = own.slice(own.findLastIndex(({ type }) => type === "forgotten") + 1);
    // A sentinel that returns with a new id replaces the one at its address.
    const peers = [...new Map(known.map((line) => [line.values["address"], line])).values()];
    const unreached = inOrder(ofType(peers, "unreached"));
    const isCountKnown = known.some((line) => line.text.startsWith("+sentinel"));
    if (
      unreached.length * 2 <= peers.length ||
      (unreached.length === 1 && !isCountKnown) ||
      lastLines.get(server)!.warning === WARNINGS.shutDown
    )
      return [];
    const episode = latest.get(group ?? "");
    if (
      episode &&
      (episode.lines.at(-1)!.index > unreached.at(-1)!.index || !(episode.isOver || episode.switched.size))
    )
      return [];
    const statements = [
      ...shown(unreached, "cannotReach", server, subjects(unreached)),
      ...inferred(peers, "cannotLeadFailover", server),
      ...unknown(unreached, "otherSide"),
    ];
    const findings: Findings = {
      headline: outcome(peers, "sentinelIsolated", server, unreached.length, peers.length + 1),
      isResolved: false,
      statements,
      checks: ["checkSentinelPort", "checkSentinels"],
    };
    return { lines: unreached, group, explain: () => findings };
  });
}

/** Returns the server that wrote the log of an episode's master. Many hosts use one port, so it must also have logged as a master. */
function masterLogOf(
  { group, master, lines }: Episode,
  dataLines: readonly Line[],
  recording: Recording,
): string | undefined {
  const roles = new Map(
    dataLines.filter(({ index }) => index < lines[0]!.index).map(({ server, role }) => [server, role]),
  );
  const masters = [...roles.keys()].filter((server) => roles.get(server) === "M");
  const isOnlyMaster =
    masters.length === 1 && recording.lines.every(({ values }) => (values["group"] ?? group) === group);
  return isOnlyMaster ? masters[0] : masters.find((server) => server === recording.serverAt(master));
}

function explainVotes(lines: readonly Line[]): Findings {
  const statements = [
    ...shown(ofType(lines, "ordered"), "ordered", writers(lines)),
    ...lastVotes(lines),
    ...unknown(lines, "outcomeMissing"),
  ];
  return { headline: outcome(lines, "failoverBegan"), isResolved: false, statements, checks: ["checkOtherSentinels"] };
}

/** What the logs tell about a master's deployment at the end of an episode. */
function contextOf({ group, lines }: Episode, all: readonly Line[]) {
  const end = ofType(lines, "switched", "back").length ? lines.at(-1)!.index : Infinity;
  const own = all.filter(({ values, index }) => values["group"] === group && index <= end);
  const witness = (ofType(lines, "asks", "aborted", "down").at(-1) ?? lines[0]!).server;
  const known = own.slice(own.findLastIndex(({ type, server }) => type === "forgotten" && server === witness) + 1);
  const peers = distinct(
    [...ofType(known, "reached", "unreached"), ...ofType(lines, "heardVote")].map(({ server, values }) =>
      server === witness ? (values["voter"] ?? values["subject"]) : undefined,
    ),
  );
  const watchers = distinct(own.map(({ server }) => server));
  return {
    own,
    witness,
    watchers,
    unreached: unreachedBy(witness, known),
    sentinels: Math.max(peers.length + 1, watchers.length),
    // Sentinels log `+sentinel` only when they first meet, so a later excerpt names only the peers that fail.
    isCountKnown: known.some((line) => line.server === witness && line.text.startsWith("+sentinel")),
    quorum: Number(own.findLast(({ values }) => values["quorum"])?.values["quorum"]) || undefined,
    replicas: distinct(ofType(own, "replicaUp", "replicaDown", "selected").map(({ values }) => values["subject"])),
  };
}

const ABORTS: Readonly<Record<string, MessageKey>> = {
  "not-elected": "abortNotElected",
  "no-good-slave": "abortNoReplica",
  "slave-timeout": "abortPromotion",
};

function explain(episode: Episode, all: readonly Line[], dataLines: readonly Line[], recording: Recording): Findings {
  const { lines, master = "?" } = episode;
  const context = contextOf(episode, all);
  const masterLog = masterLogOf(episode, dataLines, recording);
  const { sentinels, quorum, unreached, witness } = context;
  const of = (...types: Line["type"][]) => ofType(lines, ...types);
  const [downs, agreed, aborts, ordered, promotions, selected] = [
    of("down"),
    of("agreed"),
    of("aborted"),
    of("ordered"),
    of("promoted", "switched"),
    of("selected"),
  ];
  // The rivals of the sentinel that leads a failover abort too, because they were not elected.
  const failures = aborts.filter(({ values }) => values["reason"] !== "not-elected");
  const replicas = subjects(selected);
  const size = { system: "sentinel", sentinels, quorum, servers: new Set([master, ...context.replicas]).size } as const;
  const steps: Statement[] = [
    ...shown(ordered, "ordered", writers(ordered)),
    ...shown(downs, "consideredDown", writers(downs), master),
    ...shown(agreed, "quorumAgreed", master),
    ...lastVotes(lines),
    ...shown(of("elected"), "ledFailover", writers(of("elected"))),
    ...shown(selected, "selected", replicas),
    ...[...groupBy(aborts, ({ values }) => values["reason"]!)].flatMap(([reason, own]) =>
      shown(own, Object.hasOwn(ABORTS, reason) ? ABORTS[reason]! : "abortOther", own.length, reason),
    ),
    ...(downs.length || ordered.length ? [] : unknown(lines.slice(0, 1), "beginsLate")),
  ];
  const findings = (
    headline: Findings["headline"],
    statements: Statement[],
    checks: MessageKey[],
    likeness?: Findings["likeness"],
    isResolved = false,
  ): Findings => ({
    headline,
    statements: [...steps, ...statements],
    checks,
    likeness,
    isResolved,
    isSuspect: ({ server }) => downs.length > 0 && server === masterLog,
  });

  if (promotions.length) {
    const next = promotions.at(-1)!.values["subject"]!;
    const successors = distinct(promotions.map(({ values }) => values["subject"]));
    const lost = recording.lines.findLast(
      (line) =>
        line.type === "lostMaster" &&
        line.index < lines[0]!.index &&
        lines[0]!.at - line.at < 120_000 &&
        line.server === recording.serverAt(next),
    );
    const demoted = of("demoted");
    const copy = dataLines.find(
      ({ type, server, index }) =>
        (type === "synced" || type === "resumed") && server === masterLog && index > promotions[0]!.index,
    );
    const first = lines[0]!;
    const absent = unreachedBy(
      first.server,
      context.own.filter(({ index }) => index < first.index),
    );
    const isPlanned = ordered.length > 0 && agreed.length === 0;
    return findings(
      outcome([...ordered, ...promotions], isPlanned ? "plannedFrom" : "tookOverFrom", next, master),
      [
        ...shown(absent, "sentinelsAbsent", first.server, subjects(absent)),
        ...shown(promotions, "becameMaster", list(successors)),
        ...elapsed(lines[0] === promotions[0] ? undefined : lines[0], promotions[0], "untilPromotion"),
        ...(isPlanned ? [] : elapsed(lost, promotions[0], "sinceLinkLoss")),
        ...shown(demoted, "convertedOldMaster", master),
        ...inferred(copy?.type === "synced" ? [demoted[0], copy] : [], "discardedWrites", master),
        ...unknown(copy ? [] : demoted, "copyUnknown", master),
        ...inferred(successors.length > 1 ? promotions : [], "severalPromoted"),
        ...unknown(downs, "crashOrCut", master),
        ...unknown(promotions, isPlanned ? "plannedWritesUnknown" : "writesUnknown", next),
      ],
      isPlanned ? ["checkWrites"] : [downs.length || agreed.length ? "checkOldServer" : "checkTrigger", "checkWrites"],
      failures.length || absent.length * 2 >= sentinels
        ? undefined
        : { ...size, story: isPlanned ? "planned" : "failover" },
      true,
    );
  }

  // A sentinel logs this only if the master's address changes.
  const updates = ofType(episode.isOver ? [] : context.own, "updated").filter(
    ({ values, index }) => values["master"] === master && index > lines[0]!.index,
  );
  if (updates.length)
    return findings(
      outcome(updates, "replacedByUnknown", master),
      unknown(downs, "crashOrCut", master),
      ["checkOldServer", "checkWrites"],
      undefined,
      true,
    );

  const back = of("back");
  const isBack = episode.isOver && back.length > 0;
  const ending = isBack
    ? [...shown(back, "reachableAgain", master), ...elapsed(downs[0], back.at(-1), "untilRecovery")]
    : unknown(lines.slice(-1), "laterUnknown");
  const reason = (failures.at(-1) ?? aborts.at(-1))?.values["reason"];
  if (reason === "no-good-slave") {
    const dead = ofType(context.own, "replicaDown");
    return findings(
      outcome(aborts, "noFitReplica", master),
      [...shown(dead, "replicasDown", subjects(dead)), ...unknown(aborts, "whyUnfit"), ...ending],
      ["checkReplicas"],
      isBack || ordered.length ? undefined : { ...size, story: "noReplica" },
    );
  }
  if (reason === "slave-timeout")
    return findings(
      outcome([...selected, ...aborts], replicas ? "promotionFailed" : "failoverAborted", master, replicas),
      [...inferred(aborts, "promotionRefused"), ...ending],
      ["checkPromotion"],
    );

  const cut = shown(unreached, "cannotReach", witness, subjects(unreached));
  if (!isBack && unreached.length * 2 >= sentinels && (context.isCountKnown || reason)) {
    const statements = [
      ...cut,
      ...inferred(unreached, "noMajority", unreached.length, sentinels, (sentinels >> 1) + 1),
      ...unknown(unreached, "otherSide"),
      ...ending,
    ];
    return findings(
      outcome([...downs, ...agreed, ...aborts, ...unreached], "sentinelsLackMajority", master),
      statements,
      ["checkSentinels"],
      { ...size, story: "noMajority", dead: unreached.length },
    );
  }
  if (reason)
    return findings(
      outcome(aborts, reason === "not-elected" ? "noSentinelElected" : "failoverAborted", master),
      [...cut, ...inferred(reason === "not-elected" ? aborts : [], "tooFewVotes"), ...ending],
      ["checkSentinels", "checkTimeout"],
    );
  if (isBack)
    return findings(
      outcome([...downs, ...back], "downAndBack", master),
      [...ending, ...unknown(downs, "clientsUnknown")],
      ["checkOldServer", "checkLatency"],
      undefined,
      true,
    );
  if (of("agreed", "asks", "votes", "elected", "selected", "ordered").length)
    return findings(
      outcome(lines, "failoverUnfinished", master),
      [...cut, ...unknown(lines.slice(-1), "outcomeMissing")],
      cut.length ? ["checkSentinelPort", "checkSentinels", "checkOtherSentinels"] : ["checkOtherSentinels"],
    );

  const suspicious = distinct(downs.map(({ server }) => server));
  const silent = context.watchers.filter((name) => !suspicious.includes(name));
  const theirs = silent.map((name) => context.own.findLast(({ server }) => server === name));
  const isAlone = suspicious.length === 1 && silent.length > 0;
  return findings(
    outcome([...downs, ...theirs], isAlone ? "onlyOneSentinel" : "belowQuorum", master, list(suspicious)),
    [
      ...cut,
      ...inferred(silent.length ? [...downs, ...theirs] : [], "othersSilent", list(silent), list(suspicious)),
      ...unknown(downs, "reallyDown", master),
    ],
    ["checkSentinelAuth", "checkOtherSentinels"],
  );
}
