package io.floe.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// As much of an API server, on loopback, as `helm template --dry-run=server` needs for the chart.
/// It has the pods of the release `floe` in the namespace `logs`, and the objects that a test adds.
final class FakeKubernetesApi implements AutoCloseable {
  private static final String NOT_FOUND =
      "{'apiVersion': 'v1', 'kind': 'Status', 'status': 'Failure', 'reason': 'NotFound', 'code': 404}";

  /// JSON with single quotes, by path.
  private final Map<String, String> documents = new ConcurrentHashMap<>();

  private final List<String> groups = new ArrayList<>();
  private final HttpServer server;

  /// @param pods by ordinal: `ready`, `unready`, `pending`, `terminating`, `absent`, or `hooked`
  ///   for a ready pod with a preStop hook
  FakeKubernetesApi(String... pods) throws IOException {
    documents.put("/version", "{'major': '1', 'minor': '34', 'gitVersion': 'v1.34.0'}");
    documents.put("/api", "{'versions': ['v1']}");
    documents.put("/api/v1", resources("v1", "Pod", "Service", "ConfigMap"));
    group("apps", "StatefulSet");
    group("policy", "PodDisruptionBudget");
    group("networking.k8s.io", "NetworkPolicy");
    documents.put("/apis", "{'groups': " + groups + "}");
    for (int ordinal = 0; ordinal < pods.length; ordinal++) {
      if (!pods[ordinal].equals("absent")) {
        documents.put("/api/v1/namespaces/logs/pods/floe-" + ordinal, pod(pods[ordinal]));
      }
    }
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  void addService(String name) {
    documents.put(
        "/api/v1/namespaces/logs/services/" + name, "{'apiVersion': 'v1', 'kind': 'Service'}");
  }

  /// Adds the StatefulSet, with claims of the class `fast`.
  void addStatefulSet(int claims, String size) {
    addStatefulSet(Collections.nCopies(claims, claim("data", size)));
  }

  void addStatefulSetWithJournal(String size, String journalSize) {
    addStatefulSet(List.of(claim("data", size), claim("journal", journalSize)));
  }

  private static String claim(String name, String size) {
    return ("{'metadata': {'name': '%s'},"
            + " 'spec': {'storageClassName': 'fast', 'resources': {'requests': {'storage': '%s'}}}}")
        .formatted(name, size);
  }

  private void addStatefulSet(List<String> claims) {
    documents.put(
        "/apis/apps/v1/namespaces/logs/statefulsets/floe",
        "{'apiVersion': 'apps/v1', 'kind': 'StatefulSet', 'spec': {'volumeClaimTemplates': %s}}"
            .formatted(claims));
  }

  private void group(String name, String kind) {
    groups.add(
        "{'name': '%s', 'versions': [{'groupVersion': '%1$s/v1', 'version': 'v1'}]}"
            .formatted(name));
    documents.put("/apis/" + name + "/v1", resources(name + "/v1", kind));
  }

  private static String resources(String groupVersion, String... kinds) {
    return Stream.of(kinds)
        .map(
            kind ->
                "{'name': '%ss', 'kind': '%s', 'namespaced': true}"
                    .formatted(kind.toLowerCase(Locale.ROOT), kind))
        .collect(
            Collectors.joining(
                ",", "{'groupVersion': '" + groupVersion + "', 'resources': [", "]}"));
  }

  private static String pod(String state) {
    String conditions =
        "'conditions': [{'type': 'Ready', 'status': '%s'}, {'type': 'Initialized', 'status': 'True'}]"
            .formatted(state.equals("unready") ? "False" : "True");
    return "{'apiVersion': 'v1', 'kind': 'Pod', 'metadata': {%s}, 'spec': {'containers': [{%s}]}, 'status': {%s}}"
        .formatted(
            state.equals("terminating") ? "'deletionTimestamp': '2030-01-01T00:00:00Z'" : "",
            state.equals("hooked") ? "'lifecycle': {'preStop': {'exec': {}}}" : "",
            state.equals("pending") ? "" : conditions);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String found = documents.get(exchange.getRequestURI().getPath());
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(found == null ? 404 : 200, 0);
      exchange
          .getResponseBody()
          .write((found == null ? NOT_FOUND : found).replace('\'', '"').getBytes(UTF_8));
    }
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
