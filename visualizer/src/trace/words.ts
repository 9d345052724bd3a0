/** The texts of a trace's screen. Explanations are built from the checker's structured data. */
import { texts } from "../texts.js";

/** The nodes and numbers of a violation. In a cause, `a` is the node that made the mistake. */
interface Facts {
  readonly a: string;
  readonly b: string;
  readonly term: number | null;
  readonly index: number | null;
  readonly entryTerm: number | null;
  readonly otherIndex: number | null;
}

export type Words = ReturnType<typeof say>;

const count = (number: number) => number.toLocaleString("en");

export const say = texts(
  {
    result: "Result",
    nodes: "Nodes",
    logs: "Logs",
    details: "Properties and events",
    events: "Events",
    timeline: "Timeline",
    close: "Close",
    play: "Play",
    pause: "Pause",
    first: "First event",
    previous: "Previous event",
    next: "Next event",
    position: (at: number, of: number) => `Event ${at} of ${of}`,
    badLine: (file: string, line: number) => `Line ${line} of ${file} is not a valid event`,
    unreadable: "This trace cannot be opened",
    errors: {
      invalid_trace: "An event is a JSON object on one line, with the keys raft and node, and the fields of its kind.",
      empty_trace: "",
      trace_too_large: "Open a shorter run, or a part of this one.",
    } as Readonly<Record<string, string>>,
    noViolation: "No violation found",
    onlyThisRun: "This covers only the events in the trace. Another run may still reveal a bug.",
    violated: (name: string) => `${name} is violated`,
    violatedAt: (event: number) => `violated at event ${event}`,
    passed: (checks: number) => `passed ${count(checks)} ${checks === 1 ? "check" : "checks"}`,
    unchecked: "nothing to check",
    likelyCause: "Likely cause:",
    figure3: "Safety properties (Figure 3)",
    summary: (events: number, nodes: number, skipped: number) => `Events: ${count(events)}. Nodes: ${nodes}. Other lines skipped: ${count(skipped)}.`,
    orders: { lines: "", times: "The files are merged by their times.", estimated: "The order across files is estimated from terms and messages. The result does not depend on it." },
    node: (name: string) => `Node ${name}`,
    roles: { follower: "follower", pre_candidate: "pre-candidate", candidate: "candidate", leader: "leader" },
    unknownRole: "unknown",
    down: "down",
    logHint: "Each entry shows its term and command. A solid border means committed.",
    noEntries: "The trace shows no log entries at this point.",
    properties: {
      election_safety: {
        name: "Election Safety",
        rule: "A term has at most one leader.",
      },
      leader_append_only: {
        name: "Leader Append-Only",
        rule: "A leader never removes or replaces entries of its own log.",
      },
      log_matching: {
        name: "Log Matching",
        rule: "Two logs that share an entry's index and term are equal up to that entry.",
      },
      leader_completeness: {
        name: "Leader Completeness",
        rule: "An entry that is committed in a term is in the log of every leader of a higher term.",
      },
      state_machine_safety: {
        name: "State Machine Safety",
        rule: "All nodes commit and apply the same entry at an index, and apply entries in order.",
      },
    },
    violations: {
      two_leaders: ({ a, b, term }: Facts) => `Node ${a} and node ${b} both became leader in term ${term}.`,
      leader_removed: ({ a, term, index }: Facts) => `Node ${a} removed or replaced entry ${index} of its log while it was the leader of term ${term}.`,
      logs_differ: ({ a, b, term, index, otherIndex }: Facts) =>
        a === b ? `Node ${a} stored entry ${index} of term ${term} twice, in logs that differ at index ${otherIndex}.` : `Node ${a} and node ${b} both stored entry ${index} of term ${term}, but their logs differ at index ${otherIndex}.`,
      missing_entry: ({ a, b, term, index, entryTerm }: Facts) => `Node ${b} is the leader of term ${term} without entry ${index} of term ${entryTerm}, which node ${a} committed in an earlier term.`,
      entries_differ: ({ a, b, index }: Facts) =>
        a === b ? `Node ${a} committed or applied an entry at index ${index}, and later had a different one there.` : `Node ${a} and node ${b} committed or applied different entries at index ${index}.`,
      apply_skipped: ({ a, index, otherIndex }: Facts) => `Node ${a} skipped entry ${otherIndex} when it applied entry ${index}.`,
      apply_repeated: ({ a, index, otherIndex }: Facts) => `Node ${a} applied entry ${index}, although its state machine had already reached entry ${otherIndex}.`,
      apply_differs: ({ a, index }: Facts) => `Node ${a} applied another command at index ${index} than its log has there.`,
    },
    causes: {
      double_vote: ({ a, term }: Facts) => `Node ${a} voted for both in term ${term}. A node must save votedFor before it replies, and keep it until its term changes (§5.2).`,
      old_term_commit: ({ a, index }: Facts) => `Node ${a} advanced commitIndex to entry ${index}, which is from an earlier term than its own. A leader may count replicas only for entries of its current term (§5.4.2).`,
      truncation: ({ a, index }: Facts) => `Node ${a} removed entry ${index}, although no new entry conflicted with its log. A delayed AppendEntries must not shorten a log that it matches (§5.3).`,
      snapshot_truncation: ({ a, index }: Facts) => `Node ${a} removed entry ${index} after a snapshot. If a log has the snapshot's last entry, the entries after it must stay (§7).`,
      lost_in_restart: ({ a, index }: Facts) => `Node ${a} lost entry ${index} in a restart. A node must save entries before it acknowledges them (Figure 2).`,
      term_went_back: ({ a }: Facts) => `The term of node ${a} went back. If the trace holds several runs, check each one separately. Otherwise, a node must save currentTerm and never lower it (Figure 2).`,
      too_few_votes: ({ a, term }: Facts) => `Node ${a} became leader in term ${term} without the votes of a majority of the trace's nodes. A candidate must count each voter once, and only replies of its current term (§5.2).`,
      stale_commit: ({ a, index }: Facts) => `Node ${a} committed its own entry ${index}, which is not its leader's. A follower may commit only as far as an AppendEntries has shown its log to match (Figure 2).`,
    },
  },
  {
    result: "结果",
    nodes: "节点",
    logs: "日志",
    details: "性质与事件",
    events: "事件",
    timeline: "时间轴",
    close: "关闭",
    play: "播放",
    pause: "暂停",
    first: "第一个事件",
    previous: "上一个事件",
    next: "下一个事件",
    position: (at, of) => `第 ${at} 个事件，共 ${of} 个`,
    badLine: (file, line) => `${file} 的第 ${line} 行不是有效的事件`,
    unreadable: "无法打开这份跟踪",
    errors: {
      invalid_trace: "事件是写在一行里的 JSON 对象，须有 raft、node 两个键和这种事件的字段。下面指出了语法错误，或缺失、无效的字段。",
      empty_trace: "没有找到事件。键 raft 必须小写，而且不能嵌在 JSON 字符串里。",
      trace_too_large: "跟踪超出了下面的上限。请打开较短的运行，或只打开其中一段。",
    },
    noViolation: "未发现违反安全性质的情况",
    onlyThisRun: "结论只针对跟踪中的事件。换一次运行仍可能暴露错误。",
    violated: (name) => `违反了${name}`,
    violatedAt: (event) => `在第 ${event} 个事件处违反`,
    passed: (checks) => `通过 ${count(checks)} 次检查`,
    unchecked: "没有可检查的事件",
    likelyCause: "可能的原因：",
    figure3: "安全性质（论文图 3）",
    summary: (events, nodes, skipped) => `${count(events)} 个事件，${nodes} 个节点，跳过了 ${count(skipped)} 行其他输出。`,
    orders: { lines: "", times: "各文件按时间合并。", estimated: "文件之间的顺序是根据任期和消息估计的，检查结果不依赖于它。" },
    node: (name) => `节点 ${name}`,
    roles: { follower: "跟随者", pre_candidate: "预候选者", candidate: "候选者", leader: "领导者" },
    unknownRole: "未知",
    down: "已宕机",
    logHint: "每个条目显示它的任期和命令。实线边框表示已提交。",
    noEntries: "到此为止，跟踪中没有日志条目。",
    properties: {
      election_safety: {
        name: "选举安全性",
        rule: "每个任期最多有一个领导者。",
      },
      leader_append_only: {
        name: "领导者只追加",
        rule: "领导者从不删除或替换自己日志中的条目。",
      },
      log_matching: {
        name: "日志匹配",
        rule: "两份日志若有索引和任期都相同的条目，则到该条目为止完全相同。",
      },
      leader_completeness: {
        name: "领导者完整性",
        rule: "在某个任期提交的条目，存在于所有更高任期的领导者的日志中。",
      },
      state_machine_safety: {
        name: "状态机安全性",
        rule: "所有节点在同一索引处提交并应用相同的条目，并且按顺序应用。",
      },
    },
    violations: {
      two_leaders: ({ a, b, term }) => `节点 ${a} 和节点 ${b} 都成为了任期 ${term} 的领导者。`,
      leader_removed: ({ a, term, index }) => `节点 ${a} 在担任任期 ${term} 的领导者期间，删除或替换了自己日志中的条目 ${index}。`,
      logs_differ: ({ a, b, term, index, otherIndex }) =>
        a === b ? `节点 ${a} 先后两次存入任期 ${term} 的条目 ${index}，而两次的日志在索引 ${otherIndex} 处不同。` : `节点 ${a} 和节点 ${b} 都存有任期 ${term} 的条目 ${index}，但两份日志在索引 ${otherIndex} 处不同。`,
      missing_entry: ({ a, b, term, index, entryTerm }) => `节点 ${b} 是任期 ${term} 的领导者，却缺少节点 ${a} 在更早的任期已提交的条目 ${index}（属于任期 ${entryTerm}）。`,
      entries_differ: ({ a, b, index }) => (a === b ? `节点 ${a} 在索引 ${index} 处提交或应用过一个条目，后来那里却成了另一个条目。` : `节点 ${a} 和节点 ${b} 在索引 ${index} 处提交或应用了不同的条目。`),
      apply_skipped: ({ a, index, otherIndex }) => `节点 ${a} 应用条目 ${index} 时跳过了条目 ${otherIndex}。`,
      apply_repeated: ({ a, index, otherIndex }) => `节点 ${a} 应用了条目 ${index}，而它的状态机已经到了条目 ${otherIndex}。`,
      apply_differs: ({ a, index }) => `节点 ${a} 在索引 ${index} 处应用的命令，与它日志中的不同。`,
    },
    causes: {
      double_vote: ({ a, term }) => `节点 ${a} 在任期 ${term} 给两者都投了票。节点必须在回复之前持久化 votedFor，并保留到任期改变为止（§5.2）。`,
      old_term_commit: ({ a, index }) => `节点 ${a} 把 commitIndex 推进到了条目 ${index}，而该条目属于更早的任期。领导者只能通过清点副本来提交当前任期的条目（§5.4.2）。`,
      truncation: ({ a, index }) => `节点 ${a} 删除了条目 ${index}，但并没有新条目与它的日志冲突。迟到的 AppendEntries 不得缩短与它相符的日志（§5.3）。`,
      snapshot_truncation: ({ a, index }) => `节点 ${a} 在快照之后删除了条目 ${index}。如果日志中有快照的最后一个条目，其后的条目必须保留（§7）。`,
      lost_in_restart: ({ a, index }) => `节点 ${a} 在重启时丢失了条目 ${index}。节点必须先持久化条目，再确认收到（论文图 2）。`,
      term_went_back: ({ a }) => `节点 ${a} 的任期变小了。如果跟踪包含多次运行，请分别检查。否则，节点必须持久化 currentTerm，并且不得减小它（论文图 2）。`,
      too_few_votes: ({ a, term }) => `节点 ${a} 没有得到跟踪中多数节点的选票，就成为了任期 ${term} 的领导者。候选者对每个投票者只能计一票，而且只能计入当前任期的回复（§5.2）。`,
      stale_commit: ({ a, index }) => `节点 ${a} 提交了自己的条目 ${index}，而它与领导者的不同。跟随者只能提交到 AppendEntries 已证实两份日志相符的位置（论文图 2）。`,
    },
  },
);
