package io.floe.actors.replication;

import static io.floe.actors.replication.ReplicationRig.OTHER;
import static io.floe.actors.replication.ReplicationRig.SELF;
import static io.floe.actors.replication.ReplicationRig.after;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.TestKits;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SealActorTest {
  private static final ActorTestKit KIT = TestKits.create();

  @TempDir Path dir;

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  /// Else the partition takes no record until that very node comes back.
  @Test
  void takesOverTheSealOfANodeThatIsGone() throws Exception {
    PartitionId partition = new PartitionId(new TopicId(UUID.randomUUID()), 0);
    MetadataState state = after(MetadataState.EMPTY, new MetadataCommand.FoundCluster("c"));
    state = after(state, new MetadataCommand.RegisterNode(SELF));
    state =
        after(
            state, new MetadataCommand.CreateTopic(partition.topic(), "t", 1, 1, new TreeMap<>()));
    state = after(state, new MetadataCommand.RegisterNode(OTHER));
    var segment = Objects.requireNonNull(state.partition(partition)).last().id();
    state = after(state, new MetadataCommand.BeginSeal(partition, segment, OTHER.id()));
    TestProbe<MetadataProtocol> log = KIT.createTestProbe();
    try (DataPlane plane = ReplicationRig.plane(dir)) {
      var office =
          KIT.spawn(
              SealActor.create(
                  plane,
                  SELF.id(),
                  log.ref(),
                  state,
                  Set.of(SELF.id()),
                  Duration.ofMinutes(10),
                  new AtomicReference<>()));
      MetadataProtocol.Submit submitted =
          log.expectMessageClass(MetadataProtocol.Submit.class, Duration.ofSeconds(30));
      assertThat(submitted.command())
          .isEqualTo(
              new MetadataCommand.BeginSeals(
                  SELF.id(), List.of(new MetadataCommand.BeginSealItem(partition, segment, 1))));
      KIT.stop(office);
    }
  }
}
