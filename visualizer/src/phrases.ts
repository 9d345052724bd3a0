/**
 * The engine's output in the page's languages, by key: an action by its verb, a violation by its message key, an error by its code.
 * The texts of real servers (`+sdown`, `MOVED`) are not translated.
 */
import { messageName } from "./raft/messages.js";
import type { Asked } from "./run.js";
import type { Language } from "./texts.js";

/** In a template, `$1` is the first value as it is, `@1` the names of the machines that it numbers, and `~1` the messages that it selects. */
type Template = string;

/** How many values follow the verb, and the templates. The last value takes the remaining words. */
const ACTIONS: Readonly<Record<string, readonly [values: number, english: Template, chinese: Template]>> = {
  crash: [1, "crash @1", "让 @1 宕机"],
  restart: [1, "restart @1", "重启 @1"],
  wipe: [1, "wipe the disk of @1", "清空 @1 的磁盘"],
  pause: [1, "pause @1", "让 @1 暂停"],
  resume: [1, "resume @1", "让 @1 继续"],
  ask: [2, "@1 asks $2", "@1 请求 $2"],
  cut: [2, "cut the link from @1 to @2", "切断 @1 到 @2 的链路"],
  mend: [2, "restore the link from @1 to @2", "恢复 @1 到 @2 的链路"],
  partition: [1, "partition the network into @1", "把网络切成 @1"],
  heal: [0, "heal the network", "恢复所有链路，放行扣住的消息"],
  slow: [2, "slow the messages of @1 by $2", "让 @1 的消息慢 $2"],
  "slow-disk": [2, "slow the disk of @1 by $2", "让 @1 的磁盘慢 $2"],
  drift: [2, "make the clock of @1 gain $2 parts per million", "让 @1 的时钟快百万分之 $2"],
  drop: [1, "drop ~1", "丢弃 ~1"],
  hold: [1, "hold ~1", "扣住 ~1"],
  deliver: [1, "deliver ~1 now", "立即送达 ~1"],
  duplicate: [1, "duplicate ~1", "复制 ~1"],
  delay: [2, "delay ~2 by $1", "把 ~2 推迟 $1"],
  "rule delay": [2, "from now on, delay by $1: ~2", "从现在起推迟 $1：~2"],
  "rule hold": [1, "from now on, hold ~1", "从现在起扣住 ~1"],
  "rule drop": [1, "from now on, drop ~1", "从现在起丢弃 ~1"],
  release: [1, "release ~1", "放行 ~1"],
  "stop-clients": [0, "stop the clients", "让客户端不再请求"],
  set: [2, "set $1 to $2", "把 $1 设为 $2"],
  timeout: [1, "expire the election timer of @1", "让 @1 的选举定时器到期"],
  propose: [2, "tell @1 to replicate $2", "让 @1 复制 $2"],
  change: [2, "have @1 change the members: $2", "让 @1 变更成员：$2"],
  transfer: [2, "transfer leadership from @1 to @2", "把领导权从 @1 交给 @2"],
  "forget-leader": [1, "have @1 forget its leader", "让 @1 忘记领导者"],
  snapshot: [1, "have @1 take a snapshot", "让 @1 生成快照"],
  clock: [2, "make the clock of @1 jump by $2", "让 @1 的时钟跳动 $2"],
  command: [2, "tell @1: $2", "向 @1 发送：$2"],
  "move-slot": [2, "move slot $1 to @2", "把槽 $1 移到 @2"],
  reshard: [2, "give @2 another $1 slots", "再分给 @2 $1 个槽"],
  "restart-administrator": [0, "restart the administrator", "重启管理员"],
  fix: [0, "close the slots that were left open", "收尾未完成的槽迁移"],
  txn: [2, "@1 runs a transaction: $2", "@1 在一个事务中改动：$2"],
  compact: [2, "@1 compacts the history before revision $2", "@1 压缩修订 $2 之前的历史"],
  revoke: [2, "@1 revokes the lease of @2", "@1 撤销 @2 的租约"],
  lock: [1, "@1 queues for the lock", "@1 排队等锁"],
  unlock: [1, "@1 releases the lock", "@1 释放锁"],
  campaign: [2, "@1 campaigns as $2", "@1 以 $2 参选"],
  resign: [1, "@1 resigns", "@1 辞去领导"],
  sleep: [1, "pause @1", "让 @1 停顿"],
  wake: [1, "resume @1", "让 @1 继续"],
  kill: [1, "kill @1", "终止 @1 的进程"],
  start: [1, "restart @1", "启动 @1 的新进程"],
};

