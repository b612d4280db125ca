package io.floe.simulation;

import io.floe.consensus.metadata.quorum.ClusterIdentity;
import org.jspecify.annotations.Nullable;

/// The identity file of a simulated data directory.
public final class MemoryIdentity implements ClusterIdentity {
  private @Nullable String clusterId;
  private boolean isJoined;
  private long memberAt;

  @Override
  public @Nullable String clusterId() {
    return clusterId;
  }

  @Override
  public boolean isJoined() {
    return isJoined;
  }

  @Override
  public void joining(String id) {
    clusterId = id;
  }

  @Override
  public void joined() {
    isJoined = true;
  }

  @Override
  public long memberAt() {
    return memberAt;
  }

  @Override
  public void memberAt(long commitIndex) {
    memberAt = commitIndex;
  }
}
