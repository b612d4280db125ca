------------------------------- MODULE Tiering -------------------------------
(***************************************************************************)
(* Uploads, restore points, eviction, archiving, sweeps and pins of one    *)
(* cluster (docs/adr/0057-objects-points-and-sweeps.md).                   *)
(*                                                                         *)
(* The metadata log orders its commands.  Everything else may be late by   *)
(* any time, or stop: a replaced leader goes on with its upload, its       *)
(* restore point or its sweep.                                             *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS
  Segments,
  MaxUploads,
  MaxPages,
  MaxPoints,
  MaxSweeps,
  PointsKept,
  Restores,    \* whether another cluster is restored beside this one
  Trims,       \* whether retention removes segments
  Mutation     \* "none", or the name of a planted bug

VARIABLES
  (* The metadata. *)
  place,       \* segment -> "local", "evicted", "archived" or "trimmed"
  object,      \* segment -> its committed object
  root,        \* the index page of the archived segments
  sweepNumber,
  begun,       \* the number of the last restore point that was begun
  retained,    \* the numbers of the committed points that are kept
  listed,      \* the objects of the last committed point
  (* The bucket. *)
  bucket,      \* segment objects and pages
  points,
  pin,         \* the objects of the pinned point
  (* Work in progress. *)
  written,     \* every object that was ever put; its commit may still arrive
  drafts,      \* number -> the state of that restore point
  sweeps,      \* number -> the state of that sweep
  restore

metadata == <<place, object, root, sweepNumber, begun, retained, listed>>
vars == <<metadata, bucket, points, pin, written, drafts, sweeps, restore>>

Greatest(numbers) == CHOOSE n \in numbers : \A m \in numbers : n >= m

(* A page has entries, and names the root that it is to replace.           *)
None == [id |-> 0, sweep |-> 0, segment |-> 0, entries |-> {}, replaces |-> 0]
IsPage(o) == o.entries # {}
NewObject(s) == [None EXCEPT !.id = Cardinality(written) + 1, !.sweep = sweepNumber, !.segment = s]

Reach(objects) == objects \cup UNION {o.entries : o \in objects}
InChain == ({object[s] : s \in {t \in Segments : place[t] \in {"local", "evicted"}}} \cup {root})
             \ {None}

NoPoint == [number |-> 0, retained |-> {}, objects |-> {}]
Newest == IF points = {} THEN NoPoint
          ELSE CHOOSE p \in points : \A q \in points : p.number >= q.number

Init ==
  /\ place = [s \in Segments |-> "local"]
  /\ object = [s \in Segments |-> None]
  /\ root = None
  /\ sweepNumber = 0
  /\ begun = 0
  /\ retained = {}
  /\ listed = {}
  /\ bucket = {}
  /\ points = {}
  /\ pin = {}
  /\ written = {}
  /\ drafts = [n \in 1..MaxPoints |-> [step |-> "none", point |-> NoPoint]]
  /\ sweeps = [n \in 1..MaxSweeps |-> [step |-> "none", after |-> 0, point |-> NoPoint, keep |-> {}]]
  /\ restore = [step |-> "none", point |-> NoPoint]

(* Uploads, eviction and archiving *)

Put(o) ==
  /\ written' = written \cup {o}
  /\ bucket' = bucket \cup {o}
  /\ UNCHANGED <<metadata, points, pin, drafts, sweeps, restore>>

Upload(s) ==
  /\ place[s] = "local" /\ object[s] = None
  /\ Cardinality({o \in written : ~IsPage(o)}) < MaxUploads
  /\ Put(NewObject(s))

IsRecent(o) == o.sweep + 1 >= sweepNumber \/ Mutation = "OldSweepAccepted"

CommitUpload(o) ==
  /\ ~IsPage(o) /\ IsRecent(o)
  /\ place[o.segment] = "local" /\ object[o.segment] = None
  /\ object' = [object EXCEPT ![o.segment] = o]
  /\ UNCHANGED <<place, root, sweepNumber, begun, retained, listed,
                 bucket, points, pin, written, drafts, sweeps, restore>>

MayEvict(s) ==
  \/ object[s] \in listed
  \/ Mutation = "EvictBeforePoint" /\ object[s] # None
  \/ Mutation = "EvictBeforeCommit" /\ \E o \in bucket : o.segment = s

Move(s, to) ==
  /\ place' = [place EXCEPT ![s] = to]
  /\ UNCHANGED <<object, root, sweepNumber, begun, retained, listed,
                 bucket, points, pin, written, drafts, sweeps, restore>>

Evict(s) == place[s] = "local" /\ MayEvict(s) /\ Move(s, "evicted")

Trim(s) == Trims /\ place[s] \in {"local", "evicted"} /\ object[s] # None /\ Move(s, "trimmed")

WritePage(s) ==
  /\ place[s] = "evicted"
  /\ Cardinality({o \in written : IsPage(o)}) < MaxPages
  /\ Put([NewObject(s) EXCEPT !.entries = root.entries \cup {object[s]}, !.replaces = root.id])

Archive(page) ==
  /\ IsPage(page) /\ IsRecent(page) /\ place[page.segment] = "evicted"
  /\ page.replaces = root.id \/ Mutation = "StaleRootAccepted"
  /\ root' = page
  /\ place' = [place EXCEPT ![page.segment] = "archived"]
  /\ UNCHANGED <<object, sweepNumber, begun, retained, listed,
                 bucket, points, pin, written, drafts, sweeps, restore>>

(* Restore points *)

BeginPoint ==
  /\ begun < MaxPoints
  /\ begun' = begun + 1
  /\ LET kept == {n \in retained : Cardinality({m \in retained : m > n}) < PointsKept - 1}
     IN drafts' = [drafts EXCEPT ![begun'] =
                     [step |-> "begun",
                      point |-> [NoPoint EXCEPT !.number = begun', !.retained = kept \cup {begun'}]]]
  /\ UNCHANGED <<place, object, root, sweepNumber, retained, listed,
                 bucket, points, pin, written, sweeps, restore>>

