/** The texts of a trace's screen. Explanations are built from the checker's structured data. */
import { texts } from "../texts.js";

/** The nodes and numbers of a violation. */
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
    warning: "Warning:",
    inTerm: (term: number) => `term ${term}`,
    brokenRule: "A rule is broken, without harm so far",
    incomplete: (gaps: readonly string[]) => `The trace is too incomplete to check every rule: ${gaps.join("; ")}.`,
    figure3: "Safety properties (Figure 3)",
    summary: (events: number, nodes: number, skipped: number) =>
      `Events: ${count(events)}. Nodes: ${nodes}. Other lines skipped: ${count(skipped)}.`,
    orders: {
      lines: "",
      times: "The files are merged by their times.",
      estimated: "The order across files is estimated from terms and messages. The result does not depend on it.",
    },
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
      leader_removed: ({ a, term, index }: Facts) =>
        `Node ${a} removed or replaced entry ${index} of its log while it was the leader of term ${term}.`,
      logs_differ: ({ a, b, term, index, otherIndex }: Facts) =>
        a === b
          ? `Node ${a} stored entry ${index} of term ${term} twice, in logs that differ at index ${otherIndex}.`
          : `Node ${a} and node ${b} both stored entry ${index} of term ${term}, but their logs differ at index ${otherIndex}.`,
      missing_entry: ({ a, b, term, index, entryTerm }: Facts) =>
        `Node ${b} is the leader of term ${term} without entry ${index} of term ${entryTerm}, which node ${a} committed in an earlier term.`,
      entries_differ: ({ a, b, index }: Facts) =>
        a === b
          ? `Node ${a} committed or applied an entry at index ${index}, and later had a different one there.`
          : `Node ${a} and node ${b} committed or applied different entries at index ${index}.`,
      apply_skipped: ({ a, index, otherIndex }: Facts) =>
        `Node ${a} skipped entry ${otherIndex} when it applied entry ${index}.`,
      apply_repeated: ({ a, index, otherIndex }: Facts) =>
        `Node ${a} applied entry ${index}, although its state machine had already reached entry ${otherIndex}.`,
      apply_differs: ({ a, index }: Facts) =>
        `Node ${a} applied another command at index ${index} than its log has there.`,
    },
    causeEntry: (index?: number | null): string => (typeof index === "number" ? `entry ${index}` : "an entry"),
    // Each follows the name of the node that broke the rule. ENTRY stands for `causeEntry`.
    causes: {
      double_vote:
        "voted for two candidates in one term. A node must save votedFor before it replies, and keep it until its term changes (§5.2).",
      forgotten_vote:
        "forgot its vote within a term. A node must save votedFor before it replies, and clear it only when its term rises (Figure 2).",
      outdated_vote:
        "voted for a candidate whose log is behind its own. A voter must compare the last entries' terms, and then their indexes (§5.4.1).",
      too_few_votes:
        "became leader without the votes of a majority of the trace's nodes. A candidate needs more than half, and must count each voter once, and only replies of its current term (§5.2).",
      no_step_down:
        "took a higher term and went on leading. A node that sees a higher term must become a follower (§5.1).",
      term_went_back:
        "went back to an earlier term. If the trace holds several runs, check each one separately. Otherwise, a node must save currentTerm and never lower it (Figure 2).",
      unmatched_append:
        "appended an entry after one that is not its leader's. A follower must refuse an AppendEntries unless it has prevLogTerm at prevLogIndex, and must replace entries that conflict (§5.3).",
      stale_append:
        "replaced an entry of its current term by an older one. A follower must refuse an AppendEntries whose term is below its own (§5.1).",
      truncation:
        "removed ENTRY, although no new entry conflicted with its log. A delayed AppendEntries must not shorten a log that it matches (§5.3).",
      snapshot_truncation:
        "removed ENTRY after a snapshot. If a log has the snapshot's last entry, the entries after it must stay (§7).",
      lost_in_restart: "lost ENTRY in a restart. A node must save entries before it acknowledges them (Figure 2).",
      old_term_commit:
        "advanced commitIndex to ENTRY, which is from an earlier term than its own. A leader may count replicas only for entries of its current term (§5.4.2).",
      minority_commit:
        "committed an entry that no majority of the trace's nodes had stored. A leader needs more than half, from replies of its current term, and a follower must confirm only entries that it has stored (Figure 2).",
      stale_commit:
        "committed ENTRY, which is not its leader's. A follower may commit only as far as an AppendEntries has shown its log to match, so even a heartbeat needs the check of prevLogTerm (Figure 2).",
      commit_went_back:
        "lowered its commitIndex. It must only increase, even if min(leaderCommit, index of last new entry) is lower (Figure 2).",
      commit_beyond_log:
        "advanced commitIndex beyond its log. A follower may commit only up to the last new entry of an AppendEntries that it accepts (Figure 2).",
      uncommitted_apply: "applied an entry beyond its commitIndex. A node may apply only committed entries (Figure 2).",
    },
    gaps: {
      no_leader: "no node becomes leader",
      no_votes: "no votedFor names another node",
      no_entries: "no follower prints append",
      no_commits: "no node prints commit",
      missing_nodes: "nodes seem to be missing",
      split_node: "a node's lines are in several files",
      late_start: "a node's first state is missing",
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
      invalid_trace:
        "事件是写在一行里的 JSON 对象，须有 raft、node 两个键和这种事件的字段。下面指出了语法错误，或缺失、无效的字段。",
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
    warning: "警告：",
    inTerm: (term) => `任期 ${term}`,
    brokenRule: "违反了规则，但尚未造成损害",
    incomplete: (gaps) => `跟踪不够完整，无法检查所有规则：${gaps.join("；")}。`,
    figure3: "安全性质（论文图 3）",
    summary: (events, nodes, skipped) =>
      `${count(events)} 个事件，${nodes} 个节点，跳过了 ${count(skipped)} 行其他输出。`,
    orders: {
      lines: "",
      times: "各文件按时间合并。",
      estimated: "文件之间的顺序是根据任期和消息估计的，检查结果不依赖于它。",
    },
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
      leader_removed: ({ a, term, index }) =>
        `节点 ${a} 在担任任期 ${term} 的领导者期间，删除或替换了自己日志中的条目 ${index}。`,
      logs_differ: ({ a, b, term, index, otherIndex }) =>
        a === b
          ? `节点 ${a} 先后两次存入任期 ${term} 的条目 ${index}，而两次的日志在索引 ${otherIndex} 处不同。`
          : `节点 ${a} 和节点 ${b} 都存有任期 ${term} 的条目 ${index}，但两份日志在索引 ${otherIndex} 处不同。`,
      missing_entry: ({ a, b, term, index, entryTerm }) =>
        `节点 ${b} 是任期 ${term} 的领导者，却缺少节点 ${a} 在更早的任期已提交的条目 ${index}（属于任期 ${entryTerm}）。`,
      entries_differ: ({ a, b, index }) =>
        a === b
          ? `节点 ${a} 在索引 ${index} 处提交或应用过一个条目，后来那里却成了另一个条目。`
          : `节点 ${a} 和节点 ${b} 在索引 ${index} 处提交或应用了不同的条目。`,
      apply_skipped: ({ a, index, otherIndex }) => `节点 ${a} 应用条目 ${index} 时跳过了条目 ${otherIndex}。`,
      apply_repeated: ({ a, index, otherIndex }) =>
        `节点 ${a} 应用了条目 ${index}，而它的状态机已经到了条目 ${otherIndex}。`,
      apply_differs: ({ a, index }) => `节点 ${a} 在索引 ${index} 处应用的命令，与它日志中的不同。`,
    },
    causeEntry: (index) => `条目 ${index ?? ""}`.trim(),
    causes: {
      double_vote: "在同一任期内给两个候选者投了票。节点必须在回复之前持久化 votedFor，并保留到任期改变为止（§5.2）。",
      forgotten_vote:
        "在任期内忘记了自己的选票。节点必须在回复之前持久化 votedFor，并且只在任期增大时清除它（论文图 2）。",
      outdated_vote: "把票投给了日志比自己旧的候选者。投票者必须先比较最后一个条目的任期，再比较索引（§5.4.1）。",
      too_few_votes:
        "没有得到跟踪中多数节点的选票，就成为了领导者。候选者需要超过半数的选票，对每个投票者只能计一票，而且只能计入当前任期的回复（§5.2）。",
      no_step_down: "进入了更高的任期，却继续担任领导者。节点看到更高的任期时必须成为跟随者（§5.1）。",
      term_went_back:
        "的任期变小了。如果跟踪包含多次运行，请分别检查。否则，节点必须持久化 currentTerm，并且不得减小它（论文图 2）。",
      unmatched_append:
        "在与领导者不同的条目之后追加了条目。除非 prevLogIndex 处的任期是 prevLogTerm，跟随者必须拒绝 AppendEntries；冲突的条目必须被替换（§5.3）。",
      stale_append: "用更早任期的条目替换了当前任期的条目。跟随者必须拒绝任期比自己小的 AppendEntries（§5.1）。",
      truncation: "删除了ENTRY，但并没有新条目与它的日志冲突。迟到的 AppendEntries 不得缩短与它相符的日志（§5.3）。",
      snapshot_truncation: "在快照之后删除了ENTRY。如果日志中有快照的最后一个条目，其后的条目必须保留（§7）。",
      lost_in_restart: "在重启时丢失了ENTRY。节点必须先持久化条目，再确认收到（论文图 2）。",
      old_term_commit:
        "把 commitIndex 推进到了属于更早任期的ENTRY。领导者只能通过清点副本来提交当前任期的条目（§5.4.2）。",
      minority_commit:
        "提交了跟踪中多数节点并未存储的条目。领导者需要当前任期内超过半数的确认，而跟随者只能确认自己已存储的条目（论文图 2）。",
      stale_commit:
        "提交了与领导者不同的ENTRY。跟随者只能提交到 AppendEntries 已证实两份日志相符的位置，所以心跳也需要检查 prevLogTerm（论文图 2）。",
      commit_went_back:
        "减小了 commitIndex。即使 min(leaderCommit, 最后一个新条目的索引) 更小，它也只能增大（论文图 2）。",
      commit_beyond_log:
        "把 commitIndex 推进到了日志之外。跟随者最多只能提交到它所接受的 AppendEntries 的最后一个新条目（论文图 2）。",
      uncommitted_apply: "应用了 commitIndex 之后的条目。节点只能应用已提交的条目（论文图 2）。",
    },
    gaps: {
      no_leader: "没有节点成为领导者",
      no_votes: "没有 votedFor 指向其他节点",
      no_entries: "没有跟随者输出 append",
      no_commits: "没有节点输出 commit",
      missing_nodes: "似乎缺少节点",
      split_node: "某个节点的行分散在多个文件中",
      late_start: "缺少某个节点最初的 state",
    },
  },
);
