package io.floe.compatibility;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/// Kafka requests to one chosen broker. Kafka's admin client asks any broker that it has learned
/// of, whichever address it was given.
final class DirectRequests {
  private static final short METADATA_VERSION = 1;

  private DirectRequests() {}

  /// Waits until each of these brokers lists exactly these addresses. Each has its own view of
  /// which nodes are up, and a client may ask any of them.
  static void awaitBrokers(Collection<String> addresses) throws Exception {
    for (String broker : addresses) {
      Await.until(
          broker + " to list the brokers " + addresses,
          () -> brokersListedBy(broker),
          Set.copyOf(addresses)::equals);
    }
  }

  private static Set<String> brokersListedBy(String broker) throws IOException {
    ByteBuffer noTopics = ByteBuffer.allocate(4).putInt(0);
    ByteBuffer reply = call(broker, ApiKeys.METADATA.id, METADATA_VERSION, noTopics);
    var metadata = new MetadataResponseData(new ByteBufferAccessor(reply), METADATA_VERSION);
    return metadata.brokers().stream()
        .map(listed -> listed.host() + ":" + listed.port())
        .collect(Collectors.toSet());
  }

  /// Returns the body of the response.
  static ByteBuffer call(String broker, int apiKey, int version, ByteBuffer body)
      throws IOException {
    body.flip();
    ByteBuffer frame = ByteBuffer.allocate(14 + body.remaining());
    frame.putInt(frame.capacity() - 4).putShort((short) apiKey).putShort((short) version);
    frame.putInt(1).putShort((short) 0).put(body); // correlation id, empty client id
    try (Socket socket = Loopback.connect(broker)) {
      socket.getOutputStream().write(frame.array());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      int sizeBytes = in.readInt();
      in.skipNBytes(4);
      return ByteBuffer.wrap(in.readNBytes(sizeBytes - 4));
    }
  }
}
