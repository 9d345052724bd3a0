/** Raft's messages under the names of the Raft paper. */

const NAMES: Readonly<Record<string, string>> = {
  Vote: "RequestVote",
  VoteResp: "RequestVote reply",
  PreVoteResp: "PreVote reply",
  App: "AppendEntries",
  AppResp: "AppendEntries reply",
  Heartbeat: "AppendEntries (heartbeat)",
  HeartbeatResp: "Heartbeat reply",
  Snap: "InstallSnapshot",
  Prop: "Forwarded command",
};

export function messageName(kind: string): string {
  return Object.hasOwn(NAMES, kind) ? NAMES[kind]! : kind;
}
