package io.floe.cli.transaction;

import com.fasterxml.jackson.core.JsonGenerator;
import io.floe.adminclient.TransactionDetails;
import io.floe.adminclient.TransactionSummary;
import io.floe.cli.output.Json;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.TextTable;
import io.floe.model.units.Durations;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/// The output of `floe transaction`, as text or JSON.
///
/// @param nowMillis the time up to which ages are counted
record TransactionPrinter(StandardOutput out, boolean isJson, long nowMillis) {
  void list(List<TransactionSummary> summaries) {
    if (isJson) {
      summaries.forEach(summary -> Json.line(out, json -> write(json, summary)));
      return;
    }
    TextTable table = new TextTable("id", "state", "age", "producer", "coordinator");
    for (TransactionSummary summary : summaries) {
      table.row(
          summary.transactionalId(),
          summary.state(),
          summary.startMillis() < 0 ? "-" : Durations.seconds(ageMillis(summary)),
          Long.toString(summary.producerId()),
          Integer.toString(summary.coordinator()));
    }
    table.lines().forEach(out::line);
  }

  void describe(TransactionDetails details) {
    if (isJson) {
      Json.line(out, json -> write(json, details));
      return;
    }
    TransactionSummary summary = details.summary();
    out.line(
        "transactional id %s: %s, coordinator %s"
            .formatted(summary.transactionalId(), summary.state(), summary.coordinator()));
    out.line(
        "producer %s, epoch %s, timeout %s"
            .formatted(
                summary.producerId(),
                details.producerEpoch(),
                Durations.describe(details.timeoutMillis())));
    if (summary.startMillis() < 0) {
      out.line("no transaction is open");
      return;
    }
    out.line(
        "open for %s, since %s"
            .formatted(
                Durations.seconds(ageMillis(summary)),
                Instant.ofEpochMilli(summary.startMillis())));
    TextTable table = new TextTable("topic", "partition");
    details.partitions().forEach(each -> table.row(each.topic(), Integer.toString(each.index())));
    table.lines().forEach(out::line);
  }

  /// -1 if no transaction is open. The coordinator's clock may be ahead of this one.
  private long ageMillis(TransactionSummary summary) {
    return summary.startMillis() < 0 ? -1 : Math.max(0, nowMillis - summary.startMillis());
  }

  private void write(JsonGenerator json, TransactionSummary summary) throws IOException {
    json.writeStringField("transactionalId", summary.transactionalId());
    json.writeStringField("state", summary.state());
    json.writeNumberField("producerId", summary.producerId());
    json.writeNumberField("coordinator", summary.coordinator());
    Json.known(json, "startMillis", summary.startMillis());
    Json.known(json, "ageMillis", ageMillis(summary));
  }

  private void write(JsonGenerator json, TransactionDetails details) throws IOException {
    write(json, details.summary());
    json.writeNumberField("producerEpoch", details.producerEpoch());
    json.writeNumberField("timeoutMillis", details.timeoutMillis());
    json.writeArrayFieldStart("partitions");
    for (TransactionDetails.Partition partition : details.partitions()) {
      json.writeStartObject();
      json.writeStringField("topic", partition.topic());
      json.writeNumberField("partition", partition.index());
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
