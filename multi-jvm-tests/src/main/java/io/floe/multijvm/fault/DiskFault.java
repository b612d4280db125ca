package io.floe.multijvm.fault;

import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.Set;

/// A node's disk is slow, broken or full. Proof: the node counts the operations that suffered. A
/// node must end by itself after a sync that failed, may after a write that failed for want of
/// space, and is started again.
final class DiskFault implements BackgroundFault {
  /// The node looks at the file ten times a second and tells as often.
  private static final long TOLD_WITHIN_MILLIS = 500;

  private static final Duration END_LIMIT = Duration.ofSeconds(60);

  /// A write without space may or may not be one that the node cannot do without.
  private static final Duration MAY_END_LIMIT = Duration.ofSeconds(20);

  /// Whether the node ends because of it.
  enum Ending {
    NEVER,
    MAY,
    MUST
  }

  private final TestCluster cluster;
  private final int victim;
  private final String setting;
  private final String count;
  private final Ending ending;
  private long before;

  /// @param setting line of `DiskFaults`
  /// @param count what it counts then
  DiskFault(TestCluster cluster, int victim, String setting, String count, Ending ending) {
    this.ending = ending;
    this.cluster = cluster;
    this.victim = victim;
    this.setting = setting;
    this.count = count;
  }

  @Override
  public String describe() {
    return setting + " [" + victim + "]";
  }

  @Override
  public Set<Integer> disturbed() {
    return Set.of(victim);
  }

  @Override
  public void inject() throws IOException {
    before = bitten();
    Files.writeString(file(), setting + "\n");
  }

  private Path file() throws IOException {
    return cluster
        .diskFaults(victim)
        .orElseThrow(() -> new IOException("the nodes have no faulty disks"));
  }

  private long bitten() throws IOException {
    Properties told = new Properties();
    try (Reader reader =
        Files.newBufferedReader(Path.of(file() + ".bitten"), StandardCharsets.UTF_8)) {
      told.load(reader);
    } catch (NoSuchFileException nothingYet) {
      return 0;
    }
    return Long.parseLong(told.getProperty(count, "0"));
  }

  @Override
  public Witness watch() throws IOException {
    return Witness.counting(this::bitten, "operations " + count);
  }

  @Override
  public Proof end() throws IOException, InterruptedException {
    Thread.sleep(TOLD_WITHIN_MILLIS);
    Files.deleteIfExists(file());
    long times = bitten() - before;
    Proof proof = new Proof(times > 0, times + " operations " + count);
    if (times == 0 || ending == Ending.NEVER || !hasEnded()) {
      return ending == Ending.MUST && times > 0
          ? new Proof(false, proof.evidence() + ", and the node goes on as if nothing was")
          : proof;
    }
    int code = cluster.node(victim).awaitExit(Duration.ZERO);
    cluster.forget(victim);
    // It counts from zero again.
    Files.deleteIfExists(Path.of(file() + ".bitten"));
    cluster.launch(victim);
    cluster.node(victim).awaitReady(TestCluster.READY_LIMIT);
    return new Proof(code != 0, proof.evidence() + ", the node ended with " + code);
  }

  private boolean hasEnded() throws InterruptedException {
    long end = System.nanoTime() + (ending == Ending.MUST ? END_LIMIT : MAY_END_LIMIT).toNanos();
    while (cluster.node(victim).isAlive() && System.nanoTime() < end) {
      Thread.sleep(100);
    }
    return !cluster.node(victim).isAlive();
  }
}
