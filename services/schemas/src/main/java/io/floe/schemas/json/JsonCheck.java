package io.floe.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.JsonText;
import io.floe.schemas.format.PayloadCheck;
import io.floe.schemas.format.Progress;
import io.floe.schemas.shape.ConnectEnvelope;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Validates a JSON value. The validator needs it as a tree, so its size is limited.
public final class JsonCheck implements PayloadCheck {
  private static final int BYTES_MAX = 16 << 20;

  /// As many as a batch of Kafka's default size can hold without compression.
  private static final int VALUES_MAX = 1 << 19;

  private final Place root;
  private final JsonValidator validator = JsonValidator.failingFast(false);
  private final JsonNodeFactory nodes = new CountedArrays();
  private @Nullable JsonValidator withBase64Decimals;
  private Progress current = new Progress(() -> false);

  /// Kept for a whole batch, with the patterns that it has compiled.
  private Budget budget = new Budget(0);

  public JsonCheck(JsonSchemaBody body) {
    this.root = body.root();
  }

  @Override
  public void check(byte[] payload, Progress progress) {
    validate(parse(text(payload), progress));
  }

  /// As [#check], for a value that names no schema. A table would read Connect's envelope by the
  /// schema in it, which nobody has registered, so the envelope is refused.
  public void checkPlain(byte[] payload, Progress progress) {
    String text = text(payload);
    JsonNode value = parse(text, progress);
    ConnectEnvelope envelope = ConnectEnvelope.split(text);
    if (envelope != null && envelope.shape() != null) {
      throw new InvalidValue(
          "it brings its own schema in Connect's envelope: set schemas.enable=false on the converter");
    }
    validate(value);
  }

  private static String text(byte[] payload) {
    if (payload.length > BYTES_MAX) {
      throw new InvalidValue("it has more than " + BYTES_MAX + " bytes of JSON");
    }
    return JsonText.utf8(payload);
  }

  private JsonNode parse(String text, Progress progress) {
    if (!progress.equals(current)) {
      current = progress;
      budget = new Budget(Long.MAX_VALUE, progress);
    }
    JsonText.requireAtMost(VALUES_MAX, text);
    return JsonText.parseValue(text, nodes);
  }

  private void validate(JsonNode value) {
    String problem = validator.problem(root, value, budget);
    if (problem != null) {
      throw new InvalidValue(
          failsOnlyByDecimals(value)
              ? "a decimal is a string, but is declared as a number: set decimal.format=NUMERIC"
                  + " on Connect's converter; "
                  + problem
              : problem);
    }
  }

  /// By default, Confluent's converter writes base64. Older ones declare a number all the same.
  private boolean failsOnlyByDecimals(JsonNode value) {
    if (!validator.hasSeenDecimal()) {
      return false;
    }
    if (withBase64Decimals == null) {
      withBase64Decimals = JsonValidator.failingFast(true);
    }
    return withBase64Decimals.problem(root, value, budget) == null;
  }

  /// Counts each element that the validator iterates over. `uniqueItems` would be a single step,
  /// though it takes quadratic time for elements with equal hash codes.
  @SuppressWarnings({"serial", "unchecked"}) // ArrayNode narrows deepCopy.
  private final class CountedArrays extends JsonNodeFactory {
    @Override
    public ArrayNode arrayNode() {
      return new ArrayNode(this) {
        @Override
        public Iterator<JsonNode> elements() {
          Iterator<JsonNode> all = super.elements();
          return new Iterator<>() {
            @Override
            public boolean hasNext() {
              return all.hasNext();
            }

            @Override
            public JsonNode next() {
              current.step();
              return all.next();
            }
          };
        }
      };
    }
  }
}
