package io.floe.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.Commands.Result;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Transactions as Kafka's own broker and tool know them.
@Tag("full")
final class TransactionsAsKafkaMultiJvmTest {
  @RegisterExtension static final SharedNode NODE = new SharedNode();
  @TempDir static Path directory;

  @BeforeAll
  static void startNode() throws Exception {
    NODE.start(directory.resolve("floe"));
  }

  @Test
  void floeAnswersEachScriptAsKafkaDoes() throws Exception {
    List<String> scripts;
    try (InputStream in = getClass().getResourceAsStream("/kafka-transactions.txt")) {
      scripts =
          new String(in.readAllBytes(), UTF_8)
              .lines()
              .filter(line -> !line.isEmpty() && !line.startsWith("#"))
              .toList();
    }
    String settings =
        """
        transaction.state.log.num.partitions=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        transaction.abort.timed.out.transaction.cleanup.interval.ms=100
        """;
    try (SourceKafka kafka = SourceKafka.reference(directory.resolve("kafka"), "", settings)) {
      List<String> expected =
          run(kafka.bootstrap(), scripts).stream()
              .map(step -> step.replace("! [INVALID_TXN_STATE]", "! [PRODUCER_FENCED]"))
              .toList();
      List<String> actual = run(NODE.bootstrap(), scripts);

      assertThat(String.join("\n", expected))
          .contains("PRODUCER_FENCED", "TRANSACTION_ABORTABLE", "UNSTABLE_OFFSET_COMMIT", "ABORT/");
      assertThat(
              IntStream.range(0, expected.size())
                  .filter(i -> !actual.get(i).equals(expected.get(i)))
                  .mapToObj(i -> "\nKafka " + expected.get(i) + "\nFloe  " + actual.get(i)))
          .isEmpty();
    }
  }

  /// Runs one script at a time. Kafka verifies concurrent appends with one request to their
  /// coordinator, and chooses the error codes of all by the Produce version of the first.
  private static List<String> run(String address, List<String> scripts) throws Exception {
    List<String> names = IntStream.range(0, scripts.size()).mapToObj(i -> "script-" + i).toList();
    createTopics(address, names);
    List<String> outcomes = new ArrayList<>();
    for (int i = 0; i < scripts.size(); i++) {
      String script = scripts.get(i);
      run(address, names.get(i), script).forEach(step -> outcomes.add(script + ": " + step));
    }
    return outcomes;
  }

  private static List<String> run(String address, String name, String script) throws Exception {
    try (KafkaConnection connection = new KafkaConnection(address)) {
      return new TransactionScript(connection, name).run(script);
    }
  }

  private static void createTopics(String address, List<String> names) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
      admin
          .createTopics(names.stream().map(name -> new NewTopic(name, 1, (short) 1)).toList())
          .all()
          .get();
    }
  }

  /// `kafka-transactions.sh`.
  private static Result tool(String arguments) throws InterruptedException {
    return Commands.kafkaTool(
        "",
        "org.apache.kafka.tools.TransactionsCommand",
        ("--bootstrap-server " + NODE.bootstrap() + " " + arguments).split(" ", -1));
  }

  @Test
  void kafkasToolShowsATransactionAndEndsItOnlyThroughItsCoordinator() throws Exception {
    createTopics(NODE.bootstrap(), List.of("pay"));
    run(NODE.bootstrap(), "pay", "init send send");

    assertThat(tool("list --transactional-id-pattern p.y --duration-filter 0").ok().out())
        .containsPattern("pay\\s+1\\s+\\d+\\s+Ongoing")
        .doesNotContain("script-");
    assertThat(tool("describe --transactional-id pay").ok().out())
        .containsPattern("1\\s+pay\\s+\\d+\\s+0\\s+Ongoing\\s+600000\\s.*pay-0");
    assertThat(tool("describe-producers --topic pay --partition 0").ok().out())
        .containsPattern("\\d+\\s+0\\s+-1\\s+1\\s+\\d+\\s+0\\s");
    // With a limit of 0 minutes every open transaction is checked against its coordinator.
    assertThat(tool("find-hanging --broker-id 1 --max-transaction-timeout 0").ok().out())
        .contains("StartOffset")
        .doesNotContainPattern("(?m)^pay");
    Result abort = tool("abort --topic pay --partition 0 --start-offset 0");
    assertThat(abort.exitCode()).isOne();
    assertThat(abort.err()).contains("invalid state");

    tool("forceTerminateTransaction --transactionalId pay").ok();
    assertThat(run(NODE.bootstrap(), "pay", "read").getFirst())
        .contains("lastStableOffset=3", "firstOffset=0", "ABORT/");
  }
}
