package io.floe.cli.debug;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.cli.http.ApiClient;
import io.floe.cli.output.CommandFailure;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// What a bug report needs, collected through one node's admin API. A part that fails is listed as
/// missing, and does not hold up the others.
final class Bundle {
  private final ApiClient client;
  private final Map<String, byte[]> files = new ConcurrentSkipListMap<>();
  private final SortedMap<String, String> missing = new ConcurrentSkipListMap<>();

  private Bundle(ApiClient client) {
    this.client = client;
  }

  /// Errors: [CommandFailure] if the node that is asked does not answer.
  static Bundle collect(ApiClient client, Instant now) {
    JsonNode process = client.get("/v1/nodes/self/process");
    if (!process.has("javaVersion")) {
      throw client.notFloe("it does not describe its process");
    }
    String self = process.path("node").isInt() ? process.path("node").asText() : "self";
    Bundle bundle = new Bundle(client);
    together(
        List.of(
            () -> bundle.addNode(self, "self"),
            () -> bundle.addOtherNodes(self),
            () -> bundle.addObject("health.json", "/v1/health"),
            () -> bundle.addObject("cluster.json", "/v1/cluster"),
            () -> bundle.addObject("features.json", "/v1/features"),
            () -> bundle.addList("topics.json", "/v1/topics"),
            () -> bundle.addList("groups.json", "/v1/groups")));

    ObjectNode manifest = JsonNodeFactory.instance.objectNode();
    manifest.put("createdAt", now.toEpochMilli());
    manifest.put("address", client.address());
    manifest.set("node", process.get("node"));
    bundle.missing.forEach(manifest.putObject("missing")::put);
    bundle.files.put("manifest.json", pretty(manifest));
    return bundle;
  }

  /// Why each file or directory is missing.
  SortedMap<String, String> missing() {
    return missing;
  }

  /// Writes a zip file with everything below `directory`, and closes `out`.
  void write(OutputStream out, String directory) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(out)) {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        zip.putNextEntry(new ZipEntry(directory + "/" + file.getKey()));
        zip.write(file.getValue());
      }
    }
  }

  private void addOtherNodes(String self) {
    List<Runnable> others = new ArrayList<>();
    add(
        "nodes.json",
        () -> {
          JsonNode nodes = client.list("/v1/nodes");
          for (JsonNode node : nodes.path("items")) {
            String id = Integer.toString(node.path("id").asInt());
            if (!id.equals(self)) {
              others.add(() -> addNode(id, id));
            }
          }
          return pretty(nodes);
        });
    together(others);
  }

  private void addNode(String name, String id) {
    String directory = "nodes/" + name + "/";
    String path = "/v1/nodes/" + id + "/";
    try {
      files.put(directory + "process.json", pretty(client.get(path + "process")));
    } catch (CommandFailure down) {
      missing.put(directory, String.valueOf(down.getMessage()));
      return;
    }
    add(directory + "threads.txt", () -> client.bytes(path + "threads"));
    add(directory + "metrics.txt", () -> client.bytes(path + "metrics"));
    for (String list : List.of("logs", "log-levels", "config")) {
      addList(directory + list + ".json", path + list);
    }
  }

  private void addObject(String file, String path) {
    add(file, () -> pretty(client.get(path)));
  }

  private void addList(String file, String path) {
    add(
        file,
        () -> {
          JsonNode list = client.list(path);
          if (!list.path("complete").asBoolean(true)) {
            missing.put(file, "the list is incomplete, because some nodes did not answer");
          }
          return pretty(list);
        });
  }

  private void add(String file, Supplier<byte[]> content) {
    try {
      files.put(file, content.get());
    } catch (CommandFailure failure) {
      missing.put(file, String.valueOf(failure.getMessage()));
    }
  }

  private static byte[] pretty(JsonNode json) {
    return (json.toPrettyString() + "\n").getBytes(StandardCharsets.UTF_8);
  }

  private static void together(List<Runnable> tasks) {
    tasks.stream()
        .map(task -> CompletableFuture.runAsync(task, Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);
  }
}
