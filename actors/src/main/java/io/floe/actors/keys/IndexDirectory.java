package io.floe.actors.keys;

import io.floe.api.jobs.Jobs;
import io.floe.api.log.PartitionLog;
import io.floe.model.PartitionId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The key indexes that a node has now, for lookup by any thread. Only [KeyIndexes] changes it.
public final class IndexDirectory {
  final Map<PartitionId, IndexUpkeep> indexes = new ConcurrentHashMap<>();

  private final Jobs jobs;
  private final Executor lookups;

  public IndexDirectory(Jobs jobs) {
    this.jobs = jobs;
    // Each partition has at most one task.
    lookups = jobs.pool("key-lookup", 8, Integer.MAX_VALUE);
  }

  @Nullable PartitionIndex find(PartitionId id) {
    IndexUpkeep upkeep = indexes.get(id);
    return upkeep == null ? null : upkeep.index;
  }

  /// The lookups for one leadership of a versioned partition.
  public VersionLookups lookups(PartitionLog led) {
    return new VersionLookups(led, () -> find(led.id()), lookups, jobs);
  }
}
