package io.floe.actors.node;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.Waits.get;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.log.PartitionLog;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/// The partitions of a real node.
final class ServedPartitionContractTest extends PartitionLogContract {
  private NodeSettings settings;
  private FloeNode node;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    settings = TestNode.settings(directory, "floe.transactions.partitions = 1");
    node = FloeNode.start(settings);
  }

  @AfterAll
  void stop() {
    node.close();
  }

  @Override
  LogService node() {
    return node.log();
  }

  @Override
  PartitionLog createTopic() throws Exception {
    TestNode.createTopic(node, name, 1, Map.of());
    return TestNode.partition(node, name, 0);
  }

  @Override
  void deleteTopic() {
    get(node.log().admin().deleteTopic(Caller.NODE, partition.id().topic(), false));
  }

  @Override
  void deleteBelow(long offset) {
    get(node.log().admin().deleteRecords(Caller.NODE, Map.of(partition.id(), offset)));
    eventually(() -> partition.logStartOffset() == offset);
  }

  @Override
  PartitionLog beginEpoch() throws Exception {
    node.close();
    node = FloeNode.start(settings);
    return TestNode.partition(node, name, 0);
  }
}
