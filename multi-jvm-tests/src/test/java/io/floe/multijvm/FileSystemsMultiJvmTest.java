package io.floe.multijvm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.cli.process.NodeProcess;
import io.floe.embedded.EmbeddedException;
import io.floe.embedded.EmbeddedLog;
import io.floe.embedded.EmbeddedSettings;
import io.floe.embedded.EmbeddedTopic;
import io.floe.embedded.Sync;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What differs between the supported file systems, on real ones. [DiskFullMultiJvmTest] and
/// [PowerLossMultiJvmTest] do the same for a node under load.
@Tag("full")
final class FileSystemsMultiJvmTest {
  private static final int BLOCK_BYTES = 4096;
  private static final String ADVICE = "In production, use ext4 with a journal";
  private static final String DOUBT = "went down with unsynced records";

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path temporary;

  private LoopMount mount(String type) throws Exception {
    return LoopMount.create(type, temporary, 512L << 20, nodes, "FileSystemsMultiJvmTest");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ext4", "xfs", "btrfs"})
  void aVolumeGetsANewMountIdWhenItIsMountedAgain(String type) throws Exception {
    try (LoopMount disk = mount(type);
        StorageIo io = FileChannelIo.create(1)) {
      String before = io.mountId(disk.directory());
      assertThat(before).startsWith(type + ":");
      disk.unmount();
      disk.mount();
      assertThat(io.mountId(disk.directory())).startsWith(type + ":").isNotEqualTo(before);
    }
  }

  /// A container's default seccomp profile leaves a node only file channels.
  @ParameterizedTest
  @ValueSource(strings = {"ext4", "xfs", "btrfs"})
  void aNodeRunsWithFileChannels(String type) throws Exception {
    try (LoopMount disk = mount(type)) {
      NodeProcess node =
          nodes.start(disk.directory().resolve("data"), "--set", "floe.store.io=file_channel");
      floe("", "topic", "create", "t");
      floe("first\n", "produce", "t");
      assertThat(Files.readString(node.log())).contains("io=file_channel").doesNotContain(ADVICE);
      assertThat(Commands.floe("", "doctor", "-b", nodes.bootstrap()).ok().out())
          .doesNotContain("file system");
    }
  }

  @Test
  void aNodeWarnsOfItsDirectoryOnExt4WithoutAJournal() throws Exception {
    try (LoopMount disk = mount("ext4")) {
      disk.unmount();
      Commands.run("", List.of("tune2fs", "-O", "^has_journal", disk.image().toString())).ok();
      disk.mount();
      Path second = Files.createDirectory(disk.directory().resolve("second"));

      NodeProcess node =
          nodes.start(temporary.resolve("data"), "--set", "floe.store.dirs=[\"" + second + "\"]");

      assertThat(Files.readAllLines(node.log()))
          .filteredOn(line -> line.contains(second + " is on "))
          .singleElement()
          .asString()
          .contains("WARN", "ext4 without a journal", ADVICE);
      assertThat(Commands.floe("", "doctor", "-b", nodes.bootstrap()).ok().out())
          .startsWith("healthy: all is well, except for an unsupported file system\n")
          .contains(second + " is on ext4 without a journal");
    }
  }

  @Test
  void unsyncedRecordsAreInDoubtAfterARemountButNotAfterAKill() throws Exception {
    try (LoopMount disk = mount("xfs")) {
      Path data = disk.directory().resolve("data");
      NodeProcess node = nodes.start(data);
      floe("", "topic", "create", "t", "--config", "floe.durability=written");
      floe("first\n", "produce", "t");
      node.kill();

      node = nodes.start(data);
      assertThat(Files.readString(node.log())).doesNotContain(DOUBT);
      floe("second\n", "produce", "t");
      node.kill();
      disk.unmount();
      disk.mount();

      assertThat(Files.readString(nodes.start(data).log())).contains(DOUBT);
    }
  }

  private void floe(String input, String... arguments) throws InterruptedException {
    String[] all = Arrays.copyOf(arguments, arguments.length + 2);
    all[arguments.length] = "-b";
    all[arguments.length + 1] = nodes.bootstrap();
    Commands.floe(input, all).ok();
  }

  /// The copy is taken while the log is open, so it also shares the append journal's blocks.
  @ParameterizedTest
  @ValueSource(strings = {"ext4", "xfs", "btrfs"})
  void theLibraryOutlivesAFullDiskAfterACopy(String type) throws Exception {
    try (LoopMount disk = mount(type)) {
      Path data = disk.directory().resolve("data");
      long end;
      try (EmbeddedLog log =
          EmbeddedLog.open(data, EmbeddedSettings.DEFAULT.withSync(Sync.WRITTEN))) {
        EmbeddedTopic topic = log.topic("t");
        log.topic("old").append(new byte[100]);
        topic.append(new byte[100]);
        topic.flush();
        disk.copy(data);
        Path ballast = disk.fill();

        assertThatThrownBy(() -> appendForEver(topic))
            .isInstanceOfSatisfying(
                EmbeddedException.class,
                e -> assertThat(e.reason()).isEqualTo(EmbeddedException.Reason.NO_SPACE));
        assertThat(topic.read(0, 1, 1 << 20)).hasSize(1);
        log.deleteTopic("old");

        Files.delete(ballast);
        end = appendWhenThereIsSpace(topic) + 1;
      }
      try (EmbeddedLog log = EmbeddedLog.open(data)) {
        assertThat(log.topics()).containsExactly("t");
        assertThat(log.topic("t").endOffset()).isEqualTo(end);
      }
    }
  }

  private static void appendForEver(EmbeddedTopic topic) {
    while (true) {
      topic.append(new byte[1_000]);
    }
  }

  private static long appendWhenThereIsSpace(EmbeddedTopic topic) throws InterruptedException {
    return Waits.awaitSlowly(Duration.ofSeconds(90))
        .ignoreExceptionsMatching(
            e ->
                e instanceof EmbeddedException refused
                    && refused.reason() == EmbeddedException.Reason.NO_SPACE)
        .until(() -> topic.append(new byte[1_000]), _ -> true);
  }

  @Test
  void aChecksumErrorOfBtrfsInAnObsoleteJournalBlockDoesNoHarm() throws Exception {
    List<String> values = List.of("the value of the first run", "second");
    try (LoopMount disk = mount("btrfs")) {
      Path data = disk.directory().resolve("data");
      for (String value : values) {
        try (EmbeddedLog log = EmbeddedLog.open(data)) {
          log.topic("t").append(value.getBytes(UTF_8));
        }
      }
      disk.unmount();
      damageBlocks(disk.image(), "FTJ", values.getFirst());
      disk.mount();
      assertThatThrownBy(() -> Files.readAllBytes(data.resolve("tail-1.journal")))
          .hasMessageContaining("Input/output error");

      try (EmbeddedLog log = EmbeddedLog.open(data)) {
        for (int offset = 0; offset < values.size(); offset++) {
          assertThat(log.topic("t").read(offset, 1, 1 << 20).getFirst().value())
              .isEqualTo(UTF_8.encode(values.get(offset)));
        }
      }
    }
  }

  /// A copy of an open log is what a crash leaves.
  @Test
  void norDoesOneInTheAppendJournalIfTheStoreHasItsRecords() throws Exception {
    try (LoopMount disk = mount("btrfs")) {
      Path data = disk.directory().resolve("data");
      Path copy;
      try (EmbeddedLog log =
          EmbeddedLog.open(data, EmbeddedSettings.DEFAULT.withSync(Sync.WRITTEN))) {
        log.topic("t").append(new byte[100]);
        log.topic("t").flush();
        copy = disk.copy(data);
      }
      disk.unmount();
      damageBlocks(disk.image(), "FAPJ", "FAPJ");
      disk.mount();
      assertThatThrownBy(() -> Files.readAllBytes(copy.resolve("appends.journal")))
          .hasMessageContaining("Input/output error");

      try (EmbeddedLog log = EmbeddedLog.open(copy)) {
        assertThat(log.topic("t").endOffset()).isEqualTo(1);
      }
    }
  }

  /// Flips a bit in each block that begins with the magic and holds the value.
  private static void damageBlocks(Path image, String magic, String value) throws IOException {
    byte[] block = new byte[BLOCK_BYTES];
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      for (long position = 0; file.read(block) == BLOCK_BYTES; position += BLOCK_BYTES) {
        String text = new String(block, ISO_8859_1);
        if (text.startsWith(magic) && text.contains(value)) {
          block[text.indexOf(value)] ^= 1;
          file.seek(position);
          file.write(block);
        }
      }
    }
  }
}
