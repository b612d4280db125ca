package io.floe.cli.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.TransactionAdmin;
import io.floe.adminclient.TransactionDetails;
import io.floe.adminclient.TransactionSummary;
import io.floe.testcluster.InProcessCluster;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What `floe transaction` finds on a real node.
@Tag("full")
final class TransactionsOnANodeTest {
  @Test
  void listsAndDescribesTransactionsAsTheyBeginAndEnd() throws Exception {
    try (InProcessCluster nodes = InProcessCluster.startAlone("floe.native.listen = off");
        ClusterConnection cluster = ClusterConnection.connect(nodes.bootstrap());
        KafkaProducer<String, String> idle = producer(nodes, "idle");
        KafkaProducer<String, String> busy = producer(nodes, "busy")) {
      TransactionAdmin admin = cluster.transactions();
      assertThat(list(admin, null)).isEmpty();
      cluster.topics().create("invoices", 3, 1, Map.of());
      idle.initTransactions();
      busy.initTransactions();
      long before = System.currentTimeMillis();
      busy.beginTransaction();
      busy.send(new ProducerRecord<>("invoices", 2, null, "a")).get();
      busy.send(new ProducerRecord<>("invoices", 0, null, "b")).get();

      TransactionDetails open = admin.describe("busy");
      assertThat(open.summary().state()).isEqualTo("Ongoing");
      assertThat(open.summary().startMillis()).isGreaterThanOrEqualTo(before);
      assertThat(open.timeoutMillis()).isEqualTo(600_000);
      assertThat(open.partitions())
          .containsExactly(
              new TransactionDetails.Partition("invoices", 0),
              new TransactionDetails.Partition("invoices", 2));
      TransactionSummary empty = admin.describe("idle").summary();
      assertThat(empty.startMillis()).isEqualTo(-1);
      assertThat(list(admin, null)).containsExactly(open.summary(), empty);
      assertThat(list(admin, null, "empty")).containsExactly(empty);
      assertThat(list(admin, "1h")).isEmpty();
      while (list(admin, "1ms").isEmpty()) {
        Thread.sleep(10);
      }
      assertThat(list(admin, "1ms")).containsExactly(open.summary());

      busy.commitTransaction();
      while (list(admin, null, "CompleteCommit").isEmpty()) {
        Thread.sleep(10);
      }
      assertThat(list(admin, "1ms")).isEmpty();
      assertThat(admin.describe("busy").summary().startMillis()).isEqualTo(-1);
      assertThatThrownBy(() -> admin.describe("none")).hasMessageContaining("there is no such id");
    }
  }

  private static List<TransactionSummary> list(
      TransactionAdmin admin, @Nullable String minDuration, String... states) {
    ListFilter filter = ListFilter.parse(List.of(states), minDuration);
    return admin.list(filter.states(), filter.minAgeMillis());
  }

  private static KafkaProducer<String, String> producer(InProcessCluster nodes, String id) {
    return new KafkaProducer<>(
        Map.of(
            "bootstrap.servers",
            nodes.bootstrap(),
            "transactional.id",
            id,
            "transaction.timeout.ms",
            600_000),
        new StringSerializer(),
        new StringSerializer());
  }
}
