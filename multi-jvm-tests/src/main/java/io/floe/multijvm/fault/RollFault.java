package io.floe.multijvm.fault;

import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.NodeView.Segment;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A writer dies that has proposed the roll of a segment and not heard what came of it. Proof:
/// while the writer was stopped in its tracks the metadata got the next segment, with this writer
/// and its epoch, and then it was killed.
final class RollFault implements Fault {
  private static final Duration ASK = Duration.ofSeconds(2);
  private static final Duration ROLL_LIMIT = Duration.ofSeconds(90);

  /// The commit of a roll waits for syncs of the metadata's log.
  private static final int SYNC_DELAY_MILLIS = 300;

  /// Longer than a commit, shorter than the silence after which a node counts as down.
  private static final long STOPPED_MILLIS = 1_000;

  private final TestCluster cluster;
  private final Faults faults;
  private final Set<Integer> all;
  private int victim;
  private Proof proof = new Proof(false, "no writer was met in a roll");

  RollFault(TestCluster cluster, Faults faults) {
    this.cluster = cluster;
    this.faults = faults;
    all = new TreeSet<>(cluster.ids());
  }

  @Override
  public String describe() {
    return "kill a writer that rolls";
  }

  /// Which one it will be is not known before, and each may be stopped for a moment.
  @Override
  public Set<Integer> disturbed() {
    return all;
  }

  @Override
  public void inject() throws IOException, InterruptedException {
    long end = System.nanoTime() + ROLL_LIMIT.toNanos();
    try (var _ = new SlowSyncs(cluster, all, SYNC_DELAY_MILLIS)) {
      while (System.nanoTime() < end) {
        // Whoever leads the metadata is the first to know of a commit, and goes on without the
        // writer.
        int leader = faults.leader();
        for (int writer : all) {
          if (writer != leader && isMet(writer, leader)) {
            return;
          }
        }
        // Perhaps the leader writes what is rolled.
        transferLeadership(leader);
      }
    }
  }

  private boolean isMet(int writer, int leader) throws IOException, InterruptedException {
    Optional<Segment> opened = openedWhileStopped(writer, leader);
    if (opened.isEmpty()) {
      if (cluster.isPaused(writer)) {
        cluster.resume(writer);
      }
      return false;
    }
    victim = writer;
    proof =
        Proof.all(
            List.of(
                Killing.of(cluster, Set.of(writer)),
                new Proof(
                    true,
                    "segment "
                        + opened.get().id()
                        + " of "
                        + opened.get().partition()
                        + " was opened for it while it was stopped")));
    return true;
  }

  /// Leaves the writer stopped, unless the leader does not answer before.
  private Optional<Segment> openedWhileStopped(int writer, int leader)
      throws IOException, InterruptedException {
    try (NodeView view = new NodeView(cluster.endpoint(leader), ASK)) {
      List<String> topics = view.topicNames();
      cluster.pause(writer);
      // At once: what was proposed before the pause is not committed yet.
      Map<String, Segment> before = new HashMap<>();
      view.newestSegments(topics).forEach(segment -> before.put(segment.partition(), segment));
      Thread.sleep(STOPPED_MILLIS);
      return view.newestSegments(topics).stream()
          .filter(after -> isRolled(before.get(after.partition()), after, writer))
          .findFirst();
    } catch (IOException notNow) {
      // The metadata group looks for a leader, maybe.
      return Optional.empty();
    }
  }

  /// Whether the writer's own roll was committed. A seal after a failure gives a new epoch.
  static boolean isRolled(@Nullable Segment before, Segment after, int writer) {
    return before != null
        && before.writer() == writer
        && after.writer() == writer
        && after.id() != before.id()
        && after.epoch() == before.epoch();
  }

  private void transferLeadership(int leader) throws InterruptedException {
    int next = all.stream().filter(id -> id > leader).findFirst().orElse(all.iterator().next());
    try {
      Tool.retry(
          cluster,
          leader,
          ASK,
          log -> {
            log.cluster().transferLeadership(next);
            return true;
          });
    } catch (IOException notNow) {
      // The next round asks again who leads.
    }
  }

  @Override
  public Proof end() throws IOException, InterruptedException {
    if (victim != 0) {
      cluster.launch(victim);
      cluster.node(victim).awaitReady(TestCluster.READY_LIMIT);
    }
    return proof;
  }
}
