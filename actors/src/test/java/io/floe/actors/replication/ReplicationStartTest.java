package io.floe.actors.replication;

import static io.floe.actors.replication.ReplicationRig.SELF;
import static io.floe.actors.replication.ReplicationRig.fake;
import static io.floe.actors.replication.ReplicationRig.sealedOn;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.TestKits;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metrics.ReplicationMetrics;
import io.floe.actors.metrics.TrafficMetrics;
import io.floe.actors.transit.Transit;
import io.floe.api.admin.VerificationReport;
import io.floe.consensus.node.SealEvent;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.storage.OffsetRange;
import io.floe.storage.ReplicaStatus;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node serves as soon as [Replication] is constructed, while its actors may still be starting.
class ReplicationStartTest {
  @TempDir Path dir;

  /// With an empty list of replicas, the report would say "done, nothing damaged".
  @Test
  void verificationCoversAllReplicasBeforeTheOtherActorsHaveStarted() throws Exception {
    ActorTestKit kit = TestKits.create();
    Replication.Spawner onlyTheScrubber =
        new Replication.Spawner() {
          @Override
          public <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
            return kit.spawn(name.equals("scrubs") ? behavior : Behaviors.ignore());
          }
        };
    try (DataPlane plane = ReplicationRig.plane(dir);
        SegmentStore store = SegmentStores.open(StoreSettings.of(dir.resolve("store")))) {
      Replication replication =
          start(
              kit,
              plane,
              store,
              sealedOn(SELF, new TopicId(UUID.randomUUID()), 2, 1),
              onlyTheScrubber);

      VerificationReport report =
          replication
              .operations(kit.scheduler())
              .verifyReplicas("early", null)
              .toCompletableFuture()
              .get(60, TimeUnit.SECONDS);

      assertThat(report.total()).isEqualTo(2);
    } finally {
      kit.shutdownTestKit();
    }
  }

  /// Otherwise a partition without a spare node waits for ever for the damaged replica.
  @Test
  void theSealActorIsToldOfDamagedOpenReplicasOnly() throws Exception {
    ActorTestKit kit = TestKits.create();
    TestProbe<Object> seals = kit.createTestProbe();
    Replication.Spawner probed =
        new Replication.Spawner() {
          @Override
          public <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
            return name.equals("seals") ? seals.getRef().narrow() : kit.spawn(Behaviors.ignore());
          }
        };
    TopicId topic = new TopicId(UUID.randomUUID());
    MetadataState state = sealedOn(SELF, topic, 2, 1);
    PartitionId partition = new PartitionId(topic, 1);
    SegmentId damaged = state.partition(partition).last().id();
    SegmentStore store =
        fake(
            SegmentStore.class,
            (_, arguments) ->
                new ReplicaStatus(
                    new SegmentSpec((SegmentId) arguments[0], partition, 5, 1, false),
                    9,
                    0,
                    new OffsetRange(0, 0),
                    damaged.equals(arguments[0]) ? List.of(new OffsetRange(5, 6)) : List.of(),
                    null,
                    false));
    try (DataPlane plane = ReplicationRig.plane(dir)) {
      start(kit, plane, store, state, probed);
      seals.expectMessage(
          Duration.ofSeconds(60), new SealActor.Event(new SealEvent.ReplicaDamaged(damaged)));
    } finally {
      kit.shutdownTestKit();
    }
  }

  private Replication start(
      ActorTestKit kit,
      DataPlane plane,
      SegmentStore store,
      MetadataState state,
      Replication.Spawner spawner) {
    return new Replication(
        new Replication.Parts(
            store,
            plane,
            SELF.replica(),
            SELF.writer(),
            kit.<MetadataProtocol>createTestProbe().getRef(),
            fake(ReplicaFinalizer.class, (method, arguments) -> null),
            new ReadableEnds(),
            Runnable::run,
            Duration.ofHours(1),
            1 << 20,
            new ScrubSettings(Duration.ZERO, 1, 1, dir.resolve("scrubbed")),
            cause -> {},
            new ReplicationMetrics(),
            new TrafficMetrics(),
            new Transit(new NodeId(1), MetadataState.EMPTY)),
        fake(Replication.Writers.class, (method, arguments) -> null),
        state,
        Set.of(SELF.id()),
        new AtomicReference<>(),
        spawner);
  }
}
