package io.floe.client;

import io.floe.client.ProducerMessage.Envelope;
import io.floe.client.ProducerMessage.Message;
import io.floe.client.ProducerMessage.MultiMessage;
import io.floe.client.ProducerMessage.MultiResult;
import io.floe.client.ProducerMessage.MultiResultPart;
import io.floe.client.ProducerMessage.PassThroughMessage;
import io.floe.client.ProducerMessage.PassThroughResult;
import io.floe.client.ProducerMessage.RecordMetadata;
import io.floe.client.ProducerMessage.Result;
import io.floe.client.ProducerMessage.Results;
import io.floe.model.Exhaustive;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An envelope that a producer has accepted and whose result it has not emitted yet.
///
/// Thread-safety: none; belongs to one stage.
final class PendingEnvelope<K, V, P extends @Nullable Object> {
  private final Envelope<K, V, P> envelope;
  private final List<@Nullable RecordMetadata> metadata;
  private int missing;

  PendingEnvelope(Envelope<K, V, P> envelope) {
    this.envelope = envelope;
    this.missing = records().size();
    this.metadata = new ArrayList<>(missing);
    for (int i = 0; i < missing; i++) {
      metadata.add(null);
    }
  }

  List<ProducerRecord<K, V>> records() {
    if (envelope instanceof Message<K, V, P> one) {
      return List.of(one.record());
    } else if (envelope instanceof MultiMessage<K, V, P> many) {
      return many.records();
    } else if (envelope instanceof PassThroughMessage) {
      return List.of();
    }
    throw Exhaustive.unhandled(Envelope.class, envelope);
  }

  void acked(int part, RecordMetadata acked) {
    if (metadata.set(part, acked) == null) {
      missing--;
    }
  }

  boolean isComplete() {
    return missing == 0;
  }

  Results<K, V, P> results() {
    if (envelope instanceof Message<K, V, P> one) {
      return new Result<>(metadataOf(0), one);
    } else if (envelope instanceof MultiMessage<K, V, P> many) {
      List<MultiResultPart<K, V>> parts = new ArrayList<>(metadata.size());
      for (int i = 0; i < metadata.size(); i++) {
        parts.add(new MultiResultPart<>(metadataOf(i), many.records().get(i)));
      }
      return new MultiResult<>(parts, many.passThrough());
    } else if (envelope instanceof PassThroughMessage) {
      return new PassThroughResult<>(envelope.passThrough());
    }
    throw Exhaustive.unhandled(Envelope.class, envelope);
  }

  private RecordMetadata metadataOf(int part) {
    RecordMetadata acked = metadata.get(part);
    if (acked == null) {
      throw new IllegalStateException(
          "record " + part + " of " + envelope + " is not acknowledged");
    }
    return acked;
  }
}
