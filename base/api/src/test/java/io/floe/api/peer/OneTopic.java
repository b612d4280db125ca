package io.floe.api.peer;

import io.floe.api.log.MetadataView;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/// Node 1's view of a cluster with one topic, whose leaders a test chooses.
final class OneTopic implements MetadataView {
  static final TopicId ID = new TopicId(new UUID(1, 1));

  private final AtomicInteger checksLeft = new AtomicInteger();
  private volatile MetadataState state = MetadataState.EMPTY;
  private volatile int downNode;

  OneTopic(int... leaders) {
    lead(leaders);
  }

  /// @param leaders the node of each partition
  void lead(int... leaders) {
    MetadataState.Draft draft = new MetadataState.Draft();
    List<PartitionRecord> partitions = new ArrayList<>();
    for (int index = 0; index < leaders.length; index++) {
      NodeId id = new NodeId(leaders[index]);
      NodeRecord node =
          new NodeRecord(id, new StoreIncarnation(1), new ProcessIncarnation(1), "host", 1, null);
      draft.putNode(node);
      SegmentRecord segment =
          new SegmentRecord(
              new SegmentId(index + 1L),
              1,
              0,
              node.writer(),
              List.of(new ReplicaId(id, node.store())),
              1,
              new SegmentState.Open());
      partitions.add(new PartitionRecord(index, 0, TreePVector.singleton(segment)));
    }
    draft.addTopic(new TopicRecord(ID, "t", 1, TreePMap.empty(), TreePVector.from(partitions), 1));
    state = draft.done();
  }

  void delete() {
    state = MetadataState.EMPTY;
  }

  void down(int node) {
    downForChecks(node, Integer.MAX_VALUE);
  }

  /// The node is live again after so many calls of [#isLive].
  void downForChecks(int node, int checks) {
    downNode = node;
    checksLeft.set(checks);
  }

  @Override
  public NodeId nodeId() {
    return new NodeId(1);
  }

  @Override
  public MetadataState metadata() {
    return state;
  }

  @Override
  public boolean isLive(NodeId node) {
    return node.value() != downNode || checksLeft.getAndDecrement() <= 0;
  }

  @Override
  public void onMetadataChange(Runnable listener) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Boolean> awaitMetadata(NodeId node) {
    throw new UnsupportedOperationException();
  }

  @Override
  public @Nullable String nativeAddress(NodeId node) {
    return null;
  }
}
