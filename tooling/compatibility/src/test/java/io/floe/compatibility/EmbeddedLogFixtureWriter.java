package io.floe.compatibility;

import static io.floe.compatibility.Fixture.line;

import io.floe.embedded.EmbeddedCursor;
import io.floe.embedded.EmbeddedLog;
import io.floe.embedded.EmbeddedSettings;
import io.floe.embedded.EmbeddedTopic;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// Fills an [EmbeddedLog].
///
/// ```
/// topic  NAME BEGIN-OFFSET END-OFFSET
/// record TOPIC OFFSET TIMESTAMP VALUE
/// cursor TOPIC NAME POSITION
/// ```
final class EmbeddedLogFixtureWriter {
  private static final EmbeddedSettings SETTINGS = EmbeddedSettings.DEFAULT.withSegmentBytes(2048);

  private final List<String> contents = new ArrayList<>();
  private final Random random = new Random(1);

  private EmbeddedLogFixtureWriter() {}

  /// @param isClosed false ends the writing process without closing the log
  static void write(Path directory, boolean isClosed, Path zip) throws Exception {
    List<String> arguments = List.of(directory.toString(), Boolean.toString(isClosed));
    try (FloeProcess writer =
        FloeProcess.start(EmbeddedLogFixtureWriter.class.getName(), arguments, Map.of())) {
      List<String> contents = writer.readLines();
      if (writer.awaitExit() != 0) {
        throw new AssertionError("the writer failed:\n" + writer.errors());
      }
      Fixture.pack(directory, contents, zip);
    }
  }

  /// The writing process. It prints the list of contents.
  public static void main(String[] arguments) {
    new EmbeddedLogFixtureWriter().fill(Path.of(arguments[0]), Boolean.parseBoolean(arguments[1]));
  }

  private void fill(Path directory, boolean isClosed) {
    try (EmbeddedLog log = EmbeddedLog.open(directory, SETTINGS)) {
      append(log.topic("orders"), 20);
      append(log.topic("trimmed"), 20);
      log.topic("deleted").append(Fixture.utf8("deleted"));
      log.topic("deleted").cursor("reader").next(EmbeddedCursor.Saving.AT_MOST_ONCE);
      save(log.topic("orders"), "billing", 7);
    }
    try (EmbeddedLog log = EmbeddedLog.open(directory, SETTINGS)) {
      log.deleteTopic("deleted");
      long begin = log.topic("trimmed").deleteBefore(40);
      contents.removeIf(
          line ->
              line.startsWith("record trimmed ") && Long.parseLong(line.split(" ", -1)[2]) < begin);
      contents.add(line("topic", "trimmed", begin, 60));
      contents.add(line("topic", log.topic("empty").name(), 0, 0));
      save(log.topic("trimmed"), "billing", 45);
      save(log.topic("orders"), "audit", 60);
      // Not committed, so the cursor stays where it was saved.
      log.topic("orders").cursor("billing").next();
      append(log.topic("orders"), 5);
      contents.add(line("topic", "orders", 0, 75));
      contents.forEach(System.out::println);
      if (!isClosed) {
        Runtime.getRuntime().halt(0);
      }
    }
  }

  /// Appends batches of an empty, a text and a binary value.
  private void append(EmbeddedTopic topic, int batches) {
    for (int n = 0; n < batches; n++) {
      byte[] binary = new byte[1 + random.nextInt(400)];
      random.nextBytes(binary);
      List<byte[]> values = List.of(new byte[0], Fixture.utf8("Köln " + n), binary);
      long offset = topic.appendBatch(values);
      // The log chose the timestamp, so only that is read back.
      long timestamp = topic.read(offset, 1, Integer.MAX_VALUE).getFirst().timestamp();
      for (byte[] value : values) {
        contents.add(line("record", topic.name(), offset++, timestamp, value));
      }
    }
  }

  private void save(EmbeddedTopic topic, String name, long position) {
    EmbeddedCursor cursor = topic.cursor(name);
    cursor.seek(position);
    cursor.commit();
    contents.add(line("cursor", topic.name(), name, position));
  }
}
