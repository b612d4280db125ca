package io.floe.cli;

import io.floe.cli.output.CommandFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/// Restores the command-line arguments that the JVM could not decode.
///
/// The JVM decodes arguments in the locale's encoding and silently replaces what does not fit with
/// U+FFFD; under `LC_ALL=C` that is every byte outside ASCII. Such an argument is decoded again, as
/// UTF-8, from the bytes that the kernel keeps. If that fails, the command is refused.
final class Arguments {
  private static final char REPLACEMENT = 0xfffd;

  private Arguments() {}

  /// The arguments of this process as they were typed.
  ///
  /// @throws CommandFailure if one of them is not text
  static String[] restore(String[] decoded) {
    if (Arrays.stream(decoded).noneMatch(Arguments::hasReplacement)) {
      return decoded;
    }
    byte[] commandLine;
    try {
      commandLine = Files.readAllBytes(Path.of("/proc/self/cmdline"));
    } catch (IOException e) {
      // Only Linux has the file. Without the bytes, the argument is refused.
      commandLine = new byte[0];
    }
    Charset locale =
        Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), StandardCharsets.UTF_8);
    return restore(decoded, commandLine, locale);
  }

  /// @param commandLine all arguments of the JVM, each followed by a zero byte
  /// @param locale the encoding that the JVM applied
  static String[] restore(String[] decoded, byte[] commandLine, Charset locale) {
    List<byte[]> raw = split(commandLine);
    String[] restored = decoded.clone();
    for (int i = 0; i < decoded.length; i++) {
      if (!hasReplacement(decoded[i])) {
        continue;
      }
      int index = raw.size() - decoded.length + i;
      if (index < 0 || !new String(raw.get(index), locale).equals(decoded[i])) {
        throw CommandFailure.usage(
            "argument '%s' is not valid %s, the encoding of the locale"
                .formatted(decoded[i], locale));
      }
      restored[i] = utf8(raw.get(index));
    }
    return restored;
  }

  /// Refuses undecodable arguments that came from an `@file`, which picocli reads as UTF-8.
  static void requireDecoded(List<String> typed, List<String> expanded) {
    for (String argument : expanded) {
      if (hasReplacement(argument) && !typed.contains(argument)) {
        throw CommandFailure.usage("argument '" + argument + "' in an @file is not valid UTF-8");
      }
    }
  }

  private static boolean hasReplacement(String argument) {
    return argument.indexOf(REPLACEMENT) >= 0;
  }

  private static List<byte[]> split(byte[] commandLine) {
    List<byte[]> arguments = new ArrayList<>();
    int start = 0;
    for (int i = 0; i < commandLine.length; i++) {
      if (commandLine[i] == 0) {
        arguments.add(Arrays.copyOfRange(commandLine, start, i));
        start = i + 1;
      }
    }
    return arguments;
  }

  private static String utf8(byte[] argument) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(argument)).toString();
    } catch (CharacterCodingException e) {
      StringBuilder shown = new StringBuilder();
      for (byte b : argument) {
        shown.append(b < 0 ? "\\x" + HexFormat.of().toHexDigits(b) : Character.toString(b));
      }
      throw CommandFailure.usage(
          "argument '" + shown + "' is not valid UTF-8; set the terminal or script to UTF-8");
    }
  }
}
