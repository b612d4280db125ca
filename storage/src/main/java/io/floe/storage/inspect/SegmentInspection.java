package io.floe.storage.inspect;

import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.storage.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Looks at data files without opening their store: lists the batches, verifies each, and says
/// exactly what is damaged. Needs no lock and changes nothing; any Kafka log file will do.
///
/// Where a segment ends is taken from its footer; without one from the tail journal of the store
/// that the file lies in. What lies beyond is a tail, not damage: pre-written zeros, an older
/// segment's batches in a recycled file, or what was written and never acknowledged. When neither
/// knows the end, as for a log that no store wrote, it is where the valid batches end, and other
/// bytes than zeros behind it are damage.
///
/// Thread-safety: none; it keeps the journals that it has read. Errors: [IOException] for what
/// cannot be read at all.
public final class SegmentInspection {
  private final StoreJournals journals = new StoreJournals();

  /// A batch that was found.
  ///
  /// @param count offsets that it takes
  /// @param records fewer than `count` after compaction
  /// @param producerId -1 without a producer
  public record Batch(
      long position,
      int sizeBytes,
      long baseOffset,
      int count,
      int records,
      int epoch,
      long baseTimestamp,
      long maxTimestamp,
      short attributes,
      long producerId,
      short producerEpoch,
      int baseSequence) {}

  /// Is told each valid batch in order.
  @FunctionalInterface
  public interface BatchListener {
    /// A batch is valid.
    ///
    /// @param bytes the whole batch, from 0; valid during the call
    void onBatch(Batch batch, ByteBuffer bytes);
  }

  /// Bytes that are not a valid continuation.
  ///
  /// @param kind what the check found first, in lower case: `crc`, `epoch`, `offset`, `size`,
  ///   `magic` or `truncated`
  /// @param fromOffset the first offset that is missing
  /// @param toOffset the first behind the missing ones, or -1 when that is unknown
  public record Damage(
      long position, long endPosition, long fromOffset, long toOffset, String kind) {}

  /// Which segment a file holds, as its footer or descriptor says.
  public record Identity(
      SegmentId segment, PartitionId partition, int epoch, boolean isRewritten) {}

  /// What says where a segment ends.
  public enum EndSource {
    FOOTER,
    JOURNAL,
    /// Nothing does; the valid batches end there.
    BATCHES
  }

  /// What was found.
  ///
  /// @param identity null for a log that no store wrote
  /// @param endOffset as the source of the end says
  /// @param sizeBytes of the batches, damaged ones included
  /// @param problems what disagrees or is missing, empty when nothing is
  /// @param notes what is worth to know and no damage
  /// @param tailBytes bytes behind the end
  public record Report(
      Path file,
      @Nullable Identity identity,
      long batches,
      long baseOffset,
      long endOffset,
      long sizeBytes,
      EndSource endSource,
      List<String> problems,
      List<String> notes,
      List<Damage> damages,
      long tailBytes) {
    public Report {
      problems = List.copyOf(problems);
      notes = List.copyOf(notes);
      damages = List.copyOf(damages);
    }

    public boolean isSound() {
      return problems.isEmpty() && damages.isEmpty();
    }
  }

  /// The data files of a directory and all below it, in the order of their names; also those that
  /// only a footer or a descriptor speaks of. A file is itself.
  public static List<Path> find(Path fileOrDirectory) throws IOException {
    return DataFileSearch.find(fileOrDirectory);
  }

  /// Inspects a data file, with what a store knows of it if it lies in one.
  public Report inspect(Path log, BatchListener listener) throws IOException {
    InspectionPass pass = new InspectionPass(log, journals, listener);
    try {
      return pass.run();
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
