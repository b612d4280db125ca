package io.floe.gateway.kafka.session;

import org.apache.kafka.common.Uuid;

/// One partition's part of a fetch.
///
/// @param topicName empty in versions that give the id instead
/// @param topicId zero in versions that give the name instead
/// @param clientEpoch the leader epoch that the client knows, -1 when it does not check
/// @param bytesMax 0 or more
public record FetchPart(
    String topicName, Uuid topicId, int index, int clientEpoch, long offset, int bytesMax) {

  Key key() {
    return new Key(topicName, topicId, index);
  }

  /// Which partition it is: within a session all have names or all have ids.
  record Key(String topicName, Uuid topicId, int index) {}
}
