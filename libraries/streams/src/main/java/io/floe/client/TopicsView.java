package io.floe.client;

import io.floe.actors.node.HostPort;
import io.floe.api.wire.Reply;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// A client's topics and nodes at one metadata version. Immutable; versions share unchanged parts.
///
/// @param version -1 before the first response
record TopicsView(
    long version,
    PMap<String, Reply.Topic> byName,
    PMap<TopicId, Reply.Topic> byId,
    PMap<NodeId, HostPort> nodes) {
  static final TopicsView EMPTY =
      new TopicsView(-1, HashTreePMap.empty(), HashTreePMap.empty(), HashTreePMap.empty());

  /// This view with an update applied.
  TopicsView after(Reply.Topics update) {
    PMap<String, Reply.Topic> names = byName;
    PMap<TopicId, Reply.Topic> ids = byId;
    // Deletions first, because a topic may be recreated under the same name.
    for (TopicId gone : update.gone()) {
      Reply.Topic topic = ids.get(gone);
      if (topic != null) {
        ids = ids.minus(gone);
        Reply.Topic named = names.get(topic.name());
        if (named != null && named.id().equals(gone)) {
          names = names.minus(topic.name());
        }
      }
    }
    for (Reply.Topic topic : update.changed()) {
      ids = ids.plus(topic.id(), topic);
      names = names.plus(topic.name(), topic);
    }
    PMap<NodeId, HostPort> addresses = HashTreePMap.empty();
    for (Reply.Node node : update.nodes()) {
      addresses = addresses.plus(node.id(), new HostPort(node.host(), node.port()));
    }
    return new TopicsView(update.version(), names, ids, addresses);
  }

  boolean has(PartitionId id) {
    Reply.Topic topic = byId.get(id.topic());
    return topic != null && id.index() < topic.writers().size();
  }

  /// The address of the partition's writer; null if it has none or its listener is unknown.
  @Nullable HostPort writer(PartitionId id) {
    Reply.Topic topic = byId.get(id.topic());
    if (topic == null || id.index() >= topic.writers().size()) {
      return null;
    }
    int node = topic.writers().get(id.index());
    return node == Reply.Topic.NO_NODE ? null : nodes.get(new NodeId(node));
  }
}
