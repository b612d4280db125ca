------------------------------ MODULE Segments ------------------------------
(***************************************************************************)
(* Floe's data plane: one partition, a chain of segments, each written by  *)
(* one process and kept by replicas that differ only in length.            *)
(* docs/internals/replication.md is the protocol; I1..I20 are its names.   *)
(*                                                                         *)
(* The metadata log is one totally ordered list of conditional commands.   *)
(* A command of unknown outcome is one that may take effect at any later   *)
(* time, once, or never.  Of the log, a node's view matters in two places: *)
(* it knows a segment, and it knows that it is SEALED.  SealAndOpen does   *)
(* both at once, for g and g + 1, so a node's prefix is a number:          *)
(* applied[n] = g says that it knows g, and of all before g that they are  *)
(* SEALED.                                                                 *)
(*                                                                         *)
(* Messages are not objects in flight.  What was sent can arrive at any    *)
(* later time, any number of times, or never, so it is enough to remember  *)
(* what was sent: of frames, all that the writer ever assigned (wr.log);   *)
(* of ACKs, the highest, since they are cumulative; of FENCE, the attempts *)
(* that were begun; of its answers, all of them; of RECOVER, what each     *)
(* attempt decided.                                                        *)
(*                                                                         *)
(* Whoever may act, may act late or never: a paused, dead or cut-off       *)
(* sealer and a zombie writer need no actions of their own.                *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS
  Nodes,        \* one store each
  FirstReps,    \* nodes that keep segment 1
  LaterReps,    \* nodes that keep later ones
  FirstWriter,  \* node that writes segment 1
  NextWriters,  \* nodes that may write later ones
  Laggards,     \* nodes that apply the metadata log late; the others at once
  Producers,    \* idempotent producers
  MaxSeq,       \* records of each
  MaxLen,       \* segment -> records in it
  MaxSegs,      \* segments
  MaxAttempts,  \* attempts to seal one segment
  SyncLater,    \* TRUE: what is accepted is durable only after Sync
  MaxCrashes,   \* crashes, of Crashers
  Crashers,
  Torn,         \* TRUE: a crash can leave a torn tail
  MaxLosses,    \* stores wiped or damaged, of Losers
  Losers,
  Losses,       \* which: a subset of {"wipe", "doubt", "damaged", "unwritable"}
  Rolls,        \* TRUE: planned rolls
  Retries,      \* TRUE: producers send again what was acked, or lies in a sealed segment
  Tenure,       \* TRUE: one client asks a writer for the end of the partition
  Repairs,      \* TRUE: copies of sealed segments are repaired
  Mutation      \* "none", or the name of a planted bug

Qa == 2
SegIds == 1..MaxSegs
Attempts == 1..MaxAttempts
Closed == 99    \* the fence of a replica that applied SEALED: higher than any attempt

VARIABLES
  \* the metadata log
  segs,     \* the chain: [epoch, base, writer, reps, attempt, seal]; seal is << >> or [data, final, hwAt]
  applied,  \* node -> how many of segs it knows
  \* processes and stores
  proc,     \* node -> incarnation of its process
  inc,      \* node -> incarnation of its store
  wr,       \* segment -> its writer: [phase, log, hw, upTo, table, by]
  st,       \* node -> segment -> [log, dur, fence, mark]
  \* what was sent
  acked,    \* segment -> node -> highest end that this replica acked as durable
  view,     \* the same, as the writer sees it: a new session replaces it even by less
  answers,  \* answers to FENCE: {[seg, attempt, node, inc, log, mark]}
  decided,  \* segment -> attempt -> << >> or [data, absent]
  \* history that only the properties read
  shown,    \* {<<offset, record>>} that a consumer could read
  told,     \* {<<offset, record>>} that a producer was acked
  seals,    \* {<<segment, data>>} that were committed
  lost,     \* segment -> replicas that were wiped or damaged
  heard,    \* segment -> those of them that the writer heard so from, in a new session
  thin,     \* TRUE: HW passed an offset without Qa copies that were there, or lost unheard of
  ask,      \* the question for the end: [state, seg, need, oks, end]
  crashes,
  losses

metaVars == <<segs, applied>>
sentVars == <<acked, view, answers, decided>>
faultVars == <<lost, heard, thin, ask, crashes, losses>>
historyVars == <<shown, told, seals, faultVars>>
vars == <<metaVars, proc, inc, wr, st, sentVars, historyVars>>

-----------------------------------------------------------------------------
\* Small things

Max(S) == CHOOSE x \in S : \A y \in S : y <= x
Greater(a, b) == IF a > b THEN a ELSE b
Range(s) == {s[i] : i \in DOMAIN s}
Prefix(s, k) == SubSeq(s, 1, k)
IsPrefix(a, b) == Len(a) <= Len(b) /\ Prefix(b, Len(a)) = a

Latest == Len(segs)
IsSealed(g) == segs[g].seal # << >>
IsOpen(g) == segs[g].seal = << >> /\ segs[g].attempt = 0
IsSealing(g) == segs[g].seal = << >> /\ segs[g].attempt > 0
Members(g) == {r[1] : r \in segs[g].reps}
IsMember(n, g) == <<n, inc[n]>> \in segs[g].reps
Missing == IF Mutation = "QuorumTooSmall" THEN 1 ELSE 0
Qr(g) == Cardinality(segs[g].reps) - Qa + 1 - Missing

\* All records of the partition below the base of g.
RECURSIVE Below(_)
Below(g) == IF g = 1 THEN << >> ELSE Below(g - 1) \o segs[g - 1].seal.data

LastSeq(p, s) == LET seqs == {r[2] : r \in {x \in Range(s) : x[1] = p}}
                 IN IF seqs = {} THEN 0 ELSE Max(seqs)
TableOf(s) == [p \in Producers |-> LastSeq(p, s)]

-----------------------------------------------------------------------------
\* Initial state: segment 1 is open on all nodes.

NoMark == << >>
NoCopy == [log |-> << >>, dur |-> 0, fence |-> 0, mark |-> NoMark]
NewWriter(phase, table) ==
  [phase |-> phase, log |-> << >>, hw |-> 0, upTo |-> 0, table |-> table, by |-> {}]
NewSegment(epoch, base, writer, reps) ==
  [epoch |-> epoch, base |-> base, writer |-> writer, reps |-> reps, attempt |-> 0, seal |-> << >>]

Init ==
  /\ segs = <<NewSegment(1, 0, <<FirstWriter, 1>>, FirstReps \X {1})>>
  /\ applied = [n \in Nodes |-> IF n \in Laggards THEN 0 ELSE 1]
  /\ proc = [n \in Nodes |-> 1]
  /\ inc = [n \in Nodes |-> 1]
  /\ wr = [g \in SegIds |-> NewWriter(IF g = 1 THEN "on" ELSE "waiting", TableOf(<< >>))]
  /\ st = [n \in Nodes |-> [g \in SegIds |-> NoCopy]]
  /\ acked = [g \in SegIds |-> [n \in Nodes |-> 0]]
  /\ view = acked
  /\ answers = {}
  /\ decided = [g \in SegIds |-> [a \in Attempts |-> << >>]]
  /\ shown = {}
  /\ told = {}
  /\ seals = {}
  /\ lost = [g \in SegIds |-> {}]
  /\ heard = [g \in SegIds |-> {}]
  /\ thin = FALSE
  /\ ask = [state |-> "none", seg |-> 0, need |-> 0, oks |-> {}, end |-> 0]
  /\ crashes = 0
  /\ losses = 0

-----------------------------------------------------------------------------
\* The writer

\* It starts once it applied the entry that names it, with the producer table at the base.
StartWriter(g) ==
  LET w == segs[g].writer
  IN /\ wr[g].phase = "waiting"
     /\ proc[w[1]] = w[2]
     /\ applied[w[1]] >= g
     /\ wr' = [wr EXCEPT ![g].phase = "on", 
                               ![g].table = TableOf(IF Mutation = "TableMissing" THEN << >> ELSE Below(g))]
     /\ UNCHANGED <<metaVars, proc, inc, st, sentVars, historyVars>>

\* A producer's next record gets the next offset. Producers send all they have at any time.
AppendRecord(g, p) ==
  LET w == wr[g]
      s == 1 + Greater(w.table[p], LastSeq(p, w.log))
      n == segs[g].writer[1]
  IN /\ w.phase = "on" \/ (w.phase = "proposed" /\ Mutation = "AppendAfterProposal")
     /\ Len(w.log) < MaxLen[g]
     /\ s <= MaxSeq
     /\ wr' = [wr EXCEPT ![g].log = Append(@, <<p, s>>), ![g].by = @ \cup {<<n, proc[n]>>}]
     /\ UNCHANGED <<metaVars, proc, inc, st, sentVars, historyVars>>

PairsOf(base, data) == {<<base + k - 1, data[k]>> : k \in DOMAIN data}

\* The writer's own copy is a copy like the others.
Counts(n, g, h) ==
  \/ view[g][n] >= h
  \/ acked[g][n] >= h /\ Mutation = "SessionKeepsView"
  \/ Mutation = "AckBeforeSync" /\ n = segs[g].writer[1] /\ Len(st[n][g].log) >= h

\* The Qa-th largest durable end that the writer may have heard of.
AdvanceHw(g, h) ==
  LET pairs == PairsOf(segs[g].base, Prefix(wr[g].log, h))
      copies == segs[g].reps \cup (IF IsSealed(g) THEN segs[g].seal.final ELSE {})
  IN /\ wr[g].phase \in {"on", "proposed"}
     /\ wr[g].hw < h
     /\ h <= Len(wr[g].log)
     /\ Cardinality({n \in Members(g) : Counts(n, g, h)}) >= Qa
     /\ wr' = [wr EXCEPT ![g].hw = h]
     /\ shown' = shown \cup pairs
     /\ told' = told \cup pairs
     /\ thin' = (thin \/ Cardinality({r \in copies :
                   IF r \in lost[g] THEN r \notin heard[g] \/ st[r[1]][g].dur >= h
                   ELSE st[r[1]][g].dur >= h}) < Qa)
     /\ UNCHANGED <<metaVars, proc, inc, st, sentVars, seals, lost, heard, ask, crashes, losses>>

