package io.floe.storage.io.channel;

import io.floe.storage.io.OpenFile;
import io.floe.storage.io.uring.Fallocate;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/// A file that [FileChannelIo] opened.
final class ChannelFile extends OpenFile {
  final FileChannel channel;
  final Fallocate fallocate;

  ChannelFile(FileChannelIo owner, Path path, FileChannel channel) {
    super(owner, path, false, 1);
    this.channel = channel;
    fallocate = new Fallocate(path);
  }

  ChannelFile(FileChannelIo owner, Path path, FileChannel channel, int alignmentBytes) {
    super(owner, path, true, alignmentBytes);
    this.channel = channel;
    fallocate = new Fallocate(path);
  }
}
