package io.floe.multijvm.fault;

import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.StoredSegments;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.storage.format.StoreLayout;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A node was down, comes back and copies the segments that were sealed without it; in the middle
/// of a copy it dies, or the node that gives it the copy. Proof: while the node that copies was
/// stopped in its tracks the unfinished file lay in its store, and then the victim was killed.
final class RepairFault implements Fault {
  private static final Duration ASK = Duration.ofSeconds(2);

  /// For the others to take over what the node wrote: only then is there something to copy.
  private static final Duration TAKEN_OVER_LIMIT = Duration.ofSeconds(30);

  private static final Duration COPY_LIMIT = Duration.ofSeconds(60);

  /// A copy counts once it is synced.
  private static final int SYNC_DELAY_MILLIS = 300;

  /// What the repairer says when a copy begins.
  private static final Pattern BEGINS =
      Pattern.compile("copying a segment .*segment=(\\d+) sources=\\[(\\d+)");

  private final TestCluster cluster;
  private final int target;
  private final boolean isSourceToDie;
  private final Set<Integer> all;
  private final List<Proof> proofs = new ArrayList<>();

  /// A copy that is under way.
  record Copy(long segment, int source) {}

  /// @param target node that will copy
  /// @param isSourceToDie else the target dies
  RepairFault(TestCluster cluster, int target, boolean isSourceToDie) {
    this.cluster = cluster;
    this.target = target;
    this.isSourceToDie = isSourceToDie;
    all = new TreeSet<>(cluster.ids());
  }

  @Override
  public String describe() {
    return "kill ["
        + target
        + "], start it and kill "
        + (isSourceToDie ? "the source of its repair" : "it during its repair");
  }

  /// First one is away, then another one, or the same again: nobody hears the others all the time.
  @Override
  public Set<Integer> disturbed() {
    return all;
  }

  @Override
  public void inject() throws IOException, InterruptedException {
    proofs.add(Killing.of(cluster, Set.of(target)));
    awaitTakenOver();
    cluster.launch(target);
    cluster.node(target).awaitReady(TestCluster.READY_LIMIT);
    try (var _ = new SlowSyncs(cluster, Set.of(target), SYNC_DELAY_MILLIS)) {
      killInACopy();
    }
  }

  private void killInACopy() throws IOException, InterruptedException {
    Optional<Copy> copy = stopInACopy();
    if (copy.isEmpty()) {
      proofs.add(new Proof(false, "node " + target + " was not met while it copied"));
      return;
    }
    int victim = isSourceToDie ? copy.get().source() : target;
    proofs.add(Killing.of(cluster, Set.of(victim)));
    if (victim != target) {
      cluster.resume(target);
    }
    proofs.add(
        new Proof(
            true,
            "while segment "
                + copy.get().segment()
                + " was copied from node "
                + copy.get().source()
                + " to node "
                + target));
  }

  private void awaitTakenOver() throws InterruptedException {
    int other = cluster.ids().iterator().next();
    long end = System.nanoTime() + TAKEN_OVER_LIMIT.toNanos();
    while (System.nanoTime() < end) {
      try (NodeView view = new NodeView(cluster.endpoint(other), ASK)) {
        if (!view.writers().containsKey(target)) {
          return;
        }
      } catch (IOException notNow) {
        // It elects a leader, maybe.
      }
      Thread.sleep(100);
    }
  }

  /// Leaves the target stopped when it is in the middle of a copy.
  private Optional<Copy> stopInACopy() throws IOException, InterruptedException {
    long end = System.nanoTime() + COPY_LIMIT.toNanos();
    while (System.nanoTime() < end) {
      // The process is stopped first: only then is there time to see, and to act.
      if (!unfinished().isEmpty()) {
        cluster.pause(target);
        Optional<Copy> copy = awaitStopped() ? underWay() : Optional.empty();
        if (copy.isPresent()) {
          return copy;
        }
        cluster.resume(target);
      }
      Thread.sleep(1);
    }
    return Optional.empty();
  }

  /// A signal takes effect when each thread has noticed it.
  private boolean awaitStopped() throws IOException, InterruptedException {
    for (int i = 0; i < 100 && cluster.processState(target) != 'T'; i++) {
      Thread.sleep(5);
    }
    return cluster.processState(target) == 'T';
  }

  private Set<Long> unfinished() throws IOException {
    Set<Long> segments = new TreeSet<>();
    for (StoreLayout store : StoredSegments.stores(cluster, target)) {
      segments.addAll(unfinished(store.directory()));
    }
    return segments;
  }

  private Optional<Copy> underWay() throws IOException {
    Set<Long> unfinished = unfinished();
    return unfinished.isEmpty()
        ? Optional.empty()
        : lastBegun(Files.readString(cluster.log(target)), unfinished);
  }

  /// The copy that a node began last, of those that are not finished.
  static Optional<Copy> lastBegun(String log, Set<Long> unfinished) {
    Matcher matcher = BEGINS.matcher(log);
    Optional<Copy> last = Optional.empty();
    while (matcher.find()) {
      long segment = Long.parseLong(matcher.group(1));
      if (unfinished.contains(segment)) {
        last = Optional.of(new Copy(segment, Integer.parseInt(matcher.group(2))));
      }
    }
    return last;
  }

  /// Segments of which a store has a part of a copy and not the whole. The files are `ID.copy`, and
  /// `ID.copied` from when the copy counts.
  static Set<Long> unfinished(Path store) throws IOException {
    Set<Long> segments = new TreeSet<>();
    try (DirectoryStream<Path> directories = Files.newDirectoryStream(store.resolve("segments"))) {
      for (Path directory : directories) {
        try (DirectoryStream<Path> copies = Files.newDirectoryStream(directory, "*.copy")) {
          for (Path copy : copies) {
            String name = copy.getFileName().toString();
            String id = name.substring(0, name.length() - ".copy".length());
            if (!Files.exists(directory.resolve(id + ".copied"))) {
              segments.add(Long.parseLong(id));
            }
          }
        }
      }
    }
    return segments;
  }

  @Override
  public Proof end() throws IOException, InterruptedException {
    Set<Integer> dead = new TreeSet<>(all);
    dead.removeAll(cluster.ids());
    for (int one : dead) {
      cluster.launch(one);
    }
    for (int one : dead) {
      cluster.node(one).awaitReady(TestCluster.READY_LIMIT);
    }
    return Proof.all(proofs);
  }
}
