package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.cli.check.Verdict;
import io.floe.cli.process.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
final class DiskFullMultiJvmTest {
  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path temporary;

  @ParameterizedTest
  @ValueSource(strings = {"ext4", "xfs", "btrfs"})
  void losesNothingOnAFullDiskAndGoesOnWhenSpaceIsBack(String type) throws Throwable {
    try (LoopMount disk =
        LoopMount.create(type, temporary, 640L << 20, nodes, "DiskFullMultiJvmTest")) {
      Path data = disk.directory().resolve("data");
      assertThat(nodes.start(data).terminate(Nodes.STOP_LIMIT)).isZero();
      disk.copy(data);
      NodeProcess node = nodes.start(data);
      try (Load load = Load.start(nodes.bootstrap(), "t", 2, 20_000, 1)) {
        load.awaitAcknowledged(2_000, Duration.ofSeconds(60));
        Path ballast = disk.fill();
        awaitStandstill(load);

        // Larger than the load's batches: one small record may still fit into what is allocated.
        String large = "x".repeat(500_000) + "\n";
        Commands.Result refused =
            Commands.floe(large, "produce", "t", "--timeout", "5", "-b", nodes.bootstrap());
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).startsWith("floe: 1 record failed");
        assertThat(node.isAlive()).isTrue();
        assertThat(node.logTail().toLowerCase(Locale.ROOT)).contains("space");
        Commands.Result doctor = Commands.floe("", "doctor", "-b", nodes.bootstrap());
        assertThat(doctor.exitCode()).isEqualTo(1);
        assertThat(doctor.out()).contains("has no room for more records").contains("free space");
        // Reading does not need space.
        assertThat(
                Commands.floe("", "consume", "t", "--count", "10", "-b", nodes.bootstrap())
                    .ok()
                    .lines())
            .hasSize(10);

        Files.delete(ballast);
        load.awaitAcknowledged(2_000, Duration.ofSeconds(40));
        load.finish(Duration.ofSeconds(60));
        assertThat(load.firstFailure()).isNull();
        load.readBack();
        Verdict verdict = load.history.verdict();
        System.out.printf(
            Locale.ROOT,
            "RESULT full %s: %,d acknowledged, %s%n",
            type,
            verdict.acknowledged(),
            verdict.summary());
        assertThat(verdict).matches(Verdict::isClean);
        assertThat(node.terminate(Nodes.STOP_LIMIT)).isZero();
      } finally {
        node.close();
      }
    }
  }

  /// Waits until nothing was acknowledged for two seconds: the disk is full for the node as well.
  private static void awaitStandstill(Load load) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    long before = -1;
    while (load.acknowledged() != before) {
      if (System.nanoTime() > deadlineNanos) {
        throw new AssertionError("the disk never became full: the test injects nothing");
      }
      before = load.acknowledged();
      Thread.sleep(2_000);
    }
  }
}
