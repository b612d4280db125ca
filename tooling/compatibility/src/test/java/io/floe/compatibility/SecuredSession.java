package io.floe.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.api.wire.Wire;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedSet;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/// Uses a secured node: the commands that [OperatorSession] leaves out, every route, and the fields
/// of the audit log and the JSON log.
final class SecuredSession {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PASSWORD = "a password of the test";

  private final Path directory;
  private final Path security;
  private final JsonNode ready;
  private final Operator floe;

  private SecuredSession(Path directory, JsonNode ready, Operator floe) {
    this.directory = directory;
    this.security = directory.resolve("node/security");
    this.ready = ready;
    this.floe = floe;
  }

  static SortedSet<String> observe(Path directory) throws Exception {
    String start =
        "start --secure --log-format json --cluster 127.0.0.1:0 --kafka 127.0.0.1:0"
            + " --http 127.0.0.1:0 --native 127.0.0.1:0 --data-dir";
    Path data = directory.resolve("node");
    try (FloeProcess node = FloeProcess.floe(Operator.arguments(start, data.toString()))) {
      JsonNode ready = node.awaitReady();
      String profile = data.resolve("security/admin.properties").toString();
      try (Operator floe = new Operator(ready.path("kafka").asText(), "--profile", profile)) {
        SecuredSession session = new SecuredSession(directory, ready, floe);
        floe.facts().addAll(JsonFields.of("READY", ready));
        session.manageAccess();
        session.useTopics();
        session.useTransactions();
        session.callRoutes();
        session.noteProtocols();
        node.terminate();
        floe.facts().add("floe start exits with " + node.awaitExit() + " after SIGTERM");
        session.noteLogs(node.errors());
        return floe.facts();
      }
    }
  }

  private void manageAccess() throws Exception {
    floe.pipeInto("user create alice --json --password-stdin", "the first password\n");
    floe.pipeInto("user password alice --json --password-stdin", PASSWORD + "\n");
    floe.run("user list --json");
    floe.run("user delete missing");
    floe.run("acl allow --json --user bob --operation read --topic orders --group billing");
    floe.run("acl deny --json --user bob --operation write --topic or --prefix --host 127.0.0.9");
    floe.run("acl list --json");
    floe.run("acl remove --json --user bob --operation read --topic orders");
    floe.run("quota set --json --user bob --client-id a --produce 1MiB --fetch 1MiB");
    floe.run("quota set --json --user bob --partition-mutations 5");
    floe.run("quota set --json --ip 127.0.0.9 --connections 5");
    floe.run("quota list --json");
    floe.run("quota remove --json --user bob --client-id a --produce");
  }

  private void useTopics() throws Exception {
    floe.runLocal("config check --json");
    floe.run("topic create orders -c cleanup.policy=compact");
    floe.pipeInto("produce orders -k :", "a:1\na:2\n");
    floe.run("topic compact orders --json");
    floe.run("topic describe orders --json");
    floe.run("topic create load");
    floe.run("perf produce load --json --duration 1s --warm-up 0s --rate 100");
    floe.run("perf consume load --json --duration 1s");
    floe.run("metadata backup --json", directory.resolve("backup").toString());
    String http = ready.path("http").asText();
    String profile = security.resolve("admin.properties").toString();
    floe.runLocal("debug log-level --json", "--http", http, "--profile", profile);
  }

  private void useTransactions() throws Exception {
    Properties profile = new Properties();
    try (Reader reader = Files.newBufferedReader(security.resolve("admin.properties"))) {
      profile.load(reader);
    }
    Map<String, Object> settings = new HashMap<>();
    profile.forEach((key, value) -> settings.put(key.toString(), value));
    settings.put("bootstrap.servers", ready.path("kafka").asText());
    settings.put("transactional.id", "checkout");
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      Await.result(producer.send(new ProducerRecord<>("orders", "b", "1")));
      floe.run("transaction list --json");
      floe.run("transaction describe checkout --json");
      floe.run("transaction describe missing");
      producer.commitTransaction();
    }
  }

  private void callRoutes() throws Exception {
    String password = Files.readString(security.resolve("admin.password")).strip();
    try (RouteCalls routes =
        new RouteCalls(ready.path("http").asText(), security.resolve("ca.pem"), floe.facts())) {
      routes.callAll("alice", PASSWORD);
      routes.callAll("admin", password);
      routes.noteProbesAndMetrics("admin", password);
    }
  }

  private void noteProtocols() throws Exception {
    // The compiler would inline the constants of this checkout instead of the release's.
    int lowest = Wire.class.getField("VERSION_MIN").getInt(null);
    int highest = Wire.class.getField("VERSION_MAX").getInt(null);
    for (int version = lowest; version <= highest; version++) {
      floe.facts().add("native protocol " + version);
    }
    String seed = Loopback.freeAddress();
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory, List.of(seed), Map.of())) {
      floe.facts().addAll(KafkaVersions.observe(Await.result(nodes.start(1, seed))));
    }
  }

  private void noteLogs(String log) throws IOException {
    for (String name : List.of("changes.jsonl", "access.jsonl")) {
      for (String line : Files.readAllLines(directory.resolve("node/audit").resolve(name))) {
        JsonNode event = JSON.readTree(line);
        floe.facts().addAll(JsonFields.of(name + " " + event.path("event").asText(), event));
      }
    }
    for (String line : log.lines().filter(text -> text.startsWith("{")).toList()) {
      // The names of the key-value pairs belong to the wording of a message.
      JsonFields.of("log", JSON.readTree(line)).stream()
          .filter(fact -> !fact.contains(".fields.") && !fact.contains(".exception"))
          .forEach(fact -> floe.facts().add(fact));
    }
  }
}
