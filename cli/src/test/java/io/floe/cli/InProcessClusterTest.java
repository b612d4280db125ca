package io.floe.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.floe.adminclient.ClusterConnection;
import io.floe.testcluster.InProcessCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The fixture of `floe-test-cluster`, seen by Kafka clients.
@Tag("full")
final class InProcessClusterTest {
  private static final String TOPIC = "orders";

  @Test
  void twoClustersWithTheSameNodeIdsAndTopicShareNothing() throws Exception {
    try (InProcessCluster second = InProcessCluster.start(1, "")) {
      Path firstData;
      try (InProcessCluster first = InProcessCluster.start(2, "")) {
        firstData = first.dataDir(1);
        assertThat(first.node(1).log().metadata().clusterId())
            .isEqualTo(first.node(2).log().metadata().clusterId())
            .isNotEqualTo(second.node(1).log().metadata().clusterId());
        createTopic(first);
        createTopic(second);

        assertThat(List.of(append(first), append(first), append(second)))
            .containsExactly(0L, 1L, 0L);
        second.stop(1);
        assertThat(append(first)).isEqualTo(2);
        second.start(1);
      }

      assertThat(firstData).doesNotExist();
      assertThat(append(second)).isEqualTo(1);
    }
  }

  @Test
  void aFailedStartReportsItsCauseAndLeavesNoFiles() {
    List<Path> written = new ArrayList<>();

    assertThatThrownBy(
            () ->
                InProcessCluster.startAlone(
                    (_, files) -> {
                      written.add(files);
                      return ConfigFactory.parseString("floe.native.listen = nowhere");
                    }))
        .hasMessageContaining("floe.native.listen");
    assertThat(written.getFirst().getParent()).doesNotExist();
  }

  private static void createTopic(InProcessCluster cluster) {
    try (ClusterConnection connection = ClusterConnection.connect(cluster.bootstrap())) {
      connection.topics().create(TOPIC, 1, cluster.running().size(), Map.of());
    }
  }

  private static long append(InProcessCluster cluster) throws Exception {
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", cluster.bootstrap()),
            new StringSerializer(),
            new StringSerializer())) {
      return producer.send(new ProducerRecord<>(TOPIC, "tea")).get().offset();
    }
  }
}
