package io.floe.client.internal.connection;

import io.floe.actors.node.HostPort;
import io.floe.api.wire.Reply;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// What a client knows of the topics and the nodes, at one version of the metadata. Immutable; the
/// next one shares what did not change.
///
/// @param version -1 before anything was heard
record TopicsView(
    long version,
    PMap<String, Reply.Topic> byName,
    PMap<TopicId, Reply.Topic> byId,
    PMap<NodeId, HostPort> nodes) {
  static final TopicsView NOTHING =
      new TopicsView(-1, HashTreePMap.empty(), HashTreePMap.empty(), HashTreePMap.empty());

  /// The next one.
  TopicsView after(Reply.Topics piece) {
    PMap<String, Reply.Topic> names = byName;
    PMap<TopicId, Reply.Topic> ids = byId;
    // First: a topic may be made again under its name.
    for (TopicId gone : piece.gone()) {
      Reply.Topic topic = ids.get(gone);
      if (topic != null) {
        ids = ids.minus(gone);
        Reply.Topic named = names.get(topic.name());
        if (named != null && named.id().equals(gone)) {
          names = names.minus(topic.name());
        }
      }
    }
    for (Reply.Topic topic : piece.changed()) {
      ids = ids.plus(topic.id(), topic);
      names = names.plus(topic.name(), topic);
    }
    PMap<NodeId, HostPort> addresses = HashTreePMap.empty();
    for (Reply.Node node : piece.nodes()) {
      addresses = addresses.plus(node.id(), new HostPort(node.host(), node.port()));
    }
    return new TopicsView(piece.version(), names, ids, addresses);
  }

  boolean has(PartitionId id) {
    Reply.Topic topic = byId.get(id.topic());
    return topic != null && id.index() < topic.writers().size();
  }

  /// Where the partition's writer is; null while there is none, or it cannot be reached.
  @Nullable HostPort writer(PartitionId id) {
    Reply.Topic topic = byId.get(id.topic());
    if (topic == null || id.index() >= topic.writers().size()) {
      return null;
    }
    int node = topic.writers().get(id.index());
    return node == Reply.Topic.NO_NODE ? null : nodes.get(new NodeId(node));
  }
}