\* A record that is sent again is not appended again: its first offset is the answer, once HW passed it.
AckDuplicate(g) ==
  LET end == IF Mutation = "DuplicateAckedEarly" THEN Len(wr[g].log) ELSE wr[g].hw
  IN /\ Retries
     /\ wr[g].phase \in {"on", "proposed"}
     /\ \E pair \in PairsOf(0, Below(g)) \cup PairsOf(segs[g].base, Prefix(wr[g].log, end)) :
          /\ pair \notin told
          /\ told' = told \cup {pair}
     /\ UNCHANGED <<metaVars, proc, inc, wr, st, sentVars, shown, seals, faultVars>>

\* A write that failed after offsets were assigned: the writer never goes on with other bytes.
Reassign(g) ==
  /\ Mutation = "OffsetReassigned"
  /\ wr[g].phase = "on"
  /\ wr[g].hw < Len(wr[g].log)
  /\ Len(st[segs[g].writer[1]][g].log) < Len(wr[g].log)
  /\ wr' = [wr EXCEPT ![g].log = Prefix(@, Len(@) - 1)]
  /\ UNCHANGED <<metaVars, proc, inc, st, sentVars, historyVars>>

\* A process that returns never goes on with a segment of its predecessor.
Resume(g) ==
  LET n == segs[g].writer[1]
  IN /\ Mutation = "ResumedAfterRestart"
     /\ wr[g].phase = "dead"
     /\ applied[n] = g
     /\ st[n][g].fence = 0
     /\ wr' = [wr EXCEPT ![g].phase = "on", ![g].log = st[n][g].log]
     /\ UNCHANGED <<metaVars, proc, inc, st, sentVars, historyVars>>

