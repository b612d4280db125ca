package io.floe.api.log;

import io.floe.api.Caller;
import io.floe.api.limits.Limit;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.model.ClusterClock;
import io.floe.model.Exhaustive;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.BatchValidation;
import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.Compression;
import io.floe.model.batch.Recompression;
import io.floe.model.batch.RecordRules;
import io.floe.model.batch.RecordValidation;
import io.floe.model.batch.ValueCheck;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.KeyConfigs;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.TopicRecord;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Validates a client's batch, header and records, against the rules of its topic, and gives it the
/// topic's codec and timestamp type. Every listener calls it before it appends, so the protocol
/// that carried a batch makes no difference.
///
/// Thread-safety: any thread. A thread that serves several connections must not check a batch that
/// [#needsDecompression] or [#needsRecompression], or whose topic [#decodesValues].
public final class Admission {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  /// The bytes by which recompressed batches that the log has not taken yet may exceed their
  /// originals, in the whole process. Listeners bound only the originals, and a request of a few
  /// kilobytes can decompress to a full batch for each of a thousand partitions.
  static final long GROWTH_BYTES_MAX = 64 << 20;

  private static final AtomicLong GROWTH_BYTES = new AtomicLong();

  private final AtomicBoolean isCodecFailureLogged = new AtomicBoolean();
  private final int batchBytesMax;
  private final ClusterClock clock;

  /// Null if this admission knows neither schemas nor other topics.
  private final @Nullable Log log;

  /// With the limits of the topics alone.
  public Admission(ClusterClock clock) {
    this(Integer.MAX_VALUE, clock);
  }

  /// @param batchBytesMax the edge's own limit for all topics
  public Admission(int batchBytesMax, ClusterClock clock) {
    this(batchBytesMax, clock, null);
  }

  private Admission(int batchBytesMax, ClusterClock clock, @Nullable Log log) {
    this.batchBytesMax = batchBytesMax;
    this.clock = clock;
    this.log = log;
  }

  /// For the batches of producers, with the limits of the topics alone.
  public static Admission of(Log log) {
    return of(log, Integer.MAX_VALUE);
  }

  /// For the batches of producers, with a listener's own limit.
  public static Admission of(Log log, int batchBytesMax) {
    return new Admission(batchBytesMax, log.clock(), log);
  }

  /// The entry for the batches of one produce request.
  ///
  /// @param maySee whether an error may tell the producer about a subject and its schemas
  public Request request(Predicate<String> maySee) {
    return new Request(Objects.requireNonNull(log).schemaValidation().view(maySee));
  }

  /// Checks the batches of one produce request, which share one read of the schema registry.
  ///
  /// Thread-safety: one thread at a time.
  public final class Request {
    private final RegistryView registry;

    private Request(RegistryView registry) {
      this.registry = registry;
    }

    /// As [Admission#check(TopicRecord,ByteBuffer,FeatureLevel)], with every rule of the topic. It
    /// waits for the quorum if the batch needs that, and holds no decompressor meanwhile.
    public Result admit(
        TopicRecord topic, int partition, ByteBuffer batch, @Nullable FeatureLevel level) {
      Result result = tryAdmit(topic, partition, batch, level);
      if (result != null) {
        return result;
      }
      askQuorum().join();
      return check(topic, partition, batch, level, registry);
    }

    /// As [#admit], but null instead of a wait: call it again after [#askQuorum].
    public @Nullable Result tryAdmit(
        TopicRecord topic, int partition, ByteBuffer batch, @Nullable FeatureLevel level) {
      Result result = check(topic, partition, batch, level, registry);
      return registry.needsQuorum(result) ? null : result;
    }

    /// Completes normally even without a quorum, on a thread that must not block.
    public CompletableFuture<Void> askQuorum() {
      return registry.askQuorum();
    }
  }

  /// What the check says.
  public sealed interface Result {}

