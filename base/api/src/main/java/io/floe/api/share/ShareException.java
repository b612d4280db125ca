package io.floe.api.share;

import java.io.Serial;

/// A call of a [ShareSession] failed.
public final class ShareException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  private final ShareError error;

  public ShareException(ShareError error, String message) {
    super(message, null, false, false);
    this.error = error;
  }

  public ShareError error() {
    return error;
  }
}
