package io.floe.embedded;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// What the log knows of its topics, their sealed segments and their cursors: the sum of all
/// [Event]s.
///
/// Thread-safety: none.
final class Catalog {
  /// A sealed segment.
  record Sealed(long segment, long baseOffset, long endOffset) {}

  /// One topic.
  static final class Topic {
    final UUID id;
    final String name;

    /// By base offset.
    final TreeMap<Long, Sealed> chain = new TreeMap<>();

    final TreeMap<String, Long> cursors = new TreeMap<>();

    Topic(UUID id, String name) {
      this.id = id;
      this.name = name;
    }
  }

  private final Map<UUID, Topic> topics = new TreeMap<>();
  private int epoch;
  private long nextSegment = 1;

  Collection<Topic> topics() {
    return topics.values();
  }

  @Nullable Topic topic(UUID id) {
    return topics.get(id);
  }

  int epoch() {
    return epoch;
  }

  long nextSegment() {
    return nextSegment;
  }

  void apply(Event event) {
    switch (event) {
      case Event.TopicMade e -> topics.computeIfAbsent(e.id(), id -> new Topic(id, e.name()));
      case Event.TopicDropped e -> topics.remove(e.id());
      case Event.SegmentSealed e -> {
        Topic topic = topics.get(e.topic());
        if (topic != null) {
          topic.chain.put(e.baseOffset(), new Sealed(e.segment(), e.baseOffset(), e.endOffset()));
        }
      }
      case Event.SegmentDeleted e -> {
        Topic topic = topics.get(e.topic());
        if (topic != null) {
          topic.chain.values().removeIf(each -> each.segment() == e.segment());
        }
      }
      case Event.CursorMoved e -> {
        Topic topic = topics.get(e.topic());
        if (topic != null) {
          topic.cursors.put(e.name(), e.offset());
        }
      }
      case Event.Opened e -> {
        epoch = Math.max(epoch, e.epoch());
        nextSegment = Math.max(nextSegment, e.nextSegment());
      }
    }
  }

  /// Puts cursors that stand behind the end of their topic there. A crash leaves one when somebody
  /// saved it behind records that were still on their way; it would pass over those that get their
  /// offsets now.
  void bringBackCursors() {
    for (Topic topic : topics.values()) {
      long end = topic.chain.isEmpty() ? 0 : topic.chain.lastEntry().getValue().endOffset();
      topic.cursors.replaceAll((name, offset) -> Math.min(offset, end));
    }
  }

  /// Events that lead to this state from nothing.
  List<Event> snapshot() {
    List<Event> events = new ArrayList<>();
    events.add(new Event.Opened(epoch, nextSegment));
    for (Topic topic : topics.values()) {
      events.add(new Event.TopicMade(topic.id, topic.name));
      for (Sealed each : topic.chain.values()) {
        events.add(
            new Event.SegmentSealed(topic.id, each.segment(), each.baseOffset(), each.endOffset()));
      }
      topic.cursors.forEach(
          (name, offset) -> events.add(new Event.CursorMoved(topic.id, name, offset)));
    }
    return events;
  }
}
