package io.floe.testsupport;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The JVM options with which a test starts `floe` in a child JVM that also has the test's classes.
///
/// If the test jobs have packaged the program, the child uses its startup cache, which saves at
/// least half of the CPU time of a start. The JVM ignores a cache that is missing or out of date.
public final class PackagedProgram {
  private PackagedProgram() {}

  /// The class path and the startup cache for a node.
  public static List<String> nodeOptions() throws IOException {
    return options("floe.aot");
  }

  /// The class path and the startup cache for any other command.
  public static List<String> clientOptions() throws IOException {
    return options("client.aot");
  }

  private static List<String> options(String cache) throws IOException {
    String own = System.getProperty("java.class.path");
    if (!Boolean.getBoolean("floe.test.packaged")) {
      return List.of("-cp", own);
    }
    Path built = Path.of(System.getProperty("floe.root"), "cli", "target");
    String libraries =
        Files.readString(built.resolve("floe/classpath"))
            .strip()
            .replace("lib/", built + "/floe/lib/");
    // The JVM uses the cache only if the packaged jars come first.
    return List.of(
        "-XX:AOTCache=" + built.resolve("floe").resolve(cache),
        "-Xlog:aot*=off",
        "-Xlog:cds*=off",
        "-cp",
        String.join(":", built.resolve("floe-cli.jar").toString(), libraries, own));
  }
}
