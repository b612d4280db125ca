package io.floe.gateway.group;

import io.floe.actors.log.LogService;
import io.floe.api.admin.TrimResult;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The partitions of the internal topic as Kafka's coordinator runtime wants them: loaded when this
/// node becomes the coordinator, appended to by a [CoordinatorLeadership] from then on.
///
/// A partition is *elected* first ([#elect]); its tenure begins when the runtime loads it, so that
/// what the runtime still has in hand from an earlier one cannot be written in a later one.
///
/// Thread-safety: any thread.
final class OffsetsLog implements PartitionWriter, CoordinatorLoader<CoordinatorRecord> {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetsLog.class);
  private static final int READ_BYTES = 1 << 20;
  private static final long ANSWER_SECONDS = 10;
  private static final long QUIET_MILLIS = 5_000;

  private final LogService log;
  private final Executor loaders;
  private final long checkpointBytes;
  private final boolean skipsDamage;
  private final BiConsumer<Elected, String> onTrouble;
  private final LogConfig config = new LogConfig(Map.of());
  private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
  private final ConcurrentHashMap<Integer, Elected> elected = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Integer, CoordinatorLeadership> leaderships =
      new ConcurrentHashMap<>();

  /// How many loads of a partition have begun.
  private final Map<Integer, Integer> loads = new ConcurrentHashMap<>();

  /// What this node is to be the coordinator on: one election, equal to no other.
  static final class Elected {
    private final PartitionLog log;
    private final int epoch;

    Elected(PartitionLog log, int epoch) {
      this.log = log;
      this.epoch = epoch;
    }

    PartitionLog log() {
      return log;
    }

    int epoch() {
      return epoch;
    }
  }

  /// What a load found.
  ///
  /// @param hasHoles whether damage was passed over
  private record Loaded(
      LatestValues latest, long endOffset, long records, long bytes, boolean hasHoles) {}

  /// Elected on nothing yet.
  ///
  /// @param loaders runs loads, which block
  /// @param skipsDamage as in [GroupSettings]
  /// @param onTrouble told the election and the reason when a load failed or a tenure had to end
  OffsetsLog(
      LogService log,
      Executor loaders,
      long checkpointBytes,
      boolean skipsDamage,
      BiConsumer<Elected, String> onTrouble) {
    this.log = log;
    this.loaders = loaders;
    this.checkpointBytes = checkpointBytes;
    this.skipsDamage = skipsDamage;
    this.onTrouble = onTrouble;
  }

  void elect(int partition, Elected as) {
    elected.put(partition, as);
  }

  @Nullable Elected elected(int partition) {
    return elected.get(partition);
  }

  /// Ends the tenure, if there is one.
  ///
  /// @return the tenure that ended: nobody may be elected before it has settled
  @Nullable CoordinatorLeadership resign(int partition) {
    elected.remove(partition);
    CoordinatorLeadership ended = leaderships.remove(partition);
    if (ended != null) {
      ended.end();
    }
    return ended;
  }

  /// Does something, unless the node has resigned since; a resignation that comes now waits for it.
  private boolean ifStillElected(Elected as, Runnable action) {
    Elected now =
        elected.computeIfPresent(
            as.log().id().index(),
            (_, current) -> {
              if (current.equals(as)) {
                action.run();
              }
              return current;
            });
    return as.equals(now);
  }

  // ---- CoordinatorLoader

  /// Does something for a load, unless the node has resigned since or another load has begun.
  private boolean ifNewest(Elected as, int load, Runnable action) {
    int partition = as.log().id().index();
    boolean isNewest = load == loads.getOrDefault(partition, 0);
    return isNewest && ifStillElected(as, action);
  }

  /// A load that goes on after the node resigned is never said to have ended: the runtime would
  /// take that for the end of the load that it began since, and it does not wait for the old one.
  /// Nor is one that began so late that it found the next election already.
  @Override
  public CompletableFuture<LoadSummary> load(
      TopicPartition name, CoordinatorPlayback<CoordinatorRecord> playback) {
    CompletableFuture<LoadSummary> done = new CompletableFuture<>();
    Elected as = elected.get(name.partition());
    int number = loads.merge(name.partition(), 1, Integer::sum);
    long asked = System.currentTimeMillis();
    if (as == null) {
      // It resigned meanwhile, and the unload is on its way.
      return done;
    }
    loaders.execute(
        () -> {
          long began = System.currentTimeMillis();
          try {
            Loaded loaded = load(name, as, number, playback);
            LoadSummary summary =
                new LoadSummary(
                    began,
                    System.currentTimeMillis(),
                    began - asked,
                    loaded.records(),
                    loaded.bytes());
            var _ = ifNewest(as, number, () -> done.complete(summary));
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            done.completeExceptionally(e);
          } catch (IOException
              | ExecutionException
              | TimeoutException
              | RuntimeException
              | Error e) {
            // First, so that the runtime has given up before it is asked to try again.
            if (ifNewest(as, number, () -> done.completeExceptionally(e))) {
              onTrouble.accept(as, "it could not be loaded: " + e);
            }
          }
        });
    return done;
  }

  private Loaded load(
      TopicPartition name, Elected as, int number, CoordinatorPlayback<CoordinatorRecord> playback)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    long producerId =
        log.nextProducerId().toCompletableFuture().get(ANSWER_SECONDS, TimeUnit.SECONDS);
    boolean isHeld =
        as.log().confirmLeadership().toCompletableFuture().get(ANSWER_SECONDS, TimeUnit.SECONDS);
    if (!isHeld) {
      throw new NotLeaderOrFollowerException(
          "the other replicas do not say that this node writes " + name);
    }
    awaitQuiet(as.log());
    long end = as.log().highWatermark();
    Loaded loaded = replay(name, as.log(), startOf(as.log()), end, playback);
    CoordinatorLeadership leadership =
        new CoordinatorLeadership(
            name,
            as.log(),
            as.epoch(),
            producerId,
            end,
            loaded.latest(),
            // The next load must not meet the damage again: a checkpoint is due at once.
            loaded.hasHoles() ? Long.MAX_VALUE / 2 : loaded.bytes(),
            checkpointBytes,
            start -> deleteBelow(as.log(), start),
            why -> onTrouble.accept(as, why));
    if (!ifNewest(as, number, () -> leaderships.put(name.partition(), leadership))) {
      leadership.end();
      throw new NotLeaderOrFollowerException("this node does not write " + name + " any more");
    }
    if (end > 0) {
      playback.updateLastWrittenOffset(end);
      playback.updateLastCommittedOffset(end);
    }
    return loaded;
  }

  /// Deletes what a committed checkpoint repeats. A log begins at its first record or at a whole
  /// checkpoint, never in between: whoever loads it next finds everything. When it comes to
  /// nothing, the next checkpoint does it.
  private void deleteBelow(PartitionLog partition, long checkpointStart) {
    var _ =
        log.admin()
            .deleteRecords(Map.of(partition.id(), checkpointStart))
            .thenAccept(
                results -> {
                  TrimResult result = results.get(partition.id());
                  if (!(result instanceof TrimResult.Trimmed)) {
                    LOG.atWarn()
                        .addKeyValue("partition", partition.id())
                        .addKeyValue("offset", checkpointStart)
                        .addKeyValue("cause", result)
                        .log("what is below a checkpoint stays until the next one");
                  }
                });
  }

  /// What was appended in an earlier tenure of this process must have found its end.
  private static void awaitQuiet(PartitionLog log) throws InterruptedException, TimeoutException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(QUIET_MILLIS);
    while (log.logEndOffset() > log.highWatermark()) {
      if (System.nanoTime() - deadline > 0) {
        throw new TimeoutException("appends of before are not committed yet");
      }
      Thread.sleep(5);
    }
  }

  private Loaded replay(
      TopicPartition name,
      PartitionLog partition,
      long start,
      long end,
      CoordinatorPlayback<CoordinatorRecord> playback)
      throws IOException, TimeoutException {
    LatestValues latest = new LatestValues();
    long records = 0;
    long bytes = 0;
    boolean hasHoles = false;
    long offset = start;
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(ANSWER_SECONDS);
    while (offset < end) {
      switch (partition.read(offset, READ_BYTES)) {
        case LogRead.Batches found -> {
          try (var slice = found.slice()) {
            for (RecordBatch batch : MemoryRecords.readableRecords(slice.asBuffer()).batches()) {
              for (Record record : batch) {
                if (record.offset() >= offset) {
                  replay(name, batch, record, latest, playback, hasHoles);
                  records++;
                }
              }
            }
            bytes += slice.sizeBytes();
          }
          offset = found.nextOffset();
          deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(ANSWER_SECONDS);
        }
        case LogRead.AtEnd atEnd when atEnd.highWatermark() >= end -> offset = end; // A gap.
        // Committed by others, and not synced here yet.
        case LogRead.AtEnd _ -> {
          if (System.nanoTime() - deadline > 0) {
            throw new TimeoutException("offset " + offset + " is committed and cannot be read");
          }
          pause();
        }
        case LogRead.Damaged damaged -> {
          passDamage(name, offset, damaged);
          hasHoles = true;
          offset = damaged.nextOffset();
        }
        case LogRead.OutOfRange range ->
            throw new IOException(
                "offset " + offset + " is not from " + range.logStartOffset() + " on");
        case LogRead.Failed failed -> throw new IOException(failed.message());
      }
    }
    return new Loaded(latest, end, records, bytes, hasHoles);
  }

  /// Where the newest checkpoint begins. Its marker may be what is damaged, and a log that is read
  /// from its start lacks nothing else.
  private long startOf(PartitionLog partition) throws IOException {
    return skipsDamage ? partition.logStartOffset() : Checkpoint.startOf(partition);
  }

  /// A state with holes would be a wrong answer: none is better, unless an operator says otherwise.
  private void passDamage(TopicPartition name, long offset, LogRead.Damaged damaged)
      throws IOException {
    if (!skipsDamage) {
      throw new IOException(
          damaged.message()
              + "; no other copy has them. To go on with what is left, start the node once with"
              + " floe.groups.skip-damage = true: groups may find older offsets then");
    }
    LOG.atError()
        .addKeyValue("partition", name)
        .addKeyValue("offset", offset)
        .addKeyValue("cause", damaged.message())
        .log(
            "groups may go back: what they committed up to offset {} is lost",
            damaged.nextOffset());
  }

  private static void pause() throws IOException {
    try {
      Thread.sleep(5);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private void replay(
      TopicPartition name,
      RecordBatch batch,
      Record record,
      LatestValues latest,
      CoordinatorPlayback<CoordinatorRecord> playback,
      boolean hasHoles) {
    ByteBuffer key = record.key();
    if (key == null || Checkpoint.isMarker(key)) {
      return;
    }
    ByteBuffer value = record.value();
    latest.put(Utils.toArray(key), value == null ? null : Utils.toArray(value));
    CoordinatorRecord found;
    try {
      found = serde.deserialize(key.duplicate(), value == null ? null : value.duplicate());
    } catch (Deserializer.UnknownRecordTypeException e) {
      LOG.atWarn()
          .addKeyValue("partition", name)
          .addKeyValue("offset", record.offset())
          .addKeyValue("type", e.unknownType())
          .log("a record of a type that this version does not know is left out");
      return;
    } catch (Deserializer.UnknownRecordVersionException e) {
      // Of a newer version: without it groups would go back (I12 GroupMonotone).
      throw e;
    } catch (RuntimeException e) {
      // No coordinator wrote it, so none needs it; it must not cost all groups of the partition.
      LOG.atWarn()
          .addKeyValue("partition", name)
          .addKeyValue("offset", record.offset())
          .addKeyValue("cause", e.getMessage())
          .log("a record that is no group's is left out");
      return;
    }
    // A tenure's own producer id only keeps its batches in order; the state machine would take it
    // for a transaction's.
    boolean isOfTransaction = batch.isTransactional();
    try {
      playback.replay(
          record.offset(),
          isOfTransaction ? batch.producerId() : RecordBatch.NO_PRODUCER_ID,
          isOfTransaction ? batch.producerEpoch() : RecordBatch.NO_PRODUCER_EPOCH,
          found);
    } catch (RuntimeException e) {
      if (!hasHoles) {
        throw e;
      }
      // It builds on one that is lost.
      LOG.atWarn()
          .addKeyValue("partition", name)
          .addKeyValue("offset", record.offset())
          .addKeyValue("cause", e.getMessage())
          .log("a record that does not fit to what is left is left out, too");
    }
  }

  @Override
  public void close() {
    leaderships.values().forEach(CoordinatorLeadership::end);
    leaderships.clear();
  }

  // ---- PartitionWriter

  @Override
  public void registerListener(TopicPartition name, Listener listener) {
    CoordinatorLeadership leadership = leaderships.get(name.partition());
    if (leadership != null) {
      leadership.listen(listener);
    }
  }

  @Override
  public void deregisterListener(TopicPartition name, Listener listener) {
    CoordinatorLeadership leadership = leaderships.get(name.partition());
    if (leadership != null) {
      leadership.forget(listener);
    }
  }

  @Override
  public LogConfig config(TopicPartition name) {
    return config;
  }

  @Override
  public long append(
      TopicPartition name, VerificationGuard guard, MemoryRecords records, short version) {
    CoordinatorLeadership leadership = leaderships.get(name.partition());
    if (leadership == null) {
      // What a former coordinator still has in hand would set groups back (I12 GroupMonotone).
      throw new NotLeaderOrFollowerException("this node is not the coordinator of " + name);
    }
    return leadership.append(records);
  }

  @Override
  public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
      TopicPartition name, String transactionalId, long producerId, short epoch, int version) {
    return CompletableFuture.failedFuture(
        new UnsupportedVersionException("transactions are not supported"));
  }

  @Override
  public CompletableFuture<Void> deleteRecords(TopicPartition name, long deleteBefore) {
    return CompletableFuture.failedFuture(
        new UnsupportedVersionException("share groups are not supported"));
  }
}
