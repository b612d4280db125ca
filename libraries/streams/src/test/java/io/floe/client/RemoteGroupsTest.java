package io.floe.client;

import static io.floe.testsupport.Waits.get;
import static io.floe.testsupport.Waits.pause;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.floe.api.Caller;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetQuery;
import io.floe.model.NodeId;
import io.floe.server.listener.NativeServer;
import io.floe.testsupport.log.CoordinatingLog;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/// The way to a group's coordinator.
@Isolated("reads a shared logger")
final class RemoteGroupsTest {
  private static final GroupPartition PARTITION = new GroupPartition("orders", 0);

  private final Logger logger = (Logger) LoggerFactory.getLogger(CoordinatorRoute.class);
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

  @BeforeEach
  void listen() {
    lines.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(lines);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(lines);
    logger.setLevel(null);
  }

  private static void refuseLookups(CoordinatingLog node, int count) {
    node.groups.refuseLookups(
        Collections.nCopies(count, GroupError.COORDINATOR_UNAVAILABLE).toArray(GroupError[]::new));
  }

  /// Asks until a coordinator is found.
  private static Map<GroupPartition, CommittedOffset> committed(RemoteGroups groups) {
    while (true) {
      try {
        return get(groups.committed(Caller.ANONYMOUS, OffsetQuery.all("g")));
      } catch (CompletionException e) {
        assertThat(e).hasMessageContaining("COORDINATOR_UNAVAILABLE");
        pause(1);
      }
    }
  }

  @Test
  void leavesANodeThatFindsNoCoordinatorForLong() throws Exception {
    try (CoordinatingLog cutOff = new CoordinatingLog();
        CoordinatingLog healthy = new CoordinatingLog();
        NativeServer first = Remote.serve(cutOff, "");
        NativeServer second = Remote.serve(healthy, "");
        RemoteCluster cluster =
            new RemoteCluster(RemoteSettings.defaults("test"), () -> List.of(first.address()))) {
      cutOff.nativeAddress = first.address();
      cutOff.addNeighbour(new NodeId(8), second.address());
      cutOff.groups.commit(PARTITION.topic(), PARTITION.index(), 1);
      healthy.groups.commit(PARTITION.topic(), PARTITION.index(), 2);

      refuseLookups(cutOff, 3);
      assertThat(committed(new RemoteGroups(cluster, Duration.ofMinutes(1))))
          .as("a moment is no reason to leave")
          .containsEntry(PARTITION, CommittedOffset.of(1));
      assertThat(lines.list).isEmpty();

      refuseLookups(cutOff, 60_000);
      assertThat(committed(new RemoteGroups(cluster, Duration.ofMillis(50))))
          .containsEntry(PARTITION, CommittedOffset.of(2));
      assertThat(lines.list)
          .extracting(ILoggingEvent::getLevel)
          .containsExactly(Level.WARN, Level.INFO);
    }
  }
}
