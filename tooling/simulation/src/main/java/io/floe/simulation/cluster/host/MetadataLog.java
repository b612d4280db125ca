package io.floe.simulation.cluster.host;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.RegisterNode;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpen;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataInvariants;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.bug.ClusterBug;
import io.floe.simulation.cluster.history.ClusterHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The metadata group as its users see it: one order of entries, decided by the real state machine,
/// that each node hears of with a lag of its own. It may be away, lose commands and replies, and
/// run a command late whose proposer has long given up.
public final class MetadataLog {
  private static final long DELAY_NANOS_MAX = 5 * World.MILLISECOND;
  private static final long TIMEOUT_NANOS = 60 * World.MILLISECOND;
  private static final long LATE_NANOS_MAX = 300 * World.MILLISECOND;

  /// Sealers that leave each other time need a few attempts, whatever fails.
  private static final int ATTEMPTS_MAX = 15;

  /// A larger state is checked as a whole only by [#checkNewest], and not after every event.
  private static final int ALWAYS_CHECKED_PARTITIONS_MAX = 100;

  private final World<ClusterFault> world;
  private final ClusterHistory history;
  private final List<SimulatedHost> nodes;
  private final @Nullable ClusterBug bug;

  /// The state after each event; the first one is empty.
  private final List<MetadataState> states = new ArrayList<>(List.of(MetadataState.EMPTY));

  private final List<MetadataEvent> events = new ArrayList<>();
  private final List<List<PartitionChange>> changes = new ArrayList<>();
  private BiFunction<MetadataState, MetadataEvent, MetadataEvent> planted = (_, event) -> event;
  private Consumer<List<MetadataEvent>> onEntry = _ -> {};
  private boolean isAway;

  /// The index of the state that the last recovery made, or 0.
  private int firstIndex;

  public MetadataLog(
      World<ClusterFault> world,
      ClusterHistory history,
      List<SimulatedHost> nodes,
      @Nullable ClusterBug bug) {
    this.world = world;
    this.history = history;
    this.nodes = nodes;
    this.bug = bug;
  }

  /// The listener hears the events of each committed entry.
  public void onEntry(Consumer<List<MetadataEvent>> listener) {
    onEntry = listener;
  }

  /// From now on a bug changes each event, given the state before it.
  public void plant(BiFunction<MetadataState, MetadataEvent, MetadataEvent> change) {
    planted = change;
  }

  public MetadataState newest() {
    return states.getLast();
  }

  public int newestIndex() {
    return states.size() - 1;
  }

  int firstIndex() {
    return firstIndex;
  }

  /// Replaces the log by one that starts from a recovered state.
  public void restartFrom(MetadataState recovered) {
    states.add(recovered);
    events.add(new MetadataEvent.ClusterFounded(recovered.clusterId()));
    changes.add(List.of());
    firstIndex = newestIndex();
  }

  public MetadataState at(int index) {
    return states.get(index);
  }

  /// The event that led to the state at `index`.
  MetadataEvent eventAt(int index) {
    return events.get(index - 1);
  }

  /// The partitions whose chains that event changed.
  List<PartitionChange> changesAt(int index) {
    return changes.get(index - 1);
  }

  boolean isAway() {
    return isAway;
  }

  public void goAway(long nanos) {
    if (isAway) {
      return;
    }
    world.count(ClusterFault.METADATA_AWAY);
    world.tell(() -> "metadata: away");
    isAway = true;
    world.after(nanos, this::comeBack);
  }

  public void comeBack() {
    if (isAway) {
      isAway = false;
      world.tell(() -> "metadata: back");
    }
  }

  /// An entry that is decided at most once, however often it is submitted.
  Supplier<Decision> once(MetadataCommand command) {
    List<Decision> decided = new ArrayList<>(1);
    return () -> {
      if (decided.isEmpty()) {
        decided.add(run(command));
      }
      return decided.getFirst();
    };
  }

