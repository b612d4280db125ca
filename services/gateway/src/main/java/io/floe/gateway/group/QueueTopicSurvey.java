package io.floe.gateway.group;

import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.MessageFormats.EMPTY;
import static io.floe.model.bytes.MessageFormats.entry;
import static io.floe.model.bytes.MessageFormats.map;
import static io.floe.model.bytes.MessageFormats.untilEnd;

import io.floe.api.log.MetadataView;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.LeaderOutcome;
import io.floe.api.peer.LeaderRequest;
import io.floe.api.peer.PeerCall;
import io.floe.api.peer.PeerService;
import io.floe.api.peer.Peers;
import io.floe.model.PartitionId;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.MessageFormats.Empty;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Asks all group coordinators which topics their share groups read.
///
/// Thread-safety: any thread.
final class QueueTopicSurvey {
  /// Longer than a group coordinator waits for a share coordinator.
  static final Duration BUDGET = Duration.ofSeconds(10);

  private static final Format<Set<String>> NAMES =
      list(I32, TEXT).as(Set.class, HashSet::new, names -> names.stream().sorted().toList());

  /// Its response has the topics by partition of the offsets topic. It omits the partitions that
  /// the node does not lead or could not read in time.
  static final PeerCall<Empty, Map<Integer, Set<String>>> TOPICS =
      PeerCall.of(
          PeerService.SHARE_STATUS,
          2,
          EMPTY,
          map(untilEnd(entry(I32, NAMES))).as(Map.class, topics -> topics, TreeMap::new),
          BUDGET.plusSeconds(5));

  private QueueTopicSurvey() {}

  /// See [io.floe.api.share.QueueTopics#readByShareGroups].
  static CompletionStage<Optional<Set<String>>> ask(MetadataView log, Peers peers) {
    TopicRecord offsets = log.metadata().topic(TopicNames.GROUP_OFFSETS);
    if (offsets == null) {
      return CompletableFuture.completedStage(Optional.of(Set.of()));
    }
    List<PartitionId> all =
        offsets.partitions().stream()
            .map(each -> new PartitionId(offsets.id(), each.index()))
            .toList();
    LeaderRequest<Set<String>> request =
        (leader, led) ->
            peers.call(leader, TOPICS, new Empty()).thenApply(topics -> outcomes(led, topics));
    return LeaderCalls.toLeaders(log)
        .ask(all, request)
        .thenApply(
            outcomes -> {
              Set<String> topics = new HashSet<>();
              for (PartitionId id : all) {
                if (!(outcomes.get(id) instanceof LeaderOutcome.Answered<Set<String>> answered)) {
                  return Optional.empty();
                }
                topics.addAll(answered.value());
              }
              return Optional.of(topics);
            });
  }

  private static Map<PartitionId, LeaderOutcome<Set<String>>> outcomes(
      List<PartitionId> led, Map<Integer, Set<String>> topics) {
    Map<PartitionId, LeaderOutcome<Set<String>>> outcomes = new HashMap<>();
    for (PartitionId id : led) {
      Set<String> names = topics.get(id.index());
      if (names != null) {
        outcomes.put(id, new LeaderOutcome.Answered<>(names));
      }
    }
    return outcomes;
  }
}
