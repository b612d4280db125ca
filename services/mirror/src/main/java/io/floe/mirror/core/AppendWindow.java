package io.floe.mirror.core;

import io.floe.mirror.core.BatchConverter.Copy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The batches of one partition between their fetch and their acknowledgement, and the responses
/// whose memory they use. Its bounds stay below those at which a writer refuses appends.
final class AppendWindow {
  private static final int BATCHES_MAX = 1_024;
  private static final long BYTES_MAX = 8 << 20;

  private final Deque<Copy> queued = new ArrayDeque<>();
  private final Deque<Response> responses = new ArrayDeque<>();
  private long accepted;
  private long sent;
  private long answered;
  private long inflightBytes;

  /// @param lastBatch the value of `accepted` after its batches
  private record Response(long lastBatch, Runnable release) {}

  /// @param release runs once when none of the batches is needed any more
  void add(List<Copy> copies, Runnable release) {
    queued.addAll(copies);
    accepted += copies.size();
    responses.add(new Response(accepted, release));
    releaseAnswered();
  }

  @Nullable Copy first() {
    return queued.peek();
  }

  boolean hasRoom() {
    return sent - answered < BATCHES_MAX && inflightBytes < BYTES_MAX;
  }

  boolean isDrained() {
    return sent == answered;
  }

  ByteBuffer send() {
    ByteBuffer batch = queued.remove().batch();
    sent++;
    inflightBytes += batch.remaining();
    return batch;
  }

  void answered(int sizeBytes) {
    answered++;
    inflightBytes -= sizeBytes;
    releaseAnswered();
  }

  void dropQueued() {
    queued.clear();
    accepted = sent;
    releaseAnswered();
  }

  private void releaseAnswered() {
    while (!responses.isEmpty()
        && Math.min(responses.element().lastBatch(), accepted) <= answered) {
      responses.remove().release().run();
    }
  }
}
