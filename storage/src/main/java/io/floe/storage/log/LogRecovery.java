package io.floe.storage.log;

import io.floe.storage.StoreException;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.UnreadableBlocks;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Walks the files of a log from the oldest on and finds its end.
///
/// Where no valid frame with the next sequence follows, three things may have happened:
///
/// 1. **the log ends here**: nothing behind;
/// 2. **a group was torn** by a crash before its sync: frames of the *same* group may follow, but
///    none of a later one; nothing of it was ever acknowledged, the log ends here;
/// 3. **durable bytes were damaged**: a later group exists. It was written only after everything
///    before it had been synced. Cutting the log here would lose acknowledged entries, so this is
///    refused, with the place.
///
/// A later group is: a valid frame at a later block whose group began above the missing sequence,
/// or a next file whose header says that the log had come further. Frames that an earlier run left
/// behind a tear have an older run and prove nothing.
///
/// Damage to the last group looks like a tear, so a cut is logged. A block that the disk cannot
/// read counts as garbage, unless it may belong to the last group: a crash does not cause that.
///
/// Thread-safety: one thread.
final class LogRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);
  private static final int UNKNOWN = -1;

  private final LogFiles files;
  private final BlockingTransfers transfers;
  private final StorageIo io;
  private final Arena arena = Arena.ofShared();
  private final MemorySegment memory;
  private final ByteBuffer buffer;

  private long logId;
  private int run;
  private long nextSequence;
  private int oldestNeeded;

  /// The unreadable blocks of the loaded file.
  private BitSet unreadable = new BitSet();

  /// What the walk found.
  ///
  /// @param run the highest run, to be followed by the next
  /// @param endPosition block in the newest file where the next group may start
  record End(long logId, int run, long nextSequence, int endPosition) {}

  LogRecovery(StorageIo io, LogFiles files, BlockingTransfers transfers) throws StoreException {
    this.io = io;
    this.files = files;
    this.transfers = transfers;
    this.memory = AlignedMemory.allocate(arena, largestFileBytes());
    this.buffer = memory.asByteBuffer();
  }

  private long largestFileBytes() throws StoreException {
    long largest = FrameFormat.BLOCK_BYTES;
    for (int number : files.numbers()) {
      long size = files.sizeBytes(number);
      if (size < FrameFormat.BLOCK_BYTES || size > LogSettings.FILE_BYTES_MAX) {
        throw damaged(number, 0, "has " + size + " bytes, which no file of a log has");
      }
      largest = Math.max(largest, AlignedMemory.roundUp(size, FrameFormat.BLOCK_BYTES));
    }
    return largest;
  }

  End recover(EntryVisitor visitor) throws StoreException {
    try (arena) {
      // The last run may have died between write and sync: what is read below must be durable
      // before anyone builds on it. Older files were synced before their successor was made.
      StorageFile newest = files.open(files.newest(), StorageIo.Mode.WRITE);
      transfers.sync(newest);
      io.close(newest);
      int end = 0;
      boolean isFirst = true;
      for (int number : files.numbers()) {
        int length = load(number);
        checkHeader(number, length, isFirst, end);
        end = walk(number, length, visitor);
        isFirst = false;
      }
      if (files.oldest() > oldestNeeded) {
        throw new StoreException(
            StoreException.Category.DAMAGED,
            "log file "
                + files.path(oldestNeeded)
                + " is missing: the log still needs it, its oldest file is "
                + files.path(files.oldest()));
      }
      return new End(logId, run, nextSequence, end);
    }
  }

  /// Direct reads bypass the page cache, so they see what the disk has, not what was meant.
  private int load(int number) throws StoreException {
    StorageFile file = files.open(number, StorageIo.Mode.READ);
    try {
      int length = (int) files.sizeBytes(number);
      int whole = (int) AlignedMemory.roundDown(length, FrameFormat.BLOCK_BYTES);
      if (whole != length) {
        throw damaged(number, length, "ends within a block");
      }
      unreadable =
          UnreadableBlocks.readAround(
              (position, target) -> read(file, position, target), memory.asSlice(0, length));
      if (!unreadable.isEmpty()) {
        LOG.atWarn()
            .addKeyValue("path", file.path())
            .addKeyValue("blocks", unreadable)
            .log("cannot read blocks of the journal; treating them as damaged");
      }
      return length;
    } finally {
      io.close(file);
    }
  }

  private void read(StorageFile file, long position, MemorySegment target) throws StoreException {
    int read = transfers.read(file, position, target);
    if (read != target.byteSize()) {
      throw new StoreException(
          StoreException.Category.DAMAGED,
          "log file " + file.path() + " ends early, at byte " + (position + read));
    }
  }

  private void checkHeader(int number, int length, boolean isFirst, int previousEnd)
      throws StoreException {
    FrameFormat.HeaderState state = FrameFormat.check(buffer);
    switch (state) {
      case VALID -> {}
      case NOT_A_LOG, DAMAGED -> throw damaged(number, 0, "has a header that is not valid");
      case UNSUPPORTED_VERSION ->
          throw StoreException.unsupported(
              files.path(number), FrameFormat.VERSION.unsupported(FrameFormat.version(buffer)));
    }
    FrameFormat.FileHeader header = FrameFormat.fileHeader(buffer);
    if (header.file() != number) {
      throw damaged(number, 0, "has a header of file " + header.file());
    }
    if (length != header.fileBytes()) {
      throw damaged(number, length, "should have " + header.fileBytes() + " bytes");
    }
    if (isFirst) {
      logId = header.logId();
      nextSequence = header.firstSequence();
    } else if (header.logId() != logId) {
      throw new StoreException(
          StoreException.Category.WRONG_IDENTITY,
          files.path(number) + " belongs to another log than the file before it");
    } else if (header.firstSequence() != nextSequence) {
      throw damaged(
          number - 1,
          previousEnd,
          "ends at sequence "
              + nextSequence
              + ", but the next file says that the log had reached "
              + header.firstSequence());
    }
    if (header.run() < run) {
      throw damaged(number, 0, "is of run " + header.run() + ", after run " + run);
    }
    run = header.run();
    oldestNeeded = header.oldestFile();
  }

  /// @return the block after the last valid frame
  private int walk(int number, int length, EntryVisitor visitor) throws StoreException {
    int at = FrameFormat.BLOCK_BYTES;
    int end = at;
    while (true) {
      int frame = nextFrame(number, at, length);
      if (frame == UNKNOWN) {
        refuseLaterGroup(number, end, length);
        if (number == files.newest()) {
          checkLastGroup(number, at, end, length);
        }
        return end;
      }
      int entryBytes = buffer.getInt(frame + FrameFormat.LENGTH);
      run = buffer.getInt(frame + FrameFormat.RUN);
      int flags = buffer.getInt(frame + FrameFormat.FLAGS);
      switch (flags) {
        case 0 ->
            visit(
                visitor,
                new EntryPosition(nextSequence, number, frame, entryBytes),
                buffer.slice(frame + FrameFormat.HEADER_BYTES, entryBytes));
        case FrameFormat.FLAG_MARK ->
            oldestNeeded = buffer.getInt(frame + FrameFormat.HEADER_BYTES);
        default ->
            throw StoreException.unsupported(
                files.path(number), FrameFormat.VERSION.undefined("frame flags " + flags));
      }
      nextSequence++;
      at = frame + FrameFormat.frameBytes(entryBytes);
      end = FrameFormat.blocks(at);
    }
  }

  /// Adds the file's name to the visitor's error.
  private void visit(EntryVisitor visitor, EntryPosition position, ByteBuffer entry)
      throws StoreException {
    try {
      visitor.onEntry(position, entry);
    } catch (StoreException e) {
      throw new StoreException(
          e.category(), files.path(position.file()) + ": " + e.getMessage(), e);
    }
  }

  private int nextFrame(int number, int at, int length) {
    if (isNext(number, at, length, false)) {
      return at;
    }
    int block = FrameFormat.blocks(at);
    return isNext(number, block, length, true) ? block : UNKNOWN;
  }

  private boolean isNext(int number, int at, int length, boolean isGroupStart) {
    if (!FrameFormat.isFrame(buffer, at, length, logId, number)
        || buffer.getLong(at + FrameFormat.SEQUENCE) != nextSequence) {
      return false;
    }
    int frameRun = buffer.getInt(at + FrameFormat.RUN);
    if (frameRun == run) {
      return true;
    }
    // A new run starts with its mark, at a block.
    return isGroupStart
        && frameRun > run
        && (buffer.getInt(at + FrameFormat.FLAGS) & FrameFormat.FLAG_MARK) != 0;
  }

  private void refuseLaterGroup(int number, int end, int length) throws StoreException {
    for (int at = end; at < length; at += FrameFormat.BLOCK_BYTES) {
      if (FrameFormat.isFrame(buffer, at, length, logId, number)
          && buffer.getInt(at + FrameFormat.RUN) >= run) {
        long groupFirst =
            buffer.getLong(at + FrameFormat.SEQUENCE)
                - buffer.getInt(at + FrameFormat.INDEX_IN_GROUP);
        if (groupFirst > nextSequence) {
          throw damaged(
              number,
              end,
              "lacks sequence " + nextSequence + ", but byte " + at + " has a later group");
        }
      }
    }
  }

  /// Looks at what follows the last valid frame of the log.
  ///
  /// @param at where the next frame of the same group would be
  /// @param end where the next group would be
  private void checkLastGroup(int number, int at, int end, int length) throws StoreException {
    int cut = hasNextHeader(number, at, length) ? at : end;
    boolean isCut = hasNextHeader(number, cut, length);
    long entryBytes = isCut ? Math.clamp(buffer.getInt(cut + FrameFormat.LENGTH), 0, length) : 0;
    long frameEnd = cut + FrameFormat.HEADER_BYTES + entryBytes;
    int block = unreadable.nextSetBit(end / FrameFormat.BLOCK_BYTES);
    if (block >= 0 && (long) block * FrameFormat.BLOCK_BYTES < frameEnd) {
      throw damaged(
          number,
          block * FrameFormat.BLOCK_BYTES,
          "has an unreadable block that may hold sequence " + nextSequence);
    }
    if (isCut) {
      LOG.atWarn()
          .addKeyValue("path", files.path(number))
          .addKeyValue("position", cut)
          .addKeyValue("sequence", nextSequence)
          .log("dropping the journal's last write, which is torn by a crash or damaged");
    }
  }

  /// Whether the header at a position looks like that of the next frame. One of its identifying
  /// fields may be the damaged one.
  private boolean hasNextHeader(int number, int at, int length) {
    if (length - at < FrameFormat.HEADER_BYTES) {
      return false;
    }
    long sequence = buffer.getLong(at + FrameFormat.SEQUENCE);
    boolean isOfFile = buffer.getInt(at + FrameFormat.FILE) == number;
    return sequence == nextSequence || (isOfFile && buffer.getInt(at + FrameFormat.RUN) == run);
  }

  private StoreException damaged(int number, int position, String problem) {
    Path path = files.path(number);
    return new StoreException(
        StoreException.Category.DAMAGED,
        "log file " + path + " " + problem + " (damage at or after byte " + position + ")");
  }
}
