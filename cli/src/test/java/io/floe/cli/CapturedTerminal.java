package io.floe.cli;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// A [Terminal] whose output a test can read.
final class CapturedTerminal {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  Terminal terminal() {
    return new Terminal(new PrintStream(bytes, true, StandardCharsets.UTF_8), false);
  }

  List<String> lines() {
    return bytes.toString(StandardCharsets.UTF_8).lines().toList();
  }
}
