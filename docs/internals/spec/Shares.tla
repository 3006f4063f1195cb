------------------------------- MODULE Shares -------------------------------
(* Whose booking of a function ends when another client waits (rule 47): equal  *)
(* shares where there are slots for all, turns where there are not. How a       *)
(* booking ends is Bookings.tla; here that is one step, and a recall is         *)
(* withdrawn in time.                                                           *)
(*                                                                              *)
(* A client that wants more than it holds has one Invoke open. Who holds what   *)
(* at the beginning is arbitrary, as after any burst.                           *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Slots, Clients,
          Modest,          \* clients that want one slot; the others want more than there are
          Slow,            \* slots whose runs take long, perhaps for ever
          \* mutants: each TRUE leaves out one rule
          HeadOnly,        \* 47: only the head of the queue recalls
          NoTurns,         \* 47: a client's only booking is not recalled
          TakeBack,        \* 47: a recall may leave a client less than the other gets
          TakeNewest,      \* 47: of what it may take it takes the newest booking, not the oldest
          RecallOne,       \* 47: no other booking is recalled when the run of the first takes long
          RecallForGood,   \* 47: all that are recalled for a call end, though it has got a slot
          FirstCome        \* 47: the slot goes to the head of the queue, not to whom it was recalled for

VARIABLES
  holder,  \* [Slots -> client, 0: nobody]
  order,   \* slots, the booking that is held longest first
  for,     \* [Slots -> client for whose call the booking is recalled, 0: nobody]
  said,    \* recalled slots whose worker has said RUNNING
  queue    \* clients whose call waits, first come first

vars == <<holder, order, for, said, queue>>

Wants(c) == IF c \in Modest THEN 1 ELSE Cardinality(Slots) + 1
Held(c) == Cardinality({s \in Slots : holder[s] = c})
Waits(c) == \E i \in 1..Len(queue) : queue[i] = c
Without(seq, x) == SelectSeq(seq, LAMBDA y : y # x)

Init ==
  /\ holder \in [Slots -> Clients \cup {0}]
  /\ order = [i \in 1..Cardinality(Slots) |-> i] \* slots are numbers, and alike but for Slow
  /\ for = [s \in Slots |-> 0] /\ said = {} /\ queue = <<>>

Ask(c) ==
  /\ Held(c) < Wants(c) /\ ~Waits(c)
  /\ queue' = Append(queue, c)
  /\ UNCHANGED <<holder, order, for, said>>

Give(s, c) ==
  /\ holder' = [holder EXCEPT ![s] = c]
  /\ order' = Append(Without(order, s), s)
  /\ queue' = Without(queue, c)

\* a free slot goes to whoever came first
Grant(s) ==
  /\ holder[s] = 0 /\ queue # <<>>
  /\ Give(s, Head(queue))
  /\ UNCHANGED <<for, said>>

\* its client has no use for it
Return(s) ==
  /\ holder[s] # 0 /\ Held(holder[s]) > Wants(holder[s]) /\ s \notin Slow
  /\ holder' = [holder EXCEPT ![s] = 0]
  /\ for' = [for EXCEPT ![s] = 0]
  /\ UNCHANGED <<order, said, queue>>

\* what d will have when all others but c have got what they wait for
Left(d, c) == Held(d) - Cardinality({for[s] : s \in {x \in Slots : holder[x] = d}} \ {0, c})

\* bookings that may be recalled for c
Able(c) ==
  {s \in Slots : /\ holder[s] \notin {0, c} /\ for[s] = 0
                 /\ \/ Left(holder[s], c) > Held(c) + 1 \/ TakeBack
                    \/ Held(c) = 0 /\ ~NoTurns}

\* one at a time, the next one when the worker has said RUNNING
Recall(c) ==
  /\ Waits(c) /\ (HeadOnly => Head(queue) = c)
  /\ \A s \in Slots : holder[s] # 0 /\ (for[s] = c => s \in said /\ ~RecallOne)
  /\ \E i \in 1..Len(order) :
       /\ order[i] \in Able(c)
       /\ \A j \in 1..Len(order) : order[j] \in Able(c) => IF TakeNewest THEN j <= i ELSE i <= j
       /\ for' = [for EXCEPT ![order[i]] = c]
  /\ UNCHANGED <<holder, order, said, queue>>

Running(s) ==
  /\ for[s] # 0 /\ s \in Slow \ said
  /\ said' = said \cup {s}
  /\ UNCHANGED <<holder, order, for, queue>>

\* the call for which it was recalled gets the slot, and the other recalls for that call are withdrawn
Ended(s) ==
  LET c == IF FirstCome /\ queue # <<>> THEN Head(queue) ELSE for[s] IN
  /\ for[s] # 0 /\ s \notin Slow \ said
  /\ IF Waits(c) THEN Give(s, c) ELSE holder' = [holder EXCEPT ![s] = 0] /\ UNCHANGED <<order, queue>>
  /\ for' = [x \in Slots |-> IF x = s \/ (for[x] = for[s] /\ ~RecallForGood) THEN 0 ELSE for[x]]
  /\ said' = {x \in said : for'[x] # 0}

Next ==
  \/ \E c \in Clients : Ask(c) \/ Recall(c)
  \/ \E s \in Slots : Grant(s) \/ Return(s) \/ Running(s) \/ Ended(s)

Spec ==
  /\ Init /\ [][Next]_vars
  /\ \A c \in Clients : WF_vars(Ask(c)) /\ WF_vars(Recall(c))
  /\ \A s \in Slots : WF_vars(Grant(s)) /\ WF_vars(Return(s)) /\ WF_vars(Running(s)) /\ WF_vars(s \notin Slow /\ Ended(s))

--------------------------------------------------------------------------------
(* Promises *)

TypeOk ==
  /\ \A s \in Slots : for[s] = 0 \/ holder[s] \notin {0, for[s]}
  /\ \A s \in said : for[s] # 0

\* in the end nobody who wants more has less than another by more than one
EqualShares == <>[](\A c, d \in Clients : Held(c) < Wants(c) => Held(d) <= Held(c) + 1)

\* then nothing is granted or recalled any more
ComesToRest == <>[][UNCHANGED <<holder, for>>]_vars

\* who holds nothing gets a slot, though the others never stop calling
Served == \A c \in Clients : Held(c) = 0 ~> Held(c) > 0

\* where there are more clients than slots, nobody keeps one for ever
TurnsEnd == \A c \in Clients : Held(c) > 0 ~> Held(c) = 0
=============================================================================
