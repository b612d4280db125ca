package io.floe.storage.format;

import io.floe.storage.StoreException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// One file of the journal as recovery finds it: the header of each block, and its frames on
/// demand. Only a window of the file is in memory.
///
/// A block whose CRC is right was written as it is. A block of zeros was never written. Any other
/// block is *garbage*: torn by a crash, or damaged since.
///
/// Thread-safety: none.
public final class JournalFile {
  public static final int WINDOW_BYTES = 16 << 20;

  private static final int BLOCK_BYTES = TailJournal.BLOCK_BYTES;
  private static final int WINDOW_BLOCKS = WINDOW_BYTES / BLOCK_BYTES;
  private static final ByteBuffer BLANK = ByteBuffer.allocate(BLOCK_BYTES);

  /// Where the bytes come from.
  @FunctionalInterface
  public interface Source {
    /// At most [#WINDOW_BYTES], from index 0 of a buffer that is valid until the next call.
    ByteBuffer read(long position, int sizeBytes) throws StoreException;
  }

  /// The header of a valid block; see [TailJournal].
  record Block(long generation, long group, int index, int count, int flags) {}

  private final Path path;
  private final long incarnation;
  private final Source source;
  private final CRC32C crc = new CRC32C();
  private final @Nullable Block[] blocks;
  private final BitSet garbage = new BitSet();
  private long newestGeneration;
  private ByteBuffer window = BLANK;
  private int windowNumber = -1;
  private ByteBuffer payload = ByteBuffer.allocate(0);

  /// Reads the whole file once.
  ///
  /// @throws StoreException UNSUPPORTED_VERSION if it has an intact block of a later version
  public JournalFile(Path path, long incarnation, long sizeBytes, Source source)
      throws StoreException {
    this.path = path;
    this.incarnation = incarnation;
    this.source = source;
    this.blocks = new Block[Math.toIntExact(sizeBytes / BLOCK_BYTES)];
    Set<Long> generations = new HashSet<>();
    Map<Long, Integer> withFlippedBit = new TreeMap<>();
    for (int number = 0; number < blocks.length; number++) {
      int at = load(number);
      int magic = window.getInt(at);
      if (magic == TailJournal.MAGIC && isIntact(at)) {
        Block block = header(at);
        blocks[number] = block;
        generations.add(block.generation);
        newestGeneration = Math.max(newestGeneration, block.generation);
      } else if (window.slice(at, BLOCK_BYTES).mismatch(BLANK) >= 0) {
        garbage.set(number);
        int version = TailJournal.VERSION.number() + magic - TailJournal.MAGIC;
        if (magic > TailJournal.MAGIC && version <= 9 && isIntact(at)) {
          if (Integer.bitCount(magic ^ TailJournal.MAGIC) != 1) {
            throw unsupported(version);
          }
          withFlippedBit.put(header(at).generation, version);
        }
      }
    }
    // The CRC does not cover the magic. But all blocks of a generation have the same version, so a
    // block that is one bit away from the rest of its generation is damaged.
    withFlippedBit.keySet().removeAll(generations);
    if (!withFlippedBit.isEmpty()) {
      throw unsupported(withFlippedBit.values().iterator().next());
    }
  }

  private StoreException unsupported(int version) {
    return StoreException.unsupported(path, TailJournal.VERSION.unsupported(version));
  }

  /// Returns where the block lies in the window.
  private int load(int number) throws StoreException {
    if (number / WINDOW_BLOCKS != windowNumber) {
      windowNumber = number / WINDOW_BLOCKS;
      int first = windowNumber * WINDOW_BLOCKS;
      window =
          source.read(
              (long) first * BLOCK_BYTES,
              Math.min(WINDOW_BLOCKS, blocks.length - first) * BLOCK_BYTES);
    }
    return number % WINDOW_BLOCKS * BLOCK_BYTES;
  }

  private boolean isIntact(int at) {
    return window.getLong(at + 8) == incarnation
        && window.getInt(at + 4) == TailJournal.blockCrc(window, at, crc);
  }

  private Block header(int at) {
    return new Block(
        window.getLong(at + 16),
        window.getLong(at + 24),
        window.getInt(at + 32),
        window.getInt(at + 36),
        window.getInt(at + 44));
  }

  Path path() {
    return path;
  }

  int blockCount() {
    return blocks.length;
  }

  /// The whole blocks.
  public long sizeBytes() {
    return (long) blocks.length * BLOCK_BYTES;
  }

  /// 0 if no block is valid.
  long newestGeneration() {
    return newestGeneration;
  }

  /// Null unless the block is valid and of the [#newestGeneration()].
  @Nullable Block newest(int number) {
    Block block = blocks[number];
    return block != null && block.generation == newestGeneration ? block : null;
  }

  boolean isGarbage(int number) {
    return garbage.get(number);
  }

  public List<Long> garbagePositions() {
    return garbage.stream().mapToObj(number -> (long) number * BLOCK_BYTES).toList();
  }

  /// The records of a whole frame, valid until the next call.
  ///
  /// @throws StoreException IO if the disk returns other bytes than at first
  ByteBuffer payload(int first, int count) throws StoreException {
    if (payload.capacity() < count * TailJournal.BLOCK_PAYLOAD_BYTES) {
      payload = ByteBuffer.allocate(count * TailJournal.BLOCK_PAYLOAD_BYTES);
    }
    payload.clear();
    for (int number = first; number < first + count; number++) {
      int at = load(number);
      if (!isIntact(at) || !header(at).equals(blocks[number])) {
        throw new StoreException(
            StoreException.Category.IO,
            "block " + number + " of " + path + " changed between two reads; check the disk");
      }
      payload.put(window.slice(at + TailJournal.BLOCK_HEADER_BYTES, window.getInt(at + 40)));
    }
    return payload.flip();
  }
}
