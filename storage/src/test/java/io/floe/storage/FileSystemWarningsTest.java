package io.floe.storage;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.floe.storage.io.FileSystemKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated
final class FileSystemWarningsTest {
  @TempDir Path directory;

  private static List<String> logged(List<Path> directories, FileSystemKind kind) {
    Logger logger = (Logger) LoggerFactory.getLogger(FileSystemWarnings.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try {
      FileSystemWarnings.log(directories, _ -> kind);
    } finally {
      logger.detachAppender(log);
    }
    return log.list.stream()
        .map(each -> each.getLevel() + " " + each.getFormattedMessage())
        .toList();
  }

  @Test
  void warnsOnceForEachVolume() throws IOException {
    Path sameVolume = Files.createDirectory(directory.resolve("store"));
    FileSystemKind nfs = new FileSystemKind("nfs", Optional.of("untested"));

    assertThat(logged(List.of(directory, sameVolume, Path.of("/dev")), nfs))
        .containsExactly(
            "WARN "
                + directory
                + " is on nfs: untested. In production, use ext4 with a journal, XFS or btrfs",
            "WARN /dev is on nfs: untested. In production, use ext4 with a journal, XFS or btrfs");
  }

  @Test
  void saysNothingOfASupportedFileSystem() {
    assertThat(logged(List.of(directory), new FileSystemKind("xfs", Optional.empty()))).isEmpty();
  }
}