-----------------------------------------------------------------------------
\* Replicas

\* A mark goes when its range is rewritten and synced.
MarkAfter(c, end) == IF c.mark # NoMark /\ c.mark.to <= end THEN NoMark ELSE c.mark

\* Damage that no write removes. Only a whole copy does, after the seal.
IsUnwritable(c) == c.mark # NoMark /\ c.mark.kind = "unwritable"

Acknowledge(n, g, end) ==
  /\ acked' = [acked EXCEPT ![g][n] = Greater(@, end)]
  /\ view' = [view EXCEPT ![g][n] = Greater(@, end)]

\* Frames that fit, up to offset k.
Accept(n, g, k) ==
  LET c == st[n][g]
  IN /\ IsMember(n, g)
     /\ applied[n] = g
     /\ c.fence = 0
     /\ ~IsUnwritable(c)
     /\ Len(c.log) < k
     /\ k <= Len(wr[g].log)
     /\ IsPrefix(c.log, wr[g].log)    \* the chain digest
     /\ st' = [st EXCEPT ![n][g].log = Prefix(wr[g].log, k),
                         ![n][g].dur = IF SyncLater THEN @ ELSE k,
                         ![n][g].mark = IF SyncLater THEN @ ELSE MarkAfter(c, k)]
     /\ Acknowledge(n, g, IF SyncLater THEN 0 ELSE k)
     /\ UNCHANGED <<metaVars, proc, inc, wr, answers, decided, historyVars>>

