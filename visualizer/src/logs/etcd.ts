/** Finds incidents in the logs of etcd members. Terms order the elections, because etcd 3.4 logs them in whole seconds. */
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
  ofType,
  outcome,
  shown,
  splitAtGaps,
  splitWhere,
  subjects,
  unknown,
  unreachedBy,
  withCause,
  writers,
} from "./incident.js";
import { type Line, type Recording, groupBy } from "./recording.js";
import { type StepDown, stepDowns } from "./stepdown.js";
import { duration } from "./time.js";
import { WARNINGS } from "./warnings.js";

/** A time in which one member knew no leader. */
interface Gap {
  readonly lines: Line[];
  /** The lowest term whose election can have ended it. */
  term: number;
  /** The line in which the member learned of a leader again. */
  end?: Line;
}

/** A term that had a leader. */
interface Reign {
  readonly term: number;
  readonly leader: string;
  readonly announcements: Line[];
  readonly gaps: Gap[];
  /** The votes for this term, and the order to hand over. */
  readonly others: Line[];
}

/** In milliseconds: clocks and whole seconds blur times by this much. */
const BLUR = 2_000;
/** A healthy election ends within this time. */
const ELECTION = 10_000;
/** A headline names a time without a leader of at least this length. */
const LONG_GAP = 5_000;
const SEPARATE = 120_000;
/** How many step-downs one incident explains. Each may read the whole log. */
const MAX_STEP_DOWNS = 9;

const termOf = (line: Line) => Number(line.values["term"]);

export function etcdIncidents(recording: Recording): Incident[] {
  const lines = recording.lines.filter(({ system }) => system === "etcd");
  const reigns = [...groupBy(ofType(lines, "promoted", "switched"), termOf)]
    .map(([term, announcements]): Reign => ({
      term,
      leader: announcements[0]!.values["subject"]!,
      announcements,
      gaps: [],
      others: [],
    }))
    .sort((a, b) => a.term - b.term);
  const byTerm = new Map(reigns.map((reign) => [reign.term, reign]));
  const unended: Gap[] = [];
  const interruptions: Gap[] = [];
  const byMember = [...groupBy(lines, ({ server }) => server).values()];
  for (const gap of byMember.flatMap((own) => gapsOf(own, byTerm))) {
    const reign = reigns[countBefore(reigns, ({ term }) => term < gap.term)];
    const electedAt = reign?.announcements[0]!.at ?? -Infinity;
    const isEndedByElection =
      reign &&
      electedAt >= gap.lines[0]!.at - BLUR &&
      (gap.end ? termOf(gap.end) >= reign.term : gap.lines.at(-1)!.at - electedAt < ELECTION);
    (isEndedByElection ? reign.gaps : gap.end ? interruptions : unended).push(gap);
  }
  for (const line of lines) {
    if (line.type === "votes") byTerm.get(termOf(line))?.others.push(line);
    if (line.type !== "ordered") continue;
    const next = byTerm.get(termOf(line) + 1);
    if (next && next.announcements[0]!.at - line.at < BLUR) next.others.push(line);
  }

  const forced = ofType(lines, "forced");
  const promotions = groupBy(ofType(lines, "promoted"), ({ server }) => server);
  const afterForce = forced.map((line) => {
    const own = promotions.get(line.server) ?? [];
    const next = own[countBefore(own, ({ index }) => index < line.index)];
    return next && next.at - line.at < SEPARATE ? next : undefined;
  });
  const isForced = new Set(afterForce);
  const incident = (own: readonly (Line | undefined)[], explain: () => Findings): Incident => ({
    lines: inOrder(own),
    explain,
  });
  const linesOf = ({ announcements, gaps, others }: Reign) => [
    ...announcements.slice(0, 1),
    ...others,
    ...gaps.flatMap((gap) => [...gap.lines, gap.end]),
  ];
  const unopposed = new Set(
    byMember.flatMap((own) =>
      own.filter((line, position) => line.type === "promoted" && own[position - 1]?.type === "ownVote"),
    ),
  );
  const changes = reigns.flatMap((reign, position) => {
    const previous = reigns[position - 1];
    const old = previous?.leader ?? oldLeaderOf(reign);
    // A new cluster's first election is no incident, nor is a member that merely learns who leads.
    const isSlow = reign.gaps.some((gap) => reign.announcements[0]!.at - gap.lines[0]!.at > ELECTION);
    const isRoutine = old === undefined && !isSlow && reign.gaps.every((gap) => gap.term <= 2);
    // A cluster of one member elects itself at every start.
    const isAlone = (old ?? reign.leader) === reign.leader && !isSlow && unopposed.has(reign.announcements[0]!);
    return isRoutine || isAlone || isForced.has(reign.announcements[0])
      ? []
      : incident(linesOf(reign), () => explainElection(reign, old, previous, lines));
  });
  const stuck = unended.filter(
    (gap) => !forced.some(({ server, index }) => server === gap.lines[0]!.server && index > gap.lines[0]!.index),
  );
  const starts = new Map(stuck.map((gap) => [gap.lines[0]!, gap]));
  const incidents = [
    ...changes,
    ...forced.map((line, position) =>
      incident([line, afterForce[position]], () => explainForced(line, afterForce[position])),
    ),
    ...interruptions.map((gap) => incident([...gap.lines, gap.end], () => explainInterruption(gap))),
    ...splitAtGaps(inOrder([...starts.keys()]), SEPARATE).map((firsts) => {
      const gaps = firsts.map((line) => starts.get(line)!);
      return incident(
        gaps.flatMap((gap) => gap.lines),
        () => explainNoLeader(gaps, lines),
      );
    }),
    ...alarms(lines).map((own) => incident(own, () => explainAlarm(own))),
    ...splitAtGaps(ofType(lines, "certificate"), SEPARATE).map((own) => incident(own, () => explainCertificates(own))),
  ];
  return withStepDowns(
    incidents,
    byMember.flatMap((own) => stepDowns(own, (term) => byTerm.has(term))),
    reigns,
  );
}

