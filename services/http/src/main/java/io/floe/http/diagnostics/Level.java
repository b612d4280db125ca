package io.floe.http.diagnostics;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/// A log level, from the most detailed.
public enum Level {
  TRACE,
  DEBUG,
  INFO,
  WARN,
  ERROR,
  OFF;

  /// Its name in the admin API.
  @JsonValue
  public String apiName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
