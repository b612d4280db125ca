package io.floe.multijvm.fault;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ClusterDescription;
import io.floe.api.admin.PartitionName;
import io.floe.api.admin.TopicSegments;
import io.floe.cli.process.NodeProcess;
import io.floe.model.NodeId;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// A node's disk is wiped while it is down. The node takes its former place by itself, and is
/// filled; an operator only gives up what no other disk had, which is topics of a single copy.
/// Proof: the directory was there, and the new store holds segments in the end.
final class WipeFault implements Fault {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /// Of a cluster with the default settings.
  private static final int VOTERS = 3;

  private final TestCluster cluster;
  private final int victim;
  private long filesBefore;

  WipeFault(TestCluster cluster, int victim) {
    this.cluster = cluster;
    this.victim = victim;
  }

  @Override
  public String describe() {
    return "wipe [" + victim + "]";
  }

  @Override
  public Set<Integer> disturbed() {
    return Set.of(victim);
  }

  private Path store() {
    return cluster.dataDir(victim).resolve("store");
  }

  private long files() throws IOException {
    while (Files.exists(store())) {
      try (Stream<Path> files = Files.walk(store())) {
        return files.filter(Files::isRegularFile).count();
      } catch (UncheckedIOException e) {
        if (!(e.getCause() instanceof NoSuchFileException)) {
          throw e;
        }
        // The node runs, and a copy got its place meanwhile: count again.
      }
    }
    return 0;
  }

  @Override
  public void inject() throws IOException, InterruptedException {
    cluster.kill(victim);
    filesBefore = files();
    List<Path> all;
    try (Stream<Path> walk = Files.walk(cluster.dataDir(victim))) {
      all = walk.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path file : all) {
      Files.delete(file);
    }
  }

  /// Never more than that: a record of which others have copies must not need it.
  private void giveUpSingleCopies(ClusterConnection log, int via) {
    for (String topic : log.topics().listAll()) {
      for (TopicSegments.Segment segment : log.segments().list(topic).segments()) {
        if (segment.replicas().size() == 1
            && !segment.isSealed()
            && segment.isLostWith(Set.of(new NodeId(victim)))) {
          log.segments()
              .forceSeal(
                  via, new PartitionName(topic, segment.partition()), "its only disk was wiped");
        }
      }
    }
  }

  /// Until one more disk may go: two that go before the first was made good are more than three
  /// copies, or three voters, bear.
  private void awaitRepaired(int via) throws IOException, InterruptedException {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!Tool.retry(cluster, via, LIMIT, this::bearsAnotherLoss)) {
      if (System.nanoTime() > end) {
        throw new IOException("what node " + victim + " had is not made good");
      }
      Thread.sleep(1_000);
    }
  }

  private boolean bearsAnotherLoss(ClusterConnection log) {
    long voters =
        log.cluster().describe().nodes().stream()
            .filter(ClusterDescription.ClusterNode::isVoter)
            .count();
    return voters >= Math.min(VOTERS, cluster.ids().size())
        && log.topics().listAll().stream()
            .flatMap(topic -> log.segments().list(topic).segments().stream())
            .allMatch(WipeFault::hasSpareCopy);
  }

  private static boolean hasSpareCopy(TopicSegments.Segment segment) {
    int needed = segment.isSealed() ? 1 : segment.recoveryQuorum();
    return segment.replicas().size() == 1 || segment.live().size() > needed;
  }

  @Override
  public Proof end() throws IOException, InterruptedException {
    int other = cluster.ids().iterator().next();
    NodeProcess node = cluster.launch(victim);
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!node.isStarted() && System.nanoTime() < end) {
      Tool.retry(
          cluster,
          other,
          LIMIT,
          log -> {
            giveUpSingleCopies(log, other);
            return true;
          });
      Thread.sleep(2_000);
    }
    node.awaitReady(TestCluster.READY_LIMIT);
    awaitRepaired(other);
    end = System.nanoTime() + LIMIT.toNanos();
    while (files() < 3 && System.nanoTime() < end) {
      Thread.sleep(200);
    }
    long after = files();
    return new Proof(
        filesBefore > 2 && after > 2, filesBefore + " files wiped, " + after + " there again");
  }
}