  /// Proposes an entry from [#once].
  ///
  /// @param onOutcome hears the decision, or null when nobody knows
  void submit(Supplier<Decision> entry, Consumer<@Nullable Decision> onOutcome) {
    world.soon(
        DELAY_NANOS_MAX,
        () -> {
          if (isAway || world.strikes(25)) {
            world.count(ClusterFault.METADATA_COMMAND_LOST);
            world.after(TIMEOUT_NANOS, () -> onOutcome.accept(null));
          } else if (world.strikes(25)) {
            world.count(ClusterFault.METADATA_REPLY_LOST);
            var _ = entry.get();
            world.after(TIMEOUT_NANOS, () -> onOutcome.accept(null));
          } else if (world.strikes(25)) {
            world.count(ClusterFault.METADATA_COMMAND_LATE);
            world.soon(
                LATE_NANOS_MAX,
                () -> {
                  var _ = entry.get();
                });
            world.after(TIMEOUT_NANOS, () -> onOutcome.accept(null));
          } else {
            Decision decision = entry.get();
            world.soon(DELAY_NANOS_MAX, () -> onOutcome.accept(decision));
          }
        });
  }

  /// Reads linearizably.
  ///
  /// @param onIndex hears what must be applied, or null when the group does not answer
  void read(Consumer<@Nullable Integer> onIndex) {
    world.soon(
        DELAY_NANOS_MAX,
        () -> {
          if (isAway || world.strikes(25)) {
            world.after(TIMEOUT_NANOS, () -> onIndex.accept(null));
          } else {
            int index = newestIndex();
            world.soon(DELAY_NANOS_MAX, () -> onIndex.accept(index));
          }
        });
  }

  public Decision run(MetadataCommand command) {
    Decision decision = MetadataMachine.decide(newest(), asBug(command));
    if (decision instanceof Decision.Accepted accepted) {
      commit(command, accepted.events());
      nodes.forEach(node -> node.metadataClient.metadataCommitted());
    } else {
      world.tell(() -> "metadata: " + decision + " " + command);
    }
    return decision;
  }

  /// Applies and checks the events of an accepted command.
  void commit(MetadataCommand command, List<MetadataEvent> accepted) {
    for (MetadataEvent decided : accepted) {
      MetadataState before = newest();
      MetadataEvent event = planted.apply(before, decided);
      MetadataState after = MetadataMachine.apply(before, event);
      checkAttempts(command, event, before);
      boolean isSmall = after.partitionCount() <= ALWAYS_CHECKED_PARTITIONS_MAX;
      if (isSmall) {
        MetadataInvariants.checkState(after);
      }
      states.add(after);
      events.add(event);
      changes.add(PartitionChange.of(event, before, after));
      world.tell(() -> "metadata: " + event);
      history.entries.metadataChanged(event, before, after, nodes);
      if (isSmall) {
        history.entries.checkChains(after);
      }
    }
    onEntry.accept(accepted);
  }

  /// Checks the invariants of the newest state, for every partition.
  public void checkNewest() {
    MetadataInvariants.checkState(newest());
    history.entries.checkChains(newest());
  }

  private void checkAttempts(MetadataCommand command, MetadataEvent event, MetadataState before) {
    if (command instanceof SealAndOpen seal
        && event instanceof MetadataEvent.SegmentsSealedAndOpened applied) {
      for (MetadataEvent.SealedAndOpened item : applied.applied()) {
        for (SealAndOpenItem asked : seal.items()) {
          if (asked.segment().equals(item.segment())) {
            history.entries.committed(item, before, asked.attempt());
          }
        }
      }
    }
    if (event instanceof MetadataEvent.SegmentSealsBegun seals) {
      for (MetadataEvent.SealBegun begun : seals.begun()) {
        if (begun.attempt() > ATTEMPTS_MAX) {
          throw new BrokenInvariant("liveness", "sealers replace each other: " + begun);
        }
      }
    }
  }

  private MetadataCommand asBug(MetadataCommand command) {
    if (bug == ClusterBug.FORMER_STORE_REGISTERED_LATE
        && command instanceof RegisterNode register) {
      return new RegisterNode(register.node(), null);
    }
    if (bug != ClusterBug.NO_ATTEMPT_CHECK_AT_THE_COMMIT
        || !(command instanceof SealAndOpen seal)) {
      return command;
    }
    return new SealAndOpen(seal.items().stream().map(this::withAnyAttempt).toList());
  }

  private SealAndOpenItem withAnyAttempt(SealAndOpenItem item) {
    PartitionRecord partition = newest().partition(item.partition());
    long attempt =
        partition != null && partition.last().state() instanceof SegmentState.Sealing sealing
            ? sealing.attempt()
            : item.attempt();
    return new SealAndOpenItem(
        item.partition(),
        item.segment(),
        attempt,
        item.endOffset(),
        item.digest(),
        item.damaged(),
        item.finalReplicas(),
        item.keepEpoch() && attempt == 0,
        item.writer(),
        item.nextReplicas(),
        item.nextAckQuorum());
  }
}
