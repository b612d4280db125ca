package io.floe.storage.format;

import io.floe.storage.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// What two files of a tail journal say, and how sure one can be of it.
///
/// Blocks are judged one by one. A block whose CRC is right was written as it is; a block of zeros
/// or of an older generation was not reached by the current one; anything else is *garbage*: torn
/// by a crash or damaged since. A frame with a missing block never became durable, so nothing of
/// its group was acknowledged. A garbage block in the last frame leaves that open: the tail is
/// *ambiguous*. A garbage block with a whole frame of the same generation behind it was durable
/// once: the journal is *damaged*. Unless only groups are missing that the frame behind them counts
/// as not synced when it was written: those a loss of power may take.
///
/// An intact block of a later format version is not garbage: the whole journal is refused.
///
/// Thread-safety: none.
public final class TailJournalReader {
  private static final ByteBuffer BLANK = ByteBuffer.allocate(TailJournal.BLOCK_BYTES);

  private enum BlockKind {
    CURRENT,
    OLDER,
    GARBAGE
  }

  private record Frame(
      long group,
      boolean isFirst,
      int unsyncedBefore,
      @SuppressWarnings("ArrayRecordComponent") byte[] payload) {}

  /// How a run of frames ends.
  private enum End {
    CLEAN,
    AMBIGUOUS
  }

  private final long incarnation;
  private final StoreLayout layout;
  private final ByteBuffer[] files;
  private final CRC32C crc = new CRC32C();

  private final Map<Long, List<TailRecord>> records = new HashMap<>();
  private final Set<Long> released = new HashSet<>();
  private long generation;
  private long lastGroup;
  private int currentFile;
  private boolean isAmbiguous;
  private boolean isDamaged;
  private boolean hasGap;
  private boolean firstFrameIsWhole;

  private TailJournalReader(StoreLayout layout, long incarnation, ByteBuffer[] files) {
    this.layout = layout;
    this.incarnation = incarnation;
    this.files = files;
  }

  /// Parses the contents of the two journal files of `layout`.
  ///
  /// @throws StoreException UNSUPPORTED_VERSION
  public static TailJournalReader read(StoreLayout layout, long incarnation, ByteBuffer[] files)
      throws StoreException {
    TailJournalReader reader = new TailJournalReader(layout, incarnation, files);
    reader.checkVersions(0);
    reader.checkVersions(1);
    reader.parse();
    return reader;
  }

  /// The records of a segment whose images it may need, oldest first: the last one, and those
  /// before it back to one of kind END. A segment that is synced later also has its last synced
  /// record.
  public List<TailRecord> records(long segment) {
    return records.getOrDefault(segment, List.of());
  }

  public Set<Long> segments() {
    return records.keySet();
  }

  /// Whether the journal says that it speaks no longer of a segment.
  public boolean isReleased(long segment) {
    return released.contains(segment);
  }

  /// The largest generation that was seen.
  public long generation() {
    return generation;
  }

  /// The last group whose frame is whole.
  public long lastGroup() {
    return lastGroup;
  }

  /// The file that the next generation must not overwrite.
  public int currentFile() {
    return currentFile;
  }

  /// Whether a last group may have been acknowledged whose records cannot be read.
  public boolean isAmbiguous() {
    return isAmbiguous;
  }

  /// Whether records of groups that were durable cannot be read.
  public boolean isDamaged() {
    return isDamaged;
  }

  /// Whether a frame is missing before a whole one. If that is no damage, the frame named only
  /// segments that are synced later.
  public boolean hasGap() {
    return hasGap;
  }

  /// Positions of garbage blocks in one of the files.
  public List<Long> garbage(int file) {
    List<Long> positions = new ArrayList<>();
    ByteBuffer bytes = files[file];
    for (int at = 0;
        at + TailJournal.BLOCK_BYTES <= bytes.capacity();
        at += TailJournal.BLOCK_BYTES) {
      if (!isValid(bytes, at) && !isBlank(bytes, at)) {
        positions.add((long) at);
      }
    }
    return positions;
  }

  private boolean startsWithGarbage(ByteBuffer file) {
    return file.capacity() >= TailJournal.BLOCK_BYTES && !isValid(file, 0) && !isBlank(file, 0);
  }

  private void checkVersions(int number) throws StoreException {
    ByteBuffer file = files[number];
    for (int at = 0;
        at + TailJournal.BLOCK_BYTES <= file.capacity();
        at += TailJournal.BLOCK_BYTES) {
      int laterBy = file.getInt(at) - TailJournal.MAGIC;
      int version = TailJournal.VERSION.number() + laterBy;
      if (laterBy > 0 && version <= 9 && isIntact(file, at) && !hasFlippedVersionBit(file, at)) {
        throw StoreException.unsupported(
            layout.journal(number), TailJournal.VERSION.unsupported(version));
      }
    }
  }

