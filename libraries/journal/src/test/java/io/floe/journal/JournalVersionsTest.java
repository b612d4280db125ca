package io.floe.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.storage.StoreException;
import io.floe.storage.StoreException.Category;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.storage.log.LogSettings;
import io.floe.testsupport.disk.DirectoryContents;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Journal and snapshot files of a later format version are refused and left as they are.
class JournalVersionsTest {
  /// The header and the opening mark take a block each.
  private static final int FRAME = 2 * 4096;

  @TempDir private Path directory;

  static Stream<Arguments> changes() {
    return Stream.of(
        change(
            "journal file has format version 2, this release supports 1",
            Category.UNSUPPORTED_VERSION,
            file -> signHeader(file.putInt(8, 2))),
        change("has a header that is not valid", Category.DAMAGED, file -> file.putInt(8, 2)),
        change(
            "frame flags 4, which format version 1 does not define",
            Category.UNSUPPORTED_VERSION,
            file -> signFrame(file.putInt(FRAME + 28, 4))),
        change(
            "journal entry has kind 3, which format version 1 does not define",
            Category.UNSUPPORTED_VERSION,
            file -> signFrame(file.put(FRAME + 32, (byte) 3))));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("changes")
  void refusesAJournalFile(String problem, Category category, Consumer<ByteBuffer> change)
      throws Exception {
    try (JournalStore store = open()) {
      store.write(List.of(new JournalStore.Write("p", new long[] {1}, List.of(new byte[9])))).get();
    }
    Path file = directory.resolve("0000000001.log");
    byte[] bytes = Files.readAllBytes(file);
    change.accept(ByteBuffer.wrap(bytes));
    Files.write(file, bytes);
    Map<String, String> before = DirectoryContents.of(directory);

    assertThatThrownBy(() -> open().close())
        .hasMessageContainingAll(file.toString(), problem)
        .hasFieldOrPropertyWithValue("category", category);
    assertThat(DirectoryContents.of(directory)).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource({
    "2, UNSUPPORTED_VERSION, 'format version 2, this release supports 1'",
    "0, DAMAGED, is damaged",
    "65537, DAMAGED, is damaged"
  })
  void refusesASnapshotFile(int version, Category category, String problem) {
    byte[] bytes = SnapshotFormat.encode("p", 1, 2, new byte[0], new byte[9]);
    ByteBuffer.wrap(bytes).putInt(8, version);

    assertThatThrownBy(() -> SnapshotFormat.decode(Path.of("p~1~2.snapshot"), bytes, "p", 1, 2))
        .hasMessageContainingAll("p~1~2.snapshot", problem)
        .hasFieldOrPropertyWithValue("category", category);
  }

  private static Arguments change(String problem, Category category, Consumer<ByteBuffer> change) {
    return Arguments.of(problem, category, change);
  }

  private static void signHeader(ByteBuffer file) {
    file.putInt(12, crc(file.slice(0, 12), file.slice(16, 32)));
  }

  private static void signFrame(ByteBuffer file) {
    ByteBuffer logId = file.slice(16, 8);
    file.putInt(FRAME, crc(logId, file.slice(FRAME + 4, 28 + file.getInt(FRAME + 4))));
  }

  private static int crc(ByteBuffer first, ByteBuffer second) {
    CRC32C crc = new CRC32C();
    crc.update(first);
    crc.update(second);
    return (int) crc.getValue();
  }

  private JournalStore open() throws StoreException {
    LogSettings log = new LogSettings(64 << 10, 32 << 10, 16 << 10, 2);
    return JournalStore.open(
        new JournalSettings(directory, log, 1000, 200), FileChannelIo.create(8));
  }
}
