----------------------------- MODULE Compaction -----------------------------
(***************************************************************************)
(* Compaction of one partition (docs/internals/compaction.md): passes that *)
(* scan the chain and rewrite it from left to right, the replication and   *)
(* swap of each output, and a reader in flight.                            *)
(*                                                                         *)
(* The log is fixed and has one key.  Each original segment holds one      *)
(* record and has its own epoch, so a record's offset is also the id and   *)
(* the epoch of its segment.  A pass may end anywhere, which stands for    *)
(* the growth of the log.  A pass may read replaced inputs, as it can from *)
(* a node that has not deleted them yet.                                   *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  Nodes,
  Owners,       \* the nodes that start passes
  Shape,        \* which logs are explored
  MaxPasses,
  MaxRewrites,
  MaxFaults,    \* power cuts and wiped disks
  MaxTime,
  Trims,        \* whether retention deletes segments
  Reads,        \* whether there is a reader
  Mutation      \* "none", or the name of a planted bug

\* "other" is a record that always survives; "marker" aborts the records before it.
Kinds == {"value", "tombstone", "aborted", "marker", "other"}

Decided(records) ==
  \A i \in DOMAIN records :
    records[i] = "aborted" => \E j \in DOMAIN records : j > i /\ records[j] = "marker"

Logs ==
  CASE Shape \in {"any3", "quiet"} -> {records \in [1..3 -> Kinds] : Decided(records)}
    [] Shape = "any4" -> {records \in [1..4 -> Kinds] : Decided(records)}
    [] Shape = "deletion" -> {<<"value", "tombstone">>}
    [] Shape = "enclosed" -> {<<"other", "value", "other", "tombstone">>}

Retention == 1   \* delete.retention.ms, in ticks
None == 0
AckQuorum == Cardinality(Nodes) \div 2 + 1

VARIABLES
  log,         \* the kind of each original record
  segments,    \* by id: every segment that was ever planned
  chain,       \* the metadata: segment ids,
  generation,
  cleanAt,     \*   for each offset up to the clean offset, when that passed it,
  pending,     \*   and the output of the pending rewrite
  written,     \* by node: outputs in the page cache,
  synced,      \*   and outputs on the disk
  pass,        \* by owner
  reader,
  now,
  passes,
  faults

metadata == <<chain, generation, cleanAt, pending>>
disks == <<written, synced>>
vars == <<log, segments, metadata, disks, pass, reader, now, passes, faults>>

Max(set) == CHOOSE x \in set : \A y \in set : y <= x
Range(sequence) == {sequence[i] : i \in DOMAIN sequence}
RecordsOf(ids) == UNION {segments[id].records : id \in ids}
Stored == RecordsOf(Range(chain))
LogStart == segments[chain[1]].from
Keyed == {o \in DOMAIN log : log[o] \in {"value", "tombstone"}}
Idle == [active |-> FALSE]

Init ==
  /\ log \in Logs
  /\ segments = [o \in DOMAIN log |->
                   [from |-> o, to |-> o, records |-> {o}, epoch |-> o, producers |-> 1..o]]
  /\ chain = [o \in DOMAIN log |-> o]
  /\ generation = 0 /\ cleanAt = << >> /\ pending = None
  /\ written = [n \in Nodes |-> {}] /\ synced = [n \in Nodes |-> {}]
  /\ pass = [n \in Owners |-> Idle]
  /\ reader = [next |-> 1, seen |-> None, since |-> 0]
  /\ now = 0 /\ passes = 0 /\ faults = 0

-----------------------------------------------------------------------------
\* A pass

\* With the other shapes, records follow in an open segment.
IsLast(o) == Shape = "quiet" /\ o = Len(log)

IsExpired(o) ==
  IF Mutation = "TombstoneAgedByTimestamp" THEN now >= Retention
  ELSE IF IsLast(o) /\ Mutation # "LastRecordExpires" THEN FALSE
  ELSE o \in DOMAIN cleanAt /\ now >= cleanAt[o] + Retention

Supersedes(o) == o \in Keyed \/ (Mutation = "AbortedSupersedes" /\ log[o] = "aborted")

Survivors(records) ==
  {o \in records :
     \/ log[o] = "other"
     \/ /\ o \in Keyed
        /\ ~\E later \in records : later > o /\ Supersedes(later)
        /\ ~(log[o] = "tombstone" /\ IsExpired(o))}

Scan(n) ==
  /\ ~pass[n].active /\ passes < MaxPasses /\ passes' = passes + 1
  /\ \E count \in DOMAIN chain :
       LET inputs == SubSeq(chain, 1, count)
       IN pass' = [pass EXCEPT ![n] =
            [active |-> TRUE, generation |-> generation, inputs |-> inputs,
             survivors |-> Survivors(RecordsOf(Range(inputs))),
             group |-> << >>, output |-> None, holders |-> {}]]
  /\ UNCHANGED <<log, segments, metadata, disks, reader, now, faults>>

\* The groups that may be next.
Groups(n) ==
  LET inputs == pass[n].inputs
      starts == IF Mutation = "GroupsOutOfOrder" THEN DOMAIN inputs ELSE {1}
  IN UNION {{SubSeq(inputs, i, j) : j \in i..Len(inputs)} : i \in starts}

First(group) == group[1]
Last(group) == group[Len(group)]

IsCurrent(n) == pass[n].generation = generation \/ Mutation = "GenerationIgnored"

\* What both kinds of step do to the metadata and to the pass.
Step(n, group) ==
  LET rest == SelectSeq(pass[n].inputs, LAMBDA id : id \notin Range(group))
      end == Max({Len(cleanAt), segments[Last(group)].to})
  IN /\ generation' = generation + 1
     /\ cleanAt' = [o \in 1..end |-> IF o \in DOMAIN cleanAt THEN cleanAt[o] ELSE now]
     /\ pass' = [pass EXCEPT ![n] =
          IF rest = << >> THEN Idle
          ELSE [@ EXCEPT !.generation = generation + 1, !.inputs = rest, !.group = << >>,
                         !.output = None, !.holders = {}]]