  /// The CRC does not cover the magic. But all blocks of a generation have the same version, so a
  /// block that is one bit away from the rest of its generation is damaged.
  private boolean hasFlippedVersionBit(ByteBuffer file, int at) {
    if (Integer.bitCount(file.getInt(at) ^ TailJournal.MAGIC) != 1) {
      return false;
    }
    long itsGeneration = file.getLong(at + 16);
    for (int other = 0;
        other + TailJournal.BLOCK_BYTES <= file.capacity();
        other += TailJournal.BLOCK_BYTES) {
      if (kind(file, itsGeneration, other) == BlockKind.CURRENT) {
        return true;
      }
    }
    return false;
  }

  private void parse() throws StoreException {
    long[] newest = {newestGeneration(files[0]), newestGeneration(files[1])};
    int current = newest[1] > newest[0] ? 1 : 0;
    generation = newest[current];
    currentFile = current;
    if (generation == 0) {
      // No frame at all: a new store, or one whose only group was torn.
      isAmbiguous = !garbage(0).isEmpty() || !garbage(1).isEmpty();
      isDamaged = files[0].capacity() == 0 || files[1].capacity() == 0;
      return;
    }
    Map<Integer, Frame> frames = new TreeMap<>();
    End end = frames(files[current], generation, frames);
    boolean hasFrames = !frames.isEmpty();
    if (!firstFrameIsWhole) {
      int other = 1 - current;
      Map<Integer, Frame> before = new TreeMap<>();
      boolean damagedHere = isDamaged;
      isDamaged = false;
      boolean hasBefore = newest[other] > 0;
      End endBefore = hasBefore ? frames(files[other], newest[other], before) : End.CLEAN;
      currentFile = other;
      // What broke the first frame: a crash while it was written, unless more frames follow.
      boolean isLost = hasFrames || damagedHere;
      boolean isFirstEver = generation == 1;
      isDamaged = isDamaged || isLost || (!hasBefore && !isFirstEver);
      isAmbiguous = end == End.AMBIGUOUS || endBefore == End.AMBIGUOUS;
      take(other, before);
      take(current, frames);
      return;
    }
    // Garbage at the start of the other file: the first frame of a next generation, torn.
    isAmbiguous = end == End.AMBIGUOUS || startsWithGarbage(files[1 - current]);
    take(current, frames);
  }

  private long newestGeneration(ByteBuffer file) {
    long newest = 0;
    for (int at = 0;
        at + TailJournal.BLOCK_BYTES <= file.capacity();
        at += TailJournal.BLOCK_BYTES) {
      if (isValid(file, at)) {
        newest = Math.max(newest, file.getLong(at + 16));
      }
    }
    return newest;
  }

  /// Collects the whole frames of a generation by their block number.
  private End frames(ByteBuffer file, long generation, Map<Integer, Frame> into) {
    int blocks = file.capacity() / TailJournal.BLOCK_BYTES;
    int block = 0;
    boolean isBroken = false;
    boolean brokenByGarbage = false;
    firstFrameIsWhole = false;
    long last = -1;
    long firstMissing = Long.MAX_VALUE;
    long lastSynced = -1;
    while (block < blocks) {
      int count = wholeFrame(file, generation, block, blocks);
      if (count > 0) {
        Frame frame = frame(file, block, count);
        if (isBroken) {
          firstMissing = Math.min(firstMissing, last + 1);
          brokenByGarbage = false;
          hasGap = true;
        }
        last = frame.group;
        lastSynced = Math.max(lastSynced, frame.group - frame.unsyncedBefore - 1);
        if (block == 0 && frame.isFirst) {
          firstFrameIsWhole = true;
        }
        into.put(block, frame);
        block += count;
        isBroken = false;
        continue;
      }
      if (!isBroken) {
        isBroken = true;
        brokenByGarbage = isTornByGarbage(file, generation, block, blocks);
      }
      block++;
    }
    // A frame behind a gap: what was synced before it was written was durable.
    isDamaged |= firstMissing <= lastSynced;
    return brokenByGarbage ? End.AMBIGUOUS : End.CLEAN;
  }

  /// Whether the frame that begins at a block, if one does, may have been whole: no block of it is
  /// missing, but one is garbage.
  private boolean isTornByGarbage(ByteBuffer file, long generation, int block, int blocks) {
    int at = block * TailJournal.BLOCK_BYTES;
    BlockKind first = kind(file, generation, at);
    if (first == BlockKind.OLDER) {
      return false;
    }
    // Garbage at the start says nothing of the length; the blocks behind it do if they are there.
    int count = 1;
    for (int next = block; next < blocks; next++) {
      int nextAt = next * TailJournal.BLOCK_BYTES;
      if (kind(file, generation, nextAt) == BlockKind.CURRENT) {
        // A block of a later frame says nothing about this one.
        count = file.getInt(nextAt + 32) == next - block ? file.getInt(nextAt + 36) : 1;
        break;
      }
      if (kind(file, generation, nextAt) == BlockKind.OLDER) {
        break;
      }
    }
    boolean hasGarbage = false;
    for (int i = 0; i < count && block + i < blocks; i++) {
      BlockKind kind = kind(file, generation, (block + i) * TailJournal.BLOCK_BYTES);
      if (kind == BlockKind.OLDER) {
        return false;
      }
      hasGarbage |= kind == BlockKind.GARBAGE;
    }
    return hasGarbage;
  }

