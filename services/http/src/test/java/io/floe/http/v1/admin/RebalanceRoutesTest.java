package io.floe.http.v1.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.PartitionName;
import io.floe.api.admin.PlannedMove;
import io.floe.api.security.Audit;
import io.floe.api.security.Security;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.FakeNode;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Rebalances that do not go well, on two nodes in memory. [OperatorActionsTest] has one that does.
class RebalanceRoutesTest {
  private final Semaphore asked = new Semaphore(0);
  private final CompletableFuture<AdminResult> answer = new CompletableFuture<>();
  private final Map<NodeId, FakeNode> nodes = new HashMap<>();
  private volatile Caller mover;
  private final Admin admin =
      FakeNode.stub(
          Admin.class,
          Map.of(
              "planRebalance",
              _ -> CompletableFuture.completedStage(List.of(move(0, 1), move(1, 2), move(2, 99))),
              "moveLeader",
              arguments -> {
                mover = (Caller) arguments[0];
                asked.release();
                return answer.minimalCompletionStage();
              }));
  private final MetadataState metadata = FixedMetadata.of(List.of(FixedMetadata.topic("t", 3, 1)));
  private final FakeNode first = new FakeNode(1, nodes, metadata, admin, AdminRoutes.all(3));
  private final FakeNode second = new FakeNode(2, nodes, metadata, admin, AdminRoutes.all(3));

  @Test
  void runsOneAtATimeAndSkipsTheRestWhenAnyNodeCancels() throws InterruptedException {
    String url = start("{\"parallel\": 1}");
    assertThat(asked.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    assertThat(Calls.detail(first.json(409, "POST", "/v1/rebalance"))).endsWith(url);
    first.json(409, "POST", "/v1/rebalance?dryRun=true");

    second.json(200, "DELETE", url);
    answer.complete(new AdminResult.Refused(AdminResult.Reason.INVALID_REQUEST, "no room"));

    JsonNode status = awaitEnd(url, "cancelled");
    assertThat(status.get("moves").findValuesAsText("state"))
        .containsExactly("failed", "skipped", "skipped");
    assertThat(status.at("/moves/0/problem").asText()).isEqualTo("no room");
    second.json(409, "DELETE", url);
    second.json(404, "GET", "/v1/rebalance/1-" + UUID.randomUUID());
  }

  @Test
  void reportsMovesThatTimeOutOrAreOutdated() {
    String url = start("{\"timeoutSeconds\": 1}");
    second.json(200, "DELETE", url + "?dryRun=true");
    answer.complete(AdminResult.DONE);

    assertThat(awaitEnd(url, "done").findValuesAsText("problem"))
        .containsExactly("timed out", "timed out", "the partition has rolled to another segment");
  }

  @Test
  void endsWhenItsNodeStopsAlthoughAMoveIsRunning() throws InterruptedException {
    answer.complete(AdminResult.DONE);
    start("{\"timeoutSeconds\": 3600}");
    assertThat(asked.tryAcquire(1, TimeUnit.MINUTES)).isTrue();

    assertThat(first.jobs.close(Duration.ofMinutes(1))).isEmpty();
  }

  @Test
  void auditsItsCallerAndMovesOnTheirBehalf() throws InterruptedException {
    List<String> audited = new CopyOnWriteArrayList<>();
    Audit audit =
        FakeNode.stub(
            Audit.class,
            Map.of(
                "change",
                arguments ->
                    audited.add(((Caller) arguments[0]).principal() + " " + arguments[1])));
    Security trusted = Security.TRUSTED;
    first.security =
        new Security(trusted.authenticator(), trusted.access(), trusted.quotas(), audit);
    String url = start("{\"parallel\": 1}");
    assertThat(asked.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    second.json(200, "DELETE", url);
    answer.complete(new AdminResult.Refused(AdminResult.Reason.INVALID_REQUEST, "no room"));
    awaitEnd(url, "cancelled");

    assertThat(audited).containsExactly("alice start-rebalance", "alice cancel-rebalance");
    assertThat(mover.principal()).isEqualTo("alice");
  }

  private String start(String options) {
    return first.send("POST", "/v1/rebalance", options).headers().get("Location");
  }

  private JsonNode awaitEnd(String url, String state) {
    Eventually.holds(
        () -> assertThat(second.json(200, "GET", url).get("state").asText()).isEqualTo(state));
    return second.json(200, "GET", url);
  }

  private static PlannedMove move(int partition, long segment) {
    return new PlannedMove(
        new PartitionName("t", partition),
        new SegmentId(segment),
        new NodeId(2),
        new NodeId(1),
        PlannedMove.Reason.LEADERS);
  }
}