/** The simulator's messages for violations. It writes the English ones itself. */
const VIOLATIONS: Readonly<Record<string, Template>> = {
  fault: "一台机器发现自己的状态前后矛盾",
  // Raft.
  "node-fault": "@1 发现自己的状态前后矛盾",
  "two-leaders": "@1 和 @2 都在任期 $3 当选",
  "elected-twice": "@1 在任期 $2 两次当选",
  "two-votes": "@1 在任期 $4 既投票给 @2，又投票给 @3",
  "leader-overwrote": "领导者 @1 从 $2 起改写了自己的日志，它原来到 $3",
  "missing-entry": "@1 在任期 $2 当选，却没有条目 $3；@4 已在任期 $5 提交了它",
  "contents-differ": "@1 和 @4 在 $3 处的条目都属于任期 $2，内容却不同",
  "previous-terms-differ": "@1 和 @4 在 $3 处的条目都属于任期 $2，前一个条目的任期却不同",
  "commits-differ": "在 $3 处，@1 提交了任期 $2 的条目，@4 提交了任期 $5 的条目",
  "states-differ": "在 $3 处，@1 应用了任期 $2 的条目，@4 应用了任期 $5 的条目，状态不同",
  "applied-early": "@1 应用了条目 $2，却没有人应用过它之前的",
  "snapshot-differs": "@1 载入的快照（$2）与条目 $3 之后的状态不符",
  "commit-moved": "@1 的提交索引从 $2 变为 $3（日志到 $4 为止）",
  "log-length": "@1 的日志只到 $2，而写入曾到 $3",
  "stale-members": "@1 在任期 $2 参选，却还有两次成员变更没有应用",
  "members-differ": "在 $1 处，@2 的成员是 $3，而 @4 的是 $5",
  "disjoint-quorums": "在 $3 处从 $1 变更到 $2：多数派 $4 与 $5 没有交集",
  "no-order": "对 $1 的操作无论如何排序，都无法解释 c$2#$3 的 $4 得到回复 $5",
  // Sentinel and replication.
  "two-failover-leaders": "哨兵 @1 和 @2 都在纪元 $4 主持 $3 的故障转移",
  "two-masters": "在纪元 $1，哨兵 @4 认为 $2 的主节点是 $3，哨兵 @6 认为是 $5",
  "two-sentinel-votes": "哨兵 @1 在 $5 的纪元 $4 既投票给 @2，又投票给 @3",
  "never-acknowledged": "账本称 $1 丢失，但它从未得到确认",
  "not-lost": "账本称 $1 丢失，但 @2 拥有它",
  "unrecorded-loss": "$1 已得到确认，没有服务器拥有它，而账本不知道",
  "replicas-silent": "@1 接受了 $2，而它已有 $4 没有收到 $3 个副本的消息；最大延迟是 $5 秒",
  "replicas-unheard": "@1 接受了 $2，而它从未收到 $3 个副本的消息；最大延迟是 $4 秒",
  // Cluster.
  "two-owners": "@1 和 @2 都自纪元 $4 起拥有槽 $3",
  "two-winners": "@1 和 @2 都在纪元 $3 当选",
  "two-epoch-votes": "@1 在纪元 $4 既投票给 @2，又投票给 @3",
  "redirect-limit": "$1 的重定向次数超过了上限",
  "late-write": "@1 接受了 $2，而它在最近 $3 内只收到 $5 个主节点中 $4 个的消息",
  "lossy-takeover": "@1 接管时没有 $2，它在 $3 前已得到确认，而最多允许 $4",
  "claim-loses-key": "管理员把槽 $1 交给 @2，这会删除 @4 上的键 $3",
  "close-hides-key": "管理员关闭了槽 $1，而它的键 $2 还在 @3 上",
  "move-loses-write": "@1 删除了槽 $2 中已确认的写入 $3",
  // etcd.
  "shared-token": "c$1 和 c$2 都以令牌 $3 持有锁",
  "two-holders": "c$1 以令牌 $2 持有锁，而 c$3 仍可凭令牌 $4 行动",
  "shared-worker": "c$1 和 c$2 在重叠的时间里都以编号 $3 生成 ID",
  "stale-write": "令牌 $2 的持有者在修订 $1 写入，而令牌 $3 的已先写过",
  "early-progress": "c$1 收到通知：截至修订 $2 已全部送达，之后却又出现了修订 $3",
  "progress-skips": "c$1 收到通知：截至修订 $2 已全部送达，却没有得知修订 $3",
  "out-of-order": "c$1 得知 $2，而之前已得知修订 $3",
  "missed-revision": "c$1 得知 $2，却没有得知修订 $3",
  "wrong-events": "c$1 得知 $2，而实际是 $3",
  "wrong-keys": "c$1 在修订 $3 知道 $2 个键，而实际有 $4 个",
  "late-grant": "c$1 得知自己凭令牌 $2 持有，而它的键在 $3 前就已消失",
  "stale-token": "c$1 仍凭令牌 $2 行动，而它的键在 $3 前就已消失",
  "abandoned-session": "c$1 放弃了会话，而它的租约还有 $2 才到期",
  "not-served": "c$1 在队列中等待，$2 内都没有轮到它",
  "not-received": "c$1 在 $3 内没有得知修订 $2",
  "key-remains": "过了 $3，c$1 令牌为 $2 的键仍留在队列中",
};

