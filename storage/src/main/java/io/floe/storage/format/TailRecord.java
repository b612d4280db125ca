package io.floe.storage.format;

import io.floe.storage.SegmentSpec;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// What the journal says of one segment after one group: where it ends, and an *image* of its last
/// bytes up to that end.
///
/// ```
///   0      1       2             4             8      49      73     97
///   +------+-------+-------------+-------------+------+-------+------+---------
///   | kind | flags | image bytes | image bytes | spec | from  | end  | image…
///   |      |       | kinds 1, 3  | kind 4      |      |       |      |
///   +------+-------+-------------+-------------+------+-------+------+---------
/// ```
///
/// `from` and `end` are each an offset, a position and a digest. A record of kind 2 has only 16
/// bytes, with a segment's id in the last 8. It *releases* the segment, which is sealed or deleted.
///
/// @param group the commit group that wrote it
public record TailRecord(
    Kind kind, SegmentSpec spec, long group, SegmentEnd from, SegmentEnd end, int imageBytes) {
  public static final int HEADER_BYTES = 97;
  public static final int RELEASED_BYTES = 16;

  /// The largest image of a record of kind [Kind#APPENDED].
  public static final int APPENDED_BYTES_MAX = Short.MAX_VALUE;

  static final byte KIND_RELEASED = 2;

  /// What the data file has, and what `from` means.
  public enum Kind {
    /// The file has everything before the image, synced. Without an image, its last block is not
    /// being written either. `from` equals `end`.
    SYNCED(1, 1),
    /// The file is synced up to `from`, and written up to the image, which is the last block.
    /// Releases up to 0.2.0 wrote the file together with this record, so it may be torn there.
    WRITTEN(1, 0),
    /// The image is the bytes from `from` on, and continues the previous record.
    APPENDED(3, 0),
    /// The file is synced up to `from`, and may lack everything after it. Only in
    /// [io.floe.storage.JournalFormat#WRITE_AHEAD].
    JOURNALED(4, 0);

    private final byte number;
    private final byte flags;

    Kind(int number, int flags) {
      this.number = (byte) number;
      this.flags = (byte) flags;
    }
  }

  /// Where the image begins in the data file.
  public long imagePosition() {
    return end.position() - imageBytes;
  }

  /// Writes a record up to its image, which the caller adds.
  public static void putHeader(
      ByteBuffer target,
      Kind kind,
      SegmentSpec spec,
      SegmentEnd from,
      SegmentEnd end,
      int imageBytes) {
    target.put(kind.number).put(kind.flags);
    if (kind == Kind.JOURNALED) {
      target.putShort((short) 0).putInt(imageBytes);
    } else if (imageBytes <= APPENDED_BYTES_MAX) {
      target.putShort((short) imageBytes).putInt(0);
    } else {
      throw new IllegalArgumentException(
          kind + " cannot have an image of " + imageBytes + " bytes");
    }
    SegmentDescriptor.putSpec(target, spec);
    put(target, from);
    put(target, end);
  }

  private static void put(ByteBuffer target, SegmentEnd end) {
    target.putLong(end.offset()).putLong(end.position()).putLong(end.digest());
  }

  public static void putReleased(ByteBuffer target, long segment) {
    target.put(KIND_RELEASED).put((byte) 0).putShort((short) 0).putInt(0).putLong(segment);
  }

  /// Reads a record up to its image. Returns null if its kind is unknown.
  static @Nullable TailRecord getHeader(ByteBuffer source, long group) {
    byte number = source.get();
    boolean isFlagged = (source.get() & 1) != 0;
    Kind kind =
        switch (number) {
          case 1 -> isFlagged ? Kind.SYNCED : Kind.WRITTEN;
          case 3 -> Kind.APPENDED;
          case 4 -> Kind.JOURNALED;
          default -> null;
        };
    if (kind == null) {
      return null;
    }
    int imageBytes = source.getShort() + source.getInt();
    SegmentSpec spec = SegmentDescriptor.spec(source);
    return new TailRecord(kind, spec, group, getEnd(source), getEnd(source), imageBytes);
  }

  private static SegmentEnd getEnd(ByteBuffer source) {
    return new SegmentEnd(source.getLong(), source.getLong(), source.getLong());
  }
}