Snapshot(n) ==
  /\ drafts[n].step = "begun"
  /\ drafts' = [drafts EXCEPT ![n].step = "taken", ![n].point.objects = InChain]
  /\ UNCHANGED <<metadata, bucket, points, pin, written, sweeps, restore>>

WritePoint(n) ==
  /\ drafts[n].step = "taken"
  /\ points' = points \cup {drafts[n].point}
  /\ drafts' = [drafts EXCEPT ![n].step = "written"]
  /\ UNCHANGED <<metadata, bucket, pin, written, sweeps, restore>>

CommitPoint(n) ==
  /\ drafts[n].step = "written"
  /\ n = begun \/ Mutation = "SupersededPointCommits"
  /\ retained' = drafts[n].point.retained
  /\ listed' = drafts[n].point.objects
  /\ drafts' = [drafts EXCEPT ![n] = [step |-> "done", point |-> NoPoint]]
  /\ UNCHANGED <<place, object, root, sweepNumber, begun,
                 bucket, points, pin, written, sweeps, restore>>

(* Sweeps *)

(* What a sweep finds through these objects.  A page that cannot be read   *)
(* stops it.                                                               *)
Readings(objects) ==
  (IF {o \in objects : IsPage(o)} \subseteq bucket THEN {Reach(objects)} ELSE {})
    \cup (IF Mutation = "UnreadablePageIsEmpty" THEN {objects} ELSE {})

