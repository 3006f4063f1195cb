----------------------------- MODULE Pipelining -----------------------------
(* Rule 65 within one booking of Bookings.tla: while the client awaits the       *)
(* result of one run, the head, it may send further ones, the successors. They   *)
(* wait at the worker, which may send them ahead to its sandbox. Messages between *)
(* client and worker may be lost, repeated, delayed and reordered. The sandbox's *)
(* connection keeps its order, but may be slow, and loses its content in a crash. *)
(* A run is named by its number. A call that never began gets a new number, so   *)
(* NeverIsTrue and AtMostOnce together mean that a call begins at most once.     *)
EXTENDS Naturals, Sequences

CONSTANTS MaxRun,
          Depth,             \* how many runs may follow the head
          SendsAhead,        \* whether the sandbox takes runs ahead
          \* mutants: each TRUE leaves out one rule
          ReturnForNow,      \* a late copy of a returned run may begin
          BeginAfterGap,     \* a successor may begin although the run before it has not
          SuccessorAcksHead, \* a successor's start discards the results before it
          CancelAtOnce,      \* the client cancels a head that has a successor
          ClockBeforeMark,   \* the bootstrap reads the clock before it prints the mark
          MarkBeforeClock,   \* the worker looks for the mark before it reads the clock
          FollowsDropped,    \* the bootstrap begins a run behind one that it has dropped
          VerdictWhileAhead, \* a booking ends while runs wait in its sandbox
          IgnoresLastMarks   \* after a crash, no run that was sent ahead counts as begun

VARIABLES
  \* worker
  last,      \* the last run that counts as begun
  closed,    \* no run up to this number begins any more
  running, over,
  isFollower, \* whether the last run was sent ahead, and not sent again
  kept,      \* runs whose results it keeps
  ahead,     \* how many runs behind the last one wait in the sandbox
  offered,   \* runs that were sent ahead. Each has one ticket here
  isChained, \* whether the bootstrap would take a further run ahead
  looked,    \* the waiting run that has passed the first of the worker's two checks, or 0
  \* sandbox
  inbox, outbox,
  phase,     \* "idle", "claiming", "busy", "dropping" or "dead"
  current,
  marks,     \* what is in its output pipe
  late,      \* runs whose time to begin has passed
  \* network
  plain, pipelined, returns,
  cancel,    \* the run for which Cancel was sent, or 0
  \* client
  sent,      \* the highest number used
  awaited,   \* the head and its successors
  \* observation
  begins, never, killed

booking == <<last, closed, running, over, isFollower, kept>>
chain   == <<ahead, offered, isChained, looked>>
sandbox == <<outbox, phase, current, marks, late, begins>>
client  == <<sent, awaited, plain, pipelined, cancel, never>>
vars    == <<booking, chain, inbox, sandbox, client, returns, killed>>

Init ==
  /\ last = 0 /\ closed = 0 /\ running = FALSE /\ over = FALSE /\ isFollower = FALSE /\ kept = {}
  /\ ahead = 0 /\ offered = {} /\ isChained = FALSE /\ looked = 0
  /\ inbox = <<>> /\ outbox = <<>> /\ phase = "idle" /\ current = 0 /\ marks = {} /\ late = {}
  /\ plain = {} /\ pipelined = {} /\ returns = {} /\ cancel = 0
  /\ sent = 0 /\ awaited = {}
  /\ begins = [n \in 1..MaxRun |-> 0] /\ never = {} /\ killed = {}

--------------------------------------------------------------------------------
(* Worker. A successor that waits at the worker is a message that it has not acted on yet. *)

Event(n, isAhead) == [run |-> n, isAhead |-> isAhead]

KeptFor(n) == IF SuccessorAcksHead THEN {} ELSE {m \in kept : m + Depth >= n}

Begin(n, stillKept) ==
  /\ n > last /\ n > closed /\ ~running /\ ~over
  /\ last' = n /\ running' = TRUE /\ isFollower' = FALSE /\ kept' = stillKept /\ isChained' = SendsAhead
  /\ inbox' = Append(inbox, Event(n, FALSE))
  /\ UNCHANGED <<closed, over, ahead, offered, looked, sandbox, client, returns, killed>>

BeginPlain(n) == n \in plain /\ Begin(n, {})

BeginSuccessor(n) == n \in pipelined /\ (n = last + 1 \/ BeginAfterGap) /\ Begin(n, KeptFor(n))

SendAhead(n) ==
  /\ n \in pipelined /\ n = last + ahead + 1 /\ n > closed /\ n \notin offered
  /\ running /\ ~over /\ isChained
  /\ ahead' = ahead + 1 /\ offered' = offered \cup {n} /\ kept' = KeptFor(n)
  /\ inbox' = Append(inbox, Event(n, TRUE))
  /\ UNCHANGED <<last, closed, running, over, isFollower, isChained, looked, sandbox, client, returns, killed>>

\* a successor may be returned for any reason, and closes the numbers before it too
Return(n) ==
  /\ n > last /\ ahead = 0 /\ (n \in pipelined \/ (n \in plain /\ n <= closed))
  /\ returns' = returns \cup {n}
  /\ closed' = IF ReturnForNow \/ n < closed THEN closed ELSE n
  /\ UNCHANGED <<last, running, over, isFollower, kept, chain, inbox, sandbox, client, killed>>

Reads(kind) ==
  /\ outbox # <<>> /\ Head(outbox).kind = kind /\ outbox' = Tail(outbox)
  /\ UNCHANGED <<closed, over, offered, phase, current, marks, late, begins, client, returns, killed>>

\* the next run counts as begun at once, although the bootstrap may yet drop it
RunEnds ==
  /\ Reads("result") /\ kept' = kept \cup {last} /\ looked' = 0 /\ isFollower' = (ahead > 0)
  /\ IF ahead > 0 THEN last' = last + 1 /\ ahead' = ahead - 1 /\ UNCHANGED running
                  ELSE running' = FALSE /\ UNCHANGED <<last, ahead>>
  /\ UNCHANGED <<isChained, inbox>>

\* a dropped run that counts as begun is sent again as an ordinary one
Dropped ==
  /\ Reads("dropped") /\ UNCHANGED <<last, running, kept>>
  /\ IF running /\ Head(outbox).run = last /\ isFollower
     THEN /\ ahead' = 0 /\ looked' = 0 /\ isChained' = TRUE /\ isFollower' = FALSE
          /\ inbox' = Append(inbox, Event(last, FALSE))
     ELSE UNCHANGED <<ahead, looked, isChained, isFollower, inbox>>

IsLate     == last + 1 \in late
IsUnmarked == last + 1 \notin marks

Look ==
  /\ ahead > 0 /\ (IF MarkBeforeClock THEN IsUnmarked ELSE IsLate) /\ looked' = last + 1
  /\ UNCHANGED <<booking, ahead, offered, isChained, inbox, sandbox, client, returns, killed>>

LeaveOut ==
  /\ looked = last + 1 /\ (IF MarkBeforeClock THEN IsLate ELSE IsUnmarked)
  /\ ahead' = 0 /\ looked' = 0 /\ isChained' = FALSE
  /\ UNCHANGED <<booking, offered, inbox, sandbox, client, returns, killed>>

\* the marked runs may have begun, and fail with the sandbox
SeesCrash ==
  /\ phase = "dead" /\ running
  /\ LET most == IF IgnoresLastMarks THEN 0 ELSE ahead
         upTo == CHOOSE n \in last..last + most :
                   /\ (last + 1)..n \subseteq marks
                   /\ n = last + most \/ n + 1 \notin marks
     IN last' = upTo /\ kept' = kept \cup last..upTo
  /\ running' = FALSE /\ over' = TRUE /\ ahead' = 0 /\ looked' = 0
  /\ UNCHANGED <<closed, isFollower, offered, isChained, inbox, sandbox, client, returns, killed>>

\* a recall, a refusal or the end of the lease
BookingEnds ==
  over' = TRUE /\ UNCHANGED <<last, closed, running, isFollower, kept, chain, inbox, sandbox, client, returns, killed>>

\* CancelRun names only the booking, so it ends whichever run is active
Cancelled ==
  /\ cancel # 0 /\ over' = TRUE
  /\ killed' = IF running THEN killed \cup {last} ELSE killed
  /\ UNCHANGED <<last, closed, running, isFollower, kept, chain, inbox, sandbox, client, returns>>

--------------------------------------------------------------------------------
(* Sandbox *)

Takes(isAhead) == inbox # <<>> /\ Head(inbox).isAhead = isAhead /\ inbox' = Tail(inbox)
Runs(n)        == phase' = "busy" /\ begins' = [begins EXCEPT ![n] = @ + 1]
Says(kind, n)  == outbox' = Append(outbox, [kind |-> kind, run |-> n])
Drops(n)       == phase' = (IF FollowsDropped THEN "idle" ELSE "dropping") /\ Says("dropped", n)

TakeOrdinary ==
  /\ phase \in {"idle", "dropping"} /\ Takes(FALSE) /\ current' = Head(inbox).run /\ Runs(current')
  /\ UNCHANGED <<outbox, marks, late>>