/** Makes each step-down the cause of the incident that has its lines, and of the next election. Without either, it is an incident itself. */
function withStepDowns(
  incidents: readonly Incident[],
  steps: readonly StepDown[],
  reigns: readonly Reign[],
): Incident[] {
  const owners = new Map<Line | undefined, Incident>(
    incidents.flatMap((incident) => incident.lines.map((line) => [line, incident] as const)),
  );
  const pairs = steps.flatMap((step) => {
    const { lines, term } = step;
    const { server } = lines[0]!;
    const election = term ? reigns[countBefore(reigns, (reign) => reign.term <= term)]?.announcements[0] : undefined;
    const found = new Set([...lines, election].flatMap((line) => owners.get(line) ?? []));
    if (found.size === 0)
      found.add({
        lines,
        explain: () => ({
          headline: outcome([...lines, step.proof], "leaderLeft", server),
          isResolved: false,
          statements: unknown(lines, "laterUnknown"),
          checks: [],
          isSuspect: (line) => line.server === server,
        }),
      });
    return [...found].map((incident) => ({ incident, step }));
  });
  const byIncident = groupBy(pairs, ({ incident }) => incident);
  return [...new Set([...incidents, ...byIncident.keys()])].map((incident) => ({
    lines: incident.lines,
    explain: () =>
      (byIncident.get(incident) ?? [])
        .slice(0, MAX_STEP_DOWNS)
        .reduceRight((findings, { step }) => withCause(findings, step.explain()), incident.explain()),
  }));
}

function gapsOf(lines: readonly Line[], byTerm: ReadonlyMap<number, Reign>): Gap[] {
  const gaps: Gap[] = [];
  let gap: Gap | undefined;
  let term = 0;
  for (const line of lines) {
    const { type } = line;
    if (type === "promoted" || type === "switched") {
      if (gap) gap.end = line;
      [gap, term] = [undefined, termOf(line)];
    } else if (
      type === "timedOut" ||
      type === "preVotes" ||
      type === "asks" ||
      type === "requests" ||
      type === "down" ||
      type === "steppedDown"
    ) {
      // A member that loses its leader is in that leader's term still, or already in the next.
      const isNewTerm =
        type === "asks" ||
        (type === "requests" && line.values["message"] !== "MsgPreVote") ||
        (type === "down" &&
          ((term > 0 && termOf(line) > term) || byTerm.get(termOf(line))?.leader !== line.values["subject"]));
      if (!gap)
        gaps.push((gap = { lines: [], term: type === "steppedDown" ? term + 1 : termOf(line) + (isNewTerm ? 0 : 1) }));
      gap.lines.push(line);
    } else if (type === "refused" || type === "rejected") gap?.lines.push(line);
    else if (type === "higherTerm") term = termOf(line);
  }
  return gaps;
}

