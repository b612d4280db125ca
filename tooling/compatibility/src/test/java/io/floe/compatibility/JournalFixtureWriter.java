package io.floe.compatibility;

import static io.floe.compatibility.Fixture.line;
import static io.floe.compatibility.JournalApplication.payloadLine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Fills a journal and a snapshot store through a [JournalApplication].
final class JournalFixtureWriter {
  private final List<String> contents = new ArrayList<>();
  private final Map<String, Long> highest = new TreeMap<>();

  private JournalFixtureWriter() {}

  static void write(Path directory, Path zip) throws IOException {
    JournalFixtureWriter writer = new JournalFixtureWriter();
    writer.fill(directory);
    Fixture.pack(directory, writer.contents, zip);
  }

  private void fill(Path directory) {
    List<String> ids = List.of("cart|1", "größe/2", "trimmed", "emptied");
    try (JournalApplication application = new JournalApplication(directory)) {
      // Enough bytes for several files, with each entity's events spread over them.
      for (long round = 0; round < 10; round++) {
        for (String id : ids) {
          byte[] large = Fixture.utf8((id + round).repeat(500));
          persist(application, id, List.of("added-" + round, round, large));
          if (round % 4 == 1) {
            saveSnapshot(application, id, round == 5 ? large : "state-" + round);
          }
        }
      }
    }
    try (JournalApplication application = new JournalApplication(directory)) {
      deleteEvents(application, "trimmed", 17);
      deleteSnapshot(application, "trimmed", 6);
      deleteEvents(application, "emptied", 30);
      for (long sequenceNumber : List.of(6L, 18L, 30L)) {
        deleteSnapshot(application, "emptied", sequenceNumber);
      }
      persist(application, "cart|1", List.of(Fixture.utf8("larger than a file".repeat(5_000))));
      persist(application, "trimmed", List.of("after-the-deletion"));
    }
    highest.forEach((id, sequenceNumber) -> contents.add(line("entity", id, sequenceNumber)));
  }

  private void persist(JournalApplication application, String id, List<Object> events) {
    application.execute(id, new JournalApplication.Persist(events));
    for (Object event : events) {
      contents.add(payloadLine("event", id, highest.merge(id, 1L, Long::sum), event));
    }
  }

  private void saveSnapshot(JournalApplication application, String id, Object state) {
    application.execute(id, new JournalApplication.SaveSnapshot(state));
    contents.add(payloadLine("snapshot", id, highest.getOrDefault(id, 0L), state));
  }

  private void deleteEvents(JournalApplication application, String id, long to) {
    application.execute(id, new JournalApplication.DeleteEvents(to));
    for (long sequenceNumber = 1; sequenceNumber <= to; sequenceNumber++) {
      String prefix = line("event", id, sequenceNumber, "");
      contents.removeIf(line -> line.startsWith(prefix));
    }
  }

  private void deleteSnapshot(JournalApplication application, String id, long sequenceNumber) {
    application.execute(id, new JournalApplication.DeleteSnapshot(sequenceNumber));
    contents.removeIf(line -> line.startsWith(line("snapshot", id, sequenceNumber, "")));
  }
}
