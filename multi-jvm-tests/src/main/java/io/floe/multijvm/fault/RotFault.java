package io.floe.multijvm.fault;

import io.floe.api.admin.ReplicaCheck;
import io.floe.model.TopicId;
import io.floe.model.metadata.TopicRecord;
import io.floe.multijvm.cluster.StoredSegments;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import io.floe.storage.format.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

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
    List<Path> stores =
        StoredSegments.stores(cluster, victim).stream().map(StoreLayout::directory).toList();
    Set<TopicId> lasting = awaitSealedThatLasts();
    if (when == When.DOWN) {
      cluster.kill(victim);
    }
    boolean isRunning = when == When.RUNNING;
    // A rewrite or an eviction may remove a replica before it is verified, so one must be safe from
    // both.
    flipped = new ArrayList<>(BitFlips.in(stores, lasting::contains, random, 1, 0, isRunning));
    flipped.addAll(BitFlips.in(stores, _ -> true, random, SEALED - 1, OPEN, isRunning));
  }

  /// With large segments or few records it takes a while until there is one that can be verified.
  ///
  /// @return the topics that are neither compacted nor tiered
  private Set<TopicId> awaitSealedThatLasts() throws IOException, InterruptedException {
    long end = System.nanoTime() + SEALED_LIMIT.toNanos();
    while (true) {
      List<TopicRecord> lasting =
          Tool.retry(cluster, victim, SEALED_LIMIT, StoredSegments::metadata).topics().stream()
              .filter(topic -> !topic.isCompacted() && !topic.isTiered())
              .toList();
      if (lasting.stream().anyMatch(this::hasFooter) || System.nanoTime() > end) {
        return lasting.stream().map(TopicRecord::id).collect(Collectors.toSet());
      }
      Thread.sleep(500);
    }
  }

  private boolean hasFooter(TopicRecord topic) {
    List<StoreLayout> stores = StoredSegments.stores(cluster, victim);
    return topic.partitions().stream()
        .flatMap(partition -> partition.chain().stream())
        .anyMatch(
            segment -> stores.stream().anyMatch(store -> Files.exists(store.footer(segment.id()))));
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
