package io.floe.storage.recovery;

import io.floe.model.SegmentId;
import io.floe.storage.StoreException;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.TailJournalReader;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.write.Disk;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Writes the journal's images into the data files that lack them. It does not sync the files.
///
/// A second replay of the same journal leads to the same files, so a crash in between is harmless.
/// The images are collected up to a limit first, so that each file gets few writes.
///
/// Thread-safety: the thread that opens the store.
final class JournalReplay {
  private static final int SLAB_BYTES = 1 << 20;
  private static final int WINDOW_BYTES = 1 << 20;

  /// What an image takes on the heap.
  private static final int IMAGE_OVERHEAD_BYTES = 96;

  private record Image(long position, MemorySegment bytes) {
    long end() {
      return position + bytes.byteSize();
    }
  }

  private final StoreLayout layout;
  private final Disk disk;
  private final long bytesMax;
  private final SortedMap<Long, List<Image>> images = new TreeMap<>();
  private final List<MemorySegment> slabs = new ArrayList<>();
  private final Queue<MemorySegment> windows = new ConcurrentLinkedQueue<>();
  private long slabBytes;
  private long heapBytes;

  JournalReplay(StoreLayout layout, Disk disk, long bytesMax) {
    this.layout = layout;
    this.disk = disk;
    this.bytesMax = bytesMax;
  }

  /// Replays the given segments, and creates their data files if they are missing.
  void run(TailJournalReader journal, Set<Long> segments) throws StoreException, IOException {
    journal.replay(
        (spec, position, bytes) -> {
          if (segments.contains(spec.id().value())) {
            add(spec.id().value(), position, MemorySegment.ofBuffer(bytes));
          }
        });
    writeCollected();
  }

  private void add(long segment, long position, MemorySegment bytes)
      throws StoreException, IOException {
    for (long done = 0; done < bytes.byteSize(); ) {
      if (slabBytes / SLAB_BYTES == slabs.size()) {
        slabs.add(Arena.ofAuto().allocate(SLAB_BYTES));
      }
      long sizeBytes = Math.min(bytes.byteSize() - done, SLAB_BYTES - slabBytes % SLAB_BYTES);
      MemorySegment copy =
          slabs.get((int) (slabBytes / SLAB_BYTES)).asSlice(slabBytes % SLAB_BYTES, sizeBytes);
      copy.copyFrom(bytes.asSlice(done, sizeBytes));
      images.computeIfAbsent(segment, _ -> new ArrayList<>()).add(new Image(position + done, copy));
      slabBytes += sizeBytes;
      heapBytes += IMAGE_OVERHEAD_BYTES;
      done += sizeBytes;
    }
    if (slabBytes >= bytesMax || heapBytes >= bytesMax / 8) {
      writeCollected();
    }
  }

  private void writeCollected() throws StoreException, IOException {
    var _ =
        EachSegment.run(
            List.copyOf(images.keySet()),
            id -> {
              write(new SegmentId(id), images.getOrDefault(id, List.of()));
              return null;
            });
    images.clear();
    slabBytes = 0;
    heapBytes = 0;
  }

  private void write(SegmentId id, List<Image> ofSegment) throws StoreException {
    MemorySegment free = windows.poll();
    MemorySegment memory =
        free != null ? free : AlignedMemory.allocate(Arena.ofAuto(), WINDOW_BYTES);
    long end = ofSegment.stream().mapToLong(Image::end).max().orElse(0);
    StorageFile file = disk.openBlocks(layout.log(id), StorageIo.Mode.CREATE);
    try {
      Window window = new Window(file, memory, AlignedMemory.roundUp(end, Disk.BLOCK_BYTES));
      for (Image image : ofSegment) {
        window.put(image);
      }
      window.writeChanged();
    } finally {
      disk.io().close(file);
      windows.add(memory);
    }
  }

  /// Blocks of a file in memory. Only those that an image changes are written: the others may have
  /// been sent to a socket (ADR 41), and a full disk may have no space to rewrite them.
  private final class Window {
    private final StorageFile file;
    private final MemorySegment memory;
    private final long limit;
    private long start;
    private long sizeBytes;
    private long readBytes;
    private long changedFrom = Long.MAX_VALUE;
    private long changedTo;

    Window(StorageFile file, MemorySegment memory, long limit) {
      this.file = file;
      this.memory = memory;
      this.limit = limit;
    }

    void put(Image image) throws StoreException {
      for (long position = image.position; position < image.end(); ) {
        if (position < start || position >= start + sizeBytes) {
          load(AlignedMemory.roundDown(position, Disk.BLOCK_BYTES));
        }
        long at = position - start;
        long partBytes = Math.min(image.end() - position, sizeBytes - at);
        MemorySegment part = image.bytes.asSlice(position - image.position, partBytes);
        if (at + partBytes > readBytes || memory.asSlice(at, partBytes).mismatch(part) >= 0) {
          memory.asSlice(at, partBytes).copyFrom(part);
          changedFrom = Math.min(changedFrom, at);
          changedTo = Math.max(changedTo, at + partBytes);
        }
        position += partBytes;
      }
    }

    private void load(long position) throws StoreException {
      writeChanged();
      start = position;
      sizeBytes = Math.min(memory.byteSize(), limit - position);
      MemorySegment blocks = memory.asSlice(0, sizeBytes);
      RetriedReads reads = new RetriedReads(disk, file);
      readBytes = reads.read(position, blocks, (at, target) -> disk.read(file, at, target));
      blocks.asSlice(readBytes).fill((byte) 0);
      if (reads.hasUnreadable()) {
        // A write may make such a block readable again.
        readBytes = 0;
      }
    }

    void writeChanged() throws StoreException {
      if (changedFrom < changedTo) {
        long from = AlignedMemory.roundDown(changedFrom, Disk.BLOCK_BYTES);
        long to = AlignedMemory.roundUp(changedTo, Disk.BLOCK_BYTES);
        disk.write(file, start + from, memory.asSlice(from, to - from));
      }
      changedFrom = Long.MAX_VALUE;
      changedTo = 0;
    }
  }
}
