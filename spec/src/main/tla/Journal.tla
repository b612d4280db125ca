------------------------------- MODULE Journal -------------------------------
(***************************************************************************)
(* The write-ahead log of a store, its checkpoint, and the reuse of its    *)
(* two files (docs/internals/storage.md).                                  *)
(*                                                                         *)
(* A segment is a sequence of bytes.  A byte's value is the number of the  *)
(* run of the process that appended it, so stale bytes can be told from    *)
(* current ones.  0 is a byte that was never written, or was destroyed.    *)
(*                                                                         *)
(* A power loss may keep, lose or destroy the frame that is not synced,    *)
(* and may destroy every block that a running flush writes.                *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  Segments,
  MaxBytes,       \* of a segment
  BlockBytes,
  FileFrames,     \* frames in a file of the journal
  MaxGeneration,
  MaxCrashes,
  Mutation        \* "none", or the name of a planted bug

VARIABLES
  run,         \* 1, and one more after each crash
  bytes,       \* segment -> what was appended, or recovered
  promised,    \* segment -> what was acknowledged, or reported by a recovery
  durable,     \* segment -> the end in its last synced record
  file,        \* segment -> the synced contents of its data file
  filed,       \* segment -> the end up to which that file is synced
  flush,       \* segment -> its running flush
  dirtySince,  \* segment -> the oldest generation with bytes that no flush covers, or 0
  recordedIn,  \* segment -> the generation of its last record, not counting carried ones
  journal,     \* file number -> its synced frames; old ones stay until they are overwritten
  active,      \* the file that is being written
  generation,
  next,        \* the place of the next frame in that file
  unsynced     \* the frame that is written and not synced, as a sequence of at most one

vars == <<run, bytes, promised, durable, file, filed, flush, dirtySince, recordedIn,
          journal, active, generation, next, unsynced>>

Max(a, b) == IF a > b THEN a ELSE b
BlockStart(position) == position - (position % BlockBytes)

NoFlush == [to |-> 0, needs |-> 0]
IsFlushing(s) == flush[s] # NoFlush

(* `image` has the bytes up to `end`.  The file is synced up to `from`.    *)
NoRecord == [from |-> 0, end |-> 0, image |-> <<>>]
NoFrame == [generation |-> 0, records |-> [s \in Segments |-> NoRecord]]

Init ==
  /\ run = 1
  /\ bytes = [s \in Segments |-> <<>>]
  /\ promised = bytes
  /\ durable = [s \in Segments |-> 0]
  /\ file = [s \in Segments |-> [i \in 1..MaxBytes |-> 0]]
  /\ filed = durable
  /\ flush = [s \in Segments |-> NoFlush]
  /\ dirtySince = durable
  /\ recordedIn = durable
  /\ journal = [f \in 0..1 |-> [i \in 1..FileFrames |-> NoFrame]]
  /\ active = 0
  /\ generation = 1
  /\ next = 1
  /\ unsynced = <<>>

AppendByte(s) ==
  /\ Len(bytes[s]) < MaxBytes
  /\ bytes' = [bytes EXCEPT ![s] = Append(@, run)]
  /\ UNCHANGED <<run, promised, durable, file, filed, flush, dirtySince, recordedIn,
                 journal, active, generation, next, unsynced>>

(* Commit groups *)

Furthest(s) == Max(durable[s], filed[s])
IsBypassing(s) == flush[s].to > Furthest(s)
HasLastBlock(s) == recordedIn[s] = generation \/ durable[s] = 0

(* The code writes the image of the last block as a record of its own.     *)
Record(s, end) ==
  LET hasBase == filed[s] > durable[s] \/ ~HasLastBlock(s)
      start == IF hasBase /\ Mutation # "BlockNotJournaled"
                 THEN BlockStart(Furthest(s)) ELSE Furthest(s)
  IN [from |-> filed[s], end |-> end, image |-> SubSeq(bytes[s], start + 1, end)]

Carried(s) ==
  [from |-> IF filed[s] < durable[s] THEN filed[s] ELSE durable[s],
   end |-> durable[s], image |-> <<>>]

(* A segment may leave its new bytes to a bypass, and record only its base. *)
Ends(s) ==
  {end \in IF IsBypassing(s) THEN {Furthest(s)} ELSE {Furthest(s), Len(bytes[s])} :
     end > durable[s] \/ (~HasLastBlock(s) /\ Len(bytes[s]) > durable[s])}

Promise(frame) ==
  [s \in Segments |->
     SubSeq(bytes[s], 1, Max(Len(promised[s]), frame.records[s].end))]

WriteFrame(s, end) ==
  /\ unsynced = <<>> /\ next <= FileFrames
  /\ LET frame ==
           [generation |-> generation,
            records |-> [t \in Segments |->
                           IF t = s THEN Record(s, end)
                           ELSE IF next = 1 THEN Carried(t) ELSE NoRecord]]
     IN /\ unsynced' = <<[frame |-> frame, segment |-> s]>>
        /\ promised' = IF Mutation = "AckBeforeSync" THEN Promise(frame) ELSE promised
  /\ UNCHANGED <<run, bytes, durable, file, filed, flush, dirtySince, recordedIn,
                 journal, active, generation, next>>

(* Segments outside the model begin a generation.                          *)
CarryOnly ==
  /\ unsynced = <<>> /\ next = 1
  /\ journal' = [journal EXCEPT ![active][1] =
                   [generation |-> generation, records |-> [s \in Segments |-> Carried(s)]]]
  /\ next' = 2
  /\ UNCHANGED <<run, bytes, promised, durable, file, filed, flush, dirtySince, recordedIn,
                 active, generation, unsynced>>

SyncFrame ==
  /\ unsynced # <<>>
  /\ LET frame == unsynced[1].frame
         s == unsynced[1].segment
         end == Max(durable[s], frame.records[s].end)
     IN /\ journal' = [journal EXCEPT ![active][next] = frame]
        /\ promised' = Promise(frame)
        /\ durable' = [durable EXCEPT ![s] = end]
        /\ recordedIn' = [recordedIn EXCEPT ![s] = generation]
        /\ dirtySince' =
             [dirtySince EXCEPT ![s] = IF @ = 0 /\ filed[s] < end THEN generation ELSE @]
  /\ next' = next + 1
  /\ unsynced' = <<>>
  /\ UNCHANGED <<run, bytes, file, filed, flush, active, generation>>

Needs(s, old) ==
  \/ dirtySince[s] \in 1..old
  \/ flush[s].needs \in 1..old /\ Mutation # "FreedBeforeSync"

(* A frame may not fit although the file has room for a smaller one.       *)
Switch ==
  /\ unsynced = <<>> /\ next > 1 /\ generation < MaxGeneration
  /\ Mutation = "FreedBeforeFlush" \/ \A s \in Segments : ~Needs(s, generation - 1)
  /\ active' = 1 - active
  /\ generation' = generation + 1
  /\ next' = 1
  /\ UNCHANGED <<run, bytes, promised, durable, file, filed, flush, dirtySince, recordedIn,
                 journal, unsynced>>

(* Flushes *)

BeginFlush(s, to) ==
  /\ ~IsFlushing(s) /\ to > filed[s]
  /\ flush' = [flush EXCEPT ![s] =
                 [to |-> to, needs |-> IF dirtySince[s] = 0 THEN generation ELSE dirtySince[s]]]
  /\ dirtySince' = [dirtySince EXCEPT ![s] = 0]
  /\ UNCHANGED <<run, bytes, promised, durable, file, filed, recordedIn,
                 journal, active, generation, next, unsynced>>

