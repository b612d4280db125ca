package io.floe.actors.metadata;

import io.floe.consensus.metadata.quorum.PeerDirectory;
import io.floe.model.NodeId;
import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.ActorSystem;

/// Sends messages to the Raft actors of other nodes. It addresses them by path, because an actor
/// reference does not survive a restart.
///
/// Thread-safety: none.
final class Peers {
  /// The name of the actor on every node.
  static final String ACTOR = "metadata";

  private final ActorSystem system;
  private final PeerDirectory directory;
  private final Map<String, ActorSelection> selections = new HashMap<>();

  Peers(ActorSystem system, PeerDirectory directory) {
    this.system = system;
    this.directory = directory;
  }

  /// Drops the message if the node's address is unknown.
  void send(NodeId node, MetadataProtocol message) {
    String address = directory.address(node);
    if (address != null) {
      send(address, message);
    }
  }

  void send(String address, MetadataProtocol message) {
    at(address).tell(message, org.apache.pekko.actor.ActorRef.noSender());
  }

  /// The metadata actor of the node at this address.
  ActorSelection at(String address) {
    return selections.computeIfAbsent(address, this::select);
  }

  private ActorSelection select(String address) {
    return system.actorSelection("pekko://" + system.name() + "@" + address + "/user/" + ACTOR);
  }
}
