package io.floe.security.guard;

import static io.floe.model.security.AclOperation.READ;
import static io.floe.security.guard.RecordingNode.ALICE;
import static io.floe.security.guard.RecordingNode.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.security.AccessDeniedException;
import io.floe.api.share.ShareFetch;
import io.floe.api.share.ShareSession;
import io.floe.model.security.Resource;
import io.floe.security.audit.AuditLog;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A session whose caller loses a right. [GuardRulesTest] has the rights of the other calls.
class GuardedShareGroupsTest {
  private static final Resource TOPIC = Resource.topic("orders");
  private static final Resource GROUP = Resource.group("billing");

  @TempDir Path dataDir;

  static Stream<Resource> remainingRights() {
    return Stream.of(TOPIC, GROUP);
  }

  private static ShareSession open(RecordingNode node) {
    node.allowOnly(READ, TOPIC, GROUP);
    return node.secured.groups().shareGroups().open(ALICE, "billing", "m");
  }

  @ParameterizedTest
  @MethodSource("remainingRights")
  void aRightThatIsRevokedDuringAWaitAcquiresNothing(Resource remaining) {
    try (RecordingNode node = new RecordingNode(dataDir, "authorization.mode = enforce");
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      var request = new ShareFetch.Request(List.of(PARTITION), 1, false, 1, 1, 60_000, false);
      ShareFetch fetch = ShareFetch.start(open(node), request, timer);
      Runnable wake = (Runnable) node.arguments.get("ShareSession.await").get(1);

      node.allowOnly(READ, remaining);
      wake.run();

      ShareFetch.Result result = fetch.result().toCompletableFuture().join();
      assertThat(result.records()).isEmpty();
      assertThat(result.failures().get(PARTITION)).isInstanceOf(AccessDeniedException.class);
      assertThat(node.calls).doesNotContain("ShareSession.acquire");
      assertThat(node.audit(AuditLog.ACCESS_FILE))
          .filteredOn(event -> event.get("outcome").equals("denied"))
          .hasSize(1);
    }
  }

  @ParameterizedTest
  @MethodSource("remainingRights")
  void withoutARightASessionLearnsNothingButCanBeClosed(Resource remaining) {
    try (RecordingNode node = new RecordingNode(dataDir, "authorization.mode = enforce")) {
      ShareSession session = open(node);
      session.holdsUp(PARTITION);
      assertThat(node.calls).contains("ShareSession.holdsUp");
      node.allowOnly(READ, remaining);
      AtomicInteger wakes = new AtomicInteger();

      session.await(PARTITION, wakes::incrementAndGet).close();
      assertThat(wakes).hasValue(1);
      assertThat(session.holdsUp(PARTITION)).isFalse();
      session.close();
      assertThat(node.calls)
          .filteredOn(call -> call.startsWith("ShareSession."))
          .containsExactly("ShareSession.close");
    }
  }
}