AdvanceCleanOffset(n) ==
  /\ pass[n].active /\ pass[n].output = None /\ IsCurrent(n) /\ pending = None
  /\ \E group \in Groups(n) :
       /\ Len(group) = 1 /\ RecordsOf(Range(group)) \subseteq pass[n].survivors
       /\ Step(n, group)
  /\ UNCHANGED <<log, segments, chain, pending, disks, reader, now, passes, faults>>

\* It supersedes a pending rewrite at any time, because an owner may only seem to be gone.
BeginRewrite(n) ==
  /\ pass[n].active /\ pass[n].output = None /\ IsCurrent(n)
  /\ Len(segments) < Len(log) + MaxRewrites
  /\ \E group \in Groups(n) :
       LET first == segments[First(group)]
           last == segments[Last(group)]
           kept == RecordsOf(Range(group)) \cap pass[n].survivors
       IN /\ {First(group), Last(group)} \subseteq Range(chain)
          /\ Len(group) > 1 \/ kept # first.records
          /\ segments' = Append(segments,
               [from |-> first.from, to |-> last.to, records |-> kept,
                epoch |-> IF Mutation = "NewestEpoch" THEN last.epoch ELSE first.epoch,
                producers |-> IF Mutation = "ProducersReplayed" THEN (1..(first.from - 1)) \cup kept
                              ELSE last.producers])
          /\ pending' = Len(segments')
          /\ pass' = [pass EXCEPT ![n].group = group, ![n].output = pending']
  /\ UNCHANGED <<log, chain, generation, cleanAt, disks, reader, now, passes, faults>>

\* The owner writes the output, and the targets copy it from the owner.
Write(n, target) ==
  /\ pass[n].active /\ pass[n].output # None /\ pass[n].output = pending
  /\ target = n \/ pending \in synced[n]
  /\ pending \notin written[target] \cup synced[target]
  /\ written' = [written EXCEPT ![target] = @ \cup {pending}]
  /\ UNCHANGED <<log, segments, metadata, synced, pass, reader, now, passes, faults>>

Sync(n) ==
  /\ written[n] # {}
  /\ synced' = [synced EXCEPT ![n] = @ \cup written[n]] /\ written' = [written EXCEPT ![n] = {}]
  /\ UNCHANGED <<log, segments, metadata, pass, reader, now, passes, faults>>

Report(n, target) ==
  /\ pass[n].active /\ target \notin pass[n].holders
  /\ \/ pass[n].output \in synced[target]
     \/ Mutation = "CommitBeforeSync" /\ pass[n].output \in written[target]
  /\ pass' = [pass EXCEPT ![n].holders = @ \cup {target}]
  /\ UNCHANGED <<log, segments, metadata, disks, reader, now, passes, faults>>

CommitRewrite(n) ==
  /\ pass[n].active /\ pass[n].output # None
  /\ pass[n].output = pending \/ Mutation = "CancelledRewriteCommits"
  /\ Cardinality(pass[n].holders) >= AckQuorum
  /\ LET output == segments[pass[n].output]
     IN chain' = SelectSeq(chain, LAMBDA id : segments[id].to < output.from)
                   \o <<pass[n].output>>
                   \o SelectSeq(chain, LAMBDA id : segments[id].from > output.to)
  /\ pending' = None
  /\ Step(n, pass[n].group)
  /\ UNCHANGED <<log, segments, disks, reader, now, passes, faults>>

Abandon(n) ==
  /\ pass[n].active /\ pass' = [pass EXCEPT ![n] = Idle]
  /\ UNCHANGED <<log, segments, metadata, disks, reader, now, passes, faults>>

CancelRewrite ==
  /\ pending # None /\ pending' = None
  /\ UNCHANGED <<log, segments, chain, generation, cleanAt, disks, pass, reader, now, passes, faults>>

