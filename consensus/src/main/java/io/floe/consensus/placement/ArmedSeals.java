package io.floe.consensus.placement;

import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The seals that this node begins unless somebody does so first: each [SealTrigger] from the first
/// plan that had it, as long as every later one has it too.
///
/// One that takes a node for down waits, when its time has come, until others agree
/// ([SealTriggers#isAgreed]). Whoever holds this asks them as long as [#isWaitingForOthers].
///
/// Units: nanoseconds of a clock that does not go back. Thread-safety: none.
public final class ArmedSeals {
  private final NodeId self;
  private final SealTriggers.Settings settings;
  private final SealCandidates candidates;
  private final Map<SegmentId, Armed> armed = new TreeMap<>();

  /// Whom the others hear. What they said of an earlier seal says nothing of a later one.
  private final Map<NodeId, Set<NodeId>> heard = new TreeMap<>();

  private boolean isWaitingForOthers;

  private record Armed(SealTrigger trigger, long sinceNanos) {
    boolean isSame(SealTrigger other) {
      return trigger.expectedAttempt() == other.expectedAttempt()
          && trigger.reason() == other.reason();
    }

    boolean isDue(long nowNanos) {
      return nowNanos - sinceNanos >= trigger.delayNanos();
    }
  }

  public ArmedSeals(NodeId self, SealTriggers.Settings settings) {
    this.self = self;
    this.settings = settings;
    candidates = new SealCandidates(self);
  }

  /// Follows a metadata entry, which spares the next plan a scan of all partitions.
  ///
  /// @param state the metadata after the entry
  public void applied(MetadataState state, List<MetadataEvent> events) {
    candidates.applied(state, events);
  }

  /// Plans anew. O(partitions) if a node or its liveness has changed; see [SealCandidates].
  ///
  /// @param isSealing segments whose seal this node is working on
  /// @param damagedHere unsealed segments whose replica on this node is damaged
  public void plan(
      LivenessView livenessView,
      Predicate<SegmentId> isSealing,
      Set<SegmentId> damagedHere,
      long nowNanos) {
    Set<SegmentId> wanted = new TreeSet<>();
    for (SealTrigger trigger :
        SealTriggers.plan(
            candidates.find(livenessView, damagedHere),
            livenessView,
            self,
            settings,
            isSealing,
            damagedHere)) {
      if (isSealing.test(trigger.segment())) {
        continue;
      }
      wanted.add(trigger.segment());
      Armed known = armed.get(trigger.segment());
      if (known == null || !known.isSame(trigger)) {
        armed.put(trigger.segment(), new Armed(trigger, nowNanos));
      }
    }
    armed.keySet().retainAll(wanted);
  }

  public boolean isEmpty() {
    return armed.isEmpty();
  }

  public int size() {
    return armed.size();
  }

  /// It is sealed, or somebody here is at it.
  public void forget(SegmentId segment) {
    armed.remove(segment);
  }

  /// Another node says whom it hears.
  public void told(NodeId by, Set<NodeId> nodes) {
    if (isWaitingForOthers) {
      heard.put(by, nodes);
    }
  }

  /// Whether a seal that is due waits for the word of others.
  public boolean isWaitingForOthers() {
    return isWaitingForOthers;
  }

  /// Takes out the seals that are to be begun now.
  ///
  /// @param heardHere whom this node hears on the data plane
  public List<SealTrigger> takeDue(
      LivenessView livenessView, Set<NodeId> heardHere, long nowNanos) {
    heard.put(self, heardHere);
    isWaitingForOthers = false;
    List<SealTrigger> due = new ArrayList<>();
    for (Armed each : List.copyOf(armed.values())) {
      if (!each.isDue(nowNanos)) {
        continue;
      }
      if (SealTriggers.isAgreed(livenessView, self, each.trigger(), heard)) {
        armed.remove(each.trigger().segment());
        due.add(each.trigger());
      } else {
        isWaitingForOthers = true;
      }
    }
    if (!isWaitingForOthers) {
      heard.clear();
    }
    return due;
  }
}
