package io.floe.adminclient;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.CipherInformation;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.RequestUtils;
import org.jspecify.annotations.Nullable;

/// A connection of the load generator or of [RouteClient]. Kafka's channel does TLS and the login,
/// but its selector and client are left out, because they would cost more than a server's work.
///
/// Only requests whose response header has no tagged fields may be sent. Responses come in order,
/// so correlation ids are not used.
///
/// Thread-safety: none.
final class LoadChannel implements AutoCloseable {
  private static final int CONNECT_MILLIS = 10_000;
  private static final int RESPONSE_BYTES_MAX = 256 << 20;

  private final KafkaChannel channel;
  private final String clientId;

  private LoadChannel(KafkaChannel channel, String clientId) {
    this.channel = channel;
    this.clientId = clientId;
  }

  /// Connects and logs in. Nothing may be in flight on the selector's other channels.
  static LoadChannel open(Node node, Selector selector, ChannelBuilder builder, String clientId)
      throws IOException {
    SocketChannel socket = SocketChannel.open();
    try {
      socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
      socket.socket().connect(new InetSocketAddress(node.host(), node.port()), CONNECT_MILLIS);
      SelectionKey key = socket.configureBlocking(false).register(selector, SelectionKey.OP_READ);
      LoadChannel opened =
          new LoadChannel(
              builder.buildChannel(
                  node.idString(), key, RESPONSE_BYTES_MAX, new OneBuffer(), new NoMetadata()),
              clientId);
      opened.logIn();
      return opened;
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  private void logIn() throws IOException {
    long beganNanos = System.nanoTime();
    var _ = channel.finishConnect();
    for (channel.prepare(); !channel.ready(); channel.prepare()) {
      await(beganNanos, CONNECT_MILLIS);
    }
  }

  private void await(long beganNanos, long timeoutMillis) throws IOException {
    if (System.nanoTime() - beganNanos > timeoutMillis * 1_000_000L) {
      throw new SocketTimeoutException("no response in " + timeoutMillis + " ms");
    }
    channel.selectionKey().selector().select(_ -> {}, channel.hasBytesBuffered() ? 1 : 100);
  }

  /// Sends one request and waits for its response, before the load begins.
  Readable call(ApiMessage request, short version) throws IOException {
    return call(encode(request, version), CONNECT_MILLIS);
  }

  /// Sends one request with its size and header, and waits for its response.
  Readable call(ByteBuffer request, long timeoutMillis) throws IOException {
    long beganNanos = System.nanoTime();
    send(request);
    while (true) {
      flush();
      Readable response = receive();
      if (response != null) {
        return response;
      }
      await(beganNanos, timeoutMillis);
    }
  }

  /// The request with its size and header.
  ByteBuffer encode(ApiMessage request, short version) {
    RequestHeaderData header =
        new RequestHeaderData()
            .setRequestApiKey(request.apiKey())
            .setRequestApiVersion(version)
            .setClientId(clientId);
    short headerVersion = ApiKeys.forId(request.apiKey()).requestHeaderVersion(version);
    ByteBuffer bytes = RequestUtils.serialize(header, headerVersion, request, version);
    return ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
        .putInt(bytes.remaining())
        .put(bytes)
        .flip();
  }

  void attach(Object client) {
    channel.selectionKey().attach(client);
  }

  /// Whether the socket has not taken all of the last request yet.
  boolean isSending() {
    return channel.hasSend();
  }

  /// The buffer must not change while the channel [#isSending].
  void send(ByteBuffer request) throws IOException {
    channel.setSend(new NetworkSend(channel.id(), new ByteBufferSend(request)));
    flush();
  }

  void flush() throws IOException {
    if (channel.hasSend()) {
      channel.write();
      var _ = channel.maybeCompleteSend();
    }
  }

  /// The body of the next response, valid until the next call; null if it is not complete yet.
  @Nullable Readable receive() throws IOException {
    channel.read();
    NetworkReceive response = channel.maybeCompleteReceive();
    return response == null
        ? null
        : new ByteBufferAccessor(response.payload().position(Integer.BYTES));
  }

  /// Whether TLS has read bytes of which the selector no longer knows.
  boolean hasBytesBuffered() {
    return channel.hasBytesBuffered();
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException _) {
      // The socket is closed all the same, and nothing on it is wanted.
    }
  }

  /// Receives every response into the same direct memory.
  private static final class OneBuffer implements MemoryPool {
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    @Override
    public ByteBuffer tryAllocate(int sizeBytes) {
      if (buffer.capacity() < sizeBytes) {
        buffer = ByteBuffer.allocateDirect(sizeBytes + sizeBytes / 4);
      }
      return buffer.clear().limit(sizeBytes);
    }

    @Override
    public void release(ByteBuffer released) {}

    @Override
    public long size() {
      return Long.MAX_VALUE;
    }

    @Override
    public long availableMemory() {
      return Long.MAX_VALUE;
    }

    @Override
    public boolean isOutOfMemory() {
      return false;
    }
  }

  /// Kafka keeps this information only for its metrics.
  private static final class NoMetadata implements ChannelMetadataRegistry {
    @Override
    public void registerCipherInformation(CipherInformation cipher) {}

    @Override
    public @Nullable CipherInformation cipherInformation() {
      return null;
    }

    @Override
    public void registerClientInformation(ClientInformation client) {}

    @Override
    public @Nullable ClientInformation clientInformation() {
      return null;
    }

    @Override
    public void close() {}
  }
}
