package io.floe.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.retention.SegmentStatus;
import io.floe.model.LogSlice;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.WriterId;
import io.floe.storage.SegmentReads;
import io.floe.storage.StoreException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Segments have two offsets; segment `n` begins at `2 * n`.
class SegmentAgesTest {
  private static final List<ReplicaId> REPLICAS =
      List.of(new ReplicaId(new NodeId(1), new StoreIncarnation(1)));

  private final Map<SegmentId, SegmentReads.Summary> local = new HashMap<>();
  private final Map<SegmentId, ByteBuffer> batches = new HashMap<>();
  private long nowMillis = 1_000;
  private long nowNanos;
  private long readNanos;

  private final SegmentReads reads =
      (SegmentReads)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {SegmentReads.class},
              (_, method, arguments) -> {
                Object found =
                    (method.getName().equals("summary") ? local : batches).get(arguments[0]);
                if (found == null) {
                  throw new StoreException(StoreException.Category.IO, "not here");
                }
                if (found instanceof ByteBuffer batch) {
                  nowNanos += readNanos;
                  return new Slice(batch, (long) arguments[2]);
                }
                return found;
              });

  private final OtherReplicas others =
      new OtherReplicas() {
        @Override
        public LogSlice read(SegmentRecord segment, long offset, long endOffset, int maxBytes)
            throws StoreException {
          return reads.read(segment.id(), offset, endOffset, maxBytes);
        }

        @Override
        public SegmentReads.Summary summary(SegmentRecord segment) {
          return new SegmentReads.Summary(1, Long.MAX_VALUE, Long.MAX_VALUE);
        }
      };

  private final SegmentAges ages = new SegmentAges(reads, others, () -> nowMillis, () -> nowNanos);

  private record Slice(ByteBuffer asBuffer, long nextOffset) implements LogSlice {
    @Override
    public int sizeBytes() {
      return asBuffer.remaining();
    }

    @Override
    public long transferTo(long from, WritableByteChannel target) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }

  private static SegmentRecord sealed(int n) {
    return new SegmentRecord(
        new SegmentId(n),
        1,
        2L * n,
        new WriterId(new NodeId(1), new ProcessIncarnation(1)),
        REPLICAS,
        1,
        new SegmentState.Sealed(2L * n + 2, 0, REPLICAS, false));
  }

  private SegmentRecord holding(int n, long first, long second) {
    ByteBuffer batch =
        new BatchBuilder(Compression.GZIP, 1 << 10)
            .append(first, null, null)
            .append(second, null, null)
            .build();
    BatchHeader.setMaxTimestamp(batch, 0, second);
    batches.put(new SegmentId(n), batch);
    return sealed(n);
  }

  private long writtenMillis(SegmentRecord segment) {
    SegmentStatus status = ages.status(List.of(segment), segment);
    return Objects.requireNonNull(status).writtenMillis();
  }

  @Test
  void aSegmentWasWrittenWhenItsLastRecordWasFirstSeenNotWhenItWasSealed() {
    assertThat(ages.seen(sealed(1), 3)).isEqualTo(1_000);
    nowMillis = 2_000;
    assertThat(ages.seen(sealed(1), 4)).isEqualTo(2_000);
    nowMillis = 9_000;
    ages.beginCheck();
    local.put(new SegmentId(1), new SegmentReads.Summary(1, -1, 8_000));
    assertThat(writtenMillis(sealed(1))).isEqualTo(2_000);
    ages.forgetClockReadings();
    assertThat(writtenMillis(sealed(1))).as("as after a restart").isEqualTo(8_000);
  }

  @Test
  void aRecordThatWasNotSeenMakesTheSealCount() {
    ages.seen(sealed(1), 3);
    nowMillis = 9_000;
    local.put(new SegmentId(1), new SegmentReads.Summary(1, -1, 8_000));
    assertThat(writtenMillis(sealed(1))).isEqualTo(8_000);
  }

  @Test
  void aSegmentWithoutALocalReplicaWasWrittenBeforeTheNextLocalOneWasSealed() {
    assertThat(writtenMillis(sealed(1))).as("without one, when it was first seen").isEqualTo(1_000);
    local.put(new SegmentId(3), new SegmentReads.Summary(1, 1, 300));
    assertThat(ages.status(List.of(sealed(1), sealed(2), sealed(3)), sealed(1)))
        .isEqualTo(new SegmentStatus(1, Long.MAX_VALUE, 300));
  }

  @Test
  void readsTheNewestTimestampFromTheRecords() {
    assertThat(ages.newestRecord(holding(1, 900, 100))).hasValue(900);
    assertThat(ages.newestRecord(holding(2, -1, 100))).as("one has none").isEmpty();
    assertThat(ages.newestRecord(sealed(3))).as("unreadable").isEmpty();
    SegmentRecord undecodable = holding(4, 1, 2);
    Objects.requireNonNull(batches.get(undecodable.id())).put(BatchHeader.SIZE_BYTES, (byte) 0);
    assertThat(ages.newestRecord(undecodable)).isEmpty();
  }

  @Test
  void leavesFurtherReadsToTheNextCheckWhenItsTimeIsUsedUp() {
    readNanos = SegmentAges.READ_TIME_MAX.toNanos();
    assertThat(ages.newestRecord(holding(1, 1, 2))).hasValue(2);
    assertThat(ages.newestRecord(holding(2, 3, 4))).isEmpty();
    ages.beginCheck();
    assertThat(ages.newestRecord(sealed(1))).as("remembered").hasValue(2);
    assertThat(ages.newestRecord(sealed(2))).hasValue(4);
  }
}
