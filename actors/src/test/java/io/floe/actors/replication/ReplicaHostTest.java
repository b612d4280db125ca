package io.floe.actors.replication;

import static io.floe.actors.replication.ReplicationRig.OTHER;
import static io.floe.actors.replication.ReplicationRig.SELF;
import static io.floe.actors.replication.ReplicationRig.fake;
import static io.floe.actors.replication.ReplicationRig.sealedOn;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.TestKits;
import io.floe.actors.transit.Transit;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.ReplicaId;
import io.floe.storage.OffsetRange;
import io.floe.storage.ReplicaStatus;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaHostTest {
  private static final ActorTestKit KIT = TestKits.create();

  private final TopicId topic = new TopicId(UUID.randomUUID());

  /// What was done to copies, in order.
  private final BlockingQueue<String> done = new LinkedBlockingQueue<>();

  @TempDir Path dir;

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private SegmentId first(MetadataState state, int partition) {
    return Objects.requireNonNull(state.partition(new PartitionId(topic, partition)))
        .chain()
        .getFirst()
        .id();
  }

  private ActorRef<ReplicaHost.Command> host(
      DataPlane plane, MetadataState state, ReplicationRig.Answers store, SegmentId copied) {
    SegmentStore held = fake(SegmentStore.class, store);
    ReplicaFinalizer finalizer =
        fake(
            ReplicaFinalizer.class,
            (method, arguments) -> {
              done.add(method + " " + arguments[0]);
              return method.equals("finish") ? CompletableFuture.completedFuture(null) : null;
            });
    return KIT.spawn(
        ReplicaHost.create(
            new ReplicaShared(
                held,
                plane,
                SELF.replica(),
                SELF.writer(),
                new FenceGroups(held),
                finalizer,
                new ReadableEnds(),
                Runnable::run,
                state::featureLevel,
                cause -> done.add("fatal " + cause),
                new Transit(new NodeId(1), MetadataState.EMPTY)),
            fake(
                ReplicaHost.Node.class,
                (method, arguments) -> method.equals("isCopying") && copied.equals(arguments[0])),
            state));
  }

  private String next() throws InterruptedException {
    return Objects.requireNonNull(done.poll(60, TimeUnit.SECONDS));
  }

  /// As when another roll was asked for while a hand-over was out, or its answer was lost.
  @Test
  void finishesTheCopyOfAWriterThatDidNotHearOfItsRoll() throws Exception {
    MetadataState state = sealedOn(SELF, topic, 1, 1);
    PartitionId partition = new PartitionId(topic, 0);
    SegmentId segment = first(state, 0);
    ReplicaStatus status =
        new ReplicaStatus(
            new SegmentSpec(segment, partition, 0, 1, false),
            5,
            0,
            new OffsetRange(0, 0),
            List.of(),
            null,
            true);
    try (DataPlane plane = ReplicationRig.plane(dir)) {
      host(
              plane,
              state,
              (method, arguments) -> method.equals("status") ? status : null,
              new SegmentId(99))
          .tell(new ReplicaHost.WriterEnded(partition, segment));
      assertThat(next()).isEqualTo("finish " + segment);
    }
  }

  /// The copy would be listed next, and nothing would be there.
  @Test
  void deletesWhatIsSuperfluousButNoCopyThatIsBeingMade() throws Exception {
    MetadataState state = sealedOn(OTHER, topic, 2, 1);
    ReplicaId lost = new ReplicaId(new NodeId(3), new StoreIncarnation(3));
    try (DataPlane plane = ReplicationRig.plane(dir)) {
      ActorRef<ReplicaHost.Command> host =
          host(plane, state, (method, arguments) -> method.equals("holds"), first(state, 0));
      for (int i = 0; i < 2; i++) {
        host.tell(
            new ReplicaHost.Applied(
                List.of(
                    ReplicationRig.entry(
                        state,
                        new MetadataEvent.ReplicaReplaced(
                            new PartitionId(topic, i), first(state, i), lost, OTHER.replica())))));
      }
      assertThat(next()).isEqualTo("delete " + first(state, 1));
    }
  }

  @Test
  @SuppressWarnings("NullAway") // No other node is asked.
  void deletesAReplacedInputAtOnceWhenTheStoreIsOutOfSpace() throws Exception {
    MetadataState state = sealedOn(SELF, topic, 1, 1);
    SegmentId input = first(state, 0);
    ActorRef<ReplicaHost.Command> host =
        host(
            null,
            state,
            (method, _) ->
                switch (method) {
                  case "holds" -> true;
                  case "shortage" -> "no space";
                  default -> null;
                },
            new SegmentId(99));
    host.tell(
        new ReplicaHost.Applied(
            List.of(ReplicationRig.rewriteFirst(state, new PartitionId(topic, 0)))));
    assertThat(next()).isEqualTo("delete " + input);
  }
}
