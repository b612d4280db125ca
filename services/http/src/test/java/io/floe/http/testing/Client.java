package io.floe.http.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.actors.node.HostPort;
import io.floe.http.rest.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;

/// An HTTP client for one node. A response that breaks the [Contract] fails the test.
public final class Client {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final HttpClient http;
  private final String url;
  private final Map<String, String> headers;

  private Client(HttpClient http, String url, Map<String, String> headers) {
    this.http = http;
    this.url = url;
    this.headers = headers;
  }

  public Client(HostPort address) {
    this(HTTP, "http://" + address, Map.of());
  }

  public Client(HostPort address, SSLContext tls) {
    this(
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build(),
        "https://" + address,
        Map.of());
  }

  /// This client with a header in each request.
  public Client with(String name, String value) {
    Map<String, String> more = new HashMap<>(headers);
    more.put(name, value);
    return new Client(http, url, more);
  }

  public record Reply(HttpResponse<byte[]> response) {
    public int status() {
      return response.statusCode();
    }

    public String header(String name) {
      return response.headers().firstValue(name).orElse(null);
    }

    public String text() {
      return new String(response.body(), StandardCharsets.UTF_8);
    }

    /// The body, after a check of the status.
    public JsonNode json(int status) {
      assertThat(status()).as(text()).isEqualTo(status);
      return Json.parse(response.body());
    }
  }

  public Reply get(String target) {
    return send("GET", target);
  }

  public Reply send(String method, String target) {
    return send(request(target).method(method, HttpRequest.BodyPublishers.noBody()));
  }

  public Reply send(String method, String target, String json) {
    return send(
        request(target)
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(json)));
  }

  public HttpRequest.Builder request(String target) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + target)).timeout(Duration.ofMinutes(2));
    headers.forEach(request::header);
    return request;
  }

  public Reply send(HttpRequest.Builder request) {
    try {
      HttpResponse<byte[]> response =
          http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
      Contract.check(response);
      return new Reply(response);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
