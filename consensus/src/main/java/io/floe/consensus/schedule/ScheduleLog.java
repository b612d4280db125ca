package io.floe.consensus.schedule;

import io.floe.model.batch.KeyHash;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.RecordHeader;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.schedule.DueTime;
import io.floe.model.schedule.ScheduleHeaders;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads what the records of a schedule partition mean.
///
/// Thread-safety: none. Errors: [ScheduleHost.Failure].
final class ScheduleLog {
  private static final byte[] PROGRESS =
      ScheduleHeaders.PROGRESS.getBytes(StandardCharsets.US_ASCII);
  private static final int READ_BYTES = 1 << 20;

  /// The offsets in which a new leader looks for the progress first, and at most, in one step.
  private static final int SEARCH_OFFSETS_MIN = 256;

  private static final int SEARCH_OFFSETS_MAX = 1 << 16;

  /// Wanted records that are at most this many offsets apart share a read.
  private static final int NEAR_OFFSETS = 64;

  private final ScheduleHost host;
  private final @Nullable KeyHash keys;
  private final long defaultDelayMillis;

  /// The end of the producers' records that a scan has seen.
  private long producedEnd;

  private @Nullable Progress found;

  ScheduleLog(ScheduleHost host, @Nullable KeyHash keys, long defaultDelayMillis) {
    this.host = host;
    this.keys = keys;
    this.defaultDelayMillis = defaultDelayMillis;
  }

  long producedEnd() {
    return producedEnd;
  }

  Window newWindow(long from) {
    return new Window(from, keys != null);
  }

  /// The last progress that is committed below an offset.
  Progress lastProgress(long cut) {
    found = null;
    long start = host.logStartOffset();
    long size = SEARCH_OFFSETS_MIN;
    for (long end = cut; end > start && found == null; ) {
      long from = Math.max(start, end - size);
      boolean[] hasRecords = {false};
      for (long at = from; at < end; ) {
        at =
            host.read(
                at,
                end,
                READ_BYTES,
                record -> {
                  hasRecords[0] = true;
                  readProgress(record);
                });
      }
      // A restore leaves a gap of billions of offsets.
      size =
          hasRecords[0]
              ? Math.min(size * 4, SEARCH_OFFSETS_MAX)
              : Math.min(size, Long.MAX_VALUE / 4) * 4;
      end = from;
    }
    return (found == null ? new Progress(0, List.of()) : found).from(start);
  }

  private void readProgress(RecordCursor record) {
    if (record.findLastHeader(PROGRESS)) {
      byte[] bytes = new byte[record.foundHeaderSize()];
      record.buffer().get(record.foundHeaderPosition(), bytes);
      try {
        found = Progress.decode(bytes);
      } catch (MalformedBytes e) {
        throw unreadable(record, e);
      }
    }
  }

  private static ScheduleHost.Failure unreadable(RecordCursor record, RuntimeException cause) {
    return new ScheduleHost.Failure(
        "the record at offset " + record.offset() + " cannot be read: " + cause.getMessage(), true);
  }

  /// Continues the scan of a window with one read.
  void scan(Window window, long end, Progress progress) {
    int capacity = host.capacity();
    long next =
        host.read(
            window.next,
            end,
            READ_BYTES,
            record -> {
              if (!record.findLastHeader(PROGRESS)) {
                add(window, record, progress, capacity);
              }
              // The read may fail after this record.
              window.next = record.offset() + 1;
            });
    window.next = next;
  }

  private void add(Window window, RecordCursor record, Progress progress, int capacity) {
    producedEnd = Math.max(producedEnd, record.offset() + 1);
    long dueMillis = dueMillis(record);
    long high = 0;
    long low = 0;
    if (keys != null && record.hasKey()) {
      keys.hash(record.buffer(), record.contentPosition(), record.keySize());
      high = keys.high();
      low = keys.low();
      // Even if this record is finished or beyond the horizon.
      window.remove(high, low);
    }
    if (dueMillis != DueTime.NONE && !progress.isFinished(dueMillis, record.offset())) {
      window.add(dueMillis, record.offset(), record.recordSize(), high, low, capacity);
    }
  }

  /// `DueTime.NONE` for a cancellation.
  private long dueMillis(RecordCursor record) {
    try {
      long asked = DueTime.of(record, record.timestamp());
      return asked != DueTime.NONE || (keys != null && !record.hasValue())
          ? asked
          : record.timestamp() + Math.max(0, defaultDelayMillis);
    } catch (DueTime.Malformed e) {
      throw unreadable(record, e);
    }
  }

  /// The copies of these records, in their order, without those that were deleted.
  List<ScheduleHost.Copy> copies(List<Window.Entry> entries) {
    List<Window.Entry> byOffset =
        entries.stream().sorted(Comparator.comparingLong(Window.Entry::offset)).toList();
    Deque<Window.Entry> wanted = new ArrayDeque<>(byOffset);
    List<ScheduleHost.Copy> copies = new ArrayList<>(entries.size());
    while (!wanted.isEmpty()) {
      long from = wanted.getFirst().offset();
      long last = from;
      long bytes = 0;
      for (Window.Entry entry : wanted) {
        if (entry.offset() - last > NEAR_OFFSETS || bytes >= READ_BYTES) {
          break;
        }
        bytes += (entry.offset() - last) * entry.sizeBytes();
        last = entry.offset();
      }
      long next =
          host.read(
              from,
              byOffset.getLast().offset() + 1,
              Math.clamp(bytes, 1, READ_BYTES),
              record -> {
                dropBelow(wanted, record.offset());
                if (!wanted.isEmpty() && wanted.getFirst().offset() == record.offset()) {
                  copies.add(copy(record, wanted.removeFirst()));
                }
              });
      dropBelow(wanted, next);
    }
    copies.sort(Comparator.comparingLong(ScheduleHost.Copy::dueMillis));
    return copies;
  }

  private static void dropBelow(Deque<Window.Entry> wanted, long offset) {
    while (!wanted.isEmpty() && wanted.getFirst().offset() < offset) {
      wanted.removeFirst();
    }
  }

  private static ScheduleHost.Copy copy(RecordCursor record, Window.Entry entry) {
    List<RecordHeader> headers = new ArrayList<>();
    for (RecordHeader header : record.headers()) {
      if (ScheduleHeaders.isCopied(header.key())) {
        headers.add(new RecordHeader(header.key(), copyOf(header.value())));
      }
    }
    return new ScheduleHost.Copy(
        entry.offset(), entry.dueMillis(), copyOf(record.key()), copyOf(record.value()), headers);
  }

  private static @Nullable ByteBuffer copyOf(@Nullable ByteBuffer bytes) {
    return bytes == null ? null : ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
  }
}
