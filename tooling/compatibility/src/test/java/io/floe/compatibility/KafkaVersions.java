package io.floe.compatibility;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.ApiKeys;

/// The versions of Kafka's requests that a node serves, one fact a line.
final class KafkaVersions {
  private KafkaVersions() {}

  /// Sends ApiVersions in version 0.
  static SortedSet<String> observe(String broker) throws IOException {
    try (Socket socket = Loopback.connect(broker)) {
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(10);
      out.writeShort(ApiKeys.API_VERSIONS.id);
      // The version, the correlation id and an empty client id.
      out.write(new byte[8]);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      // The size, the correlation id and the error code.
      in.skipNBytes(10);
      SortedSet<String> facts = new TreeSet<>();
      for (int count = in.readInt(); count > 0; count--) {
        ApiKeys api = ApiKeys.forId(in.readShort());
        int lowest = in.readShort();
        int highest = in.readShort();
        for (int version = lowest; version <= highest; version++) {
          facts.add("kafka " + api.name + " v" + version);
        }
      }
      return facts;
    }
  }
}
