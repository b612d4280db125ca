package io.floe.actors.metadata;

import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/// Who waits for an answer of another node, which may never come.
///
/// Thread-safety: none.
///
/// @param <T> the answer
final class RemoteAsks<T> {
  private final long timeoutNanos;
  private final Map<Long, Ask<T>> open = new HashMap<>();

  private record Ask<T>(ActorRef<T> asker, long sinceNanos) {}

  RemoteAsks(long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
  }

  /// @param nonce comes back with the answer
  void asked(long nonce, ActorRef<T> asker, long nowNanos) {
    open.put(nonce, new Ask<>(asker, nowNanos));
  }

  void answered(long nonce, T answer) {
    Ask<T> ask = open.remove(nonce);
    if (ask != null) {
      ask.asker.tell(answer);
    }
  }

  /// Answers those who have waited too long.
  void tick(long nowNanos, Supplier<T> instead) {
    Iterator<Ask<T>> all = open.values().iterator();
    while (all.hasNext()) {
      Ask<T> ask = all.next();
      if (nowNanos - ask.sinceNanos > timeoutNanos) {
        all.remove();
        ask.asker.tell(instead.get());
      }
    }
  }
}
