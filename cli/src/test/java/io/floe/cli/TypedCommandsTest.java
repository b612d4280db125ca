package io.floe.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.FreePorts;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.adminclient.GroupDescription.Progress;
import io.floe.adminclient.GroupReset;
import io.floe.adminclient.ProduceOptions;
import io.floe.adminclient.RemoteHeader;
import io.floe.adminclient.RemoteProducer;
import io.floe.adminclient.RemoteRecord;
import io.floe.cli.output.ExitCodes;
import io.floe.cli.start.RunningNode;
import io.floe.server.ServerSettings;
import io.floe.testcluster.InProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Commands as people type them, in a shell with `LC_ALL=C`, against one node in this process.
@EnabledOnOs(OS.LINUX)
@SuppressWarnings("NullAway.Init")
final class TypedCommandsTest {
  @TempDir static Path dir;

  private static RunningNode node;
  private static ClusterConnection log;

  private record Result(int exitCode, String out, String err) {}

  @BeforeAll
  static void startNode() {
    node =
        RunningNode.start(
            InProcessCluster.serverSettings(
                    dir.resolve("data"), 1, FreePorts.addresses(1), ConfigFactory.empty())
                .withNative(ServerSettings.OFF));
    log = ClusterConnection.connect(node.ready().kafka());
  }

  @AfterAll
  static void stopNode() {
    log.close();
    node.close();
  }

