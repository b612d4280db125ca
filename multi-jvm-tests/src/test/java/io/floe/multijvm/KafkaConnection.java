package io.floe.multijvm;

import io.floe.actors.node.HostPort;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/// A connection that sends Kafka requests as they are, one at a time.
final class KafkaConnection implements AutoCloseable {
  private final Socket socket;

  KafkaConnection(String address) throws IOException {
    HostPort node = HostPort.parse(address);
    socket = new Socket(node.host(), node.port());
    socket.setSoTimeout(60_000);
    socket.setTcpNoDelay(true);
  }

  ApiMessage call(ApiMessage request, int version) throws IOException {
    RequestHeader header =
        new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "test", 1);
    ByteBuffer bytes =
        RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) version);
    DataOutputStream out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(bytes.remaining());
    out.write(bytes.array(), bytes.arrayOffset(), bytes.remaining());
    DataInputStream in = new DataInputStream(socket.getInputStream());
    return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header)
        .data();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
