package io.floe.storage.io;

import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.concurrent.locks.LockSupport;

/// Reads a whole file although some of its blocks cannot be read. A bad sector, or a checksum
/// mismatch on btrfs, fails every read that touches it.
///
/// Such blocks read as garbage. Zeros would mean "never written" to the formats above.
///
/// Thread-safety: stateless.
public final class UnreadableBlocks {
  /// How often a failed read is attempted before its bytes count as damaged.
  public static final int READ_TRIES = 4;

  private static final long PAUSE_NANOS = 500_000_000;
  private static final int BLOCK_BYTES = AlignedMemory.ALIGNMENT_BYTES;
  private static final int PIECE_BLOCKS = 64;
  private static final byte GARBAGE = (byte) 0xA5;

  /// More than this, or than half of a file, is a failing device and no local damage.
  private static final int BLOCKS_MAX = 256;

  /// Fills `target` from a position of the file.
  @FunctionalInterface
  public interface Source<E extends Exception> {
    void read(long position, MemorySegment target) throws E;
  }

  private UnreadableBlocks() {}

  /// Waits before another attempt, because the error may pass.
  public static void pause() {
    LockSupport.parkNanos(PAUSE_NANOS);
  }

  /// Fills `target` from the start of the file, and returns the numbers of the unreadable blocks.
  ///
  /// @throws E the first error, if too many blocks are unreadable
  public static <E extends Exception> BitSet readAround(Source<E> source, MemorySegment target)
      throws E {
    try {
      source.read(0, target);
      return new BitSet();
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      BitSet unreadable = new BitSet();
      if (!locate(source, target, unreadable)) {
        throw e;
      }
      for (int i = 1; i < READ_TRIES && !unreadable.isEmpty(); i++) {
        pause();
        for (int block : unreadable.stream().toArray()) {
          unreadable.set(block, !tryRead(source, target, block, 1));
        }
      }
      unreadable.stream().forEach(block -> slice(target, block, 1).fill(GARBAGE));
      return unreadable;
    }
  }

  /// Returns false if too many blocks are unreadable.
  private static boolean locate(Source<?> source, MemorySegment target, BitSet unreadable) {
    int blocks = Math.toIntExact(Math.ceilDiv(target.byteSize(), BLOCK_BYTES));
    for (int first = 0; first < blocks; first += PIECE_BLOCKS) {
      if (tryRead(source, target, first, PIECE_BLOCKS)) {
        continue;
      }
      for (int block = first; block < Math.min(blocks, first + PIECE_BLOCKS); block++) {
        unreadable.set(block, !tryRead(source, target, block, 1));
        if (unreadable.cardinality() > Math.min(BLOCKS_MAX, blocks / 2)) {
          return false;
        }
      }
    }
    return true;
  }

  private static boolean tryRead(Source<?> source, MemorySegment target, int block, int count) {
    try {
      source.read((long) block * BLOCK_BYTES, slice(target, block, count));
      return true;
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      return false;
    }
  }

  private static MemorySegment slice(MemorySegment target, int block, int count) {
    long position = (long) block * BLOCK_BYTES;
    return target.asSlice(
        position, Math.min((long) count * BLOCK_BYTES, target.byteSize() - position));
  }

  /// As above, for a file that is read through the page cache.
  ///
  /// @throws IOException also if the file is missing
  public static Contents readFile(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      byte[] bytes = new byte[Math.toIntExact(channel.size())];
      BitSet unreadable =
          readAround(
              (position, target) -> readFully(channel, position, target.asByteBuffer()),
              MemorySegment.ofArray(bytes));
      return new Contents(ByteBuffer.wrap(bytes), unreadable.cardinality());
    }
  }

  /// The bytes of a file, and how many of its blocks could not be read.
  public record Contents(ByteBuffer bytes, int unreadableBlocks) {}

  private static void readFully(FileChannel channel, long position, ByteBuffer target)
      throws IOException {
    while (target.hasRemaining()) {
      if (channel.read(target, position + target.position()) < 0) {
        throw new EOFException("the file ends at " + (position + target.position()));
      }
    }
  }
}
