package io.floe.simulation;

import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterEffects;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.SegmentRecord;
import io.floe.simulation.SimulatedDisk.SegmentFile;
import io.floe.simulation.SimulatedDisk.StoredBatch;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Carries out what a [SimulatedNode]'s writer wants.
final class NodeWriterEffects implements WriterEffects {
  private final SimulatedNode node;
  private final World<Fault> world;
  private final SimulatedMetadata metadata;
  private final SimulatedDisk disk;
  private final History history;
  private final @Nullable PlantedBug bug;

  NodeWriterEffects(SimulatedNode node) {
    this.node = node;
    world = node.world;
    metadata = node.metadata;
    disk = node.disk;
    history = node.history;
    bug = node.bug;
  }

  @Override
  public void write(long token, long baseOffset, int epoch) {
    SimulatedNode.Request request = node.request(token);
    SegmentRecord segment = node.writer().segment();
    BatchInfo info =
        bug == PlantedBug.DEDUPE_WINDOW_LOST && request.isRetry()
            ? new BatchInfo(
                request.batch().sizeBytes(),
                request.batch().recordCount(),
                0,
                BatchHeader.NO_PRODUCER_ID,
                (short) -1,
                -1)
            : request.batch();
    StoredBatch batch = new StoredBatch(request.content(), info, baseOffset, epoch);
    history.assigned(segment.id(), metadata.state(), node.self().writer(), batch);
    SegmentFile file = Objects.requireNonNull(disk.file(segment.id()));
    disk.append(segment.id(), file, batch);
  }

  @Override
  public void advanceHighWatermark(long newHighWatermark) {
    node.publish(newHighWatermark);
  }

  @Override
  public void acked(long token, long baseOffset, boolean isDuplicate) {
    if (isDuplicate) {
      world.count(Fault.DUPLICATE_ANSWERED);
    }
    boolean isWrong = bug == PlantedBug.WRONG_OFFSET_FOR_DUPLICATE && isDuplicate;
    node.ack(
        Objects.requireNonNull(node.requests.remove(token)),
        isWrong ? node.highWatermark - 1 : baseOffset);
  }

  @Override
  public void refused(long token, AppendRefusal reason) {
    switch (reason) {
      case OVERLOADED -> world.count(Fault.APPEND_OVERLOADED);
      case OUT_OF_ORDER_SEQUENCE -> world.count(Fault.APPEND_OUT_OF_ORDER);
      case PRODUCER_FENCED -> world.count(Fault.PRODUCER_FENCED);
      case UNKNOWN_PRODUCER, NOT_WRITER, UNKNOWN_PARTITION, NO_SPACE, STORE_FAILED -> {}
    }
    answer(token, new SimulatedNode.Answer.Refused(reason));
  }

  @Override
  public void unknown(long token) {
    world.count(Fault.APPEND_UNKNOWN);
    answer(token, new SimulatedNode.Answer.Unknown());
  }

  private void answer(long token, SimulatedNode.Answer answer) {
    world.tell(() -> "writer: " + token + " " + answer);
    Objects.requireNonNull(node.requests.remove(token)).onAnswer().accept(answer);
  }

  @Override
  public void proposeSealAndOpen(long endOffset) {
    node.rolls().readyToPropose();
  }

  @Override
  public void readRollOutcome() {
    WriterCore proposer = node.writer();
    world.soon(
        5 * World.MILLISECOND,
        node.inThisLife(
            () -> {
              if (node.isProposed(proposer)) {
                node.rolls().checkOutcome();
              }
            }));
  }

  @Override
  public void handOver(long token) {
    node.handedOver.add(token);
  }

  @Override
  public void halt(HaltReason reason) {
    node.halted = reason;
  }
}
