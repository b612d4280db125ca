package io.floe.cli.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ThreadDumpTest {
  @TempDir Path directory;

  @Test
  void hasVirtualThreadsIfAnyDirectoryIsWritableAndLeavesNoFile() {
    List<Path> directories = List.of(directory.resolve("none"), directory);

    String dump =
        CompletableFuture.supplyAsync(
                () -> ThreadDump.take(directories),
                task -> Thread.ofVirtual().name("a-virtual-one").start(task))
            .join();

    assertThat(dump).contains("a-virtual-one");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void hasThePlatformThreadsOtherwise() {
    assertThat(ThreadDump.take(List.of(directory.resolve("none"))))
        .startsWith("Virtual threads are missing")
        .contains("hasThePlatformThreadsOtherwise");
  }
}
