package io.floe.api.spi;

import java.io.IOException;

/// A listener could not bind its address.
public final class ListenException extends IOException {
  private static final long serialVersionUID = 1L;

  /// The listeners of a node.
  public enum Listener {
    KAFKA,
    WALRUS,
    NATIVE
  }

  private final Listener listener;

  public ListenException(Listener listener, String message, IOException cause) {
    super(message, cause);
    this.listener = listener;
  }

  public Listener listener() {
    return listener;
  }
}