WriteBack(s) == BeginFlush(s, Furthest(s))

Bypass(s) ==
  /\ HasLastBlock(s) \/ Mutation = "BypassBeforeImage"
  /\ BeginFlush(s, Len(bytes[s]))

EndFlush(s) ==
  /\ IsFlushing(s)
  /\ file' = [file EXCEPT ![s] =
                [i \in 1..MaxBytes |-> IF i <= flush[s].to /\ i > BlockStart(filed[s])
                                         THEN bytes[s][i] ELSE file[s][i]]]
  /\ filed' = [filed EXCEPT ![s] = flush[s].to]
  /\ flush' = [flush EXCEPT ![s] = NoFlush]
  /\ dirtySince' = [dirtySince EXCEPT ![s] = IF flush[s].to >= durable[s] THEN 0 ELSE @]
  /\ UNCHANGED <<run, bytes, promised, durable, recordedIn,
                 journal, active, generation, next, unsynced>>

(* Recovery *)

Newest(frames) == LET all == {frames[i].generation : i \in 1..FileFrames}
                  IN CHOOSE g \in all : \A h \in all : g >= h

FramesOf(frames, g) ==
  SelectSeq(frames, LAMBDA frame :
    frame.generation = g \/ (Mutation = "StaleFrameReplayed" /\ frame.generation # 0))

RecordsOf(frames, s) ==
  SelectSeq([i \in 1..Len(frames) |-> frames[i].records[s]], LAMBDA r : r # NoRecord)

RECURSIVE Replayed(_, _, _)
Replayed(contents, records, floor) ==
  IF records = <<>> THEN contents
  ELSE LET r == Head(records)
           start == r.end - Len(r.image)
       IN Replayed([i \in 1..MaxBytes |-> IF i > start /\ i > floor /\ i <= r.end
                                            THEN r.image[i - start] ELSE contents[i]],
                   Tail(records), floor)

Recover(onDisk, torn) ==
  LET current == IF onDisk[1][1].generation > onDisk[0][1].generation THEN 1 ELSE 0
      g == onDisk[current][1].generation
      frames == IF g = 0 THEN <<>> ELSE FramesOf(onDisk[current], g)
      earlier == IF g <= 1 \/ Mutation = "PreviousGenerationIgnored" THEN <<>>
                 ELSE FramesOf(onDisk[1 - current], g - 1)
      Last(s) == LET records == RecordsOf(frames, s)
                 IN IF records = <<>> THEN NoRecord ELSE records[Len(records)]
      Found(s) == [i \in 1..MaxBytes |->
                     IF s \in torn /\ i > BlockStart(filed[s])
                          /\ BlockStart(i - 1) < flush[s].to THEN 0 ELSE file[s][i]]
      Restored(s) == Replayed(Found(s), RecordsOf(earlier \o frames, s), BlockStart(Last(s).from))
  IN /\ journal' = onDisk
     /\ file' = [s \in Segments |-> Restored(s)]
     /\ durable' = [s \in Segments |-> Last(s).end]
     /\ filed' = durable'
     /\ bytes' = [s \in Segments |-> SubSeq(Restored(s), 1, Last(s).end)]
     /\ promised' = [s \in Segments |->
                       IF Len(promised[s]) >= Last(s).end THEN promised[s]
                       ELSE promised[s] \o SubSeq(Restored(s), Len(promised[s]) + 1, Last(s).end)]
     /\ active' = 1 - current
     /\ generation' = Max(Newest(onDisk[0]), Newest(onDisk[1])) + 1

JournalsAfterPowerLoss ==
  {journal} \cup
  IF unsynced = <<>> THEN {}
  ELSE {[journal EXCEPT ![active][next] = frame] : frame \in {unsynced[1].frame, NoFrame}}

PowerLoss ==
  /\ \E onDisk \in JournalsAfterPowerLoss, torn \in SUBSET {s \in Segments : IsFlushing(s)} :
       Recover(onDisk, torn)
  /\ run' = run + 1
  /\ flush' = [s \in Segments |-> NoFlush]
  /\ dirtySince' = [s \in Segments |-> 0]
  /\ recordedIn' = dirtySince'
  /\ next' = 1
  /\ unsynced' = <<>>

(* After the last recovery there is nothing left to check.                 *)
Next ==
  /\ run <= MaxCrashes
  /\ \/ \E s \in Segments :
          \/ AppendByte(s) \/ WriteBack(s) \/ Bypass(s) \/ EndFlush(s)
          \/ \E end \in Ends(s) : WriteFrame(s, end)
     \/ CarryOnly \/ SyncFrame \/ Switch \/ PowerLoss

Spec == Init /\ [][Next]_vars

(* Properties *)

AcknowledgedKept ==
  \A s \in Segments :
    /\ Len(promised[s]) <= Len(bytes[s])
    /\ \A i \in 1..Len(promised[s]) : bytes[s][i] = promised[s][i]

(* A power loss alone never leaves a replica damaged.                      *)
NothingDamaged == \A s \in Segments : \A i \in 1..Len(bytes[s]) : bytes[s][i] # 0
=============================================================================
