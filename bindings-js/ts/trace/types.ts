/** The results of the checker. */

/** A safety property from Figure 3 of the Raft paper. */
export type Property =
  "election_safety" | "leader_append_only" | "log_matching" | "leader_completeness" | "state_machine_safety";

/** A node's role. */
export type Role = "follower" | "pre_candidate" | "candidate" | "leader";

/** The result of a check. */
export interface Report {
  /** Whether no violation was found. */
  readonly ok: boolean;
  /** The first violation of each violated property, earliest first. */
  readonly violations: readonly Violation[];
  /** The first breach of each broken rule in Figure 2, earliest first. It may not have done harm yet, so `ok` ignores it. */
  readonly warnings: readonly Cause[];
  /** The reasons why some rules could not be checked. */
  readonly gaps: readonly (
    "no_leader" | "no_votes" | "no_entries" | "no_commits" | "missing_nodes" | "split_node" | "late_start"
  )[];
  /** The number of events that were checked against each property. With 0, the trace says nothing about it. */
  readonly properties: readonly { readonly property: Property; readonly checks: number }[];
  /** The number of events. */
  readonly events: number;
  /** The number of lines that are neither blank nor events. */
  readonly skippedLines: number;
  /** The nodes that printed events. */
  readonly nodes: readonly string[];
  /** The source of the events' order: one file's lines, their times, or an estimate from terms and messages. */
  readonly order: "lines" | "times" | "estimated";
  /** The report in English, for a failed test's output. */
  readonly text: string;
}

/** A violation of a property. */
export interface Violation {
  /** The violated property. */
  readonly property: Property;
  /** The way in which it is violated. */
  readonly kind:
    | "two_leaders"
    | "leader_removed"
    | "logs_differ"
    | "missing_entry"
    | "entries_differ"
    | "apply_skipped"
    | "apply_repeated"
    | "apply_differs";
  /** The number of the event that completes the violation. */
  readonly at: number;
  /** The leader's term, or for Log Matching the shared entry's. `null` for State Machine Safety. */
  readonly term: number | null;
  /** The entry's index. `null` for Election Safety. */
  readonly index: number | null;
  /** For Leader Completeness, the missing entry's term. */
  readonly entryTerm: number | null;
  /** The index at which two logs differ, that an apply skipped, or that was applied before a repeated apply. */
  readonly otherIndex: number | null;
  /** The two events that contradict each other, then any that support them. */
  readonly events: readonly [Event, Event, ...Event[]];
  /** The violation in English. */
  readonly explanation: string;
  /** The likely cause, if the trace shows a classic mistake. */
  readonly cause: Cause | null;
}

/** A broken rule: a warning, or the likely cause of a violation. */
export interface Cause {
  /** The kind of mistake. */
  readonly kind:
    | "double_vote"
    | "old_term_commit"
    | "truncation"
    | "snapshot_truncation"
    | "lost_in_restart"
    | "term_went_back"
    | "too_few_votes"
    | "stale_commit"
    | "forgotten_vote"
    | "outdated_vote"
    | "no_step_down"
    | "unmatched_append"
    | "stale_append"
    | "minority_commit"
    | "commit_went_back"
    | "commit_beyond_log"
    | "uncommitted_apply";
  /** The events that show it, all of the same node. */
  readonly events: readonly [Event, ...Event[]];
  /** The mistake and the rule against it, in English. */
  readonly explanation: string;
}

/** An event, and the line that it came from. */
export interface Event {
  /** Its position in the merged trace, starting at 0. */
  readonly number: number;
  /** The file's name. */
  readonly file: string;
  /** The line number, starting at 1. */
  readonly line: number;
  /** The node that printed it. */
  readonly node: string;
  /** The value of its key `"raft"`. */
  readonly kind:
    "state" | "append" | "truncate" | "commit" | "apply" | "snapshot" | "crash" | "restart" | "send" | "receive";
  /** Its time, if it has one. */
  readonly time: number | null;
  /** Its JSON as it was printed, shortened to 500 bytes. */
  readonly text: string;
}

/** The state of all nodes after an event. */
export interface View {
  /** The nodes, in the order of {@link Report.nodes}. */
  readonly nodes: readonly NodeView[];
  /** The latest 40 messages in flight. A message that is never received is in flight only at its `send`. */
  readonly messages: readonly MessageView[];
}

/** A node's state, with the names of Figure 2. `null` means that the trace has not told the value. */
export interface NodeView {
  readonly name: string;
  readonly up: boolean;
  readonly role: Role | null;
  readonly term: number | null;
  readonly votedFor: string | null;
  readonly commitIndex: number | null;
  readonly lastApplied: number | null;
  readonly snapshotIndex: number | null;
  /** The known entries among 24 consecutive indexes, which are the same for all nodes. */
  readonly log: readonly EntryView[];
}

/** A log entry. */
export interface EntryView {
  readonly index: number;
  readonly term: number;
  /** Its command as JSON, shortened to 200 bytes. */
  readonly command: string | null;
}

/** A message in flight. */
export interface MessageView {
  readonly from: string;
  readonly to: string;
  /** Its `type`. */
  readonly name: string;
  /** Its other fields as JSON, shortened to 200 bytes. */
  readonly fields: string;
  /** The number of its `send` event, or of its `receive` event if the trace has no `send`. */
  readonly sent: number;
  /** The number of its `receive` event. */
  readonly received: number | null;
}

/** An election or a crash. */
export interface Milestone {
  /** The event's number. */
  readonly number: number;
  /** The new leader's term, or `null` for a crash. */
  readonly term: number | null;
}
