package io.floe.consensus.replication.core.replica;

import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.model.metadata.FeatureLevel;
import java.util.ArrayList;
import java.util.List;

/// Writes down what a copy wants, one line each.
final class RecordedEffects implements ReplicaEffects {
  private final List<String> lines = new ArrayList<>();
  final List<ReplicationMessage> sent = new ArrayList<>();

  /// What came since the last call.
  List<String> take() {
    List<String> taken = List.copyOf(lines);
    lines.clear();
    return taken;
  }

  FeatureLevel level = FeatureLevel.HIGHEST;

  @Override
  public FeatureLevel featureLevel() {
    return level;
  }

  @Override
  public void prepare(NodeId source) {
    lines.add("prepare from " + source);
  }

  @Override
  public void append(long baseOffset, long endOffset, long digest) {
    lines.add("append " + baseOffset + " to " + endOffset);
  }

  @Override
  public void send(NodeId to, ReplicationMessage message) {
    sent.add(message);
    lines.add(
        switch (message) {
          case ReplicationMessage.Nack m -> "nack " + m.acceptedEnd() + " " + m.reason();
          case ReplicationMessage.Fenced m ->
              "fenced "
                  + (m.attempt() == ReplicationMessage.Fenced.SEALED ? "sealed" : m.attempt());
          case ReplicationMessage.Status m ->
              "standing " + m.durableEnd() + " " + m.acceptedEnd() + (m.isReady() ? " ready" : "");
          case ReplicationMessage.FenceReport m ->
              "report "
                  + m.attempt()
                  + " end "
                  + m.endOffset()
                  + " digest "
                  + m.digest()
                  + " recorded "
                  + m.recordedEnd()
                  + " damaged "
                  + m.damaged().size()
                  + " in doubt "
                  + m.inDoubt().size()
                  + " hw "
                  + m.highWatermark();
          case ReplicationMessage.FenceRefused m -> "refuse " + m.attempt() + " " + m.reason();
          case ReplicationMessage.Recovered m -> "recovered " + m.attempt() + " " + m.endOffset();
          case ReplicationMessage.RecoverFailed m ->
              "recovery failed " + m.attempt() + " " + m.reason();
          case ReplicationMessage.LeadershipReply m ->
              "tenure " + m.nonce() + " " + m.fencedAttempt();
          default -> message.toString();
        });
  }

  @Override
  public void acknowledge(long durableEnd) {
    lines.add("ack " + durableEnd);
  }

  @Override
  public void expose(long readableEnd) {
    lines.add("expose " + readableEnd);
  }

  @Override
  public void stopWriter(long attempt) {
    lines.add("stop writer");
  }

  @Override
  public void persistFence(long attempt) {
    lines.add("persist fence " + attempt);
  }

  @Override
  public void fetch(NodeId source, long requestId, long from, long to) {
    lines.add("fetch " + from + " to " + to + " from " + source);
  }

  @Override
  public void finish(long endOffset, long digest) {
    lines.add("finish " + endOffset);
  }

  @Override
  public void awaitRepair(long from, boolean isFinal) {
    lines.add("await repair from " + from + (isFinal ? " final" : ""));
  }

  @Override
  public void delete() {
    lines.add("delete");
  }
}
