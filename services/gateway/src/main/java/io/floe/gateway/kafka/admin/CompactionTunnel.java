package io.floe.gateway.kafka.admin;

import static io.floe.gateway.kafka.admin.Outcomes.refused;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.CompactionReport;
import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.admin.tunnel.CompactionFormats;
import io.floe.api.log.MetadataView;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// Serves the config resource `floe:compaction:TOPIC`. It is a topic and not a broker, so Kafka's
/// client sends it to any live node, and its name says which right it needs.
///
/// Thread-safety: stateless.
record CompactionTunnel(MetadataView log, Admin admin) {

  /// Empty if there is no such topic.
  CompletionStage<Optional<String>> report(Caller caller, String name) {
    TopicRecord topic = log.metadata().topic(name);
    if (topic == null) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    Set<Integer> sparse =
        topic.partitions().stream()
            .filter(partition -> partition.compaction().generation() > 0)
            .map(PartitionRecord::index)
            .collect(Collectors.toSet());
    return admin
        .compaction()
        .status(caller, topic.id())
        .thenApply(
            status -> Optional.of(CompactionFormats.encode(new CompactionReport(status, sparse))));
  }

  CompletableFuture<ApiError> start(
      Caller caller, String name, List<AlterableConfig> configs, boolean validateOnly) {
    if (configs.size() != 1
        || !configs.getFirst().name().equals(AdminConfigs.START)
        || OpType.forId(configs.getFirst().configOperation()) != OpType.APPEND) {
      return refused(
          Errors.INVALID_REQUEST,
          "a pass is requested by appending to " + AdminConfigs.START + ", alone");
    }
    CompactionFormats.Start start;
    try {
      start = CompactionFormats.Start.decode(Objects.toString(configs.getFirst().value(), ""));
    } catch (IllegalArgumentException malformed) {
      return refused(Errors.INVALID_REQUEST, String.valueOf(malformed.getMessage()));
    }
    TopicRecord topic = log.metadata().topic(name);
    if (topic == null) {
      return refused(Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no such topic");
    }
    return Outcomes.await(
        Outcomes.ALTER_TIMEOUT_MILLIS,
        () ->
            admin
                .compaction()
                .start(caller, topic.id(), start.partitions(), start.request(), validateOnly));
  }
}
