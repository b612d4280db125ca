package io.floe.simulation.mirror;

import io.floe.mirror.core.FetchedBatches;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchKind;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.MarkerBatch;
import io.floe.model.batch.RecordCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A source partition with transactions, compaction, retention and elections. It behaves either as
/// Kafka, which may lose its tail, or as Floe, whose compaction merges batches and epochs.
///
/// Each record's value is a number that no other record has.
final class SourceLog {
  private static final int PRODUCERS = 2;
  private static final long RECREATED_OFFSETS_MAX = 1_000;

  final boolean mergesEpochs;
  UUID id = new UUID(7, 0);
  int leaderEpoch;
  long logStart;

  /// Whether it has done anything for which a mirror may stop.
  boolean isFaulty;

  /// The next fetches that find nothing, as if reads from remote storage were cancelled.
  private int slowFetches;

  private final World world;
  private final List<Batch> batches = new ArrayList<>();
  private final TreeMap<Integer, Long> epochStarts = new TreeMap<>(Map.of(0, 0L));
  private final Map<Integer, Long> epochEndsEver = new TreeMap<>();
  private long end;
  private long cleanOffset;
  private long lag;
  private long corruptOffset = -1;
  private long nextValue;

  /// @param values by offset
  private record Batch(
      long base,
      long next,
      int epoch,
      long producer,
      BatchKind kind,
      SortedMap<Long, Long> values) {}

  /// What a `read_committed` consumer could read at one moment.
  ///
  /// @param committed values by offset
  record View(
      UUID id,
      long logStart,
      SortedMap<Long, Long> committed,
      Set<Long> everyValue,
      boolean isFaulty) {}

  record EpochEnd(int epoch, long offset) {}

  /// Of the current lineage, including what compaction has removed.
  private final TreeMap<Long, Long> written = new TreeMap<>();

  SourceLog(World world) {
    this.world = world;
    mergesEpochs = world.oneIn(3);
  }

  long highWatermark() {
    return Math.max(logStart, end - lag);
  }

  long stableEnd() {
    long stable = highWatermark();
    for (int at = 0; at < batches.size(); at++) {
      if (batches.get(at).kind() == BatchKind.TRANSACTIONAL && outcome(at) == null) {
        return Math.max(logStart, Math.min(stable, batches.get(at).base()));
      }
    }
    return stable;
  }

  private @Nullable BatchKind outcome(int index) {
    for (Batch later : batches.subList(index, batches.size())) {
      if (later.producer() == batches.get(index).producer() && later.kind().isMarker()) {
        return later.next() <= highWatermark() ? later.kind() : null;
      }
    }
    return null;
  }

  private boolean isCommitted(int index) {
    BatchKind kind = batches.get(index).kind();
    return kind == BatchKind.PLAIN
        || (kind == BatchKind.TRANSACTIONAL && outcome(index) == BatchKind.COMMIT);
  }

  View view() {
    SortedMap<Long, Long> committed = new TreeMap<>();
    long stable = stableEnd();
    for (int at = 0; at < batches.size() && batches.get(at).next() <= stable; at++) {
      if (isCommitted(at)) {
        committed.putAll(batches.get(at).values().tailMap(logStart));
      }
    }
    return new View(id, logStart, committed, new TreeSet<>(written.values()), isFaulty);
  }

  void produce() {
    long producer = world.random.nextInt(PRODUCERS + 2) - 1L;
    boolean isTransactional = producer >= 0 && producer < PRODUCERS;
    if (isTransactional && world.oneIn(2)) {
      append(leaderEpoch, producer, world.oneIn(3) ? BatchKind.ABORT : BatchKind.COMMIT);
    } else {
      append(leaderEpoch, producer, isTransactional ? BatchKind.TRANSACTIONAL : BatchKind.PLAIN);
    }
  }

  private void append(int epoch, long producer, BatchKind kind) {
    SortedMap<Long, Long> values = new TreeMap<>();
    int count = kind.isMarker() ? 1 : 1 + world.random.nextInt(3);
    for (int i = 0; i < count && !kind.isMarker(); i++) {
      values.put(end + i, nextValue++);
    }
    written.putAll(values);
    batches.add(new Batch(end, end + count, epoch, producer, kind, values));
    end += count;
    epochEndsEver.merge(epoch, end, Math::max);
    lag = 0;
  }

