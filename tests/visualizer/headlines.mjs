// Checks the Lab's English headline against the engine's answers.

/** Returns what is wrong with a headline, or nothing. It runs in the page, so it uses nothing outside itself. */
export function checkHeadline(headline, run) {
  const ask = (question) => run.ask(question);
  const list = (question) =>
    ask(question)
      .split(" ")
      .filter((word) => word !== "none");
  const machines = run.view.machines.map(({ node }) => String(node));
  const running = machines.filter((node) => ask(`up ${node}`) === "yes");
  const isCut = (a, b) => run.view.cuts.some(({ from, to }) => (from === a && to === b) || (from === b && to === a));
  /** The voters that a node knows: one group, or the new and the old one. */
  const groups = (node) =>
    [
      ...ask(`members ${node}`)
        .replace(/learners.*/, "")
        .matchAll(/\(([\d ]+)\)/g),
    ].map(([, ids]) => ids.split(" "));
  const inContact = (node, group) =>
    group.filter(
      (peer) =>
        running.includes(peer) &&
        ask(`paused ${peer}`) === "no" &&
        !run.view.machines[peer - 1].fenced &&
        !isCut(node, peer),
    ).length;
  const following = (node, group) =>
    inContact(
      node,
      group.filter((peer) => +ask(`term ${peer}`) <= +ask(`term ${node}`)),
    );
  const isMajority = (count, group) => 2 * count > group.length;
  const isLeastMajority = (count, group) => isMajority(count, group) && !isMajority(count - 1, group);
  const votes = (node) =>
    new Set([
      ask(`vote ${node}`),
      ...list(`votes ${node}`)
        .filter((vote) => vote.endsWith("+"))
        .map((vote) => vote.slice(0, -1)),
    ]).size;
  const hasRole = (role) => running.filter((node) => ask(`role ${node}`) === role);
  const holders = () =>
    run.view.clients.map(({ client }) => `c${client}`).filter((client) => /^[1-9]/.test(ask(`holds ${client}`)));
  const primaries = () =>
    [...new Set(run.view.machines.flatMap(({ group }) => group ?? []))].map((group) => list(`primaries ${group}`));
  const masters = () => (run.kind === "cluster" ? list("masters") : primaries().flat());
  const leads = (node) => ask("leaders") === node;
  const isPlain = (node, need, of) =>
    leads(node) &&
    groups(node).length === 1 &&
    groups(node)[0].length === +of &&
    isLeastMajority(+need, groups(node)[0]);

  const claims = [
    [/^S(\d) leads\.$/, leads],
    [
      /^S(\d) leads\. It needs (\d) of (\d) machines?, so (\d|none) may fail\.$/,
      (node, need, of, spare) =>
        isPlain(node, need, of) && following(node, groups(node)[0]) === +of && of - need === (+spare || 0),
    ],
    [
      /^S(\d) leads\. It needs (\d) of (\d) machines and has (\d), so (\d|no) more may fail\.$/,
      (node, need, of, has, spare) =>
        isPlain(node, need, of) && following(node, groups(node)[0]) === +has && has - need === (+spare || 0),
    ],
    [
      /^S(\d) leads\. It needs (\d) of the (\d) old members and (\d) of the (\d) new ones\.$/,
      (node, oldNeed, old, need, of) =>
        leads(node) &&
        groups(node)
          .map(({ length }) => length)
          .join() === `${of},${old}` &&
        isLeastMajority(+need, groups(node)[0]) &&
        isLeastMajority(+oldNeed, groups(node)[1]),
    ],
    [
      /^S(\d) still leads, but has lost contact with the majority\.$/,
      (node) => leads(node) && !isMajority(inContact(node, groups(node)[0]), groups(node)[0]),
    ],
    [
      /^Two leaders\. S(\d) does not know that S(\d) has replaced it\.$/,
      (old, node) =>
        list("leaders").length === 2 &&
        list("leaders").includes(old) &&
        ask("leader") === node &&
        +ask(`term ${old}`) < +ask(`term ${node}`),
    ],
    [
      /^(\d) leaders\. S(\d) has the latest term\.$/,
      (count, node) => list("leaders").length === +count && ask("leader") === node,
    ],
    [
      /^S(\d) still leads, but too many others are in a later term\.$/,
      (node) => leads(node) && !isMajority(following(node, groups(node)[0]), groups(node)[0]),
    ],
    [/^S(\d) was removed, but still leads\.$/, (node) => leads(node) && !groups(node).flat().includes(node)],
    [
      /^Two leaders in term (\d+): S(\d) and S(\d)\./,
      (term, ...nodes) => nodes.every((node) => list("leaders").includes(node) && ask(`term ${node}`) === term),
    ],
    [
      /^S(\d) wants to lead\. It has (\d) of the (\d) votes it needs\.$/,
      (node, has, need) =>
        ask("leader") === "none" &&
        hasRole("candidate").includes(node) &&
        votes(node) === +has &&
        groups(node).length === 1 &&
        isLeastMajority(+need, groups(node)[0]),
    ],
    [/^S(\d) wants to lead\.$/, (node) => ask("leader") === "none" && hasRole("candidate").includes(node)],
    [
      /^(\d) candidates compete in term (\d+)\.$/,
      (count, term) =>
        ask("leader") === "none" &&
        hasRole("candidate").filter((node) => ask(`term ${node}`) === term).length === +count,
    ],
    [
      /^No leader\.( The first timer to run out starts an election\.)?$/,
      () => ask("leader") === "none" && hasRole("candidate").length === 0,
    ],
    [
      /^No majority: (\d) machines must reach each other, and (\d) can\.$/,
      (need, can) =>
        +can < +need &&
        running.some((node) => isLeastMajority(+need, groups(node)[0] ?? [])) &&
        Math.max(...running.map((node) => inContact(node, groups(node)[0] ?? []))) === +can,
    ],
    [/^No machine of the group is running\.$/, () => running.every((node) => groups(node).length === 0)],
    [/^(c\d) has the lock\.$/, (client) => holders().join() === client],
    [/^Two clients believe that they have the lock\.$/, () => holders().length === 2],
    [/^No running client has the lock\.$/, () => holders().length === 0],
    [/^S(\d+) is the master\.$/, (node) => masters().join() === node],
    [/^(\d+) masters share the keys\.$/, (count) => run.kind === "cluster" && masters().length === +count],
    [
      /^Each of the (\d+) groups has one master\.$/,
      (count) => primaries().filter(({ length }) => length === 1).length === +count,
    ],
    [/^Two masters claim the same keys\.$/, () => primaries().some(({ length }) => length === 2)],
    [
      /^Two masters\. (\d+) (?:(?<= 1 )write is|(?<! 1 )writes are) on S(\d+) alone\.$/,
      (count, node) => ask("at-risk") === count && ask(`role ${node}`) === "master" && masters().length > 1,
    ],
    [
      /^The network is split\. Writes at risk: (\d+)\.$/,
      (count) => ask("at-risk") === count && run.view.cuts.length > 0,
    ],
    [
      /^(A|\d+) masters? (?:is|are) down\. Nobody takes (?:its|their) writes\.$/,
      (count) =>
        run.kind === "sentinel" &&
        running.length < machines.length &&
        primaries().filter(({ length }) => length === 0).length === (+count || 1),
    ],
    [/^No server is the master right now\.$/, () => masters().length === 0],
    [
      /^([\d,]+) (?:(?<=^1 )slot has|(?<!^1 )slots have) no running master\.$/,
      (count) =>
        16_384 - hasRole("master").reduce((sum, node) => sum + +ask(`slots ${node}`), 0) === +count.replace(",", ""),
    ],
  ];
  const [, text, lost] = /^(.*?)(?: Acknowledged writes lost: (\d+)\.)?$/.exec(headline);
  if (lost && lost !== ask("lost")) return `${ask("lost")} writes are lost`;
  const claim = claims.find(([pattern]) => pattern.test(text));
  if (!claim) return "this test cannot check the sentence";
  return claim[1](...claim[0].exec(text).slice(1)) ? undefined : "the engine disagrees";
}
