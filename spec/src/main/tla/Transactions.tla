---------------------------- MODULE Transactions ----------------------------
(***************************************************************************)
(* One transactional id, its coordinator, and the partitions that it       *)
(* writes (docs/internals/transactions.md).                                *)
(*                                                                         *)
(* Segments.tla shows what is assumed of each log: entries below the high  *)
(* watermark stay, a new leader keeps a prefix of the rest, and a former   *)
(* leader gets nothing acknowledged.                                       *)
(*                                                                         *)
(* A request or marker that was sent can arrive at any later time, any     *)
(* number of times, or never.  A producer instance that another one has    *)
(* replaced keeps running.                                                 *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  Partitions,
  Instances,        \* producers that use the id, 1..Instances, started in order
  MaxTransactions,  \* that the instances begin, in all
  MaxEpoch,         \* only markers carry it; the next producer gets a new id
  MaxFailovers,     \* of the coordinator and the partitions, in all
  BumpsEpoch,       \* TRUE for KIP-890, FALSE for the older protocol
  LateRequests,     \* whether a request can arrive during its instance's next transaction
  Mutation          \* "none", or the name of a planted bug

None == [kind |-> "none"]
Identity(id, epoch) == [id |-> id, epoch |-> epoch]
Nobody == Identity(0, 0)

VARIABLES
  stored,     \* the coordinator's committed record
  pending,    \* its record that is not committed yet, or None
  deposed,    \* the record that a former coordinator knows
  isSending,  \* whether the coordinator sends the markers of its decision
  markers,    \* that were sent
  skipped,    \* markers that were acknowledged but not written
  part,       \* partition -> [log, hw, number, verification, query, evicted]
  client,     \* instance -> [phase, producer, txn, written]
  requests,   \* that were sent
  intent,     \* transaction -> what its instance asked for
  told,       \* transaction -> what its instance was told
  failovers

coordinator == <<stored, pending, deposed, isSending, markers>>
clients == <<client, requests, intent, told>>
vars == <<coordinator, skipped, part, clients, failovers>>

Txns == 1..MaxTransactions
Min(set) == CHOOSE x \in set : \A y \in set : x <= y

\* `previous` is the identity whose EndTxn may be repeated, and `owner` the instance that
\* InitProducerId answered.
NoRecord == [kind |-> "Empty", producer |-> Nobody, previous |-> Nobody, owner |-> 0,
             number |-> 0, partitions |-> {}, marker |-> None]

Init ==
  /\ stored = NoRecord /\ pending = None /\ deposed = NoRecord /\ isSending = TRUE
  /\ markers = {} /\ skipped = {}
  /\ part = [p \in Partitions |-> [log |-> << >>, hw |-> 0, number |-> 0, verification |-> None,
                                   query |-> None, evicted |-> {}]]
  /\ client = [i \in 1..Instances |->
                 [phase |-> "new", producer |-> Nobody, txn |-> 0, written |-> {}]]
  /\ requests = {}
  /\ intent = [t \in Txns |-> "unused"] /\ told = [t \in Txns |-> "nothing"]
  /\ failovers = 0

(***************************************************************************)
(* What a log says                                                         *)
(***************************************************************************)
IsMarker(entry) == entry.kind \in {"commit", "abort"}
Records(log) == {i \in DOMAIN log : log[i].kind = "record"}
MarkersAfter(log, i) ==
  {j \in (i + 1)..Len(log) : IsMarker(log[j]) /\ log[j].producer.id = log[i].producer.id}
Outcome(log, i) ==
  IF MarkersAfter(log, i) = {} THEN "open" ELSE log[Min(MarkersAfter(log, i))].kind
Undecided(log) == {i \in Records(log) : MarkersAfter(log, i) = {}}
OpenOf(log, id) == {i \in Undecided(log) : log[i].producer.id = id}
IsFenced(log, producer) ==
  \E i \in DOMAIN log : log[i].producer.id = producer.id /\ log[i].producer.epoch > producer.epoch
Committed(p) == SubSeq(part[p].log, 1, part[p].hw)

(***************************************************************************)
(* The coordinator                                                         *)
(***************************************************************************)
Write(record) ==
  pending = None /\ pending' = record /\ UNCHANGED <<stored, deposed, isSending>>

Bumped(producer) == Identity(producer.id, producer.epoch + 1)
Successor(producer) ==
  IF producer = Nobody \/ producer.epoch + 1 >= MaxEpoch
  THEN Identity(producer.id + 1, 0) ELSE Bumped(producer)
IsIdle == stored.kind \in {"Empty", "Complete"}

Decide(outcome, bumps) ==
  LET marker == [kind |-> outcome, number |-> stored.number, partitions |-> stored.partitions,
                 producer |-> IF bumps THEN Bumped(stored.producer) ELSE stored.producer]
  IN /\ Write([stored EXCEPT !.kind = "Prepare", !.marker = marker, !.previous = stored.producer,
                             !.producer = IF bumps THEN Successor(@) ELSE @])
     /\ markers' = IF Mutation = "MarkerBeforePrepare" THEN markers \cup {marker} ELSE markers

Add(producer, p) ==
  /\ producer = stored.producer
  /\ \/ /\ IsIdle /\ stored.number <= MaxTransactions  \* a repeated request may begin one more
        /\ Write([stored EXCEPT !.kind = "Ongoing", !.number = @ + 1, !.partitions = {p},
                                !.marker = None, !.previous = Nobody])
     \/ /\ stored.kind = "Ongoing" /\ p \notin stored.partitions
        /\ Write([stored EXCEPT !.partitions = @ \cup {p}])
  /\ UNCHANGED markers

\* With KIP-890 the batch itself asks for its partition.
AddPartition ==
  /\ \E r \in requests : r.kind = "record" /\ Add(r.producer, r.partition)
  /\ UNCHANGED <<skipped, part, clients, failovers>>

\* KIP-890 also aborts what has not begun: a batch may still be on its way.
EndTransaction ==
  /\ \E r \in requests :
       /\ IsMarker(r) /\ r.producer = stored.producer
       /\ stored.kind = "Ongoing" \/ (BumpsEpoch /\ IsIdle /\ r.kind = "abort")
       /\ Decide(r.kind, BumpsEpoch)
  /\ UNCHANGED <<skipped, part, clients, failovers>>

\* The timeout, or InitProducerId of another instance.
ForceAbort ==
  /\ stored.kind = "Ongoing" /\ Decide("abort", TRUE)
  /\ UNCHANGED <<skipped, part, clients, failovers>>

InitProducer ==
  /\ IsIdle /\ stored.owner < Instances
  /\ IF Mutation = "InitReusesEpochOfAbort" /\ stored.marker.kind = "abort"
     THEN Write([stored EXCEPT !.owner = @ + 1])
     ELSE Write([stored EXCEPT !.kind = "Empty", !.owner = @ + 1, !.producer = Successor(@),
                               !.previous = Nobody, !.marker = None])
  /\ UNCHANGED <<markers, skipped, part, clients, failovers>>

IsAcknowledged(p) ==
  \/ <<p, stored.number>> \in skipped
  \/ \E i \in 1..part[p].hw : IsMarker(part[p].log[i]) /\ part[p].log[i].number = stored.number

Complete ==
  /\ stored.kind = "Prepare" /\ isSending /\ \A p \in stored.partitions : IsAcknowledged(p)
  /\ Write([stored EXCEPT !.kind = "Complete", !.partitions = {}])
  /\ UNCHANGED <<markers, skipped, part, clients, failovers>>

CommitRecord ==
  /\ pending # None /\ stored' = pending /\ pending' = None
  /\ markers' = IF pending.kind = "Prepare" THEN markers \cup {pending.marker} ELSE markers
  /\ UNCHANGED <<deposed, isSending, skipped, part, clients, failovers>>

ReplaceCoordinator ==
  /\ failovers < MaxFailovers /\ failovers' = failovers + 1
  /\ pending' = None
  /\ deposed' = IF Mutation = "NoLeadershipCheck" THEN stored ELSE deposed
  /\ isSending' = ~(Mutation = "PrepareNotResent" /\ stored.kind = "Prepare")
  /\ UNCHANGED <<stored, markers, skipped, part, clients>>

(***************************************************************************)
(* A partition's writer.  `number` is that of the open transaction, or 0   *)
(* while it is unknown.                                                    *)
(***************************************************************************)
Change(p, new) ==
  part' = [part EXCEPT ![p] = new] /\ UNCHANGED <<coordinator, skipped, clients, failovers>>

Entry(batch) == [kind |-> "record", producer |-> batch.producer, txn |-> batch.txn]
\* Sequence numbers keep out a batch that is in the log already.
IsNew(p, batch) ==
  /\ \A i \in Records(part[p].log) : part[p].log[i].txn # batch.txn
  /\ ~IsFenced(part[p].log, batch.producer)
Batches(p) == {r \in requests : r.kind = "record" /\ r.partition = p /\ IsNew(p, r)}

Join(p) ==
  \E batch \in Batches(p) : \E i \in OpenOf(part[p].log, batch.producer.id) :
    /\ part[p].log[i].producer = batch.producer \/ Mutation = "JoinsAcrossEpochs"
    /\ Change(p, [part[p] EXCEPT !.log = Append(@, Entry(batch))])

AskVerification(p) ==
  \E batch \in Batches(p) :
    /\ OpenOf(part[p].log, batch.producer.id) = {}
    /\ Change(p, [part[p] EXCEPT !.verification = [kind |-> "asked", batch |-> batch]])

\* The leadership check makes the answer true at some moment after the question.  A batch that
\* still waits here when its instance begins another transaction is a late request.
Confirm(p) ==
  /\ part[p].verification.kind = "asked" /\ part[p].verification.batch \in requests
  /\ \E record \in {stored, deposed} :
       /\ record.kind = "Ongoing" /\ p \in record.partitions
       /\ record.producer = part[p].verification.batch.producer
       /\ Change(p, [part[p] EXCEPT !.verification =
                       [kind |-> "confirmed", batch |-> @.batch, number |-> record.number]])

Open(p) ==
  LET v == part[p].verification
  IN /\ v.kind = "confirmed" /\ IsNew(p, v.batch)
     /\ Change(p, [part[p] EXCEPT !.log = Append(@, Entry(v.batch)), !.number = v.number,
                                  !.verification = None])

\* Writing a repeated marker that closes nothing is left out, to bound the log.
WithMarker(p, marker) ==
  LET entry == [kind |-> marker.kind, producer |-> marker.producer, number |-> marker.number]
      isOpen == OpenOf(part[p].log, marker.producer.id) # {}
      isRepeated == \E i \in DOMAIN part[p].log : part[p].log[i] = entry
  IN [part[p] EXCEPT
        !.log = IF isRepeated /\ ~isOpen THEN @ ELSE Append(@, entry),
        !.number = IF isOpen THEN 0 ELSE @,
        !.verification = IF Mutation = "VerificationSurvivesMarker" THEN @ ELSE None,
        !.query = IF isOpen /\ Mutation # "StaleAnswerUsed" THEN None ELSE @]

Deliver(p, marker) ==
  /\ p \in marker.partitions
  /\ IF OpenOf(part[p].log, marker.producer.id) = {}
     THEN ~IsFenced(part[p].log, marker.producer) /\ Change(p, WithMarker(p, marker))
     ELSE IF part[p].number = marker.number \/ Mutation = "NumberIgnored"
     THEN Change(p, WithMarker(p, marker))
     ELSE /\ Mutation = "MismatchAcknowledged"
          /\ skipped' = skipped \cup {<<p, marker.number>>}
          /\ UNCHANGED <<coordinator, part, clients, failovers>>

\* For an inherited transaction, or one that has been open for long.
AskResolution(p) ==
  /\ part[p].query = None
  /\ \E i \in Undecided(part[p].log) :
       Change(p, [part[p] EXCEPT !.query = [kind |-> "asked", id |-> part[p].log[i].producer.id]])

Resolve(p) ==
  LET id == part[p].query.id
      \* A decision that exhausts the epoch leaves the open transaction with the former id.
      decidedId == IF Mutation = "FormerIdUnknown" THEN stored.producer.id
                   ELSE stored.marker.producer.id
      answer ==
        IF p \in stored.partitions /\ stored.kind = "Ongoing" /\ stored.producer.id = id
        THEN [kind |-> "ongoing", id |-> id, number |-> stored.number]
        ELSE IF p \in stored.partitions /\ stored.kind = "Prepare" /\ decidedId = id
        THEN [kind |-> "decided", id |-> id, marker |-> stored.marker]
        ELSE [kind |-> "unknown", id |-> id]
  IN part[p].query.kind = "asked" /\ Change(p, [part[p] EXCEPT !.query = answer])

ApplyResolution(p) ==
  LET answer == part[p].query
      Close(marker) == Change(p, [WithMarker(p, marker) EXCEPT !.query = None])
  IN /\ answer.kind \notin {"none", "asked"}
     /\ \E i \in OpenOf(part[p].log, answer.id) :
          CASE answer.kind = "ongoing" ->
                 Change(p, [part[p] EXCEPT !.number = answer.number, !.query = None])
            [] answer.kind = "decided" -> Close(answer.marker)
            [] answer.kind = "unknown" ->
                 Close([kind |-> "abort", producer |-> part[p].log[i].producer, number |-> 0])

Replicate(p) == part[p].hw < Len(part[p].log) /\ Change(p, [part[p] EXCEPT !.hw = @ + 1])

Evict(p) ==
  /\ Mutation = "OpenTransactionEvicted"
  /\ Change(p, [part[p] EXCEPT !.evicted = @ \cup Undecided(Committed(p))])

ReplaceWriter(p) ==
  /\ failovers < MaxFailovers /\ failovers' = failovers + 1
  /\ part' = [part EXCEPT ![p] = [@ EXCEPT !.log = Committed(p), !.number = 0,
                                           !.verification = None, !.query = None]]
  /\ UNCHANGED <<coordinator, skipped, clients>>

(***************************************************************************)
(* Producers.  A reply is the answer to a repeated request.                *)
(***************************************************************************)
Start(i) ==
  /\ client[i].phase = "new" /\ stored.owner = i /\ IsIdle
  /\ client' = [client EXCEPT ![i].phase = "ready", ![i].producer = stored.producer]
  /\ UNCHANGED <<coordinator, skipped, part, requests, intent, told, failovers>>

\* The older protocol sends a batch only after AddPartitionsToTxn, which waits for the markers.
Begin(i) ==
  LET unused == {t \in Txns : intent[t] = "unused"}
      t == Min(unused)
      IsKept(r) == LateRequests \/ r.txn # client[i].txn
  IN /\ client[i].phase = "ready" /\ unused # {} /\ (BumpsEpoch \/ IsIdle)
     /\ \E written \in SUBSET Partitions \ {{}} :
          /\ client' = [client EXCEPT ![i].phase = "writing", ![i].txn = t, ![i].written = written]
          /\ requests' = {r \in requests : IsKept(r)} \cup
               {[kind |-> "record", producer |-> client[i].producer, txn |-> t, partition |-> p] :
                  p \in written}
     /\ intent' = [intent EXCEPT ![t] = "open"]
     /\ UNCHANGED <<coordinator, skipped, part, told, failovers>>

End(i) ==
  LET c == client[i]
      IsAcked(p) == \E j \in Records(Committed(p)) : part[p].log[j].txn = c.txn
  IN /\ c.phase = "writing"
     /\ \E outcome \in {"commit", "abort"} :
          /\ outcome = "commit" => \A p \in c.written : IsAcked(p)
          /\ BumpsEpoch \/ (stored.kind = "Ongoing" /\ c.written \subseteq stored.partitions)
          /\ intent' = [intent EXCEPT ![c.txn] = outcome]
          /\ requests' = requests \cup {[kind |-> outcome, producer |-> c.producer, txn |-> c.txn]}
     /\ client' = [client EXCEPT ![i].phase = "ending", ![i].written = {}]
     /\ UNCHANGED <<coordinator, skipped, part, told, failovers>>

LearnOutcome(i) ==
  LET c == client[i]
  IN /\ c.phase = "ending" /\ stored.marker.kind = intent[c.txn]
     /\ stored.previous = c.producer /\ (BumpsEpoch \/ stored.producer = c.producer)
     /\ client' = [client EXCEPT ![i].phase = "ready", ![i].producer = stored.producer]
     /\ told' = [told EXCEPT ![c.txn] = intent[c.txn]]
     /\ UNCHANGED <<coordinator, skipped, part, requests, intent, failovers>>

Next ==
  \/ AddPartition \/ EndTransaction \/ ForceAbort \/ InitProducer \/ Complete \/ CommitRecord
  \/ ReplaceCoordinator
  \/ \E p \in Partitions :
       \/ Join(p) \/ AskVerification(p) \/ Confirm(p) \/ Open(p)
       \/ \E marker \in markers : Deliver(p, marker)
       \/ AskResolution(p) \/ Resolve(p) \/ ApplyResolution(p)
       \/ Replicate(p) \/ Evict(p) \/ ReplaceWriter(p)
  \/ \E i \in 1..Instances : Start(i) \/ Begin(i) \/ End(i) \/ LearnOutcome(i)

Spec == Init /\ [][Next]_vars

\* Nothing is asked of producers: they may stop at any time.
FairSpec ==
  /\ Spec
  /\ WF_vars(CommitRecord) /\ WF_vars(Complete) /\ SF_vars(ForceAbort)
  /\ \A p \in Partitions :
       /\ WF_vars(stored.kind = "Prepare" /\ isSending /\ Deliver(p, stored.marker))
       /\ WF_vars(AskResolution(p) \/ Resolve(p) \/ ApplyResolution(p))
       /\ WF_vars(Replicate(p))

(***************************************************************************)
(* Reading.  No state records where segments end: the invariant holds for  *)
(* every division of the log into three, and for every unreadable list.    *)
(***************************************************************************)
\* The count of entries below the last stable offset.
Stable(p) ==
  LET log == IF Mutation = "UncommittedMarkerCounts" THEN part[p].log ELSE Committed(p)
  IN Min({i - 1 : i \in Undecided(log) \ part[p].evicted} \cup {part[p].hw})

\* The first record of the transaction that contains record i.
FirstOf(log, i) ==
  Min({j \in Records(log) : log[j].producer.id = log[i].producer.id
                            /\ MarkersAfter(log, j) = MarkersAfter(log, i)})

\* A segment lists its aborts, and its commits of transactions that began before it.
OutcomeList(log, segment) ==
  {[first |-> FirstOf(log, i), kind |-> Outcome(log, i)] :
     i \in {j \in Records(log) \ Undecided(log) :
              /\ Min(MarkersAfter(log, j)) \in segment
              /\ Outcome(log, j) = "abort" \/ FirstOf(log, j) \notin segment}}

\* What a committed read makes of record i: "commit", "abort" or "fails".
RECURSIVE ReadFrom(_, _, _, _, _)
ReadFrom(log, i, segments, s, unreadable) ==
  IF s > Len(segments) THEN "commit"
  ELSE IF s = unreadable /\ Mutation # "MissingListIsEmpty" THEN "fails"
  ELSE LET list == IF s = unreadable THEN {} ELSE OutcomeList(log, segments[s])
           found == {o \in list : o.first = FirstOf(log, i)}
           isOpenAtEnd == MarkersAfter(log, i) \cap segments[s] = {}
       IN IF found # {} THEN (CHOOSE o \in found : TRUE).kind
          ELSE IF isOpenAtEnd /\ Mutation # "LaterListsIgnored"
          THEN ReadFrom(log, i, segments, s + 1, unreadable)
          ELSE "commit"

(***************************************************************************)
(* Properties                                                              *)
(***************************************************************************)
OutcomesOf(t) ==
  UNION {{Outcome(Committed(p), i) : i \in {j \in Records(Committed(p)) : part[p].log[j].txn = t}} :
           p \in Partitions}

\* I21
Atomic ==
  \A t \in Txns :
    /\ "commit" \in OutcomesOf(t) => intent[t] = "commit" /\ "abort" \notin OutcomesOf(t)
    /\ told[t] # "nothing" => OutcomesOf(t) \subseteq {told[t], "open"}

\* I22
ReadCommitted ==
  \A p \in Partitions :
    LET log == part[p].log
    IN \A i \in Records(log) \cap 1..Stable(p) : \A a \in i..Len(log) : \A b \in a..Len(log) :
         \A unreadable \in 0..3 :
           LET read == ReadFrom(log, i, <<1..a, (a + 1)..b, (b + 1)..Len(log)>>, 1, unreadable)
           IN read = Outcome(log, i) \/ (read = "fails" /\ unreadable # 0)

\* I23
StableMonotone == [][\A p \in Partitions : Stable(p)' >= Stable(p)]_vars

\* I24
OpenIsKnown ==
  \A p \in Partitions : \A i \in Undecided(Committed(p)) :
    /\ p \in stored.partitions
    /\ part[p].log[i].producer = IF stored.kind = "Ongoing" THEN stored.producer ELSE stored.previous

\* I25
Fenced ==
  \A p \in Partitions : \A i \in Records(part[p].log) :
    ~IsFenced(SubSeq(part[p].log, 1, i), part[p].log[i].producer)

\* Fencing relies on this: two instances never hold the same id and epoch.
OneInstancePerEpoch ==
  \A i, j \in 1..Instances :
    i # j /\ client[i].producer # Nobody => client[i].producer # client[j].producer

TransactionsEnd == []<>(IsIdle /\ \A p \in Partitions : Stable(p) = Len(part[p].log))
=============================================================================
