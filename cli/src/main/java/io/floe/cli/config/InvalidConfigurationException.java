package io.floe.cli.config;

import java.io.Serial;
import java.util.List;

/// All mistakes in the configuration of a node. Each says where it is.
final class InvalidConfigurationException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  private final String[] mistakes;

  InvalidConfigurationException(List<String> mistakes) {
    super(String.join("\n", mistakes));
    this.mistakes = mistakes.toArray(String[]::new);
  }

  InvalidConfigurationException(String mistake) {
    this(List.of(mistake));
  }

  List<String> mistakes() {
    return List.of(mistakes);
  }
}
