------------------------- MODULE SegmentsProperties -------------------------
\* The invariants of the data plane under the names and numbers of docs/internals/replication.md, and what
\* must happen once failures stop. "Few lost": fewer than Qa copies of a segment were wiped or damaged.
EXTENDS Segments

TypeOK ==
  /\ Latest \in SegIds
  /\ applied \in [Nodes -> 0..MaxSegs]
  /\ \A g \in 1..Latest : wr[g].phase \in {"waiting", "on", "proposed", "dead"}
  /\ \A n \in Nodes, g \in SegIds : st[n][g].dur <= Len(st[n][g].log)

FewLost(g) == Cardinality(lost[g]) < Qa

\* I1
UniqueContent == \A n \in Nodes, g \in 1..Latest : IsPrefix(st[n][g].log, wr[g].log)

\* I2
OneWriter == \A g \in 1..Latest : Cardinality(wr[g].by) <= 1

\* I3, at the time and for as long as the segment is not SEALED.
AckedOnQuorum ==
  /\ ~thin
  /\ \A g \in 1..Latest :
       ~IsSealed(g) =>
         Cardinality({r \in segs[g].reps :
           r \in lost[g] \/ Holds(r[1], g, Prefix(wr[g].log, wr[g].hw))}) >= Qa

\* I4
SealCoversAcked == \A g \in 1..Latest : IsSealed(g) /\ FewLost(g) => Len(segs[g].seal.data) >= segs[g].seal.hwAt

\* I5
NoAckPastSeal ==
  \A g \in 1..Latest :
    IsSealed(g) /\ FewLost(g) /\ wr[g].hw > segs[g].seal.hwAt => wr[g].hw <= Len(segs[g].seal.data)

\* I6
SealOnce == \A x, y \in seals : x[1] = y[1] => x = y

\* I7, and ever after. A copy that is closed is exactly the segment. What has no record needs no copy.
\* A seal may omit unwritable replicas, each of which is a loss.
SealedReplicated ==
  \A g \in 1..Latest :
    IsSealed(g) =>
      LET seal == segs[g].seal
          good == {r \in seal.final : r \in lost[g] \/ Holds(r[1], g, seal.data)}
          omitted == IF "unwritable" \in Losses THEN lost[g] ELSE {}
      IN /\ (good # {} /\ Cardinality(good \cup omitted) >= Qa) \/ seal.data = << >>
         /\ \A r \in seal.final \ lost[g] :
              st[r[1]][g].fence = Closed => st[r[1]][g].log = seal.data

\* I8
ChainContiguous ==
  \A g \in 1..(Latest - 1) :
    /\ IsSealed(g)
    /\ segs[g + 1].base = segs[g].base + Len(segs[g].seal.data)
    /\ segs[g + 1].epoch >= segs[g].epoch
    /\ segs[g + 1].writer # segs[g].writer => segs[g + 1].epoch > segs[g].epoch

\* I9
ReadStable == \A x, y \in shown : x[1] = y[1] => x = y

\* I10
Committed(g) == IF IsSealed(g) THEN segs[g].seal.data ELSE Prefix(wr[g].log, wr[g].hw)
IsCommitted(pair) ==
  \E g \in 1..Latest : \E k \in DOMAIN Committed(g) : pair = <<segs[g].base + k - 1, Committed(g)[k]>>
AllFewLost == \A g \in 1..Latest : FewLost(g)
ReadBelowHW == AllFewLost => \A pair \in shown : IsCommitted(pair)

\* I11, I17
PartitionLog == Below(Latest) \o wr[Latest].log
NoDuplicate == \A i, j \in DOMAIN PartitionLog : PartitionLog[i] = PartitionLog[j] => i = j
ProducerOrder ==
  \A i \in DOMAIN PartitionLog :
    LET r == PartitionLog[i]
    IN r[2] = Cardinality({j \in 1..i : PartitionLog[j][1] = r[1]})

\* I16
AckTruth == AllFewLost => \A pair \in told : IsCommitted(pair)

\* I18
ProducerStateExact ==
  \A g \in 1..Latest : wr[g].phase \in {"on", "proposed"} => wr[g].table = TableOf(Below(g))

\* I13: who votes that there is nothing past L never acked past L.
UncleanExcluded ==
  \A g \in 1..Latest, a \in Attempts :
    decided[g][a] # << >> /\ FewLost(g) =>
      \A n \in decided[g][a].absent : acked[g][n] <= Len(decided[g][a].data)

\* I14
Keepers(g) == IF IsSealed(g) THEN segs[g].seal.final ELSE segs[g].reps
NoCommittedLost ==
  \A g \in 1..Latest :
    FewLost(g) /\ Committed(g) # << >> => \E r \in Keepers(g) : inc[r[1]] = r[2] /\ Holds(r[1], g, Committed(g))

\* I20
ValidOffset == ask.state = "answered" => ask.end >= ask.need

\* I19
NoForgottenAck ==
  \A m \in answers :
    m.mark = NoMark /\ <<m.node, m.inc>> \in segs[m.seg].reps => acked[m.seg][m.node] <= Len(m.log)
-----------------------------------------------------------------------------
\* Liveness. Faults and new attempts are bounded, so they stop; whatever can help then happens. A writer that
\* is gone is noticed, and so is an unwritable replica.

WriterGone(g) == wr[g].phase = "dead" \/ proc[segs[g].writer[1]] # segs[g].writer[2]

Progress ==
  \/ \E g \in 1..Latest :
       \/ StartWriter(g)
       \/ \E p \in Producers : AppendRecord(g, p)
       \/ \E h \in 1..MaxLen[g] : AdvanceHw(g, h)
       \/ IsOpen(g) /\ (WriterGone(g) \/ \E n \in Nodes : IsUnwritable(st[n][g])) /\ BeginSeal(g)
       \/ \E n \in NextWriters : CommitRoll(g, n)
       \/ \E n \in Nodes, k \in 1..MaxLen[g] : Accept(n, g, k) \/ Sync(n, g, k)
       \/ \E n \in Nodes : CopySealed(n, g) \/ ReplaceReplica(n, g)
       \/ \E a \in Attempts :
            \/ Decide(g, a)
            \/ \E n \in Nodes : Fence(n, g, a) \/ Recover(n, g, a)
            \/ \E n \in NextWriters : CommitSeal(g, a, n)
  \/ \E n \in Nodes : Apply(n)

FairSpec == Spec /\ WF_vars(Progress)

SealingEnds ==
  \A g \in SegIds : (g <= Latest /\ IsSealing(g)) ~> (g <= Latest /\ IsSealed(g))

\* A batch is acked, or fails because its segment is sealed.
SentEnds ==
  \A g \in SegIds : \A k \in 1..MaxSeq :
    (Len(wr[g].log) >= k) ~> (wr[g].hw >= k \/ (g <= Latest /\ IsSealed(g)))

\* What a producer sends until it is acked can be read in the end.
AllArrive ==
  \A p \in Producers : \A s \in 1..MaxSeq : <>(\E pair \in shown : pair[2] = <<p, s>>)

IsRepaired(g) == Cardinality(SoundCopies(g)) = Cardinality(LaterReps)
RepairEnds ==
  \A g \in SegIds :
    (g <= Latest /\ IsSealed(g) /\ ~IsRepaired(g)) ~> (g <= Latest /\ IsSealed(g) /\ IsRepaired(g))
=============================================================================
