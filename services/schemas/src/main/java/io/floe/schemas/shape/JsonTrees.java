package io.floe.schemas.shape;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.schemas.format.FormatLimits;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.JsonText;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.UnpairedSurrogates;
import io.floe.schemas.format.ValueBudget;
import java.io.IOException;
import java.math.BigDecimal;

/// Parses the JSON of records within a budget. It accepts `NaN` and `Infinity`, as Python writes
/// them. These and negative zero, which no `BigDecimal` holds, are the only double nodes.
///
/// Errors: [InvalidValue].
public final class JsonTrees {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final JsonNode NEGATIVE_ZERO = NODES.numberNode(-0.0);
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNestingDepth(FormatLimits.JSON_DEPTH_MAX).build())
          .build();

  @FunctionalInterface
  public interface Scan<T> {
    /// Reads from a parser that is at its first token.
    T run(JsonParser in) throws IOException;
  }

  private JsonTrees() {}

  public static JsonNode parse(String text, ValueBudget budget) {
    return scan(text, in -> atEnd(in, tree(in, budget)));
  }

  /// Returns the text if it is one JSON value, without building that in memory.
  public static String checked(String text) {
    return scan(text, in -> atEnd(in.skipChildren(), text));
  }

  /// The parser's offsets refer to what [UnpairedSurrogates#unescape(String)] makes of the text.
  public static <T> T scan(String text, Scan<T> scan) {
    try (JsonParser in = FACTORY.createParser(UnpairedSurrogates.unescape(text))) {
      if (in.nextToken() == null) {
        throw new InvalidValue("it is empty");
      }
      return scan.run(in);
    } catch (JsonProcessingException e) {
      throw new InvalidValue(JsonText.describe(e));
    } catch (IOException | NumberFormatException e) {
      throw new InvalidValue(Messages.of(e));
    }
  }

  private static <T> T atEnd(JsonParser in, T result) throws IOException {
    if (in.nextToken() != null) {
      throw new InvalidValue("more follows its JSON value");
    }
    return result;
  }

  private static JsonNode tree(JsonParser in, ValueBudget budget) throws IOException {
    budget.countValues(1);
    return switch (in.currentToken()) {
      case START_OBJECT -> {
        ObjectNode object = NODES.objectNode();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
          in.nextToken();
          if (object.replace(name, tree(in, budget)) != null) {
            throw new InvalidValue("it has the property " + Messages.brief(name) + " twice");
          }
        }
        yield object;
      }
      case START_ARRAY -> {
        ArrayNode array = NODES.arrayNode();
        while (in.nextToken() != JsonToken.END_ARRAY) {
          array.add(tree(in, budget));
        }
        yield array;
      }
      case VALUE_STRING -> NODES.textNode(in.getText());
      case VALUE_NUMBER_INT ->
          in.getNumberType() == JsonParser.NumberType.BIG_INTEGER
              ? NODES.numberNode(in.getBigIntegerValue())
              : in.getLongValue() == 0 && keepsMinus(in, budget)
                  ? NEGATIVE_ZERO
                  : NODES.numberNode(in.getLongValue());
      case VALUE_NUMBER_FLOAT -> {
        if (in.isNaN()) {
          yield NODES.numberNode(in.getDoubleValue());
        }
        BigDecimal number = in.getDecimalValue();
        yield number.signum() == 0 && keepsMinus(in, budget)
            ? NEGATIVE_ZERO
            : NODES.numberNode(number);
      }
      case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(in.getBooleanValue());
      default -> NODES.nullNode();
    };
  }

  private static boolean keepsMinus(JsonParser in, ValueBudget budget) throws IOException {
    return !budget.isCoarse() && in.getTextCharacters()[in.getTextOffset()] == '-';
  }
}
