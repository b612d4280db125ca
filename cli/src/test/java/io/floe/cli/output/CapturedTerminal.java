package io.floe.cli.output;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// A [Terminal] whose output a test can read.
public final class CapturedTerminal {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  public Terminal terminal() {
    return new Terminal(new PrintStream(bytes, true, StandardCharsets.UTF_8), false);
  }

  public List<String> lines() {
    return bytes.toString(StandardCharsets.UTF_8).lines().toList();
  }
}