\* The sync of what was there when it began completes, and the ACK leaves.
Sync(n, g, end) ==
  LET c == st[n][g]
  IN /\ c.dur < end
     /\ end <= Len(c.log)
     /\ c.fence = 0
     /\ applied[n] = g
     /\ st' = [st EXCEPT ![n][g].dur = end, ![n][g].mark = MarkAfter(c, end)]
     /\ Acknowledge(n, g, end)
     /\ UNCHANGED <<metaVars, proc, inc, wr, answers, decided, historyVars>>

\* A replica that lost something says so at the start of its next session.
NewSession(n, g) ==
  /\ <<n, inc[n]>> \in lost[g] \ heard[g]
  /\ wr[g].phase = "on"
  /\ applied[n] = g
  /\ heard' = [heard EXCEPT ![g] = @ \cup {<<n, inc[n]>>}]
  /\ view' = [view EXCEPT ![g][n] = st[n][g].dur]
  /\ UNCHANGED <<metaVars, proc, inc, wr, st, acked, answers, decided, shown, told, seals, lost, thin, ask,
                 crashes, losses>>

\* Any replica serves what lies below the HW that it may know.
Read(n, g) ==
  LET c == st[n][g]
      end == IF Mutation = "ReadsUncommitted" \/ c.dur < wr[g].hw THEN c.dur ELSE wr[g].hw
      pairs == {<<segs[g].base + k - 1, c.log[k]>> : k \in 1..end}
  IN /\ ~(pairs \subseteq shown)
     /\ shown' = shown \cup pairs
     /\ UNCHANGED <<metaVars, proc, inc, wr, st, sentVars, told, seals, faultVars>>

\* The tenure check. Only a writer that is not about to hand over takes the question.
Ask(g) ==
  /\ Tenure
  /\ ask.state = "none"
  /\ wr[g].phase = "on" \/ (wr[g].phase = "proposed" /\ Mutation = "AskedWhileProposed")
  /\ ask' = [ask EXCEPT !.state = "asked", !.seg = g, !.need = Max({0} \cup {x[1] + 1 : x \in shown})]
  /\ UNCHANGED <<metaVars, proc, inc, wr, st, sentVars, shown, told, seals, lost, heard, thin, crashes, losses>>

SayNotFenced(n) ==
  /\ ask.state = "asked"
  /\ IsMember(n, ask.seg)
  /\ st[n][ask.seg].fence = 0
  /\ ask' = [ask EXCEPT !.oks = @ \cup {n}]
  /\ UNCHANGED <<metaVars, proc, inc, wr, st, sentVars, shown, told, seals, lost, heard, thin, crashes, losses>>

AnswerEnd ==
  /\ ask.state = "asked"
  /\ wr[ask.seg].phase \in {"on", "proposed"}
  /\ Cardinality(ask.oks) >= Qa \/ Mutation = "NoTenureCheck"
  /\ ask' = [ask EXCEPT !.state = "answered", !.oks = {}, !.end = segs[ask.seg].base + wr[ask.seg].hw]
  /\ UNCHANGED <<metaVars, proc, inc, wr, st, sentVars, shown, told, seals, lost, heard, thin, crashes, losses>>

\* Copies are deleted on applied entries only, not because a node's metadata does not list them.
Cleanup(n, g) ==
  /\ Mutation = "OrphanCleanup"
  /\ applied[n] < g
  /\ st[n][g] # NoCopy
  /\ st' = [st EXCEPT ![n][g] = NoCopy]
  /\ UNCHANGED <<metaVars, proc, inc, wr, sentVars, historyVars>>

\* A replica that applies SEALED is fenced by it and cuts to [B, L); without a place in the final set it
\* drops its copy, unless the seal has omitted damaged replicas and so is short of copies.
AfterSeal(n, g, c, seal) ==
  IF <<n, inc[n]>> \notin seal.final /\ (Cardinality(seal.final) >= Qa \/ seal.data = << >>)
  THEN [NoCopy EXCEPT !.fence = Closed]
  ELSE IF Len(c.log) >= Len(seal.data)
       THEN [c EXCEPT !.log = Prefix(@, Len(seal.data)), !.dur = Len(seal.data), !.fence = Closed,
                      !.mark = NoMark]
       ELSE [c EXCEPT !.fence = Closed]

Apply(n) ==
  LET g == applied[n]
  IN /\ g < Latest
     /\ applied' = [applied EXCEPT ![n] = g + 1]
     /\ st' = IF g = 0 THEN st ELSE [st EXCEPT ![n][g] = AfterSeal(n, g, @, segs[g].seal)]
     /\ UNCHANGED <<segs, proc, inc, wr, sentVars, historyVars>>

