package io.floe.multijvm;

import static io.floe.multijvm.RecoveryLoad.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.adminclient.ClusterConnection;
import io.floe.cli.process.Launcher;
import io.floe.cli.process.NodeProcess;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `floe metadata backup` and `floe cluster recover`, on clusters that lose most of their disks
/// under load.
@Tag("full")
final class ClusterRecoveryMultiJvmTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /// What Pekko logs when a node asks the seeds for admission, or gets it.
  private static final String PEKKO_JOIN = "InitJoinAck|Welcome from|member of the Pekko cluster";

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  static void eventually(String what, Callable<Boolean> condition) throws Exception {
    Waits.awaitSlowly(LIMIT).alias(what).until(condition);
  }

  @Test
  void survivesTwoLostDisksAnInterruptedRecoveryAndAReturningVoter() throws Exception {
    TestCluster cluster = fixture.onLoopback(ClusterOptions.of(3));
    cluster.form(3);
    createTopic(cluster, TOPIC);
    String survivor = cluster.dataDir(3).toString();
    try (RecoveryLoad load = new RecoveryLoad(bootstrap(cluster))) {
      load.awaitProgress(300);
      assertThat(floe("cluster", "recover", "-d", survivor).err()).contains("stop its node first");
      cluster.kill(1);
      cluster.kill(2);
      cluster.kill(3);
      assertThat(floe("cluster", "recover", "-d", survivor, "-d", cluster.dataDir(2)).err())
          .contains("nodes [2, 3] are a majority");
      wipe(cluster.dataDir(1));
      Path oldVoter = Files.move(cluster.dataDir(2), cluster.directory().resolve("old-voter"));

      String identity = Files.readString(cluster.dataDir(3).resolve("identity"));
      assertThat(floe("cluster", "recover", "-d", survivor).ok().out())
          .contains("lost nodes  1, 2", TOPIC + "-0", "Dry run");
      assertThat(cluster.dataDir(3).resolve("identity")).hasContent(identity);

      Object[] accept = {
        "cluster", "recover", "-d", survivor, "--accept-loss", "--reason", "fire", "--json"
      };
      killWhileApplying(cluster.dataDir(3), accept);
      assertRefused(cluster, 3, "was interrupted");
      JsonNode report = json(floe(accept));
      assertThat(json(floe(accept))).as("a second run").isEqualTo(report);
      Path archive =
          cluster.dataDir(3).resolve("recovery").resolve(report.get("clusterId").asText());
      assertThat(new ObjectMapper().readTree(archive.resolve("report.json").toFile()))
          .isEqualTo(report);

      // The old voter is there first, and answers the probes of the recovered and the empty node.
      Map<Path, String> oldFiles = segmentFiles(oldVoter);
      Files.move(oldVoter, cluster.dataDir(2));
      NodeProcess returned = cluster.launch(2);
      cluster.launch(1);
      eventually(
          "the empty node's joining of the old cluster", () -> hasClusterId(cluster.dataDir(1)));
      cluster.launch(3);
      assertThat(returned.awaitExit(LIMIT)).isEqualTo(1);
      assertThat(returned.logTail()).contains("was recovered as cluster");
      cluster.forget(2);
      cluster.awaitAllReady();
      load.awaitProgress(300);
      assertRefused(cluster, 2, "was recovered as cluster");
      assertThat(segmentFiles(cluster.dataDir(2))).containsAllEntriesOf(oldFiles);
      assertThat(Files.readString(cluster.log(2))).doesNotContainPattern(PEKKO_JOIN);

      wipe(cluster.dataDir(2));
      cluster.launch(2).awaitReady(TestCluster.READY_LIMIT);
      load.awaitProgress(300);
      awaitWhole(cluster);
      load.checkAgainst(report);
    }
  }

  /// Node 3 is a voter that stopped long before the loss. Node 4 is an observer that lost its log.
  @Test
  void recoversFromAStaleVoterAnotherStoreAndAnOldBackupOnSeparateMachines() throws Exception {
    TestCluster cluster = fixture.onLoopback(ClusterOptions.of(3));
    cluster.form(4);
    createTopic(cluster, TOPIC);
    Path backup = cluster.directory().resolve("metadata.backup");
    try (RecoveryLoad load = new RecoveryLoad(bootstrap(cluster))) {
      load.awaitProgress(300);
      cluster.kill(3);
      load.awaitProgress(300);
      assertThat(
              json(floe("metadata", "backup", backup, "--json", "-b", cluster.kafka(1)))
                  .get("topics")
                  .asInt())
          .isEqualTo(2);
      createTopic(cluster, "late");
      load.send("late", "after the backup");
      load.awaitProgress(300);
      cluster.kill(4);
      cluster.kill(1);
      cluster.kill(2);
      wipe(cluster.dataDir(1));
      wipe(cluster.dataDir(2));
      wipe(cluster.dataDir(4).resolve("metadata"));

      Path three = cluster.directory().resolve("3.inventory");
      Path four = cluster.directory().resolve("4.inventory");
      Path plan = cluster.directory().resolve("recovery.plan");
      floe("cluster", "recover", "-d", cluster.dataDir(3), "--save-inventory", three).ok();
      floe("cluster", "recover", "-d", cluster.dataDir(4), "--save-inventory", four).ok();
      JsonNode report =
          json(
              floe(
                  "cluster",
                  "recover",
                  "--inventory",
                  three,
                  "--inventory",
                  four,
                  "--backup",
                  backup,
                  "--save-plan",
                  plan,
                  "--reason",
                  "flood",
                  "--json"));
      assertThat(report.get("source").asText()).isEqualTo("the backup");
      for (int node : List.of(3, 4)) {
        floe("cluster", "recover", "-d", cluster.dataDir(node), "--plan", plan, "--accept-loss")
            .ok();
      }

      Path quarantine =
          cluster
              .dataDir(4)
              .resolve("recovery")
              .resolve(report.get("clusterId").asText())
              .resolve("quarantine");
      List<String> quarantined = new ArrayList<>();
      for (JsonNode replica : report.get("quarantined")) {
        if (replica.get("cause").asText().equals("unknown-topic")) {
          Path file = quarantine.resolve(replica.get("segment").asText() + ".log");
          quarantined.add(floe("inspect", "segment", file, "--records").ok().out());
        }
      }
      assertThat(quarantined).anyMatch(records -> records.contains("after the backup"));

      cluster.form(4);
      load.awaitProgress(300);
      awaitWhole(cluster);
      load.checkAgainst(report);
    }
  }

  private static Commands.Result floe(Object... arguments) throws InterruptedException {
    return Commands.run("", command(arguments), LIMIT);
  }

  private static List<String> command(Object... arguments) {
    return Stream.concat(Stream.of(Launcher.find()), Stream.of(arguments))
        .map(Object::toString)
        .toList();
  }

  private static JsonNode json(Commands.Result result) throws IOException {
    return new ObjectMapper().readTree(result.ok().out());
  }

  private static String bootstrap(TestCluster cluster) {
    return cluster.ids().stream().map(cluster::kafka).collect(Collectors.joining(","));
  }

  private static void createTopic(TestCluster cluster, String name) throws Exception {
    NewTopic topic =
        new NewTopic(name, RecoveryLoad.PARTITIONS, (short) 3)
            .configs(Map.of("segment.bytes", "16384"));
    int millis = (int) LIMIT.toMillis();
    try (Admin admin =
        Admin.create(
            Map.of("bootstrap.servers", cluster.kafka(1), "default.api.timeout.ms", millis))) {
      admin.createTopics(List.of(topic)).all().get();
    }
  }

  private static void killWhileApplying(Path dataDir, Object... arguments) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command(arguments)).inheritIO();
    builder.environment().put("FLOE_NO_BUILD", "1");
    builder.environment().put("FLOE_JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.start();
    Path pending = dataDir.resolve("recovery").resolve("pending");
    try {
      long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
      while (!Files.exists(pending) && process.isAlive() && System.nanoTime() < deadlineNanos) {
        Thread.sleep(1);
      }
    } finally {
      process.destroyForcibly().waitFor();
    }
    assertThat(pending).exists();
  }

  private static void assertRefused(TestCluster cluster, int node, String reason) throws Exception {
    Files.deleteIfExists(cluster.log(node));
    NodeProcess refused = cluster.launch(node);
    assertThat(refused.awaitExit(LIMIT)).isEqualTo(1);
    assertThat(refused.logTail()).contains(reason);
    cluster.forget(node);
  }

  private static boolean hasClusterId(Path dataDir) throws IOException {
    Path identity = dataDir.resolve("identity");
    return Files.exists(identity) && !Files.readString(identity).contains("store=\n");
  }

  /// Waits for three voters and a clean `floe doctor`.
  private static void awaitWhole(TestCluster cluster) throws Exception {
    try (ClusterConnection connection = ClusterConnection.connect(cluster.kafka(3))) {
      eventually(
          "three voters and full replication",
          () ->
              connection.cluster().describe().nodes().stream()
                          .filter(node -> node.isVoter())
                          .count()
                      == 3
                  && connection.cluster().health().isHealthy());
    }
    eventually("a clean doctor", () -> floe("doctor", "-b", cluster.kafka(3)).exitCode() == 0);
    assertThat(cluster.deaths()).isNull();
  }

  /// The contents of the sealed segments' files, by their paths within a data directory.
  private static Map<Path, String> segmentFiles(Path dataDir) throws IOException {
    Map<Path, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(dataDir.resolve("store").resolve("segments"))) {
      for (Path footer : files.filter(file -> file.toString().endsWith(".footer")).toList()) {
        Path log = Path.of(footer.toString().replace(".footer", ".log"));
        contents.put(dataDir.relativize(log), Files.readString(log, StandardCharsets.ISO_8859_1));
      }
    }
    assertThat(contents).isNotEmpty();
    return contents;
  }

  private static void wipe(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