function oldLeaderOf({ announcements, gaps, others }: Reign): string | undefined {
  const lost = ofType(
    gaps.flatMap((gap) => gap.lines),
    "down",
  )[0]?.values["subject"];
  return [...announcements, ...others].find(({ values }) => values["master"])?.values["master"] ?? lost;
}

/** Returns the number of voters that a member knew of at a line, with the evidence. */
function votersAt({ server, index }: Line, all: readonly Line[]): { count: number; lines: Line[] } | undefined {
  const own = all.filter((line) => line.server === server && line.index <= index);
  // A candidate asks every other voter.
  const start = own.findLastIndex(
    ({ type }, at) =>
      (type === "asks" || type === "preVotes") && own.slice(at, at + 4).some((line) => line.type === "requests"),
  );
  const requests = start < 0 ? [] : ofType(own.slice(start), "requests");
  const config = ofType(own, "voters").at(-1);
  const asked = distinct(requests.map(({ values }) => values["subject"])).length + 1;
  const listed = (config?.values["voters"] ?? config?.values["peers"])?.split(/[ ,]/).length ?? 0;
  return config && listed >= asked
    ? { count: listed, lines: [config] }
    : requests.length
      ? { count: asked, lines: requests }
      : undefined;
}

function describeElections(lines: readonly Line[]): Statement[] {
  const [downs, attempts, refusals] = [ofType(lines, "down"), ofType(lines, "timedOut"), ofType(lines, "refused")];
  const splits = [...groupBy(ofType(lines, "asks"), termOf).values()].filter((own) => own.length > 1).flat();
  const lost = downs.filter(({ server, values }) => values["subject"] !== server);
  return [
    ...shown(lost, "lostLeader", writers(lost), subjects(lost)),
    ...shown(attempts, "startedElections", writers(attempts), attempts.length),
    ...shown(splits, "splitVote", writers(splits)),
    ...shown(refusals, "refusedVotes", writers(refusals)),
  ];
}

function explainElection(
  reign: Reign,
  old: string | undefined,
  previous: Reign | undefined,
  all: readonly Line[],
): Findings {
  const { leader, gaps, others, announcements, term } = reign;
  const first = announcements[0]!;
  const lines = inOrder([...gaps.flatMap((gap) => gap.lines), ...others]);
  const orders = ofType(others, "ordered");
  const lastReached = all.findLast(
    ({ type, values, index }) => type === "reached" && values["subject"] === old && index < first.index,
  );
  const since = Math.max(previous?.announcements[0]!.index ?? -1, lastReached?.index ?? -1);
  const unreached = all.filter(
    ({ type, values, index, at }) =>
      type === "unreached" &&
      values["subject"] === old &&
      index > since &&
      at <= first.at + (first.stamp?.isWholeSeconds ? 1_000 : 0) &&
      first.at - at < SEPARATE,
  );
  const isDamaged = all.some(
    ({ type, warning, values }) =>
      type === "forced" ||
      warning === WARNINGS.corrupt ||
      warning === WARNINGS.lostLog ||
      values["reason"] === "CORRUPT",
  );
  const isChange = old !== undefined && old !== leader;
  const voters = votersAt(first, all)?.count;
  const removals = all.filter(
    ({ type, values, index, at }) =>
      type === "removed" && values["subject"] === old && index < first.index && first.at - at < SEPARATE,
  );
  const isOrdered = orders.length + removals.length > 0;
  const start = gaps.find((gap) => gap.lines[0]!.server === leader && first.at - gap.lines[0]!.at >= LONG_GAP)
    ?.lines[0];
  const wait = start && duration(start, first);
  const missing = wait
    ? unreachedBy(
        leader,
        all.filter(({ at }) => at <= start.at + BLUR),
      ).filter((line) => !unreached.includes(line))
    : [];
  const succession = [previous?.announcements[0] ?? ofType(lines, "down")[0], ...announcements];
  const change = isChange
    ? outcome(
        [...succession, ...removals, ...orders],
        removals.length ? "tookOverFromRemoved" : orders.length ? "plannedFrom" : "tookOverFrom",
        leader,
        old,
      )
    : outcome(succession, old ? "reelected" : "becameLeader", leader);
  return {
    headline: wait
      ? outcome([start, ...succession], isChange ? "tookOverLate" : "electedLate", leader, wait, old ?? "")
      : change,
    isResolved: true,
    isSuspect: ({ server, warning }) => server === old && (!isOrdered || warning?.effect === "stops"),
    statements: [
      ...shown(orders, "transferred", leader),
      ...shown(removals, WARNINGS.removed.fact, writers(removals), old ?? ""),
      ...shown(unreached, "cannotReach", writers(unreached), old ?? ""),
      ...shown(missing, "cannotReach", leader, subjects(missing)),
      ...(orders.length ? [] : describeElections(lines)),
      ...lastVotes(lines),
      ...shown(announcements.slice(0, 9), "electedInTerm", leader, term),
      ...elapsed(orders.length ? undefined : unreached[0], first, "sinceUnreached", old ?? ""),
      // A voter follows the old leader until the new one asks, so a short gap says nothing about the outage.
      ...gaps
        .filter(({ lines, end }) => end && end.at - lines[0]!.at >= BLUR)
        .slice(0, 9)
        .flatMap((gap) => elapsed(gap.lines[0], gap.end, "leaderless", gap.lines[0]!.server)),
      ...inferred(isDamaged ? [] : [first], "electionKeepsWrites"),
      ...unknown(isOrdered || !isChange ? [] : [first], "crashOrCut", old ?? ""),
      ...unknown(orders.length ? [] : [first], "clientsUnknown"),
    ],
    checks: isOrdered
      ? []
      : missing.length
        ? ["checkPeers", "checkEtcdDisk"]
        : [isChange ? "checkOldServer" : "checkTrigger", "checkEtcdDisk"],
    likeness:
      isChange && !wait && !removals.length && voters !== undefined && (orders.length || unreached.length)
        ? { system: "etcd", voters, story: orders.length ? "planned" : "failover" }
        : undefined,
  };
}

