package io.floe.gateway.group;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.TrimResult;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.transaction.TransactionException;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.gateway.group.OffsetsReplay.Loaded;
import io.floe.model.group.LatestValues;
import io.floe.model.transaction.ProducerIdentity;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The partitions of an internal topic as Kafka's coordinator runtime wants them: loaded when this
/// node becomes the coordinator, appended to by a [CoordinatorLeadership] from then on.
///
/// A partition is *elected* first ([#elect]); its leadership begins when the runtime loads it, so
/// that what the runtime still has in hand from an earlier one cannot be written in a later one.
///
/// Thread-safety: any thread.
final class OffsetsLog implements PartitionWriter, CoordinatorLoader<CoordinatorRecord> {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetsLog.class);
  private static final long PRODUCER_ID_TIMEOUT_SECONDS = 10;

  private final Log log;
  private final Admin admin;
  private final Deserializer<CoordinatorRecord> serde;
  private final Executor loaders;
  private final long checkpointBytes;
  private final boolean skipsDamage;
  private final OpenTransactions.Node node;
  private final BiConsumer<Elected, String> onTrouble;
  private final LogConfig config = new LogConfig(Map.of());
  private final ConcurrentHashMap<Integer, Elected> elected = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Integer, CoordinatorLeadership> leaderships =
      new ConcurrentHashMap<>();

  /// How many loads of a partition have begun.
  private final Map<Integer, Integer> loads = new ConcurrentHashMap<>();

  /// What this node is to be the coordinator on: one election, equal to no other.
  static final class Elected {
    private final PartitionLog log;
    private final int epoch;

    final long sinceNanos = System.nanoTime();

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

  /// Elected on nothing yet.
  ///
  /// @param loaders runs the steps of loads, which read the disk
  /// @param skipsDamage as in [GroupSettings]
  /// @param onTrouble told the election and the reason when a load failed or a leadership had to
  ///   end
  OffsetsLog(
      Log log,
      Admin admin,
      Deserializer<CoordinatorRecord> serde,
      Executor loaders,
      long checkpointBytes,
      boolean skipsDamage,
      OpenTransactions.Node node,
      BiConsumer<Elected, String> onTrouble) {
    this.log = log;
    this.admin = admin;
    this.serde = serde;
    this.loaders = loaders;
    this.checkpointBytes = checkpointBytes;
    this.skipsDamage = skipsDamage;
    this.node = node;
    this.onTrouble = onTrouble;
  }

  void elect(int partition, Elected as) {
    elected.put(partition, as);
  }

  @Nullable Elected elected(int partition) {
    return elected.get(partition);
  }

  /// Whether this node leads the partition and has replayed all of it.
  boolean isLoaded(int partition) {
    return leaderships.containsKey(partition);
  }

  /// Null unless this node leads the partition and has loaded it.
  @Nullable OpenTransactions transactions(int partition) {
    CoordinatorLeadership leadership = leaderships.get(partition);
    return leadership == null ? null : leadership.transactions();
  }

  /// See [Groups#exportOffsets].
  CompletionStage<byte[]> export(
      int partition, Function<List<LatestValues.Entry>, byte[]> encoder) {
    Elected as = elected.get(partition);
    CoordinatorLeadership leadership = leaderships.get(partition);
    List<LatestValues.Entry> values = leadership == null ? null : leadership.committedValues();
    GroupException notHere =
        new GroupException(
            GroupError.COORDINATOR_UNAVAILABLE,
            "this node is not the coordinator of partition " + partition);
    if (as == null || values == null) {
      return CompletableFuture.failedStage(notHere);
    }
    return as.log()
        .confirmLeadership()
        .thenApplyAsync(
            isLeader -> {
              if (!isLeader) {
                throw notHere;
              }
              return encoder.apply(values);
            },
            loaders);
  }

  /// Ends the leadership, if there is one.
  ///
  /// @return the leadership that ended: nobody may be elected before it has settled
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
    OffsetsReplay replay = new OffsetsReplay(name, as.log(), playback, serde, skipsDamage, loaders);
    var _ =
        CompletableFuture.allOf()
            // Inside a stage, so that an exception fails the load.
            .thenCompose(_ -> log.nextProducerId(Caller.NODE))
            .orTimeout(PRODUCER_ID_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .thenComposeAsync(
                producerId -> {
                  long began = System.currentTimeMillis();
                  return replay
                      .run()
                      .thenApply(
                          loaded -> {
                            lead(name, as, number, playback, producerId, loaded);
                            return new LoadSummary(
                                began,
                                System.currentTimeMillis(),
                                began - asked,
                                loaded.records(),
                                loaded.bytes());
                          });
                },
                loaders)
            .whenComplete(
                (summary, failure) -> {
                  if (failure == null) {
                    var _ = ifNewest(as, number, () -> done.complete(summary));
                    return;
                  }
                  Throwable cause = Errors.maybeUnwrapException(failure);
                  // First, so that the runtime has given up before it is asked to try again.
                  if (ifNewest(as, number, () -> done.completeExceptionally(cause))) {
                    onTrouble.accept(as, "it could not be loaded: " + cause);
                  }
                });
    return done;
  }

  /// Begins the leadership that follows a load.
  private void lead(
      TopicPartition name,
      Elected as,
      int number,
      CoordinatorPlayback<CoordinatorRecord> playback,
      long producerId,
      Loaded loaded) {
    long end = loaded.endOffset();
    CoordinatorLeadership leadership =
        new CoordinatorLeadership(
            name,
            as.log(),
            log.refusals(),
            producerId,
            end,
            loaded.latest(),
            new OpenTransactions(as.log().id(), loaded.latest().pendingProducers(), node),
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
    leadership.transactions().start();
  }

  /// Deletes what a committed checkpoint repeats. A log begins at its first record or at a whole
  /// checkpoint, never in between: whoever loads it next finds everything. When it comes to
  /// nothing, the next checkpoint does it.
  private void deleteBelow(PartitionLog partition, long checkpointStart) {
    var _ =
        admin
            .deleteRecords(Caller.NODE, Map.of(partition.id(), checkpointStart))
            .thenAccept(
                results -> {
                  TrimResult result = results.get(partition.id());
                  if (!(result instanceof TrimResult.Trimmed)) {
                    LOG.atWarn()
                        .addKeyValue("partition", partition.id())
                        .addKeyValue("offset", checkpointStart)
                        .addKeyValue("cause", result)
                        .log(
                            "records below the checkpoint were not deleted; retrying at the next checkpoint");
                  }
                });
  }

  @Override
  public void close() {
    // So that a load which is still running begins no leadership.
    elected.clear();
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
    return leadership.append(records, guard);
  }

  @Override
  public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
      TopicPartition name, String transactionalId, long producerId, short epoch, int version) {
    OpenTransactions open = transactions(name.partition());
    if (open == null) {
      Errors error =
          elected.containsKey(name.partition())
              ? Errors.COORDINATOR_LOAD_IN_PROGRESS
              : Errors.NOT_COORDINATOR;
      return CompletableFuture.failedFuture(error.exception());
    }
    boolean addsPartition =
        version > TxnOffsetCommitRequest.LAST_STABLE_VERSION_BEFORE_TRANSACTION_V2;
    return open.verify(
            new TransactionalWrite(transactionalId, addsPartition),
            new ProducerIdentity(producerId, epoch))
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    Errors.maybeUnwrapException(failure) instanceof TransactionException refused
                        ? TransactionalOffsets.refusal(refused, version)
                        : failure));
  }

  /// Does nothing: the runtime's offsets are not the log's, and checkpoints delete old records.
  @Override
  public CompletableFuture<Void> deleteRecords(TopicPartition name, long deleteBefore) {
    return CompletableFuture.completedFuture(null);
  }
}
