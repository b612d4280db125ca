package io.floe.cli.records;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.floe.adminclient.RemoteHeader;
import io.floe.model.Spelling;
import io.floe.schemas.format.UnpairedSurrogates;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A record as [RecordPrinter] writes it in JSON.
///
/// An unknown field or a missing value is an error, because a misspelled `value` would otherwise
/// make a tombstone and delete its key.
final class JsonRecord {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .build();
  private static final String BASE64 = "Base64";
  private static final List<String> FIELDS =
      List.of(
          "key",
          "keyBase64",
          "value",
          "valueBase64",
          "headers",
          "timestamp",
          "partition",
          "offset",
          "topic",
          "decodedKey",
          "decodedValue");
  private static final List<String> HEADER_FIELDS = List.of("name", "value", "valueBase64");

  /// -1 if the line has none.
  final int partition;

  /// Milliseconds since 1970; -1 if the line has none.
  final long timestamp;

  final byte @Nullable [] key;
  final byte @Nullable [] value;
  final List<RemoteHeader> headers;

  /// The JSON in the `data` of `decodedKey` and `decodedValue`; null if the line has none.
  final @Nullable String decodedKey;

  final @Nullable String decodedValue;

  JsonRecord(
      int partition,
      long timestamp,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<RemoteHeader> headers,
      @Nullable String decodedKey,
      @Nullable String decodedValue) {
    this.decodedKey = decodedKey;
    this.decodedValue = decodedValue;
    this.partition = partition;
    this.timestamp = timestamp;
    this.key = key;
    this.value = value;
    this.headers = headers;
  }

  /// The record with the JSON of its decoded key or value in their place, for a schema to encode.
  /// Only bytes that are still encoded are replaced: a script may have put its own JSON there.
  JsonRecord withDecoded(boolean isKeyWanted, boolean isValueWanted) {
    String newKey = isKeyWanted && isEncoded(key) ? decodedKey : null;
    String newValue = isValueWanted && isEncoded(value) ? decodedValue : null;
    return new JsonRecord(
        partition,
        timestamp,
        newKey == null ? key : newKey.getBytes(StandardCharsets.UTF_8),
        newValue == null ? value : newValue.getBytes(StandardCharsets.UTF_8),
        headers,
        newKey == null ? decodedKey : null,
        newValue == null ? decodedValue : null);
  }

  /// A schema's id follows a zero byte, with which no JSON begins.
  private static boolean isEncoded(byte @Nullable [] bytes) {
    return bytes != null && bytes.length > 0 && bytes[0] == 0;
  }

