package io.floe.simulation.share;

import io.floe.consensus.BrokenInvariant;
import io.floe.model.share.SharePolicy;
import io.floe.model.share.ShareState;
import io.floe.simulation.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Workers share one partition while its leaders, its coordinator, its dead-letter topic and they
/// themselves fail. When the faults and the producers stop, the group's lag must reach 0.
///
/// The seed also draws the group's configs and the number of workers and keys.
public final class ShareSimulation {
  private static final int FAULT_MILLIS = 6_000;
  private static final int CALM_MILLIS_MAX = 120_000;
  private static final int LOCK_MILLIS = 200;

  private final World<ShareCase> world;
  private final Network network;
  private final QueueLog log;
  private final ShareChecks checks;
  private final StateCoordinator coordinator;
  private final ShareLeader.Cluster cluster;
  private final List<Worker> workers = new ArrayList<>();
  private final Map<Integer, ShareLeader> leaders = new HashMap<>();
  private SharePolicy policy;
  private int epoch = 1;

  private boolean isResetting;

  private ShareSimulation(World<ShareCase> world, ShareBug bug) {
    this.world = world;
    network = new Network(world);
    // The first draws of neighbouring seeds are alike.
    var _ = world.below(2);
    log = new QueueLog(world);
    policy =
        new SharePolicy(
            world.below(3) > 0,
            4 << world.below(5),
            2 + world.below(4),
            LOCK_MILLIS,
            20L * world.below(3),
            100,
            true,
            world.below(3) > 0);
    checks = new ShareChecks(log, policy);
    coordinator = new StateCoordinator(world, network, checks, bug);
    cluster =
        new ShareLeader.Cluster(
            world,
            network,
            log,
            coordinator,
            new DeadLetterTopic(world, network, checks),
            checks,
            bug.rules(log),
            () -> epoch);
    for (int count = 2 + world.below(4); count > 0; count--) {
      workers.add(new Worker(cluster, this::leaderInMetadata, "worker-" + count, LOCK_MILLIS));
    }
  }

  /// Returns how often each case occurred.
  ///
  /// Errors: [BrokenInvariant].
  public static Map<ShareCase, Long> run(
      long seed, ShareBug bug, @Nullable Consumer<String> story) {
    World<ShareCase> world = new World<>(seed, ShareCase.class, story);
    new ShareSimulation(world, bug).run();
    return world.faults();
  }

  private void run() {
    world.tell(policy::toString);
    workers.forEach(Worker::start);
    repeat(40 + 40 * world.below(3), "a batch is produced", log::produce);
    repeat(150, "a transaction may end", log::endTransaction);
    repeat(8_000, "a seal leaves a gap", log::forceGap);
    repeat(4_000, "retention", log::deleteRecords);
    repeat(2_500, "compaction", log::compact);
    repeat(700, "a worker crashes", () -> anyWorker().crash());
    repeat(500, "a worker stalls", () -> anyWorker().stall());
    repeat(900, "the leader changes", this::changeLeader);
    repeat(5_000, "the order changes", this::changeOrder);
    repeat(300, "a checkpoint", coordinator::checkpoint);
    repeat(1_000, "the coordinator fails over", coordinator::failOver);
    repeat(2_500, "the dead-letter topic disappears", cluster.deadLetters()::disappear);
    repeat(3_000, "the group is emptied", this::emptyAndReset);
    while (network.nowMillis() < FAULT_MILLIS) {
      world.step();
    }
    world.calmDown();
    while (log.hasOpenTransactions()) {
      log.endTransaction();
    }
    while (isResetting || lag() > 0) {
      if (network.nowMillis() > FAULT_MILLIS + CALM_MILLIS_MAX) {
        throw new BrokenInvariant(
            ShareChecks.NOTHING_LOST,
            "the log ends at "
                + log.endOffset()
                + ", and the group stays at "
                + checks.committed());
      }
      world.step();
    }
  }

  private long lag() {
    ShareState state = checks.committed().state();
    return log.gaps().count(state.startOffset(), log.endOffset()) - state.finishedCount(log.gaps());
  }

  /// Repeats an event until the calm, on average once in so many milliseconds.
  private void repeat(int meanMillis, String name, Runnable event) {
    network.soon(
        2L * meanMillis,
        () -> {
          if (!world.isCalm()) {
            world.tell(() -> name);
            event.run();
            repeat(meanMillis, name, event);
          }
        });
  }

  private Worker anyWorker() {
    return workers.get(world.below(workers.size()));
  }

  /// A node that has closed its share partition loads it again for the next request.
  private ShareLeader leader(int leaderEpoch) {
    return leaders.compute(
        leaderEpoch,
        (_, old) ->
            old == null || old.isClosed() ? new ShareLeader(cluster, leaderEpoch, policy) : old);
  }

  private ShareLeader leaderInMetadata() {
    return leader(epoch > 1 && world.strikes(8) ? epoch - 1 : epoch);
  }

  private void changeLeader() {
    ShareLeader old = leader(epoch++);
    if (world.below(3) == 0) {
      world.count(ShareCase.LEADER_CRASH);
      old.close("crashed");
    } else {
      world.count(ShareCase.LEADER_DEPOSED);
      old.isolate(world.below(2) * 1_000L);
    }
  }

  /// The leader loads the state again in the same epoch, so its earlier writes are not fenced.
  private void changeOrder() {
    world.count(ShareCase.ORDER_CHANGED);
    policy =
        new SharePolicy(
            !policy.isOrderedByKey(),
            policy.unfinishedMax(),
            policy.deliveriesMax(),
            policy.lockMillis(),
            policy.backoffMillis(),
            policy.backoffMaxMillis(),
            policy.mayRenew(),
            policy.hasDeadLetters());
    leader(epoch).close("the order has changed");
  }

  /// A stalled worker drops out of the group, but keeps its session and comes back.
  private void emptyAndReset() {
    if (isResetting) {
      return;
    }
    isResetting = true;
    List<Worker> stopped = new ArrayList<>(workers);
    if (world.below(2) == 0) {
      stopped.removeLast().stall();
    }
    stopped.forEach(worker -> worker.stop(5));
    network.after(50, () -> reset(log.drawOffset(), stopped));
  }

  /// The workers return when the reset is committed, or lost in a failover.
  private void reset(long offset, List<Worker> stopped) {
    coordinator.reset(offset);
    network.after(
        StateCoordinator.COMMIT_MILLIS_MAX + 1,
        () -> {
          isResetting = false;
          stopped.forEach(Worker::start);
        });
  }
}
