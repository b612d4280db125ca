package io.floe.model.share;

/// What a member says about a range of records that it has acquired. Both offsets are inclusive.
public record Acknowledgement(long firstOffset, long lastOffset, Type type) {
  /// What becomes of the records.
  public enum Type {
    /// They are processed, and are never delivered again.
    ACCEPT,
    /// They are delivered again, unless this was their last delivery.
    RELEASE,
    /// They cannot be processed, and are never delivered again.
    REJECT,
    /// Their locks start again.
    RENEW,
    /// The member never handed them to its user. They are available at once, and this delivery does
    /// not count.
    RETURN
  }
}
