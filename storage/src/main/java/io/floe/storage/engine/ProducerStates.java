package io.floe.storage.engine;

import io.floe.model.SegmentId;
import io.floe.storage.StoreException;
import io.floe.storage.files.NewSegmentTable;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.SegmentDescriptor;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.FileNames;
import io.floe.storage.write.HeldSegments;
import io.floe.storage.write.RecoveredTail;
import io.floe.storage.write.SegmentTail;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Finds the encoded producer state at the base or the end of a segment, in memory or in its files.
///
/// Thread-safety: any thread. Files are read on the caller's thread.
final class ProducerStates {
  private final StoreLayout layout;
  private final HeldSegments held;
  private final NewSegmentTable newSegments;
  private final Map<SegmentId, byte[]> pendingSeals = new ConcurrentHashMap<>();

  ProducerStates(StoreLayout layout, HeldSegments held, NewSegmentTable newSegments) {
    this.layout = layout;
    this.held = held;
    this.newSegments = newSegments;
  }

  /// Keeps the state that a footer is about to get, until [#sealEnded] is called with the same
  /// array.
  void sealBegan(SegmentId segment, byte[] state) {
    pendingSeals.putIfAbsent(segment, state);
  }

  void sealEnded(SegmentId segment, byte[] state) {
    pendingSeals.remove(segment, state);
  }

  byte @Nullable [] ofPendingSeal(SegmentId segment) {
    byte[] state = pendingSeals.get(segment);
    return state == null ? null : state.clone();
  }

  /// Reads the footer of a sealed segment.
  CompletionStage<byte[]> atEnd(SegmentId segment) {
    try {
      Path footer = layout.footer(segment);
      return CompletableFuture.completedFuture(
          SegmentFooter.decode(ChecksummedFile.readWithRetries(footer), footer).producerState());
    } catch (StoreException | IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Fails unless the segment is unsealed.
  CompletionStage<byte[]> atBase(SegmentId segment) {
    SegmentTail tail = held.tail(segment);
    RecoveredTail found = held.recovered(segment);
    if (tail != null) {
      byte[] state = tail.producerStateAtBase();
      return state == null
          ? readDescriptor(segment)
          : CompletableFuture.completedFuture(state.clone());
    }
    if (found != null) {
      return CompletableFuture.completedFuture(found.segment().producerStateAtBase().clone());
    }
    return CompletableFuture.failedFuture(
        new StoreException(
            StoreException.Category.IO,
            "segment " + segment + " is sealed, or not in the store " + layout.directory()));
  }

  private CompletionStage<byte[]> readDescriptor(SegmentId segment) {
    try {
      Path descriptor = layout.open(segment);
      byte[] bytes = newSegments.descriptor(segment);
      if (bytes == null) {
        bytes = FileNames.openWithRetry(() -> Files.readAllBytes(descriptor));
      }
      return CompletableFuture.completedFuture(
          SegmentDescriptor.decode(bytes, descriptor).producerState());
    } catch (StoreException | IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