function explainInterruption({ lines, end }: Gap): Findings {
  const { server } = lines[0]!;
  const statements = [
    ...describeElections(lines),
    ...elapsed(lines[0], end, "leaderless", server),
    ...shown([end], "followsAgain", server, end!.values["subject"]!),
    ...inferred([end], "noNewElection", server),
  ];
  return {
    headline: outcome([lines[0], end], "memberCutOff", server),
    isResolved: true,
    isSuspect: (line) => line.server === server,
    statements,
    checks: ["checkPeers", "checkEtcdDisk"],
  };
}

function explainNoLeader(gaps: readonly Gap[], all: readonly Line[]): Findings {
  const lines = inOrder(gaps.flatMap((gap) => gap.lines));
  const last = lines.at(-1)!;
  const grants = ofType(all, "granted").filter(({ server, index }) => server === last.server && index > last.index);
  if (
    grants[0] &&
    2 * (distinct(grants.map(({ values }) => values["subject"])).length + 1) > (votersAt(last, all)?.count ?? Infinity)
  ) {
    const statements = [
      ...describeElections(lines),
      ...elapsed(
        lines.find(({ server }) => server === last.server),
        grants.at(-1),
        "leaderless",
        last.server,
      ),
      ...unknown(grants, "laterUnknown"),
    ];
    return {
      headline: outcome([last, ...grants], "gotMajority", last.server, termOf(grants[0])),
      isResolved: true,
      statements,
      checks: ["checkOldServer", "checkEtcdDisk"],
    };
  }
  const { server } = last;
  const members = writers(lines);
  const voters = votersAt(last, all);
  const unreached = unreachedBy(server, all);
  const lacksMajority = voters !== undefined && unreached.length * 2 >= voters.count;
  const certificates = ofType(all, "certificate").filter(({ at }) => at >= lines[0]!.at - SEPARATE);
  const blocked = inferred(certificates, "certificatesBlockVotes");
  const absent = new Set(unreached.map(({ values }) => values["subject"]));
  const leaderless = new Set(lines.map((line) => line.server));
  const active = all.filter((line) => !leaderless.has(line.server) && line.at > lines[0]!.at + ELECTION);
  const rejections = ofType(lines, "rejected").filter((line) => line.server === server);
  const attempts = ofType(lines, "timedOut").length;
  return {
    headline: outcome(
      lacksMajority ? [last, ...unreached, ...voters.lines] : lines,
      lacksMajority ? "noLeaderNoMajority" : attempts > gaps.length ? "noLeaderAfterElections" : "noLeaderAtEnd",
      lacksMajority ? server : members,
      attempts,
    ),
    isResolved: false,
    cause: blocked[0],
    // A member's own slowness does not explain why its peers are unreachable or rejected.
    isSuspect: (line) =>
      absent.has(line.server) ||
      (leaderless.has(line.server) && !((lacksMajority || blocked.length > 0) && line.warning?.effect === "stalls")),
    statements: [
      ...shown(unreached, "cannotReach", server, subjects(unreached)),
      ...describeElections(lines),
      ...shown(rejections, "refusedCandidates", subjects(rejections), server),
      ...elapsed(last.at - lines[0]!.at < BLUR ? undefined : lines[0], last, "leaderlessToEnd"),
      ...(lacksMajority
        ? inferred(
            [...unreached, ...voters.lines],
            "noMajority",
            unreached.length,
            voters.count,
            (voters.count >> 1) + 1,
          )
        : []),
      ...blocked,
      ...inferred([last], "noWritesWithoutLeader", members),
      ...inferred(active, "othersKeepLeader", writers(active)),
      ...unknown(
        active.length || rejections.length || leaderless.size * 2 > (voters?.count ?? Infinity) ? [] : [last],
        "otherSide",
      ),
      ...unknown([last], "laterUnknown"),
    ],
    checks: certificates.length
      ? ["checkCertificates"]
      : ["checkPeers", rejections.length && !lacksMajority ? "checkVoters" : "checkQuorum"],
    likeness:
      lacksMajority && active.length === 0
        ? { system: "etcd", voters: voters.count, story: "noMajority", dead: unreached.length }
        : undefined,
  };
}

