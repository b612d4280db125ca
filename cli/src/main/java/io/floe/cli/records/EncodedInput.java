package io.floe.cli.records;

import io.floe.adminclient.RemoteHeader;
import io.floe.cli.schema.EncodingOptions;
import io.floe.schemas.RecordEncoder;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.JsonText;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Another input, whose keys or values are JSON that a schema encodes. Null ones stay null.
///
/// Thread-safety: none.
final class EncodedInput implements ProduceInput {
  private final ProduceInput input;
  private final EncodingOptions.Encoders encoders;
  private byte @Nullable [] key;
  private byte @Nullable [] value;
  private @Nullable String problem;

  EncodedInput(ProduceInput input, EncodingOptions.Encoders encoders) {
    this.input = input;
    this.encoders = encoders;
  }

  @Override
  public boolean next() throws IOException {
    do {
      if (!input.next()) {
        return false;
      }
    } while (isBlankLine());
    try {
      key = encode("key", encoders.key(), input.key());
      value = encode("value", encoders.value(), input.value());
      return true;
    } catch (InvalidValue e) {
      problem = "line " + input.lineNumber() + ": " + e.reason();
      return false;
    }
  }

  private boolean isBlankLine() {
    byte[] line = input.value();
    return line != null
        && input.key() == null
        && line.length == input.lineBytes()
        && InputRecords.isBlank(line);
  }

  private static byte @Nullable [] encode(
      String part, @Nullable RecordEncoder encoder, byte @Nullable [] json) {
    try {
      return encoder == null || json == null ? json : encoder.encode(JsonText.utf8(json));
    } catch (InvalidValue e) {
      throw new InvalidValue(
          "the "
              + part
              + " does not fit its schema: "
              + e.reason()
              + (isCutOff(json) ? "; write each record on one line, as jq -c does" : ""));
    }
  }

  /// The first line of indented JSON.
  private static boolean isCutOff(byte @Nullable [] json) {
    return json != null && json.length == 1 && (json[0] == '{' || json[0] == '[');
  }

  @Override
  public @Nullable String problem() {
    return problem != null ? problem : input.problem();
  }

  @Override
  public long lineNumber() {
    return input.lineNumber();
  }

  @Override
  public int lineBytes() {
    return input.lineBytes();
  }

  @Override
  public byte @Nullable [] key() {
    return key;
  }

  @Override
  public byte @Nullable [] value() {
    return value;
  }

  @Override
  public List<RemoteHeader> headers() {
    return input.headers();
  }

  @Override
  public long timestamp() {
    return input.timestamp();
  }

  @Override
  public int partition() {
    return input.partition();
  }
}
