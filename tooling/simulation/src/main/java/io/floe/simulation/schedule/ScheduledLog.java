package io.floe.simulation.schedule;

import io.floe.consensus.schedule.ScheduleHost;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The simulated schedule partition, and the judge of what is delivered from it.
final class ScheduledLog {
  static final long DEFAULT_DELAY_MILLIS = 3;

  /// A transaction is decided at its coordinator before its marker is written.
  static final class Transaction {
    boolean isOpen = true;
    boolean isCommitted;
    boolean isMarked;

    static Transaction none() {
      Transaction plain = new Transaction();
      plain.end(true);
      plain.isMarked = true;
      return plain;
    }

    void end(boolean commits) {
      isCommitted = isOpen ? commits : isCommitted;
      isOpen = false;
    }
  }

  /// One offset. Its due time is -1 for a cancellation and for progress.
  record Entry(ByteBuffer batch, @Nullable String key, long dueMillis, Transaction transaction) {}

  final List<Entry> entries = new ArrayList<>();
  final Set<Long> delivered = new HashSet<>();
  long start;

  void append(
      long timestamp,
      @Nullable String key,
      boolean hasValue,
      List<RecordHeader> headers,
      long dueMillis,
      Transaction transaction) {
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE, 1_024)
            .begin(entries.size())
            .logAppendTime(timestamp)
            .append(
                timestamp,
                key == null ? null : StandardCharsets.UTF_8.encode(key),
                hasValue ? StandardCharsets.UTF_8.encode("v" + entries.size()) : null,
                headers)
            .build();
    entries.add(new Entry(batch, key, dueMillis, transaction));
  }

  long stableOffset() {
    int offset = (int) start;
    while (offset < entries.size() && entries.get(offset).transaction.isMarked) {
      offset++;
    }
    return offset;
  }

  /// The offsets that a committed record with their key follows.
  Set<Long> replaced() {
    Set<String> keys = new HashSet<>();
    Set<Long> replaced = new HashSet<>();
    for (int offset = entries.size() - 1; offset >= 0; offset--) {
      Entry entry = entries.get(offset);
      if (entry.transaction.isCommitted && entry.key != null && !keys.add(entry.key)) {
        replaced.add((long) offset);
      }
    }
    return replaced;
  }

  /// The pending offsets below `end` that are due by a time.
  List<Long> pending(long end, long byMillis) {
    Set<Long> replaced = replaced();
    return LongStream.range(0, end)
        .boxed()
        .filter(
            offset -> {
              Entry entry = entries.get(offset.intValue());
              return entry.dueMillis >= 0
                  && entry.dueMillis <= byMillis
                  && entry.transaction.isCommitted
                  && !replaced.contains(offset)
                  && !delivered.contains(offset);
            })
        .toList();
  }

  /// Judges a committed copy by what was true when its leader read the clock.
  void deliver(ScheduleHost.Copy copy, long clockMillis, Set<Long> replaced) {
    Entry entry = entries.get((int) copy.offset());
    require(delivered.add(copy.offset()), "D1: delivered twice", copy.offset());
    require(
        entry.transaction.isCommitted && entry.dueMillis >= 0,
        "D1: not a committed record",
        copy.offset());
    require(
        entry.dueMillis <= clockMillis && entry.dueMillis == copy.dueMillis(),
        "D2: early",
        copy.offset());
    require(!replaced.contains(copy.offset()), "D3: replaced or cancelled", copy.offset());
    require(
        copy.value() == null
            || copy.value().equals(StandardCharsets.UTF_8.encode("v" + copy.offset())),
        "the copy has another value",
        copy.offset());
    require(
        copy.headers().stream().map(RecordHeader::key).toList().equals(List.of("own")),
        "the copy has other headers",
        copy.offset());
  }

  static void require(boolean holds, String violation, Object where) {
    if (!holds) {
      throw new AssertionError(violation + " at " + where);
    }
  }
}
