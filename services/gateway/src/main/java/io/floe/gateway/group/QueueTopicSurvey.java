package io.floe.gateway.group;

import io.floe.api.log.MetadataView;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.LeaderOutcome;
import io.floe.api.peer.LeaderRequest;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.model.PartitionId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Asks all group coordinators which topics their share groups read, over
/// [PeerService#SHARE_STATUS].
///
/// ```
///   request:   format 1, which is 2
///   response:  (partition of the offsets topic 4 | count 4 | topic text…)…
/// ```
///
/// A response omits the partitions that the node does not lead or could not read in time.
///
/// Thread-safety: any thread.
final class QueueTopicSurvey {
  static final byte FORMAT = 2;

  /// Longer than a group coordinator waits for a share coordinator.
  static final Duration BUDGET = Duration.ofSeconds(10);

  private static final Duration TIMEOUT = BUDGET.plusSeconds(5);

  private QueueTopicSurvey() {}

  /// See [io.floe.api.share.QueueTopics#readByShareGroups].
  static CompletionStage<Optional<Set<String>>> ask(MetadataView log, PeerRpc peers) {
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
            peers
                .call(
                    leader, PeerService.SHARE_STATUS, ByteBuffer.wrap(new byte[] {FORMAT}), TIMEOUT)
                // The response arrives on a thread of the data plane.
                .thenApplyAsync(response -> outcomes(led, response), Thread::startVirtualThread);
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
      List<PartitionId> led, ByteBuffer response) {
    Map<Integer, Set<String>> topics = decode(QueueStatuses.bytes(response));
    Map<PartitionId, LeaderOutcome<Set<String>>> outcomes = new HashMap<>();
    for (PartitionId id : led) {
      Set<String> names = topics.get(id.index());
      if (names != null) {
        outcomes.put(id, new LeaderOutcome.Answered<>(names));
      }
    }
    return outcomes;
  }

  static byte[] encode(Map<Integer, Set<String>> topics) {
    ByteWriter out = new ByteWriter();
    new TreeMap<>(topics)
        .forEach(
            (index, names) -> {
              out.i32(index).i32(names.size());
              new TreeSet<>(names).forEach(out::text);
            });
    return out.toBytes();
  }

  /// Errors: `MalformedBytes`.
  static Map<Integer, Set<String>> decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    Map<Integer, Set<String>> topics = new HashMap<>();
    while (in.hasMore()) {
      Set<String> names = new HashSet<>();
      topics.put(in.i32(), names);
      for (int left = in.i32(); left > 0; left--) {
        names.add(in.text());
      }
    }
    return topics;
  }
}
