package io.floe.storage.io.uring;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;

/// Asks the kernel whether direct transfers to a file really are: ext4 accepts `O_DIRECT` also
/// where it goes through the page cache all the same (journalled data, inline data, verity, some
/// encryption).
///
/// Source: statx(2), `STATX_DIOALIGN`, Linux 6.1 and newer.
///
/// Thread-safety: any thread.
final class DirectProbe {
  private DirectProbe() {}

  /// False also when the kernel cannot say.
  static boolean isDirect(Path file) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment answer = arena.allocate(Abi.STATX_BYTES, Long.BYTES);
      return LibC.statx(file, Abi.STATX_DIOALIGN, answer)
          && (answer.get(JAVA_INT, Abi.STX_MASK) & Abi.STATX_DIOALIGN) != 0
          && answer.get(JAVA_INT, Abi.STX_DIO_OFFSET_ALIGN) > 0;
    } catch (LinkageError e) {
      // The JVM denies native access. File channels must work without it.
      return false;
    }
  }
}
