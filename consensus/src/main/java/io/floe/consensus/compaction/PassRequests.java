package io.floe.consensus.compaction;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The recent requests for a pass over one partition. A request is ready once its records are in
/// sealed segments, and is answered by the first pass that begins after that.
public final class PassRequests {
  /// Beyond this the oldest request is forgotten, which its caller can see.
  static final int REQUESTS_MAX = 16;

  /// How long a caller can still look up an outcome.
  static final long KEPT_NANOS = 600_000_000_000L;

  public enum Outcome {
    PENDING,
    ENDED,
    FAILED
  }

  private static final class Request {
    final long id;
    final long endOffset;
    long changedNanos;
    boolean isReady;
    boolean isInPass;
    Outcome outcome = Outcome.PENDING;

    Request(long id, long endOffset, long nowNanos) {
      this.id = id;
      this.endOffset = endOffset;
      this.changedNanos = nowNanos;
    }

    boolean isPending() {
      return outcome == Outcome.PENDING;
    }

    void end(Outcome how, long nowNanos) {
      outcome = how;
      changedNanos = nowNanos;
    }
  }

  private final List<Request> requests = new ArrayList<>(0);

  PassRequests() {}

  void add(long id, long endOffset, long nowNanos) {
    if (requests.stream().anyMatch(each -> each.id == id)) {
      return;
    }
    if (requests.size() == REQUESTS_MAX) {
      requests.removeFirst();
    }
    requests.add(new Request(id, endOffset, nowNanos));
  }

  boolean needsRoll(long openBaseOffset) {
    return requests.stream().anyMatch(each -> each.isPending() && each.endOffset > openBaseOffset);
  }

  /// Returns why a request has failed just now, or null.
  @Nullable String checked(PassScope scope, long nowNanos) {
    requests.removeIf(each -> !each.isPending() && nowNanos - each.changedNanos >= KEPT_NANOS);
    String failure = null;
    for (Request request : requests) {
      if (request.isPending() && !request.isReady) {
        String obstacle =
            request.endOffset > scope.partition().last().baseOffset()
                ? "the open segment cannot be sealed"
                : scope.unavailable();
        request.isReady = obstacle == null;
        if (obstacle != null
            && nowNanos - request.changedNanos >= CompactionSchedule.PATIENCE_NANOS) {
          request.end(Outcome.FAILED, nowNanos);
          failure = obstacle;
        }
      }
    }
    return failure;
  }

  /// Returns whether the pass answers a request.
  boolean passBegins() {
    requests.forEach(each -> each.isInPass = each.isPending() && each.isReady);
    return isAnyReady();
  }

  void passEnded(boolean isFinished, long nowNanos) {
    for (Request request : requests) {
      if (request.isInPass) {
        request.isInPass = false;
        request.end(isFinished ? Outcome.ENDED : Outcome.FAILED, nowNanos);
      }
    }
  }

  boolean isAnyReady() {
    return requests.stream().anyMatch(each -> each.isPending() && each.isReady);
  }

  boolean isAnyPending() {
    return requests.stream().anyMatch(Request::isPending);
  }

  boolean isAnyFailed() {
    return requests.stream().anyMatch(each -> each.outcome == Outcome.FAILED);
  }

  boolean isEmpty() {
    return requests.isEmpty();
  }

  SequencedMap<Long, Outcome> outcomes() {
    SequencedMap<Long, Outcome> outcomes = new LinkedHashMap<>();
    requests.forEach(each -> outcomes.put(each.id, each.outcome));
    return outcomes;
  }
}
