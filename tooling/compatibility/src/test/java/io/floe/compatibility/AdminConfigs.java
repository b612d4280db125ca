package io.floe.compatibility;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/// Notes how the admin operations that travel as Kafka configs behave, one fact a line.
final class AdminConfigs {
  private final KafkaClients kafka;
  private final SortedSet<String> facts;

  AdminConfigs(KafkaClients kafka, SortedSet<String> facts) {
    this.kafka = kafka;
    this.facts = facts;
  }

  /// The settings of a topic with their types and values. A changed default changes what happens to
  /// topics that already exist.
  void noteTopicSettings(String topic) throws Exception {
    for (ConfigEntry entry : kafka.configs(KafkaClients.topic(topic)).entries()) {
      facts.add(
          Fixture.line("topic", topic, "has", entry.type(), entry.name() + "=" + entry.value()));
    }
  }

  /// The tab-separated lines of a pseudo-topic such as `floe:doctor`.
  List<String> read(String name) throws Exception {
    return kafka.config(KafkaClients.topic(name), "value").lines().toList();
  }

  /// Notes each column of the first line that begins with `prefix`.
  ///
  /// @param varying columns, counted from 0, of which only the type is the same in every run
  void noteLine(String source, List<String> lines, String prefix, Integer... varying) {
    String[] columns =
        lines.stream()
            .filter(line -> line.startsWith(prefix))
            .findFirst()
            .orElseThrow(() -> new AssertionError(source + " has no " + prefix + " in " + lines))
            .split("\t", -1);
    for (int i = 0; i < columns.length; i++) {
      String type = columns[i].matches("-?\\d+") ? "an integer" : "text";
      String value = List.of(varying).contains(i) ? type : "'" + columns[i] + "'";
      facts.add(Fixture.line(source, "line", prefix.replace('\t', ' '), "column", i, "is", value));
    }
  }

  void noteDraining() throws Exception {
    ConfigResource cluster = new ConfigResource(ConfigResource.Type.BROKER, "");
    for (OpType operation : List.of(OpType.APPEND, OpType.SUBTRACT, OpType.SET, OpType.DELETE)) {
      kafka.alter(cluster, operation, "floe.draining.nodes", operation == OpType.DELETE ? "" : "2");
      String expected = operation == OpType.APPEND || operation == OpType.SET ? "2" : "";
      Await.until(
          "floe.draining.nodes=" + expected,
          () -> kafka.config(cluster, "floe.draining.nodes"),
          expected::equals);
      facts.add("floe.draining.nodes is '" + expected + "' after " + operation);
    }
  }

  /// Appends an operation to the configs of node 1, and notes the outcome.
  ///
  /// @param form names the parts of `value`
  void noteOperation(String name, String form, String value, boolean isValidateOnly)
      throws Exception {
    AlterConfigOp operation = new AlterConfigOp(new ConfigEntry(name, value), OpType.APPEND);
    String outcome = "succeeds";
    try {
      Await.result(
          kafka
              .admin()
              .incrementalAlterConfigs(
                  Map.of(KafkaClients.broker(1), List.of(operation)),
                  new AlterConfigsOptions().validateOnly(isValidateOnly))
              .all());
    } catch (ExecutionException e) {
      outcome =
          "fails with " + (e.getCause() == null ? e : e.getCause()).getClass().getSimpleName();
    }
    facts.add(
        Fixture.line(isValidateOnly ? "validating" : "appending", name + "=" + form, outcome));
  }
}
