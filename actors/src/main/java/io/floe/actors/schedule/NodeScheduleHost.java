package io.floe.actors.schedule;

import io.floe.api.Caller;
import io.floe.api.log.Log;
import io.floe.api.log.LogScan;
import io.floe.api.log.PartitionLog;
import io.floe.api.producer.OwnProducer;
import io.floe.api.transaction.TransactionException;
import io.floe.consensus.schedule.Progress;
import io.floe.consensus.schedule.ScheduleHost;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.RecordHeader;
import io.floe.model.batch.SharedReaders;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.schedule.ScheduleHeaders;
import io.floe.model.transaction.Isolation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The log, clock and transactions of a node, for the rounds of one schedule partition.
///
/// Thread-safety: the thread of its [PartitionScheduler].
final class NodeScheduleHost implements ScheduleHost {
  private static final long CALL_SECONDS = 10;

  /// Shorter waits are for the markers of ordinary transactions.
  private static final long STABLE_MILLIS = 500;

  /// The scheduler around this host.
  interface Owner {
    /// Is told at least twice a second while a call takes long. Throws a `Failure` once it is
    /// stopped.
    void busy(@Nullable String waitingFor);

    /// The topic to deliver to; null while nothing may be delivered.
    @Nullable TopicRecord target();
  }

  private final Schedulers.Shared shared;
  private final Log node;
  private final PartitionId id;
  private final String name;
  private final Owner owner;
  private @Nullable OwnProducer producer;
  private long readBytes;
  private long readOffsets;

  NodeScheduleHost(Schedulers.Shared shared, PartitionId id, String name, Owner owner) {
    this.shared = shared;
    this.node = shared.node().log();
    this.id = id;
    this.name = name;
    this.owner = owner;
  }

  /// The average size of an offset in what was read.
  double bytesPerOffset() {
    return readBytes / Math.max(1.0, (double) readOffsets);
  }

  PartitionLog log() {
    PartitionLog log = node.partition(Caller.NODE, id);
    if (log == null) {
      throw new Failure("its leader is not ready", false);
    }
    return log;
  }

  @Override
  public long nowMillis() {
    return owner.target() == null ? 0 : node.clock().now().earliestMillis();
  }

  @Override
  public int capacity() {
    return shared.capacity().get();
  }

  @Override
  public long logStartOffset() {
    return log().logStartOffset();
  }

  @Override
  public void fence() {

    try {
      producer =
          new OwnProducer(shared.node(), "schedule-" + id.topic().value() + "-" + id.index());
    } catch (TransactionException e) {
      throw new Failure("its transaction coordinator does not answer: " + e.getMessage(), false);
    }
  }

  @Override
  public void confirmLeadership() {
    if (!await(log().confirmLeadership())) {
      throw new Failure("too few replicas confirm its leader", false);
    }
  }

  @Override
  public long highWatermark() {
    return log().highWatermark();
  }

  @Override
  public long awaitStable(long offset) {
    long stable = await(log().exactLastStableOffset());
    if (stable >= offset) {
      return stable;
    }
    CompletableFuture<Boolean> woken = new CompletableFuture<>();
    try (var _ = log().awaitStableBeyond(stable, () -> woken.complete(true))) {
      if (!await(woken.completeOnTimeout(false, STABLE_MILLIS, TimeUnit.MILLISECONDS))) {
        owner.busy("a transaction is open at offset " + stable);
      }
    }
    return await(log().exactLastStableOffset());
  }

  @Override
  @SuppressWarnings("ThreadPriorityCheck")
  public long read(long from, long end, int bytesMax, Consumer<RecordCursor> visitor) {
    owner.busy(null);
    // Virtual threads are not preempted, and a long scan must not delay other work.
    Thread.yield();
    long next;
    try {
      next =
          LogScan.read(
              log(),
              from,
              end,
              bytesMax,
              Isolation.READ_COMMITTED,
              (bytes, at, isVisible) -> {
                if (isVisible) {
                  SharedReaders.read(bytes, at, records -> visit(records, from, end, visitor));
                }
                readBytes += BatchHeader.sizeBytes(bytes, at);
                readOffsets += BatchHeader.lastOffsetDelta(bytes, at) + 1;
              });
    } catch (IOException e) {
      throw new Failure(String.valueOf(e.getMessage()), e instanceof LogScan.Damaged);
    }
    if (next <= from) {
      throw new Failure("offset " + from + " is not readable yet", false);
    }
    return Math.min(next, end);
  }

  private static boolean visit(
      RecordCursor record, long from, long end, Consumer<RecordCursor> visitor) {
    while (record.next() && record.offset() < end) {
      if (record.offset() >= from) {
        visitor.accept(record);
      }
    }
    return true;
  }

  @Override
  public void commit(Progress progress, long sizeBytes, Supplier<List<Copy>> copies) {
    int permits = (int) Math.min(sizeBytes, Schedulers.COPY_BYTES_MAX);
    shared.copyBytes().acquireUninterruptibly(permits);
    try {
      write(progress, copies.get());
    } finally {
      shared.copyBytes().release(permits);
    }
  }

  /// The copies come last, so that consumers which do not read committed seldom see aborted ones.
  private void write(Progress progress, List<Copy> copies) {
    TopicRecord target = owner.target();
    if (target == null && !copies.isEmpty()) {
      throw new Failure("its target has changed", false);
    }
    long nowMillis = node.clock().now().latestMillis();
    List<OwnProducer.Entry> entries = copies.stream().map(copy -> entry(copy, nowMillis)).toList();
    OwnProducer writer = Objects.requireNonNull(producer);
    try {
      RecordHeader header =
          new RecordHeader(ScheduleHeaders.PROGRESS, ByteBuffer.wrap(progress.encode()));
      writer.send(id, List.of(new OwnProducer.Entry(nowMillis, null, null, List.of(header))));
      if (target != null && !entries.isEmpty()) {
        writer.send(new PartitionId(target.id(), id.index() % target.partitions().size()), entries);
      }
      writer.commit();
    } catch (TransactionException e) {
      writer.abandon();
      throw new Failure(String.valueOf(e.getMessage()), false);
    }
    shared.health().countDelivered(id.topic(), entries.size());
  }

  private OwnProducer.Entry entry(Copy copy, long nowMillis) {
    List<RecordHeader> headers = new ArrayList<>(copy.headers());
    String origin = name + "/" + id.index() + "/" + copy.offset() + "/" + copy.dueMillis();
    headers.add(
        new RecordHeader(
            ScheduleHeaders.ORIGIN, ByteBuffer.wrap(origin.getBytes(StandardCharsets.US_ASCII))));
    return new OwnProducer.Entry(nowMillis, copy.key(), copy.value(), headers);
  }

  private <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> result = stage.toCompletableFuture();
    try {
      return result.get(CALL_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new Failure(
          String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()), false);
    } catch (TimeoutException | InterruptedException _) {

      throw new Failure("its log does not answer", false);
    }
  }
}