TakeAhead ==
  /\ phase = "idle" /\ Takes(TRUE) /\ current' = Head(inbox).run /\ UNCHANGED <<late, begins>>
  /\ IF ~ClockBeforeMark THEN marks' = marks \cup {current'} /\ phase' = "claiming" /\ UNCHANGED outbox
     ELSE IF current' \in late THEN Drops(current') /\ UNCHANGED marks
     ELSE phase' = "claiming" /\ UNCHANGED <<outbox, marks>>

Claim ==
  /\ phase = "claiming" /\ marks' = marks \cup {current} /\ UNCHANGED <<inbox, current, late>>
  /\ IF current \in late /\ ~ClockBeforeMark THEN Drops(current) /\ UNCHANGED begins
                                             ELSE Runs(current) /\ UNCHANGED outbox

Discard == phase = "dropping" /\ Takes(TRUE) /\ UNCHANGED sandbox

Finish ==
  /\ phase = "busy" /\ phase' = "idle" /\ Says("result", current)
  /\ UNCHANGED <<inbox, current, marks, late, begins>>

TimePasses ==
  /\ \E n \in offered : late' = late \cup {m \in offered : m <= n}
  /\ UNCHANGED <<inbox, outbox, phase, current, marks, begins>>

Crash ==
  /\ SendsAhead /\ phase' = "dead" /\ inbox' = <<>> /\ outbox' = <<>> /\ current' = 0
  /\ UNCHANGED <<marks, late, begins>>

