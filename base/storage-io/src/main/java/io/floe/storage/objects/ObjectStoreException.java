package io.floe.storage.objects;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/// A failed call of an [ObjectStore]. Neither it nor its cause contains a secret.
public final class ObjectStoreException extends Exception {
  @Serial private static final long serialVersionUID = 1;

  /// What went wrong.
  public enum Kind {
    /// The store cannot be reached, is overloaded or is full. This may pass.
    UNAVAILABLE,
    /// The bucket, directory or region is wrong.
    MISCONFIGURED,
    /// The credentials are unusable or lack a right.
    DENIED,
    /// The store works, and has no such object.
    NOT_FOUND,
    /// The object ends before the requested range does.
    TOO_SHORT,
    /// The bytes of a put differ from their size or checksum.
    CORRUPT
  }

  private final Kind kind;

  public ObjectStoreException(Kind kind, String message) {
    this(kind, message, null);
  }

  public ObjectStoreException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