  /// The batch may be appended.
  ///
  /// @param batch what to append: the buffer that was checked, or a new one
  /// @param growthBytes by which recompression has made the batch larger, or 0
  public record Admitted(ByteBuffer batch, BatchInfo info, int growthBytes) implements Result {
    /// Appends the batch, as [PartitionLog#append(ByteBuffer,BatchInfo,Consumer)] does.
    public void appendTo(PartitionLog log, Consumer<AppendResult> onResult) {
      if (growthBytes == 0) {
        log.append(batch, info, onResult);
      } else {
        appendTo(log, 0, () -> {}, onResult);
      }
    }

    /// As above, for a producer that uses KIP-890's protocol if it has a transactional id.
    public void appendTo(
        PartitionLog log, @Nullable String transactionalId, Consumer<AppendResult> onResult) {
      if (transactionalId == null) {
        appendTo(log, onResult);
      } else {
        appendTo(log, new TransactionalWrite(transactionalId, true), 0, () -> {}, onResult);
      }
    }

    /// Appends the batch, as [PartitionLog#append(ByteBuffer,BatchInfo,long,Runnable,Consumer)]
    /// does. The log refuses it as overload if grown batches take too much memory.
    public void appendTo(
        PartitionLog log, long connection, Runnable onTaken, Consumer<AppendResult> onResult) {
      appendTo(log, null, connection, onTaken, onResult);
    }

    /// As above, with [PartitionLog#appendTransactional] if the batch is transactional.
    ///
    /// @param write the request's transaction, or null if it names none
    public void appendTo(
        AppendTarget log,
        @Nullable TransactionalWrite write,
        long connection,
        Runnable onTaken,
        Consumer<AppendResult> onResult) {
      ByteBuffer sent = batch;
      Runnable taken = onTaken;
      // The callback must not refer to this record, which would keep the batch in memory.
      long reserved = growthBytes;
      if (reserved > 0 && GROWTH_BYTES.addAndGet(reserved) > GROWTH_BYTES_MAX) {
        GROWTH_BYTES.addAndGet(-reserved);
        sent = ByteBuffer.allocate(0);
      } else if (reserved > 0) {
        taken =
            () -> {
              GROWTH_BYTES.addAndGet(-reserved);
              onTaken.run();
            };
      }
      if (write != null && info.kind() == BatchKind.TRANSACTIONAL) {
        log.appendTransactional(sent, info, write, connection, taken, onResult);
      } else {
        log.append(sent, info, connection, taken, onResult);
      }
    }
  }

  /// The batch names a schema that this node does not find in the topic's subjects, and the quorum
  /// has not confirmed that. Unless [RegistryView#needsQuorum], the producer must send it again.
  public record Unconfirmed() implements Result {
    public String message() {
      return "a value's schema is unknown to this node, and the metadata quorum does not answer";
    }

    /// The refusal after which every producer retries.
    public AppendResult.Refused result() {
      return new AppendResult.Refused(AppendResult.Reason.OVERLOADED, message());
    }
  }

  /// The batch must not be appended, nor sent again as it is.
  public sealed interface Refused extends Result {
    String message();
  }

  public record InternalTopic(String message) implements Refused {}

  /// The batch is malformed or breaks a rule of the topic.
  ///
  /// @param records the first records that are at fault; empty if the batch fails as a whole
  public record Invalid(
      BatchValidation.Reason reason, String message, List<RecordValidation.RecordError> records)
      implements Refused {
    public Invalid {
      records = List.copyOf(records);
    }

    Invalid(BatchValidation.Reason reason, String message) {
      this(reason, message, List.of());
    }

    Invalid(RecordValidation.Invalid cause) {
      this(cause.reason(), cause.message(), cause.errors());
    }
  }

  /// The batch is transactional, and the request, the topic or the cluster does not allow that.
  public record Transactional(String message) implements Refused {}

