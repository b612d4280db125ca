package io.floe.model;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/// The value of a setting that no shell has processed. Docker's `--env-file` and the `args` of a
/// pod keep quotes, and an environment file that was saved with CRLF leaves a CR behind each value.
public final class SettingText {
  private SettingText() {}

  /// The text without the white space and the one pair of `"` or `'` that enclose it.
  public static String plain(String text) {
    String value = text.strip();
    boolean isQuoted =
        value.length() >= 2
            && (value.charAt(0) == '"' || value.charAt(0) == '\'')
            && value.indexOf(value.charAt(0), 1) == value.length() - 1;
    return isQuoted ? value.substring(1, value.length() - 1) : value;
  }

  /// Like [#plain], but a text that names an existing file stays as it is. Earlier releases created
  /// directories with such names, and a node must not lose sight of its data.
  public static String plainUnlessFile(String text) {
    String value = plain(text);
    try {
      return value.equals(text) || Files.exists(Path.of(text)) ? text : value;
    } catch (InvalidPathException e) {
      return value;
    }
  }
}
