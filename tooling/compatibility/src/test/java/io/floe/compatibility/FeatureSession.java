package io.floe.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Uses schemas, a queue, a mirror, a table and tiered storage from the command line, on node
/// processes, and then restores the node from its object store. Besides exit codes and JSON fields,
/// it notes the records that each feature returns.
final class FeatureSession {
  private final Path directory;
  private final Operator floe;

  private FeatureSession(Path directory, Operator floe) {
    this.directory = directory;
    this.floe = floe;
  }

  static SortedSet<String> observe(Path directory) throws Exception {
    String config = writeConfig(directory);
    Path restored = directory.resolve("restored");
    SortedSet<String> facts = new TreeSet<>();
    try (FloeProcess source = start(directory.resolve("source"));
        FloeProcess node = start(directory.resolve("node"), "--config", config);
        Operator floe = new Operator(node.awaitReady().path("kafka").asText())) {
      FeatureSession session = new FeatureSession(directory, floe);
      session.useSchemas();
      session.useAQueue();
      session.useAMirror(source.awaitReady().path("kafka").asText());
      if (TableFixture.isSupported()) {
        session.useATable();
      }
      session.useTiering();
      node.kill();
      var _ = node.awaitExit();
      String[] options = {"--config", config, "--data-dir", restored.toString()};
      floe.runLocal("cluster restore --json", options);
      floe.runLocal("cluster restore --json --accept-loss", options);
      facts.addAll(floe.facts());
    }
    try (FloeProcess node = start(restored, "--config", config);
        Operator floe = new Operator(node.awaitReady().path("kafka").asText())) {
      floe.noteOutput("consume orders --count 2 --decode");
      floe.noteOutput("consume events --count 3");
      floe.facts().forEach(fact -> facts.add("after a restore, " + fact));
    }
    return facts;
  }

  private static String writeConfig(Path directory) throws IOException {
    String config =
        """
        floe.tiering { url = "file://%s", interval = 1s }
        floe.retention.check-interval = 200ms
        floe.mirror.sync-interval = 200ms
        floe.groups.partitions = 1
        """
            .formatted(Files.createDirectory(directory.resolve("store")));
    if (TableFixture.isSupported()) {
      config +=
          "floe.tables.url = \"file://%s\""
              .formatted(Files.createDirectory(directory.resolve("lake")));
    }
    return Files.writeString(directory.resolve("floe.conf"), config).toString();
  }

  private static FloeProcess start(Path dataDir, String... options) throws IOException {
    List<String> start = new ArrayList<>(List.of("start", "--data-dir", dataDir.toString()));
    for (String listener : List.of("--cluster", "--kafka", "--http")) {
      start.addAll(List.of(listener, "127.0.0.1:0"));
    }
    start.addAll(List.of(options));
    return FloeProcess.floe(start);
  }

  private String schemaFile(String name, String moreFields) throws IOException {
    String schema =
        """
        {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}%s]}
        """
            .formatted(moreFields);
    return Files.writeString(directory.resolve(name), schema).toString();
  }

  private void useSchemas() throws Exception {
    String first = schemaFile("first.avsc", "");
    String incompatible = schemaFile("next.avsc", ", {\"name\": \"note\", \"type\": \"string\"}");
    floe.run("schema register orders-value --json", first);
    floe.run("schema check orders-value --json", first);
    floe.run("schema check orders-value --json --normalize", incompatible);
    floe.run("schema register orders-value --normalize", incompatible);
    floe.run("schema register spare --json", first);
    floe.run("schema config spare --json --compatibility FULL");
    floe.run("schema list --json");
    floe.run("schema list orders-value --json");
    floe.run("schema get orders-value --json");
    floe.run("schema get missing");
    floe.run("schema delete spare");
    floe.run("topic create orders -p 1");
    floe.pipeInto("produce orders --value-schema orders-value", "{\"id\": 7}\n{\"id\": 8}\n");
    floe.noteOutput("consume orders --until-end --decode");
    floe.run("consume orders --json --until-end --decode");
  }

  private void useAQueue() throws Exception {
    floe.run("group reset workers --json --topic orders --to earliest --share");
    floe.run("group alter workers --json -c floe.share.retry.backoff.ms=1s");
    floe.run("group alter workers -c no.such.setting=1");
    floe.run("group describe workers --json");
    floe.run("group describe workers --json --configs");
    floe.noteOutput("consume orders --share-group workers --count 2 --decode");
  }

  private void useAMirror(String source) throws Exception {
    try (KafkaClients kafka = new KafkaClients(source)) {
      floe.runLocal("topic create events -p 1", "--bootstrap", source);
      var _ = MirrorFixture.send(kafka, "events", "first");
      floe.run("mirror create old --topics events --dry-run --source", source);
      floe.run("mirror create old --topics events --source", source);
      var _ = MirrorFixture.send(kafka, "events", "second");
    }
    floe.run("mirror list");
    floe.run("mirror status missing");
    floe.run("mirror alter old --rate 10MiB");
    Await.until(
        "the mirror's topic",
        () -> floe.peekCluster("mirror status old --json").getFirst(),
        status -> !status.path("mirrorTopics").isEmpty());
    floe.noteOutput("consume events --count 2 --print offset");
    floe.run("mirror verify old");
    floe.run("mirror pause old");
    floe.run("mirror resume old");
    floe.run("mirror promote old");
    floe.run("mirror delete old");
    floe.pipeInto("produce events", "third\n");
  }

  private void useATable() throws Exception {
    floe.run("topic create prices -p 1");
    floe.pipeInto("produce prices", "{\"item\": \"tea\", \"price\": 4.5}\n");
    floe.run("schema infer prices");
    floe.run("schema infer missing");
    floe.run("topic alter prices -c floe.table=sideways");
    floe.run("topic alter prices -c floe.table=append");
    floe.run("table flush prices --json");
    floe.run("table list --json");
    floe.run("table status prices --json");
    floe.run("table status missing");
    floe.run("table verify prices --json");
    floe.run("table resume prices --json --dry-run");
    floe.run("table drop prices --yes");
    floe.run("topic alter prices -c floe.table=off");
    floe.run("table drop prices");
    floe.run("table drop prices --json --yes");
    floe.run("topic delete prices");
  }

  private void useTiering() throws Exception {
    for (String topic : List.of("orders", "events")) {
      floe.run("topic alter " + topic + " -c remote.storage.enable=true");
    }
    long tieredMillis = System.currentTimeMillis();
    Await.until(
        "a restore point with every record",
        () -> floe.peekCluster("tiering status --json").getFirst(),
        status ->
            status.path("points").valueStream().anyMatch(point -> isComplete(point, tieredMillis)));
    floe.run("tiering status");
    floe.run("tiering verify --deep");
    floe.run("tiering unpin missing");
  }

  private static boolean isComplete(JsonNode point, long sinceMillis) {
    return point.path("takenAt").asLong() > sinceMillis
        && point.path("partitionsBehind").asInt(-1) == 0;
  }
}