function explainForced(line: Line, promotion: Line | undefined): Findings {
  const { server, values } = line;
  const statements = [
    ...shown([line], values["count"] ? "forcedAtIndex" : "forcedRestart", server, values["count"] ?? ""),
    ...shown([promotion], "electedInTerm", server, promotion?.values["term"] ?? ""),
    ...inferred([line], "forcedLosesWrites", server),
    ...unknown([line], "forcedUnknown"),
  ];
  return {
    headline: outcome([line], "forcedNewCluster", server),
    isResolved: false,
    statements,
    checks: ["checkForced"],
  };
}

/** Returns the lines of each alarm, up to those that clear it. */
function alarms(lines: readonly Line[]): Line[][] {
  const runs = splitWhere(
    ofType(lines, "alarm", "alarmCleared"),
    ({ type }, previous) => type === "alarm" && previous.type === "alarmCleared",
  );
  return runs.filter(([first]) => first!.type === "alarm");
}

function explainAlarm(lines: readonly Line[]): Findings {
  const [raised, cleared] = [ofType(lines, "alarm"), ofType(lines, "alarmCleared")];
  const isCorrupt = raised.some(({ values }) => values["reason"] === "CORRUPT");
  const statements = [
    ...shown(raised, isCorrupt ? "corruptLogged" : "quotaLogged", writers(raised)),
    ...elapsed(raised[0], cleared[0], "alarmCleared"),
    ...inferred(raised, isCorrupt ? "corruptRefuses" : "quotaRefuses"),
    ...unknown(cleared.length ? [] : lines.slice(-1), "laterUnknown"),
  ];
  return {
    headline: outcome(raised, isCorrupt ? "corruptAlarm" : "noSpaceAlarm"),
    isResolved: cleared.length > 0,
    statements,
    checks: [isCorrupt ? "checkCorrupt" : "checkQuota"],
  };
}

function explainCertificates(lines: readonly Line[]): Findings {
  const byReason = [...groupBy(lines, ({ values }) => values["reason"]!.replace(/\d+/g, "")).values()].slice(0, 5);
  const ofPeers = lines.filter((line) => /peer|prober|on stream/.test(line.text));
  const statements = [
    ...byReason.flatMap((own) => shown(own, "tlsError", writers(own), own[0]!.values["reason"]!)),
    ...inferred(ofPeers, "peersCannotTalk"),
    ...unknown(ofPeers.length ? [] : lines, "whoConnected"),
  ];
  return { headline: outcome(lines, "badCertificates"), isResolved: false, statements, checks: ["checkCertificates"] };
}
