package io.floe.actors.admin;

import io.floe.actors.compaction.message.CompactionCalls;
import io.floe.actors.compaction.message.CompactionMessage;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.CompactionAdmin;
import io.floe.api.admin.PartitionCompaction;
import io.floe.api.jobs.Jobs;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.LeaderOutcome;
import io.floe.api.peer.LeaderRequest;
import io.floe.api.peer.LeaderRetry;
import io.floe.api.peer.PeerRpc;
import io.floe.consensus.compaction.CompactionPolicy;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The implementation of [CompactionAdmin]: it asks the partitions' leaders.
///
/// Thread-safety: any thread.
final class NodeCompactionAdmin implements CompactionAdmin {
  /// A leader may not have applied a new topic or its own election yet.
  private static final Duration RETRY_TIME = Duration.ofSeconds(10);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

  private final Supplier<MetadataState> metadata;
  private final LeaderCalls leaders;
  private final Jobs jobs;
  private final @Nullable CompactionCalls calls;

  /// @param peers null on a node that can ask no leader
  NodeCompactionAdmin(Supplier<MetadataState> metadata, @Nullable PeerRpc peers, Jobs jobs) {
    this.jobs = jobs;
    this.metadata = metadata;
    this.leaders = LeaderCalls.toWriters(metadata);
    this.calls = peers == null ? null : new CompactionCalls(peers);
  }

  @Override
  public CompletionStage<List<PartitionCompaction>> status(Caller caller, TopicId id) {
    MetadataState state = metadata.get();
    TopicRecord topic = state.topic(id);
    if (topic == null || !CompactionPolicy.applies(state, topic)) {
      return CompletableFuture.completedStage(List.of());
    }
    LeaderRequest<PartitionCompaction> describe =
        new Request<>(
            calls,
            CompactionMessage.Describe::new,
            response -> ((CompactionMessage.Described) response).partitions(),
            status -> new PartitionId(id, status.partition()));
    return leaders
        .ask(ids(id, all(topic)), describe)
        .thenApply(
            outcomes ->
                topic.partitions().stream()
                    .map(
                        each ->
                            outcomes.get(new PartitionId(id, each.index()))
                                    instanceof LeaderOutcome.Answered<PartitionCompaction> answered
                                ? answered.value()
                                : unknown(each))
                    .toList());
  }

  private static PartitionCompaction unknown(PartitionRecord partition) {
    return new PartitionCompaction(
        partition.index(),
        partition.last().writer().node(),
        PartitionCompaction.State.UNKNOWN,
        partition.compaction().cleanOffset(),
        0,
        0,
        0,
        partition.compaction().lastPass(),
        null,
        List.of());
  }

  @Override
  public CompletionStage<AdminResult> start(
      Caller caller, TopicId id, Set<Integer> partitions, long request, boolean validateOnly) {
    MetadataState state = metadata.get();
    TopicRecord topic = state.topic(id);
    if (topic == null) {
      return refused(AdminResult.Reason.UNKNOWN_TOPIC, "there is no such topic");
    }
    String problem = problem(state, topic);
    if (problem != null) {
      return refused(AdminResult.Reason.INVALID_REQUEST, problem);
    }
    SortedSet<Integer> wanted = partitions.isEmpty() ? all(topic) : new TreeSet<>(partitions);
    for (int index : wanted) {
      if (topic.partition(index) == null) {
        return refused(
            AdminResult.Reason.INVALID_PARTITIONS,
            "topic %s has no partition %d; its partitions are 0 to %d"
                .formatted(topic.name(), index, topic.partitions().size() - 1));
      }
    }
    if (validateOnly) {
      return CompletableFuture.completedStage(AdminResult.DONE);
    }
    return request(id, wanted, request);
  }

  private static @Nullable String problem(MetadataState state, TopicRecord topic) {
    if (topic.isInternal()) {
      return "topic " + topic.name() + " is internal: checkpoints bound it, not compaction";
    }
    if (!topic.isCompacted()) {
      return "topic %s is not compacted: its cleanup.policy is %s"
          .formatted(topic.name(), topic.config(TopicConfigs.CLEANUP_POLICY));
    }
    return state.featureLevel().problem(FeatureLevel.COMPACTION, "compaction");
  }

  /// A leader recognizes a repeated request by its number.
  private CompletionStage<AdminResult> request(
      TopicId id, SortedSet<Integer> wanted, long request) {
    LeaderRequest<PartitionId> start =
        new Request<>(
            calls,
            ids -> new CompactionMessage.Start(request, ids),
            response -> ((CompactionMessage.Started) response).partitions(),
            started -> started);
    // The last attempt may follow a pause that begins within the retry time.
    long deadlineNanos = System.nanoTime() + RETRY_TIME.plus(RETRY_PAUSE).toNanos();
    return leaders
        .ask(ids(id, wanted), start, LeaderRetry.idempotent(RETRY_PAUSE), deadlineNanos, jobs)
        .thenApply(
            outcomes ->
                outcomes.entrySet().stream()
                    .filter(each -> !(each.getValue() instanceof LeaderOutcome.Answered))
                    .findFirst()
                    .map(each -> notStarted(each.getKey()))
                    .orElse(AdminResult.DONE));
  }

  private AdminResult notStarted(PartitionId partition) {
    TopicRecord topic = metadata.get().topic(partition.topic());
    return topic == null
        ? new AdminResult.Refused(AdminResult.Reason.UNKNOWN_TOPIC, "the topic was deleted")
        : new AdminResult.Refused(
            AdminResult.Reason.CONFLICT,
            "partition %d of topic %s has no available leader; partitions with one are being compacted"
                .formatted(partition.index(), topic.name()));
  }

  /// @param entries a response's entries, one for each partition that the node leads
  private record Request<A>(
      @Nullable CompactionCalls calls,
      Function<List<PartitionId>, CompactionMessage> message,
      Function<CompactionMessage, List<A>> entries,
      Function<A, PartitionId> partition)
      implements LeaderRequest<A> {

    @Override
    public CompletionStage<Map<PartitionId, LeaderOutcome<A>>> send(
        NodeId leader, List<PartitionId> partitions) {
      if (calls == null) {
        return CompletableFuture.completedStage(Map.of());
      }
      return calls
          .ask(leader, message.apply(partitions), CompactionMessage.class)
          .thenApply(
              response -> {
                Map<PartitionId, LeaderOutcome<A>> outcomes = new HashMap<>();
                for (A entry : entries.apply(response)) {
                  outcomes.put(partition.apply(entry), new LeaderOutcome.Answered<>(entry));
                }
                return outcomes;
              });
    }

    @Override
    public int partitionsMax(NodeId leader) {
      return CompactionMessage.PARTITIONS_MAX;
    }
  }

  private static List<PartitionId> ids(TopicId topic, SortedSet<Integer> partitions) {
    return partitions.stream().map(index -> new PartitionId(topic, index)).toList();
  }

  private static SortedSet<Integer> all(TopicRecord topic) {
    return IntStream.range(0, topic.partitions().size())
        .boxed()
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static CompletionStage<AdminResult> refused(AdminResult.Reason reason, String message) {
    return CompletableFuture.completedStage(new AdminResult.Refused(reason, message));
  }
}
