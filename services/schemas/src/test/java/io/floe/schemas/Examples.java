package io.floe.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaReference;
import io.floe.model.schema.SchemaRefusal;
import io.floe.schemas.format.Incompatibility;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Short ways to write schemas and records. Single quotes stand for double ones.
public final class Examples {
  static final int ID = 7;

  private Examples() {}

  public static String quoted(String text) {
    return text.replace('\'', '"');
  }

  /// Parses a schema, and checks that its stored text is the same schema.
  ///
  /// @param references pairs of a name and a parsed schema
  public static ParsedSchema parse(SchemaFormat format, String text, Object... references) {
    Map<SchemaReference, ParsedSchema> targets = new LinkedHashMap<>();
    for (int i = 0; i < references.length; i += 2) {
      targets.put(
          new SchemaReference((String) references[i], "other", 1),
          (ParsedSchema) references[i + 1]);
    }
    ParsedSchema schema =
        ParsedSchema.parse(
            new SchemaDefinition(format, quoted(text), List.copyOf(targets.keySet())),
            targets::get);
    assertThat(ParsedSchema.parse(SchemaDefinition.of(schema.stored()), targets::get).fingerprint())
        .as("the stored text is the same schema")
        .isEqualTo(schema.fingerprint());
    return schema;
  }

  /// A record named Order with these fields.
  public static ParsedSchema avro(String fields, Object... references) {
    return parse(
        SchemaFormat.AVRO,
        "{'type':'record','name':'Order','fields':[" + fields + "]}",
        references);
  }

  public static ParsedSchema proto(String declarations, Object... references) {
    return parse(
        SchemaFormat.PROTOBUF,
        declarations.startsWith("syntax") ? declarations : "syntax = 'proto3'; " + declarations,
        references);
  }

  public static ParsedSchema json(String text, Object... references) {
    return parse(SchemaFormat.JSON, text, references);
  }

  public static byte[] encode(ParsedSchema schema, String value) {
    return new RecordEncoder(ID, schema, null).encode(quoted(value));
  }

  /// The JSON with single quotes, or the problem.
  public static String decode(ParsedSchema schema, byte[] record) {
    Decoded decoded = new RecordDecoder(_ -> schema, _ -> ID).decode(ByteBuffer.wrap(record), null);
    return decoded.json() == null ? decoded.problem() : decoded.json().replace('"', '\'');
  }

  /// The same for the bytes behind the id, in hexadecimal.
  public static String decode(ParsedSchema schema, String payload) {
    return decode(schema, HexFormat.of().parseHex("0000000007" + payload.replace(" ", "")));
  }

  /// The message with which a new schema is refused.
  public static String refusal(Supplier<ParsedSchema> schema) {
    try {
      schema.get().validate();
      return "accepted";
    } catch (SchemaRefusal refusal) {
      return refusal.text();
    }
  }

  /// Why the reader cannot read the writer.
  public static List<String> problems(ParsedSchema reader, ParsedSchema writer) {
    return reader.problemsReading(writer, () -> false).stream()
        .map(Incompatibility::description)
        .toList();
  }
}
