package io.floe.gateway.share;

import io.floe.gateway.share.Problem.Kind;
import io.floe.model.share.DeadLetter;
import io.floe.model.share.RecordState;
import io.floe.model.share.SharePartitionCore;
import io.floe.model.share.ShareState;
import java.util.List;

/// Writes the dead letters of a [SharePartition] once their archiving is committed, one batch at a
/// time. A pass goes on behind a record that cannot be read.
///
/// Thread-safety: call it under the partition's monitor.
final class DeadLetterQueue {
  private static final int LETTERS_MAX = 500;

  private final SharePartition partition;
  private final ShareReader reader;
  private final Problems problems;
  private final DeadLetters writer;
  private boolean mayHaveLetters;
  private boolean isWriting;

  /// Above 0 while the letters after an unreadable record are written.
  private long fromOffset;

  DeadLetterQueue(
      SharePartition partition, ShareReader reader, Problems problems, DeadLetters writer) {
    this.partition = partition;
    this.reader = reader;
    this.problems = problems;
    this.writer = writer;
  }

  void onCommitted(ShareState state) {
    for (ShareState.Range range : state.ranges()) {
      mayHaveLetters |= range.state() == RecordState.ARCHIVING;
    }
  }

  /// Begins the next write, if one is due.
  void advance(SharePartitionCore loaded, QueueConfig config, List<Runnable> actions) {
    if (!mayHaveLetters || isWriting || problems.isPaused(Kind.DEAD_LETTERS)) {
      return;
    }
    List<DeadLetter> letters = loaded.deadLetters(fromOffset, LETTERS_MAX);
    if (letters.isEmpty()) {
      mayHaveLetters = fromOffset > 0;
      endPass();
      return;
    }
    isWriting = true;
    actions.add(() -> write(config, letters));
  }

  private void write(QueueConfig config, List<DeadLetter> letters) {
    var _ =
        writer
            .write(partition.key(), partition.topic(), reader, config, letters)
            .whenComplete(
                (written, failure) ->
                    partition.update(
                        _ -> {
                          isWriting = false;
                          if (failure == null) {
                            onWritten(written);
                          } else {
                            problems.failed(
                                Kind.DEAD_LETTERS,
                                Problem.describe(failure),
                                ShareRuntime.nowMillis());
                          }
                        }));
  }

  private void onWritten(DeadLetters.Written written) {
    partition.loaded().deadLettered(written.letters());
    ShareReader.Unreadable unreadable = written.unreadable();
    if (unreadable == null) {
      endPass();
    } else {
      fromOffset = unreadable.nextOffset();
      problems.report(Kind.DEAD_LETTERS, Problem.describe(unreadable), ShareRuntime.nowMillis());
    }
  }

  /// The problem lasts while records were passed over, and those are tried again after a pause.
  private void endPass() {
    if (fromOffset == 0) {
      problems.succeeded(Kind.DEAD_LETTERS);
    } else {
      fromOffset = 0;
      problems.pause(Kind.DEAD_LETTERS, ShareRuntime.nowMillis() + Kind.DEAD_LETTERS.pauseMillis);
    }
  }
}