  /// Runs a script in which `floe` is the command without its launcher and `$NODE` is the address.
  private static Result shell(String script) throws Exception {
    Path file =
        Files.writeString(
            dir.resolve("script"),
            "floe() { \"$JAVA\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC io.floe.cli.Floe \"$@\"; }\n"
                + script);
    ProcessBuilder builder =
        new ProcessBuilder("sh", file.toString())
            .redirectOutput(dir.resolve("out").toFile())
            .redirectError(dir.resolve("err").toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "LC_ALL", "C",
                "JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "CLASSPATH", System.getProperty("java.class.path"),
                "NODE", node.ready().kafka()));
    Process process = builder.start();
    try {
      return new Result(
          process.waitFor(),
          Files.readString(dir.resolve("out")),
          Files.readString(dir.resolve("err")));
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  @Test
  @Tag("full")
  void copiesRecordsThroughJson() throws Exception {
    log.topics().create("original", 3, 1, Map.of());
    log.topics().create("copy", 3, 1, Map.of());
    log.topics().create("narrow", 1, 1, Map.of("cleanup.policy", "compact"));
    byte[] binary = {0, -1, '\n'};
    List<RemoteHeader> headers =
        List.of(new RemoteHeader("h", binary), new RemoteHeader("h", null));
    long time = System.currentTimeMillis() - 60_000;
    try (RemoteProducer producer = log.producer(ProduceOptions.defaults())) {
      producer.send("original", 2, binary, binary, headers, time).join();
      producer.send("original", 2, binary, null, List.of(), time + 1).join();
      producer.send("original", 1, new byte[0], new byte[0], List.of(), time + 2).join();
    }

    Result result =
        shell(
            """
            floe consume original --until-end --json -b $NODE >"$0.json"
            floe produce copy --from-json --keep-partitions -b $NODE <"$0.json"
            floe produce narrow --from-json -H added=1 -b $NODE <"$0.json"
            printf '\\n{"value":"no key"}' | floe produce narrow --from-json -b $NODE
            """);

    assertThat(recordsOf("copy"))
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("topic")
        .containsExactlyInAnyOrderElementsOf(recordsOf("original"));
    assertThat(recordsOf("narrow"))
        .hasSize(3)
        .allMatch(record -> record.headers().getLast().name().equals("added"));
    assertThat(result.exitCode()).isEqualTo(ExitCodes.FAILURE);
    assertThat(result.err()).contains("(line 2)");
  }

  private static List<RemoteRecord> recordsOf(String topic) {
    var start = new ConsumeOptions.Start.Earliest();
    List<RemoteRecord> all = new ArrayList<>();
    try (var records = log.consume(new ConsumeOptions(topic, null, Set.of(), start, -1, true))) {
      records.forEachRemaining(all::add);
    }
    return all;
  }

  @Test
  @Tag("full")
  void lowersTheDefaultRetentionOnlyAfterNamingTheTopicsAndAConfirmation() throws Exception {
    log.topics().create("inheriting", 1, 1, Map.of());
    log.topics().create("overriding", 1, 1, Map.of("retention.ms", "-1"));

    Result result =
        shell(
            """
            defaults() { floe topic defaults "$@" --bootstrap $NODE; }
            defaults alter -c retention.ms=6d; echo "unconfirmed $?"
            defaults alter -c log.retention.ms=6d --dry-run --json
            defaults alter -c retention.ms=6d --yes
            defaults list
            floe topic describe inheriting --bootstrap $NODE
            defaults alter --delete-config retension.ms; echo "misspelt $?"
            defaults alter --delete-config retention.ms
            """);

    String effect = "retention.ms: 604800000 -> 518400000";
    assertThat(result.err())
        .containsSubsequence("inheriting  " + effect, "add --yes", "did you mean retention.ms?")
        .doesNotContain("overriding");
    assertThat(result.out())
        .as(result.err())
        .containsSubsequence(
            "unconfirmed 1",
            "{\"topic\":\"inheriting\",\"effects\":[\"" + effect + "\"]}",
            "the default of retention.ms is now 518400000",
            "retention.ms=518400000 (cluster default)",
            "misspelt 2",
            "the default of retention.ms is now 604800000")
        .containsPattern("retention.ms +518400000 +cluster");
  }

  @Test
  @Tag("full")
  void compactsATopicAndDescribesIt() throws Exception {
    log.topics()
        .create(
            "prices", 2, 1, Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "1"));
    log.topics().create("uncompacted", 1, 1, Map.of());

    Result result =
        shell(
            """
            printf 'k:1\\nk:2\\n' | floe produce prices --key-separator : --partition 1 --bootstrap $NODE
            floe topic compact prices --bootstrap $NODE || exit 9
            floe topic describe prices --bootstrap $NODE
            floe topic compact uncompacted --bootstrap $NODE
            """);

    assertThat(result.out())
        .as(result.err())
        .contains("partition 0: nothing to compact", "compacted prices in", "<=2", "dirty ratio")
        .containsPattern("partition 1: \\d+ B -> \\d+ B\n");
    assertThat(result.err()).contains("its cleanup.policy is delete");
    assertThat(result.exitCode()).isOne();
    assertThat(log.segments().list("prices").chain(1))
        .extracting(segment -> segment.isRewritten())
        .containsExactly(true, false);
    assertThat(result.out()).doesNotContain("retention.ms");
    try (Admin admin =
        Admin.create(Map.<String, Object>of("bootstrap.servers", node.ready().kafka()))) {
      String id = admin.describeCluster().nodes().get().iterator().next().idString();
      var broker = new ConfigResource(ConfigResource.Type.BROKER, id);
      var configs = admin.describeConfigs(List.of(broker)).values().get(broker).get();
      assertThat(configs.get("log.cleaner.enable").value()).isEqualTo("true");
      assertThat(configs.get("log.cleaner.backoff.ms").value()).isEqualTo("15000");
    }
  }

  @Test
  @Tag("full")
  void createsATopicWithKafkasFlagsAndUnitsOnlyOnce() throws Exception {
    Result result =
        shell(
            """
            floe topic create units --bootstrap-server "PLAINTEXT://$NODE, " --if-not-exists \
              --replication-factor 1 -c retention.ms=7d -c unclean.leader.election.enable=False
            floe topic create units -b $NODE --if-not-exists -p 2 -c retention.ms=-1
            """);

    assertThat(result)
        .isEqualTo(
            new Result(
                0,
                """
                created units with 1 partition, 1 replica each
                units already exists with 1 partition; nothing was changed
                """,
                "floe: retention.ms=7d is 604800000 ms (7 days)\n"));
    assertThat(log.topics().describe("units").configs())
        .isEqualTo(Map.of("retention.ms", "604800000", "unclean.leader.election.enable", "false"));
  }

