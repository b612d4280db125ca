package io.floe.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.HostPort;
import io.floe.adminclient.ClusterConnection;
import io.floe.model.metadata.ConfigLayer;
import io.floe.server.Server;
import io.floe.testcluster.InProcessCluster;
import java.io.DataOutputStream;
import java.net.Socket;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/// Topic defaults from the configuration and from a request act on the topics of a real node.
final class TopicDefaultsOnANodeTest {
  private static final String SETTINGS =
      """
      floe.walrus.listen = "127.0.0.1:0"
      floe.retention.check-interval = 50ms
      floe.topic-defaults { log.retention.hours = 720 }
      """;

  @Test
  void changedDefaultsRollAndTrimATopicThatIsBeingWritten() throws Exception {
    try (InProcessCluster nodes = InProcessCluster.startAlone(SETTINGS);
        ClusterConnection cluster = ClusterConnection.connect(nodes.bootstrap());
        var producer =
            new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", nodes.bootstrap()),
                new StringSerializer(),
                new StringSerializer())) {
      producer.send(new ProducerRecord<>("auto", "first")).get();
      assertThat(cluster.topics().describe("auto").inherited())
          .containsExactly(new ConfigLayer("retention.ms", "2592000000", ConfigLayer.Source.FILE));

      // First without a lower retention, which would roll the segment too.
      cluster.topicDefaults().alter(Map.of("floe.segment.records", "1"), false);
      while (nodes.node(1).log().metadata().topic("auto").partition(0).last().baseOffset() == 0) {
        producer.send(new ProducerRecord<>("auto", "more")).get();
      }
      cluster.topicDefaults().alter(Map.of("log.retention.bytes", "0"), false);
      while (cluster.topics().describe("auto").partitions().getFirst().earliest() < 1) {
        producer.send(new ProducerRecord<>("auto", "more")).get();
      }

      registerWithWalrus(nodes.server(1), "queue");
      assertThat(cluster.topics().describe("queue").configs())
          .containsEntry("retention.bytes", "-1");
    }
  }

  private static void registerWithWalrus(Server server, String topic) throws Exception {
    HostPort address = HostPort.parse(String.valueOf(server.listeners().walrus()));
    try (Socket socket = new Socket(address.host(), address.port())) {
      byte[] command = ("REGISTER " + topic).getBytes(UTF_8);
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(Integer.reverseBytes(command.length));
      out.write(command);
      assertThat(new String(socket.getInputStream().readNBytes(6), UTF_8)).endsWith("OK");
    }
  }
}
