package io.floe.bench.engine;

import io.floe.embedded.EmbeddedLog;
import io.floe.embedded.EmbeddedSettings;
import io.floe.embedded.EmbeddedTopic;
import io.floe.embedded.Sync;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/// [EmbeddedLog] with its default settings, a topic for each writer.
final class FloeLibrary implements Library {
  private final String name;
  private final EmbeddedLog log;
  private final List<EmbeddedTopic> topics;

  FloeLibrary(Path directory, int writers, Sync sync) {
    this.name =
        switch (sync) {
          case EACH -> "Floe, synced";
          case WRITTEN -> "Floe, written";
          case BACKGROUND -> "Floe, synced in the background";
        };
    this.log = EmbeddedLog.open(directory, EmbeddedSettings.DEFAULT.withSync(sync));
    this.topics = IntStream.range(0, writers).mapToObj(i -> log.topic("writer-" + i)).toList();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void append(int writer, List<byte[]> records) {
    topics.get(writer).appendBatch(records);
  }

  @Override
  public void empty() {
    for (EmbeddedTopic topic : topics) {
      topic.flush();
      topic.deleteBefore(topic.endOffset());
    }
  }

  @Override
  public void close() {
    log.close();
  }
}
