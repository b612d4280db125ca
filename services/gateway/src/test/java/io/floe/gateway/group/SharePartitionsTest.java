package io.floe.gateway.group;

import static io.floe.gateway.group.QueueNode.soon;
import static io.floe.model.share.Acknowledgement.Type.ACCEPT;
import static io.floe.model.share.Acknowledgement.Type.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.api.limits.Limit;
import io.floe.api.log.AppendResult;
import io.floe.api.share.ShareError;
import io.floe.api.share.ShareException;
import io.floe.api.share.ShareFetch;
import io.floe.api.share.ShareSession;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.share.ShareKey;
import io.floe.gateway.share.StateStore;
import io.floe.model.batch.Compression;
import io.floe.model.metadata.TopicNames;
import io.floe.model.share.ShareState;
import io.floe.model.share.ShareStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Share partitions with their coordinators and their log, through the node API.
final class SharePartitionsTest {

  private static void assertFails(ShareError error, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(ShareException.class, e -> assertThat(e.error()).isEqualTo(error));
  }

  @Test
  void anAcceptIsConfirmedAndFreesItsKeyOnlyOnceItIsCommitted() {
    try (QueueNode node = new QueueNode("", "floe.share.order", "key")) {
      node.records.fillOne("k", "first", List.of());
      node.records.fillOne("k", "second", List.of());
      ShareSession worker = node.open("a");
      assertThat(node.acquire(worker, 9)).containsExactly("0-0x1");
      ShareStatus.Blocker blocker = node.status().records().blockers().getFirst();
      assertThat(blocker.memberId()).isEqualTo("a");
      assertThat(node.status().keys().get(blocker.offset())).asString().isEqualTo("k");

      node.states().holdCommits();
      CompletableFuture<Void> accepted = node.send(worker, 0, 0, ACCEPT);
      soon().until(() -> node.states().heldCommits() == 1);
      assertThat(node.ranges(node.start(worker, 9, 0))).isEmpty();
      assertThat(accepted).isNotDone();

      ShareFetch waiting = node.start(worker, 9, 30_000);
      node.states().commitHeld();
      accepted.join();
      assertThat(node.ranges(waiting)).containsExactly("1-1x1");
    }
  }

  @Test
  void aNewLeaderContinuesFromCheckpointsWithoutTheLocks() {
    try (QueueNode node = new QueueNode("checkpoint-bytes = 1 KiB")) {
      node.records.fill(100, 10);
      ShareSession worker = node.open("a");
      assertThat(node.acquire(worker, 100)).containsExactly("0-99x1");
      node.acknowledge(worker, 3, 3, RELEASE);
      for (int offset = 0; offset < 98; offset++) {
        if (offset != 3) {
          node.acknowledge(worker, offset, offset, ACCEPT);
        }
      }
      soon().until(() -> node.states().logStartOffset() > 0);

      // The coordinator loads its state again, and the locks outlast that.
      node.states().refuse(AppendResult.Reason.NOT_WRITER);
      CompletableFuture<Void> accepted = node.send(worker, 99, 99, ACCEPT);
      soon().until(() -> node.status().problem() != null);
      node.states().refuse(null);
      accepted.join();

      node.records.newEpoch();
      assertThat(node.acquire(node.open("b"), 100)).containsExactly("3-3x2", "98-98x1");
      assertFails(ShareError.NOT_LEADER, () -> node.acknowledge(worker, 98, 98, ACCEPT));
    }
  }

  @Test
  void aFirstFetchIsFilledAcrossBatchesOfAnySizeAndSegments() {
    try (QueueNode node = new QueueNode("")) {
      node.records.batchesPerSegment = 2;
      for (int bytes : new int[] {5, 3_000, 5, 90_000, 5}) {
        node.records.fillOne("k", "x".repeat(bytes), List.of());
      }

      assertThat(node.acquire(node.open("a"), 500)).containsExactly("0-4x1");
    }
  }

