package io.floe.http.listener;

import io.floe.http.rest.Problem;
import java.util.Map;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/// What browsers may do with this listener: load the console, and let no other site use it.
final class BrowserPolicy {
  /// The headers of every response, unless it sets its own.
  static final Map<String, String> HEADERS =
      Map.of(
          "Content-Security-Policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
              + " font-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none';"
              + " frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'",
          "X-Content-Type-Options",
          "nosniff",
          "Cross-Origin-Resource-Policy",
          "same-origin",
          "Referrer-Policy",
          "same-origin",
          "Cache-Control",
          "no-store");

  private BrowserPolicy() {}

  /// Refuses a request that a page of another origin made. Following a link is allowed, because a
  /// GET changes nothing and the linking page cannot read the response.
  ///
  /// Browsers send `Sec-Fetch-Site` only to HTTPS and loopback addresses. It is preferred, because
  /// it stays true behind a proxy that rewrites `Host`. Other clients send neither header.
  static void requireSameOrigin(String method, HttpFields headers) {
    String site = headers.get("Sec-Fetch-Site");
    String origin = headers.get(HttpHeader.ORIGIN);
    boolean isLink = method.equals("GET") && "document".equals(headers.get("Sec-Fetch-Dest"));
    boolean isAllowed =
        site == null
            ? origin == null || isOriginOf(origin, headers)
            : site.equals("same-origin") || site.equals("none") || isLink;
    if (!isAllowed) {
      throw new Problem(
          403,
          "cross-origin",
          "the request comes from a page of another Origin%s; a proxy must pass the Host header on"
              .formatted(origin == null ? "" : ", " + Problem.quote(origin)));
    }
  }

  /// Either scheme will do, because a proxy may terminate TLS.
  private static boolean isOriginOf(String origin, HttpFields headers) {
    String host = headers.get(HttpHeader.HOST);
    return host != null
        && (origin.equalsIgnoreCase("http://" + host)
            || origin.equalsIgnoreCase("https://" + host));
  }
}
