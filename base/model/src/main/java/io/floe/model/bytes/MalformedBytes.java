package io.floe.model.bytes;

/// Bytes that a codec cannot decode: they are damaged, or a newer version wrote them.
///
/// Errors: nothing was decoded. A message is dropped; stored bytes must stop the node.
public final class MalformedBytes extends RuntimeException {
  private static final long serialVersionUID = 1;

  public MalformedBytes(String message) {
    super(message);
  }

  public MalformedBytes(String message, Throwable cause) {
    super(message, cause);
  }
}
