package io.floe.adminclient;

import io.floe.actors.node.HostPort;
import io.floe.adminclient.RemoteException.Kind;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;

/// Finds out at once why a connection cannot work. Kafka's clients retry a refused connection, or
/// one with the wrong security protocol, until their timeout, and then name no cause.
///
/// Whatever is not certainly wrong passes, such as a node that is slow to answer.
final class ListenerProbe {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(3);

  /// The first two bytes of a TLS alert, which no length of a Kafka response begins with.
  private static final int TLS_ALERT = 0x1503;

  private static final int RESPONSE_BYTES_MAX = 1 << 20;

  private ListenerProbe() {}

  /// Returns if one of the addresses may work with the profile.
  static void require(BootstrapServers bootstrap, Profile profile) {
    require(bootstrap, profile, _ -> {});
  }

  static void require(BootstrapServers bootstrap, Profile profile, Consumer<Socket> onSocket) {
    String unreachable = "";
    String mismatch = null;
    for (HostPort address : bootstrap.addresses()) {
      InetSocketAddress target = new InetSocketAddress(address.host(), address.port());
      if (target.isUnresolved()) {
        unreachable = "unknown host " + target.getHostString();
        continue;
      }
      try (Socket socket = new ProbeSocket()) {
        onSocket.accept(socket);
        socket.connect(target, (int) CONNECT_TIMEOUT.toMillis());
        socket.setSoTimeout((int) ANSWER_TIMEOUT.toMillis());
        socket.setTcpNoDelay(true);
        String problem =
            profile.usesTls() ? overTls(socket, target, profile) : ask(socket, profile);
        if (problem == null) {
          return;
        }
        mismatch = "connect to " + address + ": " + problem;
      } catch (IOException e) {
        unreachable = e.getMessage() + " (is it started?)";
      }
    }
    throw mismatch != null
        ? new RemoteException(mismatch, Kind.UNAUTHENTICATED)
        : new RemoteException(
            "no node answers at " + bootstrap + ": " + unreachable, Kind.UNREACHABLE);
  }

  private static @Nullable String overTls(
      Socket socket, InetSocketAddress target, Profile profile) {
    ProfileSecurity security = Objects.requireNonNull(profile.security());
    if (security.hasOwnTlsFactory()) {
      return null;
    }
    try (Socket secured = security.handshake(socket, target)) {
      return ask(secured, profile);
    } catch (SocketTimeoutException _) {
      return null;
    } catch (IOException e) {
      return TlsProblems.isPlaintextPeer(e)
          ? "it does not answer TLS, which profile %s uses; give the address of a TLS listener, or no profile"
              .formatted(profile.file())
          : TlsProblems.describe(e);
    }
  }

  /// Every listener answers ApiVersions. One that wants a login then hangs up on any other request.
  private static @Nullable String ask(Socket socket, Profile profile) {
    boolean isKafka = false;
    try {
      int length = exchange(socket, new ApiVersionsRequest.Builder().build((short) 0));
      if (length >>> 16 == TLS_ALERT) {
        return "it uses TLS; "
            + remedy(profile, profile.usesSasl() ? "SASL_SSL" : "SASL_SSL or SSL");
      }
      isKafka = length > 0 && length <= RESPONSE_BYTES_MAX;
      if (isKafka && !profile.usesSasl()) {
        socket.getInputStream().skipNBytes(length);
        length = exchange(socket, new MetadataRequest.Builder(List.of(), false).build((short) 4));
        socket.getInputStream().skipNBytes(Math.min(length, RESPONSE_BYTES_MAX));
      }
      return null;
    } catch (EOFException | SocketException _) {
      return isKafka
          ? "it requires a login; "
              + remedy(profile, profile.usesTls() ? "SASL_SSL" : "SASL_PLAINTEXT")
          : null;
    } catch (SSLException e) {
      // In TLS 1.3 a server judges the client's certificate after the client's handshake.
      return TlsProblems.describe(e);
    } catch (IOException _) {
      return null;
    }
  }

  private static String remedy(Profile profile, String protocol) {
    return profile.file() == null
        ? "give a client profile with --profile FILE or FLOE_PROFILE"
        : "set security.protocol to " + protocol + " in profile " + profile.file();
  }

  /// Sends a request, and returns the first four bytes of the response.
  private static int exchange(Socket socket, AbstractRequest request) throws IOException {
    ByteBuffer bytes =
        request.serializeWithHeader(
            new RequestHeader(request.apiKey(), request.version(), ClusterConnection.CLIENT_ID, 0));
    byte[] frame = new byte[Integer.BYTES + bytes.remaining()];
    ByteBuffer.wrap(frame).putInt(bytes.remaining()).put(bytes);
    socket.getOutputStream().write(frame);
    return new DataInputStream(socket.getInputStream()).readInt();
  }
}
