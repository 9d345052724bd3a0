// The evidence that each claim of a report needs: a pattern for the sentence, then patterns that its cited lines must all match.
// The first row that fits applies. A claim without a row counts as unproven.
const UNREACHED = /\+sdown s|became inactive|health check|unhealthy status|failed to reach|get (the )?version/;
const MARKED = /Marking node|FAIL message/;
const LEADER = /became leader|elected leader|changed leader/;
const WAS_LEADER = /became leader|(\w+) (?:lost leader|changed leader from) \1|starts to transfer/;
const NO_LEADER = /lost leader|new election|candidate|stepped down|Vote/;
const PROMOTED = /\+promoted-slave|\+switch-master|election won|MODE enabled|Configuration change/;
const TOOK_OVER = new RegExp(`${PROMOTED.source}|${LEADER.source}`);

export const PROOFS = [
  // Headlines, which have no full stop.
  [/in a planned failover$/, TOOK_OVER, /FAILOVER|Manual failover|starts to transfer|MsgTimeoutNow/],
  [/which was removed from the cluster$/, LEADER, /removed member/],
  [/without a leader( for a while)?$|was then elected$/, NO_LEADER, LEADER],
  [/took over( from .*[^.])?$|was made a master$/, TOOK_OVER],
  [/elected leader( again)?$/, LEADER],
  [/cannot reach a majority$/, NO_LEADER, UNREACHED, /voters=|newRaft|Vote request/],
  [/^No leader on/, NO_LEADER],
  [/no longer the leader$/, /higher term|stepped down|removed member/, WAS_LEADER],
  [/and came back$/, /-sdown|Clear FAIL/],
  [/no quorum for that$|^Only one sentinel/, /\+sdown master/],
  [
    /has no outcome in these logs$|^A failover began/,
    /\+odown|\+try-failover|vote-for-leader|elected-leader|selected-slave|FAILOVER/,
  ],
  [/stopped serving and recovered$/, MARKED, /changed: fail/, /changed: ok/],
  [/failed and the cluster stopped serving/, MARKED, /changed: fail/],
  [/^The cluster state was fail on/, /changed: fail|currently down/],
  [/came back without slots$/, MARKED, /without slots/],
  [/was replaced; /, /config-update-from/],
  [/without slots after a vote/, MARKED, /auth granted/, /without slots/],
  [/got at least one vote to replace/, /auth granted/],
  [/tried to replace its master/, /failover election|unable to failover|auth denied|failover.* request/],
  [/^The planned failover .* timed out$/, /Manual failover timed out/],
  [/^The replica .* as failed$/, MARKED, /^\d+:S /],
  [/^No replica was fit/, /no-good-slave/],
  [/^The election of a sentinel/, /not-elected/],
  [/was aborted$/, /failover-abort/],
  [/^The promotion of/, /selected-slave/, /slave-timeout/],
  [/too few sentinels/, /\+[so]down master|not-elected/, /\+sdown sentinel/],
  [/restarted$/, /\+reboot/],
  [/restarted, and .* empty dataset/, /\+reboot/, /keys loaded: 0/],
  [/then copied an empty dataset/, /master lost/, /keys loaded: 0/],
  [/then copied a new replication history/, /master lost/, /Full resync.*:0$/],
  [/could not load the copy/, /Failed trying to load/],
  [/\(NOSPACE\)$/, /NOSPACE/],
  [/CORRUPT alarm$/, /CORRUPT/],
  [/--force-new-cluster$/, /forcing restart/],
  [/on a certificate$/, /x509/],

  // Warnings, and their consequences.
  [/share the replication history|full copy, which replaces/, /ID mismatch/],
  [/could not announce itself/, /failed to publish|publish error/],
  [
    /was shut down|serves nothing until/,
    /Received SIG(TERM|INT)|requested shutdown|ready to exit|received (\w+ )?signal/,
  ],
  [/dropped a replica|starts its copy again/, /flags=S.*output buffer limits/],
  [/could not save|MISCONF/, /saving error|Error moving temp DB/],
  [/rejected its configuration|with these settings/, /FATAL CONFIG/],
  [/could not read an RDB|cannot load this file/, /Short read|RDB reading/],
  [/could not authenticate|copies nothing/, /NOAUTH/],
  [/lost the connection to a replica/, /Connection with (replica|slave) .*lost/],
  [/could not send a copy/, /error sending|last replica dropped|transfer error/],
  [/could not connect to its master|receives no writes/, /socket for SYNC|Connection with (master|primary) lost/],
  [/could not get a copy|until a copy completes/, /I\/O error/],
  [/lacks log entries|panics whenever/, /tocommit/],
  [/cluster ID/, /cluster ID mismatch/],
  [/^\S+ was removed|cannot rejoin/, /permanently removed/],
  [/Requests timed out/, /timed out|deadline exceeded/],
  [/applied the removal/, /removed member/],
  [/lost the connection to its master/, /Connection with (master|primary) lost/],
  [/lacks the master's new writes/, /Connection with replica .*lost|last replica dropped/],
  [/not in its member list|refuses that peer/, /failed to find (member|remote peer)|it was removed/],
  [/had no leader\./, /no leader|MsgVote message with higher term/],
  [/again, as a replica/, /(replica|slave) is reachable/],
  [/later logged a recovery/, /DB saved|with success|became active/],
  [/the likely cause/, /shutdown|ready to exit|signal|mismatch|removed/, /\+sdown|leader|election|candidate|Vote/],

  // etcd.
  [/stepped down .* could not reach/, /quorum is not active/, UNREACHED],
  [/no majority answered/, /quorum is not active/],
  [/to hand leadership/, /starts to transfer/, /higher term/],
  [/stepped down .* already led/, /Msg(App|Heartbeat|Snap) message with higher term/, WAS_LEADER],
  [/stepped down .* asked for votes/, /MsgVote message with higher term/, WAS_LEADER],
  [/stepped down .* answered/, /Resp message with higher term/, WAS_LEADER],
  [/stopped leading/, /removed member/, WAS_LEADER],
  [/Leadership was handed/, /starts to transfer|MsgTimeoutNow/],
  [/first failure to reach/, UNREACHED, LEADER],
  [/knew no leader/, NO_LEADER, LEADER],
  [/became the leader|Raft elects only|then followed|No election was won/, LEADER],
  [/lost the leader/, /lost leader/],
  [/Without a leader|elections go on/, NO_LEADER],
  [/splits the vote/, /became candidate/],
  [/refused to vote for/, /rejection from|auth denied/],
  [/rejected or ignored/, /(rejected|ignored) Msg/],

  // Redis Cluster.
  [/was a master with slots/, MARKED, /changed: fail/],
  [/last logged as a replica/, MARKED, /^\d+:S /],
  [/is taken to have replaced/, MARKED, new RegExp(`${PROMOTED.source}|without slots`)],
  [/[Mm]arked as failed|No node logged the state fail/, MARKED],
  [/state became fail|Either a majority/, /changed: fail/],
  [/could not reach a majority of the masters/, /part of a minority/],
  [/state became ok/, /changed: ok/],
  [/state was fail for/, /changed: fail/, /changed: ok/],
  [/could not take over/, /unable to failover/],
  [/CLUSTER FAILOVER was requested/, /Manual failover.* request/],
  [/manual failover timed out|has five seconds to catch up/, /Manual failover timed out/],

  // Sentinel.
  [/\(\+sdown\)|have no such line/, /\+sdown master/],
  [/\(\+odown\)/, /\+odown/],
  [/led the failover/, /\+elected-leader/],
  [/was selected/, /\+selected-slave|wait-promotion/],
  [/told to become a replica/, /\+convert-to-slave/],
  [/were discarded/, /\+convert-to-slave/, /Finished with success/],
  [/replica's loss of its master/, /Connection with \w+ lost/, PROMOTED],

  // All systems.
  [/could not reach|No majority|cannot lead a failover|An unreachable server/, UNREACHED],
  [/reachable again/, /-sdown|Clear FAIL/],
  [/^Elections that/, /new election|failover election/],
  [/voted for/, /vote-for-leader|voted for|auth granted|cast MsgVote/],
  [/became the master|to the promotion/, PROMOTED],
];
