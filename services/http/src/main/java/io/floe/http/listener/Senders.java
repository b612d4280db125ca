package io.floe.http.listener;

import io.floe.api.Caller;
import io.floe.api.limits.Limit;
import io.floe.http.login.Credentials;
import io.floe.http.rest.Problem;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// Reads what a request says about its sender.
final class Senders {
  private static final String CLIENT_ID = "Floe-Client-Id";
  private static final int CLIENT_ID_CHARS_MAX = 255;

  private Senders() {}

  static EndPoint endPoint(Request request) {
    return request.getConnectionMetaData().getConnection().getEndPoint();
  }

  static boolean usesTls(Request request) {
    return endPoint(request).getSslSessionData() != null;
  }

  /// The address of the socket. No header can change it, because ACLs rely on it.
  static InetAddress address(EndPoint client) {
    if (client.getRemoteSocketAddress() instanceof InetSocketAddress socket) {
      return socket.getAddress();
    }
    throw Problem.unavailable("the connection is closed");
  }

  /// The sender before its login.
  static Caller anonymous(Request request, InetAddress address) {
    String clientId = Objects.toString(request.getHeaders().get(CLIENT_ID), "");
    if (clientId.length() > CLIENT_ID_CHARS_MAX) {
      throw Problem.invalid(CLIENT_ID, "has more than " + CLIENT_ID_CHARS_MAX + " characters")
          .exceeding(Limit.HTTP_REQUEST_PARTS, CLIENT_ID_CHARS_MAX);
    }
    return new Caller(
        Caller.ANONYMOUS.principal(), address.getHostAddress(), Listener.NAME, clientId);
  }

  static Credentials credentials(Request request) {
    return new Credentials(
        request.getHeaders().get(HttpHeader.AUTHORIZATION),
        cookies(request),
        certificate(request),
        Request.getServerPort(request),
        request.getHeaders().contains("Sec-Fetch-Site"));
  }

  /// Jetty's parser may refuse a request for a malformed cookie of another program on this host.
  private static Map<String, String> cookies(Request request) {
    Map<String, String> cookies = new HashMap<>();
    for (String header : request.getHeaders().getValuesList(HttpHeader.COOKIE)) {
      for (String cookie : header.split(";", -1)) {
        String[] pair = cookie.strip().split("=", 2);
        if (pair.length == 2) {
          cookies.put(pair[0], pair[1]);
        }
      }
    }
    return cookies;
  }

  private static @Nullable X509Certificate certificate(Request request) {
    EndPoint.SslSessionData tls = endPoint(request).getSslSessionData();
    X509Certificate[] chain = tls == null ? null : tls.peerCertificates();
    return chain == null || chain.length == 0 ? null : chain[0];
  }
}
