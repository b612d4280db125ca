package io.floe.compatibility;

import static io.floe.compatibility.Fixture.line;
import static io.floe.compatibility.JournalApplication.payloadLine;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A journal and a snapshot store of a release open with all their contents, and take more.
final class StoredJournalTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @MethodSource(Release.FOR_THIS_SUITE)
  void recoversEventsDeletionsAndSnapshots(Release release) throws IOException {
    List<String> stored = Fixture.unpack(release.file(RecordRelease.JOURNAL), directory);
    List<List<String>> entities = Fixture.select(stored, "entity");
    List<String> extended = new ArrayList<>(stored);
    extended.removeIf(line -> line.startsWith("entity "));
    try (JournalApplication application = new JournalApplication(directory)) {
      assertThat(read(application, entities)).containsExactlyInAnyOrderElementsOf(stored);

      for (List<String> entity : entities) {
        String id = entity.get(1);
        long next = Long.parseLong(entity.get(2)) + 1;
        application.execute(id, new JournalApplication.Persist(List.of("added")));
        application.execute(id, new JournalApplication.SaveSnapshot("saved"));
        extended.add(line("entity", id, next));
        extended.add(payloadLine("event", id, next, "added"));
        extended.add(payloadLine("snapshot", id, next, "saved"));
      }
    }
    try (JournalApplication application = new JournalApplication(directory)) {
      assertThat(read(application, entities)).containsExactlyInAnyOrderElementsOf(extended);
    }
  }

  private static List<String> read(JournalApplication application, List<List<String>> entities) {
    return entities.stream().flatMap(entity -> application.read(entity.get(1)).stream()).toList();
  }
}