  /// Reports the refusal of a batch, if a limit is its cause.
  ///
  /// @param listenerLimit the setting behind this admission's own size limit
  public void report(
      Refused refused, TopicRecord topic, Limit listenerLimit, LimitRefusals to, Caller caller) {
    Limit limit =
        refused instanceof Invalid invalid ? limitOf(invalid, topic, listenerLimit) : null;
    if (limit != null) {
      String cause = limit == Limit.VALIDATION_WORK ? ValueCheck.TOO_MUCH_WORK : refused.message();
      to.record(limit, "topic " + topic.name() + ": " + cause, caller);
    }
  }

  /// As above, for an admission with the limits of the topics alone.
  public void report(Refused refused, TopicRecord topic, LimitRefusals to, Caller caller) {
    report(refused, topic, Limit.MESSAGE_BYTES, to, caller);
  }

  private @Nullable Limit limitOf(Invalid invalid, TopicRecord topic, Limit listenerLimit) {
    if (invalid.reason() == BatchValidation.Reason.TOO_LARGE) {
      return batchBytesMax < topic.batchBytesMax() ? listenerLimit : Limit.MESSAGE_BYTES;
    }
    if (invalid.reason() == BatchValidation.Reason.INVALID_TIMESTAMP) {
      // Without records at fault, the batch has claimed the log's own time.
      return invalid.records().isEmpty() ? null : Limit.TIMESTAMP;
    }
    if (!invalid.records().isEmpty()) {
      // Other messages may quote a value.
      String last = invalid.records().get(invalid.records().size() - 1).message();
      return last.equals(ValueCheck.TOO_MUCH_WORK) ? Limit.VALIDATION_WORK : null;
    }
    if (invalid.message().contains(Limit.DECOMPRESSED_RECORD_BYTES.key())) {
      return Limit.DECOMPRESSED_RECORD_BYTES;
    }
    return invalid.message().contains("limit of " + BatchReader.DECOMPRESSED_BYTES_MAX + " bytes")
        ? Limit.DECOMPRESSED_BATCH_BYTES
        : null;
  }

  /// Whether [#check] may decompress these bytes, which can take long and wait for other threads.
  public static boolean needsDecompression(ByteBuffer batch) {
    return batch.remaining() >= BatchHeader.SIZE_BYTES
        && BatchHeader.isCompressed(batch, batch.position());
  }

  /// Whether [#check] may change the codec of these bytes, which can take much longer still.
  public static boolean needsRecompression(TopicRecord topic, ByteBuffer batch) {
    Compression stored = TopicRules.compression(topic);
    return stored != null
        && batch.remaining() >= BatchHeader.SIZE_BYTES
        && !BatchHeader.hasCompression(batch, batch.position(), stored);
  }

  /// Whether [#check] decodes the values of the topic's batches, which can take as long.
  public boolean decodesValues(TopicRecord topic) {
    TopicRecord target = targetOf(topic);
    return TopicRules.decodesValues(target == null ? topic : target);
  }

  /// Null unless the topic is a schedule topic whose target exists.
  private @Nullable TopicRecord targetOf(TopicRecord topic) {
    String name = ScheduleConfigs.target(topic);
    return name == null || log == null ? null : log.metadata().topic(name);
  }

  /// As [#check], for a caller that may send the same buffer again. [#check] would leave it marked
  /// as `LogAppendTime`, which no client may send.
  public Result checkRetained(TopicRecord topic, ByteBuffer batch) {
    return check(topic, copyIfMarked(topic, batch));
  }

  /// Checks a batch of a node's own transaction against the topic's [CopyRules].
  public Result checkCopies(TopicRecord topic, ByteBuffer batch, FeatureLevel level) {
    return checkBatch(CopyRules.withoutRules(topic), batch, level, null);
  }

  /// The buffer to check in place of one that may be sent again; see [#checkRetained].
  public static ByteBuffer copyIfMarked(TopicRecord topic, ByteBuffer batch) {
    return TopicRules.isLogAppendTime(topic) && !needsRecompression(topic, batch)
        ? ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip()
        : batch;
  }

