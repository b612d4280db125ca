package io.floe.actors.metadata;

import com.typesafe.config.Config;
import io.floe.consensus.metadata.quorum.Bootstrap;
import io.floe.consensus.metadata.quorum.LevelRange;
import io.floe.consensus.metadata.quorum.QuorumSettings;
import io.floe.consensus.metadata.replica.ReplicatedMetadata;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.RaftSettings;
import io.floe.model.metadata.FeatureLevel;
import java.time.Duration;
import java.util.List;

/// The settings of the Raft actor.
///
/// @param self the node and the incarnation of its store
/// @param address the `host:port` at which other nodes reach this one
/// @param dataHost where the data planes of other nodes reach it
/// @param seeds where a node that knows nobody looks; empty: this node is a cluster of one
/// @param mayFoundAlone found a cluster without having reached every seed
/// @param votersMax voters of a new cluster; later nodes only observe
/// @param foundingLevel the highest feature level at which this node founds a cluster
/// @param tick of the Raft core
/// @param snapshotEntries entries between two snapshots
/// @param replaceWipedAfter how long the previous store of a node must be silent before the node
///   takes its place with an empty one; zero: an operator has to remove it
public record MetadataSettings(
    MemberId self,
    String address,
    String dataHost,
    List<String> seeds,
    boolean mayFoundAlone,
    int votersMax,
    FeatureLevel foundingLevel,
    Duration tick,
    int snapshotEntries,
    Duration replaceWipedAfter,
    RaftSettings raft) {
  public MetadataSettings {
    seeds = List.copyOf(seeds);
    if (votersMax < 1 || snapshotEntries < 1) {
      throw new IllegalArgumentException(
          votersMax + " voters, " + snapshotEntries + " entries between snapshots");
    }
  }

  /// Reads the founding level from the section `floe.metadata`.
  ///
  /// Errors: `IllegalArgumentException`.
  public static FeatureLevel foundingLevel(Config metadata) {
    String value = metadata.getString("initial-feature-level");
    for (FeatureLevel level : FeatureLevel.values()) {
      if (value.equals(Integer.toString(level.number()))) {
        return level;
      }
    }
    if (value.equals("highest")) {
      return FeatureLevel.HIGHEST;
    }
    throw new IllegalArgumentException(
        "floe.metadata.initial-feature-level is "
            + value
            + ", must be 1 to "
            + FeatureLevel.HIGHEST.number()
            + " or highest");
  }

  QuorumSettings quorum() {
    return new QuorumSettings(
        new Bootstrap.Setup(
            self, address, seeds, mayFoundAlone, votersMax, LevelRange.THIS_RELEASE, foundingLevel),
        dataHost,
        raft,
        ReplicatedMetadata.ANSWERS_MAX,
        replaceWipedAfter.toNanos());
  }
}