  @Test
  void aFetchWaitsForItsMinimumOfBytesOrItsTime() {
    try (QueueNode node = new QueueNode("")) {
      node.records.fill(1, 1);
      ShareSession worker = node.open("a");
      ShareFetch waiting = node.startWithMinimum(worker, 1_000, 60_000);
      soon().ignoreExceptions().until(() -> node.status().records().available() == 1);
      node.records.fillOne("k", "x".repeat(1_000), List.of());
      assertThat(node.ranges(waiting)).containsExactly("0-1x1");

      node.records.fill(1, 1);
      soon()
          .until(
              () -> node.ranges(node.startWithMinimum(worker, 1_000, 50)),
              List.of("2-2x1")::equals);
    }
  }

  @Test
  void aPartitionWhoseStateCannotBeLoadedIsNotShownAsIdle() {
    try (QueueNode node = new QueueNode("")) {
      node.states().depose();
      node.start(node.open("a"), 1, 30_000);

      soon().ignoreExceptions().until(() -> node.status().problem() != null);
      assertThat(node.status().problem()).startsWith("the group's state is unavailable");
      assertThat(node.status().isLoaded()).isFalse();
    }
  }

  @Test
  void aLeaderThatIsNotConfirmedDeliversNothing() {
    try (QueueNode node = new QueueNode("")) {
      node.records.fill(1, 1);
      node.records.depose();
      assertFails(ShareError.NOT_LEADER, () -> node.acquire(node.open("a"), 1));
      assertThat(GroupNode.join(node.groups.sharePartitions().status("g", node.records.id())))
          .isEmpty();
    }
  }

  @Test
  void aCoordinatorThatIsNotConfirmedReturnsNoState() {
    try (QueueNode node = new QueueNode("")) {
      ShareStates store = new ShareStates(node.log, node.log.peers(), node.groups);
      ShareKey key = new ShareKey("g", node.records.id());
      int stateEpoch = GroupNode.join(store.read(key, 5)).stateEpoch();
      ShareState state = new ShareState(1, List.of());
      assertFails(
          ShareError.NOT_LEADER, () -> GroupNode.join(store.write(key, 4, stateEpoch, state)));
      node.states().depose();
      assertThatThrownBy(() -> GroupNode.join(store.read(key, 5)))
          .isInstanceOf(NotCoordinatorException.class);
    }
  }

  /// Both resets have the same state epoch, because the group has had no member.
  @Test
  void aResetTakesEffectAlthoughAnOldSessionKeepsTheStateLoaded() {
    try (QueueNode node = new QueueNode("")) {
      node.records.fill(4, 4);
      ShareSession old = node.open("old");
      assertThat(node.acquire(old, 4)).containsExactly("0-3x1");
      node.acknowledge(old, 0, 2, ACCEPT);
      node.reset(1);
      assertThat(node.acquire(node.open("new"), 4)).containsExactly("1-3x1");
      assertFails(ShareError.NOT_LEADER, () -> node.acknowledge(old, 3, 3, ACCEPT));
    }
  }

