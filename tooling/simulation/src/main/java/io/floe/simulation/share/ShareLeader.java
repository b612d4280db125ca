package io.floe.simulation.share;

import io.floe.consensus.BrokenInvariant;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.share.AcknowledgeResult;
import io.floe.model.share.Acknowledgement;
import io.floe.model.share.AcquiredRange;
import io.floe.model.share.DeadLetter;
import io.floe.model.share.Delivery;
import io.floe.model.share.EligibleRecords;
import io.floe.model.share.LockOwner;
import io.floe.model.share.ScannedRecords;
import io.floe.model.share.SharePartitionCore;
import io.floe.model.share.SharePolicy;
import io.floe.model.share.ShareRules;
import io.floe.model.share.ShareState;
import io.floe.simulation.World;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The simulator's shell of a [SharePartitionCore]: one load of the state under one leader epoch. A
/// deposed leader keeps running until the coordinator fences it. Once closed, it stays closed.
final class ShareLeader {
  private static final int RETRY_MILLIS = 20;

  /// What the leaders share.
  ///
  /// @param epoch the partition's present leader epoch
  record Cluster(
      World<ShareCase> world,
      Network network,
      QueueLog log,
      StateCoordinator coordinator,
      DeadLetterTopic deadLetters,
      ShareChecks checks,
      ShareRules rules,
      IntSupplier epoch) {}

  /// A worker's request for records.
  ///
  /// @param step when the worker sent it
  /// @param stateEpoch the committed one when the session began
  record Fetch(
      LockOwner member,
      int recordsMax,
      boolean completesBatch,
      int bytesMax,
      long step,
      int stateEpoch) {}

  private record Unconfirmed(long write, Runnable confirm) {}

  private record Loaded(SharePartitionCore core, int stateEpoch, LockChecks locks) {}

  private final Cluster cluster;
  private final World<ShareCase> world;
  private final Network network;
  private final QueueLog log;
  private final int epoch;
  private final SharePolicy policy;
  private final Set<LockOwner> members = new LinkedHashSet<>();
  private final List<Unconfirmed> unconfirmed = new ArrayList<>();
  private @Nullable Loaded loaded;
  private long knownEndOffset;
  private long isolatedUntilMillis;
  private long timerMillis = SharePartitionCore.NEVER;
  private boolean isWritingDeadLetters;
  private boolean isClosed;

  ShareLeader(Cluster cluster, int epoch, SharePolicy policy) {
    this.cluster = cluster;
    this.epoch = epoch;
    this.policy = policy;
    world = cluster.world();
    network = cluster.network();
    log = cluster.log();
    load();
  }

  boolean isClosed() {
    return isClosed;
  }

  void close(String reason) {
    world.tell(() -> "leader " + epoch + " closes: " + reason);
    isClosed = true;
  }

  /// Cuts it off from the coordinator, but not from its workers.
  void isolate(long millis) {
    isolatedUntilMillis = network.nowMillis() + millis;
  }

  private boolean isLeader() {
    return epoch == cluster.epoch().getAsInt();
  }

  private void load() {
    if (!isClosed) {
      network.<Optional<StoredState>>call(
          respond -> cluster.coordinator().read(epoch, respond),
          stored -> stored.ifPresentOrElse(this::onLoaded, () -> close("fenced")),
          this::load);
    }
  }

  private void onLoaded(StoredState stored) {
    world.tell(() -> "leader " + epoch + " loads " + stored);
    SharePartitionCore core =
        new SharePartitionCore(
            stored.state(),
            policy,
            cluster.rules(),
            (outcome, _) -> world.count(ShareCase.valueOf(outcome.name())));
    // The feature level rises during the run.
    if (epoch > 2) {
      core.liftSpanLimit();
    }
    loaded =
        new Loaded(
            core,
            stored.stateEpoch(),
            new LockChecks(cluster.checks(), policy, stored.stateEpoch()));
    update(_ -> members.forEach(core::join));
  }

  /// Changes a loaded core, and starts whatever has become due.
  private void update(Consumer<Loaded> change) {
    Loaded state = loaded;
    if (state == null || isClosed) {
      return;
    }
    SharePartitionCore core = state.core();
    change.accept(state);
    try {
      core.checkState();
    } catch (IllegalStateException e) {
      throw new BrokenInvariant("the core's state is consistent", String.valueOf(e.getMessage()));
    }
    while (!unconfirmed.isEmpty() && core.isCommitted(unconfirmed.getFirst().write())) {
      unconfirmed.removeFirst().confirm().run();
    }
    writeDeadLetters(state);
    write(state);
    if (core.nextDeadlineMillis() < timerMillis) {
      timerMillis = core.nextDeadlineMillis();
      network.after(Math.max(0, timerMillis - network.nowMillis()), this::onTimer);
    }
  }

  private void onTimer() {
    if (network.nowMillis() >= timerMillis) {
      timerMillis = SharePartitionCore.NEVER;
      update(state -> state.core().tick(network.nowMillis()));
    }
  }

  private void write(Loaded state) {
    SharePartitionCore core = state.core();
    ShareState written = core.beginWrite();
    if (written == null) {
      return;
    }
    network.<Boolean>call(
        respond -> {
          if (network.nowMillis() >= isolatedUntilMillis) {
            cluster.coordinator().write(epoch, state.stateEpoch(), written, respond);
          }
        },
        isCommitted -> {
          if (isCommitted) {
            update(_ -> core.writeCommitted());
          } else {
            close("fenced");
          }
        },
        () -> update(_ -> core.writeFailed()));
  }

