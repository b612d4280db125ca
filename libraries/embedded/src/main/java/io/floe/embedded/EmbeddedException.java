package io.floe.embedded;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/// The log could not do what it was asked; the message says what and why.
public final class EmbeddedException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  /// What kind of trouble it is.
  public enum Reason {
    /// Another process, or another object of this one, has the directory open.
    LOCKED,
    /// The disk is full; nothing was written, later appends may succeed.
    NO_SPACE,
    /// Bytes on disk are not what was written; [#nextOffset()] says where reading can go on.
    DAMAGED,
    /// The offset is below the first that is kept.
    OUT_OF_RANGE,
    /// A write or sync failed, or the log is closed: nothing more is taken before it is opened
    /// anew. What was being appended is in the log or not.
    FAILED
  }

  private final Reason reason;
  private final long nextOffset;

  EmbeddedException(Reason reason, String message) {
    this(reason, message, -1, null);
  }

  EmbeddedException(Reason reason, String message, long nextOffset, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
    this.nextOffset = nextOffset;
  }

  public Reason reason() {
    return reason;
  }

  /// Where reading can go on, of DAMAGED and OUT_OF_RANGE; else -1.
  public long nextOffset() {
    return nextOffset;
  }
}
