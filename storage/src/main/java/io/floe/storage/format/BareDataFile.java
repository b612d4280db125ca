package io.floe.storage.format;

import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchHeader;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;

/// Reads a data file that has lost its footer.
public final class BareDataFile {
  private BareDataFile() {}

  /// Whether a file begins with a whole batch whose checksum is right.
  public static boolean beginsWithBatch(Path log) throws IOException {
    try (FileChannel channel = FileChannel.open(log, StandardOpenOption.READ)) {
      ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE_BYTES);
      while (header.hasRemaining() && channel.read(header, header.position()) >= 0) {
        // Goes on until it is whole or the file ends.
      }
      if (header.hasRemaining() || BatchHeader.magic(header, 0) != BatchHeader.MAGIC_V2) {
        return false;
      }
      int sizeBytes = BatchHeader.sizeBytes(header, 0);
      if (sizeBytes < BatchHeader.SIZE_BYTES || sizeBytes > channel.size()) {
        return false;
      }
      ByteBuffer batch = ByteBuffer.allocate(sizeBytes);
      while (batch.hasRemaining() && channel.read(batch, batch.position()) >= 0) {
        // As above.
      }
      return !batch.hasRemaining()
          && BatchHeader.computeCrc(batch, 0, sizeBytes) == BatchHeader.crc(batch, 0);
    }
  }

  /// Makes what a footer says, except the producer table, from the data.
  ///
  /// Only the footer said whether the segment was rewritten, so it counts as such if its epochs
  /// rise. An epoch that falls is damage.
  public static SegmentFooter rebuildFooter(SegmentId id, Path log, int indexIntervalBytes)
      throws IOException, StoreException {
    try (FileChannel channel = FileChannel.open(log, StandardOpenOption.READ)) {
      ByteWindow window =
          new ByteWindow(ByteWindow.Source.of(channel), SegmentScan.WINDOW_BYTES, List.of());
      if (!window.has(0, BatchHeader.SIZE_BYTES)) {
        throw new StoreException(StoreException.Category.DAMAGED, log + " holds no batch");
      }
      long baseOffset = BatchHeader.baseOffset(window.bytes(), 0);
      int epoch = BatchHeader.epoch(window.bytes(), 0);
      PartitionId unknown = new PartitionId(new TopicId(new UUID(0, 0)), 0);
      SegmentSpec rewritten = SegmentSpec.rewritten(id, unknown, baseOffset, epoch);
      SegmentScan scan = new SegmentScan(window, channel.size(), rewritten, indexIntervalBytes);
      int lastEpoch = epoch;
      while (!scan.isAtLimit()) {
        long position = scan.position();
        long offset = scan.offset();
        SegmentScan.Finding finding = scan.next();
        if (finding == SegmentScan.Finding.VALID) {
          int previous = lastEpoch;
          lastEpoch = BatchHeader.epoch(window.bytes(), window.at(position));
          finding = lastEpoch < previous ? SegmentScan.Finding.EPOCH : finding;
        }
        if (finding != SegmentScan.Finding.VALID) {
          throw new StoreException(
              StoreException.Category.DAMAGED,
              log + " is damaged at position " + position + ", offset " + offset + ": " + finding);
        }
      }
      return new SegmentFooter(
          lastEpoch > epoch ? rewritten : new SegmentSpec(id, unknown, baseOffset, epoch, false),
          scan.offset(),
          scan.position(),
          scan.digest(),
          scan.maxTimestamp(),
          scan.index(),
          new byte[0]);
    }
  }
}