-----------------------------------------------------------------------------
\* Seals and rolls

\* What the protocol leaves open and the configurations do not: a trace does.
FinalSets(complete) == {complete}
NextReps == {LaterReps}

\* What is one moment here and takes a while in a program: the commit names processes and stores, and
\* knows of complete copies, as they were when it was proposed. A trace has all of them.
ProcAt(n) == proc[n]
IncAt(n) == inc[n]
Holds(n, g, data) == IsPrefix(data, Prefix(st[n][g].log, st[n][g].dur))
Complete(g, a) == {<<n, inc[n]>> : n \in {m \in Nodes : st[m][g].fence >= a /\ Holds(m, g, decided[g][a].data)}}

\* Segments without a record: no configuration rolls one, and all of them want Qa copies of it.
EmptyRolls == FALSE
IsProposed(g) == wr[g].upTo > 0
IsEnough(final, data) == Cardinality(final) >= Qa

\* Members of R whose node is registered with another store: nobody waits for them. A sealer that has not
\* applied that yet waits for more answers, so what it may decide the others may too.
LostForGood(g) ==
  IF Mutation = "LostStoreAwaited" THEN {} ELSE {r \in segs[g].reps : inc[r[1]] # r[2]}

\* One commit seals g and opens g + 1.
SealAndOpen(g, data, final, next, reps, epoch) ==
  LET seal == [data |-> data, final |-> final, hwAt |-> wr[g].hw]
      new == NewSegment(epoch, segs[g].base + Len(data), <<next, ProcAt(next)>>,
                        {<<n, IncAt(n)>> : n \in reps})
      prompt == {n \in Nodes \ Laggards : applied[n] = g}
  IN /\ g < MaxSegs
     /\ segs' = IF g = Latest THEN Append([segs EXCEPT ![g].seal = seal], new)
                ELSE [segs EXCEPT ![g].seal = seal]
     /\ shown' = shown \cup PairsOf(segs[g].base, data)    \* whoever applies it serves all below L
     /\ seals' = seals \cup {<<g, data>>}
     /\ applied' = [n \in Nodes |-> IF n \in prompt THEN g + 1 ELSE applied[n]]
     /\ st' = [n \in Nodes |->
                 IF n \in prompt THEN [st[n] EXCEPT ![g] = AfterSeal(n, g, @, seal)] ELSE st[n]]
     /\ UNCHANGED <<proc, inc, wr, sentVars, told, faultVars>>

\* The writer stops for good and proposes L = its end; the proposal may take effect at any later time.
ProposeRoll(g) ==
  /\ Rolls
  /\ g < MaxSegs
  /\ wr[g].phase = "on"
  /\ wr[g].hw = Len(wr[g].log)
  /\ wr[g].hw > 0 \/ EmptyRolls
  /\ wr' = [wr EXCEPT ![g].phase = "proposed", ![g].upTo = wr[g].hw]
  /\ UNCHANGED <<metaVars, proc, inc, st, sentVars, historyVars>>

CommitRoll(g, next) ==
  LET end == wr[g].upTo
      complete == {r \in segs[g].reps : acked[g][r[1]] >= end}
      same == <<next, ProcAt(next)>> = segs[g].writer
  IN /\ g = Latest
     /\ IsOpen(g)
     /\ IsProposed(g)
     /\ \E final \in FinalSets(complete), reps \in NextReps :
          /\ Cardinality(final) >= Qa
          /\ SealAndOpen(g, Prefix(wr[g].log, end), final, next, reps,
                         segs[g].epoch + (IF same THEN 0 ELSE 1))

BeginSeal(g) ==
  /\ g = Latest
  /\ g < MaxSegs
  /\ ~IsSealed(g)
  /\ segs[g].attempt < MaxAttempts
  /\ segs' = [segs EXCEPT ![g].attempt = @ + 1]
  /\ UNCHANGED <<applied, proc, inc, wr, st, sentVars, historyVars>>

\* Sealers that always pre-empt each other. Attempts are compared and nothing else, so once they reach the
\* bound all of them are renumbered: the new one is the bound again, those before it are 1.
Preempt(g) ==
  /\ Mutation = "AlwaysPreempted"
  /\ IsSealing(g)
  /\ segs[g].attempt = MaxAttempts
  /\ answers' = {m \in answers : m.seg # g}
  /\ decided' = [decided EXCEPT ![g] = [a \in Attempts |-> << >>]]
  /\ st' = [n \in Nodes |-> IF st[n][g].fence \in Attempts THEN [st[n] EXCEPT ![g].fence = 1] ELSE st[n]]
  /\ UNCHANGED <<metaVars, proc, inc, wr, acked, view, historyVars>>

