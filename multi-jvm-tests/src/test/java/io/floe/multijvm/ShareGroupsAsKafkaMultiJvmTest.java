package io.floe.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Sends the same share group requests to Floe and to Kafka's broker, and compares the responses.
/// Both transcripts stay in `target/share-groups-*.txt`.
@Tag("full")
final class ShareGroupsAsKafkaMultiJvmTest {
  private static final String SHORT_LOCKS = "group.share.min.record.lock.duration.ms=1000";
  private static final String NO_DELAY = "group.share.assignment.interval.ms=0";
  private static final String KAFKA_SETTINGS =
      """
      share.coordinator.state.topic.num.partitions=1
      share.coordinator.state.topic.replication.factor=1
      share.coordinator.state.topic.min.isr=1
      transaction.state.log.num.partitions=1
      transaction.state.log.replication.factor=1
      transaction.state.log.min.isr=1
      """;

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path directory;

  /// @param step with Floe's outcome after a `!`, if that is known to differ
  private record Outcome(int script, String step, String text) {}

  @Test
  void floeAnswersEachScriptAsKafkaDoes() throws Exception {
    List<String> scripts = scripts();
    List<Outcome> expected;
    try (SourceKafka kafka =
        SourceKafka.reference(
            directory.resolve("kafka"), "", KAFKA_SETTINGS + SHORT_LOCKS + "\n" + NO_DELAY)) {
      expected = run("kafka", kafka.bootstrap(), scripts);
    }
    assertThat(expected.toString())
        .contains("INVALID_RECORD_STATE", "INVALID_SHARE_SESSION_EPOCH", "0#5", ".delivery.count=");
    String prefix = "--set=floe.groups.kafka.";
    nodes.start(directory.resolve("floe"), prefix + SHORT_LOCKS, prefix + NO_DELAY);
    List<Outcome> actual = run("floe", nodes.bootstrap(), scripts);

    List<String> surprises = new ArrayList<>();
    for (int i = 0; i < expected.size(); i++) {
      Outcome kafka = expected.get(i);
      String floe = actual.get(i).text();
      String[] known = kafka.step().split("!", 2);
      boolean isAsDocumented =
          known.length == 1
              ? floe.equals(kafka.text())
              : floe.equals(known[1]) && !floe.equals(kafka.text());
      if (!isAsDocumented) {
        surprises.add(
            "%n%s%n  %s%n  Kafka %s%n  Floe  %s"
                .formatted(scripts.get(kafka.script()), kafka.step(), kafka.text(), floe));
      }
    }
    assertThat(surprises).isEmpty();
  }

  private List<String> scripts() throws IOException {
    try (InputStream in = getClass().getResourceAsStream("/kafka-share-groups.txt")) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .toList();
    }
  }

  private static List<Outcome> run(String server, String address, List<String> scripts)
      throws Exception {
    List<Outcome> outcomes = new ArrayList<>();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address));
        ExecutorService threads = Executors.newFixedThreadPool(4)) {
      List<Callable<List<Outcome>>> runs = new ArrayList<>();
      for (int i = 0; i < scripts.size(); i++) {
        int index = i;
        runs.add(() -> run(address, admin, index, List.of(scripts.get(index).split(" ", -1))));
      }
      for (Future<List<Outcome>> run : threads.invokeAll(runs)) {
        outcomes.addAll(run.get());
      }
    }
    Files.write(
        Path.of("target", "share-groups-" + server + ".txt"),
        outcomes.stream()
            .map(each -> each.script() + " " + each.step() + " " + each.text())
            .toList());
    return outcomes;
  }

  private static List<Outcome> run(String address, Admin admin, int index, List<String> steps)
      throws Exception {
    String name = "script-" + index + "-q";
    NewTopic deadLetters =
        new NewTopic("dlq." + name, 1, (short) 1)
            .configs(Map.of("errors.deadletterqueue.group.enable", "true"));
    var created = admin.createTopics(List.of(new NewTopic(name, 1, (short) 1), deadLetters));
    created.all().get();
    Uuid topicId = created.topicId(name).get();
    try (ShareScript script = new ShareScript(address, admin, name, topicId)) {
      List<String> texts = script.run(steps.stream().map(step -> step.split("!", 2)[0]).toList());
      return IntStream.range(0, steps.size())
          .mapToObj(i -> new Outcome(index, steps.get(i), texts.get(i)))
          .toList();
    } catch (Exception | AssertionError e) {
      throw new AssertionError(String.join(" ", steps), e);
    }
  }
}
