package io.floe.embedded;

import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.ForwardingIo;
import java.nio.file.Path;

/// A disk that copies on write, and has too little space for the store's reserve.
final class LowSpaceIo extends ForwardingIo {
  LowSpaceIo() {
    super(FileChannelIo.create(32));
  }

  @Override
  public boolean overwritesInPlace(Path directory) {
    return false;
  }

  @Override
  public long usableBytes(Path directory) {
    return 8 << 20;
  }
}
