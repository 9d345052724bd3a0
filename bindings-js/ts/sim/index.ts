export { ArgumentError, FreedError, InternalError, NotInitializedError, QuorateError } from "../error.js";
export { SimError } from "./error.js";
export type {
  Activity,
  ClientView,
  Contents,
  Details,
  EntryView,
  Event,
  Failure,
  InFlight,
  KeyView,
  Kind,
  LeaseView,
  Link,
  MachineView,
  MemberView,
  MembersView,
  Moment,
  Operation,
  PeerView,
  ProgressView,
  RaftMessageView,
  RaftView,
  Report,
  RuleView,
  SentinelView,
  ServerView,
  Slow,
  StoreView,
  View,
  Violation,
  VoteView,
  WriteView,
} from "./view.js";
export { type CommonSettings, type ClusterSettings, type Duration, MILLISECOND, type RaftSettings, type RevisionSettings, SECOND, type SentinelSettings, type Settings, type Share, World } from "./world.js";
export type { FailoverState, InstanceStatus, MasterStatus, ReplicaStatus, SentinelStatus, Status } from "../sentinel/status.js";
export type { Fault, Findings, GuestOutput, Plan } from "./guest.js";
