----------------------------- MODULE Snapshots -----------------------------
(* One node takes snapshots while it applies entries. It may be killed or lose *)
(* power at any step, and must then reach its state again from what it lists.  *)
(*                                                                             *)
(* A state is the number of entries applied. A snapshot has two halves, which  *)
(* are read at different times. The log itself is assumed to be on the disk.   *)
EXTENDS Naturals, FiniteSets

CONSTANTS MaxEntries, MaxFaults,
          \* mutants
          NoCopy,        \* the recorder reads the live state
          OverwriteCopy, \* the next snapshot's entry does not wait for the recorder
          ListEarly,     \* a snapshot is listed when its first half is recorded
          PurgeUnsynced  \* a purge does not first sync the list

None == 0
Kept == 2

VARIABLES
  applied,
  copy,      \* the spare tables
  taking,    \* the position of the snapshot that is being recorded, or None
  halves,    \* by position: what the archive holds, None for a missing half
  listed,
  synced,    \* the positions whose halves are on the disk
  onDisk,    \* the part of the list that is
  logStart,
  faults

vars == <<applied, copy, taking, halves, listed, synced, onDisk, logStart, faults>>

Positions == 1..MaxEntries
Empty == <<None, None>>
Newest(set) == IF set = {} THEN None ELSE CHOOSE p \in set : \A q \in set : q <= p
IsWhole(p) == halves[p][2] # None

Init ==
  /\ applied = 0 /\ copy = None /\ taking = None
  /\ halves = [p \in Positions |-> Empty]
  /\ listed = {} /\ synced = {} /\ onDisk = {}
  /\ logStart = 0 /\ faults = 0

Apply ==
  /\ applied < MaxEntries
  /\ applied' = applied + 1
  /\ UNCHANGED <<copy, taking, halves, listed, synced, onDisk, logStart, faults>>

Copy ==
  /\ applied < MaxEntries
  /\ taking = None \/ OverwriteCopy
  /\ applied' = applied + 1
  /\ copy' = applied'
  /\ IF taking = None
       THEN taking' = applied' /\ halves' = [halves EXCEPT ![applied'] = Empty]
       ELSE UNCHANGED <<taking, halves>>
  /\ UNCHANGED <<listed, synced, onDisk, logStart, faults>>

Record ==
  /\ taking # None /\ ~IsWhole(taking)
  /\ LET half == IF halves[taking][1] = None THEN 1 ELSE 2
     IN halves' = [halves EXCEPT ![taking][half] = IF NoCopy THEN applied ELSE copy]
  /\ listed' = IF ListEarly THEN listed \cup {taking} ELSE listed
  /\ UNCHANGED <<applied, copy, taking, synced, onDisk, logStart, faults>>

List ==
  /\ taking # None /\ IsWhole(taking)
  /\ listed' = listed \cup {taking}
  /\ taking' = None
  /\ UNCHANGED <<applied, copy, halves, synced, onDisk, logStart, faults>>

\* The kernel writes the list and the recordings in any order.
WriteBack ==
  /\ \/ onDisk' = listed /\ UNCHANGED synced
     \/ \E p \in Positions : IsWhole(p) /\ synced' = synced \cup {p} /\ UNCHANGED onDisk
  /\ UNCHANGED <<applied, copy, taking, halves, listed, logStart, faults>>

Purge ==
  /\ Cardinality(listed) >= Kept
  /\ logStart' = Newest(listed \ {Newest(listed)})
  /\ halves' = [p \in Positions |-> IF p < logStart' THEN Empty ELSE halves[p]]
  /\ synced' = {p \in listed : p >= logStart' /\ IsWhole(p)}
  /\ onDisk' = IF PurgeUnsynced THEN onDisk ELSE listed
  /\ UNCHANGED <<applied, copy, taking, listed, faults>>

\* Recovery drops what is listed but not whole, and replays from the newest snapshot left.
Restart(list, kept) ==
  /\ faults < MaxFaults /\ faults' = faults + 1
  /\ halves' = [p \in Positions |-> IF p \in kept THEN halves[p] ELSE Empty]
  /\ listed' = {p \in list : halves'[p][2] # None}
  /\ onDisk' = listed' /\ synced' = listed'
  /\ applied' = Newest(listed')
  /\ copy' = None /\ taking' = None
  /\ UNCHANGED logStart

Kill == Restart(listed, Positions)
LosePower == Restart(onDisk, synced)

Next == Apply \/ Copy \/ Record \/ List \/ WriteBack \/ Purge \/ Kill \/ LosePower

Spec == Init /\ [][Next]_vars

\* Backups and rejoining nodes take the newest listed snapshot without a check.
ListedIsWhole == \A p \in listed : p >= logStart => IsWhole(p)

ListedIsItsState == \A p \in listed : IsWhole(p) => halves[p] = <<p, p>>

LogContinues == Newest(listed) >= logStart
=============================================================================
