/** The sentences of incident reports, in English and Chinese. `$1` is the first argument. */
import type { Language } from "../texts.js";

export type Sentence = readonly [english: string, chinese: string];

const MESSAGES = {
  // The page.
  title: ["Incident report", "故障报告"],
  close: ["Back to the lab", "回到实验室"],
  save: ["Save as Markdown", "保存为 Markdown"],
  sources: [
    "From the logs of $1. Times are each server's own, in UTC where a log names its zone. Nothing leaves this browser.",
    "依据 $1 的日志。时间来自各服务器自己的时钟；日志注明时区的，换算为 UTC。数据不会离开浏览器。",
  ],
  understood: ["Lines understood: $1 of $2.", "已识别的日志：$1 行，共 $2 行。"],
  nothingFound: ["No notable line was recognized", "没有识别出值得注意的日志"],
  notAllClear: [
    "This is no all-clear. An outage may be in the lines that were not understood, in another server's log, or outside this period.",
    "这不代表一切正常。故障可能藏在未能识别的日志行、其他服务器的日志或这段时间之外。",
  ],
  notables: ["Notable lines", "值得注意的日志"],
  notesAreGeneral: [
    "The worst kinds come first. Each note is general: it says when servers log such a line, and not what happened here.",
    "最严重的排在最前。每条说明都是通用的：它解释服务器何时会这样记录，而不判断这里发生了什么。",
  ],
  checks: ["What to check next:", "下一步检查："],
  oneLineFrom: ["1 line, from $1", "1 行，来自 $1"],
  linesFrom: ["$1 lines, from $2", "$1 行，来自 $2"],
  roleChanges: ["Role changes", "角色变化"],
  roleChangesHint: ["Each restates one line.", "每一条都只复述一行日志。"],
  timeline: ["Timeline", "时间线"],
  timelineHint: [
    "All servers' recognized lines in order of time, without routine ones.",
    "按时间合并所有服务器已识别的日志，不含常规日志。",
  ],
  earlier: ["Show earlier lines ($1)", "显示更早的日志（$1 行）"],
  omitted: ["Lines left out: $1", "省略了 $1 行"],
  notUnderstood: ["Lines that were not understood ($1)", "未能识别的日志（$1 行）"],

  // The form.
  pasteTitle: ["Paste logs or a Raft trace", "粘贴日志或 Raft 跟踪"],
  pasteLabel: [
    "Logs of Redis, Valkey or etcd, or a trace of your own Raft. You can also drop files on this page. Nothing leaves this browser.",
    "Redis、Valkey 或 etcd 的日志，或你自己的 Raft 的跟踪。也可以把文件拖到这个页面上。数据不会离开浏览器。",
  ],
  analyze: ["Analyze", "分析"],
  samples: ["Or open a sample", "或者打开示例"],
  sampleSentinel: ["A Sentinel failover", "哨兵故障转移"],
  sampleCluster: ["A Redis Cluster failover", "Redis 集群故障转移"],
  sampleEtcd: ["An etcd election", "etcd 选举"],
  noLog: [
    "No line of these files was recognized as a log of Redis, Valkey or etcd, or as a Raft trace, and the first is no saved run.",
    "这些文件中没有识别出 Redis、Valkey、etcd 的日志或 Raft 跟踪，第一个文件也不是保存的运行。",
  ],
  tooLarge: [
    "The files hold more than 100 MB of text. Cut them down to the part that matters.",
    "文本超过 100 MB。请只保留相关的部分。",
  ],

  // The order of lines.
  reversed: [
    "$1 lists the newest line first, and was read from the bottom.",
    "$1 把最新的日志放在最前，已从末尾向前读取。",
  ],
  wrapped: ["$1 has wrapped lines, which were joined.", "$1 中有被折行的日志，已重新拼接。"],
  sameFile: ["Files with the same content were read once.", "内容相同的文件只读取了一次。"],
  repeats: ["Repeated lines that were left out: $1.", "已略去的重复日志：$1 行。"],
  newProcess: [
    "The process id changes at $1:$2. Each process is read as a server, but they may be one server that restarted.",
    "$1:$2 处进程号改变。每个进程按一台服务器处理，但也可能是同一台服务器重启了。",
  ],
  mixed: [
    "$1 mixes several servers or processes. Lines that do not say which of them wrote them are marked with “?”.",
    "$1 混有多台服务器或多个进程的日志。无法确定由谁写出的行以“?”标注。",
  ],
  backwards: [
    "The time goes backwards at $1:$2. The lines from there on are read as another server's log.",
    "$1:$2 处时间倒退。此后的内容按另一台服务器的日志处理。",
  ],
  noTime: [
    "Some lines have no time. They keep their order within a log; their order across logs is unknown.",
    "有些日志行没有时间。它们在各自日志中的顺序不变；不同日志之间的顺序未知。",
  ],
  noDate: [
    "Some lines have no date. Each is taken to be within 12 hours of the line before it, so their order may be wrong.",
    "有些日志行没有日期。假定每一行与前一行相隔不超过 12 小时，因此顺序可能有误。",
  ],
  noYear: [
    "Some lines have no year. Each is taken to be within six months of the line before it.",
    "有些日志行没有年份。假定每一行与前一行相隔不超过半年。",
  ],
  wholeSeconds: [
    "Some lines have whole seconds only. Within a second, their order across servers is unknown.",
    "有些日志行只精确到秒。同一秒内，不同服务器之间的顺序未知。",
  ],
  clocks: [
    "The order across servers is only as exact as their clocks and time zones agree.",
    "不同服务器之间的顺序，取决于它们的时钟和时区是否一致。",
  ],
} as const satisfies Record<string, Sentence>;

export type Message = keyof typeof MESSAGES | Sentence;

/** A sentence that is not yet in a language. */
export type Text = (language: Language) => string;

export function text(message: Message, ...args: readonly (string | number)[]): Text {
  const sentence = typeof message === "string" ? MESSAGES[message] : message;
  return (language) =>
    sentence[language === "en" ? 0 : 1].replace(/\$(\d)/g, (_, position: string) => String(args[Number(position) - 1]));
}
