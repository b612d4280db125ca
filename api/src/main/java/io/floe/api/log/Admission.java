package io.floe.api.log;

import io.floe.model.Exhaustive;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchValidation;
import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.RecordValidation;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Validates a client's batch, header and records, against the rules of its topic. Every listener
/// calls it before it appends, so the protocol that carried a batch makes no difference.
///
/// Thread-safety: any thread. A thread that serves several connections must not check a batch that
/// [#needsDecompression].
public final class Admission {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  private final AtomicBoolean isCodecFailureLogged = new AtomicBoolean();
  private final int batchBytesMax;

  /// With the limits of the topics alone.
  public Admission() {
    this(Integer.MAX_VALUE);
  }

  /// @param batchBytesMax the edge's own limit for all topics
  public Admission(int batchBytesMax) {
    this.batchBytesMax = batchBytesMax;
  }

  /// What the check says.
  public sealed interface Result {}

  /// The batch may be appended.
  public record Admitted(BatchInfo info) implements Result {}

  /// The batch must not be appended, nor sent again as it is.
  public sealed interface Refused extends Result {
    String message();
  }

  public record InternalTopic(String message) implements Refused {}

  public record Invalid(BatchValidation.Reason reason, String message) implements Refused {}

  public record Transactional(String message) implements Refused {}

  /// A record without a key could never be compacted.
  ///
  /// @param records indexes in the batch of the first records without one
  public record Keyless(List<Integer> records, String message) implements Refused {
    public Keyless {
      records = List.copyOf(records);
    }
  }

  /// Whether [#check] may decompress these bytes, which can take long and wait for other threads.
  public static boolean needsDecompression(ByteBuffer batch) {
    return batch.remaining() >= BatchHeader.SIZE_BYTES
        && BatchHeader.isCompressed(batch, batch.position());
  }

  /// Says whether a batch may be appended to the topic. If the header's largest timestamp differs
  /// from that of the records, corrects it and the CRC in place: retention and lookups by time rely
  /// on the header, and some clients write -1 or the last record's timestamp there.
  ///
  /// @param batch one whole batch between position and limit, of which nothing is known yet
  public Result check(TopicRecord topic, ByteBuffer batch) {
    if (TopicNames.isInternal(topic.name())) {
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
      return check(topic, batch, valid.info());
    }
    throw Exhaustive.unhandled(BatchValidation.Result.class, checked);
  }

  private Result check(TopicRecord topic, ByteBuffer batch, BatchInfo info) {
    if (info.sizeBytes() != batch.remaining()) {
      return invalid(
          "there must be exactly one batch, behind it are "
              + (batch.remaining() - info.sizeBytes())
              + " bytes more");
    }
    if (BatchHeader.isTransactional(batch, batch.position())) {
      return new Transactional("transactions are not supported");
    }
    boolean isKeyRequired = topic.config(TopicConfigs.CLEANUP_POLICY).contains("compact");
    try {
      RecordValidation.Result checked =
          RecordValidation.check(batch, batch.position(), isKeyRequired);
      if (checked instanceof RecordValidation.Invalid invalid) {
        return invalid(invalid.message());
      } else if (checked instanceof RecordValidation.Keyless keyless) {
        return new Keyless(keyless.records(), "records of a compacted topic need keys");
      } else if (checked instanceof RecordValidation.Valid valid) {
        return admitted(batch, info, valid.maxTimestamp());
      }
      throw Exhaustive.unhandled(RecordValidation.Result.class, checked);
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

  private static Admitted admitted(ByteBuffer batch, BatchInfo info, long maxTimestamp) {
    if (info.maxTimestamp() == maxTimestamp) {
      return new Admitted(info);
    }
    BatchHeader.setMaxTimestamp(batch, batch.position(), maxTimestamp);
    return new Admitted(BatchInfo.of(batch, batch.position()));
  }

  private static Invalid invalid(String message) {
    return new Invalid(BatchValidation.Reason.INVALID_RECORD, message);
  }
}
