package io.floe.multijvm.fault;

import io.floe.model.TopicId;
import io.floe.storage.inspect.SegmentInspection;
import io.floe.storage.inspect.SegmentInspection.EndSource;
import io.floe.storage.inspect.SegmentInspection.Report;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/// Changes bits in the files of a store, as a disk does that rots.
///
/// In a segment that is being written only its first block is touched, and only when the writer is
/// blocks ahead: the node may rewrite the rest.
public final class BitFlips {
  private static final int BLOCK_BYTES = 4096;

  /// Behind the header of the first batch, whose fields a node may have in memory.
  private static final int FIRST_RECORD = 61;

  private BitFlips() {}

  /// A file that was changed.
  public record Flipped(Path file, long segment, boolean isSealed, long position) {}

  /// Changes one bit in some segments of a store.
  ///
  /// @param isRunning whether a process writes to it now
  public static List<Flipped> in(
      Path store, Random random, int sealedMax, int openMax, boolean isRunning) throws IOException {
    return in(List.of(store), _ -> true, random, sealedMax, openMax, isRunning);
  }

  /// As the other form, for the intact segments of some topics on all disks of a node.
  static List<Flipped> in(
      List<Path> stores,
      Predicate<TopicId> topics,
      Random random,
      int sealedMax,
      int openMax,
      boolean isRunning)
      throws IOException {
    List<Flipped> flipped = new ArrayList<>();
    List<Path> files = new ArrayList<>();
    for (Path store : stores) {
      files.addAll(SegmentInspection.find(store));
    }
    java.util.Collections.shuffle(files, random);
    SegmentInspection inspection = new SegmentInspection();
    int sealed = 0;
    int open = 0;
    for (Path file : files) {
      if (sealed == sealedMax && open == openMax) {
        break;
      }
      Report report;
      long sizeBytes;
      try {
        report = inspection.inspect(file, (batch, bytes) -> {});
        // The journal may have bytes that the file lacks.
        sizeBytes = Math.min(report.sizeBytes(), Files.size(file));
      } catch (IOException goneMeanwhile) {
        continue;
      }
      boolean isSealed = report.endSource() == EndSource.FOOTER;
      if (report.identity() == null || !report.isSound() || sizeBytes <= FIRST_RECORD) {
        continue;
      }
      boolean isWanted =
          isSealed
              ? sealed < sealedMax
              : open < openMax && (!isRunning || sizeBytes > 3L * BLOCK_BYTES);
      if (!isWanted || !topics.test(report.identity().partition().topic())) {
        continue;
      }
      long limit = isSealed || !isRunning ? sizeBytes : BLOCK_BYTES;
      long position = FIRST_RECORD + random.nextLong(limit - FIRST_RECORD);
      try {
        flip(file, position, random.nextInt(8));
      } catch (NoSuchFileException goneMeanwhile) {
        continue;
      }
      flipped.add(new Flipped(file, report.identity().segment().value(), isSealed, position));
      sealed += isSealed ? 1 : 0;
      open += isSealed ? 0 : 1;
    }
    return flipped;
  }

  private static void flip(Path file, long position, int bit) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      channel.read(one, position);
      one.flip();
      one.put(0, (byte) (one.get(0) ^ (1 << bit)));
      channel.write(one, position);
      channel.force(true);
    }
  }
}
