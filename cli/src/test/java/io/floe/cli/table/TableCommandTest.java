package io.floe.cli.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.Profile;
import io.floe.api.table.TableStatus.Column;
import io.floe.cli.CommandRun;
import io.floe.cli.RoutedCluster;
import io.floe.cli.http.ApiClient;
import io.floe.http.rest.Json;
import io.floe.http.v1.admin.TableView;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `floe table` and `floe schema infer` against a node.
final class TableCommandTest {
  @TempDir static Path directory;
  @TempDir static Path lake;
  private static RoutedCluster cluster;
  private static ApiClient api;

  @BeforeAll
  static void start() {
    cluster = RoutedCluster.of(1, "floe.tables.url = \"file:" + lake + "\"");
    api = cluster.client(1);
  }

  @AfterAll
  static void stop() {
    api.close();
    cluster.close();
  }

  @Test
  void anInferredSchemaGivesPlainJsonItsColumns() throws Exception {
    create("orders", 1);
    produce(
        "orders",
        0,
        "{'id': 1, 'price': 2, 'at': '2026-01-02T03:04:05.123456789+01:00', 'none': null, 'empty': []}",
        "not JSON",
        "{'id': 2, 'unsampled': true}",
        "{'id': null, 'price': 2.5, 'stock': {'17': 1}, 'mixed': 1, 'huge': 18446744073709551615}",
        "{'tags': ['a'], 'day': '2026-01-02', 'mixed': 'a'}");

    CommandRun inferred = floe(0, "schema infer orders --count 4");
    assertThat(inferred.err())
        .contains("from 3 records", "left out 1 record, the first at offset 1");
    assertThat(inferred.out()).doesNotContain("unsampled");
    api.send(
        "POST",
        "/registry/subjects/orders-value/versions",
        Map.of("schemaType", "JSON", "schema", inferred.out()));
    setMode("orders", "append");

    TableView table = flush("orders");
    assertThat(table.contents().rows()).isEqualTo(5);
    assertThat(table.contents().errorRows()).isOne();
    assertThat(table.contents().columns())
        .contains(
            new Column("id", "long"),
            new Column("price", "double"),
            new Column("at", "timestamptz"),
            new Column("day", "date"),
            new Column("tags", "list<string>"),
            new Column("stock", "map<string, long>"),
            new Column("mixed", "string"),
            new Column("huge", "string"));
    assertThat(TableText.status(table)).contains("table orders is running", "  price: double");
    assertThat(TableText.status(table).toString()).doesNotContain("inexact");
  }

  @Test
  void theStatusExplainsInexactRows() throws Exception {
    create("counts", 1);
    produce(
        "counts",
        0,
        "{'schema':{'type':'struct','fields':[{'field':'n','type':'int32'}]},'payload':{'n':1.5}}");
    setMode("counts", "append");

    assertThat(flush("counts").contents().inexactRows()).isOne();
    assertThat(floe(0, "table status counts").out())
        .contains("1 inexact row written", "_json has the value");
  }

  @Test
  @Tag("full")
  void samplesTheEndOfEachPartitionAndNamesWhatItCannotUse() throws Exception {
    assertThat(floe(1, "schema infer wide").err()).contains("wide");
    assertThat(floe(2, "schema infer wide -n 0").err()).contains("at least 1");
    create("wide", 3);
    assertThat(floe(1, "schema infer wide").err()).contains("no committed record");
    produce("wide", 0, "[1]");
    CommandRun useless = floe(1, "schema infer wide");
    assertThat(useless.err()).contains("offset 0 of partition 0: it is not a JSON object");
    assertThat(useless.out()).isEmpty();

    for (int partition = 0; partition < 3; partition++) {
      produce(
          "wide",
          partition,
          IntStream.range(0, 20).mapToObj("{'n': %s}"::formatted).toArray(String[]::new));
      produce("wide", partition, "{'last%s': 1}".formatted(partition));
    }
    assertThat(floe(0, "schema infer wide -n 12").out()).contains("last0", "last1", "last2");
  }

  @Test
  @Tag("full")
  void managesATableFromItsFirstCommitToItsDrop() throws Exception {
    create("events", 1);
    setMode("events", "append");
    Path files = Path.of(URI.create(flush("events").location()));
    produce("events", 0, "{}");
    assertThat(floe(0, "table flush events").out()).startsWith("table events is flushed: 1 row,");
    assertThat(floe(0, "table verify events").out()).contains("equals its topic: 1 record");

    Path moved = Files.move(files, files.resolveSibling("moved"));
    Files.createFile(files);
    produce("events", 0, "{}", "{}");
    assertThat(floe(1, "table flush events --timeout 1").err()).contains("not flushed after 1 s");
    assertThat(floe(1, "table verify events").err()).contains("the verification stopped");
    api.send("DELETE", "/v1/topics/events/partitions/0/records?before=2", null);
    Files.delete(files);
    Files.move(moved, files);

    assertThat(floe(1, "table flush events").err()).contains("stopped", "--accept-loss");
    floe(0, "table resume events --accept-loss --dry-run");
    floe(1, "table resume events");
    assertThat(floe(0, "table list").out()).contains("table events is stopped: ");
    floe(0, "table resume events --accept-loss");
    assertThat(floe(0, "table flush events").out()).contains("2 rows", "1 offset skipped");

    assertThat(floe(1, "table drop events").err()).contains("floe.table=off");
    setMode("events", "off");
    assertThat(floe(1, "table drop events").err()).contains("add --yes");
    assertThat(floe(0, "table drop events --dry-run").out()).contains("would be dropped");
    assertThat(floe(0, "table status events").out()).startsWith("table events is off");
    assertThat(floe(0, "table drop events --keep-files --yes").out())
        .contains("its files stay", ".metadata.json");
    floe(1, "table status events");
    assertThat(files).isDirectoryRecursivelyContaining("glob:**.parquet");
  }

  private static void create(String topic, int partitions) {
    Map<String, String> configs = Map.of("floe.table.interval.ms", "86400000");
    api.send(
        "POST", "/v1/topics", Map.of("name", topic, "partitions", partitions, "configs", configs));
  }

  private static void setMode(String topic, String mode) {
    try (ApiClient kafka = ApiClient.overKafka(cluster.bootstrap(), Profile.NONE)) {
      kafka.send(
          "PATCH",
          "/v1/topics/" + topic + "/config",
          Map.of("configs", Map.of("floe.table", mode)));
    }
  }

  private static void produce(String topic, int partition, String... values) {
    var records =
        Stream.of(values)
            .map(value -> Map.of("partition", partition, "value", value.replace('\'', '"')))
            .toList();
    api.send("POST", "/v1/topics/" + topic + "/records", Map.of("records", records));
  }

  private static TableView flush(String table) throws Exception {
    String json = floe(0, "table flush --json --timeout 2m " + table).out();
    return Json.read(json.getBytes(StandardCharsets.UTF_8), TableView.class);
  }

  private static CommandRun floe(int exitCode, String line) throws Exception {
    CommandRun run = CommandRun.of(directory, (line + " -b " + cluster.bootstrap()).split(" "));
    assertThat(run.exitCode()).as("%s: %s", line, run).isEqualTo(exitCode);
    return run;
  }
}
