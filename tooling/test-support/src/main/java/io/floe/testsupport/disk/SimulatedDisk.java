package io.floe.testsupport.disk;

import io.floe.storage.io.StorageIo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A disk for tests that forgets unsynced writes and whose syncs can be held.
///
/// While it is mounted on a directory, every segment store, journal and snapshot store that this
/// process opens below that directory runs on a [FaultyIo] behind one [SyncGate]. A power cycle is
/// [#cutPower()], closing whatever uses the disk, and [#restorePower].
///
/// A directory may be opened only once between two power cycles: a second [FaultyIo] would not know
/// the unsynced writes of the first.
///
/// Thread-safety: any thread.
public final class SimulatedDisk implements AutoCloseable {
  private final Path root;
  private final SyncGate syncs = new SyncGate();
  private final List<FaultyIo> opened = new ArrayList<>();
  private boolean isPowerOff;

  private SimulatedDisk(Path root) {
    this.root = root;
  }

  /// Mounts a disk on `root`. Deleted files that a power loss could bring back are kept beside
  /// `root`, so its parent must be a temporary directory too.
  public static SimulatedDisk mount(Path root) {
    SimulatedDisk disk = new SimulatedDisk(root);
    Mounts.add(root, disk::wrap);
    return disk;
  }

  private synchronized StorageIo wrap(StorageIo real) {
    Path attic = root.resolveSibling(root.getFileName() + "-attic-" + opened.size());
    FaultyIo io = FaultyIo.around(real, attic, opened.size());
    if (isPowerOff) {
      io.cutPower();
    }
    opened.add(io);
    return new GatedIo(io, syncs);
  }

  /// The gate that all syncs of this disk pass.
  public SyncGate syncs() {
    return syncs;
  }

  /// Fails every operation that has not completed, held syncs included, and all later ones.
  public synchronized void cutPower() {
    isPowerOff = true;
    opened.forEach(FaultyIo::cutPower);
    syncs.release();
  }

  /// Rewrites the files as `loss` decides. Whatever used the disk must be closed.
  ///
  /// @return how many writes were unsynced
  public synchronized int restorePower(PowerLoss loss) throws IOException {
    if (!isPowerOff) {
      throw new IllegalStateException("the power of " + root + " was not cut");
    }
    int unsynced = 0;
    for (FaultyIo io : opened) {
      unsynced += io.unsyncedWrites();
      io.applyPowerLoss(loss);
    }
    opened.clear();
    isPowerOff = false;
    return unsynced;
  }

  /// Releases the held syncs and unmounts the disk. What is open stays on it.
  @Override
  public void close() {
    syncs.release();
    Mounts.remove(root);
  }
}
