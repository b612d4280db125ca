package io.floe.actors.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.ReplicaProducers;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.model.batch.MarkerBatch;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.SegmentRecord;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// When a follower's producer state is given out, and what it may cost. `FollowedStateTest`
/// compares it with the replay.
class FollowedProducersTest {
  private static final SegmentId FIRST = new SegmentId(1);
  private static final SegmentId SECOND = new SegmentId(2);
  private static final byte[] EMPTY = ReplicaFinalizer.emptyTable(0);

  private final FollowedProducers all = new FollowedProducers(3);

  private static ByteBuffer batch(long offset, long producer, int records) {
    BatchBuilder batch =
        new BatchBuilder(Compression.NONE, 1 << 20).begin(offset).producer(producer, (short) 0, 0);
    for (int i = 0; i < records; i++) {
      batch.append(1, null, null);
    }
    return batch.build();
  }

  @Test
  void givesTheStateOnlyAtTheReplicasEndAndUntilItIsClosed() {
    FollowedProducers.Followed followed = all.follow(FIRST, 0, EMPTY);
    followed.append(batch(0, 7, 1));
    followed.append(batch(1, 8, 1));
    assertThat(all.encodeAt(FIRST, 1)).isNull();
    assertThat(all.encodeAt(FIRST, 2)).isNotNull();
    assertThat(all.encodeAt(FIRST, 3)).isNull();
    followed.close();
    assertThat(all.encodeAt(FIRST, 2)).isNull();
  }

  @Test
  void aSuccessorGetsTheProducersButNotTheOutcomesOfItsPredecessor() {
    FollowedProducers.Followed followed = all.follow(FIRST, 0, EMPTY);
    followed.append(
        new BatchBuilder(Compression.NONE, 1 << 10)
            .begin(0)
            .producer(7, (short) 0, 0)
            .transactional()
            .append(1, null, null)
            .build());
    followed.append(MarkerBatch.build(7, (short) 0, false, 0, 0).putLong(0, 1));
    ProducerState writers = ProducerState.decode(all.encodeAt(FIRST, 2));
    assertThat(writers.outcomes().outcomes()).hasSize(1);
    writers.beginSegment();

    assertThat(all.encodeForSuccessor(FIRST, 2)).isEqualTo(writers.encode());
    assertThat(all.encodeForSuccessor(FIRST, 1)).isNull();
    assertThat(all.encodeForSuccessor(SECOND, 2)).isNull();
  }

  @Test
  void onlyASegmentThatIsSealedAtTheBaseIsAPredecessor() {
    PartitionId id = new PartitionId(new TopicId(new UUID(1, 1)), 0);
    MetadataState state = ReplicationRig.sealedOn(ReplicationRig.OTHER, id.topic(), 1, 1, 5);
    SegmentRecord sealed = state.partition(id).chain().getFirst();
    SegmentDescription open = SegmentDescription.of(id, state.partition(id).last());
    SegmentDescription afterGap =
        new SegmentDescription(id, open.id(), open.epoch(), 6, open.writer(), open.replicas(), 1);

    assertThat(ReplicaProducers.predecessor(state, open)).isEqualTo(sealed.id());
    assertThat(ReplicaProducers.predecessor(state, afterGap)).isNull();
    assertThat(ReplicaProducers.predecessor(state, SegmentDescription.of(id, sealed))).isNull();
    assertThat(ReplicaProducers.predecessor(MetadataState.EMPTY, open)).isNull();
  }

  /// A sealed replica answers a request for its table with the one at its end.
  @Test
  void ignoresATableThatIsNotTheOneAtTheBase() {
    var _ = all.follow(FIRST, 0, ReplicaFinalizer.emptyTable(5));
    assertThat(all.encodeAt(FIRST, 5)).isNull();
    var _ = all.follow(SECOND, 0, new byte[0]);
    assertThat(all.encodeAt(SECOND, 0)).isNull();
  }

  @Test
  void dropsTheStateAtAGap() {
    all.follow(FIRST, 0, EMPTY).append(batch(1, 7, 1));
    assertThat(all.encodeAt(FIRST, 0)).isNull();
    assertThat(all.encodeAt(FIRST, 2)).isNull();
  }

  /// The replay counts it as damage.
  @Test
  void dropsTheStateAtAControlBatchThatIsNoMarker() {
    all.follow(FIRST, 0, EMPTY)
        .append(MarkerBatch.build(7, (short) 0, false, 0, 0).put(69, (byte) 1));
    assertThat(all.encodeAt(FIRST, 1)).isNull();
  }

  @Test
  void aSegmentThatExceedsTheBudgetDropsItsStateAndLeavesTheRoomToOthers() {
    FollowedProducers.Followed first = all.follow(FIRST, 0, EMPTY);
    FollowedProducers.Followed second = all.follow(SECOND, 0, EMPTY);
    for (int i = 0; i < 2; i++) {
      first.append(batch(i, i, 1));
      second.append(batch(i, i, 1));
    }
    assertThat(all.encodeAt(SECOND, 2)).isNull();
    first.append(batch(2, 2, 1));
    byte[] threeProducers = all.encodeAt(FIRST, 3);
    assertThat(threeProducers).isNotNull();

    var _ = all.follow(SECOND, 3, threeProducers);
    assertThat(all.encodeAt(SECOND, 3)).isNull();
    first.close();
    var _ = all.follow(SECOND, 3, threeProducers);
    assertThat(all.encodeAt(SECOND, 3)).isEqualTo(threeProducers);
  }

  @Test
  void allocatesNothingForEachRecord() {
    int records = 20_000;
    FollowedProducers.Followed followed = all.follow(FIRST, 0, EMPTY);
    followed.append(batch(0, 7, 1));
    ByteBuffer large = batch(1, 7, records);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    followed.append(large);
    long allocatedBytes = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(allocatedBytes).isLessThan(records);
    assertThat(all.encodeAt(FIRST, 1 + records)).isNotNull();
  }
}
