package io.floe.compatibility;

import static io.floe.compatibility.Fixture.line;
import static io.floe.compatibility.Fixture.select;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.embedded.EmbeddedCursor;
import io.floe.embedded.EmbeddedLog;
import io.floe.embedded.EmbeddedRecord;
import io.floe.embedded.EmbeddedTopic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// An embedded log of a release opens with all its records and cursors, and takes more.
final class StoredEmbeddedLogTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @MethodSource(Release.FOR_THIS_SUITE)
  void opensAClosedLog(Release release) throws IOException {
    checkAndExtend(release.file(RecordRelease.EMBEDDED_CLOSED));
  }

  @ParameterizedTest
  @MethodSource(Release.FOR_THIS_SUITE)
  void opensALogThatWasNotClosed(Release release) throws IOException {
    checkAndExtend(release.file(RecordRelease.EMBEDDED_UNCLOSED));
  }

  private void checkAndExtend(Path fixture) throws IOException {
    List<String> stored = Fixture.unpack(fixture, directory);
    List<String> extended = new ArrayList<>(stored);
    extended.removeIf(line -> !line.startsWith("record "));
    try (EmbeddedLog log = EmbeddedLog.open(directory)) {
      assertThat(read(log, stored)).containsExactlyInAnyOrderElementsOf(stored);

      byte[] value = Fixture.utf8("added");
      for (List<String> words : select(stored, "topic")) {
        EmbeddedTopic topic = log.topic(words.get(1));
        long end = Long.parseLong(words.get(3));
        assertThat(topic.append(value)).isEqualTo(end);
        long timestamp = topic.read(end, 1, Integer.MAX_VALUE).getFirst().timestamp();
        extended.add(line("topic", topic.name(), words.get(2), end + 1));
        extended.add(line("record", topic.name(), end, timestamp, value));
      }
      for (List<String> words : select(stored, "cursor")) {
        long position = Long.parseLong(words.get(3));
        EmbeddedCursor cursor = log.topic(words.get(1)).cursor(words.get(2));
        assertThat(cursor.poll(1, Long.MAX_VALUE))
            .extracting(EmbeddedRecord::offset)
            .containsExactly(position);
        cursor.commit();
        extended.add(line("cursor", words.get(1), words.get(2), position + 1));
      }
    }
    try (EmbeddedLog log = EmbeddedLog.open(directory)) {
      assertThat(read(log, stored)).containsExactlyInAnyOrderElementsOf(extended);
    }
  }

  /// @param stored names the cursors, which a log cannot list
  private static List<String> read(EmbeddedLog log, List<String> stored) {
    List<String> lines = new ArrayList<>();
    for (String name : log.topics()) {
      EmbeddedTopic topic = log.topic(name);
      lines.add(line("topic", name, topic.beginOffset(), topic.endOffset()));
      for (long offset = topic.beginOffset(); offset < topic.endOffset(); offset++) {
        EmbeddedRecord record = topic.read(offset, 1, Integer.MAX_VALUE).getFirst();
        lines.add(line("record", name, record.offset(), record.timestamp(), record.bytes()));
      }
    }
    for (List<String> words : select(stored, "cursor")) {
      long position = log.topic(words.get(1)).cursor(words.get(2)).position();
      lines.add(line("cursor", words.get(1), words.get(2), position));
    }
    return lines;
  }
}
