package io.floe.cli.recovery;

import com.fasterxml.jackson.core.JsonGenerator;
import io.floe.actors.node.DurableFiles;
import io.floe.adminclient.ClusterConnection;
import io.floe.api.admin.MetadataBackup;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe metadata backup`.
@Command(
    name = "backup",
    description = "Save the metadata of a running cluster in a file, for 'floe cluster recover'.",
    footer = {
      "",
      "The backup has every metadata change that completed before the command",
      "started: topics, configs, nodes, segment chains, users, ACLs and quotas. It",
      "has neither records nor committed consumer offsets. Keep it secret: it has",
      "the users' password verifiers. An existing file is replaced atomically, and",
      "stays as it was if the command fails.",
      "",
      "Examples:",
      "  floe metadata backup metadata.backup",
    })
final class BackupCommand implements Runnable {
  /// The metadata of the largest clusters takes about 100 MB on the wire.
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @Mixin HelpOption help = new HelpOption();

  @Mixin BootstrapOption bootstrap = new BootstrapOption();

  @Parameters(paramLabel = "FILE", description = "The file to write.")
  Path file = Path.of("");

  @Option(names = "--json", description = "Print one JSON object.")
  boolean isJson;

  @Override
  public void run() {
    MetadataBackup backup;
    try (ClusterConnection connection = bootstrap.connect(TIMEOUT)) {
      backup = connection.cluster().backupMetadata();
    }
    byte[] contents = backup.encode();
    try {
      DurableFiles.write(file, contents);
    } catch (IOException e) {
      throw new CommandFailure("cannot write " + file + ": " + DurableFiles.reason(e), e);
    }
    try (StandardOutput out = StandardOutput.open()) {
      if (isJson) {
        Json.line(out, json -> write(json, backup, contents.length));
      } else {
        out.line(
            ("saved the metadata of cluster %s up to entry %s in %s (topics: %s, partitions:"
                    + " %s, segments: %s, bytes: %s)")
                .formatted(
                    backup.clusterId(),
                    backup.index(),
                    file,
                    backup.topics(),
                    backup.partitions(),
                    backup.segments(),
                    contents.length));
      }
    }
  }

  private void write(JsonGenerator json, MetadataBackup backup, int sizeBytes) throws IOException {
    json.writeStringField("file", file.toString());
    json.writeStringField("clusterId", backup.clusterId());
    json.writeStringField("takenAt", Instant.ofEpochMilli(backup.takenAtMillis()).toString());
    json.writeNumberField("index", backup.index());
    json.writeNumberField("term", backup.term());
    json.writeNumberField("topics", backup.topics());
    json.writeNumberField("partitions", backup.partitions());
    json.writeNumberField("segments", backup.segments());
    json.writeNumberField("sizeBytes", sizeBytes);
  }
}
