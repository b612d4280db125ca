package io.floe.actors.tiering;

import io.floe.consensus.tiering.PartitionLeaders;
import io.floe.consensus.tiering.PointWriter;
import io.floe.consensus.tiering.Sweep;
import io.floe.consensus.tiering.TieringException;
import io.floe.consensus.tiering.TieringRules;
import io.floe.model.NodeId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TieringState;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that writes restore points and starts sweeps while its node leads the metadata
/// quorum.
final class PointCoordinator implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(PointCoordinator.class);
  private static final long POLL_MILLIS = 250;
  private static final long RETRY_MILLIS = 10_000;

  private final NodeId self;
  private final RemoteTier tier;
  private final NodeHost host;
  private final TieringMonitor monitor;
  private final PointWriter writer;

  /// A sweep of a large store takes longer than the interval of the points.
  private final AtomicBoolean isSweeping = new AtomicBoolean();

  private long sweep;

  PointCoordinator(
      NodeId self,
      RemoteTier tier,
      NodeHost host,
      PartitionLeaders leaders,
      TieringMonitor monitor) {
    this.self = self;
    this.tier = tier;
    this.host = host;
    this.monitor = monitor;
    writer = new PointWriter(tier.bucket, host, leaders, tier.settings.points(), TieringRules.SAFE);
  }

  @Override
  public void run() {
    boolean isWorking = true;
    while (host.pause(
        isWorking
            ? POLL_MILLIS
            : Math.min(RETRY_MILLIS, tier.settings.points().intervalMillis()))) {
      isWorking = monitor.run(TieringMonitor.Activity.POINT, this::step);
    }
  }

  private void step() throws TieringException {
    MetadataState state = host.metadata();
    if (state.tiering().sweep() > sweep) {
      sweep = state.tiering().sweep();
      monitor.set(TieringMonitor.Activity.SWEEP, null); // Another node reports on the later one.
    }
    if (!state.featureLevel().isAtLeast(FeatureLevel.TIERING)
        || !writer.isDue()
        || !self.equals(host.metadataLeader())) {
      return;
    }
    if (writer.isSweepDue() && !isSweeping.get()) {
      Sweep begun = Sweep.begin(tier.bucket, host, writer, TieringRules.SAFE);
      sweep = host.metadata().tiering().sweep();
      isSweeping.set(true);
      Thread.ofPlatform().daemon().name("floe-tiering-sweep").start(() -> finish(begun));
    } else {
      var _ = writer.write();
    }
    TieringState.Point point = Objects.requireNonNull(host.metadata().tiering().newest());
    LOG.atInfo()
        .addKeyValue("point", point.number())
        .addKeyValue("behind", point.behind())
        .log("wrote a restore point");
  }

  private void finish(Sweep begun) {
    var _ =
        monitor.run(
            TieringMonitor.Activity.SWEEP,
            () -> {
              Sweep.Result result = begun.delete();
              monitor.sweptObjects.add(result.objects());
              LOG.atInfo()
                  .addKeyValue("objects", result.objects())
                  .addKeyValue("bytes", result.bytes())
                  .log("swept the object store");
            });
    isSweeping.set(false);
  }
}
