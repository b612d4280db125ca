package io.floe.cli.process;

import java.nio.file.Files;
import java.nio.file.Path;

/// The script `floe` that this process came from.
public final class Launcher {
  private Launcher() {}

  /// The script.
  public static Path find() {
    Path script = home().resolve("floe");
    if (!Files.isExecutable(script)) {
      throw new NodeProcessException("there is no launcher at " + script);
    }
    return script;
  }

  /// The directory that holds it: `$FLOE_HOME`, which the script sets, or the system property
  /// `floe.root`, which the build sets for tests.
  public static Path home() {
    String home = System.getProperty("floe.root", System.getenv("FLOE_HOME"));
    if (home == null) {
      throw new NodeProcessException("FLOE_HOME is not set: start this by ./floe");
    }
    return Path.of(home);
  }
}
