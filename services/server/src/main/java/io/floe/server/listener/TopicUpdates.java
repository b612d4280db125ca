package io.floe.server.listener;

import io.floe.actors.node.HostPort;
import io.floe.api.log.MetadataView;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Wire;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tells one connection what changes of the topics, in pieces of bounded size.
///
/// Thread-safety: none; [TopicRequests] guards it.
final class TopicUpdates {
  /// Bounds one reply to some hundred kilobytes.
  private static final int PARTITIONS_MAX = 50_000;

  private static final int TOPICS_MAX = 1_000;

  private final MetadataView log;
  private final RequestAccess access;

  /// Internal topics that the client would take for a user's, so that its patterns would match
  /// them.
  private final Set<TopicId> hidden = new HashSet<>();

  private final Set<TopicId> shown = new HashSet<>();
  private final ArrayDeque<Reply.Topic> changed = new ArrayDeque<>();
  private final ArrayDeque<TopicId> gone = new ArrayDeque<>();
  private @Nullable MetadataState sent;
  private List<Reply.Node> sentNodes = List.of();

  TopicUpdates(MetadataView log, RequestAccess access, int version) {
    if (version < Wire.TRANSACTIONS_SINCE) {
      hidden.add(TopicId.TRANSACTION_STATE);
    }
    if (version < Wire.SHARE_GROUPS_SINCE) {
      hidden.add(TopicId.SHARE_GROUP_STATE);
    }
    this.access = access;
    this.log = log;
  }

  /// The next piece, or null when the client knows everything.
  Reply.@Nullable Topics next() {
    List<Reply.Node> nodes = nodes();
    MetadataState newest = log.metadata();
    boolean isFirst = sent == null;
    if (changed.isEmpty() && gone.isEmpty()) {
      TopicChanges changes =
          access.isOn()
              ? TopicChanges.visibleBetween(sent, newest, access::isVisible, shown)
              : TopicChanges.between(sent, newest);
      changed.addAll(changes.changed());
      gone.addAll(changes.gone());
      changed.removeIf(topic -> hidden.contains(topic.id()));
      gone.removeIf(hidden::contains);
      sent = newest;
    }
    if (!isFirst && changed.isEmpty() && gone.isEmpty() && nodes.equals(sentNodes)) {
      return null;
    }
    return piece(nodes);
  }

  /// The next piece, which may be empty.
  Reply.Topics nextOrNothing() {
    Reply.Topics next = next();
    return next == null ? piece(sentNodes) : next;
  }

  private Reply.Topics piece(List<Reply.Node> nodes) {
    List<Reply.Topic> topics = new ArrayList<>();
    int partitions = 0;
    while (topics.size() < TOPICS_MAX && partitions < PARTITIONS_MAX && !changed.isEmpty()) {
      Reply.Topic topic = changed.remove();
      topics.add(topic);
      partitions += topic.writers().size();
    }
    List<TopicId> deleted = new ArrayList<>();
    while (deleted.size() < TOPICS_MAX && !gone.isEmpty()) {
      deleted.add(gone.remove());
    }
    sentNodes = nodes;
    return new Reply.Topics(
        sent == null ? 0 : sent.version(),
        !changed.isEmpty() || !gone.isEmpty(),
        nodes,
        topics,
        deleted);
  }

  private List<Reply.Node> nodes() {
    List<Reply.Node> nodes = new ArrayList<>();
    for (NodeRecord node : log.metadata().nodes()) {
      String sent = log.nativeAddress(node.id());
      if (sent != null) {
        HostPort address = HostPort.parse(sent);
        nodes.add(new Reply.Node(node.id(), address.host(), address.port()));
      }
    }
    return nodes;
  }
}
