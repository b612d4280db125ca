package io.floe.multijvm;

import java.io.IOException;
import org.apache.kafka.common.Uuid;

/// A member of a [ShareScript]'s group, with its connection and its epochs.
final class ShareMember implements AutoCloseable {
  final String id;
  final KafkaConnection connection;
  int memberEpoch;

  /// The epoch of the session's next request; 0 without a session.
  int sessionEpoch;

  ShareMember(String address) throws IOException {
    id = Uuid.randomUuid().toString();
    connection = new KafkaConnection(address);
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
