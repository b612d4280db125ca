package io.floe.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryLockTest {
  @TempDir Path root;

  @Test
  void syncsTheNameOfEachDirectoryThatItCreates() throws Exception {
    Path events = root.resolve("events.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      DirectoryLock.acquire(root.resolve("application/journal")).close();
      recording.stop();
      recording.dump(events);
    }

    List<String> synced =
        RecordingFile.readAllEvents(events).stream().map(each -> each.getString("path")).toList();
    assertThat(synced).contains(root.toString(), root.resolve("application").toString());
  }
}
