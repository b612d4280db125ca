package io.floe.multijvm.fault;

import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.NodeView.Segment;
import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A writer dies, another node seals its segments and dies while it does. Proof: the sealer was
/// named by the metadata, and after its death a node that is left knows the segment as not sealed.
/// In the end the writer's node comes back first: the others must finish the seal without the one
/// that began it.
final class SealFault implements Fault {
  private static final Duration ASK = Duration.ofSeconds(2);
  private static final Duration SEAL_LIMIT = Duration.ofSeconds(30);

  /// Syncs that a seal cannot do without, the fence among them, end so much later.
  private static final int SYNC_DELAY_MILLIS = 300;

  /// The sealer may be done before the signal reaches it.
  private static final int ATTEMPTS = 4;

  private final TestCluster cluster;
  private final Faults faults;
  private final Set<Integer> all;
  private final List<Proof> proofs = new ArrayList<>();
  private @Nullable HalfSealed halfSealed;

  /// What is left when the sealer has died.
  ///
  /// @param witness a node that lives
  private record HalfSealed(int writer, int witness, List<String> topics, long segment) {}

  SealFault(TestCluster cluster, Faults faults) {
    this.cluster = cluster;
    this.faults = faults;
    all = new TreeSet<>(cluster.ids());
  }

  @Override
  public String describe() {
    return "kill a writer, then whoever seals its segments";
  }

  @Override
  public Set<Integer> disturbed() {
    return all;
  }

  @Override
  public void inject() throws IOException, InterruptedException {
    for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
      proofs.clear();
      startTheDead();
      if (isMet()) {
        return;
      }
    }
    proofs.add(new Proof(false, "no seal was met in " + ATTEMPTS + " attempts"));
  }

  private boolean isMet() throws IOException, InterruptedException {
    int writer = faults.busiestWriter();
    Set<Integer> others = new TreeSet<>(all);
    others.remove(writer);
    try (var _ = new SlowSyncs(cluster, others, SYNC_DELAY_MILLIS)) {
      List<String> topics = topicsOf(writer, others.iterator().next());
      proofs.add(Killing.of(cluster, Set.of(writer)));
      Optional<Segment> met = awaitSealing(others, topics);
      if (met.isEmpty()) {
        return false;
      }
      int sealer = met.get().sealer();
      proofs.add(Killing.of(cluster, Set.of(sealer)));
      others.remove(sealer);
      int witness = others.iterator().next();
      halfSealed = new HalfSealed(writer, witness, topics, met.get().id());
      String after = stateAt(witness, topics, met.get().id());
      proofs.add(
          new Proof(
              true, "segment " + met.get().id() + " was " + met.get().state() + ", then " + after));
      return !after.startsWith("sealed");
    }
  }

  /// Topics of which the writer has partitions, a few of them: they are asked for all the time.
  private List<String> topicsOf(int writer, int other) throws IOException {
    try (NodeView view = new NodeView(cluster.endpoint(other), ASK)) {
      return view.newestSegments(view.topicNames()).stream()
          .filter(segment -> segment.writer() == writer)
          .map(segment -> segment.partition().substring(0, segment.partition().lastIndexOf('-')))
          .distinct()
          .limit(3)
          .toList();
    }
  }

  private Optional<Segment> awaitSealing(Set<Integer> others, List<String> topics)
      throws InterruptedException {
    long end = System.nanoTime() + SEAL_LIMIT.toNanos();
    while (System.nanoTime() < end) {
      for (int other : others) {
        try (NodeView view = new NodeView(cluster.endpoint(other), ASK)) {
          Optional<Segment> sealing =
              view.newestSegments(topics).stream()
                  .filter(segment -> others.contains(segment.sealer()))
                  .findFirst();
          if (sealing.isPresent()) {
            return sealing;
          }
        } catch (IOException notNow) {
          // The other one may answer.
        }
      }
      Thread.sleep(5);
    }
    return Optional.empty();
  }

  /// What a node that is left knows of a segment. When a newer one has followed it is sealed.
  private String stateAt(int node, List<String> topics, long id) throws IOException {
    try (NodeView view = new NodeView(cluster.endpoint(node), ASK)) {
      return view.newestSegments(topics).stream()
          .filter(segment -> segment.id() == id)
          .map(Segment::state)
          .findFirst()
          .orElse("sealed and followed by another one");
    }
  }

  private Proof awaitTakeOver(HalfSealed left) throws IOException, InterruptedException {
    cluster.launch(left.writer());
    cluster.node(left.writer()).awaitReady(TestCluster.READY_LIMIT);
    long began = System.nanoTime();
    String state = "";
    while (System.nanoTime() - began < SEAL_LIMIT.toNanos()) {
      try {
        state = stateAt(left.witness(), left.topics(), left.segment());
        if (state.startsWith("sealed")) {
          long millis = (System.nanoTime() - began) / 1_000_000;
          return new Proof(true, "sealed without its sealer " + millis + " ms later");
        }
      } catch (IOException notNow) {
        // It may elect a leader just now.
      }
      Thread.sleep(50);
    }
    return new Proof(false, "nobody took the seal over: " + state);
  }

  private void startTheDead() throws IOException, InterruptedException {
    Set<Integer> dead = new TreeSet<>(all);
    dead.removeAll(cluster.ids());
    for (int one : dead) {
      cluster.launch(one);
    }
    for (int one : dead) {
      cluster.node(one).awaitReady(TestCluster.READY_LIMIT);
    }
  }

  @Override
  public Proof end() throws IOException, InterruptedException {
    HalfSealed left = halfSealed;
    if (left != null && !cluster.ids().contains(left.writer())) {
      proofs.add(awaitTakeOver(left));
    }
    startTheDead();
    return Proof.all(proofs);
  }
}
