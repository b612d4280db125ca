package io.floe.multijvm.fault;

import io.floe.api.admin.ReplicaCheck;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Bits change in a node's segments, sealed and open. In the end the node is asked to verify its
/// copies until all are sound. Proof: it found as many sealed ones damaged as were changed and are
/// still there, or, where it was down meanwhile, its recovery saw some.
final class RotFault implements Fault {
  private static final int SEALED = 3;
  private static final int OPEN = 2;
  private static final Duration SEALED_LIMIT = Duration.ofSeconds(90);
  private static final Duration SOUND_LIMIT = Duration.ofMinutes(4);

  /// When bits change.
  enum When {
    /// While the node runs; it is killed and started again afterwards, so that it reads its open
    /// segments.
    RUNNING,
    /// While it is down.
    DOWN
  }

  private final TestCluster cluster;
  private final int victim;
  private final Random random;
  private final When when;
  private List<BitFlips.Flipped> flipped = List.of();
  private List<ReplicaCheck> foundRunning = List.of();

  RotFault(TestCluster cluster, int victim, int draw, When when) {
    this.cluster = cluster;
    this.victim = victim;
    this.random = new Random(draw);
    this.when = when;
  }

  @Override
  public String describe() {
    return (when == When.RUNNING ? "bits change at " : "bits change while down at ") + victim;
  }

  @Override
  public Set<Integer> disturbed() {
    return Set.of(victim);
  }

  @Override
  public void inject() throws IOException, InterruptedException {
    Path store = cluster.dataDir(victim).resolve("store");
    awaitSealed(store);
    if (when == When.DOWN) {
      cluster.kill(victim);
    }
    flipped = BitFlips.in(store, random, SEALED, OPEN, when == When.RUNNING);
  }

  /// With large segments or few records it takes a while until there is one that can be verified.
  private static void awaitSealed(Path store) throws IOException, InterruptedException {
    long end = System.nanoTime() + SEALED_LIMIT.toNanos();
    while (System.nanoTime() < end) {
      try (Stream<Path> files = Files.walk(store.resolve("segments"))) {
        if (files.anyMatch(file -> file.toString().endsWith(".footer"))) {
          return;
        }
      } catch (UncheckedIOException walkedWhileOneWent) {
        // Again.
      }
      Thread.sleep(500);
    }
  }

  @Override
  public Proof end() throws IOException, InterruptedException {
    long beganNanos = System.nanoTime();
    if (when == When.RUNNING) {
      foundRunning = Tool.verifyUntilSound(cluster, victim, SOUND_LIMIT);
      cluster.kill(victim);
    }
    cluster.launch(victim);
    cluster.node(victim).awaitReady(TestCluster.READY_LIMIT);
    List<ReplicaCheck> found = Tool.verifyUntilSound(cluster, victim, SOUND_LIMIT);
    long millis = (System.nanoTime() - beganNanos) / 1_000_000;
    Set<Long> changed = new TreeSet<>();
    flipped.forEach(one -> changed.add(one.segment()));
    Set<Long> seen = new TreeSet<>();
    foundRunning.forEach(bad -> seen.add(bad.segment().value()));
    found.forEach(bad -> seen.add(bad.segment().value()));
    return new Proof(
        !flipped.isEmpty() && changed.containsAll(seen) && !seen.isEmpty(),
        "changed segments "
            + changed
            + ", found "
            + seen
            + " not to be what was sealed, sound after "
            + millis
            + " ms");
  }
}
