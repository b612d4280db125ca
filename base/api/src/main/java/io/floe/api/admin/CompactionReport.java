package io.floe.api.admin;

import java.util.List;
import java.util.Set;

/// The compaction of a topic, as a remote client gets it.
///
/// @param partitions all of the topic, in order; empty if it is not compacted
/// @param sparse the partitions in which offsets may have no record. A partition stays so when its
///   topic is no longer compacted
public record CompactionReport(List<PartitionCompaction> partitions, Set<Integer> sparse) {
  public static final CompactionReport NONE = new CompactionReport(List.of(), Set.of());

  public CompactionReport {
    partitions = List.copyOf(partitions);
    sparse = Set.copyOf(sparse);
  }
}
