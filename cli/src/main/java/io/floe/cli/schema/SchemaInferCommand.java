package io.floe.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.adminclient.ClusterConnection;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Nouns;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe schema infer`.
@Command(
    name = "infer",
    description = "Propose a JSON Schema for a topic's plain JSON values.",
    footer = {
      "",
      "It samples the oldest and the newest committed records, and prints the schema",
      "without registering it. Register it as TOPIC-value before you enable the",
      "topic's table, and the table has a column for each field. No field is required",
      "and no other is allowed, so that a later version can add fields.",
      "",
      "Examples:",
      "  floe schema infer orders",
      "  floe schema infer orders | floe schema register orders-value - --format json"
    })
final class SchemaInferCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Parameters(paramLabel = "TOPIC", description = "The topic.")
  String topic = "";

  @Option(
      names = {"-n", "--count"},
      paramLabel = "N",
      description = "Sample at most N records, and about 8 MiB (default: 10000).")
  int count = 10_000;

  @Mixin BootstrapOption node = new BootstrapOption();

  @Override
  public void run() {
    if (count < 1) {
      throw CommandFailure.usage("--count " + count + ": must be at least 1");
    }
    JsonSample sample;
    try (ClusterConnection cluster = node.connect()) {
      sample = JsonSample.read(cluster, topic, count);
    }
    String omissions = sample.omissions();
    if (sample.objects().isEmpty()) {
      throw new CommandFailure(
          omissions == null
              ? "found no committed record with a value in topic " + topic
              : "found no plain JSON object in topic " + topic + "; " + omissions);
    }
    SchemaInference.Proposal proposal = SchemaInference.of(sample.objects());
    try (StandardOutput out = StandardOutput.open()) {
      out.write(text(proposal.schema()).getBytes(StandardCharsets.UTF_8));
    }
    Terminal terminal = Terminal.standardError();
    terminal.note("inferred from " + Nouns.counted(sample.objects().size(), "record"));
    if (omissions != null) {
      terminal.warn(omissions);
    }
    if (!proposal.isComplete()) {
      terminal.warn(
          "some fields are not described; the limits are %s fields, %s levels and names of %s characters"
              .formatted(
                  SchemaInference.FIELDS_MAX,
                  SchemaInference.DEPTH_MAX,
                  SchemaInference.NAME_CHARS_MAX));
    }
  }

  /// With JSON's escapes for what a terminal could act on, or UTF-8 could not hold.
  static String text(JsonNode schema) {
    StringBuilder text = new StringBuilder();
    schema
        .toPrettyString()
        .chars()
        .forEach(
            c -> {
              int type = Character.getType(c);
              boolean isUnsafe =
                  type == Character.CONTROL
                      || type == Character.FORMAT
                      || type == Character.SURROGATE;
              text.append(isUnsafe && c != '\n' ? "\\u%04x".formatted(c) : Character.toString(c));
            });
    return text.append('\n').toString();
  }
}
