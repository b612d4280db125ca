package io.floe.simulation.keys;

import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.VersionClaim;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterEffects;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.WriterSettings;
import io.floe.consensus.replication.core.WriterTrace;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.batch.BatchInfo;
import io.floe.model.keys.KeyDigest;
import io.floe.model.keys.VersionConflict;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One leadership of a versioned partition: a [WriterCore], its log, and an index that lags.
final class VersionedLeader implements WriterEffects {
  /// A record. Those of one batch have one id.
  record Stored(int key, long previous, long version, long id) {}

  /// A batch with one record for each of its keys.
  record Batch(List<Stored> records, BatchInfo info) {}

  /// How an attempt has ended.
  sealed interface Answer {
    record Acked(long offset) implements Answer {}

    record Conflict(VersionConflict conflict) implements Answer {}

    record Refused() implements Answer {}

    record Unknown() implements Answer {}
  }

  private record Request(Batch batch, Consumer<Answer> onAnswer) {}

  final List<Stored> log = new ArrayList<>();
  private final List<Batch> batches = new ArrayList<>();
  private final Map<Long, Request> requests = new TreeMap<>();
  private WriterCore core;
  private long tokens;
  private int indexed;

  /// Begins with what its predecessor has left, and an index that has some of it.
  VersionedLeader(List<Batch> inherited, Random random) {
    ProducerState producers = new ProducerState();
    for (Batch batch : inherited) {
      producers.replay(batch.info, log.size());
      store(batch);
    }
    indexed = Math.max(0, log.size() - random.nextInt(6));
    core = new WriterCore(segment(1), producers, WriterSettings.DEFAULT, WriterTrace.NONE);
  }

  private SegmentRecord segment(long id) {
    NodeId node = new NodeId(1);
    return new SegmentRecord(
        new SegmentId(id),
        1,
        log.size(),
        new WriterId(node, new ProcessIncarnation(1)),
        List.of(new ReplicaId(node, new StoreIncarnation(1))),
        1,
        new SegmentState.Open());
  }

  private void store(Batch batch) {
    batches.add(batch);
    log.addAll(batch.records);
  }

  int highWatermark() {
    return (int) core.highWatermark();
  }

  /// The key's last version below an offset.
  long last(int key, int end) {
    for (Stored record : log.subList(0, end).reversed()) {
      if (record.key == key) {
        return record.version;
      }
    }
    return 0;
  }

  /// The committed batches, and some of the others.
  List<Batch> someBatches(Random random) {
    int committed = 0;
    for (int offset = 0; offset < highWatermark(); committed++) {
      offset += batches.get(committed).records.size();
    }
    return batches.subList(0, random.nextInt(committed, batches.size() + 1));
  }

  void commitSome(Random random) {
    long end = someBatches(random).stream().mapToLong(batch -> batch.records.size()).sum();
    core.step(new WriterEvent.DurableEnd(core.segment().id(), 0, end), this);
  }

  void indexSome(Random random) {
    indexed = random.nextInt(indexed, highWatermark() + 1);
  }

  void roll() {
    if (highWatermark() == log.size()) {
      SegmentRecord next = segment(core.segment().id().value() + 1);
      core.step(new WriterEvent.RollRequested("size"), this);
      core.step(new WriterEvent.NextOpened(next.id()), this);
      core = core.successor(next);
    }
  }

  VersionClaim lookUp(Batch batch) {
    return new VersionClaim(
        IntStream.range(0, batch.records.size())
            .mapToObj(
                i -> {
                  Stored record = batch.records.get(i);
                  return new VersionClaim.Key(
                      new KeyDigest(record.key, 0),
                      i,
                      record.previous,
                      record.version,
                      last(record.key, indexed));
                })
            .toList(),
        indexed);
  }

  /// Steps the writer. A mirror's batch has no claim.
  void append(Batch batch, @Nullable VersionClaim claim, Consumer<Answer> onAnswer) {
    requests.put(++tokens, new Request(batch, onAnswer));
    core.step(
        claim == null
            ? new WriterEvent.Append(tokens, batch.info)
            : new WriterEvent.AppendVersioned(tokens, batch.info, 0, claim),
        this);
  }

  private void answer(long token, Answer answer) {
    Objects.requireNonNull(requests.remove(token)).onAnswer.accept(answer);
  }

  @Override
  public void write(long token, long baseOffset, int epoch) {
    store(Objects.requireNonNull(requests.get(token)).batch);
  }

  @Override
  public void acked(long token, long baseOffset, boolean isDuplicate) {
    answer(token, new Answer.Acked(baseOffset));
  }

  @Override
  public void refused(long token, AppendRefusal reason) {
    answer(token, new Answer.Refused());
  }

  @Override
  public void versionConflict(long token, VersionConflict conflict) {
    answer(token, new Answer.Conflict(conflict));
  }

  @Override
  public void unknown(long token) {
    answer(token, new Answer.Unknown());
  }

  @Override
  public void handOver(long token) {
    answer(token, new Answer.Refused());
  }

  @Override
  public void advanceHighWatermark(long highWatermark) {}

  @Override
  public void proposeSealAndOpen(long endOffset) {}

  @Override
  public void readRollOutcome() {}

  @Override
  public void halt(HaltReason reason) {
    throw new AssertionError("the writer has halted: " + reason);
  }
}
