package io.floe.gateway.kafka.fetch;

import io.floe.actors.log.LogService;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.gateway.kafka.fetch.FetchTargets.Target;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Partitions;
import io.floe.gateway.kafka.protocol.Partitions.Lookup;
import io.floe.gateway.kafka.session.FetchPart;
import io.floe.gateway.kafka.session.FetchSessions;
import io.floe.gateway.kafka.session.SessionFetch;
import io.floe.gateway.network.ResponseMemory;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.LogSlice;
import io.floe.model.NodeId;
import io.floe.model.metadata.NodeRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetch: whole committed batches from the one that holds the wanted offset.
///
/// A fetch *waits* without a thread until enough bytes can be read, something is wrong with a
/// partition, or its time is up. Then it waits for its *turn* on the connection, so that no more
/// than one answer of a connection pins bytes of the log, for its share of the *response memory*,
/// and *reads* on a thread that may block. What is looked at and what of it is told says the fetch
/// session ([FetchSessions], KIP-227).
///
/// Thread-safety: [#fetch] on network threads; a waiting fetch is woken from any thread.
public final class FetchRequests {
  private static final Logger LOG = LoggerFactory.getLogger(FetchRequests.class);

  /// First version with topic ids instead of names.
  private static final short TOPIC_ID_SINCE = 13;

  /// First versions with the current leader, and with its address beside it (KIP-951).
  private static final short LEADER_SINCE = 12;

  private static final short LEADER_ENDPOINT_SINCE = 16;

  /// Up to this size the records go out in one write with the response's head; larger ones are sent
  /// from where they lie, which pays only when the copy saved is larger than the call added.
  private static final int GATHER_BYTES_MAX = 64 << 10;

  /// A wait that wakes this often without a byte more to read is left to its timer: the partition
  /// wakes for a reason that a fetch does not see.
  private static final int IDLE_WAKES_MAX = 8;

  private static final long SESSIONS_LOG_MINUTES = 5;

  /// Offsets that one batch can cover.
  private static final long EMPTY_BATCH_OFFSETS = 1L << 31;

  /// Enough for the gap of one forced seal; behind them a client asks again.
  private static final int EMPTY_BATCHES_MAX = 4;

  private final FetchTargets targets;
  private final GatewaySettings settings;
  private final ResponseMemory memory;
  private final Executor readers;
  private final ScheduledExecutorService timer;
  private final FetchSessions sessions;
  private FetchSessions.Counts loggedSessions;
  private final Set<Waiting> waiting = ConcurrentHashMap.newKeySet();
  private volatile boolean isShuttingDown;

  public FetchRequests(
      LogService log,
      GatewaySettings settings,
      ResponseMemory memory,
      Executor readers,
      ScheduledExecutorService timer) {
    this.targets = new FetchTargets(log, new Partitions(log));
    this.settings = settings;
    this.memory = memory;
    this.readers = readers;
    this.timer = timer;
    this.sessions = new FetchSessions(settings.fetchSessions(), new SecureRandom());
    loggedSessions = sessions.counts();
    var _ =
        timer.scheduleWithFixedDelay(
            this::logSessions, SESSIONS_LOG_MINUTES, SESSIONS_LOG_MINUTES, TimeUnit.MINUTES);
  }

  private void logSessions() {
    FetchSessions.Counts counts = sessions.counts();
    if (!counts.equals(loggedSessions)) {
      loggedSessions = counts;
      LOG.atInfo().log(
          "fetch sessions: {} with {} partitions; {} begun, {} evicted, {} not given for want"
              + " of room since the start",
          counts.sessions(),
          counts.partitions(),
          counts.created(),
          counts.evicted(),
          counts.refused());
    }
  }

  /// From now on no fetch waits.
  public void beginShutdown() {
    isShuttingDown = true;
    waiting.forEach(Waiting::wake);
  }

