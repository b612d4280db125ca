package io.floe.mirror.core;

import io.floe.api.admin.PartitionName;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// One attempt at a planned promotion, which loses nothing that the source committed before its
/// last check (M5). The source cannot be fenced, so the attempt proves that nothing uses it.
public final class Promotion {
  private Promotion() {}

  /// The ends of a partition on both sides.
  ///
  /// @param stableEnd the source's last stable offset
  /// @param localEnd -1 if the local leader did not answer
  /// @param checkedEpoch the source epoch against which that leader has checked the copy
  public record Partition(
      PartitionName name,
      long sourceEnd,
      long stableEnd,
      int sourceEpoch,
      long localEnd,
      int checkedEpoch) {}

  /// The topics to promote, on both sides.
  ///
  /// @param obstacles found while looking, such as a group that still has members
  /// @param offsets of the source's groups in these topics
  public record Observation(
      List<Partition> partitions,
      List<String> obstacles,
      Map<String, Map<GroupPartition, CommittedOffset>> offsets) {}

  /// The steps of an attempt. Each may block, and may throw to end it.
  public interface Host {
    Observation observe();

    /// Waits long enough for a running producer to show.
    void awaitQuiet();

    /// Ends the periodic copies in flight, by giving the mirror a new version.
    void fence();

    long mirrorVersion();

    /// Copies settings, ACLs and the observed offsets, and returns what it could not do.
    List<String> copy(long version, Observation seen);

    /// Returns why the promotion was refused, if it was.
    List<String> commit(long version, Observation seen);
  }

  /// Returns the obstacles, or nothing if the topics were promoted.
  public static List<String> attempt(Host host, MirrorRules rules) {
    Observation first = host.observe();
    List<String> obstacles = inUse(first);
    if (!obstacles.isEmpty()) {
      return obstacles;
    }
    host.awaitQuiet();
    Observation quiet = host.observe();
    obstacles = since(first, quiet);
    if (!obstacles.isEmpty()) {
      return obstacles;
    }
    if (rules.fencesBeforePromotion()) {
      host.fence();
    }
    long version = host.mirrorVersion();
    obstacles = host.copy(version, quiet);
    if (obstacles.isEmpty() && rules.rechecksBeforePromotion()) {
      obstacles = since(quiet, host.observe());
    }
    return obstacles.isEmpty() ? host.commit(version, quiet) : obstacles;
  }

  /// The obstacles that one observation shows.
  public static List<String> preview(Host host) {
    Observation seen = host.observe();
    return since(seen, seen);
  }

  private static List<String> inUse(Observation seen) {
    List<String> obstacles = new ArrayList<>(seen.obstacles());
    for (Partition each : seen.partitions()) {
      if (each.stableEnd() < each.sourceEnd()) {
        obstacles.add(
            "%s has an open transaction at the source, from offset %s"
                .formatted(each.name(), each.stableEnd()));
      }
    }
    return obstacles;
  }

  private static List<String> since(Observation before, Observation now) {
    List<String> obstacles = inUse(now);
    Map<PartitionName, Long> ends = new HashMap<>();
    before.partitions().forEach(each -> ends.put(each.name(), each.sourceEnd()));
    for (Partition each : now.partitions()) {
      if (ends.getOrDefault(each.name(), -1L) != each.sourceEnd()) {
        obstacles.add(each.name() + " is still written at the source");
      } else if (each.localEnd() < 0) {
        obstacles.add(each.name() + " has no leader here that answers");
      } else if (each.localEnd() != each.stableEnd()) {
        obstacles.add(
            "%s ends at %s here, and at %s at the source"
                .formatted(each.name(), each.localEnd(), each.stableEnd()));
      } else if (each.checkedEpoch() < each.sourceEpoch()) {
        obstacles.add(each.name() + " is not yet checked against the source's present leader");
      }
    }
    now.offsets()
        .forEach(
            (group, offsets) -> {
              if (!offsets.equals(before.offsets().get(group))) {
                obstacles.add("group " + group + " still commits offsets at the source");
              }
            });
    return obstacles;
  }
}
