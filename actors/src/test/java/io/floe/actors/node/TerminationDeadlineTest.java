package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.SystemGuardian;
import org.apache.pekko.cluster.Cluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TerminationDeadlineTest {
  @TempDir Path directory;

  @Test
  void removedNodeEndsAndRestartsWhileRemotingStalls() throws Exception {
    HostPort address = FreePorts.addresses(1).getFirst();
    NodeSettings settings =
        new NodeSettings(
            directory,
            1,
            address,
            List.of(),
            false,
            new HostPort("127.0.0.1", 9092),
            ConfigFactory.empty());
    try (FloeNode node = FloeNode.start(settings)) {
      ExtendedActorSystem system = (ExtendedActorSystem) node.system().classicSystem();
      // Remoting delays termination through such a hook. This one never answers.
      ActorRef stalled = system.systemActorOf(Props.empty(), "stalled");
      system.systemGuardian().tell(SystemGuardian.RegisterTerminationHook$.MODULE$, stalled);

      Cluster.get(system).down(Cluster.get(system).selfAddress());

      assertThat(node.whenFailed())
          .succeedsWithin(Duration.ofSeconds(60))
          .isInstanceOf(NodeRejoinException.class);
    }
    try (FloeNode restarted = FloeNode.start(settings)) {
      assertThat(restarted.clusterAddress()).isEqualTo(address);
    }
  }

  @Test
  @Tag("full")
  void stopEndsTheSystemWhileLeavingTheClusterStalls() throws Exception {
    NodeSettings settings =
        new NodeSettings(
            directory,
            1,
            FreePorts.addresses(1).getFirst(),
            List.of(),
            false,
            new HostPort("127.0.0.1", 9092),
            ConfigFactory.parseString(
                "floe.node.drain-timeout = 100ms, pekko.coordinated-shutdown.phases.cluster-leave.timeout = 1h"));
    FloeNode node = FloeNode.start(settings);
    CoordinatedShutdown.get(node.system())
        .addTask(
            CoordinatedShutdown.PhaseClusterLeave(),
            "stalled",
            () -> new CompletableFuture<Done>());

    node.close();

    assertThat(node.system().getWhenTerminated()).isCompleted();
    assertThat(node.whenFailed()).isNotDone();
    FloeNode.start(settings).close();
  }
}
