package io.floe.cli.records;

import io.floe.adminclient.RemoteException;
import io.floe.adminclient.RemoteProducer;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// What became of the lines of `floe produce`. Batches are in flight together, so lines after a
/// failed one can be stored.
///
/// Thread-safety: the reading thread owns the fields that are not private.
final class ProduceOutcome {
  long read;
  long bytes;
  @Nullable String inputProblem;
  boolean isInterrupted;

  private long acked;
  private long failed;
  private long lastAckedLine;
  private long firstFailedLine = Long.MAX_VALUE;
  private long lastFailedLine;
  private volatile @Nullable Failure failure;

  record Failure(long line, RemoteException cause) {
    /// The valid records of a refused batch fail too, but without a reason.
    boolean explains(Failure earlier) {
      return RemoteProducer.isInvalidRecord(cause)
          && !RemoteProducer.isInvalidRecord(earlier.cause);
    }

    String describe() {
      return cause.getMessage() + " (line " + line + ")";
    }
  }

  /// @param error null if the line was acknowledged
  synchronized void add(long line, @Nullable Throwable error) {
    if (error == null) {
      acked++;
      lastAckedLine = Math.max(lastAckedLine, line);
      return;
    }
    failed++;
    firstFailedLine = Math.min(firstFailedLine, line);
    lastFailedLine = Math.max(lastFailedLine, line);
    Throwable cause = error instanceof CompletionException ? error.getCause() : error;
    Failure next =
        new Failure(
            line,
            cause instanceof RemoteException remote
                ? remote
                : new RemoteException(String.valueOf(cause), RemoteException.Kind.FAILED, error));
    Failure first = failure;
    failure = first == null || next.explains(first) ? next : first;
  }

  synchronized long acked() {
    return acked;
  }

  synchronized long failed() {
    return failed;
  }

  /// The failure that best explains the others.
  @Nullable Failure failure() {
    return failure;
  }

  /// The first line that is not known to be stored.
  synchronized long resumeLine() {
    return Math.min(firstFailedLine, lastAckedLine + 1);
  }

  /// How to go on after a failure. Sending only the failed lines again could put a key's older
  /// record after its newer one.
  synchronized String advice() {
    String resume = "; resume from line %1$s (tail -n +%1$s)".formatted(resumeLine());
    return lastAckedLine < firstFailedLine
        ? resume
        : resume
            + ", which repeats some records: the last line that failed is %s, and the last that is stored is %s"
                .formatted(lastFailedLine, lastAckedLine);
  }
}
