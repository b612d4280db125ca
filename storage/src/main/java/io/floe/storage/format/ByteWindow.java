package io.floe.storage.format;

import io.floe.storage.StoreException;
import io.floe.storage.io.AlignedMemory;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.List;

/// A part of a file in memory, moved forward by whoever reads it in order.
///
/// Thread-safety: none.
public final class ByteWindow {
  private static final int BLOCK_BYTES = AlignedMemory.ALIGNMENT_BYTES;

  /// Where the bytes come from.
  @FunctionalInterface
  public interface Source {
    /// Reads from a block boundary until the target is full or the file ends; returns how many.
    long read(long position, MemorySegment target) throws IOException, StoreException;

    /// Reads through the page cache.
    static Source of(FileChannel channel) {
      return (position, target) -> {
        ByteBuffer bytes = target.asByteBuffer();
        while (bytes.hasRemaining()) {
          if (channel.read(bytes, position + bytes.position()) < 0) {
            break;
          }
        }
        return bytes.position();
      };
    }
  }

  /// Bytes that are known better than the file knows them: an image from the tail journal.
  public record Overlay(long position, @SuppressWarnings("ArrayRecordComponent") byte[] bytes) {}

  private final Source source;
  private final List<Overlay> overlays;
  private boolean isOverlaid;
  private MemorySegment memory;
  private ByteBuffer bytes;
  private long start;
  private int length;

  public ByteWindow(Source source, int sizeBytes, List<Overlay> overlays) {
    this(source, AlignedMemory.allocate(Arena.ofAuto(), sizeBytes), overlays);
  }

  /// @param memory whole, aligned blocks; the window uses them until it is dropped
  public ByteWindow(Source source, MemorySegment memory, List<Overlay> overlays) {
    this.source = source;
    this.overlays = overlays;
    this.memory = memory;
    this.bytes = memory.asByteBuffer();
  }

  /// Makes [position, position + sizeBytes) available in [#bytes()], at [#at(long)]. False when the
  /// file ends before.
  public boolean has(long position, int sizeBytes) throws IOException, StoreException {
    if (position >= start && position + sizeBytes <= start + length) {
      return true;
    }
    long from = AlignedMemory.roundDown(position, BLOCK_BYTES);
    long needed = AlignedMemory.roundUp(position + sizeBytes - from, BLOCK_BYTES);
    if (needed > memory.byteSize()) {
      memory = AlignedMemory.allocate(Arena.ofAuto(), Math.max(needed, 2 * memory.byteSize()));
      bytes = memory.asByteBuffer();
    }
    start = from;
    length = (int) source.read(from, memory);
    for (Overlay overlay : overlays) {
      lay(overlay);
    }
    return position + sizeBytes <= start + length;
  }

  private void lay(Overlay overlay) {
    long from = Math.max(overlay.position, start);
    long to = Math.min(overlay.position + overlay.bytes.length, start + memory.byteSize());
    if (from >= to || from > start + length) {
      return;
    }
    int at = at(from);
    ByteBuffer part =
        ByteBuffer.wrap(overlay.bytes, (int) (from - overlay.position), (int) (to - from));
    if (to > start + length || !bytes.slice(at, part.remaining()).equals(part)) {
      bytes.put(at, part, part.position(), part.remaining());
      length = Math.max(length, at(to));
      isOverlaid = true;
    }
  }

  /// Whether an overlay differed from the file.
  public boolean isOverlaid() {
    return isOverlaid;
  }

  public ByteBuffer bytes() {
    return bytes;
  }

  public int at(long position) {
    return (int) (position - start);
  }
}
