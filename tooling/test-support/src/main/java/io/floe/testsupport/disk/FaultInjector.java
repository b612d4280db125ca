package io.floe.testsupport.disk;

import io.floe.storage.io.StorageIo;
import io.floe.storage.io.StorageIoDecorator;
import java.io.IOException;
import java.nio.file.Path;

/// Applies [DiskFaults] and any mounted [SimulatedDisk] to the I/O that a node opens. It changes
/// nothing unless a test has set up one of them.
public final class FaultInjector implements StorageIoDecorator {
  @Override
  public StorageIo decorate(Path directory, StorageIo io) throws IOException {
    return Mounts.around(directory, DiskFaults.around(io));
  }
}