  /// Ends the open transactions, and lets the high watermark catch up.
  void settle() {
    lag = 0;
    for (long producer = 0; stableEnd() < end; producer++) {
      append(leaderEpoch, producer, BatchKind.COMMIT);
    }
  }

  void elect() {
    epochStarts.put(++leaderEpoch, end);
    // A new leader of Kafka may not know yet that its last batch is committed.
    lag =
        !mergesEpochs
                && !batches.isEmpty()
                && batches.getLast().base() >= cleanOffset
                && world.oneIn(2)
            ? end - batches.getLast().base()
            : 0;
  }

  void trim() {
    logStart += world.random.nextLong(stableEnd() - logStart + 1);
    cleanOffset = Math.max(cleanOffset, stableEnd());
  }

  /// Removes some records below the stable end, but never those of the last batch.
  void compact() {
    long stable = stableEnd();
    cleanOffset = Math.max(cleanOffset, stable);
    for (int at = batches.size() - 2; at >= 0; at--) {
      Batch batch = batches.get(at);
      Batch after = batches.get(at + 1);
      if (batch.next() > stable || batch.kind() != BatchKind.PLAIN) {
        continue;
      }
      batch.values().keySet().removeIf(_ -> world.oneIn(3));
      if (mergesEpochs
          && after.kind() == BatchKind.PLAIN
          && after.next() <= stable
          && after.base() == batch.next()
          && (batch.values().isEmpty() || batch.epoch() == after.epoch())) {
        after.values().putAll(batch.values());
        batches.set(
            at + 1,
            new Batch(
                batch.base(), after.next(), after.epoch(), -1, BatchKind.PLAIN, after.values()));
        batches.remove(at);
      } else if (!mergesEpochs && batch.values().isEmpty()) {
        batches.remove(at);
      }
    }
    if (mergesEpochs) {
      int oldest = epochStarts.firstKey();
      epochStarts
          .keySet()
          .removeIf(
              epoch -> epoch != oldest && epoch != leaderEpoch && endOf(epoch).offset() <= stable);
    }
  }

  /// Leaves offsets without a batch, each kind of source in its way.
  void thinOut(boolean mayFail) {
    if (stableEnd() < end || batches.isEmpty()) {
      return;
    }
    if (mergesEpochs) {
      skipOffsets();
    } else if (mayFail && world.oneIn(4)) {
      isFaulty = true;
      slowFetches = 8;
    } else {
      cleanOffset = end;
      while (!batches.isEmpty() && batches.getLast().kind() == BatchKind.PLAIN && !world.oneIn(4)) {
        batches.removeLast();
      }
      if (world.oneIn(2)) {
        rebuild();
      }
    }
  }

  /// A restore or a forced seal. Floe serves the last offset of the gap as a batch.
  private void skipOffsets() {
    epochStarts.put(++leaderEpoch, end);
    end += 10_000_000_000_000L;
    batches.add(new Batch(end - 1, end, leaderEpoch, -1, BatchKind.PLAIN, new TreeMap<>()));
  }

  /// A new replica, which knows only the epochs of the batches that it has received, leads.
  private void rebuild() {
    epochStarts.clear();
    batches.forEach(batch -> epochStarts.putIfAbsent(batch.epoch(), batch.base()));
    epochStarts.put(++leaderEpoch, end);
  }

  /// An unclean election. The new leader may be an old one, with a tail that was never committed.
  void truncate() {
    int kept = batches.size() - 1 - world.random.nextInt(4);
    boolean isOldLeader = world.oneIn(2);
    while (isOldLeader && kept > 0 && batches.get(kept - 1).epoch() == batches.getLast().epoch()) {
      kept--;
    }
    if (mergesEpochs
        || kept < 1
        || batches.get(kept - 1).next() < cleanOffset
        || cutsTransaction(kept)) {
      return;
    }
    isFaulty = true;
    batches.subList(kept, batches.size()).clear();
    end = batches.getLast().next();
    written.tailMap(end).clear();
    int epoch = batches.getLast().epoch();
    epochStarts.tailMap(epoch, false).clear();
    if (isOldLeader && epochEndsEver.getOrDefault(epoch, 0L) == end) {
      for (int count = world.random.nextInt(12); count > 0; count--) {
        append(epoch, -1, BatchKind.PLAIN);
      }
    }
    lag = 0;
    epochStarts.put(++leaderEpoch, end);
  }