  public void fetch(Call<FetchRequest> call) {
    SessionFetch asked =
        sessions.begin(
            call.request().data(),
            call.version(),
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    if (asked instanceof SessionFetch.Refused(Errors error)) {
      call.answer(refused(error));
    } else {
      new Waiting(call, asked).begin();
    }
  }

  private static FetchResponse refused(Errors error) {
    return FetchResponse.of(
        new FetchResponseData()
            .setErrorCode(error.code())
            .setSessionId(FetchMetadata.INVALID_SESSION_ID));
  }

  /// A fetch until it reads.
  private final class Waiting {
    private final Call<FetchRequest> call;
    private final SessionFetch asked;
    private final List<FetchPart> parts;
    private final int bytesMax;
    private final int bytesMin;
    private final AtomicBoolean isWoken = new AtomicBoolean();

    private final List<PartitionLog.Wait> waits = new ArrayList<>();
    private @Nullable Future<?> timeout;
    private long lastReadable = -1;
    private int idleWakes;
    private volatile boolean isTimeUp;
    private boolean isOver;

    Waiting(Call<FetchRequest> call, SessionFetch asked) {
      this.call = call;
      this.asked = asked;
      this.parts = asked.parts();
      FetchRequestData data = call.request().data();
      bytesMax = Math.clamp(data.maxBytes(), 0, settings.fetchBytesMax());
      bytesMin = Math.min(data.minBytes(), bytesMax);
    }

    void begin() {
      long waitMillis = Math.min(call.request().maxWait(), settings.fetchWaitMax().toMillis());
      isTimeUp = waitMillis <= 0;
      if (tryFinish()) {
        return;
      }
      call.exchange().onAbandoned(this::giveUp);
      synchronized (this) {
        // Data may have come since: what is over has removed itself for the last time.
        if (!isOver) {
          waiting.add(this);
          timeout =
              timer.schedule(
                  () -> {
                    isTimeUp = true;
                    wake();
                  },
                  waitMillis,
                  TimeUnit.MILLISECONDS);
        }
      }
      if (isShuttingDown) {
        wake();
      }
    }

    /// From any thread: something changed.
    void wake() {
      if (isWoken.compareAndSet(false, true)) {
        call.runOn(
            readers,
            () -> {
              isWoken.set(false);
              var _ = tryFinish();
            });
      }
    }

    private synchronized void giveUp() {
      isOver = true;
      cleanUp();
    }

    private void cleanUp() {
      waits.forEach(PartitionLog.Wait::close);
      waits.clear();
      if (timeout != null) {
        timeout.cancel(false);
      }
      waiting.remove(this);
    }

    /// Goes on when there is enough to read or no reason to wait, else waits for more.
    private boolean tryFinish() {
      try {
        return finishOrWait();
      } catch (RuntimeException | Error e) {
        // The request fails: its waits and its timer must not outlive it.
        giveUp();
        throw e;
      }
    }

    private boolean finishOrWait() {
      long readable;
      synchronized (this) {
        if (isOver) {
          return true;
        }
        waits.forEach(PartitionLog.Wait::close);
        waits.clear();
        readable = isTimeUp || isShuttingDown ? bytesMax : readableOrWait();
        if (readable < bytesMin) {
          return false;
        }
        isOver = true;
        cleanUp();
      }
      call.inTurn(this::reserve);
      return true;
    }

    /// Bytes that can be read; `Long.MAX_VALUE` when the answer must not wait for more.
    private long readableOrWait() {
      long readable = 0;
      List<Runnable> waitFors = new ArrayList<>(parts.size());
      for (FetchPart part : parts) {
        long offset = part.offset();
        PartitionLog log;
        switch (find(part)) {
          case Target.Writer writer -> {
            log = writer.log();
            // The log end alone may be that of the writer before a forced seal, far behind.
            if (offset > Math.max(log.highWatermark(), log.logEndOffset())) {
              return Long.MAX_VALUE;
            }
          }
          // What the client saw elsewhere may be told here any moment.
          case Target.Copy copy -> {
            log = copy.log();
            if (copy.isStuck() && offset >= log.highWatermark()) {
              return Long.MAX_VALUE;
            }
          }
          case Target.Nearer _, Target.Refused _ -> {
            return Long.MAX_VALUE;
          }
        }
        long highWatermark = log.highWatermark();
        if (offset < log.logStartOffset()) {
          return Long.MAX_VALUE;
        }
        long seen = offset;
        if (offset < highWatermark) {
          long bytes = log.readableBytes(offset, Math.min(part.bytesMax(), bytesMax));
          if (bytes > 0 || isWorthReading(log, offset)) {
            // The first batch is always sent, so there is at least one byte, whatever the limits.
            readable += Math.max(1, bytes);
            seen = highWatermark;
          }
        }
        if (readable >= bytesMin) {
          return readable;
        }
        long beyond = seen;
        waitFors.add(() -> waits.add(log.awaitBeyond(beyond, this::wake)));
      }
      if (parts.isEmpty()) {
        return Long.MAX_VALUE;
      }
      idleWakes = readable == lastReadable ? idleWakes + 1 : 0;
      lastReadable = readable;
      if (idleWakes <= IDLE_WAKES_MAX) {
        waitFors.forEach(Runnable::run);
      }
      return readable;
    }

    /// Whether a read below the high watermark brings something where the index shows no bytes: it
    /// shows none within one of its intervals, nor for the gap of a forced seal. What only other
    /// nodes have synced yet is not worth it: the answer would be empty, again and again.
    private static boolean isWorthReading(PartitionLog log, long offset) {
      AtomicBoolean isReadable = new AtomicBoolean();
      log.awaitBeyond(offset, () -> isReadable.set(true)).close();
      if (isReadable.get()) {
        return true;
      }
      // There is nothing to take from a disk.
      return switch (log.read(offset, 0)) {
        case LogRead.AtEnd(long end) -> end > offset;
        case LogRead.Batches(LogSlice slice, var _) -> {
          slice.close();
          yield true;
        }
        case LogRead.OutOfRange _, LogRead.Damaged _, LogRead.Failed _ -> true;
      };
    }

    private Target find(FetchPart part) {
      return targets.of(
          part, call.version(), call.version() >= TOPIC_ID_SINCE, call.request().data().rackId());
    }

    /// On the network thread, when all earlier answers are out.
    private void reserve() {
      long wanted = wantedBytes();
      Runnable granted = () -> call.runOn(readers, () -> read(wanted));
      call.exchange().onAbandoned(() -> memory.cancel(granted));
      memory.reserve(wanted, granted);
    }

    private long wantedBytes() {
      long wanted = 0;
      for (FetchPart part : parts) {
        if (wanted < bytesMax) {
          long limit = Math.min(part.bytesMax(), bytesMax - wanted);
          wanted +=
              switch (find(part)) {
                case Target.Writer writer -> writer.log().readableBytes(part.offset(), limit);
                case Target.Copy copy -> copy.log().readableBytes(part.offset(), limit);
                case Target.Nearer _, Target.Refused _ -> 0;
              };
        }
      }
      return wanted;
    }

    private void read(long reservedBytes) {
      List<LogSlice> slices = new ArrayList<>();
      FetchResponseData data = new FetchResponseData();
      long bytes = 0;
      boolean isAnswered = false;
      try {
        FetchableTopicResponse topic = null;
        for (FetchPart part : parts) {
          PartitionData answer = new PartitionData().setPartitionIndex(part.index());
          int limit = (int) Math.min(part.bytesMax(), bytesMax - bytes);
          int read = read(part, answer, data, limit, bytes == 0, slices);
          bytes += read;
          if (asked.isWanted(part, answer, read > 0)) {
            if (topic == null
                || !topic.topicId().equals(part.topicId())
                || !topic.topic().equals(part.topicName())) {
              topic =
                  new FetchableTopicResponse()
                      .setTopic(part.topicName())
                      .setTopicId(part.topicId());
              data.responses().add(topic);
            }
            topic.partitions().add(answer);
          }
        }
        SessionFetch.Head head = asked.finish();
        if (head.error() != Errors.NONE) {
          slices.forEach(LogSlice::close);
          memory.release(reservedBytes);
          isAnswered = true;
          call.answer(refused(head.error()));
          return;
        }
        data.setSessionId(head.sessionId());
        long held = slices.stream().mapToLong(LogSlice::memoryBytes).sum();
        call.answer(
            FetchResponse.of(data),
            () -> {
              slices.forEach(LogSlice::close);
              memory.release(held);
            });
        isAnswered = true;
        // What was not needed goes back at once, and what is sent from a file needs none: slow
        // readers of old records hold up nobody. What came on top counts from now on.
        memory.release(reservedBytes - held);
      } catch (RuntimeException | Error e) {
        // Errors, too: a direct buffer that finds no memory is one, and ends no process.
        LOG.atError().setCause(e).log("a fetch failed");
        if (!isAnswered) {
          slices.forEach(LogSlice::close);
          memory.release(reservedBytes);
          call.refuse(Errors.UNKNOWN_SERVER_ERROR.exception());
        }
      }
    }

    /// Fills in one partition; returns the bytes of its records.
    private int read(
        FetchPart part,
        PartitionData answer,
        FetchResponseData data,
        int limit,
        boolean isFirstWithData,
        List<LogSlice> slices) {
      answer.setRecords(MemoryRecords.EMPTY);
      return switch (find(part)) {
        case Target.Refused refused -> {
          refuse(answer, data, refused);
          yield 0;
        }
        case Target.Nearer(PartitionLog log, NodeId node) -> {
          // No records: librdkafka would drop them.
          succeed(answer, log);
          answer.setPreferredReadReplica(node.value());
          yield 0;
        }
        case Target.Writer(PartitionLog log) ->
            fill(
                part,
                answer,
                log,
                slice(part, log, limit, isFirstWithData),
                limit,
                isFirstWithData,
                slices);
        case Target.Copy(PartitionLog log, boolean isStuck, Target.Refused whenStuck) -> {
          long end = log.highWatermark();
          if (part.offset() > end || (isStuck && part.offset() == end)) {
            refuse(answer, data, whenStuck);
            yield 0;
          }
          LogRead read = slice(part, log, limit, isFirstWithData);
          yield fill(part, answer, log, read, limit, isFirstWithData, slices);
        }
      };
    }

    private void refuse(PartitionData answer, FetchResponseData data, Target.Refused refused) {
      fail(answer, refused.error());
      if (refused.hint() != null) {
        hint(answer, data, refused.hint());
      }
    }

    private static LogRead slice(
        FetchPart part, PartitionLog log, int limit, boolean isFirstWithData) {
      boolean isFull = limit <= 0 && !isFirstWithData;
      return isFull && part.offset() < log.highWatermark() && part.offset() >= log.logStartOffset()
          ? new LogRead.AtEnd(part.offset())
          : log.read(part.offset(), Math.max(0, limit));
    }

    private int fill(
        FetchPart part,
        PartitionData answer,
        PartitionLog log,
        LogRead read,
        int limit,
        boolean isFirstWithData,
        List<LogSlice> slices) {
      return switch (read) {
        case LogRead.OutOfRange ignored -> {
          fail(answer, Errors.OFFSET_OUT_OF_RANGE);
          yield 0;
        }
        case LogRead.Damaged damaged -> {
          LOG.atWarn()
              .addKeyValue("partition", log.id())
              .addKeyValue("offset", part.offset())
              .addKeyValue("cause", damaged.message())
              .log("damaged bytes were asked for; readable again from {}", damaged.nextOffset());
          fail(answer, Errors.CORRUPT_MESSAGE);
          yield 0;
        }
        case LogRead.Failed failed -> {
          LOG.atWarn()
              .addKeyValue("partition", log.id())
              .addKeyValue("cause", failed.message())
              .log("a read failed");
          fail(answer, Errors.KAFKA_STORAGE_ERROR);
          yield 0;
        }
        case LogRead.AtEnd(long end) -> {
          succeed(answer, log);
          MemoryRecords gap = emptyBatches(part.offset(), end, log.epoch());
          answer.setRecords(gap);
          yield gap.sizeInBytes();
        }
        case LogRead.Batches(LogSlice slice, var _) -> {
          succeed(answer, log);
          if (slice.sizeBytes() > limit && !isFirstWithData) {
            // Its first batch alone is over what is left: next time, as the first.
            slice.close();
            yield 0;
          }
          slices.add(slice);
          answer.setRecords(records(slice));
          yield slice.sizeBytes();
        }
      };
    }

    /// Batches without records, as compaction leaves them, up to an end: clients go on behind them.
    /// Without them they would ask for the gap of a forced seal for ever, and never reach the end.
    private static MemoryRecords emptyBatches(long offset, long end, int epoch) {
      long count = Math.ceilDiv(Math.max(0, end - offset), EMPTY_BATCH_OFFSETS);
      ByteBuffer batches =
          ByteBuffer.allocate(
              (int) Math.min(count, EMPTY_BATCHES_MAX) * DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
      for (long base = offset; batches.hasRemaining(); base += EMPTY_BATCH_OFFSETS) {
        DefaultRecordBatch.writeEmptyHeader(
            batches,
            RecordBatch.CURRENT_MAGIC_VALUE,
            RecordBatch.NO_PRODUCER_ID,
            RecordBatch.NO_PRODUCER_EPOCH,
            RecordBatch.NO_SEQUENCE,
            base,
            Math.min(base + EMPTY_BATCH_OFFSETS, end) - 1,
            epoch,
            TimestampType.CREATE_TIME,
            RecordBatch.NO_TIMESTAMP,
            false,
            false);
      }
      return MemoryRecords.readableRecords(batches.flip());
    }

    private static BaseRecords records(LogSlice slice) {
      if (slice.sizeBytes() <= GATHER_BYTES_MAX) {
        try {
          return MemoryRecords.readableRecords(slice.asBuffer());
        } catch (IOException e) {
          // Sending will fail in the same way, and close the connection.
          LOG.atWarn().addKeyValue("cause", e.getMessage()).log("a read failed");
        }
      }
      return new SliceRecords(slice);
    }

    /// The high watermark is read after the records, so that it is never below what they hold.
    private static void succeed(PartitionData answer, PartitionLog log) {
      long highWatermark = log.highWatermark();
      answer
          .setHighWatermark(highWatermark)
          .setLastStableOffset(highWatermark)
          .setLogStartOffset(log.logStartOffset())
          // None, for any isolation level: nothing can be aborted without transactions.
          .setAbortedTransactions(List.of());
    }

    private static void fail(PartitionData answer, Errors error) {
      answer
          .setErrorCode(error.code())
          .setHighWatermark(FetchResponse.INVALID_HIGH_WATERMARK)
          .setLastStableOffset(FetchResponse.INVALID_LAST_STABLE_OFFSET)
          .setLogStartOffset(FetchResponse.INVALID_LOG_START_OFFSET)
          .setAbortedTransactions(null);
    }

    private void hint(PartitionData answer, FetchResponseData data, Lookup.NotServed not) {
      NodeRecord leader = not.leader();
      if (leader == null) {
        return;
      }
      if (call.version() < LEADER_SINCE) {
        // librdkafka before 2.1 leaves a copy that is gone only if the metadata show another leader
        // than before, or after 5 minutes. It follows this field in spite of the error.
        if (call.version() >= FetchTargets.COPY_SINCE
            && !call.request().data().rackId().isEmpty()
            && !not.isLeaderNew()) {
          answer.setPreferredReadReplica(leader.id().value());
        }
        return;
      }
      answer.setCurrentLeader(
          new LeaderIdAndEpoch()
              .setLeaderId(leader.id().value())
              .setLeaderEpoch(not.leaderEpoch()));
      if (call.version() >= LEADER_ENDPOINT_SINCE
          && data.nodeEndpoints().find(leader.id().value()) == null) {
        data.nodeEndpoints()
            .add(
                new NodeEndpoint()
                    .setNodeId(leader.id().value())
                    .setHost(leader.kafkaHost())
                    .setPort(leader.kafkaPort())
                    .setRack(leader.rack()));
      }
    }
  }
}
