package io.floe.server.listener;

import io.floe.api.wire.Reply;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a client has to hear of one version of the metadata after another.
///
/// Versions share what did not change, so a topic that is the same object needs no look.
///
/// @param changed new topics and those of which something else is to be told than before
record TopicChanges(List<Reply.Topic> changed, List<TopicId> gone) {

  /// @param before what the client knows; null for nothing
  static TopicChanges between(@Nullable MetadataState before, MetadataState after) {
    List<Reply.Topic> changed = new ArrayList<>();
    for (TopicRecord topic : after.topics()) {
      TopicRecord known = before == null ? null : before.topic(topic.id());
      if (isSame(topic, known)) {
        continue;
      }
      Reply.Topic now = sent(topic);
      if (known == null || !sent(known).equals(now)) {
        changed.add(now);
      }
    }
    List<TopicId> gone = new ArrayList<>();
    if (before != null) {
      for (TopicRecord topic : before.topics()) {
        if (after.topic(topic.id()) == null) {
          gone.add(topic.id());
        }
      }
    }
    return new TopicChanges(changed, gone);
  }

  /// As [#between], for a client that may not see every topic. A topic that it may no longer see is
  /// gone.
  ///
  /// @param shown the topics that the client knows; updated
  @SuppressWarnings("ReferenceEquality") // Unchanged ACLs are the same object.
  static TopicChanges visibleBetween(
      @Nullable MetadataState before,
      MetadataState after,
      Predicate<String> isVisible,
      Set<TopicId> shown) {
    TopicChanges all = between(before, after);
    List<Reply.Topic> changed = new ArrayList<>();
    List<TopicId> gone = new ArrayList<>();
    for (TopicId id : all.gone) {
      if (shown.remove(id)) {
        gone.add(id);
      }
    }
    for (Reply.Topic topic : all.changed) {
      if (isVisible.test(topic.name())) {
        shown.add(topic.id());
        changed.add(topic);
      } else if (shown.remove(topic.id())) {
        gone.add(topic.id());
      }
    }
    if (before != null && before.security().acls() != after.security().acls()) {
      for (TopicRecord topic : after.topics()) {
        if (!isVisible.test(topic.name())) {
          if (shown.remove(topic.id())) {
            gone.add(topic.id());
          }
        } else if (shown.add(topic.id())) {
          changed.add(sent(topic));
        }
      }
      changed.removeIf(topic -> !shown.contains(topic.id()));
    }
    return new TopicChanges(changed, gone);
  }

  @SuppressWarnings("ReferenceEquality") // Another object is looked at; the same one needs no look.
  private static boolean isSame(TopicRecord topic, @Nullable TopicRecord known) {
    return topic == known;
  }

  private static Reply.Topic sent(TopicRecord topic) {
    return new Reply.Topic(topic.id(), topic.name(), topic.batchBytesMax(), writers(topic));
  }

  private static List<Integer> writers(TopicRecord topic) {
    List<Integer> writers = new ArrayList<>(topic.partitions().size());
    for (PartitionRecord partition : topic.partitions()) {
      SegmentRecord last = partition.last();
      writers.add(
          last.state() instanceof SegmentState.Open
              ? last.writer().node().value()
              : Reply.Topic.NO_NODE);
    }
    return writers;
  }
}
