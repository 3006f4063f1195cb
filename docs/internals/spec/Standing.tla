------------------------------ MODULE Standing ------------------------------
(* Standing bookings (rules 66 to 68): a worker that is cut off together with a *)
(* front end may begin runs even after it is declared dead.                     *)
(*                                                                              *)
(* The model has one such worker and one limit. The other workers are only a    *)
(* number of runs. Every time is a countdown in ticks. A lease starts with its  *)
(* acknowledgement, because a delay only shortens it (Lease.tla).               *)
EXTENDS Integers, FiniteSets

CONSTANTS Limit, LeaseTicks, Grace, Timeout, Policies,
          Reach,             \* a retry comes less than this long after the first attempt
          \* mutants
          AllStand,          \* 66: more than half of a limit may be standing
          LeaseForAll,       \* 67: the outage lease also covers ordinary bookings
          FreeAsOrdinary,    \* 67: a dead worker's standing slots are freed with its other slots
          ForgetEarlier,     \* 67: a lowered policy also applies to leases that were already granted
          DoubtFromDeath,    \* 67: retries are refused only for the usual time after a death
          WholeAfterRestore, \* 67: the whole limit is granted after a restore
          TrustAfterRestore, \* 67: retries are refused only for the usual time after a restore
          SkipSilent         \* 68: a lookup skips a worker whose death is postponed

VARIABLES
  booked,  \* [slot -> the kind of booking that the front end holds]
  run,     \* [slot -> ticks until its run times out]
  real,    \* countdowns in real time: the two leases, and the time left for a retry
  link, counted, policy, others, \* the balancer
  wait,    \* its countdowns, in cluster time
  first, retried \* the two attempts of one request

vars == <<booked, run, real, link, counted, policy, others, wait, first, retried>>

Slots == 1..Limit
Half == Limit \div 2
Max(a, b) == IF a > b THEN a ELSE b
Down(f) == [x \in DOMAIN f |-> Max(0, f[x] - 1)]
Count(kind) == Cardinality({s \in Slots : counted[s] = kind})

Init ==
  /\ booked = [s \in Slots |-> "none"] /\ counted = booked
  /\ run = [s \in Slots |-> 0]
  /\ real = [lease |-> 0, outage |-> 0, retry |-> 0]
  /\ link = "active" /\ policy \in Policies /\ others = 0
  /\ wait = [grace |-> 0, earlier |-> 0, ordinary |-> 0, standing |-> 0, settle |-> 0, hidden |-> 0, doubt |-> 0]
  /\ first = "sent" /\ retried = FALSE

\* Cluster time stands still without a leader.
Tick ==
  /\ run' = Down(run) /\ real' = Down(real)
  /\ wait' \in {wait, Down(wait)}
  /\ UNCHANGED <<booked, link, counted, policy, others, first, retried>>

--------------------------------------------------------------------------------
(* Worker *)

HasLease(s) ==
  /\ booked[s] # "none"
  /\ real.lease > 0 \/ (real.outage > 0 /\ (booked[s] = "standing" \/ LeaseForAll))

Ack ==
  /\ link = "active"
  /\ real' = [real EXCEPT !.lease = LeaseTicks, !.outage = policy]
  /\ UNCHANGED <<booked, run, link, counted, policy, others, wait, first, retried>>

\* The run is the request's first attempt, or any other call.
Begin(s) ==
  /\ HasLease(s) /\ run[s] = 0
  /\ run' = [run EXCEPT ![s] = Timeout]
  /\ \/ first = "sent" /\ first' = "ran" /\ real' = [real EXCEPT !.retry = Reach]
     \/ UNCHANGED <<first, real>>
  /\ UNCHANGED <<booked, link, counted, policy, others, wait, retried>>

End(s) ==
  /\ link = "active" /\ run[s] = 0
  /\ booked' = [booked EXCEPT ![s] = "none"] /\ counted' = booked'
  /\ UNCHANGED <<run, real, link, policy, others, wait, first, retried>>

--------------------------------------------------------------------------------
(* Balancer *)

SetAside == IF wait.hidden > 0 /\ ~WholeAfterRestore THEN Max(0, Half - Count("standing")) ELSE 0
HasRoom == wait.settle = 0 /\ Count("ordinary") + Count("standing") + others + SetAside < Limit

\* the longest outage lease that the worker may hold
Leased == Max(wait.earlier, policy)