  /// Errors: `IllegalArgumentException` that says what is wrong.
  static JsonRecord parse(String line) throws IOException {
    try (JsonParser json = FACTORY.createParser(UnpairedSurrogates.unescape(line))) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        throw invalid("it is not a JSON object; write one on each line, as jq -c '.[]' does");
      }
      JsonRecord record = read(json);
      if (json.nextToken() != null) {
        throw invalid("more follows the JSON object; write one on each line");
      }
      return record;
    } catch (JsonProcessingException e) {
      if (e instanceof JsonEOFException || e.getOriginalMessage().contains("end-of-input")) {
        throw invalid("the JSON object is incomplete; write each on one line, as jq -c does");
      }
      throw invalid(
          "it is not valid JSON%s: %s",
          e.getLocation() == null ? "" : " near column " + e.getLocation().getColumnNr(),
          // What follows is advice about the parser's features.
          e.getOriginalMessage().split(": | \\(for ", 2)[0]);
    }
  }

  private static JsonRecord read(JsonParser json) throws IOException {
    int partition = -1;
    long timestamp = -1;
    byte[] key = null;
    byte[] value = null;
    List<RemoteHeader> headers = List.of();
    String decodedKey = null;
    String decodedValue = null;
    Set<String> seen = new HashSet<>();
    for (String field; (field = nextField(json, FIELDS, seen)) != null; ) {
      switch (field) {
        case "key", "keyBase64" -> key = bytes(json, field);
        case "value", "valueBase64" -> value = bytes(json, field);
        case "headers" -> headers = headers(json);
        case "timestamp" ->
            timestamp = number(json, field, Long.MAX_VALUE, "milliseconds since 1970");
        case "partition" ->
            partition = (int) number(json, field, Integer.MAX_VALUE, "a partition's number");
        case "decodedKey" -> decodedKey = data(json);
        case "decodedValue" -> decodedValue = data(json);
        default -> json.skipChildren(); // Where the record was read.
      }
    }
    if (!seen.contains("value")) {
      throw invalid("the field \"value\" is missing; for a tombstone write \"value\":null");
    }
    return new JsonRecord(partition, timestamp, key, value, headers, decodedKey, decodedValue);
  }

  /// Keeps the digits of numbers, which a double would round.
  private static @Nullable String data(JsonParser json) throws IOException {
    if (!json.hasToken(JsonToken.START_OBJECT)) {
      json.skipChildren();
      return null;
    }
    String data = null;
    for (String field; (field = json.nextFieldName()) != null; json.skipChildren()) {
      json.nextToken();
      if (field.equals("data")) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(text)) {
          do {
            if (json.currentToken().isNumeric()) {
              out.writeNumber(json.getText());
            } else {
              out.copyCurrentEvent(json);
            }
          } while (!out.getOutputContext().inRoot() && json.nextToken() != null);
        }
        data = text.toString();
      }
    }
    return data;
  }

  private static List<RemoteHeader> headers(JsonParser json) throws IOException {
    List<RemoteHeader> headers = new ArrayList<>();
    if (json.hasToken(JsonToken.VALUE_NULL)) {
      return headers;
    }
    boolean isArray = json.hasToken(JsonToken.START_ARRAY);
    while (isArray && json.nextToken() == JsonToken.START_OBJECT) {
      try {
        headers.add(header(json));
      } catch (IllegalArgumentException e) {
        throw invalid("header %d: %s", headers.size() + 1, String.valueOf(e.getMessage()));
      }
    }
    if (!json.hasToken(JsonToken.END_ARRAY)) {
      throw invalid("\"headers\" must be an array such as [{\"name\":\"a\",\"value\":\"b\"}]");
    }
    return headers;
  }

  private static RemoteHeader header(JsonParser json) throws IOException {
    String name = null;
    byte[] value = null;
    Set<String> seen = new HashSet<>();
    for (String field; (field = nextField(json, HEADER_FIELDS, seen)) != null; ) {
      if (field.equals("name")) {
        name = text(json, field);
      } else {
        value = bytes(json, field);
      }
    }
    if (name == null || !seen.contains("value")) {
      throw invalid("it needs a \"name\", and a \"value\", which may be null");
    }
    return new RemoteHeader(name, value);
  }

  /// Moves to the value of the next field, and returns its name; null at the end of the object.
  private static @Nullable String nextField(JsonParser json, List<String> known, Set<String> seen)
      throws IOException {
    String field = json.nextFieldName();
    if (field == null) {
      return null;
    }
    if (!known.contains(field)) {
      String suggestion = Spelling.suggestion(field, known);
      throw invalid(
          "there is no field \"%.60s\"%s",
          field, suggestion.isEmpty() ? "; use " + String.join(", ", known) : suggestion);
    }
    String meaning = field.replace(BASE64, "");
    if (!seen.add(meaning)) {
      throw invalid("the %s is given twice", meaning);
    }
    json.nextToken();
    return field;
  }

  private static byte @Nullable [] bytes(JsonParser json, String field) throws IOException {
    String text = text(json, field);
    if (text == null) {
      return null;
    }
    if (!field.endsWith(BASE64)) {
      return text.getBytes(StandardCharsets.UTF_8);
    }
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw invalid("\"%s\" is not valid Base64", field);
    }
  }

  private static @Nullable String text(JsonParser json, String field) throws IOException {
    if (json.hasToken(JsonToken.VALUE_NULL)) {
      return null;
    }
    if (!json.hasToken(JsonToken.VALUE_STRING)) {
      throw invalid(
          "\"%1$s\" must be a string or null; jq -c '.%1$s |= tojson' makes it one", field);
    }
    String text = json.getText();
    // The encoder would write a question mark.
    if (text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
      throw invalid("\"%s\" has an unpaired surrogate, which is not valid Unicode", field);
    }
    return text;
  }

  /// -1 for null, and for -1.
  private static long number(JsonParser json, String field, long max, String meaning)
      throws IOException {
    if (json.hasToken(JsonToken.VALUE_NULL)) {
      return -1;
    }
    if (!json.hasToken(JsonToken.VALUE_NUMBER_INT)
        || json.getNumberType() == JsonParser.NumberType.BIG_INTEGER
        || json.getLongValue() < -1
        || json.getLongValue() > max) {
      throw invalid("\"%s\" must be %s, as a whole number without quotes", field, meaning);
    }
    return json.getLongValue();
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static IllegalArgumentException invalid(String format, Object... values) {
    return new IllegalArgumentException(format.formatted(values));
  }
}
