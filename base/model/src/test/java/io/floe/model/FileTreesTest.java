package io.floe.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileTreesTest {
  @TempDir private Path directory;

  @Test
  void deletesATreeButNotWhatItLinksTo() throws IOException {
    Path outside = Files.createDirectory(directory.resolve("outside"));
    Path kept = Files.createFile(outside.resolve("kept"));
    Path tree = directory.resolve("tree");
    Files.createFile(Files.createDirectories(tree.resolve("a/b")).resolve("file"));
    Files.createSymbolicLink(tree.resolve("link"), outside);

    FileTrees.delete(tree);

    assertThat(tree).doesNotExist();
    assertThat(kept).exists();
  }

  @Test
  void acceptsAMissingTree() throws IOException {
    FileTrees.delete(directory.resolve("missing"));

    assertThat(directory).isEmptyDirectory();
  }
}
