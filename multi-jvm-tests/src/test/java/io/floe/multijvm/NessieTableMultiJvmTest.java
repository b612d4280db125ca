package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Pyiceberg;
import io.floe.multijvm.cluster.Service;
import io.floe.multijvm.cluster.TableProbe;
import io.floe.multijvm.cluster.TestBucket;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.testsupport.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tables on S3 in a Nessie catalog, which chooses locations itself and shows only one snapshot.
@Tag("full")
final class NessieTableMultiJvmTest {
  private static final String APPENDS = "events";
  private static final String UPSERTS = "stock";

  /// More than the number of files that starts a merge.
  private static final int ROUNDS = 12;

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();
  private TestCluster nodes;

  @Test
  void tablesAreWrittenMergedReadAndDropped() throws Exception {
    assumeTrue(TestBucket.isInstalled(), TestBucket.MISSING);
    assumeTrue(Pyiceberg.isInstalled(), Pyiceberg.MISSING);
    Path jars = Applications.jars("nessie");
    Path profiles = Files.createDirectory(fixture.directory().resolve("profiles"));
    nodes =
        fixture.onLoopback(
            ClusterOptions.of(1)
                .withService(Service.OBJECT_STORE)
                .with("floe.tables.profiles-dir", profiles.toString()));
    nodes.form(1);
    Map<String, String> catalog = new HashMap<>(nodes.bucket().readerProperties());
    try (Nessie nessie = new Nessie(jars, fixture.directory(), "s3://floe/lake", catalog)) {
      nessie.awaitReady();
      Files.writeString(profiles.resolve("nessie.properties"), "uri=" + nessie.uri());
      catalog.put("uri", nessie.uri());
      Pyiceberg reader = new Pyiceberg(fixture.directory(), catalog);
      create(APPENDS, "append");
      create(UPSERTS, "upsert");

      Map<String, String> latest = produceInRounds();

      probe(APPENDS).await(table -> table.contents().files() < ROUNDS / 2);
      probe(UPSERTS).await(table -> table.contents().files() < ROUNDS);
      JsonNode tables = reader.tables();
      assertThat(tables.get(APPENDS).findValuesAsText("_offset"))
          .containsExactlyInAnyOrderElementsOf(
              IntStream.range(0, ROUNDS).mapToObj(Integer::toString).toList());
      assertThat(tables.get(UPSERTS).findValuesAsText("_json"))
          .containsExactlyInAnyOrderElementsOf(latest.values());
      floe("table verify " + UPSERTS);

      String dropped = probe(APPENDS).await(_ -> true).location();
      assertThat(dropped).startsWith("s3://floe/lake/floe/events-");
      floe("topic alter " + APPENDS + " -c floe.table=off");
      floe("table drop " + APPENDS + " --yes");
      Waits.await().until(() -> !floe("table list --json").contains(APPENDS));
      assertThat(reader.tables().fieldNames()).toIterable().containsExactly(UPSERTS);

      floe("topic alter " + APPENDS + " -c floe.table=append");
      probe(APPENDS).awaitCurrent();
      assertThat(reader.rows(APPENDS)).hasSize(ROUNDS);
    }
  }

  /// Gives each round a commit. Returns the values that [#UPSERTS] has at the end.
  private Map<String, String> produceInRounds() throws Exception {
    Map<String, String> latest = new TreeMap<>();
    try (var producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", nodes.endpoint().addresses()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int round = 0; round < ROUNDS; round++) {
        producer.send(new ProducerRecord<>(APPENDS, "{}")).get();
        int first = 10 * round;
        for (int key :
            IntStream.concat(IntStream.range(first, first + 10), IntStream.of(round)).toArray()) {
          String value = "{\"key\":%d,\"round\":%d}".formatted(key, round);
          producer.send(new ProducerRecord<>(UPSERTS, "k" + key, value)).get();
          latest.put("k" + key, value);
        }
        producer.send(new ProducerRecord<>(UPSERTS, "k" + first / 2, null)).get();
        latest.remove("k" + first / 2);
        List.of(APPENDS, UPSERTS).forEach(table -> probe(table).awaitCurrent());
      }
    }
    return latest;
  }

  private void create(String topic, String mode) throws InterruptedException {
    floe(
        "topic create %s --partitions 1 -c floe.table=%s".formatted(topic, mode)
            + " -c floe.table.catalog=nessie -c floe.table.interval.ms=1000");
  }

  private TableProbe probe(String table) {
    return new TableProbe(() -> nodes.adminApi(nodes.ids().iterator().next()), table);
  }

  private String floe(String line) throws InterruptedException {
    return Commands.shell("$FLOE " + line + " -b " + nodes.endpoint().addresses()).ok().out();
  }
}