  /// Says whether a batch may be appended to the topic, and may change its header and CRC in place:
  ///
  /// - With `LogAppendTime` it marks the batch and sets the time, which the writer updates.
  /// - Otherwise it corrects the header's largest timestamp. Retention and lookups by time rely on
  ///   it, and some clients write -1 or the last record's timestamp there.
  ///
  /// @param batch one whole batch between position and limit, of which nothing is known yet
  public Result check(TopicRecord topic, ByteBuffer batch) {
    return check(topic, batch, null);
  }

  /// As [#check(TopicRecord,ByteBuffer)], which refuses transactional batches. Both refuse every
  /// batch of a schedule topic or of one with `floe.schema.validation`, which need a [Request].
  ///
  /// @param level the cluster's feature level if the request has a transactional id, else null
  public Result check(TopicRecord topic, ByteBuffer batch, @Nullable FeatureLevel level) {
    return check(topic, -1, batch, level, SchemaValidation.UNAVAILABLE.view(subject -> false));
  }

  private Result check(
      TopicRecord topic,
      int partition,
      ByteBuffer batch,
      @Nullable FeatureLevel level,
      RegistryView registry) {
    String targetName = ScheduleConfigs.target(topic);
    boolean isVersioned = KeyConfigs.isVersioned(topic);
    if (isVersioned && partition < 0) {
      return invalid(
          "topic " + topic.name() + " is versioned, and takes only the records of producers");
    }
    if (targetName == null && !isVersioned && !TopicRules.checksValues(topic)) {
      return checkBatch(topic, batch, level, null);
    }
    TopicRecord target = targetOf(topic);
    if (targetName != null && target == null) {
      return invalid("the target " + targetName + " of this schedule topic does not exist");
    }
    TopicRecord rules = target == null ? topic : ScheduleCheck.rules(topic, target);
    boolean checksValues = TopicRules.checksValues(rules);
    try (ValueCheck values = checksValues ? registry.open(rules) : null) {
      if (checksValues && values == null) {
        return invalid(
            "the topic has floe.schema.validation, which needs io.floe:floe-schemas on the class"
                + " path of the partition's leader");
      }
      ValueCheck records =
          isVersioned
              ? new VersionCheck(topic, partition, values)
              : target == null
                  ? values
                  : new ScheduleCheck(topic, partition, target, clock.now().latestMillis(), values);
      Result result = checkBatch(rules, batch, level, records);
      return values != null && values.hasMissedSchema() && !registry.isConfirmed()
          ? new Unconfirmed()
          : result;
    }
  }

  private Result checkBatch(
      TopicRecord topic,
      ByteBuffer batch,
      @Nullable FeatureLevel level,
      @Nullable ValueCheck values) {
    if (topic.isInternal()) {
      return new InternalTopic("only the cluster itself writes internal topics");
    }
    if (!batch.hasRemaining()) {
      return invalid("there must be exactly one batch, there is none");
    }
    int limit = Math.min(batchBytesMax, topic.batchBytesMax());
    BatchValidation.Result checked =
        BatchValidation.check(batch, batch.position(), limit, BatchValidation.Origin.CLIENT);
    if (checked instanceof BatchValidation.Refused refused) {
      return new Invalid(refused.reason(), refused.message());
    } else if (checked instanceof BatchValidation.Valid valid) {
      return checkContent(topic, batch, valid.info(), limit, level, values);
    }
    throw Exhaustive.unhandled(BatchValidation.Result.class, checked);
  }

  private static @Nullable Refused refuseTransactional(
      TopicRecord topic, @Nullable FeatureLevel level) {
    if (level == null) {
      return new Transactional("a transactional batch needs a request with a transactional id");
    }
    if (level.number() < FeatureLevel.TRANSACTIONS.number()) {
      return new Transactional(
          "transactions need feature level %d, and the cluster is at level %d"
              .formatted(FeatureLevel.TRANSACTIONS.number(), level.number()));
    }
    // Not INVALID_TXN_STATE, which is fatal to a producer: it can abort and write other topics.
    if (KeyConfigs.isVersioned(topic)) {
      return invalid(
          "topic "
              + topic.name()
              + " takes no transactions, because it is versioned; one batch is atomic");
    }
    return topic.isSyncedLater()
        ? invalid(
            "topic "
                + topic.name()
                + " takes no transactions, because floe.durability=written can lose the marker that"
                + " ends one; set floe.durability=synced")
        : null;
  }

