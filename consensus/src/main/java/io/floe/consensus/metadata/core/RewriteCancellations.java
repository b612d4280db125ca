package io.floe.consensus.metadata.core;

import io.floe.consensus.metadata.core.MetadataEvent.RewriteCancelled;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.pcollections.PSortedMap;

/// Ends the pending rewrites that another change overtakes, in the same entry. A pending rewrite
/// therefore always has its inputs, its owner and its topic's settings, and nodes learn from one
/// kind of event that an output is to be deleted.
final class RewriteCancellations {
  private final MetadataState state;
  private final List<MetadataEvent> cancelled = new ArrayList<>();

  private RewriteCancellations(MetadataState state) {
    this.state = state;
  }

  static Decision addedTo(MetadataState state, Decision decision) {
    if (!state.featureLevel().isAtLeast(FeatureLevel.COMPACTION)
        || !(decision instanceof Decision.Accepted(List<MetadataEvent> events))) {
      return decision;
    }
    RewriteCancellations found = new RewriteCancellations(state);
    events.forEach(found::check);
    if (found.cancelled.isEmpty()) {
      return decision;
    }
    found.cancelled.addAll(events);
    return new Decision.Accepted(found.cancelled);
  }

  private void check(MetadataEvent event) {
    switch (event) {
      case MetadataEvent.PartitionsTrimmed trim -> trim.applied().forEach(this::checkTrim);
      // Even beside the inputs: the lost records may be the ones that supersede theirs.
      case MetadataEvent.SegmentsGivenUp given -> cancel(given.partition(), _ -> true);
      case MetadataEvent.TopicDeleted deleted -> cancelInTopic(deleted.id(), _ -> true);
      // These three change the topic's version, so the commit would be refused.
      case MetadataEvent.TopicConfigsAltered altered -> cancelInTopic(altered.id(), _ -> true);
      case MetadataEvent.PartitionsCreated created -> cancelInTopic(created.id(), _ -> true);
      case MetadataEvent.BrokerSettingsChanged changed ->
          cancelWhereChanged(changed.settings().topicDefaults());
      case MetadataEvent.NodeUnregistered(NodeId node) ->
          cancelEverywhere(
              rewrite -> rewrite.targets().stream().anyMatch(each -> each.node().equals(node)));
      case MetadataEvent.NodeRegistered(NodeRecord node) ->
          cancelEverywhere(rewrite -> succeedsOwner(node, rewrite));
      default -> {}
    }
  }

  /// A wiped store counts its processes from 1 again, so the store is compared too.
  private static boolean succeedsOwner(NodeRecord node, PendingRewrite rewrite) {
    return rewrite.owner().node().equals(node.id())
        && !(rewrite.owner().equals(node.writer()) && rewrite.targets().contains(node.replica()));
  }

  private void checkTrim(MetadataEvent.Trimmed trim) {
    PartitionRecord partition = state.partition(trim.partition());
    if (partition != null) {
      cancel(
          trim.partition(),
          rewrite -> partition.indexOf(rewrite.first()) < partition.indexOf(trim.first()));
    }
  }

  private void cancelWhereChanged(PSortedMap<String, String> defaults) {
    for (TopicRecord topic : state.topics()) {
      if (topic.isChangedBy(defaults)) {
        cancelInTopic(topic.id(), _ -> true);
      }
    }
  }

  private void cancelEverywhere(Predicate<PendingRewrite> isEnded) {
    for (TopicRecord topic : state.topics()) {
      cancelInTopic(topic.id(), isEnded);
    }
  }

  private void cancelInTopic(TopicId id, Predicate<PendingRewrite> isEnded) {
    TopicRecord topic = state.topic(id);
    if (topic != null && topic.isCompacted()) {
      topic.partitions().forEach(each -> cancel(new PartitionId(id, each.index()), isEnded));
    }
  }

  private void cancel(PartitionId id, Predicate<PendingRewrite> isEnded) {
    PartitionRecord partition = state.partition(id);
    PendingRewrite pending = partition == null ? null : partition.compaction().pending();
    if (pending != null && isEnded.test(pending)) {
      cancelled.add(new RewriteCancelled(id, pending));
    }
  }
}
