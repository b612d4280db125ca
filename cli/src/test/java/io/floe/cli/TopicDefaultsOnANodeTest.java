package io.floe.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeConfig;
import io.floe.adminclient.ClusterConnection;
import io.floe.model.metadata.ConfigLayer;
import io.floe.server.Server;
import io.floe.server.ServerSettings;
import java.io.DataOutputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Topic defaults from the configuration and from a request act on the topics of a real node.
final class TopicDefaultsOnANodeTest {

  private static Server start(Path directory, String defaults) throws Exception {
    HostPort any = new HostPort("127.0.0.1", 0);
    String config = "floe.retention.check-interval = 50ms, floe.topic-defaults {" + defaults + "}";
    return Server.start(
        new ServerSettings(
                directory,
                null,
                any,
                List.of(),
                false,
                any,
                true,
                NodeConfig.of(ConfigFactory.parseString(config)))
            .withKafka(any)
            .withWalrus(any.toString()));
  }

  @Test
  void changedDefaultsRollAndTrimATopicThatIsBeingWritten(@TempDir Path directory)
      throws Exception {
    try (Server server = start(directory, "log.retention.hours = 720");
        ClusterConnection cluster = ClusterConnection.connect(kafka(server));
        var producer =
            new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", kafka(server)),
                new StringSerializer(),
                new StringSerializer())) {
      producer.send(new ProducerRecord<>("auto", "first")).get();
      assertThat(cluster.topics().describe("auto").inherited())
          .containsExactly(new ConfigLayer("retention.ms", "2592000000", ConfigLayer.Source.FILE));

      // First without a lower retention, which would roll the segment too.
      cluster.topicDefaults().alter(Map.of("floe.segment.records", "1"), false);
      while (server.api().log().metadata().topic("auto").partition(0).last().baseOffset() == 0) {
        producer.send(new ProducerRecord<>("auto", "more")).get();
      }
      cluster.topicDefaults().alter(Map.of("log.retention.bytes", "0"), false);
      while (cluster.topics().describe("auto").partitions().getFirst().earliest() < 1) {
        producer.send(new ProducerRecord<>("auto", "more")).get();
      }

      registerWithWalrus(server, "queue");
      assertThat(cluster.topics().describe("queue").configs())
          .containsEntry("retention.bytes", "-1");
    }
  }

  private static String kafka(Server server) {
    return String.valueOf(server.listeners().kafka());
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
