package io.floe.simulation.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SimulationCommandTest {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  private int run(String... args) {
    return SimulationCommand.run(args, new PrintStream(bytes, true, StandardCharsets.UTF_8));
  }

  private String output() {
    return bytes.toString(StandardCharsets.UTF_8);
  }

  @Test
  void tellsTheStoryOfOneSeed() {
    assertThat(run("--seed", "3", "--steps", "200")).isZero();
    assertThat(output()).contains("node 1: process 1 serves", "every promise kept", "TORN_GROUP");
  }

  @Test
  void runsManySeedsQuietly() {
    assertThat(run("--seeds", "1..3", "--steps", "200")).isZero();
    assertThat(output()).contains("3 seeds").doesNotContain("node 1: process 1 serves");
  }

  @Test
  void runsASharePartitionAndRefusesOptionsThatItDoesNotHave() {
    assertThat(run("--share", "--seeds", "1..9", "--bug", "start_passes_unfinished")).isEqualTo(1);
    assertThat(output()).contains("seed 1: BROKEN");
    assertThat(run("--share", "--seeds", "2..1")).isEqualTo(2);
    assertThat(run("--share", "--seed", "1", "--steps", "9")).isEqualTo(2);
    assertThat(output()).contains("2..1 is empty", "KEYS_NOT_REREAD");
  }

  @Test
  void saysWhichSeedBroke() {
    assertThat(run("--seeds", "1..30", "--bug", "ack_before_the_local_sync")).isEqualTo(1);
    assertThat(output()).contains("BROKEN", "--cluster --seed 1 --steps 3000");
  }

  @Test
  void tellsOfTheFirstSeedThatBrokeThoughManyRunAtOnce() {
    String rare = "--quiet --steps 100 --bug sealed_below_the_durable_end ";
    int first = 1;
    while (run((rare + "--seed " + first).split(" ", -1)) == 0) {
      first++;
    }
    assertThat(first).isGreaterThan(1);
    bytes.reset();
    assertThat(run((rare + "--seeds 1..1000").split(" ", -1))).isEqualTo(1);
    assertThat(output()).startsWith("seed " + first + ": BROKEN");
  }

  @Test
  void reportsTheCostsOfACluster() {
    assertThat(run("--scale", "--nodes", "4", "--partitions", "20")).isZero();
    assertThat(output())
        .startsWith("4 nodes, 20 partitions")
        .contains(
            "snapshot MiB",
            "failover of an observer, 5 partitions",
            "failover of the metadata leader",
            "every invariant holds");
  }

  @Test
  void refusesAScaleThatItCannotRun() {
    assertThat(run("--scale", "--nodes", "3")).isEqualTo(2);
    assertThat(run("--scale", "--partitions", "200001")).isEqualTo(2);
    assertThat(run("--scale", "--nodes")).isEqualTo(2);
    assertThat(run("--scale", "--cluster")).isEqualTo(2);
    assertThat(output())
        .contains(
            "there must be 4 to 1000 nodes, not 3",
            "there must be 100 to 200000 partitions, not 200001",
            "--nodes needs a whole number",
            "--cluster is not an option of --scale");
  }

  @Test
  void tellsTheStoryOfARaftGroup() {
    assertThat(run("--raft", "--seed", "3", "--steps", "2000")).isZero();
    assertThat(output()).contains("BECOME_LEADER", "the faults end", "every promise kept", "KILL");
  }

  @Test
  void writesTheTraceOfARaftGroup(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("trace.ndjson");
    assertThat(run("--raft", "--seed", "3", "--steps", "400", "--trace", file.toString())).isZero();
    assertThat(Files.readAllLines(file))
        .hasSizeGreaterThan(100)
        .first()
        .asString()
        .startsWith("{\"format\":\"floe-raft-trace/1\",\"founders\":[\"1/1\",");
  }

  @Test
  void writesTheTraceOfAPartition(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("trace.ndjson");
    String[] args = {"--cluster", "--seed", "3", "--steps", "400", "--trace", file.toString()};
    assertThat(run(args)).isZero();
    assertThat(Files.readAllLines(file))
        .hasSizeGreaterThan(50)
        .first()
        .asString()
        .startsWith("{\"format\":\"floe-segment-trace/1\",\"segment\":\"");
  }

  @Test
  void saysWhichSeedOfARaftGroupBroke() {
    assertThat(run("--raft", "--seeds", "1..30", "--bug", "vote_not_persisted")).isEqualTo(1);
    assertThat(output()).contains("BROKEN R9", "--raft --seed 1 --steps 3000");
  }

  @Test
  void runsTransactionsAndPlantsTheirBugs() {
    String seed = "--cluster --transactions --seed 1 --steps 1000 --quiet";
    assertThat(run(seed.split(" ", -1))).isZero();
    assertThat(output()).contains("every promise kept", "COMMITTED_WITH_KIP_890");
    String bug =
        "--cluster --transactions --seeds 1..50 --steps 1000 --bug open_transaction_evicted";
    assertThat(run(bug.split(" ", -1))).isEqualTo(1);
    assertThat(output()).contains("BROKEN I22", "story: --cluster --transactions --seed ");
    assertThat(run("--cluster", "--seed", "1", "--bug", "number_ignored")).isEqualTo(2);
  }

  @Test
  void runsCompactionAndPlantsItsBugs() {
    assertThat(run("--cluster --compaction --seed 1 --steps 300 --quiet".split(" ", -1))).isZero();
    assertThat(output()).contains("every promise kept", "TOMBSTONE_EXPIRED");
    String bug =
        "--cluster --compaction --seed 1 --steps 300 --quiet --bug tombstone_aged_by_its_timestamp";
    assertThat(run(bug.split(" ", -1))).isEqualTo(1);
    assertThat(output()).contains("BROKEN I26", "story: --cluster --compaction --seed 1 ");
    assertThat(run("--raft", "--compaction", "--seed", "1")).isEqualTo(2);
    assertThat(run("--cluster", "--compaction", "--seed", "1", "--trace", "t")).isEqualTo(2);
    assertThat(run("--cluster", "--seed", "1", "--bug", "newest_epoch")).isEqualTo(2);
  }

  @Test
  void refusesOptionsThatMakeNoSense() {
    assertThat(run("--raft", "--seed", "1", "--bug", "torn_batch_kept")).isEqualTo(2);
    assertThat(run("--raft", "--cluster", "--seed", "1")).isEqualTo(2);
    assertThat(run("--raft", "--trims", "--seed", "1")).isEqualTo(2);
    assertThat(run("--mixed-producers", "--compaction", "--seed", "1")).isEqualTo(2);
    assertThat(run("--raft", "--seeds", "1..2", "--trace", "t")).isEqualTo(2);
    assertThat(run("--cluster", "--seeds", "1..2", "--trace", "t")).isEqualTo(2);
    assertThat(run("--seeds", "3..1")).isEqualTo(2);
    assertThat(run("--seed")).isEqualTo(2);
    assertThat(run("--speed", "3")).isEqualTo(2);
    assertThat(run("--seed", "x")).isEqualTo(2);
    assertThat(output()).contains("usage:");
  }
}
