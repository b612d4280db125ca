package io.floe.schemas.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/// Reads and writes the JSON of schemas and values, with exact numbers and bounded nesting.
public final class JsonText {
  /// Arithmetic with `1e999999999` would take minutes.
  private static final int EXPONENT_MAX = 1_000;

  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(FormatLimits.JSON_DEPTH_MAX)
                          .build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private JsonText() {}

  /// Allows comments, as Avro's own parser does. Errors: `SchemaRefusal`, with line and column.
  public static JsonNode parseSchema(String text) {
    try {
      return checked(
          MAPPER
              .reader()
              .with(JsonReadFeature.ALLOW_JAVA_COMMENTS)
              .readTree(UnpairedSurrogates.unescape(text)));
    } catch (JsonProcessingException e) {
      throw Messages.invalid(describe(e));
    } catch (InvalidValue e) {
      throw Messages.invalid(e.reason());
    }
  }

  /// Errors: [InvalidValue].
  public static JsonNode parseValue(String text) {
    return parseValue(text, MAPPER.getNodeFactory());
  }

  /// Errors: [InvalidValue].
  public static JsonNode parseValue(String text, JsonNodeFactory nodes) {
    try {
      return checked(
          MAPPER
              .reader(nodes)
              .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
              .readTree(UnpairedSurrogates.unescape(text)));
    } catch (JsonProcessingException e) {
      throw new InvalidValue(describe(e));
    } catch (NumberFormatException _) {
      throw new InvalidValue("a number has an exponent beyond " + EXPONENT_MAX);
    }
  }

  /// Counts the values of a text before it becomes a tree. Errors: [InvalidValue].
  public static void requireAtMost(int valuesMax, String text) {
    if (text.length() < 2L * valuesMax) {
      return;
    }
    try (JsonParser in = MAPPER.createParser(UnpairedSurrogates.unescape(text))) {
      int count = 0;
      for (JsonToken token = in.nextValue(); token != null; token = in.nextValue()) {
        if (!token.isStructEnd() && ++count > valuesMax) {
          throw new InvalidValue("it has more than " + valuesMax + " values");
        }
      }
    } catch (IOException e) {
      throw new InvalidValue(
          e instanceof JsonProcessingException json ? describe(json) : Messages.of(e));
    }
  }

  private static JsonNode checked(JsonNode node) {
    if (node.isMissingNode()) {
      throw new InvalidValue("it is empty");
    }
    if (node.isBigDecimal() && Math.abs((long) node.decimalValue().scale()) > EXPONENT_MAX) {
      throw new InvalidValue("a number has an exponent beyond " + EXPONENT_MAX);
    }
    node.forEach(JsonText::checked);
    return node;
  }

  /// Copies one JSON value, without building it in memory. Errors: [InvalidValue].
  public static void copy(String text, JsonGenerator out) throws IOException {
    try (JsonParser in = MAPPER.createParser(UnpairedSurrogates.unescape(text))) {
      do {
        if (in.nextToken() == null) {
          throw new InvalidValue("it is empty");
        }
        if (in.currentToken().isNumeric()) {
          out.writeNumber(in.getText());
        } else {
          out.copyCurrentEvent(in);
        }
      } while (!in.getParsingContext().inRoot());
      if (in.nextToken() != null) {
        throw new InvalidValue("more follows its JSON value");
      }
    } catch (JsonProcessingException e) {
      throw new InvalidValue(describe(e));
    }
  }

  /// As UTF-8, with escapes for what UTF-8 cannot hold.
  public static byte[] bytes(JsonNode value) throws IOException {
    return MAPPER.writeValueAsBytes(value);
  }

  public static JsonGenerator generator(Writer out) throws IOException {
    return MAPPER.createGenerator(out);
  }

  /// Errors: [InvalidValue] if the bytes are not UTF-8.
  public static String utf8(byte[] bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException _) {
      throw new InvalidValue("its text is not UTF-8");
    }
  }

  /// A copy in which the keys of every object are in order.
  public static JsonNode sorted(JsonNode node) {
    if (node.isArray()) {
      return MAPPER.createArrayNode().addAll(node.valueStream().map(JsonText::sorted).toList());
    }
    if (!node.isObject()) {
      return node;
    }
    Map<String, JsonNode> fields = new TreeMap<>();
    node.forEachEntry((name, value) -> fields.put(name, sorted(value)));
    return MAPPER.createObjectNode().setAll(fields);
  }

  /// The reason and the place of a syntax error.
  public static String describe(JsonProcessingException e) {
    JsonLocation at = e.getLocation();
    // The rest of Jackson's message names its own classes and settings.
    String what =
        e.getOriginalMessage()
            .split(" \\(start marker|, from `| found after value|: enable `| \\(not recognized", 2)[
            0];
    return "it is not valid JSON"
        + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr())
        + ": "
        + (what.startsWith("Document nesting depth")
            ? "it has more than " + FormatLimits.JSON_DEPTH_MAX + " levels"
            : what);
  }
}
