package io.floe.consensus.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReplicaRouterTest {
  private static final NodeRecord SELF =
      new NodeRecord(
          new NodeId(1), new StoreIncarnation(1), new ProcessIncarnation(1), "host", 1, null);
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 1)), 0);

  private final List<String> calls = new ArrayList<>();
  private final ReplicaRouter router;
  private final SegmentRecord segment;
  private MetadataState state = MetadataState.EMPTY;

  ReplicaRouterTest() {
    // A store that holds every segment unsealed, with no replica running.
    ReplicaRouter.Host host =
        (ReplicaRouter.Host)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ReplicaRouter.Host.class},
                (proxy, method, arguments) -> {
                  if (method.getReturnType() == boolean.class) {
                    return method.getName().startsWith("holds");
                  }
                  calls.add(
                      method.getName().equals("tell")
                          ? arguments[1].getClass().getSimpleName()
                          : method.getName());
                  return null;
                });
    router = new ReplicaRouter(SELF.replica(), SELF.writer(), state, NodeRules.SAFE, host);
    apply(new MetadataCommand.FoundCluster("c"));
    apply(new MetadataCommand.RegisterNode(SELF));
    apply(new MetadataCommand.CreateTopic(PARTITION.topic(), "t", 1, 1, new TreeMap<>()));
    segment = Objects.requireNonNull(state.partition(PARTITION)).last();
  }

  private void apply(MetadataCommand command) {
    List<MetadataEvent> events =
        ((Decision.Accepted) MetadataMachine.decide(state, command)).events();
    events.forEach(event -> state = MetadataMachine.apply(state, event));
    router.applied(state, events);
  }

  private void roll() {
    List<ReplicaId> replicas = segment.replicas();
    apply(
        new MetadataCommand.SealAndOpen(
            List.of(
                new MetadataCommand.SealAndOpenItem(
                    PARTITION,
                    segment.id(),
                    0,
                    5,
                    0,
                    false,
                    replicas,
                    true,
                    SELF.writer(),
                    replicas,
                    1))));
  }

  @Test
  void leavesTheFooterOfARollToItsWriter() {
    roll();
    assertThat(calls).isEmpty();
  }

  /// A follower that has applied the roll can fence the writer before this node applies it.
  @Test
  void finishesTheReplicaOfAWriterThatEndedBeforeItsRollWasApplied() {
    router.writerEnded(PARTITION, segment.id());
    roll();
    assertThat(calls).containsExactly("start", "Opened", "SealedApplied");
  }

  @Test
  void stopsTheLocalWriterBeforeAFence() {
    var fence = new ReplicationMessage.Fence(SegmentDescription.of(PARTITION, segment), 1, 1);
    assertThat(router.route(new NodeId(2), fence)).isFalse();
    assertThat(calls).containsExactly("stopWriter");
  }
}
