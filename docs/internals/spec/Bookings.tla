------------------------------ MODULE Bookings ------------------------------
(* A booking is a placement that lasts: under its token the client sends run    *)
(* after run straight to the worker. The balancer hears only of the worker's    *)
(* last word, which frees the slot. Who gives a booking up for whom is          *)
(* Shares.tla; the worker's own lease is Lease.tla.                             *)
(*                                                                              *)
(* Payloads may be lost, repeated, delayed and reordered. Those that can change *)
(* nothing any more leave their set, which keeps the states few. Last words are *)
(* events and recalls are commands, so they arrive once there is a link         *)
(* (Resync.tla). A worker has one sandbox with one slot.                        *)
(* A living client may call for ever: nothing here relies on its booking        *)
(* becoming idle.                                                               *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Slots, Clients, Limit, MaxToken, MaxFaults,
          Mortal,          \* clients that may die
          Calls1, Calls2,  \* how many calls client 1 makes, and each other
          Apart,           \* TRUE: client n has its own function, in slot n; the limit is over all
          Starting,        \* slots whose sandbox has still to start
          \* mutants: each TRUE leaves out one rule
          BeginAfterEnd,   \* 45: a run begins though the worker has ended the booking
          RepeatBegins,    \* 45: a run number that has begun begins again
          RecallOnce,      \* 47: bookings are recalled only in the entry that makes somebody wait
          Reopen,          \* 47: a withdrawn recall reopens a booking though a run was refused meanwhile
          FreeUnderRun,    \* 48: the last word is said while a run goes on
          RequeueBegun,    \* 48: the last word sends the first call back to the queue though it began
          IdleStays,       \* 48: nobody ends the idle booking of a dead client
          UnheardStays,    \* 48: a booking of which its worker never heard does not expire
          RefusalIsProof,  \* 49: the client takes every refusal for "never began"
          RefuseForNow     \* 49: a refusal leaves the booking as it is

None == [token |-> 0, client |-> 0]
Open == 98 \* the log knows no end of the booking
Lost == 99 \* its worker died, or forgot it

VARIABLES
  \* balancer (replicated)
  holder,    \* [Slots -> token and client of the booking], counted until the worker's last word
  recalled,  \* slots whose booking is recalled
  queue,     \* clients whose call waits, first come first
  nextToken,
  link,      \* [Slots -> {"up","cut","dead"}]
  ready,     \* slots whose sandbox has started
  told,      \* [Clients -> what the log says of the booking in use: Open, Lost or the last run that began]
  \* workers
  lease,     \* slots whose worker may begin runs
  newest,    \* [Slots -> newest token, its last run that began, {"open","recalled","over"}]
  run,       \* [Slots -> number of the run that goes on, 0: none]
  words,     \* last words on their way to the balancer
  results,   \* clients whose present run is over and whose result is kept
  refused,   \* [Clients -> how their present run was refused]
  \* clients
  state,     \* [Clients -> {"idle","waiting","running","dead"}]
  call,      \* [Clients -> number of the present call]
  mine,      \* [Clients -> slot, token and run in use, and whether the next call may use them]
  payloads,
  \* observation
  begins,    \* [Clients -> [call -> how often it began]]
  faults

balancer == <<holder, recalled, queue, nextToken, link, ready, told>>
worker   == <<lease, newest, run, words, results, refused>>
client   == <<state, call, mine, payloads>>
vars     == <<balancer, worker, client, begins, faults>>

CallsOf(c) == IF c = 1 THEN Calls1 ELSE Calls2
SlotsOf(c) == IF Apart THEN {c} ELSE Slots

Init ==
  /\ holder = [s \in Slots |-> None] /\ recalled = {} /\ queue = <<>> /\ nextToken = 1
  /\ link = [s \in Slots |-> "up"] /\ ready = Slots \ Starting
  /\ told = [c \in Clients |-> Open]
  /\ lease = Slots
  /\ newest = [s \in Slots |-> [token |-> 0, run |-> 0, state |-> "over"]]
  /\ run = [s \in Slots |-> 0]
  /\ words = {} /\ results = {} /\ refused = [c \in Clients |-> "no"]
  /\ state = [c \in Clients |-> "idle"] /\ call = [c \in Clients |-> 1]
  /\ mine = [c \in Clients |-> [slot |-> 0, token |-> 0, run |-> 0, usable |-> FALSE]]
  /\ payloads = {}
  /\ begins = [c \in Clients |-> [k \in 1..CallsOf(c) |-> 0]]
  /\ faults = 0

InFlight == Cardinality({s \in Slots : holder[s] # None})
Waits(c) == \E i \in 1..Len(queue) : queue[i] = c
IsFree(s) == s \in ready /\ link[s] = "up" /\ holder[s] = None
Finds(c) == \E s \in SlotsOf(c) : IsFree(s)

\* the bookings that keep c waiting: those of its own slots, or any where only the limit is in the way
InTheWay(c) ==
  {s \in Slots : /\ holder[s] # None /\ link[s] = "up"
                 /\ IF Finds(c) THEN InFlight >= Limit ELSE s \in SlotsOf(c)}

Fault == faults < MaxFaults /\ faults' = faults + 1

--------------------------------------------------------------------------------
(* Balancer *)

\* the first in the queue that finds a slot gets it (rule 44)
Grant(s) ==
  \E i \in 1..Len(queue) :
    /\ IsFree(s) /\ s \in SlotsOf(queue[i]) /\ InFlight < Limit /\ nextToken <= MaxToken
    /\ \A j \in 1..(i - 1) : ~Finds(queue[j])
    /\ holder' = [holder EXCEPT ![s] = [token |-> nextToken, client |-> queue[i]]]
    /\ queue' = SubSeq(queue, 1, i - 1) \o SubSeq(queue, i + 1, Len(queue))
    /\ nextToken' = nextToken + 1
    /\ UNCHANGED <<recalled, link, ready, told, worker, client, begins, faults>>

\* what is in the way changes while one waits, so the balancer looks again and again (rule 47)
Recall(c) ==
  /\ Waits(c) /\ ~RecallOnce /\ ~(InTheWay(c) \subseteq recalled)
  /\ recalled' = recalled \cup InTheWay(c)
  /\ UNCHANGED <<holder, queue, nextToken, link, ready, told, worker, client, begins, faults>>

\* nobody waits for what the booking holds any more (rule 47)
Withdraw(s) ==
  /\ s \in recalled /\ holder[s].token = newest[s].token
  /\ \A c \in Clients : Waits(c) => s \notin InTheWay(c)
  /\ recalled' = recalled \ {s}
  /\ UNCHANGED <<holder, queue, nextToken, link, ready, told, worker, client, begins, faults>>

\* its worker has not named the token in time: Placed, the payload or the client was lost (rule 48)
Expire(s) ==
  /\ holder[s].token > newest[s].token /\ link[s] = "up" /\ s \notin recalled /\ ~UnheardStays
  /\ IF state[holder[s].client] = "dead" THEN UNCHANGED faults ELSE Fault
  /\ recalled' = recalled \cup {s}
  /\ UNCHANGED <<holder, queue, nextToken, link, ready, told, worker, client, begins>>

\* the worker's last word frees the slot. A call that never began goes back to the head of the queue (rule 48)
Apply(w) ==
  LET c == holder[w.slot].client IN
  /\ w \in words /\ link[w.slot] = "up"
  /\ words' = words \ {w}
  /\ IF holder[w.slot].token # w.token THEN UNCHANGED <<holder, recalled, queue, told>> ELSE
     /\ holder' = [holder EXCEPT ![w.slot] = None]
     /\ recalled' = recalled \ {w.slot}
     /\ queue' = IF (w.run = 0 \/ RequeueBegun) /\ state[c] # "dead" THEN <<c>> \o queue ELSE queue
     /\ told' = IF mine[c].token = w.token THEN [told EXCEPT ![c] = w.run] ELSE told
  /\ UNCHANGED <<nextToken, link, ready, lease, newest, run, results, refused, client, begins, faults>>

Started(s) ==
  /\ s \notin ready /\ ready' = ready \cup {s}
  /\ UNCHANGED <<holder, recalled, queue, nextToken, link, told, worker, client, begins, faults>>

Cut(s) ==
  /\ link[s] = "up" /\ Fault
  /\ link' = [link EXCEPT ![s] = "cut"]
  /\ UNCHANGED <<holder, recalled, queue, nextToken, ready, told, worker, client, begins>>

Return(s) ==
  /\ link[s] = "cut"
  /\ link' = [link EXCEPT ![s] = "up"]
  /\ lease' = lease \cup {s}
  /\ UNCHANGED <<holder, recalled, queue, nextToken, ready, told, newest, run, words, results, refused,
                 client, begins, faults>>

\* the grace is over, and so is the lease (rule 24). A client that had sent nothing yet asks again
GiveUp(s) ==
  LET h == holder[s] IN
  /\ link[s] = "cut" /\ s \notin lease
  /\ link' = [link EXCEPT ![s] = "dead"]
  /\ told' = IF h # None /\ mine[h.client].token = h.token THEN [told EXCEPT ![h.client] = Lost] ELSE told
  /\ queue' = IF h # None /\ mine[h.client].token < h.token /\ state[h.client] # "dead"
                THEN Append(queue, h.client) ELSE queue
  /\ UNCHANGED <<holder, recalled, nextToken, ready, worker, client, begins, faults>>

\* time limit and margin have passed, or a new incarnation is there: nothing runs (rule 26)
FreeLost(s) ==
  /\ link[s] = "dead" /\ run[s] = 0
  /\ holder' = [holder EXCEPT ![s] = None] /\ recalled' = recalled \ {s}
  /\ link' = [link EXCEPT ![s] = "up"] /\ lease' = lease \cup {s}
  /\ newest' = [newest EXCEPT ![s] = [token |-> nextToken - 1, run |-> Lost, state |-> "over"]]
  /\ results' = {c \in results : mine[c].slot # s}
  /\ words' = {w \in words : w.slot # s}
  /\ UNCHANGED <<queue, nextToken, ready, told, run, refused, client, begins, faults>>

--------------------------------------------------------------------------------
(* Workers *)

Word(s, token, n) == [slot |-> s, token |-> token, run |-> n]

\* the run on whose answer its client waits
IsPresent(m) == state[m.client] = "running" /\ mine[m.client].token = m.token /\ mine[m.client].run = m.run

\* payloads that still matter once the slot has seen the token
Relevant(s, token) == {m \in payloads : m.slot # s \/ m.token >= token \/ IsPresent(m)}

LeaseEnds(s) ==
  /\ link[s] = "cut" /\ s \in lease
  /\ lease' = lease \ {s}
  /\ UNCHANGED <<balancer, newest, run, words, results, refused, client, begins, faults>>

Answer(m, why) == refused' = IF IsPresent(m) THEN [refused EXCEPT ![m.client] = why] ELSE refused

Begin(m) ==
  /\ run' = [run EXCEPT ![m.slot] = m.run]
  /\ newest' = [newest EXCEPT ![m.slot] = [token |-> m.token, run |-> m.run, state |-> "open"]]
  /\ begins' = [begins EXCEPT ![m.client][m.call] = @ + 1]
  /\ payloads' = Relevant(m.slot, m.token)
  /\ UNCHANGED <<words, refused>>

\* the booking ends first, so that no late copy can begin (rule 49)
Refuse(m) ==
  LET s == m.slot
      last == IF m.token = newest[s].token THEN newest[s].run ELSE 0
  IN
  /\ Answer(m, "never")
  /\ IF RefuseForNow /\ m.token = newest[s].token THEN UNCHANGED <<newest, words, payloads>> ELSE
     /\ newest' = [newest EXCEPT ![s] = [token |-> m.token, run |-> last, state |-> "over"]]
     /\ words' = IF run[s] = 0 THEN words \cup {Word(s, m.token, last)} ELSE words
     /\ payloads' = Relevant(s, m.token)
  /\ UNCHANGED <<run, begins>>

\* only a run number above the last can begin (rule 45); only of such a one a refusal says that it never will (rule 49)
Payload(m) ==
  LET s == m.slot
      n == newest[s]
      Only(why) == Answer(m, why) /\ refused' # refused /\ UNCHANGED <<newest, run, words, payloads, begins>>
  IN
  /\ m \in payloads
  /\ IF m.token < n.token \/ (m.token = n.token /\ n.run = Lost) THEN Only("unknown")
     ELSE IF m.token = n.token /\ m.run <= n.run /\ ~(RepeatBegins /\ run[s] = 0 /\ n.state = "open")
       THEN run[s] # m.run /\ m.client \notin results /\ Only("begun")
     ELSE IF m.token = n.token /\ n.state = "over" /\ ~BeginAfterEnd THEN Only("never")
     ELSE IF s \in lease /\ run[s] = 0 THEN Begin(m)
     ELSE Refuse(m)
  /\ UNCHANGED <<balancer, lease, results, state, call, mine, faults>>

RunEnds(s) ==
  LET n == newest[s] IN
  /\ run[s] # 0
  /\ run' = [run EXCEPT ![s] = 0]
  /\ results' = results \cup {c \in Clients : state[c] = "running" /\ mine[c].token = n.token /\ mine[c].run = run[s]}
  /\ IF n.state = "open" THEN UNCHANGED <<newest, words>> ELSE
     /\ newest' = [newest EXCEPT ![s].state = "over"]
     /\ words' = words \cup {Word(s, n.token, n.run)}
  /\ UNCHANGED <<balancer, lease, refused, client, begins, faults>>

\* a recalled booking ends at once, or with the run that goes on (rule 47)
Recalled(s) ==
  LET t == holder[s].token
      last == IF t = newest[s].token THEN newest[s].run ELSE 0
  IN
  /\ s \in recalled /\ link[s] = "up"
  /\ t > newest[s].token \/ (t = newest[s].token /\ newest[s].state = "open")
  /\ newest' = [newest EXCEPT ![s] = [token |-> t, run |-> last, state |-> IF run[s] = 0 THEN "over" ELSE "recalled"]]
  /\ words' = IF run[s] = 0 \/ FreeUnderRun THEN words \cup {Word(s, t, last)} ELSE words
  /\ payloads' = Relevant(s, t)
  /\ UNCHANGED <<balancer, lease, run, results, refused, state, call, mine, begins, faults>>

\* the recall is withdrawn before the run has ended: the booking goes on, unless a run was refused (rule 47)
Withdrawn(s) ==
  /\ s \notin recalled /\ link[s] = "up" /\ run[s] # 0
  /\ newest[s].state = "recalled" \/ (Reopen /\ newest[s].state = "over")
  /\ newest' = [newest EXCEPT ![s].state = "open"]
  /\ UNCHANGED <<balancer, lease, run, words, results, refused, client, begins, faults>>

\* no run has come for a while, its time is over, or its client has returned it (rule 48)
IdleEnds(s) ==
  /\ run[s] = 0 /\ newest[s].state = "open" /\ ~IdleStays
  /\ newest' = [newest EXCEPT ![s].state = "over"]
  /\ words' = words \cup {Word(s, newest[s].token, newest[s].run)}
  /\ UNCHANGED <<balancer, lease, run, results, refused, client, begins, faults>>

\* a kept result is dropped for its age or size (rule 43)
Drop(c) ==
  /\ c \in results /\ Fault
  /\ results' = results \ {c}
  /\ UNCHANGED <<balancer, lease, newest, run, words, refused, client, begins>>

--------------------------------------------------------------------------------
(* Clients: one call after another *)

Send(c, s, token, n) ==
  /\ payloads' = payloads \cup {[slot |-> s, token |-> token, run |-> n, client |-> c, call |-> call[c]]}
  /\ mine' = [mine EXCEPT ![c] = [slot |-> s, token |-> token, run |-> n, usable |-> TRUE]]
  /\ state' = [state EXCEPT ![c] = "running"]
  /\ refused' = [refused EXCEPT ![c] = "no"]
  /\ results' = results \ {c}

Waiting(c) ==
  /\ state' = [state EXCEPT ![c] = "waiting"]
  /\ mine' = [mine EXCEPT ![c].usable = FALSE, ![c].run = 0]

Invoke(c) ==
  /\ Waiting(c)
  /\ queue' = Append(queue, c)
  /\ recalled' = IF RecallOnce THEN recalled \cup InTheWay(c) ELSE recalled

\* the next call: under the booking, else through the log
Call(c) ==
  /\ state[c] = "idle" /\ call[c] <= CallsOf(c)
  /\ IF mine[c].usable
       THEN Send(c, mine[c].slot, mine[c].token, mine[c].run + 1) /\ UNCHANGED <<queue, recalled>>
       ELSE Invoke(c) /\ UNCHANGED <<payloads, refused, results>>
  /\ UNCHANGED <<holder, nextToken, link, ready, told, lease, newest, run, words, call, begins, faults>>

\* Placed: a newer token for the same call proves that run 1 never began under the older one
Placed(c) ==
  /\ state[c] = "waiting" \/ (state[c] = "running" /\ mine[c].run = 1)
  /\ \E s \in Slots : /\ holder[s].client = c /\ holder[s].token > mine[c].token /\ link[s] # "dead"
                      /\ Send(c, s, holder[s].token, 1)
  /\ told' = [told EXCEPT ![c] = Open]
  /\ UNCHANGED <<holder, recalled, queue, nextToken, link, ready, lease, newest, run, words, call, begins, faults>>

\* the call has its end: a result, or UNKNOWN
Ended(c, usable) ==
  /\ state' = [state EXCEPT ![c] = "idle"]
  /\ call' = [call EXCEPT ![c] = @ + 1]
  /\ mine' = [mine EXCEPT ![c].usable = usable]
  /\ UNCHANGED <<queue, recalled>>

\* the call never began. Under run 1 the log still has it and queues it again; a later one is a new Invoke
Again(c) ==
  /\ IF mine[c].run = 1 THEN Waiting(c) /\ UNCHANGED <<queue, recalled>> ELSE Invoke(c)
  /\ UNCHANGED call

\* what the worker answers or, where that proves nothing or is lost, what the log says
Learn(c) ==
  /\ state[c] = "running"
  /\ IF c \in results THEN Ended(c, TRUE) ELSE
     \/ refused[c] = "never" /\ Again(c)
     \/ refused[c] = "begun" /\ Ended(c, TRUE)
     \/ refused[c] \in {"begun", "unknown"} /\ RefusalIsProof /\ mine[c].run > 1 /\ Again(c)
     \/ told[c] < mine[c].run /\ Again(c)
     \/ told[c] >= mine[c].run /\ told[c] # Open /\ Ended(c, FALSE)
  /\ UNCHANGED <<holder, nextToken, link, ready, told, worker, payloads, begins, faults>>

\* its caller stops waiting; the run may go on, and the next call comes too early
Abandon(c) ==
  /\ state[c] = "running" /\ mine[c].run > 1 /\ Fault
  /\ Ended(c, TRUE)
  /\ UNCHANGED <<holder, nextToken, link, ready, told, worker, payloads, begins>>

Die(c) ==
  /\ c \in Mortal /\ state[c] # "dead"
  /\ state' = [state EXCEPT ![c] = "dead"]
  /\ queue' = SelectSeq(queue, LAMBDA x : x # c)
  /\ UNCHANGED <<holder, recalled, nextToken, link, ready, told, worker, call, mine, payloads, begins, faults>>

--------------------------------------------------------------------------------
Next ==
  \/ \E s \in Slots : \/ Grant(s) \/ Withdraw(s) \/ Expire(s) \/ Started(s) \/ Cut(s) \/ Return(s) \/ GiveUp(s)
                      \/ FreeLost(s) \/ LeaseEnds(s) \/ RunEnds(s) \/ Recalled(s) \/ Withdrawn(s) \/ IdleEnds(s)
  \/ \E c \in Clients : Recall(c) \/ Call(c) \/ Placed(c) \/ Learn(c) \/ Drop(c) \/ Abandon(c) \/ Die(c)
  \/ \E m \in payloads : Payload(m)
  \/ \E w \in words : Apply(w)

IsOfDead(s) == holder[s] # None /\ state[holder[s].client] = "dead"

\* all that goes on by itself; a living client need neither call again nor leave its booking idle
Spec ==
  /\ Init /\ [][Next]_vars
  /\ \A s \in Slots : /\ WF_vars(Grant(s)) /\ WF_vars(Started(s)) /\ WF_vars(Recalled(s)) /\ WF_vars(RunEnds(s))
                      /\ WF_vars(Return(s) \/ GiveUp(s)) /\ WF_vars(FreeLost(s))
                      /\ WF_vars(IsOfDead(s) /\ (Expire(s) \/ IdleEnds(s)))
  /\ \A c \in Clients : /\ WF_vars(Recall(c)) /\ WF_vars(Placed(c)) /\ WF_vars(Learn(c))
                        /\ WF_vars(\E m \in payloads : m.client = c /\ IsPresent(m) /\ Payload(m))
  /\ WF_vars(\E w \in words : Apply(w))

--------------------------------------------------------------------------------
(* Promises *)

TypeOk ==
  /\ \A s \in Slots : holder[s].token <= MaxToken /\ newest[s].token <= MaxToken /\ run[s] \in {0, newest[s].run}
  /\ \A c \in Clients : call[c] <= CallsOf(c) + 1

\* what runs is what holds the slot
RunIsHeld == \A s \in Slots : run[s] # 0 => holder[s].token = newest[s].token

\* a booking counts whether it runs or not, so limits are exact
LimitHolds == /\ InFlight <= Limit
              /\ Cardinality({s \in Slots : run[s] # 0}) <= Limit

\* a call begins at most once, whatever was refused, repeated or sent again under a new token
AtMostOnce == \A c \in Clients : \A k \in 1..CallsOf(c) : begins[c][k] <= 1

\* only a living client's call waits, and it waits once
QueueIsTrue == \A i \in 1..Len(queue) : /\ state[queue[i]] \in {"waiting", "running"}
                                        /\ \A j \in 1..Len(queue) : queue[i] = queue[j] => i = j

\* who waits is served though others call for ever, as long as the model has tokens
Served == \A c \in Clients : Waits(c) ~> (~Waits(c) \/ nextToken > MaxToken)

\* a call that was sent has an end
Answered == \A c \in Clients : (state[c] = "running") ~> (state[c] # "running")

\* a dead client holds nothing
NothingLeaked == \A s \in Slots : IsOfDead(s) ~> ~IsOfDead(s)
=============================================================================
