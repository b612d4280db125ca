package io.floe.client;

import static io.floe.model.share.Acknowledgement.Type.ACCEPT;
import static io.floe.model.share.Acknowledgement.Type.REJECT;
import static io.floe.model.share.Acknowledgement.Type.RELEASE;
import static io.floe.model.share.Acknowledgement.Type.RENEW;
import static io.floe.model.share.Acknowledgement.Type.RETURN;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.HostPort;
import io.floe.client.ShareAcknowledgement.Outcome;
import io.floe.client.ShareCore.Acknowledge;
import io.floe.client.ShareCore.Await;
import io.floe.client.ShareCore.Effect;
import io.floe.client.ShareCore.Fetch;
import io.floe.client.ShareLocks.Failure;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.share.Acknowledgement;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The decisions of a share source, without threads or time.
final class ShareCoreTest {
  private static final long SECOND = 1_000_000_000;
  private static final long LOCK = 30 * SECOND;
  private static final long BACKOFF = SECOND / 10;
  private static final int UNACKNOWLEDGED_MAX = 10;
  private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
  private static final Connections UNUSED = new Connections(RemoteSettings.defaults("test"), null);
  private static final ShareLeader A = new ShareLeader.Remote(UNUSED, new HostPort("a", 1));
  private static final ShareLeader B = new ShareLeader.Remote(UNUSED, new HostPort("b", 1));

  private final ShareCore core =
      new ShareCore(new ShareCore.Limits(UNACKNOWLEDGED_MAX, 2, 60 * SECOND, BACKOFF, 5 * SECOND));
  private final List<Effect> effects = new ArrayList<>();
  private final TreeSet<Long> timers = new TreeSet<>();
  private final Map<HeldRecord, Outcome> outcomes = new HashMap<>();
  private long now;
  private long nextOffset;

  /// The effects of a type that have not been taken yet.
  private <T extends Effect> List<T> take(Class<T> type) {
    for (Effect effect = core.nextEffect(); effect != null; effect = core.nextEffect()) {
      switch (effect) {
        case ShareCore.TickAt tick -> timers.add(tick.nanos());
        case ShareCore.Resolved resolved ->
            assertThat(outcomes.put(resolved.record(), resolved.outcome())).isNull();
        default -> effects.add(effect);
      }
    }
    List<T> found = effects.stream().filter(type::isInstance).map(type::cast).toList();
    effects.removeIf(type::isInstance);
    return found;
  }

  private <T extends Effect> T one(Class<T> type) {
    List<T> found = take(type);
    assertThat(found).hasSize(1);
    return found.getFirst();
  }

  private @Nullable Outcome outcome(HeldRecord record) {
    take(ShareCore.Resolved.class);
    return outcomes.get(record);
  }

  /// Fires only the timers that the core has asked for.
  private void pass(long nanos) {
    long end = now + nanos;
    take(ShareCore.TickAt.class);
    while (!timers.isEmpty() && timers.first() <= end) {
      now = Math.max(now, timers.removeFirst());
      core.tick(now);
      take(ShareCore.TickAt.class);
    }
    now = end;
  }

  private void route(@Nullable ShareLeader... leaders) {
    List<ShareCore.Route> routes = new ArrayList<>();
    for (int i = 0; i < leaders.length; i++) {
      routes.add(
          new ShareCore.Route(new PartitionId(TOPIC, i), new TopicPartition("t", i), leaders[i]));
    }
    core.route(routes, now);
  }

  private void openSessions() {
    take(ShareCore.Open.class).forEach(open -> core.opened(open.session(), now));
  }

  private Fetch demand() {
    assertThat(core.poll(now)).isNull();
    openSessions();
    return one(Fetch.class);
  }

