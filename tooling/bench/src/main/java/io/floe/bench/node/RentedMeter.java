package io.floe.bench.node;

import io.floe.bench.OtherLoad;
import io.floe.multijvm.net.CappedLinks;
import io.floe.multijvm.net.LoopVolume;
import io.floe.multijvm.net.RoundTrips;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads the kernel's counters of a system's volumes and links, and of the cores, around a step.
final class RentedMeter {
  /// What a step used.
  ///
  /// @param volumes of each volume, with the final sync
  /// @param links empty for one node
  record Usage(
      LoadedTarget.Step step,
      double idlePercent,
      List<LoopVolume.Counters> volumes,
      Optional<Links> links) {}

  /// @param counters the sums for all `nodes`
  /// @param roundTrip the median under the step's load
  /// @param window the time between the two readings, which is longer than the load
  record Links(int nodes, CappedLinks.Counters counters, Duration roundTrip, Duration window) {}

  /// The measured part of a step.
  @FunctionalInterface
  interface Load {
    LoadedTarget.Step run() throws IOException, InterruptedException;
  }

  private RentedMeter() {}

  static Usage measure(RentedHardware hardware, RentedCluster cluster, Load load)
      throws IOException, InterruptedException {
    List<Integer> nodes = cluster.nodes();
    if (nodes.size() == 1) {
      return measureVolumes(cluster, load);
    }
    CappedLinks links = hardware.links();
    try (RoundTrips trips = links.roundTrips(nodes.get(0), nodes.get(1))) {
      CappedLinks.Counters before = links.counters(nodes);
      long beganNanos = System.nanoTime();
      Usage usage = measureVolumes(cluster, load);
      CappedLinks.Counters carried = links.counters(nodes).since(before);
      Duration window = Duration.ofNanos(System.nanoTime() - beganNanos);
      Links used = new Links(nodes.size(), carried, trips.median(), window);
      return new Usage(usage.step(), usage.idlePercent(), usage.volumes(), Optional.of(used));
    }
  }

  private static Usage measureVolumes(RentedCluster cluster, Load load)
      throws IOException, InterruptedException {
    OtherLoad cores = OtherLoad.begin();
    List<LoopVolume.Counters> before = cluster.counters();
    LoadedTarget.Step step = load.run();
    List<LoopVolume.Counters> used = new ArrayList<>(cluster.counters());
    for (int i = 0; i < used.size(); i++) {
      used.set(i, used.get(i).since(before.get(i)));
    }
    return new Usage(step, cores.idlePercentSinceBegin(), used, Optional.empty());
  }
}
