------------------------------- MODULE Exits -------------------------------
(* A follower watches another member's control port, and starts an election    *)
(* before the heartbeat timeout only if its leader's process has ended.        *)
(*                                                                             *)
(* The member may end, start again, freeze and be cut off, and its connection  *)
(* may be reset. Only a host without the process refuses a connection. The     *)
(* consensus thread takes a report before it completes another election.       *)
EXTENDS Naturals

CONSTANTS MaxStarts,
          \* mutants
          CloseIsEnough,   \* a closed connection counts without a refused one
          SilenceIsEnough, \* a connection that times out counts as refused
          KeepReport       \* a report waits until its member leads

VARIABLES
  process,   \* "runs", "frozen" or "ended"
  start,     \* counts the member's processes
  isCut,
  watch,     \* "none", "open", "closed"
  hasReport,
  followed,  \* the process that the follower has as its leader, or 0
  deposed    \* whether a leader whose process exists was given up early

vars == <<process, start, isCut, watch, hasReport, followed, deposed>>

Init ==
  /\ process = "runs" /\ start = 1 /\ isCut = FALSE
  /\ watch = "none" /\ hasReport = FALSE /\ followed = 0 /\ deposed = FALSE

IsLeaderGone == followed # start \/ process = "ended"

End ==
  /\ process # "ended" /\ process' = "ended"
  /\ watch' = IF watch = "open" THEN (IF isCut THEN "none" ELSE "closed") ELSE watch
  /\ UNCHANGED <<start, isCut, hasReport, followed, deposed>>

Start ==
  /\ process = "ended" /\ start < MaxStarts
  /\ process' = "runs" /\ start' = start + 1
  /\ UNCHANGED <<isCut, watch, hasReport, followed, deposed>>

FreezeOrResume ==
  /\ process # "ended"
  /\ process' = IF process = "runs" THEN "frozen" ELSE "runs"
  /\ UNCHANGED <<start, isCut, watch, hasReport, followed, deposed>>

CutOrMend == isCut' = ~isCut /\ UNCHANGED <<process, start, watch, hasReport, followed, deposed>>

Reset ==
  /\ watch = "open" /\ watch' = "closed"
  /\ UNCHANGED <<process, start, isCut, hasReport, followed, deposed>>

\* The kernel of a frozen process still accepts.
Connect ==
  /\ watch # "open"
  /\ watch' = IF ~isCut /\ process # "ended" THEN "open" ELSE "none"
  /\ LET counts == CloseIsEnough \/ (IF isCut THEN SilenceIsEnough ELSE process = "ended")
     IN hasReport' = (hasReport \/ (watch = "closed" /\ counts))
  /\ UNCHANGED <<process, start, isCut, followed, deposed>>

Follow ==
  /\ followed = 0 /\ process = "runs" /\ ~isCut
  /\ ~hasReport \/ KeepReport
  /\ followed' = start
  /\ UNCHANGED <<process, start, isCut, watch, hasReport, deposed>>

TimeOut ==
  /\ followed # 0 /\ (IsLeaderGone \/ isCut \/ process = "frozen")
  /\ followed' = 0
  /\ UNCHANGED <<process, start, isCut, watch, hasReport, deposed>>

TakeReport ==
  /\ hasReport /\ (followed # 0 \/ ~KeepReport)
  /\ hasReport' = FALSE /\ followed' = 0
  /\ deposed' = (deposed \/ (followed # 0 /\ ~IsLeaderGone))
  /\ UNCHANGED <<process, start, isCut, watch>>

Next == End \/ Start \/ FreezeOrResume \/ CutOrMend \/ Reset \/ Connect \/ Follow \/ TimeOut \/ TakeReport

Spec == Init /\ [][Next]_vars

NoLivingLeaderIsDeposed == ~deposed
=============================================================================
