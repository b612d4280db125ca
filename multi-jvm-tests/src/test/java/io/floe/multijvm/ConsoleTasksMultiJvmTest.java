package io.floe.multijvm;

import static io.floe.multijvm.ConsoleFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/// The console's tasks with records, schemas and groups, in a browser.
final class ConsoleTasksMultiJvmTest {
  @RegisterExtension static final ConsoleFixture CONSOLE = new ConsoleFixture();
  @TempDir static Path directory;

  private static final String SCHEMA =
      "{\"type\":\"record\",\"name\":\"A\",\"fields\":[{\"name\":\"name\",\"type\":\"%s\"}]}";

  private final Browser browser = CONSOLE.browser();

  @BeforeAll
  static void start() throws Exception {
    CONSOLE.start("ConsoleTasksMultiJvmTest", directory);
  }

  private static String floe(String input, String arguments) throws Exception {
    return Commands.floe(
            input, (arguments + " -b " + CONSOLE.cluster().bootstrap(1)).split(" ", -1))
        .ok()
        .out();
  }

  @Test
  void registersASchemaAndProducesWithIt() throws Exception {
    CONSOLE.createTopic("people", 1);
    // A check may run while the schema is half typed.
    CONSOLE.expectFailedRequests("/v1/subjects/people-value/versions", "422");
    CONSOLE.open("schemas");
    browser.click("Register schema");
    browser.type("Subject", "people-value");
    browser.type("Schema", SCHEMA.formatted("string"));
    browser.click("Register");
    browser.click("New version");
    browser.type("Schema", SCHEMA.formatted("long"));
    browser.awaitText("dialog", "Not compatible", "Field A.name: the writer");
    CONSOLE.saveScreenshot("register");

    CONSOLE.open("topics/people");
    CONSOLE.expectFailedRequests("/v1/topics/people/records", "400");
    browser.click("Produce");
    browser.awaitText("dialog", "JSON for schema");
    assertThat(browser.script("return document.querySelector('textarea').value"))
        .asString()
        .contains("\"name\": \"\"");
    browser.type("Value", "{\"name\":1}");
    browser.click("Produce");
    browser.awaitText("dialog", "The value does not fit its schema");
    browser.type("Value", "{\"name\":\"Müller\"}");
    browser.click("Produce");
    browser.click("Open offset 0 of partition 0");
    browser.click("Send again");
    browser.choose("Value format", "Text");
    browser.awaitText("dialog", "will not have the schema of people-value");
    CONSOLE.saveScreenshot("send-again");
    browser.type("Value", "plain");
    browser.click("Produce");
    browser.awaitColumn("Records", "Value", List.of("no schemaplain", "{\"name\":\"Müller\"}"));
    CONSOLE.saveScreenshot("marked");

    browser.click("Filters");
    browser.type("JSON field", "name=MÜLLER" + Keys.ENTER);
    browser.awaitColumn("Records", "Offset", List.of("0"));
    CONSOLE.saveScreenshot("filters");
    browser.resize(390, 844);
    CONSOLE.open("topics/people");
    browser.awaitColumn("Records", "Offset", List.of("1", "0"));
    CONSOLE.saveScreenshot("narrow");
    assertThat(
            browser.script(
                "return document.querySelector('tbody tr').getBoundingClientRect().bottom < innerHeight"))
        .isEqualTo(true);
  }

  @Test
  void sendsAgainAndExportsEveryByte() throws Exception {
    CONSOLE.createTopic("exact", 1);
    ProducerRecord<byte[], byte[]> record =
        new ProducerRecord<>("exact", new byte[] {-1, 0}, utf8("a\r\n" + "b".repeat(3_000)));
    record.headers().add("h", new byte[] {-2}).add("none", null).add("lines", utf8("1\n2"));
    CONSOLE.produce(List.of(record));
    CONSOLE.open("topics/exact");
    browser.click("Open offset 0 of partition 0");
    browser.click("Send again");
    browser.awaitText("dialog", "Send offset 0 to exact again");
    browser.click("Produce");
    browser.awaitColumn("Records", "Offset", List.of("1", "0"));
    String stored = floe("", "consume exact --until-end --json");
    assertThat(
            stored
                .lines()
                .map(line -> line.replaceFirst("\"offset\":\\d,\"timestamp\":\\d+", ""))
                .distinct())
        .hasSize(1);

    browser.script(
        "URL.createObjectURL = (blob) => void blob.text().then((text) => window.saved = text); HTMLAnchorElement.prototype.click = () => {}");
    browser.click("Export");
    Eventually.eventually(
        () -> assertThat(browser.script("return window.saved ?? ''")).isEqualTo(stored));
  }

