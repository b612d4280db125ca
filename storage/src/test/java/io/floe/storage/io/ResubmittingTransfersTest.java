package io.floe.storage.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.Completions;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.Transfer;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 300, threadMode = Timeout.ThreadMode.SAME_THREAD)
final class ResubmittingTransfersTest {
  private static final int BLOCK = 4096;
  private static final long OPERATION = 77;

  @TempDir private Path directory;

  /// Results of the next attempts; later ones reach the file unchanged.
  private final Queue<Integer> script = new ArrayDeque<>();

  private final List<Transfer> attempts = new ArrayList<>();
  private final Completions ended = new Completions();
  private final byte[] bytes = new byte[3 * BLOCK];
  private final MemorySegment memory = AlignedMemory.allocate(Arena.ofAuto(), bytes.length);
  private FaultyIo io;
  private ResubmittingTransfers transfers;

  @BeforeEach
  void start() {
    new Random(1).nextBytes(bytes);
    io = FaultyIo.around(FileChannelIo.create(4), directory.resolve("attic"), 1);
    io.add(
        transfer -> {
          attempts.add(transfer);
          return script.isEmpty() ? OptionalInt.empty() : OptionalInt.of(script.remove());
        });
    transfers = new ResubmittingTransfers(io, ended);
  }

  @AfterEach
  void stop() {
    io.close();
  }

  @Test
  void completesAWriteThatIsInterruptedAndShort() throws IOException {
    script.addAll(List.of(-Errno.EAGAIN, 1000, -Errno.EINTR, 0, 5000));
    assertThat(write()).isEqualTo(bytes.length);
    assertThat(attempts)
        .extracting(Transfer::position)
        .containsExactly(0L, 0L, 1000L, 1000L, 1000L, 6000L);
    assertThat(directory.resolve("file")).hasBinaryContent(bytes);
  }

  @Test
  void reportsTheFullDiskBehindAShortWrite() throws IOException {
    script.addAll(List.of(BLOCK, -Errno.ENOSPC));
    assertThat(write()).isEqualTo(-Errno.ENOSPC);
    assertThat(attempts).hasSize(2);
  }

  @Test
  void givesUpWhenNoAttemptMakesProgress() throws IOException {
    script.addAll(Collections.nCopies(2 * ResubmittingTransfers.STALLS_MAX, -Errno.EAGAIN));
    assertThat(write()).isEqualTo(-Errno.EAGAIN);
    assertThat(attempts).hasSize(ResubmittingTransfers.STALLS_MAX);
  }

  @Test
  void resubmitsNoWriteOnceWritesAreAbandoned() throws IOException {
    script.add(-Errno.EAGAIN);
    transfers.abandonWrites();
    assertThat(write()).isEqualTo(-Errno.EAGAIN);
  }

  @Test
  void neverResubmitsASync() throws IOException {
    script.add(-Errno.EINTR);
    transfers.sync(open(false), OPERATION);
    assertThat(result()).isEqualTo(-Errno.EINTR);
    assertThat(attempts).hasSize(1);
  }

  @Test
  void readsUpToTheEndOfTheFileAndKeepsDirectReadsAligned() throws IOException {
    byte[] content = Arrays.copyOf(bytes, 2 * BLOCK + 100);
    Files.write(directory.resolve("file"), content);
    script.addAll(List.of(-Errno.EINTR, BLOCK, -Errno.EAGAIN));
    StorageFile file = open(true);
    transfers.read(file, 0, memory, OPERATION);
    assertThat(result()).isEqualTo(content.length);
    assertThat(memory.asSlice(0, content.length).toArray(ValueLayout.JAVA_BYTE)).isEqualTo(content);
    assertThat(attempts.getLast().position())
        .isEqualTo(AlignedMemory.roundDown(content.length, file.alignmentBytes()));
  }

  private StorageFile open(boolean isDirect) throws IOException {
    return io.open(directory.resolve("file"), StorageIo.Mode.CREATE, isDirect);
  }

  private int write() throws IOException {
    transfers.write(open(false), 0, memory.copyFrom(MemorySegment.ofArray(bytes)), OPERATION);
    return result();
  }

  private int result() {
    while (ended.results.isEmpty()) {
      transfers.reap(1_000_000_000);
    }
    assertThat(ended.results).containsOnlyKeys(OPERATION);
    return ended.results.values().iterator().next();
  }
}
