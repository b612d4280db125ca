package io.floe.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.adminclient.RemoteException;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Terminal;
import io.floe.cli.schema.RemoteDecoder;
import io.floe.schemas.RecordDecoder;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.JsonText;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Warns, once for each kind, of lines of `--from-json` that are accepted but will not be kept as
/// their author expects.
///
/// Thread-safety: none.
final class ImportWarnings implements AutoCloseable {
  /// In milliseconds it is in 1973, and in seconds in the year 5138.
  private static final long SECONDS_BELOW = 100_000_000_000L;

  /// Younger records do not make the command ask for the topic's settings.
  private static final Duration RECENT = Duration.ofMinutes(1);

  private final Terminal terminal;
  private final Supplier<OptionalLong> askRetention;
  private final Supplier<RemoteDecoder> openDecoder;
  private final Set<String> warned = new HashSet<>();
  private @Nullable Long retentionMillis;
  private @Nullable RemoteDecoder decoder;

  ImportWarnings(
      Terminal terminal, Supplier<OptionalLong> askRetention, Supplier<RemoteDecoder> openDecoder) {
    this.terminal = terminal;
    this.askRetention = askRetention;
    this.openDecoder = openDecoder;
  }

  void check(JsonRecord record, long line) {
    checkTime(record.timestamp, line);
    checkEdit("key", record.key, record.decodedKey, RecordDecoder.KEY_HEADER, record, line);
    checkEdit("value", record.value, record.decodedValue, RecordDecoder.VALUE_HEADER, record, line);
  }

  private void checkTime(long timestamp, long line) {
    long ageMillis = System.currentTimeMillis() - timestamp;
    if (timestamp < 0 || ageMillis < RECENT.toMillis()) {
      return;
    }
    if (timestamp < SECONDS_BELOW && warned.add("seconds")) {
      terminal.warn(
          "line %s: timestamps are in milliseconds, so %s is %s; multiply seconds by 1000"
              .formatted(line, timestamp, Instant.ofEpochMilli(timestamp)));
    }
    if (ageMillis > retentionMillis() && warned.add("expired")) {
      terminal.warn(
          ("line %s is older than the topic's retention, which may delete such records at once;"
                  + " raise retention.ms, or leave out the timestamps")
              .formatted(line));
    }
  }

  private long retentionMillis() {
    if (retentionMillis == null) {
      try {
        retentionMillis = askRetention.get().orElse(Long.MAX_VALUE);
      } catch (RemoteException e) {
        retentionMillis = Long.MAX_VALUE;
        terminal.warn("old timestamps count for retention, which is unknown: " + e.getMessage());
      }
    }
    return retentionMillis;
  }

  private void checkEdit(
      String part,
      byte @Nullable [] bytes,
      @Nullable String data,
      String header,
      JsonRecord record,
      long line) {
    if (data == null || bytes == null || warned.contains(part)) {
      return;
    }
    String difference = difference(bytes, data, DecodedFields.lastHeader(record.headers, header));
    if (difference != null) {
      warned.add(part);
      terminal.warn(
          "line %1$s: the decoded %2$s %3$s the %2$s, and is ignored; to store it instead, add --%2$s-schema SUBJECT"
              .formatted(line, part, difference));
    }
  }

  private @Nullable String difference(byte[] bytes, String data, byte @Nullable [] header) {
    String unknown = "cannot be compared with";
    try {
      decoder = decoder == null ? openDecoder.get() : decoder;
      String json = decoder.decode(bytes, header).json();
      if (json == null) {
        return unknown;
      }
      return JsonText.parseValue(json).equals(ImportWarnings::compare, JsonText.parseValue(data))
          ? null
          : "differs from";
    } catch (CommandFailure | RemoteException | InvalidValue _) {
      return unknown;
    }
  }

  /// Tools such as jq write 1.0 as 1.
  private static int compare(JsonNode first, JsonNode second) {
    if (first.isNumber() && second.isNumber()) {
      return first.decimalValue().compareTo(second.decimalValue());
    }
    return first.equals(second) ? 0 : 1;
  }

  @Override
  public void close() {
    if (decoder != null) {
      decoder.close();
    }
  }
}