  /// Losing only a marker can change the outcome of copied records, which no mirror can notice.
  private boolean cutsTransaction(int kept) {
    Set<Long> open = new TreeSet<>();
    for (Batch batch : batches.subList(0, kept)) {
      if (batch.kind() == BatchKind.TRANSACTIONAL) {
        open.add(batch.producer());
      } else if (batch.kind().isMarker()) {
        open.remove(batch.producer());
      }
    }
    return !open.isEmpty();
  }

  /// The new topic soon has as many records and elections as the old one.
  void recreate() {
    isFaulty = true;
    id = new UUID(7, id.getLeastSignificantBits() + 1);
    // Not as many as a skip has offsets.
    long formerEnd = Math.min(end, RECREATED_OFFSETS_MAX);
    batches.clear();
    written.clear();
    epochStarts.clear();
    epochStarts.put(leaderEpoch, 0L);
    end = 0;
    logStart = 0;
    cleanOffset = 0;
    while (end <= formerEnd) {
      append(leaderEpoch, -1, BatchKind.PLAIN);
    }
  }

  void corrupt() {
    isFaulty = true;
    corruptOffset = end;
  }

  EpochEnd endOf(int epoch) {
    Integer known = epochStarts.floorKey(epoch);
    Map.Entry<Integer, Long> next = epochStarts.higherEntry(epoch);
    return new EpochEnd(
        known == null ? epoch : known, next == null ? end : Math.max(logStart, next.getValue()));
  }

  boolean isInRange(long offset) {
    return logStart <= offset && offset <= end;
  }

  /// Some batches from the one that has the offset. The last may be cut off.
  FetchedBatches fetch(long offset) {
    ByteBuffer bytes = ByteBuffer.allocate(8 << 10);
    List<FetchedBatches.Abort> aborts = new ArrayList<>();
    long stable = stableEnd();
    int wanted = 1 + world.random.nextInt(6);
    if (slowFetches > 0) {
      slowFetches--;
      wanted = 0;
    }
    int served = 0;
    for (int at = 0;
        at < batches.size() && batches.get(at).next() <= stable && served < wanted;
        at++) {
      Batch batch = batches.get(at);
      if (batch.next() > offset) {
        served++;
        bytes.put(encode(batch));
        if (batch.kind() == BatchKind.TRANSACTIONAL && outcome(at) == BatchKind.ABORT) {
          aborts.add(new FetchedBatches.Abort(batch.producer(), batch.base()));
        }
      }
    }
    int cut = served > 1 && world.oneIn(3) ? 1 + world.random.nextInt(BatchHeader.SIZE_BYTES) : 0;
    return new FetchedBatches(bytes.flip().limit(bytes.limit() - cut), aborts, highWatermark());
  }

  private ByteBuffer encode(Batch batch) {
    ByteBuffer bytes =
        batch.kind().isMarker()
            ? MarkerBatch.build(batch.producer(), (short) 0, batch.kind() == BatchKind.COMMIT, 0, 0)
            : encodeRecords(batch);
    BatchHeader.stamp(bytes, 0, batch.base(), batch.epoch());
    if (batch.base() == corruptOffset) {
      bytes.put(bytes.limit() - 1, (byte) ~bytes.get(bytes.limit() - 1));
    }
    return bytes;
  }

  private static ByteBuffer encodeRecords(Batch batch) {
    BatchBuilder builder = new BatchBuilder(Compression.NONE, 256).begin(batch.base());
    if (batch.values().isEmpty()) {
      return builder.buildEmpty((int) (batch.next() - batch.base()));
    }
    if (batch.producer() >= 0) {
      builder.producer(batch.producer(), (short) 0, 0);
    }
    if (batch.kind() == BatchKind.TRANSACTIONAL) {
      builder.transactional();
    }
    batch
        .values()
        .forEach(
            (offset, value) -> {
              ByteBuffer one =
                  new BatchBuilder(Compression.NONE, 128)
                      .begin(offset)
                      .append(value, null, null)
                      .build();
              RecordCursor record = new BatchReader(1).open(one, 0);
              if (record.next()) {
                builder.copy(record);
              }
            });
    ByteBuffer bytes = builder.build();
    // Compaction keeps a batch's last offset.
    bytes.putInt(BatchHeader.LAST_OFFSET_DELTA, (int) (batch.next() - batch.base() - 1));
    return bytes.putInt(BatchHeader.CRC, BatchHeader.computeCrc(bytes, 0, bytes.limit()));
  }
}
