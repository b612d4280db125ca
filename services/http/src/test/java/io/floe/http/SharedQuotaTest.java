package io.floe.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.http.testing.Client;
import io.floe.http.testing.TestCluster;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One user's quota across the protocols of a node, whose security is off.
@Tag("full")
class SharedQuotaTest {
  private static final int BYTES_PER_SECOND = 200_000;
  private static final String VALUE = "x".repeat(8_000);
  private static final int ROUNDS = 40;

  @Test
  void aClientOfThreeProtocolsStaysWithinTenPercentOfItsQuota() throws Exception {
    try (TestCluster cluster = TestCluster.start(1, "floe.walrus.listen = \"127.0.0.1:0\"");
        Socket walrus =
            new Socket(
                InetAddress.getLoopbackAddress(), cluster.server(1).listeners().walrus().port());
        var kafka =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "linger.ms", 0),
                new StringSerializer(),
                new StringSerializer())) {
      Client http = cluster.client(1);
      command(walrus, "REGISTER orders");
      produceThroughEach(kafka, walrus, http);
      LogService node = cluster.server(1).api();
      QuotaEntity user = new QuotaEntity("ANONYMOUS", null, null);
      Map<QuotaKind, Double> quota = Map.of(QuotaKind.PRODUCE_BYTES, (double) BYTES_PER_SECOND);
      assertThat(
              node.admin()
                  .security()
                  .alterQuotas(Caller.NODE, user, quota, Set.of(), false)
                  .toCompletableFuture()
                  .get())
          .isInstanceOf(AdminResult.Done.class);

      long startNanos = System.nanoTime();
      // Spends the burst, so that what follows is the sustained rate.
      node.security().quotas().charge(Caller.ANONYMOUS, QuotaKind.PRODUCE_BYTES, BYTES_PER_SECOND);
      for (int round = 0; round < ROUNDS; round++) {
        produceThroughEach(kafka, walrus, http);
      }
      double rate =
          3.0 * ROUNDS * VALUE.length() / ((double) (System.nanoTime() - startNanos) / 1e9);

      System.out.printf("%.0f of %d bytes/s%n", rate, BYTES_PER_SECOND);
      assertThat(rate).isLessThan(1.1 * BYTES_PER_SECOND);
    }
  }

  private static void produceThroughEach(
      KafkaProducer<String, String> kafka, Socket walrus, Client http) throws Exception {
    kafka.send(new ProducerRecord<>("orders", 0, null, VALUE)).get();
    command(walrus, "PUT orders " + VALUE);
    String body = "{\"records\": [{\"value\": \"" + VALUE + "\"}]}";
    int status;
    while ((status = http.send("POST", "/v1/topics/orders/records", body).status()) == 429) {
      Thread.sleep(10);
    }
    assertThat(status).isEqualTo(200);
  }

  private static void command(Socket walrus, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    ByteBuffer frame = ByteBuffer.allocate(4 + bytes.length).order(ByteOrder.LITTLE_ENDIAN);
    walrus.getOutputStream().write(frame.putInt(bytes.length).put(bytes).array());
    DataInputStream in = new DataInputStream(walrus.getInputStream());
    assertThat(in.readNBytes(Integer.reverseBytes(in.readInt())))
        .asString(StandardCharsets.UTF_8)
        .isEqualTo("OK");
  }
}
