package io.floe.embedded;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.model.bytes.FormatVersion;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.io.UnreadableBlocks;
import io.floe.storage.io.Volumes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file that holds the newest batches of a log with [Sync#WRITTEN] until the store has written
/// them. A copy into it ([JournalFile]) outlives the process and needs no other thread. The file is
/// never synced. It exists only while the log is open, or after a crash.
///
/// The file is a header and then slabs, each of [#SLAB_BYTES]. A slab belongs to one segment at a
/// time, and is filled with entries from its start.
///
/// ```
///   header   0       4         8       16        entry   0         8       16
///            +-------+---------+-------+                 +---------+-------+----------
///            | FAPJ  | version | salt  |                 | segment | check | batch…
///            +-------+---------+-------+                 +---------+-------+----------
/// ```
///
/// Numbers are big-endian. The batch has its offset and epoch. `check` is the chain digest of the
/// batch alone, begun from the segment's id and the salt, so neither a torn entry nor the bytes of
/// an old record can pass for an entry. Entries that are left from a slab's earlier use stay true.
///
/// Thread-safety: any thread, but one at a time for a slab. Source: ADR 38.
final class AppendJournal implements AutoCloseable {
  static final String NAME = "appends.journal";
  static final int SLAB_BYTES = 64 << 10;
  static final int ENTRY_HEADER_BYTES = 16;

  private static final Logger LOG = LoggerFactory.getLogger(AppendJournal.class);
  private static final FormatVersion VERSION = new FormatVersion("embedded append journal", 1);
  private static final int MAGIC = 0x4641504A;
  private static final int VERSION_AT = 4;
  private static final int SALT_AT = 8;
  private static final int SLABS = 255;

  private final JournalFile file;
  private final long salt;
  private final ConcurrentLinkedDeque<Slab> free = new ConcurrentLinkedDeque<>();

  /// Where a batch belongs.
  record Place(SegmentId segment, int epoch, long baseOffset) {}

  /// A part of the file, and how much of it is in use.
  static final class Slab {
    private final int position;
    private int usedBytes;

    private Slab(int position) {
      this.position = position;
    }

    int freeBytes() {
      return SLAB_BYTES - usedBytes;
    }
  }

  private AppendJournal(JournalFile file, long salt) {
    this.file = file;
    this.salt = salt;
    for (int slab = 1; slab <= SLABS; slab++) {
      free.addLast(new Slab(slab * SLAB_BYTES));
    }
  }

  /// Creates an empty journal. Null if the disk has no room; appends then wait for the store.
  static @Nullable AppendJournal tryCreate(Path directory) {
    return tryCreate(directory, Volumes.overwritesInPlace(directory));
  }

  /// @param isMapped see [JournalFile]
  static @Nullable AppendJournal tryCreate(Path directory, boolean isMapped) {
    Path path = directory.resolve(NAME);
    long salt = new SecureRandom().nextLong();
    ByteBuffer header = ByteBuffer.allocate(SLAB_BYTES);
    header.putInt(0, MAGIC).putInt(VERSION_AT, VERSION.number()).putLong(SALT_AT, salt);
    try {
      // Written and not sparse, so that its space is reserved.
      try (OutputStream out = Files.newOutputStream(path)) {
        out.write(header.array());
        byte[] zeros = new byte[SLAB_BYTES];
        for (int slab = 1; slab <= SLABS; slab++) {
          out.write(zeros);
        }
      }
      return new AppendJournal(
          isMapped ? JournalFile.mapped(path) : JournalFile.written(path, SLAB_BYTES), salt);
    } catch (IOException e) {
      delete(directory);
      return null;
    }
  }

  /// The intact batches of the journal that a crash left, if it did.
  ///
  /// @throws StoreException UNSUPPORTED_VERSION, or IO
  static Map<Place, ByteBuffer> read(Path directory) throws StoreException {
    Path path = directory.resolve(NAME);
    ByteBuffer file;
    try {
      UnreadableBlocks.Contents contents = UnreadableBlocks.readFile(path);
      if (contents.unreadableBlocks() > 0) {
        LOG.atWarn()
            .addKeyValue("path", path)
            .addKeyValue("blocks", contents.unreadableBlocks())
            .log("cannot read blocks of the append journal; the last appends may be lost");
      }
      file = contents.bytes();
    } catch (NoSuchFileException e) {
      return Map.of();
    } catch (IOException e) {
      throw new StoreException(StoreException.Category.IO, "cannot read " + path + ": " + e, e);
    }
    if (file.limit() < SLAB_BYTES || file.getInt(0) != MAGIC) {
      // Its creation did not finish, or the machine went down before the kernel wrote it.
      return Map.of();
    }
    if (file.getInt(VERSION_AT) != VERSION.number()) {
      throw StoreException.unsupported(path, VERSION.unsupported(file.getInt(VERSION_AT)));
    }
    Map<Place, ByteBuffer> batches = new HashMap<>();
    for (int at = SLAB_BYTES; at < file.limit(); at += SLAB_BYTES) {
      readSlab(
          file.slice(at, Math.min(SLAB_BYTES, file.limit() - at)), file.getLong(SALT_AT), batches);
    }
    return batches;
  }

  private static void readSlab(ByteBuffer slab, long salt, Map<Place, ByteBuffer> batches) {
    for (int at = ENTRY_HEADER_BYTES; slab.limit() - at >= BatchHeader.SIZE_BYTES; ) {
      long segment = slab.getLong(at - ENTRY_HEADER_BYTES);
      int sizeBytes = BatchHeader.sizeBytes(slab, at);
      if (sizeBytes < BatchHeader.SIZE_BYTES
          || sizeBytes > slab.limit() - at
          || BatchHeader.magic(slab, at) != BatchHeader.MAGIC_V2
          || slab.getLong(at - Long.BYTES) != check(salt, segment, slab, at)
          || BatchHeader.crc(slab, at) != BatchHeader.computeCrc(slab, at, sizeBytes)) {
        return;
      }
      batches.put(
          new Place(
              new SegmentId(segment),
              BatchHeader.epoch(slab, at),
              BatchHeader.baseOffset(slab, at)),
          slab.slice(at, sizeBytes));
      at += sizeBytes + ENTRY_HEADER_BYTES;
    }
  }

  private static long check(long salt, long segment, ByteBuffer batch, int at) {
    return ChainDigest.next(
        ChainDigest.start(segment) ^ salt,
        BatchHeader.baseOffset(batch, at),
        BatchHeader.epoch(batch, at),
        BatchHeader.sizeBytes(batch, at),
        BatchHeader.crc(batch, at));
  }

  /// Deletes the journal of a directory. One that stays does no harm: the segments of its entries
  /// have them all, and take no more.
  static void delete(Path directory) {
    var _ = directory.resolve(NAME).toFile().delete();
  }

  /// An empty slab, or null if all are in use.
  @Nullable Slab take() {
    return free.pollFirst();
  }

  /// The slab is the next to be taken, so that a light load touches few pages.
  void giveBack(Slab slab) {
    slab.usedBytes = 0;
    free.addFirst(slab);
  }

  /// Adds an entry to a slab that has room for it. Returns false if the file did not take it.
  boolean tryPut(Slab slab, SegmentSpec segment, ByteBuffer batch, long baseOffset) {
    int position = slab.position + slab.usedBytes;
    int sizeBytes = ENTRY_HEADER_BYTES + batch.remaining();
    long id = segment.id().value();
    int entry = file.begin(position);
    try {
      ByteBuffer bytes = file.bytes();
      int at = entry + ENTRY_HEADER_BYTES;
      bytes.put(at, batch, batch.position(), batch.remaining());
      BatchHeader.stamp(bytes, at, baseOffset, segment.epoch());
      bytes.putLong(entry, id).putLong(entry + Long.BYTES, check(salt, id, bytes, at));
      if (!file.tryStore(position, sizeBytes)) {
        return false;
      }
      slab.usedBytes += sizeBytes;
      return true;
    } finally {
      file.end();
    }
  }

  /// Closes the file. Nobody may append any more.
  @Override
  public void close() {
    file.close();
  }
}
