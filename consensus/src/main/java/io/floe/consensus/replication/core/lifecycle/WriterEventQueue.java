package io.floe.consensus.replication.core.lifecycle;

import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterEffects;
import io.floe.consensus.replication.core.WriterEvent;
import java.util.ArrayDeque;

/// Feeds a [WriterCore] one event at a time. An effect may cause the next event, which then waits
/// for the end of the current step.
///
/// Thread-safety: none.
public final class WriterEventQueue {
  private final WriterCore writer;
  private final WriterEffects effects;
  private final ArrayDeque<WriterEvent> events = new ArrayDeque<>();
  private boolean isStepping;

  public WriterEventQueue(WriterCore writer, WriterEffects effects) {
    this.writer = writer;
    this.effects = effects;
  }

  /// Queues an event for the next [#drain].
  public void add(WriterEvent event) {
    events.add(event);
  }

  /// Queues an event and drains the queue.
  public void step(WriterEvent event) {
    events.add(event);
    drain();
  }

  /// Delivers all queued events. Does nothing when it is called from an effect.
  public void drain() {
    if (isStepping) {
      return;
    }
    isStepping = true;
    try {
      WriterEvent next;
      while ((next = events.poll()) != null) {
        writer.step(next, effects);
      }
    } finally {
      isStepping = false;
    }
  }
}
