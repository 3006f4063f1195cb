------------------------------- MODULE Loans --------------------------------
(* The balancer lends the slots of one server to front ends (rule 76). The      *)
(* model counts the requests at the server, whatever anybody believes of them.  *)
(*                                                                              *)
(* While a front end is shaky, it may be cut off for any time, and any number   *)
(* of its messages may be lost, repeated or late. In the end it becomes steady  *)
(* or dies. Messages keep their order, and a newer one replaces one that is on  *)
(* its way. Every Loan carries the totals, so lacksLoans is not needed.         *)
(*                                                                              *)
(* A stamp is modelled by its age in ticks. No rule compares the times of two   *)
(* front ends, so each has its own ticks. Clocks do not drift, and there is no  *)
(* margin. A request may last for ever while its connection is open. Without    *)
(* the connection, it lasts until the timeout after its beginning at most.      *)
EXTENDS Integers, Sequences

CONSTANTS FrontEnds, Slots, LeaseTicks, Timeout, MaxWaiting,
          MaxId,           \* Each front end can get this many borrowers.
          Shaky,           \* These front ends suffer faults.
          Instant,         \* The messages of these front ends take no time, which keeps the states few.
          Seats,           \* The server has up to this many seats.
          Ahead,           \* These front ends want slots ahead of need.
          \* mutants: each TRUE leaves out one rule
          FreeAfterLease,  \* The balancer frees a silent borrower without waiting for the timeout.
          NeverExpire,     \* The balancer never frees a silent borrower.
          ReturnOnLeave,   \* A slot is free when the caller leaves, although the server is not done.
          NeverClose,      \* A front end leaves its requests open after the lease and the timeout.
          CountsNotTotals, \* Borrow says how many slots it returns, so a repeat returns them twice.
          LeaseFromLoan,   \* The lease counts from the arrival of the Loan.
          IgnoreNewId,     \* A front end keeps its slots when a Loan names another borrower.
          SeatsApart,      \* The balancer lends slots without counting the seats.
          AlwaysKeeps,     \* The balancer does not clear `keeps` when another front end waits.
          GrantedWaits     \* The balancer keeps `waiting` tickets, even if it has granted some of them.

VARIABLES
  borrower, \* The balancer has this record of each front end.
  queue,    \* Each ticket in the queue names its front end.
  seats,    \* Each seat counts as a request at the server.
  front,    \* Each front end has this record of itself.
  stray,    \* So many requests are at the server although no front end counts them.
  phase,    \* A front end is "shaky", "steady" or "dead".
  borrow,   \* This Borrow is on its way from each front end.
  loan      \* This Loan is on its way to each front end.

vars == <<borrower, queue, seats, front, stray, phase, borrow, loan>>

Max(a, b) == IF a > b THEN a ELSE b
Min(a, b) == IF a < b THEN a ELSE b
RECURSIVE Sum(_, _)
Sum(n, fs) == IF fs = {} THEN 0 ELSE LET f == CHOOSE f \in fs : TRUE IN n[f] + Sum(n, fs \ {f})
Both == LeaseTicks + Timeout

\* A record with the handle 0 does not exist. In Borrow, `tickets` is ticketsSeen, and in Loan it is ticketsGranted.
None == [handle |-> 0, id |-> 0, age |-> Both]
Gone(id) == [handle |-> 0, id |-> id, age |-> Both, granted |-> 0, returned |-> 0, due |-> 0, tickets |-> 0, silent |-> 0]

\* A front end has `busy` requests at the server. The youngest of them reaches its timeout in `work` ticks.
NewFront(handle, waiting) ==
  [handle |-> handle, id |-> 0, age |-> Both, granted |-> 0, returned |-> 0, due |-> 0, tickets |-> 0,
   keeps |-> FALSE, waiting |-> waiting, busy |-> 0, work |-> 0]

Init ==
  /\ borrower = [f \in FrontEnds |-> Gone(0)] /\ queue = <<>> /\ seats = Seats
  /\ front = [f \in FrontEnds |-> NewFront(1, 0)] /\ stray = 0
  /\ phase = [f \in FrontEnds |-> IF f \in Shaky THEN "shaky" ELSE "steady"]
  /\ borrow = [f \in FrontEnds |-> None] /\ loan = [f \in FrontEnds |-> None]