  private int wholeFrame(ByteBuffer file, long generation, int block, int blocks) {
    int at = block * TailJournal.BLOCK_BYTES;
    if (kind(file, generation, at) != BlockKind.CURRENT || file.getInt(at + 32) != 0) {
      return 0;
    }
    int count = file.getInt(at + 36);
    if (count < 1 || count > blocks - block) {
      return 0;
    }
    long group = file.getLong(at + 24);
    for (int i = 1; i < count; i++) {
      int next = at + i * TailJournal.BLOCK_BYTES;
      if (kind(file, generation, next) != BlockKind.CURRENT
          || file.getLong(next + 24) != group
          || file.getInt(next + 32) != i) {
        return 0;
      }
    }
    return count;
  }

  private static Frame frame(ByteBuffer file, int block, int count) {
    int at = block * TailJournal.BLOCK_BYTES;
    int sizeBytes = 0;
    for (int i = 0; i < count; i++) {
      sizeBytes += file.getInt(at + i * TailJournal.BLOCK_BYTES + 40);
    }
    byte[] payload = new byte[sizeBytes];
    int done = 0;
    for (int i = 0; i < count; i++) {
      int next = at + i * TailJournal.BLOCK_BYTES;
      int length = file.getInt(next + 40);
      file.get(next + TailJournal.BLOCK_HEADER_BYTES, payload, done, length);
      done += length;
    }
    int flags = file.getInt(at + 44);
    return new Frame(
        file.getLong(at + 24),
        (flags & TailJournal.FLAG_FIRST) != 0,
        flags >>> TailJournal.UNSYNCED_SHIFT,
        payload);
  }

  private BlockKind kind(ByteBuffer file, long generation, int at) {
    if (isValid(file, at)) {
      return file.getLong(at + 16) == generation ? BlockKind.CURRENT : BlockKind.OLDER;
    }
    return isBlank(file, at) ? BlockKind.OLDER : BlockKind.GARBAGE;
  }

  private boolean isValid(ByteBuffer file, int at) {
    return file.getInt(at) == TailJournal.MAGIC && isIntact(file, at);
  }

  private boolean isIntact(ByteBuffer file, int at) {
    return file.getLong(at + 8) == incarnation
        && file.getInt(at + 4) == TailJournal.blockCrc(file, at, crc);
  }

  private static boolean isBlank(ByteBuffer file, int at) {
    // In one intrinsic call: this looks at all of both files when a JVM is cold.
    return file.slice(at, TailJournal.BLOCK_BYTES).mismatch(BLANK.duplicate()) < 0;
  }

  private void take(int file, Map<Integer, Frame> frames) throws StoreException {
    for (Frame frame : frames.values()) {
      take(file, frame);
    }
  }

  /// Keeps what [#records] returns.
  private static void add(List<TailRecord> known, TailRecord record) {
    if (record.spec().isSyncedLater()) {
      known.add(record);
      if (known.size() > 3) {
        known.remove(known.get(1).end() > record.fromEnd() ? 1 : 0);
      }
      return;
    }
    if (!known.isEmpty() && !known.getLast().isAppended()) {
      // That record's group is complete, so the file has everything before its image.
      known.subList(0, known.size() - 1).clear();
    }
    known.add(record);
  }

  private void take(int file, Frame frame) throws StoreException {
    lastGroup = Math.max(lastGroup, frame.group);
    ByteBuffer payload = ByteBuffer.wrap(frame.payload);
    while (payload.hasRemaining()) {
      byte kind = payload.get(payload.position());
      if (kind == TailRecord.KIND_RELEASED) {
        long segment = payload.getLong(payload.position() + 8);
        payload.position(payload.position() + TailRecord.RELEASED_BYTES);
        released.add(segment);
        records.remove(segment);
      } else if (kind == TailRecord.KIND_END || kind == TailRecord.KIND_APPENDED) {
        TailRecord record = TailRecord.get(payload, frame.group);
        List<TailRecord> known =
            records.computeIfAbsent(record.spec().id().value(), id -> new ArrayList<>(4));
        add(known, record);
      } else {
        throw StoreException.unsupported(
            layout.journal(file), TailJournal.VERSION.undefined("record kind " + kind));
      }
    }
  }
}
