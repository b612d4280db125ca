package io.floe.simulation.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.tiering.Bucket;
import io.floe.consensus.tiering.PartitionLeaders;
import io.floe.consensus.tiering.PointWriter;
import io.floe.consensus.tiering.Sweep;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.metadata.TieringState;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A copy of a cluster's disks has its id. If both used the store, each would sweep the other's
/// objects.
final class ClonedClusterTest {
  private final MemoryBucket bucket = new MemoryBucket();
  private final OneNodeMetadata original = new OneNodeMetadata(1, () -> 0, TieringBug.NONE);
  private final OneNodeMetadata clone = new OneNodeMetadata(1, () -> 0, TieringBug.NONE);

  /// Of a cluster without topics.
  private static final class NoLeaders implements PartitionLeaders {
    @Override
    public Map<PartitionId, PartitionLeaders.Ends> flush(SortedMap<PartitionId, Long> sealBelow) {
      return Map.of();
    }

    @Override
    public byte[] groupOffsets(PartitionId partition) {
      throw new AssertionError(partition);
    }

    @Override
    public void pause() {}
  }

  private static PointWriter writer(Bucket store, OneNodeMetadata cluster) {
    return new PointWriter(
        store,
        cluster,
        new NoLeaders(),
        new PointWriter.Settings(1, 2, 1),
        TieringBug.NONE.rules());
  }

  /// Both have written the same first point.
  @BeforeEach
  void copyTheDisks() throws TieringException {
    writer(bucket, original).write();
    writer(new MemoryBucket(), clone).write();
    assertThat(clone.metadata().tiering()).isEqualTo(original.metadata().tiering());
  }

  @Test
  void theOneThatIsBehindWritesAndDeletesNothing() throws TieringException {
    writer(bucket, original).write();
    Set<String> before = Set.copyOf(bucket.objects.keySet());

    assertThatThrownBy(
            () ->
                Sweep.begin(bucket, clone, writer(bucket, clone), TieringBug.NONE.rules()).delete())
        .hasMessageContaining("another cluster with its id uses the store");

    assertThat(bucket.objects.keySet()).isEqualTo(before);
    assertThat(writer(bucket, original).write())
        .extracting(TieringState.Point::number)
        .containsExactly(2L, 3L);
  }

  @Test
  void aPointWithTheSameNumberIsToldApartByItsToken() throws TieringException {
    writer(bucket, original).write();
    MemoryBucket copy = new MemoryBucket();
    copy.objects.putAll(bucket.under(ObjectKey.MARKERS));
    clone.random();
    writer(copy, clone).write();

    assertThatThrownBy(() -> writer(bucket, clone).write())
        .hasMessageContaining("did not write object");
  }
}
