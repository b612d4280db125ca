package io.floe.http.v1.records;

import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.api.producer.OwnProducer;
import io.floe.http.filter.RecordFilter;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.Problem;
import io.floe.model.PartitionId;
import io.floe.model.metadata.TopicRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Which letters of one dead-letter partition have been replayed. The ledger is a compacted topic
/// that is written in the transaction of the copies, so it holds whatever filters were used.
///
/// ```
///   key:   TOPIC-ID/PARTITION/PAGE, where a page covers 4,096 offsets
///   value: version 1 | one bit for each offset of the page, the lowest first
/// ```
///
/// Thread-safety: the thread of the request.
final class ReplayLedger {
  static final String TOPIC = "_floe_replays";

  private static final int PAGE_OFFSETS = 4_096;
  private static final byte VERSION = 1;
  private static final int REPLICATION_FACTOR = 3;
  private static final Duration WAIT = Duration.ofSeconds(10);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final Map<String, String> CONFIGS =
      Map.of("cleanup.policy", "compact", "floe.durability", "synced", "segment.ms", "86400000");

  private final Call call;
  private final String key;
  private final long firstOffset;
  private BitSet replayed = new BitSet();

  /// The page with this offset, as it is committed now. A replay that is running may not show yet.
  ReplayLedger(Call call, PartitionId letters, long offset) {
    this.call = call.asMember();
    key = letters.topic().value() + "/" + letters.index() + "/" + offset / PAGE_OFFSETS;
    firstOffset = offset - offset % PAGE_OFFSETS;
    load(-1);
  }

  /// The first offset of the next page.
  long endOffset() {
    return firstOffset + PAGE_OFFSETS;
  }

  boolean contains(long offset) {
    return replayed.get((int) (offset - firstOffset));
  }

  /// Loads the page, once the ledger is stable beyond an offset.
  private void load(long stableOffset) {
    long deadlineNanos = System.nanoTime() + WAIT.toNanos();
    TopicRecord topic = call.metadata().topic(TOPIC);
    Start before = Start.LATEST;
    while (topic != null) {
      MergedRead read = new MergedRead(call, topic, Map.of(0, before), Leaders.UNTIL_FAILOVER);
      read.run(
          ReadOptions.whole(1, new RecordFilter(null, key, List.of(), List.of(), false)).backward(),
          0);
      if (read.partitions().require(0).end() <= stableOffset) {
        pause(deadlineNanos, "another replay has an open transaction in " + TOPIC);
        continue;
      }
      if (read.skipped().stream().anyMatch(range -> range.reason().equals(Skipped.DAMAGED))) {
        throw Problem.unavailable(
            "the topic "
                + TOPIC
                + " has damaged records, so it is unknown which letters were replayed");
      }
      if (!read.records().isEmpty()) {
        replayed = decode(read.records().getFirst().value());
        return;
      }
      if (read.olderRecords() == 0) {
        return;
      }
      before = Objects.requireNonNull(read.olderPositions().get(0));
    }
  }

  private BitSet decode(@Nullable Field value) {
    if (value == null) {
      return new BitSet();
    }
    if (value.bytes().length == 0 || value.bytes()[0] != VERSION) {
      throw new Problem(
          409,
          "conflict",
          "the record with key " + key + " in " + TOPIC + " has an unknown format");
    }
    return BitSet.valueOf(ByteBuffer.wrap(value.bytes()).position(1));
  }

  /// Loads the page with every earlier replay, which the producer has fenced. It commits a record
  /// of its own, and waits until everything before that is decided: another topic's open
  /// transaction could otherwise hide a committed page.
  void reload(OwnProducer producer) {
    long barrier = producer.send(new PartitionId(topic().id(), 0), List.of(entry("barrier", null)));
    producer.commit();
    load(barrier);
  }

  /// Adds letters of this page, in the producer's transaction.
  void add(OwnProducer producer, Collection<Long> offsets) {
    offsets.forEach(offset -> replayed.set((int) (offset - firstOffset)));
    byte[] bits = replayed.toByteArray();
    ByteBuffer value = ByteBuffer.allocate(1 + bits.length).put(VERSION).put(bits).flip();
    producer.send(new PartitionId(topic().id(), 0), List.of(entry(key, value)));
  }

  private OwnProducer.Entry entry(String name, @Nullable ByteBuffer value) {
    return new OwnProducer.Entry(
        call.node().log().clock().now().latestMillis(),
        StandardCharsets.UTF_8.encode(name),
        value,
        List.of());
  }

  private TopicRecord topic() {
    if (call.metadata().topic(TOPIC) == null
        && Await.change(
                call.admin()
                    .createTopic(
                        call.caller(), TopicSpec.of(TOPIC, 1, REPLICATION_FACTOR, CONFIGS), false))
            instanceof AdminResult.Refused refused
        && refused.reason() != AdminResult.Reason.TOPIC_EXISTS) {
      throw Problem.unavailable("cannot create the topic " + TOPIC + ": " + refused.message());
    }
    long deadlineNanos = System.nanoTime() + WAIT.toNanos();
    while (true) {
      TopicRecord topic = call.metadata().topic(TOPIC);
      if (topic != null) {
        return topic;
      }
      pause(deadlineNanos, "this node does not know the topic " + TOPIC + " yet");
    }
  }

  private static void pause(long deadlineNanos, String reason) {
    if (System.nanoTime() - deadlineNanos >= 0) {
      throw Problem.unavailable(reason);
    }
    LockSupport.parkNanos(PAUSE_NANOS);
  }
}
