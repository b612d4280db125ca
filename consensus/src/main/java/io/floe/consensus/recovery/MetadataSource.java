package io.floe.consensus.recovery;

import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataLimits;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The copy of the metadata that a recovery starts from.
///
/// @param name for the report
/// @param voter the survivor that becomes the first voter
record MetadataSource(MetadataCopy copy, String name, Inventory voter) {
  /// Chooses the newest copy, after checking that the input describes one cluster that needs a
  /// recovery.
  static MetadataSource choose(RecoveryInput input) throws RecoveryRefused {
    checkReason(input.reason());
    checkDistinct(input.survivors());
    checkOneCluster(input);
    MetadataSource newest = null;
    for (Inventory survivor : input.survivors()) {
      MetadataCopy log = survivor.log();
      if (log != null && (newest == null || isNewer(log, newest.copy))) {
        newest = new MetadataSource(log, "the metadata log of node " + survivor.node(), survivor);
      }
    }
    MetadataCopy backup = input.backup();
    if (backup != null && (newest == null || isNewer(backup, newest.copy))) {
      // The survivors lack a committed entry, so they are no majority whatever their logs say.
      return new MetadataSource(
          backup, "the backup", newest == null ? input.survivors().getFirst() : newest.voter);
    }
    if (newest == null) {
      throw new RecoveryRefused(
          "no surviving directory has any metadata: add another survivor, or a backup with --backup");
    }
    checkMajorityIsLost(input.survivors());
    return newest;
  }

  private static boolean isNewer(MetadataCopy copy, MetadataCopy other) {
    return MetadataCopy.OLDEST_FIRST.compare(copy, other) > 0;
  }

  private static void checkReason(String reason) throws RecoveryRefused {
    if (reason.isBlank() || reason.length() > MetadataLimits.REASON_LENGTH_MAX) {
      throw new RecoveryRefused(
          "the reason has %s characters, but needs 1 to %s that are not all blank"
              .formatted(reason.length(), MetadataLimits.REASON_LENGTH_MAX));
    }
  }

  private static void checkDistinct(List<Inventory> survivors) throws RecoveryRefused {
    if (survivors.isEmpty()) {
      throw new RecoveryRefused("a recovery needs at least one data directory");
    }
    Set<NodeId> nodes = new TreeSet<>();
    for (Inventory survivor : survivors) {
      if (!nodes.add(survivor.node())) {
        throw new RecoveryRefused(
            "node " + survivor.node() + " is named twice: give one directory or inventory of it");
      }
    }
  }

  private static void checkOneCluster(RecoveryInput input) throws RecoveryRefused {
    Map<String, String> owners = new TreeMap<>();
    for (Inventory survivor : input.survivors()) {
      if (survivor.clusterId() != null) {
        owners.putIfAbsent(survivor.clusterId(), "node " + survivor.node());
      }
      if (survivor.log() != null) {
        owners.putIfAbsent(
            survivor.log().state().clusterId(), "the metadata log of node " + survivor.node());
      }
    }
    if (input.backup() != null) {
      owners.putIfAbsent(input.backup().state().clusterId(), "the backup");
    }
    if (owners.size() > 1) {
      throw new RecoveryRefused(
          owners.entrySet().stream()
              .map(owner -> owner.getValue() + " belongs to cluster " + owner.getKey())
              .collect(
                  Collectors.joining(", but ", "", ": leave out what is foreign or outdated")));
    }
  }

  private static void checkMajorityIsLost(List<Inventory> survivors) throws RecoveryRefused {
    List<Inventory> startable =
        survivors.stream()
            .filter(each -> each.log() != null && !each.log().membership().equals(Membership.NONE))
            .toList();
    Membership membership =
        startable.stream()
            .map(each -> Objects.requireNonNull(each.log()))
            .max(MetadataCopy.OLDEST_FIRST)
            .map(MetadataCopy::membership)
            .orElse(Membership.NONE);
    List<NodeId> voters =
        startable.stream()
            .filter(each -> membership.isVoter(each.member()))
            .map(Inventory::node)
            .toList();
    if (voters.size() >= membership.quorum()) {
      throw new RecoveryRefused(
          ("nodes %s are a majority of the voters %s, so the cluster needs no recovery: start them,"
                  + " then start each lost node with an empty data directory")
              .formatted(voters, membership.voters().stream().map(MemberId::node).toList()));
    }
  }
}