/** The meaning of each error code. `$1` is the error's subject, and `$2` its English message, where only that has the details. */
const ERRORS: Readonly<Record<string, string>> = {
  unknown_kind: "没有这种世界（$2）",
  unknown_setting: "这个设置不存在，或不能在此修改（$2）",
  invalid_value: "设置的值无效（$2）",
  invalid_config: "设置超出范围，或互相矛盾（$2）",
  unknown_rule: "没有这条规则（$2）",
  broken_rules_absent: "这个版本不能关闭规则（$2）",
  unknown_node: "没有机器 S$1",
  unknown_client: "没有客户端 c$1",
  node_down: "S$1 已宕机",
  node_up: "S$1 正在运行",
  client_busy: "c$1 还在等待回复",
  no_such_message: "路上没有这样的消息（$2）",
  refused: "S$1 拒绝了操作（$2）",
  cannot_start: "S$1 无法启动（$2）",
  invalid_script: "无法读懂脚本或操作（$2）",
  invalid_question: "无法读懂这个问题（$2）",
  no_such_moment: "没有这个时刻（$2）",
  too_slow: "这个脚本耗时太长（$2）",
  no_language: "这一行需要语言和文字（$2）",
  no_question: "这一行必须跟在 question 之后（$2）",
  no_answer: "问题需要选项，以及一个指向其中一项的 answer-is（$2）",
  no_addition: "#> 之后应当是 show、place、more 或 act（$2）",
  no_step: "这一行必须跟在某一步的文字之后（$2）",
  no_panel: "没有这个面板（$2）",
  failed_step: "这一步没有成功（$2）",
  earlier_release: "这次运行由早先的版本保存，现在的结果可能不同（$2）",
  run_changed: "这次运行与保存时不同：如果脚本没有改动过，那就是之后有规则被修正了（$2）",
};

/** Returns an action of a script, such as `crash 3`, in words. */
export function action(line: string, language: Language): string {
  const words = line.split(" ");
  const verb = words.splice(0, words[0] === "rule" ? 2 : 1).join(" ");
  const entry = lookUp(ACTIONS, verb);
  if (!entry) return line;
  const [count, english, chinese] = entry;
  // Only this action has a value after its selector.
  if (verb === "delay") words.unshift(words.pop()!);
  const values = [...words.splice(0, count - 1), words.join(" ")];
  return fill(language === "en" ? english : chinese, values, language);
}

/** Returns the evidence for a violation that has happened in the run. */
export function violation({ invariant, text }: { readonly invariant: string; readonly text: string }, run: Asked, language: Language): string {
  if (language === "en") return text;
  const [key, ...values] = run.ask(`violation ${invariant}`).split("\t");
  const template = lookUp(VIOLATIONS, key!);
  return template ? fill(template, values, language) : text;
}

/** Returns an error's message. */
export function error({ code, message, subject }: { readonly code?: string; readonly message: string; readonly subject?: number }, language: Language): string {
  const meaning = language !== "en" && lookUp(ERRORS, String(code));
  return meaning ? fill(meaning, [String(subject), message], language) : message;
}

function lookUp<T>(table: Readonly<Record<string, T>>, key: string): T | undefined {
  return Object.hasOwn(table, key) ? table[key] : undefined;
}

function fill(template: Template, values: readonly string[], language: Language): string {
  return template.replace(/([$@~])(\d)/g, (_, how: string, place: string) => {
    const value = values[Number(place) - 1] ?? "";
    return how === "$" ? value : how === "@" ? names(value) : selection(value, language);
  });
}

/** Describes a selector of messages: `#ID`, or `[first] KIND FROM TO`. */
function selection(selector: string, language: Language): string {
  const isEnglish = language === "en";
  if (selector.startsWith("#")) return `${isEnglish ? "message" : "消息"} ${selector.slice(1)}`;
  const words = selector.split(" ");
  const [kind = "*", from = "*", to = "*"] = words.slice(-3);
  const isFirst = words[0] === "first";
  const name = kind !== "*" ? messageName(kind) : isEnglish ? (isFirst ? "message" : "all messages") : "消息";
  return isEnglish ? `${isFirst ? "the first " : ""}${name} from ${names(from)} to ${names(to)}` : `从 ${names(from)} 到 ${names(to)} 的${isFirst ? "第一条" : ""} ${name}`;
}

/** Returns addresses, such as `1 2 c1 | 3,4`, as the page names them. */
function names(ids: string): string {
  return ids.replace(/(^|[ ,])(\d+)(?=$|[ ,])/g, "$1S$2").replace(/^\*$/, "…");
}
