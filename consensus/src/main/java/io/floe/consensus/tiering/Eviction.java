package io.floe.consensus.tiering;

import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.model.ObjectKey;
import io.floe.model.metadata.SegmentRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/// Evicts segments that an [EvictionPlan] has chosen. A segment loses its replicas only if its
/// object's footer can be read now. A damaged object is marked instead, so that its segment is
/// uploaded again.
///
/// @param footers reads and verifies the footer of a segment's object, past any cache
public record Eviction(
    Workers.Task<SegmentRecord> footers, Workers workers, TieringHost host, TieringRules rules) {

  /// What has been committed.
  ///
  /// @param damage what is wrong with each marked object
  public record Result(int evicted, List<String> damage) {}

  /// If the store fails, it commits nothing.
  ///
  /// @param segments at most as many as one command takes
  public Result run(List<SegmentRecord> segments) throws TieringException {
    List<ObjectKey> intact = Collections.synchronizedList(new ArrayList<>());
    List<ObjectKey> damaged = Collections.synchronizedList(new ArrayList<>());
    List<String> damage = Collections.synchronizedList(new ArrayList<>());
    workers.forEach(
        segments,
        segment -> {
          ObjectKey key = Objects.requireNonNull(segment.remote()).key();
          try {
            if (rules.evictsOnlyIntact()) {
              footers.run(segment);
            }
            intact.add(key);
          } catch (TieringException e) {
            if (!e.isDamage()) {
              throw e;
            }
            damaged.add(key);
            damage.add(String.valueOf(e.getMessage()));
          }
        });
    if (!damaged.isEmpty()) {
      host.commit(new TieringCommand.MarkObjects(damaged, true));
    }
    if (!intact.isEmpty()) {
      host.commit(new TieringCommand.Evict(intact));
    }
    return new Result(intact.size(), List.copyOf(damage));
  }
}
