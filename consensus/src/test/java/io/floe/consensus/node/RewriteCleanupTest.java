package io.floe.consensus.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.replication.core.StartupRecovery;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.WriterId;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What node 2 keeps and deletes as rewrites of node 1 begin and end. Segments 1 and 2 are sealed
/// on all three nodes.
class RewriteCleanupTest {
  private static final long DELAY_NANOS = 30_000_000_000L;
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 1)), 0);
  private static final SegmentId FIRST = new SegmentId(1);
  private static final SegmentId SECOND = new SegmentId(2);

  private final List<ReplicaId> all = Stream.of(1, 2, 3).map(id -> node(id).replica()).toList();
  private final List<ReplicaId> others = List.of(all.get(0), all.get(2));
  private final Set<SegmentId> held = new HashSet<>(List.of(FIRST, SECOND));
  private final Set<SegmentId> running = new HashSet<>();
  private final Set<SegmentId> repairing = new HashSet<>();
  private final List<String> calls = new ArrayList<>();
  private final ReplicaRouter router;
  private MetadataState state = MetadataState.EMPTY;

  RewriteCleanupTest() {
    router = new ReplicaRouter(node(2).replica(), node(2).writer(), state, NodeRules.SAFE, host());
    apply(new MetadataCommand.FoundCluster("c", FeatureLevel.COMPACTION));
    Stream.of(1, 2, 3).forEach(id -> apply(new MetadataCommand.RegisterNode(node(id))));
    apply(
        new MetadataCommand.CreateTopic(
            PARTITION.topic(),
            "t",
            1,
            3,
            new TreeMap<>(Map.of("cleanup.policy", "compact,delete"))));
    for (long end : List.of(5L, 10L)) {
      SegmentRecord last = partition().last();
      apply(
          new MetadataCommand.SealAndOpen(
              List.of(
                  new MetadataCommand.SealAndOpenItem(
                      PARTITION,
                      last.id(),
                      0,
                      end,
                      0,
                      false,
                      all,
                      true,
                      last.writer(),
                      last.replicas(),
                      2))));
    }
    calls.clear();
  }

  private static NodeRecord node(int id) {
    return new NodeRecord(
        new NodeId(id), new StoreIncarnation(id), new ProcessIncarnation(1), "host", id, null);
  }

  private ReplicaRouter.Host host() {
    return (ReplicaRouter.Host)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ReplicaRouter.Host.class},
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "holds" -> held.contains((SegmentId) arguments[0]);
                  case "isRunning" -> running.contains((SegmentId) arguments[0]);
                  case "isRepairing" -> repairing.contains((SegmentId) arguments[0]);
                  case "holdsUnsealed" -> false;
                  case "tell" ->
                      calls.add(arguments[1].getClass().getSimpleName() + " " + arguments[0]);
                  default -> calls.add(method.getName() + " " + arguments[0]);
                });
  }

  private void apply(MetadataCommand command) {
    assertThat(MetadataMachine.decide(state, command))
        .isInstanceOfSatisfying(
            Decision.Accepted.class,
            accepted -> {
              accepted.events().forEach(event -> state = MetadataMachine.apply(state, event));
              router.applied(state, accepted.events());
            });
  }

  private PartitionRecord partition() {
    return Objects.requireNonNull(state.partition(PARTITION));
  }

  private long topicVersion() {
    return Objects.requireNonNull(state.topic(PARTITION.topic())).version();
  }

  /// Begins a rewrite whose output this node then holds.
  private SegmentId begin(@Nullable SegmentId supersedes) {
    apply(
        new MetadataCommand.BeginRewrite(
            PARTITION, topicVersion(), 0, FIRST, SECOND, node(1).writer(), all, supersedes));
    SegmentId output = Objects.requireNonNull(partition().compaction().pending()).output();
    held.add(output);
    return output;
  }

  private void commit(SegmentId output, List<ReplicaId> holders) {
    apply(
        new MetadataCommand.CommitRewrite(
            PARTITION,
            topicVersion(),
            output,
            7,
            holders,
            new RecordAges(1, 2),
            new MetadataCommand.CleanStep(3, CompactionState.NO_TOMBSTONE, null)));
  }

  private StartupRecovery restart(StartupRecovery.Recovered... withoutFooter) {
    return StartupRecovery.plan(
        state,
        new WriterId(new NodeId(2), new ProcessIncarnation(2)),
        node(2).replica(),
        List.of(withoutFooter),
        held.stream().sorted().toList());
  }

  @Test
  void replacedInputsAreDeletedAfterTheDelay() {
    commit(begin(null), all);
    router.deleteReplaced(100, DELAY_NANOS, false);
    router.deleteReplaced(99 + DELAY_NANOS, DELAY_NANOS, false);
    assertThat(calls).isEmpty();
    assertThat(router.hasReplaced()).isTrue();
    router.deleteReplaced(100 + DELAY_NANOS, DELAY_NANOS, false);
    assertThat(calls).containsExactly("delete 1", "delete 2");
    assertThat(router.hasReplaced()).isFalse();
  }

  @Test
  void aShortDiskDeletesReplacedInputsAtOnce() {
    commit(begin(null), all);
    router.deleteReplaced(100, DELAY_NANOS, false);
    router.deleteReplaced(101, DELAY_NANOS, true);
    assertThat(calls).containsExactly("delete 1", "delete 2");
  }

  @Test
  void aReplacedInputThatIsStillBeingCompletedStopsAtOnce() {
    running.add(SECOND);
    commit(begin(null), all);
    assertThat(calls).containsExactly("Removed 2");
  }

  @Test
  void aSupersededOrCancelledOutputIsDeleted() {
    SegmentId superseded = begin(null);
    SegmentId cancelled = begin(superseded);
    assertThat(calls).containsExactly("delete " + superseded);
    apply(new MetadataCommand.CancelRewrite(PARTITION, cancelled));
    assertThat(calls).containsExactly("delete " + superseded, "delete " + cancelled);
  }

  @Test
  void deletingTheTopicDeletesItsPendingOutput() {
    SegmentId output = begin(null);
    apply(new MetadataCommand.DeleteTopic(PARTITION.topic()));
    assertThat(calls).contains("delete " + output);
  }

  @Test
  void anOutputWhoseCommitDoesNotListThisStoreIsDeleted() {
    SegmentId output = begin(null);
    commit(output, others);
    assertThat(calls).containsExactly("delete " + output);
  }

  @Test
  void anUnlistedOutputIsLeftToARepairThatHasBegun() {
    SegmentId output = begin(null);
    repairing.add(output);
    commit(output, others);
    assertThat(calls).isEmpty();
  }

  @Test
  void aListedOutputThatTheStoreLacksIsRepaired() {
    SegmentId output = begin(null);
    held.remove(output);
    commit(output, all);
    assertThat(calls).containsExactly("repairWanted " + output);
  }

  @Test
  void aTargetThatRestartsAfterReportingKeepsThePendingOutput() {
    begin(null);
    assertThat(restart().toDelete()).isEmpty();
  }

  /// A node that receives a snapshot starts again, so this covers it too.
  @Test
  void aStartAfterTheCommitDeletesTheInputsAndAnOutputThatWasSuperseded() {
    SegmentId superseded = begin(null);
    commit(begin(superseded), all);
    assertThat(restart().toDelete()).containsExactly(FIRST, SECOND, superseded);
  }

  @Test
  void aRewrittenSegmentWithoutItsFooterIsCopiedAgainInsteadOfReplayed() {
    SegmentId output = begin(null);
    commit(output, all);
    StartupRecovery plan =
        restart(
            new StartupRecovery.Recovered(
                output, 10, 7, new StartupRecovery.Offsets(0, 0), List.of()));
    assertThat(plan.toFinish()).isEmpty();
    assertThat(plan.toComplete())
        .extracting(StartupRecovery.Complete::segment)
        .containsExactly(output);
  }

  @Test
  void theRepairOfAReplacedInputIsRefused() {
    commit(begin(null), all);
    assertThat(
            MetadataMachine.decide(
                state,
                new MetadataCommand.ReplaceReplica(PARTITION, FIRST, 5, 0, all, all.get(2), null)))
        .isInstanceOfSatisfying(
            Decision.Refused.class,
            refused ->
                assertThat(refused.refusal().reason()).isEqualTo(Refusal.Reason.UNKNOWN_SEGMENT));
  }
}
