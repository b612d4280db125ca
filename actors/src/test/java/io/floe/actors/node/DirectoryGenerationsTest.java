package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.jobs.Jobs;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import io.floe.storage.StoreDirectories;
import io.floe.storage.StoreException;
import io.floe.storage.format.StoreMeta;
import io.floe.testsupport.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node with a second disk, of which only the files that identify the directories exist.
class DirectoryGenerationsTest {
  private static final String CLUSTER = "c";
  private static final StoreIncarnation FIRST = new StoreIncarnation(1);
  private static final StoreIncarnation SECOND = new StoreIncarnation(2);

  @TempDir Path dir;

  @BeforeEach
  void createDirectories() throws Exception {
    Files.createFile(Files.createDirectories(dir.resolve("data/metadata")).resolve("journal"));
    writeMeta("disk/store", new StoreMeta(SECOND, true, FIRST, List.of()));
    recordSecondDisk(true);
  }

  private void recordSecondDisk(boolean isRecorded) throws Exception {
    var second = new StoreMeta.Directory(SECOND, dir.resolve("disk/store"));
    writeMeta(
        "data/store", new StoreMeta(FIRST, true, FIRST, isRecorded ? List.of(second) : List.of()));
  }

  private void writeMeta(String store, StoreMeta meta) throws Exception {
    Files.write(Files.createDirectories(dir.resolve(store)).resolve("store.meta"), meta.encode());
  }

  private DirectoryGenerations generations() {
    return new DirectoryGenerations(dir.resolve("data"), new StoreDirectories(List.of(), 1));
  }

  private void run() throws Exception {
    DirectoryGenerations generations = generations();
    generations.requireCurrent(CLUSTER);
    generations.advance(CLUSTER);
  }

  private Path file(String directory) {
    return dir.resolve(directory).resolve(Generation.FILE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"data/store", "data/metadata", "disk/store"})
  void namesTheDirectoryThatMissedARun(String directory) throws Exception {
    run();
    byte[] older = Files.readAllBytes(file(directory));
    run();
    assertThat(generations().load(CLUSTER)).isNull();

    Files.write(file(directory), older);
    assertThat(generations().load(CLUSTER)).startsWith(dir.resolve(directory) + " is older than");
    assertThat(generations().load("recovered")).isNull();

    Files.delete(file(directory));
    assertThat(generations().load(CLUSTER))
        .as("a copy from before the first generation")
        .startsWith(dir.resolve(directory) + " is older than");
  }

  @ParameterizedTest
  @ValueSource(strings = {"data/store", "data/metadata", "disk/store"})
  void acceptsADirectoryThatCouldNotBeWritten(String directory) throws Exception {
    run();
    byte[] last = Files.readAllBytes(file(directory));
    DirectoryGenerations generations = generations();
    generations.requireCurrent(CLUSTER);
    Files.delete(file(directory));
    Files.createDirectory(file(directory));
    generations.advance(CLUSTER);
    generations.advance(CLUSTER);

    Files.delete(file(directory));
    Files.write(file(directory), last);
    assertThat(generations().load(CLUSTER)).isNull();
  }

  @Test
  void acceptsADamagedFileAndReplacesIt() throws Exception {
    run();
    run();
    Files.writeString(file("disk/store"), "damaged");
    run();

    assertThat(generations().load(CLUSTER)).isNull();
    assertThat(Generation.decode(Files.readAllBytes(file("disk/store")), "").of(2)).isEqualTo(3);
  }

  @Test
  void acceptsADiskThatWasAddedByAnEarlierRelease() throws Exception {
    recordSecondDisk(false);
    run();
    assertThat(file("disk/store")).doesNotExist();
    assertThat(generations().areApart()).isFalse();

    recordSecondDisk(true);
    assertThat(generations().load(CLUSTER)).isNull();
  }

  @Test
  void acceptsALogThatIsPutBackAfterAStartWithout() throws Exception {
    run();
    Files.move(dir.resolve("data/metadata"), dir.resolve("aside"));
    Files.createDirectory(dir.resolve("data/metadata"));
    run();

    DurableFiles.copyContents(dir.resolve("aside"), dir.resolve("data/metadata"));
    assertThat(generations().load(CLUSTER)).isNull();
  }

  @Test
  void aSnapshotOfARunningNodesDiskIsOutdatedWithoutAStop() throws Exception {
    Duration interval = Duration.ofMillis(10);
    try (var _ =
        new GenerationWriter(new Jobs(Thread::new), generations(), () -> CLUSTER, interval)) {
      long copied = number("disk/store");
      Waits.await().until(() -> number("data/store") > copied);
    }
  }

  /// What a directory knows of the second disk.
  private long number(String directory) throws Exception {
    return Generation.decode(Files.readAllBytes(file(directory)), "").of(SECOND.value());
  }

  @Test
  void keepsItsFormats() throws Exception {
    Generation generation = new Generation("c", new TreeMap<>(Map.of(-2L, 3L, 1L, 4L)));
    LastStart.write(dir, new ProcessIncarnation(7));

    assertThat(HexFormat.of().formatHex(generation.encode()))
        .isEqualTo(
            "464c4f450001000975a686aa00000025"
                + "00000002fffffffffffffffe00000000000000030000000000000001000000000000000463");
    assertThat(Generation.decode(generation.encode(), "")).isEqualTo(generation);
    assertThat(HexFormat.of().formatHex(Files.readAllBytes(dir.resolve(LastStart.FILE))))
        .isEqualTo("464c4f450001000ae748a391000000080000000000000007");
    assertThat(LastStart.read(dir)).isEqualTo(new ProcessIncarnation(7));
  }

  @Test
  void refusesTheFilesOfALaterRelease() throws Exception {
    Files.write(file("disk/store"), HexFormat.of().parseHex("464c4f4500020009b781389000000000"));
    Files.write(
        dir.resolve(LastStart.FILE), HexFormat.of().parseHex("464c4f450002000affb2886400000000"));

    assertThatThrownBy(this::run)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("version 2");
    assertThatThrownBy(() -> LastStart.read(dir)).hasMessageContaining("version 2");
  }
}
