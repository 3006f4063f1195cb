----------------------------- MODULE Pipelining -----------------------------
(* Rule 65 within one booking of Bookings.tla: while the client awaits the      *)
(* result of one run, the head, it may send the next, the successor, which waits *)
(* at the worker. All messages may be lost, repeated, delayed and reordered.    *)
(* A run is named by its number. A call that never began gets a new number, so  *)
(* NeverIsTrue and AtMostOnce together mean that a call begins at most once.    *)
EXTENDS Naturals

CONSTANTS MaxRun,
          \* mutants: each TRUE leaves out one rule
          ReturnForNow,     \* a late copy of a returned run may begin
          BeginAfterGap,    \* a successor may begin although its head has not
          SuccessorAcksHead, \* a successor's start discards the result of its head
          CancelAtOnce      \* the client cancels a head that has a successor

VARIABLES
  \* worker
  last,      \* the last run that began
  closed,    \* no run up to this number begins any more
  running, over,
  kept,      \* runs whose results it keeps
  \* network
  plain, pipelined, returns,
  cancel,    \* the run for which Cancel was sent, or 0
  \* client
  sent,      \* the highest number used
  head, successor,
  \* observation
  begins, never, killed

worker == <<last, closed, running, over, kept>>
client == <<sent, head, successor, plain, pipelined, cancel, never>>
vars   == <<worker, client, returns, begins, killed>>

Init ==
  /\ last = 0 /\ closed = 0 /\ running = FALSE /\ over = FALSE /\ kept = {}
  /\ plain = {} /\ pipelined = {} /\ returns = {} /\ cancel = 0
  /\ sent = 0 /\ head = 0 /\ successor = 0
  /\ begins = [n \in 1..MaxRun |-> 0] /\ never = {} /\ killed = {}

--------------------------------------------------------------------------------
(* Worker. A waiting successor is a message that it has not acted on yet. *)

Begin(n, stillKept) ==
  /\ n > last /\ n > closed /\ ~running /\ ~over
  /\ last' = n /\ running' = TRUE /\ kept' = stillKept
  /\ begins' = [begins EXCEPT ![n] = @ + 1]
  /\ UNCHANGED <<closed, over, client, returns, killed>>

BeginPlain(n) == n \in plain /\ Begin(n, {})

BeginSuccessor(n) ==
  /\ n \in pipelined /\ (n = last + 1 \/ BeginAfterGap)
  /\ Begin(n, IF SuccessorAcksHead THEN {} ELSE kept \cap {n - 1})

\* a successor may be returned for any reason, and closes the numbers before it too
Return(n) ==
  /\ n > last /\ (n \in pipelined \/ (n \in plain /\ n <= closed))
  /\ returns' = returns \cup {n}
  /\ closed' = IF ReturnForNow \/ n < closed THEN closed ELSE n
  /\ UNCHANGED <<last, running, over, kept, client, begins, killed>>

RunEnds ==
  /\ running /\ running' = FALSE /\ kept' = kept \cup {last}
  /\ UNCHANGED <<last, closed, over, client, returns, begins, killed>>

\* a recall, a refusal, a crash of the sandbox or the end of the lease
BookingEnds == over' = TRUE /\ UNCHANGED <<last, closed, running, kept, client, returns, begins, killed>>

\* CancelRun names only the booking, so it ends whichever run is active
Cancelled ==
  /\ cancel # 0 /\ over' = TRUE
  /\ killed' = IF running THEN killed \cup {last} ELSE killed
  /\ UNCHANGED <<last, closed, running, kept, client, returns, begins>>

--------------------------------------------------------------------------------
(* Client *)

MaySend == sent < MaxRun /\ cancel = 0 /\ sent' = sent + 1

SendHead ==
  /\ head = 0 /\ MaySend /\ head' = sent' /\ plain' = plain \cup {sent'}
  /\ UNCHANGED <<successor, pipelined, cancel, never>>

SendSuccessor ==
  /\ head # 0 /\ head = sent /\ MaySend /\ successor' = sent' /\ pipelined' = pipelined \cup {sent'}
  /\ UNCHANGED <<head, plain, cancel, never>>

\* the head has its result or has reached its deadline. Its successor is resent as a plain run
Promote ==
  /\ head # 0 /\ head' = successor /\ successor' = 0 /\ plain' = (plain \cup {successor}) \ {0}
  /\ UNCHANGED <<sent, pipelined, cancel, never>>

NeverBegins(n) == n # 0 /\ (n \in returns \/ (over /\ n > last))

HeadAgain ==
  /\ NeverBegins(head) /\ never' = (never \cup {head, successor}) \ {0} /\ head' = 0 /\ successor' = 0
  /\ UNCHANGED <<sent, plain, pipelined, cancel>>

\* the successor comes back, or reaches its deadline
SuccessorLeaves ==
  /\ successor # 0 /\ successor' = 0
  /\ never' = IF NeverBegins(successor) THEN never \cup {successor} ELSE never
  /\ UNCHANGED <<sent, head, plain, pipelined, cancel>>

Cancel ==
  /\ head # 0 /\ cancel = 0 /\ (successor = 0 \/ CancelAtOnce) /\ cancel' = head
  /\ UNCHANGED <<sent, head, successor, plain, pipelined, never>>

Next ==
  \/ \E n \in 1..MaxRun : BeginPlain(n) \/ BeginSuccessor(n) \/ Return(n)
  \/ RunEnds \/ BookingEnds \/ Cancelled
  \/ /\ SendHead \/ SendSuccessor \/ Promote \/ HeadAgain \/ SuccessorLeaves \/ Cancel
     /\ UNCHANGED <<worker, returns, begins, killed>>

Spec == Init /\ [][Next]_vars

--------------------------------------------------------------------------------
(* Promises *)

Awaited == {head, successor} \ {0}

AtMostOnce == \A n \in 1..MaxRun : begins[n] <= 1

\* a call that the client sends again has not begun and never will
NeverIsTrue == \A n \in never : begins[n] = 0

\* an awaited run up to the last one has begun, and its result can be fetched
ResultIsKept == \A n \in Awaited : n <= last => n \in kept \/ (running /\ n = last)

\* a cancellation ends no run that another caller awaits
CancelHitsItsRun == killed \cap Awaited \subseteq {cancel}
=============================================================================