  @Test
  void replaysTheLettersOfAQueueThatItHasSetUp() throws Exception {
    CONSOLE.createTopic("jobs", 1);
    floe("", "topic create dlq.jobs -c errors.deadletterqueue.group.enable=true");
    floe("", "group reset workers --share --topic jobs --to earliest");
    floe("bad\nworse\n", "produce jobs");
    CONSOLE.expectFailedRequests("/v1/groups/-/config", "400");
    CONSOLE.open("groups/workers");
    browser.awaitText("main", "In jobs-0, records are waiting, and the group has no member");
    for (String[] setting :
        new String[][] {
          {"errors.deadletterqueue.topic.name", "dlq.jobs", "dlq.jobs"},
          {"floe.share.retry.backoff.ms", "2s", "2000"}
        }) {
      browser.click("Change a setting");
      browser.choose("Setting", setting[0]);
      browser.type("Value", setting[1]);
      browser.awaitText("dialog", "to " + setting[2]);
      browser.click("Save");
      browser.awaitText("table[aria-label=Settings]", setting[2]);
    }
    CONSOLE.saveScreenshot("group");
    try (var worker =
        new KafkaShareConsumer<>(
            Map.<String, Object>of(
                "bootstrap.servers",
                CONSOLE.cluster().bootstrap(1),
                "group.id",
                "workers",
                "share.acknowledgement.mode",
                "explicit"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      worker.subscribe(List.of("jobs"));
      for (int rejected = 0; rejected < 2; ) {
        for (var job : worker.poll(Duration.ofMillis(200))) {
          worker.acknowledge(job, AcknowledgeType.REJECT);
          rejected++;
        }
      }
      worker.commitSync();
      floe("", "consume dlq.jobs --count 2");
    }

    CONSOLE.open("topics/dlq.jobs?header=__dlq.errors.offset%3D1");
    browser.click("Replay dead letters");
    browser.awaitText("dialog", "1 record would go to jobs");
    CONSOLE.saveScreenshot("replay");
    browser.click("Replay");
    browser.awaitText(".toasts", "Replayed 1 record");
    assertThat(floe("", "topic replay dlq.jobs")).contains("sent 1 record", "left out 1 letter");
    assertThat(floe("", "consume jobs --count 4").lines())
        .containsExactly("bad", "worse", "worse", "bad");
  }

  @Test
  void movesAGroupToAnotherOnesOffsets() throws Exception {
    CONSOLE.createTopic("moved", 1);
    CONSOLE.produce("moved", List.of("a", "b", "c"));
    CONSOLE.commit("old", "moved", 2);
    CONSOLE.commit("new", "moved", 0);
    CONSOLE.expectFailedRequests("/v1/groups/-/offsets/reset", "400|404");
    CONSOLE.open("groups/new");
    browser.click("Reset offsets");
    browser.choose("Reset to", "A list of offsets");
    browser.type("Offsets", "moved,0,1");
    browser.awaitColumn("Preview", "New offset", List.of("1"));
    browser.choose("Reset to", "The offsets of another group");
    browser.type("Group", "old");
    browser.awaitColumn("Preview", "New offset", List.of("2"));
    browser.click("Reset offsets");
    browser.awaitColumn("Partitions", "Committed offset", List.of("2"));

    CONSOLE.open("nodes");
    browser.awaitText("table", "Drain");
    CONSOLE.saveScreenshot("nodes");
  }

  @Test
  void showsWhatAScheduleTopicHasYetToDeliver() throws Exception {
    CONSOLE.createTopic("mail", 1);
    floe("", "topic create mail.later -c floe.schedule.target=mail");
    floe("second\n", "produce mail.later -H floe.deliver.after=2h");
    floe("first\n", "produce mail.later -H floe.deliver.after=1h");
    CONSOLE.open("topics/mail.later");
    browser.click("Schedule");
    browser.awaitColumn("Partitions", "Pending", List.of("2"));
    CONSOLE.saveScreenshot("schedule");
    browser.click(browser.column("Next records", "Offset").getFirst());
    browser.awaitText("table[aria-label=Records] tbody tr", "first");
  }

  @Test
  void showsTheHistoryOfAKeyFromItsIndex() throws Exception {
    floe("", "topic create ledger --partitions 2 -c floe.keys=indexed");
    floe("a7:opened\nb2:other\na7:paid\n", "produce ledger --key-separator :");
    CONSOLE.open("topics/ledger?start=key&lookup=a7");
    browser.awaitColumn("Records", "Value", List.of("opened", "paid"));
    browser.awaitText("main", "The key has no more.");
    CONSOLE.saveScreenshot("key-history");
  }
}
