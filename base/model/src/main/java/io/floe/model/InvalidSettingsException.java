package io.floe.model;

import java.io.Serial;
import java.util.Arrays;
import java.util.List;

/// All mistakes in one section of a configuration.
public final class InvalidSettingsException extends IllegalArgumentException {
  @Serial private static final long serialVersionUID = 1;

  private final String[] mistakes;

  /// @param section such as `floe.gateway`
  /// @param mistakes each begins with the name of a key in that section
  public InvalidSettingsException(String section, List<String> mistakes) {
    super(section + ": " + String.join("; ", mistakes));
    this.mistakes = mistakes.stream().map(each -> section + "." + each).toArray(String[]::new);
  }

  /// Runs readers of settings and returns the mistakes that they throw, one in each element.
  public static List<String> collect(Runnable... readers) {
    return Arrays.stream(readers).flatMap(reader -> mistakesOf(reader).stream()).toList();
  }

  private static List<String> mistakesOf(Runnable reader) {
    try {
      reader.run();
      return List.of();
    } catch (InvalidSettingsException e) {
      return List.of(e.mistakes);
    } catch (IllegalArgumentException e) {
      return List.of(String.valueOf(e.getMessage()));
    }
  }
}
