/**
 * What the engine says in its own words, in those of the page: actions as scripts write them, in both languages, and its sentences in
 * Chinese. The texts of real servers (`+sdown`, `MOVED`) are theirs in any language.
 */
import type { Language } from "./texts.js";

/**
 * A pattern, and what it is in English and Chinese; English is left out where the engine's own sentence will do. In a pattern `{}` is a word and
 * `{*}` the rest; in a text `$1` is the first of them as it is, `@1` the name of whoever it numbers, and `~1` is said in the page's words too.
 */
type Phrase = readonly [pattern: string, english: string | undefined, chinese: string];

const ACTIONS: readonly Phrase[] = [
  ["crash {}", "crash @1", "让 @1 宕机"],
  ["restart {}", "restart @1", "重启 @1"],
  ["wipe {}", "wipe the disk of @1", "清空 @1 的磁盘"],
  ["pause {}", "pause @1", "让 @1 暂停"],
  ["resume {}", "resume @1", "让 @1 继续"],
  ["ask {} {*}", "@1 asks $2", "@1 请求 $2"],
  ["cut {} {}", "cut the link from @1 to @2", "切断 @1 到 @2 的链路"],
  ["mend {} {}", "restore the link from @1 to @2", "恢复 @1 到 @2 的链路"],
  ["partition {*}", "partition the network into @1", "把网络切成 @1"],
  ["heal", "heal the network", "恢复所有链路，放行扣住的消息"],
  ["slow {} {}", "slow the messages of @1 by $2", "让 @1 的消息慢 $2"],
  ["slow-disk {} {}", "slow the disk of @1 by $2", "让 @1 的磁盘慢 $2"],
  ["drift {} {}", "have the clock of @1 gain $2 parts in a million", "让 @1 的时钟快百万分之 $2"],
  ["drop {*}", "drop ~1", "丢弃 ~1"],
  ["hold {*}", "hold ~1", "扣住 ~1"],
  ["deliver {*}", "deliver ~1 now", "立即送达 ~1"],
  ["duplicate {*}", "duplicate ~1", "复制 ~1"],
  ["delay {*} {}", "delay ~1 by $2", "把 ~1 推迟 $2"],
  ["rule delay {} {*}", "from now on, delay by $1: ~2", "从现在起推迟 $1：~2"],
  ["rule hold {*}", "from now on, hold ~1", "从现在起扣住 ~1"],
  ["rule drop {*}", "from now on, drop ~1", "从现在起丢弃 ~1"],
  ["release {*}", "let through ~1", "放行 ~1"],
  ["stop-clients", "have clients ask nothing more", "让客户端不再请求"],
  ["set {} {*}", "set $1 to $2", "把 $1 设为 $2"],
  ["timeout {}", "let the timer of @1 run out", "让 @1 的选举定时器到期"],
  ["propose {} {*}", "tell @1 to replicate $2", "让 @1 复制 $2"],
  ["change {} {*}", "have @1 change the members: $2", "让 @1 变更成员：$2"],
  ["transfer {} {}", "hand leadership from @1 to @2", "把领导权从 @1 交给 @2"],
  ["forget-leader {}", "have @1 forget who leads", "让 @1 忘记领导者"],
  ["snapshot {}", "have @1 take a snapshot", "让 @1 生成快照"],
  ["clock {} {}", "have the clock of @1 jump by $2", "让 @1 的时钟跳动 $2"],
  ["command {} {*}", "tell @1: $2", "向 @1 发送：$2"],
  ["move-slot {} {}", "move slot $1 to @2", "把槽 $1 移到 @2"],
  ["reshard {} {}", "give @2 another $1 slots", "再分给 @2 $1 个槽"],
  ["fix", "close the slots that were left open", "收尾未完成的槽迁移"],
  ["txn {} {*}", "@1 changes as one: $2", "@1 在一个事务中改动：$2"],
  ["compact {} {}", "@1 has all before revision $2 forgotten", "@1 压缩修订 $2 之前的历史"],
  ["revoke {} {}", "@1 has the lease of @2 revoked", "@1 撤销 @2 的租约"],
  ["lock {}", "@1 queues for the lock", "@1 排队等锁"],
  ["unlock {}", "@1 gives the lock back", "@1 释放锁"],
  ["campaign {} {}", "@1 stands for election as $2", "@1 以 $2 参选"],
  ["resign {}", "@1 leads no more", "@1 辞去领导"],
  ["sleep {}", "pause @1", "让 @1 停顿"],
  ["wake {}", "resume @1", "让 @1 继续"],
  ["kill {}", "kill @1", "终止 @1 的进程"],
  ["start {}", "restart @1", "启动 @1 的新进程"],
];