\* The replica settles what it has, persists the fence and answers with what it holds, in one message.
\* It need not know the segment: the FENCE describes it.
Answer(n, g, a) ==
  [seg |-> g, attempt |-> a, node |-> n, inc |-> inc[n], log |-> st[n][g].log, mark |-> st[n][g].mark]

Fence(n, g, a) ==
  LET c == st[n][g]
  IN /\ n \in Members(g)
     /\ a <= segs[g].attempt
     /\ applied[n] <= g
     /\ c.fence < a
     /\ st' = IF Mutation = "FenceCreatesNothing" /\ applied[n] < g THEN st
              ELSE [st EXCEPT ![n][g].fence = a, ![n][g].dur = Len(c.log)]
     /\ answers' = IF Mutation = "TailReadApart" THEN answers ELSE answers \cup {Answer(n, g, a)}
     /\ UNCHANGED <<metaVars, proc, inc, wr, acked, view, decided, historyVars>>

ReadTail(n, g, a) ==
  /\ Mutation = "TailReadApart"
  /\ n \in Members(g)
  /\ a <= segs[g].attempt
  /\ answers' = answers \cup {Answer(n, g, a)}
  /\ UNCHANGED <<metaVars, proc, inc, wr, st, acked, view, decided, historyVars>>

\* What counts is what a store named in R says, and whether its copy is readable at the end.
Valid(m, g, a) ==
  /\ m.seg = g
  /\ m.attempt = a
  /\ <<m.node, m.inc>> \in segs[g].reps \/ (Mutation = "WipedCounts" /\ m.node \in Members(g))
  /\ Mutation = "TailReadApart" => st[m.node][g].fence >= a

Unclean(m, end, kinds) ==
  /\ m.mark # NoMark
  /\ m.mark.kind \in kinds
  /\ Len(m.log) <= end
  /\ end < m.mark.to
  /\ ~(Mutation = "DamagedIsShort" /\ m.mark.kind = "damaged")

\* The sealer takes the longest of at least Qr answers, unless the record behind it may have been acked.
DecideBy(g, a, S) ==
  LET silent == Cardinality(segs[g].reps) - Cardinality(S) - Missing
      gone == Cardinality({r \in LostForGood(g) : \A m \in S : <<m.node, m.inc>> # r})
      end == Max({Len(m.log) : m \in S})
      unclean == {m \in S : Unclean(m, end, {"doubt", "damaged", "unwritable"})}
      damaged == {m \in S : Unclean(m, end, {"damaged", "unwritable"})}
      best == CHOOSE m \in S : Len(m.log) = end
  IN /\ Cardinality(S) >= Qr(g)
     /\ \A x, y \in S : x.node = y.node => x = y
     /\ IF silent = gone THEN Cardinality(damaged) + gone < Qa ELSE Cardinality(unclean) + silent < Qa
     /\ decided[g][a] = << >>
     /\ decided' = [decided EXCEPT ![g][a] =
                      [data |-> best.log, absent |-> {m.node : m \in {x \in S \ unclean : Len(x.log) <= end}}]]
     /\ UNCHANGED <<metaVars, proc, inc, wr, st, acked, view, answers, historyVars>>

Decide(g, a) == \E S \in SUBSET {m \in answers : Valid(m, g, a)} : DecideBy(g, a, S)

\* A write of the sealer: what is missing below L, synced. It fences too. It can arrive when the copy that
\* it was read from is long gone.
RecoverTo(n, g, a, data) ==
  LET c == st[n][g]
  IN /\ a >= (IF applied[n] > g THEN Closed ELSE c.fence) \/ Mutation = "OldRecoverAccepted"
     /\ c.fence < a \/ Len(c.log) < Len(data)
     /\ ~IsUnwritable(c) \/ Len(c.log) >= Len(data)
     /\ st' = [st EXCEPT ![n][g] =
                 [log |-> IF Len(c.log) < Len(data) THEN data ELSE c.log,
                  dur |-> Greater(Len(c.log), Len(data)),
                  fence |-> Greater(a, c.fence),
                  mark |-> MarkAfter(c, Len(data))]]
     /\ UNCHANGED <<metaVars, proc, inc, wr, sentVars, historyVars>>

Recover(n, g, a) == decided[g][a] # << >> /\ RecoverTo(n, g, a, decided[g][a].data)

