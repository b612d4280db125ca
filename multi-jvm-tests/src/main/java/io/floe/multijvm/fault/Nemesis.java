package io.floe.multijvm.fault;

import io.floe.multijvm.check.Freshness;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Carries a schedule out against a cluster, and records in the history what it did, to whom, and
/// the proof that it bit.
public final class Nemesis {
  /// Function of the event with a fault's proof in the history.
  public static final String PROOF = "proof";

  /// Function of the event with the proof that two faults were active together.
  public static final String OVERLAP = "overlap";

  /// Function of the event with what the doctor said about a fault.
  public static final String DIAGNOSIS = "diagnosis";

  /// A background fault is alone for so long, until the nodes have reacted to it.
  private static final Duration LEAD = Duration.ofSeconds(3);

  /// A node checks an idle object store every 30 s.
  private static final Duration EFFECT_LIMIT = Duration.ofSeconds(45);

  private final TestCluster cluster;
  private final Faults faults;
  private final History history;
  private final Consumer<String> progress;
  private final List<String> withoutBite = new ArrayList<>();
  private final List<String> misdiagnosed = new ArrayList<>();
  private final Map<FaultKind, Integer> counts = new EnumMap<>(FaultKind.class);
  private final List<String> overlaps = new ArrayList<>();

  /// @param progress hears a line for each thing done
  public Nemesis(TestCluster cluster, Faults faults, History history, Consumer<String> progress) {
    this.cluster = cluster;
    this.faults = faults;
    this.history = history;
    this.progress = progress;
  }

  /// Carries out all steps. All nodes run before, and again afterwards.
  ///
  /// @throws IOException when a node does not come back, or ended by itself
  public void run(Schedule schedule) throws IOException, InterruptedException {
    for (Schedule.Step step : schedule.steps()) {
      Thread.sleep(step.quiet());
      requireAlive();
      Fault fault = faults.of(step);
      Schedule.Background background = step.background();
      if (background == null) {
        alone(step, fault);
      } else {
        overlap(step, fault, background.kind(), faults.behind(fault, background));
      }
      requireAlive();
    }
  }

  private void alone(Schedule.Step step, Fault fault) throws IOException, InterruptedException {
    awaitRecoveryIfVictimsAreAsked(step, fault);
    progress.accept(
        step.number() + " " + fault.describe() + " for " + step.hold().toMillis() + " ms");
    fault.disturbed().forEach(node -> history.nemesis(Freshness.DISTURBED, node, ""));
    inject(step, fault);
    long endNanos = System.nanoTime() + step.hold().toNanos();
    diagnose(step, fault);
    Thread.sleep(Duration.ofNanos(Math.max(0, endNanos - System.nanoTime())));
    end(step, step.kind(), fault);
    fault.disturbed().forEach(node -> history.nemesis(Freshness.LEFT_ALONE, node, ""));
  }

  /// A node that the previous fault removed from the Pekko cluster restarts itself. If this fault
  /// cut it off from the metadata leader meanwhile, it could not finish and give a diagnosis.
  private void awaitRecoveryIfVictimsAreAsked(Schedule.Step step, Fault fault)
      throws InterruptedException {
    Symptom symptom = fault.symptom();
    if (symptom != null && symptom.isVictimAsked()) {
      Proof proof = Symptom.NO_NODE_DOWN.await(cluster);
      if (!proof.isBitten()) {
        misdiagnosed.add(step + ": before " + fault.describe() + ": " + proof.evidence());
      }
    }
  }

  /// The fault lasts until the doctor names it.
  private void diagnose(Schedule.Step step, Fault fault) throws InterruptedException {
    Symptom symptom = fault.symptom();
    if (symptom != null) {
      Proof proof = symptom.await(cluster);
      history.nemesis(DIAGNOSIS, 0, proof.evidence());
      progress.accept(DIAGNOSIS + ", " + proof.evidence());
      if (!proof.isBitten()) {
        misdiagnosed.add(step + ": " + fault.describe() + ": " + proof.evidence());
      }
    }
  }

  /// The background fault must have an effect between the beginning and the end of the other one.
  void overlap(
      Schedule.Step step, Fault fault, FaultKind backgroundKind, BackgroundFault background)
      throws IOException, InterruptedException {
    String both = fault.describe() + " during " + background.describe();
    progress.accept(step.number() + " " + both + " for " + step.hold().toMillis() + " ms");
    // Faults of two nodes leave the third without a quorum.
    Set<Integer> disturbed = background.disturbed().isEmpty() ? fault.disturbed() : cluster.ids();
    disturbed.forEach(node -> history.nemesis(Freshness.DISTURBED, node, ""));
    inject(step, background);
    try {
      Thread.sleep(LEAD);
      BackgroundFault.Witness witness = background.watch();
      inject(step, fault);
      Thread.sleep(step.hold());
      // Killed nodes send nothing, so the effect may come only when they start again.
      if (step.kind().group() != FaultKind.Group.KILL) {
        var _ = witness.await(EFFECT_LIMIT);
      }
      end(step, step.kind(), fault);
      Proof proof = witness.proof();
      judge(OVERLAP, step, both, proof);
      if (proof.isBitten()) {
        overlaps.add((step.kind() + " during " + backgroundKind).toLowerCase(Locale.ROOT));
      }
    } finally {
      end(step, backgroundKind, background);
    }
    disturbed.forEach(node -> history.nemesis(Freshness.LEFT_ALONE, node, ""));
  }

  private void inject(Schedule.Step step, Fault fault) throws IOException, InterruptedException {
    history.nemesis("inject", 0, step.number() + " " + fault.describe());
    fault.inject();
  }

  private void end(Schedule.Step step, FaultKind kind, Fault fault)
      throws IOException, InterruptedException {
    history.nemesis("end", 0, step.number() + " " + fault.describe());
    judge(PROOF, step, fault.describe(), fault.end());
    counts.merge(kind, 1, Integer::sum);
  }

  private void judge(String function, Schedule.Step step, String what, Proof proof) {
    String verdict = (proof.isBitten() ? "bit: " : "DID NOT BITE: ") + proof.evidence();
    history.nemesis(function, 0, verdict);
    progress.accept(function + ", " + verdict);
    if (!proof.isBitten()) {
      withoutBite.add(step + ": " + what + ": " + proof.evidence());
    }
  }

  private void requireAlive() throws IOException {
    String deaths = cluster.deaths();
    if (deaths != null) {
      throw new IOException(deaths);
    }
  }

  /// Faults that did nothing: a test that had one proves nothing.
  public List<String> withoutBite() {
    return List.copyOf(withoutBite);
  }

  /// Faults for which the doctor did not name the right nodes and cause.
  public List<String> misdiagnosed() {
    return List.copyOf(misdiagnosed);
  }

  /// The pairs that were proved to be active together, as `foreground during background`.
  public List<String> overlaps() {
    return List.copyOf(overlaps);
  }

  /// How many of each kind there were.
  public Map<FaultKind, Integer> counts() {
    return Map.copyOf(counts);
  }
}
