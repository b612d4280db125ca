package io.floe.actors.compaction;

import io.floe.consensus.compaction.PassEvent;
import io.floe.consensus.compaction.PassInput;
import io.floe.consensus.compaction.RewriteEvent;
import io.floe.consensus.compaction.ScannedSegment;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.LogSlice;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.compaction.CleaningRule;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.storage.SegmentCopy;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.compaction.Cleaner;
import io.floe.storage.compaction.CleanerSettings;
import io.floe.storage.compaction.CleaningException;
import io.floe.storage.compaction.Rewriter;
import io.floe.storage.compaction.SegmentSummary;
import io.floe.storage.compaction.Verifier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The blocking work of one pass: it runs the cleaning engine over the inputs, and writes and
/// verifies outputs. Each method returns the event for the core.
///
/// Thread-safety: the thread of the pass; [#readBytes] from any.
final class PassWork {
  private static final int READ_BYTES = 1 << 20;

  private final CompactionParts parts;
  private final PartitionId partition;
  private final InputReader reader;
  private final AtomicLong writtenBytes = new AtomicLong();
  private final List<PassInput> scanned = new ArrayList<>();
  private @Nullable Cleaner cleaner;
  private @Nullable Written written;

  /// Of the step that runs, for the engine's scratch files.
  private @Nullable WorkPace pace;

  private record Written(
      Rewriter rewriter,
      SegmentSpec spec,
      long endOffset,
      long digest,
      @SuppressWarnings("ArrayRecordComponent") byte[] producerState) {}

  PassWork(CompactionParts parts, PartitionId partition) {
    this.parts = parts;
    this.partition = partition;
    reader = new InputReader(parts.segments(), partition);
  }

  /// Of inputs, in both scans.
  long readBytes() {
    return reader.readBytes();
  }

  /// Any thread may call.
  long writtenBytes() {
    return writtenBytes.get();
  }

  PassEvent scan(
      TopicRecord topic,
      List<PassInput> inputs,
      CleaningRule rule,
      long scratchBytesMax,
      WorkPace pace) {
    this.pace = pace;
    Cleaner engine =
        new Cleaner(
            new CleanerSettings(
                Cleaner.scratchDirectory(parts.store()),
                scratchBytesMax,
                rule,
                topic.batchBytesMax(),
                topic::compressionLevel),
            sizeBytes -> Objects.requireNonNull(this.pace).stored(sizeBytes));
    cleaner = engine;
    String problem = null;
    for (PassInput input : inputs) {
      try {
        engine.beginSegment(
            input.id(), input.baseOffset(), input.endOffset(), input.sealed().digest());
        reader.read(input, pace, engine::scan);
        engine.endSegment();
        scanned.add(input);
      } catch (InputReader.Unreadable | CleaningException e) {
        engine.discardSegment();
        if (e instanceof CleaningException failed
            && failed.category() == CleaningException.Category.DAMAGED) {
          parts.segments().suspect(input.id());
        }
        problem = e instanceof CleaningException failed ? describe(input, failed) : e.getMessage();
        break;
      }
    }
    try {
      List<SegmentSummary> summaries = engine.reduce(_ -> pace.worked());
      List<ScannedSegment> segments = new ArrayList<>();
      for (SegmentSummary summary : summaries) {
        segments.add(
            new ScannedSegment(
                scanned.get(segments.size()),
                summary.needsRewrite(),
                summary.survivingBytes(),
                summary.firstTombstone(),
                engine.newestTimestamp(segments.size())));
      }
      return new PassEvent.Scanned(segments, problem);
    } catch (CleaningException e) {
      return new PassEvent.Failed(String.valueOf(e.getMessage()));
    }
  }

  private static String describe(PassInput input, CleaningException failure) {
    return (failure.category() == CleaningException.Category.NO_SPACE
            ? "too little free disk space to scan segment " + input.id()
            : "segment " + input.id() + " cannot be compacted")
        + ": "
        + failure.getMessage();
  }

  RewriteEvent write(PendingRewrite rewrite, WorkPace pace) {
    this.pace = pace;
    int first = indexOf(rewrite.first());
    int last = indexOf(rewrite.last());
    SegmentRecord oldest = scanned.get(first).segment();
    byte[] producerState =
        pace.await(parts.segments().producerStateAtEnd(partition, rewrite.last()));
    SegmentSpec spec =
        SegmentSpec.rewritten(rewrite.output(), partition, oldest.baseOffset(), oldest.epoch());
    SegmentCopy copy = parts.store().beginCopy(spec);
    try {
      Rewriter rewriter =
          Objects.requireNonNull(cleaner)
              .rewrite(
                  first,
                  last,
                  rewrite.output(),
                  batches -> {
                    pace.stored(batches.remaining());
                    writtenBytes.addAndGet(batches.remaining());
                    pace.await(copy.append(batches));
                  });
      for (PassInput input : scanned.subList(first, last + 1)) {
        reader.read(input, pace, rewriter::append);
      }
      Rewriter.Output output = rewriter.finish();
      pace.await(copy.finish(output.endOffset(), output.digest(), producerState));
      written = new Written(rewriter, spec, output.endOffset(), output.digest(), producerState);
      return new RewriteEvent.Written(rewrite.output(), output.digest(), output.sizeBytes());
    } catch (InputReader.Unreadable | CleaningException e) {
      return new RewriteEvent.WorkFailed(rewrite.output(), String.valueOf(e.getMessage()));
    } finally {
      var _ = copy.abort();
    }
  }

  private int indexOf(SegmentId input) {
    return IntStream.range(0, scanned.size())
        .filter(index -> scanned.get(index).id().equals(input))
        .findFirst()
        .orElseThrow();
  }

  RewriteEvent verify(SegmentId output, WorkPace pace) {
    this.pace = pace;
    Written done = Objects.requireNonNull(written);
    try {
      Verifier verifier = done.rewriter().verifier();
      long offset = done.spec().baseOffset();
      while (offset < done.endOffset()) {
        try (LogSlice slice =
            parts.store().reads().read(output, offset, done.endOffset(), READ_BYTES)) {
          if (slice.nextOffset() <= offset) {
            break;
          }
          verifier.append(slice.asBuffer());
          offset = slice.nextOffset();
          pace.transferred(slice.sizeBytes());
        }
      }
      verifier.finish();
      TopicRecord topic = parts.metadata().get().topic(partition.topic());
      return new RewriteEvent.Verified(
          output,
          topic != null && topic.isTiered()
              ? parts
                  .tiering()
                  .uploadOutput(done.spec(), done.endOffset(), done.digest(), done.producerState())
              : null);
    } catch (TieringException e) {
      return new RewriteEvent.WorkFailed(
          output, "the new segment cannot be uploaded: " + e.getMessage());
    } catch (CleaningException | StoreException | IOException e) {
      return new RewriteEvent.WorkFailed(
          output, "the new segment " + output + " failed its verification: " + e.getMessage());
    }
  }

  void close() {
    if (cleaner != null) {
      cleaner.close();
    }
  }
}
