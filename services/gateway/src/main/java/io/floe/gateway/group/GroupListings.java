package io.floe.gateway.group;

import io.floe.api.group.GroupAdminException;
import io.floe.api.group.GroupListing;
import io.floe.api.group.GroupSummary;
import io.floe.api.log.MetadataView;
import io.floe.gateway.lag.Leaders;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Lists all groups of this coordinator with their lag, for metrics and for callers that poll.
///
/// Thread-safety: any thread.
final class GroupListings {
  private static final Duration REUSE_MIN = Duration.ofSeconds(1);

  private final MetadataView log;
  private final ConsumerGroups groups;
  private final GroupReader reader;
  private final Leaders leaders;

  private @Nullable CompletableFuture<Snapshot> shared;

  /// The groups of one partition of the offsets topic, as read under one election.
  private record Shard(OffsetsLog.Elected election, List<GroupSummary> groups) {}

  /// The result of one measurement.
  final class Snapshot {
    private final Map<Integer, Shard> shards;
    private final long expiryNanos;

    private Snapshot(Map<Integer, Shard> shards, long startNanos) {
      this.shards = shards;
      long now = System.nanoTime();
      // However often callers ask, at most a third of the time is spent measuring.
      expiryNanos = now + Math.max(REUSE_MIN.toNanos(), 2 * (now - startNanos));
    }

    /// Leaves out the partitions that this node has lost since. Does not block.
    GroupListing listing() {
      SortedSet<Integer> partitions = new TreeSet<>();
      List<GroupSummary> summaries = new ArrayList<>();
      shards.forEach(
          (index, shard) -> {
            if (shard.election().equals(groups.election(index))) {
              partitions.add(index);
              summaries.addAll(shard.groups());
            }
          });
      return new GroupListing(partitions, summaries);
    }
  }

  GroupListings(MetadataView log, ConsumerGroups groups, GroupReader reader, Leaders leaders) {
    this.log = log;
    this.groups = groups;
    this.reader = reader;
    this.leaders = leaders;
  }

  /// Joins the measurement that is under way or has just ended, or starts one.
  synchronized CompletableFuture<GroupListing> recent(Duration budget) {
    if (shared == null
        || shared.isCompletedExceptionally()
        || (shared.isDone() && System.nanoTime() - shared.join().expiryNanos > 0)) {
      shared = groups.jobs().run("group-listing", () -> measure(budget));
    }
    return shared.thenApply(Snapshot::listing);
  }

  /// Makes the next [#recent] show a change that has just been made.
  synchronized void invalidate() {
    shared = null;
  }

  /// Blocks. Leaves out the partitions of the offsets topic that cannot be read now.
  Snapshot measure(Duration budget) {
    long startNanos = System.nanoTime();
    MetadataState state = log.metadata();
    TopicRecord topic = state.topic(TopicNames.GROUP_OFFSETS);
    Map<Integer, Shard> shards = new HashMap<>();
    if (topic != null) {
      Map<Integer, OffsetsLog.Elected> elections = confirmedElections(topic);
      Map<Integer, List<StoredGroup>> stored = read(elections, topic, state);
      Map<String, StoredGroup> shares = reader.shareProgress(all(stored), state, budget);
      stored.replaceAll(
          (_, ofShard) ->
              ofShard.stream().map(each -> shares.getOrDefault(each.roster().id(), each)).toList());
      GroupLags lags = GroupLags.measure(all(stored), state, leaders, budget);
      elections.forEach(
          (index, election) -> {
            List<StoredGroup> ofShard = stored.get(index);
            if (ofShard != null) {
              shards.put(index, new Shard(election, ofShard.stream().map(lags::summary).toList()));
            }
          });
    }
    return new Snapshot(shards, startNanos);
  }

  /// The topics of this coordinator's share groups, by partition of the offsets topic. Blocks.
  /// Leaves out the partitions with a group whose topics are not known within the budget.
  Map<Integer, Set<String>> queueTopics(Duration budget) {
    MetadataState state = log.metadata();
    TopicRecord topic = state.topic(TopicNames.GROUP_OFFSETS);
    Map<Integer, Set<String>> topics = new HashMap<>();
    if (topic != null) {
      Map<Integer, List<StoredGroup>> stored = read(confirmedElections(topic), topic, state);
      stored.keySet().forEach(index -> topics.put(index, new HashSet<>()));
      for (StoredGroup group : reader.shareProgress(all(stored), state, budget).values()) {
        int index = ConsumerGroups.partitionOf(group.roster().id(), topic);
        Set<String> names = topics.get(index);
        if (ShareProgress.UNKNOWN.equals(group.share())) {
          topics.remove(index);
        } else if (names != null) {
          names.addAll(group.offsets().keySet());
        }
      }
    }
    return topics;
  }

  private static List<StoredGroup> all(Map<Integer, List<StoredGroup>> stored) {
    return stored.values().stream().flatMap(List::stream).toList();
  }

  private Map<Integer, OffsetsLog.Elected> confirmedElections(TopicRecord topic) {
    Map<Integer, OffsetsLog.Elected> elections = new HashMap<>();
    Map<Integer, CompletableFuture<Boolean>> confirmations = new HashMap<>();
    for (int index = 0; index < topic.partitions().size(); index++) {
      OffsetsLog.Elected election = groups.election(index);
      if (election != null) {
        elections.put(index, election);
        confirmations.put(index, reader.isCoordinator(index));
      }
    }
    confirmations.forEach(
        (index, isConfirmed) -> {
          if (!isConfirmed.join()) {
            elections.remove(index);
          }
        });
    return elections;
  }

  private Map<Integer, List<StoredGroup>> read(
      Map<Integer, OffsetsLog.Elected> elections, TopicRecord topic, MetadataState state) {
    Map<Integer, List<StoredGroup>> stored = new HashMap<>();
    if (elections.isEmpty()) {
      return stored;
    }
    try {
      Map<Integer, List<String>> ids =
          reader.ids().stream()
              .collect(Collectors.groupingBy(id -> ConsumerGroups.partitionOf(id, topic)));
      for (int index : elections.keySet()) {
        stored.put(index, reader.read(ids.getOrDefault(index, List.of()), state));
      }
    } catch (GroupAdminException _) {
      // A partition is loading or has moved. The listing says which partitions it covers.
    }
    return stored;
  }
}
