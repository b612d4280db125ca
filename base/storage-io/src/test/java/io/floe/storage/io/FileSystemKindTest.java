package io.floe.storage.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileSystemKindTest {
  @Test
  void supportsExt4WithAJournalXfsAndBtrfs() {
    assertThat(FileSystemKind.of("ext4", "312").objection()).isEmpty();
    assertThat(FileSystemKind.of("ext4", "0").objection()).as("in a container").isEmpty();
    assertThat(FileSystemKind.of("xfs", "").objection()).isEmpty();
    assertThat(FileSystemKind.of("btrfs", "").objection()).isEmpty();
  }

  @Test
  void objectsToExt4WithoutAJournal() {
    FileSystemKind kind = FileSystemKind.of("ext4", "<none>");
    assertThat(kind.name()).isEqualTo("ext4 without a journal");
    assertThat(kind.objection()).contains("a power loss can lose acknowledged records");
  }

  @Test
  void objectsToOtherFileSystemsByName() {
    for (String type : List.of("nfs4", "zfs", "overlay", "tmpfs", "ext2")) {
      assertThat(FileSystemKind.of(type, "").name()).isEqualTo(type);
      assertThat(FileSystemKind.of(type, "").objection()).isPresent();
    }
  }

  @Test
  void whatItCannotTellIsNotSupported(@TempDir Path directory) {
    assertThat(FileSystemKind.of("ext4", "").objection().orElseThrow()).contains("does not show");
    assertThat(FileSystemKind.of(directory.resolve("missing")).objection()).isPresent();
  }
}
