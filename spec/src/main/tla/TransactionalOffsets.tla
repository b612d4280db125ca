------------------------ MODULE TransactionalOffsets ------------------------
(***************************************************************************)
(* One key of __consumer_offsets: its committed offset, the offsets that   *)
(* open transactions hold for it, and checkpoints of both                  *)
(* (docs/internals/transactions.md).                                       *)
(*                                                                         *)
(* A transaction's commit replaces the committed offset only if its record *)
(* is the later one.  A checkpoint writes the entries again, so it must    *)
(* keep their order wherever a failover interrupts it.                     *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS
  Producers,
  MaxWrites,       \* offsets, markers and tombstones
  MaxCheckpoints,
  Mutation         \* "none", or the name of a planted bug

Plain == "plain"

VARIABLES
  log,          \* the records from the log start on
  expected,     \* the entries that the writes alone produce, oldest first
  unwritten,    \* batches of the checkpoint in progress
  start,        \* records before the checkpoint in progress
  writes,
  checkpoints

vars == <<log, expected, unwritten, start, writes, checkpoints>>

Without(entries, owner) == SelectSeq(entries, LAMBDA entry : entry.owner # owner)

Commit(entries, owner) ==
  LET Places(who) == {i \in DOMAIN entries : entries[i].owner = who}
      rest == Without(entries, Plain)
  IN IF \E i \in Places(owner) : \A j \in Places(Plain) : j < i
     THEN [i \in DOMAIN rest |->
             IF rest[i].owner = owner THEN [rest[i] EXCEPT !.owner = Plain] ELSE rest[i]]
     ELSE Without(entries, owner)

Apply(entries, record) ==
  CASE record.kind = "offset" -> Append(Without(entries, record.owner), record)
    [] record.kind = "commit" -> Commit(entries, record.owner)
    [] record.kind = "abort" -> Without(entries, record.owner)
    [] record.kind = "tombstone" -> << >>

RECURSIVE Load(_)
Load(count) == IF count = 0 THEN << >> ELSE Apply(Load(count - 1), log[count])
Loaded == Load(Len(log))

Init ==
  log = << >> /\ expected = << >> /\ unwritten = << >> /\ start = 0 /\ writes = 0 /\ checkpoints = 0

Write ==
  /\ unwritten = << >> /\ writes < MaxWrites /\ writes' = writes + 1
  /\ \E record \in [kind : {"offset"}, owner : Producers \cup {Plain}, value : {writes}]
                   \cup [kind : {"commit", "abort"}, owner : Producers] \cup [kind : {"tombstone"}] :
       log' = Append(log, record) /\ expected' = Apply(expected, record)
  /\ UNCHANGED <<unwritten, start, checkpoints>>

BeginCheckpoint ==
  /\ unwritten = << >> /\ checkpoints < MaxCheckpoints /\ checkpoints' = checkpoints + 1
  /\ unwritten' = IF Mutation = "CheckpointSplitsKey" THEN [i \in DOMAIN Loaded |-> <<Loaded[i]>>]
                  ELSE <<Loaded>>
  /\ start' = Len(log)
  /\ UNCHANGED <<log, expected, writes>>

\* The log before a complete checkpoint may be deleted.
WriteBatch ==
  /\ unwritten # << >> /\ unwritten' = Tail(unwritten)
  /\ \E from \in IF Len(unwritten) = 1 THEN {0, start} ELSE {0} :
       log' = SubSeq(log, from + 1, Len(log)) \o Head(unwritten)
  /\ UNCHANGED <<expected, start, writes, checkpoints>>

Failover == unwritten' = << >> /\ UNCHANGED <<log, expected, start, writes, checkpoints>>

Spec == Init /\ [][Write \/ BeginCheckpoint \/ WriteBatch \/ Failover]_vars

CommittedOf(entries) == SelectSeq(entries, LAMBDA entry : entry.owner = Plain)

\* I21, for offsets: checkpoints never change which offset is committed.
CommitKept == CommittedOf(Loaded) = CommittedOf(expected)
=============================================================================
