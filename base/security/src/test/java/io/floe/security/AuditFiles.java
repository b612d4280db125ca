package io.floe.security;

import com.nimbusds.jose.util.JSONObjectUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Reads an audit log with a strict JSON parser.
public final class AuditFiles {
  private AuditFiles() {}

  /// Empty if there is no such file.
  public static List<Map<String, Object>> read(Path file) {
    List<Map<String, Object>> events = new ArrayList<>();
    try {
      for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
        events.add(JSONObjectUtils.parse(line));
      }
    } catch (IOException | ParseException e) {
      throw new AssertionError(e);
    }
    return events;
  }
}
