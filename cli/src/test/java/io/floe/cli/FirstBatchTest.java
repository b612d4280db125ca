package io.floe.cli;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.HostPort;
import io.floe.client.testkit.FloeTestKit;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/// Kafka's idempotent producer at a partition that does not know it (ADR 0016).
final class FirstBatchTest {
  private static final String TOPIC = "orders";

  private static KafkaProducer<String, String> producer(String address) {
    return new KafkaProducer<>(
        Map.of(
            "bootstrap.servers",
            address,
            "delivery.timeout.ms",
            30_000,
            "request.timeout.ms",
            20_000),
        new StringSerializer(),
        new StringSerializer());
  }

  private static Future<RecordMetadata> send(KafkaProducer<String, String> producer, String value) {
    return producer.send(new ProducerRecord<>(TOPIC, value));
  }

  @Test
  void theSecondBatchDoesNotOvertakeAFirstOneThatWasRefused() throws Exception {
    try (Detour detour = new Detour();
        FloeTestKit floe =
            FloeTestKit.startWithKafka(
                ConfigFactory.parseMap(Map.of("floe.gateway.advertised-port", detour.port())));
        KafkaProducer<String, String> producer = producer("127.0.0.1:" + detour.port())) {
      floe.createTopic(TOPIC, 1);
      detour.leadTo(HostPort.parse(floe.kafka()));
      Future<RecordMetadata> first = send(producer, "first");
      assertThat(detour.isFirstHeld.await(60, SECONDS)).isTrue();
      Future<RecordMetadata> second = send(producer, "second");
      assertThat(second.get().offset()).isEqualTo(1);
      assertThat(first.get().offset()).isZero();
      assertThat(floe.read(TOPIC, 2)).containsExactly("first", "second");
    }
  }

  @Test
  void aProducerGoesOnWhenItsTopicIsMadeAnew() throws Exception {
    try (FloeTestKit floe = FloeTestKit.startWithKafka();
        Admin admin = Admin.create(Map.of("bootstrap.servers", floe.kafka()));
        KafkaProducer<String, String> producer = producer(floe.kafka())) {
      floe.createTopic(TOPIC, 1);
      send(producer, "old").get();
      admin.deleteTopics(List.of(TOPIC)).all().get();
      floe.createTopic(TOPIC, 1);
      assertThat(send(producer, "new").get().offset()).isZero();
      assertThat(send(producer, "newer").get().offset()).isEqualTo(1);
    }
  }

  /// Passes requests on, but for the first Produce: when the next one has come, it is refused as by
  /// a node that hears of the topic between the two.
  private static final class Detour implements AutoCloseable {
    final CountDownLatch isFirstHeld = new CountDownLatch(1);
    private final AtomicBoolean isDone = new AtomicBoolean();
    private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    Detour() throws IOException {}

    int port() {
      return listener.getLocalPort();
    }

    void leadTo(HostPort node) {
      inBackground(
          () -> {
            while (true) {
              Socket client = listener.accept();
              Socket server = new Socket(node.host(), node.port());
              inBackground(() -> server.getInputStream().transferTo(client.getOutputStream()));
              inBackground(() -> passOn(client, server));
            }
          });
    }

    private void inBackground(Callable<?> work) {
      var _ = threads.submit(work);
    }

    private boolean passOn(Socket client, Socket server) throws IOException {
      try (client;
          server) {
        DataInputStream in = new DataInputStream(client.getInputStream());
        DataOutputStream out = new DataOutputStream(server.getOutputStream());
        while (true) {
          ByteBuffer request = read(in);
          if (request.getShort(0) == ApiKeys.PRODUCE.id && !isDone.getAndSet(true)) {
            isFirstHeld.countDown();
            ByteBuffer next = read(in);
            write(new DataOutputStream(client.getOutputStream()), refusal(request));
            request = next;
          }
          write(out, request);
        }
      }
    }

    private static ByteBuffer refusal(ByteBuffer bytes) {
      RequestHeader header = RequestHeader.parse(bytes);
      short version = header.apiVersion();
      AbstractResponse response =
          ProduceRequest.parse(new ByteBufferAccessor(bytes), version)
              .getErrorResponse(Errors.UNKNOWN_TOPIC_ID.exception());
      ResponseHeader answering = header.toResponseHeader();
      return RequestUtils.serialize(
          answering.data(), answering.headerVersion(), response.data(), version);
    }

    private static ByteBuffer read(DataInputStream in) throws IOException {
      return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }

    private static void write(DataOutputStream out, ByteBuffer request) throws IOException {
      out.writeInt(request.remaining());
      out.write(request.array(), request.arrayOffset() + request.position(), request.remaining());
    }

    @Override
    public void close() throws IOException {
      listener.close();
      threads.shutdownNow();
    }
  }
}