/** Which messages are meant. */
const MESSAGES: readonly Phrase[] = [
  ["#{}", "message $1", "消息 $1"],
  ["first {} {} {}", "the first ~1 from @2 to @3", "从 @2 到 @3 的第一条 ~1"],
  ["{} {} {}", "~1 from @2 to @3", "从 @2 到 @3 的 ~1"],
  ["*", "all messages", "消息"],
];

const SENTENCES: readonly Phrase[] = [
  // Refusals.
  ["there is no node {}", undefined, "没有机器 @1"],
  ["there is no client {}", undefined, "没有客户端 c$1"],
  ["node {} is down", undefined, "@1 已宕机"],
  ["node {} is up", undefined, "@1 正在运行"],
  ["client {} is still waiting for a reply", undefined, "c$1 还在等待回复"],
  ["no message in flight matches {*}", undefined, "路上没有这样的消息：~1"],
  ["node {} refused: {*}", undefined, "@1 拒绝：~2"],
  ["node {} cannot start: {*}", undefined, "@1 无法启动：~2"],
  ["line {}: {*}", undefined, "第 $1 行：~2"],
  ["setting {} does not exist, or cannot be changed here", undefined, "设置 $1 不存在，或不能在此修改"],
  ["{} cannot be {*}", undefined, "$1 不能是 $2"],
  ["there is no such moment: {*}", undefined, "没有这个时刻：$1"],
  ["{} never had a lease", undefined, "$1 从未有过租约"],
  ["this script takes too long", undefined, "这个脚本耗时太长"],
  ["this run has changed since it was saved: it ended with the hash {} under version {} of the rules, and ends with {} under version {}", undefined, "这次运行与保存时不同：在第 $2 版规则下，它结束时的哈希是 $1；在第 $4 版规则下是 $3"],
  ["expected the hash {}, found {}: this run has changed. Unless the script was edited, a rule was corrected after it was saved; the rules are now at version {}", undefined, "哈希应为 $1，实际是 $2：这次运行变了。如果脚本没有改动过，那就是保存之后有规则被修正了；现在的规则是第 $3 版"],
  ["expected x=1, x+=1 or x?, found {*}", undefined, "应写成 x=1、x+=1 或 x?，而不是 $1"],
  ["expected {*}, found {*}", undefined, "应为 $1，实际是 $2"],
  ["{*} must be {*}", undefined, "设置超出范围：$1 must be $2"],
  ["proposal dropped: {*}", undefined, "提议被丢弃：$1"],
  ["read dropped: no leader is known", undefined, "读取被丢弃：不知道谁是领导者"],
  ["node {} is not a member", undefined, "@1 不是成员"],
  ["index {} contradicts the log, which is committed to {} and ends at {}: this node is fenced", undefined, "索引 $1 与自己的日志矛盾（已提交到 $2，到 $3 为止）：这个节点停止工作"],
  // What does not hold, in groups of Raft.
  ["node {}: {*}", undefined, "@1：~2"],
  ["nodes {} and {} were both elected in term {}", undefined, "@1 和 @2 都在任期 $3 当选"],
  ["nodes {} and {} were both elected in epoch {}", undefined, "@1 和 @2 都在纪元 $3 当选"],
  ["node {} voted for {} and for {} in term {}", undefined, "@1 在任期 $4 既投票给 @2，又投票给 @3"],
  ["node {} voted for {} and for {} in epoch {}", undefined, "@1 在纪元 $4 既投票给 @2，又投票给 @3"],
  ["leader {} overwrote its log from index {} to {}", undefined, "领导者 @1 从 $2 起改写了自己的日志，它原来到 $3"],
  ["node {} leads in term {} without entry {}, which node {} committed in term {}", undefined, "@1 在任期 $2 当选，却没有条目 $3；@4 已在任期 $5 提交了它"],
  ["node {} has an entry of term {} at {}, but node {} had {*}", undefined, "@1 在 $3 处的条目属于任期 $2，而 @4 那里是：$5"],
  ["node {} committed an entry of term {} at {}, node {} one of term {}", undefined, "在 $3 处，@1 提交了任期 $2 的条目，@4 提交了任期 $5 的条目"],
  ["node {} applied an entry of term {} at {}, node {} one of term {}, and their states differ", undefined, "在 $3 处，@1 应用了任期 $2 的条目，@4 应用了任期 $5 的条目，状态不同"],
  ["node {} applied entry {} before any node applied its predecessor", undefined, "@1 应用了条目 $2，却没有人应用过它之前的"],
  ["node {} loaded a snapshot at {} that differs from the state after entry {}", undefined, "@1 载入的快照（$2）与条目 $3 之后的状态不符"],
  ["node {} moved its commit index from {} to {}; its last index is {}", undefined, "@1 曾提交到 $2，现在只到 $3（共 $4 条）"],
  ["node {} has a log up to index {}, but wrote up to {}", undefined, "@1 的日志只到 $2，而写入曾到 $3"],
  ["at {} node {} has the members {*}, but node {} has {*}", undefined, "在 $1 处，@2 的成员是 $3，而 @4 的是 $5"],
  ["from {*} to {*} at {}: the quorums {*} and {*} do not intersect", undefined, "在 $3 处从 $1 变更到 $2：多数派 $4 与 $5 没有交集"],
  ["no order of operations on {} explains why {} {} returned {*}", undefined, "对 $1 的操作无论如何排序，都无法解释 $2 的 $3 得到回复 $4"],
  // Of sentinels and servers.
  ["sentinels {} and {} both lead the failover of {} in epoch {}", undefined, "哨兵 @1 和 @2 都在纪元 $4 主持 $3 的故障转移"],
  ["in epoch {} the master of {} is {} for sentinel {} and {} for sentinel {}", undefined, "在纪元 $1，哨兵 @4 认为 $2 的主节点是 $3，哨兵 @6 认为是 $5"],
  ["sentinel {} voted for {} and for {} in epoch {} of {}", undefined, "哨兵 @1 在 $5 的纪元 $4 既投票给 $2，又投票给 $3"],
  ["the ledger reports {} as lost, but it was never acknowledged", undefined, "账本称 $1 丢失，但它从未得到确认"],
  ["the ledger reports {} as lost, but node {} has it", undefined, "账本称 $1 丢失，但 @2 拥有它"],
  ["{} was acknowledged at {}, is on no server, and is not lost according to the ledger: {*}", undefined, "$1 在 $2 得到确认，没有服务器拥有它，而账本不知道：$3"],
  ["node {} accepted {} without hearing from {} replicas {*}; the maximum lag is {}", undefined, "@1 接受了 $2，而它已经超过 $5 没有 $3 个副本的消息"],
  // Of a cluster.
  ["nodes {} and {} both own slot {} since epoch {}", undefined, "@1 和 @2 都自纪元 $4 起拥有槽 $3"],
  ["{} exceeded the redirect limit", undefined, "$1 在服务器之间被转来转去，直到放弃"],
  ["node {} accepted {}, but in the last {} heard from only {} of {} masters", undefined, "@1 接受了 $2，而它超过 $3 只收到 $5 个主节点中 $4 个的消息"],
  ["node {} took over without {}, which was acknowledged {} earlier; the limit is {}", undefined, "@1 接管时没有 $2，它在 $3 前已得到确认，而最多允许 $4"],
  // Of etcd.
  ["{} and {} both held the lock with token {}", undefined, "$1 和 $2 都以令牌 $3 持有锁"],
  ["{} holds the lock with token {} while {} may still use token {}", undefined, "$1 以令牌 $2 持有锁，而 $3 仍可凭 $4 行动"],
  ["in revision {} a write used stale token {}; the highest seen is {}", undefined, "令牌 $2 的持有者在修订 $1 写入，而令牌 $3 的已先写过"],
  ["{} received progress up to {} before revision {} existed", undefined, "$1 收到通知：截至修订 $2 已全部送达，之后却又出现了修订 $3"],
  ["{} received progress up to {} without revision {}", undefined, "$1 收到通知：截至修订 $2 已全部送达，却没有得知修订 $3"],
  ["{} received {*} after revision {}", undefined, "$1 得知 $2，而之前已得知修订 $3"],
  ["{} received {*} but missed revision {}", undefined, "$1 得知 $2，却没有得知修订 $3"],
  ["{} received {*} instead of {*}", undefined, "$1 得知 $2，而实际是 $3"],
  ["{} knows {} keys as of revision {}, but the store had {}", undefined, "$1 在修订 $3 知道 $2 个键，而实际有 $4 个"],
  ["{} was granted token {}, but its key was deleted {} earlier", undefined, "$1 得知自己凭令牌 $2 持有，而它的键在 $3 前就已消失"],
  ["{} still uses token {}, but its key was deleted {} earlier", undefined, "$1 仍凭令牌 $2 行动，而它的键在 $3 前就已消失"],
  ["{} abandoned its session with {} left on its lease", undefined, "$1 放弃了会话，而它的租约还有 $2 才到期"],
  ["{} waits in a queue, and was not served within {}", undefined, "$1 在队列中等待，$2 内都没有轮到它"],
  ["{} did not receive revision {} within {}", undefined, "$1 在 $3 内没有得知修订 $2"],
  ["the key of {} with token {} is still in a queue after {}", undefined, "过了 $3，$1 令牌为 $2 的键仍留在队列中"],
];

