package io.floe.actors.keys;

import io.floe.api.log.KeyReadException;
import io.floe.api.log.LogScan;
import io.floe.api.log.PartitionLog;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.SharedReaders;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.MessageFormats;
import io.floe.model.keys.KeyDigest;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.transaction.Isolation;
import io.floe.storage.keys.IndexEntry;
import io.floe.storage.keys.IndexScope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One attempt at a read by key: it searches the index, and copies each hit from the log.
///
/// Thread-safety: none.
final class KeyRead {
  private static final int READ_BYTES_MAX = 16 << 20;

  /// A page ends after the record that reaches this size.
  private static final int PAGE_BYTES = 512 << 10;

  /// Only a compressed record can be larger. It would not fit into a message.
  private static final int RECORD_BYTES_MAX = TopicConfigs.BATCH_BYTES_MAX;

  private static final int REPEATS_MAX = 8;

  private final PartitionLog log;
  private final PartitionIndex index;
  private final KeyQuery query;
  private final KeyDigest key;
  private final KeyDigest.Hasher hasher = new KeyDigest.Hasher();
  private final BatchBuilder builder = new BatchBuilder(Compression.NONE, 0);
  private ByteWriter page = new ByteWriter();
  private long pageBytes;
  private long readBytes;

  /// The hits that have not been looked for in the log.
  private final ArrayDeque<IndexEntry> hits = new ArrayDeque<>();

  KeyRead(PartitionLog log, PartitionIndex index, KeyQuery query) {
    this.log = log;
    this.index = index;
    this.query = query;
    key = query.key();
  }

  /// Answers with at least the records below `end`.
  KeyPage answer(long end) throws IOException {
    IndexView view = index.require(log, end);
    return query.isHistory() && !view.local().scope().keepsLatestOnly()
        ? history(view, end)
        : latest(end);
  }

  private KeyPage history(IndexView view, long end) throws IOException {
    long from = Math.max(query.fromOffset(), log.logStartOffset());
    List<IndexEntry> found =
        view.history(key, from, query.fromVersion(), query.limit() + 1).stream()
            .filter(entry -> entry.offset() < end)
            .toList();
    hits.addAll(found.subList(0, Math.min(found.size(), query.limit())));
    copyHits();
    IndexEntry next =
        !hits.isEmpty() ? hits.getFirst() : found.size() > query.limit() ? found.getLast() : null;
    return page(next == null ? Math.max(end, query.fromOffset()) : next.offset(), next != null);
  }

  private KeyPage latest(long end) throws IOException {
    long target = end;
    for (int i = 0; i < REPEATS_MAX; i++) {
      IndexView view = index.require(log, target);
      IndexScope scope = view.local().scope();
      long position = view.position();
      IndexEntry hit = view.latest(List.of(key)).get(key);
      if (hit != null && hit.offset() >= position) {
        // The rest of its batch may have a later record of the key.
        target = hit.offset() + 1;
        continue;
      }
      // Compaction may remove such a tombstone at any time, so it never shows.
      boolean isDeleted =
          hit != null && hit.isTombstone() && scope.keepsLatestOnly() && !scope.isVersioned();
      if (hit != null
          && !isDeleted
          && hit.offset() >= Math.max(query.fromOffset(), log.logStartOffset())
          && hit.version() >= query.fromVersion()) {
        hits.add(hit);
        copyHits();
      }
      // Compaction removes a record for a later one in a sealed segment. Unless the index had them
      // all, the key may be live.
      PartitionRecord record = index.record();
      target = record == null ? Long.MAX_VALUE : record.last().baseOffset();
      if (target <= position || !scope.keepsLatestOnly()) {
        return page(Math.max(beforeGaps(record, position), query.fromOffset()), false);
      }
      page = new ByteWriter();
      pageBytes = 0;
    }
    throw new IOException("the key changes faster than it can be read");
  }

  /// A reader that wants all records up to the end must not wait for one in a gap.
  private static long beforeGaps(@Nullable PartitionRecord record, long end) {
    long offset = end;
    for (ForcedGap gap : record == null ? List.<ForcedGap>of() : record.gaps().reversed()) {
      if (gap.fromOffset() < offset && offset <= gap.toOffset()) {
        offset = gap.fromOffset();
      }
    }
    return offset;
  }

  private KeyPage page(long nextOffset, boolean hasMore) {
    return new KeyPage(nextOffset, hasMore, ByteBuffer.wrap(page.toBytes()));
  }

  /// A hit without a record counts as absent: retention or compaction has removed it.
  private void copyHits() throws IOException {
    while (!hits.isEmpty() && pageBytes < PAGE_BYTES && readBytes < READ_BYTES_MAX) {
      long offset = hits.getFirst().offset();
      long next =
          LogScan.read(
              log,
              offset,
              offset + 1,
              1,
              Isolation.READ_UNCOMMITTED,
              (bytes, at, _) -> {
                readBytes += BatchHeader.sizeBytes(bytes, at);
                SharedReaders.read(
                    bytes, at, records -> copyHits(records, BatchHeader.epoch(bytes, at)));
              });
      if (next <= offset) {
        throw new IOException("offset " + offset + " is not readable yet");
      }
      dropHitsBelow(pageBytes < PAGE_BYTES ? next : offset + 1);
    }
  }

  private boolean copyHits(RecordCursor record, int epoch) {
    while (!hits.isEmpty() && pageBytes < PAGE_BYTES && record.next()) {
      dropHitsBelow(record.offset());
      if (!hits.isEmpty() && hits.getFirst().offset() == record.offset()) {
        hits.removeFirst();
        if (record.hasKey() && hasher.hashKey(record).digest().equals(key)) {
          copy(record, epoch);
        }
      }
    }
    return true;
  }

  private void dropHitsBelow(long offset) {
    while (!hits.isEmpty() && hits.getFirst().offset() < offset) {
      hits.removeFirst();
    }
  }

  private void copy(RecordCursor record, int epoch) {
    if (record.recordSize() > RECORD_BYTES_MAX) {
      throw new KeyReadException(
          KeyReadException.Kind.INVALID,
          "the record at offset %d has %d bytes, and a read by key returns at most %d; consume it instead"
              .formatted(record.offset(), record.recordSize(), RECORD_BYTES_MAX));
    }
    builder.begin(record.offset()).epoch(epoch);
    if (record.isLogAppendTime()) {
      builder.logAppendTime(record.timestamp());
    }
    ByteBuffer batch = builder.copy(record).build();
    pageBytes += batch.remaining();
    page.raw(MessageFormats.bytesOf(batch));
  }
}
