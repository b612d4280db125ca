package io.floe.api.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.log.PartitionLog;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.share.Acknowledgement;
import io.floe.model.share.AcquiredRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShareFetchTest {
  private static final long LONG_WAIT_MILLIS = 600_000;
  private static final List<PartitionId> PARTITIONS =
      IntStream.range(0, 20)
          .mapToObj(i -> new PartitionId(new TopicId(new UUID(1, 1)), i))
          .toList();
  private static final PartitionId FIRST = PARTITIONS.get(0);
  private static final PartitionId SECOND = PARTITIONS.get(1);
  private static final AcquiredRecords RECORDS =
      new AcquiredRecords(List.of(new AcquiredRange(0, 0, 1)), ByteBuffer.allocate(70));

  private final FakeSession session = new FakeSession();
  private final ManualTimer timer = new ManualTimer();

  private record Acquisition(PartitionId partition, int recordsMax, int bytesMax) {}

  /// A partition is ready while it has a response, which one acquisition takes.
  private static final class FakeSession implements ShareSession {
    final Map<PartitionId, Supplier<CompletionStage<AcquiredRecords>>> responses = new HashMap<>();
    final Map<PartitionId, Runnable> waits = new HashMap<>();
    final List<Acquisition> acquisitions = new ArrayList<>();
    final Map<PartitionId, Backlog> backlogs = new HashMap<>();
    boolean holdsUp;

    @Override
    public CompletionStage<Backlog> backlog(PartitionId partition, int recordsMax, int bytesMax) {
      return CompletableFuture.completedStage(backlogs.getOrDefault(partition, new Backlog(1, 70)));
    }

    void offer(PartitionId partition, AcquiredRecords records) {
      offer(partition, () -> CompletableFuture.completedStage(records));
    }

    void offer(PartitionId partition, Supplier<CompletionStage<AcquiredRecords>> response) {
      responses.put(partition, response);
      Runnable wake = waits.remove(partition);
      if (wake != null) {
        wake.run();
      }
    }

    @Override
    public CompletionStage<AcquiredRecords> acquire(
        PartitionId partition, int recordsMax, boolean completesBatch, int bytesMax) {
      acquisitions.add(new Acquisition(partition, recordsMax, bytesMax));
      return responses.remove(partition).get();
    }

    @Override
    public PartitionLog.Wait await(PartitionId partition, Runnable wake) {
      if (responses.containsKey(partition)) {
        wake.run();
      } else {
        waits.put(partition, wake);
      }
      return () -> waits.remove(partition, wake);
    }

    @Override
    public boolean holdsUp(PartitionId partition) {
      return holdsUp;
    }

    @Override
    public int lockMillis() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> acknowledge(PartitionId partition, List<Acknowledgement> all) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }

  /// Runs a task only when the test says so. Its queue holds the tasks that are not cancelled.
  private static final class ManualTimer extends ScheduledThreadPoolExecutor {
    Runnable last;
    long lastDelayMillis;

    ManualTimer() {
      super(1);
      setRemoveOnCancelPolicy(true);
    }

    @Override
    public void execute(Runnable task) {
      last = task;
      lastDelayMillis = 0;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
      last = task;
      lastDelayMillis = unit.toMillis(delay);
      return super.schedule(() -> {}, 1, TimeUnit.DAYS);
    }
  }

  private ShareFetch start(int recordsMax, long waitMillis, boolean delaysAcknowledgements) {
    return ShareFetch.start(
        session,
        new ShareFetch.Request(
            PARTITIONS, recordsMax, false, 1, 1_600, waitMillis, delaysAcknowledgements),
        timer);
  }

  private ShareFetch start() {
    return start(100, LONG_WAIT_MILLIS, false);
  }

  private static CompletableFuture<ShareFetch.Result> future(ShareFetch fetch) {
    return fetch.result().toCompletableFuture();
  }

  private static ShareFetch.Result result(ShareFetch fetch) {
    assertThat(future(fetch)).isCompleted();
    return future(fetch).join();
  }

  @AfterEach
  void leavesNoWaitAndNoTimeoutBehind() {
    assertThat(timer.shutdownNow()).isEmpty();
    assertThat(session.waits).isEmpty();
  }

  @Test
  void locksNothingUntilEnoughBytesAreWaiting() {
    session.offer(FIRST, RECORDS);
    ShareFetch fetch = startWithMinimum(140, LONG_WAIT_MILLIS);
    timer.last.run();
    assertThat(session.acquisitions).isEmpty();

    session.offer(SECOND, RECORDS);
    timer.last.run();
    assertThat(result(fetch).records()).containsOnlyKeys(FIRST, SECOND);
    timer.getQueue().clear();
  }

  @ParameterizedTest
  @CsvSource({"0, false", "600000, true"})
  void takesFewerBytesWhenItsTimeIsUpOrItsOwnLocksHoldUpOthers(long waitMillis, boolean holdsUp) {
    session.holdsUp = holdsUp;
    session.offer(FIRST, RECORDS);

    assertThat(result(startWithMinimum(140, waitMillis)).records()).containsOnlyKeys(FIRST);
  }

  private ShareFetch startWithMinimum(int bytesMin, long waitMillis) {
    return ShareFetch.start(
        session,
        new ShareFetch.Request(PARTITIONS, 100, false, bytesMin, 1_600, waitMillis, true),
        timer);
  }

  @Test
  void givesEachPartitionInTurnWhatItCanFill() {
    PARTITIONS.subList(0, 4).forEach(partition -> session.offer(partition, RECORDS));
    session.backlogs.put(SECOND, Backlog.NONE);
    session.backlogs.put(PARTITIONS.get(2), new Backlog(5, 350));

    ShareFetch.Result result = result(start(5, LONG_WAIT_MILLIS, false));
    assertThat(result.records()).containsOnlyKeys(FIRST, PARTITIONS.get(2));
    assertThat(result.sizeBytes()).isEqualTo(140);
    assertThat(session.acquisitions)
        .containsExactly(
            new Acquisition(FIRST, 1, 800), new Acquisition(PARTITIONS.get(2), 4, 800));
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "3, 3", "100, 16"})
  void readsOnlyTheFirstReadyPartitions(int recordsMax, int expected) {
    PARTITIONS.forEach(partition -> session.offer(partition, RECORDS));

    assertThat(result(start(recordsMax, LONG_WAIT_MILLIS, false)).records().keySet())
        .hasSameElementsAs(PARTITIONS.subList(0, expected));
  }

  @Test
  void waitsForRecordsOfAnyPartition() {
    ShareFetch fetch = start();
    assertThat(future(fetch)).isNotDone();

    session.offer(PARTITIONS.get(19), RECORDS);
    assertThat(result(fetch).records()).containsOnlyKeys(PARTITIONS.get(19));
  }

  @Test
  void waitsAgainIfAnotherMemberTookTheRecords() {
    ShareFetch fetch = start();
    session.offer(FIRST, AcquiredRecords.NONE);
    timer.last.run();
    assertThat(future(fetch)).isNotDone();

    session.offer(SECOND, RECORDS);
    assertThat(result(fetch).records()).containsOnlyKeys(SECOND);
  }

  @Test
  void endsEmptyWhenItsTimeIsUp() {
    assertThat(result(start(100, 0, false)).records()).isEmpty();
    ShareFetch fetch = start();
    assertThat(timer.lastDelayMillis).isBetween(LONG_WAIT_MILLIS / 2, LONG_WAIT_MILLIS);
    Runnable lateWake = session.waits.get(FIRST);

    timer.last.run();
    lateWake.run();
    assertThat(result(fetch).records()).isEmpty();
    assertThat(session.acquisitions).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, true, true", "true, false, false", "false, true, false"})
  void waitsBrieflyOnlyIfItsOwnAcknowledgementsAreHeldBehindIt(
      boolean holdsUp, boolean delaysAcknowledgements, boolean isBrief) {
    session.holdsUp = holdsUp;
    ShareFetch fetch = start(100, LONG_WAIT_MILLIS, delaysAcknowledgements);

    assertThat(timer.lastDelayMillis == 10).isEqualTo(isBrief);
    timer.last.run();
    assertThat(result(fetch).records()).isEmpty();
  }

  @Test
  void reportsAFailedPartitionSoonAndDoesNotTryItAgain() {
    ShareException failure = new ShareException(ShareError.NOT_LEADER, "moved");
    session.offer(
        FIRST,
        () -> CompletableFuture.<AcquiredRecords>failedStage(failure).thenApply(each -> each));
    ShareFetch fetch = start();
    session.offer(FIRST, RECORDS);
    while (!future(fetch).isDone()) {
      assertThat(timer.lastDelayMillis).isLessThanOrEqualTo(50);
      timer.last.run();
    }

    assertThat(result(fetch).failures()).isEqualTo(Map.of(FIRST, failure));
    assertThat(session.acquisitions).hasSize(1);
  }

  @Test
  void returnsOnePartitionsRecordsIfTheSessionThrowsForAnother() {
    session.offer(FIRST, RECORDS);
    session.offer(
        SECOND,
        () -> {
          throw new IllegalStateException("a bug");
        });

    ShareFetch.Result result = result(start());
    assertThat(result.records()).containsOnlyKeys(FIRST);
    assertThat(result.failures()).containsOnlyKeys(SECOND);
  }

  @Test
  void expiryEndsAWait() {
    ShareFetch fetch = start();

    fetch.expire();
    assertThat(result(fetch).records()).isEmpty();
  }

  @Test
  void expiryKeepsTheRecordsThatAreBeingRead() {
    CompletableFuture<AcquiredRecords> read = new CompletableFuture<>();
    session.offer(FIRST, () -> read);
    ShareFetch fetch = start();

    fetch.expire();
    assertThat(future(fetch)).isNotDone();
    read.complete(RECORDS);
    assertThat(result(fetch).records()).containsOnlyKeys(FIRST);
  }

  @Test
  void beginsNoAcquisitionAfterExpiry() {
    session.offer(FIRST, AcquiredRecords.NONE);
    ShareFetch fetch = start();

    fetch.expire();
    session.offer(SECOND, RECORDS);
    timer.last.run();
    assertThat(result(fetch).records()).isEmpty();
  }

  @Test
  void failsAndStopsWaitingIfItsTimerIsShutDown() {
    timer.shutdown();

    assertThat(future(start())).isCompletedExceptionally();
  }
}
