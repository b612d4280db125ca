package io.floe.cli.security;

import io.floe.cli.output.CommandFailure;
import io.floe.model.TextEncoding;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import picocli.CommandLine.Option;

/// Where a new password comes from. It is never an argument, which other users could see.
final class PasswordInput {
  private static final int BYTES_MAX = 1024;

  /// With a byte order mark and CRLF, in the widest encoding.
  private static final int INPUT_BYTES_MAX = 4 * (BYTES_MAX + 3);

  @Option(
      names = "--password-stdin",
      description = "Read the password from standard input, instead of asking for it.")
  boolean isFromInput;

  String read() {
    return isFromInput ? read(System.in) : ask();
  }

  /// The input's only line, without its line break.
  static String read(InputStream input) {
    try {
      byte[] bytes = input.readNBytes(INPUT_BYTES_MAX + 1);
      if (bytes.length > INPUT_BYTES_MAX) {
        throw tooLong();
      }
      return checked(TextEncoding.decode(bytes).replaceFirst("(\r\n?|\n)\\z", ""));
    } catch (CharacterCodingException _) {
      throw CommandFailure.usage("the password is not UTF-8 text");
    } catch (IOException e) {
      throw new CommandFailure("cannot read standard input: " + e.getMessage(), e);
    }
  }

  @SuppressWarnings("SystemConsoleNull") // Since JDK 25 it is null again without a terminal.
  private static String ask() {
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      throw CommandFailure.usage(
          "there is no terminal to ask for the password; pipe it in with --password-stdin");
    }
    char[] password = console.readPassword("Password: ");
    String text = checked(password == null ? "" : new String(password));
    if (!Arrays.equals(password, console.readPassword("Again: "))) {
      throw new CommandFailure("the passwords differ");
    }
    return text;
  }

  private static String checked(String password) {
    if (password.isEmpty()) {
      throw CommandFailure.usage("the password is empty");
    }
    if (password.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
      throw tooLong();
    }
    if (password.chars().anyMatch(Character::isISOControl)) {
      throw CommandFailure.usage("the password must be one line, without control characters");
    }
    return password;
  }

  private static CommandFailure tooLong() {
    return CommandFailure.usage("the password is longer than " + BYTES_MAX + " bytes");
  }
}
