package io.floe.cli.records;

import io.floe.adminclient.RemoteException;
import io.floe.adminclient.RemoteHeader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The input of `floe produce --from-json`: one [JsonRecord] a line, in any encoding of
/// [TextInput]. Blank lines are skipped.
///
/// Thread-safety: none.
final class JsonInput implements ProduceInput {
  /// JSON may take six bytes for each byte of the largest record, which has 16 MiB.
  private static final int LINE_BYTES_MAX = 128 << 20;

  private final LineReader lines;
  private final @Nullable IntConsumer requirePartition;
  private final BiFunction<JsonRecord, Long, JsonRecord> review;
  private JsonRecord record = new JsonRecord(-1, -1, null, null, List.of(), null, null);
  private int lineBytes;
  private int partitionChecked = -1;
  private @Nullable String problem;

  /// @param requirePartition null to ignore the partitions in the input; otherwise it throws
  ///   [RemoteException] for one that the topic lacks
  /// @param review gets each record with its line number, and returns the one to send
  JsonInput(
      InputStream in,
      @Nullable IntConsumer requirePartition,
      BiFunction<JsonRecord, Long, JsonRecord> review) {
    this.review = review;
    this.lines = new LineReader(new TextInput(in), LINE_BYTES_MAX);
    this.requirePartition = requirePartition;
  }

  @Override
  public boolean next() throws IOException {
    try {
      for (byte[] line = lines.next(); line != null; line = lines.next()) {
        String text = new String(line, StandardCharsets.UTF_8);
        if (!text.isBlank()) {
          lineBytes = line.length;
          record = review.apply(JsonRecord.parse(text), lines.lineNumber());
          checkPartition();
          return true;
        }
      }
    } catch (CharacterCodingException e) {
      problem =
          "line %d is not valid UTF-8 or UTF-16 (convert the input with iconv)"
              .formatted(lines.lineNumber() + 1);
    } catch (IllegalArgumentException | RemoteException e) {
      problem = "line " + lines.lineNumber() + ": " + e.getMessage();
    }
    return false;
  }

  /// The producer would wait for a missing partition until its timeout.
  private void checkPartition() {
    if (requirePartition == null) {
      return;
    }
    if (record.partition < 0) {
      throw new IllegalArgumentException("--keep-partitions needs the field \"partition\"");
    }
    if (record.partition > partitionChecked) {
      requirePartition.accept(record.partition);
      partitionChecked = record.partition;
    }
  }

  @Override
  public @Nullable String problem() {
    return problem;
  }

  @Override
  public long lineNumber() {
    return lines.lineNumber();
  }

  @Override
  public int lineBytes() {
    return lineBytes;
  }

  @Override
  public byte @Nullable [] key() {
    return record.key;
  }

  @Override
  public byte @Nullable [] value() {
    return record.value;
  }

  @Override
  public List<RemoteHeader> headers() {
    return record.headers;
  }

  @Override
  public long timestamp() {
    return record.timestamp;
  }

  @Override
  public int partition() {
    return requirePartition == null ? -1 : record.partition;
  }
}
