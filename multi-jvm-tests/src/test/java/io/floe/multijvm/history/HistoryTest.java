package io.floe.multijvm.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HistoryTest {
  @TempDir Path directory;

  @Test
  void readsWhatItWrote() throws IOException {
    Path file = directory.resolve("history.ndjson");
    List<Event> recorded;
    try (History history = History.to(file)) {
      long create = history.invoke("c1", 2, "create", "t\"\\\n", "17");
      long read = history.invoke("c2", 0, "describe", "t", "");
      history.nemesis("inject", 3, "kill [3]");
      history.ok(read, "");
      history.info(create, "timeout");
      history.fail(history.invoke("c1", 2, "delete", "t", ""), "absent");
      recorded = history.events();
    }
    assertThat(HistoryFile.read(file)).isEqualTo(recorded).hasSize(7);
    assertThat(Files.readAllLines(file).getFirst())
        .contains(
            "\"process\":\"c1\"", "\"type\":\"invoke\"", "\"f\":\"create\"", "\"value\":\"17\"");
  }

  @Test
  void namesTheLineThatCannotBeRead() throws IOException {
    Path file = directory.resolve("history.ndjson");
    Files.writeString(file, "{\"t\":1,\"type\":\"ok\"}\n{\"t\":\n");
    assertThatThrownBy(() -> HistoryFile.read(file)).hasMessageContaining("line 2");
  }

  @Test
  void aPartHasItsOwnEventsAndThoseOfTheNemesis() {
    History history = History.inMemory();
    History log = history.part("log");
    log.ok(log.invoke("p/1", 0, "send", "t", "1"), "1");
    history.part("logs").invoke("p/1", 0, "send", "t", "2");
    history.nemesis("inject", 3, "kill [3]");

    assertThat(History.ofPart(history.events(), "log"))
        .extracting(event -> event.process() + " " + event.value())
        .containsExactly("p/1 1", "p/1 1", "nemesis ");
  }

  @Test
  void anOperationEndsOnce() {
    History history = History.inMemory();
    long operation = history.invoke("c", 1, "create", "t", "1");
    history.ok(operation, "1");
    assertThatThrownBy(() -> history.fail(operation, "late"))
        .isInstanceOf(IllegalStateException.class);
  }
}
