package io.floe.actors.tiering;

import io.floe.actors.transit.Transit;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.admin.ObjectVerification;
import io.floe.api.admin.TieringAdmin;
import io.floe.api.admin.TieringStatus;
import io.floe.consensus.metadata.core.ClusterId;
import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.consensus.tiering.Catalog;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TieringState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The implementation of [TieringAdmin]. Each operation blocks a virtual thread of its own.
final class NodeTieringAdmin implements TieringAdmin {
  private static final int BEHIND_LISTED_MAX = 100;

  private final RemoteTier tier;
  private final NodeHost host;
  private final TieringMonitor monitor;
  private final TieringHealth health;
  private final Transit transit;
  private final Executor verifications;
  private @Nullable ObjectVerifier verifier;

  private interface Change {
    void run() throws TieringException;
  }

  NodeTieringAdmin(
      RemoteTier tier,
      NodeHost host,
      TieringMonitor monitor,
      TieringHealth health,
      Transit transit) {
    this.transit = transit;
    this.tier = tier;
    this.host = host;
    this.monitor = monitor;
    this.health = health;
    verifications = tier.jobs.pool("tiering-verify", 1, 1);
  }

  @Override
  public boolean isConfigured() {
    return true;
  }

  @Override
  public CompletionStage<TieringStatus> status(Caller caller) {
    return tier.jobs.run("tiering-admin", this::describe);
  }

  private TieringStatus describe() {
    MetadataState state = host.metadata();
    SortedSet<String> pins = new TreeSet<>();
    List<String> behind = List.of();
    String problem = monitor.problem(TieringMonitor.Activity.STORE);
    boolean isStoreUnread = true;
    try {
      // A store that is known to be down would keep the caller waiting.
      if (problem == null) {
        if (state.tiering().begunPoint() > 0) {
          tier.catalog.requireMarker(state.clusterId());
        }
        pins(state).forEach(pin -> pins.add(pin.holder()));
        TieringState.Point newest = state.tiering().newest();
        if (newest != null && Catalog.lacks(tier.catalog.points(state.clusterId()), newest)) {
          problem = "the store lacks the newest restore point, " + newest.number();
        } else if (newest != null && newest.behind() > 0) {
          behind =
              tier.catalog.read(state.clusterId(), newest).behind().stream()
                  .limit(BEHIND_LISTED_MAX)
                  .toList();
        }
        isStoreUnread = false;
      }
    } catch (TieringException e) {
      problem = e.getMessage();
    }
    if (problem == null) {
      problem = state.featureLevel().problem(FeatureLevel.TIERING, "tiered storage");
    }
    if (problem == null) {
      problem =
          Stream.concat(health.findings().stream(), transit.findings().stream())
              .filter(finding -> finding.severity() != Severity.INFO)
              .min(Comparator.comparing(Finding::severity))
              .map(Finding::what)
              .orElse(null);
    }
    return new TieringStatus(
        tier.settings.url(),
        problem,
        List.copyOf(pins),
        behind,
        isStoreUnread,
        transit.recentBytes());
  }

  /// The pins of other clusters on the objects that this one sweeps.
  private List<Catalog.Pin> pins(MetadataState state) throws TieringException {
    List<Catalog.Pin> pins = new ArrayList<>();
    for (String owner : state.tiering().retired().plus(state.clusterId())) {
      pins.addAll(tier.catalog.pins(owner));
    }
    pins.removeIf(pin -> pin.holder().equals(state.clusterId()));
    return pins;
  }

  @Override
  public synchronized CompletionStage<AdminResult> startVerification(
      Caller caller, boolean isDeep, boolean validateOnly) {
    ObjectVerification last = verifier == null ? null : verifier.report();
    if (last != null && last.running()) {
      return CompletableFuture.completedStage(
          last.deep() == isDeep
              ? AdminResult.DONE
              : new AdminResult.Refused(
                  AdminResult.Reason.CONFLICT,
                  "another kind of verification is running on this node"));
    }
    if (!validateOnly) {
      ObjectVerifier next = new ObjectVerifier(tier, host, monitor, isDeep);
      try {
        verifications.execute(next);
      } catch (RejectedExecutionException e) {
        return CompletableFuture.failedStage(e);
      }
      verifier = next;
    }
    return CompletableFuture.completedStage(AdminResult.DONE);
  }

  @Override
  public synchronized CompletionStage<Optional<ObjectVerification>> verification(Caller caller) {
    return CompletableFuture.completedStage(
        Optional.ofNullable(verifier).map(ObjectVerifier::report));
  }

  @Override
  public CompletionStage<AdminResult> unpin(Caller caller, String clusterId, boolean validateOnly) {
    return change(
        clusterId,
        () -> {
          List<Catalog.Pin> pins =
              pins(host.metadata()).stream().filter(pin -> pin.holder().equals(clusterId)).toList();
          if (pins.isEmpty()) {
            throw new TieringException(
                "cluster " + clusterId + " has no pin on this cluster's objects");
          }
          for (Catalog.Pin pin : validateOnly ? List.<Catalog.Pin>of() : pins) {
            tier.bucket.delete(pin.key());
          }
        });
  }

  @Override
  public CompletionStage<AdminResult> retire(
      Caller caller, String clusterId, boolean validateOnly) {
    return change(
        clusterId,
        () -> {
          boolean hasPin =
              pins(host.metadata()).stream().anyMatch(pin -> pin.holder().equals(clusterId));
          if (!hasPin
              && !tier.catalog.hasMarker(clusterId)
              && tier.catalog.points(clusterId).isEmpty()) {
            throw new TieringException("the store has nothing of cluster " + clusterId);
          }
          if (!validateOnly) {
            host.commit(new TieringCommand.Retire(clusterId));
          }
        });
  }

  /// Runs a step that takes objects from another cluster, which must be related and dead.
  private CompletionStage<AdminResult> change(String clusterId, Change step) {
    if (!ClusterId.isRelative(host.metadata().clusterId(), clusterId)) {
      return CompletableFuture.completedStage(
          new AdminResult.Refused(
              AdminResult.Reason.INVALID_REQUEST,
              "that is not the id of another cluster that was restored from this one, or from which this one descends"));
    }
    return tier.jobs.run(
        "tiering-admin",
        () -> {
          try {
            tier.catalog.requireDead(clusterId, host.clock.now().earliestMillis());
            step.run();
            return AdminResult.DONE;
          } catch (TieringException e) {
            return new AdminResult.Refused(
                AdminResult.Reason.CONFLICT, String.valueOf(e.getMessage()));
          }
        });
  }
}
