package io.floe.model.share;

/// What a share partition makes of one member's acknowledgements. They apply all or not at all.
public sealed interface AcknowledgeResult {
  /// They are applied. The member may be told so once [SharePartitionCore#isCommitted] holds for
  /// this write.
  record Applied(long write) implements AcknowledgeResult {}

  /// The ranges overlap, are out of order, or name offsets that were never delivered.
  record Malformed(String message) implements AcknowledgeResult {}

  /// The member does not hold the lock of one of the records, or may not renew it.
  record NotHeld(String message) implements AcknowledgeResult {}
}
