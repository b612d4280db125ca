package io.floe.multijvm.cluster;

import io.floe.api.admin.tunnel.FloeRoute;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Json;
import io.floe.http.rest.TunnelCodec;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.Serial;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// A Kafka client that talks to one node and no other, sends each request once, and can tell a
/// request that was never sent from one of unknown fate. Kafka's own `Admin` asks whichever node it
/// likes, and repeats itself.
///
/// It uses the request classes of `kafka-clients` and one connection, made when it is needed.
///
/// Thread-safety: one thread.
public final class NodeClient implements AutoCloseable {
  private final Endpoint node;
  private final String host;
  private final int port;
  private final int timeoutMillis;
  private @Nullable SocketChannel channel;

  /// The channel's socket, or the TLS socket on top of it.
  private @Nullable Socket socket;

  private int correlation;

  /// Nothing was sent.
  public static final class NotSentException extends IOException {
    @Serial private static final long serialVersionUID = 1;

    NotSentException(IOException cause) {
      super("not sent: " + cause.getMessage(), cause);
    }
  }

  /// @param timeout for connecting, and for each answer
  public NodeClient(Endpoint node, Duration timeout) {
    this.node = node;
    String address = node.addresses();
    int colon = address.lastIndexOf(':');
    host = address.substring(0, colon);
    port = Integer.parseInt(address.substring(colon + 1));
    timeoutMillis = Math.toIntExact(timeout.toMillis());
  }

  /// Sends a request in the newest version that both know, and waits for the answer.
  ///
  /// @throws NotSentException when it certainly had no effect
  /// @throws IOException when nobody knows
  public <R extends AbstractResponse> R ask(
      AbstractRequest.Builder<?> builder, Class<R> responseType) throws IOException {
    Socket connected = connected();
    boolean isAnswered = false;
    try {
      R response = responseType.cast(exchange(connected, builder, ++correlation));
      isAnswered = true;
      return response;
    } finally {
      if (!isAnswered) {
        // A late answer must not be taken for that of the next request.
        close();
      }
    }
  }

  /// Calls an HTTP route with a [FloeRoute] request, on the same connection as all others.
  ///
  /// @param json null for a request without a body
  /// @throws NotSentException when no route was called
  /// @throws IOException when nobody knows
  public ApiResponse route(String method, String target, byte @Nullable [] json)
      throws IOException {
    RequestHeaderData header =
        new RequestHeaderData()
            .setRequestApiKey(FloeRoute.API_KEY)
            .setRequestApiVersion(FloeRoute.VERSION)
            .setCorrelationId(++correlation)
            .setClientId("floe-tests");
    ByteBuffer head = MessageUtil.toByteBufferAccessor(header, FloeRoute.HEADER_VERSION).buffer();
    byte[] payload =
        json == null
            ? TunnelCodec.encodeRequest(method, target, "", new byte[0])
            : TunnelCodec.encodeRequest(method, target, Json.MEDIA_TYPE, json);
    ByteBuffer response;
    try {
      response =
          exchange(
              connected(),
              ByteBuffer.allocate(head.remaining() + payload.length).put(head).put(payload).flip());
    } catch (IOException e) {
      close();
      throw e;
    }
    // The correlation id comes first.
    Errors error = Errors.forCode(response.position(Integer.BYTES).getShort());
    if (error != Errors.NONE) {
      throw new NotSentException(new IOException(error.name()));
    }
    return TunnelCodec.decodeResponse(Utils.toArray(response));
  }

  static AbstractResponse exchange(
      Socket socket, AbstractRequest.Builder<?> builder, int correlation) throws IOException {
    ApiKeys api = builder.apiKey();
    AbstractRequest request = builder.build(api.latestVersion(false));
    RequestHeader header = new RequestHeader(api, request.version(), "floe-tests", correlation);
    return AbstractResponse.parseResponse(
        exchange(socket, request.serializeWithHeader(header)), header);
  }

  private static ByteBuffer exchange(Socket socket, ByteBuffer bytes) throws IOException {
    byte[] frame = new byte[Integer.BYTES + bytes.remaining()];
    ByteBuffer.wrap(frame).putInt(bytes.remaining()).put(bytes.duplicate());
    socket.getOutputStream().write(frame);
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] body = new byte[in.readInt()];
    in.readFully(body);
    return ByteBuffer.wrap(body);
  }

  private Socket connected() throws NotSentException {
    if (channel != null && socket != null && isWhole(channel)) {
      return socket;
    }
    close();
    try {
      SocketChannel fresh = SocketChannel.open();
      channel = fresh;
      fresh.setOption(StandardSocketOptions.TCP_NODELAY, true);
      fresh.socket().connect(new InetSocketAddress(host, port), timeoutMillis);
      fresh.socket().setSoTimeout(timeoutMillis);
      socket = node.logIn(fresh.socket());
      return socket;
    } catch (IOException e) {
      close();
      throw new NotSentException(e);
    }
  }

  /// Whether the other side did not close it meanwhile, as a killed node does. Between two requests
  /// there is nothing to read.
  private static boolean isWhole(SocketChannel connection) {
    try {
      connection.configureBlocking(false);
      boolean isWhole = connection.read(ByteBuffer.allocate(1)) == 0;
      connection.configureBlocking(true);
      return isWhole;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    SocketChannel old = channel;
    channel = null;
    if (old != null) {
      try {
        old.close();
      } catch (IOException ignored) {
        // It is of no use any more either way.
      }
    }
  }
}