BeginSweep ==
  /\ sweepNumber < MaxSweeps
  /\ sweepNumber' = sweepNumber + 1
  /\ sweeps' = [sweeps EXCEPT ![sweepNumber'].step = "waiting", ![sweepNumber'].after = begun,
                              ![sweepNumber'].keep =
                                 IF Mutation = "PinsListedEarly" THEN Reach(pin) ELSE {}]
  /\ UNCHANGED <<place, object, root, begun, retained, listed,
                 bucket, points, pin, written, drafts, restore>>

ReadPoints(n) ==
  /\ sweeps[n].step = "waiting" /\ retained # {}
  /\ Greatest(retained) > sweeps[n].after \/ Mutation = "SweepUsesOldPoint"
  /\ retained \subseteq {p.number : p \in points}
  /\ \E found \in Readings(InChain \cup UNION {p.objects : p \in {q \in points : q.number \in retained}}) :
       sweeps' = [sweeps EXCEPT ![n] =
                    [step |-> "read", after |-> 0, keep |-> sweeps[n].keep \cup found,
                     point |-> [NoPoint EXCEPT !.number = Greatest(retained), !.retained = retained]]]
  /\ UNCHANGED <<metadata, bucket, points, pin, written, drafts, restore>>

ListPins(n) ==
  /\ sweeps[n].step = "read"
  /\ \E found \in Readings(IF Mutation = "PinsListedEarly" THEN {} ELSE pin) :
       sweeps' = [sweeps EXCEPT ![n].step = "deleting", ![n].keep = @ \cup found]
  /\ UNCHANGED <<metadata, bucket, points, pin, written, drafts, restore>>

(* Deleting less at a time only leaves more.                               *)
Delete(n) ==
  /\ sweeps[n].step = "deleting"
  /\ bucket' = {o \in bucket : o.sweep + 1 >= n \/ o \in sweeps[n].keep}
  /\ points' = {p \in points :
                  p.number > sweeps[n].point.number \/ p.number \in sweeps[n].point.retained}
  /\ UNCHANGED <<metadata, pin, written, drafts, sweeps, restore>>

(* A restore beside the live cluster *)

ChoosePoint ==
  /\ Restores /\ restore.step = "none"
  /\ \E p \in points : restore' = [step |-> "chosen", point |-> p]
  /\ UNCHANGED <<metadata, bucket, points, pin, written, drafts, sweeps>>

WritePin ==
  /\ restore.step = "chosen"
  /\ pin' = restore.point.objects
  /\ restore' = [restore EXCEPT !.step = "pinned"]
  /\ UNCHANGED <<metadata, bucket, points, written, drafts, sweeps>>

ConfirmPin ==
  /\ restore.step = "pinned"
  /\ restore.point.number \in Newest.retained \/ Mutation = "PinNotConfirmed"
  /\ restore' = [restore EXCEPT !.step = "restored"]
  /\ UNCHANGED <<metadata, bucket, points, pin, written, drafts, sweeps>>

Next ==
  \/ \E s \in Segments : Upload(s) \/ Evict(s) \/ Trim(s) \/ WritePage(s)
  \/ \E o \in written : CommitUpload(o) \/ Archive(o)
  \/ BeginPoint \/ \E n \in 1..MaxPoints : Snapshot(n) \/ WritePoint(n) \/ CommitPoint(n)
  \/ BeginSweep \/ \E n \in 1..MaxSweeps : ReadPoints(n) \/ ListPins(n) \/ Delete(n)
  \/ ChoosePoint \/ WritePin \/ ConfirmPin

Spec == Init /\ [][Next]_vars

(* Properties *)

(* T1: the newest point, which a restore takes, has every segment that has *)
(* no replica.                                                             *)
EvictedIsRestorable ==
  \A s \in Segments : place[s] \in {"evicted", "archived"} => object[s] \in Reach(Newest.objects)

(* T2 *)
NothingNeededDeleted ==
  /\ Reach(InChain) \subseteq bucket
  /\ \A n \in Newest.retained : \E p \in points : p.number = n /\ Reach(p.objects) \subseteq bucket
  /\ restore.step = "restored" => Reach(restore.point.objects) \subseteq bucket

(* T3, as far as the model has it *)
ArchiveComplete == \A s \in Segments : place[s] = "archived" => object[s] \in root.entries

(* Only the last sweep is old enough to delete objects.  Constraints only  *)
(* remove behaviors.                                                       *)
OnlyLastSweepRuns == \A n \in 1..MaxSweeps - 1 : sweeps[n].step \in {"none", "waiting"}
=============================================================================
