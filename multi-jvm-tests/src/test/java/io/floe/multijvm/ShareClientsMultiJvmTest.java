package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.floe.cli.process.Launcher;
import io.floe.multijvm.Commands.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's tools, the share consumers of other languages and `floe consume` work a queue.
@Tag("full")
final class ShareClientsMultiJvmTest {
  private static final Path INSTALLED = Launcher.home().resolve("target/kafka-clients");
  private static final String TOOLS = "org.apache.kafka.tools.";
  private static final String TOPIC = "jobs";
  private static final String DEAD_LETTERS = "dlq.jobs";

  @RegisterExtension static final SharedNode NODE = new SharedNode();
  @TempDir static Path directory;
  private static int groups;

  private final String group = "workers-" + ++groups;
  private final Admin admin = Admin.create(Map.of("bootstrap.servers", NODE.bootstrap()));

  @BeforeAll
  static void startNode() throws Exception {
    NODE.start(directory.resolve("floe"));
  }

  @BeforeEach
  void createQueue() throws Exception {
    NewTopic deadLetters =
        new NewTopic(DEAD_LETTERS, 1, (short) 1)
            .configs(Map.of("errors.deadletterqueue.group.enable", "true"));
    admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1), deadLetters)).all().get();
    set("share.auto.offset.reset", "earliest");
  }

  @AfterEach
  void close() {
    admin.close();
  }

  @Test
  void librdkafkaWorksAQueueInKeyOrder() throws Exception {
    Path packages = INSTALLED.resolve("python");
    assumeTrue(Files.exists(packages), "the Python clients are not installed");
    Path program = Launcher.home().resolve("multi-jvm-tests/src/test/python/queue_worker.py");
    assertWorksInKeyOrder(
        "env", "PYTHONPATH=" + packages, packages + "/python3", program.toString());
  }

  @Test
  void franzGoWorksAQueueInKeyOrder() throws Exception {
    Path program = INSTALLED.resolve("consume");
    assumeTrue(Files.exists(program), "the Go clients are not installed");
    assertWorksInKeyOrder(program.toString(), "queue");
  }

  private void assertWorksInKeyOrder(String... program) throws Exception {
    set("floe.share.order", "key");
    set("errors.deadletterqueue.topic.name", DEAD_LETTERS);
    set("errors.deadletterqueue.copy.record.enable", "true");
    sendBatch("a:release", "a:reject", "b:first", "a:last", "b:release", "b:last");

    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(List.of(NODE.bootstrap(), TOPIC, group, "6"));
    List<String> polls = Commands.run("", command).ok().lines();

    assertThat(polls.getFirst()).as("a part of the batch").isEqualTo("a:0#1 b:2#1");
    assertThat(polls).noneMatch(poll -> poll.matches(".*(\\w):.* \\1:.*"));
    List<String> deliveries = polls.stream().flatMap(poll -> Stream.of(poll.split(" "))).toList();
    assertThat(deliveries)
        .filteredOn(delivery -> delivery.startsWith("a"))
        .containsExactly("a:0#1", "a:0#2", "a:1#1", "a:3#1");
    assertThat(deliveries)
        .filteredOn(delivery -> delivery.startsWith("b"))
        .containsExactly("b:2#1", "b:4#1", "b:4#2", "b:5#1");
    assertLeftWithLag(0);
    assertThat(floe("consume", DEAD_LETTERS, "--until-end", "--print", "key").ok().lines())
        .containsExactly("a\treject");
  }

  @Test
  void kafkasToolsConsumeDescribeResetAndDelete() throws Exception {
    sendBatch("a:0", "b:1", "c:2", "d:3");
    String consume = "--topic " + TOPIC + " --group " + group;
    assertThat(tool("consumer.ConsoleShareConsumer", consume + " --max-messages 4").lines())
        .containsExactly("0", "1", "2", "3");
    assertLeftWithLag(0);
    sendBatch("e:4");

    assertThat(groupTool("--list --state")).containsPattern(group + "\\s+Empty");
    assertThat(groupTool("--describe --group " + group))
        .containsPattern(group + "\\s+jobs\\s+0\\s+4\\s+1\\s");
    assertThat(groupTool("--describe --state --group " + group)).containsPattern("Empty\\s+0\\s");

    groupTool("--reset-offsets --to-earliest --execute " + consume);
    assertLeftWithLag(5);
    assertThat(tool("ShareConsumerPerformance", consume + " --num-records 5").out())
        .containsPattern("(?m)^\\d{4}-.*, 5, \\d+$");
    assertLeftWithLag(0);

    groupTool("--delete-offsets " + consume);
    assertThat(lags()).isEmpty();
    groupTool("--delete --group " + group);
    assertThat(groupTool("--list")).doesNotContain(group);
  }

  @Test
  void kafkasToolShowsTheMembersOfAGroupAndCannotResetIt() throws Exception {
    Process member = startConsume(directory.resolve("member.out"));
    try {
      sendBatch("a:0");
      eventually(() -> assertThat(lags()).containsExactly(Optional.of(0L)));
      assertThat(groupTool("--describe --members --group " + group))
          .containsPattern("floe-tool\\s.*jobs:0");
      Result reset =
          Commands.kafkaTool(
              "",
              TOOLS + "consumer.group.ShareGroupCommand",
              arguments("--reset-offsets --to-earliest --execute --topic jobs --group " + group));
      assertThat(reset.out() + reset.err()).contains("not empty");
    } finally {
      member.destroy();
      member.waitFor();
    }
    assertLeftWithLag(0);
  }

  @Test
  void floeConsumeTakesOnlyAsManyRecordsAsItPrints() throws Exception {
    // A record that was acquired and released twice would be lost.
    set("share.delivery.count.limit", "2");
    sendBatch("a:0", "b:1", "c:2", "d:3", "e:4");
    assertThat(consume("--count", "1").lines()).containsExactly("0");
    assertThat(consume("--count", "2", "--print", "key").lines()).containsExactly("b\t1", "c\t2");
    assertLeftWithLag(2);
    assertThat(consume("--count", "1", "--json").out()).contains("\"offset\":3", "\"key\":\"d\"");
    assertLeftWithLag(1);
  }

  @Test
  void floeConsumeGivesBackWhatAClosedPipeDidNotTake() throws Exception {
    // Longer than the next command's time limit, so that only a release frees the records.
    set("share.record.lock.duration.ms", "60000");
    set("share.delivery.count.limit", "2");
    sendBatch("a:0", "b:1");
    for (int run = 0; run < 2; run++) {
      Commands.shell(
              "\"$FLOE\" consume jobs --share-group %s -b %s | true"
                  .formatted(group, NODE.bootstrap()))
          .ok();
    }
    assertLeftWithLag(2);
    assertThat(consume("--count", "2").lines()).containsExactly("0", "1");
    assertLeftWithLag(0);
  }

  @Test
  void floeConsumeAcceptsWhatItPrintedAndLeavesWhenItIsInterrupted() throws Exception {
    sendBatch("a:0", "b:1");
    Path output = directory.resolve("interrupted.out");
    Process member = startConsume(output);
    try {
      await().atMost(Duration.ofMinutes(1)).until(() -> Files.readString(output).equals("0\n1\n"));
    } finally {
      member.destroy();
      member.waitFor();
    }
    assertThat(output).hasContent("0\n1\n");
    assertLeftWithLag(0);
  }

  @Test
  void floeConsumeFailsForAnUnknownTopicAndForAGroupOfAnotherType() throws Exception {
    Result unknown = floe("consume", "missing", "--share-group", group);
    assertThat(unknown.exitCode()).isOne();
    assertThat(unknown.err()).contains("no such topic");

    sendBatch("a:0");
    floe("consume", TOPIC, "--group", group, "--count", "1").ok();
    Result taken = floe("consume", TOPIC, "--share-group", group);
    assertThat(taken.exitCode()).isOne();
    assertThat(taken.err()).contains("not a share group");
  }

  private Process startConsume(Path output) throws Exception {
    ProcessBuilder command =
        new ProcessBuilder(
            Launcher.find().toString(),
            "consume",
            TOPIC,
            "--share-group",
            group,
            "-b",
            NODE.bootstrap());
    command.environment().put("FLOE_NO_BUILD", "1");
    command.environment().put("FLOE_JAVA_HOME", System.getProperty("java.home"));
    return command.redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  private Result consume(String... options) throws InterruptedException {
    Stream<String> command = Stream.of("consume", TOPIC, "--share-group", group);
    Result result = floe(Stream.concat(command, Stream.of(options)).toArray(String[]::new)).ok();
    assertThat(result.err()).isEmpty();
    return result;
  }

  private static Result floe(String... arguments) throws InterruptedException {
    Stream<String> node = Stream.of("-b", NODE.bootstrap());
    return Commands.floe("", Stream.concat(Stream.of(arguments), node).toArray(String[]::new));
  }

  /// `kafka-share-groups.sh`.
  private static String groupTool(String arguments) throws InterruptedException {
    return tool("consumer.group.ShareGroupCommand", arguments).out();
  }

  private static Result tool(String name, String arguments) throws InterruptedException {
    return Commands.kafkaTool("", TOOLS + name, arguments(arguments)).ok();
  }

  private static String[] arguments(String line) {
    return ("--bootstrap-server " + NODE.bootstrap() + " " + line).split(" ", -1);
  }

  private void set(String name, String value) throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
  }

  /// Sends records of the form `KEY:VALUE` in one compressed batch.
  private static void sendBatch(String... records) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers", NODE.bootstrap(), "linger.ms", 60_000, "compression.type", "lz4");
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (String record : records) {
        String[] parts = record.split(":", 2);
        var _ = producer.send(new ProducerRecord<>(TOPIC, parts[0], parts[1]));
      }
    }
  }

  /// The members have left by themselves, without waiting for a session timeout.
  private void assertLeftWithLag(long lag) throws Exception {
    assertThat(admin.describeShareGroups(List.of(group)).all().get().values())
        .singleElement()
        .satisfies(found -> assertThat(found.groupState()).isEqualTo(GroupState.EMPTY));
    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(() -> assertThat(lags()).containsExactly(Optional.of(lag)));
  }

  private List<Optional<Long>> lags() throws Exception {
    return admin
        .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
        .partitionsToOffsetInfo(group)
        .get()
        .values()
        .stream()
        .map(offsets -> offsets == null ? Optional.<Long>empty() : offsets.lag())
        .toList();
  }
}
