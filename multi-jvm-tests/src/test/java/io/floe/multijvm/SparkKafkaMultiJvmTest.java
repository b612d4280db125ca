package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.cli.process.NodeProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Spark's Kafka source with `read_committed`, as a batch and as a stream with a checkpoint.
@Tag("full")
final class SparkKafkaMultiJvmTest {
  private static final String TOPIC = "numbers";

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path directory;

  @Test
  void readsEachCommittedRecordOnceAndResumesAfterAKillOfTheNode() throws Exception {
    Spark spark = new Spark(directory);
    NodeProcess node = nodes.start(directory.resolve("data"));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", nodes.bootstrap()));
        var producer = new NumberedTransactions(nodes.bootstrap(), TOPIC)) {
      admin
          .createTopics(List.of(new NewTopic(TOPIC, NumberedTransactions.PARTITIONS, (short) 1)))
          .all()
          .get();
      producer.write(9);
      List<String> open = producer.begin();
      assertReads(spark, producer.committed());

      node.kill();
      var _ = nodes.start(directory.resolve("data"));
      producer.end(open);
      // The last one is aborted, so the markers of all committed ones are written.
      producer.write(8);

      assertThat(producer.committed()).hasSize(120).containsAll(open);
      assertReads(spark, producer.committed());
    }
  }

  private void assertReads(Spark spark, List<String> records) throws Exception {
    spark.readTopic(nodes.bootstrap(), TOPIC);
    for (String output : List.of("batch", "stream")) {
      assertThat(spark.output(output))
          .as(output)
          .map(
              row ->
                  row.get("partition") + " " + row.get("offset") + " " + row.get("value").asText())
          .containsExactlyInAnyOrderElementsOf(records);
    }
  }
}
