package io.floe.gateway.share;

import io.floe.api.log.Admission;
import io.floe.api.log.CopyRules;
import io.floe.model.batch.Compression;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import java.nio.ByteBuffer;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What a dead-letter topic takes. The writer of the letters decides by it, so that the topic's
/// leader has no reason to refuse a batch for one of them.
///
/// @param allowsExcess whether every node takes a letter that exceeds the topic's size limits
record DeadLetterTarget(TopicRecord topic, Admission admission, boolean allowsExcess) {

  /// The topic's codec, or `preferred` if the topic leaves it to the producer.
  Compression codec(Compression preferred) {
    String type = topic.config(TopicConfigs.COMPRESSION_TYPE);
    return switch (type) {
      case TopicConfigs.PRODUCER -> preferred;
      case "uncompressed" -> Compression.NONE;
      default -> Compression.valueOf(type.toUpperCase(Locale.ROOT));
    };
  }

  /// Whether the topic would have taken a record as its own topic stores it. Its dead letter may
  /// then exceed the limits, because it has more headers and may compress less well.
  boolean wouldTake(ShareReader.Origin origin, int recordBytes) {
    return codec(origin.compression()) == origin.compression()
        && origin.sizeBytes() <= topic.batchBytesMax()
        && (origin.compression() == Compression.NONE
            || recordBytes <= topic.number(TopicConfigs.MAX_DECOMPRESSED_MESSAGE_BYTES));
  }

  /// Why the topic's leader would refuse a batch, or null.
  @Nullable String refusal(ByteBuffer batch, boolean mayExceed) {
    TopicRecord rules =
        mayExceed && allowsExcess
            ? CopyRules.withoutSizeLimits(topic)
            : CopyRules.withoutValidation(topic);
    return admission.checkRetained(rules, batch) instanceof Admission.Refused refused
        ? refused.message()
        : null;
  }
}
