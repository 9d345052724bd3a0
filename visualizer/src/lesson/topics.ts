/** Sorts the messages of all systems into the topics that a step can name, and labels them in plain words. */
import type { Kind } from "quorate/sim/slim";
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

export interface Message {
  readonly kind: string;
  /** Undefined for a message that was lost as it was sent. */
  readonly text: string | undefined;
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

function ofRaft({ kind, text }: Message, t: Words): Topic | undefined {
  const command = /[^ ]+[=?][^ \]]*(?=\]?$)/.exec(text ?? "")?.[0];
  switch (kind) {
    case "Vote":
      return ["VoteRequest", t.voteRequest];
    case "VoteResp":
      return ["Vote", text?.endsWith("no") ? t.no : t.vote];
    case "App":
      if (text && !text.includes("[")) return ["Commit", t.committed];
      return ["Copy", t.copy, text?.match(/[^ ]+=[^ \]]*/g) ?? []];
    case "AppResp":
      return ["Stored", text?.includes("reject") ? t.no : t.stored];
    case "Heartbeat":
      return ["Heartbeat", t.heartbeat];
    case "Request":
      return command?.endsWith("?")
        ? ["Read", `${t.read} ${command.slice(0, -1)}`]
        : ["Write", `${t.write} ${command ?? ""}`];
    case "Reply":
      return ["Reply", (text ?? "").replace(/^#\d+ /, "").replace(/^ok$/, "OK")];
    default:
      return undefined;
  }
}

function ofRedis({ kind, text = "", isRoutine }: Message, t: Words): Topic | undefined {
  const [command, key, value] = text.split(" ");
  const server = `S${/10\.0\.0\.(\d+)/.exec(text)?.[1]}`;
  switch (kind) {
    case "Write":
      return ["Write", isRoutine ? t.writes : `${t.write} ${key}=${value}`];
    case "Read":
      return isRoutine ? undefined : ["Read", `${t.read} ${key}`];
    case "ReadReply":
      return isRoutine ? undefined : ["Reply", replyOf(text, server) || t.nothing];
    case "WriteReply":
      return ["Reply", isRoutine && /^\d+$/.test(text) ? "OK" : replyOf(text, server)];
    case "Stream":
      if (command === "REPLCONF") return ["Report", t.ack];
      return command === "PING" ? undefined : ["Copy", t.copy];
    case "Connect":
      return ["Connect", t.noAnswer];
    case "Ping":
    case "Pong":
      return [kind, kind.toLowerCase()];
    case "Hello":
    case "Message":
      return ["Hello", t.hello];
    case "Ask":
      return text.endsWith("*") ? ["Question", t.isDown] : ["VoteRequest", t.voteRequest];
    case "AskReply":
      return text.includes('"*"') ? ["Answer", text.startsWith("[1") ? t.down : t.no] : ["Vote", t.vote];
    case "VoteRequest":
      return ["VoteRequest", t.voteRequest];
    case "Vote":
      return ["Vote", t.vote];
    case "Slaveof":
      return /^(SLAVEOF|REPLICAOF) /i.test(text)
        ? ["Order", /no one/i.test(text) ? t.promote : t.follow(server)]
        : undefined;
    case "Where":
      return /GET-MASTER/.test(text) ? ["Where", t.where] : undefined;
    case "WhereReply":
      return /^\["[\d.]+", "\d+"\]$/.test(text) ? ["Where", server] : undefined;
    case "Fail":
      return ["Fail", t.failed(`S${command}`)];
    default:
      return undefined;
  }
}

/** Returns a value, or an error's code. A redirect keeps its server. */
function replyOf(text: string, server: string): string {
  const code = /^!"(\w+)/.exec(text)?.[1];
  return code === "MOVED" || code === "ASK" ? `${code} → ${server}` : (code ?? text.replaceAll('"', ""));
}
