package io.floe.cli.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.actors.node.HostPort;
import io.floe.adminclient.Profile;
import io.floe.cli.output.CommandFailure;
import io.floe.http.rest.Json;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A client of the admin API, over HTTP or through a Kafka listener.
///
/// Thread-safety: any thread over HTTP, else none. Errors: [CommandFailure], with the node's own
/// message if it has refused the request; through a Kafka listener also `RemoteException`.
public final class ApiClient implements AutoCloseable {
  private static final int PAGE_ITEMS = 1_000;

  private final String address;
  private final Transport transport;

  /// A client of an HTTP listener, without TLS and without a login.
  public ApiClient(HostPort address) {
    this(address, false, Profile.NONE);
  }

  /// A client of an HTTP listener. The profile's password or token is sent only over TLS.
  public ApiClient(HostPort address, boolean isTls, Profile profile) {
    this(address.toString(), new HttpTransport(address, isTls, profile));
  }

  private ApiClient(String address, Transport transport) {
    this.address = address;
    this.transport = transport;
  }

  /// A client of the routes that Kafka listeners serve. It must be closed.
  public static ApiClient overKafka(String bootstrap, Profile profile) {
    return new ApiClient(bootstrap, new KafkaTransport(bootstrap, profile));
  }

  /// The listener's address, or the bootstrap servers.
  public String address() {
    return address;
  }

  /// A name as one segment of a path, or as the value of a parameter.
  public static String encode(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }

  public byte[] bytes(String target) {
    return transport.exchange("GET", target, null);
  }

  public JsonNode get(String target) {
    return send("GET", target, null);
  }

  /// Sends a request whose body, if it has one, is a record or map.
  public JsonNode send(String method, String target, @Nullable Object body) {
    return transport.object(exchange(method, target, body));
  }

  /// As [#send], for a response that need not be an object.
  public byte[] exchange(String method, String target, @Nullable Object body) {
    return transport.exchange(method, target, body == null ? null : Json.write(body));
  }

  /// The first page of a list, with the items of all pages.
  public JsonNode list(String target) {
    String first = target + (target.contains("?") ? "&" : "?") + "limit=" + PAGE_ITEMS;
    ObjectNode all = transport.object(bytes(first));
    if (!(all.get("items") instanceof ArrayNode items)) {
      throw notFloe("its list has no items");
    }
    // A list that grows as fast as it is read, such as the log, has no last page.
    int pagesLeft = all.path("total").asInt() / PAGE_ITEMS + 1;
    while (all.hasNonNull("next") && pagesLeft-- > 0) {
      JsonNode page = get(first + "&after=" + encode(all.path("next").asText()));
      page.path("items").forEach(items::add);
      all.set("next", page.get("next"));
    }
    return all;
  }

  /// A response, or a part of one, as the record from which its route wrote it.
  public <T> T read(JsonNode response, Class<T> type) {
    try {
      return Json.read(Json.write(response), type);
    } catch (UncheckedIOException _) {
      throw notFloe("its response is not a " + type.getSimpleName());
    }
  }

  /// The error for a server that answers, but not as a node does.
  public CommandFailure notFloe(String evidence) {
    return transport.notFloe(evidence);
  }

  @Override
  public void close() {
    transport.close();
  }
}
