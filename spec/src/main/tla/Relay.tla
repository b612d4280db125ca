------------------------------- MODULE Relay -------------------------------
(***************************************************************************)
(* One idempotent producer that no writer knows yet sends its batches to   *)
(* one partition, through a relay or directly. The model has the relay's   *)
(* calls (RelayCore), the writer's check of their order (RelayInbox), and  *)
(* the gate for unknown producers (FirstBatchGate).                        *)
(*                                                                         *)
(* The log is assumed to be correct, and a new writer has all of it.       *)
(* Batches are numbered from 1, and each call has one.                     *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS Batches, MaxSends, MaxLosses, MaxRoutes, MaxEpoch, Mutation

VARIABLES
  route,     \* the number of the producer's connection; odd ones go to the relay
  next,      \* the batch that the producer sends next
  sends,     \* requests so far; a request's number is its ticket
  queued,    \* at the relay: <<[ticket, batch, route]>>
  inCall,    \* the call that the relay waits for, or None
  calls,     \* calls so far
  losses,
  loading,   \* calls that may yet be appended, in any order
  receipts,  \* the calls that the writer has accepted
  latest,    \* the writer's latest call
  gate,      \* the earliest batch that the writer has seen, and where
  epoch,
  log,
  delivered, \* history: the calls that reached the writer's core
  refused    \* history: the tickets that the relay has reported as refused

producer == <<route, next, sends>>
relay == <<queued, inCall, calls, losses, refused>>
writer == <<receipts, latest, gate, log, delivered>>
vars == <<producer, relay, writer, loading, epoch>>

None == [call |-> 0]
NoBatch == [batch |-> 0]

Init ==
  /\ route = 1 /\ next = 1 /\ sends = 0
  /\ queued = <<>> /\ inCall = None /\ calls = 0 /\ losses = 0 /\ refused = {}
  /\ loading = {} /\ receipts = {} /\ latest = 0
  /\ gate = NoBatch /\ epoch = 1 /\ log = <<>> /\ delivered = <<>>

(* The writer's core judges a batch. *)
Judge(batch, connection) ==
  LET seen == [batch |-> batch, connection |-> connection] IN
  IF log # <<>>
    THEN /\ log' = IF batch = log[Len(log)] + 1 THEN Append(log, batch) ELSE log
         /\ UNCHANGED gate
  ELSE IF batch = 1 \/ gate = seen
    THEN log' = <<batch>> /\ gate' = NoBatch
  ELSE /\ gate' = IF gate = NoBatch \/ batch <= gate.batch THEN seen ELSE gate
       /\ UNCHANGED log

Send ==
  /\ next <= Batches /\ sends < MaxSends
  /\ next' = next + 1 /\ sends' = sends + 1
  /\ IF route % 2 = 1
       THEN /\ queued' = Append(queued, [ticket |-> sends + 1, batch |-> next, route |-> route])
            /\ UNCHANGED <<gate, log>>
       ELSE Judge(next, <<route, 0, 0>>) /\ UNCHANGED queued
  /\ UNCHANGED <<route, inCall, calls, losses, refused, loading, receipts, latest, delivered, epoch>>

(* A producer resends its oldest batch first. No acknowledgement need have arrived. *)
Retry == next > 1 /\ next' = 1 /\ UNCHANGED <<route, sends, relay, writer, loading, epoch>>

(* It learns of another leader, and goes on there while batches are in flight. *)
Move == route < MaxRoutes /\ route' = route + 1 /\ UNCHANGED <<next, sends, relay, writer, loading, epoch>>

Begin(request) ==
  LET count == IF Mutation = "ConstantConnection" THEN 0 ELSE losses
      call == [call |-> calls + 1, ticket |-> request.ticket, batch |-> request.batch,
               route |-> request.route, connection |-> <<request.route, epoch, count>>]
  IN calls' = calls + 1 /\ inCall' = call /\ loading' = loading \cup {call}

Call ==
  /\ inCall = None /\ queued # <<>>
  /\ Begin(Head(queued)) /\ queued' = Tail(queued)
  /\ UNCHANGED <<producer, losses, refused, writer, epoch>>

Deliver(call) ==
  /\ loading' = loading \ {call}
  /\ IF call.call > latest \/ Mutation = "OvertakenCallAppended"
       THEN /\ latest' = call.call /\ receipts' = receipts \cup {call.call}
            /\ delivered' = Append(delivered, call)
            /\ Judge(call.batch, call.connection)
       ELSE UNCHANGED writer
  /\ UNCHANGED <<producer, relay, epoch>>

Accepted ==
  /\ inCall.call \in receipts /\ inCall' = None /\ receipts' = {}
  /\ UNCHANGED <<producer, queued, calls, losses, refused, loading, latest, gate, log, delivered, epoch>>

(* The call was not sent, or the writer has refused all of it. *)
Refused ==
  /\ inCall \in loading /\ losses < MaxLosses
  /\ loading' = loading \ {inCall} /\ inCall' = None
  /\ losses' = losses + 1 /\ refused' = refused \cup {inCall.ticket}
  /\ UNCHANGED <<producer, queued, calls, writer, epoch>>

TimedOut ==
  /\ inCall # None /\ losses < MaxLosses /\ losses' = losses + 1
  /\ IF Mutation = "CallRepeated" THEN Begin(inCall) ELSE inCall' = None /\ UNCHANGED <<calls, loading>>
  /\ refused' = IF Mutation = "TimeoutIsRefusal" THEN refused \cup {inCall.ticket} ELSE refused
  /\ UNCHANGED <<producer, queued, writer, epoch>>

(* The new writer has no gate, and the old one appends nothing more. *)
NewWriter ==
  /\ epoch < MaxEpoch /\ epoch' = epoch + 1
  /\ gate' = NoBatch /\ loading' = {} /\ latest' = 0
  /\ UNCHANGED <<producer, relay, receipts, log, delivered>>

Next ==
  \/ Send \/ Retry \/ Move \/ Call \/ Accepted \/ Refused \/ TimedOut \/ NewWriter
  \/ \E call \in loading : Deliver(call)

Spec == Init /\ [][Next]_vars

(* P3 *)
RelayKeepsOrder == \A i \in 2..Len(delivered) : delivered[i - 1].ticket < delivered[i].ticket

(* P6 *)
RefusalIsFinal == \A i \in 1..Len(delivered) : delivered[i].ticket \notin refused

(* I11 and I17, which P5 serves: each batch is stored once, and none is skipped. *)
InSequence == \A i \in 1..Len(log) : log[i] = i
=============================================================================
