package io.floe.consensus.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.WriterId;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NodeStatusTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);

  private static NodeStatus status(@Nullable String shortage, long... lateOnTwo) {
    TreeMap<NodeId, SortedSet<SegmentId>> late = new TreeMap<>();
    late.put(TWO, new TreeSet<>(LongStream.of(lateOnTwo).mapToObj(SegmentId::new).toList()));
    return new NodeStatus(shortage, late);
  }

  private static SegmentRecord writtenByOne(long id) {
    ReplicaId replica = new ReplicaId(ONE, new StoreIncarnation(1));
    WriterId writer = new WriterId(ONE, new ProcessIncarnation(1));
    return new SegmentRecord(
        new SegmentId(id), 1, 0, writer, List.of(replica), 1, new SegmentState.Open());
  }

  @Test
  void hasTheseBytes() {
    assertThat(HexFormat.of().formatHex(NodeStatus.IN_ORDER.encode().array())).isEqualTo("010000");
    NodeStatus status = status("full", 5, 9);
    assertThat(HexFormat.of().formatHex(status.encode().array()))
        .isEqualTo("01000466756c6c" + "0000000200000002" + "0000000000000005" + "0000000000000009");
    assertThat(NodeStatus.decode(status.encode())).isEqualTo(status);
    assertThat(NodeStatus.decode(NodeStatus.IN_ORDER.encode())).isEqualTo(NodeStatus.IN_ORDER);
  }

  @Test
  void makesNothingOfWhatItDoesNotKnow() {
    assertThat(NodeStatus.decode(ByteBuffer.allocate(0))).isNull();
    assertThat(NodeStatus.decode(ByteBuffer.wrap(new byte[] {2, 0, 0}))).isNull();
    ByteBuffer cut = status("full", 5, 9).encode();
    assertThat(NodeStatus.decode(cut.limit(cut.limit() - 1))).isNull();
  }

  @Test
  void isOneFrameHoweverManyCopiesAreLate() {
    int frameBytes = (1 << 20) / 8 - 64;
    long[] many = LongStream.rangeClosed(1, NodeStatus.SEGMENTS_MAX).toArray();
    NodeStatus all = status("é".repeat(5_000), many);
    assertThat(all.encode().remaining()).isBetween(many.length * 8, frameBytes);
    assertThat(all.isLate(new SegmentId(many.length + 1L), TWO)).isFalse();
    long[] tooMany = LongStream.rangeClosed(1, NodeStatus.SEGMENTS_MAX + 1L).toArray();
    NodeStatus unnamed = Objects.requireNonNull(NodeStatus.decode(status(null, tooMany).encode()));
    assertThat(unnamed.isLate(new SegmentId(7), TWO)).isTrue();
    assertThat(unnamed.isLate(new SegmentId(7), ONE)).isFalse();
  }

  @Test
  void theWordOfAWriterCountsUntilItIsSilent() {
    ClusterStatus cluster =
        ClusterStatus.UNKNOWN.with(ONE, status("full", 5), 0).with(TWO, status(null, 6), 0);
    assertThat(cluster.isLate(writtenByOne(5), TWO)).isTrue();
    assertThat(cluster.isLate(writtenByOne(6), TWO)).as("not said by its writer").isFalse();
    assertThat(cluster.shortage(ONE)).isEqualTo("full");
    ClusterStatus later = cluster.with(TWO, NodeStatus.IN_ORDER, ClusterStatus.FORGOTTEN_NANOS + 1);
    assertThat(later.isKnown(ONE)).isFalse();
    assertThat(later.isKnown(TWO)).isTrue();
    assertThat(later.isLate(writtenByOne(5), TWO)).isFalse();
    assertThat(later.shortage(ONE)).isNull();
  }
}