  @Test
  void altersWithUnitsAndDeletesWhatExists() throws Exception {
    log.topics().create("sized", 1, 1, Map.of());
    assertThat(shell("floe topic alter sized -b $NODE -c retention.bytes=1GB").exitCode()).isZero();
    assertThat(log.topics().describe("sized").configs())
        .containsEntry("retention.bytes", "1000000000");

    assertThat(shell("floe topic delete --if-exists absent sized -b $NODE"))
        .isEqualTo(new Result(0, "absent does not exist\ndeleted sized\n", ""));
  }

  @Test
  void suggestsANameToAnyKafkaClient() {
    Map<String, String> misspelt = Map.of("retenton.ms", "1");
    log.topics().create("spelling", 1, 1, Map.of());

    assertThatThrownBy(() -> log.topics().create("other", 1, 1, misspelt))
        .hasMessageEndingWith("did you mean retention.ms?");
    assertThatThrownBy(() -> log.topics().alter("spelling", -1, misspelt, List.of()))
        .hasMessageEndingWith("did you mean retention.ms?");
  }

  @Test
  @Tag("full")
  void keepsTheBytesOfArgumentsAndConvertsText() throws Exception {
    log.topics().create("cities", 1, 1, Map.of());

    Result result =
        shell(
            """
            printf 'a→1\\r\\n\\r\\n' | floe produce cities -b $NODE --text -k → -H city=Köln
            floe consume cities -b $NODE --from 1h --until-end --print key,headers
            echo x | floe produce cities -b $NODE -H "$(printf 'city=K\\366ln')"
            """);

    assertThat(result.out()).isEqualTo("a\tcity=Köln\t1\n");
    assertThat(result.err().lines())
        .satisfiesExactly(
            echo -> assertThat(echo).startsWith("floe: --from 1h is 2"),
            refusal -> assertThat(refusal).contains("'city=K\\xf6ln' is not valid UTF-8"));
    assertThat(result.exitCode()).isEqualTo(ExitCodes.USAGE);
  }

  @Test
  void describesPartitionsWithoutACommittedOffset() {
    log.topics().create("lag", 2, 1, Map.of());
    try (RemoteProducer producer = log.producer(ProduceOptions.defaults())) {
      producer.send("lag", 1, null, new byte[1], List.of(), -1).join();
    }
    log.groups().reset("g", "lag", Set.of(0), new ConsumeOptions.Start.Latest(), false);

    assertThat(log.groups().describe("g").progress())
        .extracting(Progress::partition, Progress::committed, Progress::lagRecords)
        .containsExactly(tuple(0, 0L, 0L), tuple(1, -1L, 1L));
  }

  @Test
  void resetsToTheNearestOffsetOfTheLogAsHttpDoes() {
    log.topics().create("near", 2, 1, Map.of());
    try (RemoteProducer producer = log.producer(ProduceOptions.defaults())) {
      for (int partition : List.of(0, 1, 1, 1)) {
        producer.send("near", partition, null, new byte[1], List.of(), -1).join();
      }
    }

    assertThat(
            log.groups().reset("near", "near", Set.of(), new ConsumeOptions.Start.Offset(2), false))
        .extracting(GroupReset::after)
        .containsExactly(1L, 2L);
    assertThat(log.groups().describe("near").progress())
        .extracting(Progress::committed)
        .containsExactly(1L, 2L);
  }

  @Test
  @Tag("full")
  void warnsOfAResetToAnOffsetOutsideTheLog() throws Exception {
    log.topics().create("far", 1, 1, Map.of());

    Result result = shell("floe group reset far --topic far --to 7 --json -b $NODE");

    assertThat(result.exitCode()).isZero();
    assertThat(result.out()).contains("\"after\":0");
    assertThat(result.err()).contains("warning: offset 7 is outside far-0; using its end, 0");
  }

  @Test
  void callsAHealthySingleNodeHealthy() throws Exception {
    log.topics().create("replicated", 1, 3, Map.of());

    Result doctor = shell("floe doctor -b $NODE");

    assertThat(doctor.out()).startsWith("healthy: all is well\nsingle node: ").hasLineCount(2);
  }
}
