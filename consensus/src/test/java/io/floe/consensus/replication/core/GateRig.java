package io.floe.consensus.replication.core;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.batch.MarkerBatch;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.WriterId;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.TransactionError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// A writer with one replica and the smallest shell that offers released requests again. Each step
/// returns its effects, one line each. The writer's own markers get tokens from 900 on.
final class GateRig implements WriterEffects, TransactionEffects {
  final List<CoordinatorQuery> queries = new ArrayList<>();
  WriterCore writer;
  private final WriterSettings settings;
  private final Map<Long, WriterEvent> requests = new HashMap<>();
  private final ArrayDeque<WriterEvent> due = new ArrayDeque<>();
  private final List<WriterEvent> handedOver = new ArrayList<>();
  private final List<String> lines = new ArrayList<>();
  private long nextOwnToken = 900;

  /// Of the last batch that was not verified.
  String notVerifiedReason = "";

  GateRig(WriterSettings settings) {
    this.settings = settings;
    writer = new WriterCore(segment(1, 0), new ProducerState(), settings, WriterTrace.NONE);
  }

  private static SegmentRecord segment(long id, long baseOffset) {
    NodeId node = new NodeId(0);
    return new SegmentRecord(
        new SegmentId(id),
        1,
        baseOffset,
        new WriterId(node, new ProcessIncarnation(1)),
        List.of(new ReplicaId(node, new StoreIncarnation(1))),
        1,
        new SegmentState.Open());
  }

  private SegmentRecord nextSegment() {
    return segment(writer.segment().id().value() + 1, writer.endOffset());
  }

  /// A batch of one record.
  static BatchInfo transactional(long producer, int epoch, int sequence) {
    return new BatchInfo(
        Batches.SIZE_BYTES, 1, 0, producer, (short) epoch, sequence, BatchKind.TRANSACTIONAL);
  }

  static BatchInfo marker(long producer, int epoch, boolean isCommit) {
    return BatchInfo.of(MarkerBatch.build(producer, (short) epoch, isCommit, 0, 0), 0);
  }

  List<String> offer(long token, WriterEvent request) {
    requests.put(token, request);
    return step(request);
  }

  List<String> step(WriterEvent event) {
    due.add(event);
    return drain();
  }

  private List<String> drain() {
    while (!due.isEmpty()) {
      writer.step(due.remove(), this);
    }
    List<String> taken = List.copyOf(lines);
    lines.clear();
    return taken;
  }

  List<String> sync() {
    return step(new WriterEvent.DurableEnd(writer.segment().id(), 0, writer.endOffset()));
  }

  /// Completes a requested roll whose records are synced.
  List<String> finishRoll() {
    SegmentRecord next = nextSegment();
    writer.step(new WriterEvent.NextOpened(next.id()), this);
    writer = writer.successor(next);
    due.addAll(handedOver);
    handedOver.clear();
    return drain();
  }

  /// Replaces the writer with one that knows only the log.
  void failOver() {
    ProducerState producers = ProducerState.decode(writer.encodeProducers());
    writer = new WriterCore(nextSegment(), producers, settings, WriterTrace.NONE);
  }

  private WriterEvent request(long token) {
    return Objects.requireNonNull(requests.get(token));
  }

  @Override
  public TransactionEffects transactions() {
    return this;
  }

  @Override
  public void verify(
      CoordinatorQuery query, short producerEpoch, String transactionalId, boolean addsPartition) {
    queries.add(query);
    lines.add("verify epoch " + producerEpoch);
  }

  @Override
  public void resolve(CoordinatorQuery query) {
    queries.add(query);
    lines.add("resolve");
  }

  @Override
  public void held(long token) {
    lines.add("held " + token);
  }

  @Override
  public void release(long token) {
    due.addFirst(request(token));
  }

  @Override
  public void notVerified(long token, TransactionError error, String reason) {
    lines.add("refused " + token + " " + error);
    notVerifiedReason = reason;
  }

  @Override
  public void appendMarker(Marker marker, long firstOffset, boolean isOrphan) {
    lines.add((isOrphan ? "orphan " : "own ") + (marker.isCommit() ? "commit" : "abort"));
    long token = nextOwnToken++;
    BatchInfo batch = marker(marker.producer().id(), marker.producer().epoch(), marker.isCommit());
    requests.put(token, new WriterEvent.AppendMarker(token, batch, marker.number()));
    due.add(request(token));
  }

  @Override
  public void write(long token, long baseOffset, int epoch) {
    lines.add("write " + token + " at " + baseOffset);
  }

  @Override
  public void acked(long token, long baseOffset, boolean isDuplicate) {
    lines.add("acked " + token + (isDuplicate ? " duplicate" : ""));
  }

  @Override
  public void refused(long token, AppendRefusal reason) {
    lines.add("refused " + token + " " + reason);
  }

  @Override
  public void unknown(long token) {
    lines.add("unknown " + token);
  }

  @Override
  public void handOver(long token) {
    handedOver.add(request(token));
  }

  @Override
  public void offerAgain(long token) {
    due.add(request(token));
  }

  @Override
  public void advanceHighWatermark(long highWatermark) {}

  @Override
  public void proposeSealAndOpen(long endOffset) {}

  @Override
  public void readRollOutcome() {}

  @Override
  public void halt(HaltReason reason) {}
}
