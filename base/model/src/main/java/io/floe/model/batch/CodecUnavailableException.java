package io.floe.model.batch;

/// A compression library cannot be loaded on this host. The batch itself may be valid.
public final class CodecUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1;

  CodecUnavailableException(Compression compression, Throwable cause) {
    super("the " + compression + " library cannot be loaded on this host: " + cause, cause);
  }
}
