package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.log.PartitionLog;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class TopicDefaultsNodeTest {
  @TempDir Path dir;

  @Test
  void aRunningWriterFollowsAChangedDefault() throws Exception {
    try (FloeNode node = FloeNode.start(TestNode.settings(dir, ""))) {
      TestNode.createTopic(node, "t", 1, Map.of());
      PartitionLog log = TestNode.partition(node, "t", 0);
      TestNode.acked(TestNode.append(log, "first"));

      var oneRecord = new MetadataCommand.ConfigChange("floe.segment.records", "1");
      assertThat(
              TestNode.submit(
                  node, new MetadataCommand.AlterBrokerSettings(null, List.of(oneRecord))))
          .isInstanceOf(CommandResult.Applied.class);
      // The second append makes the segment due, and the third waits for its roll.
      TestNode.acked(TestNode.append(log, "second"));
      TestNode.acked(TestNode.append(log, "third"));

      assertThat(TestNode.topic(node, "t").partitions().getFirst().chain()).hasSizeGreaterThan(1);
    }
  }
}
