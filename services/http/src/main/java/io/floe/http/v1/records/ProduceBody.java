package io.floe.http.v1.records;

import io.floe.http.registry.ReadableSchemas;
import io.floe.http.rest.Call;
import io.floe.http.rest.Json;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Problem;
import io.floe.model.batch.RecordHeader;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.schema.SchemaRefusal;
import io.floe.schemas.RecordEncoder;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.JsonText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Parses the body of a produce request.
final class ProduceBody {
  private static final int RECORDS_MAX = 10_000;
  private static final int HEADERS_MAX = 1_000;

  private final Call call;
  private final Map<Integer, RecordEncoder> encoders = new HashMap<>();
  private final byte[] body;
  private final int lastPartition;
  private final long nowMillis;

  /// The text of each key and value by its JSON pointer; null until one is needed.
  private @Nullable Map<String, byte[]> sources;

  private ProduceBody(Call call, TopicRecord topic, long nowMillis) {
    this.call = call;
    this.body = call.request().body();
    this.nowMillis = nowMillis;
    this.lastPartition = topic.partitions().size() - 1;
  }

  static boolean isJson(Call call) {
    return call.request().mediaType().equals(Json.MEDIA_TYPE);
  }

  static List<NewRecord> parse(Call call, TopicRecord topic) {
    long nowMillis = call.node().log().clock().now().latestMillis();
    ProduceBody parser = new ProduceBody(call, topic, nowMillis);
    return isJson(call) ? parser.json() : List.of(parser.raw());
  }

  private NewRecord raw() {
    String key = call.query("key");
    int partition = (int) call.queryNumber("partition", 0, lastPartition, -1);
    return new NewRecord(
        key == null ? null : key.getBytes(StandardCharsets.UTF_8),
        body,
        List.of(),
        nowMillis,
        partition < 0 ? null : partition);
  }

  private List<NewRecord> json() {
    for (String parameter : List.of("key", "partition")) {
      if (call.query(parameter) != null) {
        throw Problem.invalid(
            parameter, "is a parameter only for a body that is not JSON; set it in each record");
      }
    }
    JsonBody list = call.json("records").get("records");
    List<JsonBody> elements = list.elements(RECORDS_MAX);
    if (elements.isEmpty()) {
      throw list.invalid("must have at least one record");
    }
    return IntStream.range(0, elements.size())
        .mapToObj(i -> parseRecord(elements.get(i), "/records/" + i))
        .toList();
  }

  private NewRecord parseRecord(JsonBody json, String pointer) {
    json.object(
        "key",
        "keyEncoding",
        "value",
        "valueEncoding",
        "keySchemaId",
        "valueSchemaId",
        "headers",
        "timestamp",
        "partition");
    List<RecordHeader> headers = new ArrayList<>();
    if (json.get("headers").isPresent()) {
      for (JsonBody header : json.get("headers").elements(HEADERS_MAX)) {
        header.object("key", "value", "valueEncoding");
        String key = text(header.get("key"));
        byte[] value = value(header, pointer + "/headers/" + headers.size());
        headers.add(new RecordHeader(key, value == null ? null : ByteBuffer.wrap(value)));
      }
    }
    JsonBody timestamp = json.get("timestamp");
    JsonBody partition = json.get("partition");
    return new NewRecord(
        encoded(json, "key", bytes(json, pointer, "key")),
        encoded(json, "value", value(json, pointer)),
        headers,
        timestamp.isPresent() ? timestamp.number(0, Long.MAX_VALUE) : nowMillis,
        partition.isPresent() ? partition.integer(0, lastPartition) : null);
  }

  /// Encodes a key or value that is JSON, if the record names a schema for it.
  private byte @Nullable [] encoded(JsonBody record, String name, byte @Nullable [] json) {
    JsonBody id = record.get(name + "SchemaId");
    if (!id.isPresent()) {
      return json;
    }
    int number = id.integer(1, Integer.MAX_VALUE);
    if (json == null) {
      return null;
    }
    try {
      return encoders
          .computeIfAbsent(number, each -> ReadableSchemas.encoder(call, each))
          .encode(JsonText.utf8(json));
    } catch (SchemaRefusal refusal) {
      throw id.invalid("is wrong: " + refusal.text());
    } catch (InvalidValue e) {
      throw record.get(name).invalid("does not fit its schema: " + e.reason());
    }
  }

  private byte @Nullable [] value(JsonBody parent, String pointer) {
    JsonBody value = parent.get("value");
    // A forgotten value must not become a tombstone.
    if (!value.isPresent() && !value.isNull()) {
      throw value.invalid("is required; it may be null");
    }
    return bytes(parent, pointer, "value");
  }

  private byte @Nullable [] bytes(JsonBody parent, String pointer, String name) {
    JsonBody field = parent.get(name);
    JsonBody stated = parent.get(name + "Encoding");
    String encoding =
        stated.isPresent()
            ? stated.string()
            : field.isPresent() && !field.isString() ? "json" : "text";
    return switch (encoding) {
      case "text" -> field.isPresent() ? text(field).getBytes(StandardCharsets.UTF_8) : null;
      case "base64" -> field.isPresent() ? base64(field) : null;
      case "json" -> source(pointer + "/" + name);
      default ->
          throw stated.invalid("must be text, base64 or json, not " + Problem.quote(encoding));
    };
  }

  private static String text(JsonBody field) {
    String text = field.string();
    if (text.codePoints().anyMatch(each -> Character.getType(each) == Character.SURROGATE)) {
      throw field.invalid("has an unpaired surrogate, which UTF-8 cannot encode");
    }
    return text;
  }

  private static byte[] base64(JsonBody field) {
    try {
      return Base64.getDecoder().decode(field.string());
    } catch (IllegalArgumentException e) {
      throw field.invalid("is not base64: " + e.getMessage());
    }
  }

  private byte @Nullable [] source(String pointer) {
    if (sources == null) {
      sources = JsonSources.of(body);
    }
    return sources.get(pointer);
  }
}
