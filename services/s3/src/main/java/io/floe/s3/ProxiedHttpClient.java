package io.floe.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.floe.s3.ProxyRules.Proxy;
import io.floe.storage.objects.ObjectStoreException.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/// Sends each request directly or through the proxy that the [ProxyRules] choose, and names the
/// proxy in its failures.
///
/// Thread-safety: any thread that may block.
final class ProxiedHttpClient implements SdkHttpClient {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final int CONNECTIONS_MAX = 128;

  /// What proxies answer for a server that is forbidden or cannot be reached.
  private static final Set<Integer> REFUSALS = Set.of(403, 502, 503, 504);

  private final ProxyRules rules;
  private final Duration readTimeout;
  private final Map<@Nullable Proxy, SdkHttpClient> clients = new HashMap<>();
  private boolean isClosed;

  ProxiedHttpClient(ProxyRules rules, Duration readTimeout) {
    this.rules = rules;
    this.readTimeout = readTimeout;
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    SdkHttpRequest head = request.httpRequest();
    Proxy proxy = rules.proxyFor(head.protocol(), head.host(), head.port());
    if (proxy == null) {
      return client(null).prepareRequest(request);
    }
    ExecutableHttpRequest proxied = client(proxy).prepareRequest(withLogin(request, proxy));
    return new ExecutableHttpRequest() {
      @Override
      public HttpExecuteResponse call() throws IOException {
        try {
          return checked(proxied, proxy);
        } catch (IOException e) {
          // Only the innermost cause is shown to the user.
          IOException named = new IOException("through the proxy " + proxy + ": " + e.getMessage());
          named.addSuppressed(e);
          throw named;
        }
      }

      @Override
      public void abort() {
        proxied.abort();
      }
    };
  }

  /// A put cannot be repeated in answer to a challenge. A tunnel logs in before the put begins.
  private static HttpExecuteRequest withLogin(HttpExecuteRequest request, Proxy proxy) {
    if (proxy.user().isEmpty() || request.httpRequest().protocol().equals("https")) {
      return request;
    }
    String login =
        Base64.getEncoder().encodeToString((proxy.user() + ":" + proxy.password()).getBytes(UTF_8));
    return HttpExecuteRequest.builder()
        .request(
            request.httpRequest().toBuilder()
                .putHeader("Proxy-Authorization", "Basic " + login)
                .build())
        .contentStreamProvider(request.contentStreamProvider().orElse(null))
        .build();
  }

  /// The proxy's own refusal would otherwise read as one by the object store.
  private static HttpExecuteResponse checked(ExecutableHttpRequest request, Proxy proxy)
      throws IOException {
    HttpExecuteResponse response = request.call();
    SdkHttpResponse head = response.httpResponse();
    if (head.statusCode() == 407) {
      request.abort();
      throw new RequestFailure(
          Kind.DENIED, "the proxy " + proxy + " needs another user or password (407)");
    }
    if (REFUSALS.contains(head.statusCode())
        && head.firstMatchingHeader("x-amz-request-id").isEmpty()
        && !head.firstMatchingHeader("Content-Type").orElse("").contains("xml")) {
      request.abort();
      throw new IOException("the request was refused (" + head.statusCode() + ")");
    }
    return response;
  }

  private synchronized SdkHttpClient client(@Nullable Proxy proxy) {
    if (isClosed) {
      throw new RequestFailure(Kind.UNAVAILABLE, "the client is closed");
    }
    SdkHttpClient client = clients.get(proxy);
    if (client == null) {
      client = create(proxy);
      clients.put(proxy, client);
    }
    return client;
  }

  private SdkHttpClient create(@Nullable Proxy proxy) {
    ProxyConfiguration.Builder configuration =
        ProxyConfiguration.builder()
            .useSystemPropertyValues(false)
            .useEnvironmentVariableValues(false);
    if (proxy != null) {
      configuration.endpoint(proxy.endpoint());
      if (!proxy.user().isEmpty()) {
        configuration.username(proxy.user()).password(proxy.password());
      }
    }
    return Apache5HttpClient.builder()
        .connectionTimeout(CONNECT_TIMEOUT)
        .socketTimeout(readTimeout)
        .maxConnections(CONNECTIONS_MAX)
        .proxyConfiguration(configuration.build())
        .build();
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    clients.values().forEach(SdkHttpClient::close);
    clients.clear();
  }
}
