package io.floe.actors.replication;

import io.floe.consensus.replication.core.ProducerState;
import io.floe.model.SegmentId;
import java.io.Serial;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Makes copies immutable, or deletes them, in the background.
///
/// Thread-safety: any thread.
public interface Finishing {

  /// Where replicas keep their producer state, so that [#finish] and the next writer need not read
  /// their segments.
  FollowedProducers followed();

  /// Drops what lies past `endOffset` and writes the footer, as often as the disk is full.
  ///
  /// @param digest that the copy must have at `endOffset`
  /// @param tableAtBase producer table at the segment's base, when the store does not keep it
  /// @return completes when the footer is durable; fails with [Differs] when the copy does not hold
  ///   what was sealed, otherwise with what failed the store
  CompletionStage<@Nullable Void> finish(
      SegmentId segment, long endOffset, long digest, byte @Nullable [] tableAtBase);

  /// Deletes a copy, once nobody reads it.
  void delete(SegmentId segment);

  /// The producer table where no record lies below, in its stored form.
  static byte[] emptyTable(long offset) {
    ProducerState table = new ProducerState();
    table.passOver(offset);
    return table.encode();
  }

  /// A copy is short, damaged, or holds something else.
  final class Differs extends Exception {
    @Serial private static final long serialVersionUID = 1;

    public Differs(String message) {
      super(message);
    }
  }
}
