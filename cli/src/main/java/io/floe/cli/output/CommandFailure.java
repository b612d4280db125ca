package io.floe.cli.output;

import java.io.Serial;

/// A command that did not succeed. Its message is the one line that the user sees, so it says what
/// to do where that is known.
public final class CommandFailure extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  private final int exitCode;
  private int status;

  public CommandFailure(String message) {
    super(message);
    this.exitCode = ExitCodes.FAILURE;
  }

  public CommandFailure(String message, Throwable cause) {
    super(message, cause);
    this.exitCode = ExitCodes.FAILURE;
  }

  private CommandFailure(String message, int exitCode) {
    super(message);
    this.exitCode = exitCode;
  }

  /// A command line that can never be right.
  public static CommandFailure usage(String message) {
    return new CommandFailure(message, ExitCodes.USAGE);
  }

  /// This failure as the result of a response with an HTTP status.
  @SuppressWarnings("CanIgnoreReturnValueSuggester")
  public CommandFailure withStatus(int httpStatus) {
    status = httpStatus;
    return this;
  }

  /// The status of the response that caused it; 0 if none did.
  public int status() {
    return status;
  }

  public int exitCode() {
    return exitCode;
  }
}