  private void writeDeadLetters(Loaded state) {
    List<DeadLetter> letters = isWritingDeadLetters ? List.of() : state.core().deadLetters(4);
    if (letters.isEmpty()) {
      return;
    }
    isWritingDeadLetters = true;
    Runnable end = () -> update(_ -> isWritingDeadLetters = false);
    network.<List<DeadLetter>>call(
        respond -> cluster.deadLetters().append(state.stateEpoch(), letters, respond),
        appended -> {
          update(_ -> state.core().deadLettered(appended));
          network.after(appended.isEmpty() ? RETRY_MILLIS : 0, end);
        },
        end);
  }

  void join(LockOwner member) {
    members.add(member);
    update(state -> state.core().join(member));
  }

  void leave(LockOwner member) {
    members.remove(member);
    update(
        state -> {
          state.locks().left(member);
          state.core().leave(member, network.nowMillis());
        });
  }

  /// Responds with the acquired offsets, unless it is closed first.
  void fetch(Fetch fetch, Consumer<List<Long>> respond) {
    if (loaded == null) {
      respond.accept(List.of());
    }
    update(state -> scan(state.core(), () -> acquire(state, fetch, respond)));
  }

  /// Scans may overlap, and a deposed leader sees no new records.
  private void scan(SharePartitionCore core, Runnable then) {
    if (isLeader()) {
      knownEndOffset = log.readableEnd();
    }
    core.logStartsAt(log.startOffset(), log.gaps());
    if (!core.hasRoom()) {
      world.count(ShareCase.WINDOW_FULL);
    }
    if (!core.hasRoom() || core.scanOffset() >= knownEndOffset) {
      then.run();
      return;
    }
    ScannedRecords scanned = core.beginScan(knownEndOffset);
    QueueLog.Read read = log.read(scanned.fromOffset(), knownEndOffset);
    try {
      scanned.add(read.batches(), read.aborts());
      scanned.skipTo(read.nextOffset());
    } catch (InvalidBatchException e) {
      world.tell(() -> "leader " + epoch + " scans a damaged batch");
    }
    network.soon(
        4,
        () ->
            update(
                _ -> {
                  core.admit(scanned, network.nowMillis());
                  then.run();
                }));
  }

  private void acquire(Loaded state, Fetch fetch, Consumer<List<Long>> respond) {
    EligibleRecords eligible =
        state.core().isVerified(fetch.member()) ? state.core().eligible(fetch.recordsMax()) : null;
    Delivery delivery =
        state
            .core()
            .acquire(
                fetch.member(),
                fetch.recordsMax(),
                fetch.completesBatch(),
                fetch.bytesMax(),
                network.nowMillis());
    long counted = eligible == null ? -1 : eligible.firstOffset();
    long acquired = delivery == null ? -1 : delivery.nextOffset();
    ShareChecks.require(
        counted == acquired, ShareChecks.ELIGIBLE, acquired, "is acquired, not " + counted);
    if (delivery == null) {
      respond.accept(List.of());
      return;
    }
    boolean isConfirmed = isLeader() && !world.strikes(100);
    if (!isConfirmed) {
      world.count(ShareCase.LEADER_NOT_CONFIRMED);
    }
    network.soon(
        network.strikes(60, ShareCase.SLOW_READ) ? 2 * policy.lockMillis() : 4,
        () -> {
          read(delivery);
          update(_ -> respond.accept(settle(state, fetch, delivery, isConfirmed)));
        });
  }

  private void read(Delivery delivery) {
    try {
      delivery.skipTo(log.startOffset());
      while (!delivery.isComplete()) {
        QueueLog.Read read = log.read(delivery.nextOffset(), log.endOffset());
        delivery.add(read.batches());
        delivery.skipTo(read.nextOffset());
      }
    } catch (InvalidBatchException e) {
      world.tell(() -> "leader " + epoch + " reads a damaged batch");
    }
  }

  private List<Long> settle(Loaded state, Fetch fetch, Delivery delivery, boolean isConfirmed) {
    long nowMillis = network.nowMillis();
    List<AcquiredRange> ranges = state.core().settle(delivery, isConfirmed, nowMillis);
    List<Long> offsets = new ArrayList<>();
    boolean isAlone = ranges.size() == 1 && ranges.getFirst().recordCount() == 1;
    for (AcquiredRange range : ranges) {
      world.tell(() -> "leader " + epoch + " sends " + range + " to " + fetch.member());
      for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
        state.locks().delivered(fetch.member(), offset, range.deliveryCount(), isAlone, nowMillis);
        offsets.add(offset);
      }
    }
    if (!offsets.isEmpty()) {
      int stateEpoch = Math.max(state.stateEpoch(), fetch.stateEpoch());
      cluster
          .checks()
          .delivered(
              stateEpoch, policy.isOrderedByKey(), fetch.step(), offsets, delivery.batches());
    }
    return offsets;
  }

  /// Calls `confirm` with the state epoch if the acknowledgements are applied and committed.
  void acknowledge(LockOwner member, List<Acknowledgement> acknowledgements, IntConsumer confirm) {
    update(
        state -> {
          long nowMillis = network.nowMillis();
          AcknowledgeResult result = state.core().acknowledge(member, acknowledgements, nowMillis);
          world.tell(
              () -> "leader %d: %s from %s: %s".formatted(epoch, acknowledgements, member, result));
          if (result instanceof AcknowledgeResult.Applied(long write)) {
            state.locks().applied(member, acknowledgements, nowMillis);
            Runnable respond = () -> confirm.accept(state.stateEpoch());
            if (state.core().isCommitted(write)) {
              respond.run();
            } else {
              unconfirmed.add(new Unconfirmed(write, respond));
            }
          } else {
            world.count(ShareCase.ACKNOWLEDGEMENT_REFUSED);
            state.locks().refused(member, acknowledgements, nowMillis);
          }
        });
  }
}