\* Replicas that count towards the ack quorum of a seal without being listed. The code also waits until no
\* other store can be completed, which only removes behaviors.
Omitted(g) ==
  CASE Mutation = "DamagedAwaited" -> {}
    [] Mutation = "AbsentIsDamaged" -> segs[g].reps
    [] OTHER -> {<<n, inc[n]>> : n \in {m \in Nodes : IsUnwritable(st[m][g])}}

CommitSeal(g, a, next) ==
  LET data == decided[g][a].data
  IN /\ decided[g][a] # << >>
     /\ (IsSealing(g) /\ segs[g].attempt = a) \/ Mutation = "NoAttemptCheck"
     /\ \E final \in FinalSets(Complete(g, a)), reps \in NextReps :
          /\ IsEnough(final, data) \/ (final # {} /\ IsEnough(final \cup Omitted(g), data))
          /\ SealAndOpen(g, data, final, next, reps, segs[g].epoch + 1)

\* The next segment is opened by the commit that seals, not before.
OpenEarly(g, a, next) ==
  /\ Mutation = "OpenedBeforeSeal"
  /\ g = Latest
  /\ g < MaxSegs
  /\ decided[g][a] # << >>
  /\ segs' = Append(segs, NewSegment(segs[g].epoch + 1, segs[g].base + Len(decided[g][a].data),
                                    <<next, proc[next]>>, {<<n, inc[n]>> : n \in LaterReps}))
  /\ UNCHANGED <<applied, proc, inc, wr, st, sentVars, historyVars>>

-----------------------------------------------------------------------------
\* Repair of sealed segments

IsSound(n, g) == st[n][g].mark = NoMark /\ Holds(n, g, segs[g].seal.data)
SoundCopies(g) == {n \in Nodes : <<n, inc[n]>> \in segs[g].seal.final /\ IsSound(n, g)}

\* A member of the final set or a new one copies [B, L) from a sound copy and compares D.
CopySealed(n, g) ==
  /\ Repairs
  /\ IsSealed(g)
  /\ applied[n] > g
  /\ ~IsSound(n, g) \/ st[n][g].fence # Closed
  /\ SoundCopies(g) # {}
  /\ st' = [st EXCEPT ![n][g] = [log |-> segs[g].seal.data, dur |-> Len(segs[g].seal.data),
                                fence |-> Closed, mark |-> NoMark]]
  /\ UNCHANGED <<metaVars, proc, inc, wr, sentVars, historyVars>>

\* The target proposes itself, for a replica that is gone or for a place that is free.
ReplaceReplica(n, g) ==
  LET final == segs[g].seal.final
      gone == {r \in final : inc[r[1]] # r[2]}
  IN /\ Repairs
     /\ IsSealed(g)
     /\ <<n, inc[n]>> \notin final
     /\ IsSound(n, g)
     /\ st[n][g].fence = Closed
     /\ gone # {} \/ Cardinality(final) < Cardinality(LaterReps)
     /\ \E old \in IF gone = {} THEN {<<n, inc[n]>>} ELSE gone :
          segs' = [segs EXCEPT ![g].seal.final = (@ \ {old}) \cup {<<n, inc[n]>>}]
     /\ UNCHANGED <<applied, proc, inc, wr, st, sentVars, historyVars>>

-----------------------------------------------------------------------------
\* Faults

\* What a store has after a crash: what is synced. A torn group leaves its range in doubt. The marks
\* and the fence are on disk.
CopiesAfterCrash(c) ==
  LET cut == [c EXCEPT !.log = Prefix(@, c.dur)]
      torn == [cut EXCEPT !.mark = [kind |-> "doubt", to |-> Len(c.log)]]
      stale == [cut EXCEPT !.log = Append(@, <<"stale", 0>>), !.dur = @ + 1]
      hasTail == c.dur < Len(c.log)
  IN CASE Mutation = "FenceNotPersisted" /\ c.fence < Closed -> {[cut EXCEPT !.fence = 0]}
       [] Mutation = "MarkLost" -> {[cut EXCEPT !.mark = NoMark]}
       [] Mutation = "PageCacheCounts" -> {[c EXCEPT !.log = Prefix(@, i)] : i \in c.dur..Len(c.log)}
       [] Mutation = "StaleBytesTrusted" /\ hasTail -> {cut, stale}
       [] Mutation = "TruncatedBeforeSeal" /\ c.fence < Closed ->
            {[cut EXCEPT !.log = Prefix(@, i), !.dur = i] : i \in 0..c.dur}    \* the HW that it knows
       [] OTHER -> {cut} \cup (IF Torn /\ hasTail THEN {torn} ELSE {})

StopWriters(n) ==
  wr' = [g \in SegIds |->
           IF g <= Latest /\ segs[g].writer[1] = n THEN [wr[g] EXCEPT !.phase = "dead"] ELSE wr[g]]

