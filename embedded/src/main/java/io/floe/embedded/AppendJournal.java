package io.floe.embedded;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.model.bytes.FormatVersion;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.io.UnreadableBlocks;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A memory-mapped file that holds the newest batches of a log with [Sync#WRITTEN] until the store
/// has written them. A copy into it outlives the process, and needs no system call and no other
/// thread. The file is never synced. It exists only while the log is open, or after a crash.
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

  /// These overwrite in place. Elsewhere a store into the mapping can need new space, and a full
  /// disk would end the process with a bus error.
  private static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs", "tmpfs");

  private final Arena arena;
  private final long salt;
  private final ConcurrentLinkedDeque<ByteBuffer> free = new ConcurrentLinkedDeque<>();

  /// Where a batch belongs.
  record Place(SegmentId segment, int epoch, long baseOffset) {}

  private AppendJournal(Arena arena, ByteBuffer file, long salt) {
    this.arena = arena;
    this.salt = salt;
    file.putInt(VERSION_AT, VERSION.number()).putLong(SALT_AT, salt).putInt(0, MAGIC);
    for (int slab = 1; slab <= SLABS; slab++) {
      free.addLast(file.slice(slab * SLAB_BYTES, SLAB_BYTES));
    }
  }

  /// Creates an empty journal. Null if the file system does not suit or has no room; appends then
  /// wait for the store.
  @SuppressWarnings("MustBeClosedChecker") // The arena lives as long as the journal.
  static @Nullable AppendJournal tryCreate(Path directory) {
    Path path = directory.resolve(NAME);
    Arena arena = Arena.ofShared();
    try {
      if (FILE_SYSTEMS.contains(Files.getFileStore(directory).type())) {
        // Written and not sparse, so that its space is reserved.
        try (OutputStream zeros = Files.newOutputStream(path)) {
          for (int slab = 0; slab <= SLABS; slab++) {
            zeros.write(new byte[SLAB_BYTES]);
          }
        }
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
          var mapped =
              file.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, file.length(), arena);
          return new AppendJournal(arena, mapped.asByteBuffer(), new SecureRandom().nextLong());
        }
      }
    } catch (IOException e) {
      delete(directory);
    }
    arena.close();
    return null;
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
  @Nullable ByteBuffer take() {
    return free.pollFirst();
  }

  /// The slab is the next to be taken, so that a light load touches few pages.
  void giveBack(ByteBuffer slab) {
    free.addFirst(slab.clear());
  }

  /// Adds an entry at the position of a slab that has room for it.
  void put(ByteBuffer slab, SegmentSpec segment, ByteBuffer batch, long baseOffset) {
    int at = slab.position() + ENTRY_HEADER_BYTES;
    long id = segment.id().value();
    slab.put(at, batch, batch.position(), batch.remaining());
    BatchHeader.stamp(slab, at, baseOffset, segment.epoch());
    slab.putLong(id).putLong(check(salt, id, slab, at)).position(at + batch.remaining());
  }

  /// Unmaps the file. Nobody may append any more.
  @Override
  public synchronized void close() {
    if (arena.scope().isAlive()) {
      arena.close();
    }
  }
}
