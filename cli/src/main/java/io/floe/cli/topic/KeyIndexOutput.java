package io.floe.cli.topic;

import io.floe.adminclient.TopicDescription;
import io.floe.cli.http.ApiClient;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Terminal;
import io.floe.cli.output.TextTable;
import io.floe.http.v1.records.KeyRoutes;
import io.floe.model.metadata.KeyConfigs;
import io.floe.model.units.Sizes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The key indexes of a topic, as `floe topic describe` shows them.
final class KeyIndexOutput {
  private KeyIndexOutput() {}

  /// Null unless the topic has an index and the node can report it. The rest of the description
  /// does not depend on that.
  static KeyRoutes.@Nullable Index ask(BootstrapOption node, TopicDescription topic) {
    if (topic.configs().getOrDefault(KeyConfigs.KEYS.name(), "off").equals("off")) {
      return null;
    }
    try (ApiClient api = ApiClient.overKafka(node.address(), node.profile())) {
      return api.read(
          api.get("/v1/topics/" + ApiClient.encode(topic.name()) + "/key-index"),
          KeyRoutes.Index.class);
    } catch (CommandFailure e) {
      Terminal.standardError().warn("the state of the key index is unknown: " + e.getMessage());
      return null;
    }
  }

  static List<String> lines(KeyRoutes.Index index) {
    TextTable table = new TextTable("partition", "key index", "lag", "runs", "size", "conflicts");
    for (KeyRoutes.Partition each : index.partitions()) {
      table.row(
          Integer.toString(each.partition()),
          each.state(),
          Long.toString(each.lagOffsets()),
          Integer.toString(each.runs()),
          Sizes.describe(each.diskBytes()),
          Long.toString(each.conflicts()));
    }
    return Stream.concat(
            table.lines().stream(),
            index.partitions().stream()
                .filter(each -> each.problem() != null)
                .map(each -> "partition " + each.partition() + ": " + each.problem()))
        .toList();
  }
}