  private void deliver(Fetch fetch, int count) {
    List<FetchedRecord> records = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      records.add(new FetchedRecord(nextOffset++, 1, ByteBuffer.allocate(0), i));
    }
    core.fetched(fetch, records, LOCK, now);
  }

  private HeldRecord emit() {
    return Objects.requireNonNull(core.poll(now)).held();
  }

  /// Emits records from leader A. Full fetches bring 1, 2, 4 and 3, so the rest is buffered.
  private List<HeldRecord> emit(int count) {
    route(A);
    List<HeldRecord> emitted = new ArrayList<>();
    while (emitted.size() < count) {
      ShareCore.Buffered next = core.poll(now);
      if (next == null) {
        openSessions();
        Fetch fetch = one(Fetch.class);
        deliver(fetch, fetch.recordsMax());
      } else {
        emitted.add(next.held());
      }
    }
    return emitted;
  }

  private Acknowledge sent(Acknowledgement... ranges) {
    Acknowledge request = one(Acknowledge.class);
    assertThat(ShareLocks.ranges(request)).containsExactly(ranges);
    return request;
  }

  private void confirm(Acknowledgement... ranges) {
    core.acknowledged(sent(ranges), LOCK, now);
  }

  private static Acknowledgement range(long first, long last, Acknowledgement.Type type) {
    return new Acknowledgement(first, last, type);
  }

  @Test
  void acquiresOnlyOnDemand() {
    route(A);
    assertThat(take(Effect.class)).isEmpty();

    deliver(demand(), 1);
    one(ShareCore.Available.class);
    emit();

    assertThat(take(Effect.class)).isEmpty();
  }

  @Test
  void acquiresNoMoreThanItsLimitUntilAnOutcomeArrives() {
    List<HeldRecord> held = emit(UNACKNOWLEDGED_MAX);
    assertThat(core.poll(now)).isNull();
    core.acknowledge(held.getFirst(), ACCEPT, now);
    assertThat(take(Fetch.class)).isEmpty();

    confirm(range(0, 0, ACCEPT));

    assertThat(one(Fetch.class).recordsMax()).isEqualTo(1);
  }

  @Test
  void fetchesLessForASlowStream() {
    emit(3);
    Fetch fetch = demand();
    assertThat(fetch.recordsMax()).isEqualTo(4);
    deliver(fetch, 4);
    pass(2 * ShareCore.BRISK_NANOS);
    IntStream.range(0, 4).forEach(_ -> emit());

    assertThat(demand().recordsMax()).isEqualTo(2);
  }

  @Test
  void partitionsTakeTurnsAndAnIdleOneReservesNothing() {
    route(A, B, A);
    assertThat(core.poll(now)).isNull();
    openSessions();
    List<Fetch> first = take(Fetch.class);
    assertThat(first).hasSize(2);
    deliver(first.getFirst(), 0);
    Await idle = one(Await.class);
    Fetch third = one(Fetch.class);
    assertThat(third.session().leader).isEqualTo(B);
    deliver(first.getLast(), 0);
    deliver(third, 0);
    assertThat(take(Fetch.class)).isEmpty();

    core.woken(idle, false, now);

    assertThat(one(Fetch.class).cursor()).isSameAs(idle.cursor());
  }

  @Test
  void backsOffFromAPartitionThatWakesItForNothing() {
    route(A);
    deliver(demand(), 0);
    for (int i = 0; i < ShareCore.EMPTY_FETCHES_MAX; i++) {
      core.woken(one(Await.class), false, now);
      deliver(one(Fetch.class), 0);
    }
    assertThat(take(Effect.class)).isEmpty();
    pass(BACKOFF);
    one(Fetch.class);
  }

  @Test
  void sendsADecisionAtOnceAndBatchesOnlyBehindARequest() {
    List<HeldRecord> held = emit(5);
    core.acknowledge(held.get(4), ACCEPT, now);
    Acknowledge first = sent(range(4, 4, ACCEPT));
    core.acknowledge(held.get(3), REJECT, now);
    core.acknowledge(held.get(1), ACCEPT, now);
    core.acknowledge(held.get(2), RELEASE, now);
    core.acknowledge(held.get(0), ACCEPT, now);
    assertThat(take(Acknowledge.class)).isEmpty();
    assertThat(outcome(held.get(4))).isNull();

    core.acknowledged(first, LOCK, now);

    assertThat(outcome(held.get(4))).isEqualTo(Outcome.CONFIRMED);
    sent(range(0, 1, ACCEPT), range(2, 2, RELEASE), range(3, 3, REJECT));
  }

  @Test
  void oneLostLockDoesNotCostItsNeighbours() {
    List<HeldRecord> held = emit(3);
    held.forEach(record -> core.acknowledge(record, ACCEPT, now));
    confirm(range(0, 0, ACCEPT));

    core.acknowledgeFailed(sent(range(1, 2, ACCEPT)), Failure.NOT_HELD, now);
    core.acknowledgeFailed(sent(range(1, 1, ACCEPT)), Failure.NOT_HELD, now);
    confirm(range(2, 2, ACCEPT));

    assertThat(held)
        .map(this::outcome)
        .containsExactly(Outcome.CONFIRMED, Outcome.LOCK_LOST, Outcome.CONFIRMED);
  }

  @Test
  void renewsUntilTheProcessingTimeIsUpAndThenSendsNothing() {
    HeldRecord held = emit(1).getFirst();
    for (int i = 0; i < 5; i++) {
      pass(LOCK / 3);
      confirm(range(0, 0, RENEW));
    }
    pass(LOCK);
    assertThat(one(ShareCore.Expired.class).records()).isEqualTo(1);

    core.acknowledge(held, ACCEPT, now);

    assertThat(outcome(held)).isEqualTo(Outcome.LOCK_LOST);
    assertThat(take(Acknowledge.class)).isEmpty();
  }

  @Test
  void keepsBufferedRecordsWhileTheStreamMakesProgress() {
    List<HeldRecord> held = emit(4);
    held.forEach(record -> core.acknowledge(record, ACCEPT, now));
    confirm(range(0, 0, ACCEPT));
    confirm(range(1, 3, ACCEPT));
    for (int offset = 4; offset <= 6; offset++) {
      for (int i = 0; i < 5; i++) {
        pass(LOCK / 3);
        confirm(range(offset, 6, RENEW));
      }
      core.acknowledge(emit(), ACCEPT, now);
      confirm(range(offset, offset, ACCEPT));
    }
    take(ShareCore.Resolved.class);
    assertThat(outcomes.values()).hasSize(7).containsOnly(Outcome.CONFIRMED);
  }

  @Test
  void aLockOutlivesARefusedRenewal() {
    HeldRecord held = emit(1).getFirst();
    pass(LOCK / 3);
    core.acknowledgeFailed(sent(range(0, 0, RENEW)), Failure.NOT_HELD, now);
    pass(LOCK / 2);

    core.acknowledge(held, ACCEPT, now);

    confirm(range(0, 0, ACCEPT));
    assertThat(outcome(held)).isEqualTo(Outcome.CONFIRMED);
  }

  @Test
  void noticesAnExpiryBeforeItsTimerFires() {
    HeldRecord held = emit(2).getFirst();
    now += LOCK;

    core.acknowledge(held, ACCEPT, now);

    assertThat(outcome(held)).isEqualTo(Outcome.LOCK_LOST);
    assertThat(take(Acknowledge.class)).isEmpty();
    assertThat(core.poll(now)).as("the buffered record").isNull();
  }

  @Test
  void doesNotTrustAConfirmationIfTheLockMayHaveExpired() {
    route(A);
    Fetch fetch = demand();
    now += LOCK;
    deliver(fetch, 1);
    HeldRecord held = emit();

    core.acknowledge(held, ACCEPT, now);

    confirm(range(0, 0, ACCEPT));
    assertThat(outcome(held)).isEqualTo(Outcome.UNKNOWN);
  }

  @Test
  void anEarlierDeliveryCannotAcknowledgeALaterOne() {
    HeldRecord earlier = emit(1).getFirst();
    nextOffset = 0;
    deliver(demand(), 1);

    core.acknowledge(earlier, RELEASE, now);

    assertThat(outcome(earlier)).isEqualTo(Outcome.LOCK_LOST);
    assertThat(take(Acknowledge.class)).isEmpty();
  }

  @Test
  void losesItsLocksWithItsSessionAndOpensAnother() {
    List<HeldRecord> held = emit(4);
    core.acknowledge(held.get(0), ACCEPT, now);
    core.acknowledge(held.get(1), ACCEPT, now);
    Acknowledge inFlight = one(Acknowledge.class);

    core.sessionEnded(inFlight.locks().session, "connection lost", now);
    core.acknowledgeFailed(inFlight, Failure.UNKNOWN, now);
    core.acknowledge(held.get(2), ACCEPT, now);

    assertThat(held.subList(0, 3))
        .map(this::outcome)
        .containsExactly(Outcome.UNKNOWN, Outcome.LOCK_LOST, Outcome.LOCK_LOST);
    assertThat(demand().session()).isNotSameAs(inFlight.locks().session);
  }

  @Test
  void keepsItsLocksWithoutALeaderOrAnAssignmentButNotUnderAnotherLeader() {
    List<HeldRecord> held = emit(3);
    route((ShareLeader) null);
    route();
    core.acknowledge(held.get(0), ACCEPT, now);
    confirm(range(0, 0, ACCEPT));
    assertThat(take(ShareCore.Close.class)).isEmpty();

    route(B);

    assertThat(one(ShareCore.Close.class).session().leader).isEqualTo(A);
    core.acknowledge(held.get(1), ACCEPT, now);
    assertThat(outcome(held.get(1))).isEqualTo(Outcome.LOCK_LOST);
    assertThat(demand().session().leader).isEqualTo(B);
  }

  @Test
  void failsOnlyAfterFailingForLongWithDemand() {
    HeldRecord held = emit(1).getFirst();
    Fetch fetch = demand();
    for (long spent = 0; spent <= 5 * SECOND; spent += BACKOFF) {
      core.fetchFailed(fetch, true, "not the leader", now);
      pass(BACKOFF);
      fetch = one(Fetch.class);
    }
    assertThat(held.hasEnded).isTrue();
    assertThat(take(ShareCore.Unavailable.class)).isEmpty();

    core.fetchFailed(fetch, true, "not the leader", now);

    assertThat(one(ShareCore.Unavailable.class).cause()).isEqualTo("not the leader");
  }

  @Test
  void aStopReturnsTheBufferAndWaitsForTheEmittedRecords() {
    List<HeldRecord> held = emit(2);
    core.stop(now);
    confirm(range(2, 2, RETURN));
    pass(LOCK / 3);
    confirm(range(0, 1, RENEW));
    held.forEach(record -> core.acknowledge(record, ACCEPT, now));
    confirm(range(0, 0, ACCEPT));
    assertThat(take(ShareCore.Finished.class)).isEmpty();

    confirm(range(1, 1, ACCEPT));

    one(ShareCore.Close.class);
    one(ShareCore.Finished.class);
  }

  @Test
  void aShutdownWaitsOnlyForDecisionsAndReturnsALateFetch() {
    List<HeldRecord> held = emit(3);
    Fetch late = demand();
    core.acknowledge(held.get(0), ACCEPT, now);
    core.shutdown(now);
    deliver(late, 2);
    confirm(range(0, 0, ACCEPT));
    assertThat(take(ShareCore.Close.class)).isEmpty();

    confirm(range(3, 4, RETURN));

    one(ShareCore.Close.class);
    one(ShareCore.Finished.class);
    core.acknowledge(held.get(1), ACCEPT, now);
    assertThat(outcome(held.get(1))).isEqualTo(Outcome.LOCK_LOST);
  }

  @Test
  void aShutdownWaitsForAFetchInFlightToReturnItsRecords() {
    route(A);
    Fetch late = demand();
    core.shutdown(now);
    assertThat(take(ShareCore.Close.class)).isEmpty();

    deliver(late, 1);
    confirm(range(0, 0, RETURN));
    one(ShareCore.Finished.class);
  }

  @Test
  void aShutdownDoesNotWaitForEverForAFetch() {
    route(A);
    demand();
    core.shutdown(now);

    pass(ShareCore.LAST_FETCHES_NANOS);
    one(ShareCore.Finished.class);
  }

  @Test
  void returnsTheBufferOfAStalledStreamBeforeItsLocksExpire() {
    emit(2);
    for (int i = 0; i < 5; i++) {
      pass(LOCK / 3);
      confirm(range(0, 2, RENEW));
    }
    pass(LOCK / 3);

    Acknowledge returned = sent(range(2, 2, RETURN));
    assertThat(core.poll(now)).isNull();
    deliver(one(Fetch.class), 0);
    core.shutdown(now);
    assertThat(take(ShareCore.Finished.class)).isEmpty();
    core.acknowledged(returned, LOCK, now);
    one(ShareCore.Finished.class);
  }

  @Test
  void returnsTheBufferIfTheGroupForbidsRenewals() {
    emit(2);
    pass(LOCK / 3);
    core.acknowledgeFailed(sent(range(0, 2, RENEW)), Failure.NOT_HELD, now);
    for (int offset = 0; offset <= 2; offset++) {
      core.acknowledgeFailed(sent(range(offset, offset, RENEW)), Failure.NOT_HELD, now);
    }

    sent(range(2, 2, RETURN));
  }
}
