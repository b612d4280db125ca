package io.floe.testsupport.disk;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.io.Errno;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SimulatedDiskTest {
  @TempDir Path dir;
  private Path root;
  private SimulatedDisk disk;
  private StorageIo io;
  private StorageFile file;

  @BeforeEach
  void mount() throws IOException {
    root = Files.createDirectory(dir.resolve("root"));
    disk = SimulatedDisk.mount(root);
    io = Mounts.around(root, FileChannelIo.create(4));
    file = io.open(root.resolve("file"), StorageIo.Mode.CREATE, false);
    io.syncDirectory(root);
  }

  @AfterEach
  void unmount() {
    disk.close();
    io.close();
  }

  @Test
  void powerLossDropsTheWriteWhoseSyncWasHeld() throws Exception {
    disk.syncs().holdAfterWriteOf("lost");
    write("kept");
    io.sync(file, 0);
    assertThat(nextResult()).isZero();
    write("lost");
    io.sync(file, 0);
    disk.syncs().awaitHeld();

    disk.cutPower();

    assertThat(nextResult()).isEqualTo(-Errno.EIO);
    assertThat(disk.restorePower(PowerLoss.everythingUnsynced())).isEqualTo(1);
    assertThat(file.path()).hasContent("kept");
  }

  @Test
  void releasedSyncMakesTheWriteDurable() throws Exception {
    disk.syncs().hold();
    write("kept");
    io.sync(file, 0);
    disk.syncs().awaitHeld();

    disk.syncs().release();

    assertThat(nextResult()).isZero();
    disk.cutPower();
    assertThat(disk.restorePower(PowerLoss.everythingUnsynced())).isZero();
    assertThat(file.path()).hasContent("kept");
  }

  @Test
  void coversOnlyItsOwnDirectoryAndOnlyWhileMounted() {
    try (StorageIo real = FileChannelIo.create(4)) {
      assertThat(Mounts.around(root.resolve("below"), real)).isNotSameAs(real);
      assertThat(Mounts.around(dir.resolve("root2"), real)).isSameAs(real);
      disk.close();
      assertThat(Mounts.around(root, real)).isSameAs(real);
    }
  }

  private void write(String text) {
    try (Arena arena = Arena.ofShared()) {
      io.write(file, 0, arena.allocateFrom(ValueLayout.JAVA_BYTE, text.getBytes(US_ASCII)), 0);
      assertThat(nextResult()).isEqualTo(text.length());
    }
  }

  private int nextResult() {
    List<Integer> results = new ArrayList<>();
    while (results.isEmpty()) {
      io.reap((operation, result) -> results.add(result), Long.MAX_VALUE);
    }
    return results.getFirst();
  }
}
