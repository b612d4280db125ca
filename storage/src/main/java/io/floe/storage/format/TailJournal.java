package io.floe.storage.format;

import io.floe.model.bytes.FormatVersion;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The writing side of the journal: two pre-written files, used in turn.
///
/// Each commit group writes one *frame* of whole blocks. No block is written twice within a
/// *generation*, which is one use of a file. The first frame of a generation has the end of every
/// unsealed segment. The caller switches to the other file only when no data file depends on it.
///
/// ```
///   0       4        8             16           24      32      36      40       44       48
///   +-------+--------+-------------+------------+-------+-------+-------+--------+--------+--------
///   | magic | crc32c | incarnation | generation | group | index | count | payload| flags  | payload
///   | FTJ1  |        |             |            |       | in frame      | bytes  |        | to 4096
///   +-------+--------+-------------+------------+-------+-------+-------+--------+--------+--------
/// ```
///
/// All numbers are big-endian; the CRC covers the block from `incarnation` to its end. A frame's
/// payload is that of its blocks, one after the other: [TailRecord]s back to back, terminated by a
/// zero kind or the end. `flags`: 1 = first frame of its generation; 2 = the frame ends before the
/// last block of the file, so that a file that ends with it was truncated; from bit 8 on, how many
/// groups before this one were written and not synced when this one was: after the machine went
/// down their frames may be missing though this one is there.
///
/// The last character of the magic is the format version. Later versions keep the block size, the
/// first 24 bytes and the range of the CRC, and begin a new generation.
///
/// Thread-safety: the store's thread, except where said.
public final class TailJournal {
  public static final int BLOCK_BYTES = 4096;
  public static final int BLOCK_HEADER_BYTES = 48;
  public static final int BLOCK_PAYLOAD_BYTES = BLOCK_BYTES - BLOCK_HEADER_BYTES;
  public static final int MAGIC = 0x46544A31;
  static final FormatVersion VERSION = new FormatVersion("tail journal", 1);
  static final int FLAG_FIRST = 1;
  static final int FLAG_NOT_AT_END = 2;

  /// A group takes longer than a microsecond, and a second is as long as none is synced.
  static final int UNSYNCED_SHIFT = 8;

  private final long incarnation;
  private final StorageFile[] files;
  private final CRC32C crc = new CRC32C();

  /// Read by the thread that grows the files.
  private volatile long capacityBytes;

  private boolean isOnOtherDevice;
  private int active;
  private long generation;
  private long group;
  private long position;
  private boolean isFirst;
  private int unsyncedGroups;

  private MemorySegment frame = MemorySegment.NULL;
  private ByteBuffer frameBytes = ByteBuffer.allocate(0);
  private ByteBuffer payload = ByteBuffer.allocateDirect(64 << 10);

  /// @param active the file that may be written next; the other one holds what counts now
  public TailJournal(
      long incarnation,
      StorageFile[] files,
      int active,
      long generation,
      long group,
      long capacityBytes) {
    this.incarnation = incarnation;
    this.files = files;
    this.active = active;
    this.generation = generation;
    this.group = group;
    this.capacityBytes = capacityBytes;
    this.isFirst = true;
  }

  /// Bytes of each file that were written before. Any thread.
  public long capacityBytes() {
    return capacityBytes;
  }

  public void capacityBytes(long bytes) {
    capacityBytes = bytes;
  }

  /// Whether the files are on another device than the segments, so that the two do not share
  /// bandwidth. It is set before the store starts. Any thread.
  public boolean isOnOtherDevice() {
    return isOnOtherDevice;
  }

  public void isOnOtherDevice(boolean isOther) {
    isOnOtherDevice = isOther;
  }

  public StorageFile[] files() {
    return files;
  }

  public StorageFile activeFile() {
    return files[active];
  }

  /// Where the frame that was made last goes.
  public long framePosition() {
    return position;
  }

  /// The buffer to put a frame's records into, with room for `sizeBytes` more.
  public ByteBuffer begin(long sizeBytes) {
    payload.clear();
    return room(sizeBytes);
  }

  public ByteBuffer room(long sizeBytes) {
    if (payload.remaining() < sizeBytes) {
      long needed = payload.position() + sizeBytes;
      ByteBuffer larger =
          ByteBuffer.allocateDirect(Math.toIntExact(Math.max(needed, 2L * payload.capacity())));
      payload = larger.put(payload.flip());
    }
    return payload;
  }

  /// How many bytes of records the next frame can have in the active file.
  public long roomBytes() {
    return Math.max(0, (capacityBytes - position) / BLOCK_BYTES - 1) * BLOCK_PAYLOAD_BYTES;
  }

  public long generation() {
    return generation;
  }

  /// Whether the next frame opens a generation and must carry every unsealed segment.
  public boolean isFirst() {
    return isFirst;
  }

  public void switchFiles() {
    active = 1 - active;
    generation++;
    position = 0;
    isFirst = true;
  }

  /// Makes the frame of what was put since [#begin]; valid until the next call.
  public MemorySegment seal() {
    payload.flip();
    int count = Math.toIntExact(blocks(payload.remaining()));
    long frameSize = (long) count * BLOCK_BYTES;
    if (position + frameSize >= capacityBytes) {
      throw new IllegalStateException(
          "tail journal of " + capacityBytes + " bytes cannot take a frame of " + frameSize);
    }
    if (frame.byteSize() < frameSize) {
      frame = AlignedMemory.allocate(Arena.ofAuto(), Long.highestOneBit(frameSize) * 2);
      frameBytes = frame.asByteBuffer();
    }
    group++;
    for (int i = 0; i < count; i++) {
      putBlock(i, count);
    }
    return frame.asSlice(0, frameSize);
  }

  private void putBlock(int index, int count) {
    int at = index * BLOCK_BYTES;
    int length = Math.min(BLOCK_PAYLOAD_BYTES, payload.remaining());
    frameBytes.putInt(at, MAGIC);
    frameBytes.putLong(at + 8, incarnation);
    frameBytes.putLong(at + 16, generation);
    frameBytes.putLong(at + 24, group);
    frameBytes.putInt(at + 32, index);
    frameBytes.putInt(at + 36, count);
    frameBytes.putInt(at + 40, length);
    frameBytes.putInt(
        at + 44, (isFirst ? FLAG_FIRST : 0) | FLAG_NOT_AT_END | unsyncedGroups << UNSYNCED_SHIFT);
    frameBytes.put(at + BLOCK_HEADER_BYTES, payload, payload.position(), length);
    payload.position(payload.position() + length);
    frame.asSlice(at + BLOCK_HEADER_BYTES + length, BLOCK_PAYLOAD_BYTES - length).fill((byte) 0);
    frameBytes.putInt(at + 4, blockCrc(frameBytes, at, crc));
  }

  /// Says that the frame is written.
  public void written(long frameSize) {
    position += frameSize;
    isFirst = false;
    unsyncedGroups++;
  }

  /// Says that every frame that is written is synced.
  public void synced() {
    unsyncedGroups = 0;
  }

  static long blocks(long recordBytes) {
    return Math.max(1, (recordBytes + BLOCK_PAYLOAD_BYTES - 1) / BLOCK_PAYLOAD_BYTES);
  }

  public static int blockCrc(ByteBuffer bytes, int at, CRC32C crc) {
    crc.reset();
    crc.update(bytes.slice(at + 8, BLOCK_BYTES - 8));
    return (int) crc.getValue();
  }
}
