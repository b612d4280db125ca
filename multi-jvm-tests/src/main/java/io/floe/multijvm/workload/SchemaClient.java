package io.floe.multijvm.workload;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Json;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.SchemaCheck;
import io.floe.multijvm.check.SchemaCheck.Entry;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.cluster.NodeClient;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A thread that registers and looks up Avro schemas at one node, for [SchemaCheck].
///
/// All clients draw from one small window of schemas that moves on. So different nodes get the same
/// schema at the same time, for the same subject and for others. Lookups ask for what was just
/// registered through any node, and for what is older.
///
/// Thread-safety: one thread starts and ends it.
final class SchemaClient {
  private static final int SUBJECTS = 3;
  private static final int WINDOW_SCHEMAS = 3;
  private static final int REQUESTS_PER_SCHEMA = 3;
  private static final int NOT_FOUND = 404;

  /// Without a metadata quorum, or after a timeout.
  private static final Set<Integer> UNAVAILABLE = Set.of(503, 504);

  /// Longer than a node waits for the metadata quorum.
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final ObjectMapper JSON = new ObjectMapper();

  /// @param registrations counts those of all clients, and so moves the window
  /// @param registered the acknowledged ones
  record Shared(
      History history, long pauseMillis, AtomicLong registrations, List<Entry> registered) {}

  private final String process;
  private final int node;
  private final NodeClient client;
  private final Shared shared;
  private final Random random;
  private final Thread thread;
  private final Set<Finding> findings = ConcurrentHashMap.newKeySet();
  private volatile boolean isStopped;

  /// Starts to send requests.
  SchemaClient(int node, Endpoint endpoint, Shared shared, long seed) {
    this.node = node;
    client = new NodeClient(endpoint, TIMEOUT);
    this.shared = shared;
    process = "registrar-" + node;
    random = new Random(seed);
    thread = Thread.ofPlatform().daemon().name(process).start(this::run);
  }

  void stop() {
    isStopped = true;
  }

  /// Each request has a timeout, so this returns.
  void awaitEnd() throws InterruptedException {
    thread.join();
  }

  /// Records the node's final listing, after [#awaitEnd].
  ///
  /// @param limit for a node that is still recovering from the last fault
  List<Finding> finish(Duration limit) throws InterruptedException {
    try (client) {
      long endNanos = System.nanoTime() + limit.toNanos();
      while (!list()) {
        if (System.nanoTime() - endNanos > 0) {
          findings.add(
              new Finding("unreadable", process, "no listing " + limit + " after the faults"));
          break;
        }
        Thread.sleep(shared.pauseMillis());
      }
    }
    return List.copyOf(findings);
  }

  private void run() {
    try {
      while (!isStopped) {
        if (shared.registered().isEmpty() || random.nextBoolean()) {
          register();
        } else {
          lookUp();
        }
        Thread.sleep(random.nextLong(2 * shared.pauseMillis() + 1));
      }
    } catch (InterruptedException | RuntimeException e) {
      findings.add(new Finding("client failed", process, e.toString()));
    }
  }

  private void register() {
    String subject = "events-" + random.nextInt(SUBJECTS) + "-value";
    long oldest = shared.registrations().getAndIncrement() / REQUESTS_PER_SCHEMA;
    String schema = "s" + (oldest + random.nextInt(WINDOW_SCHEMAS));
    long operation = shared.history().invoke(process, node, SchemaCheck.REGISTER, subject, schema);
    String target = "/registry/subjects/" + subject + "/versions";
    JsonNode body = send(operation, target, Json.write(Map.of("schema", text(schema))));
    if (body != null) {
      shared.history().ok(operation, entry(body).toString());
      shared.registered().add(entry(body));
    }
  }

  private void lookUp() {
    List<Entry> known = shared.registered();
    Entry wanted = random.nextBoolean() ? known.getLast() : known.get(random.nextInt(known.size()));
    if (random.nextBoolean()) {
      var _ =
          read(
              SchemaCheck.BY_ID,
              Integer.toString(wanted.id()),
              "/schemas/ids/" + wanted.id(),
              SchemaClient::name);
    } else {
      String path = "/subjects/" + wanted.subject() + "/versions/" + wanted.version();
      var _ = read(SchemaCheck.BY_VERSION, wanted.place(), path, body -> entry(body).toString());
    }
  }

  private boolean list() {
    return read(
        SchemaCheck.FINAL,
        "registry",
        "/schemas",
        body ->
            body.valueStream()
                .map(each -> entry(each).toString())
                .collect(Collectors.joining(" ")));
  }

  /// Returns whether the node showed something.
  private boolean read(
      String function, String key, String path, Function<JsonNode, String> result) {
    long operation = shared.history().invoke(process, node, function, key, "");
    JsonNode body = send(operation, "/registry" + path, null);
    if (body != null) {
      shared.history().ok(operation, result.apply(body));
    }
    return body != null;
  }

  /// Returns the body of a success. Otherwise it ends the operation, and returns null.
  ///
  /// @param json the body of a POST; null for a GET
  private @Nullable JsonNode send(long operation, String target, byte @Nullable [] json) {
    ApiResponse response;
    try {
      response = client.route(json == null ? "GET" : "POST", target, json);
    } catch (NodeClient.NotSentException e) {
      shared.history().fail(operation, e.toString());
      return null;
    } catch (IOException e) {
      shared.history().info(operation, e.toString());
      return null;
    }
    JsonNode body = Json.read(response.body(), JsonNode.class);
    if (response.isSuccess()) {
      return body;
    }
    if (json == null && response.status() == NOT_FOUND) {
      shared.history().ok(operation, "");
      return null;
    }
    shared.history().info(operation, response.status() + " " + body);
    if (!UNAVAILABLE.contains(response.status())) {
      findings.add(new Finding("unexpected response", process, response.status() + " " + body));
    }
    return null;
  }

  /// Each of these schemas can read the records of all others.
  private static String text(String schema) {
    return """
    {"type":"record","name":"Event","fields":[{"name":"%s","type":"int","default":0}]}\
    """
        .formatted(schema);
  }

  /// The name of the schema in a response; `altered` unless the whole schema is as it was sent.
  private static String name(JsonNode body) {
    try {
      JsonNode schema = JSON.readTree(body.path("schema").asText());
      String name = schema.at("/fields/0/name").asText();
      return schema.equals(JSON.readTree(text(name))) ? name : "altered";
    } catch (JsonProcessingException e) {
      return "altered";
    }
  }

  private static Entry entry(JsonNode body) {
    return new Entry(
        body.path("subject").asText(),
        body.path("version").asInt(),
        body.path("id").asInt(),
        name(body));
  }
}
