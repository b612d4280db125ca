package io.floe.api.log;

import java.io.Serial;
import java.util.concurrent.CompletionException;

/// A look-up could not be answered because bytes that it needs cannot be read. The message says
/// which.
public final class LogReadException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  public LogReadException(String message, Throwable cause) {
    super(message, cause);
  }

  public LogReadException(String message) {
    super(message);
  }

  /// Unwraps the failure of a lookup's future, and rethrows it if it is of another kind.
  public static LogReadException from(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof LogReadException expected) {
      return expected;
    }
    throw new CompletionException(cause);
  }
}