-----------------------------------------------------------------------------
\* The environment

Trim ==
  /\ Trims /\ Len(chain) > 1 /\ chain' = Tail(chain)
  /\ pending' = IF pending # None /\ segments[pending].from = LogStart /\ Mutation # "TrimKeepsRewrite"
                THEN None ELSE pending
  /\ UNCHANGED <<log, segments, generation, cleanAt, disks, pass, reader, now, passes, faults>>

\* The node starts again, and deletes the files that the metadata does not list.
PowerCut(n) ==
  /\ faults < MaxFaults /\ faults' = faults + 1
  /\ written' = [written EXCEPT ![n] = {}]
  /\ synced' = [synced EXCEPT ![n] =
       @ \cap (Range(chain) \cup IF Mutation = "PendingIsOrphan" THEN {} ELSE {pending})]
  /\ pass' = [o \in Owners |-> IF o = n THEN Idle ELSE pass[o]]
  /\ UNCHANGED <<log, segments, metadata, reader, now, passes>>

\* The node registers a new store, so a commit no longer counts what the old one reported.
Wipe(n) ==
  /\ faults < MaxFaults /\ faults' = faults + 1
  /\ written' = [written EXCEPT ![n] = {}] /\ synced' = [synced EXCEPT ![n] = {}]
  /\ pass' = [o \in Owners |->
       IF o = n \/ ~pass[o].active THEN Idle
       ELSE IF Mutation = "WipedHolderCounts" THEN pass[o] ELSE [pass[o] EXCEPT !.holders = @ \ {n}]]
  /\ UNCHANGED <<log, segments, metadata, reader, now, passes>>

Tick ==
  /\ now < MaxTime /\ now' = now + 1
  /\ UNCHANGED <<log, segments, metadata, disks, pass, reader, passes, faults>>

\* One offset at a time, each from the chain of that moment.
Read ==
  /\ Reads /\ reader.next <= Len(log)
  /\ reader' = [next |-> reader.next + 1,
                seen |-> IF reader.next \in Stored \cap Keyed THEN reader.next ELSE reader.seen,
                since |-> IF reader.next = 1 THEN now ELSE reader.since]
  /\ UNCHANGED <<log, segments, metadata, disks, pass, now, passes, faults>>

Next ==
  \/ \E n \in Owners :
       \/ Scan(n) \/ AdvanceCleanOffset(n) \/ BeginRewrite(n) \/ CommitRewrite(n) \/ Abandon(n)
       \/ \E target \in Nodes : Write(n, target) \/ Report(n, target)
  \/ \E n \in Nodes : Sync(n) \/ PowerCut(n) \/ Wipe(n)
  \/ CancelRewrite \/ Trim \/ Tick \/ Read

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* Properties

Latest == IF Keyed = {} THEN None ELSE Max(Keyed)
ValueAt(o) == IF o # None /\ log[o] = "value" THEN o ELSE None

\* I8
ChainContiguous ==
  /\ segments[Last(chain)].to = Len(log)
  /\ \A i \in 2..Len(chain) : segments[chain[i]].from = segments[chain[i - 1]].to + 1

\* I9: an offset yields its original record or none, and a record that has gone never returns.
ReadStable == [][Stored' \subseteq Stored]_vars

\* I18
ProducerStateExact == \A id \in Range(chain) : segments[id].producers = 1..segments[id].to

\* I20: a consumer that has read an epoch's record is never told that the epoch ended before it.
ValidOffset ==
  \A o \in LogStart..Len(log) : \E id \in Range(chain) : segments[id].epoch <= o /\ segments[id].to >= o

\* I26
LatestKept ==
  \A o \in LogStart..Len(log) :
    log[o] = "other" \/ (o = Latest /\ (log[o] = "value" \/ IsLast(o))) => o \in Stored

\* I27
NoResurrection ==
  \A o \in Stored :
    /\ log[o] = "value" => \A later \in Keyed : later > o /\ later = Latest => later \in Stored
    /\ log[o] = "aborted" => \E marker \in Stored : marker > o /\ log[marker] = "marker"

\* A reader that reaches the end within the retention time has the key's latest state.
ReaderSeesDeletion ==
  ~Trims /\ reader.next > Len(log) /\ now < reader.since + Retention
    => ValueAt(reader.seen) = ValueAt(Latest)

\* What the clean offset promises.
CleanBelowOffset ==
  \A o \in Stored \cap DOMAIN cleanAt :
    /\ log[o] \notin {"aborted", "marker"}
    /\ o \in Keyed => ~\E older \in Stored \cap Keyed : older < o

\* I28
RewriteReplicated ==
  [][\A id \in Range(chain') \ Range(chain) :
       /\ Cardinality({n \in Nodes : id \in synced[n]}) >= AckQuorum
       /\ \E first, last \in Range(chain) :
            segments[first].from = segments[id].from /\ segments[last].to = segments[id].to]_vars
=============================================================================