  @Test
  void aNewCoordinatorRefusesTheStateOfADeletedGroup() {
    try (QueueNode node = new QueueNode("")) {
      ShareKey key = new ShareKey("g", node.records.id());
      ShareStates before = new ShareStates(node.log, node.log.peers(), node.groups);
      int stateEpoch = GroupNode.join(before.read(key, 5)).stateEpoch();
      var context = GroupRpc.context(ApiKeys.DELETE_GROUPS, (short) 2);
      node.groups.service().deleteGroups(context, List.of("g"), BufferSupplier.NO_CACHING).join();
      node.reset(3);
      node.groups.close();

      try (var restarted = ConsumerGroups.start(node.log, GatewayFixture.groupSettings(""))) {
        ShareStates store = new ShareStates(node.log, node.log.peers(), restarted);
        ShareState stale = new ShareState(9, List.of());
        soon()
            .untilAsserted(
                () ->
                    assertFails(
                        ShareError.NOT_LEADER,
                        () -> GroupNode.join(store.write(key, 5, stateEpoch, stale))));
        // The write was refused as soon as its record was replayed, before the load had ended.
        StateStore.Stored stored =
            soon()
                .ignoreException(CoordinatorLoadInProgressException.class)
                .until(() -> GroupNode.join(store.read(key, 5)), _ -> true);
        assertThat(stored)
            .isEqualTo(new StateStore.Stored(new ShareState(3, List.of()), stateEpoch));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"earliest, 0", "by_duration:PT1H, 1", "latest, 2"})
  void aNewGroupStoresWhereItStarts(String reset, long start) {
    try (QueueNode node = new QueueNode("", "share.auto.offset.reset", reset)) {
      node.records.fill(
          2, 1, Compression.NONE, offset -> offset == 0 ? 1 : System.currentTimeMillis());
      node.reset(-1);
      ShareSession worker = node.open("a");
      worker.await(node.records.id(), () -> {}).close();
      ShareStates store = new ShareStates(node.log, node.log.peers(), node.groups);
      ShareKey key = new ShareKey("g", node.records.id());
      soon()
          .until(
              () ->
                  GroupNode.join(store.read(key, node.records.epoch())).state().startOffset()
                      == start);
    }
  }

  @Test
  void readCommittedFinishesAbortedRecordsAndWaitsForOpenOnes() {
    try (QueueNode node = new QueueNode("", "share.isolation.level", "read_committed")) {
      node.records.fillTransactional(1, 2);
      node.records.endTransaction(1, false);
      node.records.fillTransactional(2, 2);
      ShareSession worker = node.open("a");
      ShareFetch waiting = node.start(worker, 9, 30_000);
      soon().ignoreExceptions().until(() -> node.status().records().startOffset() == 3);
      assertThat(waiting.result().toCompletableFuture()).isNotDone();
      node.records.endTransaction(2, true);
      assertThat(node.ranges(waiting)).containsExactly("3-4x1");
      node.acknowledge(worker, 3, 4, ACCEPT);
      assertThat(node.status().records().startOffset()).isEqualTo(6);
    }
  }

  @Test
  void damageIsReportedAndNeverSkippedButRetentionMovesOn() {
    try (QueueNode node = new QueueNode("")) {
      node.records.fill(6, 2);
      node.records.damageBelow(2);
      ShareFetch waiting = node.start(node.open("a"), 9, 30_000);
      soon().ignoreExceptions().until(() -> node.status().problem() != null);
      assertThat(node.status().problem()).startsWith("the log cannot be read");
      assertThat(node.status().records().startOffset()).isZero();
      node.records.deleteBelow(2);
      assertThat(node.ranges(waiting)).containsExactly("2-5x1");
      assertThat(node.status().problem()).isNull();
    }
  }

  @Test
  void aChangeOfOrderReloadsThePartition() {
    try (QueueNode node = new QueueNode("")) {
      for (int i = 0; i < 3; i++) {
        node.records.fillOne("k", "v", List.of());
      }
      ShareSession worker = node.open("a");
      assertThat(node.acquire(worker, 1)).containsExactly("0-0x1");
      node.configure("floe.share.order", "key");
      soon()
          .until(
              () ->
                  node.groups
                      .sharePartitions()
                      .status("g", node.records.id())
                      .toCompletableFuture()
                      .join()
                      .isEmpty());
      assertThat(node.acquire(node.open("b"), 9)).containsExactly("0-0x1");
    }
  }

  @Test
  void aGroupWithoutStateAndASessionBeyondTheLimitAreRefused() {
    try (QueueNode node =
        new QueueNode("kafka.group.share { max.share.sessions = 2, max.size = 2 }")) {
      ShareSession unknown = node.log.groups().shareGroups().open(Caller.NODE, "other", "a");
      assertFails(ShareError.NOT_INITIALIZED, () -> node.acquire(unknown, 1));
      node.open("b");
      assertFails(ShareError.SESSION_LIMIT, () -> node.open("c"));
      assertThat(node.log.limitsReached()).contains(Limit.SHARE_SESSIONS);
      unknown.close();
      unknown.close();
      node.open("c");
      assertFails(ShareError.SESSION_LIMIT, () -> node.open("d"));
    }
  }

  @Test
  void invalidConfigsAndSettingsAreNamed() {
    try (QueueNode node = new QueueNode("kafka.share.coordinator.state.topic.num.partitions = 3")) {
      assertThat(node.log.topic(TopicNames.SHARE_GROUP_STATE).partitions()).hasSize(3);
      Map.of(
              "floe.share.order=Key", "none, key",
              "floe.share.retry.backoff.ms=-1", "at least 0",
              "floe.share.retry.backoff.ms=60001", "exceeds floe.share.retry.backoff.max.ms=60000",
              "errors.deadletterqueue.topic.name=failed", "must start with 'dlq.'",
              "errors.deadletterqueue.topic.name=dlq.a b", "is invalid",
              "share.delivery.count.limit=11", "2 to 10")
          .forEach(
              (config, problem) -> {
                String[] parts = config.split("=", 2);
                assertThat(node.groups.configs().problem(Map.of(parts[0], parts[1])))
                    .contains(problem);
              });
    }
    assertThatThrownBy(
            () ->
                GatewayFixture.groupSettings(
                    "kafka.share.coordinator.snapshot.update.records.per.snapshot = 5\n"
                        + "kafka.group.share.delivery.count.limit = 1"))
        .hasMessageContaining("every record of the state topic is a snapshot")
        .hasMessageContaining("group.share.delivery.count.limit");
  }

  @Test
  @Tag("full")
  void aLockExpiresAndTheRecordReturnsAfterItsDelay() {
    try (QueueNode node =
        new QueueNode(
            "kafka.group.share { record.lock.duration.ms = 1000, min.record.lock.duration.ms = 1000 }",
            "floe.share.retry.backoff.ms",
            "500")) {
      node.records.fill(1, 1);
      ShareSession stalled = node.open("a");
      long beganNanos = System.nanoTime();
      assertThat(node.acquire(stalled, 1)).containsExactly("0-0x1");
      assertThat(node.acquire(node.open("b"), 1)).containsExactly("0-0x2");
      assertThat(Duration.ofNanos(System.nanoTime() - beganNanos))
          .isGreaterThan(Duration.ofMillis(1_490));
      assertFails(ShareError.LOCK_NOT_HELD, () -> node.acknowledge(stalled, 0, 0, ACCEPT));
    }
  }

  @Test
  @Tag("full")
  void aSessionThatWasSilentNoticesAResetAndAnUnusedPartitionIsUnloaded() {
    try (QueueNode node = new QueueNode("")) {
      node.records.fill(9, 3);
      ShareSession worker = node.open("a");
      assertThat(node.acquire(worker, 1)).containsExactly("0-0x1");
      node.reset(7);
      soon().pollDelay(Duration.ofMillis(2_100)).until(() -> true);
      assertFails(ShareError.NOT_LEADER, () -> node.acquire(worker, 9));
      assertThat(node.acquire(worker, 9)).containsExactly("7-8x1");
      node.acknowledge(worker, 7, 8, ACCEPT);
      worker.close();
      soon()
          .until(
              () ->
                  node.groups
                      .sharePartitions()
                      .status("g", node.records.id())
                      .toCompletableFuture()
                      .join()
                      .isEmpty());
      assertThat(node.records.openWaits()).isZero();
      assertThat(node.log.openSlices()).isZero();
    }
  }
}
