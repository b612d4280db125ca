package io.floe.cli.process;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The script that this process came from: `floe` in a checkout, or `bin/floe` in an archive.
public final class Launcher {
  private Launcher() {}

  /// The script.
  public static Path find() {
    Path script = home().resolve(isArchive() ? "bin/floe" : "floe");
    if (!Files.isExecutable(script)) {
      throw new NodeProcessException("there is no launcher at " + script);
    }
    return script;
  }

  /// The checkout, or the archive's top folder: `$FLOE_HOME`, which the script sets, or the system
  /// property `floe.root`, which the build sets for tests.
  public static Path home() {
    String home = homeIfSet();
    if (home == null) {
      throw new NodeProcessException("FLOE_HOME is not set: start this by the floe script");
    }
    return Path.of(home);
  }

  /// Whether this process runs from an unpacked archive, which has neither sources nor tests.
  public static boolean isArchive() {
    String home = homeIfSet();
    return home != null && new File(home, "libexec/run.sh").isFile();
  }

  private static @Nullable String homeIfSet() {
    return System.getProperty("floe.root", System.getenv("FLOE_HOME"));
  }
}