CrashTo(n, after) ==
  /\ n \in Crashers
  /\ crashes < MaxCrashes
  /\ crashes' = crashes + 1
  /\ proc' = [proc EXCEPT ![n] = @ + 1]
  /\ StopWriters(n)
  /\ st' = [st EXCEPT ![n] = after]
  /\ acked' = IF Mutation = "PageCacheCounts"
              THEN [g \in SegIds |-> [acked[g] EXCEPT ![n] = Greater(@, Len(after[g].log))]]
              ELSE acked
  /\ view' = IF Mutation = "PageCacheCounts" THEN acked' ELSE view
  /\ UNCHANGED <<inc, answers, decided, shown, told, seals, lost, heard, thin, ask, losses>>

Crash(n) ==
  /\ \E after \in [SegIds -> UNION {CopiesAfterCrash(st[n][g]) : g \in SegIds}] :
       (\A g \in SegIds : after[g] \in CopiesAfterCrash(st[n][g])) /\ CrashTo(n, after)
  /\ UNCHANGED metaVars

Lose(n, segments) ==
  /\ n \in Losers
  /\ losses < MaxLosses
  /\ losses' = losses + 1
  /\ lost' = [g \in SegIds |-> IF g \in segments THEN lost[g] \cup {<<n, inc[n]>>} ELSE lost[g]]
  /\ heard' = [g \in SegIds |-> IF g \in segments THEN heard[g] \ {<<n, inc[n]>>} ELSE heard[g]]
  /\ UNCHANGED <<sentVars, shown, told, seals, thin, ask, crashes>>

\* A store that is wiped or replaced returns empty, as another incarnation.
WipeStore(n) ==
  /\ "wipe" \in Losses
  /\ Lose(n, 1..Latest)
  /\ inc' = [inc EXCEPT ![n] = @ + 1]
  /\ proc' = [proc EXCEPT ![n] = @ + 1]
  /\ StopWriters(n)
  /\ st' = [st EXCEPT ![n] = [g \in SegIds |-> NoCopy]]

Wipe(n) == WipeStore(n) /\ UNCHANGED metaVars

\* Bytes of a copy go bad. Inside the last group that was synced that looks like a torn tail.
Damage(n, g) ==
  \E kind \in Losses \ {"wipe"}, k \in 0..(st[n][g].dur - 1) :
    /\ st[n][g].mark = NoMark
    /\ kind = "doubt" => k = st[n][g].dur - 1 /\ Len(st[n][g].log) = k + 1
    /\ Lose(n, {g})
    /\ st' = [st EXCEPT ![n][g].log = Prefix(@, k), ![n][g].dur = k,
                        ![n][g].mark = [kind |-> kind, to |-> st[n][g].dur]]
    /\ UNCHANGED <<metaVars, proc, inc, wr>>

-----------------------------------------------------------------------------

Next ==
  \/ \E g \in 1..Latest :
       \/ StartWriter(g)
       \/ \E p \in Producers : AppendRecord(g, p)
       \/ \E h \in 1..MaxLen[g] : AdvanceHw(g, h)
       \/ AckDuplicate(g) \/ Reassign(g) \/ Resume(g)
       \/ ProposeRoll(g)
       \/ BeginSeal(g) \/ Preempt(g)
       \/ \E n \in NextWriters : CommitRoll(g, n)
       \/ \E n \in Nodes, k \in 1..MaxLen[g] : Accept(n, g, k) \/ Sync(n, g, k)
       \/ \E n \in Nodes : Read(n, g) \/ NewSession(n, g) \/ Cleanup(n, g)
       \/ \E n \in Nodes : Damage(n, g) \/ CopySealed(n, g) \/ ReplaceReplica(n, g)
       \/ Ask(g)
       \/ \E a \in Attempts :
            \/ Decide(g, a)
            \/ \E n \in Nodes : Fence(n, g, a) \/ ReadTail(n, g, a) \/ Recover(n, g, a)
            \/ \E n \in NextWriters : CommitSeal(g, a, n) \/ OpenEarly(g, a, n)
  \/ \E n \in Nodes : Apply(n) \/ Crash(n) \/ Wipe(n) \/ SayNotFenced(n)
  \/ AnswerEnd

Spec == Init /\ [][Next]_vars
=============================================================================
