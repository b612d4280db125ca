package io.floe.persistence;

import io.floe.client.ConsumerRecord;
import io.floe.client.Header;
import io.floe.client.KeyedRecord;
import java.io.NotSerializableException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.util.Try;

/// Turns events and snapshots into records, and back. The value is what the application's
/// serializer wrote, so JSON stays JSON.
///
/// | Header | Has |
/// |---|---|
/// | `pekko.serializer`, `pekko.manifest` | the serializer's id in decimal, and its manifest |
/// | `pekko.metadata` | Replicated Event Sourcing's metadata, with `.serializer` and `.manifest` |
/// | `pekko.writer`, `pekko.adapter-manifest` | the entity's incarnation, and the event adapter's manifest |
/// | `pekko.tag` | one for each tag |
///
/// An empty text has no header. Thread-safety: any thread.
final class Payloads {
  private static final String VALUE = "pekko";
  private static final String METADATA = "pekko.metadata";
  private static final String SERIALIZER = ".serializer";
  private static final String MANIFEST = ".manifest";
  private static final String WRITER = "pekko.writer";
  private static final String ADAPTER_MANIFEST = "pekko.adapter-manifest";
  private static final String TAG = "pekko.tag";

  private final Serialization serialization;

  Payloads(Serialization serialization) {
    this.serialization = serialization;
  }

  /// Errors: whatever the serializer throws.
  Content encode(Object payload, Option<Object> metadata, List<Header> more)
      throws NotSerializableException {
    List<Header> headers = new ArrayList<>();
    byte[] value = serialize(payload, VALUE, headers);
    if (metadata.isDefined()) {
      headers.add(new Header(METADATA, serialize(metadata.get(), METADATA, headers)));
    }
    headers.addAll(more);
    return new Content(value, headers);
  }

  Content encode(PersistentRepr event) throws NotSerializableException {
    List<Header> headers = new ArrayList<>();
    addText(headers, WRITER, event.writerUuid());
    addText(headers, ADAPTER_MANIFEST, event.manifest());
    Object payload = event.payload();
    if (payload instanceof Tagged tagged) {
      payload = tagged.payload();
      tagged.tags().foreach(tag -> headers.add(Header.of(TAG, tag)));
    }
    return encode(payload, event.metadata(), headers);
  }

  private byte[] serialize(Object object, String prefix, List<Header> headers)
      throws NotSerializableException {
    Serializer serializer = serialization.serializerFor(object.getClass());
    addText(headers, prefix + SERIALIZER, Integer.toString(serializer.identifier()));
    addText(headers, prefix + MANIFEST, Serializers.manifestFor(serializer, object));
    return serialization.serialize(object).get();
  }

  private static void addText(List<Header> headers, String name, @Nullable String text) {
    if (text != null && !text.isEmpty()) {
      headers.add(Header.of(name, text));
    }
  }

  Object payload(ConsumerRecord<String, byte[]> record) {
    return deserialize(record, record.value(), VALUE);
  }

  Option<Object> metadata(ConsumerRecord<String, byte[]> record) {
    byte[] bytes = header(record, METADATA);
    return bytes == null ? Option.empty() : Option.apply(deserialize(record, bytes, METADATA));
  }

  PersistentRepr event(KeyedRecord<String, byte[]> stored) {
    ConsumerRecord<String, byte[]> record = stored.record();
    PersistentRepr event =
        PersistentRepr.apply(
                payload(record),
                stored.version(),
                record.key(),
                text(record, ADAPTER_MANIFEST),
                false,
                ActorRef.noSender(),
                text(record, WRITER))
            .withTimestamp(record.timestamp());
    Option<Object> metadata = metadata(record);
    return metadata.isEmpty() ? event : event.withMetadata(metadata.get());
  }

  private Object deserialize(
      ConsumerRecord<String, byte[]> record, byte @Nullable [] bytes, String prefix) {
    int serializer = (int) number(record, prefix + SERIALIZER);
    if (bytes == null) {
      throw foreign(record, "a value");
    }
    Try<Object> result =
        serialization.deserialize(bytes, serializer, text(record, prefix + MANIFEST));
    if (result.isFailure()) {
      throw new IllegalStateException(
          place(record) + " cannot be deserialized: " + result.failed().get(),
          result.failed().get());
    }
    return result.get();
  }

  static long number(ConsumerRecord<String, byte[]> record, String name) {
    try {
      return Long.parseLong(text(record, name));
    } catch (NumberFormatException e) {
      throw foreign(record, "a number in the header " + name);
    }
  }

  static String text(ConsumerRecord<String, byte[]> record, String name) {
    byte[] value = header(record, name);
    return value == null ? "" : new String(value, StandardCharsets.UTF_8);
  }

  private static byte @Nullable [] header(ConsumerRecord<String, byte[]> record, String name) {
    for (Header header : record.headers()) {
      if (header.key().equals(name)) {
        return header.value();
      }
    }
    return null;
  }

  private static IllegalStateException foreign(
      ConsumerRecord<String, byte[]> record, String missing) {
    return new IllegalStateException(
        place(record) + " was not written by Pekko Persistence: it lacks " + missing);
  }

  private static String place(ConsumerRecord<String, byte[]> record) {
    return "the record at offset %d of %s-%d"
        .formatted(record.offset(), record.topic(), record.partition());
  }
}
