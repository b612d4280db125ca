package io.floe.cli.security;

import io.floe.cli.output.CommandFailure;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.function.Supplier;

/// The failures of `io.floe.security.setup` as those of a command.
public final class SetupFailures {
  private SetupFailures() {}

  public static void run(Runnable step) {
    var _ =
        get(
            () -> {
              step.run();
              return true;
            });
  }

  public static <T> T get(Supplier<T> step) {
    try {
      return step.get();
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()));
    } catch (UncheckedIOException e) {
      throw new CommandFailure(
          switch (e.getCause()) {
            case FileAlreadyExistsException exists ->
                exists.getFile() + " exists already, and is not overwritten";
            case AccessDeniedException denied -> denied.getFile() + ": permission denied";
            case NoSuchFileException missing -> missing.getFile() + ": no such file or directory";
            case null, default -> String.valueOf(e.getMessage()).replaceFirst("^java\\S+: ", "");
          },
          e);
    }
  }
}
