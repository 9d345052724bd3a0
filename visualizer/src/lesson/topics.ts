/** Sorts the messages of all systems into the topics that a step can name, and labels them in plain words. */
import type { Contents, Kind } from "quorate/sim/slim";
import { type Language, texts } from "../texts.js";

const say = texts(
  {
    voteRequest: "vote for me?",
    vote: "vote",
    no: "no",
    copy: "copy",
    stored: "stored",
    committed: "committed",
    heartbeat: "heartbeat",
    write: "write",
    writes: "writes",
    read: "read",
    nothing: "nothing",
    ack: "report",
    noAnswer: "no answer",
    hello: "hello",
    isDown: "is it down?",
    down: "yes, down",
    promote: "become master",
    follow: (server: string) => `order: copy ${server}`,
    where: "who is master?",
    failed: (server: string) => `${server} has failed`,
  },
  {
    voteRequest: "投我一票？",
    vote: "选票",
    no: "否",
    copy: "复制",
    stored: "已保存",
    committed: "已提交",
    heartbeat: "心跳",
    write: "写入",
    writes: "写入",
    read: "读取",
    nothing: "没有值",
    ack: "汇报",
    noAnswer: "没有回应",
    hello: "hello",
    isDown: "它下线了吗？",
    down: "是，已下线",
    promote: "成为主节点",
    follow: (server) => `命令：复制 ${server}`,
    where: "谁是主节点？",
    failed: (server) => `${server} 已故障`,
  },
);
type Words = ReturnType<typeof say>;

/** A message that was lost as it was sent has no contents. */
export interface Message extends Contents {
  readonly kind: string;
  /** Whether it is from a client that works on its own, with made-up keys and values. */
  readonly isRoutine: boolean;
}

/** The names that `#> show` takes. */
export const TOPICS = [
  "Write",
  "Read",
  "Reply",
  "Copy",
  "VoteRequest",
  "Vote",
  "Stored",
  "Commit",
  "Heartbeat",
  "Report",
  "Ping",
  "Pong",
  "Connect",
  "Fail",
  "Hello",
  "Question",
  "Answer",
  "Order",
  "Where",
] as const;

/** `entries` are the writes that a copy carries. An arrow's label lists those of all its messages. */
type Topic = [topic: (typeof TOPICS)[number], label: string, entries?: readonly string[]];

/** Returns undefined for a message that no lesson draws. */
export function topicOf(message: Message, world: Kind, language: Language): Topic | undefined {
  const isRaft = world === "raft" || world === "revision";
  return (isRaft ? ofRaft : ofRedis)(message, say(language));
}

function ofRaft({ kind, raft, op = "", reply, error }: Message, t: Words): Topic | undefined {
  switch (kind) {
    case "Vote":
      return ["VoteRequest", t.voteRequest];
    case "VoteResp":
      return ["Vote", raft?.reject ? t.no : t.vote];
    case "App":
      if (raft?.entries.length === 0) return ["Commit", t.committed];
      return ["Copy", t.copy, raft?.entries.flatMap(({ command }) => writesOf(command)) ?? []];
    case "AppResp":
      return ["Stored", raft?.reject ? t.no : t.stored];
    case "Heartbeat":
      return ["Heartbeat", t.heartbeat];
    case "Request":
      return op.endsWith("?") ? ["Read", `${t.read} ${op.slice(0, -1)}`] : ["Write", `${t.write} ${op}`];
    case "Reply":
      return ["Reply", reply ? (reply[0] === undefined ? "OK" : `ok ${reply[0]}`) : (error ?? "")];
    default:
      return undefined;
  }
}

function ofRedis(message: Message, t: Words): Topic | undefined {
  const { kind, command = [], reply = [], streamed, failed, isRoutine } = message;
  const [name = "", key = "", value = ""] = command;
  switch (kind) {
    case "Write":
      return ["Write", isRoutine ? t.writes : `${t.write} ${key}=${value}`];
    case "Read":
      return isRoutine ? undefined : ["Read", `${t.read} ${key}`];
    case "ReadReply":
      return isRoutine ? undefined : ["Reply", replyOf(message) || t.nothing];
    case "WriteReply":
      return ["Reply", isRoutine && reply.length > 0 ? "OK" : replyOf(message)];
    case "Stream":
      if (streamed === "REPLCONF") return ["Report", t.ack];
      return streamed === "PING" ? undefined : ["Copy", t.copy];
    case "Connect":
      return ["Connect", t.noAnswer];
    case "Ping":
    case "Pong":
      return [kind, kind.toLowerCase()];
    case "Hello":
    case "Message":
      return ["Hello", t.hello];
    case "Ask":
      return command.at(-1) === "*" ? ["Question", t.isDown] : ["VoteRequest", t.voteRequest];
    case "AskReply":
      return reply[1] === "*" ? ["Answer", reply[0] === "1" ? t.down : t.no] : ["Vote", t.vote];
    case "VoteRequest":
      return ["VoteRequest", t.voteRequest];
    case "Vote":
      return ["Vote", t.vote];
    case "Slaveof":
      return /^(SLAVEOF|REPLICAOF)$/i.test(name)
        ? ["Order", /^no$/i.test(key) ? t.promote : t.follow(serverAt(key))]
        : undefined;
    case "Where":
      return /^GET-MASTER/i.test(key) ? ["Where", t.where] : undefined;
    case "WhereReply":
      return reply.length === 2 && /^[\d.]+$/.test(reply[0]!) ? ["Where", serverAt(reply[0]!)] : undefined;
    case "Fail":
      return ["Fail", t.failed(`S${failed ?? "?"}`)];
    default:
      return undefined;
  }
}

/** Returns a value, or an error's code. A redirect keeps its server. */
function replyOf({ reply = [], error }: Message): string {
  const [code, , address = ""] = error?.split(" ") ?? [];
  return code === "MOVED" || code === "ASK" ? `${code} → ${serverAt(address)}` : (code ?? reply.join(", "));
}

/** Returns the name of the machine at `10.0.0.N`, with or without a port. */
function serverAt(address: string): string {
  return `S${/^10\.0\.0\.(\d+)/.exec(address)?.[1] ?? "?"}`;
}

/** Returns the writes in an entry's command, as a script has them: `x=1`. */
export function writesOf(command: string): string[] {
  return command.split(/,? /).filter((word) => word.includes("="));
}
