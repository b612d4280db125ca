package io.floe.actors.admin;

import io.floe.actors.compaction.message.CompactionCalls;
import io.floe.actors.compaction.message.CompactionMessage;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.CompactionAdmin;
import io.floe.api.admin.PartitionCompaction;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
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

  private static final Executor LATER =
      CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS);

  private final Supplier<MetadataState> metadata;
  private final @Nullable CompactionCalls calls;

  /// @param peers null on a node that can ask no leader
  NodeCompactionAdmin(Supplier<MetadataState> metadata, @Nullable PeerRpc peers) {
    this.metadata = metadata;
    this.calls = peers == null ? null : new CompactionCalls(peers);
  }

  @Override
  public CompletionStage<List<PartitionCompaction>> status(Caller caller, TopicId id) {
    MetadataState state = metadata.get();
    TopicRecord topic = state.topic(id);
    if (topic == null || !CompactionPolicy.applies(state, topic)) {
      return CompletableFuture.completedStage(List.of());
    }
    return askLeaders(
            topic, all(topic), CompactionMessage.Describe::new, CompactionMessage.Described.class)
        .thenApply(
            answers -> {
              SortedMap<Integer, PartitionCompaction> statuses = new TreeMap<>();
              topic.partitions().forEach(each -> statuses.put(each.index(), unknown(each)));
              answers.stream()
                  .flatMap(answer -> answer.partitions().stream())
                  .forEach(each -> statuses.put(each.partition(), each));
              return List.copyOf(statuses.values());
            });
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
    return request(id, wanted, request, System.nanoTime() + RETRY_TIME.toNanos());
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

  /// Takes the partitions out of `left` as their leaders accept.
  private CompletionStage<AdminResult> request(
      TopicId id, SortedSet<Integer> left, long request, long deadlineNanos) {
    TopicRecord topic = metadata.get().topic(id);
    if (topic == null) {
      return refused(AdminResult.Reason.UNKNOWN_TOPIC, "the topic was deleted");
    }
    return askLeaders(
            topic,
            left,
            ids -> new CompactionMessage.Start(request, ids),
            CompactionMessage.Started.class)
        .thenCompose(
            answers -> {
              answers.forEach(each -> each.partitions().forEach(one -> left.remove(one.index())));
              if (left.isEmpty()) {
                return CompletableFuture.completedStage(AdminResult.DONE);
              }
              if (System.nanoTime() - deadlineNanos >= 0) {
                return refused(
                    AdminResult.Reason.CONFLICT,
                    "partition %d of topic %s has no available leader; partitions with one are being compacted"
                        .formatted(left.getFirst(), topic.name()));
              }
              return CompletableFuture.supplyAsync(() -> id, LATER)
                  .thenCompose(same -> request(same, left, request, deadlineNanos));
            });
  }

  /// The answers of the leaders that gave one.
  private <T extends CompactionMessage> CompletionStage<List<T>> askLeaders(
      TopicRecord topic,
      Set<Integer> partitions,
      Function<List<PartitionId>, CompactionMessage> message,
      Class<T> answer) {
    if (calls == null) {
      return CompletableFuture.completedStage(List.of());
    }
    SortedMap<NodeId, List<PartitionId>> byLeader = new TreeMap<>();
    for (int index : partitions) {
      byLeader
          .computeIfAbsent(
              topic.partitions().get(index).last().writer().node(), _ -> new ArrayList<>())
          .add(new PartitionId(topic.id(), index));
    }
    List<CompletableFuture<Optional<T>>> answers = new ArrayList<>();
    for (Map.Entry<NodeId, List<PartitionId>> led : byLeader.entrySet()) {
      List<PartitionId> ids = led.getValue();
      for (int from = 0; from < ids.size(); from += CompactionMessage.PARTITIONS_MAX) {
        int to = Math.min(ids.size(), from + CompactionMessage.PARTITIONS_MAX);
        answers.add(
            calls
                .ask(led.getKey(), message.apply(ids.subList(from, to)), answer)
                .handle((given, _) -> Optional.ofNullable(given)));
      }
    }
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> answers.stream().flatMap(each -> each.join().stream()).toList());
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