  private Result checkContent(
      TopicRecord topic,
      ByteBuffer batch,
      BatchInfo info,
      int limit,
      @Nullable FeatureLevel level,
      @Nullable ValueCheck values) {
    if (info.sizeBytes() != batch.remaining()) {
      return invalid(
          "there must be exactly one batch, behind it are "
              + (batch.remaining() - info.sizeBytes())
              + " bytes more");
    }
    Refused refused =
        BatchHeader.isTransactional(batch, batch.position())
            ? refuseTransactional(topic, level)
            : null;
    if (refused != null) {
      return refused;
    }
    Compression stored = TopicRules.compression(topic);
    try {
      return stored == null || BatchHeader.hasCompression(batch, batch.position(), stored)
          ? checkRecords(topic, batch, info, values)
          : recompress(topic, batch, TopicRules.target(topic, stored), limit, values);
    } catch (CodecUnavailableException e) {
      if (isCodecFailureLogged.compareAndSet(false, true)) {
        LOG.atError()
            .setCause(e)
            .log("refusing batches whose compression library cannot be loaded");
      }
      return new Invalid(
          BatchValidation.Reason.UNSUPPORTED_COMPRESSION, String.valueOf(e.getMessage()));
    }
  }

  private Result checkRecords(
      TopicRecord topic, ByteBuffer batch, BatchInfo info, @Nullable ValueCheck values) {
    RecordValidation.Result checked =
        RecordValidation.check(
            batch, batch.position(), TopicRules.forRecords(topic, clock), values);
    if (checked instanceof RecordValidation.Invalid invalid) {
      return new Invalid(invalid);
    } else if (checked instanceof RecordValidation.Valid valid) {
      return new Admitted(batch, setTimestamp(topic, batch, info, valid.maxTimestamp()), 0);
    }
    throw Exhaustive.unhandled(RecordValidation.Result.class, checked);
  }

  /// As in Kafka, the size limit applies to the batch as it was sent and again to the new one.
  private Result recompress(
      TopicRecord topic,
      ByteBuffer sent,
      Recompression.Target target,
      int limit,
      @Nullable ValueCheck values) {
    RecordRules rules = TopicRules.forRecords(topic, clock);
    Recompression.Result result =
        Recompression.apply(sent, sent.position(), rules, values, target, limit);
    if (result instanceof Recompression.Refused refused) {
      return new Invalid(refused.cause());
    } else if (result instanceof Recompression.Recompressed recompressed) {
      ByteBuffer batch = recompressed.batch();
      BatchInfo info = BatchInfo.of(batch, 0);
      return new Admitted(
          batch,
          setTimestamp(topic, batch, info, info.maxTimestamp()),
          Math.max(0, batch.remaining() - sent.remaining()));
    }
    throw Exhaustive.unhandled(Recompression.Result.class, result);
  }

  private BatchInfo setTimestamp(
      TopicRecord topic, ByteBuffer batch, BatchInfo info, long maxTimestamp) {
    if (TopicRules.isLogAppendTime(topic)) {
      BatchHeader.setLogAppendTime(batch, batch.position(), clock.now().latestMillis());
    } else if (info.maxTimestamp() != maxTimestamp) {
      BatchHeader.setMaxTimestamp(batch, batch.position(), maxTimestamp);
    } else {
      return info;
    }
    return BatchInfo.of(batch, batch.position());
  }

  private static Invalid invalid(String message) {
    return new Invalid(BatchValidation.Reason.INVALID_RECORD, message);
  }
}
