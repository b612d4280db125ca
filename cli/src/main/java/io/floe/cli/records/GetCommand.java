package io.floe.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.adminclient.RemoteHeader;
import io.floe.cli.http.ApiClient;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.StandardOutput;
import io.floe.model.keys.KeyQuery;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe get`.
@Command(
    name = "get",
    description = "Print the latest record of a key, or its history. The topic needs floe.keys.",
    footer = {
      "",
      "The exit code is 1 if the key has no record, or if its latest one is a",
      "tombstone and only the value was asked for.",
      "",
      "Examples:",
      "  floe topic alter orders -c floe.keys=indexed",
      "  floe get orders o-17",
      "  floe get accounts a7 --history --print headers"
    })
public final class GetCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();
  @Mixin BootstrapOption node = new BootstrapOption();

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
  String topic = "";

  @Parameters(index = "1", paramLabel = "KEY", description = "The whole key.")
  String key = "";

  @Option(names = "--base64", description = "KEY is in Base64.")
  boolean isBase64;

  @Option(names = "--history", description = "Print all its records, oldest first.")
  boolean isHistory;

  @Option(
      names = "--from-version",
      paramLabel = "N",
      description = "Print the history from this version on.")
  @Nullable Long fromVersion;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description = "Ask only this partition.")
  @Nullable Integer partition;

  @Option(
      names = "--print",
      paramLabel = "FIELD",
      split = ",",
      description =
          "Tab-separated fields before the value: key, offset, timestamp, headers, partition.")
  List<RecordPrinter.Field> fields = List.of();

  @Option(names = "--json", description = "Print one JSON object per line, with all fields.")
  boolean isJson;

  @Override
  public void run() {
    if (isJson && !fields.isEmpty()) {
      throw CommandFailure.usage("--json has all fields; leave out --print");
    }
    isHistory |= fromVersion != null;
    String target =
        "/v1/topics/"
            + ApiClient.encode(topic)
            + "/keys?key="
            + ApiClient.encode(key)
            + (isBase64 ? "&keyEncoding=base64" : "")
            + (isHistory ? "&history=true&limit=" + KeyQuery.LIMIT_MAX : "")
            + (fromVersion == null ? "" : "&fromVersion=" + fromVersion)
            + (partition == null ? "" : "&partition=" + partition);
    long printed = 0;
    try (ApiClient api = ApiClient.overKafka(node.address(), node.profile());
        StandardOutput out = StandardOutput.open()) {
      RecordPrinter printer = new RecordPrinter(out, fields, isJson);
      for (String next = target; next != null; ) {
        JsonNode page = api.get(next);
        for (JsonNode record : page.path("items")) {
          print(printer, record);
          printed++;
        }
        next =
            page.path("cursor").isTextual()
                ? target + "&cursor=" + ApiClient.encode(page.path("cursor").asText())
                : null;
      }
    }
    if (printed == 0) {
      throw new CommandFailure(
          "topic %s has no record with this key%s"
              .formatted(topic, fromVersion == null ? "" : " from version " + fromVersion + " on"));
    }
  }

  private void print(RecordPrinter printer, JsonNode record) {
    byte[] value = bytes(record, "value");
    if (value == null && !isHistory && !isJson && fields.isEmpty()) {
      throw new CommandFailure("the key was deleted; --json shows its tombstone");
    }
    List<RemoteHeader> headers =
        record
            .path("headers")
            .valueStream()
            .map(
                header ->
                    new RemoteHeader(
                        new String(
                            Objects.requireNonNull(bytes(header, "key")), StandardCharsets.UTF_8),
                        bytes(header, "value")))
            .toList();
    printer.print(
        topic,
        record.path("partition").asInt(),
        record.path("offset").asLong(),
        record.path("timestamp").asLong(-1),
        bytes(record, "key"),
        value,
        headers,
        null,
        null);
  }

  private static byte @Nullable [] bytes(JsonNode parent, String field) {
    String text = parent.path(field).textValue();
    if (text == null) {
      return null;
    }
    return parent.path(field + "Encoding").asText().equals("base64")
        ? Base64.getDecoder().decode(text)
        : text.getBytes(StandardCharsets.UTF_8);
  }
}
