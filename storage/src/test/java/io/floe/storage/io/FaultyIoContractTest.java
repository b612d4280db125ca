package io.floe.storage.io;

import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.FaultyIo;

/// Without faults it is an implementation like any other.
final class FaultyIoContractTest extends StorageIoContract {
  @Override
  protected StorageIo open(int depth) {
    return FaultyIo.around(FileChannelIo.create(depth), directory.resolve("attic"), 1);
  }
}
