package io.floe.simulation.mirror;

import io.floe.model.mirror.CopiedOffsets;

/// One consumer group on both sides, and the copies of its offset that are on their way.
final class CopiedGroup {
  static final String BOUNDED = "M4 a copied offset is at most its source and the mirrored end";
  static final String LOCAL_KEPT = "a local commit is never replaced";

  long sourceOffset = -1;
  long storedOffset = -1;
  boolean hasLocalCommit;

  private final World world;
  private final CopiedLog log;
  private int storedEpoch = -1;

  CopiedGroup(World world, CopiedLog log) {
    this.world = world;
    this.log = log;
  }

  void commitLocally() {
    hasLocalCommit = true;
    storedOffset = log.end;
    storedEpoch = -1;
  }

  /// Reads the source and the local end now, and returns the commit.
  Runnable copy(long version, long offsetAtSource) {
    long offset = world.rules.groupOffset(offsetAtSource, log.end);
    if (offset < offsetAtSource) {
      world.count(MirrorCase.OFFSET_CLAMPED);
    }
    return () -> {
      if (offset < 0 || version != world.mirrorVersion() || !world.topic().isMirrored()) {
        return;
      }
      if (CopiedOffsets.mayReplace(storedOffset, storedEpoch, world.rules)) {
        World.check(!hasLocalCommit, LOCAL_KEPT, "offset " + storedOffset);
        World.check(offset <= Math.min(offsetAtSource, log.end), BOUNDED, "offset " + offset);
        storedOffset = offset;
        storedEpoch = CopiedOffsets.MARK;
      } else {
        world.count(MirrorCase.LOCAL_COMMIT_KEPT);
      }
    };
  }
}
