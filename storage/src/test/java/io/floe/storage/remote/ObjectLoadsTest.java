package io.floe.storage.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.LogSlice;
import io.floe.model.batch.BatchHeader;
import io.floe.storage.BatchRun;
import io.floe.storage.TestLog;
import io.floe.testsupport.Waits;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Which requests reads make, and the memory that they take.
class ObjectLoadsTest extends ObjectFixture {
  private final Queue<Runnable> loads = new ArrayDeque<>();

  private void runLoads() {
    while (!loads.isEmpty()) {
      loads.remove().run();
    }
  }

  @Test
  void readersShareALoadThatOutlivesThem() throws Exception {
    SegmentObject object = upload(sealBlocks(1, 1));
    ObjectReads reads = new ObjectReads(bucket, 8 * MIB, loads::add);
    bucket.requests.set(0);

    reads.read(object, null, 100, 104, 1).cancel(false);
    reads.read(object, null, 101, 104, 1).cancel(false);
    runLoads();

    assertThat(reads.pinnedBytes()).isZero();
    assertThat(reads.read(object, null, 102, 104, 1)).isCompleted();
    assertThat(bucket.requests).as("the footer and the block").hasValue(2);
  }

  @Test
  void aLoadWaitsWhileOpenSlicesHoldTheBudget() throws Exception {
    SegmentObject object = upload(sealBlocks(1, 4));
    ObjectReads reads = new ObjectReads(bucket, 5 * MIB / 2, Runnable::run);
    LogSlice first = read(reads, object, 100);
    try (LogSlice second = read(reads, object, 104)) {
      CompletableFuture<LogSlice> third = reads.read(object, null, 108, 116, MIB);
      assertThat(third).isNotDone();

      first.close();

      assertThat(third).isCompleted();
      assertThat(BatchHeader.baseOffset(second.asBuffer(), 0)).isEqualTo(104);
    }
  }

  @Test
  void freeBuffersMakeRoomForBlocksOfOtherSizes() throws Exception {
    SegmentObject pooled = upload(sealBlocks(1, 3));
    SegmentObject large = upload(seal(2, 1, i -> TestLog.batch(3 * MIB, i, 1)));
    ObjectReads reads = new ObjectReads(bucket, 4 * MIB, Runnable::run);
    for (long offset = 100; offset < 112; offset += 4) {
      read(reads, pooled, offset).close();
    }

    read(reads, large, 100).close();

    assertThat(reads.heldBytes()).isBetween(3L * MIB, 4L * MIB);
  }

  @Test
  void readsABatchThatIsLargerThanTheBudget() throws Exception {
    SegmentObject object = upload(seal(1, 2, i -> TestLog.batch(2 * MIB, i, 1)));
    ObjectReads reads = new ObjectReads(bucket, MIB, Runnable::run);

    for (long offset = 100; offset < 102; offset++) {
      try (LogSlice slice = read(reads, object, offset)) {
        assertThat(slice.nextOffset()).isEqualTo(offset + 1);
      }
    }
  }

  @Test
  void aSequentialReaderWaitsOnlyForItsFirstBlockAndMakesFewRequests() throws Exception {
    UploadSource source = sealBlocks(1, 32);
    List<SegmentObject> chain = List.of(upload(source, 1), upload(source, 2), upload(source, 3));
    ObjectReads reads = new ObjectReads(bucket, 40 * MIB, loads::add);
    bucket.requests.set(0);
    bucket.readBytes.set(0);
    int waits = 0;

    for (int i = 0; i < chain.size(); i++) {
      SegmentObject next = i + 1 < chain.size() ? chain.get(i + 1) : null;
      for (long offset = 100; offset < source.endOffset(); offset += 2) {
        var read = reads.read(chain.get(i), next, offset, source.endOffset(), MIB / 2);
        waits += read.isDone() ? 0 : 1;
        runLoads();
        Waits.get(read).close();
      }
    }

    assertThat(waits).isEqualTo(1);
    assertThat(bucket.requests).hasValueLessThanOrEqualTo(20);
    assertThat(bucket.readBytes)
        .as("no byte is loaded twice")
        .hasValue(chain.stream().mapToLong(each -> each.dataBytes() + each.footerBytes()).sum());
  }

  @Test
  void aHundredReadersStayWithinTheBudget() throws Exception {
    SegmentObject object = upload(sealBlocks(1, 40));
    long budgetBytes = 8 * MIB;
    AtomicLong heldBytesMax = new AtomicLong();
    try (ExecutorService threads = Executors.newFixedThreadPool(8);
        ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
      ObjectReads reads = new ObjectReads(bucket, budgetBytes, threads);
      bucket.beforeGet = () -> heldBytesMax.accumulateAndGet(reads.heldBytes(), Math::max);
      List<Future<?>> done = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        long start = 100 + i * 37L % 148;
        done.add(readers.submit(() -> readAndVerify(reads, object, start, start + 12)));
      }
      for (Future<?> each : done) {
        each.get();
      }

      Waits.eventually(() -> reads.pinnedBytes() == 0);
      assertThat(heldBytesMax.get()).isBetween(budgetBytes / 2, budgetBytes);
    }
  }

  private static long readAndVerify(ObjectReads reads, SegmentObject object, long from, long to)
      throws Exception {
    long offset = from;
    while (offset < to) {
      try (LogSlice slice = read(reads, object, offset)) {
        ByteBuffer bytes = slice.asBuffer();
        assertThat(BatchRun.verify(bytes, offset, TestLog.EPOCH, 0).isValid()).isTrue();
        offset = slice.nextOffset();
      }
    }
    return offset;
  }
}
