package io.floe.model.table;

import io.floe.model.TopicId;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// What the cluster knows of one table. It outlives its topic.
///
/// @param name that of its topic
/// @param catalog the profile of its REST catalog; empty for the built-in one
/// @param location the URL of its directory, which no other table ever has
/// @param clusterId the only cluster that may change its files
/// @param version the metadata version of its last change
/// @param metadataLocation the URL of its current metadata file; empty before the first commit
/// @param offsets by partition, the first offset that is not in the table. With an external catalog
///   they may trail those of the table
/// @param hasMissedCompaction whether compaction passed these offsets while the table was off, or
///   before it was rolled back
/// @param isDropping whether its files are being deleted
public record TableRecord(
    String name,
    TopicId topic,
    TableMode mode,
    String catalog,
    String location,
    String clusterId,
    long version,
    String metadataLocation,
    List<Long> offsets,
    boolean hasMissedCompaction,
    boolean isDropping) {
  public static final int PARTITIONS_MAX = 1_000;

  public TableRecord {
    offsets = List.copyOf(offsets);
  }

  /// 0 for a partition that was added after the last commit.
  public long offset(int partition) {
    return partition < offsets.size() ? offsets.get(partition) : 0;
  }

  /// The table after a commit by the cluster `owner`.
  public TableRecord committed(String owner, long newVersion, String file, List<Long> reached) {
    return new TableRecord(
        name, topic, mode, catalog, location, owner, newVersion, file, reached, false, isDropping);
  }

  /// The table after its topic got partitions, from the index `first` on, that begin at `starts`.
  public TableRecord withPartitions(long newVersion, int first, List<Long> starts) {
    List<Long> all =
        Stream.concat(IntStream.range(0, first).mapToObj(this::offset), starts.stream()).toList();
    return with(newVersion, all, hasMissedCompaction, isDropping);
  }

  public TableRecord dropping(long newVersion) {
    return with(newVersion, offsets, hasMissedCompaction, true);
  }

  public TableRecord withMissedCompaction(long newVersion) {
    return with(newVersion, offsets, true, isDropping);
  }

  private TableRecord with(long newVersion, List<Long> reached, boolean hasMissed, boolean drops) {
    return new TableRecord(
        name,
        topic,
        mode,
        catalog,
        location,
        clusterId,
        newVersion,
        metadataLocation,
        reached,
        hasMissed,
        drops);
  }
}