Book(s, kind) ==
  /\ link = "active" /\ counted[s] = "none" /\ HasRoom
  /\ kind = "standing" => policy > 0 /\ (Count("standing") < Half \/ AllStand)
  /\ booked' = [booked EXCEPT ![s] = kind] /\ counted' = booked'
  /\ UNCHANGED <<run, real, link, policy, others, wait, first, retried>>

Elsewhere ==
  /\ (HasRoom /\ others' = others + 1) \/ (others > 0 /\ others' = others - 1)
  /\ UNCHANGED <<booked, run, real, link, counted, policy, wait, first, retried>>

SetPolicy ==
  /\ link # "dead"
  /\ policy' \in Policies \ {policy}
  /\ wait' = [wait EXCEPT !.earlier = IF ForgetEarlier THEN 0 ELSE Leased]
  /\ UNCHANGED <<booked, run, real, link, counted, others, first, retried>>

DisconnectOrResume ==
  /\ \/ link = "active" /\ link' = "silent" /\ wait' = [wait EXCEPT !.grace = Grace]
     \/ link = "silent" /\ link' = "active" /\ wait' = [wait EXCEPT !.grace = 0]
  /\ UNCHANGED <<booked, run, real, counted, policy, others, first, retried>>

Stranded == IF Count("standing") > 0 THEN Leased + Timeout ELSE 0

\* Nothing forces this step, so a death may be postponed for any time (rule 68).
Bury ==
  /\ link = "silent" /\ wait.grace = 0
  /\ link' = "dead"
  /\ wait' = [wait EXCEPT !.ordinary = Timeout,
                          !.standing = IF FreeAsOrdinary THEN Timeout ELSE Stranded,
                          !.doubt = Reach + (IF DoubtFromDeath THEN 0 ELSE Stranded)]
  /\ UNCHANGED <<booked, run, real, counted, policy, others, first, retried>>

Free(s) ==
  /\ link = "dead" /\ counted[s] # "none" /\ wait[counted[s]] = 0
  /\ counted' = [counted EXCEPT ![s] = "none"]
  /\ UNCHANGED <<booked, run, real, link, policy, others, wait, first, retried>>

\* A restore with its epoch raise. The backup knows the policy, but only some of the bookings.
Restore(known) ==
  /\ link # "dead" /\ real.lease = 0
  /\ link' = "dead" /\ others' = 0
  /\ counted' = [s \in Slots |-> IF s \in known THEN counted[s] ELSE "none"]
  /\ LET hidden == IF Leased > 0 THEN Leased + Timeout ELSE 0 IN
     wait' = [wait EXCEPT !.grace = 0, !.settle = Timeout, !.hidden = hidden,
                          !.ordinary = Timeout, !.standing = Leased + Timeout,
                          !.doubt = Reach + (IF TrustAfterRestore THEN 0 ELSE hidden)]
  /\ UNCHANGED <<booked, run, real, policy, first, retried>>

\* The retry runs elsewhere if its lookup finds nothing. A worker that responds bars the first attempt.
Retry ==
  /\ ~retried /\ (first = "sent" \/ real.retry > 0)
  /\ \/ link # "dead" /\ first = "sent" /\ first' = "barred"
     \/ link = "dead" /\ wait.doubt = 0 /\ UNCHANGED first
     \/ link = "silent" /\ wait.grace = 0 /\ SkipSilent /\ UNCHANGED first
  /\ retried' = TRUE
  /\ UNCHANGED <<booked, run, real, link, counted, policy, others, wait>>

Next ==
  \/ Tick \/ Ack \/ Elsewhere \/ SetPolicy \/ DisconnectOrResume \/ Bury \/ Retry
  \/ \E s \in Slots : Begin(s) \/ End(s) \/ Free(s) \/ Book(s, "ordinary") \/ Book(s, "standing")
  \/ \E known \in SUBSET Slots : Restore(known)

Spec == Init /\ [][Next]_vars

--------------------------------------------------------------------------------
\* A slot that a restore hides is set aside rather than freed.
FreedSlotHasNoLease ==
  \A s \in Slots : counted[s] = "none" /\ HasLease(s) => booked[s] = "standing" /\ wait.hidden > 0

LimitHolds == Cardinality({s \in Slots : run[s] > 0}) + others <= Limit

AtMostOnce == ~(first = "ran" /\ retried)
=============================================================================
