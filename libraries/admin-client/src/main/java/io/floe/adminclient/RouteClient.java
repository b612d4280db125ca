package io.floe.adminclient;

import io.floe.actors.node.HostPort;
import io.floe.adminclient.RemoteException.Kind;
import io.floe.api.admin.tunnel.FloeRoute;
import java.io.EOFException;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.DelayedResponseAuthenticationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/// Calls routes of the admin API through a Kafka listener, with [FloeRoute] requests.
///
/// A call goes to the first bootstrap server that takes it. It moves on to the next one only while
/// no route can have been called, so a request is never repeated. Each call has a new connection:
/// on one that the node had closed in the meantime, a change would have an unknown outcome.
///
/// Thread-safety: none. Errors: every method throws [RemoteException] and nothing else.
public final class RouteClient implements AutoCloseable {
  /// The first version of ApiVersions with the client's software name.
  private static final short API_VERSIONS_VERSION = 3;

  private final BootstrapServers servers;
  private final ChannelBuilder channels;
  private final String clientId;

  /// The payload of a response, and the node that sent it.
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Reply(HostPort from, byte[] payload) {}

  /// A node has called no route, so another may be asked.
  private static final class NotTaken extends Exception {
    private static final long serialVersionUID = 1;

    final Kind kind;

    NotTaken(String message, Kind kind) {
      super(message);
      this.kind = kind;
    }
  }

  private RouteClient(BootstrapServers servers, ChannelBuilder channels, String clientId) {
    this.servers = servers;
    this.channels = channels;
    this.clientId = clientId;
  }

  /// Fails at once for an address that is wrong, or that does not fit the profile.
  ///
  /// @param addresses as [BootstrapServers#parse] reads them
  public static RouteClient open(String addresses, Profile profile) {
    BootstrapServers servers = BootstrapServers.parse(addresses, profile);
    ListenerProbe.require(servers, profile);
    Map<String, Object> settings = new HashMap<>(profile.settings());
    settings.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, servers.toString());
    settings.putIfAbsent(AdminClientConfig.CLIENT_ID_CONFIG, ClusterConnection.CLIENT_ID);
    return RemoteFailures.translating(
        "connect to " + servers,
        () -> {
          AdminClientConfig config = new AdminClientConfig(settings);
          return new RouteClient(
              servers,
              ClientUtils.createChannelBuilder(config, Time.SYSTEM, new LogContext()),
              config.getString(AdminClientConfig.CLIENT_ID_CONFIG));
        });
  }

  /// Sends a request once. [Kind#TIMEOUT] means that it was sent and got no response, so its
  /// outcome is unknown. After any other error, no route has been called.
  public Reply call(byte[] payload, Duration timeout) {
    NotTaken reported = null;
    for (HostPort address : servers.addresses()) {
      try {
        return new Reply(address, call(address, frame(payload), timeout));
      } catch (NotTaken e) {
        // A node that answered says more than one that is down.
        if (reported == null || reported.kind == Kind.UNREACHABLE) {
          reported = e;
        }
      }
    }
    Objects.requireNonNull(reported);
    throw new RemoteException(String.valueOf(reported.getMessage()), reported.kind);
  }

  private byte[] call(HostPort address, ByteBuffer request, Duration timeout) throws NotTaken {
    Node node = new Node(-1, address.host(), address.port());
    try (Selector selector = Selector.open();
        LoadChannel channel = LoadChannel.open(node, selector, channels, clientId)) {
      requireListed(address, channel);
      return exchange(address, channel, request, timeout);
    } catch (AuthenticationException e) {
      boolean isWrapped = e instanceof DelayedResponseAuthenticationException;
      throw RemoteFailures.of(
          "connect to " + address, isWrapped ? Objects.requireNonNull(e.getCause()) : e);
    } catch (IOException | KafkaException | IllegalStateException e) {
      throw new NotTaken(
          "no answer from %s (%s); --bootstrap takes the \"kafka\" address in a node's READY line"
              .formatted(address, reason(e)),
          Kind.UNREACHABLE);
    }
  }

  /// A node closes the connection at a request that it does not know, which would look like a lost
  /// response.
  private static void requireListed(HostPort address, LoadChannel channel)
      throws IOException, NotTaken {
    ApiVersionsRequestData request =
        new ApiVersionsRequestData()
            .setClientSoftwareName(FloeRoute.CLIENT_SOFTWARE)
            .setClientSoftwareVersion(Short.toString(FloeRoute.VERSION));
    Readable bytes = channel.call(request, API_VERSIONS_VERSION);
    ApiVersionsResponseData response;
    try {
      response = ApiVersionsResponse.parse(bytes, API_VERSIONS_VERSION).data();
    } catch (RuntimeException e) {
      throw new IOException("its response is not in Kafka's protocol", e);
    }
    ApiVersion listed = response.apiKeys().find(FloeRoute.API_KEY);
    if (listed == null) {
      throw new NotTaken(
          address + " does not support this command, which needs a node of Floe 0.3.0 or later",
          Kind.UNSUPPORTED);
    }
  }

  private static byte[] exchange(
      HostPort address, LoadChannel channel, ByteBuffer request, Duration timeout) throws NotTaken {
    Errors error;
    try {
      Readable response = channel.call(request, timeout.toMillis());
      error = Errors.forCode(response.readShort());
      if (error == Errors.NONE) {
        return response.readArray(response.remaining());
      }
    } catch (IOException | RuntimeException e) {
      throw new RemoteException(
          "no response from %s (%s)".formatted(address, reason(e)), Kind.TIMEOUT, e);
    }
    throw switch (error) {
      case BROKER_NOT_AVAILABLE ->
          new NotTaken(
              address
                  + " has no admin API: the node is embedded in an application, or still starting;"
                  + " give the address of a node that 'floe start' runs",
              Kind.UNSUPPORTED);
      case MESSAGE_TOO_LARGE ->
          new NotTaken(
              "the request is larger than floe.gateway.other-request-bytes-max of " + address,
              Kind.TOO_LARGE);
      default -> new NotTaken(address + " refused the request: " + error.message(), Kind.FAILED);
    };
  }

  private ByteBuffer frame(byte[] payload) {
    RequestHeaderData fields =
        new RequestHeaderData()
            .setRequestApiKey(FloeRoute.API_KEY)
            .setRequestApiVersion(FloeRoute.VERSION)
            .setClientId(clientId);
    ByteBuffer header = MessageUtil.toByteBufferAccessor(fields, FloeRoute.HEADER_VERSION).buffer();
    int size = header.remaining() + payload.length;
    return ByteBuffer.allocate(Integer.BYTES + size).putInt(size).put(header).put(payload).flip();
  }

  private static String reason(Exception failure) {
    return switch (failure) {
      case EOFException _ -> "the connection was closed";
      case UnknownHostException _ -> "unknown host";
      default -> Objects.toString(failure.getMessage(), failure.toString());
    };
  }

  @Override
  public void close() {
    channels.close();
  }
}