const compiled = new Map<Phrase, RegExp>();

/** The longest text that is looked up: whoever makes a link may make it say much. */
const LONGEST = 500;

/** Looks a text up, and says it in the page's words; nothing if it has none. */
function say(phrases: readonly Phrase[], text: string, language: Language): string | undefined {
  if (text.length > LONGEST) return undefined;
  for (const phrase of phrases) {
    const [pattern, english, chinese] = phrase;
    let expression = compiled.get(phrase);
    if (!expression) {
      const escaped = pattern.replace(/[.*+?^$()|[\]\\]/g, "\\$&").replaceAll("{\\*}", "(.+?)").replaceAll("{}", "(\\S+?)");
      compiled.set(phrase, (expression = new RegExp(`^${escaped}$`)));
    }
    const found = expression.exec(text);
    const own = language === "en" ? english : chinese;
    if (!found) continue;
    return own?.replace(/([$@~])(\d)/g, (_, how: string, place: string) => {
      const part = found[Number(place)]!;
      return how === "$" ? part : how === "@" ? names(part) : (say(MESSAGES, part, language) ?? sentence(part, language));
    });
  }
  return undefined;
}

/** `1 2 c1 | 3,4` as people call them. */
function names(ids: string): string {
  return ids.replace(/(^|[ ,])(\d+)(?=$|[ ,])/g, "$1S$2").replace(/^\*$/, "…");
}

/** An action, as `crash 3`, in words. */
export function action(text: string, language: Language): string {
  return say(ACTIONS, text, language) ?? text;
}

/** A sentence of the engine. */
export function sentence(text: string, language: Language): string {
  return say(SENTENCES, text, language) ?? text;
}