--------------------------------------------------------------------------------
(* Client *)

Lowest(runs) == {n \in runs : \A m \in runs : n <= m}

MaySend == sent < MaxRun /\ cancel = 0 /\ sent' = sent + 1 /\ awaited' = awaited \cup {sent'}

SendHead ==
  /\ awaited = {} /\ MaySend /\ plain' = plain \cup {sent'}
  /\ UNCHANGED <<pipelined, cancel, never>>

SendSuccessor ==
  /\ sent \in awaited /\ (\A n \in awaited : sent < n + Depth)
  /\ MaySend /\ pipelined' = pipelined \cup {sent'}
  /\ UNCHANGED <<plain, cancel, never>>

\* a run has its result or has reached its deadline. A new head is resent as a plain run
Leaves(n) ==
  /\ n \in awaited /\ awaited' = awaited \ {n} /\ plain' = plain \cup Lowest(awaited')
  /\ UNCHANGED <<sent, pipelined, cancel, never>>

NeverBegins(n) == n \in returns \/ (over /\ n > last /\ (ahead = 0 \/ VerdictWhileAhead))

TakeBack(n) ==
  /\ n \in awaited /\ NeverBegins(n)
  /\ awaited' = {m \in awaited : m < n} /\ never' = never \cup (awaited \ awaited')
  /\ UNCHANGED <<sent, plain, pipelined, cancel>>

Cancel ==
  /\ cancel = 0 /\ cancel' \in Lowest(awaited) /\ (awaited = {cancel'} \/ CancelAtOnce)
  /\ UNCHANGED <<sent, awaited, plain, pipelined, never>>

Next ==
  \/ \E n \in 1..MaxRun : BeginPlain(n) \/ BeginSuccessor(n) \/ SendAhead(n) \/ Return(n)
  \/ RunEnds \/ Dropped \/ Look \/ LeaveOut \/ SeesCrash \/ BookingEnds \/ Cancelled
  \/ /\ TakeOrdinary \/ TakeAhead \/ Claim \/ Discard \/ Finish \/ TimePasses \/ Crash
     /\ UNCHANGED <<booking, chain, client, returns, killed>>
  \/ /\ SendHead \/ SendSuccessor \/ Cancel \/ \E n \in 1..MaxRun : Leaves(n) \/ TakeBack(n)
     /\ UNCHANGED <<booking, chain, inbox, sandbox, returns, killed>>

Spec == Init /\ [][Next]_vars

--------------------------------------------------------------------------------
(* Promises *)

AtMostOnce == \A n \in 1..MaxRun : begins[n] <= 1

\* a call that the client sends again has not begun and never will
NeverIsTrue == \A n \in never : begins[n] = 0

\* an awaited run up to the last one has begun, and its result can be fetched
ResultIsKept == \A n \in awaited : n <= last => n \in kept \/ (running /\ n = last)

\* a cancellation ends no run that another caller awaits
CancelHitsItsRun == killed \cap awaited \subseteq {cancel}
=============================================================================