Exists(x) == x.handle # 0
Held(x) == x.granted - x.returned
Lent == Sum([f \in FrontEnds |-> Held(borrower[f])], FrontEnds)
Others(f) == SelectSeq(queue, LAMBDA g : g # f)

\* A message of a shaky front end may stay on its way after it has arrived, and so arrive again.
Rest(f, m) == IF phase[f] = "shaky" THEN {None, m} ELSE {None}

--------------------------------------------------------------------------------
(* Balancer *)

Answer(f, m) == loan' = IF phase[f] = "dead" THEN loan ELSE [loan EXCEPT ![f] = m]

\* The balancer stores the borrower and the queue, and sends a Loan.
Store(f, b, q) ==
  /\ borrower' = [borrower EXCEPT ![f] = b] /\ queue' = q
  /\ Answer(f, [handle |-> b.handle, id |-> b.id, age |-> b.age, granted |-> b.granted, due |-> b.due,
                tickets |-> b.tickets, keeps |-> AlwaysKeeps \/ \A i \in 1..Len(q) : q[i] = f])

\* Tickets are added and removed at the end of the queue, until the front end has n of them.
RECURSIVE Fit(_, _, _)
Fit(q, f, n) ==
  IF q = <<>> THEN [i \in 1..n |-> f]
  ELSE IF Head(q) # f THEN <<Head(q)>> \o Fit(Tail(q), f, n)
  ELSE IF n > 0 THEN <<f>> \o Fit(Tail(q), f, n - 1) ELSE Fit(Tail(q), f, 0)

Apply(f, b, m) ==
  Store(f, [b EXCEPT !.age = m.age, !.silent = 0,
                     !.returned = IF CountsNotTotals THEN @ + m.count ELSE Max(@, m.returned)],
        Fit(queue, f, Max(0, m.waiting - (IF GrantedWaits THEN 0 ELSE b.tickets - m.tickets))))

\* A Borrow without an id creates a borrower for an unknown handle, even if that handle has had one before.
OnBorrow(f) ==
  LET m == borrow[f]
      b == borrower[f]
  IN
  /\ Exists(m) /\ \E rest \in Rest(f, m) : borrow' = [borrow EXCEPT ![f] = rest]
  /\ IF m.handle = b.handle /\ m.id \in {0, b.id} THEN Apply(f, b, m)
     ELSE IF m.id = 0 THEN ~Exists(b) /\ b.id < MaxId /\ Apply(f, [Gone(b.id + 1) EXCEPT !.handle = m.handle], m)
     ELSE Answer(f, [None EXCEPT !.handle = m.handle]) /\ UNCHANGED <<borrower, queue>>
  /\ UNCHANGED <<seats, front, stray, phase>>

HasRoom == Lent + (IF SeatsApart THEN 0 ELSE seats) < Slots

Grant ==
  /\ queue # <<>> /\ HasRoom
  /\ Store(Head(queue), [borrower[Head(queue)] EXCEPT !.granted = @ + 1, !.tickets = @ + 1], Tail(queue))
  /\ UNCHANGED <<seats, front, stray, phase, borrow>>

LendAhead(f) ==
  /\ f \in Ahead /\ Exists(borrower[f]) /\ queue = <<>> /\ HasRoom
  /\ Store(f, [borrower[f] EXCEPT !.granted = @ + 1], queue)
  /\ UNCHANGED <<seats, front, stray, phase, borrow>>

\* A slot is recalled for a seat. That takes seconds, so it never overtakes the Loan that granted the slot.
Recall(f) ==
  /\ seats < Seats /\ Lent = Slots /\ Held(borrower[f]) > 0 /\ ~Exists(loan[f])
  /\ Store(f, [borrower[f] EXCEPT !.due = borrower[f].returned + 1], queue)
  /\ UNCHANGED <<seats, front, stray, phase, borrow>>

SetSeats(n) == seats' = n /\ UNCHANGED <<borrower, queue, front, stray, phase, borrow, loan>>
StartSeat == seats < Seats /\ Lent + seats < Slots /\ SetSeats(seats + 1)
StopSeat == seats > 0 /\ queue # <<>> /\ ~HasRoom /\ SetSeats(seats - 1)

LoseTickets(f) ==
  /\ borrower[f].silent > 0 /\ queue' = Others(f)
  /\ UNCHANGED <<borrower, seats, front, stray, phase, borrow, loan>>

\* The borrower of an abandoned handle may expire at any time. The next one waits for that, which saves a record.
Expire(f) ==
  /\ Exists(borrower[f]) /\ ~NeverExpire
  /\ \/ borrower[f].silent >= (IF FreeAfterLease THEN LeaseTicks ELSE Both)
     \/ phase[f] # "dead" /\ borrower[f].handle < front[f].handle
  /\ borrower' = [borrower EXCEPT ![f] = Gone(@.id)] /\ queue' = Others(f)
  /\ UNCHANGED <<seats, front, stray, phase, borrow, loan>>

--------------------------------------------------------------------------------
(* Front ends *)

\* Idle slots pay what is due, and then serve waiting requests. The others are held only while `keeps` is set.
Settle(r) ==
  LET idle  == Held(r) - r.busy
      paid  == Min(idle, Max(0, r.due - r.returned))
      begun == IF r.age < LeaseTicks THEN Min(idle - paid, r.waiting) ELSE 0
  IN [r EXCEPT !.returned = @ + (IF r.keeps THEN paid ELSE idle - begun), !.waiting = @ - begun, !.busy = @ + begun,
               !.work = IF begun > 0 THEN Timeout ELSE IF r.busy = 0 THEN 0 ELSE @]

BorrowOf(f, r) ==
  [handle |-> r.handle, id |-> r.id, age |-> 0, returned |-> r.returned, tickets |-> r.tickets, waiting |-> r.waiting,
   count |-> IF CountsNotTotals THEN Max(0, r.returned - front[f].returned) ELSE 0]

\* The front end settles its new state, and sends Borrow if it has news.
Become(f, new) ==
  \E r \in {Settle(new)} :
    /\ front' = [front EXCEPT ![f] = r]
    /\ borrow' = IF \E k \in {"handle", "returned", "waiting"} : r[k] # front[f][k]
                   THEN [borrow EXCEPT ![f] = BorrowOf(f, r)] ELSE borrow
    /\ UNCHANGED <<borrower, queue, seats, phase>>

IsActive(f) == Held(front[f]) > 0 \/ front[f].waiting > 0

Renew(f) ==
  /\ phase[f] # "dead" /\ IsActive(f) /\ borrow' = [borrow EXCEPT ![f] = BorrowOf(f, front[f])]
  /\ UNCHANGED <<borrower, queue, seats, front, stray, phase, loan>>

OnLoan(f) ==
  LET m == loan[f]
      r == front[f]
  IN
  /\ Exists(m) /\ \E rest \in Rest(f, m) : loan' = [loan EXCEPT ![f] = rest]
  /\ IF m.handle # r.handle THEN Become(f, r) /\ UNCHANGED stray
     ELSE IF m.id = 0 \/ (r.id \notin {0, m.id} /\ ~IgnoreNewId)
       THEN Become(f, NewFront(r.handle + 1, r.waiting)) /\ stray' = stray + r.busy
     ELSE /\ Become(f, [r EXCEPT !.id = m.id, !.age = IF LeaseFromLoan THEN 0 ELSE Min(@, m.age), !.keeps = m.keeps,
                                 !.granted = Max(@, m.granted), !.due = Max(@, m.due), !.tickets = Max(@, m.tickets)])
          /\ UNCHANGED stray

\* Callers may arrive for ever, so nothing relies on a front end becoming idle.
Arrive(f) ==
  /\ phase[f] # "dead" /\ front[f].waiting < MaxWaiting
  /\ Become(f, [front[f] EXCEPT !.waiting = @ + 1]) /\ UNCHANGED <<stray, loan>>

Leave(f) ==
  /\ phase[f] = "shaky" /\ front[f].waiting > 0
  /\ Become(f, [front[f] EXCEPT !.waiting = @ - 1]) /\ UNCHANGED <<stray, loan>>

\* The server is done with a request. A caller who leaves before that changes nothing, except in the mutant.
Done(f) ==
  /\ phase[f] # "dead" /\ front[f].busy > 0
  /\ Become(f, [front[f] EXCEPT !.busy = @ - 1, !.returned = IF front[f].keeps THEN @ ELSE @ + 1])
  /\ stray' \in (IF ReturnOnLeave THEN {stray, stray + 1} ELSE {stray}) /\ UNCHANGED loan

--------------------------------------------------------------------------------
(* Time and faults *)

\* The messages of a steady front end are prompt, so its time passes only while it has nothing to say.
\* A tick closes the requests at the end of the lease and the timeout, and ends those of a dead front end.
Tick(f) ==
  LET r == front[f]
      Older(x) == [x EXCEPT !.age = Min(@ + 1, Both)]
      ends == IF phase[f] = "dead" THEN r.work = 0 ELSE r.age + 1 >= Both /\ ~NeverClose
  IN
  /\ f \in Shaky /\ (phase[f] = "steady" => ~IsActive(f) /\ ~Exists(borrow[f]) /\ ~Exists(loan[f]))
  /\ front' = [front EXCEPT ![f] = [Older(r) EXCEPT !.work = Max(0, @ - 1), !.busy = IF ends THEN 0 ELSE @]]
  /\ borrower' = [borrower EXCEPT ![f] = IF Exists(@) THEN [Older(@) EXCEPT !.silent = Min(@ + 1, Both)] ELSE @]
  /\ borrow' = [borrow EXCEPT ![f] = Older(@)] /\ loan' = [loan EXCEPT ![f] = Older(@)]
  /\ UNCHANGED <<queue, seats, stray, phase>>

Lose(f) ==
  /\ phase[f] = "shaky"
  /\ \/ borrow' = [borrow EXCEPT ![f] = None] /\ UNCHANGED loan
     \/ loan' = [loan EXCEPT ![f] = None] /\ UNCHANGED borrow
  /\ UNCHANGED <<borrower, queue, seats, front, stray, phase>>

Recover(f) ==
  /\ phase[f] = "shaky" /\ phase' = [phase EXCEPT ![f] = "steady"]
  /\ UNCHANGED <<borrower, queue, seats, front, stray, borrow, loan>>

\* The requests of a dead front end stay at the server, and its last Borrow may still arrive.
Die(f) ==
  /\ phase[f] = "shaky" /\ phase' = [phase EXCEPT ![f] = "dead"] /\ loan' = [loan EXCEPT ![f] = None]
  /\ front' = [front EXCEPT ![f] = [NewFront(0, 0) EXCEPT !.busy = front[f].busy, !.work = front[f].work]]
  /\ UNCHANGED <<borrower, queue, seats, stray, borrow>>

Step ==
  \/ Grant \/ StartSeat \/ StopSeat
  \/ \E f \in FrontEnds : \/ OnBorrow(f) \/ LendAhead(f) \/ Recall(f) \/ LoseTickets(f) \/ Expire(f)
                          \/ Renew(f) \/ OnLoan(f) \/ Arrive(f) \/ Leave(f) \/ Done(f)
                          \/ Tick(f) \/ Lose(f) \/ Recover(f) \/ Die(f)

Next == IF \E f \in Instant : Exists(borrow[f]) \/ Exists(loan[f]) THEN \E f \in Instant : OnBorrow(f) \/ OnLoan(f) ELSE Step

\* Faults stop, and the server finishes the requests of living front ends. A seat does not take every slot that becomes free.
Spec ==
  /\ Init /\ [][Next]_vars /\ SF_vars(Grant) /\ WF_vars(StopSeat)
  /\ \A f \in FrontEnds : WF_vars(OnBorrow(f)) /\ WF_vars(OnLoan(f)) /\ WF_vars(Renew(f)) /\ WF_vars(Done(f))
  /\ \A f \in Shaky : WF_vars(Recover(f)) /\ WF_vars(Tick(f)) /\ WF_vars(Expire(f))

\* Only the differences of totals matter. TLC compares states by them, so the model needs no bound on requests.
\* A Borrow without an id counts from 0, so the totals are compared as they are while one is on its way.
Relative(f, x) ==
  LET base == IF phase[f] = "dead" THEN borrower[f] ELSE front[f] IN
  IF ~Exists(x) \/ x.id = 0 \/ x.id # base.id \/ (Exists(borrow[f]) /\ borrow[f].id = 0) THEN x ELSE
     [k \in DOMAIN x |-> CASE k \in {"granted", "returned"} -> x[k] - base.returned
                           [] k = "due" -> Max(0, x[k] - base.returned)
                           [] k = "tickets" -> x[k] - base.tickets
                           [] OTHER -> x[k]]
View == <<queue, seats, stray, phase,
          [f \in FrontEnds |-> <<Relative(f, borrower[f]), Relative(f, front[f]), Relative(f, borrow[f]), Relative(f, loan[f])>>]>>

--------------------------------------------------------------------------------
(* Promises *)

\* The server never has more requests than slots.
ServerHolds == seats + stray + Sum([f \in FrontEnds |-> front[f].busy], FrontEnds) <= Slots

\* The balancer never gets back more than it has lent, and never lends a slot that a seat has.
BooksHold == Lent + seats <= Slots /\ \A f \in FrontEnds : Held(borrower[f]) >= 0

\* A front end never has more tickets than it can have waiting requests, counting the grants that it has not seen.
TicketsHold ==
  \A f \in FrontEnds : front[f].id = borrower[f].id /\ Exists(borrower[f]) =>
    Len(queue) - Len(Others(f)) + borrower[f].tickets - front[f].tickets <= MaxWaiting

\* The oldest waiting request of each front end begins, as long as the model has borrower ids.
Served ==
  \A f \in FrontEnds : \/ []<>(front[f].waiting = 0 \/ (~Exists(borrower[f]) /\ borrower[f].id = MaxId))
                       \/ []<><<front'[f].waiting < front[f].waiting>>_vars

\* The front end learns of each grant and the balancer of each return, or else the borrower expires.
Agrees(f, total) == Held(borrower[f]) = 0 \/ (front[f].id = borrower[f].id /\ front[f][total] = borrower[f][total])
NothingLost == \A f \in FrontEnds : []<>Agrees(f, "granted") /\ []<>Agrees(f, "returned")
=============================================================================
