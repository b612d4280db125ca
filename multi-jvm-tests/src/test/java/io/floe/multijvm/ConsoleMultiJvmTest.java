package io.floe.multijvm;

import static io.floe.multijvm.ConsoleFixture.utf8;
import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/// The web console in Chromium. Kafka's clients prepare the data and check what the console did.
/// The tests that kill nodes run last.
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConsoleMultiJvmTest {
  @RegisterExtension static final ConsoleFixture CONSOLE = new ConsoleFixture();
  @TempDir static Path directory;

  private final Browser browser = CONSOLE.browser();

  @BeforeAll
  static void start() throws Exception {
    CONSOLE.start("ConsoleMultiJvmTest", directory);
  }

  @Test
  void createsChangesAndDeletesATopic() throws Exception {
    CONSOLE.expectFailedRequests("/v1/topics", "400");
    CONSOLE.open("topics");
    browser.click("Create topic");
    browser.type("Name", "not a name");
    browser.click("Create");
    browser.awaitText("dialog [role=alert]", "name");
    browser.type("Name", "invoices");
    browser.type("Partitions", "2");
    browser.click("Create");
    browser.awaitText("main", "invoices", "No records");
    assertThat(partitionsOf("invoices")).isEqualTo(2);

    browser.click("Add partitions");
    browser.awaitText("dialog", "Dry run");
    assertThat(partitionsOf("invoices")).isEqualTo(2);
    browser.click("Add partitions");
    awaitNoDialog();
    browser.click("Partitions");
    eventually(() -> assertThat(browser.column("Partitions", "Partition")).hasSize(3));

    browser.click("Settings");
    browser.click("Edit retention.ms");
    browser.type("Value", "7200000");
    browser.awaitText("dialog", "2 h", "Dry run", "7200000");
    browser.click("Save");
    browser.awaitText("table[aria-label=Settings]", "7200000");
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, "invoices");
    var settings = CONSOLE.admin().describeConfigs(List.of(resource)).all().get().get(resource);
    assertThat(settings.get("retention.ms").value()).isEqualTo("7200000");

    // A poll of the topic's page may still be under way when the topic goes.
    CONSOLE.expectFailedRequests("/v1/topics/invoices", "404");
    browser.click("Delete topic");
    browser.awaitText("dialog", "Dry run");
    browser.type("Type “invoices” to confirm", "invoice");
    assertThat(browser.script("return document.querySelector('dialog form').checkValidity()"))
        .isEqualTo(false);
    assertThat(CONSOLE.cluster().topics(1)).contains("invoices");
    browser.type("Type “invoices” to confirm", "invoices");
    browser.click("Delete topic");
    browser.awaitText("h1", "Topics");
    eventually(() -> assertThat(CONSOLE.cluster().topics(1)).doesNotContain("invoices"));
  }

  @Test
  void showsWhereATieredTopicsRecordsAreAndReadsTheEvictedOnes() throws Exception {
    Map<String, String> tiered =
        Map.of(
            "remote.storage.enable",
            "true",
            "local.retention.bytes",
            "0",
            "floe.segment.records",
            "1");
    CONSOLE
        .admin()
        .createTopics(List.of(new NewTopic("history", 1, (short) 3).configs(tiered)))
        .all()
        .get();
    for (String value : List.of("a", "b", "c")) {
      CONSOLE.produce("history", List.of(value));
    }

    CONSOLE.open("topics/history");
    browser.click("Tiers");
    browser.awaitColumn("Tiers", "Local from", List.of("2"));
    browser.awaitColumn("Tiers", "Backlog", List.of("0"));
    browser.click("Records");
    browser.awaitColumn("Records", "Value", List.of("c", "b", "a"));
    CONSOLE.open("topics/history/partitions/0");
    browser.awaitText("main", "Evicted");
  }

  @Test
  void showsAMirrorsLagAndItsSourcesTextAsText() throws Exception {
    String here = CONSOLE.cluster().bootstrap(1);
    Nodes source = new Nodes();
    source.open("ConsoleMultiJvmTest-source");
    try {
      source.start(directory.resolve("source"));
      String there = source.bootstrap();
      Commands.floe("", "topic", "create", "copied", "--config", "preallocate=true", "-b", there)
          .ok();
      for (int batch = 0; batch < 3; batch++) {
        Commands.floe("x".repeat(500_000), "produce", "copied", "-b", there).ok();
      }
      CONSOLE.open("mirrors");
      browser.awaitText("main", "No mirrors");
      Commands.floe(
              "",
              "mirror",
              "create",
              "old",
              "--source",
              there,
              "--topics",
              "copied|<img src=x>",
              "--rate",
              "1KiB",
              "-b",
              here)
          .ok();

      browser.awaitColumn("Mirrors", "Lag", List.of("2"));
      browser.click("old");
      browser.awaitText("main", "Mirroring", "copied|<img src=x>", "preallocate=true");
      assertThat(browser.script("return document.querySelector('main img')")).isNull();

      Commands.floe("", "mirror", "alter", "old", "--rate", "0", "-b", here).ok();
      browser.awaitColumn("Topics", "Lag", List.of("0"));

      CONSOLE.open("mirrors");
      Commands.floe("", "mirror", "failover", "old", "--accept-loss", "-b", here).ok();
      browser.awaitColumn("Mirrors", "State", List.of("Promoted"));
      Commands.floe("", "mirror", "delete", "old", "-b", here).ok();
    } finally {
      source.close(false);
    }
  }

  @Test
  @Order(Order.DEFAULT + 1) // An earlier test expects the first schema ids.
  void showsATablesColumnsAsTextAndWhyItStopped() throws Exception {
    String node = CONSOLE.cluster().bootstrap(1);
    CONSOLE.open("tables");
    browser.awaitText("main", "No tables");
    Commands.floe("", "topic", "create", "shop.sales", "--partitions", "1", "-b", node).ok();
    CONSOLE.produce("shop.sales", List.of("{\"<img src=x>\": {\"<b>\": 1}}", "not JSON"));
    String schema = Commands.floe("", "schema", "infer", "shop.sales", "-b", node).ok().out();
    Commands.floe(
            schema, "schema", "register", "shop.sales-value", "-", "--format", "json", "-b", node)
        .ok();
    Commands.floe("", "topic", "alter", "shop.sales", "-c", "floe.table=append", "-b", node).ok();
    Commands.floe("", "table", "flush", "shop.sales", "-b", node).ok();

    browser.awaitColumn("Tables", "Rows", List.of("2"));
    browser.awaitColumn("Tables", "Error rows", List.of("1"));
    browser.click("shop.sales");
    browser.awaitText("main", "Running", "<img src=x>", "<b>", "/iceberg");
    browser.awaitColumn("Partitions", "Lag", List.of("0"));
    assertNoElementsFromMarkup();

    Commands.floe("", "topic", "alter", "shop.sales", "-c", "floe.table=off", "-b", node).ok();
    CONSOLE.produce("shop.sales", List.of("{}"));
    CONSOLE
        .admin()
        .deleteRecords(Map.of(new TopicPartition("shop.sales", 0), RecordsToDelete.beforeOffset(3)))
        .all()
        .get();
    Commands.floe("", "topic", "alter", "shop.sales", "-c", "floe.table=append", "-b", node).ok();
    browser.awaitText("main", "Stopped", "--accept-loss");

    // The other tests expect a healthy cluster.
    Commands.floe("", "topic", "alter", "shop.sales", "-c", "floe.table=off", "-b", node).ok();
  }

  @Test
  void showsSchemasAsTextAndDecodesAndSearchesRecords() throws Exception {
    String subject = "<img src=x>/encoded";
    String schema =
        "{'type':'record','name':'A','doc':'<script>alert(1)</script>','fields':[{'name':'n','type':'long'}%s]}"
            .replace('\'', '"');
    String node = CONSOLE.cluster().bootstrap(1);
    for (String more :
        List.of("", ",{\"name\":\"note\",\"type\":\"string\",\"default\":\"<b>\"}")) {
      Commands.floe(
              schema.formatted(more),
              "schema",
              "register",
              subject,
              "-",
              "--format",
              "avro",
              "-b",
              node)
          .ok();
    }
    CONSOLE.createTopic("encoded", 1);
    Commands.floe(
            "{\"n\":12345}\n{\"n\":6}", "produce", "encoded", "--value-schema", subject, "-b", node)
        .ok();
    CONSOLE.produce(List.of(new ProducerRecord<>("encoded", new byte[] {0, 0, 0, 9, 9, -1})));

    CONSOLE.open("schemas");
    browser.awaitColumn("Subjects", "Versions", List.of("2"));
    browser.click(subject);
    browser.awaitText("pre.schema", "<script>alert(1)</script>", "\"note\"");
    browser.click("Since version 1");
    browser.awaitText("main", "From version 1 to 2: 5 lines added, 0 removed");
    assertThat(
            browser.script(
                "return [...document.querySelectorAll('ins')].map((e) => e.textContent).join('')"))
        .asString()
        .contains("<b>");
    assertThat(browser.script("return document.querySelector('main :is(img, script, b)')"))
        .isNull();
    browser.choose("Compare with", "Nothing");
    eventually(() -> assertThat(browser.text("main")).doesNotContain("From version"));
    assertThat(browser.focused()).isEqualTo("Compare with");
    browser.choose("Show", "Version 1");
    eventually(() -> assertThat(browser.text("pre.schema")).doesNotContain("note"));

    CONSOLE.open("topics/encoded");
    browser.click("Open offset 2 of partition 0");
    browser.awaitText("dialog", "Shown raw: there is no schema with id 2313");
    browser.click("Next row");
    browser.awaitText("dialog", "Decoded", "schema id 2", "\"n\": 6");
    browser.click("Close");
    browser.type("Search", "12345");
    browser.click("Show");
    browser.awaitColumn("Records", "Value", List.of("{\"n\":12345,\"note\":\"<b>\"}"));
  }

  @Test
  void createsACompactedTopicAndCompactsIt() throws Exception {
    CONSOLE.open("topics");
    browser.click("Create topic");
    browser.type("Name", "prices");
    browser.choose("Keep records for", "1 hour");
    browser.choose("Cleanup policy", "Compact");
    assertThat(browser.text("dialog")).doesNotContain("Keep records for");
    browser.click("Create");
    browser.awaitText("main", "prices", "No records", "No pass yet");
    assertThat(ownSettings("prices")).isEqualTo(Map.of("cleanup.policy", "compact"));

    CONSOLE.expectFailedRequests("/v1/topics/prices/records", "400|422");
    browser.click("Produce");
    browser.type("Value", "no key");
    browser.click("Produce");
    browser.awaitText("dialog [role=alert]", "compacted", "key");

    CONSOLE.produce(
        List.of(
            new ProducerRecord<>("prices", utf8("tea"), utf8("3")),
            new ProducerRecord<>("prices", utf8("coffee"), utf8("4")),
            new ProducerRecord<>("prices", utf8("tea"), utf8("5"))));
    CONSOLE.open("topics/prices");
    browser.awaitColumn("Records", "Value", List.of("5", "4", "3"));
    browser.click("Compact now");
    browser.awaitText("dialog", "Dry run");
    browser.click("Compact");
    awaitNoDialog();
    browser.awaitColumn("Compaction", "Clean offset", List.of("3"));
    browser.awaitColumn("Compaction", "State", List.of("Idle"));
    browser.click("Records");
    browser.awaitColumn("Records", "Value", List.of("5", "4"));
    assertThat(consume("prices", 2)).extracting(ConsumerRecord::offset).containsExactly(1L, 2L);
  }

  @Test
  void showsTheDefaultCleanupPolicyAndSetsOnlyWhatWasChosen() throws Exception {
    alterDefaultPolicy(AlterConfigOp.OpType.SET, "compact");
    try {
      CONSOLE.open("topics");
      browser.click("Create topic");
      browser.awaitText("dialog", "Default (compact)");
      assertThat(browser.text("dialog")).doesNotContain("Keep records for");
      browser.type("Name", "inherited");
      browser.click("Create");
      browser.awaitText("main", "inherited", "Compact now");
      assertThat(ownSettings("inherited")).isEmpty();

      CONSOLE.expectFailedRequests("/v1/topics", "409");
      CONSOLE.open("topics");
      browser.click("Create topic");
      browser.type("Name", "inherited");
      browser.choose("Cleanup policy", "Compact and delete old records");
      browser.awaitText("dialog", "Default (7 d)");
      browser.choose("Keep records for", "1 hour");
      browser.click("Create");
      browser.awaitText("dialog [role=alert]", "inherited", "exists");
      browser.type("Name", "chosen");
      browser.click("Create");
      browser.awaitText("main", "chosen", "Compact now");
      assertThat(ownSettings("chosen"))
          .isEqualTo(Map.of("cleanup.policy", "compact,delete", "retention.ms", "3600000"));
    } finally {
      alterDefaultPolicy(AlterConfigOp.OpType.DELETE, "delete");
    }
  }

  @Test
  void producesRecordsAndShowsThemUnchanged() throws Exception {
    String json = "{\"id\":12345678901234567890,\"2\":true,\"1\":null}";
    CONSOLE.createTopic("produced", 1);
    CONSOLE.open("topics/produced");
    browser.click("Produce");
    browser.choose("Value format", "JSON");
    browser.type("Value", "{oops");
    browser.click("Produce");
    browser.awaitText("dialog [role=alert]", "not JSON");
    browser.type("Key", "k1");
    browser.type("Value", json);
    browser.type("Headers", "trace=a=b");
    browser.click("Produce");
    awaitNoDialog();
    browser.awaitColumn("Records", "Value", List.of(json));
    browser.click("Produce");
    browser.choose("Value format", "Hexadecimal bytes");
    browser.type("Value", "00 ff 41");
    browser.click("Produce");
    awaitNoDialog();

    List<ConsumerRecord<byte[], byte[]>> records = consume("produced", 2);
    assertThat(records.get(0).key()).isEqualTo(utf8("k1"));
    assertThat(records.get(0).value()).isEqualTo(utf8(json));
    assertThat(records.get(0).headers().lastHeader("trace").value()).isEqualTo(utf8("a=b"));
    assertThat(records.get(1).key()).isNull();
    assertThat(records.get(1).value()).containsExactly(0, 0xff, 0x41);

    browser.click("Open offset 1 of partition 0");
    browser.awaitText("pre[aria-label=Value]", "00000000  00 ff 41", "|..A|");
    browser.click("Next row");
    assertThat(browser.text("pre[aria-label=Value]"))
        .isEqualTo("{\n  \"id\": 12345678901234567890,\n  \"2\": true,\n  \"1\": null\n}");
    assertThat(browser.column("Headers", "Value")).containsExactly("a=b");
  }

  @Test
  void browsesSeeksAndSearches() throws Exception {
    LocalDateTime first = LocalDateTime.now(ZoneId.systemDefault()).minusDays(1).withNano(0);
    long firstMillis = first.atZone(ZoneId.systemDefault()).toInstant().toEpochMilli();
    CONSOLE.createTopic("events", 2);
    CONSOLE.produce(
        IntStream.range(0, 120)
            .mapToObj(
                i ->
                    new ProducerRecord<byte[], byte[]>(
                        "events", 1, firstMillis + i * 1000L, null, utf8("event-" + i)))
            .toList());

    CONSOLE.open("topics/events");
    browser.awaitColumn("Records", "Value", events(70, 120).reversed());
    browser.click("Load older records");
    browser.awaitColumn("Records", "Value", events(20, 120).reversed());
    browser.choose("Partition", "1");
    browser.awaitColumn("Records", "Value", events(70, 120).reversed());
    browser.click("Load older records");
    browser.awaitColumn("Records", "Value", events(20, 120).reversed());

    browser.choose("Start at", "Offset");
    browser.type("Offset", "115" + Keys.ENTER);
    browser.awaitColumn("Records", "Value", events(115, 120));
    String byOffset = browser.url();

    browser.choose("Start at", "Time");
    browser.setValue("Local time", first.plusSeconds(110).toString());
    browser.click("Show");
    browser.awaitColumn("Records", "Value", events(110, 120));

    browser.choose("Start at", "Newest");
    browser.type("Search", "event-" + Keys.ENTER);
    browser.awaitColumn("Records", "Value", events(70, 120).reversed());
    browser.click("Continue search");
    browser.awaitColumn("Records", "Value", events(20, 120).reversed());
    browser.type("Search", "event-77" + Keys.ENTER);
    browser.awaitColumn("Records", "Value", List.of("event-77"));
    browser.awaitText(".summary", "Searched 120 records", "Reached the start");
    browser.back();
    browser.awaitColumn("Records", "Value", events(70, 120).reversed());

    browser.open(byOffset);
    browser.awaitColumn("Records", "Value", events(115, 120));
  }

  @Test
  void tailsWithABoundedNumberOfRows() throws Exception {
    CONSOLE.createTopic("tailed", 2);
    CONSOLE.open("topics/tailed");
    browser.click("Live tail");
    browser.awaitText("main", "Waiting for records");
    CONSOLE.produce("tailed", events(0, 2));
    browser.awaitColumn("Records", "Value", events(0, 2).reversed());

    // New rows must not take the selection, the focus or typed text.
    browser.type("Search", "half-typed");
    CONSOLE.produce("tailed", events(2, 3));
    browser.awaitColumn("Records", "Value", events(0, 3).reversed());
    assertThat(browser.script("return document.activeElement.value")).isEqualTo("half-typed");
    browser.tabTo("Open offset 2 of partition 0");
    browser.script("getSelection().selectAllChildren(document.querySelector('tbody .fill'))");
    CONSOLE.produce("tailed", events(3, 4));
    browser.awaitColumn("Records", "Value", events(0, 4).reversed());
    assertThat(browser.focused()).isEqualTo("Open offset 2 of partition 0");
    assertThat(browser.script("return getSelection().toString()")).isEqualTo("event-2");

    CONSOLE.produce("tailed", events(4, 130));
    browser.awaitColumn("Records", "Value", events(30, 130).reversed());
    browser.click("Pause");
    browser.awaitText(".summary", "Paused");
  }

  @Test
  void showsAnOpenTransactionAndItsRecordsOnlyWhenAsked() throws Exception {
    CONSOLE.createTopic("ledger", 1);
    CONSOLE.produce("ledger", List.of("plain"));
    Map<String, Object> settings =
        Map.of("bootstrap.servers", CONSOLE.cluster().bootstrap(1), "transactional.id", "<b>/..");
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("ledger", "open")).get();

      CONSOLE.open("topics/ledger");
      browser.awaitColumn("Records", "Value", List.of("plain"));
      browser.awaitText("main", "An open transaction holds back later records");
      browser.click("Filters");
      browser.choose("Isolation", "Uncommitted");
      browser.awaitColumn("Records", "Value", List.of("open", "plain"));

      CONSOLE.open("transactions");
      browser.awaitColumn("Transactions", "State", List.of("Ongoing"));
      browser.click("<b>/..");
      browser.awaitColumn("Partitions", "Topic", List.of("ledger"));
      producer.abortTransaction();
      browser.awaitText("main", "Complete abort", "No partitions");
    }
  }

  @Test
  void sortsGroupsByLagAndResetsOneAfterAPreview() throws Exception {
    CONSOLE.createTopic("orders", 1);
    CONSOLE.produce("orders", events(0, 10));
    CONSOLE.commit("shop-billing", "orders", 7);
    CONSOLE.commit("shop-shipping", "orders", 2);

    CONSOLE.open("groups?search=shop-");
    browser.awaitColumn("Consumer groups", "Lag", List.of("3", "8"));
    browser.click("Lag");
    browser.awaitColumn("Consumer groups", "Group", List.of("shop-shipping", "shop-billing"));
    CONSOLE.produce("orders", events(10, 11));
    browser.awaitColumn("Consumer groups", "Lag", List.of("9", "4"));
    assertThat(browser.column("Consumer groups", "Time lag")).allMatch(lag -> lag.endsWith("s"));

    browser.click("shop-billing");
    browser.click("Reset offsets");
    browser.awaitText("dialog", "read 7 records again");
    browser.choose("Reset to", "The end of the log");
    browser.awaitColumn("Preview", "New offset", List.of("11"));
    assertThat(committed("shop-billing", "orders")).isEqualTo(7);
    // What was previewed is applied, although the log grows.
    CONSOLE.produce("orders", events(11, 12));
    browser.click("Reset offsets");
    awaitNoDialog();
    assertThat(committed("shop-billing", "orders")).isEqualTo(11);
    browser.awaitColumn("Partitions", "Lag", List.of("1"));

    CONSOLE.expectFailedRequests("/v1/groups/-", "404");
    browser.click("Delete group");
    browser.awaitColumn("Preview", "Offset now", List.of("11"));
    browser.click("Delete group");
    browser.awaitText("h1", "Consumer groups");
    assertThat(CONSOLE.admin().listGroups().all().get())
        .extracting(GroupListing::groupId)
        .contains("shop-shipping")
        .doesNotContain("shop-billing");
  }

  @Test
  void showsWhichRecordBlocksAKeyAndResetsTheShareGroup() throws Exception {
    String markup = "<img src=x onerror=alert(1)>";
    CONSOLE.createTopic("jobs", 1);
    CONSOLE.produce(
        Stream.of(utf8(markup), new byte[] {-1, 0}, utf8(markup), new byte[] {-1, 0}, utf8(markup))
            .map(key -> new ProducerRecord<>("jobs", key, utf8("job")))
            .toList());
    List<AlterConfigOp> configs =
        Map.of(
                "share.auto.offset.reset", "earliest",
                "floe.share.order", "key",
                "floe.share.retry.backoff.ms", "60000")
            .entrySet()
            .stream()
            .map(each -> new ConfigEntry(each.getKey(), each.getValue()))
            .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
            .toList();
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "workers");
    CONSOLE.admin().incrementalAlterConfigs(Map.of(group, configs)).all().get();

    try (var worker =
        new KafkaShareConsumer<>(
            Map.<String, Object>of(
                "bootstrap.servers", CONSOLE.cluster().bootstrap(1),
                "group.id", "workers",
                "share.acknowledgement.mode", "explicit"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      worker.subscribe(List.of("jobs"));
      List<Long> released = new ArrayList<>();
      eventually(
          () -> {
            for (var record : worker.poll(Duration.ofMillis(200))) {
              worker.acknowledge(record, AcknowledgeType.RELEASE);
              released.add(record.offset());
            }
            assertThat(released).containsExactly(0L, 1L);
          });
      assertThat(worker.commitSync().values()).containsOnly(Optional.empty());

      CONSOLE.open("groups?search=workers");
      browser.awaitText("table", "workers", "Share group");
      browser.click("workers");
      browser.awaitColumn("Blocking records", "Key", List.of(markup, "ff 00 hex"));
      assertThat(browser.script("return document.querySelector('main img')")).isNull();
      assertThat(browser.column("Blocking records", "State")).containsOnly("Delayed");
      assertThat(browser.column("Blocking records", "Blocks")).containsExactly("2", "1");
      assertThat(browser.column("Partitions", "Lag")).containsExactly("5");
      assertThat(browser.column("Partitions", "Delayed")).containsExactly("2");
      assertThat(browser.column("Partitions", "Blocked")).containsExactly("3");
      browser.awaitColumn("Settings", "Value", List.of("key", "60000", "earliest"));
      browser.resize(380, 700);
      assertFits("html, .card");
      browser.resize(1280, 900);
    }

    browser.click("Reset offsets");
    browser.choose("Reset to", "The end of the log");
    browser.awaitText("dialog", "skip 5 records", "delivery counts");
    browser.click("Reset offsets");
    awaitNoDialog();
    browser.awaitColumn("Partitions", "Start offset", List.of("5"));
    assertThat(browser.text("main")).doesNotContain("Blocking records");

    CONSOLE.expectFailedRequests("/v1/groups/-", "404");
    browser.click("Delete group");
    browser.awaitText("dialog", "1 start offset would be deleted");
    browser.click("Delete group");
    browser.awaitText("h1", "Consumer groups");
    assertThat(CONSOLE.admin().listGroups().all().get())
        .extracting(GroupListing::groupId)
        .doesNotContain("workers");
  }

  @Test
  void deletesRecordsAndDrainsANodeOnlyWhenConfirmed() throws Exception {
    CONSOLE.createTopic("trimmed", 1);
    CONSOLE.produce("trimmed", events(0, 5));
    CONSOLE.open("topics/trimmed/partitions/0");
    browser.click("Delete records");
    browser.type("First offset to keep", "4");
    browser.awaitText("dialog", "4 records would be deleted");
    browser.type("First offset to keep", "3");
    browser.awaitText("dialog", "3 records would be deleted");
    browser.type("Type “trimmed” to confirm", "trimmed" + Keys.ENTER);
    awaitNoDialog();
    assertThat(consume("trimmed", 2).getFirst().offset()).isEqualTo(3);

    CONSOLE.open("nodes");
    browser.click("Drain node 2");
    browser.awaitText("dialog", "Dry run");
    assertThat(browser.focused()).isEqualTo("Cancel");
    browser.press(Keys.ENTER);
    awaitNoDialog();
    CONSOLE.open("nodes");
    browser.awaitColumn("Nodes", "State", List.of("Up", "Up", "Up"));
  }

  /// These states take long faults to reach, so the drawing gets its data directly.
  @Test
  void namesEveryStateOfAChainInWords() throws Exception {
    CONSOLE.open("nodes");
    browser.script(
        """
        const replica = (node, status, lagging) => ({node, status, lagging, sizeBytes: null});
        const segment = (id, state, baseOffset, endOffset, damaged, ...replicas) =>
            ({id, state, baseOffset, endOffset, damaged, replicas, writer: 1});
        return import('./pages/partition/chain.js').then(({chain}) => void document.body.append(chain({
          next: null,
          gaps: [{fromOffset: 10, toOffset: 30, reason: 'disk failure'}],
          items: [
            segment(8, 'open', 30, null, false, replica(1, 'live'), replica(2, 'live', true)),
            segment(7, 'sealed', 0, 10, true, replica(1, 'down'), replica(2, 'lost')),
          ],
        })));
        """);

    assertThat(browser.text(".chain table").replaceAll("\\s+", " ").strip())
        .isEqualTo(
            "Segment 7 0 – 9 Damaged 20 offsets disk failure Gap Segment 8 from 30 Open"
                + " Node 1 Down Writer Node 2 Lost Lagging");
  }

  @Test
  void showsMarkupAndControlCharactersAsText() throws Exception {
    String markup = "<img src=x onerror=alert(1)><b>bold</b>";
    String hidden = "a" + (char) 0x202E + "b" + (char) 0x1B;
    CONSOLE.createTopic("markup", 1);
    var record = new ProducerRecord<>("markup", utf8("<b>key</b>"), utf8(markup + hidden));
    record.headers().add("<b>name</b>", utf8(markup));
    CONSOLE.produce(List.of(record));
    CONSOLE.commit(markup + "/../?#" + hidden, "markup", 0);
    String shown = "a‹U+202E›b␛";

    CONSOLE.open("topics/markup");
    browser.awaitColumn("Records", "Value", List.of(markup + shown));
    browser.click("Open offset 0 of partition 0");
    assertThat(browser.text("pre[aria-label=Value]")).isEqualTo(markup + shown);
    assertThat(browser.column("Headers", "Key")).containsExactly("<b>name</b>");
    assertNoElementsFromMarkup();

    CONSOLE.open("topics/markup/groups");
    browser.click(markup + "/../?#" + shown);
    browser.awaitText("h1", markup + "/../?#" + shown);
    browser.click("Reset offsets");
    browser.awaitColumn("Preview", "Partition", List.of("markup-0"));
    assertNoElementsFromMarkup();
  }

  @Test
  void worksByKeyboardAlone() throws Exception {
    CONSOLE.open("");
    browser.awaitText("h1", "Overview");
    browser.press(Keys.TAB);
    assertThat(browser.focused()).isEqualTo("Skip to content");
    browser.press(Keys.ENTER);
    assertThat(browser.script("return document.activeElement.tagName")).isEqualTo("MAIN");
    browser.tabTo("Topics");
    browser.press(Keys.ENTER);
    eventually(() -> assertThat(browser.text(":focus:is(h1)")).isEqualTo("Topics"));

    browser.tabTo("Create topic");
    browser.press(Keys.ENTER);
    assertThat(browser.focused()).isEqualTo("Name");
    browser.press(Keys.ESCAPE);
    awaitNoDialog();
    assertThat(browser.focused()).isEqualTo("Create topic");
    browser.press(Keys.ENTER, "typed", Keys.ENTER);
    browser.awaitText("main", "typed", "No records");
    assertThat(browser.text(":focus:is(h1)")).isEqualTo("typed");

    browser.tabTo("Produce");
    browser.press(Keys.ENTER);
    browser.tabTo("Value");
    browser.press("no mouse");
    browser.tabTo("Produce");
    browser.press(Keys.ENTER);
    awaitNoDialog();
    browser.awaitColumn("Records", "Value", List.of("no mouse"));
    assertThat(browser.focused()).isEqualTo("Produce");
    browser.tabTo("Open offset 0 of partition 0");
    browser.press(Keys.ENTER);
    browser.awaitText("pre[aria-label=Value]", "no mouse");
  }

  @Test
  void pagesAndSearchesTopics() throws Exception {
    List<String> names = IntStream.range(100, 155).mapToObj(i -> "paged-" + i).toList();
    CONSOLE
        .admin()
        .createTopics(names.stream().map(name -> new NewTopic(name, 1, (short) 1)).toList())
        .all()
        .get();

    CONSOLE.open("topics");
    browser.type("Search topics", "PAGED-");
    browser.awaitColumn("Topics", "Name", names.subList(0, 50));
    browser.click("Next");
    browser.awaitColumn("Topics", "Name", names.subList(50, 55));
    browser.awaitText("[aria-label=Pages]", "51–55 of 55");
    browser.type("Search topics", "paged-100");
    browser.awaitColumn("Topics", "Name", List.of("paged-100"));
    browser.type("Search topics", "paged-x");
    browser.awaitText("main", "No matching topics");
    CONSOLE.admin().deleteTopics(names).all().get();
  }

  @Test
  void noPageIsWiderThanANarrowWindow() throws Exception {
    String name = "long" + "n".repeat(200);
    CONSOLE.createTopic(name, 1);
    CONSOLE.produce(name, List.of("v".repeat(5000)));
    CONSOLE.commit(name, name, 0);
    browser.resize(380, 700);

    String topic = "topics/" + name;
    for (String page :
        List.of(
            "",
            "nodes",
            "nodes/1",
            "topics",
            topic + "/partitions",
            topic + "/partitions/0",
            topic + "/groups",
            topic + "/settings",
            "groups",
            "transactions",
            "groups/" + name,
            topic)) {
      CONSOLE.open(page);
      eventually(
          () -> assertThat(browser.text("main:has(.card):not(:has(.loading))")).isNotEmpty());
      assertFits("html, .card");
    }
    browser.click("Open offset 0 of partition 0");
    browser.awaitText("pre[aria-label=Value]", "v".repeat(5000));
    assertFits("dialog, .dialog-body");
  }

  @Test
  void followsTheSystemsThemeUntilOneIsChosen() throws Exception {
    String background = "return getComputedStyle(document.body).backgroundColor";
    browser.preferColorScheme("light");
    CONSOLE.open("");
    Object light = browser.script(background);
    browser.preferColorScheme("dark");
    assertThat(browser.script(background)).isNotEqualTo(light);

    browser.click("Light");
    CONSOLE.open("");
    assertThat(browser.script(background)).isEqualTo(light);
  }

  @Test
  void saysWhatDoesNotExistAndShowsItOnceItDoes() throws Exception {
    CONSOLE.open("no/such/page");
    browser.awaitText("h1", "Page not found");
    CONSOLE.expectFailedRequests("/v1/topics/later", "404|416");
    CONSOLE.open("topics/later?start=offset&offset=5");
    browser.awaitText("main [role=alert]", "Not found", "later");
    CONSOLE.createTopic("later", 1);
    browser.awaitText("main", "No record has this offset");
  }

  @Test
  void saysThatAclsAreNotEnforcedAndOffersNoLogout() throws Exception {
    CONSOLE.open("acls");
    browser.awaitText("main", "ACLs are not enforced", "No ACLs yet");
    assertThat(browser.text(".account")).isEmpty();
  }

  /// The check that follows every test must notice each kind of error.
  @Test
  void aBrowserErrorFailsATest() throws Exception {
    CONSOLE.open("nodes");
    Map<String, String> faults =
        Map.of(
            "console.error('planted message')", "planted message",
            "setTimeout(() => { throw new Error('planted exception'); })", "planted exception",
            "document.body.setAttribute('style', 'color: red')", "Content Security Policy",
            "setTimeout(() => { document.body.innerHTML = '<b>'; })", "TrustedHTML",
            "fetch('missing.js')", "404");
    for (var fault : faults.entrySet()) {
      browser.script(fault.getKey());
      eventually(
          () ->
              assertThatThrownBy(CONSOLE::assertNoBrowserErrors)
                  .hasMessageContaining(fault.getValue()));
    }
    browser.leave();
    browser.takeErrors();
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void showsAKilledNodeInTheFindingsTheListAndTheChain() throws Exception {
    CONSOLE.createTopic("replicated", 1);
    CONSOLE.produce("replicated", events(0, 3));
    // A move seals the first segment, whose replica on node 3 then outlasts that node.
    CONSOLE.open("topics/replicated/partitions/0");
    browser.click("Move leader");
    browser.awaitText("dialog", "Dry run");
    browser.click("Move leader");
    browser.awaitColumn("Segments", "State", List.of("Open", "Sealed"));
    browser.awaitText(".chain tr[data-key='3']", "Replica");

    CONSOLE.open("");
    browser.awaitText("main", "The cluster is healthy", "3 of 3");
    // The charts follow the traffic.
    eventually(
        () -> {
          CONSOLE.produce("replicated", events(0, 3));
          assertThat(browser.text(".charts .series-1 dd")).matches("[1-9].*B/s");
        });

    CONSOLE.expectFailedRequests("/v1/", "503|504");
    CONSOLE.cluster().kill(3);
    browser.awaitText("main", "Node down", "2 of 3");
    browser.awaitText(".findings [data-key=NODE_DOWN] a[href='#/nodes/3']", "Node 3");
    CONSOLE.open("nodes/3");
    browser.awaitText(".page-title", "Node 3", "Down");
    browser.click("Nodes");
    browser.awaitColumn("Nodes", "State", List.of("Up", "Up", "Down"));
    browser.awaitColumn("Nodes", "Safe to stop", List.of("No", "No", "–"));
    CONSOLE.open("topics/replicated/partitions/0");
    browser.awaitText(".chain tr[data-key='3']", "Node 3", "Down");
    browser.awaitText(".chain table", "Open", "Writer");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void marksStaleDataWhileItsNodeIsGoneAndRecovers() throws Exception {
    CONSOLE.expectFailedRequests("/v1/", "net::ERR_|503|504");
    CONSOLE.open("nodes");
    browser.awaitText("table", "Node 1");

    CONSOLE.cluster().kill(1);
    browser.awaitText(".banner", "Connection lost");
    browser.awaitText(".stale", "Node 1");
    browser.click("Topics");
    browser.awaitText("main [role=alert]", "does not answer");

    CONSOLE.cluster().launch(1);
    browser.awaitText("table[aria-label=Topics]", "Partitions");
    eventually(() -> assertThat(browser.text(".banner")).isEmpty());
  }

  private static List<String> events(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "event-" + i).toList();
  }

  private void awaitNoDialog() throws Exception {
    eventually(() -> assertThat(browser.text("dialog")).isEmpty());
  }

  private void assertNoElementsFromMarkup() {
    assertThat(browser.script("return document.querySelectorAll('b, img[src=x]').length"))
        .isEqualTo(0L);
  }

  private void assertFits(String selector) {
    Object tooWide =
        browser.script(
            """
            return [...document.querySelectorAll(arguments[0])]
                .filter((each) => each.scrollWidth > each.clientWidth || each.offsetWidth > innerWidth)
                .map((each) => `${each.tagName} ${each.innerText.slice(0, 40)}`);
            """,
            selector);
    assertThat((List<?>) tooWide).as(browser.url()).isEmpty();
  }

  private static int partitionsOf(String topic) throws Exception {
    var topics = CONSOLE.admin().describeTopics(List.of(topic)).allTopicNames().get();
    return topics.get(topic).partitions().size();
  }

  /// The settings of a topic that do not come from a default.
  private static Map<String, String> ownSettings(String topic) throws Exception {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    List<Config> described = new ArrayList<>();
    // The node that answers may not know a new topic yet.
    eventually(
        () ->
            described.addAll(
                CONSOLE.admin().describeConfigs(List.of(resource)).all().get().values()));
    return described.getFirst().entries().stream()
        .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
  }

  /// Returns when every node has `policy` as its default.
  private static void alterDefaultPolicy(AlterConfigOp.OpType type, String policy)
      throws Exception {
    ConfigResource cluster = new ConfigResource(ConfigResource.Type.BROKER, "");
    var change = new AlterConfigOp(new ConfigEntry("log.cleanup.policy", policy), type);
    CONSOLE.admin().incrementalAlterConfigs(Map.of(cluster, List.of(change))).all().get();
    for (String id : List.of("1", "2", "3")) {
      ConfigResource node = new ConfigResource(ConfigResource.Type.BROKER, id);
      eventually(
          () -> {
            var settings = CONSOLE.admin().describeConfigs(List.of(node)).all().get().get(node);
            assertThat(settings.get("log.cleanup.policy").value()).isEqualTo(policy);
          });
    }
  }

  private static long committed(String group, String topic) throws Exception {
    var offsets = CONSOLE.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata();
    return offsets.get().get(new TopicPartition(topic, 0)).offset();
  }

  private static List<ConsumerRecord<byte[], byte[]>> consume(String topic, int count)
      throws Exception {
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", CONSOLE.cluster().bootstrap(1)),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      consumer.seekToBeginning(consumer.assignment());
      eventually(
          () -> {
            consumer.poll(Duration.ofMillis(200)).forEach(records::add);
            assertThat(records).hasSize(count);
          });
    }
    return records;
  }
}
